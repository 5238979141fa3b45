/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Only the start of the runtime's struct g is the same in all versions of Go. The functions on a
 * goroutine's stack therefore tell its state. */
#include "sim/process/host/stack/goroutines.h"

#include "sim/base/arena.h"
#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/process/host/stack/go_symbols.h"
#include "sim/process/host/stack/modules.h"
#include "sim/process/host/stack/waits.h"
#include "sim/process/shm/shm_boot.h"
#include "sim/process/shm/shm_functions.h"

#define SEARCH_BYTES (4 << 20) /* of zeroed data, whose small variables come first */
#define CHUNK_WORDS  1024
#define FRAME_WORDS  32        /* of sync.(*Mutex).lockSlow */
#define LENGTH_MAX   (1 << 20) /* of the list of goroutines */

struct go_g {
    uint64_t stack_start;
    uint64_t stack_end;
    uint64_t unused[4];
    uint64_t thread; /* 0: it neither runs nor makes a system call */
    uint64_t stack_pointer;
    uint64_t instruction;
    uint64_t itself;
    uint64_t context[2];
    uint64_t frames[2]; /* its frame pointer: the first since Go 1.25, and the other one is 0 */
};

struct go_slice {
    uint64_t items;
    uint64_t length;
    uint64_t capacity;
};

/* The variable runtime.sig. Its masks have the bit 1 << N for the signal N. */
struct go_signals {
    uint64_t futex;
    uint32_t pending[3];
    uint32_t wanted[3];
    uint32_t ignored[3];
    uint32_t received[3];
    uint32_t state; /* 1: a goroutine waits for signals */
    uint32_t delivering;
    uint8_t is_used;
};

enum goroutine_state {
    GOROUTINE_PASSIVE, /* it has ended, or only another goroutine or a timer wakes it */
    GOROUTINE_AWAITING_SIGNALS,
    GOROUTINE_LOCKING,
    GOROUTINE_ACCEPTING,
    GOROUTINE_POLLING, /* it waits for another event of the network */
    GOROUTINE_ACTIVE,
    GOROUTINE_STATES,
};

struct reader {
    struct threads threads;
    const struct module *module;
    struct go_table table;
    int64_t now_ns; /* on the node's clock */
};

static uint64_t read_word(const struct reader *reader, uint64_t address)
{
    uint64_t word = 0;
    (void)threads_read(&reader->threads, address, &word, sizeof(word));
    return word;
}

static bool read_g(const struct reader *reader, struct go_slice list, uint64_t index,
                   struct go_g *g)
{
    const uint64_t address = read_word(reader, list.items + (index * sizeof(uint64_t)));
    return address != 0 && threads_read(&reader->threads, address, g, sizeof(*g)) == sizeof(*g) &&
           g->itself == address;
}

static bool is_whole_list(const struct reader *reader, struct go_slice list)
{
    struct go_g g;
    return list.items > LENGTH_MAX && list.length > 1 && list.length <= list.capacity &&
           list.capacity <= LENGTH_MAX && read_g(reader, list, 0, &g) &&
           read_g(reader, list, list.length - 1, &g) &&
           (list.length == list.capacity || !read_g(reader, list, list.length, &g));
}

static bool search(const struct reader *reader, uint64_t start, uint64_t end, struct go_slice *list)
{
    uint64_t words[CHUNK_WORDS + 2];
    for (uint64_t at = start - (start % sizeof(*words)); at < end;
         at += CHUNK_WORDS * sizeof(*words)) {
        const size_t size = threads_read(&reader->threads, at, words, sizeof(words));
        for (size_t i = 0; i + 2 < size / sizeof(*words); i++) {
            *list = (struct go_slice){words[i], words[i + 1], words[i + 2]};
            if (is_whole_list(reader, *list)) {
                return true;
            }
        }
    }
    return false;
}

