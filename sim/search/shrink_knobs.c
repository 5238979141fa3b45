/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The numeric settings of a scenario, and how each is reduced. For readability the candidates are
 * round values (1, 2, 5, 10 and so on), and finally the current value with fewer digits. */
#include "sim/search/shrink_knobs.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/host/plugin/plugin.h"
#include "sim/search/tree_edit.h"
#include "sim/spec/cluster.h"
#include "sim/spec/replicas.h"
#include "sim/spec/program.h"

#include <stdlib.h>
#include <string.h>

#define INSTANTS_MAX 256
#define SETTLE_NS    (10 * NS_PER_MS) /* time for a process to become ready again */
#define EARLIER_MAX  10               /* operations */
#define SITES_TRIED  32

static void add_value(struct shrink_knob *knob, int64_t value, int64_t below)
{
    const int64_t last = knob->count > 0 ? knob->values[knob->count - 1] : -1;
    if (value > last && value < below && knob->count < SHRINK_VALUES) {
        knob->values[knob->count++] = value;
    }
}

/* Adds round values from `least`, a power of ten, to below the present value. */
static void add_values(struct shrink_knob *knob, int64_t least, int64_t present)
{
    int64_t power = least;
    for (; power <= present / 10; power *= 10) {
        add_value(knob, power, present);
        add_value(knob, 2 * power, present);
        add_value(knob, 5 * power, present);
    }
    add_value(knob, power, present);
    for (int64_t digit = power; digit >= least && digit >= power / 100; digit /= 10) {
        add_value(knob, present / digit * digit, present);
    }
}

static const char *duration_text(struct shrink *shrink, int64_t ns)
{
    char text[32];
    return arena_strdup(&shrink->arena, units_format_duration(ns, text, sizeof(text)));
}

static int64_t duration_at(const struct yaml_node *tree, const char *path, int64_t otherwise)
{
    const char *text = tree_edit_text(tree, path);
    int64_t ns = otherwise;
    return text != NULL && units_duration(text, &ns, NULL) ? ns : otherwise;
}

static const struct yaml_node *put_count(struct shrink *shrink, const struct shrink_knob *knob,
                                         int64_t value)
{
    return tree_edit_put(&shrink->arena, knob->base, knob->path,
                         arena_printf(&shrink->arena, "%lld", (long long)value));
}

/* ---------------------------------------------------------------------------------------- nodes */

/* The scenario in which a fault spares one of the nodes that it lists, or NULL. */
static const struct yaml_node *without_target(struct shrink *shrink, const char *fault,
                                              uint32_t spared)
{
    struct arena *arena = &shrink->arena;
    const char *path = arena_printf(arena, "%s.selector.node", fault);
    const char *mode = arena_printf(arena, "%s.mode", fault);
    const struct yaml_node *names = tree_edit_at(shrink->tree, path);
    const char *word = tree_edit_text(shrink->tree, mode);
    if (names == NULL || names->count < 2 || spared >= names->count || word == NULL ||
        strcmp(word, "all") != 0) {
        return NULL;
    }
    const struct yaml_node **kept =
        arena_alloc_array(arena, names->count, sizeof(const struct yaml_node *));
    for (uint32_t i = 0; i + 1 < names->count; i++) {
        kept[i] = names->items[i < spared ? i : i + 1];
    }
    const struct yaml_node *tree = tree_edit_put_node(
        arena, shrink->tree, path, tree_edit_list(arena, kept, names->count - 1));
    return names->count == 2 && tree != NULL ? tree_edit_drop(arena, tree, mode) : tree;
}

void shrink_targets(struct shrink *shrink)
{
    const struct yaml_node *faults = tree_edit_at(shrink->tree, "faults");
    for (uint32_t i = 0; faults != NULL && i < faults->count; i++) {
        const char *fault = arena_printf(&shrink->arena, "faults[%u]", i);
        const struct yaml_node *tree = NULL;
        for (uint32_t spared = 0; (tree = without_target(shrink, fault, spared)) != NULL;) {
            spared += !shrink_attempt(shrink, &tree, 1, &(struct shrink_effort){.seeds = 1});
        }
    }
}

/* The number of names with this prefix in a list such as "n1,n2". */
static uint32_t count_names(const char *names, const char *prefix)
{
    uint32_t count = 0;
    for (const char *at = names; *at != '\0'; at += strspn(at, ",")) {
        count += strncmp(at, prefix, strlen(prefix)) == 0;
        at += strcspn(at, ",");
    }
    return count;
}

