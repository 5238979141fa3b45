/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "reports/plot/doubt_mark.h"

#include "analysis/outcome/outcome.h"

#include <string.h>

#define MARGIN 8 /* pixels */

void doubt_mark_add(const struct plot_context *context, struct figure *figure,
                    struct plot_figure *about)
{
    struct report_data *data = context->data;
    /* A chart of several configurations has the marks in their names. */
    const struct report_cell *cell = data->cell_count == 1 ? data->cells : about->cell;
    if (cell == NULL || cell->judged == NULL || !standing_is_withdrawn(cell->judged->standing)) {
        return;
    }
    const char *mark = arena_printf(&data->arena, "In doubt: %s.", cell->judged->standing.doubt);
    about->caption = arena_printf(&data->arena, "%s %s", mark, about->caption);
    /* The label must precede the plot. The first line of the script says how to run it. */
    struct text script = figure->script;
    const int first = (int)strcspn(text_of(&script), "\n") + 1;
    text_init(&figure->script);
    text_printf(&figure->script, "%.*s", first, text_of(&script));
    plot_label_add(figure, figure->width - MARGIN, figure->height - MARGIN, 11,
                   "right front textcolor rgb '" GNUPLOT_MARK "'", mark);
    text_add(&figure->script, text_of(&script) + first);
    text_release(&script);
}

const char *doubt_mark_verdict(struct report_data *data, const struct report_cell *cell,
                               const char *verdict)
{
    return cell->judged != NULL ? standing_marked(&data->arena, verdict, cell->judged->standing)
                                : verdict;
}
