/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A stream that writes control characters as text ("\x1b"), so that output of users, models and
 * programs cannot control a terminal. Newlines and tabs pass unchanged. */
#ifndef SQUALL_BASE_GUARD_H
#define SQUALL_BASE_GUARD_H

#include <stdio.h>

struct guard {
    FILE *target; /* NULL: write to `descriptor` */
    int descriptor;
    unsigned char held;      /* the first byte of a pair, until the second arrives; or 0 */
    unsigned char triple[2]; /* the start of a character of three bytes, likewise */
    unsigned char triple_size;
    bool is_fine;
    size_t length;
    char buffer[4096];
};

/* `guard` is zeroed except for its destination, and outlives the stream. `buffering`: as for
 * setvbuf. Closing the stream leaves the destination open. */
FILE *guard_open(struct guard *guard, int buffering);

#endif
