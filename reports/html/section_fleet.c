/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Report section for fleet estimates: the charts, the estimates, and the exact model's values. */
#include "reports/html/page.h"

#include "reports/html/downtime.h"

#include <math.h>
#include <string.h>

/* A duration, or how long within a year. */
static void field_time(struct page *page, double seconds)
{
    table_field(page, "n", isfinite(seconds) ? fleet_downtime(page->data, seconds) : DASH);
}

static void field_mttf(struct page *page, double hours)
{
    struct arena *arena = page->arena;
    const double years = hours * 3600 / downtime_s_per_year(1);
    table_field(page, "n",
                !isfinite(hours) ? DASH
                : years < 1      ? arena_printf(arena, "%s h", number_short(arena, hours))
                                 : arena_printf(arena, "%s years", number_short(arena, years)));
}

/* Outages a year, with their interval where they were counted one by one. */
static void field_rate(struct page *page, const struct estimate *estimate)
{
    const double year_h = downtime_s_per_year(1) / 3600;
    const double rate = estimate->outages_per_h * year_h;
    const double low = estimate->rate.low * year_h;
    const double high = estimate->rate.high * year_h;
    struct arena *arena = page->arena;
    if (!isfinite(high)) {
        table_field(page, "n", number_short(arena, rate));
    } else if (estimate->is_bound) {
        table_field(page, "n", arena_printf(arena, "\xe2\x89\xa4 %s", number_short(arena, high)));
    } else {
        table_field(page, "n",
                    arena_printf(arena, "%s (%s \xe2\x80\xa6 %s)", number_short(arena, rate),
                                 number_short(arena, low), number_short(arena, high)));
    }
}

static bool is_estimated(const struct fleet_point *point)
{
    return point->has_estimate && !isnan(point->estimate.unavailability);
}

/* Cell, service and method: which estimate a row is about. */
static void add_names(struct page *page, const struct fleet_point *point)
{
    table_row_begin(page);
    table_field(page, "name", point->cell->name);
    table_field(page, "", point->service);
    table_field(page, "", fleet_method_title(point->method));
}

static void add_estimate(struct page *page, const struct fleet_point *point)
{
    const struct estimate *estimate = &point->estimate;
    const double value = estimate->is_bound ? estimate->interval.high : estimate->unavailability;
    const char *sign = estimate->is_bound ? "\xe2\x89\xa4 " : "";
    struct arena *arena = page->arena;
    add_names(page, point);
    table_field(
        page, "n",
        arena_printf(arena, "%s%s", sign,
                     fleet_downtime(page->data, downtime_s_per_year(value < 0 ? 0 : value))));
    table_field(
        page, "n",
        arena_printf(arena, "%s%.2f", estimate->is_bound ? "\xe2\x89\xa5 " : "", nines_of(value)));
    field_rate(page, estimate);
    field_time(page, estimate->outage_h * 3600);
    field_mttf(page, estimate->mttf_h);
    table_row_end(page);
}

/* Adds the evidence for an estimate that is not exact. */
static void add_precision(struct page *page, const struct fleet_point *point)
{
    const struct estimate *estimate = &point->estimate;
    struct arena *arena = page->arena;
    add_names(page, point);
    table_field(page, "n",
                estimate->is_bound
                    ? arena_printf(arena, "\xe2\x89\xa4 %.4g", estimate->interval.high)
                    : arena_printf(arena, "%.4g", estimate->unavailability));
    table_field(page, point->is_reached ? "n" : "no n",
                estimate->is_bound ? DASH
                                   : arena_printf(arena, "%.4g \xe2\x80\xa6 %.4g (\xc2\xb1%.2g%%)",
                                                  estimate->interval.low, estimate->interval.high,
                                                  100 * estimate->half_width));
    table_number(page, (int64_t)estimate->hits);
    table_field(page, "n", number_about(arena, llround(estimate->effective)));
    table_field(page, "n",
                isnan(estimate->weight_share)
                    ? DASH
                    : arena_printf(arena, "%.2g%%", 100 * estimate->weight_share));
    table_field(page, "n", number_about(arena, (int64_t)estimate->events));
    table_field(page, "", estimate->interval_method);
    table_row_end(page);
}

