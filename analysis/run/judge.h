/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Judge: watches one run through struct sq_observer and gives its verdict. It sends every event to
 * the checkers that the spec names (`always`), counts probes (`sometimes`), measures goodput,
 * latency and availability, and judges recovery (`eventually`). One judge serves a process, run
 * after run, and keeps its memory.
 *
 *     judge_begin(judge, spec, seed);
 *     world_reset(world, spec, seed, judge_observer(judge));
 *     world_run(world, INT64_MAX, UINT64_MAX);
 *     world_finish(world);
 *     judge_finish(judge, &end, &result);
 *
 * Operations of a load index >= spec->load_count belong to the closing audit of load (index %
 * spec->load_count): they are judged like all others, but not measured. */
#ifndef SQUALL_ANALYSIS_JUDGE_H
#define SQUALL_ANALYSIS_JUDGE_H

#include "analysis/recovery/fault_span.h"
#include "analysis/run/result.h"
#include "sim/spec/fault_power.h"
#include "sim/spec/run.h"
#include "squall_check.h"

struct flows;
struct judge;
struct ordering_again;
struct replica_report;

/* Rises when other rows are made of the same run. Stored runs of another number are made anew
 * (sim/campaign/identity.c). */
#define JUDGE_NUMBER 54

enum judge_windows {
    JUDGE_WINDOWS_NONE,
    JUDGE_WINDOWS_FAILING, /* of runs that do not pass */
    JUDGE_WINDOWS_ALL,
};

struct judge *judge_new(void);
void judge_free(struct judge *judge);
/* Which runs' time series are put into the result; JUDGE_WINDOWS_FAILING at the start. Stays for
 * later runs. */
void judge_keep_windows(struct judge *judge, enum judge_windows windows);
/* During sq_observer.on_always, `*source` is the engine's signature of the violation, or NULL. */
void judge_read_signatures(struct judge *judge, const struct signature *const *source);
/* Called at each violation as it is found, known defects included, from inside the event that shows
 * it (history checks: from judge_finish). Stays for later runs; NULL removes it. For whoever must
 * know of it even if the run kills the process. */
void judge_on_violation(struct judge *judge,
                        void (*on_violation)(void *context,
                                             const struct result_violation *violation),
                        void *context);
/* Starts a run; `spec` must stay until judge_finish. Nodes are derived from spec->groups. An
 * `always` check that is not in checks_names is an invariant of a model. */
void judge_begin(struct judge *judge, const struct run_spec *spec, uint64_t seed);
/* From now on, and until the end of this run, only its series is kept: operations and attempts by
 * window, and the faults. Of a run that others are compared with nobody asks more, and it costs
 * less. What it has is the same, but for quantiles of latency, which it has not. */
void judge_series_only(struct judge *judge);
/* The same pointer for the whole life of the judge. */
const struct sq_observer *judge_observer(struct judge *judge);
/* Has so large a share of what was intended in [from_ns, until_ns) been answered within one
 * time-out? Whole windows count. */
bool judge_is_served(const struct judge *judge, int64_t from_ns, int64_t until_ns,
                     int64_t millionths);
/* Do checkers of the user's own see this run? What an operation points to is theirs to keep. */
bool judge_has_plugins(const struct judge *judge);
/* All violations found so far, struct result_violation, in order of discovery. Good until the next
 * judge_begin. */
const struct vec *judge_violations(const struct judge *judge);
/* The earliest found violation so far that is not a known defect, or NULL. Good until the next
 * judge_begin. */
const struct result_violation *judge_first_violation(const struct judge *judge);

/* True if `knownDefects` covers this violation, in the latest run. */
bool judge_knows(const struct judge *judge, const struct result_violation *violation);

/* How the world ended. */
struct judge_end {
    uint64_t digest;
    uint64_t events;
    int64_t sim_ns;
    int64_t cpu_ns;
    /* NULL or "": the normal end, spec->limit_ns; else what cut it short ("event-limit",
     * "cpu-limit", "stopped"): the verdict is then fail or unknown, never pass. */
    const char *limit;
    const struct sq_disks *disks; /* as the run has left them; NULL: nobody can look */
    /* What became of each fault of the spec; NULL: nobody has counted. */
    const struct fault_count *faults;
    const struct power_count *powers;   /* in the same order; NULL: not counted */
    const int64_t *stalled_until_ns;    /* as in struct check_faults */
    const struct ordering_again *again; /* ordering.h; NULL: nobody can make the run again */
    const struct flows *flows;          /* NULL: nobody has recorded them */
    int64_t start_ns;                   /* that the services took to become ready before time 0 */
    const char *final_error;            /* as in struct world; may be NULL */
    bool has_lost_program; /* squall has caused the failure of one, so recovery is not judged */
    bool has_lost_writes;  /* with `counts_writes`: faults explain the writes that are missing */
    const struct replica_report *replicas; /* NULL: they were not examined */
};
/* After world_finish. If a check of recovery lacks a branch, it leaves a request in `end->flows`.
 * Serve that and call again, until there is none. */
void judge_request_branches(struct judge *judge, const struct judge_end *end);
/* During a run that is at its last instant: adds its faults and windows to an empty result. */
void judge_peek(struct judge *judge, struct run_result *result);
/* The final stretch of the measured windows in which requests failed, and none succeeded. It is
 * empty if too few failed. */
struct fault_gap judge_final_stop(const struct judge *judge);
/* Measures the recovery time, unless an `eventually` check does. judge_finish calls it, and may
 * thus leave a request. Serve that and call it again. */
void judge_recovery_time(struct judge *judge, const struct flows *flows, struct run_result *result);
/* After judge_finish: adds the time series, unless the result has it. */
void judge_add_series(struct judge *judge, struct run_result *result);
/* After world_finish: runs what can be judged only at the end, and fills an initialised `result`.
 */
void judge_finish(struct judge *judge, const struct judge_end *end, struct run_result *result);

#endif
