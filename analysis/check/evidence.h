/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Evidence: what a run must contain before a check that found no violation counts as passed. Each
 * check declares a set of `enum evidence_kind` (check.def, and the constants below). The judge
 * feeds every run to one `struct evidence` and asks it about each check at the end. */
#ifndef SQUALL_ANALYSIS_EVIDENCE_H
#define SQUALL_ANALYSIS_EVIDENCE_H

#include "analysis/check/gap.h"
#include "sim/base/map.h"
#include "sim/spec/run.h"
#include "squall_check.h"

#include <stddef.h>
#include <stdint.h>

enum evidence_kind {
    /* The check compared something in at least one run of the cell. Every check needs this. It
     * concerns all seeds, so analysis/claims/checks.c enforces it. */
    EVIDENCE_COMPARISON = 1 << 0,
    /* If clients attempted updates, at least one was acknowledged. And no read reported success
     * without its results: the checkers could not see what such a read returned. */
    EVIDENCE_UPDATE = 1 << 1,
    /* If clients attempted anything, at least one read succeeded. */
    EVIDENCE_READ = 1 << 2,
    /* The final reads (sim/client/audit.h) read every acknowledged key and drained every queue. */
    EVIDENCE_READ_BACK = 1 << 3,
    /* A node reported that it became leader. */
    EVIDENCE_LEADER = 1 << 4,
    /* If nodes crashed, lost power or were wiped, at least one run of the cell then read a key
     * whose last acknowledged update came before that. The same holds for each single fault that
     * crashed a node after an update. It concerns all seeds: each run stores the metrics below, and
     * analysis/claims/checks.c enforces it. */
    EVIDENCE_READ_AFTER_CRASH = 1 << 5,
    /* At least one run of the cell read a key that had an acknowledged update. Enforced likewise.
     */
    EVIDENCE_READ_AFTER_UPDATE = 1 << 6,
    /* In at least one run of the cell, a lock passed to another lease. The checks report this and
     * the next one themselves (check.unobserved). */
    EVIDENCE_HANDOVER = 1 << 7,
    /* In at least one run of the cell, a lease ended without a revocation. */
    EVIDENCE_EXPIRY = 1 << 8,
};

/* The sets that checks declare. */
enum {
    EVIDENCE_INTERNAL = EVIDENCE_COMPARISON,
    EVIDENCE_UPDATES = EVIDENCE_COMPARISON | EVIDENCE_UPDATE,
    EVIDENCE_HISTORY = EVIDENCE_UPDATES | EVIDENCE_READ | EVIDENCE_READ_AFTER_UPDATE,
    EVIDENCE_IDS = EVIDENCE_UPDATES | EVIDENCE_READ_AFTER_CRASH,
    EVIDENCE_DURABILITY = EVIDENCE_UPDATES | EVIDENCE_READ_BACK | EVIDENCE_READ_AFTER_CRASH,
    EVIDENCE_LOCKS = EVIDENCE_UPDATES | EVIDENCE_HANDOVER,
    EVIDENCE_ELECTION = EVIDENCE_COMPARISON | EVIDENCE_LEADER,
    /* Checks that have no row in check.def. */
    EVIDENCE_OF_SQL = EVIDENCE_UPDATES,
    EVIDENCE_OF_PLUGIN = EVIDENCE_INTERNAL,
    EVIDENCE_OF_INVARIANT = EVIDENCE_INTERNAL,
    EVIDENCE_OF_RECOVERY = EVIDENCE_INTERNAL,
};

/* The reason of a run that is unknown only because evidence is missing. */
#define EVIDENCE_REASON "missing-evidence"
/* This tag starts each stored message about missing evidence. It is part of the format of results
 * files, which have no column for it, so it must not change. */
#define EVIDENCE_PREFIX "not evaluated: "

