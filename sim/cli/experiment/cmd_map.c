/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall map: which triggers stick at which load? One cell for each (load, size of the trigger),
 * all seeds in each, the verdict of the four arms for each run; then the share that sticks, the
 * size at which half of the runs do, the class of each load, and the loads at which the class
 * changes, beside what theory says of the same scenario. */
#include "sim/cli/experiment/experiment.h"

#include "sim/base/base.h"
#include "sim/campaign/edge.h"

#include <string.h>

#define LOADS    20
#define TRIGGERS 20
#define COLUMNS  80 /* more sizes than this are not shown as characters */

static const char doc[] =
    "Charts the percentage of runs that do not recover from an overload, by load and trigger "
    "size.\v"
    "SCENARIO needs a 'metastability' block. Each point is a configuration that runs with all "
    "seeds. Runs with the same load and seed share one control run. The axes are scenario keys. "
    "They default to the rate of the first steady load and the duration of the first trigger.\n\n"
    "If the theory covers the scenario, it supplies the default ranges. Loads go from below the "
    "hidden capacity (the load below which the system always recovers) to the capacity. Triggers "
    "go up to 3 times the longest predicted tipping duration. COUNT defaults to 20.\n\n"
    "--points edge skips most points. If two triggers give the same result for a load and seed, "
    "the triggers between them are assumed to give that result too.\n\n"
    "Examples:\n"
    "  squall map mm30-retries --load 130/s..300/s/12 --trigger 0.2s..4s/12\n"
    "  squall map dd1-retries --points edge\n"
    "  squall map hotos-retries --set client.retry.maxAttempts=2 --set time.limit=60s\n"
    "  squall map mine.yaml --load load.web.rate=10/s..90/s/9 \\\n"
    "                       --trigger faults.slow.factor=2..20/10\n\n"
    "The results and the report are written to out/NAME-map. `squall report out/NAME-map` "
    "regenerates the report.\n\n"
    "Exit status: 0 done, 2 usage or scenario error, 3 some points are unknown, 4 "
    "nondeterminism, 5 internal error, 130 interrupted.";

enum { KEY_POINTS = EXPERIMENT_KEY_OWN };

static const struct argp_option options[] = {
    EXPERIMENT_LOAD("loads, such as 150/s..290/s/20"),
    EXPERIMENT_TRIGGER("[PATH=]FROM..TO[/COUNT]", "trigger sizes, such as 0.5s..5s/20"),
    {"points", KEY_POINTS, "all|edge", 0,
     "edge: run only the points needed to find where recovery starts to fail, which is about 3 "
     "times faster (default all)",
     0},
    EXPERIMENT_ARMS,
    {0},
};

struct arguments {
    struct experiment_options options;
    bool is_edge;
};

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    if (key != KEY_POINTS) {
        return experiment_parse(key, argument, state);
    }
    arguments->is_edge = strcmp(argument, "edge") == 0;
    if (!arguments->is_edge && strcmp(argument, "all") != 0) {
        usage_error(state, MISTAKE_UNKNOWN_VALUE, "--points takes 'all' or 'edge', not '%s'",
                    argument);
    }
    return 0;
}

/* One load. */
struct row {
    enum region region;
    struct tipping tipping;
    double predicted;    /* size; infinite: none sticks; NaN: theory says nothing */
    double with_service; /* the same with one service taken off the time-out */
};

struct map_view {
    struct experiment *experiment;
    const struct experiment_axis *loads;
    const struct experiment_axis *sizes;
    struct tally *tallies; /* of all cells */
    struct row *rows;
    enum region *regions; /* of all rows */
    uint64_t alike;       /* runs that were not made, as those on either side came out alike */
};

/* -------------------------------------------------------------------------------------- theory */

/* Of a trigger whose size is no duration: between the last size that theory sees come back and the
 * first that it does not; -infinite: already the first does not. */
