/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The values of the curves of fleets, and their names. */
#include "reports/plot/fleet_story.h"

#include "analysis/figures/downtime.h"
#include "sim/base/base.h"

#include <math.h>
#include <string.h>

#define FLAT 1.25 /* a curve that moves by less than this factor up to its end has a floor */

struct fleet_value fleet_value_at(const struct report_fleet *fleet, uint32_t series,
                                  uint32_t column)
{
    const struct fleet_point *best = NULL;
    struct fleet_value value = {0};
    for (uint32_t i = 0; i < fleet->point_count; i++) {
        const struct fleet_point *point = &fleet->points[i];
        if (point->series != series || point->column != column) {
            continue;
        }
        const bool is_estimate = point->has_estimate && point->method >= ESTIMATE_CRUDE &&
                                 !point->estimate.is_bound && point->estimate.unavailability > 0;
        if (is_estimate && (best == NULL || point->method == ESTIMATE_DECOMPOSE ||
                            (best->method != ESTIMATE_DECOMPOSE &&
                             point->estimate.half_width < best->estimate.half_width))) {
            best = point;
        }
        if (isfinite(point->theory.unavailability) && !value.is_known) {
            const double downtime = downtime_s_per_year(point->theory.unavailability);
            value = (struct fleet_value){true, false, downtime, downtime, downtime};
        }
    }
    const bool is_measured = best != NULL && best->method == ESTIMATE_DECOMPOSE;
    if (is_measured || (best != NULL && !value.is_known)) {
        value = (struct fleet_value){true, is_measured,
                                     downtime_s_per_year(best->estimate.unavailability),
                                     downtime_s_per_year(best->estimate.interval.low),
                                     downtime_s_per_year(best->estimate.interval.high)};
    }
    return value;
}

struct fleet_value fleet_value_at_end(const struct report_fleet *fleet, uint32_t series,
                                      uint32_t *column)
{
    struct fleet_value value = {0};
    for (uint32_t at = fleet->first.count; at > 0 && !value.is_known; at--) {
        value = fleet_value_at(fleet, series, at - 1);
        if (column != NULL) {
            *column = at - 1;
        }
    }
    return value;
}

const char *fleet_value_text(struct report_data *data, const struct fleet_value *value)
{
    const char *text = downtime_brief(&data->arena, value->downtime_s);
    const double above = value->high_s / value->downtime_s - 1;
    const double below = 1 - value->low_s / value->downtime_s;
    if (!(above + below > 0) || !isfinite(above)) {
        return text;
    }
    if (above > 2 * below) {
        return arena_printf(&data->arena, "%s%s (\xe2\x89\xa4 %s)",
                            value->high_s > 2 * value->low_s ? "about " : "", text,
                            downtime_brief(&data->arena, value->high_s));
    }
    const double width = (above + below) / 2;
    return arena_printf(&data->arena, "%s \xc2\xb1%.*f%%", text, width < 0.01 ? 1 : 0, 100 * width);
}

const char *fleet_place(const struct report_fleet *fleet, struct report_data *data, uint32_t column)
{
    const char *label = fleet->first.labels[column];
    if (fleet->has_codes) {
        return label;
    }
    if (fleet->first.names[column] != NULL) {
        return fleet->first.names[column];
    }
    return fleet->counts_machines ? arena_printf(&data->arena, "%s replica%s", label,
                                                 strcmp(label, "1") == 0 ? "" : "s")
                                  : arena_printf(&data->arena, "%s %s", fleet->first.title, label);
}

const char *fleet_floor(const struct report_fleet *fleet, struct report_data *data,
                        const uint32_t *chosen, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        uint32_t last = 0;
        const struct fleet_value end = fleet_value_at_end(fleet, chosen[i], &last);
        uint32_t from = last;
        while (from > 0 && end.is_measured &&
               fabs(log(fleet_value_at(fleet, chosen[i], from - 1).downtime_s / end.downtime_s)) <
                   log(FLAT)) {
            from--;
        }
        if (end.is_measured && from < last && from > 0 && fleet->counts_machines) {
            return arena_printf(&data->arena,
                                "with %s or more replicas, the line of %s stays at %s",
                                fleet->first.labels[from], fleet->series[chosen[i]].title,
                                fleet_value_text(data, &end));
        }
    }
    return "";
}
