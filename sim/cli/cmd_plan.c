/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall plan: prints the size of a campaign, and exports jobs that run it on many machines. */
#include "sim/cli/cli.h"

#include "analysis/results/results.h"
#include "sim/base/diagnostics.h"
#include "sim/campaign/derived_costs.h"
#include "sim/campaign/job_export.h"
#include "sim/campaign/question.h"
#include "sim/campaign/stopping.h"
#include "sim/campaign/shard.h"
#include "sim/search/corpus.h"
#include "sim/spec/program.h"

#include <string.h>

#define SHARDS_USUAL 8

static const char doc[] =
    "Counts the runs of scenarios, and estimates their CPU time from stored results. With "
    "--export, prints jobs that run them on many machines.\v"
    "Each job runs `squall run --shard`. Afterwards, `squall merge` combines the results and "
    "`squall gate` evaluates them. Choose --shards so that each shard takes at least a minute.\n\n"
    "The values of --export are:\n"
    "  sbatch     a Slurm job array\n"
    "  parallel   GNU parallel, over ssh\n"
    "  make       a Makefile\n"
    "  k8s        a Kubernetes indexed Job\n"
    "  github     a GitHub Actions workflow";

enum { KEY_EXPORT = 256, KEY_SHARDS, KEY_NO_REGRESSIONS };

static const struct argp_option options[] = {
    {"export", KEY_EXPORT, "ENGINE", 0, "print the jobs for this scheduler", 0},
    {"shards", KEY_SHARDS, "N", 0, "number of shards (default 8)", 0},
    {"jobs", 'j', "N", 0, "CPUs per shard (default 1; all CPUs for parallel and github)", 0},
    {"seed", 's', "SEEDS", 0, "seeds to run instead of the scenario's", 0},
    {"seeds", 's', NULL, OPTION_ALIAS | OPTION_HIDDEN, NULL, 0},
    {"out", 'o', "DIR", 0, "directory for the results (default out/NAME)", 0},
    {"no-regressions", KEY_NO_REGRESSIONS, NULL, 0, "omit the seeds in " CORPUS_FILE, 0},
    {0},
};

struct arguments {
    const char *seeds;
    const char *out;
    const struct job_export_format *format; /* NULL: none */
    uint32_t shards;
    uint32_t jobs; /* 0: not given */
    bool has_no_regressions;
    char **files;
};

