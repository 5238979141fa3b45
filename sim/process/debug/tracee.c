/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A thread that enters the node's kernel may give the real thread to another one. A step therefore
 * never traces the kernel. It sets a breakpoint where the thread returns, and waits until that
 * thread reaches it. */
#include "sim/process/debug/tracee.h"

#include "sim/process/arch/arch.h"
#include "sim/process/shm/shm_code.h"
#include "sim/process/shm/shm_layout.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

#define BREAKPOINTS_MAX (1U << 20)
#define SYSCALL_STOP    (SIGTRAP | 0x80)

struct breakpoint {
    uint64_t address;
    debug_code original;
    bool is_for_gdb; /* else only a step needs it */
};

static bool is_kernel_stack(uint64_t address)
{
    return address >= STACKS_ADDRESS && address < SHM_ADDRESS;
}

/* The thread of this process that has the turn, or SHM_THREADS. */
static uint32_t holder_of(const struct tracee *tracee)
{
    const uint32_t holder = __atomic_load_n(&tracee->threads.shm->holder, __ATOMIC_SEQ_CST);
    return threads_has(&tracee->threads, holder) ? holder : SHM_THREADS;
}

/* --------------------------------------------------------------------------------- breakpoints */

static struct breakpoint *find(const struct tracee *tracee, uint64_t address)
{
    for (uint32_t i = 0; i < tracee->breakpoints.count; i++) {
        struct breakpoint *breakpoint = vec_at(&tracee->breakpoints, i);
        if (breakpoint->address == address) {
            return breakpoint;
        }
    }
    return NULL;
}

static bool read_code(const struct tracee *tracee, uint64_t address, debug_code *code)
{
    return address % sizeof(*code) == 0 &&
           threads_read(&tracee->threads, address, code, sizeof(*code)) == sizeof(*code);
}

/* A breakpoint of the node's kernel stays visible. It is the highest byte of the code. */
static debug_code shown_code(const struct breakpoint *breakpoint)
{
    const bool is_taken = breakpoint->original >> 8 * (sizeof(debug_code) - 1) == ARCH_BREAKPOINT;
    return is_taken ? breakpoint->original : DEBUG_BREAKPOINT;
}

/* Other code may have replaced an unloaded library. */
static bool show(const struct tracee *tracee, const struct breakpoint *breakpoint, bool is_shown)
{
    const debug_code codes[] = {breakpoint->original, shown_code(breakpoint)};
    debug_code found = 0;
    return read_code(tracee, breakpoint->address, &found) && found == codes[is_shown ? 0 : 1] &&
           pwrite(tracee->memory, &codes[is_shown ? 1 : 0], sizeof(found),
                  (off_t)breakpoint->address) == (ssize_t)sizeof(found);
}

static void show_all(const struct tracee *tracee, bool is_shown)
{
    for (uint32_t i = 0; i < tracee->breakpoints.count; i++) {
        (void)show(tracee, vec_at(&tracee->breakpoints, i), is_shown);
    }
}

static struct breakpoint *insert(struct tracee *tracee, uint64_t address)
{
    struct breakpoint added = {.address = address};
    if (find(tracee, address) == NULL && tracee->breakpoints.count < BREAKPOINTS_MAX &&
        read_code(tracee, address, &added.original) &&
        (tracee->forks != 0 || show(tracee, &added, true))) {
        vec_append(&tracee->breakpoints, &added);
    }
    return find(tracee, address);
}

static void remove_unused(struct tracee *tracee)
{
    struct vec *all = &tracee->breakpoints;
    for (uint32_t i = all->count; i-- > 0;) {
        struct breakpoint *breakpoint = vec_at(all, i);
        if (!breakpoint->is_for_gdb && breakpoint->address != tracee->step.until) {
            (void)show(tracee, breakpoint, false);
            *breakpoint = *(struct breakpoint *)vec_at(all, all->count - 1);
            all->count--;
        }
    }
}

bool tracee_add_breakpoint(struct tracee *tracee, uint64_t address)
{
    struct breakpoint *breakpoint = insert(tracee, address);
    if (breakpoint != NULL) {
        breakpoint->is_for_gdb = true;
    }
    return breakpoint != NULL;
}