/* Metrics of a run with a crash, 0 or 1. Results of earlier builds have neither. */
#define EVIDENCE_METRIC_UPDATE "evidence.update_before_crash"
#define EVIDENCE_METRIC_READ   "evidence.read_after_crash"
/* Followed by the name of a fault, in scenarios with several faults. */
#define EVIDENCE_METRIC_FAULT "evidence.read_after_fault."
/* Present only in runs that lack EVIDENCE_READ_AFTER_UPDATE. */
#define EVIDENCE_METRIC_UNREAD "evidence.no_read_after_update"
/* Likewise for EVIDENCE_HANDOVER and EVIDENCE_EXPIRY. */
#define EVIDENCE_METRIC_NO_HANDOVER "evidence.no_handover"
#define EVIDENCE_METRIC_NO_EXPIRY   "evidence.no_expiry"
/* In a run with `exceptLast` and a crash: 1 if some crash had to keep a write, and otherwise 0. */
#define EVIDENCE_METRIC_OLD_WRITE "evidence.old_write_at_crash"
/* The number of keys that the final reads returned. */
#define EVIDENCE_METRIC_READ_BACK "evidence.keys_read_back"

#define EVIDENCE_STEP_KINDS 32
#define EVIDENCE_FAULTS     64 /* later faults of a scenario are covered only together */

struct evidence_tally {
    uint64_t attempted;
    uint64_t succeeded;
    uint32_t failure; /* status of the first failure; SQ_OK: none failed */
};

/* A crash is any event that can lose data: the death of a process, a power loss or a wipe. */
struct evidence_crashes {
    uint64_t total;          /* also of the nodes that serve no client */
    struct node_set servers; /* nodes that have served an operation */
    uint64_t count;          /* of nodes that may hold data: servers, and nodes with peers */
    sq_time last;
    struct map updates;  /* key -> `count` when its oldest data still in place was acknowledged */
    uint64_t late_count; /* of those that followed an acknowledged update */
    bool has_read;       /* of such an update, after the crash */
    uint32_t fault;      /* index of the fault that began last */
    sq_time fault_start;
    /* Bits by index of the fault: it crashed a node after an update; such an update was read. */
    uint64_t crashed_faults;
    uint64_t read_faults;
    uint64_t counts[EVIDENCE_FAULTS]; /* `count` after the fault's latest crash */
};

struct run_result;

struct evidence {
    const struct run_spec *spec;
    uint32_t needs; /* union over the run's checks; nothing else is recorded */
    struct evidence_tally reads;
    struct evidence_tally updates;
    struct evidence_tally steps[EVIDENCE_STEP_KINDS]; /* updates by enum sq_step_kind */
    struct map keys;                                  /* (load, key) -> 1 once it is read back */
    uint64_t acknowledged;                            /* keys */
    uint64_t read_back;                               /* keys */
    uint64_t malformed;                               /* successful reads without their results */
    uint64_t failure_count;  /* of the scenario's operations since the last success */
    int64_t failed_ns;       /* of the first of those */
    uint32_t failure;        /* of the last of those */
    const char *final_error; /* as in struct world; may be NULL */
    struct evidence_crashes crashes;
    struct map updated; /* keys with an acknowledged update, until one is read */
    bool has_read_update;
    bool has_final_reads;
    bool has_leader;
};

void evidence_init(struct evidence *evidence);
void evidence_release(struct evidence *evidence);
/* Starts a run. `needs` is the union of the declarations of its checks. */
void evidence_begin(struct evidence *evidence, const struct run_spec *spec, uint32_t needs);
void evidence_on_invoke(struct evidence *evidence, const struct sq_operation *operation);
void evidence_on_complete(struct evidence *evidence, const struct sq_operation *operation);
void evidence_on_leader(struct evidence *evidence);
void evidence_on_fault(struct evidence *evidence, const struct sq_fault_event *fault);
void evidence_on_life(struct evidence *evidence, const struct sq_life_event *life);
/* The kills of the failover test follow the final reads, and have their own check of the data. */
void evidence_discount_crashes(struct evidence *evidence, uint32_t count);
/* Stores the evidence that is evaluated over all runs of a cell. */
void evidence_add_metrics(const struct evidence *evidence, struct run_result *result);
/* Does the run lack any of `needs`? If so, `why` receives a message that starts with
 * EVIDENCE_PREFIX. Otherwise `why` is unchanged. */
bool evidence_is_missing(const struct evidence *evidence, uint32_t needs, char *why, size_t size);
/* The first thing that such a run lacks. */
enum gap_kind evidence_gap(const struct evidence *evidence, uint32_t needs);
/* Does this kind of step store data? A removal does not. */
bool evidence_is_storing(uint32_t kind);
/* Lists a declaration for users: "comparison, update, read-back". */
void evidence_describe(uint32_t needs, char *text, size_t size);

#endif
