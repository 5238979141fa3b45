/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall report: plots and tables of a results file. Nothing is run again, and no scenario is
 * needed: the results file holds all that the report says. */
#include "sim/cli/cli.h"

#include "analysis/evaluate/evaluate.h"
#include "analysis/outcome/outcome.h"
#include "analysis/results/freeze.h"
#include "analysis/results/results.h"
#include "reports/report.h"
#include "sim/base/base.h"
#include "sim/base/text.h"
#include "sim/campaign/freshness.h"
#include "sim/campaign/open.h"
#include "sim/campaign/stored.h"
#include "sim/worker/interrupt.h"

#include <argp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define KEY_FORMAT 0x100
#define KEY_LIST   0x101
#define KEY_SINGLE 0x102
#define KEY_WATCH  0x103
#define PLOTS_MAX  64
#define NAMED_MAX  8 /* results in one report */
#define LOOK_S     5 /* from one look at the results to the next */

static const char doc[] =
    "Writes an HTML report with charts, tables and their data from the results of a "
    "campaign.\vRESULTS is a results.sqlite, a directory that contains one, or the name of a "
    "scenario that was run (out/NAME/results.sqlite). The report is a directory with index.html, "
    "img/, plot/ (gnuplot scripts) and data/ (CSV). index.html contains its charts, "
    "except PDF files, so it can be sent alone. Set GNUPLOT to use another gnuplot "
    "program.\n"
    "\n"
    "With several RESULTS of availability estimates, the report compares their downtime per year "
    "by replica count, in the chart img/systems.svg. Its default directory is out/systems.\n"
    "\n"
    "Exit status: 0 if the report was written, 2 if the results are missing or not a results file, "
    "5 if reading or writing failed or gnuplot is missing.";
static const struct argp_option options[] = {
    {"out", 'o', "DIR", 0, "output directory (default: 'report' next to the results file)", 0},
    {"plot", 'p', "NAME", 0, "draw only this chart; 'list' prints the names", 0},
    {"format", KEY_FORMAT, "svg|pngcairo|pdfcairo", 0, "chart format (default: svg)", 0},
    {"list-plots", KEY_LIST, NULL, 0, "list the charts with their descriptions", 0},
    {"seed", 's', "SEEDS", 0, "evaluate and show only these seeds", 0},
    {"seeds", 's', NULL, OPTION_ALIAS | OPTION_HIDDEN, NULL, 0},
    {"single-file", KEY_SINGLE, NULL, 0, "omit the links from index.html to the other files", 0},
    {"watch", KEY_WATCH, NULL, 0,
     "update the report as runs finish, until the campaign is complete; the page reloads "
     "automatically",
     0},
    {"title", 't', "TEXT", 0, "page title (default: the scenario name)", 0},
    {0},
};

struct arguments {
    const char *results[NAMED_MAX];
    uint32_t result_count;
    const char *out;
    const char *plot;
    const char *title;
    const char *seeds;
    enum report_format format;
    bool is_list;
    bool is_single;
    bool is_watching;
};

static void check_plot(const char *wanted, const struct argp_state *state)
{
    const char *names[PLOTS_MAX];
    const char *summary;
    uint32_t count = 0;
    while (count < PLOTS_MAX && report_plot(count, &names[count], &summary)) {
        if (strcmp(names[count], wanted) == 0) {
            return;
        }
        count++;
    }
    const char *nearest = text_nearest(wanted, names, count);
    if (nearest != NULL) {
        usage_error(state, err_suggest(MISTAKE_UNKNOWN_VALUE, nearest),
                    "unknown plot '%s'; did you mean '%s'?", wanted, nearest);
    }
    usage_error(state, MISTAKE_UNKNOWN_VALUE, "unknown plot '%s'; --list-plots shows the names",
                wanted);
}

static bool are_same_results(const char *one, const char *other)
{
    struct text paths[2];
    text_init(&paths[0]);
    text_init(&paths[1]);
    const bool are_same = find_results(one, &paths[0], NULL) &&
                          find_results(other, &paths[1], NULL) &&
                          is_same_file(text_of(&paths[0]), text_of(&paths[1]));
    text_release(&paths[0]);
    text_release(&paths[1]);
    return are_same;
}

/* A glob also finds out/latest, which links to one of the other results. Those count once, under
 * the name that is no link. */
