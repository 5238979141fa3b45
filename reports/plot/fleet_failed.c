/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The second line of a downtime chart: the time per year that the failed requests amount to. */
#include "analysis/figures/downtime.h"
#include "reports/plot/fleet_curves.h"

static const struct outcome_downtime *row_at(const struct curves *curves, uint32_t line,
                                             uint32_t column)
{
    for (uint32_t i = 0; i < curves->fleet->point_count; i++) {
        const struct fleet_point *point = &curves->fleet->points[i];
        if (point->series == curves->lines[line].index && point->column == column &&
            point->downtime != NULL) {
            return point->downtime;
        }
    }
    return NULL;
}

/* A point gets a label if the line of the downtime is well above it. */
static bool write_line(struct curves *curves, uint32_t line, struct err *err)
{
    struct arena *arena = &curves->context->data->arena;
    const struct fleet_axis *axis = &curves->fleet->first;
    struct figure figure;
    struct text csv;
    figure_init(&figure, curves->context->folder, "fleet", curves->context->format, CURVES_WIDTH,
                CURVES_WIDTH);
    text_init(&csv);
    text_add(&csv, "x,failed_s_per_year,label\n");
    for (uint32_t column = 0; column < axis->count; column++) {
        const struct outcome_downtime *row = row_at(curves, line, column);
        if (row != NULL && row->failed.value > 0) {
            const bool has_room =
                curves->line_count == 1 && 2 * row->failed.value < row->seconds.value;
            text_printf(&csv, "%.9g,%.9e,\"%s\"\n", axis->positions[column], row->failed.value,
                        has_room ? downtime_brief(arena, row->failed.value) : " ");
            curve_widen(&curves->lowest_s, &curves->highest_s, row->failed.value);
        }
    }
    const bool is_fine =
        figure_write_csv(&figure, arena_printf(arena, "-%u-failed", line + 1), &csv, err);
    text_release(&csv);
    figure_release(&figure);
    return is_fine;
}

bool curves_write_failed(struct curves *curves, struct err *err)
{
    bool is_fine = true;
    for (uint32_t i = 0; i < curves->fleet->point_count; i++) {
        const struct outcome_downtime *row = curves->fleet->points[i].downtime;
        if (row != NULL && *row->partial != '\0') {
            curves->failed_title =
                "failed requests as time: a partial outage counts only with the share that fails";
        }
    }
    for (uint32_t i = 0; i < curves->line_count && curves->failed_title != NULL && is_fine; i++) {
        is_fine = !curve_is_measured(&curves->lines[i]) || write_line(curves, i, err);
    }
    return is_fine;
}

void curves_add_failed(const struct curves *curves, struct figure *figure, double unit)
{
    for (uint32_t i = 0; i < curves->line_count && curves->failed_title != NULL; i++) {
        if (curve_is_measured(&curves->lines[i])) {
            text_printf(&figure->script,
                        ", \\\n'data/fleet-%u-failed.csv' using 1:($2 * %.9g) with linespoints "
                        "linestyle %u " CURVES_FAILED_STYLE " notitle",
                        i + 1, unit, i + 1);
            text_add(&figure->script, unit == 1 ? ", \\\n'' using 1:2:3 with labels right offset "
                                                  "-0.8,-0.7 textcolor rgb '#555555' notitle"
                                                : "");
        }
    }
}
