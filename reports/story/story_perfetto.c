/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Perfetto trace output. A viewer nests spans that overlap on one track, and rejects spans that do
 * not nest, so overlapping spans get separate tracks. A flow joins two slices, and most messages
 * are sent at the instant their handler ends, so each end of a message gets a 1 ns slice. Times are
 * microseconds with three decimals, so nothing is rounded. */
#include "reports/story/write_story.h"

#include "sim/base/base.h"

#include <inttypes.h>
#include <stdlib.h>

/* Tracks of a process: kinds are so far apart. */
#define TRACKS 1000

enum track { TRACK_WORK = 1, TRACK_DISK, TRACK_OUT, TRACK_IN, TRACK_COUNT };

struct writer {
    const struct story *story;
    struct text *out;
    int64_t end_ns; /* of all that does not end in the story */
    bool has_begun;
};

static void add_time(struct writer *writer, const char *name, int64_t ns)
{
    text_printf(writer->out, ",\"%s\":%" PRId64 ".%03" PRId64, name, ns / 1000, ns % 1000);
}

/* Each lane has the next process number. Events without a lane get the number after the last. */
static uint32_t process_of(const struct writer *writer, uint32_t lane)
{
    return 1 + (lane == STORY_NOBODY ? writer->story->lanes.count : lane);
}

static void begin(struct writer *writer, char phase, uint32_t process, uint32_t thread,
                  const char *name)
{
    text_printf(writer->out,
                "%s{\"ph\":\"%c\",\"pid\":%u,\"tid\":%u,\"name\":", writer->has_begun ? ",\n" : "",
                phase, process, thread);
    text_add_json(writer->out, name);
    writer->has_begun = true;
}

static void add_slice(struct writer *writer, uint32_t lane, uint32_t thread, const char *name,
                      const int64_t span_ns[2])
{
    begin(writer, 'X', process_of(writer, lane), thread, name);
    add_time(writer, "ts", span_ns[0]);
    add_time(writer, "dur", span_ns[1] - span_ns[0]);
    text_add(writer->out, "}");
}

static void add_name(struct writer *writer, const char *what, uint32_t process, uint32_t thread,
                     const char *name)
{
    begin(writer, 'M', process, thread, what);
    text_add(writer->out, ",\"args\":{\"name\":");
    text_add_json(writer->out, name);
    text_add(writer->out, "}}");
}

/* ------------------------------------------------------------------------------------ messages */

/* One end of a message, on the first track of its kind that is free: `ends` says until when. */
static void add_end(struct writer *writer, uint32_t index, enum track track, struct vec *ends)
{
    const struct story_event *event = story_at(writer->story, index);
    const bool is_out = track == TRACK_OUT;
    const int64_t at_ns = is_out ? event->start_ns : event->end_ns;
    const uint32_t lane = is_out ? event->who : event->whom;
    uint32_t slot = 0;
    while (slot < ends->count && *(int64_t *)vec_at(ends, slot) > at_ns) {
        slot++;
    }
    if (slot == ends->count) {
        vec_push(ends);
    }
    *(int64_t *)vec_at(ends, slot) = at_ns + 1;
    const uint32_t thread = (uint32_t)track * TRACKS + slot;
    add_slice(writer, lane, thread, story_text(writer->story, event),
              (const int64_t[]){at_ns, at_ns + 1});
    begin(writer, is_out ? 's' : 'f', process_of(writer, lane), thread, "message");
    add_time(writer, "ts", at_ns);
    text_printf(writer->out, ",\"cat\":\"message\",\"id\":%u%s}", index + 1,
                is_out ? "" : ",\"bp\":\"e\"");
}

static bool has_arrived(const struct story_event *event)
{
    return event->kind == STORY_MESSAGE && event->end_ns != STORY_OPEN && !event->is_lost;
}

/* An end of a message, to be put in order of time. */
struct end {
    int64_t at_ns;
    uint32_t event;
};

static int by_time(const void *left, const void *right)
{
    const struct end *one = left;
    const struct end *other = right;
    return (one->at_ns > other->at_ns) - (one->at_ns < other->at_ns);
}

