/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * madvise(2) as in Linux 6.1, with only the advice that every supported kernel has. */
#ifndef SQUALL_PRELOAD_ADVICE_H
#define SQUALL_PRELOAD_ADVICE_H

/* Handles the call without blocking. False: the advice needs a look at each mapping. */
bool advice_handle(const long *arg, long *result);

#endif
