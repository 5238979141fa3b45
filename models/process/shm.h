/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What squall and the programs of one node share: a piece of memory that both have. Of all the
 * threads of these programs, and squall itself, only one runs at a time: the one that has the turn.
 * So nothing here needs a lock, and what is done has an order.
 *
 * A thread that cannot go on looks for another one that can (page_pick), which chance decides, and
 * gives it the turn; when there is none the node is quiet, and squall has the turn until there is
 * news: data for a socket, a time that has come, an answer of the disk.
 *
 * What the programs want of the world stands in the outbox, in order, and squall reads it when it
 * has the turn. */
#ifndef SQUALL_MODELS_PROCESS_PAGE_H
#define SQUALL_MODELS_PROCESS_PAGE_H

#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <string.h>

#define PAGE_VERSION 3
#define PAGE_FILE    "SQUALL_NODE" /* the variable that names the descriptor of the memory */
#define PAGE_PAD     "SQUALL_PAD"  /* fills the environment up, so that stacks begin alike */
#define PAGE_THREADS 256
#define PAGE_SOCKETS 1024
#define PAGE_RING    (1U << 18) /* bytes that wait in a socket */
#define PAGE_OUTBOX  (1U << 20)
#define PAGE_NAME    256
#define PAGE_CHUNK   (1U << 16)          /* bytes of one request to the disk */
#define PAGE_NODES   0x0a000001          /* 10.0.0.1 is the first node */
#define PAGE_CLIENTS 0x0a800001          /* 10.128.0.1 the first client */
#define PAGE_CHILD   (UINT64_C(1) << 16) /* SIGCHLD among the signals of a thread */
#define PAGE_LOOK    16 /* SIGSTKFLT, which nobody sends: squall looks at the thread */
#define PAGE_NEVER   INT64_MAX

/* Whose turn it is: TURN_HERE in one of these; a futex. */
typedef uint32_t page_turn;

enum page_turn_state {
    TURN_AWAY,
    TURN_HERE,
    TURN_AWAITED, /* whose it is sleeps until it comes */
};

enum page_thread_state {
    THREAD_FREE,
    THREAD_READY, /* it can run */
    THREAD_WAITS,
};

enum page_request {
    DISK_NONE,
    DISK_OPEN,  /* word: flags as of open(2) */
    DISK_WRITE, /* at `offset` */
    DISK_READ,  /* the same */
    DISK_SYNC,
    DISK_RESIZE, /* to `offset` */
    DISK_REMOVE,
    DISK_RENAME, /* to `other` */
    DISK_SYNC_NAMES,
};

/* What a thread asks the disk of the node. */
struct page_disk {
    uint32_t request; /* enum page_request */
    int32_t result;   /* bytes or 0; -errno */
    uint64_t offset;
    uint32_t word;
    uint32_t size;
    char name[PAGE_NAME];
    char other[PAGE_NAME];
    uint8_t data[PAGE_CHUNK];
};

struct page_thread {
    page_turn turn;
    uint32_t state;   /* enum page_thread_state */
    uint32_t process; /* its number among those of the node, from 1 */
    uint32_t parent;  /* the process that has forked that one; 0: squall */
    int32_t tid;      /* the system's */
    uint64_t address; /* it waits for this futex; 0: for none */
    uint32_t bits;
    uint32_t was_woken; /* by another thread */
    int64_t until_ns;
    uint64_t has_seen; /* page->news when it last looked at its descriptors; UINT64_MAX: it has none
                        */
    uint64_t signals;  /* bit i: signal i + 1 is to be delivered */
    uint32_t asks;     /* the disk: no answer yet */
    int32_t joins;     /* the tid of the thread whose end it waits for; 0: of none */
    uint64_t queued;   /* when it began to wait for the futex: the first is woken first */
};

enum page_socket_state {
    SOCKET_FREE,
    SOCKET_NEW,
    SOCKET_LISTENS,
    SOCKET_CONNECTS,
    SOCKET_OPEN,
    SOCKET_CLOSED,
};

struct page_socket {
    uint32_t state; /* enum page_socket_state */
    uint32_t references;
    int32_t error;
    uint32_t is_blocking;
    uint32_t is_ended; /* nothing comes any more */
    uint32_t is_shut;  /* nothing is sent any more */
    uint32_t address;
    uint32_t peer_address;
    uint32_t port;
    uint32_t peer_port;
    uint32_t first; /* bytes taken out of the ring, and put into it */
    uint32_t last;
    uint32_t taken;  /* of which the sender does not know yet */
    uint32_t window; /* bytes that may be sent */
    uint32_t changes;
    uint32_t backlog; /* sockets that wait for accept, linked: their number + 1 */
    uint32_t next;
    uint32_t waiting;
};

