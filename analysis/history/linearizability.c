/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The linearizability checker. A history is linearizable if and only if each object's subhistory is
 * (Herlihy & Wing, theorem 1). An object is a key, or several keys joined by multi-step operations
 * or scans. zones.h decides registers with unique values, queue.h decides queues, and search.h
 * decides the rest.
 *
 * A violation is reported as the operations whose responses contradict each other. A weakened
 * operation may take effect at any time, or never, with any response. Weakening never makes a
 * history worse, so bisection finds the fewest operations that must stay unweakened, as in
 * QuickXplain (Junker 2004). The search is rerun for each half. */
#include "analysis/history/linearizability.h"

#include "analysis/history/elements.h"
#include "analysis/history/queue.h"
#include "analysis/history/search.h"
#include "analysis/history/zones.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define OPERATIONS_MAX (UINT32_C(1) << 28)
#define EXPLAIN_SHARE  32 /* each question about a violation may cost this part of the budget */

/* The operations that are checked together. */
struct object {
    const uint32_t *operations; /* indices in the op_history, in order of start */
    uint32_t count;
    uint32_t kinds; /* of steps, bits 1 << enum sq_step_kind */
    bool is_single; /* every operation has one step */
    bool is_joined; /* several keys */
};

struct judgement {
    const struct op_history *op_history;
    const struct linearizability_options *options;
    struct finding *finding;
    struct sequential_spec machine;
    uint32_t *parents;     /* of keys: the way to the one that stands for the object */
    struct vec operations; /* uint32_t: those that count, object after object */
    struct object violated;
    uint64_t evident; /* when it was evident that it is; OP_HISTORY_PENDING: nothing is violated */
    uint32_t unknown_count;
    uint32_t unknown_key;
};

/* ---------------------------------------------------------------------------------- what counts */

static bool was_answered(const struct op_history_step *step)
{
    const bool is_read = sequential_spec_only_looks(step->kind) || step->kind == SQ_STEP_TAKE;
    return step->count != OP_HISTORY_UNKNOWN && (is_read || step->count > 0);
}

/* Has the operation failed for what it found, and is that all that it depends on? */
static bool is_refusal(const struct op_history *op_history,
                       const struct op_history_operation *operation)
{
    bool can_fail = false;
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct op_history_step *step = op_history_step_at(op_history, operation, i);
        const bool is_bounded = step->kind == SQ_STEP_ADD && step->other == 1;
        can_fail = can_fail || is_bounded || step->kind == SQ_STEP_COMPARE;
        if (step->kind != SQ_STEP_READ && step->kind != SQ_STEP_WRITE &&
            step->kind != SQ_STEP_COMPARE && step->kind != SQ_STEP_ADD) {
            return false;
        }
    }
    return can_fail;
}

/* Does the operation say or change anything? Counts what it puts to the test. */
static bool is_relevant(struct judgement *judgement, const struct op_history_operation *operation)
{
    if (operation->outcome == SQ_OUTCOME_FAIL) {
        const struct linearizability_options *options = judgement->options;
        return (operation->is_refused && options->order == SEARCH_BY_TIME) ||
               (options->is_strict_fail && is_refusal(judgement->op_history, operation));
    }
    const bool is_ok = operation->outcome == SQ_OUTCOME_OK;
    bool is_relevant = false;
    bool is_compared = false;
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct op_history_step *step =
            op_history_step_at(judgement->op_history, operation, i);
        is_compared =
            is_compared || (is_ok && (was_answered(step) || step->kind == SQ_STEP_COMPARE));
        is_relevant = is_relevant || !sequential_spec_only_looks(step->kind);
    }
    judgement->finding->compared += is_compared;
    return is_relevant || is_compared;
}

/* -------------------------------------------------------------------------------------- objects */

static uint32_t root_of(const struct judgement *judgement, uint32_t key)
{
    uint32_t *parents = judgement->parents;
    while (parents[key] != key) {
        parents[key] = parents[parents[key]];
        key = parents[key];
    }
    return key;
}

static void join(struct judgement *judgement, uint32_t left, uint32_t right)
{
    const uint32_t a = root_of(judgement, left);
    const uint32_t b = root_of(judgement, right);
    judgement->parents[a > b ? a : b] = a < b ? a : b;
}

