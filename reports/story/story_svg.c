/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The SVG space-time diagram. Each event has a row, in order of start. Row distance does not
 * represent time; the row's text gives it. A span ends between the rows of the events that began
 * before and after its end, so messages slant and overtake each other as they did in the run.
 * Labels are above their events in the narrow form, and next to them in the wide form. */
#include "reports/story/write_story.h"

#include "reports/html/svg.h"
#include "sim/base/base.h"
#include "sim/base/units.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#define FONT   13
#define LINE   15 /* each further line of a label */
#define HEADER 22 /* names of the lanes */
#define MARGIN 14 /* bars of faults, left of the lanes */
#define BAR    7  /* of an operation */

const char story_style[] =
    ".story{max-width:100%;height:auto}.story text{fill:#1a1a1a;font-family:'Liberation "
    "Sans',Arial,sans-serif}\n"
    ".story .what{paint-order:stroke;stroke:#fff;stroke-width:3px}.story .when{fill:#555;"
    "paint-order:stroke;stroke:#fff;stroke-width:3px}\n"
    ".story .lane{stroke:#aaa;fill:none}.story .down{stroke:#aaa;stroke-dasharray:2 4;fill:none}\n"
    ".story .message{stroke:#00507c;fill:none;stroke-width:1.4}.story .head{fill:#00507c}\n"
    ".story .lost{stroke:#a33a00;fill:none;stroke-width:1.4;stroke-dasharray:4 3}\n"
    ".story .cross{stroke:#a33a00;fill:none;stroke-width:2}.story .operation{fill:#0072b2}\n"
    ".story .point{fill:#555}.story .fault{fill:#d98c3f}.story .bad{fill:#a33a00;font-weight:bold;"
    "paint-order:stroke;stroke:#fff;stroke-width:3px}\n"
    ".story .end{stroke:#a33a00;stroke-width:1.5}\n";

static const char dark_style[] =
    ".paper{fill:#fff}@media(prefers-color-scheme:dark){.paper{fill:#16181c}\n"
    ".story text{fill:#e8e8e8}.story .when{fill:#aaa}.story .what,.story .when,.story "
    ".bad{stroke:#16181c}\n"
    ".story .bad{fill:#ff9b66}.story .lane,.story .down{stroke:#666}.story .message{stroke:#7cc4f0}"
    ".story .head{fill:#7cc4f0}\n"
    ".story .lost,.story .cross,.story .end{stroke:#ff9b66}.story .operation{fill:#4aa8dc}.story "
    ".point{fill:#aaa}}\n";

struct layout {
    const struct story *story;
    const uint32_t *slots;
    uint32_t width;
    uint32_t row;    /* height */
    uint32_t drop;   /* from the top of a row to its line */
    uint32_t left;   /* lanes are from here ... */
    uint32_t right;  /* ... to there */
    uint32_t when_x; /* texts */
    uint32_t what_x;
    uint32_t text_y; /* in a row */
    uint32_t *tops;  /* of each row, and the end of the last one */
};

static double lane_x(const struct layout *layout, uint32_t lane)
{
    const double step = (double)(layout->right - layout->left) / layout->story->lanes.count;
    return layout->left + step * (lane + 0.5);
}

static double row_y(const struct layout *layout, uint32_t index)
{
    const bool is_below_label = layout->what_x < layout->right;
    return (is_below_label ? layout->tops[index + 1] - layout->row : layout->tops[index]) +
           layout->drop;
}

static bool begins_before_end(const struct story_event *other, const struct story_event *event)
{
    return other->start_ns < event->end_ns ||
           (other->start_ns == event->end_ns && other->start_order <= event->end_order);
}

/* Where something ends that began in row `index`. */
static double end_y(const struct layout *layout, uint32_t index)
{
    const struct story *story = layout->story;
    const struct story_event *event = story_at(story, index);
    if (event->end_ns == STORY_OPEN) {
        return (double)layout->tops[story->events.count];
    }
    uint32_t before = index;
    while (before + 1 < story->events.count &&
           begins_before_end(story_at(story, before + 1), event)) {
        before++;
    }
    return row_y(layout, before) + layout->row * (before == index ? 0.3 : 0.5);
}

static void add_label(const struct layout *layout, const char *class, uint32_t x, uint32_t y,
                      const char *text, uint32_t right, struct text *out)
{
    (void)layout;
    svg_label_add(out, &(struct svg_label){class, text, x, y, FONT, right - x});
}

