/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Shrinking edits the scenario's text, so the result is an ordinary runnable scenario. The injected
 * faults are first pinned to fixed times and targets. Delta debugging then removes the unnecessary
 * ones. Random streams are named, so removing a fault shifts no other random choice, and the same
 * seed is used. Changing the node count, the operations or the times does shift them. A few more
 * seeds are tried then, and the scenario records the one that failed.
 *
 * Values are found by bisection, which assumes that no value reproduces the failure below one that
 * does not. Where that is false, the result is small but not minimal. */
#include "sim/search/shrink.h"

#include "analysis/check/check.h"
#include "sim/base/base.h"
#include "sim/base/cpu_recording.h"
#include "sim/base/units.h"
#include "sim/campaign/recordings.h"
#include "sim/input/base_paths.h"
#include "sim/spec/program_paths.h"
#include "sim/input/outages.h"
#include "sim/search/ddmin.h"
#include "sim/search/pin.h"
#include "sim/search/shrink_knobs.h"
#include "sim/search/shrink_pauses.h"
#include "sim/search/shrink_regression.h"
#include "sim/search/shrink_threshold.h"
#include "sim/search/tree_edit.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/outage_test.h"
#include "sim/spec/program.h"
#include "sim/worker/story/failure_trace.h"
#include "sim/worker/interrupt.h"

#include <string.h>

#define ROUNDS      6
#define BATCH       32 /* scenarios that are tried together */
#define SEEDS_FEW   3  /* for many changes that mostly keep the failure */
#define SEEDS_USUAL 10 /* finally SHRINK_SEEDS_MAX, if runs are short */

/* ---------------------------------------------------------------------------------- one attempt */

/* Also true if the trials end before the answer is known. */
static bool fails_without_faults(struct shrink *shrink, const struct yaml_node *tree, uint64_t seed)
{
    static const char *const keys[] = {"faults", "faultMix", "swarm"};
    struct trials_run run;
    for (uint32_t i = 0; i < ARRAY_COUNT(keys); i++) {
        tree = tree_edit_drop(&shrink->arena, tree, keys[i]);
    }
    const struct trials_question question = {.trees = &tree,
                                             .tree_count = 1,
                                             .seeds = &seed,
                                             .seed_count = 1,
                                             .operations_max = UINT64_MAX,
                                             .recording = &shrink->run.recording};
    trials_run_init(&run);
    const bool fails = trials_find(&shrink->trials, &question, &run);
    trials_run_release(&run);
    return fails || shrink->trials.is_over;
}

bool shrink_attempt(struct shrink *shrink, const struct yaml_node *const *trees, uint32_t count,
                    const struct shrink_effort *effort)
{
    uint64_t seeds[SHRINK_SEEDS_MAX] = {shrink->run.seed};
    uint32_t seed_count = 1;
    /* The failure may need its boot, so the seeds that share it come first. */
    const uint64_t first =
        spec_shares_boots(shrink->original) ? spec_boot_seed(shrink->original, seeds[0]) : 1;
    /* Among many seeds, one would cross a threshold at random. */
    const uint32_t seeds_max = shrink->threshold != NULL ? 1 : effort->seeds;
    for (uint64_t seed = first; seed_count < seeds_max; seed++) {
        seeds[seed_count] = seed;
        seed_count += seed != shrink->run.seed ? 1 : 0;
    }
    const uint64_t before = effort->allows_more_operations ? UINT64_MAX : shrink->run.operations;
    const struct trials_question question = {
        .trees = trees,
        .tree_count = count,
        .seeds = seeds,
        .seed_count = seed_count,
        .operations_max = effort->has_fewer_operations && before > 0 ? before - 1 : before,
        /* A repaired system would be UNKNOWN, for example if a rolling fault no longer fits. */
        .like = shrink->is_unspecific ? shrink->original : NULL,
        .needs_success = shrink->is_unspecific && shrink->run.has_success,
        .recording = &shrink->run.recording,
    };
    struct trials_run run;
    trials_run_init(&run);
    if (!trials_find(&shrink->trials, &question, &run) ||
        (shrink->needs_faults && fails_without_faults(shrink, trees[run.tree], run.seed))) {
        trials_run_release(&run);
        return false;
    }
    trials_run_release(&shrink->run);
    shrink->run = run;
    shrink->tree = trees[run.tree];
    return true;
}

