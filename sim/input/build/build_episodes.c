/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/input/build/build_episodes.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/input/build/build_writes.h"
#include "sim/input/build/cluster.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/cluster.h"
#include "sim/spec/controller.h"
#include "sim/spec/judging.h"
#include "sim/spec/outage_test.h"
#include "sim/spec/part.h"
#include "sim/spec/pinning.h"
#include "sim/spec/program.h"
#include "sim/spec/replicas.h"
#include "sim/spec/threshold.h"

#define SETTLE_NS  (10 * NS_PER_S)
#define PHASE_NS   (1 * NS_PER_S)
#define WATCH_NS   (20 * NS_PER_S)
#define WAIT_NS    (120 * NS_PER_S)
#define PILOT      4
#define EPISODES   40
#define CENTURY_NS (INT64_C(36525) * 86400 * NS_PER_S)
/* With `faultModel.timeout`, a failover usually takes less than this many timeouts. */
#define FAILOVER_TIMEOUTS 6
#define SETTLE_NS_MIN     (4 * NS_PER_S)

static const struct schema_key rate_keys[] = {
    {.name = "mttf",
     .type = SCHEMA_DURATION,
     .is_required = true,
     .min = NS_PER_S,
     .max = CENTURY_NS,
     .description = "Mean time until one machine fails in this way",
     .example = "180d"},
    {.name = "mttr",
     .type = SCHEMA_DURATION,
     .is_required = true,
     .min = NS_PER_MS,
     .max = CENTURY_NS,
     .description = "Mean time until that machine returns",
     .example = "10m"},
};
const struct schema_object failure_rate_object = {
    .name = "failure rate", .keys = rate_keys, .key_count = ARRAY_COUNT(rate_keys)};

static const struct schema_key operator_keys[] = {
    {.name = "command",
     .type = SCHEMA_TEXT,
     .is_required = true,
     .description = "Name from the first group's option 'commands'. It runs on the first healthy "
                    "node that is not a leader",
     .example = "promote"},
    {.name = "after",
     .type = SCHEMA_DURATION,
     .is_required = true,
     .min = NS_PER_S,
     .max = 86400 * NS_PER_S,
     .description = "Time for which requests have failed when the operator runs the command",
     .example = "15m"},
};
const struct schema_object operator_object = {
    .name = "operator", .keys = operator_keys, .key_count = ARRAY_COUNT(operator_keys)};

static void require_episodes(struct build *build, struct view view, const char *key)
{
    struct spec_fleet *fleet = &build->spec->fleet;
    if (fleet->estimator == SPEC_ESTIMATOR_AUTO) {
        fleet->estimator = SPEC_ESTIMATOR_DECOMPOSE;
    } else if (fleet->estimator != SPEC_ESTIMATOR_DECOMPOSE) {
        build_complain(build, view, key, MISTAKE_UNSUPPORTED_ESTIMATOR,
                       "'%s' works only with the estimator decompose, which runs the system", key);
    }
}

/* The failure model merges all kinds into one mean time to repair, which these keys do not allow.
 */
static struct spec_rate read_failure(struct build *build, struct view view, const char *key)
{
    static const char *const conflicts[] = {"each", "shocks", "validate"};
    const struct spec_fleet *fleet = &build->spec->fleet;
    if (!view_has(view, key)) {
        return (struct spec_rate){0};
    }
    const char *conflict = fleet->crews > 0 ? "crews" : NULL;
    for (uint32_t i = 0; i < ARRAY_COUNT(conflicts); i++) {
        conflict = view_has(view, conflicts[i]) ? conflicts[i] : conflict;
    }
    if (conflict != NULL) {
        build_complain(build, view, key, MISTAKE_CONFLICTING_KEYS,
                       "'%s' cannot be used with '%s': remove one of them", key, conflict);
    } else if (fleet->is_replaced || pinning_machine(build->spec->groups) != NULL) {
        build_complain(build, view, key, MISTAKE_CONFLICTING_KEYS,
                       "'%s' needs replicas that each stay on their own machine: remove it", key);
    }
    require_episodes(build, view, key);
    return (struct spec_rate){view_number(view_at(view, key), "mttf", 1),
                              view_number(view_at(view, key), "mttr", 1)};
}

void build_failures(struct build *build, struct view view)
{
    struct spec_rate *failures = build->spec->fleet.failures;
    const struct spec_group *group = build->spec->groups;
    const struct view keys = view_at(view, "operator");
    const char *command = view_text(keys, "command");
    failures[SPEC_FAILURE_PAUSE] = read_failure(build, view, "pauses");
    failures[SPEC_FAILURE_PARTITION] = read_failure(build, view, "partitions");
    failures[SPEC_FAILURE_DISK] = read_failure(build, view, "lostDisks");
    if (keys.node == NULL || build->diag->count > 0) {
        return;
    }
    bool is_known = false;
    for (uint32_t i = 0; i < spec_part_count(group); i++) {
        is_known |= spec_has_command(spec_part(group, i), command);
    }
    if (!is_known) {
        build_complain(build, keys, "command", MISTAKE_MISSING_PREREQUISITE,
                       "the group '%s' has no command '%s': add it to the option 'commands'",
                       group->name, command);
    }
    require_episodes(build, view, "operator");
}

