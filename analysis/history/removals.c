/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/history/removals.h"

#include "sim/base/hash.h"

#include <inttypes.h>

struct removals {
    const struct op_history *op_history;
    enum removals_server server;
    struct finding *finding;
    struct map added;   /* element -> finish of its only addition, or OP_HISTORY_PENDING */
    struct map removed; /* element and node -> the first operation that removed it there */
};

static void report(struct removals *removals, uint32_t remover,
                   const struct op_history_operation *reader)
{
    const struct op_history *op_history = removals->op_history;
    struct text *text = finding_violate(removals->finding, "back", remover,
                                        (uint32_t)(reader - op_history_at(op_history, 0)));
    if (text != NULL) {
        text_clear(text);
        text_printf(text, "#%" PRIu64 " returned an element that the same node had removed in ",
                    reader->id);
        op_history_print(text, op_history, remover);
    }
}

static void see_results(struct removals *removals, uint32_t index,
                        const struct op_history_step *step)
{
    const struct op_history *op_history = removals->op_history;
    const struct op_history_operation *operation = op_history_at(op_history, index);
    const sq_node node = removals->server == REMOVALS_ONLY_NODE ? 0 : operation->answered_by;
    for (uint32_t i = 0; i < step->count && node != SQ_NODE_NONE; i++) {
        const uint64_t element =
            hash_mix((uint64_t)op_history_results(op_history, step)[i], step->key);
        const uint64_t *remover = map_find(&removals->removed, hash_mix(element, node));
        if (remover != NULL) {
            if (op_history_at(op_history, (uint32_t)*remover)->finish < operation->start) {
                report(removals, (uint32_t)*remover, operation);
            }
        } else if (step->kind == SQ_STEP_TAKE) {
            const uint64_t *added = map_find(&removals->added, element);
            if (added != NULL && *added < operation->start) {
                map_put(&removals->removed, hash_mix(element, node), index);
            }
        }
    }
}

static void go_through(struct removals *removals, bool is_adding)
{
    const struct op_history *op_history = removals->op_history;
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct op_history_operation *operation = op_history_at(op_history, i);
        for (uint32_t j = 0; j < operation->step_count && operation->outcome != SQ_OUTCOME_FAIL;
             j++) {
            const struct op_history_step *step = op_history_step_at(op_history, operation, j);
            if (is_adding && (step->kind == SQ_STEP_APPEND || step->kind == SQ_STEP_INCLUDE)) {
                const uint64_t element = hash_mix((uint64_t)step->value, step->key);
                const bool is_again = map_find(&removals->added, element) != NULL;
                map_put(&removals->added, element,
                        is_again ? OP_HISTORY_PENDING : operation->finish);
            } else if (!is_adding && step->count != OP_HISTORY_UNKNOWN &&
                       (step->kind == SQ_STEP_TAKE || step->kind == SQ_STEP_LIST)) {
                see_results(removals, i, step);
            }
        }
    }
}

void removals_judge(const struct op_history *op_history, enum removals_server server,
                    struct finding *finding)
{
    if (server == REMOVALS_UNKNOWN) {
        return;
    }
    struct removals removals = {.op_history = op_history, .server = server, .finding = finding};
    map_init(&removals.added);
    map_init(&removals.removed);
    go_through(&removals, true);
    go_through(&removals, false);
    map_release(&removals.added);
    map_release(&removals.removed);
}
