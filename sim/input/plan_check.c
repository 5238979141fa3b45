/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks settings against all cells of a plan. */
#include "sim/input/plan_check.h"

#include "sim/base/units.h"
#include "sim/spec/judging.h"
#include "sim/spec/threshold.h"

#include <inttypes.h>

static bool is_in_label(const struct plan *plan, const char *text)
{
    bool is_found = false;
    for (uint32_t cell = 0; cell < plan->cell_count && !is_found; cell++) {
        is_found = strstr(plan->cells[cell].label, text) != NULL;
    }
    return is_found;
}

/* Complains when no cell's label contains the text: it would expect nothing. */
static void check_text(const struct plan *plan, const char *text, struct spec_place place,
                       struct diag *diag)
{
    if (!plan_is_all(text) && !is_in_label(plan, text)) {
        diag_error(diag, place, 1, MISTAKE_UNKNOWN_CONFIGURATION,
                   "no cell of the sweep has '%s' in its label", text);
    }
}

/* Complains when a limit is about fleets of a size that no cell has. */
static void check_machines(const struct plan *plan, const struct spec_threshold *threshold,
                           struct diag *diag)
{
    const uint32_t machines = threshold->estimate.machines;
    bool is_found = machines == 0 || diag_has(diag, threshold->place);
    for (uint32_t cell = 0; cell < plan->cell_count && !is_found; cell++) {
        is_found = plan->cells[cell].spec.fleet.machines == machines;
    }
    if (!is_found) {
        diag_error(diag, threshold->place, 1, MISTAKE_UNKNOWN_CONFIGURATION,
                   "no configuration of the sweep has %" PRIu32 " machines", machines);
    }
}

static void check_sizes(const struct plan *plan, struct diag *diag)
{
    for (uint32_t cell = 0; cell < plan->cell_count; cell++) {
        const struct run_spec *spec = &plan->cells[cell].spec;
        for (uint32_t index = 0; index < spec->threshold_count; index++) {
            check_machines(plan, &spec->thresholds[index], diag);
        }
    }
}

/* Does the cell have these whole settings, this fault, check or threshold, or one on this gauge? */
static bool has_subject(const struct cell *cell, const char *subject)
{
    const size_t length = strlen(subject);
    bool is_found = spec_has_check(&cell->spec, subject);
    for (uint32_t i = 0; i < cell->spec.expect_check_count && !is_found; i++) {
        is_found = strcmp(cell->spec.expect_checks[i], subject) == 0;
    }
    for (const char *at = cell->label; *at != '\0' && !is_found; at++) {
        is_found = (at == cell->label || at[-1] == ' ') && strncmp(at, subject, length) == 0 &&
                   (at[length] == '\0' || at[length] == ' ');
    }
    for (uint32_t i = 0; i < cell->spec.threshold_count && !is_found; i++) {
        const struct spec_threshold *threshold = &cell->spec.thresholds[i];
        is_found = strcmp(threshold->text, subject) == 0 ||
                   (threshold->gauge.name != NULL && strcmp(threshold->gauge.name, subject) == 0);
    }
    for (uint32_t i = 0; i < cell->spec.fault_count && !is_found; i++) {
        is_found = strcmp(cell->spec.faults[i].name, subject) == 0;
    }
    return is_found;
}

static void check_captions(const struct plan *plan, struct diag *diag)
{
    const struct yaml_node *captions = yaml_find(scenario_tree(plan->scenario), "captions");
    for (uint32_t i = 0; captions != NULL && i < captions->count; i++) {
        const struct yaml_node *key = captions->keys[i];
        bool is_found = false;
        for (uint32_t cell = 0; cell < plan->cell_count && !is_found; cell++) {
            is_found = has_subject(&plan->cells[cell], key->text);
        }
        if (!is_found) {
            diag_warn(diag, key->place, key->width, MISTAKE_UNKNOWN_CONFIGURATION,
                      "this caption has no effect, because no label, fault, check or threshold "
                      "has '%s'",
                      key->text);
        }
    }
}

