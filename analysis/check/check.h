/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checker: one property of a run, as a table of functions over the events that an observer sees. A
 * checker is online where it can be, reports its first violation and is quiet afterwards, and
 * counts what it compared. It also declares its evidence (evidence.h), so that a property that was
 * never tested cannot pass.
 *
 * Inside the analysis only. The judge makes one instance of each checker it needs and reuses it run
 * after run. */
#ifndef SQUALL_ANALYSIS_CHECK_H
#define SQUALL_ANALYSIS_CHECK_H

#include "analysis/check/gap.h"
#include "analysis/check/evidence.h"
#include "analysis/check/raft_view.h"
#include "analysis/history/finding.h"
#include "analysis/history/op_history.h"
#include "analysis/measure/kv_history.h"
#include "analysis/recovery/fault_span.h"
#include "analysis/run/result.h"
#include "sim/spec/judging.h"
#include "sim/spec/run.h"
#include "squall_check.h"

#include <stdbool.h>
#include <stdint.h>

/* Faults so far; what heals only because the load is over never ends here. */
struct check_faults {
    struct fault_span span;
    /* For finish, by node: TCP backoff prolonged the last fault until then. NULL: for no node. */
    const int64_t *stalled_until_ns;
};

struct ordering_again;

/* What all checkers of a run share. */
struct check_run {
    const struct run_spec *spec;
    uint64_t seed;
    const struct sq_node_info *nodes;
    uint32_t node_count;
    struct raft_view raft;              /* as it was BEFORE the event that is being dispatched */
    struct kv_history history;          /* with the operation that is being dispatched */
    struct op_history op_history;       /* the same, of any workload; for checks that need it */
    struct check_faults faults;         /* with the one that is being dispatched */
    const struct sq_fault_event *fault; /* that one, for on_fault */
    sq_time end; /* for finish: when the load ended; -1: the run was cut short, and has no end */
    sq_time look_at;                    /* check_look_at */
    const struct sq_look *last_look;    /* when all is over; NULL: it is not, or was cut short */
    const struct ordering_again *again; /* for finish; NULL: cut short, or nobody can */
};

struct check;

/* Where and when a violation became evident. */
struct check_place {
    sq_time time;
    uint64_t event; /* RESULT_EVENT_NONE when only the time is known */
    sq_node node;   /* or SQ_NODE_NONE */
    /* Ids of the operations that show it, the first RESULT_OPERATIONS_MAX of them are kept; from
     * them a diagram knows what to draw. */
    const uint32_t *operations;
    uint32_t operation_count;
    uint64_t other_order; /* as in struct finding */
    const char *anomaly;  /* such as "two-holders", for the signature; NULL: it has no name */
};

/* What the judge is told. */
struct check_listener {
    void (*on_violation)(void *context, const struct check *check, const struct check_place *place,
                         const char *message);
    void *context;
};

struct check_ops {
    bool needs_op_history;
    bool needs_view;     /* run->raft, beyond how many groups there are */
    bool needs_steps;    /* the op_history, where a load asks for steps */
    bool needs_time;     /* it asks what is back by itself: a run that ends too early breaks it */
    uint32_t sees;       /* bits 1 << enum sq_see: what on_seen is called for */
    uint32_t state_size; /* bytes, zeroed once */
    void (*release)(struct check *check); /* frees what the state holds; NULL: nothing */
    void (*begin)(struct check *check);   /* a new run: forget the one before */
    void (*on_seen)(struct check *check, const struct sq_seen *seen);
    void (*on_life)(struct check *check, const struct sq_life_event *life);
    void (*on_role)(struct check *check, sq_node node, sq_time time, enum sq_role role);
    void (*on_held)(struct check *check, const char *invariant); /* a model evaluated it */
    void (*on_probe)(struct check *check, sq_node node, const char *name);
    void (*on_fault)(struct check *check); /* one begins or ends before the end of the load */
    void (*on_invoke)(struct check *check, const struct sq_operation *operation);
    void (*on_complete)(struct check *check, const struct sq_operation *operation);
    /* At an instant that a check has asked for, and when all is over but for what finish does. */
    void (*on_look)(struct check *check, const struct sq_look *look);
    void (*finish)(struct check *check); /* at the end of the run */
};