void tracee_remove_breakpoint(struct tracee *tracee, uint64_t address)
{
    struct breakpoint *breakpoint = find(tracee, address);
    if (breakpoint != NULL) {
        breakpoint->is_for_gdb = false;
        remove_unused(tracee);
    }
}

void tracee_set_forking(struct tracee *tracee, bool is_forking)
{
    tracee->forks = is_forking ? tracee->forks + 1 : tracee->forks > 0 ? tracee->forks - 1 : 0;
    show_all(tracee, tracee->forks == 0);
}

/* The edit may have put one of squall's breakpoints under one of gdb's, or have removed it. */
void tracee_set_editing(struct tracee *tracee, bool is_editing)
{
    for (uint32_t i = 0; !is_editing && tracee->forks != 0 && i < tracee->breakpoints.count; i++) {
        struct breakpoint *breakpoint = vec_at(&tracee->breakpoints, i);
        (void)read_code(tracee, breakpoint->address, &breakpoint->original);
    }
    tracee_set_forking(tracee, is_editing);
}

/* Replaces squall's own breakpoints in a copy of the memory with the original bytes. */
static void hide_own(const struct tracee *tracee, uint64_t address, uint8_t *data, size_t size)
{
    const struct threads *threads = &tracee->threads;
    static struct shm_codes codes; /* too large for the stack of a fiber */
    if (memchr(data, ARCH_BREAKPOINT, size) == NULL ||
        threads_read(threads, threads->shm->debug.codes, &codes, sizeof(codes)) != sizeof(codes)) {
        return;
    }
    for (uint32_t i = 0; i < codes.count && i < SHM_CODES; i++) {
        const struct shm_code *code = &codes.code[i];
        for (uint64_t at = address > code->start ? address : code->start;
             code->marks != 0 && at < code->end && at - address < size; at++) {
            struct shm_mark mark = {0};
            if (data[at - address] == ARCH_BREAKPOINT) {
                (void)threads_read(threads, code->marks + (at - code->start) * sizeof(mark), &mark,
                                   sizeof(mark));
            }
            data[at - address] = mark.users != 0 ? mark.original : data[at - address];
        }
    }
}

/* --------------------------------------------------------------------------------- watchpoints */

/* Takes the largest aligned piece from the start of a range. */
static struct debug_watchpoint take_piece(struct debug_watchpoint *range)
{
    struct debug_watchpoint piece = {range->address, DEBUG_WATCH_BYTES, range->sees_reads};
    while (piece.size > range->size || piece.address % piece.size != 0) {
        piece.size /= 2;
    }
    range->address += piece.size;
    range->size -= piece.size;
    return piece;
}

bool tracee_add_watchpoint(struct tracee *tracee, struct debug_watchpoint range)
{
    struct debug_watchpoint all[DEBUG_WATCHPOINTS];
    memcpy(all, tracee->watchpoints, sizeof(all));
    for (uint32_t i = 0; i < DEBUG_WATCHPOINTS && range.size != 0; i++) {
        all[i] = all[i].size == 0 ? take_piece(&range) : all[i];
    }
    if (range.size != 0 || !debug_watch(tracee->pid, all)) {
        (void)debug_watch(tracee->pid, tracee->watchpoints);
        return false;
    }
    memcpy(tracee->watchpoints, all, sizeof(all));
    return true;
}

void tracee_remove_watchpoint(struct tracee *tracee, struct debug_watchpoint range)
{
    for (uint32_t pieces = 0; pieces < DEBUG_WATCHPOINTS && range.size != 0; pieces++) {
        const struct debug_watchpoint piece = take_piece(&range);
        for (uint32_t i = 0; i < DEBUG_WATCHPOINTS; i++) {
            struct debug_watchpoint *own = &tracee->watchpoints[i];
            if (own->address == piece.address && own->size == piece.size &&
                own->sees_reads == piece.sees_reads) {
                own->size = 0;
                break;
            }
        }
    }
    (void)debug_watch(tracee->pid, tracee->watchpoints);
}

/* ------------------------------------------------------------------------ memory and registers */

