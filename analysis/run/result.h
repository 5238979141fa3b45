/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What came out of one run, as plain data: the judge fills it, a worker sends it through a pipe,
 * results.sqlite keeps it. All but CPU time is a function of (spec, seed). Texts are stored in
 * place and cut to fit, never overrun. */
#ifndef SQUALL_ANALYSIS_RESULT_H
#define SQUALL_ANALYSIS_RESULT_H

#include "sim/base/err.h"
#include "sim/base/histogram.h"
#include "sim/base/signature.h"
#include "sim/base/vec.h"
#include "sim/spec/fault.h"
#include "sim/spec/traffic.h"
#include "sim/spec/work_log.h"
#include "squall.h"
#include "sim/spec/status.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum verdict {
    VERDICT_PASS,
    VERDICT_FAIL,
    VERDICT_UNKNOWN, /* a limit was reached, or a checker could not decide: never green */
    /* the code under test, or squall, ended the process: `reason` says how ("crash:SIGSEGV") */
    VERDICT_ERROR,
    VERDICT_COUNT
};

#define RESULT_NAME_SIZE      64
#define RESULT_TARGET_SIZE    128
#define RESULT_MESSAGE_SIZE   512
#define RESULT_STACK_SIZE     1024
#define RESULT_METRIC_SIZE    192
#define RESULT_WORDS_SIZE     256
#define RESULT_EVENT_NONE     UINT64_MAX
#define RESULT_OPERATIONS_MAX 16 /* of a violation */

struct result_violation {
    char check[RESULT_NAME_SIZE]; /* name of the check, or of the model's own invariant */
    int64_t time_ns;              /* virtual time at which it became evident */
    /* number of that event; RESULT_EVENT_NONE: only the time is known (history checks) */
    uint64_t event;
    uint32_t node;                    /* SQ_NODE_NONE when no single node did it */
    char node_name[RESULT_NAME_SIZE]; /* "" with SQ_NODE_NONE */
    char message[RESULT_MESSAGE_SIZE];
    struct signature signature;
    /* Lines with the top of a program's stack, or "". They depend on the host's debug files. */
    char stack[RESULT_STACK_SIZE];
    bool is_known; /* a known defect of the code under test (spec->known): does not fail the run */
    uint32_t operation_count;                   /* 0: it is not about operations of clients */
    uint32_t operations[RESULT_OPERATIONS_MAX]; /* ids of those that show it */
    /* 1 + the order of delivery (run_spec.delivery_order) that shows the contrary; 0: none. It is
     * not stored. */
    uint64_t other_order;
};

/* A row of the story around a violation (analysis/story/moments.h). */
struct result_moment {
    char kind[RESULT_NAME_SIZE];
    int64_t start_ns;
    int64_t end_ns; /* INT64_MAX: not seen */
    char who[RESULT_NAME_SIZE];
    char whom[RESULT_NAME_SIZE];
    char text[RESULT_WORDS_SIZE];
    bool is_marked; /* lost; of a lane: a client's */
};

struct result_fault {
    char name[RESULT_NAME_SIZE];
    char kind[RESULT_NAME_SIZE];
    char action[RESULT_NAME_SIZE];
    char target[RESULT_TARGET_SIZE];
    int64_t start_ns;
    int64_t end_ns; /* INT64_MAX: still there at the end of the run */
};

/* What became of a fault of the scenario. */
struct result_effect {
    char name[RESULT_NAME_SIZE];
    struct fault_count count;
};

/* "Sometimes": how often a probe was hit in this run. Those that the spec asks for are listed even
 * with 0 hits. */
struct result_probe {
    char name[RESULT_NAME_SIZE];
    uint64_t hits;
    bool is_asked; /* named by a `sometimes` check of the spec */
};

/* How much a check compared. One that compared nothing in any seed of its cell was never put to
 * the test. */
struct result_check {
    char name[RESULT_NAME_SIZE];
    uint64_t comparisons;
    bool is_violated;              /* by a violation that is not a known defect */
    bool is_known;                 /* by a known defect */
    bool is_unknown;               /* it could not decide (step budget, too little time) */
    char why[RESULT_MESSAGE_SIZE]; /* it could not; "": it does not say */
};

