/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Terminal timelines of runs, and a campaign's progress output. */
#include "reports/text/time_chart.h"
#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/campaign/progress.h"
#include "tests/unit/harness.h"

#include <stdlib.h>
#include <string.h>

#define WINDOWS 40
#define WIDTH   58 /* 40 columns of it are the picture */

/* Ten seconds of 100 operations a second, of which none is answered in the second half. */
static void add_windows(struct run_result *result)
{
    result->sim_ns = 10 * NS_PER_S;
    for (uint32_t i = 0; i < WINDOWS; i++) {
        struct result_window *window = vec_push(&result->windows);
        const bool is_up = i < WINDOWS / 2;
        *window = (struct result_window){.t_ns = i * NS_PER_S / 4,
                                         .duration_ns = NS_PER_S / 4,
                                         .offered = 25,
                                         .attempts = is_up ? 25 : 50,
                                         .ok = is_up ? 25 : 0,
                                         .p99_ns = is_up ? 2 * NS_PER_MS : -1};
    }
}

static char *draw(const struct time_chart *charts, uint32_t count, uint32_t width)
{
    char *text = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&text, &size);
    ASSERT(out != NULL);
    time_chart_write(charts, count, width, false, out);
    fclose(out);
    return text;
}

/* The n-th line of a text, from 0, and its end. */
static const char *line_of(const char *text, uint32_t number)
{
    while (number-- > 0) {
        text = strchr(text, '\n') + 1;
    }
    return text;
}

TEST(course, what_is_not_answered_is_missing_from_goodput)
{
    struct run_result result;
    result_init(&result);
    add_windows(&result);
    const struct time_chart chart = {"as it is", &result};
    char *text = draw(&chart, 1, WIDTH);
    const char *top = line_of(text, 1);
    CHECK(strncmp(top, "goodput     100/s ", 18) == 0);
    CHECK(strncmp(top + 18, "####################                    \n", 41) == 0);
    CHECK(strncmp(line_of(text, 3) + 18, "####################                    \n", 41) == 0);
    /* sends double: half height, then all of it */
    CHECK(strncmp(line_of(text, 4) + 18, "                    ####################\n", 41) == 0);
    CHECK(strncmp(line_of(text, 6) + 18, "########################################\n", 41) == 0);
    free(text);
    result_release(&result);
}

TEST(course, two_pictures_have_the_same_scales)
{
    struct run_result results[2];
    for (uint32_t i = 0; i < 2; i++) {
        result_init(&results[i]);
        add_windows(&results[i]);
    }
    for (uint32_t i = 0; i < WINDOWS; i++) {
        struct result_window *window = vec_at(&results[1].windows, i);
        window->ok *= 3;
        window->offered *= 3;
    }
    const struct time_chart charts[] = {{"one", &results[0]}, {"three", &results[1]}};
    char *text = draw(charts, 2, 100);
    CHECK(strncmp(line_of(text, 1), "goodput     300/s ", 18) == 0);
    CHECK(line_of(text, 1)[18] == ' ');
    CHECK(line_of(text, 1)[18 + 40 + 2] == '#');
    CHECK(line_of(text, 3)[18] == '#');
    free(text);
    for (uint32_t i = 0; i < 2; i++) {
        result_release(&results[i]);
    }
}

TEST(course, a_run_without_time_and_a_narrow_terminal_are_drawn_too)
{
    struct run_result result;
    result_init(&result);
    const struct time_chart chart = {"half a character: \xe2\x82", &result};
    char *text = draw(&chart, 1, 0);
    CHECK(strstr(text, "goodput") != NULL);
    CHECK(strstr(text, "\xe2") == NULL);
    free(text);
    result_release(&result);
}

TEST(progress, the_rest_takes_as_long_as_what_was_done)
{
    struct progress progress = {
        .total = 1000, .skipped = 400, .done = 0, .started_ns = 0, .deadline_ns = INT64_MAX};
    CHECK(progress_left_s(&progress, NS_PER_S) < 0);
    progress.done = 200;
    CHECK(progress_left_s(&progress, 10 * NS_PER_S) == 20);
    progress.deadline_ns = 15 * NS_PER_S;
    CHECK(progress_left_s(&progress, 10 * NS_PER_S) == 5);
    progress.done = 700; /* more than were planned */
    CHECK(progress_left_s(&progress, 10 * NS_PER_S) == 0);
}

TEST(progress, failures_are_counted_by_what_failed)
{
    struct progress progress = {0};
    static const char *const reasons[] = {"bank", "bank", "crash:SIGSEGV", "a", "b", "b", "bank"};
    for (uint32_t i = 0; i < ARRAY_COUNT(reasons); i++) {
        progress_fail(&progress, reasons[i]);
    }
    CHECK_EQUAL(progress.failing, 7);
    CHECK_EQUAL(progress.reasons[0].runs, 3);
    CHECK_EQUAL(progress.reasons[1].runs, 1);
    CHECK(strcmp(progress.reasons[2].name, "a") == 0);
    CHECK_EQUAL(progress.reasons[2].runs, 1);
}