/* Recognizes runtime.allgs by its content. */
static bool find_list(const struct reader *reader, struct go_slice *list)
{
    struct shm_functions file;
    const bool is_elf = shm_functions_of_file(&file, reader->module->data, reader->module->size);
    for (uint32_t i = 0; is_elf && i < file.segment_count; i++) {
        const Elf64_Phdr *segment = &file.segments[i];
        const uint64_t start = reader->module->bias + segment->p_vaddr + segment->p_filesz;
        const uint64_t size = min_u64(segment->p_memsz - segment->p_filesz, SEARCH_BYTES);
        if (segment->p_type == PT_LOAD && search(reader, start, start + size, list)) {
            return true;
        }
    }
    return false;
}

static const char *function_at(const struct reader *reader, uint64_t return_address)
{
    struct go_function function;
    return go_symbols_function_at(&reader->table, return_address - 1 - reader->module->bias,
                                  &function)
               ? function.name
               : "";
}

static void unwind_parked(const struct reader *reader, const struct go_g *g,
                          struct unwound *unwound)
{
    uint64_t frame[2] = {g->frames[0] | g->frames[1], g->instruction}; /* link, return address */
    uint64_t floor = g->stack_pointer - (REGISTERS_HAVE_LINK ? sizeof(uint64_t) : 0);
    *unwound = (struct unwound){.count = 0};
    while (unwound->count < UNWIND_FRAMES_MAX) {
        const uint64_t link = frame[0];
        unwound->frames[unwound->count].address = frame[1];
        unwound->frames[unwound->count++].is_return = true;
        if (link < floor || link >= g->stack_end ||
            threads_read(&reader->threads, link, frame, sizeof(frame)) != sizeof(frame)) {
            return;
        }
        floor = link + 1;
    }
    unwound->is_truncated = true;
}

static enum goroutine_state classify(const struct reader *reader, const struct go_g *g,
                                     struct unwound *unwound)
{
    const char *top = function_at(reader, g->instruction);
    enum goroutine_state state = GOROUTINE_PASSIVE;
    if (strncmp(top, "runtime.goexit", strlen("runtime.goexit")) == 0) {
        return GOROUTINE_PASSIVE;
    }
    if (strcmp(top, "runtime.notetsleepg") == 0) {
        return GOROUTINE_AWAITING_SIGNALS;
    }
    if (g->thread != 0 || strcmp(top, "runtime.gopark") != 0) {
        return GOROUTINE_ACTIVE;
    }
    unwind_parked(reader, g, unwound);
    for (uint32_t i = 1; i < unwound->count; i++) {
        const char *function = function_at(reader, unwound->frames[i].address);
        if (strstr(function, "sync.runtime_SemacquireMutex") != NULL ||
            strstr(function, "sync.runtime_SemacquireRWMutex") != NULL) {
            return GOROUTINE_LOCKING;
        }
        if (strcmp(function, "internal/poll.(*FD).Accept") == 0) {
            return GOROUTINE_ACCEPTING;
        }
        if (strstr(function, ".(*connReader).backgroundRead") != NULL) {
            return GOROUTINE_PASSIVE; /* it accompanies a handler of Go's web server */
        }
        /* A later request may wake a handler that waits for a channel. */
        if (strstr(function, ".(*conn).serve") != NULL ||
            strcmp(function, "runtime.netpollblock") == 0) {
            state = GOROUTINE_POLLING;
        }
    }
    return state;
}

/* The frame of lockSlow holds the time at which the wait began. Other readings of the clock in it
 * are left over from earlier calls, so they are older. */
static int64_t find_duration(const struct reader *reader, uint64_t start, uint64_t end)
{
    int64_t words[FRAME_WORDS];
    const size_t size =
        threads_read(&reader->threads, start, words, min_u64(end - start, sizeof(words)));
    int64_t began_ns = -1;
    for (size_t i = 0; i < size / sizeof(*words); i++) {
        if (words[i] >= BOOT_NS && words[i] - BOOT_NS <= reader->now_ns) {
            began_ns = max_i64(began_ns, words[i] - BOOT_NS);
        }
    }
    return began_ns >= 0 ? max_i64(reader->now_ns - began_ns, 1) : 0;
}

