/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks, expectations, known defects, availability and thresholds.
 *
 * Names of always-checks must be in the catalog. Names in `expect` and `knownDefects` may also be
 * invariants that a model states itself, which nobody knows before the run: they are refused only
 * when they look like a misspelt name that is known, or are one that the scenario does not watch.
 */
#include "sim/input/build/build.h"

#include "sim/base/order.h"
#include "sim/input/build/build_derived_costs.h"
#include "sim/input/build/build_episodes.h"
#include "sim/input/build/build_writes.h"
#include "sim/input/language.h"
#include "sim/input/predicate.h"
#include "sim/spec/fault_background.h"
#include "sim/spec/judging.h"
#include "sim/spec/load_shape.h"
#include "sim/spec/program.h"
#include "sim/spec/verdict.h"
#include "sim/spec/versions.h"
#include "sim/spec/outage_test.h"
#include "sim/spec/part.h"

#include <inttypes.h>
#include <string.h>

#define NAMES_MAX 256
/* As in the schema, and so in every normalised text: nobody may have asked for it. */
#define WITHIN_NS_USUAL (30 * NS_PER_S)
/* Of a probe that is only named; as in the schema. */
#define PROBE_NS_USUAL (30 * NS_PER_S)
#define PROBE_TO_USUAL ((int64_t)((INT64_C(1) << 32) * 3 / 10))

static uint32_t count_names(const char *const *names)
{
    uint32_t count = 0;
    while (names != NULL && names[count] != NULL) {
        count++;
    }
    return count;
}

static bool has_name(const char *const *names, uint32_t count, const char *wanted)
{
    for (uint32_t index = 0; index < count; index++) {
        if (strcmp(names[index], wanted) == 0) {
            return true;
        }
    }
    return false;
}

/* ------------------------------------------------------------------------------- checks */

static void read_eventually(struct build *build, struct view view, struct spec_check *check)
{
    const char *name = view_text(view, "name");
    const char *predicate = view_text(view, "predicate");
    check->word = SPEC_EVENTUALLY;
    check->name = name != NULL ? name : "";
    check->within_ns = view_number(view, "within", 0);
    check->hold_ns = view_number(view, "for", 0);
    check->baseline_min = (uint64_t)view_number(view, "minBaseline", 0);
    struct err err = {0};
    if (predicate != NULL && !predicate_recovery(predicate, &check->ratio_millionths, &err)) {
        build_complain(build, view, "predicate", err_kind_or(&err, MISTAKE_INVALID_CONDITION), "%s",
                       err.text);
    }
}

static void build_check(struct build *build, struct view view, struct spec_check *check)
{
    uint32_t words = (view_has(view, "always") ? 1 : 0) + (view_has(view, "sometimes") ? 1 : 0) +
                     (view_has(view, "eventually") ? 1 : 0);
    *check = (struct spec_check){.name = "", .place = view.node->place};
    if (words != 1) {
        build_complain(build, view, NULL, MISTAKE_MISSING_KEY,
                       "a check needs exactly one of always, sometimes and eventually");
        return;
    }
    if (view_has(view, "always")) {
        build_always(build, view_at(view, "always"), check);
    } else if (view_has(view, "sometimes")) {
        const char *probe = view_text(view_at(view, "sometimes"), "probe");
        check->word = SPEC_SOMETIMES;
        check->name = probe != NULL ? probe : "";
        build_check_shown(build, view_node(view_at(view, "sometimes"), "probe"), SQ_NAME_PROBE,
                          probe);
    } else {
        read_eventually(build, view_at(view, "eventually"), check);
    }
}

/* An invariant that is no single check of squall: all of a kind, or what a model states itself. */
static void add_others(struct build *build, struct view view, const struct spec_check *check)
{
    const char *const *names = build->catalog->check_names;
    if (check->name[0] == '\0' || build_take_checks(build, check)) {
        return;
    }
    const char *nearest = text_nearest(check->name, names, count_names(names));
    if (nearest != NULL) {
        build_complain(build, view, "invariant", err_suggest(MISTAKE_UNKNOWN_CHECK, nearest),
                       "unknown check '%s'; did you mean '%s'?", check->name, nearest);
    } else {
        build_complain(build, view, "invariant", MISTAKE_UNKNOWN_CHECK,
                       "unknown check '%s': see 'squall list checks'", check->name);
    }
}

