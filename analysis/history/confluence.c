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

struct judging {
    const struct confluence *all;
    struct finding *finding;
    struct arena arena;
    uint32_t *kinds;        /* of steps, by key, as bits 1 << enum sq_step_kind */
    bool *is_left_out;      /* by key */
    struct answer *endings; /* by order and key */
    uint32_t key_count;
    enum { SHOW_RIVALS, SHOW_OTHERS, SHOW_ANY } shows; /* the updates that the message lists next */
};

static const struct ordering *order_at(const struct judging *judging, uint32_t order)
{
    return &judging->all->orders[order];
}
static const struct op_history_operation *operation_of(const struct judging *judging,
                                                       const struct answer *answer)
{
    return op_history_at(&order_at(judging, answer->order)->op_history, answer->operation);
}
static const struct op_history_step *step_of(const struct judging *judging,
                                             const struct answer *answer)
{
    return vec_at(&order_at(judging, answer->order)->op_history.steps, answer->step);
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
static void add_answer(struct text *text, const struct judging *judging,
                       const struct answer *answer)
{
    const struct op_history *op_history = &order_at(judging, answer->order)->op_history;
    const struct op_history_step *step = step_of(judging, answer);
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
static void add_arrivals(struct text *text, const struct judging *judging,
                         const struct answer *answer)
{
    const struct ordering *order = order_at(judging, answer->order);
    const struct op_history_operation *asked = operation_of(judging, answer);
    const struct spread *spread = &order->spread;
    uint32_t shown[LAST_MAX];
    uint32_t count = 0;
    for (uint32_t i = spread->arrivals.count; i > 0 && count < LAST_MAX; i--) {
        const struct spread_arrival *arrival = vec_at(&spread->arrivals, i - 1);
        const uint64_t operation = spread_update_at(spread, arrival->update)->operation;
        if (spread_process_at(spread, arrival->process)->node == asked->answered_by &&
            arrival->time <= asked->completed && operation != UINT64_MAX &&
            operation != answer->operation &&
            has_key(&order->op_history, operation, step_of(judging, answer)->key)) {
            shown[count++] = i - 1;
        }
    }
    for (uint32_t i = count; i > 0; i--) {
        const struct spread_arrival *arrival = vec_at(&spread->arrivals, shown[i - 1]);
        const uint64_t operation = spread_update_at(spread, arrival->update)->operation;
        text_printf(text, "%s%s#%" PRIu64, i == count ? ", after receiving " : " ",
                    arrival->time > asked->invoked ? "possibly " : "", operation);
        finding_add(judging->finding, (uint32_t)operation);
    }
}

/* As `squall replay --order` has it. */
static uint64_t number_in_all(const struct judging *judging, uint32_t order)
{
    return order_at(judging, 0)->spec->delivery_order ^ order;
}

/* "n2 answered #41 with 17, having got #31" */
static void tell_answer(const struct judging *judging, const struct answer *answer)
{
    struct text *text = &judging->finding->text;
    const sq_node node = operation_of(judging, answer)->answered_by;
    const bool is_ending = answer->operation >= order_at(judging, answer->order)->audit;
    if (answer->order > 0) {
        text_printf(text, "in delivery order %" PRIu64 " ", number_in_all(judging, answer->order));
    }
    text_add(text, node < judging->all->node_count ? judging->all->nodes[node].name : "a node");
    if (is_ending) {
        text_add(text, " has ");
    } else {
        finding_add(judging->finding, answer->operation);
        text_printf(text, " responded to #%" PRIu32 " with ", answer->operation);
    }
    add_answer(text, judging, answer);
    text_add(text, is_ending ? " at the end" : "");
    add_arrivals(text, judging, answer);
}

static void violate(struct judging *judging, const char *anomaly, const struct answer *one,
                    const struct answer *other)
{
    struct finding *finding = judging->finding;
    const struct op_history *op_history = &order_at(judging, 0)->op_history;
    const bool has_other = other != NULL && other->step != NONE;
    const uint32_t order = one->order == 0 && has_other ? other->order : one->order;
    finding->verdict = FINDING_VIOLATED;
    finding->anomaly = anomaly;
    finding->other_order = order == 0 ? 0 : 1 + number_in_all(judging, order);
    text_add(&finding->text, "key ");
    op_history_print_value(&finding->text, op_history,
                           *(const int64_t *)vec_at(&op_history->keys, step_of(judging, one)->key));
    text_add(&finding->text, ": ");
    tell_answer(judging, one);
    if (has_other) {
        text_add(&finding->text, "; ");
        tell_answer(judging, other);
    }
}

static bool is_violated(const struct judging *judging)
{
    return judging->finding->verdict != FINDING_NONE;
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

static void compare_questions(struct judging *judging)
{
    const struct ordering *first = order_at(judging, 0);
    for (uint32_t k = 1; k < judging->all->count && !is_violated(judging); k++) {
        const struct ordering *other = order_at(judging, k);
        uint32_t same = 0;
        while (same < first->audit && is_same_question(first, other, same)) {
            same++;
        }
        if (same < first->audit || other->audit != first->audit) {
            judging->finding->verdict = FINDING_UNKNOWN;
            text_printf(&judging->finding->text,
                        "in delivery order %" PRIu64 " the clients' requests differ from #%" PRIu32
                        " on, so the orders cannot be compared. Use a load whose requests do not "
                        "depend on responses",
                        number_in_all(judging, k), same);
        }
    }
}

/* Did the updates of the operation certainly take place, or certainly not? The same in all orders.
 * A condition that did not hold is an answer. */
static bool is_certain(const struct judging *judging, uint32_t operation)
{
    const enum sq_outcome first =
        op_history_at(&order_at(judging, 0)->op_history, operation)->outcome;
    bool is_same = first == SQ_OUTCOME_OK || first == SQ_OUTCOME_FAIL;
    for (uint32_t k = 0; k < judging->all->count; k++) {
        const struct ordering *order = order_at(judging, k);
        const bool is_refused = *(const bool *)vec_at(&order->conditions, operation);
        const enum sq_outcome outcome = op_history_at(&order->op_history, operation)->outcome;
        is_same = is_same && (outcome == first || is_refused);
    }
    return is_same;
}

static void look_at_keys(struct judging *judging)
{
    const struct ordering *first = order_at(judging, 0);
    const uint32_t reads = 1U << SQ_STEP_READ | 1U << SQ_STEP_LIST | 1U << SQ_STEP_SCAN;
    for (uint32_t i = 0; i < first->audit; i++) {
        const struct op_history_operation *operation = op_history_at(&first->op_history, i);
        for (uint32_t k = 0; k < operation->step_count; k++) {
            const struct op_history_step *step =
                op_history_step_at(&first->op_history, operation, k);
            judging->kinds[step->key] |= UINT32_C(1) << step->kind;
            if ((reads >> step->kind & 1) == 0 && !is_certain(judging, i)) {
                judging->is_left_out[step->key] = true;
            }
        }
    }
}

static struct answer *ending_of(const struct judging *judging, uint32_t order, uint32_t key)
{
    return &judging->endings[(size_t)order * judging->key_count + key];
}

static void read_endings(struct judging *judging)
{
    for (uint32_t k = 0; k < judging->all->count; k++) {
        const struct ordering *order = order_at(judging, k);
        for (uint32_t key = 0; key < judging->key_count; key++) {
            ending_of(judging, k, key)->step = NONE;
        }
        for (uint32_t i = order->audit; i < order->op_history.operations.count; i++) {
            const struct op_history_operation *operation = op_history_at(&order->op_history, i);
            for (uint32_t s = 0; s < operation->step_count; s++) {
                const struct op_history_step *step =
                    op_history_step_at(&order->op_history, operation, s);
                if (operation->outcome == SQ_OUTCOME_OK && step->key < judging->key_count &&
                    is_read(step) && step->count != OP_HISTORY_UNKNOWN) {
                    *ending_of(judging, k, step->key) =
                        (struct answer){k, i, operation->first_step + s};
                }
            }
        }
    }
}

/* ---------------------------------------------------------------------------------- the answers */

static int64_t number_of(const struct judging *judging, const struct answer *answer)
{
    const struct op_history_step *step = step_of(judging, answer);
    return step->count == 0
               ? 0
               : op_history_results(&order_at(judging, answer->order)->op_history, step)[0];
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
static bool is_within(const struct judging *judging, const struct answer *less,
                      const struct answer *more)
{
    const struct op_history_step *steps[] = {step_of(judging, less), step_of(judging, more)};
    const int64_t *few = op_history_results(&order_at(judging, less->order)->op_history, steps[0]);
    const int64_t *many = op_history_results(&order_at(judging, more->order)->op_history, steps[1]);
    uint32_t found = 0;
    for (uint32_t i = 0; i < steps[1]->count && found < steps[0]->count; i++) {
        found += many[i] == few[found];
    }
    const bool is_set = has_kind(judging->kinds[steps[0]->key], SQ_STEP_INCLUDE);
    bool is_subset = is_set;
    for (uint32_t i = 0; is_subset && found < steps[0]->count && i < steps[0]->count; i++) {
        is_subset = has_value(many, steps[1]->count, few[i]);
    }
    return found == steps[0]->count || is_subset;
}

/* Does `more` say all that `less` says? */
static bool grows(const struct judging *judging, const struct answer *less,
                  const struct answer *more)
{
    judging->finding->compared++;
    if (has_kind(judging->kinds[step_of(judging, less)->key], SQ_STEP_ADD)) {
        return number_of(judging, less) <= number_of(judging, more);
    }
    return is_within(judging, less, more);
}

static bool is_same(const struct judging *judging, const struct answer *one,
                    const struct answer *other)
{
    return grows(judging, one, other) && grows(judging, other, one);
}

/* The same question in another order. */
static struct answer answer_in(const struct judging *judging, const struct answer *answer,
                               uint32_t order)
{
    const struct op_history *op_history = &order_at(judging, order)->op_history;
    const struct op_history_operation *operation = op_history_at(op_history, answer->operation);
    const struct answer same = {order, answer->operation, answer->step};
    const bool is_known =
        operation->outcome == SQ_OUTCOME_OK && step_of(judging, &same)->count != OP_HISTORY_UNKNOWN;
    return (struct answer){order, answer->operation, is_known ? answer->step : NONE};
}

/* An order in which the same question has another answer; its step is NONE where there is none.
 * Rivals are answers neither of which may still become the other one. */
static struct answer find_other(const struct judging *judging, const struct answer *answer)
{
    for (uint32_t k = 0; k < judging->all->count; k++) {
        const struct answer other = answer_in(judging, answer, k);
        if (k == answer->order || other.step == NONE) {
            continue;
        }
        const bool grows_there = grows(judging, answer, &other);
        const bool grows_here = grows(judging, &other, answer);
        if (judging->shows == SHOW_RIVALS ? !grows_there && !grows_here
                                          : !grows_there || !grows_here) {
            return other;
        }
    }
    return (struct answer){.step = NONE};
}

/* Calls the function for each response that a client received before the end. */
static void each_answer(struct judging *judging,
                        void (*judge)(struct judging *judging, const struct answer *answer))
{
    const uint32_t asked = order_at(judging, 0)->audit;
    for (uint32_t i = 0; i < asked; i++) {
        const struct op_history_operation *operation =
            op_history_at(&order_at(judging, 0)->op_history, i);
        for (uint32_t s = 0; s < operation->step_count; s++) {
            const uint32_t step = operation->first_step + s;
            const struct answer first = {0, i, step};
            for (uint32_t k = 0; k < judging->all->count && !is_violated(judging); k++) {
                const struct answer answer = answer_in(judging, &first, k);
                if (answer.step != NONE && !judging->is_left_out[step_of(judging, &answer)->key]) {
                    judge(judging, &answer);
                }
            }
        }
    }
}

/* --------------------------------------------------------------------------------- the promises */

static void compare_endings(struct judging *judging)
{
    for (uint32_t key = 0; key < judging->key_count; key++) {
        const struct answer *first = ending_of(judging, 0, key);
        for (uint32_t k = 1; k < judging->all->count && !is_violated(judging); k++) {
            const struct answer *other = ending_of(judging, k, key);
            if (first->step != NONE && other->step != NONE && !judging->is_left_out[key] &&
                !is_same(judging, first, other)) {
                violate(judging, "two-answers", first, other);
            }
        }
    }
}

static void find_taken_back(struct judging *judging, const struct answer *answer)
{
    const struct answer *ending = ending_of(judging, answer->order, step_of(judging, answer)->key);
    if (!is_read(step_of(judging, answer)) || ending->step == NONE ||
        grows(judging, answer, ending)) {
        return;
    }
    const struct answer other = find_other(judging, answer);
    if (other.step != NONE || judging->shows == SHOW_ANY) {
        violate(judging, "taken-back", answer, &other);
        text_add(&judging->finding->text, "; the final value is ");
        add_answer(&judging->finding->text, judging, ending);
    }
}

/* Checks which element each take returned, and whether each condition was met. */
static void find_first_come(struct judging *judging, const struct answer *answer)
{
    if (answer->order == 0 && step_of(judging, answer)->kind == SQ_STEP_TAKE) {
        const struct answer other = find_other(judging, answer);
        if (other.step != NONE) {
            violate(judging, "first-come", answer, &other);
        }
    }
}

static void compare_conditions(struct judging *judging)
{
    const struct ordering *first = order_at(judging, 0);
    for (uint32_t i = 0; i < first->audit; i++) {
        for (uint32_t k = 1; k < judging->all->count && !is_violated(judging); k++) {
            const struct ordering *other = order_at(judging, k);
            const bool was_refused = *(const bool *)vec_at(&first->conditions, i);
            const bool is_refused = *(const bool *)vec_at(&other->conditions, i);
            const enum sq_outcome outcomes[] = {op_history_at(&first->op_history, i)->outcome,
                                                op_history_at(&other->op_history, i)->outcome};
            judging->finding->compared += was_refused || is_refused;
            if ((was_refused && outcomes[1] == SQ_OUTCOME_OK) ||
                (is_refused && outcomes[0] == SQ_OUTCOME_OK)) {
                judging->finding->verdict = FINDING_VIOLATED;
                judging->finding->anomaly = "first-come";
                judging->finding->other_order = 1 + number_in_all(judging, k);
                finding_add(judging->finding, i);
                op_history_print(&judging->finding->text, &first->op_history, i);
                text_printf(&judging->finding->text,
                            ": the condition %s, and in delivery order %" PRIu64 " it %s",
                            was_refused ? "failed" : "succeeded", number_in_all(judging, k),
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
static void compare_in_turn(struct judging *judging, uint32_t k)
{
    const struct ordering *order = order_at(judging, k);
    struct map last;       /* (node, key) -> step */
    struct map operations; /* the same -> operation */
    map_init(&last);
    map_init(&operations);
    for (uint32_t i = 0; i < order->op_history.operations.count; i++) {
        const struct op_history_operation *asked = op_history_at(&order->op_history, i);
        for (uint32_t s = 0; s < asked->step_count && asked->outcome == SQ_OUTCOME_OK; s++) {
            const struct answer answer = {k, i, asked->first_step + s};
            const struct op_history_step *step = step_of(judging, &answer);
            if (!is_read(step) || step->count == OP_HISTORY_UNKNOWN ||
                step->key >= judging->key_count || judging->is_left_out[step->key]) {
                continue;
            }
            const uint64_t name = hash_mix(asked->answered_by, step->key);
            const uint64_t *before = map_find(&last, name);
            if (before != NULL) {
                const struct answer earlier = {k, (uint32_t)*map_find(&operations, name),
                                               (uint32_t)*before};
                const struct op_history_operation *first = operation_of(judging, &earlier);
                if (first->finish < asked->start && !is_violated(judging) &&
                    !grows(judging, &earlier, &answer) &&
                    !was_restarted(order, asked->answered_by, first->invoked, asked->completed)) {
                    violate(judging, "shrunk", &earlier, &answer);
                }
            }
            map_put(&last, name, answer.step);
            map_put(&operations, name, i);
        }
    }
    map_release(&last);
    map_release(&operations);
}

static bool has_left_out(const struct judging *judging)
{
    bool has = false;
    for (uint32_t key = 0; key < judging->key_count; key++) {
        has = has || judging->is_left_out[key];
    }
    return has;
}

void confluence_judge(const struct confluence *confluence, struct finding *finding)
{
    struct judging judging = {.all = confluence, .finding = finding};
    ASSERT(confluence->count >= 2);
    compare_questions(&judging);
    if (is_violated(&judging)) {
        return;
    }
    arena_init(&judging.arena);
    judging.key_count = confluence->orders[0].op_history.keys.count;
    judging.kinds = arena_alloc_array(&judging.arena, judging.key_count, sizeof(uint32_t));
    judging.is_left_out = arena_alloc_array(&judging.arena, judging.key_count, sizeof(bool));
    judging.endings = arena_alloc_array(
        &judging.arena, (size_t)judging.key_count * confluence->count, sizeof(struct answer));
    look_at_keys(&judging);
    read_endings(&judging);
    judging.shows = SHOW_OTHERS;
    each_answer(&judging, find_first_come); /* other differences may come of these */
    compare_conditions(&judging);
    compare_endings(&judging);
    for (uint32_t i = SHOW_RIVALS; i <= SHOW_ANY; i++) {
        judging.shows = i;
        each_answer(&judging, find_taken_back);
    }
    for (uint32_t k = 0; k < confluence->count && !is_violated(&judging); k++) {
        compare_in_turn(&judging, k);
    }
    if (finding->compared == 0 && has_left_out(&judging)) {
        finding->verdict = FINDING_UNKNOWN;
        text_add(
            &finding->text,
            "every key has updates whose outcome is unknown or differs between delivery orders");
    }
    arena_release(&judging.arena);
}