bool shrink_lower(struct shrink *shrink, struct shrink_knob *knob)
{
    knob->base = shrink->tree;
    uint32_t low = 0;
    uint32_t high = knob->count;
    uint32_t middle = 0; /* try the smallest value first, which ends the search */
    while (low < high) {
        const struct yaml_node *tree = knob->make(shrink, knob, knob->values[middle]);
        if (tree != NULL && shrink_attempt(shrink, &tree, 1, &knob->effort)) {
            high = middle;
        } else {
            low = middle + 1;
        }
        middle = low + (high - low) / 2;
    }
    return high < knob->count;
}

/* ---------------------------------------------------------------------------------------- texts */

static uint32_t fault_count(const struct shrink *shrink)
{
    const struct yaml_node *faults = tree_edit_at(shrink->tree, "faults");
    return faults != NULL ? faults->count : 0;
}

/* Returns the scenario with all defaults, for comparisons. NULL: the scenario is invalid. */
static const char *canonical_of(struct shrink *shrink, const struct yaml_node *tree)
{
    struct trials_plan opened;
    if (tree == NULL || !trials_open(shrink->trials.file, tree, &opened, NULL)) {
        return NULL;
    }
    const char *text = arena_strdup(&shrink->arena, opened.plan.cells[0].spec.canonical);
    trials_close(&opened);
    return text;
}

static bool is_default(struct shrink *shrink, const struct yaml_node *tree)
{
    const char *text = canonical_of(shrink, tree);
    if (text == NULL || strcmp(text, shrink->canonical) != 0) {
        return false;
    }
    shrink->tree = tree;
    return true;
}

static bool is_needless(struct shrink *shrink, const struct yaml_node *tree)
{
    return shrink_attempt(shrink, &tree, 1, &(struct shrink_effort){.seeds = SEEDS_FEW});
}

static void add_children(struct shrink *shrink, struct vec *paths, const char *path,
                         const struct yaml_node *node)
{
    for (uint32_t child = 0; node->kind != YAML_SCALAR && child < node->count; child++) {
        const char *below = node->kind == YAML_SEQUENCE
                                ? arena_printf(&shrink->arena, "%s[%u]", path, child)
                                : arena_printf(&shrink->arena, "%s%s%s", path,
                                               path[0] != '\0' ? "." : "", node->keys[child]->text);
        vec_append(paths, &below);
    }
}

/* Removes each key below the paths for which `is_out` is true. A mapping is tried before its
 * contents. */
static void remove_keys(struct shrink *shrink, struct vec *paths,
                        bool (*is_out)(struct shrink *shrink, const struct yaml_node *tree))
{
    for (uint32_t i = 0; i < paths->count && !shrink->trials.is_over; i++) {
        const char *path = *(const char **)vec_at(paths, i);
        const struct yaml_node *node = tree_edit_at(shrink->tree, path);
        const size_t length = strlen(path);
        const bool is_key = length > 0 && path[length - 1] != ']';
        if (node == NULL ||
            (is_key && is_out(shrink, tree_edit_drop(&shrink->arena, shrink->tree, path)))) {
            continue;
        }
        add_children(shrink, paths, path, node);
    }
}

/* Removes the settings that equal their defaults. */
static void leave_defaults_out(struct shrink *shrink)
{
    static const char *const root = "";
    struct vec paths;                             /* const char * */
    const bool was_over = shrink->trials.is_over; /* this needs no runs */
    vec_init(&paths, sizeof(char *), UINT32_MAX);
    vec_append(&paths, &root);
    shrink->trials.is_over = false;
    shrink->canonical = canonical_of(shrink, shrink->tree);
    remove_keys(shrink, &paths, is_default);
    shrink->trials.is_over = was_over;
    vec_release(&paths);
}

/* The canonical text has a list wherever one is allowed. Users write a single value plainly, except
 * in commands and thresholds. Call it after leave_defaults_out. */