/* Not with overrides or axes of the caller's: the cells that a text is about may be left out. */
static void check_texts(const struct plan *plan, struct diag *diag)
{
    const struct run_spec *spec = &plan->cells[0].spec;
    check_captions(plan, diag);
    /* Only a warning, because released versions run such a scenario. */
    for (uint32_t index = 0; index < spec->expect_cell_count; index++) {
        if (!is_in_label(plan, spec->expect_cells[index])) {
            diag_warn(diag, spec->expect_place, 1, MISTAKE_UNKNOWN_CONFIGURATION,
                      "'%s' in expect.cells has no effect, because no label has it. The first "
                      "label is '%s'",
                      spec->expect_cells[index], plan->cells[0].label);
        }
    }
    for (uint32_t verdict = 0; verdict < SPEC_VERDICT_COUNT; verdict++) {
        const struct spec_verdict_cells *cells = &spec->expect_verdicts[verdict];
        for (uint32_t index = 0; index < cells->count; index++) {
            check_text(plan, cells->texts[index], cells->place, diag);
        }
    }
    for (uint32_t index = 0; index < spec->because_count; index++) {
        check_text(plan, spec->because[index].cells, spec->because[index].place, diag);
    }
    for (uint32_t index = 0; index < spec->threshold_count; index++) {
        const struct spec_threshold *threshold = &spec->thresholds[index];
        if (threshold->cell != NULL) {
            check_text(plan, threshold->cell, threshold->place, diag);
        }
        if (threshold->than != NULL) {
            check_text(plan, threshold->than, threshold->place, diag);
        }
    }
}

/* How long an answer can take before all clients have hung up. */
static int64_t longest_answer(const struct run_spec *spec)
{
    int64_t longest_ns = spec->load_count == 0 ? INT64_MAX : 0;
    for (uint32_t load = 0; load < spec->load_count; load++) {
        const int64_t deadline_ns = spec->loads[load].client.deadline_ns;
        longest_ns = deadline_ns > longest_ns ? deadline_ns : longest_ns;
    }
    for (uint32_t fault = 0; fault < spec->fault_count; fault++) {
        longest_ns = spec->faults[fault].load_policies != NULL ? INT64_MAX : longest_ns;
    }
    return longest_ns;
}

/* Latency is that of answers, so no limit beyond the clients' deadlines is ever crossed. */
static void check_latencies(const struct plan *plan, struct diag *diag)
{
    const struct run_spec *spec = &plan->cells[0].spec;
    for (uint32_t index = 0; index < spec->threshold_count; index++) {
        const struct spec_threshold *threshold = &spec->thresholds[index];
        const enum threshold_comparison comparison = threshold->limit.comparison;
        if (threshold->limit.metric != THRESHOLD_LATENCY || threshold->hop.to != NULL ||
            diag_has(diag, threshold->place) ||
            (comparison != THRESHOLD_LESS && comparison != THRESHOLD_LESS_EQUAL)) {
            continue;
        }
        int64_t longest_ns = 0;
        for (uint32_t i = 0; i < plan->cell_count; i++) {
            const struct cell *cell = &plan->cells[i];
            const bool is_meant =
                threshold->cell == NULL || strstr(cell->label, threshold->cell) != NULL;
            const int64_t here_ns = is_meant ? longest_answer(&cell->spec) : 0;
            longest_ns = here_ns > longest_ns ? here_ns : longest_ns;
        }
        if (longest_ns < INT64_MAX && threshold->limit.value > (double)longest_ns) {
            char longest[32];
            diag_demand(diag, threshold->place, (uint32_t)strlen(threshold->expression),
                        MISTAKE_CANNOT_FAIL,
                        "latency: '%s' cannot fail: latency covers only successful operations, and "
                        "clients time out after %s; use 'failures' to limit failed operations",
                        threshold->expression,
                        units_format_duration(longest_ns, longest, sizeof(longest)));
        }
    }
}

