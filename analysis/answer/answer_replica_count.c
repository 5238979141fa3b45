/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The sentences of an estimate that help to choose the replica count of a store. */
#include "analysis/answer/answering.h"
#include "analysis/figures/downtime.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/outage_test.h"

/* A store may sync each write at a low rate, and only every second at a high one. */
static const char *at_write_rate(struct arena *arena, const struct outcome_downtime *row)
{
    const double rate = row->extras[EXTRA_WRITES_PER_S];
    return rate > 0 ? arena_printf(arena, " at %.*f writes per second", rate < 9.95, rate) : "";
}

static void say_loss(struct answering *answering, const struct outcome_downtime *row)
{
    const struct data_loss *loss = &row->lost_data;
    struct arena *arena = answering->arena;
    const double years = 1 / loss->per_year;
    answer_head(answering, "%sacknowledged writes are lost %s %s%s, mostly through %s%s",
                answer_with_estimate(answering, row), loss->is_too_low ? "at least" : "about",
                years <= 1 ? arena_printf(arena, "%.*f times per year", years > 0.1, loss->per_year)
                : years < 1e6 ? arena_printf(arena, "once in %.*f years", years < 10, years)
                              : "once in over a million years",
                at_write_rate(arena, row), loss->cause,
                loss->is_calculated ? ", whose rate is calculated" : "");
    if (loss->single_episodes > 0 && !loss->is_too_low) {
        answer_say(answering, "none of %llu single failures lost a write, which only rules out %s",
                   (unsigned long long)loss->single_episodes, downtime_loss_bound(arena, loss));
    }
}

static void say_no_loss(struct answering *answering, const struct outcome_downtime *row)
{
    const struct data_loss *loss = &row->lost_data;
    struct arena *arena = answering->arena;
    if (loss->is_too_low) {
        answer_say(answering,
                   "%ssome failures may lose writes, but the episodes did not show how often",
                   answer_with_estimate(answering, row));
    } else {
        answer_say(answering,
                   "%snone of the %llu episodes that read the data back lost a write%s, not even "
                   "single failures%s%s at their "
                   "worst moment. That rules out %s, but not rarer losses",
                   answer_with_estimate(answering, row), (unsigned long long)loss->episodes,
                   at_write_rate(arena, row), loss->spared != NULL ? " or " : "",
                   loss->spared != NULL ? loss->spared : "", downtime_loss_bound(arena, loss));
    }
}

/* A summary without a word on lost data would suggest that there is none. */
static void say_unchecked_loss(struct answering *answering)
{
    const struct asked *asked = answering->asked;
    bool *is_unchecked = arena_alloc_array(answering->arena, asked->cell_count, sizeof(bool));
    uint32_t count = 0;
    uint32_t count_with_episodes = 0;
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        const struct run_spec *spec = asked->cells[i].spec;
        count_with_episodes += asked_has_episodes(spec);
        for (uint32_t k = 0; k < spec->load_count && asked_has_episodes(spec); k++) {
            is_unchecked[i] |=
                !spec->fleet.episodes.measures_loss && spec_load_writes_registers(&spec->loads[k]);
        }
        count += is_unchecked[i];
    }
    if (count > 0) {
        answer_say(answering,
                   "%sthe episodes did not check for lost writes. To do so, add the check '%s'",
                   count < count_with_episodes ? answer_with_all(answering, is_unchecked) : "",
                   SPEC_LOST_WRITES_CHECK);
    }
}

static void say_catch_up(struct answering *answering, const struct outcome_downtime *row)
{
    const double *extras = row->extras;
    answer_say(answering,
               "%sa node's return after its repair costs %s more than a quick one, %s absences of "
               "up to %s",
               answer_with_estimate(answering, row),
               downtime_words(answering->arena, extras[EXTRA_CATCH_UP_S]),
               extras[EXTRA_EXTRAPOLATED] > 0 ? "extrapolated from" : "measured with",
               downtime_words(answering->arena, extras[EXTRA_ABSENCE_S]));
}

/* Each shard has its own leader. */
static void say_shards(struct answering *answering)
{
    const struct question *question = answering->answer.data;
    const uint32_t last = question_point_count(question) - 1;
    const struct asked_cell *cells = answering->asked->cells;
    const struct spec_fleet *small = &cells[question->metrics->figures[0].cell].spec->fleet;
    const struct spec_fleet *large = &cells[question->metrics->figures[last].cell].spec->fleet;
    const bool adds_only_shards =
        small->layout.leaders > 0 && large->machines > small->machines &&
        large->layout.leaders * small->machines >= small->layout.leaders * large->machines;
    if (adds_only_shards) {
        answer_say(answering,
                   "further nodes add shards instead of copies: %u nodes form %u, and %u form %u",
                   small->machines, small->layout.leaders, large->machines, large->layout.leaders);
    }
}

/* Each finding is stated for the last point that has it. */
void answer_store_figures(struct answering *answering)
{
    const struct question *question = answering->answer.data;
    bool has_loss = false;
    bool has_none = false;
    bool has_catch_up = false;
    say_shards(answering);
    say_unchecked_loss(answering);
    for (uint32_t point = question_point_count(question); point-- > 0;) {
        const struct outcome_downtime *row = question->metrics->figures[point].estimate;
        if (row == NULL || row->extras == NULL) {
            continue;
        }
        if (row->lost_data.chance > 0 && !has_loss) {
            has_loss = true;
            say_loss(answering, row);
        } else if (row->lost_data.chance == 0 && !has_none) {
            has_none = true;
            say_no_loss(answering, row);
        }
        if (row->extras[EXTRA_CATCH_UP_S] > 0 && !has_catch_up) {
            has_catch_up = true;
            say_catch_up(answering, row);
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
