/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Linearizability of every key (Herlihy & Wing 1990; a history is linearizable if and only if its
 * projection on each object is, theorem 1). Judged at the end of the run, key by key: by zones
 * where all written values are unique (analysis/history/zones.h), which the built-in load sees to,
 * else by analysis/history/linearizability.h, which also judges runs whose operations have steps.
 * What uses up its budget leaves the check undecided; it never counts as good.
 *
 * What goes in: reads that are OK; updates that are OK; updates with an unknown outcome as pending
 * ones. Updates that certainly failed are left out, so that reading their value is reading what
 * nobody wrote; reads that did not return say nothing. Order is that of the history (invoke_order,
 * complete_order), which also orders events of the same nanosecond. The earliest violation among
 * all keys is reported, as of the moment at which the operations that contradict each other had all
 * completed. */
#include "analysis/check/brief_time.h"
#include "analysis/check/check.h"

#include "analysis/history/linearizability.h"
#include "analysis/history/zones.h"
#include "analysis/run/result.h"
#include "sim/base/base.h"
#include "sim/base/text.h"

#include <inttypes.h>
#include <string.h>

#define OPERATIONS_MAX (UINT32_C(1) << 28)

struct linearizable {
    struct vec sorted; /* struct zones_operation, object after object, each in order of start */
    struct vec starts; /* uint32_t: where each object begins; one more at the end */
};

/* The worst key so far. */
struct worst {
    bool is_found;
    sq_time time;
    struct text text;
    uint32_t operations[FINDING_OPERATIONS_MAX];
    uint32_t operation_count;
};

static void release(struct check *check)
{
    struct linearizable *state = check->state;
    vec_release(&state->sorted);
    vec_release(&state->starts);
}

static void begin(struct check *check)
{
    struct linearizable *state = check->state;
    if (state->sorted.item_size == 0) {
        vec_init(&state->sorted, sizeof(struct zones_operation), OPERATIONS_MAX);
        vec_init(&state->starts, sizeof(uint32_t), OPERATIONS_MAX);
    }
    vec_clear(&state->sorted);
    vec_clear(&state->starts);
}

static bool is_relevant(const struct kv_operation *operation)
{
    if (operation->kind == SQ_KV_READ) {
        return operation->outcome == SQ_OUTCOME_OK;
    }
    return operation->kind == SQ_KV_UPDATE && operation->outcome != SQ_OUTCOME_FAIL;
}

/* Counting sort by object; order of invocation is kept. */
static void group_by_object(struct linearizable *state, const struct kv_history *history)
{
    uint32_t object_count = history->objects.count;
    for (uint32_t i = 0; i < object_count + 2; i++) {
        vec_push(&state->starts);
    }
    uint32_t *starts = state->starts.items;
    uint32_t total = 0;
    for (uint32_t id = 0; id < history->operations.count; id++) {
        const struct kv_operation *operation = kv_history_at(history, id);
        if (is_relevant(operation)) {
            starts[operation->object + 2]++;
            vec_push(&state->sorted);
            total++;
        }
    }
    for (uint32_t i = 2; i < object_count + 2; i++) {
        starts[i] += starts[i - 1];
    }
    struct zones_operation *sorted = state->sorted.items;
    for (uint32_t id = 0; id < history->operations.count; id++) {
        const struct kv_operation *operation = kv_history_at(history, id);
        if (is_relevant(operation)) {
            sorted[starts[operation->object + 1]++] = (struct zones_operation){
                .id = id,
                .value = operation->value,
                .start = operation->start,
                .finish = operation->finish,
                .is_write = operation->kind == SQ_KV_UPDATE,
            };
        }
    }
    ASSERT(object_count == 0 || starts[object_count] == total);
}

/* ------------------------------------------------------------------------------------- in words */

static void add_operation(struct text *text, const void *context, uint64_t id)
{
    const struct kv_operation *operation = kv_history_at(context, id);
    char time[32];
    const bool is_pending = operation->finish == KV_PENDING;
    const sq_time at = is_pending ? operation->invoked : operation->completed;
    text_printf(text, "%s #%" PRIu64 " (%s %s)", operation->kind == SQ_KV_READ ? "read" : "update",
                id, is_pending ? "sent at" : "at", brief_time(at, time, sizeof(time)));
}

static void add_value(struct text *text, const void *context, uint64_t value)
{
    (void)context;
    text_printf(text, "%" PRIu64, value);
}

/* When all these operations had completed, or been invoked where they never completed. */
static sq_time time_of(const struct kv_history *history, const uint32_t *ids, uint32_t count)
{
    sq_time time = 0;
    for (uint32_t i = 0; i < count; i++) {
        const struct kv_operation *operation = kv_history_at(history, ids[i]);
        const sq_time own =
            operation->finish == KV_PENDING ? operation->invoked : operation->completed;
        time = own > time ? own : time;
    }
    return time;
}

/* Is it earlier than what was found before? Then its text is to be written. */
static bool is_worse(const struct kv_history *history, struct worst *worst, const uint32_t *ids,
                     uint32_t count)
{
    const sq_time time = time_of(history, ids, count);
    if (worst->is_found && time >= worst->time) {
        return false;
    }
    worst->is_found = true;
    worst->time = time;
    worst->operation_count = count;
    memcpy(worst->operations, ids, count * sizeof(*ids));
    text_clear(&worst->text);
    return true;
}

