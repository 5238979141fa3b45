/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A trapped call has its first argument in x0, where Linux expects a result. If the lower half of
 * that argument equals an internal error such as ERESTARTSYS, as in kill(-512, 0), Linux rewinds
 * the call or replaces x0 by -EINTR before it delivers SIGSYS. These functions undo that. */
#ifndef SQUALL_PROCESS_ARCH_AARCH64_RESTART_H
#define SQUALL_PROCESS_ARCH_AARCH64_RESTART_H

#include <linux/filter.h>
#include <signal.h>
#include <ucontext.h>

/* Appends instructions that trap a call whose x0 will be lost. Returns their end. */
struct sock_filter *restart_add_filter(struct sock_filter *at);
/* Takes any signal. */
void restart_undo(mcontext_t *machine, const siginfo_t *info);

#endif
