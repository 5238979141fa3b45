/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Notices what happens out of order while a thread pays for a long stretch of measured code, and
 * counts it in struct shm_misorder. The code has already run. Nothing can interrupt it any more,
 * and its changes to memory are visible. Nothing here changes the run. */
#ifndef SQUALL_PRELOAD_MISORDER_H
#define SQUALL_PRELOAD_MISORDER_H

#include <stdbool.h>
#include <stdint.h>

/* One payment. The counters have their values from its beginning. */
struct misorder_watch {
    uint32_t switch_requests;
    uint32_t timeouts;
    uint32_t outputs;
    uint32_t observers;   /* the outputs and switch requests before the current piece */
    int64_t piece_ns;     /* when the current piece began */
    int64_t interrupt_ns; /* when Linux would have interrupted the code; SHM_NEVER: not yet */
    int64_t early_ns;     /* since the first observer */
    bool has_deadline;
};

struct misorder_watch misorder_begin(void);
/* A piece of `work_ns` has been paid. `has_signal`: a handler is waiting to run. */
void misorder_after_piece(struct misorder_watch *watch, int64_t work_ns, bool has_signal);

/* The calling thread writes to a socket, a pipe or an eventfd. */
void misorder_on_output(void);
/* It wakes the thread in this slot from a futex. */
void misorder_on_wake(uint32_t slot);
/* It starts a thread or a process in this slot. */
void misorder_on_start(uint32_t slot);
/* It exits, or begins a wait with this deadline. The timers of an event loop do not count. */
void misorder_on_wait(int64_t until_ns);
/* Its wait has ended. */
void misorder_after_wait(void);

#endif