static const struct job_export_format *parse_engine(struct argp_state *state, const char *name)
{
    const char *names[8];
    uint32_t count = 0;
    for (const struct job_export_format *one = job_export_formats; one->name != NULL; one++) {
        if (strcmp(one->name, name) == 0) {
            return one;
        }
        names[count++] = one->name;
    }
    const char *nearest = text_nearest(name, names, count);
    usage_error(state, err_suggest(MISTAKE_UNKNOWN_FORMAT, nearest),
                "--export takes sbatch, parallel, make, k8s or github, not '%s'%s%s%s", name,
                nearest == NULL ? "" : "; did you mean '", nearest == NULL ? "" : nearest,
                nearest == NULL ? "" : "'?");
    return NULL;
}

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    switch (key) {
    case KEY_EXPORT:
        arguments->format = parse_engine(state, argument);
        return 0;
    case KEY_SHARDS:
        arguments->shards = (uint32_t)parse_count(state, argument, SHARDS_MAX);
        return 0;
    case 'j':
        arguments->jobs = parse_jobs(state, argument);
        return 0;
    case 's':
        arguments->seeds = argument;
        return 0;
    case 'o':
        arguments->out = argument;
        return 0;
    case KEY_NO_REGRESSIONS:
        arguments->has_no_regressions = true;
        return 0;
    case ARGP_KEY_ARGS:
        arguments->files = state->argv + state->next;
        return 0;
    case ARGP_KEY_NO_ARGS:
        usage_error(state, MISTAKE_MISSING_ARGUMENT, "no scenario given");
        return 0;
    case ARGP_KEY_SUCCESS:
        if (arguments->format != NULL && arguments->shards > arguments->format->shards_max) {
            usage_error(state, MISTAKE_TOO_MANY, "%s allows at most %u jobs",
                        arguments->format->summary, arguments->format->shards_max);
        }
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

/* Returns the CPU seconds per run, from the scenario's stored runs. Returns 0 if there are none. */
static double find_cost_s(const struct plan *plan, const char *out)
{
    struct text path;
    int64_t cost_us = 0;
    text_init(&path);
    struct results *results =
        find_results_of(plan, out, &path) ? results_open(text_of(&path), RESULTS_READ, NULL) : NULL;
    if (results != NULL) {
        results_query_integer(results, "SELECT avg(cpu_ns)/1000 FROM run_cost", 0, &cost_us, NULL);
    }
    results_close(results, NULL); /* nothing was written */
    text_release(&path);
    return (double)cost_us / 1e6;
}

/* All shards need the same CPU costs, so the jobs get those of the scenario's stored runs. */
static void add_derived_costs(struct plan *plan, const char *out, struct arena *arena)
{
    struct text path;
    const char *setting = "";
    text_init(&path);
    struct results *results = derived_costs_apply(plan) && find_results_of(plan, out, &path)
                                  ? results_open(text_of(&path), RESULTS_READ, NULL)
                                  : NULL;
    if (results != NULL && derived_costs_recall(results, plan, NULL, &setting, &(struct err){0}) &&
        *setting != '\0' && shared_options.set_count < SETS_MAX) {
        shared_options.sets[shared_options.set_count++] = arena_strdup(arena, setting);
    }
    results_close(results, NULL);
    text_release(&path);
}

static void print_time(double seconds)
{
    const double hour = 3600;
    if (seconds < 120) {
        printf("%.3g s", seconds);
    } else if (seconds < 2 * hour) {
        printf("%.3g min", seconds / 60);
    } else {
        printf("%.3g h", seconds / hour);
    }
}

/* Each run of the estimator `decompose` consists of many episodes, which make up its cost. */
static void print_episodes(const struct plan *plan)
{
    double episodes = 0;
    bool has_programs = false;
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        const struct run_spec *spec = &plan->cells[i].spec;
        if (spec->fleet.is_asked && spec->fleet.estimator == SPEC_ESTIMATOR_DECOMPOSE) {
            episodes += (double)plan->seed_count * spec->fleet.episodes.count;
            has_programs |= spec_has_programs(spec);
        }
    }
    if (episodes > 0) {
        printf("  availability.episodes.count adds about %.0f episodes, each a simulation of its "
               "own\n",
               episodes);
    }
    if (has_programs) {
        printf(
            "  a low load and short episodes save CPU time, as in the example etcd-availability\n");
    }
}

static void print_plan(struct plan *plan, const struct arguments *arguments)
{
    double runs = 0;
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        runs += (double)stopping_seed_count(plan, i);
    }
    const double cost_s = find_cost_s(plan, arguments->out);
    printf("%s  %u %s × %llu %s (%s) = %.0f runs\n", plan->name, plan->cell_count,
           plan->cell_count == 1 ? "configuration" : "configurations",
           (unsigned long long)plan->seed_count, plan->seed_count == 1 ? "seed" : "seeds",
           question_seeds(plan), runs);
    print_episodes(plan);
    if (cost_s <= 0) {
        printf("  no stored runs to estimate the CPU time from; run `squall run --quick` first\n");
        return;
    }
    printf("  ");
    print_time(runs * cost_s);
    printf(" of CPU time, estimated from stored runs; ");
    print_time(runs * cost_s / arguments->shards);
    printf(" for each of %u shards\n", arguments->shards);
}

static void add_word(struct vec *words, const char *word)
{
    vec_append(words, &word);
}

/* The command that each shard begins with. */
static void add_command(struct vec *words, const struct arguments *arguments)
{
    add_word(words, "squall");
    add_word(words, "run");
    for (char **file = arguments->files; *file != NULL; file++) {
        add_word(words, *file);
    }
    for (uint32_t i = 0; i < shared_options.set_count; i++) {
        add_word(words, "--set");
        add_word(words, shared_options.sets[i]);
    }
    if (arguments->seeds != NULL) {
        add_word(words, "--seed");
        add_word(words, arguments->seeds);
    }
    if (arguments->out != NULL) {
        add_word(words, "--out");
        add_word(words, arguments->out);
    }
    if (arguments->has_no_regressions) {
        add_word(words, "--no-regressions");
    }
    if (catalog_refuses_plugins()) {
        add_word(words, "--no-plugins");
    }
    if (catalog_allows_programs()) {
        add_word(words, "--allow-processes");
    }
}

