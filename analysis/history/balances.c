/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Counter checker: scans all invocations and completions in order, with four sums per key: the
 * increments and the decrements requested so far, and the certain part of each. A read is checked
 * against the sums at its start and at its end.
 *
 * Bank checker: transfers sum to 0, so an operation that reads all accounts of a node group must
 * see the initial total. A group with any other addition is not treated as a bank. The last such
 * read must also show the acknowledged transfers (transfers.h). Earlier reads may be stale. */
#include "analysis/history/balances.h"

#include "analysis/history/sequential_spec.h"
#include "analysis/history/transfers.h"
#include "sim/base/arena.h"
#include "sim/base/signature_phrases.h"
#include "sim/base/units.h"

#include <inttypes.h>

#define EVENTS_MAX (UINT32_C(1) << 30)
#define LAG_S      10 /* of a replica; the final reads of a run wait this long */

static const struct op_history_step *step_at(const struct op_history *op_history, uint32_t step)
{
    return vec_at(&op_history->steps, step);
}

/* By key: what is done with it, as bits 1 << enum sq_step_kind. */
static uint32_t *find_kinds(const struct op_history *op_history, struct arena *arena)
{
    uint32_t *kinds = arena_alloc_array(arena, op_history->keys.count, sizeof(*kinds));
    for (uint32_t i = 0; i < op_history->steps.count; i++) {
        kinds[step_at(op_history, i)->key] |= UINT32_C(1) << step_at(op_history, i)->kind;
    }
    return kinds;
}

/* Is it read and added to, and nothing else? */
static bool is_balance(uint32_t kinds)
{
    return (kinds & ~(UINT32_C(1) << SQ_STEP_READ | UINT32_C(1) << SQ_STEP_ADD)) == 0;
}

/* Whatever a store may have said. */
static int64_t plus(int64_t left, int64_t right)
{
    return (int64_t)((uint64_t)left + (uint64_t)right);
}

static int64_t value_read(const struct op_history *op_history, const struct op_history_step *step)
{
    return step->count == 0 ? 0 : sequential_spec_plain(op_history_results(op_history, step)[0]);
}

static void violate(struct finding *finding, const char *anomaly, uint32_t operation)
{
    finding->verdict = FINDING_VIOLATED;
    finding->anomaly = anomaly;
    finding_add(finding, operation);
}

/* -------------------------------------------------------------------------------------- counter */

struct instant {
    uint64_t place;
    uint32_t operation;
    bool is_end;
};

/* Sums of what lets it grow, and of what lets it shrink. */
struct counter {
    int64_t asked[2];   /* so far, without what fails */
    int64_t certain[2]; /* of that, what has been acknowledged */
};

static int compare_instants(const void *left, const void *right)
{
    const struct instant *a = left;
    const struct instant *b = right;
    return a->place < b->place ? -1 : a->place > b->place;
}

static void list_instants(const struct op_history *op_history, struct vec *instants)
{
    vec_init(instants, sizeof(struct instant), EVENTS_MAX);
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct op_history_operation *operation = op_history_at(op_history, i);
        if (operation->outcome == SQ_OUTCOME_FAIL) {
            continue;
        }
        vec_append(instants, &(struct instant){operation->start, i, false});
        if (operation->outcome == SQ_OUTCOME_OK) {
            vec_append(instants, &(struct instant){operation->finish, i, true});
        }
    }
    vec_sort(instants, compare_instants);
}

/* The counter as it was at the start and at the end of the read. */
static void judge_read(const struct op_history *op_history, uint32_t operation,
                       const struct op_history_step *step, const struct counter counters[2],
                       struct finding *finding)
{
    const int64_t value = value_read(op_history, step);
    const int64_t least = plus(counters[0].certain[0], counters[1].asked[1]);
    const int64_t most = plus(counters[1].asked[0], counters[0].certain[1]);
    finding->compared++;
    if ((value >= least && value <= most) || finding->verdict == FINDING_VIOLATED) {
        return;
    }
    violate(finding, "out-of-bounds", operation);
    op_history_print(&finding->text, op_history, operation);
    text_printf(&finding->text,
                ", but the increments allow only values between %" PRId64 " and %" PRId64, least,
                most);
}