static double predict_by_cells(const struct map_view *map, uint32_t load)
{
    double before = __builtin_nan("");
    for (uint32_t i = 0; i < map->sizes->count; i++) {
        struct predict_request request;
        uint32_t cell = load * map->sizes->count + i;
        if (!experiment_request(map->experiment, cell, &request)) {
            return __builtin_nan("");
        }
        struct fluid_run run = fluid_through(&request.system, request.load_per_s, request.trigger,
                                             request.budget_burst);
        if (run.end != FLUID_RECOVERED) {
            return i == 0 ? -__builtin_inf() : (before + map->sizes->numbers[i]) / 2;
        }
        before = map->sizes->numbers[i];
    }
    return __builtin_inf();
}

static void predict(const struct map_view *map, uint32_t load, struct row *row)
{
    static const char duration[] = ".duration";
    const char *path = map->sizes->path;
    size_t length = strlen(path);
    row->predicted = __builtin_nan("");
    row->with_service = __builtin_nan("");
    bool is_duration =
        length > strlen(duration) && strcmp(path + length - strlen(duration), duration) == 0;
    if (!map->experiment->has_theory) {
        return;
    }
    if (is_duration) {
        row->predicted = experiment_tipping_duration(map->experiment, load * map->sizes->count,
                                                     &row->with_service);
    } else {
        row->predicted = predict_by_cells(map, load);
    }
}

/* --------------------------------------------------------------------------------------- rows */

static const struct tally *row_of(const struct map_view *map, uint32_t load)
{
    return &map->tallies[load * map->sizes->count];
}

static bool has_doubt(const struct map_view *map, uint32_t load)
{
    const bool *row = &map->experiment->doubts.is_doubted[(size_t)load * map->sizes->count];
    return memchr(row, true, map->sizes->count) != NULL;
}

static void judge_rows(struct map_view *map)
{
    for (uint32_t i = 0; i < map->loads->count; i++) {
        struct row *row = &map->rows[i];
        row->region = region_of(row_of(map, i), map->sizes->count);
        if (row->region == REGION_UNSTABLE /* it tips by itself */ || has_doubt(map, i)) {
            row->tipping = tipping_of(NULL, NULL, 0);
        } else {
            row->tipping = tipping_of(map->sizes->numbers, row_of(map, i), map->sizes->count);
        }
        predict(map, i, row);
        map->regions[i] = row->region;
    }
}

static const char *method_name(enum tipping_method method)
{
    static const char *const names[] = {"none", "all", "fit", "between"};
    return names[method];
}

static void add_points(const struct map_view *map)
{
    struct experiment *experiment = map->experiment;
    const struct interval none = {__builtin_nan(""), __builtin_nan("")};
    for (uint32_t i = 0; i < map->loads->count; i++) {
        const struct row *row = &map->rows[i];
        double load = map->loads->numbers[i];
        experiment_point(experiment, "tipping", load, row->tipping.half, row->tipping.interval,
                         method_name(row->tipping.method));
        experiment_point(experiment, "region", load, row->region, none, region_name(row->region));
        if (row->predicted == row->predicted) {
            experiment_point(experiment, "predicted-tipping", load, row->predicted, none, "");
            experiment_point(experiment, "predicted-tipping-service", load, row->with_service, none,
                             "");
        }
    }
}

/* ------------------------------------------------------------------------------------- printing */

/* '.' nothing sticks, 1 .. 9 tenths, '#' everything, 'u' unstable, '?' not told. */
static char mark_of(const struct tally *tally)
{
    uint64_t told = tally_told(tally);
    uint64_t all = told + tally->unstable + tally->undecided;
    if (all == 0) {
        return ' ';
    }
    if (2 * tally->unstable >= all) {
        return 'u';
    }
    if (2 * told < all) {
        return '?';
    }
    if (tally->stuck == 0) {
        return '.';
    }
    if (tally->stuck == told) {
        return '#';
    }
    uint64_t tenths = (10 * tally->stuck + told / 2) / told;
    return (char)('0' + (tenths < 1 ? 1 : tenths > 9 ? 9 : tenths));
}

