/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A long poll is shortened for people. An export has all its events. */
#include "analysis/history/coordination_write.h"

#include "sim/spec/coordination.h"

#include <inttypes.h>

#define EVENTS_SHOWN 4 /* at each end of a poll */

static const char *const step_names[] = {
#define STEP_NAME(code, number, name) [code] = (name),
    SPEC_STEP_MAP(STEP_NAME)
#undef STEP_NAME
};

static const char *const event_names[] = {[SQ_EVENT_PUT] = "put",
                                          [SQ_EVENT_DELETE] = "delete",
                                          [SQ_EVENT_PROGRESS] = "progress",
                                          [SQ_EVENT_COMPACTED] = "compacted"};

/* ----------------------------------------------------------------------------------------- text */

static void print_lease_request(struct text *text, const struct sq_step *step)
{
    if (step->kind == SQ_STEP_LOCK) {
        text_printf(text, "acquire lock %" PRIu64 " with", step->key);
    } else if (step->kind == SQ_STEP_SWAP) {
        text_printf(text, "write under lock %" PRIu64 " as", step->key);
    } else {
        text_add(text, step_names[step->kind]);
    }
    text_printf(text, " lease %" PRIu64, step->value);
    if (step->other != 0) {
        text_printf(text,
                    step->kind == SQ_STEP_GRANT ? " for %" PRIu64 " ms" : " with token %" PRIu64,
                    step->other);
    }
}

static void print_request(struct text *text, const struct sq_step *step)
{
    switch (step->kind) {
    case SQ_STEP_PUT:
        text_printf(text, "put %" PRIu64 " to key %" PRIu64, step->value, step->key);
        return;
    case SQ_STEP_DELETE:
    case SQ_STEP_GET:
        text_printf(text, "%s key %" PRIu64, step_names[step->kind], step->key);
        break;
    case SQ_STEP_COMPACT:
        text_add(text, "compact");
        break;
    case SQ_STEP_WATCH:
        text_printf(text, "open watch %" PRIu64 " on ", step->other);
        if (step->key == SQ_KEY_ALL) {
            text_add(text, "all keys");
        } else {
            text_printf(text, "key %" PRIu64, step->key);
        }
        break;
    case SQ_STEP_POLL:
    case SQ_STEP_CANCEL:
        text_printf(text, "%s watch %" PRIu64, step_names[step->kind], step->other);
        return;
    case SQ_STEP_PROGRESS:
        text_add(text, "request progress");
        return;
    default:
        print_lease_request(text, step);
        return;
    }
    if (step->value != 0) {
        text_printf(text, " %s revision %" PRIu64, step->kind == SQ_STEP_WATCH ? "from" : "at",
                    step->value);
    }
}

static void print_events(struct text *text, const uint64_t *results, uint64_t count)
{
    text_add(text, " -> [");
    for (uint64_t i = 0; i < count; i++) {
        const struct sq_watch_event event = spec_event_at(results, i);
        text_add(text, i > 0 ? ", " : "");
        if (i == EVENTS_SHOWN && count - i > EVENTS_SHOWN + 1) {
            text_printf(text, "%" PRIu64 " more", count - i - EVENTS_SHOWN);
            i = count - EVENTS_SHOWN - 1;
            continue;
        }
        text_add(text, event_names[event.kind]);
        if (event.kind == SQ_EVENT_PUT) {
            text_printf(text, " %" PRIu64 " to", event.value);
        }
        if (event.kind == SQ_EVENT_PUT || event.kind == SQ_EVENT_DELETE) {
            text_printf(text, " key %" PRIu64, event.key);
        }
        text_printf(text, " at revision %" PRIu64, event.revision);
    }
    text_add(text, "]");
}

static void print_results(struct text *text, uint32_t kind, const uint64_t *results)
{
    if (kind == SQ_STEP_GET && results[1] != 0) {
        text_printf(text, " -> %" PRIu64 " from revision %" PRIu64 " (store at %" PRIu64 ")",
                    results[1], results[2], results[0]);
    } else if (kind == SQ_STEP_GET || (kind == SQ_STEP_DELETE && results[1] == 0)) {
        text_printf(text, " -> no value (store at %" PRIu64 ")", results[0]);
    } else if (kind == SQ_STEP_PUT || kind == SQ_STEP_DELETE || kind == SQ_STEP_WATCH) {
        text_printf(text, " -> revision %" PRIu64, results[0]);
    } else if (kind == SQ_STEP_GRANT) {
        text_printf(text, " -> %" PRIu64 " ms", results[0]);
    } else if (kind == SQ_STEP_LOCK) {
        text_printf(text, " -> token %" PRIu64, results[0]);
    } else if (kind == SQ_STEP_SWAP) {
        text_printf(text, " -> old value %" PRIu64, results[0]);
    }
}

