/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Data of the fleet charts: chooses the lines and writes data/fleet-*.csv. */
#include "reports/plot/fleet_curves.h"
#include "reports/plot/fleet_story.h"

#include "analysis/figures/downtime.h"
#include "analysis/answer/question.h"
#include "sim/base/base.h"
#include "sim/base/order.h"

#include <math.h>
#include <string.h>

#define TARGET   0.1 /* half-width for which the price is told */
#define HITS_MIN 30  /* an interval from fewer is not to be believed */

bool curve_is_estimate(const struct fleet_point *point)
{
    return point->has_estimate && point->method >= ESTIMATE_CRUDE &&
           !isnan(point->estimate.unavailability);
}

static enum curve_kind curve_kind_of(const struct fleet_point *point)
{
    return point->estimate.is_bound ? CURVE_BOUND : point->is_reached ? CURVE_REACHED : CURVE_OPEN;
}

bool curve_asks_code(const struct fleet_point *point)
{
    return point->method == ESTIMATE_DECOMPOSE;
}

/* Events that an interval of TARGET from at least HITS_MIN hits needs; NaN: cannot be told. */
double curve_price(const struct fleet_point *point)
{
    const struct estimate *estimate = &point->estimate;
    const double width = estimate->half_width / TARGET;
    bool is_known = curve_is_estimate(point) && !curve_asks_code(point) && !estimate->is_bound &&
                    isfinite(width) && estimate->events > 0 && estimate->hits > 0;
    return is_known
               ? (double)estimate->events * fmax(width * width, HITS_MIN / (double)estimate->hits)
               : (double)NAN;
}

void curve_widen(double *low, double *high, double value)
{
    if (isfinite(value) && value > 0) {
        *low = fmin(*low, value);
        *high = fmax(*high, value);
    }
}

/* Of too many lines, those of the service that the answer begins with; NULL: those of all. */
static const char *only_service(const struct curves *curves)
{
    const struct outcome *outcome = curves->context->outcome;
    const struct question_statement *first =
        outcome != NULL && outcome->answer.data != NULL ? outcome->answer.data->statements : NULL;
    const struct outcome_downtime *row =
        first != NULL ? first->metric->figures[first->point].estimate : NULL;
    const bool has_variants = curves->fleet->series_count > curves->fleet->service_count;
    return row != NULL && has_variants && curves->fleet->series_count > CURVES_MAX ? row->service
                                                                                   : NULL;
}

void curves_choose(struct curves *curves)
{
    const struct report_fleet *fleet = curves->fleet;
    const char *only = only_service(curves);
    const uint32_t services = fleet->service_count > 0 ? fleet->service_count : 1;
    const uint32_t variants = (fleet->series_count + services - 1) / services;
    const uint32_t room = only != NULL ? CURVES_MAX : max_u32(CURVES_MAX / services, 1);
    for (uint32_t i = 0; i < fleet->series_count; i++) {
        uint32_t variant = i / services;
        bool is_wanted = variants <= room;
        for (uint32_t k = 0; k < room && !is_wanted; k++) {
            is_wanted = variant == (room == 1 ? 0 : k * (variants - 1) / (room - 1));
        }
        is_wanted = is_wanted && (only == NULL || strcmp(fleet->series[i].service, only) == 0);
        if (is_wanted && curves->line_count < CURVES_MAX) {
            curves->lines[curves->line_count++] =
                (struct curve){.series = &fleet->series[i], .index = i};
            curves->chosen[curves->line_count - 1] = i;
        } else {
            curves->left_out++;
        }
    }
}

/* ------------------------------------------- data files */

static void add_numbers(struct text *csv, const double *values, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        text_add(csv, i == 0 ? "" : ",");
        csv_scientific(csv, values[i]);
    }
}

/* Columns: 1 x, 2 unavailability, 3 low, 4 high, 5-7 the same as downtime in a year, s; 8
 * half_width, relative; 9-11 ratio to theory, low, high; 12 price; 13 kind (0 precise enough, 1
 * not, 2 a bound); 14 method, as a number; then the latter as a word, and what it was worked out
 * from. Outages a year have an interval where they were counted one by one. */
static const char points_head[] =
    "x,unavailability,low,high,downtime_s,downtime_low_s,downtime_high_s,half_width,ratio,"
    "ratio_low,ratio_high,events_for_10_percent,kind,method,method_name,machines,hits,events,"
    "simulated_h,effective,weight_share,outages_per_year,outages_low,outages_high,interval_method,"
    "cell\n";

