/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/input/build/build_controller.h"

#include "sim/base/base.h"
#include "sim/base/text.h"
#include "sim/input/build/build_program.h"
#include "sim/input/language.h"
#include "sim/spec/lifecycle.h"
#include "sim/spec/pod.h"

#define SECONDS_MAX     INT32_MAX
#define NAME_LENGTH_MAX 63

static const struct schema_key controller_keys[] = {
    [SPEC_CONTROLLER_KIND] = {.name = "kind",
                              .type = SCHEMA_CHOICE,
                              .choices = "StatefulSet|Deployment|Job|Pod",
                              .initial = "StatefulSet",
                              .description = "Kind of workload. Nothing replaces a bare Pod",
                              .example = "Deployment"},
    [SPEC_CONTROLLER_NAME] = {.name = "name",
                              .type = SCHEMA_TEXT,
                              .description = "Name of the workload, with which the names of its "
                                             "pods begin. Default: the group's name",
                              .example = "db"},
    [SPEC_CONTROLLER_POLICY] = {.name = "podManagementPolicy",
                                .type = SCHEMA_CHOICE,
                                .choices = "OrderedReady|Parallel",
                                .initial = "OrderedReady",
                                .description = "Whether a StatefulSet creates each pod only when "
                                               "all earlier pods are ready",
                                .example = "Parallel"},
    [SPEC_CONTROLLER_STRATEGY] = {.name = "strategy",
                                  .type = SCHEMA_CHOICE,
                                  .choices = "RollingUpdate|OnDelete|Recreate",
                                  .initial = "RollingUpdate",
                                  .description = "How a rollout replaces pods. OnDelete is for "
                                                 "StatefulSets, and Recreate for Deployments",
                                  .example = "Recreate"},
    [SPEC_CONTROLLER_SURGE] = {.name = "maxSurge",
                               .type = SCHEMA_SHARE,
                               .initial = "25%",
                               .description = "Pods that a Deployment's rollout may add to the "
                                              "replicas. A percentage is rounded up",
                               .example = "1"},
    [SPEC_CONTROLLER_UNAVAILABLE] = {.name = "maxUnavailable",
                                     .type = SCHEMA_SHARE,
                                     .initial = "25%",
                                     .description =
                                         "Replicas that may be unavailable during a Deployment's "
                                         "rollout. A percentage is rounded down",
                                     .example = "0"},
    [SPEC_CONTROLLER_PARTITION] = {.name = "partition",
                                   .type = SCHEMA_COUNT,
                                   .max = INT32_MAX,
                                   .initial = "0",
                                   .description =
                                       "Lowest ordinal that a StatefulSet's rollout replaces",
                                   .example = "2"},
    [SPEC_CONTROLLER_MIN_READY] = {.name = "minReadySeconds",
                                   .type = SCHEMA_COUNT,
                                   .max = SECONDS_MAX,
                                   .initial = "0",
                                   .description = "Seconds for which a pod must be ready before "
                                                  "its controller counts it as available",
                                   .example = "10"},
    [SPEC_CONTROLLER_BACKOFF_LIMIT] = {.name = "backoffLimit",
                                       .type = SCHEMA_COUNT,
                                       .max = INT32_MAX,
                                       .initial = "6",
                                       .description = "Retries after which a Job fails",
                                       .example = "0"},
    [SPEC_CONTROLLER_PARALLELISM] = {.name = "parallelism",
                                     .type = SCHEMA_COUNT,
                                     .min = 1,
                                     .max = INT32_MAX,
                                     .initial = "1",
                                     .description = "Pods that a Job runs at a time. The group's "
                                                    "'nodes' is the number of completions",
                                     .example = "2"},
    [SPEC_CONTROLLER_TOLERATION] = {.name = "tolerationSeconds",
                                    .type = SCHEMA_TEXT,
                                    .initial = "300",
                                    .description = "Seconds for which a pod stays on a machine "
                                                   "that is unreachable, or 'forever'",
                                    .example = "30"},
    [SPEC_CONTROLLER_NODE_NAME] =
        {.name = "nodeName",
         .type = SCHEMA_TEXT,
         .description = "Machine to which the pods are pinned. A lost pod is not replaced, and an "
                        "availability estimate lets all its pods fail together",
         .example = "worker-1"},
};
static_assert(ARRAY_COUNT(controller_keys) == SPEC_CONTROLLER_KEY_COUNT, "a row for each key");