enum page_record_kind {
    RECORD_CONNECT, /* address, port */
    RECORD_LISTEN,  /* port */
    RECORD_SEND,    /* data */
    RECORD_TAKEN,   /* word: bytes */
    RECORD_END,     /* nothing more is sent */
    RECORD_CLOSE,   /* nobody has the socket any more */
    RECORD_DISK,    /* the thread asks the disk */
    RECORD_LOG,     /* data: a text that a program prints */
    RECORD_REFUSED, /* socket: the call's number; word: enum page_refusal; data: its argument */
    RECORD_INPUT,   /* data: a path outside the node's directory; word: 1 if it is listed */
    RECORD_CALL,    /* socket: its number; data: struct page_call */
    RECORD_EXIT,    /* the first program has ended; word: its status */
};

/* Why a call was refused. */
enum page_refusal {
    REFUSAL_CONNECT, /* to an address outside the group */
    REFUSAL_LOOKUP,  /* of a name outside the group */
    REFUSAL_RESOLVE, /* by gethostbyname, which knows no node */
    REFUSAL_PARSE,   /* getaddrinfo only tested whether a name is a numeric address */
    REFUSAL_PROGRAM,
    REFUSAL_WRITE,  /* to a file outside the node's directory */
    REFUSAL_MAP,    /* a writable shared mapping of a file */
    REFUSAL_CHANGE, /* any other change outside the node's directory */
    REFUSAL_HIDDEN, /* a file in /proc or /sys */
    REFUSAL_UNSUPPORTED,
    REFUSAL_COUNT,
};

struct page_record {
    uint32_t kind;   /* enum page_record_kind */
    uint32_t socket; /* or thread */
    uint32_t size;   /* of the data behind it, which end at a multiple of 8 */
    uint32_t word;
    uint32_t address;
    uint32_t port;
};

/* A call of the system that was answered, for whoever wants to see them all. */
struct page_call {
    int64_t word[3];
    int64_t result;
    uint32_t size;
    char text[100]; /* the beginning of what it read or wrote, or the name of its file */
};

struct page {
    uint32_t version;
    page_turn squall;
    int32_t squall_pid;
    int32_t process_first; /* what getpid() says in the first program */
    int64_t now_ns;        /* of the node's monotonic clock */
    int64_t date_ns;       /* added to that: ns since 1970 */
    uint64_t chance;       /* decides who is next */
    uint64_t entropy;      /* what programs get when they ask for random numbers */
    uint64_t news;         /* how often something happened to a descriptor */
    uint64_t system_news;  /* the same for descriptors of the system, such as pipes */
    uint64_t queued;
    uint64_t calls; /* that were answered */
    uint64_t
        history;    /* a hash of them and their answers: two runs are alike while it is the same */
    uint32_t reads; /* of the clock since it moved */
    uint32_t polls; /* that found nothing since then */
    uint32_t threads; /* slots above are free */
    uint32_t processes;
    uint32_t running; /* the thread that runs, + 1; 0: it is in a call that is answered here */
    int32_t dying;    /* a thread that has given its turn away and is about to end */
    int32_t dying_process;
    uint32_t outbox_size;
    uint32_t address; /* of the node */
    uint32_t first;   /* that of the first node of its group */
    uint32_t nodes;
    uint32_t is_listing;  /* squall wants to hear of each call */
    uint32_t reporting;   /* the thread that goes on when squall has read the outbox, + 1 */
    uint32_t has_console; /* the first socket is standard input and output */
    uint32_t call;        /* the number of the system call that was trapped last */
    uint32_t has_begun;   /* the library has been set up in the program */
    int32_t host_errno;   /* the host failed a call for lack of a resource; 0: it has not */
    int32_t host_signal;  /* a signal from outside ended a child of the program; 0: none */
    uint64_t raised;      /* bit i: a program of this node has sent signal i + 1 */
    char folder[PAGE_NAME];
    char names[4096]; /* of all nodes, each with its NUL, in the order of their addresses */
    struct page_thread thread[PAGE_THREADS];
    struct page_socket socket[PAGE_SOCKETS];
    uint8_t outbox[PAGE_OUTBOX];
    struct page_disk disk[PAGE_THREADS];
    uint8_t ring[PAGE_SOCKETS][PAGE_RING];
};

/* True: the one who gets the turn sleeps, and has to be woken. */
static inline bool page_give(page_turn *turn)
{
    return __atomic_exchange_n(turn, TURN_HERE, __ATOMIC_SEQ_CST) == TURN_AWAITED;
}

/* False: the turn is away, and who waits for it may sleep while the word is TURN_AWAITED. */
static inline bool page_take(page_turn *turn)
{
    uint32_t found = TURN_HERE;
    if (__atomic_compare_exchange_n(turn, &found, TURN_AWAY, false, __ATOMIC_SEQ_CST,
                                    __ATOMIC_SEQ_CST)) {
        return true;
    }
    __atomic_compare_exchange_n(turn, &found, TURN_AWAITED, false, __ATOMIC_SEQ_CST,
                                __ATOMIC_SEQ_CST);
    return false;
}