static void print_theory(double predicted, const char *unit)
{
    char text[32] = "";
    if (predicted > 1e12) {
        snprintf(text, sizeof(text), "never");
    } else if (predicted < -1e12) {
        snprintf(text, sizeof(text), "below");
    } else if (predicted == predicted) {
        snprintf(text, sizeof(text), "%.3f%s", predicted, unit);
    }
    printf("  %-9s", text);
}

static void print_tipping(const struct row *row, const char *unit)
{
    char text[64];
    switch (row->tipping.method) {
    case TIPPING_NONE:
        snprintf(text, sizeof(text), "-");
        break;
    case TIPPING_ALL:
        snprintf(text, sizeof(text), "below");
        break;
    case TIPPING_FIT:
    case TIPPING_BETWEEN:
        snprintf(text, sizeof(text), "%.3f%s [%.3f, %.3f]", row->tipping.half, unit,
                 row->tipping.interval.low, row->tipping.interval.high);
        break;
    }
    printf("  %-24s", text);
    print_theory(row->predicted, unit);
    print_theory(row->with_service, unit);
    printf("  %s\n", region_name(row->region));
}

static int longest_value(const struct experiment_axis *axis)
{
    size_t longest = 0;
    for (uint32_t i = 0; i < axis->count; i++) {
        size_t length = strlen(axis->values[i]);
        longest = length > longest ? length : longest;
    }
    return (int)longest;
}

/* What one sentence can say of a load. */
enum finding { RECOVERS, RARELY_TIPS, TIPS, ALWAYS_TIPS, FAILS_ALONE, NOT_KNOWN };

static enum finding finding_of(const struct map_view *map, uint32_t load)
{
    const struct row *row = &map->rows[load];
    if (has_doubt(map, load) || row->region == REGION_UNKNOWN) {
        return NOT_KNOWN;
    }
    if (row->region != REGION_VULNERABLE) {
        return row->region == REGION_STABLE ? RECOVERS : FAILS_ALONE;
    }
    return row->tipping.method == TIPPING_NONE  ? RARELY_TIPS
           : row->tipping.method == TIPPING_ALL ? ALWAYS_TIPS
                                                : TIPS;
}

static void add_tipping(struct text *text, const struct map_view *map, uint32_t load)
{
    const bool is_share = map->sizes->unit == AXIS_PERCENT;
    const double size = (is_share ? 100 : 1) * map->rows[load].tipping.half;
    text_printf(text, size < 10 ? "about %.2g%s at %s" : "about %.0f%s at %s", size,
                is_share ? "%" : experiment_unit(map->sizes), map->loads->values[load]);
}

/* One sentence for each stretch of loads with the same finding. */
static void print_answer(const struct map_view *map)
{
    static const char *const clauses[] = {
        [RECOVERS] = "the system recovered from every tested trigger",
        [RARELY_TIPS] = "some runs did not recover",
        [TIPS] = "a large enough trigger kept the system down: ",
        [ALWAYS_TIPS] =
            "even the smallest trigger kept the system down in at least half of the runs",
        [FAILS_ALONE] = "the system failed without a trigger",
        [NOT_KNOWN] = "the result is unknown"};
    struct text text;
    text_init(&text);
    for (uint32_t first = 0, last = 0; first < map->loads->count; first = ++last) {
        const enum finding finding = finding_of(map, first);
        while (last + 1 < map->loads->count && finding_of(map, last + 1) == finding) {
            last++;
        }
        text_printf(&text, last > first ? "From %s to %s, %s" : "At %s%s, %s",
                    map->loads->values[first], last > first ? map->loads->values[last] : "",
                    clauses[finding]);
        if (finding == TIPS) {
            add_tipping(&text, map, first);
        }
        if (finding == TIPS && last > first) {
            text_add(&text, ", and ");
            add_tipping(&text, map, last);
        }
        text_add(&text, ". ");
    }
    experiment_answer(map->experiment, &text);
    printf("\n");
}

/* The column of marks is at least as wide as its title, which has the first and the last size. */
static int marks_width(const struct experiment_axis *sizes)
{
    const size_t title =
        strlen(sizes->values[0]) + strlen(" .. ") + strlen(sizes->values[sizes->count - 1]);
    return (int)(title > sizes->count ? title : sizes->count);
}