/* A scan sees all keys of its family from its own on. */
static void join_scanned(struct judgement *judgement)
{
    const struct sequential_spec *machine = &judgement->machine;
    const uint32_t key_count = judgement->op_history->keys.count;
    if (machine->ranked == NULL) {
        return;
    }
    bool is_scanned = false;
    int64_t number;
    for (uint32_t rank = 0; rank < key_count; rank++) {
        const uint32_t key = machine->ranked[rank];
        const uint32_t before = machine->ranked[rank > 0 ? rank - 1 : 0];
        is_scanned =
            is_scanned && sequential_spec_family(judgement->op_history, key, &number) ==
                              sequential_spec_family(judgement->op_history, before, &number);
        if (is_scanned) {
            join(judgement, key, before);
        }
        is_scanned = is_scanned || (machine->habits[key] >> SQ_STEP_SCAN & 1) != 0;
    }
}

static void join_keys(struct judgement *judgement)
{
    const struct op_history *op_history = judgement->op_history;
    judgement->parents = calloc((size_t)op_history->keys.count + 1, sizeof(uint32_t));
    if (judgement->parents == NULL) {
        machine_refused("out of memory (history of %u keys)", op_history->keys.count);
    }
    const bool is_one = judgement->options->order == SEARCH_BY_CLIENT;
    for (uint32_t i = 0; i < op_history->keys.count; i++) {
        judgement->parents[i] = is_one ? 0 : i;
    }
    for (uint32_t i = 0; i < judgement->operations.count; i++) {
        const struct op_history_operation *operation =
            op_history_at(op_history, *(uint32_t *)vec_at(&judgement->operations, i));
        for (uint32_t j = 1; j < operation->step_count; j++) {
            join(judgement, op_history_step_at(op_history, operation, 0)->key,
                 op_history_step_at(op_history, operation, j)->key);
        }
    }
    join_scanned(judgement);
}

static uint32_t first_key(const struct op_history *op_history, const struct object *object)
{
    return op_history_step_at(op_history, op_history_at(op_history, object->operations[0]), 0)->key;
}

static uint32_t object_of(const struct judgement *judgement, uint32_t index)
{
    const struct op_history_operation *operation = op_history_at(judgement->op_history, index);
    return root_of(judgement, op_history_step_at(judgement->op_history, operation, 0)->key);
}

/* Sorts the operations by object, each in order of start; `starts`: where each object begins, and
 * one more at the end. */
static void group(struct judgement *judgement, struct vec *starts)
{
    const uint32_t key_count = judgement->op_history->keys.count;
    struct vec sorted;
    vec_init(&sorted, sizeof(uint32_t), OPERATIONS_MAX);
    for (uint32_t i = 0; i < key_count + 2; i++) {
        vec_push(starts);
    }
    uint32_t *at = starts->items;
    for (uint32_t i = 0; i < judgement->operations.count; i++) {
        vec_push(&sorted);
        at[object_of(judgement, *(uint32_t *)vec_at(&judgement->operations, i)) + 2]++;
    }
    for (uint32_t i = 2; i < key_count + 2; i++) {
        at[i] += at[i - 1];
    }
    for (uint32_t i = 0; i < judgement->operations.count; i++) {
        const uint32_t index = *(uint32_t *)vec_at(&judgement->operations, i);
        const uint32_t place = at[object_of(judgement, index) + 1]++;
        *(uint32_t *)vec_at(&sorted, place) = index;
    }
    vec_release(&judgement->operations);
    judgement->operations = sorted;
}

static struct object make_object(const struct judgement *judgement, uint32_t first, uint32_t end)
{
    const struct op_history *op_history = judgement->op_history;
    struct object object = {.operations = (const uint32_t *)judgement->operations.items + first,
                            .count = end - first,
                            .is_single = true};
    const uint32_t key = first_key(op_history, &object);
    for (uint32_t i = 0; i < object.count; i++) {
        const struct op_history_operation *operation =
            op_history_at(op_history, object.operations[i]);
        object.is_single = object.is_single && operation->step_count == 1;
        for (uint32_t j = 0; j < operation->step_count; j++) {
            const struct op_history_step *step = op_history_step_at(op_history, operation, j);
            object.is_joined = object.is_joined || step->key != key;
            object.kinds |= UINT32_C(1) << step->kind;
        }
    }
    return object;
}

/* ------------------------------------------------------------------------------------ registers */

static uint64_t zone_value(const struct judgement *judgement, int64_t value)
{
    return (uint64_t)sequential_spec_plain(value) -
           (uint64_t)sequential_spec_plain(judgement->options->initial);
}

