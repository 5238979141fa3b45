/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The kernel sees only the address of a futex. The memory around it tells the kind of lock, because
 * glibc stores the owner there. A wrong guess could fail a run, so several fields must agree. */
#include "sim/process/host/stack/waits.h"

#include "sim/base/text.h"
#include "sim/process/shm/shm_socket.h"

#include <linux/futex.h>
#include <sys/syscall.h>

#define CONTENDED 2 /* a locked mutex with waiters, in glibc and in Rust */

#define EPILOGUE_CODE 64 /* bytes after a call, within which Rust's futex_wait returns */

/* The offsets of the futexes and of the writer in glibc's pthread_rwlock_t. */
#define RWLOCK_PHASE   8
#define RWLOCK_WRITERS 12
#define RWLOCK_WRITER  24
#define RWLOCK_WAITERS 3 /* the value of its futexes while a writer holds it */
#define RWLOCK_READING 2 /* the low bits of its first word while a writer waits for readers */

#define MUTEX_KINDS    1024        /* glibc's types and flags lie below this */
#define MUSL_CONTENDED 0x80000010U /* EBUSY and the bit for waiters */

/* The start of glibc's pthread_mutex_t, and its recursive lock for streams. */
union lock {
    struct {
        uint32_t word;
        uint32_t count;
        int32_t owner;
        uint32_t users;
        uint32_t kind;
    } mutex;
    struct {
        uint32_t word;
        uint32_t count;
        uint64_t owner; /* a thread pointer */
    } stream;
};

static const struct shm_thread *find_thread(const struct shm *shm, int32_t tid)
{
    for (uint32_t slot = 0; slot < shm->threads; slot++) {
        if (shm->thread[slot].state != THREAD_FREE && shm->thread[slot].tid == tid) {
            return &shm->thread[slot];
        }
    }
    return NULL;
}

static bool is_tid(const struct shm *shm, int32_t number)
{
    return number >= shm->main_pid && number <= shm->last_id;
}

static void find_rwlock(const struct threads *threads, struct stack_thread *thread)
{
    for (uint64_t offset = RWLOCK_PHASE; offset <= RWLOCK_WRITERS; offset += sizeof(uint32_t)) {
        const uint64_t lock = thread->lock - offset;
        int32_t writer = 0;
        if (lock % sizeof(uint64_t) == 0 &&
            threads_read(threads, lock + RWLOCK_WRITER, &writer, sizeof(writer)) > 0 &&
            find_thread(threads->shm, writer) != NULL) {
            thread->state = STACK_LOCK;
            thread->lock = lock;
            thread->owner = writer;
            return;
        }
    }
}

static bool passes_contended(const struct threads *threads, uint64_t caller, uint32_t argument)
{
    uint8_t code[REGISTERS_ARGUMENTS_CODE];
    return caller > sizeof(code) &&
           threads_read(threads, caller - sizeof(code), code, sizeof(code)) == sizeof(code) &&
           registers_sets_argument(code, sizeof(code), argument, CONTENDED);
}

/* Rust's mutexes and condition variables make the same call of syscall(3). A mutex passes a
 * constant, and a condition variable its count of notifications. Older versions of Rust pass it
 * through the function futex_wait, which newer ones inline. */
static bool expects_constant(const struct threads *threads, const struct registers *registers)
{
    const uint64_t caller = threads_caller(threads, registers);
    uint8_t code[EPILOGUE_CODE] = {0};
    uint64_t outer = 0;
    size_t offset = 0;
    (void)threads_read(threads, caller, code, sizeof(code));
    if (registers_find_return(code, sizeof(code), &offset)) {
        (void)threads_read(threads, registers_stack_pointer(registers) + offset, &outer,
                           sizeof(outer));
    }
    return passes_contended(threads, caller, 3) || passes_contended(threads, outer, 1);
}