static void add_results(struct arguments *arguments, const char *name,
                        const struct argp_state *state)
{
    for (uint32_t i = 0; i < arguments->result_count; i++) {
        struct stat status;
        if (are_same_results(arguments->results[i], name)) {
            if (lstat(arguments->results[i], &status) == 0 && S_ISLNK(status.st_mode)) {
                arguments->results[i] = name;
            }
            return;
        }
    }
    if (arguments->result_count == NAMED_MAX) {
        usage_error(state, MISTAKE_TOO_MANY_ARGUMENTS, "more than %d results given; name fewer",
                    NAMED_MAX);
    }
    arguments->results[arguments->result_count++] = name;
}

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    switch (key) {
    case 'o':
        arguments->out = argument;
        return 0;
    case 't':
        arguments->title = argument;
        return 0;
    case 's':
        arguments->seeds = argument;
        return 0;
    case 'p':
        arguments->is_list = strcmp(argument, "list") == 0;
        arguments->plot = argument;
        if (!arguments->is_list) {
            check_plot(argument, state);
        }
        return 0;
    case KEY_FORMAT:
        if (!gnuplot_format(argument, &arguments->format)) {
            usage_error(state, MISTAKE_UNKNOWN_FORMAT,
                        "unknown format '%s'; use svg, pngcairo or pdfcairo", argument);
        }
        return 0;
    case KEY_SINGLE:
        arguments->is_single = true;
        return 0;
    case KEY_WATCH:
        arguments->is_watching = true;
        return 0;
    case KEY_LIST:
        arguments->is_list = true;
        return 0;
    case ARGP_KEY_ARG:
        add_results(arguments, argument, state);
        return 0;
    case ARGP_KEY_END:
        if (arguments->result_count == 0 && !arguments->is_list) {
            usage_error(state, MISTAKE_MISSING_ARGUMENT,
                        "no results file, directory or scenario given");
        }
        if (arguments->result_count > 1 && (arguments->plot != NULL || arguments->is_watching)) {
            usage_error(state, MISTAKE_CONFLICTING_OPTIONS,
                        "--plot and --watch work with only one results file; name only one");
        }
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

/* "report" in the folder of the results file. */
static void add_default_out(struct text *out, const char *results)
{
    const char *slash = strrchr(results, '/');
    if (slash != NULL) {
        text_add_bytes(out, results, (size_t)(slash - results) + 1);
    }
    text_add(out, "report");
}

static int list_plots(void)
{
    const char *name;
    const char *summary;
    for (uint32_t i = 0; report_plot(i, &name, &summary); i++) {
        printf("%-14s %s\n", name, summary);
    }
    return EXIT_HELD;
}

/* With the outcome of the campaign; an experiment has none. */
static bool write_judged(struct results *results, const char *path, struct report_options *report,
                         const char *seeds, uint64_t *missing, struct err *err)
{
    struct stored stored;
    struct outcome outcome;
    if (!stored_open(&stored, results, seeds, err)) {
        if (!stored.is_experiment || seeds != NULL) {
            return false;
        }
        *err = (struct err){.code = ERR_NONE};
        return report_write(results, report, err);
    }
    bool is_written = false;
    stored.asked.stale = freshness_check(path, &stored.plan.arena);
    if (stored.asked.stale != NULL) {
        fprintf(stderr, "squall: warning: %s\n", stored.asked.stale);
    }
    if (outcome_judge(results, &stored.asked, &outcome, err)) {
        if (seeds != NULL) {
            printf("%s  evaluated seeds %s; the results contain %s\n", stored.asked.scenario,
                   stored.asked.seeds_text, stored.there);
        }
        if (outcome.missing > 0) {
            printf("%s  %lld of %llu runs so far\n", stored.asked.scenario, (long long)outcome.runs,
                   (unsigned long long)outcome.runs + (unsigned long long)outcome.missing);
        }
        *missing = (uint64_t)outcome.missing;
        report->refresh_s = outcome.missing > 0 ? report->refresh_s : 0;
        report->outcome = &outcome;
        report->asked = &stored.asked;
        is_written =
            outcome.runs == 0 && seeds != NULL
                ? err_input(err, MISTAKE_NO_MATCH,
                            "no run has a seed in %.100s; the results contain seeds %.100s",
                            stored.asked.seeds_text, stored.there)
                : outcome_load_stories(&outcome, results, err) &&
                      report_write(results, report, err);
        outcome_release(&outcome);
    }
    stored_close(&stored);
    return is_written;
}

static int write_one(const char *path, const char *folder, const struct arguments *arguments,
                     uint64_t *missing)
{
    struct err err = {0};
    struct results *results = results_open(path, RESULTS_READ, &err);
    if (results == NULL) {
        return fail(&err);
    }
    struct report_options report = {.folder = folder,
                                    .title = arguments->title,
                                    .plot = arguments->plot,
                                    .format = arguments->format,
                                    .is_single = arguments->is_single,
                                    .refresh_s = arguments->is_watching ? LOOK_S : 0};
    bool is_written = results_freeze(results, &err) &&
                      write_judged(results, path, &report, arguments->seeds, missing, &err);
    struct err later = {0};
    bool is_closed = results_close(results, &later);
    if (!is_written) {
        err_wrap(&err, "report of '%.200s'", path);
        return fail(&err);
    }
    if (!is_closed) {
        return fail(&later);
    }
    printf("%s/index.html\n", folder);
    return EXIT_HELD;
}

/* One of several results, open and evaluated. */
struct named {
    struct results *results;
    struct stored stored;
    struct outcome outcome;
};

static bool open_named(struct named *named, const char *path, const char *seeds, struct err *err)
{
    named->results = results_open(path, RESULTS_READ, err);
    if (named->results == NULL) {
        return false;
    }
    if (results_freeze(named->results, err) &&
        stored_open(&named->stored, named->results, seeds, err)) {
        const char *stale = freshness_check(path, &named->stored.plan.arena);
        if (stale != NULL) {
            fprintf(stderr, "squall: warning: %s\n", stale);
        }
        named->stored.asked.stale = stale;
        if (outcome_judge(named->results, &named->stored.asked, &named->outcome, err)) {
            return true;
        }
        stored_close(&named->stored);
    }
    results_close(named->results, &(struct err){0});
    return err_wrap(err, "report of '%.200s'", path);
}

static int write_several(const struct arguments *arguments)
{
    struct named *all = calloc(arguments->result_count, sizeof(*all));
    struct report_campaign campaigns[NAMED_MAX];
    struct err err = {0};
    uint32_t count = 0;
    bool is_fine = true;
    ASSERT(all != NULL);
    while (is_fine && count < arguments->result_count) {
        struct text path;
        text_init(&path);
        is_fine = find_results(arguments->results[count], &path, &err) &&
                  open_named(&all[count], text_of(&path), arguments->seeds, &err);
        text_release(&path);
        campaigns[count] = (struct report_campaign){arguments->results[count],
                                                    &all[count].stored.asked, &all[count].outcome};
        count += is_fine ? 1 : 0;
    }
    const struct report_options report = {.folder = arguments->out ? arguments->out : "out/systems",
                                          .title = arguments->title,
                                          .format = arguments->format,
                                          .is_single = arguments->is_single};
    is_fine = is_fine && report_write_systems(campaigns, count, &report, &err);
    for (uint32_t i = 0; i < count; i++) {
        outcome_release(&all[i].outcome);
        stored_close(&all[i].stored);
        results_close(all[i].results, &(struct err){0}); /* it was only read */
    }
    free(all);
    if (!is_fine) {
        return fail(&err);
    }
    printf("%s/index.html\n", report.folder);
    return EXIT_HELD;
}

/* Runs in the file; -1: it cannot be read now. */
static int64_t count_runs(const char *path)
{
    struct err err = {0};
    int64_t runs = -1;
    struct results *results = results_open(path, RESULTS_READ, &err);
    if (results == NULL) {
        return -1;
    }
    const bool is_read =
        results_query_integer(results, "SELECT count(*) FROM run", -1, &runs, &err);
    return results_close(results, &err) && is_read ? runs : -1;
}

/* Writes the report again whenever there are more runs, until none is missing. `known` was counted
 * before the first report was written: runs that came meanwhile are new. */
static int watch(const char *path, const char *folder, const struct arguments *arguments,
                 int64_t known, uint64_t *missing)
{
    struct interrupt interrupt;
    int status = EXIT_HELD;
    interrupt_forget();
    interrupt_heed(&interrupt);
    while (status == EXIT_HELD && *missing > 0 && !interrupt_seen()) {
        for (uint32_t second = 0; second < LOOK_S && !interrupt_seen(); second++) {
            sleep(1);
        }
        const int64_t runs = count_runs(path);
        if (runs >= 0 && runs != known && !interrupt_seen()) {
            known = runs;
            status = write_one(path, folder, arguments, missing);
        }
    }
    interrupt_restore(&interrupt);
    return interrupt_seen() ? EXIT_INTERRUPTED : status;
}

int cmd_report(int argc, char **argv)
{
    static const struct argp argp = {options, parse, "RESULTS...", doc, NULL, NULL, NULL};
    struct arguments arguments = {.format = REPORT_SVG};
    argp_parse(&argp, argc, argv, 0, NULL, &arguments);
    if (arguments.is_list) {
        return list_plots();
    }
    if (arguments.result_count > 1) {
        return write_several(&arguments);
    }
    struct text path;
    struct text folder;
    struct err err = {0};
    text_init(&path);
    text_init(&folder);
    int status;
    if (!find_results(arguments.results[0], &path, &err)) {
        status = fail(&err);
    } else {
        if (arguments.out != NULL) {
            text_add(&folder, arguments.out);
        } else {
            add_default_out(&folder, text_of(&path));
        }
        while (folder.length > 1 && folder.data[folder.length - 1] == '/') {
            folder.data[--folder.length] = '\0';
        }
        uint64_t missing = 0;
        const int64_t known = arguments.is_watching ? count_runs(text_of(&path)) : -1;
        status = write_one(text_of(&path), text_of(&folder), &arguments, &missing);
        if (status == EXIT_HELD && arguments.is_watching) {
            status = watch(text_of(&path), text_of(&folder), &arguments, known, &missing);
        }
    }
    text_release(&folder);
    text_release(&path);
    return status;
}
