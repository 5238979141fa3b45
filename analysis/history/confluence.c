/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The confluence checker. Operation ids and key indices are the same in all delivery orders,
 * because both are assigned in request order. A key's final value is the one that the closing audit
 * reads. */
#include "analysis/history/confluence.h"

#include "sim/base/arena.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"

#include <inttypes.h>

#define NONE      UINT32_MAX
#define SHOWN_MAX 8 /* elements of an answer */
#define LAST_MAX  4 /* updates before it */

/* A step that was answered. */
struct answer {
    uint32_t order;
    uint32_t operation;
    uint32_t step; /* in the op_history; NONE: there is no such answer */
};

struct comparing {
    const struct confluence *all;
    struct finding *finding;
    struct arena arena;
    uint32_t *kinds;        /* of steps, by key, as bits 1 << enum sq_step_kind */
    bool *is_left_out;      /* by key */
    struct answer *endings; /* by order and key */
    uint32_t key_count;
    enum { SHOW_RIVALS, SHOW_OTHERS, SHOW_ANY } shows; /* the updates that the message lists next */
};

static const struct ordering *order_at(const struct comparing *comparing, uint32_t order)
{
    return &comparing->all->orders[order];
}
static const struct op_history_operation *operation_of(const struct comparing *comparing,
                                                       const struct answer *answer)
{
    return op_history_at(&order_at(comparing, answer->order)->op_history, answer->operation);
}
static const struct op_history_step *step_of(const struct comparing *comparing,
                                             const struct answer *answer)
{
    return vec_at(&order_at(comparing, answer->order)->op_history.steps, answer->step);
}

static bool has_kind(uint32_t kinds, enum sq_step_kind kind)
{
    return (kinds >> kind & 1) != 0;
}

static bool is_read(const struct op_history_step *step)
{
    return step->kind == SQ_STEP_READ ||
           (step->kind == SQ_STEP_LIST && step->value <= 0 && step->other <= 0);
}

/* ------------------------------------------------------------------------------------- in words */

/* "17", "nothing", "[3 5]" */
static void add_answer(struct text *text, const struct comparing *comparing,
                       const struct answer *answer)
{
    const struct op_history *op_history = &order_at(comparing, answer->order)->op_history;
    const struct op_history_step *step = step_of(comparing, answer);
    const bool is_list = step->kind == SQ_STEP_LIST;
    const int64_t *values = op_history_results(op_history, step);
    text_add(text, is_list ? "[" : "");
    for (uint32_t i = 0; i < step->count && i < SHOWN_MAX; i++) {
        text_add(text, i > 0 ? " " : "");
        op_history_print_value(text, op_history, values[i]);
    }
    if (step->count > SHOWN_MAX) {
        text_printf(text, " and %" PRIu32 " more", step->count - SHOWN_MAX);
    }
    text_add(text, is_list ? "]" : step->count == 0 ? "nothing" : "");
}

static bool has_key(const struct op_history *op_history, uint64_t operation, uint32_t key)
{
    bool has = false;
    const struct op_history_operation *asked = op_history_at(op_history, (uint32_t)operation);
    for (uint32_t i = 0; i < asked->step_count; i++) {
        has = has || op_history_step_at(op_history, asked, i)->key == key;
    }
    return has;
}

/* Appends ", having got #31 #33": the last updates of the key that the responding node had
 * received, in order of arrival. An update that arrived during the query may have been too late for
 * it. */
static void add_arrivals(struct text *text, const struct comparing *comparing,
                         const struct answer *answer)
{
    const struct ordering *order = order_at(comparing, answer->order);
    const struct op_history_operation *asked = operation_of(comparing, answer);
    const struct spread *spread = &order->spread;
    uint32_t shown[LAST_MAX];
    uint32_t count = 0;
    for (uint32_t i = spread->arrivals.count; i > 0 && count < LAST_MAX; i--) {
        const struct spread_arrival *arrival = vec_at(&spread->arrivals, i - 1);
        const uint64_t operation = spread_update_at(spread, arrival->update)->operation;
        if (spread_process_at(spread, arrival->process)->node == asked->answered_by &&
            arrival->time <= asked->completed && operation != UINT64_MAX &&
            operation != answer->operation &&
            has_key(&order->op_history, operation, step_of(comparing, answer)->key)) {
            shown[count++] = i - 1;
        }
    }
    for (uint32_t i = count; i > 0; i--) {
        const struct spread_arrival *arrival = vec_at(&spread->arrivals, shown[i - 1]);
        const uint64_t operation = spread_update_at(spread, arrival->update)->operation;
        text_printf(text, "%s%s#%" PRIu64, i == count ? ", after receiving " : " ",
                    arrival->time > asked->invoked ? "possibly " : "", operation);
        finding_add(comparing->finding, (uint32_t)operation);
    }
}

