/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Switches between the threads of one process. They never run in parallel, so they share one real
 * thread, and a switch needs no help from the host's scheduler. A thread is always suspended inside
 * the node's kernel: a trap has saved all of its registers, or it has made a function call. */
#include "sim/process/preload/core/kernel.h"

void context_mask_samples(int how)
{
    SHM_ASSERT(how == SIG_BLOCK || how == SIG_UNBLOCK);
    const uint64_t signals = SIGNAL_BIT(SHM_SAMPLE_SIGNAL);
    REAL(SYS_rt_sigprocmask, how, ARG(&signals), 0, sizeof(signals));
}

void context_enter(uint32_t slot, struct arch_bases bases)
{
    const stack_t stack = trap_stack(slot);
    const long error = REAL(SYS_sigaltstack, ARG(&stack));
    SHM_ASSERT(error == 0);
    arch_set_bases(bases);
    if (__atomic_load_n(&shm->is_sampling, __ATOMIC_SEQ_CST) != 0) {
        context_mask_samples(SIG_UNBLOCK);
    }
}

/* Until context_enter has changed the signal stack, a late sample would overwrite the frames of the
 * suspended thread. squall sets `is_sampling` before it reads `running`, which is 0 here. */
uint32_t context_switch(uint32_t from, uint32_t to, uint32_t value)
{
    const struct arch_bases bases = arch_get_bases();
    SHM_ASSERT(has_turn() && shm->running == 0);
    SHM_ASSERT(from != to && shm->thread[from].process == shm->thread[to].process);
    shm->thread[from].thread_pointer = arch_thread_pointer(bases);
    __atomic_thread_fence(__ATOMIC_SEQ_CST);
    if (__atomic_load_n(&shm->is_sampling, __ATOMIC_SEQ_CST) != 0) {
        context_mask_samples(SIG_BLOCK);
    }
    value = arch_switch(&thread_privates[from].suspended, thread_privates[to].suspended, value);
    context_enter(from, bases);
    return value;
}
