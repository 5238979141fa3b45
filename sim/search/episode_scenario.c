/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The run of the episode shows which nodes had a role, so the faults can name them. */
#include "sim/search/episode_scenario.h"

#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/search/tree_edit.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/judging.h"
#include "sim/spec/lookup.h"
#include "sim/worker/run/seed_run.h"

#include <string.h>

static const char *duration_text(struct arena *arena, int64_t ns)
{
    char text[32];
    return arena_strdup(arena, units_format_duration(ns, text, sizeof(text)));
}

/* The lost nodes of an episode return for its final reads. A violated check may need those reads,
 * while an outage must not end with a repair. */
static bool returns(const struct result_fault *loss, const struct run_result *result)
{
    return loss->end_ns != INT64_MAX &&
           (strcmp(loss->name, EPISODE_FAULT_BACK) == 0 || result_first_violation(result) != NULL);
}

static const struct yaml_node *loss_item(const struct result_fault *loss,
                                         const struct run_result *result, struct arena *arena)
{
    const struct yaml_node *item =
        tree_edit_with(arena, NULL, "name", loss->name + strlen(EPISODE_FAULT_PREFIX));
    item = tree_edit_with(arena, item, "kind", loss->kind);
    item = tree_edit_with(arena, item, "action", loss->action);
    item = tree_edit_with(arena, item, "mode", "all");
    item = tree_edit_with(
        arena, item, "selector",
        arena_printf(arena, "{node: [%.*s]}", (int)strcspn(loss->target, " "), loss->target));
    if (strcmp(loss->action, "partition") == 0) {
        item = tree_edit_with(arena, item, "clients", "true");
    }
    item = tree_edit_with(arena, item, "at", duration_text(arena, loss->start_ns));
    return tree_edit_with(
        arena, item, "duration",
        returns(loss, result) ? duration_text(arena, loss->end_ns - loss->start_ns) : "forever");
}

static const struct yaml_node *planned_item(const struct run_spec *derived,
                                            const struct result_fault *fault, struct arena *arena)
{
    const bool is_drain = strcmp(fault->action, "drain") == 0;
    const struct yaml_node *item = tree_edit_with(arena, NULL, "name", fault->action);
    item = tree_edit_with(arena, item, "kind", fault->kind);
    item = tree_edit_with(arena, item, "action", fault->action);
    item = tree_edit_with(arena, item, "mode", is_drain ? "rolling" : "all");
    item = is_drain ? tree_edit_with(arena, item, "interval", "0s") : item;
    item = tree_edit_with(arena, item, "selector",
                          arena_printf(arena, "{group: [%s]}", derived->groups[0].name));
    return tree_edit_with(arena, item, "at", duration_text(arena, fault->start_ns));
}

static const struct yaml_node *list_faults(const struct yaml_node *tree,
                                           const struct run_spec *derived,
                                           const struct run_result *result, struct arena *arena)
{
    const struct yaml_node *own = tree_edit_at(tree, "faults");
    const uint32_t own_count = own != NULL ? own->count : 0;
    const struct yaml_node **items = (const struct yaml_node **)arena_alloc_array(
        arena, own_count + result->faults.count + 1, sizeof(const struct yaml_node *));
    uint32_t count = 0;
    for (uint32_t i = 0; i < own_count; i++) {
        if (spec_find_fault(derived, tree_edit_text(own->items[i], "name")) != NULL) {
            items[count++] = own->items[i];
        }
    }
    for (uint32_t i = 0; i < result->faults.count; i++) {
        const struct result_fault *fault = vec_at(&result->faults, i);
        if (strcmp(fault->name, EPISODE_FAULT_PLANNED) == 0) {
            items[count++] = planned_item(derived, fault, arena);
        } else if (strncmp(fault->name, EPISODE_FAULT_PREFIX, strlen(EPISODE_FAULT_PREFIX)) == 0) {
            items[count++] = loss_item(fault, result, arena);
        }
    }
    return tree_edit_list(arena, items, count);
}