/* As `squall replay --order` has it. */
static uint64_t number_in_all(const struct comparing *comparing, uint32_t order)
{
    return order_at(comparing, 0)->spec->delivery_order ^ order;
}

/* "n2 answered #41 with 17, having got #31" */
static void tell_answer(const struct comparing *comparing, const struct answer *answer)
{
    struct text *text = &comparing->finding->text;
    const sq_node node = operation_of(comparing, answer)->answered_by;
    const bool is_ending = answer->operation >= order_at(comparing, answer->order)->audit;
    if (answer->order > 0) {
        text_printf(text, "in delivery order %" PRIu64 " ",
                    number_in_all(comparing, answer->order));
    }
    text_add(text, node < comparing->all->node_count ? comparing->all->nodes[node].name : "a node");
    if (is_ending) {
        text_add(text, " has ");
    } else {
        finding_add(comparing->finding, answer->operation);
        text_printf(text, " responded to #%" PRIu32 " with ", answer->operation);
    }
    add_answer(text, comparing, answer);
    text_add(text, is_ending ? " at the end" : "");
    add_arrivals(text, comparing, answer);
}

static void violate(struct comparing *comparing, const char *anomaly, const struct answer *one,
                    const struct answer *other)
{
    struct finding *finding = comparing->finding;
    const struct op_history *op_history = &order_at(comparing, 0)->op_history;
    const bool has_other = other != NULL && other->step != NONE;
    const uint32_t order = one->order == 0 && has_other ? other->order : one->order;
    finding->verdict = FINDING_VIOLATED;
    finding->anomaly = anomaly;
    finding->other_order = order == 0 ? 0 : 1 + number_in_all(comparing, order);
    text_add(&finding->text, "key ");
    op_history_print_value(
        &finding->text, op_history,
        *(const int64_t *)vec_at(&op_history->keys, step_of(comparing, one)->key));
    text_add(&finding->text, ": ");
    tell_answer(comparing, one);
    if (has_other) {
        text_add(&finding->text, "; ");
        tell_answer(comparing, other);
    }
}

static bool is_violated(const struct comparing *comparing)
{
    return comparing->finding->verdict != FINDING_NONE;
}

/* -------------------------------------------------------------------------------- the questions */

static bool is_same_step(const struct op_history_step *one, const struct op_history_step *other)
{
    return one->kind == other->kind && one->key == other->key && one->value == other->value &&
           one->other == other->other;
}

/* Is the same asked for by the same client? */
static bool is_same_question(const struct ordering *one, const struct ordering *other,
                             uint32_t operation)
{
    const struct op_history_operation *left = op_history_at(&one->op_history, operation);
    const struct op_history_operation *right =
        operation < other->audit ? op_history_at(&other->op_history, operation) : NULL;
    bool is_same = right != NULL && left->step_count == right->step_count;
    for (uint32_t i = 0; is_same && i < left->step_count; i++) {
        is_same = is_same_step(op_history_step_at(&one->op_history, left, i),
                               op_history_step_at(&other->op_history, right, i));
    }
    return is_same;
}

static void compare_questions(struct comparing *comparing)
{
    const struct ordering *first = order_at(comparing, 0);
    for (uint32_t k = 1; k < comparing->all->count && !is_violated(comparing); k++) {
        const struct ordering *other = order_at(comparing, k);
        uint32_t same = 0;
        while (same < first->audit && is_same_question(first, other, same)) {
            same++;
        }
        if (same < first->audit || other->audit != first->audit) {
            comparing->finding->verdict = FINDING_UNKNOWN;
            text_printf(&comparing->finding->text,
                        "in delivery order %" PRIu64 " the clients' requests differ from #%" PRIu32
                        " on, so the orders cannot be compared. Use a load whose requests do not "
                        "depend on responses",
                        number_in_all(comparing, k), same);
        }
    }
}

/* Did the updates of the operation certainly take place, or certainly not? The same in all orders.
 * A condition that did not hold is an answer. */