/* Did the host or an operator send the signal that ended a process? */
static inline bool page_is_host_signal(const struct page *page, int signal)
{
    const bool is_external = signal == SIGKILL || signal == SIGTERM || signal == SIGINT ||
                             signal == SIGHUP || signal == SIGQUIT || signal == SIGXCPU ||
                             signal == SIGXFSZ;
    return is_external && (page->raised >> (signal - 1) & 1) == 0;
}

static inline uint64_t page_draw(uint64_t *state)
{
    uint64_t word = *state += 0x9e3779b97f4a7c15;
    word = (word ^ (word >> 30)) * 0xbf58476d1ce4e5b9;
    word = (word ^ (word >> 27)) * 0x94d049bb133111eb;
    return word ^ (word >> 31);
}

/* Has come what the thread waits for? */
static inline bool page_is_due(const struct page *page, const struct page_thread *thread)
{
    return thread->asks == 0 &&
           (thread->was_woken != 0 || thread->until_ns <= page->now_ns || thread->signals != 0 ||
            (thread->has_seen != UINT64_MAX && thread->has_seen != page->news));
}

static inline bool page_can_run(const struct page *page, const struct page_thread *thread)
{
    return thread->state == THREAD_WAITS ? page_is_due(page, thread)
                                         : thread->state == THREAD_READY;
}

/* A thread that can run; PAGE_THREADS: the node is quiet. */
static inline uint32_t page_pick(struct page *page)
{
    uint32_t found[PAGE_THREADS];
    uint32_t count = 0;
    for (uint32_t i = 0; i < page->threads; i++) {
        if (page_can_run(page, &page->thread[i])) {
            found[count++] = i;
        }
    }
    return count == 0   ? PAGE_THREADS
           : count == 1 ? found[0]
                        : found[page_draw(&page->chance) % count];
}

/* The first thread of the process hears that a child has ended. */
static inline void page_tell_parent(struct page *page, uint32_t parent)
{
    for (uint32_t i = 0; i < page->threads; i++) {
        if (page->thread[i].state != THREAD_FREE && page->thread[i].process == parent) {
            page->thread[i].signals |= PAGE_CHILD;
            return;
        }
    }
}

/* The threads of a process that has ended. */
static inline void page_bury(struct page *page, uint32_t process)
{
    for (uint32_t i = 0; i < page->threads; i++) {
        if (page->thread[i].process == process) {
            page->thread[i].state = THREAD_FREE;
        }
    }
    page->news++;
    page->system_news++;
}

/* When a thread can go on without any news; PAGE_NEVER: none can. */
static inline int64_t page_next_time(const struct page *page)
{
    int64_t next = PAGE_NEVER;
    for (uint32_t i = 0; i < page->threads; i++) {
        const struct page_thread *thread = &page->thread[i];
        if (thread->state == THREAD_WAITS && thread->asks == 0 && thread->until_ns < next) {
            next = thread->until_ns;
        }
    }
    return next;
}

static inline uint32_t page_waiting(const struct page_socket *socket)
{
    return socket->last - socket->first;
}

/* Puts bytes into what a socket has to read; there must be room. */
static inline void page_put(struct page *page, uint32_t index, const void *data, uint32_t size)
{
    struct page_socket *socket = &page->socket[index];
    if (socket->first == socket->last) {
        socket->first = socket->last = 0; /* the same memory again */
    }
    const uint32_t at = socket->last % PAGE_RING;
    const uint32_t until_end = PAGE_RING - at < size ? PAGE_RING - at : size;
    memcpy(page->ring[index] + at, data, until_end);
    memcpy(page->ring[index], (const char *)data + until_end, size - until_end);
    socket->last += size;
    socket->changes++;
    page->news++;
}

/* Looks at, and does not take, up to `size` bytes. */
static inline uint32_t page_look(const struct page *page, uint32_t index, void *data, uint32_t size)
{
    const struct page_socket *socket = &page->socket[index];
    const uint32_t count = page_waiting(socket) < size ? page_waiting(socket) : size;
    const uint32_t at = socket->first % PAGE_RING;
    const uint32_t until_end = PAGE_RING - at < count ? PAGE_RING - at : count;
    memcpy(data, page->ring[index] + at, until_end);
    memcpy((char *)data + until_end, page->ring[index], count - until_end);
    return count;
}

/* A socket that nobody has yet, as new; PAGE_SOCKETS: there are too many. */
static inline uint32_t page_socket_new(struct page *page, enum page_socket_state state)
{
    uint32_t index = 0;
    while (index < PAGE_SOCKETS && page->socket[index].state != SOCKET_FREE) {
        index++;
    }
    if (index < PAGE_SOCKETS) {
        page->socket[index] =
            (struct page_socket){.state = (uint32_t)state, .is_blocking = 1, .window = PAGE_RING};
    }
    return index;
}

#endif
