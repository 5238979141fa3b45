/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The decision about recovery (decide.c). Its functions start no simulation and keep no state. */
#ifndef SQUALL_ANALYSIS_RECOVERY_DECIDE_H
#define SQUALL_ANALYSIS_RECOVERY_DECIDE_H

#include "analysis/recovery/goodput.h"

/* It is provisional while flows_have_request holds. */
struct recovery {
    enum recovery_state state;
    int64_t time_ns;         /* since the faults; else RESULT_RECOVERY_NEVER */
    int64_t first_time_ns;   /* the same without later relapses */
    int64_t goodput_time_ns; /* the same for total goodput alone */
    struct goodput goodput;
    struct recovery_finding finding; /* the part of the traffic that is the reason, if any */
};

struct recovery recovery_decide(const struct recovery_terms *terms);

/* An arm of a recovery test, as far as it has run. */
struct recovery_arm {
    const struct run_spec *spec;
    const struct run_result *run; /* with its faults and windows; NULL: it has not run */
    const struct flows *flows;
    bool is_limited; /* a limit of squall may explain its failures */
    bool is_final;   /* a longer run was cut short */
};

struct recovery_arms {
    struct recovery_arm of[ARM_COUNT];
    const struct vec *work; /* struct result_work of all arms */
    bool knows_usual_work;  /* extra work counts even if the clients have recovered */
};

struct recovery_request {
    enum run_arm arm;
    int64_t until_ns; /* the end of the arm, or of its mitigation */
    enum spec_probe probe;
};

struct diagnosis {
    bool is_decided; /* otherwise only `request` is valid */
    struct recovery_request request;
    enum metastability label;
    struct result_arm arms[ARM_COUNT]; /* those that do not count have ARM_OUTCOME_COUNT */
    struct result_lag lag;
    int64_t time_ns; /* as in struct recovery, if the clients have recovered */
};

/* The trigger arm has run. Its spec has the terms of the test. */
struct diagnosis recovery_diagnose(const struct recovery_arms *arms);
/* The probe arm stands at the end of its mitigation. Its `until_ns` is 0 unless that continues.
 */
struct recovery_request recovery_continue_relief(const struct recovery_arms *arms);

#endif
