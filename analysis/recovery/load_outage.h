/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What the clients of one load saw in a run of an outage test: before the faults, while the service
 * was away, and afterwards. The loads of such a test send few requests, so the rules count single
 * requests and use no time windows. docs/reference/outage-tests.md states them for users.
 *
 * The rule for recovery gives the verdict (recovery_review.h). This module only measures the impact
 * and the times. Its BASELINE is the second half of the time before the first fault. If that has no
 * failure, each failure during the faults counts. Any other one must belong to an outage in the
 * sense of the rule. */
#ifndef SQUALL_ANALYSIS_LOAD_OUTAGE_H
#define SQUALL_ANALYSIS_LOAD_OUTAGE_H

#include "analysis/recovery/recovery_rule.h"

/* In ascending order of severity. Results files store these values. */
enum outage_impact {
    IMPACT_NO_REQUEST, /* the load sent none while the service was away */
    IMPACT_NONE,
    IMPACT_SLOWER,
    IMPACT_FAILOVER, /* requests failed, and succeeded again while the service was still away */
    IMPACT_PARTIAL,  /* some requests failed until it was back */
    IMPACT_DOWN,     /* nearly all requests failed, or nearly all of one kind */
};

/* Each member is a metric of the run, named OUTAGE_METRIC_PREFIX "MEMBER:LOAD". */
#define OUTAGE_METRIC_PREFIX "outage."
#define LOAD_OUTAGE_MEMBERS(X)                                                                     \
    X(impact)           /* enum outage_impact */                                                   \
    X(recovery)         /* enum recovery_state */                                                  \
    X(before)           /* requests in the baseline */                                             \
    X(before_failed)    /* of these */                                                             \
    X(away)             /* requests between the first fault and the end of the last */             \
    X(away_failed)      /* of these; also those that had to wait for the service's return */       \
    X(away_hung)        /* of these, the ones that waited and then succeeded */                    \
    X(error)            /* their most frequent flow_request.error, or that of later failures */    \
    X(slowest_ns)       /* the latency of the slowest of them that succeeded */                    \
    X(away_ns)          /* from the first fault to the end of the last */                          \
    X(first_failure_ns) /* since the first fault; -1: no failure counts */                         \
    X(failover_ns)      /* IMPACT_FAILOVER: likewise, until requests succeeded again; else -1 */   \
    X(recovery_ns)      /* since the end of the last fault; -1: not seen */                        \
    X(observed_ns)      /* from then to the end of the load */

struct load_outage {
#define MEMBER(name) int64_t name;
    LOAD_OUTAGE_MEMBERS(MEMBER)
#undef MEMBER
    bool has_changed_page; /* only guessed checks deny the recovery. It is not stored. */
};

#define OUTAGE_ERROR_WAITED     (-1) /* a success, but only after the service was back */
#define OUTAGE_ERROR_RATE_LIMIT 429  /* the HTTP status */

struct outage_times {
    int64_t start_ns; /* of the first fault */
    int64_t end_ns;   /* of the last one */
    int64_t due_ns;   /* requests must succeed again by then */
    int64_t limit_ns; /* the end of the load */
    /* The first fault may precede the first success, so a missing baseline is no reason to doubt.
     */
    bool may_be_early;
    bool was_unlucky; /* the load is healthy, whatever the success rate of its baseline */
};

/* `requests` are in order of their start, and none is in flight. `answer` is that of the rule. */
struct load_outage load_outage_of(const struct vec *requests, uint32_t kind_count,
                                  const struct outage_times *times,
                                  const struct recovery_answer *answer);
/* "timeout", "connection-refused", "http-502", "waited" */
const char *outage_error_name(int64_t error);

#endif
