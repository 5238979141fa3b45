/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * One pass collects what the reads returned, and a second one looks up each acknowledged element.
 */
#include "analysis/history/gaps.h"

#include "analysis/history/sequential_spec.h"
#include "sim/base/arena.h"
#include "sim/base/hash.h"

#include <inttypes.h>

struct key_facts {
    int64_t initial;
    uint64_t emptied; /* the start of the last dequeue that found nothing; 0: none did */
    bool is_read;
};

struct survey {
    const struct op_history *op_history;
    const struct gaps_options *options;
    struct key_facts *keys;
    struct map returned; /* hashes of the elements that reads returned */
    uint64_t updates;    /* operations that attempted one */
    uint64_t failed;     /* those of them that failed */
    bool has_update;     /* one was acknowledged */
    bool has_effect;     /* a read returned something else than the initial value */
    bool has_read;       /* a read or a compare-and-set succeeded */
};

static bool is_read(const struct op_history_step *step)
{
    return sequential_spec_only_looks(step->kind) || step->kind == SQ_STEP_TAKE;
}

static void note_read(struct survey *survey, const struct op_history_operation *operation,
                      const struct op_history_step *step)
{
    struct key_facts *key = &survey->keys[step->key];
    const int64_t *results = op_history_results(survey->op_history, step);
    survey->has_read = true;
    key->is_read = true;
    if (step->kind == SQ_STEP_TAKE && step->count == 0) {
        key->emptied = operation->start;
    }
    if (step->count > 0 &&
        (step->kind != SQ_STEP_READ || results[0] != sequential_spec_plain(key->initial))) {
        survey->has_effect = true;
    }
    for (uint32_t i = 0; survey->options->needs_read_back && i < step->count; i++) {
        map_put(&survey->returned, hash_mix((uint64_t)results[i], step->key), 1);
    }
}

static void note_operation(struct survey *survey, const struct op_history_operation *operation)
{
    const bool is_ok = operation->outcome == SQ_OUTCOME_OK;
    bool is_update = false;
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct op_history_step *step = op_history_step_at(survey->op_history, operation, i);
        is_update = is_update || !is_read(step);
        survey->has_read = survey->has_read || (is_ok && step->kind == SQ_STEP_COMPARE);
        if (is_ok && is_read(step) && step->count != OP_HISTORY_UNKNOWN) {
            note_read(survey, operation, step);
        }
    }
    survey->updates += is_update ? 1 : 0;
    survey->failed += is_update && operation->outcome == SQ_OUTCOME_FAIL ? 1 : 0;
    survey->has_update = survey->has_update || (is_update && is_ok);
}

static bool is_unread(const struct survey *survey, const struct op_history_operation *operation,
                      const struct op_history_step *step)
{
    const struct key_facts *key = &survey->keys[step->key];
    if (survey->options->needs_read_back) {
        return key->emptied < operation->finish &&
               map_find(&survey->returned, hash_mix((uint64_t)step->value, step->key)) == NULL;
    }
    return survey->options->needs_each_key && !key->is_read;
}

static bool find_unread(const struct survey *survey, struct text *text)
{
    const struct op_history *op_history = survey->op_history;
    uint64_t acknowledged = 0;
    uint64_t unread = 0;
    uint32_t first = 0;
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct op_history_operation *operation = op_history_at(op_history, i);
        for (uint32_t j = 0; operation->outcome == SQ_OUTCOME_OK && j < operation->step_count;
             j++) {
            const struct op_history_step *step = op_history_step_at(op_history, operation, j);
            if (step->kind != SQ_STEP_APPEND && step->kind != SQ_STEP_INCLUDE) {
                continue;
            }
            acknowledged++;
            if (is_unread(survey, operation, step) && unread++ == 0) {
                first = i;
            }
        }
    }
    if (unread > 0) {
        text_printf(text,
                    "%" PRIu64 " of %" PRIu64 " acknowledged elements were never read back. "
                    "End the test with a final read or drain of every key.\nThe first is ",
                    unread, acknowledged);
        op_history_print(text, op_history, first);
    }
    return unread > 0;
}

static bool describe(const struct survey *survey, struct text *text)
{
    if (survey->op_history->operations.count == 0) {
        text_add(text, "The history has no client operations.");
    } else if (survey->updates > 0 && !survey->has_update && !survey->has_effect) {
        text_printf(text,
                    "No update is known to have taken effect: %" PRIu64 " failed, %" PRIu64
                    " unknown. The history proves nothing about updates.",
                    survey->failed, survey->updates - survey->failed);
    } else if (!survey->has_read) {
        text_add(text, "No read succeeded with a result. End the test with a final read.");
    } else {
        return find_unread(survey, text);
    }
    return true;
}

bool gaps_find(const struct op_history *op_history, const struct gaps_options *options,
               struct text *text)
{
    struct arena arena;
    arena_init(&arena);
    struct survey survey = {
        .op_history = op_history,
        .options = options,
        .keys = arena_alloc_array(&arena, op_history->keys.count + 1, sizeof(struct key_facts)),
    };
    map_init(&survey.returned);
    for (uint32_t i = 0; i < op_history->keys.count; i++) {
        survey.keys[i].initial = options->initial;
    }
    for (uint32_t i = 0; i < op_history->initials.count; i++) {
        const struct op_history_initial *initial = vec_at(&op_history->initials, i);
        survey.keys[initial->key].initial = initial->value;
    }
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        note_operation(&survey, op_history_at(op_history, i));
    }
    const bool is_missing = describe(&survey, text);
    map_release(&survey.returned);
    arena_release(&arena);
    return is_missing;
}