/* "0.01%, 0.12%, 1.2%" */
static const char *chances_text(struct arena *arena, const struct results_fleet_service *theory)
{
    return isnan(theory->month) ? DASH
                                : arena_printf(arena, "%.3g%%, %.3g%%, %.3g%%", 100 * theory->month,
                                               100 * theory->year, 100 * theory->decade);
}

static void add_theory(struct page *page, const struct fleet_point *point)
{
    const struct results_fleet_service *theory = &point->theory;
    enum estimate_method method = ESTIMATE_EXACT;
    struct arena *arena = page->arena;
    table_row_begin(page);
    table_field(page, "name", point->cell->name);
    table_field(page, "", point->service);
    table_field(page, "n",
                arena_printf(arena, "%lld of %lld", (long long)theory->needed,
                             (long long)theory->machines));
    table_field(page, "",
                estimate_method_find(theory->theory, &method) ? fleet_method_title(method) : DASH);
    table_digits(page, 7, theory->unavailability);
    table_digits(page, 5, theory->outages_per_h * 8766);
    field_time(page, theory->unavailability / theory->outages_per_h * 3600);
    field_mttf(page, theory->mttf_h);
    table_field(page, "n", chances_text(arena, theory));
    table_row_end(page);
}

/* Is this the first point of its service at its place? Cells may differ in their estimator alone.
 */
static bool is_first_of_kind(const struct report_fleet *fleet, uint32_t index)
{
    const struct fleet_point *point = &fleet->points[index];
    for (uint32_t i = 0; i < index; i++) {
        const struct fleet_point *other = &fleet->points[i];
        if (other->series == point->series && other->column == point->column) {
            return false;
        }
    }
    return true;
}

static bool on_choice(void *context, const struct results_row *row)
{
    struct page *page = context;
    text_add(&page->text, "<p><em>auto</em> chose <em>");
    html_escape(&page->text, row->values[0].text);
    text_printf(&page->text, "</em> for %s %s because ",
                number_grouped(page->arena, row->values[1].integer),
                row->values[1].integer == 1 ? "configuration" : "configurations");
    html_escape(&page->text, row->values[2].text);
    text_add(&page->text, ".</p>\n");
    return true;
}

/* Adds the estimator that `auto` chose, and why. */
static bool add_choices(struct page *page, struct err *err)
{
    return page_ask(
        page,
        "SELECT min(e.method), count(DISTINCT f.cell_id), f.why FROM fleet_estimator f "
        "JOIN run r USING(cell_id) JOIN estimate e USING(run_id) WHERE f.cell_id IN %s AND "
        "f.why<>'' GROUP BY f.why ORDER BY f.why",
        on_choice, err);
}

static void add_loss(struct page *page, const struct fleet_point *point)
{
    const struct estimate *estimate = &point->estimate;
    struct arena *arena = page->arena;
    table_row_begin(page);
    table_field(page, "name", point->cell->name);
    table_field(page, "name", point->service);
    table_number(page, point->theory.machines);
    table_field(page, "name", fleet_method_title(point->method));
    if (estimate->is_bound) {
        table_field(page, "n", DASH);
        table_field(page, "n",
                    arena_printf(arena, "\xe2\x89\xa4 %.3g%%", 100 * estimate->interval.high));
    } else {
        table_field(page, "n", arena_printf(arena, "%.3g%%", 100 * estimate->unavailability));
        table_field(page, "n",
                    estimate_is_exact(point->method)
                        ? DASH
                        : arena_printf(arena, "%.3g%% \xe2\x80\xa6 %.3g%%",
                                       100 * estimate->interval.low,
                                       100 * estimate->interval.high));
    }
    table_number(page, (int64_t)estimate->hits);
    table_number(page, (int64_t)estimate->events);
    table_field(page, "n", arena_printf(arena, "%.3g%%", 100 * point->theory.unavailability));
    table_row_end(page);
}

static void add_loss_table(struct page *page)
{
    const struct report_fleet *fleet = &page->context->fleet;
    table_begin(page, "",
                "configuration|placement|#nodes|method|#probability of data loss|#CI|#trials with "
                "data loss|#trials|"
                "#closed form");
    for (uint32_t i = 0; i < fleet->point_count && page->table.rows < ROWS_SHOWN; i++) {
        if (fleet->points[i].has_estimate) {
            add_loss(page, &fleet->points[i]);
        }
    }
    text_add(
        &page->text,
        table_end(page)
            ? "<p>The closed form treats the sets of nodes that share a chunk as independent.</p>\n"
            : "");
}