/* Adds the messages that a lane sends or receives. */
static void add_messages(struct writer *writer, uint32_t lane, enum track track)
{
    const struct story *story = writer->story;
    struct vec found; /* struct end */
    struct vec ends;  /* int64_t, of slots */
    vec_init(&found, sizeof(struct end), UINT32_MAX);
    vec_init(&ends, sizeof(int64_t), UINT32_MAX);
    for (uint32_t i = 0; i < story->events.count; i++) {
        const struct story_event *event = story_at(story, i);
        if (has_arrived(event) && (track == TRACK_OUT ? event->who : event->whom) == lane) {
            vec_append(&found,
                       &(struct end){track == TRACK_OUT ? event->start_ns : event->end_ns, i});
        }
    }
    vec_sort(&found, by_time);
    for (uint32_t i = 0; i < found.count; i++) {
        add_end(writer, ((const struct end *)vec_at(&found, i))->event, track, &ends);
    }
    for (uint32_t slot = 0; slot < ends.count; slot++) {
        add_name(writer, "thread_name", process_of(writer, lane), (uint32_t)track * TRACKS + slot,
                 track == TRACK_OUT ? "sent" : "arrived");
    }
    vec_release(&found);
    vec_release(&ends);
}

/* --------------------------------------------------------------------------------------- spans */

static void add_spans(struct writer *writer, uint32_t lane, enum story_kind kind, enum track track,
                      uint32_t *slots)
{
    const struct story *story = writer->story;
    const uint32_t count = story_lay(story, kind, lane, slots);
    for (uint32_t i = 0; i < story->events.count; i++) {
        const struct story_event *event = story_at(story, i);
        if (event->kind == kind && event->who == lane) {
            const int64_t end_ns = event->end_ns == STORY_OPEN ? writer->end_ns : event->end_ns;
            add_slice(writer, lane, (uint32_t)track * TRACKS + slots[i], story_text(story, event),
                      (const int64_t[]){event->start_ns, end_ns});
        }
    }
    for (uint32_t slot = 0; slot < count; slot++) {
        add_name(writer, "thread_name", process_of(writer, lane), (uint32_t)track * TRACKS + slot,
                 story_kind_name(kind));
    }
}

/* A fault that had ended before the window began. */
static bool is_over(const struct story_event *event)
{
    return event->kind == STORY_FAULT && event->weight == STORY_ASIDE;
}

/* Adds an instant event: a node event, a note, the start of a fault, or a counter. */
static void add_instant(struct writer *writer, const struct story_event *event)
{
    const uint32_t process = process_of(writer, event->who);
    const char *text = story_text(writer->story, event);
    if (event->kind == STORY_VALUE) {
        begin(writer, 'C', process, 0, text);
        add_time(writer, "ts", event->start_ns);
        text_printf(writer->out, ",\"args\":{\"value\":%" PRId64 "}}", event->value);
        return;
    }
    const bool is_for_all = event->kind == STORY_FAULT || event->kind == STORY_FINDING;
    begin(writer, 'i', process, TRACK_WORK * TRACKS, text);
    add_time(writer, "ts", event->start_ns);
    text_printf(writer->out, ",\"s\":\"%s\"}",
                is_for_all                  ? "g"
                : event->kind == STORY_LIFE ? "p"
                                            : "t");
}

static int64_t find_end(const struct story *story)
{
    int64_t end_ns = 0;
    for (uint32_t i = 0; i < story->events.count; i++) {
        const struct story_event *event = story_at(story, i);
        const int64_t own_ns = event->end_ns == STORY_OPEN ? event->start_ns : event->end_ns;
        end_ns = own_ns > end_ns ? own_ns : end_ns;
    }
    return end_ns;
}

void story_write_perfetto(const struct story *story, struct text *out)
{
    struct writer writer = {.story = story, .out = out, .end_ns = find_end(story)};
    uint32_t *slots = calloc(story->events.count + 1, sizeof(*slots));
    ASSERT(slots != NULL);
    text_add(out, "{\"displayTimeUnit\":\"ns\",\"traceEvents\":[\n");
    for (uint32_t lane = 0; lane < story->lanes.count; lane++) {
        add_name(&writer, "process_name", process_of(&writer, lane), 0,
                 story_lane_name(story, lane));
        add_spans(&writer, lane, STORY_OPERATION, TRACK_WORK, slots);
        add_spans(&writer, lane, STORY_HANDLING, TRACK_WORK, slots);
        add_spans(&writer, lane, STORY_DISK, TRACK_DISK, slots);
        add_messages(&writer, lane, TRACK_OUT);
        add_messages(&writer, lane, TRACK_IN);
    }
    add_name(&writer, "process_name", process_of(&writer, STORY_NOBODY), 0, "faults");
    add_spans(&writer, STORY_NOBODY, STORY_FAULT, TRACK_WORK, slots);
    for (uint32_t i = 0; i < story->events.count; i++) {
        const struct story_event *event = story_at(story, i);
        if (event->kind >= STORY_LIFE && !is_over(event)) {
            add_instant(&writer, event);
        }
    }
    text_add(out, "\n]}\n");
    free(slots);
}
