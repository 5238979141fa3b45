/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The library that squall loads into each program of a node (LD_PRELOAD). System calls that would
 * let the real world in are answered here, in the words of the kernel: a result or -errno. Calls of
 * the C library that programs make often come by their names (names.c), all others, those that the
 * C library makes itself among them, by a trap of the kernel (trap.c).
 *
 * Nothing here may allocate, or call what asks the system: it runs in the middle of anything. */
#ifndef SQUALL_PRELOAD_NODE_H
#define SQUALL_PRELOAD_NODE_H

#include "../shm.h"

#include <errno.h>
#include <signal.h>
#include <stddef.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#define NS_PER_S  INT64_C(1000000000)
#define NS_PER_US INT64_C(1000)
#define FILES     65536 /* descriptors of a process */
#define HOME_FILE 4095  /* the folder of the node, which has this name in each run: */
#define HOME      "/proc/self/fd/4095"

/* Behind a declaration: the name of a function for programs. */
#define AS(name) __asm__(#name) __attribute__((visibility("default")))

/* The memory that squall has as well; NULL: this program is not run by squall. */
extern struct page *page;
/* The slot of this thread; -1: the library does not know it. */
extern _Thread_local int self;
/* Threads that were made and are not here yet. */
extern uint32_t threads_starting;

static inline struct page_thread *thread_self(void)
{
    return &page->thread[self];
}

/* ------------------------------------------------------------------------------- the real system
 */

struct words {
    long word[6];
};
/* The only place from which system calls reach the kernel. */
long real_call(long number, const struct words *words);
#define REAL(number, ...) real_call(number, &(struct words){__VA_OPT__({__VA_ARGS__})})
#define WORD(pointer)     ((long)(uintptr_t)(pointer))

/* A call that is answered here, with the words of its arguments. */
typedef long call(const long *word);
#define POINTER(type, word) ((type *)(uintptr_t)(word))
/* How each call is answered; NULL: by the kernel. */
extern call *const calls[];
extern const uint32_t call_count;
long answer(long number, const struct words *words);
call call_close_range;

/* --------------------------------------------------------------------------------------- turns */

#define NO_DESCRIPTORS UINT64_MAX

/* Waits until then, or for what the slot says besides; -EINTR: a signal came. */
long turn_wait(int64_t until_ns, uint64_t has_seen);
/* Lets another thread run, if one can and chance wants it. */
void turn_yield(void);
/* Nothing was found: who asks again and again without waiting lets time pass. */
void turn_idle(void);
/* squall has found this thread running for long, in this state. */
void turn_look(uint64_t state);
/* squall reads the outbox, and this thread goes on. */
void turn_report(void);
/* This thread, or the whole process, gives its turn away for good. */
void turn_leave(bool is_process);
/* A slot for a new thread, which can run at once; -1: there are too many. */
int turn_slot(uint32_t process);
/* The new thread is here, in the slot. */
void turn_enter(int slot);
/* The program begins, in the first slot, which squall has made; `memory`: what both share. */
void turn_begin(struct page *memory);
/* Adds to what squall reads; all of `data` or nothing. */
void report(const struct page_record *record, const void *data);
/* Reports that the present call is refused, and returns -error. `argument` may be "". */
long refuse(enum page_refusal reason, const char *argument, int error);
/* Returns the result of a real call. If the host lacked a resource for it, squall ends the run
 * with a host error before it looks at anything else that the program did. */
long host_checked(long result);

/* --------------------------------------------------------------------------------- descriptors */

enum descriptor_kind {
    FILE_UNKNOWN, /* the system's; whether it can block is not known yet */
    FILE_SOLID,   /* the system's, and never blocks */
    FILE_STREAM,  /* the system's, between threads of this node */
    FILE_NODE,    /* a file on the disk of the node */
    FILE_SOCKET,
    FILE_EVENT, /* a time or signals */
    FILE_EPOLL,
    FILE_CHANCE,
    FILE_LOG,
    FILE_NOTHING, /* at its end at once */
};

struct descriptor {
    uint8_t kind;
    uint16_t index; /* of a socket, an event or a name */
};
extern struct descriptor *descriptors; /* FILES of them */

static inline struct descriptor *descriptor_of(long file)
{
    static struct descriptor none;
    return file >= 0 && file < FILES ? &descriptors[file] : &none;
}

/* Something may have happened to descriptors of the system. */
static inline void tell_system_news(void)
{
    page->news++;
    page->system_news++;
}

/* Looks at what the system says of a descriptor that is not known yet. */
enum descriptor_kind descriptor_learn(long file);
/* Waits until it can be done at once; unless it is not to wait: then the system says so. */
long descriptor_await(long file, short events);
/* One more descriptor for the same thing, or one less. */
void descriptor_keep(long file);
void descriptor_drop(long file);
void descriptors_forked(void);
/* What poll(2) says of it now. */
short descriptor_ready(long file, short events);

struct bytes {
    const struct iovec *parts;
    int count;
    int flags; /* of send(2) and recv(2) */
};
long socket_send(uint32_t index, const struct bytes *bytes);
long socket_receive(uint32_t index, const struct bytes *bytes);
short socket_ready(uint32_t index);
void socket_drop(uint32_t index);

long file_write(long file, const struct iovec *parts, int count, int64_t offset);
/* Reports a path that the program has read or looked for, unless it is the node's own. */
void file_report_input(long directory, const char *path, bool is_listed);
void file_drop(uint32_t index);
void file_keep(uint32_t index);

long event_read(uint32_t index, void *data, size_t size);
short event_ready(uint32_t index);
/* Another number when there is more to tell than before. */
uint32_t event_changes(uint32_t index);
/* When the next one tells of a time that has not come yet. */
int64_t event_next(void);
/* True: the program reads this signal, or waits for it, so it has no handler. */
bool event_signal(int signal);
void event_keep(uint32_t index);
void event_drop(uint32_t index);

/* Closes what children had open that were ended by a signal. */
void life_bury(void);
/* A process was forked and has ended: runs the handler of SIGCHLD, if there is one. */
bool life_child_ended(void);
/* What the program wants of the signal; false: it is the kernel's affair. */
bool life_keep_handler(long signal, const long *word);
/* The program has touched memory that it does not have. */
void life_fault(siginfo_t *info, void *context);
/* What gettid() says in a thread that the C library knows by this number. */
long life_tid(long tid);
void life_begin(void);
void names_begin(void);
/* Calls of the system are answered here from now on. */
void trap_begin(void);

void entropy_fill(void *data, size_t size);
int64_t clock_now(void); /* monotonic, and counts who asks */

#endif
