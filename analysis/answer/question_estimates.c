/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The question of a campaign with estimates. Its axis is the replica count if that varies, or else
 * the first swept key. The other keys and the services make the variants. Of several estimates for
 * one design, the most reliable one is its figure. */
#include "analysis/answer/answering.h"
#include "analysis/answer/failure_rates.h"
#include "analysis/answer/question_build.h"
#include "analysis/figures/error_budget.h"
#include "analysis/figures/setting_names.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/text.h"
#include "sim/spec/threshold.h"

#include <math.h>
#include <string.h>

struct deriving {
    struct answering *answering;
    struct arena *arena;
    struct question *question;
    const struct outcome_downtime **rows; /* by rising replica count */
    uint32_t count;
    bool has_services; /* more than one */
    bool has_partial;  /* the failed requests of some row differ from its downtime */
    bool has_unseen; /* some interval is mostly the allowance for outages that no episode showed */
    bool has_lost_data;   /* some row has measured it */
    bool splits_downtime; /* into reads and writes */
    bool splits_latency;
    struct map roles; /* swept key -> enum role */
};

enum role {
    ROLE_NONE,     /* it selects the estimator, or a service's name stands for it */
    ROLE_FOLLOWER, /* it changes only with the replica count */
    ROLE_FREE,
};

static const char *value_in(const struct outcome_cell *cell, const char *key)
{
    for (uint32_t i = 0; i < cell->setting_count; i++) {
        if (strcmp(cell->settings[i].key, key) == 0) {
            return cell->settings[i].value;
        }
    }
    return "";
}

/* Does the key have several values for one service, or even for one replica count of a service? */
static bool varies(const struct deriving *of, const char *key, bool is_per_count)
{
    struct map values;
    bool does_vary = false;
    map_init(&values);
    for (uint32_t i = 0; i < of->count && !does_vary; i++) {
        const struct outcome_downtime *row = of->rows[i];
        const uint64_t group = hash_mix(hash_text(row->service), is_per_count ? row->replicas : 0);
        const uint64_t value = hash_text(value_in(&of->answering->outcome->cells[row->cell], key));
        const uint64_t *known = map_find(&values, group);
        does_vary = known != NULL && *known != value;
        map_put(&values, group, value);
    }
    map_release(&values);
    return does_vary;
}

/* True for a key such as a write quorum of all replicas. */
static bool equals_count(const struct deriving *of, const char *key)
{
    bool is_equal = true;
    for (uint32_t i = 0; i < of->count; i++) {
        const char *value = value_in(&of->answering->outcome->cells[of->rows[i]->cell], key);
        is_equal &= strcmp(value, arena_printf(of->arena, "%u", of->rows[i]->replicas)) == 0;
    }
    return is_equal;
}

static enum role role_of(struct deriving *of, const struct outcome_downtime *row,
                         const struct outcome_setting *setting)
{
    const uint64_t id = hash_text(setting->key);
    if (map_find(&of->roles, id) == NULL) {
        const bool is_method = text_glob("availability.estimator=*", setting->set);
        const bool is_implied =
            ((downtime_follows_count(setting->set) && strstr(row->variant, setting->set) == NULL) ||
             equals_count(of, setting->key)) &&
            !text_glob("*.needed=*", setting->set);
        map_put(&of->roles, id,
                is_method                                        ? ROLE_NONE
                : varies(of, setting->key, true)                 ? ROLE_FREE
                : !is_implied && varies(of, setting->key, false) ? ROLE_FOLLOWER
                                                                 : ROLE_NONE);
    }
    return (enum role) * map_find(&of->roles, id);
}

static const char *counted(struct arena *arena, const char *count, const char *unit)
{
    return arena_printf(arena, "%s %s%s", count, unit, strcmp(count, "1") == 0 ? "" : "s");
}

/* The index of a name, which is appended if it is new. */
static uint32_t index_of(const char **names, uint32_t *count, const char *name)
{
    uint32_t index = 0;
    while (index < *count && strcmp(names[index], name) != 0) {
        index++;
    }
    names[index] = name;
    *count += index == *count;
    return index;
}

struct place {
    uint32_t position;
    uint32_t variant;
};