/* The most nodes with this prefix that faults have taken away at the same time. */
static uint32_t count_lost_nodes(const struct vec *faults, const char *prefix)
{
    uint32_t most = 0;
    for (uint32_t i = 0; i < faults->count; i++) {
        const int64_t at_ns = ((const struct result_fault *)vec_at(faults, i))->start_ns;
        uint32_t count = 0;
        for (uint32_t k = 0; k < faults->count; k++) {
            const struct result_fault *fault = vec_at(faults, k);
            if (strcmp(fault->kind, "NodeChaos") == 0 && fault->start_ns <= at_ns &&
                at_ns <= fault->end_ns) {
                count += count_names(fault->target, prefix);
            }
        }
        most = max_u32(most, count);
    }
    return most;
}

/* squall does not know which faults a plugin tolerates, and even a correct one may lose data with
 * its last node or with a majority. So the faults must still spare what they have spared. */
static uint32_t fewest_nodes(struct shrink *shrink, const struct run_spec *spec, uint32_t index,
                             uint64_t nodes)
{
    const char *name =
        tree_edit_text(shrink->tree, arena_printf(&shrink->arena, "system.groups[%u].name", index));
    const struct spec_group *group = spec->groups;
    for (uint32_t i = 0; name != NULL && i < spec->group_count; i++) {
        group = strcmp(spec->groups[i].name, name) == 0 ? &spec->groups[i] : group;
    }
    const uint32_t lost = count_lost_nodes(
        &shrink->run.faults,
        spec->group_count > 1 ? arena_printf(&shrink->arena, "%s-", group->name) : "");
    /* A smaller store may lack the quorum for any failover. */
    if (strcmp(shrink->trials.check, SPEC_FAILOVER_CHECK) == 0) {
        return (uint32_t)nodes;
    }
    if (spec_part_count(group) == 1 && spec_program_of(group)->compare[0] != '\0') {
        return 2; /* with one node, that command makes a fixed program UNKNOWN */
    }
    if (!plugin_has_model(group->model) || lost >= nodes) {
        return 1;
    }
    return (uint64_t)lost * 2 < nodes ? (lost * 2) + 1 : lost + 1;
}

/* Rewrites a list such as "[n1, n2]" to use names up to `count`. A fault on a removed node moves to
 * one of them. */
static const char *rename_nodes(struct shrink *shrink, const struct yaml_node *names,
                                uint32_t count)
{
    const char *text = "";
    for (uint32_t i = 0; i < names->count; i++) {
        const char *name = names->items[i]->text;
        const size_t stem = name != NULL ? strcspn(name, "0123456789") : 0;
        const unsigned long number = name != NULL ? strtoul(name + stem, NULL, 10) : 0;
        if (number == 0) {
            return NULL;
        }
        text = arena_printf(&shrink->arena, "%s%s%.*s%lu", text, i > 0 ? ", " : "", (int)stem, name,
                            (number - 1) % count + 1);
    }
    return arena_printf(&shrink->arena, "[%s]", text);
}

static const struct yaml_node *put_nodes(struct shrink *shrink, const struct shrink_knob *knob,
                                         int64_t value)
{
    static const char *const sides[] = {"selector", "target"};
    const struct yaml_node *tree = put_count(shrink, knob, value);
    const struct yaml_node *faults = tree_edit_at(tree, "faults");
    const bool is_one_group = strcmp(knob->path, "system.nodes") == 0;
    for (uint32_t i = 0; is_one_group && faults != NULL && i < faults->count; i++) {
        for (uint32_t side = 0; side < ARRAY_COUNT(sides); side++) {
            const char *path = arena_printf(&shrink->arena, "faults[%u].%s.node", i, sides[side]);
            const struct yaml_node *names = tree_edit_at(tree, path);
            const char *text = names != NULL && names->kind == YAML_SEQUENCE
                                   ? rename_nodes(shrink, names, (uint32_t)value)
                                   : NULL;
            tree = text != NULL ? tree_edit_put(&shrink->arena, tree, path, text) : tree;
        }
    }
    return tree;
}

