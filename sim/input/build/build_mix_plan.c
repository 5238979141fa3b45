/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/input/build/build_mix_plan.h"

#include "sim/base/order.h"
#include "sim/spec/fault_step.h"
#include "sim/spec/lookup.h"
#include "sim/spec/model.h"
#include "sim/spec/outage.h"

/* It exceeds two of the usual heartbeats of replication, which come every 10 s. */
#define IDLE_NS_MAX (25 * NS_PER_S)
/* A shorter run leaves too little time after a long fault to show a loop. */
#define LONG_RUN_NS_MIN (20 * NS_PER_S)
#define LONG_FIRST_SEED 6 /* each other kind of seed has come once before */
#define PERCENT         100
#define RACE_FACTOR_MAX 10 /* of the loads */
#define RACE_USERS      8  /* of closed loads */

static const struct spec_mix_seeds all_seeds = {1, 0};
static const struct spec_mix_seeds even_seeds = {2, 0};
static const struct spec_mix_seeds first_seeds = {SPEC_MIX_RACE_PERIOD, 1};
static const struct spec_mix_seeds pause_seeds = {SPEC_MIX_RACE_PERIOD, 4};
static const struct spec_mix_seeds reset_seeds = {SPEC_MIX_RESET_PERIOD, SPEC_MIX_RESET_SEED};

struct period {
    int64_t from_ns;
    int64_t until_ns;
};

bool mix_has_leader(const struct spec_group *group)
{
    if (spec_runs_programs(group)) {
        bool has_roles = protocol_traits[spec_program_of(group)->protocol].has_roles;
        for (uint32_t i = 0; i < spec_part_count(group); i++) {
            has_roles |= spec_program_of(spec_part(group, i))->roles.count > 0 ||
                         spec_program_of(spec_part(group, i))->role_command[0] != '\0';
        }
        return has_roles;
    }
    const uint32_t roles = spec_roles(group->model);
    return roles == 0 || (roles & (1U << SQ_ROLE_LEADER)) != 0;
}

bool mix_is_one_shot(const struct spec_group *group)
{
    bool is_all = true;
    for (uint32_t i = 0; i < spec_part_count(group); i++) {
        is_all &= spec_is_job(spec_program_of(spec_part(group, i)));
    }
    return is_all;
}

bool mix_reports_installs(const struct sq_model *model)
{
    for (uint32_t i = 0; i < spec_name_count(model); i++) {
        if (model->names[i].kind == SQ_NAME_PROBE &&
            strcmp(model->names[i].name, "snapshot.installed") == 0) {
            return true;
        }
    }
    return false;
}

int64_t mix_race_factor(const struct run_spec *spec, int64_t wanted_per_1000s)
{
    int64_t factor = (int64_t)RACE_FACTOR_MAX * PERCENT;
    int64_t rate_per_1000s = 0;
    int64_t users = 0;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct spec_load *load = &spec->loads[i];
        if (load->executor == SPEC_CONSTANT_VUS) {
            users += load->vus;
        } else if (load->executor == SPEC_CONSTANT_ARRIVAL_RATE && load->utilization == 0) {
            rate_per_1000s += load->rate_per_1000s;
        } else {
            return PERCENT;
        }
    }
    if (rate_per_1000s > 0 && rate_per_1000s * factor > wanted_per_1000s * PERCENT) {
        factor = wanted_per_1000s * PERCENT / rate_per_1000s;
    }
    if (users * factor > (int64_t)RACE_USERS * PERCENT) {
        factor = (int64_t)RACE_USERS * PERCENT / users;
    }
    return factor > PERCENT ? factor : PERCENT;
}

/* True if programs of one group replicate data, or a command may compare several services. */
static bool has_replicas(const struct run_spec *spec)
{
    bool has_any = spec_has_several_services(spec) && spec_has_command_check(spec);
    for (uint32_t i = 0; i < spec->group_count; i++) {
        const struct spec_group *group = &spec->groups[i];
        has_any |= spec_runs_programs(group) && !spec_is_client_group(group) && group->count > 1 &&
                   (mix_has_leader(group) || spec_program_of(group)->compare[0] != '\0');
    }
    return has_any;
}

static bool has_peers(const struct run_spec *spec)
{
    bool has_any = false;
    for (uint32_t i = 0; i < spec->group_count; i++) {
        const struct spec_group *group = &spec->groups[i];
        has_any |= spec_runs_programs(group) && !spec_is_client_group(group) && group->count > 1;
    }
    return has_any;
}

static const char *text_of_time(struct arena *arena, int64_t ns)
{
    char text[UNITS_BYTES];
    return arena_strdup(arena,
                        units_format_duration(ns / NS_PER_US * NS_PER_US, text, sizeof(text)));
}