/* One bin of the time series, [t_ns, t_ns + duration_ns). Operations are counted where they were
 * intended (offered), sent (attempts) and completed (the others). */
struct result_window {
    int64_t t_ns;
    int64_t duration_ns; /* the last one may be shorter than the others */
    uint32_t offered;
    uint32_t attempts;
    uint32_t ok;
    uint32_t failed;
    uint32_t info;
    uint32_t in_flight; /* operations invoked and not completed at its end */
    /* Four arms only: attempts that timed out in it; good answers in it that nobody waited for;
     * of the operations intended in it, those that the end of the run did not cut off before
     * their first time-out, and those that were OK within one time-out. */
    uint32_t timeouts;
    uint32_t unwanted;
    uint32_t judged;
    uint32_t good;
    uint32_t judged_attempts; /* all attempts of the judged ones, whenever they were sent */
    /* latency of the OK ones, completion minus intended start; -1 when there was none */
    int64_t p50_ns;
    int64_t p99_ns;
    /* goodput and latency met the availability predicate in the availability window that holds its
     * start */
    bool is_up;
};

/* The four arms on one seed (analysis/metastability/metastability.h). */
enum run_arm {
    ARM_TRIGGER, /* the run as the scenario has it */
    ARM_CONTROL, /* the trigger left out */
    ARM_DOUBLED, /* the trigger arm, going on for twice as long */
    ARM_PROBE,   /* the trigger arm, relieved when it would have ended */
    ARM_COUNT
};

enum arm_outcome {
    ARM_HELD,      /* control: goodput was there throughout */
    ARM_FAILED,    /* control: it was not */
    ARM_RECOVERED, /* back, and still there at the end */
    ARM_STUCK,     /* not back, and below half of the control's goodput at the end */
    ARM_DEGRADED,  /* neither */
    ARM_DRAINING,  /* probe: when the relief ended, answers still came that nobody waited for */
    ARM_CUT,       /* a limit ended it, or the trigger was still there: nothing can be said */
    ARM_OUTCOME_COUNT
};

enum metastability {
    METASTABILITY_NONE, /* the scenario does not ask, or the run died */
    METASTABILITY_STABLE,
    METASTABILITY_METASTABLE,
    METASTABILITY_UNSTABLE,
    METASTABILITY_PERMANENT,
    METASTABILITY_DEGRADED,
    METASTABILITY_UNDECIDED,
    METASTABILITY_COUNT
};

struct result_arm {
    enum run_arm arm;
    enum arm_outcome outcome;
    uint64_t digest;
    uint64_t events;
    int64_t sim_ns;
    /* Over the time that its outcome was judged by (control: after the warm-up; probe: after the
     * relief; others: after the trigger). */
    uint64_t offered; /* judged operations */
    uint64_t good;    /* of them, OK within one time-out */
    uint64_t attempts;
    uint64_t ok;
    uint64_t timeouts;
    uint64_t unwanted;
    uint64_t control_offered; /* of the control arm in the same time */
    uint64_t control_good;
    int64_t
        since_ns; /* recovery counts from here: end of the trigger, of the relief, of the warm-up */
    int64_t after_ns;  /* RECOVERED: after so long; else RESULT_RECOVERY_NEVER */
    int64_t looked_ns; /* how long it was looked for: `after_ns` is longer than this, when never */
    /* The rest is not stored. */
    int64_t limit_ns;
    int64_t well_ns; /* probe, and a slow control: since when the clients have been served */
    bool is_shed;    /* probe: the mitigation has shed load */
};

#define RESULT_WORK_QUARTERS 4
#define RESULT_WORK_BINS     64

/* A series of sim/spec/work_log.h in one arm, since the faults or the mitigation. It is not stored.
 */
struct result_work {
    enum run_arm arm;
    struct work_subject subject;
    int64_t quarter_ns;
    uint64_t quarters[RESULT_WORK_QUARTERS]; /* amounts */
    /* Only for WORK_LAG: */
    uint32_t lagging_percent; /* of the samples after the first quarter */
    bool is_stuck;            /* nearly all of them lag, and the lag does not shrink */
    uint64_t lag_ms;          /* the latest */
    /* The whole arm, for a chart. A bin has the sum, or else the latest lag. */
    int64_t bin_ns;
    uint64_t bins[RESULT_WORK_BINS];
};

