/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The answer of a campaign that estimates availability. It starts with the largest difference
 * between configurations. With several services or variants, it then describes the one with the
 * most downtime at the largest replica count, and names the best. */
#include "analysis/outcome/answer.h"

#include "analysis/fleet/decompose.h"
#include "analysis/outcome/downtime.h"
#include "sim/spec/controller.h"
#include "sim/spec/pinning.h"

#include <math.h>
#include <string.h>

#define COUNTS_SAID  5 /* replica counts; of more, only the largest and the smallest are said */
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

/* The largest cause, and those that have the same rounded percentage. */
struct main_causes {
    const char *text; /* "failover (93%)", "app failures and db failures (50% each)" */
    uint32_t count;
};

static struct main_causes main_causes_of(struct answering *answering,
                                         const struct outcome_downtime *row)
{
    const long percent = lrint(100 * downtime_largest_cause(row)->share);
    const char **titles = arena_alloc_array(answering->arena, row->cause_count, sizeof(*titles));
    uint32_t count = 0;
    for (uint32_t i = 0; i < row->cause_count; i++) {
        if (lrint(100 * row->causes[i].share) == percent) {
            titles[count++] = row->causes[i].title;
        }
    }
    return (struct main_causes){arena_printf(answering->arena, "%s (%ld%%%s)",
                                             answer_list(answering, titles, count), percent,
                                             count > 1 ? " each" : ""),
                                count};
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

/* `rows` has the largest replica count first. */
static void say_steps(struct answering *answering, const struct outcome_downtime *const *rows,
                      uint32_t count, bool has_services)
{
    struct arena *arena = answering->arena;
    const char *open[COUNTS_SAID];
    uint32_t open_count = 0;
    const char *previous = "";
    for (uint32_t i = count; i-- > 0;) {
        const struct outcome_downtime *row = rows[i];
        const char *cause = row->cause_count > 1 ? arena_printf(arena, ", mainly from %s",
                                                                main_causes_of(answering, row).text)
                                                 : "";
        const bool is_repeated = *cause != '\0' && strcmp(cause, previous) == 0;
        previous = cause;
        cause = is_repeated ? ", for the same reason" : cause;
        const bool has_gain = row->fewer != NULL && is_measured(row) && is_measured(row->fewer);
        const bool is_open = row->fewer != NULL && !(row->gain.low >= 0 || row->gain.high <= 0) &&
                             !(row->seconds.high < row->fewer->seconds.low);
        if (has_gain && is_open) {
            answer_say(answering, "With %u, it is %s%s", row->replicas,
                       downtime_words(arena, row->seconds.value), is_repeated ? "" : cause);
        } else if (has_gain) {
            answer_say(answering, "Going to %u %s %s and leaves %s%s", row->replicas,
                       row->gain.value < 0 ? "adds" : "saves",
                       downtime_words(arena, fabs(row->gain.value)),
                       downtime_words(arena, row->seconds.value), cause);
        } else {
            answer_say(answering, "With %s, %s%s", subject_of(arena, row, has_services),
                       clause_of(arena, row), cause);
        }
        if (is_open) {
            open[open_count++] =
                arena_printf(arena, "%u versus %u", row->fewer->replicas, row->replicas);
        }
    }
    if (open_count > 0) {
        answer_say(answering, "The confidence intervals leave the order open for %s replicas",
                   answer_list(answering, open, open_count));
    }
}

static void say_curve(struct answering *answering, const struct outcome_downtime *largest,
                      bool has_services)
{
    struct arena *arena = answering->arena;
    const struct outcome_downtime *rows[FLEET_MACHINES] = {largest};
    uint32_t count = 1;
    for (const struct outcome_downtime *row = largest->fewer; row != NULL; row = row->fewer) {
        ASSERT(count < FLEET_MACHINES);
        rows[count++] = row;
    }
    /* say_difference has stated the only step between two counts. */
    if (count > 2 && count <= COUNTS_SAID) {
        say_steps(answering, rows, count, has_services);
        return;
    }
    answer_say(answering, "With %s, %s", subject_of(arena, largest, has_services),
               clause_of(arena, largest));
    if (count > 1) {
        const struct outcome_downtime *row = rows[count - 1];
        answer_say(answering, "With %u replica%s, %s", row->replicas, row->replicas == 1 ? "" : "s",
                   clause_of(arena, row));
    }
    if (largest->cause_count > 1) {
        const struct main_causes causes = main_causes_of(answering, largest);
        answer_say(answering, "The largest cause%s%s %s %s", causes.count > 1 ? "s" : "",
                   count > 1 ? arena_printf(arena, " with %u replicas", largest->replicas) : "",
                   causes.count > 1 ? "are" : "is", causes.text);
    }
}

static void say_downtime(struct answering *answering, const struct extremes *extremes)
{
    struct arena *arena = answering->arena;
    const struct outcome_downtime *row = extremes->worst;
    say_curve(answering, row, extremes->has_services);
    /* A loose upper bound does not show that its row is better. */
    if (extremes->best != row && extremes->best->seconds.value < row->seconds.value &&
        !decompose_is_lower_bound(extremes->best->sums)) {
        answer_say(answering, "The best case is %s, where %s",
                   subject_of(arena, extremes->best, extremes->has_services),
                   clause_of(arena, extremes->best));
    }
}

void answer_unrun_programs(struct answering *answering)
{
    const struct asked *asked = answering->judging->asked;
    bool *is_unrun = arena_alloc_array(answering->arena, asked->cell_count, sizeof(bool));
    uint32_t count = 0;
    bool is_stated = false;
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        const struct run_spec *spec = asked->cells[i].spec;
        is_unrun[i] =
            asked_is_estimate(spec) && !spec->fleet.placement.is_asked && spec_has_programs(spec);
        count += is_unrun[i];
        for (uint32_t k = 0; is_unrun[i] && k < spec->fleet.service_count; k++) {
            is_stated |= spec->fleet.services[k].failover_ns > 0;
        }
    }
    if (count > 0) {
        answer_say(answering, "%sno program ran, and failover was assumed to %s",
                   count < asked->cell_count ? answer_with_all(answering, is_unrun) : "",
                   is_stated ? "take the stated time" : "be perfect");
    }
}