static void unwrap_single_values(struct shrink *shrink)
{
    static const char *const root = "";
    struct vec paths; /* const char * */
    vec_init(&paths, sizeof(char *), UINT32_MAX);
    vec_append(&paths, &root);
    for (uint32_t i = 0; i < paths.count; i++) {
        const char *path = *(const char **)vec_at(&paths, i);
        const struct yaml_node *node = tree_edit_at(shrink->tree, path);
        if (node == NULL || strcmp(path, "thresholds") == 0 || text_glob("*.command", path)) {
            continue;
        }
        if (node->kind == YAML_SEQUENCE && node->count == 1 &&
            node->items[0]->kind == YAML_SCALAR) {
            is_default(shrink,
                       tree_edit_put_node(&shrink->arena, shrink->tree, path, node->items[0]));
        } else {
            add_children(shrink, &paths, path, node);
        }
    }
    vec_release(&paths);
}

/* Adds "PATH.KEY" for each of the keys. */
static void add_paths(struct shrink *shrink, struct vec *paths, const char *above,
                      const char *const *keys)
{
    for (; *keys != NULL; keys++) {
        const char *path = arena_printf(&shrink->arena, "%s.%s", above, *keys);
        vec_append(paths, &path);
    }
}

/* Resets the settings that the failure does not need. The system's options stay, because it may
 * fail in the same way for another reason without one of them. */
static void leave_settings_out(struct shrink *shrink)
{
    static const char *const of_system[] = {"host", "zones", NULL};
    static const char *const of_loads[] = {"client",
                                           "workload.scrambled",
                                           "workload.order",
                                           "workload.requestDistribution",
                                           "workload.zipfTheta",
                                           "workload.valueSize",
                                           NULL};
    /* Without its selector, a fault would choose among several nodes at random. */
    static const char *const of_faults[] = {"target", NULL};
    static const char *const of_faults_of_one_node[] = {"mode", "selector", "target", NULL};
    static const char *const others[] = {"regions", "network", "dns", "disk", "client", "swarm"};
    const struct yaml_node *loads = tree_edit_at(shrink->tree, "load");
    struct vec paths; /* const char * */
    if (shrink->is_unspecific) {
        return;
    }
    vec_init(&paths, sizeof(char *), UINT32_MAX);
    add_paths(shrink, &paths, "system", of_system);
    for (uint32_t i = 0; i < ARRAY_COUNT(others); i++) {
        vec_append(&paths, &others[i]);
    }
    for (uint32_t i = 0; loads != NULL && i < loads->count; i++) {
        const char *path = arena_printf(&shrink->arena, "load.%s", loads->keys[i]->text);
        add_paths(shrink, &paths, path, of_loads);
    }
    for (uint32_t i = 0; i < fault_count(shrink); i++) {
        add_paths(shrink, &paths, arena_printf(&shrink->arena, "faults[%u]", i),
                  shrink->run.node_count > 1 ? of_faults : of_faults_of_one_node);
    }
    remove_keys(shrink, &paths, is_needless);
    vec_release(&paths);
}

/* --------------------------------------------------------------------------------------- checks */

/* Does the check need time for recovery at the end? The recovery test's verdict does too. */
static bool needs_time(const char *name)
{
    bool needs = strcmp(name, "verdict") == 0 || strcmp(name, SPEC_OUTAGE_CHECK) == 0;
    for (uint32_t i = 0; i < CHECK_COUNT; i++) {
        needs = needs || (check_table[i].ops->needs_time && strcmp(check_table[i].name, name) == 0);
    }
    return needs;
}

static bool runs_command(const struct yaml_node *check)
{
    return tree_edit_at(check, "always.command") != NULL;
}

/* Keeps only the checks that name the violated check. An implicit check needs none, but the command
 * checks then stay: without them, a repaired program might have nothing to pass. */