static void lower_copies(struct shrink *shrink, const char *path)
{
    uint64_t copies = 0;
    const char *text = tree_edit_text(shrink->tree, path);
    if (text == NULL || !units_u64(text, &copies, NULL)) {
        return;
    }
    struct shrink_knob knob = {.make = put_count, .path = path, .effort = {.seeds = shrink->seeds}};
    add_values(&knob, 1, (int64_t)copies);
    shrink_lower(shrink, &knob);
}

/* A threshold is a requirement for a system of this size: fewer replicas would cross it anyway. */
void shrink_nodes(struct shrink *shrink)
{
    struct trials_plan opened;
    if (shrink->threshold != NULL || (shrink->is_unspecific && !shrink->needs_faults) ||
        !trials_open(shrink->trials.file, shrink->tree, &opened, NULL)) {
        return;
    }
    const struct run_spec *spec = &opened.plan.cells[0].spec;
    const struct yaml_node *groups = tree_edit_at(shrink->tree, "system.groups");
    for (uint32_t i = 0; i < (groups != NULL ? groups->count : 1); i++) {
        const char *path =
            groups != NULL ? arena_printf(&shrink->arena, "system.groups[%u]", i) : "system";
        struct shrink_knob knob = {.make = put_nodes,
                                   .path = arena_printf(&shrink->arena, "%s.nodes", path),
                                   .effort = {.seeds = shrink->seeds}};
        const char *written = groups != NULL ? tree_edit_text(shrink->tree, knob.path) : NULL;
        uint64_t nodes = spec->groups[0].count - spec->groups[0].spare_count;
        if (written != NULL && !units_u64(written, &nodes, NULL)) {
            continue;
        }
        for (uint32_t count = fewest_nodes(shrink, spec, i, nodes); count < nodes; count++) {
            add_value(&knob, count, (int64_t)nodes);
        }
        lower_copies(shrink, arena_printf(&shrink->arena, "%s.copies", path));
        shrink_lower(shrink, &knob);
    }
    trials_close(&opened);
}

/* ---------------------------------------------------------------------------------------- loads */

/* Replaces the load with a burst of simultaneous operations. */
static const struct yaml_node *put_burst(struct shrink *shrink, const struct shrink_knob *knob,
                                         int64_t value)
{
    static const char *const others[] = {"rate",     "timeUnit",   "arrivals", "startRate",
                                         "stages",   "startVUs",   "vus",      "thinkTime",
                                         "duration", "utilization"};
    struct arena *arena = &shrink->arena;
    const struct yaml_node *load = tree_edit_at(knob->base, knob->path);
    for (uint32_t i = 0; i < ARRAY_COUNT(others); i++) {
        load = tree_edit_with(arena, load, others[i], NULL);
    }
    load = tree_edit_with(arena, load, "executor", "burst");
    load = tree_edit_with(arena, load, "operations", arena_printf(arena, "%lld", (long long)value));
    load = tree_edit_with(arena, load, "startTime", duration_text(shrink, knob->at_ns));
    return tree_edit_put_node(arena, knob->base, knob->path, load);
}

static const struct yaml_node *put_rate(struct shrink *shrink, const struct shrink_knob *knob,
                                        int64_t value)
{
    struct arena *arena = &shrink->arena;
    const char *path = arena_strndup(arena, knob->path, strlen(knob->path) - strlen(".rate"));
    const struct yaml_node *load = tree_edit_at(knob->base, path);
    load = tree_edit_with(arena, load, "utilization", NULL);
    load = tree_edit_with(arena, load, "rate", arena_printf(arena, "%lld/s", (long long)value));
    return tree_edit_put_node(arena, knob->base, path, load);
}

static const struct yaml_node *put_duration(struct shrink *shrink, const struct shrink_knob *knob,
                                            int64_t value)
{
    return tree_edit_put(&shrink->arena, knob->base, knob->path, duration_text(shrink, value));
}

static int64_t first_fault(const struct yaml_node *tree)
{
    const struct yaml_node *faults = tree_edit_at(tree, "faults");
    int64_t first_ns = INT64_MAX;
    for (uint32_t i = 0; faults != NULL && i < faults->count; i++) {
        const int64_t at_ns = duration_at(faults->items[i], "at", INT64_MAX);
        first_ns = at_ns < first_ns ? at_ns : first_ns;
    }
    return first_ns;
}

