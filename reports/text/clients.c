/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Shares are means over the runs of a cell; the four cells of a detector's table are sums of time.
 * Of the many windows of MCR three are shown; the others are in the results and in the report. */
#include "reports/text/clients.h"

#include "analysis/figures/threshold_data.h"
#include "reports/text/layout.h"
#include "reports/text/percent.h"
#include "reports/text/text.h"
#include "sim/base/base.h"
#include "sim/spec/model.h"

#include <string.h>

#define VALUES_MAX 8

struct values {
    double values[VALUES_MAX];
    bool has[VALUES_MAX]; /* somebody measured it */
};

static bool take_values(void *context, const struct results_row *row)
{
    struct values *values = context;
    ASSERT(row->count <= VALUES_MAX);
    for (uint32_t i = 0; i < row->count; i++) {
        values->has[i] = row->values[i].type != RESULTS_NULL;
        values->values[i] = values->has[i] ? row->values[i].real : 0;
    }
    return true;
}

/* The one row of `sql`, in which ?1 is the cell. */
static bool ask(struct results *results, const char *sql, int64_t cell_id, struct values *values,
                struct err *err)
{
    *values = (struct values){0};
    return results_query_id(results, sql, cell_id, take_values, values, err);
}

static void add_share(struct layout *layout, double value)
{
    layout_value(layout, "%s", percent_of_share(value).text);
}

static void begin_table(struct layout *layout, const char *heading, const char *const *titles)
{
    layout_init(layout, heading);
    for (; *titles != NULL; titles++) {
        layout_column(layout, LAYOUT_NUMBER, *titles);
    }
}

static bool is_asked(const struct run_spec *spec)
{
    static const char *const names[] = {"user-uptime", "mcr", "harvest", "yield"};
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        for (uint32_t name = 0; name < ARRAY_COUNT(names); name++) {
            if (strcmp(spec->thresholds[i].metric, names[name]) == 0) {
                return true;
            }
        }
    }
    return spec->availability.detector.is_asked;
}

/* Is there a harvest? Nodes show it, and models say what their nodes show. */
static bool may_be_partial(const struct run_spec *spec)
{
    for (uint32_t i = 0; i < spec->group_count; i++) {
        const struct sq_model *model = spec->groups[i].model;
        if (model == NULL || model->names == NULL) {
            return true;
        }
        for (uint32_t k = 0; k < model->name_count; k++) {
            if (strcmp(model->names[k].name, "harvest") == 0) {
                return true;
            }
        }
    }
    return false;
}

static bool print_users(struct results *results, const struct asked *asked,
                        const struct outcome *outcome, FILE *out, struct err *err)
{
    static const char sql[] = "SELECT avg(CASE m.name WHEN 'user_uptime' THEN m.value END),"
                              " avg(CASE m.name WHEN 'mcr_1s' THEN m.value END),"
                              " avg(CASE m.name WHEN 'mcr_10s' THEN m.value END),"
                              " avg(CASE m.name WHEN 'mcr_1m' THEN m.value END),"
                              " avg(CASE m.name WHEN 'yield' THEN m.value END),"
                              " avg(CASE m.name WHEN 'harvest' THEN m.value END)"
                              " FROM run r JOIN metric m ON m.run_id=r.run_id AND m.name IN"
                              "('user_uptime','mcr_1s','mcr_10s','mcr_1m','yield','harvest')"
                              " WHERE r.cell_id=CAST(?1 AS INTEGER)";
    static const char *const titles[] = {"user-uptime", "MCR(1s)", "MCR(10s)", "MCR(1m)",
                                         "yield",       "harvest", NULL};
    struct layout layout;
    bool is_fine = true;
    begin_table(&layout, "CLIENT AVAILABILITY", titles);
    for (uint32_t i = 0; i < asked->cell_count && is_fine; i++) {
        struct values values;
        if (!is_asked(asked->cells[i].spec) && !may_be_partial(asked->cells[i].spec)) {
            continue;
        }
        is_fine = ask(results, sql, asked->cells[i].id, &values, err);
        if (!is_asked(asked->cells[i].spec) && !values.has[5]) {
            continue;
        }
        layout_row(&layout, text_cell_name(&outcome->cells[i], &layout.arena));
        for (uint32_t value = 0; titles[value] != NULL; value++) {
            if (values.has[value]) {
                add_share(&layout, values.values[value]);
            } else {
                layout_value(&layout, "-");
            }
        }
    }
    layout_finish(&layout, out);
    return is_fine;
}

