/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Notices what happens out of order while a thread pays for a long stretch of measured code, and
 * counts it in struct shm_misorder. The code has already run. Nothing can interrupt it any more,
 * and its changes to memory are visible. Nothing here changes the run. */
#ifndef SQUALL_PRELOAD_MISORDER_H
#define SQUALL_PRELOAD_MISORDER_H

#include <stdint.h>

/* One payment. */
struct misorder_watch {
    int64_t work_ns;          /* of the whole stretch */
    int64_t paid_ns;          /* of that */
    uint32_t switch_requests; /* the counter's value at the beginning */
    uint32_t outputs;         /* of other threads, before the current piece */
    uint32_t observers;       /* these, and a thread that asks for its turn */
    int64_t piece_ns;         /* when the current piece began */
    int64_t interrupt_ns;     /* when Linux would have interrupted the code; SHM_NEVER: not yet */
    int64_t early_ns;         /* since the first observer */
    bool has_deadline;
};

struct misorder_watch misorder_begin(int64_t work_ns);
/* A piece of `work_ns` has been paid. `has_signal`: a handler is waiting to run. */
void misorder_after_piece(struct misorder_watch *watch, int64_t work_ns, bool has_signal);
void misorder_end(void);

/* The calling thread writes to a socket, a pipe or an eventfd. */
void misorder_on_output(void);
/* It wakes another thread from a futex. */
void misorder_on_wake(void);
/* It starts a thread or a process in this slot. */
void misorder_on_start(uint32_t slot);
/* It creates an epoll instance. */
void misorder_on_event_loop(void);
/* It reads the clock again and again, possibly with yields, which can replace a timer. */
void misorder_on_poll(void);
/* It exits, or begins to wait for something other than the disk. */
void misorder_on_wait(void);
/* That wait has ended. It was a part of this system call. */
void misorder_after_wait(uint32_t call, int64_t began_ns);

#endif
