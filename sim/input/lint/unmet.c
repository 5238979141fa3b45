/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The result depends only on values, never on whether a key was written. So a stored, normalised
 * scenario gives the same list as the user's file.
 *
 * A fault or load that starts after the end of the run is an error of the scenario, and a fault
 * that changes nothing has a claim of its own. Neither is listed here. */
#include "sim/input/lint/unmet.h"

#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/base/vec.h"
#include "sim/spec/cluster.h"
#include "sim/spec/part.h"
#include "sim/spec/threshold.h"

#include <inttypes.h>
#include <string.h>

#define DURATION_BYTES 32

struct search {
    struct build *build;
    struct vec found; /* struct spec_unmet */
};

static const char *duration_text(const struct search *search, int64_t ns)
{
    char text[DURATION_BYTES];
    return arena_strdup(search->build->arena, units_format_duration(ns, text, sizeof(text)));
}

/* `text` NULL: the request is met in this cell. */
static void add(struct search *search, enum interference_kind kind, const char *subject,
                const struct yaml_node *node, const char *text)
{
    const struct spec_unmet unmet = {kind, subject, text, node->place};
    vec_append(&search->found, &unmet);
}

/* ------------------------------------------------------------------------------- past the end */

/* "WHAT, but the run ends at 1m. Set ..." */
static const char *past_end(const struct search *search, const char *what, int64_t needed_ns)
{
    const int64_t rounded_ns = (needed_ns / NS_PER_S + 1) * NS_PER_S;
    return arena_printf(
        search->build->arena, "%s, but the run ends at %s. Set 'time.limit' to at least %s", what,
        duration_text(search, search->build->spec->limit_ns), duration_text(search, rounded_ns));
}

/* Requests that the load's own duration cuts off are left out on purpose. */
static const char *late_requests(const struct search *search, const struct spec_load *load)
{
    const int64_t left_ns = search->build->spec->limit_ns - load->start_ns;
    uint32_t wanted = 0;
    uint32_t late = 0;
    while (wanted < load->access_count && load->accesses[wanted].at_ns < load->duration_ns) {
        late += load->accesses[wanted++].at_ns >= left_ns ? 1 : 0;
    }
    if (late == 0) {
        return NULL;
    }
    const int64_t last_ns = load->start_ns + load->accesses[wanted - 1].at_ns;
    return past_end(search,
                    arena_printf(search->build->arena,
                                 "%" PRIu32 " of %" PRIu32 " requests of the access log are never "
                                 "sent: the last one is at %s",
                                 late, wanted, duration_text(search, last_ns)),
                    last_ns);
}

/* A stage that never begins, or a rising one that never reaches its target. */
static const char *late_stage(const struct search *search, const struct spec_load *load)
{
    const int64_t limit_ns = search->build->spec->limit_ns;
    int64_t level = load->executor == SPEC_RAMPING_VUS ? load->vus : load->rate_per_1000s;
    int64_t start_ns = load->start_ns;
    for (uint32_t index = 0; index < load->stage_count; index++) {
        const struct spec_stage *stage = &load->stages[index];
        const int64_t end_ns = start_ns + stage->duration_ns;
        const bool is_begun = start_ns < limit_ns;
        if (!is_begun || (end_ns > limit_ns && stage->target_per_1000s > level)) {
            return past_end(search,
                            arena_printf(search->build->arena, "stage %" PRIu32 " %s at %s",
                                         index + 1, is_begun ? "reaches its target" : "begins",
                                         duration_text(search, is_begun ? end_ns : start_ns)),
                            load->start_ns + load->duration_ns - 1);
        }
        level = stage->target_per_1000s;
        start_ns = end_ns;
    }
    return NULL;
}

/* The run tests what was requested, only for less time: a warning is enough. */
static void warn_if_cut(const struct search *search, const struct yaml_node *node, const char *what,
                        int64_t at_ns)
{
    struct build *build = search->build;
    const char *text =
        at_ns <= build->spec->limit_ns
            ? NULL
            : past_end(search,
                       arena_printf(build->arena, "%s at %s", what, duration_text(search, at_ns)),
                       at_ns - 1);
    diag_effect(build->diag, node->place, node->width, MISTAKE_CUT_SHORT, "cut", text);
}

