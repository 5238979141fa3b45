/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The rule for the calls between programs (call_rule.c). It is a pure function of two runs. */
#ifndef SQUALL_ANALYSIS_CALL_RULE_H
#define SQUALL_ANALYSIS_CALL_RULE_H

#include "analysis/recovery/call_pulse.h"

/* In ascending order of severity. */
enum call_state {
    CALLS_FINE,
    CALLS_RARE,    /* they have not been seen since the faults, which chance may explain */
    CALLS_OVERDUE, /* likewise, but a longer run can tell */
    CALLS_LACKING, /* the deficit is unusual, but not yet significant at the level of its seed */
    CALLS_LOST,
};

struct call_question {
    const struct flows *own;
    const struct flows *usual;
    const struct request_flow *hop; /* of any run */
    /* From the instant when the faults are over and both ends are running. */
    struct call_selection after;
    int64_t start_ns;         /* of the first fault */
    int64_t ratio_millionths; /* the required share of the usual rate; 0: only a silence counts */
};

struct call_answer {
    enum call_state state;
    bool is_silent;
    bool is_seen;          /* since the faults, on this hop or elsewhere */
    int64_t from_ns;       /* the start of the deficit, which lasts until `after` ends */
    struct call_pulse own; /* in that time */
    struct call_pulse usual;
    int64_t resumed_ns; /* the end of a silence that outlasted the faults; 0: there was none */
};

struct call_answer call_rule(const struct call_question *question);
/* Needs no `usual` run. Compared with the time before the faults, the calls are FINE, have not been
 * seen again (RARE), or are LACKING. */
enum call_state call_rule_screen(const struct call_question *question);

#endif
