/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Made and filled by many; the flat form for pipes is in result_flat.c. */
#include "analysis/run/result.h"

#include "sim/base/base.h"
#include "sim/base/cpu_recording.h"
#include "sim/base/text.h"
#include "sim/spec/cause_note.h"
#include "sim/spec/interference.h"

#include <math.h>
#include <stddef.h>
#include <string.h>

static const char *const verdict_names[] = {"pass", "fail", "unknown", "error"};
static_assert(ARRAY_COUNT(verdict_names) == VERDICT_COUNT, "one name for each verdict");

static const char *const arm_names[] = {"trigger", "control", "doubled", "probe"};
static_assert(ARRAY_COUNT(arm_names) == ARM_COUNT, "one name for each arm");
static const char *const arm_outcome_names[] = {"held",     "failed",   "recovered", "stuck",
                                                "degraded", "draining", "cut"};
static_assert(ARRAY_COUNT(arm_outcome_names) == ARM_OUTCOME_COUNT, "one name for each outcome");
static const char *const metastability_names[] = {"",          "stable",   "metastable", "unstable",
                                                  "permanent", "degraded", "undecided"};
static_assert(ARRAY_COUNT(metastability_names) == METASTABILITY_COUNT, "one name for each");

void result_init(struct run_result *result)
{
    ASSERT(result != NULL);
    memset(result, 0, sizeof(*result));
#define VECTOR(member, type, limit) vec_init(&result->member, sizeof(type), limit);
#include "analysis/run/result.def"
#undef VECTOR
    vec_init(&result->inputs, 1, RESULT_INPUT_BYTES_MAX);
    vec_init(&result->recording, 1, CPU_RECORDING_BYTES_MAX);
    vec_init(&result->flows, 1, UINT32_MAX);
    result_clear(result);
}

void result_release(struct run_result *result)
{
    ASSERT(result != NULL);
#define VECTOR(member, type, limit) vec_release(&result->member);
#include "analysis/run/result.def"
#undef VECTOR
    vec_release(&result->inputs);
    vec_release(&result->recording);
    vec_release(&result->flows);
}

void result_clear(struct run_result *result)
{
    ASSERT(result != NULL);
    memset(result, 0, offsetof(struct run_result, violations)); /* all before the vectors */
    result->recovery_ns = RESULT_RECOVERY_NO_FAULT;
    result->baseline_per_1000s = -1;
#define VECTOR(member, type, limit) vec_clear(&result->member);
#include "analysis/run/result.def"
#undef VECTOR
    vec_clear(&result->inputs);
    vec_clear(&result->recording);
    vec_clear(&result->flows);
    histogram_clear(&result->latency);
    histogram_clear(&result->visibility);
}

void result_set_error(struct run_result *result, uint64_t seed, const char *reason)
{
    result_clear(result);
    result->seed = seed;
    result->verdict = VERDICT_ERROR;
    result_copy_text(result->reason, sizeof(result->reason), reason);
}

/* An input is one byte for its kind, its state, its path and a NUL. */
void result_add_input(struct run_result *result, const struct result_input *input)
{
    *(uint8_t *)vec_push(&result->inputs) = (uint8_t)input->kind;
    vec_append_all(&result->inputs, &input->state, sizeof(input->state));
    vec_append_all(&result->inputs, input->path, (uint32_t)strlen(input->path) + 1);
}

bool result_next_input(const struct run_result *result, uint32_t *at, struct result_input *input)
{
    const uint32_t head = 1 + sizeof(input->state);
    if (*at + head >= result->inputs.count) {
        return false;
    }
    const char *bytes = vec_at(&result->inputs, *at);
    const char *end = memchr(bytes + head, '\0', result->inputs.count - *at - head);
    if (end == NULL || (uint8_t)bytes[0] >= SQ_INPUT_COUNT) {
        return false;
    }
    *input = (struct result_input){.kind = (enum sq_input)bytes[0], .path = bytes + head};
    memcpy(&input->state, bytes + 1, sizeof(input->state));
    *at += (uint32_t)(end - bytes) + 1;
    return true;
}

const char *note_kind_name(uint32_t kind)
{
    static const char *const names[] = {"refused-call",  "refused-connection", "refused-lookup",
                                        "rejected-tell", "server-error",       "failed-command"};
    static_assert(ARRAY_COUNT(names) == SQ_NOTE_COUNT, "one name for each kind");
    static const char *const causes[] = {NOTE_CAUSE_WORD,   NOTE_OUTPUT_WORD, NOTE_STORM_WORD,
                                         NOTE_SPOILED_WORD, NOTE_FIELD_WORD,  NOTE_REPLY_WORD};
    ASSERT(kind < NOTE_RESULT_KIND_COUNT);
    if (kind >= NOTE_CAUSE) {
        return causes[kind - NOTE_CAUSE];
    }
    if (kind == NOTE_HTTP_RESPONSE) {
        return NOTE_HTTP_RESPONSE_WORD;
    }
    if (kind == NOTE_HEALED_EXIT) {
        return NOTE_HEALED_EXIT_WORD;
    }
    if (kind == NOTE_LOOPBACK_ONLY) {
        return NOTE_LOOPBACK_ONLY_WORD;
    }
    return kind < SQ_NOTE_COUNT ? names[kind] : interference_row_of(kind - SQ_NOTE_COUNT)->word;
}

