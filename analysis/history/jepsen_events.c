/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads only the top level of each record: its process, type and time. */
#include "analysis/history/jepsen_events.h"

#include "sim/base/base.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

bool jepsen_refuse(struct jepsen_reading *reading, const struct edn *where, const char *format, ...)
{
    char text[sizeof(reading->err->text)];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    reading->source->wrong_at = where->at;
    return err_set(reading->err, ERR_INPUT, "%s", text);
}

const char *jepsen_word_of(struct jepsen_reading *reading, const struct edn *value)
{
    text_clear(&reading->word);
    edn_print(&reading->word, value);
    return text_of(&reading->word);
}

static bool read_type(struct jepsen_reading *reading, const struct edn *record,
                      enum sq_outcome *outcome)
{
    static const char *const names[] = {[SQ_OUTCOME_OPEN] = "invoke",
                                        [SQ_OUTCOME_OK] = "ok",
                                        [SQ_OUTCOME_FAIL] = "fail",
                                        [SQ_OUTCOME_INFO] = "info"};
    const struct edn *type = edn_member(record, "type");
    for (uint32_t i = 0; i < ARRAY_COUNT(names) && type != NULL; i++) {
        if (edn_is(type, names[i])) {
            *outcome = (enum sq_outcome)i;
            return true;
        }
    }
    return jepsen_refuse(
        reading, type == NULL ? record : type, "'type' must be invoke, ok, fail or info%s%.40s",
        type == NULL ? "" : ", not ", type == NULL ? "" : jepsen_word_of(reading, type));
}

/* Refuses a record for what its process does. */
static bool refuse_process(struct jepsen_reading *reading, const struct edn *record,
                           const char *what)
{
    return jepsen_refuse(reading, record, "process %.40s %s",
                         jepsen_word_of(reading, edn_member(record, "process")), what);
}

static bool pair(struct jepsen_reading *reading, const struct edn *record,
                 struct jepsen_event *event)
{
    const uint64_t *open = map_find(&reading->open, event->process);
    if (event->outcome != SQ_OUTCOME_OPEN) {
        if (open == NULL) {
            return refuse_process(reading, record, "completes an operation that it did not invoke");
        }
        ((struct jepsen_event *)vec_at(&reading->events, (uint32_t)*open))->pair =
            reading->events.count;
        map_remove(&reading->open, event->process);
    } else if (open != NULL) {
        return refuse_process(reading, record,
                              "invokes an operation before its previous one has completed");
    } else {
        map_put(&reading->open, event->process, reading->events.count);
    }
    vec_append(&reading->events, event);
    return true;
}

static bool read_process(struct jepsen_reading *reading, const struct edn *process,
                         uint32_t *number)
{
    const bool is_integer = process->kind == EDN_INTEGER;
    if (is_integer
            ? process->number < 0
            : process->kind == EDN_NIL || process->kind == EDN_LIST || process->kind == EDN_MAP) {
        return jepsen_refuse(reading, process,
                             "'process' must be a name or a non-negative integer");
    }
    if (is_integer && process->number < OP_HISTORY_NAMED) {
        *number = (uint32_t)process->number;
        return true;
    }
    struct vec *names = &reading->op_history->process_names;
    const int64_t name = op_history_text(reading->op_history, jepsen_word_of(reading, process));
    if (map_find(&reading->named, (uint64_t)name) == NULL) {
        map_put(&reading->named, (uint64_t)name, OP_HISTORY_NAMED + names->count);
        vec_append(names, &name);
    }
    *number = (uint32_t)*map_find(&reading->named, (uint64_t)name);
    return true;
}

static void note_time(struct jepsen_reading *reading, const struct jepsen_event *event)
{
    if (event->time >= 0 && event->time < reading->latest &&
        reading->source->backwards_count++ == 0) {
        reading->source->backwards_at = event->at;
    }
    reading->latest = event->time > reading->latest ? event->time : reading->latest;
}

/* Marks drains, and counts the elements that a drain of unknown outcome may have removed. */
static void note_queue(struct jepsen_reading *reading, const struct edn *record,
                       struct jepsen_event *event)
{
    const struct edn *name = edn_member(record, "f");
    const struct edn *value = edn_member(record, "value");
    if (reading->source->model != JEPSEN_QUEUE || name == NULL) {
        return;
    }
    const bool is_invocation = event->outcome == SQ_OUTCOME_OPEN;
    event->takes = is_invocation && edn_is(name, "drain") ? 1 : 0;
    if (edn_is(name, "enqueue")) {
        reading->queued += is_invocation ? 1 : event->outcome == SQ_OUTCOME_FAIL ? -1 : 0;
    } else if (event->outcome == SQ_OUTCOME_OK && value != NULL && value->kind != EDN_NIL &&
               value->kind != EDN_LIST) {
        reading->queued--;
    }
}

static bool read_event(struct jepsen_reading *reading, const struct edn *record, int64_t number)
{
    struct jepsen_event event = {.at = record->at, .pair = JEPSEN_UNPAIRED};
    if (record->kind != EDN_MAP) {
        return jepsen_refuse(reading, record,
                             "a record must be a map: {:type ... :f ... :process ...}");
    }
    const struct edn *process = edn_member(record, "process");
    const struct edn *index = edn_member(record, "index");
    const struct edn *time = edn_member(record, "time");
    if (process == NULL) {
        return jepsen_refuse(reading, record, "the record has no 'process'");
    }
    if (edn_is(process, "nemesis") || edn_is(process, ":nemesis")) {
        return true;
    }
    event.id = index != NULL && index->kind == EDN_INTEGER ? index->number : number;
    event.time = time != NULL && time->kind == EDN_INTEGER ? time->number : -1;
    if (reading->events.count == JEPSEN_EVENTS_MAX) {
        return jepsen_refuse(reading, record, "more than %" PRIu32 " records", JEPSEN_EVENTS_MAX);
    }
    if (!read_process(reading, process, &event.process) ||
        !read_type(reading, record, &event.outcome)) {
        return false;
    }
    note_time(reading, &event);
    note_queue(reading, record, &event);
    return pair(reading, record, &event);
}

static bool read_events(struct jepsen_reading *reading)
{
    const struct edn *record;
    for (int64_t number = 0; (record = edn_next(&reading->reader, reading->err)) != NULL;
         number++) {
        if (!read_event(reading, record, number)) {
            return false;
        }
    }
    reading->source->wrong_at = reading->reader.at;
    return reading->err->code == ERR_NONE;
}

/* Quickly, or again with more care, so that the first thing that is wrong is the one that is told.
 */
bool jepsen_read_events(struct jepsen_reading *reading)
{
    struct jepsen_source *source = reading->source;
    for (int i = 0; i < 2; i++) {
        *reading->err = (struct err){0};
        vec_clear(&reading->events);
        map_clear(&reading->open);
        reading->latest = 0;
        reading->queued = 0;
        source->backwards_count = 0;
        edn_release(&reading->reader);
        if (!edn_open(&reading->reader, source->text, source->size, reading->err)) {
            return false;
        }
        reading->reader.is_skimming = i == 0;
        if (read_events(reading)) {
            reading->reader.is_skimming = false;
            return true;
        }
    }
    return false;
}