/* Axes of the sweep on which two cells differ. */
static uint32_t distance(const struct cell *left, const struct cell *right)
{
    uint32_t count = 0;
    for (uint32_t axis = 0; axis < left->set_count; axis++) {
        count += strcmp(left->sets[axis], right->sets[axis]) != 0 ? 1 : 0;
    }
    return count;
}

/* Had both cells the same chances? A chain has none, and episodes share their pilots. */
static bool has_common_seeds(const struct cell *left, const struct cell *right)
{
    const enum spec_estimator estimator = left->spec.fleet.estimator;
    return !left->spec.fleet.is_asked ||
           (estimator == right->spec.fleet.estimator && estimator != SPEC_ESTIMATOR_EXACT &&
            estimator != SPEC_ESTIMATOR_DECOMPOSE);
}

/* Finds the cell that a threshold on a difference takes from this one; the threshold is elsewhere
 * when there is none, which is a mistake when the plan is whole. */
static void find_other(const struct plan *plan, const struct cell *cell,
                       struct spec_threshold *threshold, bool is_whole, struct diag *diag)
{
    uint32_t nearest = UINT32_MAX;
    const struct cell *ties[2] = {NULL, NULL};
    for (uint32_t index = 0; index < plan->cell_count; index++) {
        const struct cell *other = &plan->cells[index];
        const uint32_t far = distance(cell, other);
        if (other == cell || strstr(other->label, threshold->than) == NULL || far > nearest) {
            continue;
        }
        ties[1] = far == nearest ? other : NULL;
        if (far < nearest) {
            ties[0] = other;
            threshold->than_cell = index;
        }
        nearest = far;
    }
    threshold->is_elsewhere = ties[0] == NULL || ties[1] != NULL;
    if (diag_has(diag, threshold->place)) {
        return;
    }
    if (strstr(cell->label, threshold->than) != NULL) {
        diag_error(diag, threshold->place, 1, MISTAKE_AMBIGUOUS_CONFIGURATION,
                   "the cell '%s' has both '%s' and '%s' in its label: use texts that match "
                   "different cells",
                   cell->label, threshold->cell, threshold->than);
    } else if (ties[0] == NULL && is_whole) {
        diag_error(diag, threshold->place, 1, MISTAKE_UNKNOWN_CONFIGURATION,
                   "no other cell of the sweep has '%s' in its label", threshold->than);
    } else if (ties[0] != NULL && ties[1] != NULL) {
        diag_error(diag, threshold->place, 1, MISTAKE_AMBIGUOUS_CONFIGURATION,
                   "the cell '%s' could be compared with '%s' or '%s': write more of the label "
                   "after 'than:'",
                   cell->label, ties[0]->label, ties[1]->label);
    } else if (ties[0] != NULL && !has_common_seeds(cell, ties[0])) {
        diag_error(diag, threshold->place, 1, MISTAKE_INVALID_COMPARISON,
                   "the cells '%s' and '%s' have no seeds in common: both need the same "
                   "'estimator', crude, is or restart",
                   cell->label, ties[0]->label);
    }
}

void plan_find_others(const struct plan *plan, bool is_whole, struct diag *diag)
{
    for (uint32_t cell = 0; cell < plan->cell_count; cell++) {
        const struct run_spec *spec = &plan->cells[cell].spec;
        for (uint32_t index = 0; index < spec->threshold_count; index++) {
            struct spec_threshold *threshold = &spec->thresholds[index];
            if (threshold->than != NULL && !threshold->is_elsewhere) {
                find_other(plan, &plan->cells[cell], threshold, is_whole, diag);
            }
        }
    }
}