static const char *between(struct arena *arena, struct period period)
{
    return arena_printf(arena, "between: [%s, %s]", text_of_time(arena, period.from_ns),
                        text_of_time(arena, period.until_ns));
}

/* In an outage test, the resets come after the other faults, or else with the last of them. */
static struct period period_of_resets(const struct mix_setting *setting)
{
    const int64_t quiet_ns = setting->quiet_from_ns;
    if (setting->spec->outage == NULL) {
        return (struct period){setting->from_ns, quiet_ns};
    }
    return setting->may_prolong
               ? (struct period){quiet_ns, quiet_ns + OUTAGES_RESETS_NS}
               : (struct period){quiet_ns - ((quiet_ns - setting->from_ns) / 3), quiet_ns};
}

/* The second injection would come too late. */
static const char *schedule_once(const struct mix_setting *setting, struct arena *arena)
{
    const int64_t tenth_ns = (setting->quiet_from_ns - setting->from_ns) / 10;
    const struct period period = {setting->from_ns + tenth_ns, setting->from_ns + (7 * tenth_ns)};
    return arena_printf(arena, "every: {min: %s, max: %s}, duration: {min: 0s, max: @100}, %s",
                        text_of_time(arena, 3 * tenth_ns), text_of_time(arena, 6 * tenth_ns),
                        between(arena, period));
}

/* It ends in the middle of the resets, so further ones meet the writes that follow. */
static const char *schedule_idle(const struct mix_setting *setting, struct arena *arena)
{
    const struct period resets = period_of_resets(setting);
    const int64_t end_ns = (resets.from_ns + resets.until_ns) / 2;
    const int64_t length_ns = min_i64((end_ns - setting->from_ns) * 4 / 5, IDLE_NS_MAX);
    const int64_t wait_ns = length_ns / 10;
    const struct period start = {end_ns - length_ns - wait_ns, end_ns - length_ns + wait_ns};
    return arena_printf(arena, "every: %s, duration: %s, %s", text_of_time(arena, wait_ns),
                        text_of_time(arena, length_ns), between(arena, start));
}

/* It starts after 15% of the measured time, and takes 25%. A written `quiet` can shorten it. */
static struct mix_plan plan_long(enum plan_kind kind, const struct mix_setting *setting,
                                 struct arena *arena)
{
    const struct run_spec *spec = setting->spec;
    const int64_t length_ns =
        min_i64(spec->limit_ns - setting->from_ns, 2 * (setting->quiet_from_ns - setting->from_ns));
    const int64_t wait_ns = length_ns * 15 / PERCENT;
    const struct period start = {setting->from_ns, setting->from_ns + (wait_ns * 3 / 2)};
    if (spec->outage != NULL || spec->load_count == 0 || length_ns < LONG_RUN_NS_MIN) {
        return (struct mix_plan){0};
    }
    return (struct mix_plan){
        {SPEC_MIX_LONG_PERIOD, LONG_FIRST_SEED + kind - PLAN_LONG_STALL},
        arena_printf(arena, "every: %s, duration: %s, %s", text_of_time(arena, wait_ns),
                     text_of_time(arena, length_ns / 4), between(arena, start))};
}

struct mix_plan mix_plan_of(enum plan_kind kind, const struct mix_setting *setting,
                            struct arena *arena)
{
    const struct run_spec *spec = setting->spec;
    const bool is_outage = spec->outage != NULL;
    const struct mix_plan none = {0};
    switch (kind) {
    case PLAN_NONE:
        return none;
    case PLAN_EACH_GROUP: /* an outage test has a case for each group */
        return is_outage ? none : (struct mix_plan){first_seeds, schedule_once(setting, arena)};
    case PLAN_EXPIRY:
        return setting->has_calls && (!is_outage || setting->may_prolong)
                   ? (struct mix_plan){is_outage ? even_seeds : pause_seeds, NULL}
                   : none;
    case PLAN_RESETS:
        return setting->has_calls || has_peers(spec)
                   ? (struct mix_plan){is_outage ? all_seeds : reset_seeds,
                                       between(arena, period_of_resets(setting))}
                   : none;
    case PLAN_IDLE:
        return has_replicas(spec) ? (struct mix_plan){is_outage ? even_seeds : reset_seeds,
                                                      schedule_idle(setting, arena)}
                                  : none;
    case PLAN_LONG_STALL:
    case PLAN_LONG_SPIKE:
    case PLAN_LONG_PARTITION:
        return plan_long(kind, setting, arena);
    }
    UNREACHABLE();
}