void balances_judge_counter(const struct op_history *op_history, struct finding *finding)
{
    struct arena arena;
    struct vec instants;
    arena_init(&arena);
    list_instants(op_history, &instants);
    const uint32_t *kinds = find_kinds(op_history, &arena);
    struct counter *counters = arena_alloc_array(&arena, op_history->keys.count, sizeof(*counters));
    struct counter *began = arena_alloc_array(&arena, op_history->steps.count, sizeof(*began));
    for (uint32_t i = 0; i < op_history->initials.count; i++) {
        const struct op_history_initial *initial = vec_at(&op_history->initials, i);
        counters[initial->key] = (struct counter){{initial->value}, {initial->value}};
    }
    for (uint32_t i = 0; i < instants.count; i++) {
        const struct instant *instant = vec_at(&instants, i);
        const struct op_history_operation *operation =
            op_history_at(op_history, instant->operation);
        for (uint32_t j = 0; j < operation->step_count; j++) {
            const uint32_t at = operation->first_step + j;
            const struct op_history_step *step = step_at(op_history, at);
            struct counter *counter = &counters[step->key];
            if (!is_balance(kinds[step->key])) {
                continue;
            }
            if (step->kind == SQ_STEP_ADD) {
                int64_t *sums = instant->is_end ? counter->certain : counter->asked;
                const uint32_t way = step->value > 0 ? 0 : 1;
                sums[way] = plus(sums[way], step->value);
            } else if (!instant->is_end) {
                began[at] = *counter;
            } else if (step->count != OP_HISTORY_UNKNOWN) {
                judge_read(op_history, instant->operation, step,
                           (const struct counter[]){began[at], *counter}, finding);
            }
        }
    }
    vec_release(&instants);
    arena_release(&arena);
}

/* ----------------------------------------------------------------------------------------- bank */

struct bank {
    uint32_t accounts; /* accounts with an addition or an initial balance */
    int64_t total;     /* their initial total */
    bool is_none;      /* the amounts of a transfer do not add up to 0 */
    uint32_t reader;   /* 1 + the last operation that read all accounts */
};

struct account {
    uint32_t bank;
    uint32_t reader; /* 1 + the last operation that read it */
    bool is_open;    /* it counts */
    bool may_owe;    /* a withdrawal may exceed the balance */
};

struct teller {
    const struct op_history *op_history;
    struct finding *finding;
    struct bank *banks; /* as many as keys at most */
    struct account *accounts;
};

static void find_banks(const struct teller *teller)
{
    struct map known;
    map_init(&known);
    for (uint32_t i = 0; i < teller->op_history->keys.count; i++) {
        int64_t number;
        const uint64_t family = sequential_spec_family(teller->op_history, i, &number);
        const uint64_t *bank = map_find(&known, family);
        teller->accounts[i].bank = bank == NULL ? known.count : (uint32_t)*bank;
        if (bank == NULL) {
            map_put(&known, family, known.count);
        }
    }
    map_release(&known);
}

static void open_accounts(const struct teller *teller, const uint32_t *kinds)
{
    const struct op_history *op_history = teller->op_history;
    for (uint32_t i = 0; i < op_history->initials.count; i++) {
        const struct op_history_initial *known = vec_at(&op_history->initials, i);
        struct account *account = &teller->accounts[known->key];
        struct bank *bank = &teller->banks[account->bank];
        bank->accounts += account->is_open ? 0 : 1;
        bank->total = plus(bank->total, known->value);
        account->is_open = true;
    }
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct op_history_operation *operation = op_history_at(op_history, i);
        int64_t sum = 0;
        uint32_t last = 0;
        for (uint32_t j = 0; j < operation->step_count; j++) {
            const struct op_history_step *step = op_history_step_at(op_history, operation, j);
            struct account *account = &teller->accounts[step->key];
            if (step->kind != SQ_STEP_ADD || operation->outcome == SQ_OUTCOME_FAIL) {
                continue;
            }
            teller->banks[account->bank].accounts += account->is_open ? 0 : 1;
            account->is_open = true;
            account->may_owe = account->may_owe || (step->value < 0 && step->other != 1);
            sum = plus(sum, step->value);
            last = account->bank;
        }
        teller->banks[last].is_none = teller->banks[last].is_none || sum != 0;
    }
    for (uint32_t i = 0; i < op_history->keys.count; i++) {
        struct bank *bank = &teller->banks[teller->accounts[i].bank];
        bank->is_none = bank->is_none || (teller->accounts[i].is_open && !is_balance(kinds[i]));
    }
}

static void judge_account(const struct teller *teller, uint32_t operation, uint32_t key,
                          int64_t value)
{
    if (value >= 0 || teller->accounts[key].may_owe ||
        teller->finding->verdict == FINDING_VIOLATED) {
        return;
    }
    struct text *text = &teller->finding->text;
    violate(teller->finding, "negative", operation);
    text_printf(text, "#%" PRIu64 " read account ",
                op_history_at(teller->op_history, operation)->id);
    op_history_print_value(text, teller->op_history,
                           *(int64_t *)vec_at(&teller->op_history->keys, key));
    text_printf(text, " with balance %" PRId64 ", but negative balances are not allowed", value);
}

