/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What the clients of one load saw in a run of an outage test: before the faults, while the service
 * was away, and afterwards. The loads of such a test send few requests, so the rules count single
 * requests and use no time windows. docs/reference/outages.md states them for users.
 *
 * The BASELINE is the second half of the time before the first fault. Failures that few successes
 * separate form a SERIES. If the baseline has no failure, a series counts if it began during the
 * faults or has three failures. Otherwise it must be significantly worse than the baseline. The
 * load has recovered at the first success after the last series that counts. Each kind of operation
 * must recover by the same rule. */
#ifndef SQUALL_ANALYSIS_LOAD_OUTAGE_H
#define SQUALL_ANALYSIS_LOAD_OUTAGE_H

#include <stdbool.h>
#include <stdint.h>

/* Results files store the values of both enums. Each is in ascending order of severity. */
enum outage_impact {
    IMPACT_NO_REQUEST, /* the load sent none while the service was away */
    IMPACT_NONE,
    IMPACT_SLOWER,
    IMPACT_FAILOVER, /* requests failed, and succeeded again while the service was still away */
    IMPACT_PARTIAL,  /* some requests failed until it was back */
    IMPACT_DOWN,     /* nearly all requests failed, or nearly all of one kind */
};

enum outage_recovery {
    RECOVERY_IN_TIME,
    RECOVERY_UNDECIDED, /* too few requests followed the faults, or they prove nothing */
    RECOVERY_UNHEALTHY, /* too few requests succeeded before them */
    RECOVERY_LATE,
    RECOVERY_NEVER,
};

/* Each member is a metric of the run, named OUTAGE_METRIC_PREFIX "MEMBER:LOAD". */
#define OUTAGE_METRIC_PREFIX "outage."
#define LOAD_OUTAGE_MEMBERS(X)                                                                     \
    X(impact)           /* enum outage_impact */                                                   \
    X(recovery)         /* enum outage_recovery */                                                 \
    X(before)           /* requests in the baseline */                                             \
    X(before_failed)    /* of these */                                                             \
    X(away)             /* requests between the first fault and the end of the last */             \
    X(away_failed)      /* of these; also those that had to wait for the service's return */       \
    X(error)            /* their most frequent outage_request.error, or that of later failures */  \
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
    /* The kind of operation that decided `recovery`, or OPERATION_KIND_COUNT. It is not stored. */
    uint32_t kind;
    bool has_changed_page; /* only guessed checks deny the recovery. It is not stored either. */
};

#define OUTAGE_ERROR_WAITED     (-1) /* a success, but only after the service was back */
#define OUTAGE_ERROR_RATE_LIMIT 429  /* the HTTP status */

struct outage_request {
    int64_t start_ns;
    int64_t end_ns;
    int32_t error; /* an HTTP status, or else an enum sq_status */
    uint8_t kind;  /* enum operation_kind */
    bool has_failed;
};

struct outage_times {
    int64_t start_ns; /* of the first fault */
    int64_t end_ns;   /* of the last one */
    int64_t due_ns;   /* requests must succeed again by then */
    int64_t limit_ns; /* the end of the load */
    /* The first fault may precede the first success, so a missing baseline is no reason to doubt.
     */
    bool may_be_early;
};

/* `requests` are in order of their start. */
struct load_outage load_outage_of(const struct outage_request *requests, uint32_t count,
                                  const struct outage_times *times);
/* "timeout", "connection-refused", "http-502", "waited" */
const char *outage_error_name(int64_t error);

#endif
