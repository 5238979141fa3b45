/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * One chart of the downtime of several systems by replica count. Systems with the same quorum rule
 * and the same failures share one dashed line, which shows the downtime with instant failover. The
 * assumptions are part of the chart, so that it can be shown without its page. */
#include "reports/systems.h"

#include "reports/plot/fleet_curves.h"
#include "sim/base/base.h"

#include <math.h>
#include <string.h>

#define WIDTH       860u
#define LINE_HEIGHT 19u
#define LINE_BYTES  132 /* of the assumptions */
#define LINES_MAX   128
#define KEY_ROW     22.0
#define KEY_SAMPLE  50.0 /* the width of an entry without its title */
#define LETTER      6.4  /* the mean width of a letter */
#define IDEAL_DEPTH 1e-4 /* ideal curves are drawn down to this fraction of the lowest estimate */
#define SHIFT       0.01 /* between the points of two curves, as a fraction of the x axis */

struct ideal {
    const struct systems_curve *first;
    const char *names;                      /* of its curves */
    double seconds[SYSTEMS_POINTS_MAX + 1]; /* by replica count; 0: not known */
};

struct chart {
    struct systems *systems;
    struct figure figure;
    struct plot_panel panel;
    struct ideal ideals[SYSTEMS_CURVES_MAX];
    uint32_t ideal_count;
    const char *titles[2 * SYSTEMS_CURVES_MAX]; /* of the curves, then of the ideal curves */
    double key_from; /* the legend covers the x axis from this fraction on */
    bool has_count[SYSTEMS_POINTS_MAX + 1];
    double left; /* the ends of the axes */
    double right;
    double bottom_s;
    double top_s;
};

static void find_ideals(struct chart *chart)
{
    for (uint32_t i = 0; i < chart->systems->curve_count; i++) {
        const struct systems_curve *curve = &chart->systems->curves[i];
        struct ideal *ideal = chart->ideals;
        while (ideal->first != NULL && (strcmp(ideal->first->quorum, curve->quorum) != 0 ||
                                        strcmp(ideal->first->failures, curve->failures) != 0 ||
                                        curve->points[0].spec->fleet.each != NULL)) {
            ideal++;
        }
        for (uint32_t k = 0; k < curve->point_count; k++) {
            const struct systems_point *point = &curve->points[k];
            if (point->ideal_s > 0) {
                ideal->seconds[point->row->replicas] = point->ideal_s;
                chart->ideal_count += ideal->first == NULL ? 1 : 0;
                ideal->first = ideal->first == NULL ? curve : ideal->first;
            }
        }
        if (ideal->first != NULL) {
            ideal->names = ideal->names == NULL ? curve->name
                                                : arena_printf(&chart->systems->arena, "%s, %s",
                                                               ideal->names, curve->name);
        }
    }
}

static const char *ideal_title(const struct chart *chart, const struct ideal *ideal)
{
    struct arena *arena = &chart->systems->arena;
    bool is_ambiguous = false;
    for (const struct ideal *other = chart->ideals; other < chart->ideals + chart->ideal_count;
         other++) {
        is_ambiguous |= other != ideal && strcmp(other->first->quorum, ideal->first->quorum) == 0;
    }
    return arena_printf(arena, "ideal: instant failover, needs %s%s", ideal->first->quorum,
                        is_ambiguous ? arena_printf(arena, " (%s)", ideal->names) : "");
}

static void find_titles(struct chart *chart)
{
    struct systems *systems = chart->systems;
    struct plot_key key = {0};
    for (uint32_t i = 0; i < systems->curve_count; i++) {
        const struct systems_curve *curve = &systems->curves[i];
        const struct outcome_downtime *last = curve->points[curve->point_count - 1].row;
        chart->titles[i] = arena_printf(&systems->arena, "%s: %s with %u replica%s", curve->name,
                                        systems_downtime_text(systems, last), last->replicas,
                                        last->replicas == 1 ? "" : "s");
        plot_key_count(&key, chart->titles[i]);
    }
    for (uint32_t i = 0; i < chart->ideal_count; i++) {
        chart->titles[systems->curve_count + i] = ideal_title(chart, &chart->ideals[i]);
        plot_key_count(&key, chart->titles[systems->curve_count + i]);
    }
    const double width = KEY_SAMPLE + LETTER * key.longest;
    chart->key_from = fmax(0, 1 - width / (chart->panel.right - chart->panel.left));
}

/* The highest value that a point needs on the axis. An unbounded error bar leaves the chart. */
static double reach_of(const struct outcome_downtime *row)
{
    return downtime_is_lower_bound(row) ? 3 * row->seconds.value
                                        : fmax(row->seconds.value, row->seconds.high);
}