static void check_system(struct build *build, struct view view, const struct spec_fleet *fleet)
{
    if (fleet->service_count > 1) {
        build_complain(build, view, "services", MISTAKE_UNSUPPORTED_ESTIMATOR,
                       "decompose measures one service, not %u: remove the others from 'services', "
                       "or use another estimator",
                       fleet->service_count);
    }
    const struct spec_group *group = build->spec->group_count > 0 ? &build->spec->groups[0] : NULL;
    if (group == NULL || spec_replicas(group) != fleet->machines || group->nodes_per_host != 1) {
        build_complain(
            build, view, "estimator", MISTAKE_UNSUPPORTED_ESTIMATOR,
            "decompose injects failures into the real code, so the first group must have a "
            "node for each of the %u machines, each on its own host; there are %u nodes on "
            "%u hosts",
            fleet->machines, group == NULL ? 0 : spec_replicas(group),
            group == NULL ? 0 : spec_replicas(group) / group->nodes_per_host);
    } else if (build->spec->load_count == 0) {
        build_complain(build, view, "estimator", MISTAKE_MISSING_PREREQUISITE,
                       "decompose measures downtime at the clients: add a 'load'");
    }
}

/* Automatic times still grow if they must, but each growth repeats the run. */
static void scale_times(const struct run_spec *spec, struct spec_episodes *episodes)
{
    const int64_t timeout_ns = spec->failovers != NULL ? spec->failovers[0].timeout_ns : 0;
    const int64_t failover_ns = min_i64(FAILOVER_TIMEOUTS * timeout_ns, WAIT_NS / 2);
    int64_t least_ns = SETTLE_NS_MIN;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        least_ns = max_i64(least_ns, 4 * min_i64(spec->loads[i].client.deadline_ns, SETTLE_NS / 4));
    }
    if (timeout_ns > 0 && episodes->is_settle_automatic) {
        episodes->settle_ns = max_i64(failover_ns, least_ns);
        episodes->phase_ns =
            episodes->place.line > 0 ? episodes->phase_ns : max_i64(PHASE_NS, timeout_ns);
    }
    if (episodes->is_window_automatic) {
        episodes->window_ns = max_i64(failover_ns, WATCH_NS);
    }
}

void build_episodes(struct build *build, struct view view, struct spec_fleet *fleet)
{
    struct view episodes = view_at(view, "episodes");
    struct view validate = view_at(view, "validate");
    fleet->episodes = (struct spec_episodes){
        .is_settle_automatic = !view_has(episodes, "settle"),
        .is_window_automatic = !view_has(episodes, "window"),
        .is_count_automatic =
            !view_has(episodes, "count") && !view_has(view, "precision") && validate.node == NULL,
        .asks_interval = view_has(view, "precision"),
        .operator_command = view_text(view_at(view, "operator"), "command"),
        .operator_after_ns = view_number(view_at(view, "operator"), "after", 0),
        .settle_ns = view_number(episodes, "settle", SETTLE_NS),
        .phase_ns = view_number(episodes, "phase", PHASE_NS),
        .window_ns = view_number(episodes, "window", WATCH_NS),
        .wait_ns = view_number(episodes, "wait", WAIT_NS),
        .pilot =
            (uint32_t)view_number(episodes, "pilot", spec_has_programs(build->spec) ? 0 : PILOT),
        .count = (uint32_t)view_number(episodes, "count", EPISODES),
        .validate_ns = view_number(validate, "duration", 0),
        .validate_life_ns = view_number(validate, "mttf", view_number(validate, "life", 1)),
        .validate_repair_ns = view_number(validate, "mttr", view_number(validate, "repair", 1)),
    };
    if (fleet->episodes.pilot == 1) {
        build_complain(build, episodes, "pilot", MISTAKE_TOO_SMALL,
                       "one trial run cannot show how much the downtime varies: set 'pilot' to 0, "
                       "or to at least 2");
    }
    if (episodes.node != NULL) {
        fleet->episodes.place = episodes.node->place;
    }
    if (validate.node != NULL) {
        fleet->episodes.validate_place = validate.node->place;
    }
    bool is_listed = fleet->life.kind == DIST_EMPIRICAL || fleet->repair.kind == DIST_EMPIRICAL;
    for (uint32_t k = 0; fleet->groups[k].count > 0; k++) {
        is_listed = is_listed || fleet->groups[k].life.kind == DIST_EMPIRICAL ||
                    fleet->groups[k].repair.kind == DIST_EMPIRICAL;
    }
    if (fleet->episodes.validate_ns > 0 && is_listed) {
        build_complain(build, view, "validate", MISTAKE_UNSUPPORTED_ESTIMATOR,
                       "'validate' cannot accelerate empirical or gamma distributions");
    }
    if (fleet->estimator == SPEC_ESTIMATOR_DECOMPOSE) {
        check_system(build, view, fleet);
        scale_times(build->spec, &fleet->episodes);
    }
}

/* A built-in model may hold no data, and a client that only writes may be unable to read. Their
 * losses are measured only on request. */
void build_episode_goals(struct build *build)
{
    const struct run_spec *spec = build->spec;
    struct spec_episodes *episodes = &build->spec->fleet.episodes;
    if (spec->fleet.estimator != SPEC_ESTIMATOR_DECOMPOSE || build->diag->count > 0) {
        return;
    }
    const struct view model = view_at(cluster_view_with(build, 0, "faultModel"), "faultModel");
    episodes->tolerates_loss = view_number(model, "mayLoseWrites", 0) != 0;
    bool asks_loss = episodes->tolerates_loss || spec_has_check(spec, SPEC_LOST_WRITES_CHECK) ||
                     spec->fleet.failures[SPEC_FAILURE_DISK].mttf_ns > 0;
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        const struct threshold *limit = &spec->thresholds[i].limit;
        asks_loss |= limit->metric == THRESHOLD_DATA_LOSS;
        episodes->is_count_automatic &= limit->confidence == 0;
        episodes->asks_interval |= limit->confidence > 0;
    }
    for (uint32_t i = 0; i < spec->load_count; i++) {
        episodes->measures_loss |=
            (asks_loss || (part_has_user_code(spec) && build_load_reads(&spec->loads[i]))) &&
            spec_load_writes_registers(&spec->loads[i]);
    }
}
