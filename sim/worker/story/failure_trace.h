/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Builds the story of a violation: a few dozen events that led to it. The run is repeated with a
 * recorder focused on the violation. */
#ifndef SQUALL_WORKER_FAILURE_TRACE_H
#define SQUALL_WORKER_FAILURE_TRACE_H

#include "analysis/outcome/outcome.h"
#include "analysis/story/story.h"
#include "sim/worker/pool.h"
#include "sim/worker/run/runner.h"

#define FAILURE_TRACE_EVENTS 32
#define FAILURE_TRACE_TOLD   5  /* stories in a campaign */
#define FAILURE_TRACE_RERUNS 24 /* the default of cause_search.reruns_max */
/* A run with more events takes over a second or two, so it gets a story only in a long campaign. */
#define FAILURE_TRACE_RUN_EVENTS 2000000

/* The beginning of a run, up to and including a record of its trace. */
struct run_prefix {
    uint64_t records;
    uint64_t digest;
    bool is_repeated; /* the run of a story had this prefix */
};

/* The search for a violation's cause on disk, and for its guilty fault. */
struct cause_search {
    uint32_t reruns_max;
    struct text *json; /* NULL, or a text that gets the result of the first search */
    /* If it is not NULL, the repetition may continue to its end, and store its digest here. */
    uint64_t *digest;
    struct run_prefix *prefix; /* likewise, but only as far as this reaches */
    const struct vec *faults;  /* struct result_fault, of the run; NULL: none is a suspect */
    uint32_t fault_reruns_max;
    struct text *fault_json; /* as `json` */
};

/* The reruns that a campaign can afford for the story of a run with this number of events. */
uint32_t failure_trace_affordable_reruns(const struct run_spec *spec, uint64_t events);

/* True if the check runs a command. Its story is that of a fault, or else of a request. */
bool failure_trace_is_command(const struct run_spec *spec, const char *check);
/* The lines of such a command start with the check's name in brackets. */
bool failure_trace_is_check_line(const struct run_spec *spec, const char *line);

/* Fills an initialised story. The runner's world must have just made the run. Afterwards it may
 * hold another run. Returns true if the story has a cause on disk. */
bool failure_trace_make(const struct seed_request *telling,
                        const struct result_violation *violation, struct cause_search search,
                        struct story *story);
/* For a check without a command: fills a second story, if reruns confirm a guilty fault. */
void failure_trace_blame(const struct seed_request *telling,
                         const struct result_violation *violation, struct cause_search search,
                         struct story *story);

/* Builds the stories of the outcome's shortest failures, one per kind of failure, and that of its
 * first crossed threshold, and stores them with their runs. `pool` has the plan, its settings
 * and `on_idle`. Adds the CPU time to `account`. Sets `err` on failure. */
[[nodiscard]] bool failure_trace_store(struct results *results, const struct pool_options *pool,
                                       const struct outcome *outcome, struct cpu_account *account,
                                       struct err *err);

#endif
