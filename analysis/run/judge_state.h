/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The state of a judge. Only the files judge*.c include this header. */
#ifndef SQUALL_ANALYSIS_JUDGE_STATE_H
#define SQUALL_ANALYSIS_JUDGE_STATE_H

#include "analysis/check/activity.h"
#include "analysis/check/check.h"
#include "analysis/check/check_plugin.h"
#include "analysis/check/probes.h"
#include "analysis/run/judge.h"
#include "analysis/measure/measure.h"
#include "analysis/run/judge_cause.h"
#include "analysis/run/known_crashes.h"
#include "sim/base/text.h"
#include "sim/spec/templates.h"

#define ROWS_MAX   (RESULT_CHECKS_MAX / 2) /* checks of a spec that get a row in the result */
#define OWN_MAX    (SPEC_OWN_CHECKS_MAX + ROWS_MAX)
#define ACTIVE_MAX (CHECK_COUNT + OWN_MAX)

struct group_leader {
    uint64_t term;
    sq_node node;
    bool is_known;
};

struct judge {
    struct sq_observer observer;
    enum judge_windows keep;
    void (*on_violation)(void *context, const struct result_violation *violation);
    void *on_violation_context;
    const struct signature *const *signature_source;
    struct check checks[CHECK_COUNT]; /* instances, in the order of check_table */
    struct check own[OWN_MAX];        /* of scenarios and models, in the order of a spec */
    struct evidence evidence;
    struct check_run run;
    struct measures measures;
    struct sq_node_info nodes[NODE_SET_MAX];
    char node_names[NODE_SET_MAX][RESULT_NAME_SIZE];
    uint64_t seed;
    /* Of this run: */
    struct check *active[ACTIVE_MAX];
    uint32_t active_count;
    uint32_t own_count;
    struct check *seers[SQ_SEE_COUNT][ACTIVE_MAX];
    uint32_t seer_count[SQ_SEE_COUNT];
    bool needs_view;
    bool needs_history;
    bool needs_op_history;
    uint64_t implied_held[SPEC_IMPLIED_COUNT]; /* see spec_implied_index */
    bool is_running;
    bool is_series_only;   /* judge_series_only */
    struct vec violations; /* struct result_violation */
    const char *undecided; /* the first check that could not decide although it had its evidence */
    struct unrecovered unrecovered;
    struct probes probes;
    struct known_crashes known_crashes;
    struct activity activity;
    struct plugins plugins;  /* the active ones */
    struct vec last_attempt; /* sq_time by operation id */
    struct group_leader leaders[NODE_SET_MAX];
};

/* A violation before it is recorded. */
struct judge_finding {
    const char *check;
    const struct check_place *place;
    const char *message;
    struct signature signature;
};

/* Whether the scenario lists the violation as a known defect. `alias`: a second name under which
 * the violation may be known, or NULL. */
bool judge_is_accepted(const struct judge *judge, const struct judge_finding *finding,
                       const char *alias);
/* Whether a known crash explains this failure of a liveness check (known_crashes.c). The check is
 * then undecided, and `why` is replaced with the reason. */
bool judge_is_prevented(const struct judge *judge, const struct judge_finding *finding,
                        struct text *why);
/* Records a violation, unless the list is full. */
void judge_add_violation(struct judge *judge, const struct judge_finding *finding, bool is_known);
/* judge_recovery.c. The first decides an `eventually` check, and returns true if it is undecided
 * only because a random fault ended too late. It sets `*is_late` after any such fault. */
bool judge_eventually(struct judge *judge, const struct spec_check *asked,
                      const struct judge_end *end, bool *is_late, struct run_result *result);
/* Notes what the run of a recovery test shows by itself. Its arms give the verdict. */
void judge_trigger(struct judge *judge, const struct flows *flows, struct run_result *result);
/* The part of judge_request_branches for an outage test. */
void judge_outage_request(struct judge *judge, const struct judge_end *end);
/* judge_outage.c: decides the check of an outage test. Returns true if it is undecided only because
 * a random fault ended too late. */
bool judge_outage(struct judge *judge, const struct judge_end *end, struct run_result *result);
/* The observer that passes every event to the checkers and measures. */
struct sq_observer judge_observer_of_all(struct judge *judge);

#endif