/* Broken while the process is not there. */
static void draw_lane(const struct layout *layout, uint32_t lane, struct text *out)
{
    const struct story *story = layout->story;
    const double x = lane_x(layout, lane);
    double from = HEADER;
    bool is_down = false;
    for (uint32_t i = 0; i < story->events.count; i++) {
        const struct story_event *event = story_at(story, i);
        if (event->kind == STORY_LIFE && event->who == lane && event->is_lost != is_down) {
            text_printf(out, "<path class=\"%s\" d=\"M%.1f %.1fV%.1f\"/>",
                        is_down ? "down" : "lane", x, from, row_y(layout, i));
            from = row_y(layout, i);
            is_down = event->is_lost;
        }
    }
    text_printf(out, "<path class=\"%s\" d=\"M%.1f %.1fV%.1f\"/>\n", is_down ? "down" : "lane", x,
                from, (double)layout->tops[story->events.count]);
}

static void draw_cross(double x, double y, struct text *out)
{
    text_printf(out, "<path class=\"cross\" d=\"M%.1f %.1fl8 8m0 -8l-8 8\"/>", x - 4, y - 4);
}

static void draw_message(const struct layout *layout, uint32_t index, struct text *out)
{
    const struct story_event *event = story_at(layout->story, index);
    const double from = lane_x(layout, event->who);
    const double y = row_y(layout, index);
    const double low = event->end_ns == STORY_OPEN ? y + layout->row * 0.3 : end_y(layout, index);
    double to = lane_x(layout, event->whom);
    if (event->who == event->whom) {
        text_printf(out, "<path class=\"message\" d=\"M%.1f %.1fh12V%.1fh-12\"/>\n", from, y, low);
        return;
    }
    if (event->is_lost || event->end_ns == STORY_OPEN) {
        to = from + (to - from) * 0.7;
        text_printf(out, "<path class=\"lost\" d=\"M%.1f %.1fL%.1f %.1f\"/>\n", from, y, to, low);
        if (event->is_lost) {
            draw_cross(to, low, out);
        }
        return;
    }
    const double length = hypot(to - from, low - y);
    const double dx = (to - from) / length;
    const double dy = (low - y) / length;
    text_printf(out, "<path class=\"message\" d=\"M%.1f %.1fL%.1f %.1f\"/>", from, y, to - 7 * dx,
                low - 7 * dy);
    text_printf(out, "<path class=\"head\" d=\"M%.1f %.1fL%.1f %.1fL%.1f %.1fz\"/>\n", to, low,
                to - 9 * dx - 4 * dy, low - 9 * dy + 4 * dx, to - 9 * dx + 4 * dy,
                low - 9 * dy - 4 * dx);
}

static void draw_event(const struct layout *layout, uint32_t index, struct text *out)
{
    const struct story_event *event = story_at(layout->story, index);
    const double y = row_y(layout, index);
    switch (event->kind) {
    case STORY_MESSAGE:
        draw_message(layout, index, out);
        return;
    case STORY_OPERATION:
        text_printf(out,
                    "<rect class=\"operation\" x=\"%.1f\" y=\"%.1f\" width=\"%d\" height=\"%.1f\" "
                    "rx=\"2\"/>\n",
                    lane_x(layout, event->who) - BAR / 2.0 + layout->slots[index] * (BAR + 2.0), y,
                    BAR, end_y(layout, index) - y);
        return;
    case STORY_FAULT:
        text_printf(out,
                    "<rect class=\"fault\" x=\"%u\" y=\"%.1f\" width=\"5\" height=\"%.1f\"/>\n",
                    layout->left - MARGIN + layout->slots[index] % 2 * 7, y - layout->drop / 2.0,
                    end_y(layout, index) - y + layout->drop / 2.0);
        return;
    case STORY_FINDING:
        text_printf(out, "<path class=\"end\" d=\"M%u %.1fH%u\"/>\n", layout->left - MARGIN, y,
                    layout->right);
        return;
    case STORY_LIFE:
        if (event->is_lost) {
            draw_cross(lane_x(layout, event->who), y, out);
            return;
        }
        break;
    case STORY_HANDLING:
    case STORY_DISK:
    case STORY_NOTE:
    case STORY_VALUE:
    case STORY_KIND_COUNT:
        break;
    }
    text_printf(out, "<circle class=\"point\" cx=\"%.1f\" cy=\"%.1f\" r=\"3.5\"/>\n",
                event->who == STORY_NOBODY ? layout->left : lane_x(layout, event->who), y);
}

/* The rows give the order, so a time needs only milliseconds, or microseconds in a short story. */
static int64_t shortened(const struct story *story, int64_t ns)
{
    const int64_t span_ns =
        story_at(story, story->events.count - 1)->start_ns - story_at(story, 0)->start_ns;
    const int64_t step_ns = span_ns >= NS_PER_S ? NS_PER_MS : NS_PER_MS / 1000;
    return ns / step_ns * step_ns;
}