static void add_point(struct curves *curves, struct curve *line, const struct fleet_point *point,
                      struct text *csv)
{
    const struct estimate *estimate = &point->estimate;
    const enum curve_kind kind = curve_kind_of(point);
    const double exact = point->theory.unavailability;
    const bool is_bound = kind == CURVE_BOUND;
    const double value = is_bound ? (double)NAN : estimate->unavailability;
    const double low = is_bound ? (double)NAN : estimate->interval.low;
    const double high = estimate->interval.high;
    const double price = curve_price(point);
    const double numbers[] = {point->x,
                              value,
                              low,
                              high,
                              downtime_s_per_year(value),
                              downtime_s_per_year(low),
                              downtime_s_per_year(high),
                              estimate->half_width,
                              value / exact,
                              low / exact,
                              high / exact,
                              price};
    add_numbers(csv, numbers, ARRAY_COUNT(numbers));
    text_printf(csv, ",%d,%d,%s,%u,%llu,%llu,", (int)kind, (int)point->method,
                estimate_method_name(point->method), point->theory.machines,
                (unsigned long long)estimate->hits, (unsigned long long)estimate->events);
    const double year_h = downtime_s_per_year(1) / 3600;
    const double evidence[] = {estimate->simulated_h,       estimate->effective,
                               estimate->weight_share,      estimate->outages_per_h * year_h,
                               estimate->rate.low * year_h, estimate->rate.high * year_h};
    add_numbers(csv, evidence, ARRAY_COUNT(evidence));
    text_add(csv, ",");
    csv_field(csv, estimate->interval_method);
    text_add(csv, ",");
    csv_field(csv, point->cell->label);
    text_add(csv, "\n");
    line->points[point->method][kind]++;
    curve_widen(&curves->lowest_s, &curves->highest_s, numbers[4]);
    curve_widen(&curves->lowest_s, &curves->highest_s, is_bound ? numbers[6] / 3 : numbers[6]);
    /* An interval that reaches zero would take the axis with it: a decade below the value will do.
     */
    curve_widen(&curves->lowest_s, &curves->highest_s, fmax(numbers[5], numbers[4] / 10));
    if (isfinite(numbers[8])) {
        line->ratios[point->method]++;
        curves->ratio_low = fmin(curves->ratio_low, isfinite(low) ? numbers[9] : numbers[8]);
        curves->ratio_high = fmax(curves->ratio_high, isfinite(high) ? numbers[10] : numbers[8]);
    }
    if (isfinite(price)) {
        line->prices[point->method]++;
        curve_widen(&curves->price_low, &curves->price_high, price);
    }
}

/* The exact model of a line, once for each place. */
static void add_theory(struct curves *curves, struct curve *line, struct text *csv)
{
    const struct report_fleet *fleet = curves->fleet;
    for (uint32_t column = 0; column < fleet->first.count; column++) {
        const struct fleet_point *found = NULL;
        for (uint32_t i = 0; i < fleet->point_count && found == NULL; i++) {
            const struct fleet_point *point = &fleet->points[i];
            bool is_it = point->series == line->index && point->column == column &&
                         isfinite(point->theory.unavailability);
            found = is_it ? point : NULL;
        }
        if (found != NULL) {
            const double downtime = downtime_s_per_year(found->theory.unavailability);
            const double numbers[] = {found->x, found->theory.unavailability, downtime};
            add_numbers(csv, numbers, ARRAY_COUNT(numbers));
            text_printf(csv, ",%s,%u\n", found->theory.theory, found->theory.machines);
            /* Perfect failover can be far better, which would make the measured curve look flat. */
            const double measured =
                curve_asks_code(found) ? downtime_s_per_year(found->estimate.unavailability) : 0;
            curve_widen(&curves->lowest_s, &curves->highest_s, fmax(downtime, measured / 100));
            line->theories++;
        }
    }
}

bool curve_is_measured(const struct curve *line)
{
    uint32_t count = 0;
    for (int kind = CURVE_REACHED; kind <= CURVE_OPEN; kind++) {
        count += line->points[ESTIMATE_DECOMPOSE][kind];
    }
    return count > 0;
}

/* data/fleet-N-measured.csv: the line through the most reliable values. */
static bool write_measured(struct curves *curves, uint32_t index, const struct figure *files,
                           struct err *err)
{
    const struct fleet_axis *axis = &curves->fleet->first;
    struct text csv;
    char suffix[32];
    text_init(&csv);
    text_add(&csv, "x,downtime_s\n");
    for (uint32_t column = 0; column < axis->count; column++) {
        const struct fleet_value value =
            fleet_value_at(curves->fleet, curves->lines[index].index, column);
        const double numbers[] = {axis->positions[column], value.downtime_s};
        if (value.is_measured || (value.is_known && !curve_is_measured(&curves->lines[index]))) {
            curves->lines[index].measures++;
            add_numbers(&csv, numbers, ARRAY_COUNT(numbers));
            text_add(&csv, "\n");
        }
    }
    snprintf(suffix, sizeof(suffix), "-%u-measured", index + 1);
    const bool is_fine = figure_write_csv(files, suffix, &csv, err);
    text_release(&csv);
    return is_fine;
}

