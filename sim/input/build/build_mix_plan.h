/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * How the faults of the mix depend on the system. That includes the systems and times of the
 * planned faults (MIX_PLANNED in sim/input/mix.def). An outage test has only one or two seeds, so
 * it needs other plans than a search. */
#ifndef SQUALL_INPUT_BUILD_MIX_PLAN_H
#define SQUALL_INPUT_BUILD_MIX_PLAN_H

#include "sim/spec/mix.h"

enum plan_kind {
    PLAN_SEARCH, /* any scenario but an outage test */
    PLAN_REPAIR, /* at the start of the quiet period */
    PLAN_CALLS,
    PLAN_COMMANDS,
    PLAN_STORAGE, /* unless the system is an application, whose seeds are better spent on steps */
    PLAN_SITE,
    PLAN_TIMED,   /* as SEARCH, and its keys have its times */
    PLAN_UPGRADE, /* likewise, unless the scenario has a fault that upgrades */
    PLAN_ONCE,
    PLAN_EXPIRY,
    PLAN_RESETS, /* where no restart follows */
    PLAN_IDLE,   /* so that some of those resets meet replicas that have only sent heartbeats */
    PLAN_LONG,
    PLAN_LAST, /* once, just before the quiet period */
    PLAN_CALM, /* likewise, if the store may lose its last writes */
};

/* What the plans depend on. */
struct mix_setting {
    const struct run_spec *spec;
    int64_t from_ns;
    int64_t quiet_from_ns;
    bool has_calls;            /* between services, or from clients that must tolerate faults */
    bool has_commands;         /* that faults run */
    bool may_lose_last_writes; /* a check has `exceptLast` */
    bool may_prolong;          /* late faults prolong the run (sim/fault/deadline.h) */
};

struct mix_plan {
    bool applies;
    const char *schedule; /* the keys of its times; NULL: those of any fault of the mix */
    uint32_t period;      /* as in struct spec_mixed */
};

struct mix_plan mix_plan_of(enum plan_kind kind, const struct mix_setting *setting,
                            struct arena *arena);
enum spec_mix_system mix_system_of(const struct mix_setting *setting);
struct node_set mix_replicas(const struct run_spec *spec);
/* True if one of the group's nodes can be a leader. */
bool mix_has_leader(const struct spec_group *group);
/* A job, such as a migration or a test, is not expected to survive a crash. */
bool mix_is_one_shot(const struct spec_group *group);
bool mix_reports_installs(const struct sq_model *model);
/* The factor, in percent, that raises the loads to this rate, and closed loads to a few users. It
 * is 100% if they are that high already, or have no constant rate. */
int64_t mix_race_factor(const struct run_spec *spec, int64_t wanted_per_1000s);

#endif
