/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A story as terminal lines or as a Mermaid diagram. Both list the events in order. */
#include "reports/story/write_story.h"

#include "sim/base/base.h"
#include "sim/base/units.h"

#include <ctype.h>
#include <string.h>

#define WHO_WIDTH_MIN 13 /* width of the actor column */
#define WHO_WIDTH_MAX 40

void story_add_left_out(const struct story *story, struct text *out)
{
    static const char *const names[] = {"operation",   "message",     "handler call",
                                        "disk call",   "lifecycle",   "fault",
                                        "status line", "gauge value", "violation"};
    static_assert(ARRAY_COUNT(names) == STORY_KIND_COUNT, "a name for each kind");
    const char *before = "events not shown: ";
    for (uint32_t i = 0; i < STORY_KIND_COUNT; i++) {
        if (story->left_out[i] > 0) {
            text_printf(out, "%s%u %s%s", before, story->left_out[i], names[i],
                        story->left_out[i] == 1 ? ""
                        : i == STORY_LIFE       ? " events"
                                                : "s");
            before = ", ";
        }
    }
}

static void add_time(struct text *out, const char *before, int64_t ns)
{
    char room[32];
    text_printf(out, "%s%s", before, units_format_instant(ns, room, sizeof(room)));
}

/* Control characters must not reach a terminal. */
static void add_plain(struct text *out, const char *string)
{
    static const struct text_escape escapes[] = {{'\n', " "}, {'\t', " "}, {0, NULL}};
    text_add_escaped(out, string, escapes);
}

void story_add_end(const struct story_event *event, struct text *out)
{
    const bool is_open = event->end_ns == STORY_OPEN;
    const int64_t took_ns = is_open ? 0 : event->end_ns - event->start_ns;
    if (event->kind == STORY_MESSAGE) {
        text_add(out, event->is_lost ? ": LOST" : is_open ? ": in flight" : "");
    } else if (event->kind == STORY_FAULT) {
        text_add(out, is_open ? ", still active" : "");
        if (took_ns > 0) {
            add_time(out, ", until ", event->end_ns);
        }
    } else if (event->kind == STORY_OPERATION && is_open) {
        text_add(out, event->is_lost ? ", cut off by the end of the run" : ", no response yet");
    } else if (event->kind == STORY_OPERATION) {
        story_add_span(out, ", after ", took_ns);
    }
}

void story_add_verdict(const struct story *story, const struct story_event *finding,
                       struct text *out)
{
    if (story->withdrawn_by != NULL) {
        text_printf(out, "IN DOUBT (%s)", story->withdrawn_by);
    } else {
        text_add(out, finding->is_crossing ? "CROSSED" : "FAIL");
    }
}

static void print_who(const struct story *story, const struct story_event *event, struct text *who)
{
    text_clear(who);
    if (event->kind == STORY_FINDING) {
        story_add_verdict(story, event, who);
        return;
    }
    add_plain(who, event->kind == STORY_FAULT ? (event->is_lost ? "GUILTY fault" : "fault")

                                              : story_lane_name(story, event->who));
    if (event->kind == STORY_MESSAGE) {
        text_add(who, " > ");
        add_plain(who, story_lane_name(story, event->whom));
    }
}

/* Adds the lines that belong above the table, or those below it. */
static void add_explanation(const struct text *lines, bool is_above, struct text *out)
{
    struct text line;
    bool has_heading = false;
    text_init(&line);
    for (const char *rest = text_of(lines); text_next_line(&rest, &line);) {
        const bool is_heading = line.length > 0 && line.data[line.length - 1] == ':';
        text_add(out, is_above || (has_heading && !is_heading) ? "    " : "  ");
        add_plain(out, text_of(&line));
        text_add(out, "\n");
        has_heading = has_heading || is_heading;
    }
    text_release(&line);
}