static void add_check(struct build *build, struct view view, const struct spec_check *check)
{
    struct run_spec *spec = build->spec;
    for (uint32_t before = 0; before < spec->check_count; before++) {
        const struct spec_check *other = &spec->checks[before];
        if (other->word == check->word && check->name[0] != '\0' &&
            strcmp(other->name, check->name) == 0) {
            build_complain(build, view, NULL, MISTAKE_DUPLICATE_NAME,
                           "the check '%s' is already defined in line %" PRIu32, check->name,
                           other->place.line);
            break;
        }
    }
    spec->checks[spec->check_count++] = *check;
}

/* An outage test needs no entry in `checks`. The ratios are those of a default `eventually`, and
 * serve only the recovery time of total goodput. */
static void add_outage_check(struct build *build)
{
    build->spec->checks[build->spec->check_count++] =
        (struct spec_check){.word = SPEC_EVENTUALLY,
                            .name = SPEC_OUTAGE_CHECK,
                            .ratio_millionths = UNITS_RATIO_ONE / 10 * 9,
                            .within_ns = build->spec->outage->within_ns,
                            .baseline_min = RNG_ALWAYS / 10 * 9,
                            .place = view_at(build->root, "outages").node->place};
}

void build_checks(struct build *build)
{
    const uint32_t count = view_count(build->root, "checks");
    const uint32_t known = count_names(build->catalog->check_names);
    const uint32_t capacity = count + known + build_count_invariants(build) + 2;
    build->spec->checks = arena_alloc_array(build->arena, capacity, sizeof(*build->spec->checks));
    build->spec->check_count = 0;
    if (build->spec->outage != NULL && build->spec->load_count > 0) {
        add_outage_check(build);
    }
    for (uint32_t index = 0; index < count; index++) {
        struct view view = view_item(build->root, "checks", index);
        struct spec_check check;
        build_check(build, view, &check);
        if (check.word == SPEC_ALWAYS && view_has(view_at(view, "always"), "invariant") &&
            !has_name(build->catalog->check_names, known, check.name)) {
            add_others(build, view_at(view, "always"), &check);
        } else {
            add_check(build, view, &check);
        }
    }
}

/* ------------------------------------------------------------------------------- expectations */

/* What the verdict of the four arms violates. */
static const char *const verdict_names[] = {"metastable", "permanent",       "degraded",
                                            "unstable",   "did-not-recover", "verdict"};
/* The name of an `eventually` that is given none; as in the schema. */
#define USUAL_RECOVERY "recovers"

/* Does the scenario have it, so that it can be violated? */
static bool is_checked(const struct run_spec *spec, const char *name)
{
    for (uint32_t index = 0; index < spec->check_count; index++) {
        if (spec->checks[index].word != SPEC_SOMETIMES &&
            strcmp(spec->checks[index].name, name) == 0) {
            return true;
        }
    }
    const bool is_diagnosed = spec->mix != NULL || spec_has_temporary_trouble(spec);
    return check_has(name, CHECK_OF_ARMS) &&
           (spec->metastability.is_asked || (is_diagnosed && check_has(name, CHECK_DIAGNOSED)));
}

/* Complains about a name that is nearly, but not quite, that of a check; returns whether it is
 * that of one, the scenario's or another. */
static bool check_name(struct build *build, const struct yaml_node *node)
{
    const char *names[NAMES_MAX];
    uint32_t count = 0;
    for (uint32_t index = 0; index < build->spec->check_count && count < NAMES_MAX; index++) {
        if (build->spec->checks[index].word != SPEC_SOMETIMES) {
            names[count++] = build->spec->checks[index].name;
        }
    }
    uint32_t known = count_names(build->catalog->check_names);
    for (uint32_t index = 0; index < known && count < NAMES_MAX; index++) {
        names[count++] = build->catalog->check_names[index];
    }
    for (uint32_t index = 0; index < ARRAY_COUNT(verdict_names) && count < NAMES_MAX; index++) {
        names[count++] = verdict_names[index];
    }
    if (count < NAMES_MAX) {
        names[count++] = USUAL_RECOVERY;
    }
    if (has_name(names, count, node->text)) {
        return true;
    }
    const char *nearest = text_nearest(node->text, names, count);
    if (nearest != NULL) {
        diag_error(build->diag, node->place, node->width,
                   err_suggest(MISTAKE_UNKNOWN_CHECK, nearest),
                   "unknown check '%s'; did you mean '%s'?", node->text, nearest);
    }
    return false;
}