static int export_plan(const struct arguments *arguments, const struct vec *names)
{
    struct vec words; /* const char * */
    int status = EXIT_HELD;
    vec_init(&words, sizeof(const char *), UINT32_MAX);
    add_command(&words, arguments);
    for (uint32_t i = 0; i < words.count && status == EXIT_HELD; i++) {
        if (strchr(*(const char **)vec_at(&words, i), '\n') != NULL) {
            diagnostics_error(MISTAKE_INVALID_VALUE,
                              "a job's command cannot contain a line break; put the value in "
                              "the scenario instead");
            status = EXIT_USAGE;
        }
    }
    const struct job_export export = {
        .words = words.items,
        .word_count = words.count,
        .results = names->items,
        .result_count = names->count,
        .folder = arguments->out != NULL ? arguments->out : "out",
        .shards = arguments->shards,
        .jobs = arguments->jobs > 0 ? arguments->jobs : 1,
        .has_jobs = arguments->jobs > 0,
    };
    if (status == EXIT_HELD) {
        arguments->format->write(&export, stdout);
    }
    vec_release(&words);
    return status;
}

/* Counts the seeds that `squall run` adds. An invalid corpus stops only that command. */
static void add_regressions(struct plan *plan, const struct arguments *arguments)
{
    struct err err = {0};
    uint32_t count = 0;
    if (arguments->seeds == NULL && !arguments->has_no_regressions &&
        !corpus_apply(plan, shared_options.set_count > 0, &count, &err)) {
        diagnostics_warn(err_kind_or(&err, MISTAKE_INVALID_INPUT), "warning: %s", err.text);
    }
}

/* The exported gate would evaluate only the last scenario that writes to a directory. `names` and
 * `files` belong to the scenarios so far. */
static int check_directory(const struct vec *names, const struct vec *files, const char *scenario,
                           const struct arguments *arguments)
{
    const char *const *name = names->items;
    const char *const *file = files->items;
    const uint32_t last = names->count - 1;
    for (uint32_t i = 0; i < last; i++) {
        if (strcmp(name[i], name[last]) != 0 || is_same_file(file[i], file[last])) {
            continue;
        }
        if (arguments->out != NULL) {
            diagnostics_error(MISTAKE_SHARED_RESULTS,
                              "--out keeps the outcome of one scenario only; export each "
                              "scenario separately, or omit --out");
        } else {
            diagnostics_error(MISTAKE_DUPLICATE_NAME, SAME_NAME_MESSAGE, scenario, file[i],
                              file[last]);
        }
        return EXIT_USAGE;
    }
    return EXIT_HELD;
}

int cmd_plan(int argc, char **argv)
{
    static const struct argp argp = {options,          parse, "SCENARIO...", doc,
                                     scenario_options, NULL,  NULL};
    struct arguments arguments = {.shards = SHARDS_USUAL};
    argp_parse(&argp, argc, argv, 0, NULL, &arguments);
    open_allow_calculations();
    struct arena arena;
    struct vec names; /* const char * */
    struct vec files; /* const char * */
    int status = EXIT_HELD;
    arena_init(&arena);
    vec_init(&names, sizeof(const char *), UINT32_MAX);
    vec_init(&files, sizeof(const char *), UINT32_MAX);
    for (char **file = arguments.files; *file != NULL; file++) {
        const struct plan_options plan_options = {.sets = shared_options.sets,
                                                  .set_count = shared_options.set_count,
                                                  .seeds = arguments.seeds};
        struct opened opened;
        const int one = open_plan(&opened, *file, &plan_options);
        status = exit_worse(status, one);
        if (one != EXIT_HELD) {
            continue;
        }
        add_word(&names, arguments.out != NULL ? arguments.out
                                               : arena_printf(&arena, "out/%s", opened.plan.name));
        add_word(&files, arena_strdup(&arena, scenario_file(opened.scenario)));
        add_regressions(&opened.plan, &arguments);
        if (arguments.format == NULL) {
            print_plan(&opened.plan, &arguments);
        } else if (status == EXIT_HELD) {
            status = check_directory(&names, &files, opened.plan.name, &arguments);
        }
        if (arguments.format != NULL && arguments.files[1] == NULL) {
            add_derived_costs(&opened.plan, arguments.out, &arena);
        }
        close_plan(&opened);
    }
    if (status == EXIT_HELD && arguments.format != NULL) {
        status = export_plan(&arguments, &names);
    }
    vec_release(&files);
    vec_release(&names);
    arena_release(&arena);
    return status;
}