static const struct yaml_node *with_one_check(struct shrink *shrink, const struct yaml_node *tree)
{
    const struct yaml_node *checks = tree_edit_at(tree, "checks");
    const struct yaml_node *kept[BATCH];
    uint32_t count = 0;
    struct text text;
    text_init(&text);
    for (uint32_t i = 0; checks != NULL && i < checks->count && count < BATCH; i++) {
        text_clear(&text);
        yaml_write_flow(checks->items[i], &text);
        if (shrink->threshold == NULL && strstr(text_of(&text), shrink->trials.check) != NULL) {
            kept[count++] = checks->items[i];
        }
    }
    text_release(&text);
    const bool is_implicit = count == 0 && shrink->threshold == NULL;
    for (uint32_t i = 0; is_implicit && checks != NULL && i < checks->count && count < BATCH; i++) {
        if (runs_command(checks->items[i])) {
            kept[count++] = checks->items[i];
        }
    }
    return count == 0 ? tree_edit_drop(&shrink->arena, tree, "checks")
                      : tree_edit_put_node(&shrink->arena, tree, "checks",
                                           tree_edit_list(&shrink->arena, kept, count));
}

/* Removes the other checks and the keys that evaluate campaigns, as far as the failure allows. A
 * recovery test's verdict needs its 'metastability'. */
static void drop_other_checks(struct shrink *shrink)
{
    static const char *const judging[] = {"captions", "formerName",   "summary",      "description",
                                          "labels",   "expect",       "thresholds",   "baseline",
                                          "known",    "availability", "metastability"};
    const struct yaml_node *tree = shrink->tree;
    const struct yaml_node *trees[3] = {tree, tree, tree};
    for (uint32_t i = 0; i < ARRAY_COUNT(judging); i++) {
        trees[2] = i == ARRAY_COUNT(judging) - 2 ? tree : trees[2];
        const bool defines_threshold =
            strcmp(judging[i], "thresholds") == 0 || strcmp(judging[i], "availability") == 0;
        const bool defines_verdict = strcmp(judging[i], "metastability") == 0 &&
                                     check_has(shrink->trials.check, CHECK_OF_ARMS);
        if ((shrink->threshold == NULL || !defines_threshold) && !defines_verdict) {
            tree = tree_edit_drop(&shrink->arena, tree, judging[i]);
        }
    }
    trees[1] = with_one_check(shrink, tree);
    trees[0] = shrink->threshold == NULL
                   ? tree_edit_put(&shrink->arena, trees[1], "time.warmup", "0s")
                   : NULL;
    const uint64_t operations = shrink->run.operations;
    shrink->run.operations = UINT64_MAX; /* without a warm-up more of them count */
    if (!shrink_attempt(shrink, trees, ARRAY_COUNT(trees), &(struct shrink_effort){.seeds = 1})) {
        shrink->run.operations = operations;
    }
}

/* --------------------------------------------------------------------------------------- faults */

/* Turns the case of an outage test into `faults` that can shrink. The key `outages` stays only if
 * the failure needs it, and then has no cases of its own. */
static void unfold_outage(struct shrink *shrink)
{
    struct arena *arena = &shrink->arena;
    if (tree_edit_at(shrink->tree, "outages") == NULL) {
        return;
    }
    char within[UNITS_BYTES];
    const struct spec_outage *outage = shrink->original->outage;
    units_format_duration(outage->within_ns, within, sizeof(within));
    const struct yaml_node *tree = outages_expand(shrink->tree, arena);
    const bool is_delayed = outage->kind == OUTAGE_FRESH && shrink->run.repetition > 0;
    if (is_delayed) { /* a repetition would not delay an ordinary fault */
        char at[UNITS_BYTES];
        units_format_duration(shrink->original->faults[0].at_ns, at, sizeof(at));
        tree = tree_edit_put(arena, tree, "faults[0].at", at);
    }
    const struct yaml_node *trees[] = {
        tree_edit_drop(arena, tree, "outages"),
        tree_edit_put(arena, tree, "outages",
                      arena_printf(arena,
                                   "{kill: [], partition: [], powerLoss: [], recreate: [], "
                                   "freshPowerLoss: false, minDuration: 1s, maxDuration: 1s, "
                                   "within: %s}",
                                   outage->is_automatic ? "auto" : within))};
    shrink_attempt(shrink, trees, ARRAY_COUNT(trees), &(struct shrink_effort){.seeds = 1});
}

