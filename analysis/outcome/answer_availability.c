/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The answer of a campaign that estimates availability. It starts with the largest difference
 * between configurations. With several services or variants, it then describes the one with the
 * most downtime at the largest replica count, and names the best. */
#include "analysis/outcome/answer.h"

#include "analysis/fleet/decompose.h"
#include "analysis/outcome/downtime.h"

#include <math.h>
#include <string.h>

#define COUNTS_SAID  4 /* replica counts; of more, only the largest and the smallest are said */
#define LIKENESS_MAX 3

static double value_of(const struct outcome_downtime *row)
{
    return row->estimate.is_bound ? 0 : row->estimate.unavailability;
}

/* The best and the worst row among those with the most machines. */
struct extremes {
    const struct outcome_downtime *best;
    const struct outcome_downtime *worst;
    bool has_services; /* more than one */
};

static struct extremes find_extremes(const struct outcome *outcome)
{
    const struct outcome_downtime *first = &outcome->downtimes[0];
    struct extremes found = {first, first, false};
    for (uint32_t i = 1; i < outcome->downtime_count; i++) {
        const struct outcome_downtime *row = &outcome->downtimes[i];
        found.has_services = found.has_services || strcmp(row->service, first->service) != 0;
        if (row->is_loss != first->is_loss || row->replicas < found.worst->replicas) {
            continue;
        }
        const bool is_larger = row->replicas > found.worst->replicas;
        found.best = is_larger || value_of(row) < value_of(found.best) ? row : found.best;
        found.worst = is_larger || value_of(row) > value_of(found.worst) ? row : found.worst;
    }
    return found;
}

static void say_loss(struct answering *answering, const struct outcome_downtime *row)
{
    const struct spec_placement *placement =
        &answering->judging->asked->cells[row->cell].spec->fleet.placement;
    const struct estimate *estimate = &row->estimate;
    const char *cell = answering->outcome->cells[row->cell].name;
    answer_say(answering,
               "With %s, a simultaneous failure of %u of %u nodes loses data with a probability "
               "of %s%.3g%%",
               *cell == '\0' ? row->service : cell, placement->lost, placement->nodes,
               estimate->is_bound ? "at most " : "",
               100 * (estimate->is_bound ? estimate->interval.high : estimate->unavailability));
}

/* "5 replicas (service writes, crews=1)" */
static const char *subject_of(struct arena *arena, const struct outcome_downtime *row,
                              bool has_services)
{
    const bool has_variant = *row->variant != '\0';
    const char *count =
        arena_printf(arena, "%u replica%s", row->replicas, row->replicas == 1 ? "" : "s");
    const char *service =
        has_services ? arena_printf(arena, "service %s%s", row->service, has_variant ? ", " : "")
                     : "";
    const char *variant = has_variant ? arena_printf(arena, "%s", row->variant) : "";
    return has_services || has_variant ? arena_printf(arena, "%s (%s%s)", count, service, variant)
                                       : count;
}

/* "the downtime is 2.5 minutes per year", or what is known without an observed outage. */
static const char *clause_of(struct arena *arena, const struct outcome_downtime *row)
{
    if (isnan(row->seconds.value)) {
        return "no outage was observed";
    }
    if (decompose_is_lower_bound(row->sums)) {
        return arena_printf(arena,
                            "the downtime is at least %s per year, because not every outage was "
                            "observed to its end",
                            downtime_words(arena, row->seconds.value));
    }
    return arena_printf(arena, "%s %s per year",
                        row->seconds.is_bound ? "no outage was observed, so the downtime is at most"
                                              : "the downtime is",
                        downtime_words(arena, row->seconds.value));
}

static void say_smaller_counts(struct answering *answering, const struct outcome_downtime *largest)
{
    uint32_t count = 0;
    for (const struct outcome_downtime *row = largest; row != NULL; row = row->fewer) {
        count++;
    }
    for (const struct outcome_downtime *row = largest->fewer; row != NULL; row = row->fewer) {
        if (count <= COUNTS_SAID || row->fewer == NULL) {
            answer_say(answering, "With %u replica%s, %s", row->replicas,
                       row->replicas == 1 ? "" : "s", clause_of(answering->arena, row));
        }
    }
}

/* Two rows of different configurations. */
struct contrast {
    const struct outcome_downtime *worse;
    const struct outcome_downtime *better;
    uint32_t likeness;
    double seconds;
};

static bool is_measured(const struct outcome_downtime *row)
{
    return !row->is_loss && !row->seconds.is_bound && !downtime_is_lower_bound(row);
}

/* A difference is easiest to explain within one service, and if only the replica count or only the
 * variant changes. */
