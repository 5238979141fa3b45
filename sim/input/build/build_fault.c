/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Faults. A table says which actions a kind has and which keys an action needs or may have; what
 * belongs to another action is an error, because a fault that silently does less than its text says
 * would make a scenario pass for the wrong reason.
 *
 * When: `at` once; `when` something happens; `every` again and again, inside `between` if there is
 * one; `between` alone lasts the whole span. */
#include "sim/input/build/build.h"

#include "sim/base/units.h"
#include "sim/input/build/build_controller.h"
#include "sim/input/build/build_dns.h"
#include "sim/input/language.h"
#include "sim/input/mix.h"
#include "sim/spec/cluster.h"
#include "sim/spec/model.h"
#include "sim/spec/lifecycle.h"

#include <inttypes.h>
#include <string.h>

struct action_row {
    enum spec_fault_kind kind;
    enum spec_fault_action action;
    const char *name;
    const char *needed; /* keys, each between blanks */
    const char *allowed;
};

struct kind_row {
    const char *name;
    bool is_usual; /* its first action is meant where none is written */
};

static const struct action_row action_rows[] = {
#define FAULT(action, kind, word, needed, allowed, strike, revert)                                 \
    {SPEC_##kind, SPEC_ACTION_##action, (word), (needed), (allowed)},
#include "sim/spec/fault.def"
};

static const struct kind_row kind_rows[] = {
#define FAULT_KIND(kind, name, actions, is_usual) [SPEC_##kind] = {(name), (is_usual)},
#include "sim/spec/fault.def"
};

/* "a, b or c": the actions of a kind. */
static const char *list_actions(struct build *build, enum spec_fault_kind kind)
{
    const char *names[ARRAY_COUNT(action_rows)];
    uint32_t count = 0;
    for (uint32_t index = 0; index < ARRAY_COUNT(action_rows); index++) {
        if (action_rows[index].kind == kind) {
            names[count++] = action_rows[index].name;
        }
    }
    const char *list = names[0];
    for (uint32_t index = 1; index < count; index++) {
        list = arena_printf(build->arena, "%s%s%s", list, index + 1 == count ? " or " : ", ",
                            names[index]);
    }
    return list;
}

/* The row of a fault's kind and action; NULL after a complaint. */
static const struct action_row *find_action(struct build *build, struct view view)
{
    if (!view_has(view, "kind")) {
        return NULL;
    }
    enum spec_fault_kind kind = (enum spec_fault_kind)view_number(view, "kind", 0);
    ASSERT((size_t)kind < ARRAY_COUNT(kind_rows));
    const char *action = view_text(view, "action");
    for (uint32_t index = 0; index < ARRAY_COUNT(action_rows); index++) {
        const struct action_row *row = &action_rows[index];
        bool is_meant = action == NULL ? kind_rows[kind].is_usual : strcmp(action, row->name) == 0;
        if (row->kind == kind && is_meant) {
            return row;
        }
    }
    if (action == NULL) {
        build_complain(build, view, NULL, MISTAKE_MISSING_KEY, "'action' is missing: %s has %s",
                       kind_rows[kind].name, list_actions(build, kind));
    } else {
        build_complain(build, view, "action", MISTAKE_UNKNOWN_VALUE,
                       "%s has no action '%s': write %s", kind_rows[kind].name, action,
                       list_actions(build, kind));
    }
    return NULL;
}

static bool has_word(const char *list, const char *word)
{
    char spaced[32];
    snprintf(spaced, sizeof(spaced), " %s ", word);
    return strstr(list, spaced) != NULL;
}

/* Does the key belong to some action? */
static bool is_of_action(const char *key)
{
    bool is_of_action = false;
    for (uint32_t index = 0; index < ARRAY_COUNT(action_rows) && !is_of_action; index++) {
        is_of_action = has_word(action_rows[index].allowed, key);
    }
    return is_of_action;
}

static void check_action_keys(struct build *build, struct view view, const struct action_row *row)
{
    for (uint32_t index = 0; index < view.object->key_count; index++) {
        const char *key = view.object->keys[index].name;
        bool is_there = view_has(view, key);
        if (is_there && is_of_action(key) && !has_word(row->allowed, key)) {
            build_complain(build, view, key, MISTAKE_INAPPLICABLE_KEY,
                           "'%s' is not valid for the action '%s'", key, row->name);
        }
        if (!is_there && has_word(row->needed, key)) {
            build_complain(build, view, NULL, MISTAKE_MISSING_KEY, "the action '%s' needs '%s'",
                           row->name, key);
        }
    }
    if (row->action == SPEC_ACTION_CLOCK && !view_has(view, "timeOffset") &&
        !view_has(view, "drift")) {
        build_complain(build, view, NULL, MISTAKE_MISSING_KEY,
                       "the action 'clock' needs 'timeOffset' or 'drift'");
    }
    if (view_number(view, "sites", 1) == 0 || view_number(view, "calls", 1) == 0) {
        build_complain(build, view, NULL, MISTAKE_TOO_SMALL,
                       "'sites' and 'calls' must be above 0%%");
    }
}

/* `key` holds the mode's number: "value", or "count" where that means something else. */
static void read_mode(struct build *build, struct view view, const char *key,
                      struct spec_fault *fault)
{
    fault->mode = (enum spec_mode)view_number(view, "mode", SPEC_MODE_ONE);
    const char *value = view_text(view, key);
    bool is_number = fault->mode == SPEC_MODE_FIXED;
    bool is_percent =
        fault->mode == SPEC_MODE_FIXED_PERCENT || fault->mode == SPEC_MODE_RANDOM_MAX_PERCENT;
    const char *mode = view_text(view, "mode");
    if (!is_number && !is_percent) {
        if (value != NULL) {
            build_complain(build, view, key, MISTAKE_INAPPLICABLE_KEY, "the mode '%s' takes no %s",
                           mode, key);
        }
        return;
    }
    const char *example = is_number ? "2" : "20%";
    if (value == NULL) {
        build_complain(build, view, "mode", MISTAKE_MISSING_KEY,
                       "the mode '%s' needs a %s: write '%s: %s'", mode, key, key, example);
        return;
    }
    uint64_t number = 0;
    int64_t millionths = 0;
    if (is_number && units_u64(value, &number, NULL) && number >= 1 && number <= NODE_SET_MAX) {
        fault->mode_value = (uint32_t)number;
    } else if (is_percent && units_u64(value, &number, NULL) && number >= 1 && number <= 100) {
        fault->mode_value = (uint32_t)number; /* as Chaos Mesh writes it */
    } else if (is_percent && units_ratio(value, &millionths, NULL) && millionths % 10000 == 0 &&
               millionths >= 10000 && millionths <= 1000000) {
        fault->mode_value = (uint32_t)(millionths / 10000);
    } else {
        build_complain(
            build, view, key, MISTAKE_INVALID_VALUE, "the mode '%s' needs %s, such as %s", mode,
            is_number ? "a number of nodes" : "an integer percentage from 1% to 100%", example);
    }
}

/* Nodes at a time: a number, or a percentage. */
static void read_batch(struct build *build, struct view view, struct spec_fault *fault)
{
    const char *text = view_text(view, "batch");
    uint64_t number = 0;
    int64_t millionths = 0;
    fault->batch = 1;
    if (text == NULL) {
        return;
    }
    if (units_u64(text, &number, NULL) && number >= 1 && number <= NODE_SET_MAX) {
        fault->batch = (uint32_t)number;
    } else if (units_ratio(text, &millionths, NULL) && millionths % 10000 == 0 &&
               millionths >= 10000 && millionths <= 1000000) {
        fault->batch = (uint32_t)(millionths / 10000);
        fault->is_batch_percent = true;
    } else {
        build_complain(build, view, "batch", MISTAKE_INVALID_VALUE,
                       "a batch must be 1 to %d nodes, or an integer percentage from 1%% to 100%%",
                       NODE_SET_MAX);
    }
}

/* Does it last as long as 'between' says? */
static bool is_span(struct view view)
{
    return view_has(view, "between") && !view_has(view, "every") && !view_has(view, "when") &&
           !view_has(view, "crashAt");
}

static void read_rolling(struct build *build, struct view view, struct spec_fault *fault)
{
    static const char *const keys[] = {"interval", "batch"};
    bool is_rolling = fault->mode == SPEC_MODE_ROLLING;
    for (uint32_t index = 0; index < ARRAY_COUNT(keys) && !is_rolling; index++) {
        if (view_has(view, keys[index])) {
            build_complain(build, view, keys[index], MISTAKE_MISSING_PREREQUISITE,
                           "'%s' requires 'mode: rolling'", keys[index]);
        }
    }
    if (!is_rolling) {
        return;
    }
    read_batch(build, view, fault);
    fault->interval_ns = view_number(view, "interval", 0);
    if (fault->kind != SPEC_NODE_CHAOS && fault->kind != SPEC_APP_CHAOS) {
        build_complain(build, view, "mode", MISTAKE_INAPPLICABLE_KEY,
                       "the mode 'rolling' applies only to NodeChaos and AppChaos");
    } else if (!view_has(view, "interval")) {
        build_complain(build, view, "mode", MISTAKE_MISSING_KEY,
                       "the mode 'rolling' needs the time between batches: write 'interval: 5s'");
    } else if (fault->has_no_end) {
        build_complain(build, view, "duration", MISTAKE_ENDLESS_FAULT,
                       "the first batch would never end: write a finite 'duration'");
    } else if (is_span(view)) {
        build_complain(build, view, "between", MISTAKE_INAPPLICABLE_KEY,
                       "the mode 'rolling' cannot fill a time range: write 'at' or 'every', and a "
                       "'duration' for each batch");
    }
}

/* from_ns and until_ns; false after a complaint. */
static bool read_between(struct build *build, struct view view, struct spec_fault *fault)
{
    fault->until_ns = build->spec->limit_ns;
    if (!view_has(view, "between")) {
        return true;
    }
    if (view_count(view, "between") != 2) {
        build_complain(build, view, "between", MISTAKE_WRONG_LENGTH,
                       "'between' needs a start and an end: write 'between: [40s, 60s]'");
        return false;
    }
    fault->from_ns = view_item_number(view, "between", 0);
    fault->until_ns = view_item_number(view, "between", 1);
    if (fault->from_ns >= fault->until_ns) {
        build_complain(build, view, "between", MISTAKE_REVERSED_RANGE,
                       "the end must be after the start");
        return false;
    }
    if (fault->from_ns >= build->spec->limit_ns) {
        build_complain(build, view, "between", MISTAKE_PAST_END,
                       "the fault starts after the end of the run");
        return false;
    }
    return true;
}

/* Once, at a time, or for the whole span between two. */
static void read_once(struct build *build, struct view view, struct spec_fault *fault)
{
    bool has_duration = view_has(view, "duration");
    fault->has_at = true;
    if (view_has(view, "at")) {
        fault->at_ns = view_number(view, "at", 0);
        if (view_has(view, "between")) {
            build_complain(build, view, "between", MISTAKE_CONFLICTING_KEYS,
                           "'between' can be combined with 'every', but not with 'at'");
        }
        if (fault->at_ns >= build->spec->limit_ns) {
            build_complain(build, view, "at", MISTAKE_PAST_END,
                           "the fault is injected after the end of the run");
        }
    } else if (view_has(view, "between")) {
        fault->at_ns = fault->from_ns;
        fault->duration =
            (struct dist){.kind = DIST_CONSTANT, .a = fault->until_ns - fault->from_ns};
        if (has_duration) {
            build_complain(build, view, "duration", MISTAKE_CONFLICTING_KEYS,
                           "'between' without 'every' lasts for the whole range: remove "
                           "'duration', or write 'at'");
        }
    } else {
        build_complain(build, view, NULL, MISTAKE_MISSING_KEY,
                       "the fault has no schedule: write 'at: 30s', 'every: {mean: 30s}', "
                       "'between: [40s, 60s]' or 'when: {event: leader}'");
    }
}

/* Again and again, the first time when one pause is over. */
static void read_repeatedly(struct build *build, struct view view, struct spec_fault *fault)
{
    const int64_t limit_ns = build->spec->limit_ns;
    const int64_t until_ns = fault->until_ns < limit_ns ? fault->until_ns : limit_ns;
    bool has_law = build_law(build, view, "every", 0, &fault->every);
    fault->is_every_start = view_number(view, "everyFrom", fault->every.kind != DIST_CONSTANT) == 0;
    if (view_has(view, "at")) {
        build_complain(build, view, "at", MISTAKE_CONFLICTING_KEYS,
                       "write 'at' or 'every', not both");
    }
    if (!has_law || fault->every.kind != DIST_CONSTANT) {
        return;
    }
    if (fault->every.a == 0) {
        build_complain(build, view, "every", MISTAKE_TOO_SMALL,
                       "the interval between injections must be longer than 0");
    } else if (fault->every.a >= until_ns - fault->from_ns) {
        build_report(
            build, view, "every", diag_demand, MISTAKE_PAST_END,
            "the fault is never injected: its time range ends before the first interval does");
    }
}

/* Once, when something happens. */
static void read_event(struct build *build, struct view view, struct spec_fault *fault)
{
    static const char *const others[] = {"at", "every"};
    for (uint32_t i = 0; i < ARRAY_COUNT(others); i++) {
        if (view_has(view, others[i])) {
            build_complain(build, view, others[i], MISTAKE_CONFLICTING_KEYS,
                           "write '%s' or 'when', not both", others[i]);
        }
    }
    build_event(build, view, &fault->when);
}

static void read_when(struct build *build, struct view view, const struct action_row *row,
                      struct spec_fault *fault)
{
    const struct yaml_node *duration = view_node(view, "duration");
    fault->has_no_end = duration != NULL && duration->kind == YAML_SCALAR &&
                        view_number(view, "duration", 0) == SCHEMA_WORD;
    if (!fault->has_no_end) {
        build_law(build, view, "duration", 0, &fault->duration);
    }
    const bool is_drain = row != NULL && row->action == SPEC_ACTION_DRAIN;
    bool is_instant = row != NULL && fault_traits[row->action].duration == FAULT_DURATION_NONE;
    bool may_last = row == NULL || fault_traits[row->action].duration == FAULT_DURATION_NEEDED;
    if (is_instant && (duration != NULL || is_span(view))) {
        build_complain(build, view, duration != NULL ? "duration" : "between",
                       MISTAKE_INAPPLICABLE_KEY, "the action '%s' has no duration: %s", row->name,
                       spec_is_restart(row->action) ? "use 'kill' with a duration"
                                                    : "write 'every' to repeat it");
    } else if (is_drain && is_span(view)) {
        build_complain(build, view, "between", MISTAKE_INAPPLICABLE_KEY,
                       "a drain cannot fill a time range: write 'at' or 'every'");
    } else if (may_last && duration == NULL && !is_span(view)) {
        build_complain(
            build, view, NULL, MISTAKE_MISSING_KEY,
            "the fault has no duration: write for example 'duration: 10s', or 'duration: forever'");
    }
    if (!read_between(build, view, fault)) {
        return;
    }
    if (view_has(view, "crashAt")) {
        build_crash(build, view, fault);
    } else if (view_has(view, "when")) {
        read_event(build, view, fault);
    } else if (view_has(view, "every")) {
        read_repeatedly(build, view, fault);
    } else {
        read_once(build, view, fault);
    }
    if (view_has(view, "everyFrom") && !view_has(view, "every")) {
        build_complain(build, view, "everyFrom", MISTAKE_MISSING_PREREQUISITE,
                       "'everyFrom' requires 'every'");
    }
}

/* Is there a link between two nodes, or to a client, that the fault could strike? */
static void check_links(struct build *build, struct view view, const struct node_set *all,
                        const struct spec_fault *fault)
{
    const struct run_spec *spec = build->spec;
    struct node_set here = fault->selector.nodes;
    struct node_set there = fault->has_target ? fault->target.nodes : *all;
    node_set_keep(&here, all);
    node_set_keep(&there, all);
    const bool is_one = node_set_equals(&here, &there) && node_set_count(&here) == 1;
    if (!is_one || (fault->targets_clients && spec->load_count > 0) ||
        build_meets_clients(spec, fault)) {
        return;
    }
    if (spec->node_count == 1) {
        build_report(build, view, NULL, diag_demand, MISTAKE_EMPTY_SELECTION,
                     "a single node has no links to other nodes: write 'clients: true' to affect "
                     "its links to clients");
    } else {
        build_report(build, view, "target", diag_demand, MISTAKE_EMPTY_SELECTION,
                     "%s has no link to itself", build->node_names[node_set_first(&here)]);
    }
}

/* All selected nodes have a place in the shape. */
static void read_shape(struct build *build, struct view view, const struct node_set *all,
                       struct spec_fault *fault)
{
    static const uint32_t least[] = {
        [SPEC_SHAPE_HALVES] = 2, [SPEC_SHAPE_BRIDGE] = 3, [SPEC_SHAPE_RING] = 4};
    if (fault->has_target) {
        build_complain(
            build, view, "target", MISTAKE_CONFLICTING_KEYS,
            "'shape' and 'target' cannot be combined: the shape partitions the selected nodes");
    }
    if (fault->mode != SPEC_MODE_ONE && fault->mode != SPEC_MODE_ALL) {
        build_complain(build, view, "mode", MISTAKE_CONFLICTING_KEYS,
                       "a shape includes all selected nodes: remove 'mode'");
    }
    struct node_set selected = fault->selector.nodes;
    node_set_keep(&selected, all);
    if (node_set_count(&selected) < least[fault->shape]) {
        build_report(build, view, "shape", diag_demand, MISTAKE_EMPTY_SELECTION,
                     "this shape needs at least %u nodes", least[fault->shape]);
    }
    fault->mode = SPEC_MODE_ALL;
}

static void check_sides(struct build *build, struct view view, struct spec_fault *fault)
{
    const struct node_set all = node_set_range(0, build->spec->node_count);
    fault->shape = (enum spec_shape)(1 + view_number(view, "shape", -1));
    if (fault->shape != SPEC_SHAPE_NONE) {
        read_shape(build, view, &all, fault);
        return;
    }
    build_turn_round(&all, fault);
    check_links(build, view, &all, fault);
    bool is_everybody = fault->mode == SPEC_MODE_ALL &&
                        node_set_is_within(&all, &fault->selector.nodes) &&
                        fault->selector.role == SQ_ROLE_NONE;
    if (fault->action == SPEC_ACTION_PARTITION && is_everybody && !fault->has_target &&
        !fault->targets_clients && !build_meets_clients(build->spec, fault)) {
        build_report(build, view, "mode", diag_demand, MISTAKE_EMPTY_SELECTION,
                     "a partition of all nodes isolates none of them: select fewer nodes, or write "
                     "a 'target'");
    }
}

static void read_network(struct build *build, struct view view, struct spec_fault *fault)
{
    fault->has_target = view_has(view, "target");
    if (fault->has_target) {
        build_victims(build, view, view_at(view, "target"), &fault->target);
    }
    fault->targets_clients = view_number(view, "clients", 0) == 1;
    if (fault->action == SPEC_ACTION_CLOG && fault->has_no_end) {
        build_complain(
            build, view, "duration", MISTAKE_ENDLESS_FAULT,
            "a clog that never ends is a partition: write a duration, or 'action: partition'");
    }
    const bool is_both = fault_traits[fault->action].scope == FAULT_SCOPE_BOTH_WAYS;
    const enum spec_direction usual = is_both ? SPEC_DIRECTION_BOTH : SPEC_DIRECTION_TO;
    fault->direction = (enum spec_direction)view_number(view, "direction", usual);
    fault->bandwidth = view_number(view_at(view, "bandwidth"), "rate", 0);
    build_packets(build, view, fault);
    build_ports(build, view, fault);
    check_sides(build, view, fault);
}

/* By action; 0: the key `methods` decides. */
static const uint32_t fixed_methods[ARRAY_COUNT(action_rows)] = {
#define FAULT_METHODS(action, methods) [SPEC_ACTION_##action] = (methods),
#include "sim/spec/fault.def"
};

static void read_disk(struct build *build, struct view view, struct spec_fault *fault)
{
    (void)build;
    static const uint32_t methods[] = {SPEC_IO_READ, SPEC_IO_WRITE, SPEC_IO_SYNC, SPEC_IO_OPEN,
                                       SPEC_IO_DIRECTORY};
    fault->error = view_number(view, "errno", 0) == 0 ? SQ_E_IO : SQ_E_NOSPC;
    fault->methods = SPEC_IO_READ | SPEC_IO_WRITE | SPEC_IO_SYNC;
    if (fixed_methods[fault->action] != 0) {
        fault->methods = fixed_methods[fault->action];
    } else if (view_has(view, "methods")) {
        fault->methods = 0;
        for (uint32_t index = 0; index < view_count(view, "methods"); index++) {
            int64_t method = view_item_number(view, "methods", index);
            ASSERT(method < (int64_t)ARRAY_COUNT(methods));
            fault->methods |= methods[method];
        }
    }
    if (view_has(view, "path")) {
        fault->path = view_text(view, "path");
    }
}

/* Does the model take signals, and this one? */
static void check_listener(struct build *build, struct view view, const struct spec_group *group,
                           const char *signal)
{
    const struct sq_model *model = group->model;
    if (model->signal == NULL) {
        build_complain(build, view, "signal", MISTAKE_UNSUPPORTED_BY_MODEL,
                       "the model '%s' accepts no signals%s", group->model_name,
                       build->spec->group_count > 1 ? ": select a group that does" : "");
        return;
    }
    if (signal == NULL || spec_takes_signal(model, group->options, signal)) {
        return;
    }
    if (spec_has_command(group, signal)) {
        if (view_has(view, "value") || view_has(view, "endValue")) {
            build_complain(build, view, view_has(view, "value") ? "value" : "endValue",
                           MISTAKE_INAPPLICABLE_KEY, "the command '%s' takes no value", signal);
        }
        return;
    }
    const struct sq_signal *idle = spec_signal(model, signal);
    if (idle != NULL) {
        build_report(build, view, "signal", diag_demand, MISTAKE_INEFFECTIVE_FAULT,
                     "the signal '%s' does not affect the model '%s' without '%s: %s'", signal,
                     group->model_name, idle->option, idle->choice);
        return;
    }
    for (struct spec_parts at = {.spec = build->spec}; spec_next_part(&at);) {
        if (spec_has_command(at.part, signal)) {
            build_report(build, view, "signal", diag_demand, MISTAKE_UNSUPPORTED_BY_MODEL,
                         "the selector includes the group '%s', which has no command '%s': write "
                         "'group: %s' in the selector",
                         group->name, signal, at.part->name);
            return;
        }
    }
    const char *known = "";
    for (uint32_t i = 0; i < model->signal_count; i++) {
        known = arena_printf(build->arena, "%s%s'%s'", known, i == 0 ? "" : ", ",
                             model->signals[i].name);
    }
    const struct spec_entries commands = spec_program_of(group)->commands;
    for (uint32_t i = 0; i < commands.count; i++) {
        known = arena_printf(build->arena, "%s, '%s'", known, commands.items[i].name);
    }
    build_report(build, view, "signal", diag_demand, MISTAKE_UNSUPPORTED_BY_MODEL,
                 "the model '%s' has no signal '%s': it has %s", group->model_name, signal, known);
}

/* What is told, to models that all listen. */
static void read_signal(struct build *build, struct view view, struct spec_fault *fault)
{
    const struct run_spec *spec = build->spec;
    fault->signal = view_text(view, "signal");
    const char *value = view_text(view, "value");
    uint64_t number = 0;
    if (value != NULL && !(units_u64(value, &number, NULL) && number < INT64_MAX)) {
        build_complain(build, view, "value", MISTAKE_INVALID_VALUE,
                       "the value of a signal must be an integer, such as 1000");
    }
    fault->signal_value = (int64_t)number;
    fault->has_end_value = view_has(view, "endValue");
    if (fault->has_end_value && !view_has(view, "duration") && !is_span(view)) {
        build_complain(build, view, "endValue", MISTAKE_MISSING_PREREQUISITE,
                       "'endValue' needs a 'duration': it is sent when the fault ends");
    }
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        const struct spec_group *group = at.part;
        if (build_is_selected(&fault->selector, group) && group->model != NULL) {
            check_listener(build, view, group, fault->signal);
        }
    }
}