/* True for the mutexes of Rust and musl, and for a read-write lock of glibc that readers hold. */
static bool is_anonymous_lock(const struct threads *threads, const struct registers *registers)
{
    const uint64_t operation = registers_argument(registers, 1) & UINT32_MAX & ~FUTEX_PRIVATE_FLAG;
    const uint32_t expected = (uint32_t)registers_argument(registers, 2);
    uint32_t words[RWLOCK_WRITERS / sizeof(uint32_t) + 1] = {0};
    if (operation == (FUTEX_WAIT_BITSET | FUTEX_CLOCK_REALTIME) && expected == CONTENDED) {
        (void)threads_read(threads, registers_argument(registers, 0) - RWLOCK_PHASE, words,
                           sizeof(words));
        const uint32_t writers = words[RWLOCK_WRITERS / sizeof(uint32_t)];
        return (words[0] & 3) == RWLOCK_READING && words[0] >> 3 > 0 && (writers | 2) == 3;
    }
    return operation == FUTEX_WAIT ? expected == MUSL_CONTENDED
                                   : operation == FUTEX_WAIT_BITSET && expected == CONTENDED &&
                                         expects_constant(threads, registers);
}

static void describe_futex(const struct threads *threads, const struct registers *registers,
                           struct stack_thread *thread)
{
    const struct shm *shm = threads->shm;
    const uint32_t expected = (uint32_t)registers_argument(registers, 2);
    const bool is_plain = (registers_argument(registers, 1) & FUTEX_CMD_MASK) == FUTEX_WAIT;
    union lock lock = {{0}};
    thread->state = STACK_FUTEX;
    thread->lock = registers_argument(registers, 0);
    (void)threads_read(threads, thread->lock, &lock, sizeof(lock));
    const int32_t robust_owner = (int32_t)(expected & FUTEX_TID_MASK);
    if (expected == CONTENDED && (is_plain || thread->has_timeout) &&
        is_tid(shm, lock.mutex.owner) && lock.mutex.users > 0 && lock.mutex.kind < MUTEX_KINDS) {
        thread->state = STACK_LOCK;
        thread->owner = lock.mutex.owner;
    } else if ((expected & FUTEX_WAITERS) != 0 && is_tid(shm, robust_owner) &&
               robust_owner == lock.mutex.owner) {
        thread->state = STACK_LOCK;
        thread->owner = robust_owner;
    } else if (expected == RWLOCK_WAITERS && !is_plain) {
        find_rwlock(threads, thread);
    }
    for (uint32_t slot = 0; slot < shm->threads && thread->state == STACK_FUTEX; slot++) {
        const struct shm_thread *other = &shm->thread[slot];
        if (threads_has(threads, slot) && other->clear_tid == thread->lock &&
            expected == (uint32_t)other->tid) {
            thread->state = STACK_JOIN;
            thread->owner = other->tid;
        } else if (threads_has(threads, slot) && expected == CONTENDED && is_plain &&
                   lock.stream.owner != 0 && other->thread_pointer == lock.stream.owner) {
            thread->state = STACK_LOCK;
            thread->owner = other->tid;
        }
    }
    thread->has_owner_exited = thread->owner != 0 && find_thread(shm, thread->owner) == NULL;
    thread->needs_sibling =
        !thread->has_timeout && (thread->state == STACK_JOIN ||
                                 (registers_argument(registers, 1) & FUTEX_PRIVATE_FLAG) != 0);
    if (thread->state == STACK_FUTEX && is_anonymous_lock(threads, registers)) {
        thread->state = STACK_LOCK;
    }
}

static bool takes_descriptor(int32_t call)
{
    static const int32_t calls[] = {
        SYS_read,   SYS_readv,   SYS_recvfrom, SYS_recvmsg,  SYS_write,    SYS_writev,
        SYS_sendto, SYS_sendmsg, SYS_accept,   SYS_accept4,  SYS_connect,  SYS_flock,
        SYS_fcntl,  SYS_fsync,   SYS_pread64,  SYS_pwrite64, SYS_fdatasync};
    for (size_t i = 0; i < sizeof(calls) / sizeof(calls[0]); i++) {
        if (calls[i] == call) {
            return true;
        }
    }
    return false;
}

void waits_describe(const struct threads *threads, uint32_t slot, struct stack_thread *thread)
{
    const struct shm *shm = threads->shm;
    const struct shm_thread *own = &shm->thread[slot];
    const bool is_blocked = own->state == THREAD_BLOCKED && !shm_is_due(shm, own);
    struct registers registers;
    thread->state = own->is_stopped                                   ? STACK_STOPPED
                    : slot == shm->holder                             ? STACK_RUNNING
                    : !is_blocked || own->entry.call == ENTRY_NO_CALL ? STACK_RUNNABLE
                                                                      : STACK_IN_CALL;
    thread->descriptor = -1;
    if (thread->state != STACK_IN_CALL) {
        return;
    }
    thread->waited_ns = shm->now_ns - own->blocked_ns;
    thread->has_timeout = own->until_ns != SHM_NEVER && own->awaits_disk == 0;
    if (!threads_registers(threads, slot, &registers)) {
        return;
    }
    if (own->futex != 0) {
        describe_futex(threads, &registers, thread);
        if (shm->handover[own->futex % SHM_HANDOVERS] == own->futex) { /* it is a semaphore */
            thread->state = STACK_FUTEX;
            thread->owner = 0;
            thread->has_owner_exited = false;
        }
    } else if (takes_descriptor(own->entry.call)) {
        thread->descriptor = (int32_t)registers_argument(&registers, 0);
    }
}

