/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Terminal timelines. Each character column covers one time slice. It summarises the windows that
 * begin in that slice or, if windows are longer than a slice, the window that covers it. */
#include "reports/text/time_chart.h"

#include "sim/base/base.h"
#include "sim/base/text.h"
#include "sim/base/units.h"
#include "analysis/window_sum.h"

#include <string.h>

#define ROWS        3
#define LEVELS      8 /* of a character */
#define WIDTH_LEAST 20
#define WIDTH_MOST  400
#define LABEL       9
#define SCALE       8
#define GAP         2

enum measure { GOODPUT, SENDS, WAITING, LATENCY, MEASURES };

static const char *const names[MEASURES] = {
    [GOODPUT] = "goodput", [SENDS] = "attempts", [WAITING] = "in flight", [LATENCY] = "latency"};
static const char *const blocks[LEVELS + 1] = {" ", "▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
static const char *const letters[LEVELS + 1] = {" ", ".", ".", ":", ":", "+", "+", "#", "#"};

struct picture {
    uint32_t width; /* of each course */
    const char *const *levels;
    FILE *out;
    double values[COURSES_MAX][MEASURES][WIDTH_MOST]; /* below 0: there is none */
    double most[MEASURES];
};

/* What a column adds up. */
struct sums {
    struct window_sum total;
    double waiting;
    double latency_ms; /* p99 of its worst window; below 0: no request succeeded */
};

static void add_window(struct sums *sums, const struct result_window *window)
{
    const double latency_ms = (double)window->p99_ns / 1e6;
    window_sum_add(&sums->total, window);
    sums->waiting = window->in_flight > sums->waiting ? window->in_flight : sums->waiting;
    sums->latency_ms = latency_ms > sums->latency_ms ? latency_ms : sums->latency_ms;
}

static void keep(struct picture *picture, double *values, uint32_t column, const struct sums *sums)
{
    const double seconds = (double)sums->total.duration_ns / 1e9;
    const double rates[MEASURES] = {[GOODPUT] = (double)sums->total.ok / seconds,
                                    [SENDS] = (double)sums->total.attempts / seconds,
                                    [WAITING] = sums->waiting,
                                    [LATENCY] = sums->latency_ms};
    for (enum measure measure = 0; measure < MEASURES; measure++) {
        values[measure * WIDTH_MOST + column] = rates[measure];
        picture->most[measure] =
            rates[measure] > picture->most[measure] ? rates[measure] : picture->most[measure];
    }
    /* What is asked and not answered well is the space above goodput. */
    const double offered = (double)sums->total.offered / seconds;
    picture->most[GOODPUT] = offered > picture->most[GOODPUT] ? offered : picture->most[GOODPUT];
}

static void measure_course(struct picture *picture, const struct run_result *result, double *values)
{
    const struct vec *windows = &result->windows;
    uint32_t next = 0;
    for (uint32_t column = 0; column < picture->width; column++) {
        const double end_ns = (double)result->sim_ns * (column + 1) / picture->width;
        struct sums sums = {.latency_ms = -1};
        while (next < windows->count &&
               (double)((const struct result_window *)vec_at(windows, next))->t_ns < end_ns) {
            add_window(&sums, vec_at(windows, next++));
        }
        if (sums.total.duration_ns <= 0 && next > 0) {
            add_window(&sums, vec_at(windows, next - 1));
        }
        if (sums.total.duration_ns > 0) {
            keep(picture, values, column, &sums);
        }
    }
}

/* ------------------------------------------------------------------------------- printing */

/* At most SCALE characters. */
static const char *scale_of(enum measure measure, double most, char *text, size_t size)
{
    const char *unit = measure == LATENCY ? "ms" : measure == WAITING ? "" : "/s";
    if (measure == LATENCY && most >= 1000) {
        most /= 1000;
        unit = "s";
    }
    const bool is_large = most >= 100000;
    snprintf(text, size, most < 10 && most > 0 ? "%.1f%s%s" : "%.0f%s%s",
             is_large ? most / 1000 : most, is_large ? "k" : "", unit);
    return text;
}

static void print_row(const struct picture *picture, uint32_t count, enum measure measure,
                      uint32_t row)
{
    char scale[32] = "";
    const double most = picture->most[measure];
    if (row == ROWS - 1) {
        scale_of(measure, most, scale, sizeof(scale));
    } else if (row == 0) {
        snprintf(scale, sizeof(scale), "0");
    }
    fprintf(picture->out, "%-*s%*s ", LABEL, row == ROWS - 1 ? names[measure] : "", SCALE, scale);
    for (uint32_t course = 0; course < count; course++) {
        for (uint32_t column = 0; column < picture->width; column++) {
            const double value = picture->values[course][measure][column];
            const double height = most > 0 && value > 0 ? value / most * ROWS * LEVELS : 0;
            double level = height - (double)row * LEVELS;
            level = level < 0 ? 0 : level > LEVELS ? LEVELS : level;
            /* Little is not nothing. */
            const bool is_trace = row == 0 && value > 0 && level < 1;
            fputs(picture->levels[is_trace ? 1 : (uint32_t)(level + 0.5)], picture->out);
        }
        fprintf(picture->out, "%*s", course + 1 < count ? GAP : 0, "");
    }
    fputs("\n", picture->out);
}

static void print_faults(const struct picture *picture, const struct course *courses,
                         uint32_t count)
{
    fprintf(picture->out, "%-*s", LABEL + SCALE + 1, "faults");
    for (uint32_t course = 0; course < count; course++) {
        const struct run_result *result = courses[course].result;
        for (uint32_t column = 0; column < picture->width; column++) {
            const double step_ns = (double)result->sim_ns / picture->width;
            bool is_struck = false;
            for (uint32_t i = 0; i < result->faults.count; i++) {
                const struct result_fault *fault = vec_at(&result->faults, i);
                is_struck = is_struck || ((double)fault->start_ns < step_ns * (column + 1) &&
                                          (double)fault->end_ns >= step_ns * column);
            }
            fputs(is_struck ? "x" : "-", picture->out);
        }
        fprintf(picture->out, "%*s", course + 1 < count ? GAP : 0, "");
    }
    fputs("\n", picture->out);
}

/* Cut to the width, or filled up to it. */
static void print_text(const struct picture *picture, const char *text, bool is_last)
{
    uint32_t column = 0;
    for (; *text != '\0' && column < picture->width; column++) {
        const size_t length = text_character(text);
        fprintf(picture->out, "%.*s", length > 0 ? (int)length : 1, length > 0 ? text : "?");
        text += length > 0 ? length : 1;
    }
    fprintf(picture->out, "%*s", is_last ? 0 : (int)(picture->width - column + GAP), "");
}

/* One text for each course. */
static void print_texts(const struct picture *picture, uint32_t count,
                        char texts[COURSES_MAX][WIDTH_MOST], const char *label)
{
    fprintf(picture->out, "%-*s", LABEL + SCALE + 1, label);
    for (uint32_t course = 0; course < count; course++) {
        print_text(picture, texts[course], course + 1 == count);
    }
    fputs("\n", picture->out);
}

static void print_summary(const struct picture *picture, const struct course *courses,
                          uint32_t count)
{
    char successes[COURSES_MAX][WIDTH_MOST];
    char attempts[COURSES_MAX][WIDTH_MOST];
    char recoveries[COURSES_MAX][WIDTH_MOST];
    char verdicts[COURSES_MAX][WIDTH_MOST];
    for (uint32_t course = 0; course < count; course++) {
        const struct run_result *result = courses[course].result;
        const double offered = result->offered > 0 ? (double)result->offered : 1;
        snprintf(recoveries[course], WIDTH_MOST, "%s",
                 result->recovery_ns == RESULT_RECOVERY_NEVER ? "no recovery" : "-");
        if (result->recovery_ns >= 0) {
            units_format_duration(result->recovery_ns / NS_PER_MS * NS_PER_MS, recoveries[course],
                                  WIDTH_MOST);
        }
        snprintf(successes[course], WIDTH_MOST, "%.2f%%", 100 * (double)result->ok / offered);
        snprintf(attempts[course], WIDTH_MOST, "%.2f per request",
                 (double)result->attempts / offered);
        snprintf(verdicts[course], WIDTH_MOST, "%s%s%s", verdict_name(result->verdict),
                 result->reason[0] == '\0' ? "" : ": ", result->reason);
    }
    print_texts(picture, count, successes, "success rate");
    print_texts(picture, count, attempts, "attempts");
    print_texts(picture, count, recoveries, "recovery time");
    print_texts(picture, count, verdicts, "checks");
}

void course_write(const struct course *courses, uint32_t count, uint32_t width, bool has_blocks,
                  FILE *out)
{
    ASSERT(count >= 1);
    ASSERT(count <= COURSES_MAX);
    static struct picture picture;
    const uint32_t beside = LABEL + SCALE + 1 + GAP * (count - 1);
    const uint32_t room = width > beside ? (width - beside) / count : 0;
    picture = (struct picture){.width = room < WIDTH_LEAST      ? WIDTH_LEAST
                                        : room > WIDTH_MOST - 1 ? WIDTH_MOST - 1
                                                                : room,
                               .levels = has_blocks ? blocks : letters,
                               .out = out};
    char titles[COURSES_MAX][WIDTH_MOST];
    char ends[COURSES_MAX][WIDTH_MOST];
    for (uint32_t course = 0; course < count; course++) {
        char time[32];
        measure_course(&picture, courses[course].result, picture.values[course][0]);
        snprintf(titles[course], WIDTH_MOST, "%s", courses[course].title);
        units_format_instant(courses[course].result->sim_ns / NS_PER_MS * NS_PER_MS, time,
                             sizeof(time));
        snprintf(ends[course], WIDTH_MOST, "0s%*s", (int)picture.width - 2, time);
    }
    print_texts(&picture, count, titles, "");
    for (enum measure measure = 0; measure < MEASURES; measure++) {
        for (uint32_t row = ROWS; row > 0; row--) {
            print_row(&picture, count, measure, row - 1);
        }
    }
    print_faults(&picture, courses, count);
    print_texts(&picture, count, ends, "time");
    print_summary(&picture, courses, count);
}
