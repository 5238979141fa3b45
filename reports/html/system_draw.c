/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Draws the topology as SVG. Each actor is a box with one text line for its name, for each caller
 * and for each fault. An outgoing call leaves at the left edge, follows a vertical track next to
 * the boxes, and ends in an arrow at the callee's line for that caller. Text therefore never
 * crosses a line or other text. */
#include "reports/html/number.h"
#include "reports/html/svg.h"
#include "reports/html/system.h"

#include "sim/base/base.h"

#include <string.h>

#define WIDTH      400u
#define LINE       19u /* from one text to the next */
#define PAD        8u  /* inside a box */
#define GAP        16u /* between two boxes */
#define TRACK      11u
#define TRACKS_MAX 10u

/* One line colour per caller. Colour-blind readers can distinguish them (Okabe and Ito, 2008). */
static const char *const colours[] = {"#0072b2", "#d55e00", "#009e73", "#a0558a", "#666666"};

/* Where a box is, from the top. */
struct box {
    uint32_t top;
    uint32_t height;
    uint32_t out; /* where its calls begin */
    uint32_t low; /* the ends of its track */
    uint32_t high;
    uint32_t track; /* counted from the boxes to the left */
    bool calls;
};

static void add_text(struct text *out, const char *class, uint32_t x, uint32_t y, const char *text)
{
    const uint32_t size = strcmp(class, "name") == 0 ? 15 : 13;
    svg_label_add(out, &(struct svg_label){class, text, x, y, size, WIDTH - PAD - x});
}

static uint32_t callers_of(const struct system *system, uint32_t actor)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < system->arrows.count; i++) {
        count += ((const struct system_arrow *)vec_at(&system->arrows, i))->to == actor ? 1 : 0;
    }
    return count;
}

static uint32_t fault_lines(const struct system_actor *actor)
{
    return actor->fault_count > SYSTEM_FAULTS_MAX ? SYSTEM_FAULTS_MAX + 1 : actor->fault_count;
}

/* Places the boxes, and returns the height of the diagram. */
static uint32_t place(const struct system *system, struct box *boxes)
{
    uint32_t top = 1;
    for (uint32_t i = 0; i < system->actors.count; i++) {
        const struct system_actor *actor = vec_at(&system->actors, i);
        const uint32_t lines = 2 + callers_of(system, i) + fault_lines(actor);
        boxes[i] = (struct box){.top = top, .height = lines * LINE + 2 * PAD};
        boxes[i].out = top + boxes[i].height - PAD;
        boxes[i].low = boxes[i].out;
        boxes[i].high = boxes[i].out;
        top += boxes[i].height + GAP;
    }
    return top - GAP + 1;
}

/* Where the arrow ends: the callers' lines come first in a box. */
static uint32_t end_of(const struct system *system, const struct box *boxes, uint32_t index)
{
    const struct system_arrow *arrow = vec_at(&system->arrows, index);
    uint32_t line = 0;
    for (uint32_t i = 0; i < index; i++) {
        line += ((const struct system_arrow *)vec_at(&system->arrows, i))->to == arrow->to ? 1 : 0;
    }
    return boxes[arrow->to].top + PAD + line * LINE + LINE / 2;
}

static bool is_taken(const struct box *boxes, uint32_t count, uint32_t track)
{
    const struct box *box = &boxes[count];
    for (uint32_t i = 0; i < count; i++) {
        if (boxes[i].calls && boxes[i].track == track && boxes[i].high <= box->low &&
            box->high <= boxes[i].low) {
            return true;
        }
    }
    return false;
}

/* Gives each caller a track that no other uses at the same height; their number. */
static uint32_t lay_tracks(const struct system *system, struct box *boxes)
{
    uint32_t tracks = 0;
    for (uint32_t i = 0; i < system->arrows.count; i++) {
        struct box *box = &boxes[((const struct system_arrow *)vec_at(&system->arrows, i))->from];
        const uint32_t end = end_of(system, boxes, i);
        box->calls = true;
        box->high = end < box->high ? end : box->high;
        box->low = end > box->low ? end : box->low;
    }
    for (uint32_t i = 0; i < system->actors.count; i++) {
        while (boxes[i].calls && boxes[i].track < TRACKS_MAX - 1 &&
               is_taken(boxes, i, boxes[i].track)) {
            boxes[i].track++;
        }
        tracks = boxes[i].calls && boxes[i].track >= tracks ? boxes[i].track + 1 : tracks;
    }
    return tracks;
}