static void check_load(struct search *search, struct view view, const struct spec_load *load)
{
    const char *subject = arena_printf(search->build->arena, "load.%s", load->name);
    const char *ends = arena_printf(search->build->arena, "the load '%s' ends", load->name);
    /* The longer arms of a metastability test run beyond time.limit. */
    const bool may_outlast = search->build->spec->metastability.is_asked;
    if (load->executor == SPEC_REPLAY) {
        add(search, INTERFERENCE_PAST_END, subject, view_node(view, "replay"),
            late_requests(search, load));
    } else if (load->stage_count > 0) {
        const char *text = late_stage(search, load);
        add(search, INTERFERENCE_PAST_END, subject, view_node(view, "stages"), text);
        warn_if_cut(search, view_node(view, "stages"), ends,
                    text == NULL && !may_outlast ? load->start_ns + load->duration_ns : 0);
    } else if (view_has(view, "duration") && load->duration_ns != INT64_MAX && !may_outlast) {
        warn_if_cut(search, view_node(view, "duration"), ends, load->start_ns + load->duration_ns);
    }
}

/* The earliest time at which the last batch of a rolling fault can start; 0: it is not known. */
static int64_t last_batch_ns(const struct run_spec *spec, const struct spec_fault *fault)
{
    if (!fault->has_at || fault->selector.role != SQ_ROLE_NONE) {
        return 0;
    }
    struct node_set nodes = node_set_range(0, spec->node_count);
    node_set_keep(&nodes, &fault->selector.nodes);
    const uint32_t count = node_set_count(&nodes);
    const uint32_t size =
        fault->is_batch_percent ? (count * fault->batch + 99) / 100 : fault->batch;
    const int64_t step_ns =
        fault->interval_ns + (fault->duration.kind == DIST_CONSTANT ? fault->duration.a : 0);
    const __int128 at_ns = count == 0 ? 0 : fault->at_ns + (__int128)step_ns * ((count - 1) / size);
    return at_ns < INT64_MAX / 2 ? (int64_t)at_ns : INT64_MAX / 2;
}

static void check_fault(struct search *search, struct view view, const struct spec_fault *fault)
{
    struct arena *arena = search->build->arena;
    const struct run_spec *spec = search->build->spec;
    const char *subject = arena_printf(arena, "faults.%s", fault->name);
    const bool is_rolling = fault->mode == SPEC_MODE_ROLLING;
    if (is_rolling && !build_is_relative(view_at(view, "selector"))) {
        const int64_t at_ns = last_batch_ns(spec, fault);
        const char *what = arena_printf(arena, "the last batch of the rolling fault starts at %s",
                                        duration_text(search, at_ns));
        add(search, INTERFERENCE_PAST_END, subject, view.node,
            at_ns < spec->limit_ns ? NULL : past_end(search, what, at_ns));
    } else if (fault->has_at && !fault->has_no_end && fault->duration.kind == DIST_CONSTANT) {
        warn_if_cut(search, view_node(view, view_has(view, "duration") ? "duration" : "between"),
                    arena_printf(arena, "the fault '%s' ends", fault->name),
                    fault->at_ns + fault->duration.a);
    }
}