static void collect_register(const struct judgement *judgement, const struct object *object,
                             struct vec *operations)
{
    const struct op_history *op_history = judgement->op_history;
    for (uint32_t i = 0; i < object->count; i++) {
        const struct op_history_operation *operation =
            op_history_at(op_history, object->operations[i]);
        const struct op_history_step *step = op_history_step_at(op_history, operation, 0);
        const bool is_write = step->kind == SQ_STEP_WRITE;
        const int64_t read =
            is_write || step->count == 0 ? 0 : op_history_results(op_history, step)[0];
        vec_append(operations, &(struct zones_operation){
                                   .id = object->operations[i],
                                   .value = zone_value(judgement, is_write ? step->value : read),
                                   .start = operation->start,
                                   .finish = operation->finish,
                                   .is_write = is_write});
    }
}

/* The register's reason; ZONES_NONE: linearizable. False: zones cannot decide it. */
static bool judge_register(const struct judgement *judgement, const struct object *object,
                           struct zones_report *report)
{
    struct vec operations;
    vec_init(&operations, sizeof(struct zones_operation), OPERATIONS_MAX);
    collect_register(judgement, object, &operations);
    const bool is_known = zones_are_known(operations.items, operations.count);
    if (is_known) {
        (void)zones_judge(operations.items, operations.count, report);
    }
    vec_release(&operations);
    return is_known;
}

static void add_zone_operation(struct text *text, const void *context, uint64_t id)
{
    op_history_print(text, ((const struct judgement *)context)->op_history, (uint32_t)id);
}

static void add_zone_value(struct text *text, const void *context, uint64_t value)
{
    const struct judgement *judgement = context;
    const int64_t original =
        (int64_t)(value + (uint64_t)sequential_spec_plain(judgement->options->initial));
    op_history_print_value(text, judgement->op_history, original == 0 ? OP_HISTORY_NIL : original);
}

static void explain_register(const struct judgement *judgement, const struct zones_report *report,
                             struct finding *finding)
{
    const struct zones_words words = {add_zone_operation, add_zone_value, judgement};
    finding->verdict = FINDING_VIOLATED;
    zones_describe(&finding->text, report, &words);
    for (uint32_t i = 0; i < ARRAY_COUNT(report->ids); i++) {
        bool is_new = report->ids[i] != ZONES_NOBODY;
        for (uint32_t j = 0; j < i; j++) {
            is_new = is_new && report->ids[j] != report->ids[i];
        }
        if (is_new) {
            finding_add(finding, (uint32_t)report->ids[i]);
        }
    }
}

/* Decides without a search, and says what it has found. False: no rule can. */
static bool judge_by_rules(const struct judgement *judgement, const struct object *object,
                           struct finding *finding)
{
    const uint32_t registers = 1 << SQ_STEP_READ | 1 << SQ_STEP_WRITE;
    const uint32_t queues = 1 << SQ_STEP_APPEND | 1 << SQ_STEP_TAKE;
    const bool has_takes = (object->kinds >> SQ_STEP_TAKE & 1) != 0;
    if (judgement->options->is_searched || judgement->options->order != SEARCH_BY_TIME ||
        !object->is_single || object->is_joined || judgement->op_history->initials.count > 0) {
        return false;
    }
    if ((object->kinds & ~registers) == 0) {
        struct zones_report report;
        const bool is_known = judge_register(judgement, object, &report);
        if (is_known && report.reason != ZONES_NONE) {
            explain_register(judgement, &report, finding);
        }
        return is_known;
    }
    if (!has_takes || (object->kinds & ~queues) != 0) {
        return false;
    }
    const struct queue_report report =
        queue_judge(judgement->op_history, object->operations, object->count);
    if (report.reason != QUEUE_KEPT && report.reason != QUEUE_UNKNOWN) {
        finding->verdict = FINDING_VIOLATED;
        queue_describe(&finding->text, judgement->op_history, &report);
        for (uint32_t i = 0; i < report.count; i++) {
            finding_add(finding, report.operations[i]);
        }
    }
    return report.reason != QUEUE_UNKNOWN;
}

/* ----------------------------------------------------------------------------------- violations */

static enum finding_verdict ask_again(struct judgement *judgement,
                                      const struct search_question *question)
{
    struct search_answer answer;
    search_init(&answer);
    search_run(&judgement->machine, question, &answer);
    judgement->finding->spent += answer.steps;
    search_release(&answer);
    return answer.verdict;
}

