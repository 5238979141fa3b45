/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The decision of a sweep: the settings that meet all thresholds and checks, and what ends that
 * range. A configuration meets them only if each of its claims is decided and holds. An expected
 * failure is a failure here. Thresholds for single configurations approve nothing, because they
 * also pin down bad results. A replica count is recommended only against an objective, or a
 * threshold on an estimate such as the downtime.
 *
 * For example, latencies of 10, 40 and 80 ms give "The system meets the threshold up to
 * latency=40ms, but with latency=80ms, the p99 latency was 164 ms (required: < 100ms)". */
#include "analysis/answer/answering.h"
#include "analysis/answer/question_build.h"
#include "analysis/figures/setting_names.h"
#include "sim/base/base.h"
#include "sim/spec/threshold.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#define RANGES_SAID 6 /* one for each value of the other axis */
#define RANGE_MIN   3 /* the tested values that make an axis a range */
#define FEW_DESIGNS 6
#define NO_STEP     UINT32_MAX

enum result { NOT_ASKED, MEETS, OPEN, FAILS };

struct design {
    enum result result;
    uint32_t point;
    uint32_t cell;
    uint32_t thresholds;
    uint32_t crossings;
    bool has_checks;
    bool has_target;                     /* a threshold on an estimate */
    bool fails_check;                    /* or the recovery test */
    const struct outcome_claim *crossed; /* the first */
};

/* The designs in rows, one for each value of the other axis. */
struct deciding {
    struct answering *answering;
    struct arena *arena;
    const struct question *question;
    struct design *designs; /* by point */
    bool is_ordered;        /* the steps are rising numbers */
    bool is_transposed;     /* the steps are the question's variants */
    const char *const *steps;
    const char *const *rows;
    uint32_t step_count;
    uint32_t row_count;
    const uint32_t *order; /* of the steps */
};

/* -------------------------------------------------------------------------------------- results */

static bool is_common(const struct spec_threshold *threshold)
{
    return threshold->cell == NULL && threshold->than == NULL && threshold->estimate.machines == 0;
}

static void take_claim(struct design *design, const struct outcome_claim *claim,
                       const struct outcome_downtime *estimate)
{
    const struct spec_threshold *threshold = claim->threshold;
    const bool is_check = claim->kind == OUTCOME_CHECK;
    if (threshold != NULL &&
        (!is_common(threshold) || (estimate != NULL && threshold->estimate.service != NULL &&
                                   strcmp(threshold->estimate.service, estimate->service) != 0))) {
        return;
    }
    if (claim->kind == OUTCOME_EXPECTATION ||
        (claim->cell == OUTCOME_WHOLE && claim->kind == OUTCOME_SEEDS)) {
        return;
    }
    const bool is_requirement = is_check || threshold != NULL;
    const bool is_open = claim->status == EXIT_UNKNOWN || (is_requirement && claim->is_open);
    const bool fails =
        is_requirement && !is_open && (claim->status != EXIT_HELD || claim->is_expected);
    const enum result result = fails                                   ? FAILS
                               : is_open || claim->status != EXIT_HELD ? OPEN
                               : is_requirement                        ? MEETS
                                                                       : NOT_ASKED;
    design->result = result > design->result ? result : design->result;
    design->thresholds += threshold != NULL;
    design->has_target |= threshold != NULL && threshold->estimate.service != NULL;
    design->has_checks |= is_check;
    design->fails_check |= is_check && fails;
    if (threshold != NULL && fails && design->crossings++ == 0) {
        design->crossed = claim;
    }
}

/* The index of each cell's first claim. Those of the whole campaign come before all others. */
static uint32_t *first_claims(const struct outcome *outcome, struct arena *arena)
{
    uint32_t *firsts = arena_alloc_array(arena, outcome->cell_count + 1, sizeof(*firsts));
    for (uint32_t cell = 0, i = 0; cell <= outcome->cell_count; cell++) {
        while (i < outcome->claim_count &&
               (outcome->claims[i].cell == OUTCOME_WHOLE || outcome->claims[i].cell < cell)) {
            i++;
        }
        firsts[cell] = i;
    }
    return firsts;
}

