/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Runs the handler of a system call, and adds the call to the digest and the trace. */
#include "sim/process/preload/core/code.h"
#include "sim/process/preload/core/coverage.h"
#include "sim/process/preload/core/fd.h"
#include "sim/process/preload/core/generated.h"
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/locks.h"
#include "sim/process/preload/core/pause.h"
#include "sim/process/preload/core/sensitive.h"
#include "sim/process/preload/core/stores.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

#define TRAPS_PER_PATCH 16 /* patching costs about as much as this many traps */
#define SITE_COUNTERS   1021
#define HISTORY_FACTOR  0x9e3779b97f4a7c15

uint64_t syscall_entries;

void syscall_uncounted(void)
{
    private_self()->is_uncounted = true;
}

long syscall_wrote(const struct iovec *parts, long result)
{
    for (long rest = result; rest > 0; parts++) {
        const size_t size = parts->iov_len < (size_t)rest ? parts->iov_len : (size_t)rest;
        shm->history = (shm->history ^ XXH3_64bits(parts->iov_base, size)) * HISTORY_FACTOR;
        rest -= (long)size;
    }
    return result;
}

/* The data that a call read or wrote, or its path. `size` is 0 if it has neither. */
static const char *text_of(long number, const long *arg, long result, size_t *size)
{
    const char *name = NULL;
    switch (number) {
    case SYS_open:
    case SYS_creat:
    case SYS_execve:
    case SYS_unlink:
    case SYS_rename:
        name = POINTER(const char, arg[0]);
        break;
    case SYS_openat:
    case SYS_unlinkat:
    case SYS_renameat:
        name = POINTER(const char, arg[1]);
        break;
    case SYS_read:
    case SYS_write:
    case SYS_pread64:
    case SYS_pwrite64:
    case SYS_recvfrom:
    case SYS_sendto:
        *size = result > 0 ? (size_t)result : 0;
        return POINTER(const char, arg[1]);
    default:
        break;
    }
    *size = name != NULL ? strlen(name) : 0;
    return name;
}

/* The arguments are the number of the call, its arguments, and its struct shm_call. */
static long copy_text(const long *arg)
{
    struct shm_call *traced = POINTER(struct shm_call, arg[2]);
    size_t size = 0;
    const char *text = text_of(arg[0], POINTER(const long, arg[1]), traced->result, &size);
    size = size < sizeof(traced->text) ? size : sizeof(traced->text);
    if (size > 0) {
        memcpy(traced->text, text, size);
    }
    traced->size = (uint32_t)size;
    return 0;
}

void syscall_trace(long number, const long *arg, long result)
{
    if (shm->is_tracing == 0) {
        return;
    }
    struct shm_call traced = {.arg = {arg[0], arg[1], arg[2]},
                              .result = result == RESTART_CALL ? -EINTR : result};
    trap_guarded(copy_text, (const long[]){number, ARG(arg), ARG(&traced)});
    outbox_add(&(struct shm_record){.kind = RECORD_CALL,
                                    .call = {(uint32_t)number},
                                    .size = sizeof(traced)},
               &traced);
}

static long run_handler(long number, const long *arg)
{
    const bool has_row = number >= 0 && number < SYSCALL_COUNT && !syscall_is_absent(number);
    syscall_handler *handler = has_row ? syscall_handlers[number] : NULL;
    if (handler == NULL) {
        return outbox_refuse(REFUSAL_UNSUPPORTED, "", ENOSYS);
    }
    const uint32_t mark = fd_call_begin();
    const bool is_linker = linker_is_caller();
    if (is_linker) {
        linker_check_exit(number, arg);
    }
    stores_before_call(number, arg);
    generated_before_call();
    const long result = trap_guarded(handler, arg);
    if (is_linker) {
        linker_observe(number, arg, result);
    }
    if (number == SYS_mmap) {
        sensitive_report(arg[4]);
    } else if (number == SYS_close) {
        code_on_close();
        coverage_update();
        locks_on_code();
    }
    fd_call_end(mark);
    if (result != TRAP_FAULT) {
        return result;
    }
    shm->call = (uint32_t)number;
    return outbox_refuse(REFUSAL_ADDRESS, "", EFAULT);
}