static struct place place_row(struct deriving *of, const struct outcome_downtime *row)
{
    struct question *question = of->question;
    const struct outcome_cell *cell = &of->answering->outcome->cells[row->cell];
    const struct spec_fleet *fleet = &of->answering->asked->cells[row->cell].spec->fleet;
    const char *replicas =
        counted(of->arena, arena_printf(of->arena, "%u", row->replicas), "replica");
    const char *service = arena_printf(of->arena, "'%s'", row->service);
    const char *settings = "";
    const char *position = question->is_curve ? replicas : "";
    for (uint32_t i = 0; i < cell->setting_count; i++) {
        const struct outcome_setting *setting = &cell->settings[i];
        const enum role role = role_of(of, row, setting);
        const char *name = names_of_setting(of->arena, setting);
        const bool counts_domains = fleet->groups[1].count == 0 &&
                                    (text_glob("availability.groups*.count=*", setting->set) ||
                                     text_glob("availability.zones.count=*", setting->set));
        if (role == ROLE_FOLLOWER) {
            const bool is_code = position == replicas && text_glob("*.needed=*", setting->set);
            position = is_code ? arena_printf(of->arena, "%s of %u", setting->value, row->replicas)
                               : names_join_words(of->arena, position, name);
            question->unit = NULL;
        } else if (role == ROLE_FREE && *position == '\0') {
            question->unit = counts_domains ? fleet->groups[0].name : NULL;
            position = counts_domains ? counted(of->arena, setting->value, question->unit) : name;
        } else if (role == ROLE_FREE) {
            settings = names_join(of->arena, settings, name);
        }
    }
    const char *variant = names_join(of->arena, of->has_services ? service : "", settings);
    if (*position == '\0') {
        /* If the other cells of a sweep have no estimate, no key varies, yet all matter. */
        const bool is_remnant = of->count < of->answering->outcome->cell_count;
        position = *variant != '\0' ? variant
                   : is_remnant     ? cell->name
                   : row->is_loss   ? service
                                    : replicas;
        variant = "";
    }
    const struct place place = {index_of(question->positions, &question->position_count, position),
                                index_of(question->variants, &question->variant_count, variant)};
    question->settings[place.variant] = settings;
    return place;
}

/* The real code counts more than its model, and a calculation more than a sample. */
static uint32_t rank_of(const struct outcome_downtime *row)
{
    return row->sums->method == ESTIMATE_DECOMPOSE ? 3
           : estimate_is_exact(row->sums->method)  ? 2
           : row->estimate.is_bound                ? 0
                                                   : 1;
}

static bool is_more_reliable(const struct outcome_downtime *row,
                             const struct outcome_downtime *than)
{
    if (than == NULL || rank_of(row) != rank_of(than)) {
        return than == NULL || rank_of(row) > rank_of(than);
    }
    return row->estimate.is_bound ? row->estimate.interval.high < than->estimate.interval.high
                                  : row->estimate.half_width < than->estimate.half_width;
}

static struct question_figure figure_of(struct arena *arena, const struct outcome_downtime *row)
{
    const struct estimate *estimate = &row->estimate;
    const double value = !row->is_loss        ? row->seconds.value
                         : estimate->is_bound ? estimate->interval.high
                                              : estimate->unavailability;
    /* With such an interval, not even the first digit is certain. */
    const bool is_rough = estimate->interval.high > 2 * estimate->interval.low;
    const char *qualifier = estimate->is_bound             ? "at most"
                            : downtime_is_lower_bound(row) ? "at least"
                            : is_rough                     ? "about"
                                                           : "";
    return (struct question_figure){
        .text = isnan(value) ? "unknown"
                             : names_join_words(arena, qualifier,
                                                row->is_loss ? question_percent(arena, value)
                                                             : downtime_brief(arena, value)),
        .value = value,
        .cell = row->cell,
        .is_rough = *qualifier != '\0',
        .estimate = row};
}

static void add_detail(struct deriving *of, uint32_t point, const char *title, const char *text)
{
    question_metric(of->question, of->arena, QUESTION_DETAIL, title)->figures[point] =
        (struct question_figure){
            .text = text, .value = NAN, .cell = of->question->metrics->figures[point].cell};
}

static void add_failed(struct deriving *of, const struct outcome_downtime *row, uint32_t point)
{
    add_detail(of, point, "failed requests",
               isnan(row->failed.value) ? "unknown" : downtime_brief(of->arena, row->failed.value));
}