static struct design design_of(const struct deciding *of, uint32_t point, const uint32_t *firsts)
{
    const struct outcome *outcome = of->answering->outcome;
    const struct question_figure *main = &of->question->metrics->figures[point];
    const bool is_estimate = outcome->downtime_count > 0;
    struct design design = {.point = point, .cell = is_estimate ? main->cell : point};
    if (is_estimate && main->text == NULL) {
        return design;
    }
    const struct outcome_cell *cell = &outcome->cells[design.cell];
    for (uint32_t i = firsts[design.cell]; i < firsts[design.cell + 1]; i++) {
        take_claim(&design, &outcome->claims[i], main->estimate);
    }
    for (uint32_t i = 0; i < firsts[0]; i++) {
        if (outcome->claims[i].status == EXIT_UNKNOWN) {
            take_claim(&design, &outcome->claims[i], main->estimate);
        }
    }
    bool is_recovery_test = false;
    for (const struct question_metric *metric = of->question->metrics; metric != NULL;
         metric = metric->next) {
        const bool is_verdict =
            metric->source == QUESTION_CHECK || metric->source == QUESTION_RECOVERY;
        design.fails_check |= is_verdict && metric->figures[point].is_failed;
        is_recovery_test |= metric->source == QUESTION_RECOVERY;
    }
    const bool has_objective = of->question->objective != NULL;
    const bool is_unsettled =
        cell->missing > 0 || standing_is_withdrawn(cell->standing) ||
        (has_objective && main->is_open) ||
        (is_recovery_test && cell->arms.verdicts[OUTCOME_STABLE] < cell->runs);
    if (design.fails_check || design.result == FAILS || (has_objective && main->is_failed)) {
        design.result = FAILS;
    } else if (is_unsettled) {
        design.result = OPEN;
    } else if ((is_recovery_test || has_objective) && design.result == NOT_ASKED) {
        design.result = MEETS;
    }
    return design;
}

/* ------------------------------------------------------------------------------------- the axis */

static void choose_axis(struct deciding *of)
{
    const struct question *question = of->question;
    const uint32_t least = question->unit != NULL ? 2 : RANGE_MIN;
    const uint32_t *positions = question->position_count >= least ? question->order : NULL;
    const uint32_t *variants =
        positions == NULL && question->variant_count >= RANGE_MIN
            ? names_order(of->arena, question->variants, question->variant_count)
            : NULL;
    of->is_transposed = variants != NULL;
    of->order = of->is_transposed ? variants : positions;
    of->is_ordered = of->order != NULL;
    of->steps = of->is_transposed ? question->variants : question->positions;
    of->rows = of->is_transposed ? question->positions : question->variants;
    of->step_count = of->is_transposed ? question->variant_count : question->position_count;
    of->row_count = of->is_transposed ? question->position_count : question->variant_count;
}

/* True for a single curve over a count of replicas or racks. They are a cost, so the fewest win. */
static bool is_count(const struct deciding *of)
{
    return of->is_ordered && of->row_count == 1 && of->question->unit != NULL;
}

static const struct design *design_at(const struct deciding *of, uint32_t row, uint32_t step)
{
    const uint32_t positions = of->question->position_count;
    return &of->designs[of->is_transposed ? (of->order[step] * positions) + row
                                          : (row * positions) + of->order[step]];
}

/* The steps of a row that meet the requirements. */
struct range {
    uint32_t first; /* NO_STEP: none does */
    uint32_t last;
    bool has_gap;
};

static struct range range_of(const struct deciding *of, uint32_t row)
{
    struct range range = {.first = NO_STEP};
    for (uint32_t step = 0; step < of->step_count; step++) {
        const enum result result = design_at(of, row, step)->result;
        if (result == MEETS) {
            range.has_gap |= range.first != NO_STEP && range.last + 1 < step;
            range.first = range.first == NO_STEP ? step : range.first;
            range.last = step;
        }
    }
    return range;
}

/* ---------------------------------------------------------------------------------------- words */