struct result_arm_window {
    enum run_arm arm;
    struct result_window window;
};

/* The real code around one transition of its fleet (sim/worker/episode/episodes.h). */
struct result_episode {
    char class_[RESULT_NAME_SIZE]; /* "leader-lost:5-4" (analysis/fleet/decompose.h) */
    uint32_t number;               /* of its class in this run, from 0 */
    bool has_struck;               /* false: there was nobody to strike, nothing was measured */
    bool is_settled;               /* clients were served before it: else it tells nothing */
    bool is_recovered;             /* they are at the end */
    int64_t at_ns;                 /* the transition */
    int64_t outage_ns;      /* that clients saw beyond what the quorum explains; may be negative */
    int64_t up_ns;          /* of the span that was looked at, with a quorum */
    int64_t recovery_ns;    /* from the transition until they saw nothing any more; -1: never */
    int64_t steady_ns;      /* before it, when nothing was wrong any more, ... */
    int64_t steady_down_ns; /* ... and what they saw down of that */
    uint64_t digest;
    uint64_t events;
    int64_t sim_ns;
};

/* Requests that a load, or the nodes of a group, sent to another group in the measured time. */
struct result_call {
    bool is_load;
    char caller[RESULT_NAME_SIZE];
    char callee[RESULT_NAME_SIZE];
    int64_t measured_ns; /* from the end of the warm-up to the time limit, or to the run's end */
    uint64_t sent;
    uint64_t ok; /* answered with SQ_OK before their time-out */
};

/* The traffic from a load or a group to one port of a group of real programs, after the warm-up. */
struct result_hop {
    bool is_load;
    char caller[RESULT_NAME_SIZE];
    char callee[RESULT_NAME_SIZE];
    uint32_t port;
    char protocol[RESULT_NAME_SIZE]; /* "http", "redis", "postgresql" or "mysql"; "": unknown */
    int64_t duration_ns;
    struct traffic_counts counts;
};

/* The traffic of hop number `hop` in one window. The windows include the warm-up. */
struct result_hop_window {
    uint32_t hop;
    int64_t t_ns;
    int64_t duration_ns;
    struct traffic_counts counts;
};

/* How often a node reported one kind of note about one subject (sq_trace_ops.note). */
struct result_note {
    uint32_t kind; /* enum sq_note, or interference_note() */
    uint64_t count;
    char node[RESULT_NAME_SIZE];
    char subject[RESULT_TARGET_SIZE];
    char text[RESULT_WORDS_SIZE]; /* of the first one */
};

/* A file of the host that the run has read or looked for (sim/worker/software/inputs.h). */
struct result_input {
    enum sq_input kind;
    uint64_t state; /* differs when the contents do */
    const char *path;
};

/* What clients that stand in a region saw, as the fields of the same name below say. */
struct result_region {
    char name[RESULT_NAME_SIZE];
    uint64_t offered;
    uint64_t attempts;
    uint64_t ok;
    uint64_t cut_off;
    int64_t up_ns;
    int64_t measured_ns;
    int64_t gaps_ns;
    int64_t recovery_ns;
    struct histogram latency;
};

/* What a model shows of itself (analysis/measure/gauges.h). */
struct result_gauge {
    char name[RESULT_NAME_SIZE];
    char node[RESULT_NAME_SIZE];
    bool is_counter;
    int64_t window_ns;
};

/* Samples of gauge number `gauge` in the window that begins at t_ns. */
struct result_gauge_window {
    uint32_t gauge;
    int64_t t_ns;
    uint64_t count;
    int64_t sum;
    int64_t minimum;
    int64_t maximum;
    int64_t last;
    int64_t last_ns; /* when */
};

/* One number of the run, for a threshold on a gauge or counter: "<threshold's metric> <agg>". */
struct result_metric {
    char name[RESULT_METRIC_SIZE];
    double value;
};