void result_add_note(struct run_result *result, const struct result_note *note)
{
    for (uint32_t i = 0; i < result->notes.count; i++) {
        struct result_note *known = vec_at(&result->notes, i);
        if (known->kind == note->kind && strcmp(known->node, note->node) == 0 &&
            strcmp(known->subject, note->subject) == 0) {
            known->count += note->count;
            return;
        }
    }
    if (result->notes.count < RESULT_NOTES_MAX) {
        vec_append(&result->notes, note);
    }
}

struct result_check *result_check_row(struct run_result *result, const char *name)
{
    for (uint32_t i = 0; i < result->checks.count; i++) {
        struct result_check *row = vec_at(&result->checks, i);
        if (strcmp(row->name, name) == 0) {
            return row;
        }
    }
    ASSERT(result->checks.count < RESULT_CHECKS_MAX);
    struct result_check *row = vec_push(&result->checks);
    result_copy_text(row->name, sizeof(row->name), name);
    return row;
}

void result_set_metric(struct run_result *result, const char *name, double value)
{
    for (uint32_t i = 0; i < result->metrics.count; i++) {
        struct result_metric *metric = vec_at(&result->metrics, i);
        if (strcmp(metric->name, name) == 0) {
            metric->value = value;
            return;
        }
    }
    result_add_metric(result, name, value);
}

const struct result_metric *result_find_metric(const struct run_result *result, const char *name)
{
    for (uint32_t i = 0; i < result->metrics.count; i++) {
        const struct result_metric *metric = vec_at(&result->metrics, i);
        if (strcmp(metric->name, name) == 0) {
            return metric;
        }
    }
    return NULL;
}

void result_remove_metric(struct run_result *result, const char *name)
{
    struct result_metric *metrics = result->metrics.items;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < result->metrics.count; i++) {
        if (strcmp(metrics[i].name, name) != 0) {
            metrics[kept++] = metrics[i];
        }
    }
    result->metrics.count = kept;
}

void result_add_metric(struct run_result *result, const char *name, double value)
{
    if (isnan(value) || result->metrics.count == RESULT_METRICS_MAX ||
        result_find_metric(result, name) != NULL) {
        return;
    }
    struct result_metric *metric = vec_push(&result->metrics);
    result_copy_text(metric->name, sizeof(metric->name), name);
    metric->value = value;
}

void result_mark_violated(struct run_result *result)
{
    for (uint32_t i = 0; i < result->violations.count; i++) {
        const struct result_violation *violation = vec_at(&result->violations, i);
        if (result->checks.count == RESULT_CHECKS_MAX) {
            return;
        }
        struct result_check *row = result_check_row(result, violation->check);
        row->comparisons += row->comparisons == 0;
        row->is_violated = row->is_violated || !violation->is_known;
        row->is_known = row->is_known || violation->is_known;
    }
}

const char *verdict_name(enum verdict verdict)
{
    ASSERT((unsigned)verdict < VERDICT_COUNT);
    return verdict_names[verdict];
}

const char *arm_name(enum run_arm arm)
{
    ASSERT((unsigned)arm < ARM_COUNT);
    return arm_names[arm];
}

const char *arm_outcome_name(enum arm_outcome outcome)
{
    ASSERT((unsigned)outcome < ARM_OUTCOME_COUNT);
    return arm_outcome_names[outcome];
}

const char *metastability_name(enum metastability verdict)
{
    ASSERT((unsigned)verdict < METASTABILITY_COUNT);
    return metastability_names[verdict];
}

const struct result_arm *result_arm_find(const struct run_result *result, enum run_arm arm)
{
    for (uint32_t i = 0; i < result->arms.count; i++) {
        const struct result_arm *one = vec_at(&result->arms, i);
        if (one->arm == arm) {
            return one;
        }
    }
    return NULL;
}

const struct result_violation *result_first_violation(const struct run_result *result)
{
    for (uint32_t i = 0; i < result->violations.count; i++) {
        const struct result_violation *violation = vec_at(&result->violations, i);
        if (!violation->is_known) {
            return violation;
        }
    }
    return NULL;
}

const struct result_violation *result_find_violation(const struct run_result *result,
                                                     const char *check)
{
    if (check == NULL) {
        return result_first_violation(result);
    }
    for (uint32_t i = 0; i < result->violations.count; i++) {
        const struct result_violation *violation = vec_at(&result->violations, i);
        if (strcmp(violation->check, check) == 0) {
            return violation;
        }
    }
    return NULL;
}

void result_copy_text(char *field, size_t size, const char *text)
{
    ASSERT(field != NULL);
    ASSERT(size > 0);
    size_t length = text == NULL ? 0 : strlen(text);
    if (length >= size) {
        length = size - 1;
        length = text_boundary(text, length);
    }
    if (length > 0) {
        memcpy(field, text, length);
    }
    memset(field + length, 0, size - length);
}

void result_remove_work(struct run_result *result, enum run_arm arm)
{
    struct result_work *rows = result->work.items;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < result->work.count; i++) {
        if (rows[i].arm != arm) {
            rows[kept++] = rows[i];
        }
    }
    result->work.count = kept;
}

enum arm_outcome result_arm_outcome(const struct run_result *result, enum run_arm arm)
{
    const struct result_arm *one = result_arm_find(result, arm);
    return one == NULL ? ARM_OUTCOME_COUNT : one->outcome;
}