/* What is expected to be violated must be watched. */
static void check_violated(struct build *build, const struct yaml_node *node)
{
    if (!check_name(build, node) || is_checked(build->spec, node->text)) {
        return;
    }
    if (has_name(verdict_names, ARRAY_COUNT(verdict_names), node->text)) {
        diag_error(build->diag, node->place, node->width, MISTAKE_MISSING_PREREQUISITE,
                   "'%s' is a verdict of the recovery test: add 'metastability'", node->text);
    } else {
        diag_error(build->diag, node->place, node->width, MISTAKE_IMPOSSIBLE_EXPECTATION,
                   "'%s' is not among this scenario's checks, so it is never violated: add it to "
                   "'checks'",
                   node->text);
    }
}

static void read_verdicts(struct build *build, struct view view)
{
    static const char *const words[] = {"stable", "metastable", "unstable", "permanent",
                                        "degraded"};
    static_assert(ARRAY_COUNT(words) == SPEC_VERDICT_COUNT, "one word for each");
    struct run_spec *spec = build->spec;
    bool has_any = false;
    spec->expect_share = (uint64_t)view_number(view, "share", INT64_C(1) << 32);
    for (uint32_t verdict = 0; verdict < SPEC_VERDICT_COUNT; verdict++) {
        struct spec_verdict_cells *cells = &spec->expect_verdicts[verdict];
        uint32_t count = view_count(view, words[verdict]);
        cells->texts = arena_alloc_array(build->arena, count + 1, sizeof(*cells->texts));
        cells->count = count;
        for (uint32_t index = 0; index < count; index++) {
            cells->texts[index] = view_item_text(view, words[verdict], index);
            cells->place = view_node(view, words[verdict])->place;
        }
        has_any |= count > 0;
    }
    if (view.node == NULL) {
        return;
    }
    if (!spec->metastability.is_asked) {
        build_complain(build, view, NULL, MISTAKE_MISSING_PREREQUISITE,
                       "verdicts require 'metastability'");
    } else if (!has_any) {
        build_complain(build, view, NULL, MISTAKE_WRONG_LENGTH,
                       "'verdicts' is empty: list configurations under stable, metastable, "
                       "unstable, permanent or degraded");
    } else if (spec->expect_share == 0) {
        build_complain(build, view, "share", MISTAKE_TOO_SMALL,
                       "a share of 0%% cannot fail: use a higher one");
    }
}

/* One for each part of a label. */
static void read_because(struct build *build, struct view view)
{
    struct run_spec *spec = build->spec;
    const struct yaml_node *node = view_node(view, "because");
    uint32_t room = 1;
    for (uint32_t i = 0; node != NULL && i < node->count; i++) {
        room += node->items[i]->count;
    }
    spec->because = arena_alloc_array(build->arena, room, sizeof(*spec->because));
    for (uint32_t i = 0; node != NULL && i < node->count; i++) {
        const struct yaml_node *list = node->items[i];
        for (uint32_t at = 0; at < list->count; at++) {
            spec->because[spec->because_count++] =
                (struct spec_because){.cells = list->items[at]->text,
                                      .text = node->keys[i]->text,
                                      .place = list->items[at]->place};
        }
    }
    if (spec->because_count > 0 && !spec->metastability.is_asked) {
        build_complain(build, view, "because", MISTAKE_MISSING_PREREQUISITE,
                       "verdicts require 'metastability'");
    }
}

/* A violated check is a matter of single runs, and a gate one of shares. */
static void check_gate(struct build *build, const struct yaml_node *node)
{
    if (build->spec->metastability.has_gate &&
        has_name(verdict_names, ARRAY_COUNT(verdict_names), node->text)) {
        diag_error(build->diag, node->place, node->width, MISTAKE_IMPOSSIBLE_EXPECTATION,
                   "with metastability.gate, list the configurations that are not stable under "
                   "'verdicts'");
    }
}

/* The alternatives of the key `library` as one text, or NULL. */
static const char *read_library(struct build *build, struct view view)
{
    const char *declared = NULL;
    if (view_has(view, "library") && view_count(view, "library") == 0) {
        build_complain(build, view, "library", MISTAKE_WRONG_LENGTH,
                       "'library' is empty: name at least one version");
    }
    for (uint32_t index = 0; index < view_count(view, "library"); index++) {
        const char *alternative = view_item_text(view, "library", index);
        if (!versions_is_valid(alternative)) {
            build_complain(build, view, "library", MISTAKE_INVALID_VALUE,
                           "'%s' is not a range of versions: write for example 'etcd 3.5.0..3.5.8'",
                           alternative);
        }
        declared = declared == NULL
                       ? alternative
                       : arena_printf(build->arena, "%s" VERSIONS_OR "%s", declared, alternative);
    }
    return declared;
}

