/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The rule for recovery (recovery_rule.c). It is a pure function of two series of requests, and
 * its constants are in sim/spec/verdict.h. */
#ifndef SQUALL_ANALYSIS_RECOVERY_RULE_H
#define SQUALL_ANALYSIS_RECOVERY_RULE_H

#include "sim/spec/request_flow.h"

/* In ascending order of severity. Results files store these values. */
enum recovery_state {
    RECOVERY_IN_TIME,
    RECOVERY_UNDECIDED, /* too few requests followed the faults, or they prove nothing */
    RECOVERY_UNHEALTHY, /* only in outage tests: too few requests succeeded before the faults */
    RECOVERY_LATE,
    RECOVERY_NEVER,
};

/* The requests that started in [from_ns, until_ns), and those that were in flight at its end. */
struct recovery_span {
    const struct vec *requests; /* struct flow_request */
    struct flow_filter filter;
    int64_t from_ns;
    int64_t until_ns;
};

struct recovery_count {
    int64_t judged;
    int64_t good;
};

static inline bool recovery_is_mostly_bad(struct recovery_count count)
{
    return 2 * count.good < count.judged;
}

/* True if the share of bad requests is mild. */
bool recovery_is_healthy(struct recovery_count count);

struct recovery_question {
    struct recovery_span reference; /* its failures before the first success do not count */
    struct recovery_span after;     /* from the end of the faults */
    int64_t due_ns;                 /* an outage must end before this instant */
    int64_t relapse_ns;             /* a shorter outage that follows a good request is ignored */
    int64_t ratio_millionths;       /* the required share of the reference's good requests */
    int64_t slack_ns;               /* a latency may exceed twice the usual one by this much */
    uint64_t seed;                  /* for recovery_odds */
    bool is_about_latency; /* failures are left out, and an unusually slow success is bad */
    bool needs_ending;     /* an outage near the end counts even if the reference has it too */
    bool is_screening;     /* chance explains nothing, because a longer reference will decide */
};

struct recovery_answer {
    enum recovery_state state;
    struct recovery_count reference;
    struct recovery_count after;
    int64_t slow_ns;    /* if the question is about latency: the longest good one; else 0 */
    int64_t excused_ns; /* recovery_review.h: the end of an outage that was allowed to be late */
    /* The last outage. All members are 0 if there is none. */
    struct recovery_count outage;
    uint32_t number; /* the first outage has 1 */
    int64_t lull_ns; /* since the outage before it, or else since the faults */
    int64_t from_ns;
    int64_t until_ns;  /* the start of its last bad request */
    uint16_t error;    /* of that request */
    int64_t waited_ns; /* likewise */
    bool is_outright;  /* it began with the faults, and most of its requests were bad */
};

/* True if there was no outage, or the last one is over. */
static inline bool recovery_has_ended(const struct recovery_answer *answer)
{
    return answer->state == RECOVERY_IN_TIME || answer->state == RECOVERY_LATE;
}

struct recovery_answer recovery_rule(const struct recovery_question *question);
/* True if `count` has a lower share of good requests than `other`, and chance gives such a
 * difference at most once in `odds` cases. */
bool recovery_is_worse(struct recovery_count count, struct recovery_count other, uint64_t odds);
/* The level at which the run of this seed may raise an alarm. Its reciprocals have a small sum over
 * all seeds (alpha spending), so a run need not know the size of its campaign. */
uint64_t recovery_odds(uint32_t odds, uint64_t seed);

/* The percentage of `judged` requests that could keep failing without being an outage. */
uint32_t recovery_unseen_percent(int64_t judged, struct recovery_count reference,
                                 int64_t ratio_millionths);

#endif
