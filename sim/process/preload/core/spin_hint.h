/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Lets a stalled thread resume while another one spins on its lock. Computation takes no virtual
 * time, and spin.h cannot prove that a loop with a backoff or a limit is endless. Such loops
 * announce themselves with a CPU hint, so a process with pause points has a lasting breakpoint
 * on each of these instructions. Their hits are counted, which does not depend on the host. */
#ifndef SQUALL_PRELOAD_SPIN_HINT_H
#define SQUALL_PRELOAD_SPIN_HINT_H

#include <ucontext.h>

/* A breakpoint of BREAKPOINT_SPIN has fired. The thread skips the instruction, and may sleep. */
void spin_hint_at_breakpoint(ucontext_t *context);

#endif