static bool print_detector(struct results *results, const struct asked *asked,
                           const struct outcome *outcome, FILE *out, struct err *err)
{
    static const char sql[] =
        "SELECT sum(CASE m.name WHEN 'gray_up_up_s' THEN m.value END),"
        " sum(CASE m.name WHEN 'gray_up_down_s' THEN m.value END),"
        " sum(CASE m.name WHEN 'gray_down_up_s' THEN m.value END),"
        " sum(CASE m.name WHEN 'gray_down_down_s' THEN m.value END)"
        " FROM run r JOIN metric m ON m.run_id=r.run_id AND m.name BETWEEN 'gray_down_down_s' AND"
        " 'gray_up_up_s' WHERE r.cell_id=CAST(?1 AS INTEGER)";
    static const char *const titles[] = {"both up", "gray failure", "false alarm", "both down",
                                         NULL};
    struct layout layout;
    bool is_fine = true;
    begin_table(&layout, "FAILURE DETECTOR AND CLIENTS", titles);
    for (uint32_t i = 0; i < asked->cell_count && is_fine; i++) {
        struct values values;
        if (!asked->cells[i].spec->availability.detector.is_asked) {
            continue;
        }
        is_fine = ask(results, sql, asked->cells[i].id, &values, err);
        const double *times = values.values;
        const double sum = times[0] + times[1] + times[2] + times[3];
        layout_row(&layout, text_cell_name(&outcome->cells[i], &layout.arena));
        for (uint32_t state = 0; titles[state] != NULL; state++) {
            add_share(&layout, sum > 0 ? times[state] / sum : 0);
        }
    }
    const bool has_rows = layout.notes.count > 0;
    layout_finish(&layout, out);
    if (has_rows) {
        fputs("    Percentages of time. In a gray failure, clients see an outage and the detector "
              "does not.\n",
              out);
    }
    return is_fine;
}

/* By how much reads came too early: a quantile of all reads of a cell. */
static struct threshold_outcome visible(const struct threshold_data *data, const char *expression)
{
    struct threshold threshold;
    const bool is_sound = threshold_parse("visibility", expression, &threshold, NULL);
    ASSERT(is_sound);
    return threshold_judge(&threshold, data);
}

static const char *time_text(struct layout *layout, double ns)
{
    struct threshold threshold;
    char text[64];
    const bool is_sound = threshold_parse("visibility", "p(99) >= 0s", &threshold, NULL);
    ASSERT(is_sound);
    return arena_strdup(&layout->arena, threshold_format(&threshold, ns, text, sizeof(text)));
}

static bool print_visibility(struct results *results, const struct outcome *outcome, FILE *out,
                             struct err *err)
{
    static const char *const titles[] = {"reads", "immediately",     "p99",
                                         "p99.9", "95% CI of p99.9", NULL};
    struct layout layout;
    bool is_fine = true;
    begin_table(&layout, "TIME UNTIL WRITES ARE VISIBLE", titles);
    for (uint32_t i = 0; i < outcome->cell_count && is_fine; i++) {
        struct threshold_data data;
        threshold_data_init(&data);
        is_fine = threshold_data_load_times(&data, results, outcome->cells[i].id, err);
        if (is_fine && data.visibility.count > 0) {
            const struct threshold_outcome late = visible(&data, "p(99.9) >= 0s @ 97.5%");
            layout_row(&layout, text_cell_name(&outcome->cells[i], &layout.arena));
            layout_value(&layout, "%llu", (unsigned long long)data.visibility.count);
            add_share(&layout, (double)data.visibility.bins[0] / (double)data.visibility.count);
            layout_value(&layout, "%s", time_text(&layout, visible(&data, "p(99) >= 0s").observed));
            layout_value(&layout, "%s", time_text(&layout, late.observed));
            layout_value(&layout, "%s to %s", time_text(&layout, late.interval.low),
                         time_text(&layout, late.interval.high));
        }
        threshold_data_release(&data);
    }
    layout_finish(&layout, out);
    return is_fine;
}

bool text_clients(struct results *results, const struct asked *asked, const struct outcome *outcome,
                  FILE *out, struct err *err)
{
    return print_users(results, asked, outcome, out, err) &&
           print_detector(results, asked, outcome, out, err) &&
           print_visibility(results, outcome, out, err);
}