static bool is_certain(const struct comparing *comparing, uint32_t operation)
{
    const enum sq_outcome first =
        op_history_at(&order_at(comparing, 0)->op_history, operation)->outcome;
    bool is_same = first == SQ_OUTCOME_OK || first == SQ_OUTCOME_FAIL;
    for (uint32_t k = 0; k < comparing->all->count; k++) {
        const struct ordering *order = order_at(comparing, k);
        const bool is_refused = *(const bool *)vec_at(&order->conditions, operation);
        const enum sq_outcome outcome = op_history_at(&order->op_history, operation)->outcome;
        is_same = is_same && (outcome == first || is_refused);
    }
    return is_same;
}

static void look_at_keys(struct comparing *comparing)
{
    const struct ordering *first = order_at(comparing, 0);
    const uint32_t reads = 1U << SQ_STEP_READ | 1U << SQ_STEP_LIST | 1U << SQ_STEP_SCAN;
    for (uint32_t i = 0; i < first->audit; i++) {
        const struct op_history_operation *operation = op_history_at(&first->op_history, i);
        for (uint32_t k = 0; k < operation->step_count; k++) {
            const struct op_history_step *step =
                op_history_step_at(&first->op_history, operation, k);
            comparing->kinds[step->key] |= UINT32_C(1) << step->kind;
            if ((reads >> step->kind & 1) == 0 && !is_certain(comparing, i)) {
                comparing->is_left_out[step->key] = true;
            }
        }
    }
}

static struct answer *ending_of(const struct comparing *comparing, uint32_t order, uint32_t key)
{
    return &comparing->endings[(size_t)order * comparing->key_count + key];
}

static void read_endings(struct comparing *comparing)
{
    for (uint32_t k = 0; k < comparing->all->count; k++) {
        const struct ordering *order = order_at(comparing, k);
        for (uint32_t key = 0; key < comparing->key_count; key++) {
            ending_of(comparing, k, key)->step = NONE;
        }
        for (uint32_t i = order->audit; i < order->op_history.operations.count; i++) {
            const struct op_history_operation *operation = op_history_at(&order->op_history, i);
            for (uint32_t s = 0; s < operation->step_count; s++) {
                const struct op_history_step *step =
                    op_history_step_at(&order->op_history, operation, s);
                if (operation->outcome == SQ_OUTCOME_OK && step->key < comparing->key_count &&
                    is_read(step) && step->count != OP_HISTORY_UNKNOWN) {
                    *ending_of(comparing, k, step->key) =
                        (struct answer){k, i, operation->first_step + s};
                }
            }
        }
    }
}

/* ---------------------------------------------------------------------------------- the answers */

static int64_t number_of(const struct comparing *comparing, const struct answer *answer)
{
    const struct op_history_step *step = step_of(comparing, answer);
    return step->count == 0
               ? 0
               : op_history_results(&order_at(comparing, answer->order)->op_history, step)[0];
}

static bool has_value(const int64_t *values, uint32_t count, int64_t value)
{
    uint32_t i = 0;
    while (i < count && values[i] != value) {
        i++;
    }
    return i < count;
}

/* Is all of `less` in `more`, and in the same order? In a set there is none. */
static bool is_within(const struct comparing *comparing, const struct answer *less,
                      const struct answer *more)
{
    const struct op_history_step *steps[] = {step_of(comparing, less), step_of(comparing, more)};
    const int64_t *few =
        op_history_results(&order_at(comparing, less->order)->op_history, steps[0]);
    const int64_t *many =
        op_history_results(&order_at(comparing, more->order)->op_history, steps[1]);
    uint32_t found = 0;
    for (uint32_t i = 0; i < steps[1]->count && found < steps[0]->count; i++) {
        found += many[i] == few[found];
    }
    const bool is_set = has_kind(comparing->kinds[steps[0]->key], SQ_STEP_INCLUDE);
    bool is_subset = is_set;
    for (uint32_t i = 0; is_subset && found < steps[0]->count && i < steps[0]->count; i++) {
        is_subset = has_value(many, steps[1]->count, few[i]);
    }
    return found == steps[0]->count || is_subset;
}

/* Does `more` say all that `less` says? */
static bool grows(const struct comparing *comparing, const struct answer *less,
                  const struct answer *more)
{
    comparing->finding->compared++;
    if (has_kind(comparing->kinds[step_of(comparing, less)->key], SQ_STEP_ADD)) {
        return number_of(comparing, less) <= number_of(comparing, more);
    }
    return is_within(comparing, less, more);
}

static bool is_same(const struct comparing *comparing, const struct answer *one,
                    const struct answer *other)
{
    return grows(comparing, one, other) && grows(comparing, other, one);
}

