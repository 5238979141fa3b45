/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The SVG space-time diagram. Each event has a row, in order of start. Row distance does not
 * represent time; the row's text gives it. A span ends between the rows of the events that began
 * before and after its end, so messages slant and overtake each other as they did in the run.
 * Labels are above their events in the narrow form, and next to them in the wide form. The rows of
 * the proof are highlighted and numbered, and a fault shades the lanes of its nodes. */
#include "reports/story/write_story.h"

#include "reports/html/svg.h"
#include "sim/base/base.h"
#include "sim/base/units.h"

#include <ctype.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#define FONT   13
#define LINE   15 /* each further line of a label */
#define HEADER 22 /* names of the lanes */
#define MARGIN 14 /* bars of faults, left of the lanes */
#define BAR    7  /* of an operation */
#define BADGE  9  /* the radius of a number */
#define GUTTER 22 /* for the arrows of a cycle, left of the numbers */

const char story_style[] =
    ".story{max-width:100%;height:auto}.story "
    "text{fill:#1a1a1a;stroke-linejoin:round;font-family:'Liberation "
    "Sans',Arial,sans-serif}\n"
    ".story .what{paint-order:stroke;stroke:#fff;stroke-width:3px}.story .when{fill:#555;"
    "paint-order:stroke;stroke:#fff;stroke-width:3px}\n"
    ".story .lane{stroke:#aaa;fill:none}.story .down{stroke:#aaa;stroke-dasharray:2 4;fill:none}\n"
    ".story .message{stroke:#00507c;fill:none;stroke-width:1.4}.story .head{fill:#00507c}\n"
    ".story .lost{stroke:#a33a00;fill:none;stroke-width:1.4;stroke-dasharray:4 3}\n"
    ".story .cross{stroke:#a33a00;fill:none;stroke-width:2}.story .operation{fill:#0072b2}\n"
    ".story .point{fill:#555}.story .fault{fill:#d98c3f}.story .bad{fill:#a33a00;"
    "paint-order:stroke;stroke:#fff;stroke-width:3px}\n"
    ".story .end{stroke:#a33a00;stroke-width:1.5}.story .hit{fill:#d98c3f;opacity:.28}\n"
    ".story .title,.story .proof{font-weight:bold}.story "
    ".proof{paint-order:stroke;stroke:#fff1b8;stroke-width:3px}.story "
    ".verdict{fill:#a33a00;font-weight:bold}\n"
    ".story .band{fill:#fff1b8}.story .badge{fill:#a33a00}.story "
    ".number{fill:#fff;font-weight:bold;"
    "text-anchor:middle}\n"
    ".story .cycle{stroke:#a33a00;fill:none;stroke-width:1.6}\n";

static const char dark_style[] =
    ".paper{fill:#fff}@media(prefers-color-scheme:dark){.paper{fill:#16181c}\n"
    ".story text{fill:#e8e8e8}.story .when{fill:#aaa}.story .what,.story .when,.story "
    ".bad{stroke:#16181c}\n"
    ".story .band{fill:#453b14}.story .proof{stroke:#453b14}.story .number{fill:#16181c}.story "
    ".cycle{stroke:#ff9b66}\n"
    ".story .bad,.story .verdict,.story .badge{fill:#ff9b66}.story .lane,.story "
    ".down{stroke:#666}.story .message{stroke:#7cc4f0}"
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
    uint32_t cycle_length;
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