/* Weakens all but the needed ones and those of the last `strong` operations. */
static void weaken(const struct object *object, const bool *is_needed, uint32_t strong,
                   bool *is_weak)
{
    for (uint32_t i = 0; i < object->count; i++) {
        is_weak[i] = !is_needed[i] && i + strong < object->count;
    }
}

/* Marks the fewest operations whose answers contradict each other, latest first: the least number
 * of late ones that still do begins with one that is needed. False: the budget ended. */
static bool find_contradiction(struct judgement *judgement, const struct object *object,
                               uint64_t end, bool *is_needed)
{
    bool *is_weak = calloc(object->count, sizeof(*is_weak));
    ASSERT(is_weak != NULL);
    const struct search_question question = {
        .operations = object->operations,
        .count = object->count,
        .is_weak = is_weak,
        .order = judgement->options->order,
        .end = end,
        .step_budget = judgement->options->step_budget / EXPLAIN_SHARE + 1};
    uint32_t strong = object->count;
    weaken(object, is_needed, 0, is_weak);
    enum finding_verdict verdict = ask_again(judgement, &question);
    for (uint32_t i = 0; i < FINDING_OPERATIONS_MAX && verdict == FINDING_NONE; i++) {
        uint32_t too_few = 0;
        while (strong - too_few > 1 && verdict != FINDING_UNKNOWN) {
            const uint32_t middle = too_few + (strong - too_few) / 2;
            weaken(object, is_needed, middle, is_weak);
            verdict = ask_again(judgement, &question);
            *(verdict == FINDING_VIOLATED ? &strong : &too_few) = middle;
        }
        if (verdict != FINDING_UNKNOWN) {
            is_needed[object->count - strong] = true;
            strong--;
            weaken(object, is_needed, 0, is_weak);
            verdict = ask_again(judgement, &question);
        }
    }
    free(is_weak);
    return verdict != FINDING_UNKNOWN;
}

static void describe_order(struct text *text, const struct op_history *op_history,
                           const struct search_answer *answer)
{
    text_printf(
        text, " cannot be placed in any valid order: %" PRIu32 " other operation%s can be ordered",
        answer->placed, answer->placed == 1 ? "" : "s");
    for (uint32_t i = 0; i < answer->last_count; i++) {
        text_printf(text, "%s#%" PRIu64,
                    i > 0                ? ", "
                    : answer->placed > 1 ? ", ending with "
                                         : ", ",
                    op_history_at(op_history, answer->last[i])->id);
    }
    for (uint32_t i = 0; i < answer->found_count; i++) {
        text_printf(text, "%s%s", i > 0 ? " or " : ", leaving the state ",
                    text_of(&answer->found[i]));
    }
    text_add(text, answer->has_more ? " or others" : "");
}

static bool is_alike(const struct op_history *op_history, uint32_t left, uint32_t right)
{
    const struct op_history_operation *a = op_history_at(op_history, left);
    const struct op_history_operation *b = op_history_at(op_history, right);
    struct text texts[2];
    text_init(&texts[0]);
    text_init(&texts[1]);
    for (uint32_t i = 0; i < a->step_count && a->step_count == b->step_count; i++) {
        op_history_print_step(&texts[0], op_history, op_history_step_at(op_history, a, i));
        op_history_print_step(&texts[1], op_history, op_history_step_at(op_history, b, i));
    }
    const bool is_alike =
        a->step_count == b->step_count && strcmp(text_of(&texts[0]), text_of(&texts[1])) == 0;
    text_release(&texts[0]);
    text_release(&texts[1]);
    return is_alike;
}

/* Of several identical operations, only the last is shown. */
static void describe_needed(struct judgement *judgement, const struct object *object,
                            const bool *is_needed)
{
    struct text *text = &judgement->finding->text;
    const char *joint = "; it contradicts:";
    for (uint32_t i = 0; i < object->count; i++) {
        bool is_last = is_needed[i];
        uint32_t alike = 0;
        for (uint32_t j = 0; j < object->count && is_last; j++) {
            const bool is_same =
                j != i && is_needed[j] &&
                is_alike(judgement->op_history, object->operations[i], object->operations[j]);
            is_last = !is_same || j < i;
            alike += is_same;
        }
        if (is_last) {
            text_printf(text, "%s\n  ", joint);
            op_history_print(text, judgement->op_history, object->operations[i]);
            finding_add(judgement->finding, object->operations[i]);
            joint = "";
        }
        if (is_last && alike > 0) {
            text_printf(text, ", and %" PRIu32 " earlier operations of the same kind", alike);
        }
    }
}

