/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks causal delivery (Birman & Joseph 1987): a replica gets an update only after all updates
 * that its author had when making it. No client then sees an effect without its cause, whether
 * during a partition, after it heals, or after a restart.
 *
 * Nodes report the updates that they make and receive (analysis/history/spread.h). Only
 * dependencies not yet checked for a replica are checked, so each item is visited once per replica.
 * Updates within one event arrive together, in any order. */
#include "analysis/history/spread.h"

#include "analysis/check/check.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"

#include <inttypes.h>

#define NONE SPREAD_NONE

struct delivery {
    struct spread spread;
    struct map asked; /* (process, maker) -> the last item of the maker that was asked for */
    uint32_t settled; /* arrivals that were looked at */
    bool is_begun;
};

static void release(struct check *check)
{
    struct delivery *state = check->state;
    if (state->is_begun) {
        spread_release(&state->spread);
        map_release(&state->asked);
    }
}

static void begin(struct check *check)
{
    struct delivery *state = check->state;
    if (!state->is_begun) {
        spread_init(&state->spread);
        map_init(&state->asked);
        state->is_begun = true;
    }
    spread_clear(&state->spread);
    map_clear(&state->asked);
    state->settled = 0;
}

static void tell(struct check *check, const struct spread_arrival *arrival,
                 const struct spread_item *item)
{
    const struct delivery *state = check->state;
    const struct spread *spread = &state->spread;
    const struct spread_update *effect = spread_update_at(spread, arrival->update);
    const struct spread_update *cause = spread_missing(spread, arrival->process, item->author);
    const uint64_t operations[] = {cause == NULL ? UINT64_MAX : cause->operation,
                                   effect->operation};
    char names[2][48] = {"an update that no client issued", "an update that no client issued"};
    uint32_t ids[2];
    uint32_t count = 0;
    for (uint32_t i = 0; i < ARRAY_COUNT(operations); i++) {
        if (operations[i] != UINT64_MAX) {
            snprintf(names[i], sizeof(names[i]), "update #%" PRIu64, operations[i]);
            ids[count++] = (uint32_t)operations[i];
        }
    }
    const struct check_place place = {
        .time = arrival->time,
        .event = arrival->event,
        .node = spread_process_at(spread, arrival->process)->node,
        .operations = ids,
        .operation_count = count,
    };
    check_violate(check, &place,
                  "%s applied %s without its causal dependency %s, which %s had applied first",
                  check_node_name(check, place.node), names[1], names[0],
                  check_node_name(check, spread_process_at(spread, effect->maker)->node));
}

/* Has the process all that the maker of the update had? */
static void ask(struct check *check, const struct spread_arrival *arrival)
{
    struct delivery *state = check->state;
    const struct spread *spread = &state->spread;
    const struct spread_update *update = spread_update_at(spread, arrival->update);
    const uint64_t pair = hash_mix(arrival->process, update->maker);
    const uint64_t *asked = map_find(&state->asked, pair);
    uint32_t at = asked == NULL ? spread_process_at(spread, update->maker)->first
                                : spread_item_at(spread, (uint32_t)*asked)->next;
    if (update->maker == arrival->process || update->last == NONE) {
        return;
    }
    for (; at != NONE && at <= update->last; at = spread_item_at(spread, at)->next) {
        const struct spread_item *item = spread_item_at(spread, at);
        check->comparisons++;
        if (spread_has(spread, arrival->process, item->author) < item->number) {
            tell(check, arrival, item);
            return;
        }
        map_put(&state->asked, pair, at);
    }
}

static void settle(struct check *check)
{
    struct delivery *state = check->state;
    const struct vec *arrivals = &state->spread.arrivals;
    while (state->settled < arrivals->count && !check->is_violated) {
        ask(check, vec_at(arrivals, state->settled++));
    }
}

static void finish(struct check *check)
{
    const struct delivery *state = check->state;
    settle(check);
    if (state->spread.updates.count == 0 && check->run->end >= 0) {
        check_doubt(check, "no node reports the updates that it creates and receives. Report them "
                           "with SQ_SEE_UPDATED");
    }
}

static void on_seen(struct check *check, const struct sq_seen *seen)
{
    struct delivery *state = check->state;
    const struct vec *arrivals = &state->spread.arrivals;
    if (state->settled < arrivals->count &&
        ((struct spread_arrival *)vec_at(arrivals, state->settled))->event != seen->event) {
        settle(check);
    }
    if (!check->is_violated) {
        spread_on_seen(&state->spread, seen);
    }
}

static void on_invoke(struct check *check, const struct sq_operation *operation)
{
    struct delivery *state = check->state;
    spread_on_invoke(&state->spread, operation);
}

const struct check_ops check_causal_delivery = {
    .sees = 1u << SQ_SEE_UPDATED | 1u << SQ_SEE_HEARD,
    .state_size = sizeof(struct delivery),
    .release = release,
    .begin = begin,
    .on_seen = on_seen,
    .on_invoke = on_invoke,
    .finish = finish,
};