static void add_label(const char *class, uint32_t x, uint32_t y, const char *text, uint32_t right,
                      struct text *out)
{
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

/* What lies under the lanes: the band of a proof, or the shade on a fault's nodes. */
static void draw_ground(const struct layout *layout, uint32_t index, struct text *out)
{
    const struct story_event *event = story_at(layout->story, index);
    const double y = row_y(layout, index) - 4;
    if (event->relevance == STORY_PROOF) {
        text_printf(out, "<rect class=\"band\" y=\"%u\" width=\"%u\" height=\"%u\"/>\n",
                    layout->tops[index], layout->width,
                    layout->tops[index + 1] - layout->tops[index] - 1);
    }
    for (uint32_t i = 0; i < event->target_count; i++) {
        text_printf(out,
                    "<rect class=\"hit\" x=\"%.1f\" y=\"%.1f\" width=\"16\" height=\"%.1f\"/>\n",
                    lane_x(layout, event->targets[i]) - 8, y, end_y(layout, index) - y);
    }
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

static const char *class_of(const struct story_event *event)
{
    const bool is_bad =
        event->kind == STORY_FAULT ||
        (event->is_lost && (event->kind == STORY_LIFE || event->kind == STORY_MESSAGE));
    return event->kind == STORY_FINDING      ? "verdict"
           : event->relevance == STORY_PROOF ? "proof"
           : is_bad                          ? "bad"
                                             : "what";
}

/* The message of the finding, without the indentation of the lines that it quotes. */
static uint32_t write_message(const char *message, struct svg_label label, struct text *out)
{
    struct text line;
    uint32_t lines = 0;
    const uint32_t y = label.y;
    text_init(&line);
    for (const char *rest = message; text_next_line(&rest, &line);) {
        label.class = "what";
        label.text = text_of(&line) + strspn(text_of(&line), " |");
        label.y = y + lines * LINE;
        lines += *label.text != '\0' ? svg_label_wrap(out, label, LINE) : 0;
    }
    text_release(&line);
    return lines;
}

/* Returns the number of lines. `out` may be NULL. */
static uint32_t write_event(const struct layout *layout, uint32_t index, struct text *out)
{
    const struct story_event *event = story_at(layout->story, index);
    const uint32_t y = layout->tops[index] + layout->text_y;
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
    text_add(&what, event->hits_leader ? " (the leader)" : "");
    if (event->kind == STORY_MESSAGE) {
        text_add(&what, event->is_lost                ? ": lost"
                        : event->end_ns == STORY_OPEN ? ": in flight"
                                                      : "");
    } else {
        story_add_end(event, &what);
    }
    if (out != NULL) {
        add_label(
            "when", layout->when_x, y,
            units_format_instant(shortened(layout->story, event->start_ns), when, sizeof(when)),
            layout->width, out);
    }
    struct svg_label label = {
        class_of(event), text_of(&what), layout->what_x, y, FONT, layout->width - layout->what_x};
    uint32_t lines = svg_label_wrap(out, label, LINE);
    if (event->kind == STORY_FINDING && layout->story->message != NULL) {
        label.y += lines * LINE;
        lines += write_message(layout->story->message, label, out);
    }
    text_release(&what);
    return lines;
}

/* ----------------------------------------------------------------------------------------- proof
 */

static uint32_t badge_x(const struct layout *layout)
{
    return layout->what_x - BADGE - 5;
}

static uint32_t badge_y(const struct layout *layout, uint32_t index)
{
    return layout->tops[index] + layout->text_y - 4;
}

/* The index of the event at this place of the cycle; the number of events: there is none. */
static uint32_t find_place(const struct story *story, uint32_t place)
{
    uint32_t index = 0;
    while (index < story->events.count && story_at(story, index)->cycle_place != place) {
        index++;
    }
    return index;
}

/* 0: there is no cycle, or the story lacks a part of it. */
static uint32_t cycle_length_of(const struct story *story)
{
    uint32_t length = 0;
    uint32_t count = 0;
    while (find_place(story, length + 1) < story->events.count) {
        length++;
    }
    for (uint32_t i = 0; i < story->events.count; i++) {
        count += story_at(story, i)->cycle_place > 0 ? 1 : 0;
    }
    return count == length && length > 1 ? length : 0;
}

/* The arrows that lead up bulge further, so that the two of a short cycle form a loop. */
static void draw_cycle(const struct layout *layout, struct text *out)
{
    const uint32_t x = badge_x(layout) - BADGE;
    for (uint32_t place = 1; place <= layout->cycle_length; place++) {
        const uint32_t from = badge_y(layout, find_place(layout->story, place));
        const uint32_t to =
            badge_y(layout, find_place(layout->story, place % layout->cycle_length + 1));
        const bool leads_up = to < from;
        const uint32_t bulge = x - (leads_up ? GUTTER + 6 : GUTTER - 6);
        const uint32_t end = to - 4;
        text_printf(out,
                    "<path class=\"cycle\" d=\"M%u %uC%u %u %u %u %u %u\"/><path class=\"badge\" "
                    "d=\"M%u %ul-7 -4v8z\"/>\n",
                    x, from + 4, bulge, from + 4, bulge, end, x - 6, end, x + 1, end);
    }
}

/* Returns the number of events of the proof. */
static uint32_t draw_numbers(const struct layout *layout, struct text *out)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < layout->story->events.count; i++) {
        if (story_at(layout->story, i)->relevance == STORY_PROOF) {
            text_printf(out,
                        "<circle class=\"badge\" cx=\"%u\" cy=\"%u\" r=\"%d\"/><text "
                        "class=\"number\" x=\"%u\" y=\"%u\" font-size=\"12\">%u</text>\n",
                        badge_x(layout), badge_y(layout, i), BADGE, badge_x(layout),
                        badge_y(layout, i) + 4, ++count);
        }
    }
    return count;
}

/* ------------------------------------------------------------------------------------ diagram */

