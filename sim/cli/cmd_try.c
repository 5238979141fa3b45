/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall try: plots one seed in the terminal. With --set, it is shown next to the unchanged
 * scenario, or next to the same setting with another value. */
#include "sim/cli/cli.h"

#include "reports/text/time_chart.h"
#include "reports/text/text.h"
#include "sim/base/diagnostics.h"
#include "sim/base/units.h"
#include "sim/worker/run/seed_run.h"

#include <argp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#define WIDTH_USUAL 100
#define WIDTH_ASKED 10000

static const char doc[] =
    "Runs one seed and plots goodput, attempts, pending operations and latency over time. With "
    "--set, the original scenario is on the left and the changed one on the right. If a key is set "
    "twice, its first value is on the left.\v"
    "Examples:\n"
    "  squall try mine.yaml --set load.web.rate=300/s --seed 7\n"
    "  squall try mine.yaml --set client.timeout=1s --set client.timeout=5s\n\n"
    "No results are stored. Exit status: 0 if it ran, even if checks fail; 2 on a usage or "
    "scenario error.";

static const struct argp_option options[] = {
    {"seed", 's', "SEED", 0, "the seed (default 1)", 0},
    {"cell", 'c', "LABEL", 0,
     "the configuration of a sweep, by its cell label (default: the first)", 0},
    {0},
};

struct settings {
    const char *sets[SETS_MAX];
    uint32_t count;
};

struct arguments {
    const char *scenario;
    const char *label;
    uint64_t seed;
    bool is_chosen;
};

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    struct err err = {0};
    switch (key) {
    case 's':
        if (!units_u64(argument, &arguments->seed, &err)) {
            usage_error(state, err_kind_or(&err, MISTAKE_INVALID_SEEDS), "--seed: %s", err.text);
        }
        return 0;
    case 'c':
        arguments->label = argument;
        return 0;
    case ARGP_KEY_ARG:
        if (state->arg_num > 0) {
            usage_error(state, MISTAKE_TOO_MANY_ARGUMENTS,
                        "only one scenario can be tried at a time");
        }
        arguments->scenario = argument;
        return 0;
    case ARGP_KEY_NO_ARGS:
        usage_error(state, MISTAKE_MISSING_ARGUMENT, "no scenario given");
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

static bool is_same_key(const char *left, const char *right)
{
    const size_t length = strcspn(left, "=");
    return length == strcspn(right, "=") && strncmp(left, right, length) == 0;
}

/* Splits the settings. The left side gets each key's first value, and the right side its last. If
 * no key is set twice, the left side gets no settings. Returns the number of charts. */
static uint32_t part_settings(struct settings *sides)
{
    const struct shared_options *all = &shared_options;
    bool has_pair = false;
    for (uint32_t i = 0; i < all->set_count; i++) {
        bool is_first = true;
        bool is_last = true;
        for (uint32_t j = 0; j < all->set_count; j++) {
            const bool is_same = i != j && is_same_key(all->sets[i], all->sets[j]);
            is_first = is_first && !(is_same && j < i);
            is_last = is_last && !(is_same && j > i);
        }
        has_pair = has_pair || !is_first;
        if (is_first) {
            sides[0].sets[sides[0].count++] = all->sets[i];
        }
        if (is_last) {
            sides[1].sets[sides[1].count++] = all->sets[i];
        }
    }
    sides[0].count = has_pair ? sides[0].count : 0;
    return all->set_count > 0 ? 2 : 1;
}

static const char *title_of(struct arena *arena, const struct settings *side)
{
    const char *title = side->count == 0 ? "unchanged" : "";
    for (uint32_t i = 0; i < side->count; i++) {
        const char *set = side->sets[i];
        const size_t key = strcspn(set, "=");
        size_t last = key; /* the end of a path identifies it */
        while (last > 0 && set[last - 1] != '.') {
            last--;
        }
        title = arena_printf(arena, "%s%s%s", title, i > 0 ? ", " : "", set + last);
    }
    return title;
}

/* Runs one side; the result has all its windows. */
static int run_side(struct arguments *arguments, const struct settings *side,
                    struct run_result *result)
{
    const struct plan_options plan_options = {.sets = (const char *const *)side->sets,
                                              .set_count = side->count};
    struct opened opened;
    uint32_t cell = 0;
    int status = open_plan(&opened, arguments->scenario, &plan_options);
    if (status != EXIT_HELD) {
        return status;
    }
    if (!arguments->is_chosen || arguments->label != NULL) {
        status = choose_cell(&opened.plan, arguments->scenario, arguments->label, &cell);
        arguments->is_chosen = true; /* print the choice only once */
    }
    if (status == EXIT_HELD) {
        struct runner runner;
        runner_init_watched(&runner, (const char *const *)side->sets, side->count, RUNNER_CLOCK_ON);
        judge_keep_windows(runner.judge, JUDGE_WINDOWS_ALL);
        struct seed_request request =
            runner_request(&runner, &opened.plan.cells[cell], arguments->seed);
        request.recording = &runner_empty_recording;
        seed_run(&request, (struct seed_options){.extent = SEED_WITHOUT_CONTROLS}, result);
        runner_release(&runner);
    }
    if (status == EXIT_HELD && result->windows.count == 0) {
        diagnostics_error(
            MISTAKE_UNSUPPORTED_SCENARIO,
            "this scenario runs no code, so there is nothing to plot; use `squall run`");
        status = EXIT_USAGE;
    }
    close_plan(&opened);
    return status;
}

static uint32_t terminal_width(void)
{
    struct winsize size = {0};
    const char *columns = getenv("COLUMNS");
    const unsigned long asked = columns == NULL ? 0 : strtoul(columns, NULL, 10);
    if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0) {
        return size.ws_col;
    }
    return asked > 0 && asked <= WIDTH_ASKED ? (uint32_t)asked : WIDTH_USUAL;
}

int cmd_try(int argc, char **argv)
{
    static const struct argp argp = {options, parse, "SCENARIO", doc, scenario_options, NULL, NULL};
    struct arguments arguments = {.seed = 1};
    argp_parse(&argp, argc, argv, 0, NULL, &arguments);
    struct settings sides[TIME_CHARTS_MAX] = {0};
    struct run_result results[TIME_CHARTS_MAX];
    struct time_chart charts[TIME_CHARTS_MAX];
    struct arena arena;
    arena_init(&arena);
    const uint32_t count = part_settings(sides);
    int status = EXIT_HELD;
    for (uint32_t i = 0; i < count; i++) {
        result_init(&results[i]);
        status = status == EXIT_HELD ? run_side(&arguments, &sides[i], &results[i]) : status;
        charts[i] = (struct time_chart){title_of(&arena, &sides[i]), &results[i]};
    }
    if (status == EXIT_HELD) {
        time_chart_write(charts, count, terminal_width(), text_has_symbols(), stdout);
    }
    for (uint32_t i = 0; i < count; i++) {
        result_release(&results[i]);
    }
    arena_release(&arena);
    return status;
}
