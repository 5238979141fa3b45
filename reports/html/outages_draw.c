/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * From the top: the legend, and for each case its name, and a line of text above each bar. */
#include "reports/html/outages_draw.h"

#include "reports/html/svg.h"
#include "reports/plot/outage_bars.h"

#include <math.h>

#define WIDTH SVG_PHONE_WIDTH
#define FONT  13
#define LINE  17U
#define BAR   20U

/* Returns the next top. */
static uint32_t add_text(struct text *out, const char *class, uint32_t top, const char *text)
{
    const struct svg_label label = {class, text, 0, top + FONT, FONT, WIDTH};
    return top + svg_label_wrap(out, label, LINE) * LINE;
}

static uint32_t add_legend(struct text *out)
{
    for (uint32_t i = 0; i < OUTAGE_LEGEND; i++) {
        const uint32_t x = 1 + i / 3 * 170;
        const uint32_t y = 2 + i % 3 * LINE;
        text_printf(out,
                    "<rect x=\"%u\" y=\"%u\" width=\"12\" height=\"12\" fill=\"%s\" "
                    "stroke=\"#999\"/>",
                    x, y, outage_legend[i].colour);
        svg_label_add(out, &(struct svg_label){"what", outage_legend[i].title, x + 17, y + 11, FONT,
                                               WIDTH - x - 17});
    }
    return 3 * LINE + 4;
}

static const char *text_of_bar(const struct outage_bar *bar, struct arena *arena)
{
    const union table_value *values = bar->values;
    return bar->is_calm ? arena_printf(arena, "all loads: %s", values[OUTAGE_LOAD_AWAY_TEXT].text)
                        : arena_printf(arena, "%s: %s, recovery %s", values[OUTAGE_LOAD_NAME].text,
                                       values[OUTAGE_LOAD_AWAY_TEXT].text,
                                       values[OUTAGE_LOAD_RECOVERY_TEXT].text);
}

static void add_pieces(const struct outage_bar *bar, double end_s, uint32_t top, struct text *out)
{
    const double scale = WIDTH / (end_s - OUTAGE_START_S);
    for (uint32_t i = 0; i < bar->piece_count; i++) {
        const struct outage_piece *piece = &bar->pieces[i];
        const double from_s = fmin(piece->from_s, end_s);
        text_printf(out, "<rect x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\" fill=\"%s\"/>",
                    (from_s - OUTAGE_START_S) * scale, top + BAR * (0.5 - piece->half_height),
                    (fmin(piece->until_s, end_s) - from_s) * scale, 2 * BAR * piece->half_height,
                    piece->colour);
    }
}

void outages_draw(const struct outcome *outcome, struct arena *arena, struct text *out)
{
    struct outage_bars bars;
    struct text body;
    outage_bars_init(&bars, outcome);
    text_init(&body);
    uint32_t top = add_text(
        &body, "what", add_legend(&body),
        arena_printf(arena, "Each bar runs from %.0f s before its fault to %.0f s after its start.",
                     -OUTAGE_START_S, bars.end_s));
    for (uint32_t i = 0; i < bars.count; i++) {
        const struct outage_bar *bar = &bars.items[i];
        if (bar->name != NULL) {
            top = add_text(&body, "name", top + 8, bar->name);
        }
        if (bar->name != NULL && bar->has_lost_data) {
            top = add_text(&body, "mark", top,
                           arena_printf(arena, "data %s", bar->values[OUTAGE_LOAD_DATA].text));
        }
        top = add_text(&body, "what", top, text_of_bar(bar, arena));
        add_pieces(bar, bars.end_s, top, &body);
        top += BAR;
    }
    svg_begin(out, &(struct svg_frame){"run", "What clients saw in each outage", WIDTH, top + 2});
    text_printf(out, "%s</svg>\n", text_of(&body));
    text_release(&body);
}