/* Whatever an operation reads of a bank. */
static void audit(const struct teller *teller, uint32_t index)
{
    const struct op_history *op_history = teller->op_history;
    const struct op_history_operation *operation = op_history_at(op_history, index);
    struct bank *bank = NULL;
    uint32_t seen = 0;
    int64_t sum = 0;
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct op_history_step *step = op_history_step_at(op_history, operation, i);
        struct account *account = &teller->accounts[step->key];
        if (step->kind != SQ_STEP_READ || step->count == OP_HISTORY_UNKNOWN) {
            return;
        }
        if (!account->is_open || account->reader == index + 1 ||
            teller->banks[account->bank].is_none) {
            continue;
        }
        const int64_t value = value_read(op_history, step);
        account->reader = index + 1;
        bank = &teller->banks[account->bank];
        judge_account(teller, index, step->key, value);
        sum = plus(sum, value);
        seen++;
    }
    if (bank == NULL || seen != bank->accounts) {
        return;
    }
    teller->finding->compared++;
    bank->reader = index + 1;
    if (sum != bank->total && teller->finding->verdict != FINDING_VIOLATED) {
        violate(teller->finding, "wrong-total", index);
        op_history_print(&teller->finding->text, op_history, index);
        text_printf(&teller->finding->text,
                    ": the total is %" PRId64 ", but the initial total was %" PRId64, sum,
                    bank->total);
    }
}

/* A read that misses only recent transfers may be stale, which a weak isolation level allows. */
static void judge_last_read(const struct teller *teller, uint32_t bank, bool *is_account)
{
    const struct op_history *op_history = teller->op_history;
    struct finding *finding = teller->finding;
    struct transfers_question question = {teller->banks[bank].reader - 1, is_account, 0};
    struct text why;
    text_init(&why);
    for (uint32_t key = 0; key < op_history->keys.count; key++) {
        is_account[key] = teller->accounts[key].is_open && teller->accounts[key].bank == bank;
    }
    if (!transfers_explain(op_history, &question, &why)) {
        text_clear(&finding->text);
        text_printf(&finding->text, "in the last read, #%" PRIu64 ", %s",
                    op_history_at(op_history, question.read)->id, text_of(&why));
        question.lag_ns = LAG_S * NS_PER_S;
        if (transfers_explain(op_history, &question, &why)) {
            finding->verdict = FINDING_UNKNOWN;
            text_printf(&finding->text,
                        ". That read may be stale. End the test with a read at least %d s after "
                        "the last transfer",
                        LAG_S);
        } else {
            violate(finding, PHRASE_WRONG_BALANCE, question.read);
        }
    }
    text_release(&why);
}

void balances_judge_bank(const struct op_history *op_history, struct finding *finding)
{
    const uint32_t keys = op_history->keys.count;
    struct arena arena;
    arena_init(&arena);
    const struct teller teller = {
        .op_history = op_history,
        .finding = finding,
        .banks = arena_alloc_array(&arena, keys + 1, sizeof(struct bank)),
        .accounts = arena_alloc_array(&arena, keys + 1, sizeof(struct account)),
    };
    find_banks(&teller);
    open_accounts(&teller, find_kinds(op_history, &arena));
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        if (op_history_at(op_history, i)->outcome == SQ_OUTCOME_OK) {
            audit(&teller, i);
        }
    }
    bool *is_account = arena_alloc_array(&arena, keys + 1, sizeof(*is_account));
    for (uint32_t bank = 0; bank < keys && finding->verdict != FINDING_VIOLATED; bank++) {
        if (teller.banks[bank].reader > 0) {
            judge_last_read(&teller, bank, is_account);
        }
    }
    arena_release(&arena);
}

bool balances_have_funds(const struct op_history *op_history, int64_t *total)
{
    bool has_read = false;
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct op_history_operation *operation = op_history_at(op_history, i);
        bool is_read = operation->outcome == SQ_OUTCOME_OK;
        int64_t sum = 0;
        for (uint32_t j = 0; is_read && j < operation->step_count; j++) {
            const struct op_history_step *step = op_history_step_at(op_history, operation, j);
            is_read = step->kind == SQ_STEP_READ && step->count != OP_HISTORY_UNKNOWN;
            sum = is_read ? plus(sum, value_read(op_history, step)) : sum;
        }
        if (is_read && sum == 0) {
            return false;
        }
        if (is_read && !has_read) {
            *total = sum;
            has_read = true;
        }
    }
    return has_read;
}
