/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Draws the chart of regions: for each cell its name, a strip per region, and two lines of
 * costs. */
#include "reports/html/places_draw.h"

#include "reports/html/svg.h"
#include "sim/base/base.h"

#include <math.h>

#define WIDTH 400
#define LEFT  74 /* of the strips; the names of the places are left of them */
#define TOP   26
#define HEAD  20 /* of a row: its name */
#define STRIP 15
#define LINE  17 /* of numbers */
#define GAP   14 /* between rows */

static uint32_t top_of(const struct places *places, uint32_t row)
{
    return TOP + row * (HEAD + places->place_count * STRIP + 2 * LINE + GAP);
}

static void add_label(struct text *out, const char *class, uint32_t x, uint32_t y, const char *text)
{
    svg_label_add(out, &(struct svg_label){class, text, x, y, 13, WIDTH - x});
}

static void add_strip(const struct places *places, const struct places_bin *bin, struct text *out)
{
    const double scale = (WIDTH - LEFT) / fmax(places->end_s, 1e-9);
    const double left = LEFT + bin->start_s * scale;
    const double width = fmax((bin->end_s - bin->start_s) * scale, 0.5);
    const uint32_t top = top_of(places, bin->row) + HEAD + bin->place * STRIP;
    const double filled = (STRIP - 3) * bin->share;
    text_printf(out, "<rect class=\"no\" x=\"%.1f\" y=\"%u\" width=\"%.1f\" height=\"%d\"/>", left,
                top, width, STRIP - 3);
    text_printf(out, "<rect class=\"yes\" x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\"/>\n",
                left, top + (STRIP - 3) - filled, width, filled);
}

/* "99 % within 473 ms, oldest read: fresh": what is known of these costs. */
static const char *costs_text(const struct places_row *row, enum place_cost from,
                              enum place_cost until, struct arena *arena)
{
    static const struct {
        const char *before;
        const char *behind;
    } words[PLACE_COST_COUNT] = {
        {"p99 latency ", ""}, {"stalest read: ", ""}, {"", " lost writes"},
        {"", " conflicts"},   {"converged in ", ""},
    };
    const char *text = "";
    for (enum place_cost cost = from; cost <= until; cost++) {
        if (!isnan(row->costs[cost])) {
            text = arena_printf(arena, "%s%s%s%s%s", text, *text == '\0' ? "" : ", ",
                                words[cost].before, places_cost_text(arena, cost, row->costs[cost]),
                                words[cost].behind);
        }
    }
    return text;
}

void places_draw(const struct places *places, struct arena *arena, struct text *out)
{
    ASSERT(places != NULL);
    const uint32_t height = top_of(places, places->row_count);
    text_printf(out,
                "<svg class=\"run places\" shape-rendering=\"crispEdges\" viewBox=\"0 0 %d %u\" "
                "width=\"%d\" height=\"%u\" role=\"img\" aria-label=\"Success rate by region\">\n",
                WIDTH, height, WIDTH, height);
    text_add(out, "<rect class=\"yes\" x=\"0\" y=\"4\" width=\"12\" height=\"12\"/><rect "
                  "class=\"no\" x=\"140\" y=\"4\" width=\"12\" height=\"12\"/>\n");
    add_label(out, "what", 17, 15, "succeeded in time");
    add_label(out, "what", 157, 15, "failed or late");
    for (uint32_t row = 0; row < places->row_count; row++) {
        const uint32_t top = top_of(places, row);
        const uint32_t below = top + HEAD + places->place_count * STRIP;
        add_label(out, "name", 0, top + HEAD - 6, places->rows[row].title);
        for (uint32_t i = 0; i < places->place_count; i++) {
            svg_label_add(out, &(struct svg_label){"what", places->names[i], 0,
                                                   top + HEAD + i * STRIP + 10, 12, LEFT - 4});
        }
        add_label(out, "what", 0, below + LINE - 5,
                  costs_text(&places->rows[row], PLACE_LATE, PLACE_OLD, arena));
        add_label(out, "what", 0, below + 2 * LINE - 5,
                  costs_text(&places->rows[row], PLACE_GONE, PLACE_AGREED, arena));
    }
    for (uint32_t i = 0; i < places->bins.count; i++) {
        add_strip(places, vec_at(&places->bins, i), out);
    }
    text_add(out, "</svg>\n");
}