static void print_head(const struct map_view *map, bool has_cells, int width)
{
    const struct plan *plan = &map->experiment->opened.plan;
    const struct experiment_axis *sizes = map->sizes;
    printf("%s: %u load%s (%s) × %u trigger%s (%s), %llu seed%s each\n\n", plan->name,
           map->loads->count, map->loads->count == 1 ? "" : "s", map->loads->path, sizes->count,
           sizes->count == 1 ? "" : "s", sizes->path, (unsigned long long)plan->seed_count,
           plan->seed_count == 1 ? "" : "s");
    print_answer(map);
    printf("  %*s", width, "load");
    if (has_cells) {
        const char *last = sizes->values[sizes->count - 1];
        printf("  %s .. %*s", sizes->values[0],
               marks_width(sizes) - (int)(strlen(sizes->values[0]) + strlen(" .. ")), last);
    }
    bool has_theory = map->experiment->has_theory;
    printf("  %-24s  %-9s  %-9s  %s\n", "tips at", has_theory ? "theory" : "",
           has_theory ? "corrected" : "", "class");
}

static void print_rows(const struct map_view *map)
{
    bool has_cells = map->sizes->count <= COLUMNS;
    int width = longest_value(map->loads);
    width = width < 4 ? 4 : width;
    print_head(map, has_cells, width);
    const char *unit = experiment_unit(map->sizes);
    for (uint32_t i = map->loads->count; i > 0; i--) {
        printf("  %*s", width, map->loads->values[i - 1]);
        printf(has_cells ? "  " : "");
        for (uint32_t k = 0; k < map->sizes->count && has_cells; k++) {
            putchar(mark_of(&row_of(map, i - 1)[k]));
        }
        printf("%*s", has_cells ? marks_width(map->sizes) - (int)map->sizes->count : 0, "");
        print_tipping(&map->rows[i - 1], unit);
    }
    printf(
        "\n  tips at: the trigger size at which 50%% of runs do not recover. The range is the "
        "95%% CI of\n"
        "    a logistic regression, or the two adjacent sizes between which the result changes\n");
    if (map->experiment->has_theory) {
        printf("  theory: fluid model; corrected: with the mean service time subtracted from the "
               "timeout\n");
    }
    if (has_cells) {
        printf("  runs that did not recover: . none, 1-9 tenths, # all; u: fails without a "
               "trigger; ?: unknown\n");
    }
    if (map->alike > 0) {
        printf("  %llu runs were skipped: a smaller and a larger trigger gave the same result for "
               "their seed\n",
               (unsigned long long)map->alike);
    }
}

/* "150/s .. 160/s", "above 290/s", "150/s or below". */
static void format_bracket(const struct map_view *map, struct bracket bracket, char *out,
                           size_t size)
{
    const char *unit = experiment_unit(map->loads);
    bool has_low = bracket.low == bracket.low;
    bool has_high = bracket.high == bracket.high;
    if (has_low && has_high) {
        snprintf(out, size, "%.6g%s .. %.6g%s", bracket.low, unit, bracket.high, unit);
    } else if (has_low) {
        snprintf(out, size, "above %.6g%s", bracket.low, unit);
    } else if (has_high) {
        snprintf(out, size, "below %.6g%s", bracket.high, unit);
    } else {
        snprintf(out, size, "not observed");
    }
}

/* How far theory is from what was seen. */
static void print_difference(struct bracket bracket, double theory)
{
    bool has_both = bracket.low == bracket.low && bracket.high == bracket.high;
    if (bracket.low == bracket.low && theory < bracket.low) {
        printf("  theory is %.2g%% below", 100 * (1 - theory / bracket.low));
    } else if (bracket.high == bracket.high && theory > bracket.high) {
        printf("  theory is %.2g%% above", 100 * (theory / bracket.high - 1));
    } else if (bracket.low == bracket.low || bracket.high == bracket.high) {
        printf("  %s", has_both ? "theory is within the range" : "theory agrees");
    }
}