static void add_store_figures(struct deriving *of, const struct outcome_downtime *row,
                              uint32_t point)
{
    struct arena *arena = of->arena;
    if (row->extras == NULL) {
        return;
    }
    const double *down = &row->extras[EXTRA_UNAVAILABILITY];
    const double *latency = &row->extras[EXTRA_LATENCY_S];
    if (of->splits_downtime) {
        add_detail(of, point, "of reads",
                   downtime_brief(arena, downtime_s_per_year(down[EPISODE_READS])));
        add_detail(of, point, "of writes",
                   downtime_brief(arena, downtime_s_per_year(down[EPISODE_WRITES])));
    }
    if (of->has_lost_data) {
        add_detail(of, point, "data loss/year", downtime_loss_text(arena, &row->lost_data));
    }
    const bool has_latency = fmax(latency[0], latency[1]) > 0;
    if (has_latency && of->splits_latency) {
        add_detail(of, point, "read, write latency",
                   arena_printf(arena, "%s, %s", downtime_brief(arena, latency[EPISODE_READS]),
                                downtime_brief(arena, latency[EPISODE_WRITES])));
    } else if (has_latency) {
        add_detail(of, point, "latency", downtime_brief(arena, fmax(latency[0], latency[1])));
    }
}

/* The columns for which the table of a single curve has room. */
static void add_details(struct deriving *of, const struct outcome_downtime *row, uint32_t point)
{
    struct arena *arena = of->arena;
    const struct outcome_downtime *shown = of->question->metrics->figures[point].estimate;
    const bool is_exact = estimate_is_exact(row->sums->method);
    if (row != shown && is_exact) {
        add_detail(of, point, "exact model", downtime_brief(arena, row->seconds.value));
    }
    if (row != shown || row->seconds.is_bound) {
        return;
    }
    const char *low = downtime_brief(arena, row->seconds.low);
    const char *high = downtime_brief(arena, row->seconds.high);
    add_detail(of, point, arena_printf(arena, "%g%% CI", 100 * row->confidence),
               is_exact                   ? "exact"
               : isnan(row->seconds.high) ? "unknown"
               : strcmp(low, high) == 0   ? "within rounding"
                                          : arena_printf(arena, "%s to %s", low, high));
    if (of->has_lost_data || of->splits_downtime) { /* the sentences have the rest */
        add_store_figures(of, row, point);
        return;
    }
    if (of->has_partial) {
        add_failed(of, row, point);
    } else if (of->has_unseen) {
        add_detail(of, point, "observed outages", downtime_observed_text(arena, row));
    } else {
        add_detail(of, point, "availability",
                   downtime_availability_text(arena, row->estimate.unavailability));
    }
    if (row->cause_count > 1) {
        const struct downtime_cause *cause = downtime_largest_cause(row);
        add_detail(of, point, "main cause",
                   arena_printf(arena, "%s (%.0f%%)", cause->title, 100 * cause->share));
    }
}

/* Marks the figures whose thresholds are crossed or undecided. */
static void add_thresholds(const struct deriving *of)
{
    const struct outcome *outcome = of->answering->outcome;
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        const struct spec_threshold *threshold = claim->threshold;
        if (threshold == NULL || threshold->estimate.service == NULL ||
            threshold->estimate.is_ratio || threshold->than != NULL) {
            continue;
        }
        const enum threshold_metric kind = threshold->limit.metric;
        if (kind != THRESHOLD_DOWNTIME && kind != THRESHOLD_UNAVAILABILITY &&
            kind != THRESHOLD_LOSS) {
            continue;
        }
        struct question_metric *metric = of->question->metrics;
        for (uint32_t point = 0; point < question_point_count(of->question); point++) {
            struct question_figure *figure = &metric->figures[point];
            if (figure->estimate != NULL && figure->cell == claim->cell &&
                strcmp(figure->estimate->service, threshold->estimate.service) == 0) {
                const bool is_crossed =
                    claim->status == EXIT_THRESHOLD || (claim->is_expected && !claim->is_open);
                /* A limit on the unavailability is in another unit than the figure. */
                if (is_crossed && !figure->is_failed && kind != THRESHOLD_UNAVAILABILITY) {
                    figure->crossed = threshold;
                }
                figure->is_failed |= is_crossed;
                figure->is_open =
                    !figure->is_failed && (figure->is_open || claim->status == EXIT_UNKNOWN);
            }
        }
        if (!of->has_services) {
            question_add_limit(metric, of->arena, threshold,
                               kind == THRESHOLD_UNAVAILABILITY ? downtime_s_per_year(1) : 1);
        }
    }
}