static void add_precisions(struct page *page)
{
    const struct report_fleet *fleet = &page->context->fleet;
    table_begin(page, "<details><summary>Precision of the estimates</summary>\n",
                "configuration|service|method|#unavailability|#CI|#hits|#effective sample|#largest "
                "weight|#events|CI method");
    for (uint32_t i = 0; i < fleet->point_count && page->table.rows < ROWS_SHOWN; i++) {
        if (is_estimated(&fleet->points[i]) && !estimate_is_exact(fleet->points[i].method)) {
            add_precision(page, &fleet->points[i]);
        }
    }
    text_add(&page->text,
             !table_end(page)
                 ? ""
                 : "<p>A confidence interval (CI) in red is wider than the requested precision. A "
                   "hit is a cycle, batch or replication with an outage. The effective sample is "
                   "(\xce\xa3w)\xc2\xb2/\xce\xa3w"
                   "\xc2\xb2 over their weights. The CI is unreliable if one weight exceeds 5% of "
                   "the total. Without a hit, only an upper bound is known. Outage counts of plain "
                   "simulation have a Poisson CI, widened for cycles with several outages. If the "
                   "campaign stopped when it was precise enough, the CI is widened by "
                   "14%.</p></details>\n");
}

static void add_theories(struct page *page)
{
    const struct report_fleet *fleet = &page->context->fleet;
    table_begin(
        page, "<details><summary>Values of the exact model</summary>\n",
        "configuration|service|#needed|model|#unavailability|#events/year|#mean outage|#MTTF from "
        "all up|#outage within a month, a year, a decade");
    for (uint32_t i = 0; i < fleet->point_count && page->table.rows < ROWS_SHOWN; i++) {
        if (isfinite(fleet->points[i].theory.unavailability) && is_first_of_kind(fleet, i)) {
            add_theory(page, &fleet->points[i]);
        }
    }
    text_add(&page->text, table_end(page)
                              ? "<p>The last column is the probability of at least one outage "
                                "within that time, starting with all machines up. A year "
                                "has 365.25 days.</p></details>\n"
                              : "");
}

static void add_estimates(struct page *page)
{
    const struct report_fleet *fleet = &page->context->fleet;
    table_begin(
        page, "",
        "configuration|service|method|#downtime/year|#nines|#events/year|#mean outage|#MTTF");
    for (uint32_t i = 0; i < fleet->point_count && page->table.rows < ROWS_SHOWN; i++) {
        if (is_estimated(&fleet->points[i])) {
            add_estimate(page, &fleet->points[i]);
        }
    }
    table_end(page);
}

static bool is_map(const struct plot_figure *figure)
{
    return strncmp(figure->name, "fleet-map", strlen("fleet-map")) == 0;
}

static bool is_detail(const struct plot_figure *figure)
{
    return !is_map(figure);
}

static void add_figures(struct page *page, bool (*is_wanted)(const struct plot_figure *figure))
{
    for (uint32_t i = 0; i < page->context->figures.count; i++) {
        const struct plot_figure *figure = vec_at(&page->context->figures, i);
        if (page_section_of(page, figure) == PLOT_OF_FLEET && figure != page->lead &&
            is_wanted(figure)) {
            page_figure(page, figure);
        }
    }
}

bool section_fleet(struct page *page, struct err *err)
{
    if (page->context->fleet.point_count == 0) {
        return true;
    }
    if (page->context->fleet.is_loss) {
        text_add(&page->text, "<h2 id=\"fleet\">Data loss</h2>\n");
        add_loss_table(page);
        add_figures(page, is_detail);
        add_figures(page, is_map);
        return true;
    }
    text_add(&page->text, "<h2 id=\"fleet\">Downtime per year</h2>\n");
    page_downtime_causes(page);
    text_add(&page->text, "<h3>All estimates</h3>\n");
    add_estimates(page);
    add_figures(page, is_map);
    text_add(&page->text, "<details><summary>Methods and more charts</summary>\n");
    const bool is_fine = add_choices(page, err);
    text_add(&page->text, "<div class=\"pairs\">\n");
    add_figures(page, is_detail);
    text_add(&page->text, "</div></details>\n");
    add_precisions(page);
    add_theories(page);
    return is_fine;
}