size_t tracee_read(const struct tracee *tracee, uint64_t address, void *data, size_t size)
{
    size = threads_read(&tracee->threads, address, data, size);
    for (uint32_t i = 0; i < tracee->breakpoints.count; i++) {
        const struct breakpoint *breakpoint = vec_at(&tracee->breakpoints, i);
        for (uint64_t k = 0; k < sizeof(debug_code); k++) {
            if (breakpoint->address + k - address < size) {
                ((uint8_t *)data)[breakpoint->address + k - address] =
                    ((const uint8_t *)&breakpoint->original)[k];
            }
        }
    }
    hide_own(tracee, address, data, size);
    return size;
}

uint64_t tracee_read_word(const struct tracee *tracee, uint64_t address)
{
    uint64_t word = 0;
    return tracee_read(tracee, address, &word, sizeof(word)) == sizeof(word) ? word : 0;
}

bool tracee_write(struct tracee *tracee, uint64_t address, const void *data, size_t size)
{
    if (pwrite(tracee->memory, data, size, (off_t)address) != (ssize_t)size) {
        return false;
    }
    bool is_written = true;
    for (uint32_t i = 0; i < tracee->breakpoints.count; i++) {
        struct breakpoint *breakpoint = vec_at(&tracee->breakpoints, i);
        bool is_changed = false;
        for (uint64_t k = 0; k < sizeof(debug_code); k++) {
            if (breakpoint->address + k - address < size) {
                ((uint8_t *)&breakpoint->original)[k] =
                    ((const uint8_t *)data)[breakpoint->address + k - address];
                is_changed = true;
            }
        }
        if (is_changed) { /* the write may have left a part of the breakpoint */
            const debug_code code =
                tracee->forks == 0 ? shown_code(breakpoint) : breakpoint->original;
            is_written =
                pwrite(tracee->memory, &code, sizeof(code), (off_t)breakpoint->address) > 0 &&
                is_written;
        }
    }
    return is_written;
}

bool tracee_get(const struct tracee *tracee, uint32_t slot, struct debug_registers *registers)
{
    struct registers saved;
    if (slot == tracee->live) {
        return debug_get(tracee->pid, registers);
    }
    if (!threads_has(&tracee->threads, slot) ||
        !threads_registers(&tracee->threads, slot, &saved)) {
        return false;
    }
    *registers = (struct debug_registers){.general = saved.general,
                                          .thread_pointer =
                                              tracee->threads.shm->thread[slot].thread_pointer};
    (void)threads_read(&tracee->threads, saved.floating_address, &registers->floating,
                       sizeof(registers->floating));
    return true;
}

/* ------------------------------------------------------------------------------------ stepping */

static void await_return(struct tracee *tracee, struct debug_return place)
{
    tracee->step.until =
        place.is_indirect ? tracee_read_word(tracee, place.address) : place.address;
}

static struct debug_return find_skip(const struct tracee *tracee,
                                     const struct debug_registers *registers)
{
    uint8_t code[DEBUG_CODE_BYTES] = {0};
    (void)tracee_read(tracee, debug_instruction_pointer(registers), code, sizeof(code));
    return debug_skip(registers, code);
}

static bool is_single_stepping(const struct tracee *tracee)
{
    return tracee->step.slot != SHM_THREADS && tracee->step.until == 0;
}

static enum tracee_event go(struct tracee *tracee, long signal)
{
    if (tracee->step.until != 0) {
        (void)insert(tracee, tracee->step.until);
    }
    tracee->is_stopped = false;
    tracee->live = SHM_THREADS;
    ptrace(is_single_stepping(tracee) ? PTRACE_SINGLESTEP : PTRACE_CONT, tracee->pid, NULL, signal);
    return TRACEE_NOTHING;
}

/* A single step over a system call would leave the trap flag in a register of the program. */
void tracee_resume(struct tracee *tracee)
{
    struct debug_registers registers;
    SHM_ASSERT(tracee->is_stopped);
    if (is_single_stepping(tracee) && !tracee_get(tracee, tracee->step.slot, &registers)) {
        tracee->step = (struct tracee_step){.slot = SHM_THREADS};
    } else if (is_single_stepping(tracee) && tracee->step.slot == tracee->live) {
        await_return(tracee, find_skip(tracee, &registers));
    } else if (is_single_stepping(tracee)) {
        tracee->step.until = debug_instruction_pointer(&registers);
    }
    remove_unused(tracee);
    (void)go(tracee, 0);
}