/* Fixes the times and targets of the injected faults. If that fails for all together, it tries each
 * fault alone. */
static void pin_all(struct shrink *shrink)
{
    struct trials_plan opened;
    if (!trials_open(shrink->trials.file, shrink->tree, &opened, NULL)) {
        return;
    }
    struct pin pin = {shrink->tree, &opened.plan.cells[0].spec, &shrink->run.faults, NULL};
    const struct yaml_node *tree = tree_edit_put_node(&shrink->arena, shrink->tree, "faults",
                                                      pin_faults(&pin, &shrink->arena));
    tree = tree_edit_drop(&shrink->arena, tree, "swarm");
    const struct shrink_effort effort = {.seeds = shrink->seeds};
    if (!shrink_attempt(shrink, &tree, 1, &effort)) {
        const struct yaml_node *faults = tree_edit_at(shrink->tree, "faults");
        for (uint32_t i = 0; faults != NULL && i < faults->count; i++) {
            pin.tree = shrink->tree;
            pin.only = tree_edit_text(faults->items[i], "name");
            tree = tree_edit_put_node(&shrink->arena, shrink->tree, "faults",
                                      pin_faults(&pin, &shrink->arena));
            shrink_attempt(shrink, &tree, 1, &(struct shrink_effort){.seeds = 1});
        }
    }
    trials_close(&opened);
}

/* Such a failure becomes a recovery test. */
static bool is_loop_of_mix(const struct shrink *shrink)
{
    return !shrink->original->metastability.is_asked && shrink->original->mix != NULL &&
           check_has(shrink->trials.check, CHECK_OF_ARMS);
}

/* Replaces the fault mix with the seed's faults, so that they can be removed one by one. */
static void unmix(struct shrink *shrink)
{
    struct trials_plan opened;
    if (tree_edit_at(shrink->tree, "faultMix") == NULL ||
        !trials_open(shrink->trials.file, shrink->tree, &opened, NULL)) {
        return;
    }
    const struct run_spec *spec = &opened.plan.cells[0].spec;
    const uint64_t seed = spec->has_one_history ? 1 : shrink->run.seed;
    const struct yaml_node *tree =
        spec->mix == NULL ? NULL
                          : pin_mix(shrink->tree, spec, seed, shrink->trials.check, &shrink->arena);
    if (tree != NULL && is_loop_of_mix(shrink)) {
        char length[UNITS_BYTES];
        units_format_duration(spec->metastability.probe_ns, length, sizeof(length));
        tree = tree_edit_put(
            &shrink->arena, tree, "metastability",
            arena_printf(&shrink->arena, "{probe: {kind: shed, to: 10%%, for: %s}}", length));
    }
    if (tree != NULL) {
        shrink_attempt(shrink, &tree, 1,
                       &(struct shrink_effort){.seeds = is_loop_of_mix(shrink) ? SEEDS_FEW : 1});
    }
    trials_close(&opened);
}

/* The scenario with only the faults whose indexes are in `kept`. */
static const struct yaml_node *with_faults(struct shrink *shrink, const struct yaml_node *faults,
                                           const uint32_t *kept, uint32_t count)
{
    const struct yaml_node **items =
        arena_alloc_array(&shrink->arena, faults->count, sizeof(const struct yaml_node *));
    for (uint32_t i = 0; i < count; i++) {
        items[i] = faults->items[kept[i]];
    }
    return tree_edit_put_node(&shrink->arena, shrink->tree, "faults",
                              tree_edit_list(&shrink->arena, items, count));
}

