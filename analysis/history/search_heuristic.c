/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The distance between the account balances and the values that a read observed is the sum of their
 * differences. Only the accounts that an operation adds to affect the change in distance. */
#include "analysis/history/search_heuristic.h"

static int64_t balance_of(const struct search_ops *plays, uint32_t key)
{
    return sequential_spec_plain(plays->machine->cells[key].value);
}

static int64_t size_of(int64_t difference)
{
    return difference < 0 ? -difference : difference;
}

bool search_heuristic_are_known(const struct search_ops *plays, const struct search_op *option)
{
    const uint32_t balance = 1 << SQ_STEP_READ | 1 << SQ_STEP_ADD;
    const struct op_history_operation *operation = search_op_operation(plays, option);
    bool is_known = !plays->machine->op_history->has_strings;
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct op_history_step *step =
            op_history_step_at(plays->machine->op_history, operation, i);
        is_known = is_known && step->kind == SQ_STEP_ADD &&
                   (plays->machine->habits[step->key] & ~balance) == 0;
    }
    return is_known;
}

/* Scores the step for an operation that read some or all accounts. */
static int64_t paid_to_reader(const struct search_ops *plays, const struct op_history_step *added,
                              const struct op_history_operation *reader)
{
    for (uint32_t i = 0; i < reader->step_count; i++) {
        const struct op_history_step *step =
            op_history_step_at(plays->machine->op_history, reader, i);
        if (step->key == added->key && step->count != OP_HISTORY_UNKNOWN) {
            const int64_t seen = step->count == 0 ? 0
                                                  : sequential_spec_plain(op_history_results(
                                                        plays->machine->op_history, step)[0]);
            const int64_t missing = seen - balance_of(plays, step->key);
            return size_of(missing) - size_of(missing - added->value);
        }
    }
    return 0;
}

/* Scores the step for a withdrawal that the balance does not cover. */
static int64_t paid_to_taker(const struct search_ops *plays, const struct op_history_step *added,
                             const struct op_history_operation *taker)
{
    for (uint32_t i = 0; i < taker->step_count; i++) {
        const struct op_history_step *step =
            op_history_step_at(plays->machine->op_history, taker, i);
        if (step->key == added->key && step->kind == SQ_STEP_ADD && step->other == 1 &&
            balance_of(plays, step->key) + step->value < 0) {
            return added->value > 0 ? added->value : 0;
        }
    }
    return 0;
}

int64_t search_heuristic_paid(const struct search_ops *plays, const struct search_op *option,
                              uint64_t limit)
{
    const struct op_history_operation *operation = search_op_operation(plays, option);
    int64_t most = INT64_MIN;
    for (uint32_t kind = PLAY_LOOK; kind <= PLAY_CHANGE; kind++) {
        for (uint32_t at = search_op_after(plays, plays->count + kind, limit);
             at != SEARCH_OPS_NOBODY; at = search_op_after(plays, at, limit)) {
            const struct op_history_operation *other =
                search_op_operation(plays, search_op_at(plays, at));
            int64_t paid = 0;
            for (uint32_t i = 0; i < operation->step_count; i++) {
                const struct op_history_step *added =
                    op_history_step_at(plays->machine->op_history, operation, i);
                paid += kind == PLAY_LOOK ? paid_to_reader(plays, added, other)
                                          : paid_to_taker(plays, added, other);
            }
            const bool is_nothing = kind == PLAY_CHANGE && paid == 0;
            most = paid > most && !is_nothing ? paid : most;
        }
    }
    return most;
}
