/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A regression test asks only whether a failure still occurs. It passes although checks lack their
 * evidence and parts stay untested, as long as both of these hold:
 *
 * 1. What led to the failure still happens: its faults take effect, its loads send requests, and
 *    the requests that had ample time to succeed before the first fault still do.
 * 2. The system is alive. A longer run of the same seed ends all faults, and must then serve each
 *    kind of request.
 *
 * Example: a store acknowledged its only write before the sync, and lost it in a crash. The fixed
 * store acknowledges nothing before that crash, and passes. A store that never replies is UNKNOWN.
 *
 * analysis/run/regression.c tests the first condition, and regression_control.c the second. */
#ifndef SQUALL_SPEC_REGRESSION_H
#define SQUALL_SPEC_REGRESSION_H

#include <stdint.h>

struct spec_regression_names {
    const char **items;
    uint32_t count;
};

struct spec_regression {
    bool is_asked;    /* the scenario has the key */
    bool is_observed; /* likewise, or `shrink` needs the observations from which it writes it */
    struct spec_regression_names faults;
    struct spec_regression_names loads;
    struct spec_regression_names served; /* as from part_request_name */
    int64_t within_ns;                   /* that the longer run adds */
};

#endif