void coordination_print(struct text *text, const struct sq_operation *operation)
{
    const bool has_results = spec_has_results(operation);
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct sq_step *step = &operation->steps[i];
        text_add(text, i > 0 ? ", " : "");
        print_request(text, step);
        if (has_results && step->kind == SQ_STEP_POLL) {
            print_events(text, spec_results(operation, i), spec_event_count(operation));
        } else if (has_results) {
            print_results(text, step->kind, spec_results(operation, i));
        }
    }
}

/* --------------------------------------------------------------------------------------- export */

struct moment {
    uint64_t order;
    const struct sq_operation *operation;
};

static void add_word(struct text *text, bool is_json, const char *word)
{
    text_printf(text, is_json ? "\"%s\"" : ":%s", word);
}

static void add_results(struct text *text, bool is_json, uint32_t kind, const uint64_t *results)
{
    const char *gap = is_json ? "," : " ";
    const uint64_t count = results[-1];
    text_printf(text, "%s[", gap);
    for (uint64_t i = 0; kind == SQ_STEP_POLL && i < count / SQ_WATCH_EVENT_WORDS; i++) {
        const struct sq_watch_event event = spec_event_at(results, i);
        text_printf(text, "%s[", i > 0 ? gap : "");
        add_word(text, is_json, event_names[event.kind]);
        text_printf(text, "%s%" PRIu64 "%s%" PRIu64 "%s%" PRIu64 "]", gap, event.revision, gap,
                    event.key, gap, event.value);
    }
    for (uint64_t i = 0; kind != SQ_STEP_POLL && i < count; i++) {
        text_printf(text, "%s%" PRIu64, i > 0 ? gap : "", results[i]);
    }
    text_add(text, "]");
}

static void add_steps(struct text *text, bool is_json, const struct sq_operation *operation,
                      bool has_results)
{
    const char *gap = is_json ? "," : " ";
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct sq_step *step = &operation->steps[i];
        text_printf(text, "%s[", i > 0 ? gap : "");
        add_word(text, is_json, step_names[step->kind]);
        text_add(text, gap);
        if (step->key == SQ_KEY_ALL) {
            add_word(text, is_json, "all");
        } else {
            text_printf(text, "%" PRIu64, step->key);
        }
        text_printf(text, "%s%" PRIu64 "%s%" PRIu64, gap, step->value, gap, step->other);
        if (has_results) {
            add_results(text, is_json, step->kind, spec_results(operation, i));
        }
        text_add(text, "]");
    }
}

static void write_moment(const struct jepsen_target *target, const struct moment *moment,
                         uint32_t index)
{
    const struct sq_operation *operation = moment->operation;
    const uint32_t kind = operation->steps[0].kind;
    const bool is_end = moment->order == operation->complete_order;
    const bool is_ok = is_end && spec_has_results(operation);
    const bool is_transaction =
        kind == SQ_STEP_PUT || kind == SQ_STEP_DELETE || kind == SQ_STEP_GET;
    const char *type = !is_end                                 ? "invoke"
                       : is_ok                                 ? "ok"
                       : operation->outcome == SQ_OUTCOME_FAIL ? "fail"
                                                               : "info";
    struct text steps;
    text_init(&steps);
    add_steps(&steps, target->is_json, operation, is_ok);
    fprintf(target->out,
            target->is_json ? "{\"type\":\"%s\",\"f\":\"%s\",\"value\":[%s],\"process\":%" PRIu32
                              ",\"time\":%" PRId64 ",\"index\":%" PRIu32 "}\n"
                            : "{:type :%s, :f :%s, :value [%s], :process %" PRIu32
                              ", :time %" PRId64 ", :index %" PRIu32 "}\n",
            type, is_transaction ? "txn" : step_names[kind], text_of(&steps), operation->process,
            is_end ? operation->completed : operation->invoked, index);
    text_release(&steps);
}

uint64_t coordination_write(const struct vec *operations, const struct jepsen_target *target)
{
    struct vec moments; /* struct moment, whose first member is the sort key */
    vec_init(&moments, sizeof(struct moment), UINT32_MAX);
    for (uint32_t i = 0; i < operations->count; i++) {
        const struct sq_operation *operation = vec_at(operations, i);
        if (spec_is_coordination(operation)) {
            vec_append(&moments, &(struct moment){operation->invoke_order, operation});
            vec_append(&moments, &(struct moment){operation->complete_order, operation});
        }
    }
    vec_sort(&moments, compare_u64);
    for (uint32_t i = 0; i < moments.count; i++) {
        write_moment(target, vec_at(&moments, i), i);
    }
    const uint64_t count = moments.count / 2;
    vec_release(&moments);
    return count;
}