static void check_schedule(struct search *search)
{
    const struct build *build = search->build;
    const struct run_spec *spec = build->spec;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        check_load(search, view_item(build->root, "load", i), &spec->loads[i]);
    }
    for (uint32_t i = 0; i < view_count(build->root, "faults"); i++) {
        const struct view view = view_item(build->root, "faults", i);
        if (view_has(view, "duration") || view_has(view, "between") || view_has(view, "interval")) {
            check_fault(search, view, &spec->faults[i]);
        }
    }
    const struct view swarm = view_at(build->root, "swarm");
    if (view_has(swarm, "between") && view_count(swarm, "faults") > 0) {
        const int64_t at_ns = view_item_number(swarm, "between", 0);
        const char *what = arena_printf(build->arena, "the faults of 'swarm' begin at %s",
                                        duration_text(search, at_ns));
        add(search, INTERFERENCE_PAST_END, "swarm.between", view_node(swarm, "between"),
            at_ns < spec->limit_ns ? NULL : past_end(search, what, at_ns));
    }
    for (uint32_t i = 0; i < view_count(build->root, "checks"); i++) {
        const struct view always = view_at(view_item(build->root, "checks", i), "always");
        if (view_has(always, "every")) {
            warn_if_cut(search, view_node(always, "every"), "the first periodic query is",
                        view_number(always, "every", 0));
        }
    }
}

/* ------------------------------------------------------------------------------- unknown nodes */

/* `name` is a key of an option that maps node names to values. */
static void check_node(struct search *search, const struct build_entry *entry,
                       const struct spec_group *first, const struct yaml_node *name)
{
    const struct build *build = search->build;
    const char *const *names = &build->node_names[first->first];
    const uint32_t count = first->count * entry->count;
    uint32_t index = 0;
    while (index < count && strcmp(names[index], name->text) != 0) {
        index++;
    }
    const char *text = arena_printf(
        build->arena,
        "'arguments' names the unknown node '%s', so its arguments are not used. Write %s%s%s",
        name->text, names[0], count > 1 ? " to " : "", count > 1 ? names[count - 1] : "");
    add(search, INTERFERENCE_UNKNOWN_NODE, name->text[0] == '\0' ? "-" : name->text, name,
        index < count ? NULL : text);
}

static void check_nodes(struct search *search)
{
    const struct build *build = search->build;
    for (uint32_t i = 0; i < build->entry_count && build->catalog->is_program != NULL; i++) {
        const struct build_entry *entry = &build->entries[i];
        const struct spec_group *group = &build->spec->groups[entry->first];
        for (uint32_t part = 0; part < entry->item_count; part++) {
            const struct yaml_node *map =
                yaml_find(view_node(build_part_view(build, i, part), "options"), "arguments");
            const bool has_nodes = map != NULL && build->catalog->is_program(group->model);
            for (uint32_t at = 0; has_nodes && at < map->count; at++) {
                check_node(search, entry, spec_part(group, part), map->keys[at]);
            }
        }
    }
}

/* ------------------------------------------------------------------------------- estimates */

/* Episodes keep only the faults that last from the warm-up on (analysis/fleet/episode.c). */
static bool episodes_keep_faults(const struct run_spec *spec)
{
    bool keep_all = true;
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        keep_all = keep_all && spec_fault_is_permanent(&spec->faults[i], spec->warmup_ns);
    }
    return keep_all;
}

/* True if the default estimator would judge the system by a calculation, without its load. */
static bool judges_unrun_code(const struct run_spec *spec)
{
    const struct spec_fleet *fleet = &spec->fleet;
    bool has_target = fleet->objective.is_stated;
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        const struct spec_threshold *threshold = &spec->thresholds[i];
        has_target |= threshold->estimate.service != NULL && threshold->estimate.method == NULL;
    }
    return has_target && fleet->estimator == SPEC_ESTIMATOR_AUTO && !fleet->placement.is_asked &&
           spec->load_count > 0;
}

