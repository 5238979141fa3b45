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
#ifndef SQUALL_MODELS_PROCESS_SHM_H
#define SQUALL_MODELS_PROCESS_SHM_H

#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <string.h>

#define SHM_VERSION       4
#define SHM_FILE          "SQUALL_NODE" /* the variable that names the descriptor of the memory */
#define SHM_PAD           "SQUALL_PAD"  /* fills the environment up, so that stacks begin alike */
#define SHM_THREADS       256
#define SHM_SOCKETS       1024
#define SHM_RING          (1U << 18) /* bytes that wait in a socket */
#define SHM_OUTBOX        (1U << 20)
#define SHM_NAME          256
#define SHM_CHUNK         (1U << 16)          /* bytes of one request to the disk */
#define SHM_NODES         0x0a000001          /* 10.0.0.1 is the first node */
#define SHM_CLIENTS       0x0a800001          /* 10.128.0.1 the first client */
#define SHM_SIGCHLD       (UINT64_C(1) << 16) /* SIGCHLD among the signals of a thread */
#define SHM_SAMPLE_SIGNAL 16 /* SIGSTKFLT, which nobody sends: squall looks at the thread */
#define SHM_NEVER         INT64_MAX

/* An invariant of the model or the library. A failure is a bug in squall: it voids the run, and
 * squall exits with status 5 and prints the file and line. Never assert a condition that a program
 * can violate. Where one can, set shm->is_untracked first. */