void story_write_text(const struct story *story, struct text *out)
{
    struct text who;
    size_t width = WHO_WIDTH_MIN;
    text_init(&who);
    for (uint32_t i = 0; i < story->events.count; i++) {
        print_who(story, story_at(story, i), &who);
        width = who.length > width ? who.length : width;
    }
    width = width < WHO_WIDTH_MAX ? width : WHO_WIDTH_MAX;
    add_explanation(&story->preface, true, out);
    if (story->events.count > 0) {
        text_printf(out, "    %-15s %-*s event (A > B is a message from A to B)\n", "time",
                    (int)width, "node/client");
    }
    for (uint32_t i = 0; i < story->events.count; i++) {
        const struct story_event *event = story_at(story, i);
        char when[32];
        print_who(story, event, &who);
        text_printf(out, "    %-15s %-*s ",
                    units_format_instant(event->start_ns, when, sizeof(when)), (int)width,
                    text_of(&who));
        add_plain(out, story_text(story, event));
        story_add_end(event, out);
        text_add(out, "\n");
    }
    text_clear(&who);
    story_add_left_out(story, &who);
    if (who.length > 0) {
        text_printf(out, "    %s\n", text_of(&who));
    }
    add_explanation(&story->explanation, false, out);
    text_release(&who);
}

/* ------------------------------------------------------------------------------------- mermaid */

/* Whatever could mean something to Mermaid or to HTML is written as its number. */
static void add_mermaid(struct text *out, const char *string)
{
    struct text plain;
    text_init(&plain);
    add_plain(&plain, string);
    for (const char *at = text_of(&plain); *at != '\0'; at++) {
        const bool is_safe =
            (*at & 0x80) != 0 || isalnum((unsigned char)*at) || strchr(" .,:()/_+=>-", *at) != NULL;
        if (is_safe) {
            text_add_bytes(out, at, 1);
        } else {
            text_printf(out, "#%d;", *at);
        }
    }
    text_release(&plain);
}

/* Adds each line as a note that spans all lanes. */
static void add_wide_notes(const struct story *story, const struct text *lines, struct text *out)
{
    struct text line;
    text_init(&line);
    for (const char *rest = text_of(lines);
         story->lanes.count > 0 && text_next_line(&rest, &line);) {
        text_printf(out, "    Note over p0,p%u: ", story->lanes.count - 1);
        add_mermaid(out, text_of(&line));
        text_add(out, "\n");
    }
    text_release(&line);
}

static void add_note(const struct story *story, const struct story_event *event, struct text *out)
{
    if (event->who != STORY_NOBODY || story->lanes.count == 1) {
        text_printf(out, "    Note over p%u: ", event->who != STORY_NOBODY ? event->who : 0);
    } else {
        text_printf(out, "    Note over p0,p%u: ", story->lanes.count - 1);
    }
    if (event->kind == STORY_FINDING) {
        story_add_verdict(story, event, out);
        text_add(out, " ");
    } else if (event->kind == STORY_FAULT && event->is_lost) {
        add_mermaid(out, "GUILTY ");
    }
    add_mermaid(out, story_text(story, event));
}

void story_write_mermaid(const struct story *story, struct text *out)
{
    text_add(out, "sequenceDiagram\n");
    for (uint32_t i = 0; i < story->lanes.count; i++) {
        text_printf(out, "    participant p%u as ", i);
        add_mermaid(out, story_lane_name(story, i));
        text_add(out, "\n");
    }
    for (uint32_t i = 0; i < story->events.count && story->lanes.count > 0; i++) {
        const struct story_event *event = story_at(story, i);
        struct text end;
        char when[32];
        text_init(&end);
        if (event->kind == STORY_MESSAGE) {
            text_printf(out, "    p%u-%sp%u: ", event->who, event->is_lost ? "-x" : ">>",
                        event->whom);
            add_mermaid(out, story_text(story, event));
        } else {
            add_note(story, event, out);
        }
        story_add_end(event, &end);
        add_mermaid(out, text_of(&end));
        text_printf(out, " (%s)\n", units_format_instant(event->start_ns, when, sizeof(when)));
        text_release(&end);
    }
    add_wide_notes(story, &story->preface, out);
    add_wide_notes(story, &story->explanation, out);
    struct text left;
    text_init(&left);
    story_add_left_out(story, &left);
    if (left.length > 0) {
        text_printf(out, "    %%%% %s\n", text_of(&left));
    }
    text_release(&left);
}