static void say_placement(struct answering *answering, const struct run_spec *spec)
{
    const struct spec_fleet *fleet = &spec->fleet;
    bool has_pinned = false;
    bool has_free = false;
    bool has_replaced = false;
    for (uint32_t i = 0; i < spec->group_count; i++) {
        const struct spec_group *group = &spec->groups[i];
        const uint32_t owner = pinning_owner(spec, i);
        const bool is_free = owner == PINNING_NO_OWNER && pinning_group_fails(spec, i);
        has_pinned |= owner == i;
        has_free |= is_free;
        has_replaced |= is_free && pinning_replacement_ns(spec, group) != INT64_MAX;
        if (owner == i) {
            answer_say(answering,
                       "The pods of '%s' are pinned to the machine '%s', and fail with it",
                       group->name, pinning_machine(group));
        } else if (owner != PINNING_NO_OWNER) {
            answer_say(answering,
                       "The pods of '%s' share the machine and the failure rates of '%s'",
                       group->name, spec->groups[owner].name);
        } else if (is_free && spec_is_pod(group) && spec_controller_of(group).pinned_to != NULL) {
            answer_say(answering,
                       "The pods of '%s' are pinned, but were assumed to fail independently",
                       group->name);
        }
    }
    if (fleet->pinned_to != NULL && fleet->machines > 1 &&
        (fleet->maintenance_every_ns > 0 || fleet->drain_every_ns > 0)) {
        answer_say(answering, "Maintenance and drains were assumed to stop one pod at a time");
    }
    if (has_free && spec_has_programs(spec) && fleet->machines + fleet->node_group_count > 1) {
        answer_say(answering, "Each %sreplica was assumed to have its own machine",
                   has_pinned ? "other " : "");
    }
    if (has_replaced) {
        answer_say(answering, "A spare machine was assumed, so a Deployment awaits no repair");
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
        uint32_t steps = 0;
        for (const struct outcome_downtime *row = extremes.worst; row != NULL; row = row->fewer) {
            steps++;
        }
        if (steps <= 2 || steps > COUNTS_SAID || steps < answering->outcome->downtime_count) {
            say_difference(answering, extremes.has_services); /* else say_steps has them all */
        }
        say_downtime(answering, &extremes);
        say_placement(answering, answering->judging->asked->cells[extremes.worst->cell].spec);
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