static void drop_faults(struct shrink *shrink, uint32_t seeds)
{
    const struct yaml_node *faults = tree_edit_at(shrink->tree, "faults");
    struct ddmin ddmin;
    ddmin_init(&ddmin, fault_count(shrink), &shrink->arena);
    while (ddmin_candidates(&ddmin) > 0 && !shrink->trials.is_over) {
        const uint32_t count = ddmin_candidates(&ddmin);
        uint32_t first = DDMIN_NONE;
        for (uint32_t from = 0; from < count && first == DDMIN_NONE; from += BATCH) {
            const struct yaml_node *trees[BATCH];
            const uint32_t size = count - from < BATCH ? count - from : BATCH;
            for (uint32_t i = 0; i < size; i++) {
                uint32_t *kept = arena_alloc_array(&shrink->arena, faults->count, sizeof(*kept));
                const uint32_t kept_count = ddmin_candidate(&ddmin, from + i, kept);
                trees[i] = with_faults(shrink, faults, kept, kept_count);
            }
            if (shrink_attempt(shrink, trees, size, &(struct shrink_effort){.seeds = seeds})) {
                first = from + shrink->run.tree;
            }
        }
        ddmin_answer(&ddmin, first);
    }
    shrink->needs_each_fault |= !shrink->trials.is_over;
}

/* ---------------------------------------------------------------------------------------- whole */

static struct shrink_size size_of(const struct shrink *shrink)
{
    return (struct shrink_size){.faults = fault_count(shrink),
                                .nodes = shrink->run.node_count,
                                .operations = shrink->run.operations,
                                .length_ns = shrink->run.limit_ns};
}

static void report_progress(const struct shrink *shrink, const struct shrink_options *options,
                            struct shrink_size *last)
{
    const struct shrink_size size = size_of(shrink);
    if (options->on_step != NULL && memcmp(&size, last, sizeof(size)) != 0) {
        options->on_step(shrink->trials.runs, &size);
    }
    *last = size;
}

/* For a step that makes the result a stronger test. It also follows a spent budget. */
static void insist_on(struct shrink *shrink, void (*step)(struct shrink *shrink))
{
    struct trials *trials = &shrink->trials;
    const bool was_over = trials->is_over;
    if (was_over && !interrupt_seen() && trials->err.code == ERR_NONE) {
        trials->is_over = false;
        trials->deadline_ns = INT64_MAX;
        trials->runs_max = trials->runs + SEEDS_FEW;
    }
    step(shrink);
    trials->is_over |= was_over;
}

/* A regression test with a check for lost writes compares the replicas only on request. */
static void list_replica_check(struct shrink *shrink)
{
    const char *check = shrink->trials.check;
    if (check_has(check, CHECK_OF_REPLICAS) && !spec_has_check(shrink->original, check) &&
        tree_edit_at(shrink->tree, "checks") != NULL) {
        const struct yaml_node *tree = pin_check(shrink->tree, check, &shrink->arena);
        shrink_attempt(shrink, &tree, 1, &(struct shrink_effort){.seeds = 1});
    }
}

static void shrink_all(struct shrink *shrink, const struct shrink_options *options)
{
    struct shrink_size last = {0};
    leave_defaults_out(shrink);
    char limit[32]; /* a default limit would not shrink */
    units_format_duration(shrink->run.limit_ns, limit, sizeof(limit));
    shrink->tree = tree_edit_put(&shrink->arena, shrink->tree, "time.limit", limit);
    shrink_end(shrink);
    pin_all(shrink);
    unfold_outage(shrink); /* the times of random faults no longer depend on the key */
    drop_faults(shrink, 1);
    insist_on(shrink, shrink_discard_unsynced);
    shrink_pause_places(shrink);
    shrink_end(shrink); /* shorter runs speed up the remaining steps */
    report_progress(shrink, options, &last);
    for (uint32_t round = 0; round < ROUNDS && !shrink->trials.is_over; round++) {
        const struct shrink_size before = last;
        shrink_targets(shrink);
        shrink_nodes(shrink);
        report_progress(shrink, options, &last);
        shrink_times(shrink);
        report_progress(shrink, options, &last);
        shrink_loads(shrink);
        report_progress(shrink, options, &last);
        drop_faults(shrink, shrink->seeds);
        report_progress(shrink, options, &last);
        const bool is_same = memcmp(&before, &last, sizeof(before)) == 0;
        /* The runs of real programs are too slow for a round with many seeds. */
        if (is_same && (shrink->seeds == SHRINK_SEEDS_MAX || spec_has_programs(shrink->original) ||
                        shrink->threshold != NULL)) {
            break;
        }
        if (is_same) { /* the remaining steps are slow, and may be cut short */
            leave_settings_out(shrink);
            shrink->seeds = SHRINK_SEEDS_MAX;
        }
    }
    leave_settings_out(shrink);
    if (tree_edit_at(shrink->tree, "seedsPerBoot") !=
        NULL) { /* last, because it speeds up trials */
        is_needless(shrink, tree_edit_drop(&shrink->arena, shrink->tree, "seedsPerBoot"));
    }
    shrink_pause_times(shrink);
    insist_on(shrink, shrink_leave_room);
    insist_on(shrink, list_replica_check);
    shrink_aim_at_site(shrink);
}