const struct schema_object build_controller_object = {.name = "controller",
                                                      .keys = controller_keys,
                                                      .key_count = ARRAY_COUNT(controller_keys),
                                                      .has_options = true};

static bool read_number(const char *text, int64_t *number)
{
    uint64_t value = 0;
    const bool is_valid = units_u64(text, &value, NULL) && value <= INT32_MAX;
    *number = is_valid ? (int64_t)value : 0;
    return is_valid;
}

/* Reads a number of pods, or a whole percentage of at most `percent_max`. */
static bool read_amount(const char *text, int64_t percent_max, int64_t *amount)
{
    int64_t millionths = 0;
    if (strchr(text, '%') == NULL) {
        return read_number(text, amount);
    }
    const bool is_valid = units_ratio(text, &millionths, NULL) && millionths >= 0 &&
                          millionths % 10000 == 0 && millionths / 10000 <= percent_max;
    *amount = spec_pod_percentage(is_valid ? millionths / 10000 : 0);
    return is_valid;
}

const char *build_controller_entry(const struct schema_key *key, struct spec_entry *entry,
                                   struct arena *arena)
{
    if (entry->kind == SPEC_CONTROLLER_NAME) {
        const size_t length = strspn(entry->text, "abcdefghijklmnopqrstuvwxyz0123456789-.");
        return length > 0 && length <= NAME_LENGTH_MAX && entry->text[length] == '\0'
                   ? NULL
                   : "write 1 to 63 lowercase letters, digits, hyphens and dots";
    }
    if (entry->kind == SPEC_CONTROLLER_NODE_NAME) {
        return entry->text[0] != '\0' ? NULL : "write the name of a machine";
    }
    if (entry->kind == SPEC_CONTROLLER_TOLERATION) {
        entry->number = INT64_MAX;
        return text_is_same_word(entry->text, "forever") || read_number(entry->text, &entry->number)
                   ? NULL
                   : "write a number of seconds, or 'forever'";
    }
    if (key->type == SCHEMA_SHARE) {
        return read_amount(entry->text, entry->kind == SPEC_CONTROLLER_SURGE ? 10000 : 100,
                           &entry->number)
                   ? NULL
                   : "write a number of pods, or a whole percentage such as 25%";
    }
    if (schema_read(key, entry->text, &entry->number, NULL)) {
        return NULL;
    }
    return key->type == SCHEMA_CHOICE
               ? arena_printf(arena, "write one of %s", key->choices)
               : arena_printf(arena, "write an integer of at least %d", (int)key->min);
}

/* A rollout can have a terminating pod for each new one. Two more nodes leave room for pods that
 * other faults delete or strand meanwhile. */
uint32_t build_spare_count(struct view view)
{
    const struct yaml_node *kind =
        yaml_find(yaml_find(view_node(view, "options"), "controller"), "kind");
    if (kind != NULL && kind->kind == YAML_SEQUENCE) {
        kind = kind->count > 0 ? kind->items[0] : NULL;
    }
    const bool is_deployment =
        kind != NULL && kind->kind == YAML_SCALAR && text_is_same_word(kind->text, "Deployment");
    return (uint32_t)view_number(view, "spares",
                                 is_deployment ? view_number(view, "nodes", 1) + 2 : 0);
}

/* --------------------------------------------------------------------------------------- groups */

