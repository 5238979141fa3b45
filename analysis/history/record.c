/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Converts operations to steps. Reads and updates each become one kind of step, and a read that
 * finds no value (0) has no result. If a response's words do not fit the steps, their results stay
 * unknown: the store is at fault, not its client, and checkers ignore unknown results.
 *
 * The workloads `watch` and `lock` have checkers of their own. Each of their operations is recorded
 * as a failed read, which keeps the ids dense and says nothing about any key. */
#include "analysis/history/record.h"

#include "sim/base/base.h"
#include "sim/spec/coordination.h"

#include <inttypes.h>

/* The client that shares its keys out among several groups, this one too; NULL: none does. */
static const struct spec_client *find_sharing(const struct run_spec *spec, uint32_t group)
{
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct spec_client *client = &spec->loads[i].client;
        if (spec_copies(client) > 1 && group - client->target_group < client->copies) {
            return client;
        }
    }
    return NULL;
}

/* Keys of the first group are numbers, others have its name before them. Shards have one range of
 * keys together, also for a load that asks one of them alone; what that has besides is its own. */
static int64_t key_of(struct op_history *op_history, const struct run_spec *spec, uint32_t load,
                      uint64_t key)
{
    if (spec->load_count == 0) {
        return (int64_t)key;
    }
    const uint32_t group = spec_group_of(&spec->loads[load % spec->load_count].client, key);
    const struct spec_client *sharing = find_sharing(spec, group);
    const bool is_shared = sharing != NULL && spec_group_of(sharing, key) == group;
    if ((is_shared ? sharing->target_group : group) == 0 && (is_shared || sharing == NULL)) {
        return (int64_t)key;
    }
    struct text name;
    text_init(&name);
    text_printf(&name, "%s/%" PRIu64, is_shared ? sharing->target : spec->groups[group].name, key);
    const int64_t value = op_history_text(op_history, text_of(&name));
    text_release(&name);
    return value;
}

/* A delete writes nil. */
static int64_t value_of(const struct run_spec *spec, bool is_write, uint64_t value)
{
    return is_write && value == 0 && spec_has_deletes(spec) ? OP_HISTORY_NIL : (int64_t)value;
}

void record_on_invoke(struct op_history *op_history, const struct run_spec *spec,
                      const struct sq_operation *operation)
{
    ASSERT(operation->id == op_history->operations.count);
    struct op_history_operation *made =
        op_history_add(op_history, operation->process, operation->invoke_order);
    made->invoked = operation->invoked;
    if (spec_is_coordination(operation)) {
        op_history_add_step(op_history, SQ_STEP_READ, OP_HISTORY_NIL, 0, 0);
        return;
    }
    if (operation->kind != SQ_KV_STEPS) {
        const bool is_read = operation->kind == SQ_KV_READ;
        op_history_add_step(op_history, is_read ? SQ_STEP_READ : SQ_STEP_WRITE,
                            key_of(op_history, spec, operation->load, operation->key),
                            value_of(spec, !is_read, operation->argument), 0);
    }
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct sq_step *step = &operation->steps[i];
        op_history_add_step(
            op_history, step->kind, key_of(op_history, spec, operation->load, step->key),
            value_of(spec, step->kind == SQ_STEP_WRITE, step->value), (int64_t)step->other);
    }
}

bool record_is_whole(const struct sq_operation *operation)
{
    uint64_t at = 0;
    for (uint32_t i = 0; i < operation->step_count; i++) {
        if (at >= operation->word_count || operation->words[at] > operation->word_count - at - 1) {
            return false;
        }
        at += 1 + operation->words[at];
    }
    return at == operation->word_count;
}

/* A rejected compare-and-set asserts that the key had another value. One that expects no value
 * asserts nothing, because some protocols cannot express it (Maelstrom's cas needs the key). */
static bool is_refused(const struct sq_operation *operation)
{
    return operation->outcome == SQ_OUTCOME_FAIL && operation->status == SQ_E_PRECONDITION &&
           operation->step_count == 1 && operation->steps[0].kind == SQ_STEP_COMPARE &&
           operation->steps[0].other != 0;
}

void record_on_complete(struct op_history *op_history, const struct sq_operation *operation)
{
    struct op_history_operation *made = op_history_at(op_history, (uint32_t)operation->id);
    made->outcome = spec_is_coordination(operation) ? SQ_OUTCOME_FAIL : operation->outcome;
    made->completed = operation->completed;
    made->answered_by = operation->replied_by;
    made->is_refused = is_refused(operation);
    if (made->outcome == SQ_OUTCOME_INFO) {
        return;
    }
    made->finish = operation->complete_order;
    if (made->outcome != SQ_OUTCOME_OK) {
        return;
    }
    if (operation->kind != SQ_KV_STEPS) {
        const int64_t value = (int64_t)operation->result;
        op_history_set_results(op_history, op_history_step_at(op_history, made, 0), &value,
                               operation->kind == SQ_KV_READ && value != 0);
        return;
    }
    if (!record_is_whole(operation)) {
        return;
    }
    const uint64_t *word = operation->words;
    for (uint32_t i = 0; i < operation->step_count; i++) {
        op_history_set_results(op_history, op_history_step_at(op_history, made, i),
                               (const int64_t *)(word + 1), (uint32_t)word[0]);
        word += 1 + word[0];
    }
}