/* The thread that must act before this one continues; NULL: none is known. */
static const struct stack_thread *blocker_of(const struct stack_thread *thread,
                                             const struct stack_thread *threads, uint32_t count)
{
    for (uint32_t i = 0; i < count && !thread->has_timeout; i++) {
        if (threads[i].tid == thread->owner) {
            return &threads[i];
        }
    }
    return NULL;
}

static bool is_in_cycle(const struct stack_thread *thread, const struct stack_thread *threads,
                        uint32_t count)
{
    const struct stack_thread *at = blocker_of(thread, threads, count);
    for (uint32_t steps = 0; at != NULL && at != thread && steps < count; steps++) {
        at = blocker_of(at, threads, count);
    }
    return at == thread;
}

static bool is_process_stuck(int32_t pid, const struct stack_thread *threads, uint32_t count)
{
    bool is_stuck = true;
    for (uint32_t i = 0; i < count; i++) {
        is_stuck = is_stuck && (threads[i].pid != pid || threads[i].needs_sibling);
    }
    return is_stuck;
}

static bool is_awaited(const struct stack_thread *thread, const struct stack_thread *threads,
                       uint32_t count)
{
    bool has_waiter = false;
    for (const struct stack_thread *other = threads; other < threads + count; other++) {
        has_waiter = has_waiter || (other != thread && blocker_of(other, threads, count) == thread);
    }
    return has_waiter;
}

/* True if the thread waits for its own lock, or for that of an exited thread. glibc lets any thread
 * unlock a mutex, and programs use that as a semaphore, so this alone proves nothing. */
static bool lacks_releaser(const struct stack_thread *thread)
{
    return thread->has_owner_exited || (thread->owner != 0 && thread->owner == thread->tid);
}

/* After a fork, the child's copy of a lock still names a thread of the parent. */
static bool is_inherited(const struct stack_thread *thread)
{
    return thread->needs_sibling && thread->owner < thread->pid;
}

/* True if the wait fills most of the life of the process, so that no equally long one has ended. */
static bool is_longest(const struct shm *shm, const struct stack_thread *thread, int64_t now_ns)
{
    uint32_t index = 0;
    while (shm->process[index].state != PROCESS_LIVE || shm->process[index].pid != thread->pid) {
        index++;
        SHM_ASSERT(index < SHM_PROCESSES);
    }
    return waits_is_endless(thread) &&
           2 * thread->waited_ns > now_ns - shm->process[index].start_ns;
}

static bool has_answered(const struct shm *shm, int64_t within_ns, int64_t now_ns)
{
    return shm->net.answered_ns != 0 && now_ns - shm->net.answered_ns < within_ns;
}

bool waits_is_neglecting(const struct shm *shm, const struct stack_report *report, int64_t now_ns)
{
    return report->unserved > 0 && !has_answered(shm, SHM_STUCK_NS, now_ns);
}

/* True if the lock's owner has been sleeping or using one file during the whole wait. An owner that
 * has forgotten to unlock makes further calls, or waits for a connection. */
static bool has_busy_owner(const struct stack_thread *thread, const struct stack_report *report)
{
    const struct stack_thread *owner = blocker_of(thread, report->threads, report->thread_count);
    return owner != NULL && owner->state == STACK_IN_CALL &&
           owner->waited_ns >= thread->waited_ns &&
           (owner->has_timeout || (owner->descriptor >= 0 && !text_glob("accept*", owner->call)));
}

static bool is_abandoned(const struct shm *shm, const struct stack_thread *thread,
                         const struct stack_report *report, int64_t now_ns)
{
    return (shm->timer_ns == SHM_NEVER &&
            is_process_stuck(thread->pid, report->threads, report->thread_count)) ||
           (!is_inherited(thread) && is_longest(shm, thread, now_ns) &&
            waits_is_neglecting(shm, report, now_ns));
}