/* Why a controller cannot have this entry, or NULL. */
static const char *refuse_entry(const struct spec_controller *controller,
                                const struct spec_entry *entry)
{
    const bool is_set = controller->kind == SPEC_STATEFUL_SET;
    const bool is_deployment = controller->kind == SPEC_DEPLOYMENT;
    const bool is_rolling = controller->strategy == SPEC_STRATEGY_ROLLING;
    switch ((enum spec_controller_key)entry->kind) {
    case SPEC_CONTROLLER_POLICY:
        return is_set ? NULL : "a StatefulSet";
    case SPEC_CONTROLLER_STRATEGY:
        return controller->strategy == SPEC_STRATEGY_ON_DELETE && !is_set         ? "a StatefulSet"
               : controller->strategy == SPEC_STRATEGY_RECREATE && !is_deployment ? "a Deployment"
               : is_set || is_deployment ? NULL
                                         : "a StatefulSet or a Deployment";
    case SPEC_CONTROLLER_SURGE:
    case SPEC_CONTROLLER_UNAVAILABLE:
        return is_deployment && is_rolling ? NULL : "a Deployment with the strategy RollingUpdate";
    case SPEC_CONTROLLER_PARTITION:
        return is_set && is_rolling ? NULL : "a StatefulSet with the strategy RollingUpdate";
    case SPEC_CONTROLLER_MIN_READY:
        return is_set || is_deployment ? NULL : "a StatefulSet or a Deployment";
    case SPEC_CONTROLLER_BACKOFF_LIMIT:
    case SPEC_CONTROLLER_PARALLELISM:
        return controller->kind == SPEC_JOB ? NULL : "a Job";
    case SPEC_CONTROLLER_KIND:
    case SPEC_CONTROLLER_NAME:
    case SPEC_CONTROLLER_TOLERATION:
    case SPEC_CONTROLLER_NODE_NAME:
    case SPEC_CONTROLLER_KEY_COUNT:
        break;
    }
    return NULL;
}

static const char *refuse_controller(const struct spec_group *group)
{
    const struct spec_program *program = spec_program_of(group);
    const struct spec_controller controller = spec_controller_of(group);
    uint32_t zeros = 0;
    for (uint32_t i = 0; i < program->controller.count; i++) {
        const struct spec_entry *entry = &program->controller.items[i];
        zeros += controller_keys[entry->kind].type == SCHEMA_SHARE &&
                 spec_pod_count(entry->number, 1, true) == 0;
    }
    if (zeros == 2) {
        return "'maxSurge' and 'maxUnavailable' are both 0, so no rollout could begin; raise one";
    }
    if (spec_can_roll_out(&controller) && program->restart_policy != SPEC_RESTART_ALWAYS) {
        return "a StatefulSet or a Deployment needs 'restartPolicy: Always'; for other pods, write "
               "'kind: Job' or 'kind: Pod'";
    }
    if (controller.kind == SPEC_JOB && !spec_is_job(program)) {
        return "a Job needs the option 'oneShot: true' or 'oneShot: setup'";
    }
    return controller.kind != SPEC_DEPLOYMENT && group->spare_count > 0
               ? "only a Deployment uses spare nodes; remove 'spares'"
               : NULL;
}

static void check_group(struct build *build, struct view view, const struct spec_group *group)
{
    const struct spec_program *program = spec_program_of(group);
    const struct view options = view_of(build_program_object(), view_node(view, "options"));
    const struct spec_controller controller = spec_controller_of(group);
    const char *wrong = spec_is_pod(group) ? refuse_controller(group)
                        : program->controller.count > 0
                            ? "this option belongs to the main group of pods, whose option 'pod' "
                              "names itself"
                            : NULL;
    if (wrong != NULL) {
        build_complain(build, options, "controller", MISTAKE_INVALID_OPTION, "controller: %s",
                       wrong);
    }
    for (uint32_t i = 0; wrong == NULL && i < program->controller.count; i++) {
        const struct spec_entry *entry = &program->controller.items[i];
        const char *needed = refuse_entry(&controller, entry);
        if (needed != NULL) {
            build_complain(build, options, "controller", MISTAKE_INVALID_OPTION,
                           "controller: '%s: %s' applies only to %s; remove it", entry->name,
                           entry->text, needed);
        }
    }
    if (spec_is_container(group) && !spec_is_pod(group) && program->labels.count > 0) {
        build_complain(build, options, "labels", MISTAKE_INVALID_OPTION,
                       "labels: this option applies to the whole pod; move it to the main group");
    }
}