/* The same question in another order. */
static struct answer answer_in(const struct comparing *comparing, const struct answer *answer,
                               uint32_t order)
{
    const struct op_history *op_history = &order_at(comparing, order)->op_history;
    const struct op_history_operation *operation = op_history_at(op_history, answer->operation);
    const struct answer same = {order, answer->operation, answer->step};
    const bool is_known = operation->outcome == SQ_OUTCOME_OK &&
                          step_of(comparing, &same)->count != OP_HISTORY_UNKNOWN;
    return (struct answer){order, answer->operation, is_known ? answer->step : NONE};
}

/* An order in which the same question has another answer; its step is NONE where there is none.
 * Rivals are answers neither of which may still become the other one. */
static struct answer find_other(const struct comparing *comparing, const struct answer *answer)
{
    for (uint32_t k = 0; k < comparing->all->count; k++) {
        const struct answer other = answer_in(comparing, answer, k);
        if (k == answer->order || other.step == NONE) {
            continue;
        }
        const bool grows_there = grows(comparing, answer, &other);
        const bool grows_here = grows(comparing, &other, answer);
        if (comparing->shows == SHOW_RIVALS ? !grows_there && !grows_here
                                            : !grows_there || !grows_here) {
            return other;
        }
    }
    return (struct answer){.step = NONE};
}

/* Calls the function for each response that a client received before the end. */
static void each_answer(struct comparing *comparing,
                        void (*judge)(struct comparing *comparing, const struct answer *answer))
{
    const uint32_t asked = order_at(comparing, 0)->audit;
    for (uint32_t i = 0; i < asked; i++) {
        const struct op_history_operation *operation =
            op_history_at(&order_at(comparing, 0)->op_history, i);
        for (uint32_t s = 0; s < operation->step_count; s++) {
            const uint32_t step = operation->first_step + s;
            const struct answer first = {0, i, step};
            for (uint32_t k = 0; k < comparing->all->count && !is_violated(comparing); k++) {
                const struct answer answer = answer_in(comparing, &first, k);
                if (answer.step != NONE &&
                    !comparing->is_left_out[step_of(comparing, &answer)->key]) {
                    judge(comparing, &answer);
                }
            }
        }
    }
}

/* --------------------------------------------------------------------------------- the promises */

static void compare_endings(struct comparing *comparing)
{
    for (uint32_t key = 0; key < comparing->key_count; key++) {
        const struct answer *first = ending_of(comparing, 0, key);
        for (uint32_t k = 1; k < comparing->all->count && !is_violated(comparing); k++) {
            const struct answer *other = ending_of(comparing, k, key);
            if (first->step != NONE && other->step != NONE && !comparing->is_left_out[key] &&
                !is_same(comparing, first, other)) {
                violate(comparing, "two-answers", first, other);
            }
        }
    }
}

static void find_taken_back(struct comparing *comparing, const struct answer *answer)
{
    const struct answer *ending =
        ending_of(comparing, answer->order, step_of(comparing, answer)->key);
    if (!is_read(step_of(comparing, answer)) || ending->step == NONE ||
        grows(comparing, answer, ending)) {
        return;
    }
    const struct answer other = find_other(comparing, answer);
    if (other.step != NONE || comparing->shows == SHOW_ANY) {
        violate(comparing, "taken-back", answer, &other);
        text_add(&comparing->finding->text, "; the final value is ");
        add_answer(&comparing->finding->text, comparing, ending);
    }
}

/* Checks which element each take returned, and whether each condition was met. */
static void find_first_come(struct comparing *comparing, const struct answer *answer)
{
    if (answer->order == 0 && step_of(comparing, answer)->kind == SQ_STEP_TAKE) {
        const struct answer other = find_other(comparing, answer);
        if (other.step != NONE) {
            violate(comparing, "first-come", answer, &other);
        }
    }
}

static void compare_conditions(struct comparing *comparing)
{
    const struct ordering *first = order_at(comparing, 0);
    for (uint32_t i = 0; i < first->audit; i++) {
        for (uint32_t k = 1; k < comparing->all->count && !is_violated(comparing); k++) {
            const struct ordering *other = order_at(comparing, k);
            const bool was_refused = *(const bool *)vec_at(&first->conditions, i);
            const bool is_refused = *(const bool *)vec_at(&other->conditions, i);
            const enum sq_outcome outcomes[] = {op_history_at(&first->op_history, i)->outcome,
                                                op_history_at(&other->op_history, i)->outcome};
            comparing->finding->compared += was_refused || is_refused;
            if ((was_refused && outcomes[1] == SQ_OUTCOME_OK) ||
                (is_refused && outcomes[0] == SQ_OUTCOME_OK)) {
                comparing->finding->verdict = FINDING_VIOLATED;
                comparing->finding->anomaly = "first-come";
                comparing->finding->other_order = 1 + number_in_all(comparing, k);
                finding_add(comparing->finding, i);
                op_history_print(&comparing->finding->text, &first->op_history, i);
                text_printf(&comparing->finding->text,
                            ": the condition %s, and in delivery order %" PRIu64 " it %s",
                            was_refused ? "failed" : "succeeded", number_in_all(comparing, k),
                            was_refused ? "succeeded" : "failed");
            }
        }
    }
}