struct capacity {
    const char *series;
    const char *title;
    const char *meaning;
    enum region least;
    double theory;
};

static void print_capacity(const struct map_view *map, const struct capacity *capacity)
{
    char text[96];
    bool is_monotone;
    struct bracket bracket = bracket_of(map->loads->numbers, map->regions, map->loads->count,
                                        capacity->least, &is_monotone);
    bool has_theory = capacity->theory == capacity->theory;
    format_bracket(map, bracket, text, sizeof(text));
    printf("  %-20s simulated %-22s", capacity->title, text);
    if (has_theory && map->loads->unit == AXIS_RATE) {
        printf(capacity->theory < 100 ? "  theory %.3g/s" : "  theory %.0f/s", capacity->theory);
        print_difference(bracket, capacity->theory);
    }
    printf("%s\n", is_monotone ? "" : "\n    not monotonic: a higher load gave a better result");
    printf("    (%s)\n", capacity->meaning);
    experiment_point(map->experiment, capacity->series, __builtin_nan(""),
                     has_theory ? capacity->theory : __builtin_nan(""),
                     (struct interval){bracket.low, bracket.high},
                     is_monotone ? "" : "not monotone");
}

/* Below the hidden capacity everything comes back, but close to it only after longer than a run
 * shows: what theory says is slow is then counted as stuck. */
static void warn_of_slow(const struct map_view *map, uint32_t load)
{
    struct predict_request request;
    uint32_t cell = (load + 1) * map->sizes->count - 1;
    const struct tally *last = &row_of(map, load)[map->sizes->count - 1];
    if (last->stuck == 0 || !experiment_request(map->experiment, cell, &request)) {
        return;
    }
    struct fluid_run run =
        fluid_through(&request.system, request.load_per_s, request.trigger, request.budget_burst);
    const struct run_spec *spec = &map->experiment->opened.plan.cells[cell].spec;
    double limit_s = 2 * (double)spec->limit_ns / 1e9;
    if (run.end == FLUID_RECOVERED && run.late_until_s > 0.25 * limit_s) {
        text_printf(&map->experiment->theory,
                    "  - at %s the predicted recovery time after the longest trigger is %.0f s.\n"
                    "    Runs of %.0f s may be too short to show it; increase time.limit\n",
                    map->loads->values[load], run.late_until_s, limit_s);
    }
}

static void print_capacities(const struct map_view *map)
{
    const struct experiment *experiment = map->experiment;
    struct capacity hidden = {"hidden-capacity", "hidden capacity",
                              "below this load, the system recovers from any trigger",
                              REGION_VULNERABLE, __builtin_nan("")};
    struct capacity advertised = {"advertised-capacity", "advertised capacity",
                                  "above this load, the system fails without a trigger",
                                  REGION_UNSTABLE, __builtin_nan("")};
    struct predict_request request;
    if (experiment->has_theory && experiment_request(experiment, 0, &request)) {
        hidden.theory = mean_field_hidden_capacity(&request.system);
        advertised.theory = mean_field_saddle_node(&request.system);
    }
    printf("\n");
    print_capacity(map, &hidden);
    print_capacity(map, &advertised);
    for (uint32_t i = 0; i < map->loads->count && experiment->has_theory; i++) {
        warn_of_slow(map, i);
    }
    if (experiment->theory.length > 0) {
        printf("  %s:\n%s", experiment->has_theory ? "assumptions of the theory" : "no prediction",
               text_of(&experiment->theory));
    }
    printf("\n");
}

/* ------------------------------------------------------------------------------------- command */

/* Of all runs that were wanted: did each point tell something? */
static int judge_map(const struct map_view *map)
{
    uint32_t silent = 0;
    for (uint32_t i = 0; i < map->loads->count * map->sizes->count; i++) {
        const struct tally *tally = &map->tallies[i];
        const bool is_explained = has_doubt(map, i / map->sizes->count);
        silent += tally_told(tally) + tally->unstable == 0 && !is_explained ? 1 : 0;
    }
    if (silent > 0) {
        printf("  %u points have no result: none of their runs reached a verdict\n", silent);
    }
    return silent > 0 ? EXIT_UNKNOWN : EXIT_HELD;
}