/* Of a run that is an estimate of a fleet (analysis/fleet/estimate.h): what one replication adds
 * up. */
#define ESTIMATE_NAME_SIZE 64
#define ESTIMATE_PATH_SIZE 256

enum estimate_method {
    ESTIMATE_EXACT,    /* Markov chain */
    ESTIMATE_BINOMIAL, /* independent machines and groups, any laws: renewal theory */
    ESTIMATE_BETA_BINOMIAL,
    ESTIMATE_CRUDE,
    ESTIMATE_IS,
    ESTIMATE_RESTART,
    ESTIMATE_DECOMPOSE,
    ESTIMATE_TRIALS,   /* of a placement: data was lost in so many of them */
    ESTIMATE_COPYSETS, /* closed form of a placement, as if its copysets were independent */
    ESTIMATE_METHOD_COUNT
};

/* Sums over the cycles of a replication, for one service. */
struct estimate_sums {
    char service[ESTIMATE_NAME_SIZE];
    enum estimate_method method;
    bool is_paired;     /* the two means are of the same cycles */
    bool is_sequential; /* seeds were asked for until the interval was short enough; a store knows
                           that, and estimate_of widens it */
    uint64_t count;     /* cycles in which time down was measured */
    double down;        /* sums over them of (weighted) hours down, ... */
    double down2;       /* their squares, ... */
    double outages;     /* (weighted) outages that began, ... */
    double cross;       /* paired: hours down times hours */
    uint64_t lengths;   /* cycles in which hours were measured */
    double hours;
    double hours2;
    uint64_t hits; /* cycles with an outage */
    /* What each cycle with an outage adds to the estimate, its (weighted) hours down: sum, squares
     * and largest say whether a few cycles are all there is. */
    double weights;
    double weights2;
    double weight_max;
    uint64_t events; /* of the fleet that were simulated */
    double simulated_h;
    /* RESTART: the longest outage, and the trajectory that had it ("42/3/0/1": seed, replication,
     * and the branch at each split), with the digest of all its events; "": none, or a name too
     * long. */
    double worst_h;
    uint64_t worst_digest;
    char worst_path[ESTIMATE_PATH_SIZE];
    /* Exact methods: the answer itself; the sums above are 0. */
    double unavailability;
    double outages_per_h;
    double mttf_h; /* from all up; NaN: not known */
};

/* All its doubles, for what writes and reads them: ESTIMATE_NUMBERS(sums) are values,
 * ESTIMATE_NUMBERS(&sums) their addresses. */
#define ESTIMATE_NUMBERS(sums_)                                                                    \
    {                                                                                              \
        sums_->down, sums_->down2, sums_->outages, sums_->cross, sums_->hours, sums_->hours2,      \
            sums_->weights, sums_->weights2, sums_->weight_max, sums_->simulated_h,                \
            sums_->unavailability, sums_->outages_per_h, sums_->mttf_h, sums_->worst_h             \
    }

/* What has lasted although all requests and calls have recovered. Results files store these values.
 */
enum result_hidden {
    RESULT_HIDDEN_NONE,
    RESULT_HIDDEN_HARMLESS, /* extra work that the mitigation has not ended */
    RESULT_HIDDEN_WORK,
    RESULT_HIDDEN_REPLICA,
};

/* What the rule for recovery found in an arm of a recovery test. It is not stored. */
struct result_lag {
    uint32_t state;   /* enum recovery_state, without a deadline */
    char name[RESULT_TARGET_SIZE]; /* of what did not recover; "": all requests */
    char text[RESULT_MESSAGE_SIZE];
    enum result_hidden hidden;
};