/* -------------------------------------------------------------------------------------- budgets */

static const struct schema_key budget_keys[] = {
    {.name = "name",
     .type = SCHEMA_TEXT,
     .is_required = true,
     .description = "Name of the budget, for reports",
     .example = "db"},
    {.name = "selector",
     .form = SCHEMA_OBJECT,
     .object = &selector_object,
     .initial = "{}",
     .description = "Pods that the budget protects. Default: all pods",
     .example = "{labels: {app: db}}"},
    {.name = "minAvailable",
     .type = SCHEMA_SHARE,
     .description = "Pods that must still be ready after an eviction. A percentage is rounded up",
     .example = "2"},
    {.name = "maxUnavailable",
     .type = SCHEMA_SHARE,
     .description = "Replicas that may be unready after an eviction. A percentage is rounded up",
     .example = "1"},
    {.name = "unhealthyPodEvictionPolicy",
     .type = SCHEMA_CHOICE,
     .choices = "IfHealthyBudget|AlwaysAllow",
     .initial = "IfHealthyBudget",
     .description = "Whether an unready pod may be evicted while too few pods are ready",
     .example = "AlwaysAllow"},
};
const struct schema_object build_budget_object = OBJECT("disruptionBudget", budget_keys);

/* The main containers of pods. */
static struct node_set pod_nodes(const struct run_spec *spec, bool needs_rollouts)
{
    struct node_set nodes = {{0}};
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        const struct spec_controller controller = spec_controller_of(at.part);
        const struct node_set own = node_set_range(at.part->first, at.part->count);
        if (spec_is_pod(at.part) && (!needs_rollouts || spec_can_roll_out(&controller))) {
            node_set_join(&nodes, &own);
        }
    }
    return nodes;
}

static void read_budget(struct build *build, struct view view,
                        struct spec_disruption_budget *budget)
{
    const struct view selector = view_at(view, "selector");
    const struct node_set pods = pod_nodes(build->spec, false);
    const char *key = view_has(view, "minAvailable") ? "minAvailable" : "maxUnavailable";
    struct spec_selector selected;
    build_selector(build, selector, &selected);
    *budget = (struct spec_disruption_budget){
        .name = view_text(view, "name"),
        .nodes = selected.nodes,
        .is_minimum = view_has(view, "minAvailable"),
        .always_evicts_unready = view_number(view, "unhealthyPodEvictionPolicy", 0) == 1};
    node_set_keep(&budget->nodes, &pods);
    if (view_has(view, "minAvailable") == view_has(view, "maxUnavailable")) {
        build_complain(build, view, NULL,
                       budget->is_minimum ? MISTAKE_CONFLICTING_KEYS : MISTAKE_MISSING_KEY,
                       "a disruption budget needs either 'minAvailable' or 'maxUnavailable'");
    } else if (!read_amount(view_text(view, key), 100, &budget->amount)) {
        build_complain(build, view, key, MISTAKE_INVALID_VALUE,
                       "%s: write a number of pods, or a whole percentage up to 100%%", key);
    }
    if (view_has(selector, "role") || build_is_relative(selector)) {
        build_complain(build, view, "selector", MISTAKE_INAPPLICABLE_KEY,
                       "a disruption budget protects fixed pods: remove 'role', 'as' and 'except'");
    } else if (node_set_is_empty(&budget->nodes) && !node_set_is_empty(&selected.nodes)) {
        build_complain(build, view, "selector", MISTAKE_EMPTY_SELECTION,
                       "the disruption budget '%s' matches no pod: select a group whose option "
                       "'pod' names itself",
                       budget->name);
    }
}

void build_controllers(struct build *build)
{
    struct run_spec *spec = build->spec;
    const struct view system = view_at(build->root, "system");
    if (build->diag->count > 0) {
        return;
    }
    for (uint32_t i = 0; i < build->entry_count; i++) {
        const struct spec_group *group = &spec->groups[build->entries[i].first];
        for (uint32_t part = 0; part < spec_part_count(group); part++) {
            if (spec_runs_programs(group)) {
                check_group(build, build_part_view(build, i, part), spec_part(group, part));
            }
        }
    }
    spec->budget_count = view_count(system, "disruptionBudgets");
    struct spec_disruption_budget *budgets =
        arena_alloc_array(build->arena, spec->budget_count + 1, sizeof(*budgets));
    for (uint32_t i = 0; i < spec->budget_count; i++) {
        read_budget(build, view_item(system, "disruptionBudgets", i), &budgets[i]);
    }
    spec->budgets = budgets;
}

