/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Switches between the threads of one process. They never run in parallel, so they share one real
 * thread, and a switch needs no help from the host's scheduler. A thread is always suspended inside
 * the node's kernel: a trap has saved all of its registers, or it has made a function call. */
#include "sim/process/preload/core/kernel.h"

uint32_t context_switch(uint32_t from, uint32_t to, uint32_t value)
{
    const struct arch_bases bases = arch_get_bases();
    SHM_ASSERT(has_turn() && shm->running == 0);
    SHM_ASSERT(from != to && shm->thread[from].process == shm->thread[to].process);
    shm->thread[from].thread_pointer = arch_thread_pointer(bases);
    value = arch_switch(&thread_privates[from].suspended, thread_privates[to].suspended, value);
    arch_set_bases(bases);
    return value;
}