/* "120/s from users" */
static const char *arrow_text(const struct system *system, const struct system_arrow *arrow)
{
    const struct system_actor *from = vec_at(&system->actors, arrow->from);
    if (arrow->is_uncounted && arrow->measured_s > 0) {
        return arena_printf(system->arena, "%s kB/s from %s",
                            number_short(system->arena, arrow->bytes / arrow->measured_s / 1000),
                            from->name);
    }
    return arrow->measured_s > 0
               ? arena_printf(system->arena, "%s from %s",
                              number_rate(system->arena, arrow->sent / arrow->measured_s),
                              from->name)
               : arena_printf(system->arena, "from %s", from->name);
}

static void draw_arrow(const struct system *system, const struct box *boxes, uint32_t left,
                       uint32_t index, struct text *out)
{
    const struct system_arrow *arrow = vec_at(&system->arrows, index);
    const struct box *from = &boxes[arrow->from];
    const uint32_t y = end_of(system, boxes, index);
    const uint32_t x = left - TRACK * (from->track + 1);
    const char *colour = colours[arrow->from % ARRAY_COUNT(colours)];
    text_printf(out, "<path class=\"call\" stroke=\"%s\" d=\"M%u %uH%uV%uH%u\"/>", colour, left,
                from->out, x, y, left + 2);
    text_printf(out, "<path fill=\"%s\" d=\"M%u %ul-7 -5v10z\"/>\n", colour, left + PAD, y);
    add_text(out, "from", left + PAD + 4, y + 5, arrow_text(system, arrow));
}

static void draw_actor(const struct system_actor *actor, const struct box *box, uint32_t left,
                       uint32_t callers, struct text *out)
{
    const uint32_t x = left + PAD + 4;
    uint32_t y = box->top + PAD + callers * LINE + LINE - 5;
    add_text(out, "name", x, y, actor->name);
    y += LINE;
    add_text(out, "what", x, y, actor->detail);
    for (uint32_t i = 0; i < actor->fault_count && i < SYSTEM_FAULTS_MAX; i++) {
        y += LINE;
        add_text(out, "fault", x, y, actor->faults[i]);
    }
    if (actor->fault_count > SYSTEM_FAULTS_MAX) {
        char more[40];
        snprintf(more, sizeof(more), "and %u more", actor->fault_count - SYSTEM_FAULTS_MAX);
        add_text(out, "fault", x, y + LINE, more);
    }
}

void system_draw(const struct system *system, struct text *out)
{
    const uint32_t count = system->actors.count;
    ASSERT(count > 0);
    struct box *boxes = arena_alloc_array(system->arena, count, sizeof(*boxes));
    const uint32_t height = place(system, boxes);
    const uint32_t left = 1 + TRACK * lay_tracks(system, boxes);
    text_printf(out,
                "<svg class=\"system\" viewBox=\"0 0 %u %u\" width=\"%u\" height=\"%u\" "
                "role=\"img\" aria-label=\"Topology\">\n",
                WIDTH, height, WIDTH, height);
    for (uint32_t i = 0; i < count; i++) {
        const struct system_actor *actor = vec_at(&system->actors, i);
        text_printf(out,
                    "<rect class=\"%s\" x=\"%u\" y=\"%u\" width=\"%u\" height=\"%u\" rx=\"5\"/>\n",
                    actor->is_load ? "load" : "group", left, boxes[i].top, WIDTH - left - 1,
                    boxes[i].height);
        draw_actor(actor, &boxes[i], left, callers_of(system, i), out);
    }
    for (uint32_t i = 0; i < system->arrows.count; i++) {
        draw_arrow(system, boxes, left, i, out);
    }
    text_add(out, "</svg>\n");
}