static void find_ranges(struct chart *chart)
{
    const struct systems *systems = chart->systems;
    double lowest_s = INFINITY;
    double ideal_s = INFINITY;
    chart->left = INFINITY;
    for (uint32_t i = 0; i < systems->curve_count; i++) {
        for (uint32_t k = 0; k < systems->curves[i].point_count; k++) {
            const struct systems_point *point = &systems->curves[i].points[k];
            chart->has_count[point->row->replicas] = true;
            chart->left = fmin(chart->left, point->row->replicas - 0.3);
            chart->right = fmax(chart->right, point->row->replicas + 0.3);
            chart->top_s = fmax(chart->top_s, 2 * reach_of(point->row));
            const double value = point->row->seconds.value;
            lowest_s = value > 0 ? fmin(lowest_s, value) : lowest_s;
            ideal_s = point->ideal_s > 0 ? fmin(ideal_s, point->ideal_s) : ideal_s;
        }
    }
    lowest_s = isfinite(lowest_s) ? lowest_s : 1;
    chart->bottom_s = 0.5 * fmax(fmin(lowest_s, ideal_s), lowest_s * IDEAL_DEPTH);
    chart->top_s = fmax(chart->top_s, 20 * chart->bottom_s);
}

/* Raises the top of the axis until the legend covers no point. */
static void make_room(struct chart *chart)
{
    const struct systems *systems = chart->systems;
    const double key = KEY_ROW * (systems->curve_count + chart->ideal_count + 0.5) /
                       (chart->panel.bottom - chart->panel.top);
    for (uint32_t i = 0; i < systems->curve_count; i++) {
        for (uint32_t k = 0; k < systems->curves[i].point_count; k++) {
            const struct outcome_downtime *row = systems->curves[i].points[k].row;
            if (row->replicas > chart->left + chart->key_from * (chart->right - chart->left)) {
                const double height = reach_of(row) / chart->bottom_s;
                chart->top_s = fmax(chart->top_s, chart->bottom_s * pow(height, 1 / (1 - key)));
            }
        }
    }
}

static bool write_data(const struct chart *chart, struct err *err)
{
    struct text csv;
    text_init(&csv);
    text_add(&csv, "curve,replicas,downtime_s_per_year,low_s,high_s,ideal_s,name\n");
    for (uint32_t i = 0; i < chart->systems->curve_count; i++) {
        const struct systems_curve *curve = &chart->systems->curves[i];
        for (uint32_t k = 0; k < curve->point_count; k++) {
            const struct outcome_downtime *row = curve->points[k].row;
            const double values[] = {row->seconds.value, row->seconds.low, row->seconds.high,
                                     curve->points[k].ideal_s};
            text_printf(&csv, "%u,%u,", i + 1, row->replicas);
            for (uint32_t v = 0; v < ARRAY_COUNT(values); v++) {
                csv_scientific(&csv, values[v]);
                text_add(&csv, ",");
            }
            csv_field(&csv, curve->name);
            text_add(&csv, "\n");
        }
    }
    const bool is_written = figure_write_csv(&chart->figure, "", &csv, err);
    text_release(&csv);
    text_init(&csv);
    text_add(&csv, "curve,replicas,downtime_s_per_year\n");
    for (uint32_t i = 0; i < chart->ideal_count; i++) {
        for (uint32_t replicas = 1; replicas <= SYSTEMS_POINTS_MAX; replicas++) {
            if (chart->ideals[i].seconds[replicas] > 0) {
                text_printf(&csv, "%u,%u,%.9e\n", i + 1, replicas,
                            chart->ideals[i].seconds[replicas]);
            }
        }
    }
    const bool is_whole = is_written && figure_write_csv(&chart->figure, "-ideal", &csv, err);
    text_release(&csv);
    return is_whole;
}

/* Fills lines with whole sentences, and breaks only a sentence that is longer than a line. */
static uint32_t wrap_assumptions(struct systems *systems, const char **lines)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < systems->assumptions.count; i++) {
        const char *rest = *(const char **)vec_at(&systems->assumptions, i);
        if (count > 0 && strlen(lines[count - 1]) + 1 + strlen(rest) <= LINE_BYTES) {
            lines[count - 1] = arena_printf(&systems->arena, "%s %s", lines[count - 1], rest);
            continue;
        }
        while (*rest != '\0' && count < LINES_MAX) {
            size_t length = strlen(rest);
            if (length > LINE_BYTES) {
                const char *blank = memrchr(rest, ' ', LINE_BYTES);
                length = blank != NULL ? (size_t)(blank - rest) : strcspn(rest, " ");
            }
            lines[count++] = arena_strndup(&systems->arena, rest, length);
            rest += length + strspn(rest + length, " ");
        }
    }
    return count;
}