/* A function saves its first argument two words above the end of its variables. The frame pointer
 * marks that end. On a CPU with a link register it marks their start, so the caller's is used. */
static void describe_wait(const struct reader *reader, const struct go_g *g,
                          struct goroutine *waiter)
{
    uint64_t start = g->stack_pointer;
    uint64_t frame = g->frames[0] | g->frames[1];
    if (REGISTERS_HAVE_LINK) {
        frame = read_word(reader, frame);
    }
    for (uint32_t i = 0; i < waiter->unwound.count; i++) {
        const char *function = function_at(reader, waiter->unwound.frames[i].address);
        if (strcmp(function, "runtime.semacquire1") == 0) {
            waiter->lock = read_word(reader, frame + (2 * sizeof(uint64_t)));
        } else if (strstr(function, "sync.(*Mutex).lockSlow") != NULL) {
            waiter->waited_ns = find_duration(reader, start, frame);
        }
        start = frame;
        frame = read_word(reader, frame);
    }
}

static void add_waiter(struct goroutines *found, const struct goroutine *waiter)
{
    for (uint32_t i = 0; i < found->count; i++) {
        struct goroutine *other = &found->waiters[i];
        bool is_same = other->process == waiter->process && other->lock == waiter->lock &&
                       other->unwound.count == waiter->unwound.count;
        for (uint32_t k = 0; is_same && k < waiter->unwound.count; k++) {
            is_same = other->unwound.frames[k].address == waiter->unwound.frames[k].address;
        }
        if (is_same) {
            other->waited_ns = max_i64(other->waited_ns, waiter->waited_ns);
            return;
        }
    }
    if (found->count < GOROUTINES_MAX) {
        found->waiters[found->count++] = *waiter;
    }
}

static void keep_long_waits(struct goroutines *found, uint32_t first)
{
    const uint32_t end = found->count;
    found->count = first;
    for (uint32_t i = first; i < end; i++) {
        if (found->waiters[i].waited_ns >= SHM_STUCK_NS) {
            found->waiters[found->count++] = found->waiters[i];
        }
    }
}

/* True if the program has asked only for the signals that tell a server to stop. */
static bool wants_only_stop_signals(const struct reader *reader)
{
    const uint32_t stops = 1U << SIGINT | 1U << SIGQUIT | 1U << SIGTERM;
    const struct threads *threads = &reader->threads;
    for (uint32_t slot = 0; slot < threads->shm->threads; slot++) {
        struct registers registers;
        struct go_signals signals;
        if (threads_has(threads, slot) && threads->shm->thread[slot].futex != 0 &&
            threads_registers(threads, slot, &registers) &&
            threads_read(threads, registers_argument(&registers, 0), &signals, sizeof(signals)) ==
                sizeof(signals) &&
            signals.state == 1 && signals.delivering == 0 && signals.is_used == 1) {
            return ((signals.wanted[0] & ~stops) | signals.wanted[1] | signals.wanted[2]) == 0;
        }
    }
    return false;
}

/* A new connection or a signal might release a lock. That is excluded only if the server already
 * neglects connections, waits for none of the others, and a signal would only stop it. */
static void read_goroutines(struct goroutines *found, const struct reader *reader, bool has_timers,
                            bool is_neglecting)
{
    const uint32_t first = found->count;
    bool has_state[GOROUTINE_STATES] = {false};
    struct go_slice list;
    const bool has_list = find_list(reader, &list);
    for (uint64_t i = 0; has_list && i < list.length; i++) {
        struct goroutine waiter = {.process = reader->threads.process};
        struct go_g g;
        const enum goroutine_state state =
            read_g(reader, list, i, &g) ? classify(reader, &g, &waiter.unwound) : GOROUTINE_ACTIVE;
        has_state[state] = true;
        if (state == GOROUTINE_LOCKING) {
            describe_wait(reader, &g, &waiter);
            add_waiter(found, &waiter);
        }
    }
    if (has_state[GOROUTINE_ACTIVE]) {
        keep_long_waits(found, first);
        return;
    }
    const bool awaits_signal = has_state[GOROUTINE_AWAITING_SIGNALS] &&
                               !(is_neglecting && wants_only_stop_signals(reader));
    for (uint32_t i = first; i < found->count; i++) {
        found->waiters[i].is_deadlocked = !has_timers && !awaits_signal &&
                                          !has_state[GOROUTINE_POLLING] &&
                                          (!has_state[GOROUTINE_ACCEPTING] || is_neglecting);
    }
}