/* Keys without which an availability estimate answers another question than the one asked. */
static void check_estimate(struct search *search, bool runs_code)
{
    static const char outages[] =
        "the availability estimate ignores these faults. Describe outages of zones with "
        "'availability.zones', of racks with 'availability.groups', and of machines with "
        "'availability.mttf' and 'mttr'";
    static const char unchecked[] =
        "this availability estimator runs no code, so nothing is checked. Use 'estimator: "
        "decompose', or move the key to a scenario without an estimate";
    static const char unrun[] =
        "the estimate runs no code, so it only assumes that the failover works. Use "
        "'estimator: decompose', with --allow-processes for programs. To keep the calculation, "
        "name its estimator, such as 'estimator: exact'";
    const struct build *build = search->build;
    const struct run_spec *spec = build->spec;
    const struct view system = view_at(build->root, "system");
    /* With checks, the faults of a decomposition may be meant for its checked run. */
    const bool has_use = runs_code && (episodes_keep_faults(spec) || spec->check_count > 0 ||
                                       spec->metastability.is_asked);
    const uint32_t written = view_count(build->root, "faults");
    const struct {
        const char *key;
        bool is_there;
        const char *text;
    } rows[] = {
        {"faults", written > 0, has_use ? NULL : outages},
        {"swarm", build_swarm_size(build) > 0, has_use ? NULL : outages},
        {"faultMix", spec->mix != NULL, has_use ? NULL : outages},
        {"checks", spec->check_count > 0, runs_code ? NULL : unchecked},
        {"metastability", spec->metastability.is_asked, runs_code ? NULL : unchecked},
        {"load", judges_unrun_code(spec), unrun},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        if (rows[i].is_there) {
            add(search, INTERFERENCE_IGNORED_KEY, rows[i].key, view_node(build->root, rows[i].key),
                rows[i].text);
        }
    }
    if (has_use && !episodes_keep_faults(spec)) {
        const struct yaml_node *node = view_node(build->root, written > 0         ? "faults"
                                                              : spec->mix != NULL ? "faultMix"
                                                                                  : "swarm");
        diag_effect(build->diag, node->place, 1, MISTAKE_INEFFECTIVE_FAULT, "episodes",
                    "temporary faults affect only the checked run, not the estimated downtime. "
                    "Describe outages with 'availability.groups'");
    }
    const struct view first = build_entry_view(build, 0);
    if (spec->groups[0].nodes_per_host > 1 && !spec->fleet.placement.is_asked) {
        add(search, INTERFERENCE_IGNORED_KEY,
            view_has(system, "groups") ? "system.groups.nodesPerHost" : "system.nodesPerHost",
            view_node(first, "nodesPerHost"),
            "the estimate treats every node as a machine that fails independently. Describe "
            "shared hosts with 'availability.groups'");
    }
    const uint32_t nodes = spec->groups[0].count - spec->groups[0].spare_count;
    if (nodes > spec->fleet.machines && !spec->fleet.placement.is_asked &&
        !view_has(view_at(build->root, "availability"), "machines")) {
        add(search, INTERFERENCE_IGNORED_KEY, "system.nodes", view_node(first, "nodes"),
            arena_printf(build->arena,
                         "the estimate covers only %" PRIu32 " of the %" PRIu32
                         " nodes, which is the largest possible fleet. Use fewer nodes",
                         spec->fleet.machines, nodes));
    }
}

/* A new top-level key gives UNKNOWN until part.c says what shows that it was tested. */
static void check_parts(struct search *search)
{
    const struct yaml_node *root = search->build->root.node;
    for (uint32_t i = 0; i < root->count; i++) {
        if (!part_knows_key(root->keys[i]->text)) {
            add(search, INTERFERENCE_IGNORED_KEY, root->keys[i]->text, root->keys[i],
                "squall has no observation that shows that this key was tested");
        }
    }
}

void unmet_find(struct build *build)
{
    struct run_spec *spec = build->spec;
    if (build->diag->count > 0) {
        return;
    }
    struct search search = {.build = build};
    vec_init(&search.found, sizeof(struct spec_unmet), UINT32_MAX);
    const bool runs_code =
        !spec->fleet.is_asked || spec->fleet.estimator == SPEC_ESTIMATOR_DECOMPOSE;
    check_parts(&search);
    if (runs_code) {
        check_schedule(&search);
        check_nodes(&search);
    }
    if (spec->fleet.is_asked) {
        check_estimate(&search, runs_code);
    }
    spec->unmet_count = search.found.count;
    spec->unmet =
        arena_memdup(build->arena, search.found.items, spec->unmet_count * sizeof(*spec->unmet));
    vec_release(&search.found);
}