struct run_result {
    uint64_t seed;
    enum verdict verdict;
    /* "" on pass; else the first check that failed, "event-limit", "crash:SIGSEGV" */
    char reason[RESULT_NAME_SIZE];
    char doubt[RESULT_NAME_SIZE]; /* the limit or check that is the reason unless the run fails */
    uint64_t digest;
    uint64_t events;
    int64_t sim_ns;
    /* Operations intended after the warm-up, of the loads of the scenario (not of the closing
     * audit), but for those that the end of the run cut off (analysis/measure/cut_off.h): offered =
     * ok + failed + info. */
    uint64_t offered;
    uint64_t attempts;
    uint64_t ok;
    uint64_t failed;
    uint64_t info;
    uint64_t unanswered[STATUS_FAILURE_COUNT]; /* those that are not ok, see status_failure_name */
    uint64_t cut_off;
    uint64_t dropped;  /* for which their clients had no room; not among those offered */
    uint64_t timeouts; /* attempts that timed out, and good answers that nobody waited for, after */
    uint64_t unwanted; /* the warm-up */
    /* Time in availability windows: those that carried evidence, and those of them that were up. */
    int64_t up_ns;
    int64_t measured_ns;
    int64_t gaps_ns;      /* the windows without requests between those; goodput counts them too */
    bool is_cut;          /* a limit of events or processor time ended it */
    bool is_unbooted;     /* it ended before all nodes were ready; this is not stored */
    uint64_t fault_total; /* that struck; `faults` holds the first RESULT_FAULTS_MAX */
    enum metastability metastability;
    bool is_metastable; /* set by the four-arm analysis only, never by the judge of a single run */
    /* goodput before the first fault; -1 when there was no full window to tell */
    int64_t baseline_per_1000s;
    /* from the end of the last fault until goodput was back for good; -1 = never; -2 = no fault
     * struck; -3 = not known (goodput_recovery.h) */
    int64_t recovery_ns;
    struct result_lag lag;
    bool is_suspect;         /* it may not have recovered, and gets a diagnosis; it is not stored */
    bool has_allowed_harm;   /* the scenario accepts or tolerates something that did not recover */
    int64_t suspect_until_ns; /* the last sign of other harm, maybe in a longer run; 0: none */
    int64_t cpu_ns;          /* real processor time of the run: not deterministic */
    int64_t programs_cpu_ns; /* the same of real programs, in addition */
    int64_t boot_cpu_ns;     /* the part of both before time 0 */
    struct vec violations; /* struct result_violation, in order of discovery, one for each check */
    struct vec faults;     /* struct result_fault, in order of start */
    struct vec effects; /* struct result_effect, in the order of the scenario; empty: not counted */
    struct vec probes;  /* struct result_probe, in order of name */
    struct vec checks;  /* struct result_check, in order of the spec */
    struct vec windows; /* struct result_window, in order of time; empty unless kept */
    struct vec arms;    /* struct result_arm, in the order in which they were run */
    struct vec
        arm_windows;    /* struct result_arm_window, in order of arm and time; empty unless kept */
    struct vec work;    /* struct result_work; empty once the arms are decided */
    struct vec metrics; /* struct result_metric, in order of the spec */
    struct vec gauges;  /* struct result_gauge; empty unless windows are kept */
    struct vec gauge_windows; /* struct result_gauge_window, in order of gauge and time; likewise */
    struct vec estimates;     /* struct estimate_sums, of a run that is an estimate of a fleet */
    struct vec episodes;      /* struct result_episode, in the order in which they were run */
    struct vec calls;         /* struct result_call, in order of the spec */
    struct vec hops;          /* struct result_hop, by caller, callee and port; loads first */
    struct vec hop_windows;   /* struct result_hop_window, by hop and time; empty unless kept */
    struct vec moments; /* struct result_moment: what led to the first violation, when asked for */
    struct vec regions; /* struct result_region, those with clients, in order of the spec */
    struct vec notes;   /* struct result_note, in order of appearance */
    struct vec inputs;  /* bytes, see result_add_input; they depend on the host */
    /* Bytes: the recording of measured CPU time (sim/base/cpu_recording.h), also for the arms and
     * episodes. It is empty without `system.cpuTime: measured`. */
    struct vec recording;
    struct vec flows;            /* bytes of flows_encode; empty once the recovery is decided */
    struct histogram latency;    /* of OK operations that count, ns */
    struct histogram visibility; /* by how much reads came too early, ns (visibility.h) */
};