static void add_objective(const struct deriving *of)
{
    struct question *question = of->question;
    for (uint32_t point = 0; point < question_point_count(question); point++) {
        struct question_figure *figure = &question->metrics->figures[point];
        const struct outcome_downtime *row = figure->estimate;
        const struct spec_objective *objective =
            &of->answering->asked->cells[figure->cell].spec->fleet.objective;
        if (row == NULL || row->is_loss || !objective->is_stated) {
            continue;
        }
        const double target = ldexp((double)objective->target, -32);
        const char *name = arena_printf(of->arena, "the objective of %.7g%% %s", 100 * target,
                                        objective->is_by_time ? "uptime" : "successful requests");
        question->objective = question->objective == NULL || strcmp(question->objective, name) == 0
                                  ? name
                                  : "the objective";
        const enum budget_state state = error_budget_state(row, objective);
        figure->is_failed |= state == BUDGET_MISSED;
        figure->is_open = !figure->is_failed && (figure->is_open || state == BUDGET_UNDECIDED);
    }
}

static int compare_replicas(const void *left, const void *right)
{
    const struct outcome_downtime *const *rows[] = {left, right};
    return (int)(*rows[0])->replicas - (int)(*rows[1])->replicas;
}

struct question *question_of_estimates(struct answering *answering)
{
    const struct outcome *outcome = answering->outcome;
    struct arena *arena = answering->arena;
    const uint32_t count = outcome->downtime_count;
    struct question *question = arena_alloc_array(arena, 1, sizeof(*question));
    struct deriving of = {
        .answering = answering,
        .arena = arena,
        .question = question,
        .rows = arena_alloc_array(arena, count, sizeof(const struct outcome_downtime *)),
        .count = count};
    bool has_loss = false;
    for (uint32_t i = 0; i < count; i++) {
        of.rows[i] = &outcome->downtimes[i];
        of.has_services |= strcmp(of.rows[i]->service, of.rows[0]->service) != 0;
        has_loss |= of.rows[i]->is_loss;
        of.has_lost_data |= of.rows[i]->lost_data.episodes > 0;
        of.splits_downtime |= downtime_differs_by_access(of.rows[i], EXTRA_UNAVAILABILITY);
        of.splits_latency |= downtime_differs_by_access(of.rows[i], EXTRA_LATENCY_S);
        of.has_partial |= *of.rows[i]->partial != '\0';
        of.has_unseen |= of.rows[i]->seconds.high > 2 * downtime_sampled(of.rows[i]).high;
    }
    sort_stable(of.rows, count, sizeof(const struct outcome_downtime *), compare_replicas);
    /* Services that each have their own replica count form no curve. */
    for (uint32_t i = 0; i < count && !has_loss && !question->is_curve; i++) {
        for (uint32_t k = 0; of.rows[k]->replicas < of.rows[i]->replicas; k++) {
            question->is_curve |= strcmp(of.rows[i]->service, of.rows[k]->service) == 0;
        }
    }
    question->unit = question->is_curve ? "replica" : NULL;
    question->positions = arena_alloc_array(arena, count, sizeof(const char *));
    question->variants = arena_alloc_array(arena, count, sizeof(const char *));
    question->settings = arena_alloc_array(arena, count, sizeof(const char *));
    struct place *places = arena_alloc_array(arena, count, sizeof(*places));
    map_init(&of.roles);
    for (uint32_t i = 0; i < count; i++) {
        places[i] = place_row(&of, of.rows[i]);
    }
    map_release(&of.roles);
    for (uint32_t i = 0; i < count; i++) {
        struct question_metric *metric =
            question_metric(question, arena, QUESTION_ESTIMATE,
                            of.rows[i]->is_loss ? "probability of data loss" : "downtime per year");
        metric->is_share = of.rows[i]->is_loss;
        struct question_figure *figure =
            &metric->figures[places[i].variant * question->position_count + places[i].position];
        if (is_more_reliable(of.rows[i], figure->estimate)) {
            *figure = figure_of(arena, of.rows[i]);
        }
    }
    add_thresholds(&of);
    add_objective(&of);
    for (uint32_t i = count; i-- > 0 && question->variant_count == 1 && !has_loss;) {
        add_details(&of, of.rows[i], places[i].position);
    }
    for (uint32_t i = 0; question->variant_count > 1 && i < question_point_count(question); i++) {
        const struct outcome_downtime *row = question->metrics->figures[i].estimate;
        if (row != NULL && of.has_lost_data) {
            add_store_figures(&of, row, i);
        } else if (row != NULL && of.has_partial) {
            add_failed(&of, row, i);
        }
    }
    question->assumptions = failure_rates_text(answering->asked, arena);
    return question;
}