/* Executes the instruction under a breakpoint. The next stop restores the breakpoint. */
static enum tracee_event pass(struct tracee *tracee, const struct breakpoint *breakpoint,
                              const struct debug_registers *registers)
{
    const bool enters_kernel = find_skip(tracee, registers).address != 0;
    (void)show(tracee, breakpoint, false);
    tracee->passing = breakpoint->address;
    tracee->is_stopped = false;
    ptrace(enters_kernel ? PTRACE_SYSCALL : PTRACE_SINGLESTEP, tracee->pid, NULL, NULL);
    return TRACEE_NOTHING;
}

/* Executes an instruction that a watchpoint has stopped. The next stop restores the watchpoints. */
static enum tracee_event pass_watchpoint(struct tracee *tracee)
{
    static const struct debug_watchpoint none[DEBUG_WATCHPOINTS];
    if (!DEBUG_WATCHES_EARLY) {
        return go(tracee, 0);
    }
    (void)debug_watch(tracee->pid, none);
    tracee->is_passing_watchpoint = true;
    tracee->is_stopped = false;
    ptrace(PTRACE_SINGLESTEP, tracee->pid, NULL, NULL);
    return TRACEE_NOTHING;
}

static enum tracee_event stop_with(struct tracee *tracee, enum tracee_event event)
{
    tracee->live = holder_of(tracee);
    return event;
}

static bool is_heard(const struct tracee *tracee, uint32_t slot)
{
    return slot != SHM_THREADS && (!tracee->step.is_alone || slot == tracee->step.slot);
}

static enum tracee_event on_breakpoint(struct tracee *tracee, struct debug_registers *registers,
                                       uint64_t address)
{
    const struct breakpoint *breakpoint = find(tracee, address);
    const uint32_t slot =
        is_kernel_stack(debug_stack_pointer(registers)) ? SHM_THREADS : holder_of(tracee);
    if (breakpoint == NULL || breakpoint->original == DEBUG_BREAKPOINT) {
        /* The program continues after its own breakpoint, and at one of the node's kernel. */
        const bool is_own = (debug_code)tracee_read_word(tracee, address) == DEBUG_BREAKPOINT;
        if (is_single_stepping(tracee)) {
            tracee->step.until = is_own ? debug_instruction_pointer(registers) : address;
        }
        return go(tracee, SIGTRAP);
    }
    debug_set_instruction_pointer(registers, address);
    (void)debug_set(tracee->pid, registers);
    if (slot != SHM_THREADS && slot == tracee->step.slot && address == tracee->step.until) {
        return stop_with(tracee, tracee->watched != 0 ? TRACEE_WATCHPOINT : TRACEE_STEPPED);
    }
    return breakpoint->is_for_gdb && is_heard(tracee, slot) ? stop_with(tracee, TRACEE_BREAKPOINT)
                                                            : pass(tracee, breakpoint, registers);
}

/* An access of the node's kernel, as in read(2), is reported when the call returns. */
static enum tracee_event on_watchpoint(struct tracee *tracee, uint64_t address, bool is_in_kernel)
{
    const uint32_t slot = holder_of(tracee);
    struct debug_registers saved;
    if (is_heard(tracee, slot) && !is_in_kernel) {
        tracee->watched = address;
        return stop_with(tracee, TRACEE_WATCHPOINT);
    }
    if (slot != SHM_THREADS && slot == tracee->step.slot) {
        tracee->watched = address;
    } else if (tracee->step.slot == SHM_THREADS && slot != SHM_THREADS &&
               tracee_get(tracee, slot, &saved)) {
        tracee->watched = address;
        tracee->step = (struct tracee_step){slot, debug_instruction_pointer(&saved), false};
    }
    return pass_watchpoint(tracee);
}