/* While all threads are blocked, no goroutine is runnable. The runtime's monitor thread always has
 * a timeout, and a second thread has one if a timer is set. */
static void find_in_process(struct goroutines *found, struct process *process, uint32_t index,
                            const struct stack_report *report)
{
    const struct shm_process *own = &process->shm->process[index];
    const struct shm_action *preemption = &own->action[SIGURG];
    uint32_t timeouts = 0;
    bool is_idle = own->state == PROCESS_LIVE && (preemption->flags & SA_ONSTACK) != 0;
    for (uint32_t i = 0; i < report->thread_count; i++) {
        const struct stack_thread *thread = &report->threads[i];
        is_idle = is_idle && (thread->pid != own->pid || thread->state >= STACK_IN_CALL);
        timeouts += thread->pid == own->pid && thread->has_timeout ? 1 : 0;
    }
    if (!is_idle) {
        return;
    }
    struct reader reader = {.now_ns = max_i64(stacks_now_ns(process->env), process->shm->now_ns)};
    struct vec modules;
    (void)threads_open(&reader.threads, process->shm, index);
    (void)modules_list(&modules, process, &reader.threads);
    reader.module = modules_find(&modules, preemption->handler);
    if (reader.module != NULL) {
        reader.table = go_symbols_table(reader.module->data, reader.module->size);
    }
    if (reader.module != NULL && function_at(&reader, preemption->handler + 1)[0] != '\0') {
        read_goroutines(found, &reader, timeouts > 1,
                        waits_is_neglecting(process->shm, report, reader.now_ns));
    }
    modules_release(&modules);
    threads_close(&reader.threads);
}

void goroutines_find(struct goroutines *found, struct process *process,
                     const struct stack_report *report)
{
    found->count = 0;
    for (uint32_t index = 0; shm_has_process(process->shm, index); index++) {
        find_in_process(found, process, index, report);
    }
}

static struct stack_thread describe(const struct goroutine *waiter, struct process *process,
                                    struct stack_report *report)
{
    struct stack_thread thread = {.pid = process->shm->process[waiter->process].pid,
                                  .name = "goroutine",
                                  .state = STACK_LOCK,
                                  .call = "",
                                  .descriptor = -1,
                                  .waited_ns = waiter->waited_ns,
                                  .lock = waiter->lock,
                                  .lock_name = "",
                                  .is_deadlocked = waiter->is_deadlocked};
    struct threads threads;
    for (uint32_t i = 0; i < report->thread_count; i++) {
        thread.program =
            report->threads[i].pid == thread.pid ? report->threads[i].program : thread.program;
    }
    (void)threads_open(&threads, process->shm, waiter->process);
    struct unwinder *unwinder = unwind_open(process, &threads, &report->problem);
    if (unwinder != NULL) {
        unwind_name_frames(unwinder, &waiter->unwound, stacks_arena(process->env), &thread);
    }
    for (uint32_t i = 0; i < thread.frame_count; i++) {
        thread.frames[i].is_library = shm_functions_is_go_library(thread.frames[i].function);
    }
    unwind_close(unwinder);
    threads_close(&threads);
    return thread;
}

void goroutines_report(const struct goroutines *found, struct process *process,
                       struct stack_report *report)
{
    struct stack_thread *threads = arena_alloc_array(
        stacks_arena(process->env), report->thread_count + found->count, sizeof(*threads));
    report->threads = memcpy(threads, report->threads, report->thread_count * sizeof(*threads));
    for (uint32_t i = 0; i < found->count; i++) {
        const struct stack_thread thread = describe(&found->waiters[i], process, report);
        threads[report->thread_count++] = thread;
    }
}
