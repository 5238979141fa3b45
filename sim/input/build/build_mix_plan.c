/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/input/build/build_mix_plan.h"

#include "sim/base/order.h"
#include "sim/spec/controller.h"
#include "sim/spec/fault_step.h"
#include "sim/spec/lookup.h"
#include "sim/spec/model.h"
#include "sim/spec/operations.h"
#include "sim/spec/outage.h"

/* It exceeds two of the usual heartbeats of replication, which come every 10 s. */
#define IDLE_NS_MAX (25 * NS_PER_S)
/* A shorter run leaves too little time after a long fault to show a loop. */
#define LONG_RUN_NS_MIN (20 * NS_PER_S)
#define PERCENT         100
#define RACE_FACTOR_MAX 10 /* of the loads */
#define RACE_USERS      8  /* of closed loads */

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
    const uint32_t roles = group->model->roles;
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
    for (uint32_t i = 0; i < model->name_count; i++) {
        if (model->names[i].kind == SQ_NAME_PROBE &&
            strcmp(model->names[i].name, OPERATION_PROBE_INSTALLED) == 0) {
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
        if (spec_load_end(load) <= spec->warmup_ns) {
            continue; /* it ends before the faults begin */
        }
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

/* Several nodes of one service among others may be stateless, so they need a further sign. */
static bool is_replicated(const struct run_spec *spec, const struct spec_group *group)
{
    const struct spec_program *program = spec_program_of(group);
    bool has_sign = mix_has_leader(group) || program->compare[0] != '\0' ||
                    program->replicas.count > 0 ||
                    (!spec_has_several_services(spec) && spec->load_count > 0);
    for (uint32_t i = 0; i < spec->group_count; i++) {
        has_sign |= strcmp(spec_program_of(&spec->groups[i])->reads_replicas_of, group->name) == 0;
    }
    return (group->count > 1 && has_sign) ||
           (spec->node_count > 1 &&
            spec_find_entry(program->probes, OPERATION_PROBE_INSTALLED) != NULL);
}

struct node_set mix_replicas(const struct run_spec *spec)
{
    struct node_set all = {{0}};
    for (uint32_t i = 0; i < spec->group_count; i++) {
        const struct spec_group *group = &spec->groups[i];
        if (spec_runs_programs(group) && !spec_is_client_group(group) &&
            is_replicated(spec, group)) {
            const struct node_set own = node_set_range(group->first, group->count);
            node_set_join(&all, &own);
        }
    }
    return all;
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
static struct mix_plan plan_long(const struct mix_setting *setting, struct arena *arena)
{
    const struct run_spec *spec = setting->spec;
    const int64_t length_ns =
        min_i64(spec->limit_ns - setting->from_ns, 2 * (setting->quiet_from_ns - setting->from_ns));
    const int64_t wait_ns = length_ns * 15 / PERCENT;
    const struct period start = {setting->from_ns, setting->from_ns + (wait_ns * 3 / 2)};
    if (spec->outage != NULL || spec->load_count == 0 || length_ns < LONG_RUN_NS_MIN) {
        return (struct mix_plan){0};
    }
    return (struct mix_plan){true, .schedule = arena_printf(arena, "every: %s, duration: %s, %s",
                                                            text_of_time(arena, wait_ns),
                                                            text_of_time(arena, length_ns / 4),
                                                            between(arena, start))};
}

/* Near the end of the faults. The second injection would come too late. */
static const char *schedule_last(const struct mix_setting *setting, struct arena *arena)
{
    const int64_t step_ns = (setting->quiet_from_ns - setting->from_ns) / 20;
    const struct period period = {setting->from_ns, setting->quiet_from_ns};
    return arena_printf(arena, "every: {min: %s, max: %s}, duration: @10, %s",
                        text_of_time(arena, 17 * step_ns), text_of_time(arena, 19 * step_ns),
                        between(arena, period));
}

enum spec_mix_system mix_system_of(const struct mix_setting *setting)
{
    if (!node_set_is_empty(&setting->spec->mix->replicas)) {
        return setting->has_calls ? SPEC_SYSTEM_REPLICATED_SERVICES : SPEC_SYSTEM_REPLICATED;
    }
    return setting->has_calls && !setting->has_commands ? SPEC_SYSTEM_APPLICATION
                                                        : SPEC_SYSTEM_SINGLE;
}

/* An earlier upgrade by the mix would leave such a fault nothing to do. */
static bool has_own_upgrade(const struct run_spec *spec)
{
    bool has_any = false;
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        has_any |= spec->faults[i].action == SPEC_ACTION_UPGRADE ||
                   spec->faults[i].rollout_version == SPEC_ROLLOUT_UPGRADE;
    }
    return has_any;
}

struct mix_plan mix_plan_of(enum plan_kind kind, const struct mix_setting *setting,
                            struct arena *arena)
{
    const struct run_spec *spec = setting->spec;
    const bool is_search = spec->outage == NULL;
    const bool is_store = spec->mix->system != SPEC_SYSTEM_APPLICATION;
    switch (kind) {
    case PLAN_SEARCH:
    case PLAN_REPAIR:
    case PLAN_SITE:
    case PLAN_TIMED:
        return (struct mix_plan){.applies = is_search};
    case PLAN_UPGRADE:
        return (struct mix_plan){.applies = is_search && !has_own_upgrade(spec)};
    case PLAN_CALLS: /* an outage test aims its random faults at steps */
        return (struct mix_plan){.applies = is_search && setting->has_calls};
    case PLAN_COMMANDS:
        return (struct mix_plan){.applies = is_search && setting->has_commands};
    case PLAN_STORAGE:
        return (struct mix_plan){.applies = is_search && is_store};
    case PLAN_ONCE:
        return (struct mix_plan){is_search, .schedule = schedule_once(setting, arena)};
    case PLAN_EXPIRY:
        return (struct mix_plan){setting->has_calls && (is_search || setting->may_prolong),
                                 .period = is_search ? 0 : 2};
    case PLAN_RESETS:
        return (struct mix_plan){setting->has_calls || has_peers(spec),
                                 between(arena, period_of_resets(setting)),
                                 .period = is_search ? 0 : 1};
    case PLAN_IDLE:
        return (struct mix_plan){has_replicas(spec), schedule_idle(setting, arena),
                                 .period = is_search ? 0 : 2};
    case PLAN_LONG:
        return plan_long(setting, arena);
    case PLAN_LAST:
        return (struct mix_plan){is_search, .schedule = schedule_last(setting, arena)};
    case PLAN_CALM:
        return (struct mix_plan){is_search && setting->may_lose_last_writes,
                                 .schedule = schedule_last(setting, arena)};
    }
    UNREACHABLE();
}