static enum tracee_event on_trap(struct tracee *tracee, const siginfo_t *info)
{
    struct debug_registers registers;
    if (!debug_get(tracee->pid, &registers)) {
        return go(tracee, 0);
    }
    const uint64_t breakpoint = debug_breakpoint_address(&registers, info);
    if (breakpoint != 0) {
        return on_breakpoint(tracee, &registers, breakpoint);
    }
    const bool is_in_kernel = is_kernel_stack(debug_stack_pointer(&registers));
    const uint32_t hit = debug_take_watch_hit(tracee->pid, info, tracee->watchpoints);
    if (is_single_stepping(tracee) && is_in_kernel) {
        await_return(tracee, debug_leave_call(&registers));
    }
    if (hit != DEBUG_WATCHPOINTS) {
        return on_watchpoint(tracee, tracee->watchpoints[hit].address, is_in_kernel);
    }
    return is_single_stepping(tracee) ? stop_with(tracee, TRACEE_STEPPED)
                                      : go(tracee, debug_steps_itself(&registers) ? SIGTRAP : 0);
}

/* True if an instruction has raised a signal that is not delivered yet. A sample does not count. */
static bool has_pending_signal(const struct tracee *tracee)
{
    struct __ptrace_peeksiginfo_args first = {.nr = 2};
    siginfo_t infos[2] = {0};
    const long count = ptrace(PTRACE_PEEKSIGINFO, tracee->pid, &first, infos);
    return count > 1 || (count == 1 && infos[0].si_signo != SHM_SAMPLE_SIGNAL);
}

/* A trap that is still pending belongs to the breakpoints as they are now. */
static enum tracee_event on_interrupt(struct tracee *tracee, bool is_wanted)
{
    struct debug_registers registers;
    tracee->has_signal = has_pending_signal(tracee);
    if (!is_wanted || tracee->has_signal || !debug_get(tracee->pid, &registers)) {
        return go(tracee, 0);
    }
    /* gdb must not save and restore the trap flag of a probe (preload/core/spin.h). */
    const bool is_in_program = !is_kernel_stack(debug_stack_pointer(&registers)) &&
                               !debug_steps_itself(&registers) &&
                               debug_instruction_pointer(&registers) < OWN_START;
    tracee->live = is_in_program ? holder_of(tracee) : SHM_THREADS;
    return TRACEE_HALTED;
}

/* A loop of system calls is hardly ever interrupted in the program. The call is made again. */
static bool halt_before_call(struct tracee *tracee)
{
    struct debug_registers registers;
    if (holder_of(tracee) == SHM_THREADS || !debug_get(tracee->pid, &registers) ||
        debug_instruction_pointer(&registers) >= OWN_START || tracee->step.slot != SHM_THREADS) {
        return false;
    }
    debug_set_instruction_pointer(&registers,
                                  debug_instruction_pointer(&registers) - DEBUG_SYSCALL_BYTES);
    return debug_set(tracee->pid, &registers);
}

static enum tracee_event on_signal(struct tracee *tracee, int signal)
{
    struct debug_registers registers;
    siginfo_t info;
    if (signal == SIGTRAP && ptrace(PTRACE_GETSIGINFO, tracee->pid, NULL, &info) == 0) {
        return on_trap(tracee, &info);
    }
    /* A function that gdb calls returns to a breakpoint on the stack, which is not executable. */
    if (signal == SIGSEGV && ptrace(PTRACE_GETSIGINFO, tracee->pid, NULL, &info) == 0 &&
        debug_get(tracee->pid, &registers) && find(tracee, (uintptr_t)info.si_addr) != NULL &&
        debug_instruction_pointer(&registers) == (uintptr_t)info.si_addr) {
        return stop_with(tracee, TRACEE_BREAKPOINT);
    }
    if (signal == SYSCALL_STOP || (signal == SHM_SAMPLE_SIGNAL && is_single_stepping(tracee))) {
        return go(tracee, 0);
    }
    if (is_single_stepping(tracee) && debug_get(tracee->pid, &registers)) { /* it has faulted */
        tracee->step.until = debug_instruction_pointer(&registers);
    }
    return go(tracee, signal);
}