/* Tries a small burst at the start of the load, or shortly before the first fault. */
static bool make_burst(struct shrink *shrink, const char *path, int64_t start_ns)
{
    static const int64_t before_ns[] = {NS_PER_S, 100 * NS_PER_MS, 10 * NS_PER_MS};
    const int64_t first_ns = first_fault(shrink->tree);
    struct shrink_knob knob = {.make = put_burst,
                               .path = path,
                               .at_ns = start_ns,
                               .effort = {.seeds = shrink->seeds, .has_fewer_operations = true}};
    add_values(&knob, 1, (int64_t)shrink->run.operations);
    bool is_found = shrink_lower(shrink, &knob);
    for (uint32_t i = 0; i < ARRAY_COUNT(before_ns) && !is_found; i++) {
        knob.at_ns = first_ns - before_ns[i];
        is_found = first_ns < INT64_MAX && knob.at_ns > start_ns && shrink_lower(shrink, &knob);
    }
    return is_found;
}

/* Lowers the numbers of a load without changing its kind. */
static void thin_load(struct shrink *shrink, const char *path, const struct spec_load *load)
{
    struct arena *arena = &shrink->arena;
    const struct shrink_effort fewer = {.seeds = shrink->seeds, .has_fewer_operations = true};
    const int64_t end_ns = shrink->run.limit_ns - load->start_ns;
    struct shrink_knob rate = {
        .make = put_rate, .path = arena_printf(arena, "%s.rate", path), .effort = fewer};
    struct shrink_knob duration = {
        .make = put_duration, .path = arena_printf(arena, "%s.duration", path), .effort = fewer};
    struct shrink_knob users = {
        .make = put_count, .path = arena_printf(arena, "%s.vus", path), .effort = fewer};
    if (load->executor == SPEC_CONSTANT_ARRIVAL_RATE) {
        add_values(&rate, 1, load->rate_per_1000s / 1000);
        shrink_lower(shrink, &rate);
    } else if (load->executor == SPEC_CONSTANT_VUS) {
        add_values(&users, 1, load->vus);
        shrink_lower(shrink, &users);
    }
    if (load->executor == SPEC_CONSTANT_ARRIVAL_RATE || load->executor == SPEC_CONSTANT_VUS) {
        add_values(&duration, NS_PER_MS, end_ns < load->duration_ns ? end_ns : load->duration_ns);
        shrink_lower(shrink, &duration);
    }
}

/* Tries one key and only updates. One key is easier to follow, and only updates can be lost. */
static void simplify_workload(struct shrink *shrink, const char *path, const struct spec_load *load)
{
    struct arena *arena = &shrink->arena;
    const char *reads = arena_printf(arena, "%s.workload.readProportion", path);
    const char *updates = arena_printf(arena, "%s.workload.updateProportion", path);
    const struct yaml_node *tree =
        tree_edit_put(arena, tree_edit_drop(arena, shrink->tree, reads), updates, "100%");
    struct shrink_knob keys = {.make = put_count,
                               .path = arena_printf(arena, "%s.workload.recordCount", path),
                               .effort = {.seeds = shrink->seeds}};
    if (load->update_proportion != RNG_ALWAYS && tree != NULL) {
        shrink_attempt(shrink, &tree, 1, &(struct shrink_effort){.seeds = shrink->seeds});
    }
    add_values(&keys, 1, load->record_count);
    shrink_lower(shrink, &keys);
}

void shrink_loads(struct shrink *shrink)
{
    struct trials_plan opened;
    if (shrink->keeps_loads || !trials_open(shrink->trials.file, shrink->tree, &opened, NULL)) {
        return;
    }
    const struct run_spec *spec = &opened.plan.cells[0].spec;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct spec_load *load = &spec->loads[i];
        const char *path = arena_printf(&shrink->arena, "load.%s", load->name);
        const struct yaml_node *tree = tree_edit_drop(&shrink->arena, shrink->tree, path);
        const bool is_single = tree_edit_at(shrink->tree, "load")->count == 1;
        if (!is_single &&
            shrink_attempt(shrink, &tree, 1, &(struct shrink_effort){.seeds = shrink->seeds})) {
            continue;
        }
        if (shrink->threshold != NULL) { /* other requests or a burst would have other figures */
            thin_load(shrink, path, load);
            continue;
        }
        simplify_workload(shrink, path, load);
        if (!make_burst(shrink, path, load->start_ns)) {
            thin_load(shrink, path, load);
        }
    }
    trials_close(&opened);
}