/* What a run shows about `exceptLast` (loss_window.h). */
enum check_windows {
    CHECK_WINDOWS_NONE,
    CHECK_WINDOWS_TOO_LONG, /* each crash could lose all writes before it */
    CHECK_WINDOWS_TESTED,
};

struct check {
    const char *name;
    const struct check_ops *ops;
    uint32_t evidence; /* set of enum evidence_kind */
    struct check_run *run;
    const struct spec_check *asked; /* by the scenario; NULL outside of a run */
    void *state;
    struct check_listener listener;
    uint64_t comparisons;
    uint64_t missed_writes; /* no-lost-acked-write: acknowledged writes that a later read missed */
    uint64_t lost_elements; /* of a set or queue, if their loss is the violation */
    uint32_t unobserved;    /* EVIDENCE_HANDOVER and EVIDENCE_EXPIRY, if the run lacks them */
    enum check_windows loss_windows;
    bool is_violated;
    bool is_unknown;               /* it could not decide */
    bool lacks_evidence;           /* that is because the run lacks evidence (evidence.h) */
    enum gap_kind gap;                  /* that left it unknown */
    char why[RESULT_MESSAGE_SIZE]; /* it could not; "": it does not say */
};

/* Reports a violation, formatted; only the first one of a run reaches the listener. */
void check_violate(struct check *check, const struct check_place *place, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* It cannot decide, for this reason, formatted; the first one counts. */
void check_doubt(struct check *check, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* The same, where the reason is that the run lacks evidence. */
void check_lacks_evidence(struct check *check, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Says that the doubt which follows is this gap, which random faults can cause. */
void check_name_gap(struct check *check, enum gap_kind gap);
/* What a judge has found in the run's op_history: a violation as of the moment at which all its
 * operations had completed, a doubt, or nothing. */
void check_conclude(struct check *check, const struct finding *finding);
/* Lets `judge` fill a finding, and concludes. If duplicates have their own signature, a second pass
 * looks for the other kind, so that neither a duplicate, a loss nor missing evidence is hidden. */
void check_conclude_elements(struct check *check,
                             void (*judge)(const struct check *check, struct finding *finding));
/* Judges the run's op_history by the promise of weak_consistency.h that has the check's name. */
void check_finish_weaker(struct check *check);
#define CHECK_ALL_GROUPS UINT32_MAX
/* The end of the last fault, or of the TCP backoff that it caused at a node of the group. */
sq_time check_calm_since(const struct check_run *run, uint32_t group);
/* Does a load ask for steps? */
bool check_has_steps(const struct run_spec *spec);
/* Asks for on_look when all that happens until then has happened. */
void check_look_at(struct check *check, sq_time time);
/* Fills one entry for each node. Names are those of the engine: "n1", or "store-1" where there are
 * several groups. */
void check_describe_nodes(const struct run_spec *spec, struct sq_node_info *nodes,
                          char (*names)[RESULT_NAME_SIZE]);
/* Name of a node for messages; "?" for a number that is none. */
const char *check_node_name(const struct check *check, sq_node node);
static inline struct check_place check_place_of(const struct sq_seen *seen)
{
    return (struct check_place){.time = seen->time, .event = seen->event, .node = seen->node};
}

#define CHECK(symbol, name, evidence, description) extern const struct check_ops check_##symbol;
#include "analysis/check/check.def"
#undef CHECK

/* `always: {sql: ...}` and `always: {plugin: ...}` */
extern const struct check_ops check_sql;
extern const struct check_ops check_plugin;
/* One invariant of a model, by name. */
extern const struct check_ops check_invariant;

/* Places in the table: CHECK_linearizable, ... */
enum check_index {
#define CHECK(symbol, name, evidence, description) CHECK_##symbol,
#include "analysis/check/check.def"
#undef CHECK
    CHECK_COUNT
};

struct check_row {
    const char *name;
    const struct check_ops *ops;
    uint32_t evidence; /* set of enum evidence_kind */
};
/* In order of name. */
extern const struct check_row check_table[CHECK_COUNT];

#endif
