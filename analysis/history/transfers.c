/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A depth-first search decides the optional transfers one by one. It backtracks as soon as an
 * account's balance is out of reach of the undecided ones. They are sorted by account, so that the
 * accounts are settled early. */
#include "analysis/history/transfers.h"

#include "analysis/history/sequential_spec.h"
#include "sim/base/arena.h"

#include <inttypes.h>

#define STEPS_MAX (UINT32_C(1) << 20)

struct account {
    int64_t balance;     /* as read */
    __int128 difference; /* the balance, less the initial one and the applied transfers */
    __int128 debits;     /* of the undecided transfers; not positive */
    __int128 credits;
};

enum decision { UNDECIDED, SKIPPED, APPLIED };

struct optional {
    uint32_t operation;
    uint64_t accounts; /* the highest key, then the lowest */
    enum decision decision;
};

struct ledger {
    const struct op_history *op_history;
    const struct transfers_question *question;
    struct account *accounts; /* by key */
    struct vec optionals;
};

static bool is_entry(const struct ledger *ledger, const struct op_history_step *step)
{
    return step->kind == SQ_STEP_ADD && ledger->question->is_account[step->key];
}

static bool is_in_reach(const struct account *account)
{
    return account->debits <= account->difference && account->difference <= account->credits;
}

/* Changes the decision about a transfer. Returns whether its accounts are still in reach. */
static bool decide(const struct ledger *ledger, struct optional *transfer, enum decision decision)
{
    const struct op_history *op_history = ledger->op_history;
    const struct op_history_operation *operation = op_history_at(op_history, transfer->operation);
    const int applied = (decision == APPLIED) - (transfer->decision == APPLIED);
    const int undecided = (decision == UNDECIDED) - (transfer->decision == UNDECIDED);
    bool is_possible = true;
    transfer->decision = decision;
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct op_history_step *step = op_history_step_at(op_history, operation, i);
        if (is_entry(ledger, step)) {
            struct account *account = &ledger->accounts[step->key];
            account->difference -= (__int128)applied * step->value;
            *(step->value < 0 ? &account->debits : &account->credits) +=
                (__int128)undecided * step->value;
        }
    }
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct op_history_step *step = op_history_step_at(op_history, operation, i);
        is_possible =
            is_possible && (!is_entry(ledger, step) || is_in_reach(&ledger->accounts[step->key]));
    }
    return is_possible;
}

static void add_operation(struct ledger *ledger, uint32_t index)
{
    const struct op_history *op_history = ledger->op_history;
    const struct op_history_operation *read = op_history_at(op_history, ledger->question->read);
    const struct op_history_operation *operation = op_history_at(op_history, index);
    uint32_t lowest = UINT32_MAX;
    uint32_t highest = 0;
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct op_history_step *step = op_history_step_at(op_history, operation, i);
        lowest = is_entry(ledger, step) && step->key < lowest ? step->key : lowest;
        highest = is_entry(ledger, step) && step->key > highest ? step->key : highest;
    }
    if (lowest == UINT32_MAX || operation->outcome == SQ_OUTCOME_FAIL ||
        operation->start > read->finish) {
        return;
    }
    const bool is_recent = ledger->question->lag_ns > 0 && read->invoked >= 0 &&
                           operation->completed >= 0 &&
                           read->invoked - operation->completed < ledger->question->lag_ns;
    const bool is_required =
        operation->outcome == SQ_OUTCOME_OK && operation->finish < read->start && !is_recent;
    struct optional transfer = {index, (uint64_t)highest << 32 | lowest, SKIPPED};
    (void)decide(ledger, &transfer, is_required ? APPLIED : UNDECIDED);
    if (!is_required) {
        vec_append(&ledger->optionals, &transfer);
    }
}

static void open_accounts(const struct ledger *ledger)
{
    const struct op_history *op_history = ledger->op_history;
    const struct op_history_operation *read = op_history_at(op_history, ledger->question->read);
    for (uint32_t i = 0; i < read->step_count; i++) {
        const struct op_history_step *step = op_history_step_at(op_history, read, i);
        const int64_t balance =
            step->count == 0 ? 0 : sequential_spec_plain(op_history_results(op_history, step)[0]);
        ledger->accounts[step->key] = (struct account){.balance = balance, .difference = balance};
    }
    for (uint32_t i = 0; i < op_history->initials.count; i++) {
        const struct op_history_initial *initial = vec_at(&op_history->initials, i);
        ledger->accounts[initial->key].difference -= initial->value;
    }
}

static bool are_in_bounds(const struct ledger *ledger, struct text *why)
{
    const struct op_history *op_history = ledger->op_history;
    for (uint32_t key = 0; key < op_history->keys.count; key++) {
        const struct account *account = &ledger->accounts[key];
        if (!ledger->question->is_account[key] || is_in_reach(account)) {
            continue;
        }
        const __int128 required = account->balance - account->difference;
        text_add(why, "account ");
        op_history_print_value(why, op_history, *(int64_t *)vec_at(&op_history->keys, key));
        text_printf(why, " has the balance %" PRId64 ", but the transfers leave it with %" PRId64,
                    account->balance, (int64_t)(required + account->debits));
        if (account->debits < account->credits) {
            text_printf(why, " to %" PRId64, (int64_t)(required + account->credits));
        }
        return false;
    }
    return true;
}

static int compare_accounts(const void *left, const void *right)
{
    return compare_u64(&((const struct optional *)right)->accounts,
                       &((const struct optional *)left)->accounts);
}

/* False only if no subset of the optional transfers explains the balances. */
static bool may_have_subset(struct ledger *ledger)
{
    uint32_t depth = 0;
    vec_sort(&ledger->optionals, compare_accounts);
    for (uint32_t steps = 0; steps < STEPS_MAX && depth < ledger->optionals.count; steps++) {
        struct optional *transfer = vec_at(&ledger->optionals, depth);
        if (transfer->decision != APPLIED) {
            depth += decide(ledger, transfer, transfer->decision == UNDECIDED ? SKIPPED : APPLIED);
        } else if (depth == 0) {
            return false;
        } else {
            (void)decide(ledger, transfer, UNDECIDED);
            depth--;
        }
    }
    return true;
}

bool transfers_explain(const struct op_history *op_history,
                       const struct transfers_question *question, struct text *why)
{
    struct arena arena;
    arena_init(&arena);
    struct ledger ledger = {
        .op_history = op_history,
        .question = question,
        .accounts = arena_alloc_array(&arena, op_history->keys.count, sizeof(struct account))};
    vec_init(&ledger.optionals, sizeof(struct optional), UINT32_MAX);
    open_accounts(&ledger);
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        add_operation(&ledger, i);
    }
    bool is_explained = are_in_bounds(&ledger, why);
    if (is_explained && !may_have_subset(&ledger)) {
        is_explained = false;
        text_printf(why,
                    "the balances do not match the acknowledged transfers, whichever of the "
                    "%" PRIu32 " uncertain transfers took effect",
                    ledger.optionals.count);
    }
    vec_release(&ledger.optionals);
    arena_release(&arena);
    return is_explained;
}
