/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The flows of a run: what became of each request of a load, and of each request between programs.
 * The engine records them (sim/core/request_flows.h), and the rule for recovery reads them
 * (analysis/recovery/recovery_review.h). They are not stored, and do not enter the digest. */
#ifndef SQUALL_SPEC_REQUEST_FLOW_H
#define SQUALL_SPEC_REQUEST_FLOW_H

#include "sim/base/order.h"
#include "sim/base/vec.h"

#include <stdint.h>

#define FLOW_NEVER INT64_MAX

/* The ways to divide the requests of a flow. */
enum flow_label {
    FLOW_KIND,  /* the entry of an HTTP load's `requests`, or else an enum operation_kind */
    FLOW_PART,  /* the index for part_request_name */
    FLOW_NODE,  /* that got the last attempt */
    FLOW_WHOLE, /* no division */
};

struct flow_request {
    int64_t start_ns;
    int64_t end_ns; /* FLOW_NEVER: it is in flight */
    uint16_t error; /* an HTTP status, or else an enum sq_status; 0: a success */
    uint16_t labels[FLOW_WHOLE];
};

/* The requests whose label has this value. */
struct flow_filter {
    enum flow_label label;
    uint32_t value;
};

enum flow_role {
    FLOW_LOAD,     /* the requests of a load, in order of their start */
    FLOW_ATTEMPTS, /* those of their attempts that reached a node, in order of their end */
    FLOW_HOP,      /* likewise, from one group of programs to a port of another */
};

struct request_flow {
    enum flow_role role;
    uint32_t caller; /* the index of a load, or of a hop's group */
    uint32_t callee; /* the index of a group */
    uint32_t port;
    struct vec requests; /* struct flow_request. A hop has none if its protocol is unknown. */
    struct vec calls;    /* of a hop: struct hop_call (hop_call.h), in order of time */
    struct vec kinds;    /* struct call_kind, each after its parent */
    /* Of a load, as bits 1 << enum sq_step_kind. They are not encoded. */
    uint32_t ended_steps;
    uint32_t served_steps;
};

/* The other runs of a seed, with which the rule for recovery compares it. */
enum flow_branch { FLOW_AS_WRITTEN, FLOW_WITHOUT_TROUBLE, FLOW_BRANCH_COUNT };

/* The analysis starts no simulation. It leaves a request here, and is asked again once that branch
 * has been continued. Until then, its answer is provisional. */
struct flow_branches {
    const struct flows *longest[FLOW_BRANCH_COUNT]; /* NULL: none has run */
    bool is_final[FLOW_BRANCH_COUNT];               /* it cannot be continued */
    enum flow_branch wanted;
    int64_t wanted_ns; /* its end; 0: there is no request */
};

struct flows {
    struct vec items; /* struct request_flow. The first are FLOW_LOAD, in the order of the spec. */
    uint32_t count;   /* further items only keep their memory */
    struct vec backlog; /* a uint32_t for each second: the requests that programs still work on */
    bool is_wanted;     /* also in runs without faults; it outlives the run */
    /* The rest is set when the run has ended. */
    uint64_t seed;
    int64_t until_ns;           /* the time limit, after which squall heals all faults */
    const int64_t *up_since_ns; /* by node; FLOW_NEVER: it was not running at the time limit */
    uint32_t node_count;
    struct flow_branches *branches; /* NULL: there are none */
};

static inline bool flows_have_request(const struct flows *flows)
{
    return flows->branches != NULL && flows->branches->wanted_ns > 0;
}

/* The branch, if it lasts until that instant. Otherwise NULL, and it is requested. Only the first
 * request counts, because later ones may follow from its lack. */
static inline const struct flows *flows_branch(const struct flows *flows, enum flow_branch branch,
                                               int64_t until_ns)
{
    struct flow_branches *branches = flows != NULL ? flows->branches : NULL;
    const struct flows *longest = branches != NULL ? branches->longest[branch] : NULL;
    if (longest != NULL && longest->until_ns >= until_ns) {
        return longest;
    }
    if (branches != NULL && !branches->is_final[branch] && branches->wanted_ns == 0) {
        branches->wanted = branch;
        branches->wanted_ns = until_ns;
    }
    return NULL;
}

/* The same seed without the trouble, watched for at least as long. */
static inline const struct flows *flows_reference(const struct flows *flows)
{
    return flows != NULL ? flows_branch(flows, FLOW_WITHOUT_TROUBLE, flows->until_ns) : NULL;
}

static inline bool flow_matches(struct flow_filter filter, const struct flow_request *request)
{
    return filter.label == FLOW_WHOLE || request->labels[filter.label] == filter.value;
}

static inline bool flow_is_success(const struct flow_request *request)
{
    return request->error == 0 && request->end_ns != FLOW_NEVER;
}

/* The end of the latest success up to that instant; 0: there is none. */
static inline int64_t flows_success_ns(const struct request_flow *flow, struct flow_filter filter,
                                       int64_t until_ns)
{
    const struct flow_request *requests = flow->requests.items;
    int64_t success_ns = 0;
    for (uint32_t i = 0; i < flow->requests.count; i++) {
        if (flow_matches(filter, &requests[i]) && flow_is_success(&requests[i]) &&
            requests[i].end_ns <= until_ns) {
            success_ns = max_i64(success_ns, requests[i].end_ns);
        }
    }
    return success_ns;
}

/* NULL: the run does not record this flow. */
static inline struct request_flow *flows_at(const struct flows *flows, uint32_t index)
{
    return index < flows->count ? vec_at(&flows->items, index) : NULL;
}

#endif