/* --------------------------------------------------------------------------------------- judging
 */

static void judge_by_zones(const struct kv_history *history, uint32_t object,
                           const struct zones_operation *operations, uint32_t count,
                           struct worst *worst)
{
    struct zones_report report;
    if (zones_judge(operations, count, &report)) {
        return;
    }
    uint32_t ids[ARRAY_COUNT(report.ids)];
    uint32_t id_count = 0;
    for (uint32_t i = 0; i < ARRAY_COUNT(report.ids); i++) {
        if (report.ids[i] != ZONES_NOBODY) {
            ids[id_count++] = (uint32_t)report.ids[i];
        }
    }
    if (is_worse(history, worst, ids, id_count)) {
        const struct kv_object *key = vec_at(&history->objects, object);
        const struct zones_words words = {add_operation, add_value, history};
        text_printf(&worst->text, "key %" PRIu64 ": ", key->key);
        zones_describe(&worst->text, &report, &words);
    }
}

static const struct linearizability_options usual = {.step_budget = LINEARIZABILITY_STEPS,
                                                     .initial = OP_HISTORY_NIL};

static void judge_chronicle(struct check *check, const struct op_history *op_history,
                            struct worst *worst)
{
    struct finding finding;
    finding_init(&finding);
    linearizability_judge(op_history, &usual, &finding);
    for (uint32_t i = 0; i < finding.operation_count; i++) {
        finding.operations[i] = (uint32_t)op_history_at(op_history, finding.operations[i])->id;
    }
    if (finding.verdict == FINDING_UNKNOWN) {
        check_doubt(check, "%s", text_of(&finding.text));
    } else if (finding.verdict == FINDING_VIOLATED &&
               is_worse(&check->run->history, worst, finding.operations, finding.operation_count)) {
        text_add(&worst->text, text_of(&finding.text));
    }
    finding_release(&finding);
}

/* Values that were written twice: only a search can tell which write a read saw. */
static void judge_by_search(struct check *check, uint32_t object,
                            const struct zones_operation *operations, uint32_t count,
                            struct worst *worst)
{
    const struct kv_object *key = vec_at(&check->run->history.objects, object);
    struct op_history op_history;
    op_history_init(&op_history);
    for (uint32_t i = 0; i < count; i++) {
        const struct zones_operation *from = &operations[i];
        const int64_t value = from->value == 0 ? OP_HISTORY_NIL : (int64_t)from->value;
        struct op_history_operation *operation = op_history_add(
            &op_history, kv_history_at(&check->run->history, from->id)->process, from->start);
        operation->id = from->id;
        operation->finish = from->finish;
        operation->outcome = from->finish == ZONES_PENDING ? SQ_OUTCOME_INFO : SQ_OUTCOME_OK;
        struct op_history_step *step =
            op_history_add_step(&op_history, from->is_write ? SQ_STEP_WRITE : SQ_STEP_READ,
                                (int64_t)key->key, from->is_write ? value : 0, 0);
        if (!from->is_write) {
            op_history_set_results(&op_history, step, &value, 1);
        }
    }
    judge_chronicle(check, &op_history, worst);
    op_history_release(&op_history);
}

static void judge_keys(struct check *check, struct worst *worst)
{
    const struct linearizable *state = check->state;
    const struct kv_history *history = &check->run->history;
    group_by_object(check->state, history);
    const uint32_t *starts = state->starts.items;
    for (uint32_t object = 0; object < history->objects.count; object++) {
        const struct zones_operation *operations =
            (const struct zones_operation *)state->sorted.items + starts[object];
        const uint32_t count = starts[object + 1] - starts[object];
        check->comparisons += count;
        if (count > 0 && zones_are_known(operations, count)) {
            judge_by_zones(history, object, operations, count, worst);
        } else if (count > 0) {
            judge_by_search(check, object, operations, count, worst);
        }
    }
}

/* Operations have steps, some of them perhaps on several keys. */
static void judge_steps(struct check *check)
{
    struct finding finding;
    finding_init(&finding);
    linearizability_judge(&check->run->op_history, &usual, &finding);
    check_conclude(check, &finding);
    finding_release(&finding);
}

static void finish(struct check *check)
{
    if (check_has_steps(check->run->spec)) {
        judge_steps(check);
        return;
    }
    struct worst worst = {.is_found = false};
    text_init(&worst.text);
    judge_keys(check, &worst);
    const struct check_place place = {.time = worst.time,
                                      .event = RESULT_EVENT_NONE,
                                      .node = SQ_NODE_NONE,
                                      .operations = worst.operations,
                                      .operation_count = worst.operation_count};
    if (worst.is_found) {
        check_violate(check, &place, "%s", text_of(&worst.text));
    }
    text_release(&worst.text);
}

const struct check_ops check_linearizable = {
    .needs_steps = true,
    .state_size = sizeof(struct linearizable),
    .release = release,
    .begin = begin,
    .finish = finish,
};