static bool was_restarted(const struct ordering *order, sq_node node, sq_time from, sq_time until)
{
    bool was = false;
    for (uint32_t i = 0; i < order->lives.count; i++) {
        const struct ordering_life *life = vec_at(&order->lives, i);
        was = was || (life->node == node && life->time >= from && life->time <= until);
    }
    return was;
}

/* Compares each response of a node with its previous response for the same key. */
static void compare_in_turn(struct comparing *comparing, uint32_t k)
{
    const struct ordering *order = order_at(comparing, k);
    struct map last;       /* (node, key) -> step */
    struct map operations; /* the same -> operation */
    map_init(&last);
    map_init(&operations);
    for (uint32_t i = 0; i < order->op_history.operations.count; i++) {
        const struct op_history_operation *asked = op_history_at(&order->op_history, i);
        for (uint32_t s = 0; s < asked->step_count && asked->outcome == SQ_OUTCOME_OK; s++) {
            const struct answer answer = {k, i, asked->first_step + s};
            const struct op_history_step *step = step_of(comparing, &answer);
            if (!is_read(step) || step->count == OP_HISTORY_UNKNOWN ||
                step->key >= comparing->key_count || comparing->is_left_out[step->key]) {
                continue;
            }
            const uint64_t name = hash_mix(asked->answered_by, step->key);
            const uint64_t *before = map_find(&last, name);
            if (before != NULL) {
                const struct answer earlier = {k, (uint32_t)*map_find(&operations, name),
                                               (uint32_t)*before};
                const struct op_history_operation *first = operation_of(comparing, &earlier);
                if (first->finish < asked->start && !is_violated(comparing) &&
                    !grows(comparing, &earlier, &answer) &&
                    !was_restarted(order, asked->answered_by, first->invoked, asked->completed)) {
                    violate(comparing, "shrunk", &earlier, &answer);
                }
            }
            map_put(&last, name, answer.step);
            map_put(&operations, name, i);
        }
    }
    map_release(&last);
    map_release(&operations);
}

static bool has_left_out(const struct comparing *comparing)
{
    bool has = false;
    for (uint32_t key = 0; key < comparing->key_count; key++) {
        has = has || comparing->is_left_out[key];
    }
    return has;
}

void confluence_judge(const struct confluence *confluence, struct finding *finding)
{
    struct comparing comparing = {.all = confluence, .finding = finding};
    ASSERT(confluence->count >= 2);
    compare_questions(&comparing);
    if (is_violated(&comparing)) {
        return;
    }
    arena_init(&comparing.arena);
    comparing.key_count = confluence->orders[0].op_history.keys.count;
    comparing.kinds = arena_alloc_array(&comparing.arena, comparing.key_count, sizeof(uint32_t));
    comparing.is_left_out = arena_alloc_array(&comparing.arena, comparing.key_count, sizeof(bool));
    comparing.endings = arena_alloc_array(
        &comparing.arena, (size_t)comparing.key_count * confluence->count, sizeof(struct answer));
    look_at_keys(&comparing);
    read_endings(&comparing);
    comparing.shows = SHOW_OTHERS;
    each_answer(&comparing, find_first_come); /* other differences may come of these */
    compare_conditions(&comparing);
    compare_endings(&comparing);
    for (uint32_t i = SHOW_RIVALS; i <= SHOW_ANY; i++) {
        comparing.shows = i;
        each_answer(&comparing, find_taken_back);
    }
    for (uint32_t k = 0; k < confluence->count && !is_violated(&comparing); k++) {
        compare_in_turn(&comparing, k);
    }
    if (finding->compared == 0 && has_left_out(&comparing)) {
        finding->verdict = FINDING_UNKNOWN;
        text_add(
            &finding->text,
            "every key has updates whose outcome is unknown or differs between delivery orders");
    }
    arena_release(&comparing.arena);
}