/* Repeats the search in the order that is easiest to explain. Returns false if that takes too long.
 * The stuck operations are then only those at which the first search stopped. */
static bool find_stuck(struct judgement *judgement, const struct object *object,
                       struct search_answer *answer)
{
    struct search_question question = {.operations = object->operations,
                                       .count = object->count,
                                       .order = judgement->options->order,
                                       .end = OP_HISTORY_PENDING,
                                       .step_budget = judgement->options->step_budget / 2,
                                       .is_told = true};
    search_init(answer);
    search_run(&judgement->machine, &question, answer);
    judgement->finding->spent += answer->steps;
    if (answer->verdict == FINDING_VIOLATED) {
        return true;
    }
    search_release(answer);
    search_init(answer);
    question.is_told = false;
    question.step_budget = judgement->options->step_budget;
    search_run(&judgement->machine, &question, answer);
    judgement->finding->spent += answer->steps;
    ASSERT(answer->verdict == FINDING_VIOLATED);
    return false;
}

static void explain_search(struct judgement *judgement, const struct object *object)
{
    const struct op_history *op_history = judgement->op_history;
    struct finding *finding = judgement->finding;
    struct search_answer answer;
    const bool is_told = find_stuck(judgement, object, &answer);
    op_history_print(&finding->text, op_history, answer.stuck);
    describe_order(&finding->text, op_history, &answer);
    finding_add(finding, answer.stuck);
    bool *is_needed = calloc(object->count, sizeof(*is_needed));
    ASSERT(is_needed != NULL);
    for (uint32_t i = 0; i < object->count; i++) {
        is_needed[i] = object->operations[i] == answer.stuck;
    }
    const bool has_end = is_told && judgement->options->order == SEARCH_BY_TIME;
    const uint64_t end =
        has_end ? op_history_at(op_history, answer.stuck)->finish : OP_HISTORY_PENDING;
    if (find_contradiction(judgement, object, end, is_needed)) {
        for (uint32_t i = 0; i < object->count; i++) {
            is_needed[i] = is_needed[i] && object->operations[i] != answer.stuck;
        }
        describe_needed(judgement, object, is_needed);
    } else {
        for (uint32_t i = 0; i < answer.last_count; i++) {
            finding_add(finding, answer.last[i]);
        }
    }
    free(is_needed);
    search_release(&answer);
}

static const char *name_of(const struct judgement *judgement, bool is_joined)
{
    return judgement->options->order == SEARCH_BY_CLIENT ? "sequential"
           : is_joined                                   ? "strict-serializable"
                                                         : "linearizable";
}

static void explain(struct judgement *judgement)
{
    const struct object *object = &judgement->violated;
    struct finding *finding = judgement->finding;
    finding->breaks = name_of(judgement, object->is_joined);
    if (!judge_by_rules(judgement, object, finding)) {
        finding->verdict = FINDING_VIOLATED;
        explain_search(judgement, object);
    }
}

/* ------------------------------------------------------------------------------------- checking */

/* When all operations of a finding had finished, or begun where they never finished. */
static uint64_t time_of(const struct op_history *op_history, const struct finding *finding)
{
    uint64_t time = 0;
    for (uint32_t i = 0; i < finding->operation_count; i++) {
        const struct op_history_operation *operation =
            op_history_at(op_history, finding->operations[i]);
        const uint64_t own =
            operation->finish == OP_HISTORY_PENDING ? operation->start : operation->finish;
        time = own > time ? own : time;
    }
    return time;
}

/* Returns when it became evident that the object is not linearizable. PENDING: it is linearizable,
 * or the result is unknown. */
static uint64_t search_object(struct judgement *judgement, const struct object *object)
{
    struct search_answer answer;
    search_init(&answer);
    const struct search_question question = {.operations = object->operations,
                                             .count = object->count,
                                             .order = judgement->options->order,
                                             .end = OP_HISTORY_PENDING,
                                             .step_budget = judgement->options->step_budget};
    search_run(&judgement->machine, &question, &answer);
    judgement->finding->spent += answer.steps;
    if (answer.verdict == FINDING_UNKNOWN && judgement->unknown_count++ == 0) {
        judgement->unknown_key = first_key(judgement->op_history, object);
    }
    search_release(&answer);
    return answer.verdict == FINDING_VIOLATED
               ? op_history_at(judgement->op_history, answer.stuck)->finish
               : OP_HISTORY_PENDING;
}