static void read_expect(struct build *build, struct view view)
{
    struct run_spec *spec = build->spec;
    uint32_t count = view_count(view, "violated");
    spec->expect = SPEC_EXPECT_PASS;
    spec->expect_place = view.node == NULL ? (struct spec_place){0} : view.node->place;
    spec->expect_library = read_library(build, view);
    spec->expect_cell_count = view_count(view, "cells");
    spec->expect_cells =
        arena_alloc_array(build->arena, spec->expect_cell_count + 1, sizeof(*spec->expect_cells));
    for (uint32_t index = 0; index < spec->expect_cell_count; index++) {
        spec->expect_cells[index] = view_item_text(view, "cells", index);
    }
    read_verdicts(build, view_at(view, "verdicts"));
    read_because(build, view);
    if (!view_has(view, "violated")) {
        return;
    }
    if (view_has(view, "verdict")) {
        build_complain(build, view, "verdict", MISTAKE_CONFLICTING_KEYS,
                       "'verdict: pass' and 'violated' cannot be combined");
    }
    if (count == 0) {
        build_complain(build, view, "violated", MISTAKE_WRONG_LENGTH,
                       "'violated' is empty: name the check that must fail");
    }
    spec->expect = SPEC_EXPECT_VIOLATED;
    spec->expect_checks = arena_alloc_array(build->arena, count + 1, sizeof(*spec->expect_checks));
    spec->expect_check_count = count;
    for (uint32_t index = 0; index < count; index++) {
        check_violated(build, view_node(view, "violated")->items[index]);
        check_gate(build, view_node(view, "violated")->items[index]);
        spec->expect_checks[index] = view_item_text(view, "violated", index);
    }
}

static bool is_whole_entry(struct build *build, struct view view)
{
    if (view_has(view, "check") == view_has(view, "signature")) {
        build_complain(build, view, NULL, MISTAKE_MISSING_KEY,
                       "a known bug needs exactly one of 'signature' and 'check'");
        return false;
    }
    if (view_has(view, "signature") && view_text(view, "signature")[0] == '\0') {
        build_complain(build, view, "signature", MISTAKE_MISSING_VALUE,
                       "the signature is empty; copy it from the output of `squall run`");
        return false;
    }
    if (view_has(view, "check") && !view_has(view, "library")) {
        build_complain(build, view, NULL, MISTAKE_MISSING_PREREQUISITE,
                       "a known bug with 'check' also needs 'library': write for example "
                       "'library: libraft 0.15.0'");
        return false;
    }
    return view_has(view, "reason"); /* else reported by the schema */
}

static void read_known(struct build *build)
{
    struct run_spec *spec = build->spec;
    uint32_t count = view_count(build->root, "knownDefects");
    spec->known = arena_alloc_array(build->arena, count + 1, sizeof(*spec->known));
    for (uint32_t index = 0; index < count; index++) {
        struct view view = view_item(build->root, "knownDefects", index);
        if (!is_whole_entry(build, view)) {
            continue;
        }
        if (view_has(view, "check")) {
            check_name(build, view_node(view, "check"));
        }
        build_check_shown(build, view_node(view, "after"), SQ_NAME_PROBE, view_text(view, "after"));
        struct spec_known *known = &spec->known[spec->known_count++];
        *known = (struct spec_known){
            .check = view_text(view, "check"),
            .library = read_library(build, view),
            .reason = view_text(view, "reason"),
            .signature = view_text(view, "signature"),
            .after = view_text(view, "after"),
            .consequence_count = view_count(view, "consequences"),
        };
        known->consequences = (const char **)arena_alloc_array(
            build->arena, known->consequence_count + 1, sizeof(*known->consequences));
        for (uint32_t i = 0; i < known->consequence_count; i++) {
            known->consequences[i] = view_item_text(view, "consequences", i);
        }
    }
}

/* ------------------------------------------------------------------------------- four arms */