/* ---------------------------------------------------------------------------------------- times */

/* Paths of everything that happens at a fixed time: faults, spans, loads, the end. */
static uint32_t list_instants(struct shrink *shrink, const char *paths[INSTANTS_MAX])
{
    static const char *const of_faults[] = {"at", "between[0]", "between[1]"};
    const struct yaml_node *faults = tree_edit_at(shrink->tree, "faults");
    const struct yaml_node *loads = tree_edit_at(shrink->tree, "load");
    const uint32_t fault_count = faults != NULL ? faults->count : 0;
    uint32_t count = 0;
    paths[count++] = "time.limit";
    for (uint32_t i = 0; loads != NULL && i < loads->count && count < INSTANTS_MAX; i++) {
        paths[count++] = arena_printf(&shrink->arena, "load.%s.startTime", loads->keys[i]->text);
    }
    for (uint32_t i = 0; i < fault_count * ARRAY_COUNT(of_faults) && count < INSTANTS_MAX; i++) {
        paths[count++] =
            arena_printf(&shrink->arena, "faults[%u].%s", i / (uint32_t)ARRAY_COUNT(of_faults),
                         of_faults[i % ARRAY_COUNT(of_faults)]);
    }
    return count;
}

/* Moves all events from knob->at_ns on earlier, so that the gap before them shrinks to `value`. */
static const struct yaml_node *close_gap(struct shrink *shrink, const struct shrink_knob *knob,
                                         int64_t value)
{
    const char *paths[INSTANTS_MAX];
    const uint32_t count = list_instants(shrink, paths);
    const struct yaml_node *tree = knob->base;
    for (uint32_t i = 0; i < count; i++) {
        const int64_t time_ns = duration_at(tree, paths[i], -1);
        if (time_ns >= knob->at_ns) {
            tree = tree_edit_put(&shrink->arena, tree, paths[i],
                                 duration_text(shrink, time_ns - knob->gap_ns + value));
        }
    }
    return tree;
}

/* The first instant after `after_ns`; INT64_MAX: none. */
static int64_t next_instant(struct shrink *shrink, int64_t after_ns)
{
    const char *paths[INSTANTS_MAX];
    const uint32_t count = list_instants(shrink, paths);
    int64_t next_ns = INT64_MAX;
    for (uint32_t i = 0; i < count; i++) {
        const int64_t time_ns = duration_at(shrink->tree, paths[i], -1);
        next_ns = time_ns > after_ns && time_ns < next_ns ? time_ns : next_ns;
    }
    return next_ns;
}

/* Returns the end of the last temporary fault. */
static int64_t last_end(const struct shrink *shrink)
{
    const struct yaml_node *faults = tree_edit_at(shrink->tree, "faults");
    int64_t last_ns = 0;
    for (uint32_t i = 0; faults != NULL && i < faults->count; i++) {
        const int64_t end_ns =
            duration_at(faults->items[i], "at", 0) + duration_at(faults->items[i], "duration", 0);
        last_ns = end_ns > last_ns ? end_ns : last_ns;
    }
    for (uint32_t i = 0; shrink->tail_ns > 0 && i < shrink->run.faults.count; i++) {
        const struct result_fault *fault =
            vec_at(&shrink->run.faults, i); /* such as a rolling one */
        if (fault->end_ns < shrink->run.limit_ns && fault->end_ns > last_ns) {
            last_ns = fault->end_ns;
        }
    }
    return last_ns;
}

/* Drops the values below `least`. */
static void raise_values(struct shrink_knob *knob, int64_t least)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < knob->count; i++) {
        knob->values[count] = knob->values[i];
        count += knob->values[i] >= least ? 1 : 0;
    }
    knob->count = count;
}

/* Shortens a gap, and returns the new time of the events after it. The run ends shortly after its
 * faults, because a truncated run is hard to read. */
static int64_t shrink_gap(struct shrink *shrink, int64_t from_ns, int64_t until_ns, uint32_t seeds)
{
    struct shrink_knob knob = {.make = close_gap,
                               .at_ns = until_ns,
                               .gap_ns = until_ns - from_ns,
                               .effort = {.seeds = seeds}};
    if (!shrink->keeps_end || until_ns < shrink->run.limit_ns) {
        const bool is_end = until_ns == shrink->run.limit_ns;
        add_values(&knob, NS_PER_MS, knob.gap_ns);
        raise_values(&knob, is_end ? last_end(shrink) + SETTLE_NS + shrink->tail_ns - from_ns : 0);
        shrink_lower(shrink, &knob);
    }
    return next_instant(shrink, from_ns);
}