/* --------------------------------------------------------------------------------------- faults */

static bool has_upgrade(const struct run_spec *spec, const struct spec_group *pod)
{
    struct spec_parts at = {.spec = spec};
    while (spec_next_container(&at, pod) && !spec_has_upgrade(at.part)) {
    }
    return at.part != NULL;
}

static void check_rollout(struct build *build, struct view view, const struct spec_fault *fault)
{
    if (fault->mode == SPEC_MODE_ROLLING || fault->mode == SPEC_MODE_EACH) {
        build_complain(build, view, "mode", MISTAKE_INAPPLICABLE_KEY,
                       "the controller decides the order of a rollout: remove 'mode'");
    }
    for (struct spec_parts at = {.spec = build->spec}; spec_next_part(&at);) {
        if (fault->rollout_version != SPEC_ROLLOUT_CURRENT &&
            build_is_selected(&fault->selector, at.part) && !has_upgrade(build->spec, at.part)) {
            build_complain(build, view, "to", MISTAKE_MISSING_PREREQUISITE,
                           "the pods of '%s' have no second version: give a container the option "
                           "'upgrade' or 'upgradeImage', or select other pods with 'selector'",
                           at.part->name);
        }
    }
}

/* Leaves only the main containers of pods in the selector. */
static void select_pods(struct build *build, struct view view, struct spec_fault *fault)
{
    const bool is_rollout = fault->action == SPEC_ACTION_ROLLOUT;
    const struct node_set pods = pod_nodes(build->spec, is_rollout);
    const struct node_set selected = fault->selector.nodes;
    fault->selector.nodes = (struct node_set){{0}};
    for (sq_node i = 0; i < build->spec->node_count; i++) {
        const sq_node main_node = spec_main_node(build->spec, i);
        if (node_set_has(&selected, i) && main_node < NODE_SET_MAX &&
            node_set_has(&pods, main_node)) {
            node_set_add(&fault->selector.nodes, main_node);
        }
    }
    if (node_set_is_empty(&fault->selector.nodes) && build->diag->count == 0) {
        build_complain(build, view, "action", MISTAKE_MISSING_PREREQUISITE,
                       "'action: %s' needs %s, but the fault selects none: use "
                       "'system.kubernetes' or the option 'pod', or write 'action: %s'",
                       view_text(view, "action"),
                       is_rollout ? "the pods of a StatefulSet or a Deployment" : "pods",
                       fault->action == SPEC_ACTION_NODE_LOSS ? "power-loss" : "restart");
    }
}

void build_pod_fault(struct build *build, struct view view, struct spec_fault *fault)
{
    if (fault_traits[fault->action].needs == FAULT_NEEDS_PODS) {
        select_pods(build, view, fault);
    }
    if (fault->action == SPEC_ACTION_DELETE && !view_has(view, "gracePeriod")) {
        fault->grace_ns = SPEC_GRACE_OF_NODE;
    }
    if (fault->action == SPEC_ACTION_ROLLOUT) {
        check_rollout(build, view, fault);
    }
    const bool is_change = spec_changes_members(fault->action);
    for (struct spec_parts at = {.spec = build->spec}; spec_next_part(&at);) {
        if ((is_change || fault->has_new_address) && spec_is_container(at.part) &&
            build_is_selected(&fault->selector, at.part)) {
            const char *key = is_change ? "action" : "newAddress";
            build_complain(build, view, key, MISTAKE_UNSUPPORTED_BY_MODEL,
                           "'%s: %s' does not apply to the pods of '%s', which their controller "
                           "replaces: write 'action: delete', or select other nodes",
                           key, view_text(view, key), at.part->name);
            return;
        }
    }
}