/* Each trial that fails needs all arms, so only the faults are reduced. `tip` and `map` then vary
 * their length and the load. */
static void shrink_triggers(struct shrink *shrink)
{
    leave_defaults_out(shrink);
    pin_all(shrink);
    drop_faults(shrink, 1);
}

/* Adds a comment of any number of lines. */
static void add_comment(struct text *out, const char *text)
{
    while (*text != '\0') {
        const size_t length = strcspn(text, "\n");
        text_add(out, "# ");
        text_add_bytes(out, text, length);
        text_add(out, "\n");
        text += length + (text[length] == '\n' ? 1 : 0);
    }
}

static void add_counts(struct text *out, const struct shrink_found *found)
{
    const struct shrink_size *before = &found->before;
    const struct shrink_size *after = &found->after;
    char lengths[2][32];
    text_printf(out,
                "# Reduced to: faults %u of %u, nodes %u of %u, operations %llu of %llu, time %s "
                "of %s; found in %llu runs%s.\n",
                after->faults, before->faults, after->nodes, before->nodes,
                (unsigned long long)after->operations, (unsigned long long)before->operations,
                units_format_duration(after->length_ns, lengths[0], sizeof(lengths[0])),
                units_format_duration(before->length_ns, lengths[1], sizeof(lengths[1])),
                (unsigned long long)found->runs,
                found->is_whole ? "" : ", stopped before the search was complete");
}

/* The recording names the scenario as it is written, with its paths adjusted to `file`. */
static void keep_recording(const struct shrink *shrink, const struct yaml_node *tree,
                           const char *file, struct shrink_found *found)
{
    const struct run_result result = {.seed = shrink->run.seed,
                                      .digest = shrink->run.digest,
                                      .recording = shrink->run.recording,
                                      .inputs = shrink->run.inputs};
    struct trials_plan opened;
    if (result.recording.count > 0 && trials_open(file, tree, &opened, NULL)) {
        recordings_pack(&opened.plan.cells[0].spec, &result, &found->recording);
        trials_close(&opened);
    }
}

/* Writes the smallest scenario as a file. */
static void write_scenario(struct shrink *shrink, const struct shrink_options *options,
                           struct shrink_found *found)
{
    const struct run_spec *spec = &options->cell->spec;
    struct arena *arena = &shrink->arena;
    const struct yaml_node *tree = shrink_regression_add(shrink);
    tree = tree_edit_put(arena, tree, "name", arena_printf(arena, "%s-shrunk", spec->name));
    tree = fault_count(shrink) == 0 ? tree_edit_drop(arena, tree, "faults") : tree;
    const unsigned long long seed = shrink->run.seed;
    tree = tree_edit_put(arena, tree, "seeds", arena_printf(arena, "%llu..%llu", seed, seed));
    text_printf(&found->scenario, SHRINK_HEADER " '%s', seed 0x%llx, still %s %s:\n", spec->name,
                (unsigned long long)options->seed,
                shrink->threshold != NULL ? "crosses the threshold on" : "violates",
                shrink->trials.check);
    add_comment(&found->scenario, shrink->run.violation.message);
    add_counts(&found->scenario, found);
    if (shrink->has_shorter_fault && fault_count(shrink) > 0) {
        add_comment(&found->scenario, "The duration of a fault was shortened.");
    }
    if (seed != options->seed) {
        add_comment(&found->scenario, "The smaller scenario fails with another seed.");
    }
    if (options->output != NULL) {
        tree = base_paths_move(tree, spec->file, options->output, spec_runs_host_programs(spec),
                               arena);
    }
    yaml_write(tree, &found->scenario);
    keep_recording(shrink, tree, options->output != NULL ? options->output : spec->file, found);
}

