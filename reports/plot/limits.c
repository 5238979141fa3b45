/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "reports/plot/limits.h"

#include "sim/base/rng.h"
#include "sim/spec/threshold.h"

#include <math.h>
#include <string.h>

static void add(struct limits *limits, double value, const char *text)
{
    bool is_new = value > 0 && limits->count < QUESTION_LIMITS_MAX;
    for (uint32_t i = 0; i < limits->count; i++) {
        is_new = is_new && fabs(limits->items[i].value / value - 1) > 1e-3;
    }
    if (is_new) {
        limits->items[limits->count++] = (struct question_limit){value, text};
    }
}

/* NULL: the claim is no upper limit on an estimate of all configurations. */
static const struct spec_threshold *upper_limit_of(const struct outcome_claim *claim)
{
    const struct spec_threshold *own = claim->threshold;
    const bool is_general = own != NULL && own->estimate.service != NULL && own->cell == NULL &&
                            own->estimate.cell == NULL && own->estimate.method == NULL &&
                            own->estimate.machines == 0 && !own->estimate.is_ratio;
    return is_general && (own->limit.comparison == THRESHOLD_LESS ||
                          own->limit.comparison == THRESHOLD_LESS_EQUAL)
               ? own
               : NULL;
}

/* A line for one service would mislead next to a configuration that has only others. */
static bool is_everywhere(const struct outcome *outcome, const char *service)
{
    bool is_so = true;
    for (uint32_t i = 0; i < outcome->downtime_count && is_so; i++) {
        is_so = false;
        for (uint32_t k = 0; k < outcome->downtime_count && !is_so; k++) {
            is_so = outcome->downtimes[k].cell == outcome->downtimes[i].cell &&
                    strcmp(outcome->downtimes[k].service, service) == 0;
        }
    }
    return is_so;
}

static void add_objective(struct limits *limits, const struct asked *asked, struct arena *arena)
{
    const struct spec_objective *first = &asked->cells[0].spec->fleet.objective;
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        const struct spec_objective *own = &asked->cells[i].spec->fleet.objective;
        if (!own->is_stated || own->target != first->target) {
            return;
        }
    }
    const double target = (double)first->target / (double)RNG_ALWAYS;
    const double seconds = downtime_s_per_year(1 - target);
    add(limits, seconds,
        arena_printf(arena, "objective %.8g%%: %s", 100 * target, downtime_brief(arena, seconds)));
}

struct limits limits_of_downtime(const struct plot_context *context)
{
    const struct outcome *outcome = context->outcome;
    struct arena *arena = &context->data->arena;
    struct limits limits = {.count = 0};
    if (context->asked != NULL && context->asked->cell_count > 0) {
        add_objective(&limits, context->asked, arena);
    }
    for (uint32_t i = 0; outcome != NULL && i < outcome->claim_count; i++) {
        const struct spec_threshold *own = upper_limit_of(&outcome->claims[i]);
        if (own == NULL || outcome->claims[i].cell != 0) { /* the first cell has all general ones */
            continue;
        }
        const bool is_share = own->limit.metric == THRESHOLD_UNAVAILABILITY;
        if ((is_share || own->limit.metric == THRESHOLD_DOWNTIME) &&
            is_everywhere(outcome, own->estimate.service)) {
            const double seconds =
                is_share ? downtime_s_per_year(own->limit.value) : own->limit.value;
            add(&limits, seconds,
                context->fleet.service_count > 1
                    ? arena_printf(arena, "threshold (%s): %s", own->estimate.service,
                                   downtime_brief(arena, seconds))
                    : arena_printf(arena, "threshold: %s", downtime_brief(arena, seconds)));
        }
    }
    return limits;
}

struct limits limits_of_loss(const struct plot_context *context)
{
    struct limits limits = {.count = 0};
    for (uint32_t i = 0; context->outcome != NULL && i < context->outcome->claim_count; i++) {
        const struct spec_threshold *own = upper_limit_of(&context->outcome->claims[i]);
        if (own != NULL && own->limit.metric == THRESHOLD_DATA_LOSS) {
            add(&limits, own->limit.value,
                arena_printf(&context->data->arena, "threshold: %.6g%%", 100 * own->limit.value));
        }
    }
    return limits;
}

const struct question_metric *limits_add(const struct plot_context *context,
                                         const struct question_metric *metric)
{
    if (metric->source != QUESTION_ESTIMATE || metric->is_share) {
        return metric;
    }
    struct limits limits = limits_of_downtime(context);
    for (uint32_t i = 0; i < metric->limit_count; i++) {
        add(&limits, metric->limits[i].value, metric->limits[i].text);
    }
    struct question_metric *own = arena_memdup(&context->data->arena, metric, sizeof(*metric));
    memcpy(own->limits, limits.items, sizeof(own->limits));
    own->limit_count = limits.count;
    return own;
}