/* Checks the faults that apply only to real programs. */
static void read_program_fault(struct build *build, struct view view, struct spec_fault *fault)
{
    const bool is_upgrade = spec_is_restart(fault->action) && fault->action != SPEC_ACTION_RESTART;
    const bool needs_program = fault_traits[fault->action].needs == FAULT_NEEDS_PROGRAMS;
    const char *key = needs_program ? "action" : "gracePeriod";
    if (is_upgrade && !view_has(view, "gracePeriod")) {
        fault->grace_ns = SPEC_GRACE_OF_NODE;
    }
    for (struct spec_parts at = {.spec = build->spec};
         spec_next_part(&at) && view_has(view, key);) {
        const struct spec_group *group = at.part;
        if (!build_is_selected(&fault->selector, group) || group->model == NULL) {
            continue;
        }
        const char *advice =
            build->spec->group_count > 1 ? ", or select another group with 'selector'" : "";
        if (!spec_runs_programs(group)) {
            build_complain(build, view, key, MISTAKE_UNSUPPORTED_BY_MODEL,
                           "'%s: %s' needs real programs, but the model is '%s': write "
                           "'model: process'%s",
                           key, view_text(view, key), group->model_name, advice);
        } else if (is_upgrade && !spec_has_upgrade(group)) {
            build_complain(
                build, view, key, MISTAKE_MISSING_PREREQUISITE,
                "the group '%s' has no second command: write the option 'upgrade: "
                "[PROGRAM, ARGUMENT]'%s%s",
                group->name,
                spec_has_image(spec_program_of(group)) ? " or 'upgradeImage: IMAGE'" : "", advice);
        }
    }
}