/* Writes data/fleet-N.csv and data/fleet-N-theory.csv, which all four charts show. */
static bool write_line(struct curves *curves, uint32_t index, const struct figure *files,
                       struct err *err)
{
    struct curve *line = &curves->lines[index];
    struct text csv[2];
    char suffixes[2][32];
    for (uint32_t i = 0; i < 2; i++) {
        text_init(&csv[i]);
        snprintf(suffixes[i], sizeof(suffixes[i]), "-%u%s", index + 1, i == 0 ? "" : "-theory");
    }
    text_add(&csv[0], points_head);
    text_add(&csv[1], "x,unavailability,downtime_s,theory,machines\n");
    for (uint32_t i = 0; i < curves->fleet->point_count; i++) {
        const struct fleet_point *point = &curves->fleet->points[i];
        if (point->series == line->index && curve_is_estimate(point)) {
            add_point(curves, line, point, &csv[0]);
        }
    }
    add_theory(curves, line, &csv[1]);
    bool is_fine = figure_write_csv(files, suffixes[0], &csv[0], err) &&
                   figure_write_csv(files, suffixes[1], &csv[1], err) &&
                   write_measured(curves, index, files, err);
    text_release(&csv[0]);
    text_release(&csv[1]);
    return is_fine;
}

/* Writes data/fleet-N-price-METHOD.csv, a line of the last chart. */
static bool write_prices(const struct curves *curves, uint32_t index, const struct figure *files,
                         struct err *err)
{
    const struct curve *line = &curves->lines[index];
    bool is_fine = true;
    for (int m = ESTIMATE_CRUDE; m < ESTIMATE_METHOD_COUNT && is_fine; m++) {
        const enum estimate_method method = (enum estimate_method)m;
        struct text csv;
        char suffix[48];
        text_init(&csv);
        text_add(&csv, "x,events_for_10_percent\n");
        for (uint32_t i = 0; i < curves->fleet->point_count; i++) {
            const struct fleet_point *point = &curves->fleet->points[i];
            const double numbers[] = {point->x, curve_price(point)};
            if (point->series == line->index && point->method == method && isfinite(numbers[1])) {
                add_numbers(&csv, numbers, ARRAY_COUNT(numbers));
                text_add(&csv, "\n");
            }
        }
        snprintf(suffix, sizeof(suffix), "-%u-price-%s", index + 1, estimate_method_name(method));
        is_fine = line->prices[m] == 0 || figure_write_csv(files, suffix, &csv, err);
        text_release(&csv);
    }
    return is_fine;
}

/* Writes data/fleet-clients.csv, the clients' results in runs of the real code. */
static bool write_clients(struct curves *curves, const struct figure *files, struct err *err)
{
    const struct report_data *data = curves->context->data;
    struct text csv;
    text_init(&csv);
    text_add(&csv, "x,downtime_s,downtime_low_s,downtime_high_s,cell\n");
    for (uint32_t c = 0; c < data->cell_count; c++) {
        const struct share_interval share = share_interval_of(&data->cells[c].share, 0.95);
        if (data->cells[c].share.runs == 0 || share.is_bound || !(share.estimate > 0)) {
            continue;
        }
        const double numbers[] = {
            curves->fleet->cell_x[c], downtime_s_per_year(share.estimate),
            downtime_s_per_year(isnan(share.low) ? share.estimate : share.low),
            downtime_s_per_year(isnan(share.high) ? share.estimate : share.high)};
        add_numbers(&csv, numbers, ARRAY_COUNT(numbers));
        text_add(&csv, ",");
        csv_field(&csv, data->cells[c].label);
        text_add(&csv, "\n");
        curve_widen(&curves->lowest_s, &curves->highest_s, numbers[1]);
        curve_widen(&curves->lowest_s, &curves->highest_s, numbers[3]);
        curves->clients++;
    }
    bool is_fine = curves->clients == 0 || figure_write_csv(files, "-clients", &csv, err);
    text_release(&csv);
    return is_fine;
}

bool curves_write(struct curves *curves, struct err *err)
{
    const struct figure files = {.folder = curves->context->folder, .name = "fleet"};
    bool is_fine = true;
    for (uint32_t i = 0; i < curves->line_count && is_fine; i++) {
        is_fine = write_line(curves, i, &files, err) && write_prices(curves, i, &files, err);
    }
    return is_fine && write_clients(curves, &files, err);
}
