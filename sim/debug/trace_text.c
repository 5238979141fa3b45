/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Formats the trace as text. A line has the virtual time, the event number (as for --until), the
 * actor, the event kind and a description. */
#include "sim/debug/trace_text.h"

#include "sim/worker/trace_format.h"

#include <inttypes.h>

static void write_line(struct text *line, const struct world *world,
                       const struct trace_record *record, const void *subject)
{
    text_clear(line);
    text_printf(line, "%4" PRId64 ".%09" PRId64 " %8" PRIu64 "  %-8s %-8s ",
                record->time_ns / 1000000000, record->time_ns % 1000000000, world_event(world),
                trace_who(world, record->node), trace_kind_name(record->kind));
    trace_add_words(line, world, record, subject);
    text_add(line, "\n");
}

/* Excludes CPU and timer records, which occur between all other events. */
static bool is_telling(const struct trace_record *record, const void *subject)
{
    return record->kind != TRACE_CPU && record->kind != TRACE_WAKE && record->kind != TRACE_STUB &&
           record->kind != TRACE_LOAD && (record->kind != TRACE_DISK || subject != NULL);
}

static void on_record(struct trace_sink *sink, uint64_t, const struct trace_record *record,
                      const void *subject)
{
    struct trace_text *reader = (struct trace_text *)sink;
    const bool is_handling = record->kind == TRACE_BEGIN || record->kind == TRACE_END;
    if (reader->records != NULL && trace_is_counted(record->kind)) {
        fwrite(record, sizeof(*record), 1, reader->records);
    }
    if (is_handling || record->time_ns < reader->from_ns) {
        return; /* the handler's actions have their own records */
    }
    if (reader->out != NULL) {
        write_line(&reader->line, reader->world, record, subject);
        fputs(text_of(&reader->line), reader->out);
    }
    if (reader->keeps_last && (!reader->is_brief || is_telling(record, subject))) {
        struct text *line = &reader->last[reader->last_count++ % TRACE_TEXT_LAST];
        write_line(line, reader->world, record, subject);
    }
}

void trace_text_init(struct trace_text *text, const struct world *world)
{
    *text = (struct trace_text){.sink = {.on_record = on_record}, .world = world};
}

void trace_text_release(struct trace_text *text)
{
    text_release(&text->line);
    for (uint32_t i = 0; i < TRACE_TEXT_LAST; i++) {
        text_release(&text->last[i]);
    }
}

void trace_text_print_last(const struct trace_text *text, FILE *out)
{
    const uint64_t count = text->last_count;
    for (uint64_t i = count > TRACE_TEXT_LAST ? count - TRACE_TEXT_LAST : 0; i < count; i++) {
        fputs(text_of(&text->last[i % TRACE_TEXT_LAST]), out);
    }
}