uint32_t story_width(enum story_form form)
{
    return form == STORY_NARROW ? SVG_PHONE_WIDTH : 980;
}

static struct layout lay_out(const struct story *story, enum story_form form, uint32_t *slots)
{
    for (uint32_t lane = 0; lane < story->lanes.count; lane++) {
        story_lay(story, STORY_OPERATION, lane, slots);
    }
    story_lay(story, STORY_FAULT, STORY_NOBODY, slots);
    const uint32_t width = story_width(form);
    const uint32_t cycle = cycle_length_of(story);
    const uint32_t numbers = 2 * BADGE + 10 + (cycle > 0 ? GUTTER : 0);
    if (form == STORY_NARROW) {
        return (struct layout){story, slots, width,        36, 24,   16,
                               width, 16,    84 + numbers, 15, NULL, cycle};
    }
    const uint32_t lanes = story->lanes.count * 90;
    const uint32_t right = 100 + (lanes < 430 ? lanes : 430);
    return (struct layout){story, slots, width,           24, 12,   100,
                           right, 0,     right + numbers, 16, NULL, cycle};
}

/* Returns the height. */
static uint32_t draw_all(const struct layout *layout, struct text *out)
{
    const struct story *story = layout->story;
    for (uint32_t i = 0; i < story->events.count; i++) {
        draw_ground(layout, i, out);
    }
    for (uint32_t i = 0; i < story->lanes.count; i++) {
        const double half = (double)(layout->right - layout->left) / story->lanes.count / 2;
        const double wanted = svg_text_width(story_lane_name(story, i), FONT) / 2.0;
        const uint32_t x = (uint32_t)(lane_x(layout, i) - fmin(wanted, half - 1));
        add_label("what", x, FONT + 1, story_lane_name(story, i),
                  (uint32_t)(lane_x(layout, i) + half), out);
        draw_lane(layout, i, out);
    }
    for (uint32_t i = 0; i < story->events.count; i++) {
        draw_event(layout, i, out);
    }
    for (uint32_t i = 0; i < story->events.count; i++) {
        write_event(layout, i, out);
    }
    draw_cycle(layout, out);
    struct text foot;
    text_init(&foot);
    text_add(&foot, draw_numbers(layout, out) > 0 ? "Numbered events prove the failure. " : "");
    text_add(&foot, layout->cycle_length > 0
                        ? "Each curved arrow leads to a transaction that must come later, and the "
                          "arrows form a cycle. "
                        : "");
    const size_t start = foot.length;
    story_add_left_out(story, &foot);
    if (foot.length > start) {
        foot.data[start] = (char)toupper((unsigned char)foot.data[start]);
        text_add(&foot, ".");
    }
    const uint32_t top = layout->tops[story->events.count];
    const struct svg_label label = {"when",   text_of(&foot), layout->when_x,
                                    top + 18, FONT,           layout->width - layout->when_x};
    const uint32_t height = top + 10 + svg_label_wrap(out, label, LINE) * LINE;
    text_release(&foot);
    return height;
}

uint32_t story_draw(const struct story *whole, enum story_form form, struct text *out)
{
    struct story story;
    story_init(&story);
    story_condense(whole, &story);
    uint32_t *slots = calloc(story.events.count + 1, sizeof(*slots));
    ASSERT(slots != NULL);
    struct layout layout = lay_out(&story, form, slots);
    layout.tops = calloc(story.events.count + 1, sizeof(*layout.tops));
    ASSERT(layout.tops != NULL);
    layout.tops[0] = HEADER;
    for (uint32_t i = 0; i < story.events.count; i++) {
        layout.tops[i + 1] =
            layout.tops[i] + layout.row + ((write_event(&layout, i, NULL) - 1) * LINE);
    }
    const uint32_t height = story.lanes.count > 0 ? draw_all(&layout, out) : 0;
    free(layout.tops);
    free(slots);
    story_release(&story);
    return height;
}

void story_write_svg(const struct story *story, struct text *out)
{
    struct text body;
    text_init(&body);
    const uint32_t width = story_width(STORY_WIDE);
    const uint32_t height = story_draw(story, STORY_WIDE, &body);
    if (height > 0) {
        /* librsvg ignores a CSS background. */
        text_printf(out,
                    "<svg class=\"story\" xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %u "
                    "%u\" width=\"%u\" height=\"%u\" role=\"img\" aria-label=\"" STORY_LABEL "\">\n"
                    "<style>%s%s</style>\n<rect class=\"paper\" width=\"100%%\" "
                    "height=\"100%%\"/>\n%s</svg>\n",
                    width, height, width, height, story_style, dark_style, text_of(&body));
    }
    text_release(&body);
}