/* Counts what was not run between points that came out alike, and has the report do so too. */
static void add_alike(struct map_view *map, const struct edge *edge)
{
    const uint32_t cells = map->loads->count * map->sizes->count;
    uint64_t(*seeds)[METASTABILITY_COUNT] =
        arena_alloc_array(&map->experiment->arena, cells, sizeof(*seeds));
    edge_alike(edge, seeds);
    for (uint32_t i = 0; i < cells; i++) {
        for (uint32_t verdict = 0; verdict < METASTABILITY_COUNT; verdict++) {
            if (seeds[i][verdict] > 0 && !has_doubt(map, i / map->sizes->count)) {
                const char *name = metastability_name(verdict);
                const struct interval runs = {(double)seeds[i][verdict], __builtin_nan("")};
                tally_add(&map->tallies[i], name, TALLY_ALIKE, seeds[i][verdict]);
                experiment_point(map->experiment, "alike",
                                 map->loads->numbers[i / map->sizes->count],
                                 map->sizes->numbers[i % map->sizes->count], runs, name);
                map->alike += seeds[i][verdict];
            }
        }
    }
}

static int show(struct experiment *experiment, const struct edge *edge)
{
    uint32_t cells = experiment->opened.plan.cell_count;
    uint32_t loads = experiment->axes[0].count;
    struct map_view map = {
        .experiment = experiment,
        .loads = &experiment->axes[0],
        .sizes = &experiment->axes[1],
        .tallies = arena_alloc_array(&experiment->arena, cells, sizeof(struct tally)),
        .rows = arena_alloc_array(&experiment->arena, loads, sizeof(struct row)),
        .regions = arena_alloc_array(&experiment->arena, loads, sizeof(enum region)),
    };
    struct err err = {0};
    if (!experiment_judge(experiment, NULL, &err) ||
        !experiment_tally(experiment, map.tallies, &err)) {
        return fail(&err);
    }
    if (edge != NULL) {
        add_alike(&map, edge);
    }
    judge_rows(&map);
    add_points(&map);
    print_rows(&map);
    print_capacities(&map);
    int status = judge_map(&map);
    return exit_worse(status, experiment_report(experiment));
}

static int run(struct experiment *experiment, void *arguments)
{
    const struct experiment_options *given = arguments;
    const bool is_edge = ((const struct arguments *)arguments)->is_edge;
    struct err err = {0};
    struct experiment_default loads = experiment_load_default(experiment, LOADS);
    if (!experiment_add_axis(experiment, "load", given->load, &loads, &err)) {
        return fail(&err);
    }
    struct experiment_default sizes = experiment_trigger_default(experiment, TRIGGERS);
    if (!experiment_add_axis(experiment, "trigger", given->trigger, &sizes, &err)) {
        return fail(&err);
    }
    int status = experiment_open(experiment);
    if (status != EXIT_HELD) {
        return status;
    }
    struct edge edge = {0};
    struct campaign_source source = {0};
    if (is_edge) {
        edge_init(&edge, &experiment->arena, experiment->axes[0].count, experiment->axes[1].count,
                  experiment->opened.plan.seed_count);
        source = edge_source(&edge, given->jobs);
    }
    status = experiment_run(experiment, is_edge ? &source : NULL);
    if (status == EXIT_INTERNAL || status == EXIT_USAGE) {
        return status;
    }
    return exit_worse(status, show(experiment, is_edge ? &edge : NULL));
}

int cmd_map(int argc, char **argv)
{
    static const struct experiment_command command = {
        .kind.name = "map",
        .kind.figure = POINT_VERDICT,
        .doc = doc,
        .options = options,
        .parse = parse,
        .run = run,
    };
    struct arguments given = {0};
    return experiment_command(&command, &given, argc, argv);
}