long syscall_run(long number, const struct syscall_args *args)
{
    struct thread_private *own = private_self();
    SHM_ASSERT(own->recovery == NULL);
    shm->running = 0;
    shm->call = (uint32_t)number;
    own->is_uncounted = false;
    own->unlocks = 0;
    syscall_entries++;
    if (shm->recording.is_on) {
        slice_suspend(false);
        if (!linker_is_starting) { /* before the call has any effect */
            slice_pay();
        }
    }
    thread_self()->blocked_ns = SHM_NEVER;
    if (linker_is_starting) {
        return run_handler(number, args->arg);
    }
    const bool is_metered = shm->meter.is_on;
    const bool is_program_time = is_metered && !meter_stop();
    const long result = run_handler(number, args->arg);
    syscall_trace(number, args->arg, result);
    if (!own->is_uncounted) {
        const uint64_t word = (uint64_t)number << 48 ^ (uint64_t)result;
        shm->history = (shm->history ^ word) * HISTORY_FACTOR;
        shm->call = (uint32_t)number; /* other threads have run if the call blocked */
        /* Another thread must not take the signal that has interrupted this call. */
        scheduler_account(result != -EINTR && result != RESTART_CALL && !is_program_time);
        shm->call = (uint32_t)number;
        pause_after_call();
    }
    if (is_metered && !is_program_time) {
        meter_resume();
    }
    return result;
}

/* Sets `has_result` if a signal must be delivered. */
static long run_interposed(long number, const struct syscall_args *args)
{
    private_self()->context = NULL; /* this call has overwritten it */
    linker_is_starting = false;
    const long result = syscall_run(number, args);
    private_self()->result = result;
    private_self()->has_result = signal_finish_call(result);
    return result;
}

static long run_called(long number, const struct syscall_args *args)
{
    thread_self()->entry = (struct shm_entry){ENTRY_CALLED, (int32_t)number, arch_call_stack};
    return run_interposed(number, args);
}

long syscall_dispatch(long number, const struct syscall_args *args)
{
    const long result = arch_call_on_stack(number, args, run_called);
    if (private_self()->has_result) { /* a signal handler needs the registers from a trap */
        return arch_trapped_syscall(number, args);
    }
    thread_enter_program();
    return result;
}

/* False if the handler needs the registers from a trap, or the call has no handler. */
static bool may_bypass_trap(long number)
{
    switch (number) {
    case SYS_clone:
    case SYS_clone3:
    case SYS_fork:
    case SYS_vfork:
    case SYS_rt_sigreturn:
    case SYS_sigaltstack:
        return false;
    default:
        return number >= 0 && number < SYSCALL_COUNT && syscall_handlers[number] != NULL;
    }
}

void syscall_count_trap(long number, const ucontext_t *context)
{
    static uint8_t traps[SITE_COUNTERS];
    const uintptr_t site = arch_instruction_pointer(&context->uc_mcontext);
    linker_is_starting = linker_is_starting && linker_is_caller();
    if (may_bypass_trap(number) && !shm->debug.avoids_patches &&
        ++traps[site % SITE_COUNTERS] % TRAPS_PER_PATCH == 0) {
        slice_suspend(true);
        breakpoint_patch_call(context);
        slice_resume();
    }
}

/* The program makes the call itself, and so traps, if a signal must be delivered. */
bool syscall_run_patched(long number, const struct syscall_args *args, long *result)
{
    SHM_ASSERT(arch_call_stack == (uintptr_t)trap_stack(shm->holder).ss_sp + STACK_BYTES);
    if (!may_bypass_trap(number)) {
        return false;
    }
    if (memory_handle(number, args->arg, result)) {
        return true;
    }
    thread_self()->entry = (struct shm_entry){ENTRY_PATCHED, (int32_t)number, arch_call_stack};
    *result = run_interposed(number, args);
    if (private_self()->has_result) {
        return false;
    }
    thread_enter_program();
    return true;
}