static const char *name_of(const struct deciding *of, const struct design *design)
{
    return question_point_name(of->question, design->point, of->arena);
}

/* "up to rate=8/s" */
static const char *range_text(const struct deciding *of, struct range range)
{
    const char *first = of->steps[of->order[range.first]];
    const char *last = of->steps[of->order[range.last]];
    const bool has_lowest = range.first == 0;
    const bool has_highest = range.last + 1 == of->step_count;
    if (range.first == range.last && (of->row_count == 1 || (!has_lowest && !has_highest))) {
        return arena_printf(of->arena, "only with %s", first);
    }
    if (has_lowest != has_highest) {
        return has_lowest ? arena_printf(of->arena, "up to %s", last)
                          : arena_printf(of->arena, "from %s on", first);
    }
    const char *key_end = strchr(last, '=');
    return arena_printf(of->arena, "with %s to %s", first, key_end != NULL ? key_end + 1 : last);
}

/* The ranges of the rows that have one. Adjacent rows with the same range share it. NULL: they are
 * too many, one has a gap, or only the rows differ. */
static const char *ranges_text(const struct deciding *of)
{
    const char *items[RANGES_SAID];
    const char *previous = "";
    uint32_t count = 0;
    bool has_edge = of->row_count == 1;
    for (uint32_t row = 0; row < of->row_count && of->is_ordered; row++) {
        const struct range range = range_of(of, row);
        if (range.first == NO_STEP) {
            continue;
        }
        if (range.has_gap || count == RANGES_SAID) {
            return NULL;
        }
        const char *text = range_text(of, range);
        has_edge |= range.last - range.first + 1 < of->step_count;
        if (count > 0 && strcmp(text, previous) == 0) {
            items[count - 1] = arena_printf(of->arena, "%s or %s", items[count - 1], of->rows[row]);
        } else {
            items[count++] = of->row_count == 1
                                 ? text
                                 : arena_printf(of->arena, "%s for %s", text, of->rows[row]);
        }
        previous = text;
    }
    return count > 0 && has_edge ? answer_list(of->answering, items, count) : NULL;
}

/* The figure that shows the design's crossed threshold; NULL: the table lacks it. */
static const struct question_metric *metric_of(const struct deciding *of,
                                               const struct design *design)
{
    const struct question_metric *metric = of->question->metrics;
    while (metric != NULL && metric->figures[design->point].crossed != design->crossed->threshold) {
        metric = metric->next;
    }
    return metric;
}

/* "with loss=20%, the success rate was 60% (required: > 99.9%)" */
static const char *reason_of(const struct deciding *of, const struct design *design)
{
    if (design->crossed == NULL) {
        return arena_printf(of->arena, "with %s, %s", name_of(of, design),
                            design->result == FAILS ? "it misses the objective"
                                                    : "the result is unknown");
    }
    const struct question_metric *metric = metric_of(of, design);
    const struct outcome_claim *claim = design->crossed;
    const bool is_estimate = of->answering->outcome->downtime_count > 0;
    answer_cite(of->answering, is_estimate ? OUTCOME_ASKS_AVAILABILITY : OUTCOME_ASKS_THRESHOLD,
                claim);
    if (metric == NULL) {
        return arena_printf(of->arena, "with %s, the threshold '%s' was crossed (observed: %s)",
                            name_of(of, design), claim->name, claim->observed);
    }
    const struct question_statement statement = {
        .kind = STATEMENT_VALUE, .metric = metric, .point = design->point};
    const char *required = question_requirement(of->arena, claim->threshold);
    return arena_printf(of->arena, "with %s, the %s %s %s (required: %s)", name_of(of, design),
                        metric->title, metric->source == QUESTION_ESTIMATE ? "is" : "was",
                        answer_state(of->answering, statement),
                        required + strcspn(required, "<>=!"));
}

/* By how much a design misses. Each further threshold counts more than any distance. */
static double miss_of(const struct design *design)
{
    const double limit = design->crossed->threshold->limit.value;
    const double distance = fabs(design->crossed->value - limit);
    const double relative = distance / (distance + fabs(limit));
    return design->crossings + (isnan(relative) ? 1 : relative);
}

