/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Counts the calls of one kind on a hop, and measures their rhythm. It uses only integers. */
#ifndef SQUALL_ANALYSIS_CALL_PULSE_H
#define SQUALL_ANALYSIS_CALL_PULSE_H

#include "sim/spec/hop_call.h"

enum call_measure {
    CALLS_USEFUL, /* replies with a content, pushed messages, and data of at least `size_min` */
    CALLS_ALIVE,  /* also empty replies, smaller data, and the time of a hold */
    CALLS_FAILED, /* the calls that neither of these counts */
};

struct call_selection {
    const struct call_kind *kind; /* of any hop or run */
    enum call_measure measure;
    uint32_t size_min;
    struct flow_filter caller; /* FLOW_NODE or FLOW_WHOLE */
    struct flow_filter callee;
    int64_t from_ns;
    int64_t until_ns;
};

struct call_pulse {
    int64_t count;    /* without holds */
    int64_t replies;  /* without data either, whose pieces depend on TCP */
    int64_t held_ns;  /* the sum of the holds */
    int64_t busy_s;   /* the seconds with a call or a hold */
    int64_t turns;    /* bursts of calls, which pauses of over 1 s separate */
    int64_t first_ns; /* `until_ns` without a call */
    int64_t last_ns;  /* `from_ns` without a call */
    int64_t pause_ns; /* the longest before a call, also before the first */
    int64_t pause_end_ns;
    int64_t sent_bytes; /* in the requests of the replies */
    uint32_t size_max;
    bool has_work; /* something cannot have been a keep-alive */
};

/* The selection of the same calls in another period. */
static inline struct call_selection call_during(struct call_selection selection, int64_t from_ns,
                                                int64_t until_ns)
{
    selection.from_ns = from_ns;
    selection.until_ns = until_ns;
    return selection;
}

struct call_pulse call_pulse_of(const struct request_flow *hop, struct call_selection selection);
/* The fewest replies in any stretch of that length that follows a call. INT64_MAX: there is none.
 */
int64_t call_pulse_least(const struct request_flow *hop, struct call_selection selection,
                         int64_t length_ns);
/* The number of connections that got replies. */
int64_t call_pulse_connections(const struct request_flow *hop, struct call_selection selection);
/* True if the calls come at regular intervals. */
bool call_pulse_is_timer(const struct call_pulse *pulse);

#endif
