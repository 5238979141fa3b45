/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Lets the workers of a campaign tell its progress line what their startup phases wait for. */
#ifndef SQUALL_WORKER_STARTUP_WAIT_H
#define SQUALL_WORKER_STARTUP_WAIT_H

#include <stdint.h>

/* Call it before the workers are forked. Without it, posts are dropped. */
void startup_wait_share(void);
/* For world->on_startup_wait. */
void startup_wait_post(const char *text);
/* A text that a live worker has not changed since a call at least 2 s ago; NULL: there is none. It
 * is valid until the next call. */
const char *startup_wait_find_long(int64_t now_ns);

#endif