/* Complains of what only episodes of the real code heed, when no cell's fleet is asked by them. */
static void check_episodes(const struct plan *plan, struct diag *diag)
{
    struct spec_place episodes = {0};
    struct spec_place validate = {0};
    for (uint32_t cell = 0; cell < plan->cell_count; cell++) {
        const struct spec_fleet *fleet = &plan->cells[cell].spec.fleet;
        if (fleet->estimator == SPEC_ESTIMATOR_DECOMPOSE) {
            return;
        }
        episodes = episodes.line > 0 ? episodes : fleet->episodes.place;
        validate = validate.line > 0 ? validate : fleet->episodes.validate_place;
    }
    static const char text[] = "'%s' applies only to the estimator 'decompose', and %s";
    const char *why = plan->cell_count > 1 ? "no configuration of the sweep uses it"
                                           : "this scenario uses another estimator";
    if (episodes.line > 0) {
        diag_error(diag, episodes, 1, MISTAKE_UNSUPPORTED_ESTIMATOR, text, "episodes", why);
    }
    if (validate.line > 0) {
        diag_error(diag, validate, 1, MISTAKE_UNSUPPORTED_ESTIMATOR, text, "validate", why);
    }
}

/* Complains of a sequential rule when every fleet is told by a closed form, which needs no runs. */
static void check_precision(const struct plan *plan, struct diag *diag)
{
    struct spec_place place = {0};
    for (uint32_t cell = 0; cell < plan->cell_count; cell++) {
        const struct spec_fleet *fleet = &plan->cells[cell].spec.fleet;
        if (!fleet->is_asked || fleet->estimator != SPEC_ESTIMATOR_EXACT) {
            return;
        }
        place = place.line > 0 ? place : fleet->precision_place;
    }
    if (place.line > 0) {
        diag_error(
            diag, place, 1, MISTAKE_NO_EFFECT,
            "'precision' has no effect with the estimator 'exact', which has no sampling error");
    }
}

/* Does some load of some cell read this very value, and heed it? */
static bool is_bound_heeded(const struct plan *plan, const struct spec_place *place)
{
    for (uint32_t cell = 0; cell < plan->cell_count; cell++) {
        const struct run_spec *spec = &plan->cells[cell].spec;
        for (uint32_t load = 0; load < spec->load_count; load++) {
            const struct spec_client *client = &spec->loads[load].client;
            if (client->pushback == SPEC_PUSHBACK_BOUNDED &&
                client->pushback_max_place.line == place->line &&
                client->pushback_max_place.column == place->column) {
                return true;
            }
        }
    }
    return false;
}

/* Complains of a pushbackMax that no load's way with pushback heeds. */
static void check_pushback(const struct plan *plan, struct diag *diag)
{
    for (uint32_t cell = 0; cell < plan->cell_count; cell++) {
        const struct run_spec *spec = &plan->cells[cell].spec;
        for (uint32_t load = 0; load < spec->load_count; load++) {
            const struct spec_place place = spec->loads[load].client.pushback_max_place;
            if (place.line > 0 && !diag_has(diag, place) && !is_bound_heeded(plan, &place)) {
                diag_error(diag, place, 1, MISTAKE_MISSING_PREREQUISITE,
                           "'pushbackMax' requires 'pushback: bounded'");
            }
        }
    }
}

/* Complains when nothing can take as long to come back as it may. A trigger that outlasts the run
 * is a matter of its own: the arms are cut, and say so. */
static void check_within(const struct plan *plan, struct diag *diag)
{
    for (uint32_t cell = 0; cell < plan->cell_count; cell++) {
        const struct spec_metastability *asked = &plan->cells[cell].spec.metastability;
        char left[32];
        if (asked->is_asked && asked->within_place.line > 0 && asked->left_ns > 0 &&
            asked->within_ns > asked->left_ns && !diag_has(diag, asked->within_place)) {
            diag_error(diag, asked->within_place, 1, MISTAKE_RUN_TOO_SHORT,
                       "only %s of time.limit remain after the trigger: shorten 'within', or raise "
                       "'time.limit'",
                       units_format_duration(asked->left_ns, left, sizeof(left)));
        }
    }
}

void plan_check_cells(const struct plan *plan, struct diag *diag)
{
    check_texts(plan, diag);
    check_sizes(plan, diag);
    check_latencies(plan, diag);
    check_episodes(plan, diag);
    check_precision(plan, diag);
    check_pushback(plan, diag);
    check_within(plan, diag);
}