/* Makes the original run, and finds out what it fails. */
static bool find_failure(struct shrink *shrink, const struct shrink_options *options)
{
    const char *name = options->check != NULL ? options->check : options->threshold;
    /* A run that fails a check crosses no threshold here, so the order only saves a run. */
    if (name != NULL && shrink_threshold_find(shrink, name)) {
        return true;
    }
    return shrink_attempt(shrink, &(const struct yaml_node *){shrink->tree}, 1,
                          &(struct shrink_effort){.seeds = 1}) ||
           (options->check == NULL && shrink_threshold_find(shrink, NULL));
}

static void protect(struct shrink *shrink)
{
    shrink->is_unspecific = shrink->threshold != NULL ||
                            failure_trace_is_command(shrink->original, shrink->trials.check);
    shrink->needs_faults = shrink->is_unspecific && shrink->original->fault_count > 0 &&
                           !fails_without_faults(shrink, shrink->tree, shrink->run.seed);
    shrink->keeps_end = needs_time(shrink->trials.check);
    if (shrink->threshold != NULL) {
        shrink_threshold_protect(shrink);
    }
}

bool shrink_run(const struct shrink_options *options, struct shrink_found *found, struct diag *diag,
                struct err *err)
{
    struct shrink shrink = {
        .trials = {.file = options->cell->spec.file,
                   .on_original = options->on_original,
                   .jobs = options->jobs,
                   .runs_max = options->runs_max,
                   .deadline_ns = options->deadline_ns},
        .original = &options->cell->spec,
        .seeds = SEEDS_USUAL,
    };
    struct trials_plan opened;
    *found = (struct shrink_found){.is_whole = true};
    text_init(&found->scenario);
    vec_init(&found->recording, 1, UINT32_MAX);
    arena_init(&shrink.arena);
    trials_run_init(&shrink.run);
    cpu_recording_save(&shrink.run.recording);
    shrink.run.seed = options->seed;
    shrink.run.operations = UINT64_MAX;
    snprintf(shrink.trials.check, sizeof(shrink.trials.check), "%s",
             options->check != NULL ? options->check : "");
    shrink.tree = yaml_parse_own(options->cell->spec.canonical, &shrink.arena);
    /* Their tags may name other cells. shrink_threshold_find adds one again. */
    shrink.tree = tree_edit_drop(&shrink.arena, shrink.tree, "thresholds");
    shrink.tree = tree_edit_drop(&shrink.arena, shrink.tree, "regression");
    const bool is_valid = trials_open(shrink.trials.file, shrink.tree, &opened, diag);
    if (is_valid) {
        trials_close(&opened);
    }
    if (is_valid && find_failure(&shrink, options)) {
        unfold_outage(&shrink);
        protect(&shrink);
        unmix(&shrink);
        drop_other_checks(&shrink);
        found->before = size_of(&shrink);
        found->before.faults = shrink.run.faults.count;
        if (is_loop_of_mix(&shrink)) {
            shrink_triggers(&shrink);
        } else {
            shrink_all(&shrink, options);
        }
        found->after = size_of(&shrink);
        found->after.faults = shrink.run.faults.count; /* the injections, as a replay shows them */
        found->is_whole = !shrink.trials.is_over;
        found->runs = shrink.trials.runs;
        found->seed = shrink.run.seed;
        leave_defaults_out(&shrink);
        unwrap_single_values(&shrink);
        write_scenario(&shrink, options, found);
        snprintf(found->check, sizeof(found->check), "%s", shrink.trials.check);
    }
    found->is_whole = found->is_whole && shrink.trials.runs > 0;
    *err = shrink.trials.err;
    trials_run_release(&shrink.run);
    arena_release(&shrink.arena);
    return is_valid && err->code == ERR_NONE;
}

void shrink_found_release(struct shrink_found *found)
{
    text_release(&found->scenario);
    vec_release(&found->recording);
}
