/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Collects each kind of failure over all cells. */
#include "analysis/answer/failure_rates.h"

#include "analysis/figures/downtime.h"
#include "sim/base/text.h"
#include "sim/base/vec.h"

#include <math.h>
#include <string.h>

enum quantity { DURATION, SHARE, COUNT };

/* "each rack fails after 417 days, for 4.0 h" */
struct rate {
    const char *words;
    enum quantity quantity;
    struct interval amount;
    struct interval length_s; /* 0: it has none */
    uint32_t cells;           /* that have it */
    uint32_t cell_last;
};

struct rates {
    struct vec items; /* struct rate */
    struct arena *arena;
    uint32_t cell;
    bool has_episodes; /* in some cell; they simulate a machine's failure as a power loss */
};

static const struct {
    const char *rate;
    const char *key;
} failure_words[SPEC_FAILURE_COUNT] = {
    [SPEC_FAILURE_PAUSE] = {"it hangs after", "pauses"},
    [SPEC_FAILURE_PARTITION] = {"it is cut off after", "partitions"},
    [SPEC_FAILURE_DISK] = {"it loses its disk after", "lost disks"},
};

static struct interval widened(struct interval range, double value)
{
    return (struct interval){fmin(range.low, value), fmax(range.high, value)};
}

/* An amount of 0 means that the failure does not occur. */
static void add(struct rates *rates, const char *words, enum quantity quantity, double amount,
                int64_t length_ns)
{
    if (amount <= 0) {
        return;
    }
    struct rate *rate = NULL;
    for (uint32_t i = 0; i < rates->items.count; i++) {
        struct rate *known = vec_at(&rates->items, i);
        rate = strcmp(known->words, words) == 0 ? known : rate;
    }
    if (rate == NULL) {
        rate = vec_push(&rates->items);
        *rate = (struct rate){words, quantity, {INFINITY, 0}, {INFINITY, 0}, 0, UINT32_MAX};
    }
    rate->amount = widened(rate->amount, amount);
    rate->length_s = widened(rate->length_s, (double)length_ns / 1e9);
    rate->cells += rate->cell_last != rates->cell;
    rate->cell_last = rates->cell;
}

static void add_fleet(struct rates *rates, const struct spec_fleet *fleet)
{
    if (fleet->placement.is_asked) {
        add(rates, "the number of nodes is", COUNT, fleet->placement.nodes, 0);
        add(rates, "the number that fail at once is", COUNT, fleet->placement.lost, 0);
        return;
    }
    for (uint32_t i = 0; i < (fleet->each != NULL ? fleet->machines : 1); i++) {
        const struct spec_machine machine = fleet->each != NULL
                                                ? fleet->each[i]
                                                : (struct spec_machine){fleet->life, fleet->repair};
        add(rates,
            fleet->is_replaced    ? "a machine failure takes a pod away on average after"
            : rates->has_episodes ? "a machine loses power on average after"
                                  : "a machine fails on average after",
            DURATION, (double)dist_mean(&machine.life) / 1e9, dist_mean(&machine.repair));
    }
    for (enum spec_failure failure = SPEC_FAILURE_PAUSE; failure < SPEC_FAILURE_COUNT; failure++) {
        add(rates, failure_words[failure].rate, DURATION,
            (double)fleet->failures[failure].mttf_ns / 1e9, fleet->failures[failure].mttr_ns);
    }
    add(rates, "an operator acts after", DURATION, (double)fleet->episodes.operator_after_ns / 1e9,
        0);
    for (const struct spec_fleet_groups *kind = fleet->groups; kind->count > 0; kind++) {
        /* Other names, such as "shared", may be no nouns. */
        const bool is_noun = strcmp(kind->name, "rack") == 0 || strcmp(kind->name, "zone") == 0;
        add(rates,
            arena_printf(rates->arena,
                         is_noun ? "each %s fails after" : "the failure domain '%s' fails after",
                         kind->name),
            DURATION, (double)dist_mean(&kind->life) / 1e9, dist_mean(&kind->repair));
        add(rates,
            arena_printf(rates->arena, "the share of failures that hit a whole %s is", kind->name),
            SHARE, ldexp((double)kind->shock_share, -32), 0);
    }
    for (uint32_t i = 0; i < fleet->node_group_count; i++) {
        const struct spec_node_group *group = &fleet->node_groups[i];
        add(rates,
            arena_printf(rates->arena,
                         group->is_replaced ? "a pod of '%s' is lost after"
                                            : "a node of '%s' fails after",
                         group->name),
            DURATION, (double)group->mttf_ns / 1e9, group->mttr_ns);
    }
    for (uint32_t i = 0; i < fleet->external_count; i++) {
        const struct spec_external *external = &fleet->externals[i];
        add(rates, arena_printf(rates->arena, "the unavailability of '%s' is", external->name),
            SHARE, ldexp((double)external->down_share, -32), 0);
    }
    add(rates, "the share of failures that hit all machines is", SHARE,
        ldexp((double)fleet->shock_share, -32), 0);
    add(rates, "the correlation of failures is", SHARE, ldexp((double)fleet->correlation, -32), 0);
    add(rates, "the number of repair crews is", COUNT, fleet->crews, 0);
    add(rates, "maintenance is done every", DURATION, (double)fleet->maintenance_every_ns / 1e9,
        fleet->maintenance_ns);
    add(rates, "a rollout starts every", DURATION, (double)fleet->rollout_every_ns / 1e9, 0);
    add(rates, "a machine is drained every", DURATION, (double)fleet->drain_every_ns / 1e9, 0);
}

