/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Terminal timelines. Each character column covers one time slice. It summarises the windows that
 * begin in that slice or, if windows are longer than a slice, the window that covers it. */
#include "reports/text/time_chart.h"

#include "sim/base/base.h"
#include "sim/base/text.h"
#include "sim/base/units.h"
#include "analysis/run/window_sum.h"

#define ROWS      3
#define LEVELS    8 /* levels per character */
#define WIDTH_MIN 20
#define WIDTH_MAX 400
#define LABEL     9
#define SCALE     8
#define GAP       2

enum measure { GOODPUT, ATTEMPTS, IN_FLIGHT, LATENCY, MEASURES };

static const char *const names[MEASURES] = {[GOODPUT] = "goodput",
                                            [ATTEMPTS] = "attempts",
                                            [IN_FLIGHT] = "in flight",
                                            [LATENCY] = "latency"};
static const char *const blocks[LEVELS + 1] = {" ", "▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
static const char *const letters[LEVELS + 1] = {" ", ".", ".", ":", ":", "+", "+", "#", "#"};

struct canvas {
    uint32_t width; /* of each chart */
    const char *const *levels;
    FILE *out;
    double values[TIME_CHARTS_MAX][MEASURES][WIDTH_MAX]; /* below 0: no value */
    double maximum[MEASURES];
};

/* The totals of one column. */
struct sums {
    struct window_sum total;
    double in_flight;
    double latency_ms; /* p99 of its worst window; below 0: no request succeeded */
};

static void add_window(struct sums *sums, const struct result_window *window)
{
    const double latency_ms = (double)window->p99_ns / 1e6;
    window_sum_add(&sums->total, window);
    sums->in_flight = window->in_flight > sums->in_flight ? window->in_flight : sums->in_flight;
    sums->latency_ms = latency_ms > sums->latency_ms ? latency_ms : sums->latency_ms;
}

static void keep(struct canvas *canvas, double *values, uint32_t column, const struct sums *sums)
{
    const double seconds = (double)sums->total.duration_ns / 1e9;
    const double rates[MEASURES] = {[GOODPUT] = (double)sums->total.ok / seconds,
                                    [ATTEMPTS] = (double)sums->total.attempts / seconds,
                                    [IN_FLIGHT] = sums->in_flight,
                                    [LATENCY] = sums->latency_ms};
    for (enum measure measure = 0; measure < MEASURES; measure++) {
        values[measure * WIDTH_MAX + column] = rates[measure];
        canvas->maximum[measure] =
            rates[measure] > canvas->maximum[measure] ? rates[measure] : canvas->maximum[measure];
    }
    /* The scale includes the offered load, so the space above goodput shows failed requests. */
    const double offered = (double)sums->total.offered / seconds;
    canvas->maximum[GOODPUT] =
        offered > canvas->maximum[GOODPUT] ? offered : canvas->maximum[GOODPUT];
}

static void measure_chart(struct canvas *canvas, const struct run_result *result, double *values)
{
    const struct vec *windows = &result->windows;
    uint32_t next = 0;
    for (uint32_t column = 0; column < canvas->width; column++) {
        const double end_ns = (double)result->sim_ns * (column + 1) / canvas->width;
        struct sums sums = {.latency_ms = -1};
        while (next < windows->count &&
               (double)((const struct result_window *)vec_at(windows, next))->t_ns < end_ns) {
            add_window(&sums, vec_at(windows, next++));
        }
        if (sums.total.duration_ns <= 0 && next > 0) {
            add_window(&sums, vec_at(windows, next - 1));
        }
        if (sums.total.duration_ns > 0) {
            keep(canvas, values, column, &sums);
        }
    }
}

/* ------------------------------------------------------------------------------- printing */

/* At most SCALE characters. */
static const char *scale_of(enum measure measure, double maximum, char *text, size_t size)
{
    const char *unit = measure == LATENCY ? "ms" : measure == IN_FLIGHT ? "" : "/s";
    if (measure == LATENCY && maximum >= 1000) {
        maximum /= 1000;
        unit = "s";
    }
    const bool is_large = maximum >= 100000;
    snprintf(text, size, maximum < 10 && maximum > 0 ? "%.1f%s%s" : "%.0f%s%s",
             is_large ? maximum / 1000 : maximum, is_large ? "k" : "", unit);
    return text;
}

static void print_row(const struct canvas *canvas, uint32_t count, enum measure measure,
                      uint32_t row)
{
    char scale[32] = "";
    const double maximum = canvas->maximum[measure];
    if (row == ROWS - 1) {
        scale_of(measure, maximum, scale, sizeof(scale));
    } else if (row == 0) {
        snprintf(scale, sizeof(scale), "0");
    }
    fprintf(canvas->out, "%-*s%*s ", LABEL, row == ROWS - 1 ? names[measure] : "", SCALE, scale);
    for (uint32_t chart = 0; chart < count; chart++) {
        for (uint32_t column = 0; column < canvas->width; column++) {
            const double value = canvas->values[chart][measure][column];
            const double height = maximum > 0 && value > 0 ? value / maximum * ROWS * LEVELS : 0;
            double level = height - (double)row * LEVELS;
            level = level < 0 ? 0 : level > LEVELS ? LEVELS : level;
            /* A small nonzero value stays visible. */
            const bool is_trace = row == 0 && value > 0 && level < 1;
            fputs(canvas->levels[is_trace ? 1 : (uint32_t)(level + 0.5)], canvas->out);
        }
        fprintf(canvas->out, "%*s", chart + 1 < count ? GAP : 0, "");
    }
    fputs("\n", canvas->out);
}

static void print_faults(const struct canvas *canvas, const struct time_chart *charts,
                         uint32_t count)
{
    fprintf(canvas->out, "%-*s", LABEL + SCALE + 1, "faults");
    for (uint32_t chart = 0; chart < count; chart++) {
        const struct run_result *result = charts[chart].result;
        for (uint32_t column = 0; column < canvas->width; column++) {
            const double step_ns = (double)result->sim_ns / canvas->width;
            bool has_fault = false;
            for (uint32_t i = 0; i < result->faults.count; i++) {
                const struct result_fault *fault = vec_at(&result->faults, i);
                has_fault = has_fault || ((double)fault->start_ns < step_ns * (column + 1) &&
                                          (double)fault->end_ns >= step_ns * column);
            }
            fputs(has_fault ? "x" : "-", canvas->out);
        }
        fprintf(canvas->out, "%*s", chart + 1 < count ? GAP : 0, "");
    }
    fputs("\n", canvas->out);
}

/* Truncates or pads the text to the width of a chart. */
static void print_text(const struct canvas *canvas, const char *text, bool is_last)
{
    uint32_t column = 0;
    for (; *text != '\0' && column < canvas->width; column++) {
        const size_t length = text_character(text);
        fprintf(canvas->out, "%.*s", length > 0 ? (int)length : 1, length > 0 ? text : "?");
        text += length > 0 ? length : 1;
    }
    fprintf(canvas->out, "%*s", is_last ? 0 : (int)(canvas->width - column + GAP), "");
}

/* One text for each chart. */
static void print_texts(const struct canvas *canvas, uint32_t count,
                        char texts[TIME_CHARTS_MAX][WIDTH_MAX], const char *label)
{
    fprintf(canvas->out, "%-*s", LABEL + SCALE + 1, label);
    for (uint32_t chart = 0; chart < count; chart++) {
        print_text(canvas, texts[chart], chart + 1 == count);
    }
    fputs("\n", canvas->out);
}

static void print_summary(const struct canvas *canvas, const struct time_chart *charts,
                          uint32_t count)
{
    char successes[TIME_CHARTS_MAX][WIDTH_MAX];
    char attempts[TIME_CHARTS_MAX][WIDTH_MAX];
    char recoveries[TIME_CHARTS_MAX][WIDTH_MAX];
    char verdicts[TIME_CHARTS_MAX][WIDTH_MAX];
    for (uint32_t chart = 0; chart < count; chart++) {
        const struct run_result *result = charts[chart].result;
        const double offered = result->offered > 0 ? (double)result->offered : 1;
        snprintf(recoveries[chart], WIDTH_MAX, "%s",
                 result->recovery_ns == RESULT_RECOVERY_NEVER ? "no recovery" : "-");
        if (result->recovery_ns >= 0) {
            units_format_duration(result->recovery_ns / NS_PER_MS * NS_PER_MS, recoveries[chart],
                                  WIDTH_MAX);
        }
        snprintf(successes[chart], WIDTH_MAX, "%.2f%%", 100 * (double)result->ok / offered);
        snprintf(attempts[chart], WIDTH_MAX, "%.2f per request",
                 (double)result->attempts / offered);
        snprintf(verdicts[chart], WIDTH_MAX, "%s%s%s", verdict_name(result->verdict),
                 result->reason[0] == '\0' ? "" : ": ", result->reason);
    }
    print_texts(canvas, count, successes, "success rate");
    print_texts(canvas, count, attempts, "attempts");
    print_texts(canvas, count, recoveries, "recovery time");
    print_texts(canvas, count, verdicts, "checks");
}

void time_chart_write(const struct time_chart *charts, uint32_t count, uint32_t width,
                      bool has_blocks, FILE *out)
{
    ASSERT(count >= 1);
    ASSERT(count <= TIME_CHARTS_MAX);
    static struct canvas canvas;
    const uint32_t margins = LABEL + SCALE + 1 + GAP * (count - 1);
    const uint32_t room = width > margins ? (width - margins) / count : 0;
    canvas = (struct canvas){.width = room < WIDTH_MIN       ? WIDTH_MIN
                                      : room > WIDTH_MAX - 1 ? WIDTH_MAX - 1
                                                             : room,
                             .levels = has_blocks ? blocks : letters,
                             .out = out};
    char titles[TIME_CHARTS_MAX][WIDTH_MAX];
    char ends[TIME_CHARTS_MAX][WIDTH_MAX];
    for (uint32_t chart = 0; chart < count; chart++) {
        char time[32];
        measure_chart(&canvas, charts[chart].result, canvas.values[chart][0]);
        snprintf(titles[chart], WIDTH_MAX, "%s", charts[chart].title);
        units_format_instant(charts[chart].result->sim_ns / NS_PER_MS * NS_PER_MS, time,
                             sizeof(time));
        snprintf(ends[chart], WIDTH_MAX, "0s%*s", (int)canvas.width - 2, time);
    }
    print_texts(&canvas, count, titles, "");
    for (enum measure measure = 0; measure < MEASURES; measure++) {
        for (uint32_t row = ROWS; row > 0; row--) {
            print_row(&canvas, count, measure, row - 1);
        }
    }
    print_faults(&canvas, charts, count);
    print_texts(&canvas, count, ends, "time");
    print_summary(&canvas, charts, count);
}