static void read_short_io(struct build *build, struct view view, struct spec_fault *fault)
{
    const uint32_t both = SPEC_IO_READ | SPEC_IO_WRITE;
    read_disk(build, view, fault);
    if (view_has(view, "methods") && (fault->methods & ~both) != 0) {
        build_complain(build, view, "methods", MISTAKE_INVALID_VALUE,
                       "the action 'short-io' has only the methods 'read' and 'write'");
    }
    fault->methods &= both;
}

static void check_capacity(struct build *build, struct view view, struct spec_fault *fault)
{
    if (fault->factor > UNITS_RATIO_ONE) {
        build_complain(build, view, "factor", MISTAKE_TOO_LARGE,
                       "the remaining capacity must be at most 100%%");
    }
}

static void (*const readers[])(struct build *build, struct view view, struct spec_fault *fault) = {
#define FAULT_HOOKS(action, reader, meter, noun) [SPEC_ACTION_##action] = (reader),
#include "sim/spec/fault.def"
};

static void read_effect(struct build *build, struct view view, struct spec_fault *fault)
{
    fault->factor = (uint32_t)view_number(view, "factor", UNITS_RATIO_ONE);
    read_program_fault(build, view, fault);
    build_pod_fault(build, view, fault);
    build_membership_fault(build, view, fault);
    if (readers[fault->action] != NULL) {
        readers[fault->action](build, view, fault);
    }
}

