/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/history/ordering.h"

#include "analysis/history/record.h"
#include "sim/spec/coordination.h"

#define OPERATIONS_MAX (UINT32_C(1) << 28)

static void on_invoke(void *context, const struct sq_operation *operation)
{
    struct ordering *order = context;
    const bool is_asked = !spec_is_final_read(order->spec, operation->load);
    record_on_invoke(&order->op_history, order->spec, operation);
    spread_on_invoke(&order->spread, operation);
    vec_push(&order->conditions);
    order->audit = is_asked ? order->op_history.operations.count : order->audit;
}

static void on_complete(void *context, const struct sq_operation *operation)
{
    struct ordering *order = context;
    record_on_complete(&order->op_history, operation);
    *(bool *)vec_at(&order->conditions, (uint32_t)operation->id) =
        operation->status == SQ_E_PRECONDITION && !spec_is_coordination(operation);
}

static void on_seen(void *context, const struct sq_seen *seen)
{
    struct ordering *order = context;
    if (seen->what == SQ_SEE_UPDATED || seen->what == SQ_SEE_HEARD) {
        spread_on_seen(&order->spread, seen);
    }
}

static void on_life(void *context, const struct sq_life_event *life)
{
    struct ordering *order = context;
    if (life->what == SQ_LIFE_BOOT) {
        vec_append(&order->lives, &(struct ordering_life){life->node, life->time});
    }
}

void ordering_init(struct ordering *order)
{
    *order = (struct ordering){.observer = {.context = order,
                                            .on_invoke = on_invoke,
                                            .on_complete = on_complete,
                                            .on_seen = on_seen,
                                            .on_life = on_life,
                                            .wants_updates = true}};
    op_history_init(&order->op_history);
    spread_init(&order->spread);
    vec_init(&order->lives, sizeof(struct ordering_life), OPERATIONS_MAX);
    vec_init(&order->conditions, sizeof(bool), OPERATIONS_MAX);
}

void ordering_release(struct ordering *order)
{
    op_history_release(&order->op_history);
    spread_release(&order->spread);
    vec_release(&order->lives);
    vec_release(&order->conditions);
}

void ordering_begin(struct ordering *order, const struct run_spec *spec)
{
    order->spec = spec;
    order->audit = 0;
    op_history_clear(&order->op_history);
    spread_clear(&order->spread);
    vec_clear(&order->lives);
    vec_clear(&order->conditions);
}