static void mark_named(struct build *build, const struct yaml_node *node)
{
    struct run_spec *spec = build->spec;
    const char *names[NAMES_MAX];
    uint32_t count = 0;
    for (uint32_t index = 0; index < spec->fault_count && count < NAMES_MAX; index++) {
        names[count++] = spec->faults[index].name;
        if (strcmp(spec->faults[index].name, node->text) == 0) {
            spec->faults[index].is_trigger = true;
            return;
        }
    }
    for (uint32_t index = 0; index < spec->load_count && count < NAMES_MAX; index++) {
        struct spec_load *load = &spec->loads[index];
        names[count++] = load->name;
        if (strcmp(load->name, node->text) != 0) {
            continue;
        }
        load->rise = load_shape_is_held(spec, index) ? load_shape_of(spec, load).rise : load->rise;
        if (spec_load_has_rise(load)) {
            return;
        }
        load->is_trigger = true;
        if (!spec_load_is_temporary(spec, load)) {
            diag_error(build->diag, node->place, node->width, MISTAKE_INVALID_TRIGGER,
                       "the load '%s' cannot be a trigger: a trigger starts during the run, on top "
                       "of another load, and ends before the run does. Or its rate rises, and "
                       "falls back to a steady level",
                       node->text);
        }
        return;
    }
    const char *nearest = text_nearest(node->text, names, count);
    if (nearest != NULL) {
        diag_error(build->diag, node->place, node->width,
                   err_suggest(MISTAKE_UNKNOWN_FAULT, nearest),
                   "no fault or load has the name '%s'; did you mean '%s'?", node->text, nearest);
    } else {
        diag_error(build->diag, node->place, node->width, MISTAKE_UNKNOWN_FAULT,
                   "no fault or load has the name '%s'", node->text);
    }
}

static void read_gate(struct build *build, struct view view, struct spec_metastability *asked)
{
    static const int64_t half = INT64_C(1) << 31;
    static const int64_t whole = INT64_C(1) << 32;
    if (view.node == NULL) {
        return;
    }
    int64_t accept = view_number(view, "accept", 0);
    int64_t reject = view_number(view, "reject", 0);
    int64_t error = view_number(view, "error", 0);
    if (accept <= 0 || accept >= reject || reject >= whole) {
        build_complain(build, view, NULL, MISTAKE_INCONSISTENT_VALUES,
                       "the gate needs 0%% < accept < reject < 100%%");
    }
    if (error <= 0 || error >= half) {
        build_complain(build, view, "error", MISTAKE_OUT_OF_RANGE,
                       "the error probability must be above 0%% and below 50%%");
    }
    asked->has_gate = true;
    asked->gate_accept = (uint64_t)accept;
    asked->gate_reject = (uint64_t)reject;
    asked->gate_error = (uint64_t)error;
}

/* When the trigger is over by the scenario's own times; parts that depend on chance are left out.
 */
static int64_t trigger_end(const struct run_spec *spec)
{
    int64_t end_ns = 0;
    for (uint32_t index = 0; index < spec->fault_count; index++) {
        const struct spec_fault *fault = &spec->faults[index];
        if (fault->is_trigger && fault->has_at) {
            bool is_told = fault->duration.kind == DIST_CONSTANT && !fault->has_no_end;
            int64_t lasts_ns = is_told ? fault->duration.a : 0;
            int64_t until_ns = lasts_ns < spec->limit_ns ? fault->at_ns + lasts_ns : spec->limit_ns;
            end_ns = until_ns > end_ns ? until_ns : end_ns;
        }
    }
    for (uint32_t index = 0; index < spec->load_count; index++) {
        const struct spec_load *load = &spec->loads[index];
        if (load->is_trigger && spec_load_is_temporary(spec, load)) {
            int64_t until_ns = spec_load_end(load);
            end_ns = until_ns > end_ns ? until_ns : end_ns;
        }
        end_ns = max_i64(end_ns, load->rise.until_ns);
    }
    return end_ns;
}

/* For a seed that may not have recovered. Its backlog grows with the length of the run.
 * The criteria are the defaults of `metastability`. */
static struct spec_metastability test_of_suspect(const struct run_spec *spec)
{
    return (struct spec_metastability){.watch_ns = spec->limit_ns,
                                       .probe = SPEC_PROBE_SHED,
                                       .shed_to = SPEC_OWN_SHED_TO,
                                       .probe_ns = max_i64(spec->limit_ns, VERDICT_STABLE_NS),
                                       .ratio_millionths = VERDICT_GOODPUT_MILLIONTHS,
                                       .timeouts_max = (RNG_ALWAYS + 50) / 100, /* 1%, rounded */
                                       .hold_ns = 5 * NS_PER_S,
                                       .within_ns = max_i64(spec->limit_ns / 2, VERDICT_STABLE_NS)};
}