/* Do faults have one that say nothing about it? */
static int64_t has_coin(const struct build *build)
{
    return view_number(view_at(build->root, "swarm"), "coin", 0);
}

void build_fault(struct build *build, struct view view, struct spec_fault *fault)
{
    const struct action_row *row = find_action(build, view);
    *fault = (struct spec_fault){
        .name = view_text(view, "name"),
        .kind = (enum spec_fault_kind)view_number(view, "kind", 0),
        .action = row != NULL ? row->action : SPEC_ACTION_KILL,
        .clock_offset_ns = view_number(view, "timeOffset", 0),
        .clock_drift_ppm = view_number(view, "drift", 0),
        .strobe_ns = view_number(view, "period", 0),
        .catch_up = (enum spec_catch_up)view_number(view, "catchUp", SPEC_CATCH_UP_JUMP),
        .limit = (uint32_t)view_number(view, "limit", 0),
        .probability = (uint64_t)view_number(view, "percent", (int64_t)RNG_ALWAYS),
        .slowdown_milli = (uint32_t)view_number(view, "slowdown", 1000),
        .survival = (enum spec_survival)view_number(view, "unsynced", SPEC_SURVIVAL_DRAWN),
        .is_swarm = view_number(view, "swarm", has_coin(build)) == 1,
        .place = view.node->place,
#define FAULT_KEY(field, key, ...) .field = view_number(view, (key), 0),
#include "sim/spec/fault.def"
    };
    if (row != NULL) {
        check_action_keys(build, view, row);
    }
    bool has_value = row != NULL && row->kind == SPEC_APP_CHAOS;
    read_mode(build, view, has_value ? "count" : "value", fault);
    build_victims(build, view, view_at(view, "selector"), &fault->selector);
    if (node_set_is_empty(&fault->selector.nodes) && fault->selector.regions != 0 && row != NULL &&
        row->kind != SPEC_NETWORK_CHAOS) {
        build_report(build, view, "selector", diag_demand, MISTAKE_EMPTY_SELECTION,
                     "the selected regions contain no nodes");
    }
    read_when(build, view, row, fault);
    read_rolling(build, view, fault);
    if (row != NULL) {
        read_effect(build, view, fault);
    }
    build_delayed(build, view, fault);
    build_steps(build, view, fault);
}

void build_faults(struct build *build)
{
    struct run_spec *spec = build->spec;
    uint32_t count = view_count(build->root, "faults");
    spec->fault_count = count + build_swarm_size(build);
    spec->faults = arena_alloc_array(build->arena, spec->fault_count + 1, sizeof(*spec->faults));
    build_swarm(build, spec->faults + count);
    const char **names = arena_alloc_array(build->arena, count + 1, sizeof(*names));
    for (uint32_t index = 0; index < count; index++) {
        struct view view = view_item(build->root, "faults", index);
        struct diag_thing *outer = diag_begin(build->diag, view.node->place);
        build_fault(build, view, &spec->faults[index]);
        build_memory_check_malloc(build, view, &spec->faults[index]);
        diag_end(build->diag, outer);
        names[index] = spec->faults[index].name;
    }
    build_check_unique(build, build->root, "faults", names, count);
}