/* Of two designs, the one that crosses a threshold by less. Either may be NULL. */
static const struct design *nearer(const struct design *best, const struct design *other)
{
    return other->crossed != NULL && (best == NULL || miss_of(other) < miss_of(best)) ? other
                                                                                      : best;
}

static const struct design *nearest_miss(const struct deciding *of)
{
    const struct design *best = NULL;
    for (uint32_t point = 0; point < question_point_count(of->question); point++) {
        best = nearer(best, &of->designs[point]);
    }
    return best;
}

/* What ends the range at its two sides. Fewer replicas need not be worse, so of those it takes the
 * nearest miss. */
static const char *edges_text(const struct deciding *of)
{
    const struct range range = of->is_ordered ? range_of(of, 0) : (struct range){.first = NO_STEP};
    if (of->row_count > 1 || range.first == NO_STEP || (range.has_gap && !is_count(of))) {
        return reason_of(of, nearest_miss(of));
    }
    const struct design *below = NULL;
    for (uint32_t step = 0; step < range.first && is_count(of); step++) {
        below = nearer(below, design_at(of, 0, step));
    }
    below = below == NULL && range.first > 0 ? design_at(of, 0, range.first - 1) : below;
    uint32_t above = range.first;
    while (above < of->step_count && design_at(of, 0, above)->result == MEETS) {
        above++;
    }
    const char *low = below != NULL ? reason_of(of, below) : NULL;
    const char *high = above < of->step_count ? reason_of(of, design_at(of, 0, above)) : NULL;
    return low == NULL    ? high
           : high == NULL ? low
                          : arena_printf(of->arena, "%s, and %s", low, high);
}

/* ----------------------------------------------------------------------------------- the decision
 */

struct tally {
    uint32_t results[FAILS + 1];
    uint32_t thresholds; /* the most of one design */
    bool has_checks;
    bool has_target;
    bool fails_check;
    bool crosses;
    bool *is_meeting; /* by cell */
};

static struct tally tally_of(const struct deciding *of)
{
    struct tally tally = {.is_meeting =
                              arena_alloc_array(of->arena, of->answering->outcome->cell_count, 1)};
    for (uint32_t point = 0; point < question_point_count(of->question); point++) {
        const struct design *design = &of->designs[point];
        tally.results[design->result]++;
        tally.thresholds =
            design->thresholds > tally.thresholds ? design->thresholds : tally.thresholds;
        tally.has_target |= design->has_target;
        tally.has_checks |= design->has_checks;
        tally.fails_check |= design->fails_check;
        tally.crosses |= design->crossed != NULL;
        tally.is_meeting[design->cell] |= design->result == MEETS;
    }
    return tally;
}

/* The verb, in the plural, and its object: "meet" and "both thresholds". */
struct goal {
    const char *verb;
    const char *object;
};

static struct goal goal_of(const struct deciding *of, const struct tally *tally)
{
    const bool is_recovery_test = of->question->metrics->source == QUESTION_RECOVERY;
    if (of->question->objective != NULL) {
        const bool has_others = tally->has_target || tally->crosses || tally->fails_check;
        return (struct goal){"meet",
                             names_join_words(of->arena, of->question->objective,
                                              has_others ? "and all other requirements" : "")};
    }
    if (tally->thresholds == 0) {
        return is_recovery_test
                   ? (struct goal){"recover", arena_printf(of->arena, "from the %s",
                                                           answer_trigger(of->answering))}
                   : (struct goal){"meet", "all checks"};
    }
    return (struct goal){"meet", tally->has_checks        ? "all thresholds and checks"
                                 : tally->thresholds == 1 ? "the threshold"
                                 : tally->thresholds == 2 ? "both thresholds"
                                                          : "all thresholds"};
}