static const char *amount_text(struct arena *arena, enum quantity quantity, double amount)
{
    return quantity == DURATION ? downtime_brief(arena, amount)
           : quantity == SHARE  ? arena_printf(arena, "%.3g%%", 100 * amount)
                                : arena_printf(arena, "%.0f", amount);
}

static const char *range_text(struct arena *arena, enum quantity quantity, struct interval range)
{
    const char *low = amount_text(arena, quantity, range.low);
    const char *high = amount_text(arena, quantity, range.high);
    return strcmp(low, high) == 0 ? low : arena_printf(arena, "%s to %s", low, high);
}

static void add_omissions(const struct asked *asked, struct text *text)
{
    const char *before = ";";
    for (enum spec_failure failure = SPEC_FAILURE_PAUSE; failure < SPEC_FAILURE_COUNT; failure++) {
        bool is_omitted = true;
        for (uint32_t i = 0; i < asked->cell_count; i++) {
            const struct run_spec *spec = asked->cells[i].spec;
            is_omitted &= asked_has_episodes(spec) && spec->fleet.failures[failure].mttf_ns == 0;
        }
        if (is_omitted) {
            text_printf(text, "%s no %s", before, failure_words[failure].key);
            before = ",";
        }
    }
}

static const char *quorum_words(const struct spec_service *service)
{
    return service->rule == SPEC_QUORUM_MAJORITY ? "a majority of the replicas suffices"
           : service->rule == SPEC_QUORUM_ALL    ? "all replicas are needed"
           : service->needed == 1                ? "any one replica suffices"
                                                 : NULL;
}

const char *failure_rates_ideal(const struct asked *asked, struct arena *arena)
{
    const char *quorum = NULL;
    bool has_replicas = false;
    bool has_failover = false;
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        const struct spec_fleet *fleet = &asked->cells[i].spec->fleet;
        if (!asked_is_estimate(asked->cells[i].spec) || fleet->placement.is_asked ||
            fleet->machines == 1) {
            continue;
        }
        for (uint32_t k = 0; k < fleet->service_count; k++) {
            const char *own = quorum_words(&fleet->services[k]);
            quorum = !has_replicas || own == quorum ? own : NULL;
            has_failover |= fleet->services[k].failover_ns > 0;
            has_replicas = true;
        }
    }
    return has_replicas ? arena_printf(arena, "%s, and a failover takes %s",
                                       quorum != NULL ? quorum : "the stated quorum suffices",
                                       has_failover ? "the stated time" : "no time")
                        : NULL;
}

const char *failure_rates_text(const struct asked *asked, struct arena *arena)
{
    struct rates rates = {.arena = arena};
    vec_init(&rates.items, sizeof(struct rate), UINT32_MAX);
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        rates.has_episodes |= asked_has_episodes(asked->cells[i].spec);
    }
    for (; rates.cell < asked->cell_count; rates.cell++) {
        if (asked->cells[rates.cell].spec->fleet.is_asked) {
            add_fleet(&rates, &asked->cells[rates.cell].spec->fleet);
        }
    }
    struct text text;
    text_init(&text);
    for (uint32_t i = 0; i < rates.items.count; i++) {
        const struct rate *rate = vec_at(&rates.items, i);
        text_printf(&text, "%s%s %s", i == 0 ? "Assumed: " : "; ", rate->words,
                    range_text(arena, rate->quantity, rate->amount));
        if (rate->length_s.high > 0) {
            text_printf(&text, ", for %s", range_text(arena, DURATION, rate->length_s));
        }
        text_add(&text, rate->cells < asked->cell_count ? " in some configurations" : "");
    }
    add_omissions(asked, &text);
    const char *ideal = failure_rates_ideal(asked, arena);
    if (ideal != NULL) {
        text_printf(&text, "; %s%s", rates.has_episodes ? "where no code runs, " : "", ideal);
    }
    text_add(&text, ".");
    vec_release(&rates.items);
    return text_finish(&text, arena);
}