/* The stop is never consumed, because ptrace(2) does not need that and squall reaps the process. */
static enum tracee_event take_stop(struct tracee *tracee, bool is_halting)
{
    siginfo_t info = {.si_pid = 0};
    const int flags = WEXITED | WSTOPPED | WNOWAIT | (is_halting ? 0 : WNOHANG);
    if (waitid(P_PID, (id_t)tracee->pid, &info, flags) != 0) {
        return errno == EINTR ? TRACEE_NOTHING : TRACEE_GONE;
    }
    if (info.si_pid == 0 || info.si_code != CLD_TRAPPED) {
        return info.si_pid == 0 ? TRACEE_NOTHING : TRACEE_GONE;
    }
    tracee->is_stopped = true;
    tracee->has_signal = false;
    /* The node's kernel must still read an instruction that it emulates. */
    const bool has_faulted = info.si_status == SIGSEGV || info.si_status == SIGILL;
    if (tracee->passing != 0 && !has_faulted) {
        tracee->passing = 0;
        show_all(tracee, tracee->forks == 0);
    }
    if (tracee->is_passing_watchpoint) {
        tracee->is_passing_watchpoint = false;
        (void)debug_watch(tracee->pid, tracee->watchpoints);
    }
    if (is_halting && info.si_status == SIGSYS && halt_before_call(tracee)) {
        return stop_with(tracee, TRACEE_HALTED);
    }
    return info.si_status >> 8 == PTRACE_EVENT_STOP ? on_interrupt(tracee, is_halting)
                                                    : on_signal(tracee, info.si_status);
}

enum tracee_event tracee_poll(struct tracee *tracee)
{
    SHM_ASSERT(!tracee->is_stopped);
    return take_stop(tracee, false);
}

/* Any other stop cancels the request, and the request precedes a pending signal. */
enum tracee_event tracee_halt(struct tracee *tracee)
{
    enum tracee_event event = tracee->is_stopped ? TRACEE_HALTED : TRACEE_NOTHING;
    while (event == TRACEE_NOTHING) {
        if (!tracee->has_signal) {
            ptrace(PTRACE_INTERRUPT, tracee->pid, NULL, NULL);
        }
        event = take_stop(tracee, true);
    }
    return event;
}

bool tracee_is_settled(const struct tracee *tracee)
{
    return tracee->live != SHM_THREADS || holder_of(tracee) == SHM_THREADS;
}

/* ----------------------------------------------------------------------------------- attaching */

static bool open_memory(struct tracee *tracee, const struct shm *shm, uint32_t process)
{
    char path[32];
    (void)snprintf(path, sizeof(path), "/proc/%d/mem", (int)shm->process[process].real_pid);
    tracee->memory =
        threads_open(&tracee->threads, shm, process) ? open(path, O_RDWR | O_CLOEXEC) : -1;
    return tracee->memory >= 0;
}

static void close_memory(struct tracee *tracee)
{
    threads_close(&tracee->threads);
    if (tracee->memory >= 0) {
        close(tracee->memory);
    }
}

bool tracee_open(struct tracee *tracee, const struct shm *shm, uint32_t process)
{
    const pid_t pid = shm->process[process].real_pid;
    *tracee = (struct tracee){.live = SHM_THREADS, .step = {.slot = SHM_THREADS}};
    if (!open_memory(tracee, shm, process) ||
        ptrace(PTRACE_SEIZE, pid, NULL, (long)PTRACE_O_TRACESYSGOOD) != 0) {
        const int cause = errno;
        close_memory(tracee);
        errno = cause;
        return false;
    }
    tracee->pid = pid;
    vec_init(&tracee->breakpoints, sizeof(struct breakpoint), BREAKPOINTS_MAX);
    return true;
}

void tracee_renew(struct tracee *tracee)
{
    close_memory(tracee);
    (void)open_memory(tracee, tracee->threads.shm, tracee->threads.process);
    vec_clear(&tracee->breakpoints);
    memset(tracee->watchpoints, 0, sizeof(tracee->watchpoints));
    tracee->forks = 0;
}

void tracee_close(struct tracee *tracee)
{
    if (tracee_halt(tracee) != TRACEE_GONE) {
        show_all(tracee, false);
        memset(tracee->watchpoints, 0, sizeof(tracee->watchpoints));
        (void)debug_watch(tracee->pid, tracee->watchpoints);
        ptrace(PTRACE_DETACH, tracee->pid, NULL, NULL);
    }
    close_memory(tracee);
    vec_release(&tracee->breakpoints);
    tracee->pid = 0;
}
