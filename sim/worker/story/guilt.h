/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the injection of a fault that makes a check fail, by reruns that omit injections. */
#ifndef SQUALL_WORKER_GUILT_H
#define SQUALL_WORKER_GUILT_H

#include "sim/fault/veto.h"
#include "sim/worker/fork_point.h"
#include "sim/worker/story/exchanges.h"
#include "sim/worker/story/failure_trace.h"

#define GUILT_RERUNS_MAX 16

enum guilt_verdict {
    GUILT_OPEN,      /* several suspects remain */
    GUILT_SUSPECTED, /* one remains, but no rerun has shown a sound state before it */
    GUILT_CONFIRMED,
    GUILT_NONE, /* the check also fails without the suspects */
};

struct guilt_suspect {
    const struct result_fault *fault;
    bool is_timed;  /* its time does not depend on other faults */
    bool is_needed; /* it is not the guilty one, but the check passes without it */
};

struct guilt {
    struct fault_veto veto;
    const struct seed_request *run;
    bool is_command;
    bool stops_loads;    /* a rerun has no new requests from the end of its faults on */
    struct vec suspects; /* struct guilt_suspect: the injections before the violation, in order */
    uint32_t kept;       /* a rerun has this many of them, */
    uint32_t omitted;    /* except this one, or UINT32_MAX */
    uint32_t cleared;    /* with fewer than this many, the failure has not occurred */
    uint32_t failing;    /* with this many, it occurs: */
    struct result_violation violation;
    enum guilt_verdict verdict;
    uint32_t reruns;
    struct fork_point boot;      /* the run at time 0, from which the reruns continue */
    struct exchanges *recording; /* of the current rerun, or NULL */
    struct vec bytes;            /* the items of that recording, on their way from a twin */
    /* CONFIRMED: the requests that follow in place of the guilty injection. */
    struct exchanges instead;
};

/* Lists the suspects, and makes at most `search.fault_reruns_max` reruns. One suspect gets none. */
void guilt_init(struct guilt *guilt, const struct seed_request *run,
                const struct result_violation *violation, struct cause_search search);
void guilt_release(struct guilt *guilt);
/* The guilty or suspected injection, or NULL. */
const struct result_fault *guilt_fault(const struct guilt *guilt);
static inline const struct guilt_suspect *guilt_at(const struct guilt *guilt, uint32_t index)
{
    return vec_at(&guilt->suspects, index);
}
/* Call after the world was reset. The run then ends its faults as early as the failure allows. */
void guilt_shorten(struct guilt *guilt);
/* `step` is that of the guilty injection, as in struct sq_fault_event, or "". */
void guilt_explain(const struct guilt *guilt, const char *step, struct text *out);
/* Adds a line for each fault that was active when the violation's last write was acknowledged. The
 * guilty fault may only have kept later writes from hiding its loss. The world must hold the run.
 */
void guilt_name_concurrent(const struct world *world, const struct result_violation *violation,
                           const struct vec *injections, struct text *out);
void guilt_write_json(const struct guilt *guilt, struct text *out);

#endif