static const struct yaml_node *without_period(const struct yaml_node *check, struct arena *arena)
{
    return yaml_with(arena, check, check->keys[0],
                     tree_edit_with(arena, check->items[0], "every", NULL));
}

/* The normalized scenario lists the checks in the order of the spec. */
static const struct yaml_node *list_checks(const struct run_spec *spec,
                                           const struct run_spec *derived, struct arena *arena)
{
    const struct yaml_node *tree = yaml_parse_own(derived->canonical, arena);
    const struct yaml_node *own = tree_edit_at(tree, "checks");
    const struct yaml_node **items = (const struct yaml_node **)arena_alloc_array(
        arena, spec->check_count + 1, sizeof(const struct yaml_node *));
    uint32_t count = 0;
    for (uint32_t i = 0; own != NULL && i < own->count && i < spec->check_count; i++) {
        if (episode_evaluates(spec, &spec->checks[i])) {
            items[count++] = spec->checks[i].command != NULL ? without_period(own->items[i], arena)
                                                             : own->items[i];
        }
    }
    if (count < derived->check_count) { /* the episode has added it */
        items[count++] = tree_edit_with(arena, NULL, "always", SPEC_LOST_WRITES_CHECK);
    }
    return tree_edit_list(arena, items, count);
}

static const struct yaml_node *rewrite(const struct run_spec *derived,
                                       const struct run_result *result, int64_t from_ns,
                                       struct arena *arena)
{
    static const char *const unused[] = {"availability", "checks", "metastability", "expect",
                                         "faultMix",     "swarm",  "baseline",      "thresholds"};
    const struct yaml_node *tree = yaml_parse_own(derived->canonical, arena);
    for (uint32_t i = 0; i < ARRAY_COUNT(unused); i++) {
        tree = tree_edit_drop(arena, tree, unused[i]);
    }
    for (uint32_t i = 0; i < derived->load_count; i++) {
        if (derived->loads[i].duration_ns == INT64_MAX) {
            tree = tree_edit_drop(arena, tree,
                                  arena_printf(arena, "load.%s.duration", derived->loads[i].name));
        }
    }
    tree = tree_edit_put_node(arena, tree, "faults", list_faults(tree, derived, result, arena));
    tree = tree_edit_put(arena, tree, "time.limit", duration_text(arena, derived->limit_ns));
    tree = tree_edit_put(arena, tree, "time.warmup", duration_text(arena, from_ns));
    return tree_edit_put(arena, tree, "thresholds", "{failures: ['count < 1']}");
}

bool episode_scenario_open(struct episode_scenario *scenario, const struct cell *cell,
                           const struct episode *episode, struct diag *diag)
{
    struct run_spec derived;
    struct runner runner;
    struct run_result result;
    struct client_view view;
    arena_init(&scenario->arena);
    episode_derive(&cell->spec, episode, &scenario->arena, &derived);
    runner_init_watched(&runner, NULL, 0, RUNNER_CLOCK_OFF);
    result_init(&result);
    const struct seed_request request = {
        .runner = &runner, .cell = cell, .spec = &derived, .seed = episode->seed};
    seed_run(&request, (struct seed_options){.extent = SEED_WITHOUT_CONTROLS}, &result);
    client_view_init(&view);
    client_view_read(&view, &derived, runner.world->history.operations.items,
                     runner.world->history.operations.count, result.sim_ns);
    const struct yaml_node *tree = rewrite(
        &derived, &result, episode_evidence_from_ns(&cell->spec, episode, &view), &scenario->arena);
    ASSERT(tree != NULL);
    if (derived.check_count > 0) {
        tree = tree_edit_put_node(&scenario->arena, tree, "checks",
                                  list_checks(&cell->spec, &derived, &scenario->arena));
    }
    scenario->digest = result.digest;
    client_view_release(&view);
    result_release(&result);
    runner_release(&runner);
    if (!trials_open(cell->spec.file, tree, &scenario->opened, diag)) {
        arena_release(&scenario->arena);
        return false;
    }
    return true;
}

void episode_scenario_close(struct episode_scenario *scenario)
{
    trials_close(&scenario->opened);
    arena_release(&scenario->arena);
}
