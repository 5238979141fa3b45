/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * ShiViz output (Beschastnikh et al., CACM 2016). ShiViz draws a log by its vector clocks and not
 * by time: each event has the number of known events of each host, including its own. The first
 * line of the file is the expression that parses the others. The second would separate several
 * executions. */
#include "reports/story/write_story.h"

#include "sim/base/base.h"
#include "sim/base/units.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* Something that happens at one host. */
struct point {
    uint64_t order;
    uint32_t host;
    uint32_t event;
    bool is_end; /* a message arrives, an operation has its answer */
};

static int by_order(const void *left, const void *right)
{
    const struct point *one = left;
    const struct point *other = right;
    return (one->order > other->order) - (one->order < other->order);
}

static void find_points(const struct story *story, struct vec *points)
{
    for (uint32_t i = 0; i < story->events.count; i++) {
        const struct story_event *event = story_at(story, i);
        const bool is_told = event->kind == STORY_MESSAGE || event->kind == STORY_OPERATION ||
                             event->kind == STORY_LIFE || event->kind == STORY_NOTE;
        if (!is_told) {
            continue;
        }
        vec_append(points, &(struct point){event->start_order, event->who, i, false});
        const bool has_end = event->end_ns != STORY_OPEN && !event->is_lost &&
                             (event->kind == STORY_MESSAGE || event->kind == STORY_OPERATION);
        if (has_end) {
            const uint32_t host = event->kind == STORY_MESSAGE ? event->whom : event->who;
            vec_append(points, &(struct point){event->end_order, host, i, true});
        }
    }
    vec_sort(points, by_order);
}

/* A host is a word. */
static void add_host(struct text *out, const struct story *story, uint32_t lane)
{
    const char *name = story_lane_name(story, lane);
    bool is_word = *name != '\0';
    for (const char *at = name; *at != '\0'; at++) {
        const bool is_fine = isalnum((unsigned char)*at) || strchr("._-", *at) != NULL;
        text_add_bytes(out, is_fine ? at : "_", 1);
        is_word = is_word && is_fine;
    }
    if (!is_word) {
        text_printf(out, "-%u", lane);
    }
}

static void add_clock(struct text *out, const struct story *story, const uint32_t *clock)
{
    const char *before = "{";
    for (uint32_t i = 0; i < story->lanes.count; i++) {
        if (clock[i] > 0) {
            text_printf(out, "%s\"", before);
            add_host(out, story, i);
            text_printf(out, "\":%u", clock[i]);
            before = ",";
        }
    }
    text_add(out, "}");
}

static void add_point(struct text *out, const struct story *story, const struct point *point,
                      const uint32_t *clock)
{
    static const struct text_escape escapes[] = {{'\n', " "}, {'\t', " "}, {0, NULL}};
    const struct story_event *event = story_at(story, point->event);
    const bool is_message = event->kind == STORY_MESSAGE;
    char when[32];
    add_host(out, story, point->host);
    text_add(out, " ");
    add_clock(out, story, clock);
    text_printf(
        out, "\n%s%s ",
        units_format_instant(point->is_end ? event->end_ns : event->start_ns, when, sizeof(when)),
        is_message       ? (point->is_end ? " gets" : " sends")
        : !point->is_end ? ""
                         : " ends");
    text_add_escaped(out, story_text(story, event), escapes);
    text_add(out, "\n");
}

uint32_t story_write_shiviz(const struct story *story, struct text *out)
{
    const uint32_t hosts = story->lanes.count;
    struct vec points; /* struct point */
    vec_init(&points, sizeof(struct point), UINT32_MAX);
    find_points(story, &points);
    uint32_t *clocks = calloc((size_t)hosts * hosts + 1, sizeof(*clocks));
    /* The sender's vector clock for each message. Only a few messages are written. */
    uint32_t *sent = calloc((size_t)STORY_SHIVIZ_MAX * hosts + 1, sizeof(*sent));
    uint32_t *place = calloc(story->events.count + 1, sizeof(*place));
    ASSERT(clocks != NULL);
    ASSERT(sent != NULL);
    ASSERT(place != NULL);
    text_add(out, "(?<host>\\S*) (?<clock>{.*})\\n(?<event>.*)\n\n");
    for (uint32_t i = 0; i < points.count && i < STORY_SHIVIZ_MAX; i++) {
        const struct point *point = vec_at(&points, i);
        uint32_t *own = clocks + (size_t)point->host * hosts;
        const bool is_message = story_at(story, point->event)->kind == STORY_MESSAGE;
        for (uint32_t k = 0; k < hosts && is_message && point->is_end; k++) {
            const uint32_t known = sent[(size_t)place[point->event] * hosts + k];
            own[k] = known > own[k] ? known : own[k];
        }
        own[point->host]++;
        if (is_message && !point->is_end) {
            place[point->event] = i;
            memcpy(sent + (size_t)i * hosts, own, hosts * sizeof(*own));
        }
        add_point(out, story, point, own);
    }
    const uint32_t count = points.count;
    free(clocks);
    free(sent);
    free(place);
    vec_release(&points);
    return count;
}