static void add_axes(struct chart *chart)
{
    struct figure *figure = &chart->figure;
    const struct plot_panel *panel = &chart->panel;
    const char *labels[SYSTEMS_POINTS_MAX];
    double positions[SYSTEMS_POINTS_MAX];
    uint32_t count = 0;
    for (uint32_t replicas = 1; replicas <= SYSTEMS_POINTS_MAX; replicas++) {
        if (chart->has_count[replicas]) {
            labels[count] = arena_printf(&chart->systems->arena, "%u", replicas);
            positions[count++] = replicas;
        }
    }
    plot_panel_add(figure, panel);
    plot_tics_add(&figure->script, "x", labels, positions, count, panel->right - panel->left);
    curves_add_downtime_axis(&figure->script, chart->bottom_s, chart->top_s);
    plot_axis_label(figure, panel, "downtime per year");
    plot_label_add(figure, (panel->left + panel->right) / 2, panel->bottom + 42, 13, "center",
                   "replicas");
    text_printf(&figure->script,
                "set xrange [%.9g:%.9g]\nset clip two\nset pointintervalbox 0\n"
                "set key at graph %.3f, graph 1 top left Left reverse samplen 3 spacing 1.15 "
                "noenhanced\n",
                chart->left, chart->right, chart->key_from);
}

static void add_title(struct chart *chart, uint32_t index)
{
    text_add(&chart->figure.script, " title ");
    plot_key_title(&chart->figure.script, chart->titles[index]);
}

static void add_curve(struct chart *chart, uint32_t index)
{
    struct systems *systems = chart->systems;
    const double shift =
        (index - (systems->curve_count - 1) / 2.0) * SHIFT * (chart->right - chart->left);
    const char *data = arena_printf(
        &systems->arena, "'data/" SYSTEMS_CHART ".csv' using ($2 + %.3f):($1 == %u ? $3 : NaN)",
        shift, index + 1);
    text_printf(&chart->figure.script,
                ", \\\n%s:($4 > %.9e ? $4 : %.9e):5 with yerrorbars linestyle %u dashtype 1 "
                "linewidth 1.4 pointtype " GNUPLOT_NO_POINT " notitle"
                ", \\\n%s with linespoints linestyle %u dashtype 1 linewidth 2.4 pointsize 0.8",
                data, chart->bottom_s, chart->bottom_s, index + 1, data, index + 1);
    add_title(chart, index);
}

static void add_ideal(struct chart *chart, uint32_t index)
{
    static const char *const dashes[] = {"(7,4)", "(2,3)", "(10,3,2,3)", "(4,7)"};
    text_printf(&chart->figure.script,
                ", \\\n'data/" SYSTEMS_CHART "-ideal.csv' using 2:($1 == %u ? $3 : NaN) with "
                "linespoints linecolor rgb '#666666' linewidth 1.4 dashtype %s pointtype 6 "
                "pointsize 0.4",
                index + 1, dashes[index % ARRAY_COUNT(dashes)]);
    add_title(chart, chart->systems->curve_count + index);
}

bool systems_plot(struct systems *systems, const struct report_options *options, struct err *err)
{
    struct chart *chart = arena_alloc(&systems->arena, sizeof(*chart));
    const char *lines[LINES_MAX];
    const uint32_t line_count = wrap_assumptions(systems, lines);
    *chart = (struct chart){.systems = systems};
    find_ideals(chart);
    const uint32_t entries = systems->curve_count + chart->ideal_count;
    const uint32_t height = entries > 6 ? 60 * entries : 360;
    chart->panel = (struct plot_panel){92, 48, WIDTH - 64, 48 + height};
    find_titles(chart);
    find_ranges(chart);
    make_room(chart);
    const uint32_t text_top = chart->panel.bottom + 72;
    figure_init(&chart->figure, options->folder, SYSTEMS_CHART, options->format, WIDTH,
                text_top + LINE_HEIGHT * line_count);
    plot_label_add(&chart->figure, 12, 20, 17, "left", options->title);
    for (uint32_t i = 0; i < line_count; i++) {
        plot_label_add(&chart->figure, 12, text_top + LINE_HEIGHT * i, 13,
                       "left textcolor rgb '#444444'", lines[i]);
    }
    add_axes(chart);
    text_add(&chart->figure.script, "plot NaN notitle");
    for (uint32_t i = 0; i < systems->curve_count; i++) {
        add_curve(chart, i);
    }
    for (uint32_t i = 0; i < chart->ideal_count; i++) {
        add_ideal(chart, i);
    }
    text_add(&chart->figure.script, "\n");
    const bool is_written = write_data(chart, err) && figure_write(&chart->figure, err);
    figure_release(&chart->figure);
    return is_written;
}
