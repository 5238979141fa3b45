/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Graceful shutdown on Ctrl-C, SIGTERM and the SIGHUP of a closed terminal, so that a command can
 * report its partial results. */
#ifndef SQUALL_WORKER_INTERRUPT_H
#define SQUALL_WORKER_INTERRUPT_H

#include <signal.h>

#define INTERRUPT_SIGNALS 3

struct interrupt {
    struct sigaction old[INTERRUPT_SIGNALS];
};

/* Records these signals instead of terminating, until interrupt_restore. */
void interrupt_heed(struct interrupt *interrupt);
void interrupt_restore(const struct interrupt *interrupt);
/* True if a signal has arrived since interrupt_forget. */
bool interrupt_seen(void);
void interrupt_forget(void);

#endif
