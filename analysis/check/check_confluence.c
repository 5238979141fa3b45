/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks confluence by repeating the run in other delivery orders. Clients send the same requests
 * to the same nodes at the same times, and the faults are the same, but messages between nodes are
 * delivered differently. All merging is therefore done by the code under test.
 * analysis/history/confluence.h compares the responses of the orders. */
#include "analysis/history/confluence.h"

#include "analysis/check/check.h"

#define ORDERS 4 /* the run's own, and three more */

struct state {
    struct ordering orders[ORDERS];
    bool is_begun;
};

static void release(struct check *check)
{
    struct state *state = check->state;
    for (uint32_t i = 0; i < ORDERS && state->is_begun; i++) {
        ordering_release(&state->orders[i]);
    }
}

static void begin(struct check *check)
{
    struct state *state = check->state;
    for (uint32_t i = 0; i < ORDERS; i++) {
        if (!state->is_begun) {
            ordering_init(&state->orders[i]);
        }
        ordering_begin(&state->orders[i], check->run->spec);
    }
    state->is_begun = true;
}

static const struct sq_observer *own_observer(const struct check *check)
{
    return &((const struct state *)check->state)->orders[0].observer;
}

static void on_invoke(struct check *check, const struct sq_operation *operation)
{
    const struct sq_observer *observer = own_observer(check);
    observer->on_invoke(observer->context, operation);
}

static void on_complete(struct check *check, const struct sq_operation *operation)
{
    const struct sq_observer *observer = own_observer(check);
    observer->on_complete(observer->context, operation);
}

static void on_seen(struct check *check, const struct sq_seen *seen)
{
    const struct sq_observer *observer = own_observer(check);
    observer->on_seen(observer->context, seen);
}

static void on_life(struct check *check, const struct sq_life_event *life)
{
    const struct sq_observer *observer = own_observer(check);
    observer->on_life(observer->context, life);
}

static void finish(struct check *check)
{
    struct state *state = check->state;
    const struct ordering_again *again = check->run->again;
    if (again == NULL) {
        return;
    }
    for (uint32_t i = 1; i < ORDERS; i++) {
        if (!again->run(again->context, i, &state->orders[i].observer)) {
            check_doubt(check, "the run could not be repeated with another delivery order");
            return;
        }
    }
    const struct confluence confluence = {state->orders, ORDERS, check->run->nodes,
                                          check->run->node_count};
    struct finding finding;
    finding_init(&finding);
    confluence_judge(&confluence, &finding);
    check_conclude(check, &finding);
    finding_release(&finding);
}

const struct check_ops check_confluence = {
    .needs_op_history = true,
    .needs_time = true,
    .sees = 1u << SQ_SEE_UPDATED | 1u << SQ_SEE_HEARD,
    .state_size = sizeof(struct state),
    .release = release,
    .begin = begin,
    .on_seen = on_seen,
    .on_life = on_life,
    .on_invoke = on_invoke,
    .on_complete = on_complete,
    .finish = finish,
};
