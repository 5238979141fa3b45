/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * One check per isolation level, from read uncommitted to strict serializability, evaluated on the
 * client history at the end of the run. A multi-step operation is a transaction, and so is a single
 * read or update. analysis/history/transactions.h describes the forbidden anomalies and which can
 * be detected. */
#include "analysis/history/transactions.h"

#include "analysis/check/check.h"
#include "analysis/history/stronger.h"
#include "sim/base/base.h"

static void finish(struct check *check)
{
    struct transactions_options options = {.promise = TRANSACTIONS_PROMISE_COUNT};
    const bool is_known = transactions_promise_find(check->name, &options.promise);
    ASSERT(is_known);
    struct finding finding;
    finding_init(&finding);
    transactions_judge(&check->run->op_history, &options, &finding);
    stronger_settle(&check->run->op_history, options.promise == TRANSACTIONS_STRICT_SERIALIZABLE,
                    &finding);
    check_conclude(check, &finding);
    finding_release(&finding);
}

const struct check_ops check_read_uncommitted = {.needs_op_history = true, .finish = finish};
const struct check_ops check_read_committed = {.needs_op_history = true, .finish = finish};
const struct check_ops check_repeatable_read = {.needs_op_history = true, .finish = finish};
const struct check_ops check_snapshot_isolation = {.needs_op_history = true, .finish = finish};
const struct check_ops check_serializable = {.needs_op_history = true, .finish = finish};
const struct check_ops check_strict_serializable = {.needs_op_history = true, .finish = finish};