static void judge_object(struct judgement *judgement, const struct object *object)
{
    uint64_t evident = OP_HISTORY_PENDING;
    struct finding finding;
    finding_init(&finding);
    if (!judge_by_rules(judgement, object, &finding)) {
        evident = search_object(judgement, object);
    } else if (finding.verdict == FINDING_VIOLATED) {
        evident = time_of(judgement->op_history, &finding);
    }
    finding_release(&finding);
    if (evident < judgement->evident) {
        judgement->evident = evident;
        judgement->violated = *object;
    }
}

/* Checks that no two operations got the same id. A duplicate takes precedence over other
 * violations. */
static bool judge_ids(const struct judgement *judgement)
{
    struct finding *finding = judgement->finding;
    const uint64_t compared = finding->compared;
    elements_judge_ids(judgement->op_history, finding);
    finding->compared = compared; /* they have been counted */
    finding->anomaly = NULL;
    finding->breaks = finding->verdict == FINDING_VIOLATED ? name_of(judgement, false) : NULL;
    return finding->verdict != FINDING_VIOLATED;
}

/* A lost, duplicate or unexpected element, or a wrong sum, is a violation in every order. */
static bool is_refuted(const struct judgement *judgement)
{
    static const char *const judges[] = {"bank", "counter", "set", "log", "queue"};
    struct finding *finding = judgement->finding;
    const bool has_start =
        judgement->options->initial == OP_HISTORY_NIL && !judgement->op_history->has_strings;
    const bool has_time = judgement->options->order == SEARCH_BY_TIME;
    for (uint32_t i = 0; has_start && has_time && i < ARRAY_COUNT(judges); i++) {
        struct finding other;
        finding_init(&other);
        elements_find(judges[i])(judgement->op_history, &other);
        if (other.verdict == FINDING_VIOLATED) {
            other.breaks = name_of(judgement, false);
            other.compared = finding->compared;
            other.spent = finding->spent;
            finding_release(finding);
            *finding = other;
            return true;
        }
        finding_release(&other);
    }
    return false;
}

static void tell_unknown(const struct judgement *judgement)
{
    struct text *text = &judgement->finding->text;
    judgement->finding->verdict = FINDING_UNKNOWN;
    if (judgement->options->order == SEARCH_BY_TIME) {
        text_add(text, "key ");
        op_history_print_value(
            text, judgement->op_history,
            *(int64_t *)vec_at(&judgement->op_history->keys, judgement->unknown_key));
        if (judgement->unknown_count > 1) {
            text_printf(text, " and %" PRIu32 " others", judgement->unknown_count - 1);
        }
        text_add(text, ": ");
    }
    text_printf(text, "undecided after %" PRIu64 " steps", judgement->options->step_budget);
}

static void judge_objects(struct judgement *judgement)
{
    struct vec starts;
    vec_init(&starts, sizeof(uint32_t), OPERATIONS_MAX);
    group(judgement, &starts);
    const uint32_t *at = starts.items;
    for (uint32_t i = 0; i < judgement->op_history->keys.count; i++) {
        if (at[i] < at[i + 1]) {
            const struct object object = make_object(judgement, at[i], at[i + 1]);
            judge_object(judgement, &object);
        }
    }
    vec_release(&starts);
    if (judgement->evident != OP_HISTORY_PENDING) {
        explain(judgement);
    } else if (judgement->unknown_count > 0 && !is_refuted(judgement)) {
        tell_unknown(judgement);
    }
}

void linearizability_judge(const struct op_history *op_history,
                           const struct linearizability_options *options, struct finding *finding)
{
    ASSERT(op_history != NULL);
    ASSERT(options != NULL);
    ASSERT(finding != NULL);
    struct judgement judgement = {.op_history = op_history,
                                  .options = options,
                                  .finding = finding,
                                  .evident = OP_HISTORY_PENDING};
    vec_init(&judgement.operations, sizeof(uint32_t), OPERATIONS_MAX);
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        if (is_relevant(&judgement, op_history_at(op_history, i))) {
            vec_append(&judgement.operations, &i);
        }
    }
    if (judge_ids(&judgement)) {
        sequential_spec_init(&judgement.machine, op_history, &judgement.operations,
                             options->initial);
        join_keys(&judgement);
        judge_objects(&judgement);
        sequential_spec_release(&judgement.machine);
        free(judgement.parents);
    }
    vec_release(&judgement.operations);
}