static const char *fewest_text(const struct deciding *of, struct goal goal, struct range range)
{
    const struct design *design = design_at(of, 0, range.first);
    bool is_certain = true;
    for (uint32_t step = 0; step < range.first; step++) {
        is_certain = is_certain && design_at(of, 0, step)->result != OPEN;
    }
    answer_state(of->answering, (struct question_statement){.kind = STATEMENT_FEWEST,
                                                            .metric = of->question->metrics,
                                                            .point = design->point});
    of->answering->fewest = &of->question->metrics->figures[design->point];
    const char *name = name_of(of, design);
    const bool is_one = strtoul(name, NULL, 10) == 1;
    return arena_printf(of->arena, "of the tested counts, %s %s the fewest that %s%s%s %s", name,
                        is_one ? "is" : "are", is_certain ? "" : "certainly ", goal.verb,
                        is_one ? "s" : "", goal.object);
}

/* Names the designs that meet the goal. */
static const char *decision_text(const struct deciding *of, const struct tally *tally)
{
    const struct goal goal = goal_of(of, tally);
    if (tally->results[MEETS] == 0) {
        return arena_printf(of->arena, "no tested configuration %s%s%s %s",
                            tally->results[OPEN] > 0 ? "is known to " : "", goal.verb,
                            tally->results[OPEN] > 0 ? "" : "s", goal.object);
    }
    if (is_count(of)) {
        return fewest_text(of, goal, range_of(of, 0));
    }
    const bool is_mixed = tally->results[OPEN] + tally->results[FAILS] > 0;
    const char *settings = is_mixed || of->row_count == 1 ? ranges_text(of) : NULL;
    return arena_printf(of->arena, "the system %ss %s %s", goal.verb, goal.object,
                        settings != NULL ? settings
                                         : answer_settings(of->answering, tally->is_meeting));
}

bool answer_compares_figures(const struct answering *answering)
{
    const struct run_spec *spec = answering->asked->cells[0].spec;
    const struct question_metric *first = answering->answer.data->metrics;
    bool compares = first != NULL && first->has_caption;
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        compares |= !is_common(&spec->thresholds[i]) ||
                    !question_is_shared(answering->asked, &spec->thresholds[i]);
    }
    return compares;
}

bool answer_decision(struct answering *answering)
{
    const struct question *question = answering->answer.data;
    struct deciding of = {.answering = answering, .arena = answering->arena, .question = question};
    if (question->metrics == NULL || answering->outcome->cell_count < 2 ||
        question_point_count(question) < 2) {
        return false;
    }
    const uint32_t *firsts = first_claims(answering->outcome, of.arena);
    of.designs = arena_alloc_array(of.arena, question_point_count(question), sizeof(*of.designs));
    for (uint32_t point = 0; point < question_point_count(question); point++) {
        of.designs[point] = design_of(&of, point, firsts);
    }
    choose_axis(&of);
    const struct tally tally = tally_of(&of);
    /* In a small sweep without a range, the sentences of a failed check name those that pass. */
    const bool is_large = question_point_count(question) > FEW_DESIGNS;
    const bool has_choice = tally.results[MEETS] > 0 && (is_large || ranges_text(&of) != NULL);
    const bool is_worth = tally.crosses || question->objective != NULL ||
                          (tally.fails_check ? has_choice
                                             : tally.thresholds > 0 && tally.results[MEETS] > 0 &&
                                                   !answer_compares_figures(answering));
    if (!is_worth || (question->is_curve && !tally.has_target && question->objective == NULL)) {
        return false;
    }
    const char *text = decision_text(&of, &tally);
    answering->answer.decision = answer_capitalized(of.arena, text);
    answering->answer.data->is_meeting = tally.is_meeting;
    answering->named = tally.is_meeting;
    answering->has_edges = tally.crosses && !tally.fails_check && !is_count(&of);
    const char *edges = tally.crosses && !tally.fails_check ? edges_text(&of) : NULL;
    if (answering->has_edges) {
        answer_head(answering, "%s%s %s", text, tally.results[MEETS] > 0 ? ", but" : ":", edges);
        return true;
    }
    answer_head(answering, "%s", text);
    if (edges != NULL) {
        answer_say(answering, "%s", edges);
    }
    return true;
}
