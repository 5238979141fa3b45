/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The sentences of an estimate that help to choose the replica count of a store. */
#include "analysis/answer/answering.h"
#include "analysis/figures/downtime.h"
#include "sim/spec/threshold.h"

static bool is_common_limit(const struct outcome_claim *claim)
{
    const struct spec_threshold *threshold =
        claim->kind == OUTCOME_THRESHOLD ? claim->threshold : NULL;
    return threshold != NULL && threshold->estimate.service != NULL &&
           threshold->estimate.machines == 0 && threshold->estimate.cell == NULL &&
           threshold->than == NULL;
}

void answer_fewest_replicas(struct answering *answering)
{
    const struct outcome *outcome = answering->outcome;
    const struct question *question = answering->answer.data;
    const char *noun = NULL;
    bool is_open = false;
    if (outcome->downtime_count == 0 || !question->is_curve || question->variant_count > 1) {
        return;
    }
    for (uint32_t point = 0; point < question->position_count; point++) {
        uint32_t limits = 0;
        uint32_t met = 0;
        uint32_t undecided = 0;
        for (uint32_t i = 0; i < outcome->claim_count; i++) {
            const struct outcome_claim *claim = &outcome->claims[i];
            if (claim->cell == question->metrics->figures[point].cell && is_common_limit(claim)) {
                noun = limits++ == 0 ? "the threshold" : "all thresholds";
                met += claim->status == EXIT_HELD && !claim->is_expected;
                undecided += claim->status == EXIT_UNKNOWN;
            }
        }
        if (limits > 0 && met == limits) {
            answer_state(answering, (struct question_statement){.kind = STATEMENT_FEWEST,
                                                                .metric = question->metrics,
                                                                .point = point});
            answer_say(answering, "the smallest tested size that %s %s is %s",
                       is_open ? "is known to meet" : "meets", noun, question->positions[point]);
            return;
        }
        is_open |= met + undecided == limits;
    }
    if (noun != NULL) {
        answer_say(answering, "no tested size %s %s", is_open ? "is known to meet" : "meets", noun);
    }
}

static const char *with(struct answering *answering, uint32_t point)
{
    const struct question *question = answering->answer.data;
    return question_point_count(question) > 1
               ? arena_printf(answering->arena, "with %s, ",
                              question_point_name(question, point, answering->arena))
               : "";
}

static void say_loss(struct answering *answering, uint32_t point, const struct data_loss *loss)
{
    struct arena *arena = answering->arena;
    const double years = 1 / loss->per_year;
    answer_say(answering, "%sacknowledged writes are lost %s %s, mostly through %s",
               with(answering, point), loss->is_too_low ? "at least" : "about",
               years <= 1 ? arena_printf(arena, "%.*f times per year", years > 0.1, loss->per_year)
               : years < 1e6 ? arena_printf(arena, "once in %.*f years", years < 10, years)
                             : "once in over a million years",
               loss->cause);
}

static void say_no_loss(struct answering *answering, uint32_t point, const struct data_loss *loss)
{
    if (loss->is_too_low) {
        answer_say(answering,
                   "%ssingle failures may lose writes, but the episodes did not show how often",
                   with(answering, point));
    } else {
        answer_say(answering,
                   "%snone of %llu episodes lost a write, not even a failure right after an "
                   "acknowledgement. That rules out routine losses, but not rare bugs",
                   with(answering, point), (unsigned long long)loss->episodes);
    }
}

static void say_catch_up(struct answering *answering, uint32_t point, const double *extras)
{
    answer_say(answering,
               "%sa node's return after its repair costs %s more than a quick one, %s absences of "
               "up to %s",
               with(answering, point), downtime_words(answering->arena, extras[EXTRA_CATCH_UP_S]),
               extras[EXTRA_EXTRAPOLATED] > 0 ? "extrapolated from" : "measured with",
               downtime_words(answering->arena, extras[EXTRA_ABSENCE_S]));
}

/* Each finding is stated for the last point that has it. */
void answer_store_figures(struct answering *answering)
{
    const struct question *question = answering->answer.data;
    bool has_loss = false;
    bool has_none = false;
    bool has_catch_up = false;
    for (uint32_t point = question_point_count(question); point-- > 0;) {
        const struct outcome_downtime *row = question->metrics->figures[point].estimate;
        if (row == NULL || row->extras == NULL) {
            continue;
        }
        if (row->lost_data.chance > 0 && !has_loss) {
            has_loss = true;
            say_loss(answering, point, &row->lost_data);
        } else if (row->lost_data.chance == 0 && !has_none) {
            has_none = true;
            say_no_loss(answering, point, &row->lost_data);
        }
        if (row->extras[EXTRA_CATCH_UP_S] > 0 && !has_catch_up) {
            has_catch_up = true;
            say_catch_up(answering, point, row->extras);
        }
    }
}

void answer_provisional(struct answering *answering)
{
    const struct outcome *outcome = answering->outcome;
    const char **items =
        (const char **)arena_alloc_array(answering->arena, outcome->cell_count, sizeof(*items));
    uint32_t count = 0;
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        const double seconds = answering->figures->cells[i].provisional_s;
        if (seconds > 0) {
            items[count++] =
                arena_printf(answering->arena, "%s%s%s", downtime_brief(answering->arena, seconds),
                             outcome->cell_count > 1 ? " with " : "",
                             outcome->cell_count > 1 ? outcome->cells[i].name : "");
        }
    }
    if (count > 0) {
        answer_say(
            answering,
            "the provisional downtime per year is %s. The missing episodes can change it greatly",
            answer_list(answering, items, count));
    }
}