void shrink_end(struct shrink *shrink)
{
    int64_t last_ns = 0;
    int64_t end_ns = next_instant(shrink, 0);
    for (int64_t next_ns = end_ns; next_ns != INT64_MAX; next_ns = next_instant(shrink, next_ns)) {
        last_ns = next_ns < shrink->run.limit_ns ? next_ns : last_ns;
        end_ns = shrink->run.limit_ns;
    }
    shrink_gap(shrink, last_ns, end_ns, 1);
}

static void shorten_faults(struct shrink *shrink)
{
    const struct yaml_node *faults = tree_edit_at(shrink->tree, "faults");
    for (uint32_t i = 0; faults != NULL && i < faults->count; i++) {
        struct shrink_knob knob = {
            .make = put_duration,
            .path = arena_printf(&shrink->arena, "faults[%u].duration", i),
            .effort = {.seeds = shrink->seeds},
        };
        add_values(&knob, NS_PER_MS, duration_at(faults->items[i], "duration", 0));
        shrink->has_shorter_fault |= shrink_lower(shrink, &knob);
    }
}

void shrink_times(struct shrink *shrink)
{
    if (shrink->keeps_times) {
        return;
    }
    shorten_faults(shrink);
    if (shrink->keeps_schedule) {
        return;
    }
    /* A threshold keeps its warm-up, and no fault moves into it. */
    int64_t before_ns = shrink->threshold != NULL ? shrink->original->warmup_ns : 0;
    int64_t next_ns = next_instant(shrink, before_ns);
    while (next_ns != INT64_MAX && !shrink->trials.is_over) {
        before_ns = shrink_gap(shrink, before_ns, next_ns, shrink->seeds);
        next_ns = next_instant(shrink, before_ns);
    }
}

/* ------------------------------------------------------------------------------- room for a fix */

static bool has_own_code(const struct run_spec *spec)
{
    bool is_found = spec_has_programs(spec);
    for (uint32_t i = 0; i < spec->group_count; i++) {
        is_found = is_found || plugin_has_model(spec->groups[i].model);
    }
    return is_found;
}

/* With its one seed, changed code could happen to keep all unsynced data. */
void shrink_discard_unsynced(struct shrink *shrink)
{
    struct arena *arena = &shrink->arena;
    const struct yaml_node *faults = tree_edit_at(shrink->tree, "faults");
    const uint32_t count = faults != NULL && has_own_code(shrink->original) ? faults->count : 0;
    for (uint32_t i = 0; i < count; i++) {
        const char *action =
            tree_edit_text(shrink->tree, arena_printf(arena, "faults[%u].action", i));
        const char *path = arena_printf(arena, "faults[%u].unsynced", i);
        const char *unsynced = tree_edit_text(shrink->tree, path);
        if (action != NULL && strcmp(action, "power-loss") == 0 &&
            (unsynced == NULL || strcmp(unsynced, "lost") != 0)) {
            const struct yaml_node *tree = tree_edit_put(arena, shrink->tree, path, "lost");
            shrink_attempt(shrink, &tree, 1, &(struct shrink_effort){.seeds = shrink->seeds});
        }
    }
}

/* The scenario with all loads and faults delayed. */
static const struct yaml_node *with_later_start(struct shrink *shrink, const struct run_spec *spec)
{
    struct arena *arena = &shrink->arena;
    const struct yaml_node *tree = shrink->tree;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        tree = tree_edit_put(arena, tree,
                             arena_printf(arena, "load.%s.startTime", spec->loads[i].name),
                             duration_text(shrink, spec->loads[i].start_ns));
    }
    return close_gap(shrink, &(struct shrink_knob){.base = tree}, SHRINK_ROOM_NS);
}