#define RESULT_RECOVERY_NEVER    (-1)
#define RESULT_RECOVERY_NO_FAULT (-2)
#define RESULT_RECOVERY_UNKNOWN  (-3)
#define RESULT_UNKNOWN_RECOVERY  "recovery.unknown" /* metric of a run that it is so of */
#define RESULT_GAPS              "gaps_ns" /* a metric; that of a region appends its name */
#define RESULT_VIOLATIONS_MAX    256
#define RESULT_FAULTS_MAX        4096
#define RESULT_EFFECTS_MAX       65536
#define RESULT_PROBES_MAX        16384
#define RESULT_CHECKS_MAX        256
#define RESULT_WINDOWS_MAX       (1u << 20)
#define RESULT_ARM_WINDOWS_MAX   (1u << 22)
#define RESULT_METRICS_MAX       (1u << 20)
#define RESULT_WORK_MAX          (1u << 16)
#define RESULT_ESTIMATES_MAX     64
#define RESULT_EPISODES_MAX      65536
#define RESULT_CALLS_MAX         (1u << 17)
#define RESULT_REGIONS_MAX       64
#define RESULT_NOTES_MAX         65536
#define RESULT_INPUT_BYTES_MAX   (1u << 28)
#define RESULT_MOMENTS_MAX       256
#define RESULT_GAUGES_MAX        256
#define RESULT_GAUGE_WINDOWS_MAX (1u << 20)

void result_init(struct run_result *result);
void result_release(struct run_result *result);
/* Empty again, keeps the memory. */
void result_clear(struct run_result *result);
/* A run whose process died, or that squall could not carry out: cleared, VERDICT_ERROR with this
 * reason. */
void result_set_error(struct run_result *result, uint64_t seed, const char *reason);
/* The row of the check with this name, a new one behind the others when there is none. */
struct result_check *result_check_row(struct run_result *result, const char *name);
/* Adds a number of the run, once for each name; a NaN is none. */
void result_add_metric(struct run_result *result, const char *name, double value);
/* The same, but it replaces a metric with that name. */
void result_set_metric(struct run_result *result, const char *name, double value);
/* NULL: the run has no such metric. */
const struct result_metric *result_find_metric(const struct run_result *result, const char *name);
void result_remove_metric(struct run_result *result, const char *name);
/* Copies the input into the result. */
void result_add_input(struct run_result *result, const struct result_input *input);
/* Iterates over the inputs; *at starts at 0. The path points into the result. */
bool result_next_input(const struct run_result *result, uint32_t *at, struct result_input *input);
/* "refused-call", "refused-lookup", ...: as in results.sqlite and in a scenario's `accept`. */
const char *note_kind_name(uint32_t kind);
/* Adds a note, or adds its count to the one with the same kind, node and subject. */
void result_add_note(struct run_result *result, const struct result_note *note);
void result_remove_work(struct run_result *result, enum run_arm arm);
/* Marks the rows of the checks that `violations` are of; one that has none yet, such as a model's
 * own invariant, gets one. */
void result_mark_violated(struct run_result *result);
/* "pass", "fail", "unknown", "error": as in results.sqlite. */
const char *verdict_name(enum verdict verdict);
/* "control", "trigger", "doubled", "probe". */
const char *arm_name(enum run_arm arm);
/* "held", "failed", "recovered", "stuck", "degraded", "draining", "cut". */
const char *arm_outcome_name(enum arm_outcome outcome);
/* "stable", "metastable", "unstable", "permanent", "degraded", "undecided"; "" for
 * METASTABILITY_NONE. */
const char *metastability_name(enum metastability verdict);
/* NULL: it was not run. */
const struct result_arm *result_arm_find(const struct run_result *result, enum run_arm arm);
/* ARM_OUTCOME_COUNT: it was not run. */
enum arm_outcome result_arm_outcome(const struct run_result *result, enum run_arm arm);
/* First violation that is not a known defect; NULL when there is none. */
const struct result_violation *result_first_violation(const struct run_result *result);
/* First violation of this check, known or not; of NULL as result_first_violation. */
const struct result_violation *result_find_violation(const struct run_result *result,
                                                     const char *check);
/* Copies a text into a field of `size` bytes, cutting it at a UTF-8 boundary; NULL becomes "". */
void result_copy_text(char *field, size_t size, const char *text);

#endif