#define SHM_ASSERT(condition)                                                                      \
    (__builtin_expect(!!(condition), 1) ? (void)0                                                  \
                                        : shm_assert_failed(#condition, __FILE__, __LINE__))
/* Defined in notes.c for the model and in preload/preload.c for the library. Returns only if
 * shm->is_untracked is set. */
void shm_assert_failed(const char *condition, const char *file, uint32_t line);

/* Whose turn it is: TURN_HERE in one of these; a futex. */
typedef uint32_t shm_turn;

enum shm_turn_state {
    TURN_AWAY,
    TURN_HERE,
    TURN_AWAITED, /* whose it is sleeps until it comes */
};

enum shm_thread_state {
    THREAD_FREE,
    THREAD_READY, /* it can run */
    THREAD_BLOCKED,
};

enum shm_disk_request {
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
struct shm_disk {
    uint32_t request; /* enum page_request */
    int32_t result;   /* bytes or 0; -errno */
    uint64_t offset;
    uint32_t word;
    uint32_t size;
    char name[SHM_NAME];
    char other[SHM_NAME];
    uint8_t data[SHM_CHUNK];
};

struct shm_thread {
    shm_turn turn;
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
    uint32_t awaits_disk; /* the disk: no answer yet */
    int32_t joins;        /* the tid of the thread whose end it waits for; 0: of none */
    uint32_t is_parked;   /* it has passed the turn on, and waits to get it back */
    uint64_t queued;      /* when it began to wait for the futex: the first is woken first */
};

enum shm_socket_state {
    SOCKET_FREE,
    SOCKET_NEW,
    SOCKET_LISTENING,
    SOCKET_CONNECTING,
    SOCKET_OPEN,
    SOCKET_CLOSED,
};

struct shm_socket {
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

enum shm_record_kind {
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
enum shm_refusal {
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

struct shm_record {
    uint32_t kind;   /* enum page_record_kind */
    uint32_t socket; /* or thread */
    uint32_t size;   /* of the data behind it, which end at a multiple of 8 */
    uint32_t word;
    uint32_t address;
    uint32_t port;
};

/* A call of the system that was answered, for whoever wants to see them all. */
struct shm_call {
    int64_t arg[3];
    int64_t result;
    uint32_t size;
    char text[100]; /* the beginning of what it read or wrote, or the name of its file */
};

/* An assertion that failed in the library. */
struct shm_assertion {
    uint32_t line; /* 0: none has failed */
    char file[64];
    char condition[128];
};

struct shm {
    uint32_t version;
    shm_turn squall;
    int32_t squall_pid;
    int32_t process_first;  /* what getpid() says in the first program */
    int64_t now_ns;         /* of the node's monotonic clock */
    int64_t date_ns;        /* added to that: ns since 1970 */
    uint64_t sched_rng;     /* decides who is next */
    uint64_t entropy;       /* what programs get when they ask for random numbers */
    uint64_t events;        /* how often something happened to a descriptor */
    uint64_t kernel_events; /* the same for descriptors of the system, such as pipes */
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
    uint32_t is_tracing;  /* squall wants to hear of each call */
    uint32_t reporting;   /* the thread that goes on when squall has read the outbox, + 1 */
    uint32_t has_console; /* the first socket is standard input and output */
    uint32_t call;        /* the number of the system call that was trapped last */
    uint32_t has_begun;   /* the library has been set up in the program */
    uint32_t holder;      /* the slot that has the turn; SHM_THREADS: squall */
    /* The program did something that the bookkeeping here cannot follow, such as a raw clone(2) or
     * a system call in the handler of an external signal. Assertions are then ignored. */
    uint32_t is_untracked;
    struct shm_assertion assertion;
    int32_t host_errno;  /* the host failed a call for lack of a resource; 0: it has not */
    int32_t host_signal; /* a signal from outside ended a child of the program; 0: none */
    uint64_t raised;     /* bit i: a program of this node has sent signal i + 1 */
    char folder[SHM_NAME];
    char names[4096]; /* of all nodes, each with its NUL, in the order of their addresses */
    struct shm_thread thread[SHM_THREADS];
    struct shm_socket socket[SHM_SOCKETS];
    uint8_t outbox[SHM_OUTBOX];
    struct shm_disk disk[SHM_THREADS];
    uint8_t ring[SHM_SOCKETS][SHM_RING];
};

/* True: the one who gets the turn sleeps, and has to be woken. */
static inline bool shm_give(shm_turn *turn)
{
    return __atomic_exchange_n(turn, TURN_HERE, __ATOMIC_SEQ_CST) == TURN_AWAITED;
}

/* False: the turn is away, and who waits for it may sleep while the word is TURN_AWAITED. */
static inline bool shm_take(shm_turn *turn)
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
static inline bool shm_is_host_signal(const struct shm *shm, int signal)
{
    const bool is_external = signal == SIGKILL || signal == SIGTERM || signal == SIGINT ||
                             signal == SIGHUP || signal == SIGQUIT || signal == SIGXCPU ||
                             signal == SIGXFSZ;
    return is_external && (shm->raised >> (signal - 1) & 1) == 0;
}

static inline uint64_t shm_random(uint64_t *state)
{
    uint64_t word = *state += 0x9e3779b97f4a7c15;
    word = (word ^ (word >> 30)) * 0xbf58476d1ce4e5b9;
    word = (word ^ (word >> 27)) * 0x94d049bb133111eb;
    return word ^ (word >> 31);
}

/* Has come what the thread waits for? */
static inline bool shm_is_due(const struct shm *shm, const struct shm_thread *thread)
{
    return thread->awaits_disk == 0 &&
           (thread->was_woken != 0 || thread->until_ns <= shm->now_ns || thread->signals != 0 ||
            (thread->has_seen != UINT64_MAX && thread->has_seen != shm->events));
}

static inline bool shm_can_run(const struct shm *shm, const struct shm_thread *thread)
{
    return thread->state == THREAD_BLOCKED ? shm_is_due(shm, thread)
                                           : thread->state == THREAD_READY;
}

/* A thread that can run; PAGE_THREADS: the node is quiet. */
static inline uint32_t shm_pick(struct shm *shm)
{
    SHM_ASSERT(shm->threads <= SHM_THREADS);
    uint32_t found[SHM_THREADS];
    uint32_t count = 0;
    for (uint32_t i = 0; i < shm->threads; i++) {
        if (shm_can_run(shm, &shm->thread[i])) {
            found[count++] = i;
        }
    }
    return count == 0   ? SHM_THREADS
           : count == 1 ? found[0]
                        : found[shm_random(&shm->sched_rng) % count];
}

/* The first thread of the process hears that a child has ended. */
static inline void shm_notify_parent(struct shm *shm, uint32_t parent)
{
    for (uint32_t i = 0; i < shm->threads; i++) {
        if (shm->thread[i].state != THREAD_FREE && shm->thread[i].process == parent) {
            shm->thread[i].signals |= SHM_SIGCHLD;
            return;
        }
    }
}

/* The threads of a process that has ended. */
static inline void shm_reap(struct shm *shm, uint32_t process)
{
    SHM_ASSERT(process > 0);
    for (uint32_t i = 0; i < shm->threads; i++) {
        if (shm->thread[i].process == process) {
            shm->thread[i].state = THREAD_FREE;
        }
    }
    shm->events++;
    shm->kernel_events++;
}

/* When a thread can go on without any news; PAGE_NEVER: none can. */
static inline int64_t shm_next_time(const struct shm *shm)
{
    int64_t next = SHM_NEVER;
    for (uint32_t i = 0; i < shm->threads; i++) {
        const struct shm_thread *thread = &shm->thread[i];
        if (thread->state == THREAD_BLOCKED && thread->awaits_disk == 0 &&
            thread->until_ns < next) {
            next = thread->until_ns;
        }
    }
    return next;
}

static inline uint32_t shm_unread(const struct shm_socket *socket)
{
    SHM_ASSERT(socket->last - socket->first <= SHM_RING);
    return socket->last - socket->first;
}

/* Puts bytes into what a socket has to read; there must be room. */
static inline void shm_put(struct shm *shm, uint32_t index, const void *data, uint32_t size)
{
    SHM_ASSERT(index < SHM_SOCKETS);
    struct shm_socket *socket = &shm->socket[index];
    SHM_ASSERT(size <= SHM_RING - shm_unread(socket));
    if (socket->first == socket->last) {
        socket->first = socket->last = 0; /* the same memory again */
    }
    const uint32_t at = socket->last % SHM_RING;
    const uint32_t until_end = SHM_RING - at < size ? SHM_RING - at : size;
    memcpy(shm->ring[index] + at, data, until_end);
    memcpy(shm->ring[index], (const char *)data + until_end, size - until_end);
    socket->last += size;
    socket->changes++;
    shm->events++;
}

/* Looks at, and does not take, up to `size` bytes. */
static inline uint32_t shm_peek(const struct shm *shm, uint32_t index, void *data, uint32_t size)
{
    SHM_ASSERT(index < SHM_SOCKETS);
    const struct shm_socket *socket = &shm->socket[index];
    const uint32_t count = shm_unread(socket) < size ? shm_unread(socket) : size;
    const uint32_t at = socket->first % SHM_RING;
    const uint32_t until_end = SHM_RING - at < count ? SHM_RING - at : count;
    memcpy(data, shm->ring[index] + at, until_end);
    memcpy((char *)data + until_end, shm->ring[index], count - until_end);
    return count;
}

/* A socket that nobody has yet, as new; PAGE_SOCKETS: there are too many. */
static inline uint32_t shm_socket_new(struct shm *shm, enum shm_socket_state state)
{
    SHM_ASSERT(state == SOCKET_NEW || state == SOCKET_OPEN);
    uint32_t index = 0;
    while (index < SHM_SOCKETS && shm->socket[index].state != SOCKET_FREE) {
        index++;
    }
    if (index < SHM_SOCKETS) {
        shm->socket[index] =
            (struct shm_socket){.state = (uint32_t)state, .is_blocking = 1, .window = SHM_RING};
    }
    return index;
}

#endif