/* Returns the number of lines. `out` may be NULL. */
static uint32_t write_event(const struct layout *layout, uint32_t index, struct text *out)
{
    const struct story_event *event = story_at(layout->story, index);
    const uint32_t y = layout->tops[index] + layout->text_y;
    const bool is_bad = event->kind == STORY_FINDING || event->kind == STORY_FAULT ||
                        (event->kind == STORY_LIFE && event->is_lost) ||
                        (event->kind == STORY_MESSAGE && event->is_lost);
    char when[32];
    struct text what;
    text_init(&what);
    if (event->kind == STORY_MESSAGE) {
        text_printf(&what, "to %s: ", story_lane_name(layout->story, event->whom));
    } else if (event->kind == STORY_FINDING) {
        story_add_verdict(layout->story, event, &what);
        text_add(&what, " ");
    } else if (event->kind == STORY_FAULT && event->is_lost) {
        text_add(&what, "GUILTY ");
    } else if (event->who != STORY_NOBODY && event->kind != STORY_OPERATION) {
        text_printf(&what, "%s ", story_lane_name(layout->story, event->who));
    }
    text_add(&what, story_text(layout->story, event));
    if (event->kind == STORY_MESSAGE) {
        text_add(&what, event->is_lost                ? ": lost"
                        : event->end_ns == STORY_OPEN ? ": in flight"
                                                      : "");
    } else {
        story_add_end(event, &what);
    }
    if (out != NULL) {
        add_label(
            layout, "when", layout->when_x, y,
            units_format_instant(shortened(layout->story, event->start_ns), when, sizeof(when)),
            layout->width, out);
    }
    const struct svg_label label = {
        is_bad ? "bad" : "what",       text_of(&what), layout->what_x, y, FONT,
        layout->width - layout->what_x};
    const uint32_t lines = svg_label_wrap(out, label, LINE);
    text_release(&what);
    return lines;
}

static struct layout lay_out(const struct story *story, enum story_form form, uint32_t *slots)
{
    for (uint32_t lane = 0; lane < story->lanes.count; lane++) {
        story_lay(story, STORY_OPERATION, lane, slots);
    }
    story_lay(story, STORY_FAULT, STORY_NOBODY, slots);
    if (form == STORY_NARROW) {
        return (struct layout){story, slots, 400, 36, 22, 16, 400, 16, 116, 13, NULL};
    }
    const uint32_t lanes = story->lanes.count * 90;
    const uint32_t right = 120 + (lanes < 430 ? lanes : 430);
    return (struct layout){story, slots, 980, 24, 14, 120, right, 0, right + 8, 18, NULL};
}

void story_write_svg(const struct story *story, enum story_form form, struct text *out)
{
    if (story->lanes.count == 0) {
        return;
    }
    uint32_t *slots = calloc(story->events.count + 1, sizeof(*slots));
    ASSERT(slots != NULL);
    struct layout layout = lay_out(story, form, slots);
    layout.tops = calloc(story->events.count + 1, sizeof(*layout.tops));
    ASSERT(layout.tops != NULL);
    layout.tops[0] = HEADER;
    for (uint32_t i = 0; i < story->events.count; i++) {
        layout.tops[i + 1] =
            layout.tops[i] + layout.row + ((write_event(&layout, i, NULL) - 1) * LINE);
    }
    const uint32_t height = layout.tops[story->events.count] + 24;
    struct text left;
    text_init(&left);
    text_printf(out,
                "<svg class=\"story\"%s viewBox=\"0 0 %u %u\" width=\"%u\" height=\"%u\" "
                "role=\"img\" aria-label=\"Sequence of events, from top to bottom\">\n",
                form == STORY_ALONE ? " xmlns=\"http://www.w3.org/2000/svg\"" : "", layout.width,
                height, layout.width, height);
    if (form == STORY_ALONE) {
        text_printf(out, "<style>%s%s</style>\n", story_style, dark_style);
        /* librsvg ignores a CSS background. */
        text_add(out, "<rect class=\"paper\" width=\"100%\" height=\"100%\"/>\n");
    }
    for (uint32_t i = 0; i < story->lanes.count; i++) {
        const double half = (double)(layout.right - layout.left) / story->lanes.count / 2;
        const double wanted = 3.6 * (double)strlen(story_lane_name(story, i)); /* half of it */
        const uint32_t x = (uint32_t)(lane_x(&layout, i) - fmin(wanted, half - 2));
        add_label(&layout, "what", x, FONT + 1, story_lane_name(story, i),
                  (uint32_t)(lane_x(&layout, i) + half), out);
        draw_lane(&layout, i, out);
    }
    for (uint32_t i = 0; i < story->events.count; i++) {
        draw_event(&layout, i, out);
    }
    for (uint32_t i = 0; i < story->events.count; i++) {
        write_event(&layout, i, out);
    }
    story_add_left_out(story, &left);
    add_label(&layout, "when", layout.when_x, height - 8, text_of(&left), layout.width, out);
    text_add(out, "</svg>\n");
    text_release(&left);
    free(layout.tops);
    free(slots);
}
