/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The availability curves of several campaigns, for a report that shows them together. A curve is
 * the downtime of one service, in one variant of a sweep, by replica count. */
#ifndef SQUALL_REPORTS_SYSTEMS_H
#define SQUALL_REPORTS_SYSTEMS_H

#include "analysis/figures/downtime.h"
#include "reports/report.h"

#define SYSTEMS_CURVES_MAX 8
#define SYSTEMS_POINTS_MAX 64 /* one for each replica count */
#define SYSTEMS_CHART      "systems"

struct systems_point {
    const struct outcome_downtime *row;
    const struct run_spec *spec;
    double ideal_s; /* downtime per year with instant failover; NaN: there is no exact model */
};

struct systems_curve {
    const char *name;
    const struct outcome *outcome;
    const char *quorum;   /* the replicas that the service needs, such as "a majority" */
    const char *failures; /* how nodes fail, as a sentence */
    struct systems_point points[SYSTEMS_POINTS_MAX]; /* by replica count */
    uint32_t point_count;
};

struct systems {
    struct arena arena;
    struct systems_curve curves[SYSTEMS_CURVES_MAX];
    uint32_t curve_count;
    struct vec assumptions; /* const char *: sentences */
};

/* The campaigns must outlive the result. Fails with ERR_INPUT if one of them has no downtime
 * estimate, or if there are too many curves. Call systems_release in either case. */
[[nodiscard]] bool systems_load(struct systems *systems, const struct report_campaign *campaigns,
                                uint32_t count, struct err *err);
void systems_release(struct systems *systems);
/* "8.4 seconds", with "at least" or "at most" if the value is only a bound. */
const char *systems_downtime_text(struct systems *systems, const struct outcome_downtime *row);

/* Writes the data and the script of the chart SYSTEMS_CHART (plot/plot_systems.c). */
[[nodiscard]] bool systems_plot(struct systems *systems, const struct report_options *options,
                                struct err *err);
/* Writes index.html (html/systems_page.c). */
[[nodiscard]] bool systems_page(struct systems *systems, const struct report_options *options,
                                bool has_chart, struct err *err);

#endif