/* The same, after a small copy of the first load at its old time. */
static const struct yaml_node *with_earlier_load(struct shrink *shrink, const struct run_spec *spec)
{
    struct arena *arena = &shrink->arena;
    const struct yaml_node *tree = with_later_start(shrink, spec);
    const char *first = arena_printf(arena, "load.%s", spec->loads[0].name);
    const char *path = arena_printf(arena, "%s-before", first);
    tree = tree_edit_put_node(
        arena, tree, "load",
        tree_edit_with(arena, tree_edit_at(tree, "load"), path + strlen("load."), "{}"));
    const struct shrink_knob burst = {
        .base = tree_edit_put_node(arena, tree, path, tree_edit_at(tree, first)),
        .path = path,
        .at_ns = spec->loads[0].start_ns};
    return burst.base != NULL
               ? put_burst(shrink, &burst, (int64_t)min_u64(shrink->run.operations, EARLIER_MAX))
               : NULL;
}

/* The smallest run has its first fault just after an acknowledgment, or before it. Changed code
 * would acknowledge nothing in time, and pass whether or not it still has the bug. */
static void delay_faults(struct shrink *shrink, const struct run_spec *spec)
{
    const int64_t first_ns = first_fault(shrink->tree);
    const int64_t start_ns = spec->loads[0].start_ns;
    if (!spec_has_programs(spec) || first_ns < start_ns + SHRINK_ROOM_NS) {
        const struct shrink_knob faults = {.base = shrink->tree, .at_ns = first_ns};
        const struct yaml_node *trees[] = {
            start_ns < first_ns ? close_gap(shrink, &faults, SHRINK_ROOM_NS) : NULL,
            with_earlier_load(shrink, spec)};
        shrink_attempt(
            shrink, trees, ARRAY_COUNT(trees),
            &(struct shrink_effort){.seeds = shrink->seeds, .allows_more_operations = true});
    }
}

/* Changed code may also take longer to start, and then refuse a request at time 0. */
static void delay_start(struct shrink *shrink, const struct run_spec *spec)
{
    if (spec->loads[0].start_ns < SHRINK_ROOM_NS && spec->loads[0].executor == SPEC_BURST) {
        const struct yaml_node *tree = with_later_start(shrink, spec);
        shrink_attempt(shrink, &tree, 1, &(struct shrink_effort){.seeds = shrink->seeds});
    }
}

void shrink_leave_room(struct shrink *shrink)
{
    static void (*const steps[])(struct shrink *, const struct run_spec *) = {delay_faults,
                                                                              delay_start};
    struct trials_plan opened;
    const bool has_fault = shrink->threshold == NULL && first_fault(shrink->tree) < INT64_MAX;
    for (uint32_t i = 0; has_fault && i < ARRAY_COUNT(steps) &&
                         trials_open(shrink->trials.file, shrink->tree, &opened, NULL);
         i++) {
        const struct run_spec *spec = &opened.plan.cells[0].spec;
        if (has_own_code(spec) && spec->load_count > 0) {
            steps[i](shrink, spec);
        }
        trials_close(&opened);
    }
}

static bool crashed_at_disk_call(const struct run_spec *original, const char *name)
{
    for (uint32_t i = 0; i < original->fault_count && name != NULL; i++) {
        const struct spec_fault *fault = &original->faults[i];
        if (strcmp(fault->name, name) == 0) {
            return fault->when.kind == SPEC_EVENT_IO && fault->when.is_distinct &&
                   fault->kind == SPEC_NODE_CHAOS;
        }
    }
    return false;
}

/* The bug may need the crash between two disk calls. At a fixed time, it would miss them once the
 * code is a millisecond slower. */
void shrink_aim_at_site(struct shrink *shrink)
{
    struct arena *arena = &shrink->arena;
    const struct yaml_node *faults = tree_edit_at(shrink->tree, "faults");
    if (faults == NULL || faults->count != 1 || shrink->threshold != NULL ||
        !crashed_at_disk_call(shrink->original, tree_edit_text(faults->items[0], "name"))) {
        return;
    }
    const struct yaml_node *base =
        tree_edit_put(arena, tree_edit_drop(arena, shrink->tree, "faults[0].at"), "time.limit",
                      duration_text(shrink, shrink->run.limit_ns + SHRINK_ROOM_NS));
    const struct yaml_node *trees[SITES_TRIED];
    for (uint32_t i = 0; i < SITES_TRIED; i++) {
        trees[i] = tree_edit_put(arena, base, "faults[0].when",
                                 arena_printf(arena, "{io: '*', site: %u}", i + 1));
    }
    shrink_attempt(shrink, trees, SITES_TRIED,
                   &(struct shrink_effort){.seeds = 1, .allows_more_operations = true});
}