static uint32_t likeness_of(const struct outcome_downtime *left,
                            const struct outcome_downtime *right)
{
    const bool shares_one =
        left->replicas == right->replicas || strcmp(left->variant, right->variant) == 0;
    return (strcmp(left->service, right->service) == 0 ? 2u : 0u) + (shares_one ? 1u : 0u);
}

static struct contrast find_contrast(const struct outcome *outcome)
{
    struct contrast found = {0};
    for (uint32_t i = 0; i < outcome->downtime_count; i++) {
        const struct outcome_downtime *worse = &outcome->downtimes[i];
        for (uint32_t k = 0; k < outcome->downtime_count && is_measured(worse); k++) {
            const struct outcome_downtime *better = &outcome->downtimes[k];
            const double seconds = worse->seconds.value - better->seconds.value;
            if (!(seconds > 0) || worse->cell == better->cell || !is_measured(better) ||
                (found.likeness == LIKENESS_MAX && seconds <= found.seconds)) {
                continue;
            }
            const uint32_t likeness = likeness_of(worse, better);
            if (likeness > found.likeness ||
                (likeness == found.likeness && seconds > found.seconds)) {
                found = (struct contrast){worse, better, likeness, seconds};
            }
        }
    }
    return found;
}

static void say_difference(struct answering *answering, bool has_services)
{
    struct arena *arena = answering->arena;
    const struct contrast contrast = find_contrast(answering->outcome);
    if (contrast.worse == NULL) {
        return;
    }
    const bool is_certain = downtime_difference(contrast.worse, contrast.better).low > 0;
    answer_say(answering, "The %sdifference is %s less downtime per year with %s than with %s%s",
               answering->outcome->cell_count > 2 ? "largest " : "",
               downtime_words(arena, contrast.seconds),
               subject_of(arena, contrast.better, has_services),
               subject_of(arena, contrast.worse, has_services),
               is_certain ? "" : ", but its confidence interval includes 0");
}

static void say_downtime(struct answering *answering, const struct extremes *extremes)
{
    struct arena *arena = answering->arena;
    const struct outcome_downtime *row = extremes->worst;
    const struct downtime_cause *cause = downtime_largest_cause(row);
    answer_say(answering, "With %s, %s", subject_of(arena, row, extremes->has_services),
               clause_of(arena, row));
    say_smaller_counts(answering, row);
    if (row->cause_count > 1 && row->fewer != NULL) {
        answer_say(answering, "The largest cause with %u replicas is %s (%.0f%%)", row->replicas,
                   cause->title, 100 * cause->share);
    } else if (row->cause_count > 1) {
        answer_say(answering, "The largest cause is %s (%.0f%%)", cause->title, 100 * cause->share);
    }
    /* A loose upper bound does not show that its row is better. */
    if (extremes->best != row && extremes->best->seconds.value < row->seconds.value &&
        !decompose_is_lower_bound(extremes->best->sums)) {
        answer_say(answering, "The best case is %s, where %s",
                   subject_of(arena, extremes->best, extremes->has_services),
                   clause_of(arena, extremes->best));
    }
}

/* Does the scenario demand anything, apart from the checks that every run has? */
static bool has_requirement(const struct answering *answering)
{
    const struct asked *asked = answering->judging->asked;
    bool has_any = asked->baseline != NULL;
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        const struct run_spec *spec = asked->cells[i].spec;
        has_any = has_any || spec->check_count > 0 || spec->metastability.is_asked;
    }
    for (uint32_t i = 0; i < answering->outcome->claim_count; i++) {
        const enum outcome_kind kind = answering->outcome->claims[i].kind;
        has_any = has_any || kind == OUTCOME_THRESHOLD || kind == OUTCOME_EXPECTATION ||
                  kind == OUTCOME_DECOMPOSITION;
    }
    return has_any;
}

bool answer_availability(struct answering *answering)
{
    if (answering->outcome->downtime_count == 0) {
        return false;
    }
    const struct extremes extremes = find_extremes(answering->outcome);
    answer_about(answering, OUTCOME_ASKS_AVAILABILITY, extremes.worst->cell, NULL);
    if (answering->outcome->status == EXIT_HELD && !has_requirement(answering)) {
        answering->answer.is_only_estimate = true;
        answering->answer.remark = "no threshold or check was set";
    }
    if (!extremes.worst->is_loss) {
        const char *spared = downtime_spared_groups(
            answering->arena, answering->judging->asked->cells[extremes.worst->cell].spec);
        say_difference(answering, extremes.has_services);
        say_downtime(answering, &extremes);
        if (*spared != '\0') {
            answer_say(answering, "The nodes of %s were assumed never to fail", spared);
        }
        return true;
    }
    say_loss(answering, extremes.worst);
    if (extremes.best != extremes.worst) {
        say_loss(answering, extremes.best);
    }
    return true;
}