void waits_find_deadlocks(const struct shm *shm, struct stack_report *report, int64_t now_ns)
{
    struct stack_thread *threads = report->threads;
    const uint32_t count = report->thread_count;
    const bool is_exiting = shm->holder != SHM_THREADS;
    bool has_found = false;
    for (struct stack_thread *thread = threads; thread < threads + count; thread++) {
        if (lacks_releaser(thread)) {
            thread->is_deadlocked =
                !is_exiting && !thread->has_timeout && is_abandoned(shm, thread, report, now_ns);
        } else {
            thread->is_deadlocked = is_in_cycle(thread, threads, count);
        }
        has_found = has_found || thread->is_deadlocked;
    }
    for (uint32_t i = 0; i < count && !has_found && !is_exiting && shm->timer_ns == SHM_NEVER;
         i++) {
        threads[i].is_deadlocked =
            threads[i].state == STACK_LOCK && is_process_stuck(threads[i].pid, threads, count);
    }
}

bool waits_seems_abandoned(const struct shm *shm, const struct stack_thread *thread,
                           const struct stack_report *report, int64_t now_ns)
{
    /* A main thread may lock twice in order to sleep forever. */
    const bool is_parked = thread->tid == thread->pid && thread->owner == thread->tid &&
                           !is_awaited(thread, report->threads, report->thread_count);
    return lacks_releaser(thread) && !is_inherited(thread) && waits_is_endless(thread) &&
           (waits_is_neglecting(shm, report, now_ns) ||
            (is_longest(shm, thread, now_ns) && !is_parked));
}

bool waits_seems_deadlocked(const struct shm *shm, const struct stack_thread *thread,
                            const struct stack_report *report, int64_t now_ns)
{
    bool has_partner = false;
    for (uint32_t i = 0; i < report->thread_count && thread->owner == 0; i++) {
        const struct stack_thread *other = &report->threads[i];
        has_partner |=
            other->pid == thread->pid && other->lock != thread->lock && waits_is_endless(other);
    }
    /* The idle workers of two pools also wait for two locks. */
    has_partner &= !has_answered(shm, thread->waited_ns / 2, now_ns);
    return is_longest(shm, thread, now_ns) && !has_busy_owner(thread, report) &&
           (has_partner || waits_is_neglecting(shm, report, now_ns));
}

void waits_mark_lock_frames(struct stack_thread *thread)
{
    static const char *const prefixes[] = {"__", "pthread_", "std::", "void std::", "syscall"};
    const bool is_waiting = thread->state == STACK_LOCK || thread->state == STACK_JOIN;
    for (uint32_t i = 0; is_waiting && i < thread->frame_count; i++) {
        /* Rust's inlined functions have no path in their names. */
        thread->frames[i].is_library |= strstr(thread->frames[i].file, "library/std/src/") != NULL;
        for (size_t k = 0; k < sizeof(prefixes) / sizeof(prefixes[0]); k++) {
            thread->frames[i].is_library |=
                strncmp(thread->frames[i].function, prefixes[k], strlen(prefixes[k])) == 0;
        }
    }
}

bool waits_is_stuck(const struct stack_thread *thread)
{
    return thread->state == STACK_LOCK && thread->waited_ns >= SHM_STUCK_NS;
}

bool waits_is_endless(const struct stack_thread *thread)
{
    return waits_is_stuck(thread) && !thread->has_timeout;
}

uint32_t waits_count_unserved(const struct shm *shm)
{
    uint32_t count = 0;
    for (uint32_t slot = 0; slot < shm->threads; slot++) {
        if (shm->thread[slot].state != THREAD_FREE && shm->thread[slot].awaits_disk != 0) {
            return 0; /* a healthy server reads no input during fsync either */
        }
    }
    for (uint32_t i = 1; i <= shm->net.socket_end; i++) {
        const struct shm_socket *socket = &shm->net.socket[i];
        if (shm_is_tcp(socket) && socket->state == SOCKET_LISTENING) {
            count += socket->backlog_count;
        } else if (shm_is_tcp(socket) &&
                   (socket->state == SOCKET_OPEN || socket->state == SOCKET_IDLE) &&
                   socket->description != 0 && socket->tcp.is_accepted) {
            count += socket->queue.size > 0 || socket->tcp.has_fin || socket->error != 0;
        }
    }
    return count;
}