/* Goodput is a share of the requests that the control arm has too. */
static void check_steady_load(struct build *build, struct view view)
{
    bool has_any =
        build->spec->load_count == 0 && view_has(view_at(build->root, "availability"), "estimator");
    for (uint32_t index = 0; index < build->spec->load_count; index++) {
        has_any |= !build->spec->loads[index].is_trigger;
    }
    if (!has_any && build->diag->count == 0) {
        build_complain(build, view, NULL, MISTAKE_MISSING_PREREQUISITE,
                       "a recovery test measures requests: add a 'load' that is not its trigger");
    }
}

static void read_metastability(struct build *build)
{
    struct view view = view_at(build->root, "metastability");
    struct run_spec *spec = build->spec;
    struct spec_metastability *asked = &spec->metastability;
    const bool is_checked = view.node != NULL || part_checks_recovery(spec);
    if (!view_has(build->root, "outages") && view_count(view, "trigger") == 0) {
        spec_mark_rises(spec, is_checked);
    }
    if (view.node == NULL) {
        *asked = test_of_suspect(spec);
        return;
    }
    struct view probe = view_at(view, "probe");
    *asked = (struct spec_metastability){
        .is_asked = true,
        .watch_ns = spec->limit_ns,
        .probe = (enum spec_probe)view_number(probe, "kind", 0),
        .shed_to = (uint64_t)view_number(probe, "to", PROBE_TO_USUAL),
        .probe_ns = view_number(probe, "for", PROBE_NS_USUAL),
        .timeouts_max = (uint64_t)view_number(view, "timeouts", 0),
        .hold_ns = view_number(view, "for", 0),
        .within_ns = view_number(view, "within", WITHIN_NS_USUAL),
        .is_within_required = view_has(view, "within"),
        .place = view.node->place,
    };
    read_gate(build, view_at(view, "gate"), asked);
    struct err err = {0};
    const char *recovered = view_text(view, "recovered");
    if (recovered != NULL && !predicate_goodput(recovered, &asked->ratio_millionths, &err)) {
        build_complain(build, view, "recovered", err_kind_or(&err, MISTAKE_INVALID_CONDITION), "%s",
                       err.text);
    }
    const struct spec_metastability usual = test_of_suspect(spec);
    asked->has_own_terms = asked->is_within_required || asked->hold_ns != usual.hold_ns ||
                           asked->ratio_millionths != usual.ratio_millionths ||
                           asked->timeouts_max != usual.timeouts_max;
    uint32_t count = view_count(view, "trigger");
    if (count == 0) {
        spec_mark_triggers(spec);
    }
    for (uint32_t index = 0; index < count; index++) {
        mark_named(build, view_node(view, "trigger")->items[index]);
    }
    bool has_any = count > 0;
    for (uint32_t index = 0; index < spec->fault_count; index++) {
        has_any |= spec->faults[index].is_trigger;
    }
    for (uint32_t index = 0; index < spec->load_count; index++) {
        has_any |= spec->loads[index].is_trigger || spec_load_has_rise(&spec->loads[index]);
    }
    if (!has_any) {
        build_complain(
            build, view, NULL, MISTAKE_MISSING_PREREQUISITE,
            "there is no trigger: add a fault, a load that starts and ends within the run, or "
            "stages that rise and fall");
    }
    if (view_has(view, "within") && asked->within_ns != WITHIN_NS_USUAL) {
        asked->within_place = view_node(view, "within")->place;
    }
    check_steady_load(build, view);
    asked->left_ns = spec->limit_ns - trigger_end(spec);
}

void build_judging(struct build *build)
{
    read_metastability(build);
    read_expect(build, view_at(build->root, "expect"));
    read_known(build);
    build_availability(build);
    for (uint32_t i = 0; i < build->spec->load_count && build->spec->fleet.is_asked; i++) {
        build->spec->loads[i].rise = (struct spec_rise){0}; /* an episode has one event */
    }
    build_thresholds(build);
    build_episode_goals(build);
    build_write_counts(build);
    build_derived_costs_finish(build);
}
