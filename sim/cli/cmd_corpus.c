/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall corpus: maintains regressions.txt, the seeds that `squall run` runs first. */
#include "sim/cli/cli.h"

#include "analysis/results/recording_rows.h"
#include "analysis/results/results.h"
#include "models/models.h"
#include "sim/base/base.h"
#include "sim/base/diagnostics.h"
#include "sim/base/outfile.h"
#include "sim/campaign/folder.h"
#include "sim/campaign/identity.h"
#include "sim/campaign/recordings.h"
#include "sim/search/corpus.h"
#include "sim/spec/program.h"
#include "sim/worker/interrupt.h"
#include "sim/worker/pool.h"
#include "sim/worker/run/runner.h"

#include <argp.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const char doc[] =
    "Saves failing seeds as regression tests, in " CORPUS_FILE
    " next to their scenario. Commit that file. `squall run` runs its seeds first.\v"
    "Subcommands:\n"
    "  add RESULTS [--seed SEEDS]  save one failure per check and configuration\n"
    "  add SCENARIO --seed SEEDS   run these seeds, then do the same\n"
    "  list [NAME]                 print a replay command for each saved seed\n"
    "  prune [NAME]                drop seeds whose configuration or check is gone\n"
    "  prune --passing             also remove seeds that pass now\n\n"
    "NAME is a scenario, its results, or a directory of scenarios (default: the current "
    "directory).\n\n"
    "Exit status: 0 on success; 2 on a usage error or if no such run fails; 130 if interrupted, "
    "which changes nothing.";

enum { KEY_PASSING = 256 };

static const struct argp_option options[] = {
    {"seed", 's', "SEEDS", 0, "add only these failing seeds", 0},
    {"seeds", 's', NULL, OPTION_ALIAS | OPTION_HIDDEN, NULL, 0},
    {"cell", 'c', "LABEL", 0, "only this configuration of a sweep, by its cell label", 0},
    {"passing", KEY_PASSING, NULL, 0, "with prune: also remove seeds that pass now", 0},
    {0},
};

struct arguments {
    const char *action;
    const char *name;
    const char *seeds;
    const char *label;
    bool takes_passing;
};

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    switch (key) {
    case 's':
        arguments->seeds = argument;
        return 0;
    case 'c':
        arguments->label = argument;
        return 0;
    case KEY_PASSING:
        arguments->takes_passing = true;
        return 0;
    case ARGP_KEY_ARG:
        if (state->arg_num > 1) {
            argp_usage(state);
        }
        *(state->arg_num == 0 ? &arguments->action : &arguments->name) = argument;
        return 0;
    case ARGP_KEY_NO_ARGS:
        usage_error(state, MISTAKE_MISSING_ARGUMENT, "no subcommand given; use add, list or prune");
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

/* ------------------------------------------------------------------------------------ make runs */

struct runs {
    const struct vec *orders; /* struct order */
    uint32_t next;
    const struct plan *plan;
    void (*on_delivery)(void *context, const struct delivery *delivery);
    void *context;
};

static bool next_order(void *context, struct order *order)
{
    struct runs *runs = context;
    if (runs->next == runs->orders->count) {
        return false;
    }
    *order = *(const struct order *)vec_at(runs->orders, runs->next++);
    return true;
}

static void pass_delivery(void *context, const struct delivery *delivery)
{
    const struct runs *runs = context;
    runs->on_delivery(runs->context, delivery);
}

static bool is_cancelled(void *)
{
    return interrupt_seen();
}

static int make_runs(struct runs *runs)
{
    const struct pool_options pool = {.plan = runs->plan,
                                      .jobs = shared_options.jobs,
                                      .windows = JUDGE_WINDOWS_NONE,
                                      .is_in_order = true,
                                      .next = next_order,
                                      .find_recording = recordings_finder(runs->plan),
                                      .on_delivery = pass_delivery,
                                      .is_cancelled = is_cancelled,
                                      .context = runs};
    struct interrupt interrupt;
    struct err err = {0};
    interrupt_forget();
    interrupt_heed(&interrupt);
    const bool is_fine = pool_run(&pool, &err);
    interrupt_restore(&interrupt);
    return !is_fine ? fail(&err) : interrupt_seen() ? EXIT_INTERRUPTED : EXIT_HELD;
}

/* ------------------------------------------------------------------------------------------ add */

struct found_run {
    uint64_t events;
    int64_t run_id;       /* in the results; 0: it was made now */
    struct vec recording; /* bytes: the kept form; empty: it has none */
};

/* Failing runs, the shortest of each check and cell. */
struct findings {
    struct arena arena;
    struct vec seeds; /* struct corpus_seed; `scenario` is not set */
    struct vec runs;  /* struct found_run, of each */
    const struct plan *plan;
    const struct arguments *arguments;
    struct seed_range *ranges; /* wanted seeds; none: all */
    uint32_t range_count;
    const char *file; /* the results' scenario file, and its text */
    const char *yaml;
};

/* Returns the run to fill in, or NULL if a shorter one is kept. */
static struct found_run *keep(struct findings *findings, const struct corpus_seed *seed,
                              uint64_t events)
{
    uint32_t place = 0;
    for (; place < findings->seeds.count; place++) {
        const struct corpus_seed *other = vec_at(&findings->seeds, place);
        if (strcmp(other->cell, seed->cell) == 0 && strcmp(other->check, seed->check) == 0) {
            break;
        }
    }
    if (place == findings->seeds.count) {
        vec_push(&findings->seeds);
        struct found_run *first = vec_push(&findings->runs);
        first->events = UINT64_MAX;
        vec_init(&first->recording, 1, UINT32_MAX);
    }
    struct found_run *run = vec_at(&findings->runs, place);
    if (events >= run->events) {
        return NULL;
    }
    run->events = events;
    vec_clear(&run->recording);
    *(struct corpus_seed *)vec_at(&findings->seeds, place) = (struct corpus_seed){
        .cell = arena_strdup(&findings->arena, seed->cell),
        .check = arena_strdup(&findings->arena, seed->check),
        .seed = seed->seed,
        .why = arena_strdup(&findings->arena, seed->why),
    };
    return run;
}

static void keep_delivered(struct findings *findings, const struct corpus_seed *seed,
                           const struct delivery *delivery)
{
    struct found_run *run = keep(findings, seed, delivery->result->events);
    if (run != NULL && delivery->result->recording.count > 0) {
        recordings_pack(&findings->plan->cells[delivery->order.cell].spec, delivery->result,
                        &run->recording);
    }
}

static void keep_failing(void *context, const struct delivery *delivery)
{
    struct findings *findings = context;
    const struct run_result *result = delivery->result;
    struct corpus_seed seed = {.cell = findings->plan->cells[delivery->order.cell].label,
                               .seed = delivery->order.seed};
    bool has_reason = false;
    for (uint32_t i = 0; i < result->violations.count; i++) {
        const struct result_violation *violation = vec_at(&result->violations, i);
        has_reason = has_reason || strcmp(violation->check, result->reason) == 0;
        seed.check = violation->check;
        seed.why = violation->message;
        if (!violation->is_known) {
            keep_delivered(findings, &seed, delivery);
        }
    }
    if (result->verdict == VERDICT_ERROR && !has_reason) {
        seed.check = result->reason;
        seed.why = "";
        keep_delivered(findings, &seed, delivery);
    }
}

/* Makes the runs of a scenario. */
static int find_by_running(struct findings *findings, const struct plan *plan)
{
    const struct arguments *arguments = findings->arguments;
    struct vec orders; /* struct order */
    uint32_t cell = 0;
    if (arguments->label != NULL) {
        const int status = choose_cell(plan, arguments->name, arguments->label, &cell);
        if (status != EXIT_HELD) {
            return status;
        }
    }
    vec_init(&orders, sizeof(struct order), UINT32_MAX);
    const uint32_t end = arguments->label != NULL ? cell + 1 : plan->cell_count;
    for (uint64_t i = 0; i < plan->seed_count; i++) {
        for (uint32_t c = cell; c < end; c++) {
            const struct order order = {.seed = plan_seed(plan, i), .seed_index = i, .cell = c};
            vec_append(&orders, &order);
        }
    }
    findings->plan = plan;
    struct runs runs = {&orders, 0, plan, keep_failing, findings};
    const int status = make_runs(&runs);
    vec_release(&orders);
    return status;
}

/* file, yaml, label, check, seed, message, events, run */
static bool take_run(void *context, const struct results_row *row)
{
    struct findings *findings = context;
    const struct results_value *values = row->values;
    const struct corpus_seed seed = {.cell = values[2].text,
                                     .check = values[3].text,
                                     .seed = strtoull(values[4].text, NULL, 16),
                                     .why = values[5].text};
    bool is_wanted = findings->range_count == 0;
    for (uint32_t i = 0; i < findings->range_count; i++) {
        const struct seed_range *range = &findings->ranges[i];
        is_wanted |= seed.seed >= range->first && seed.seed - range->first < range->count;
    }
    if (findings->file == NULL) {
        findings->file = arena_strdup(&findings->arena, values[0].text);
        findings->yaml = arena_strdup(&findings->arena, values[1].text);
    }
    struct found_run *run = is_wanted ? keep(findings, &seed, (uint64_t)values[6].integer) : NULL;
    if (run != NULL) {
        run->run_id = values[7].integer;
    }
    return true;
}

static bool read_results(struct findings *findings, struct err *err)
{
    static const char sql[] =
        "SELECT o.file, o.yaml, c.label, f.name, f.seed, f.message, f.events, f.run_id FROM "
        "outcome o, "
        "outcome_cell p JOIN cell c USING(cell_id) JOIN (SELECT r.run_id, r.cell_id, r.seed, "
        "r.events, "
        "v.invariant AS name, v.message FROM run r JOIN violation v USING(run_id) WHERE NOT "
        "v.known UNION ALL SELECT r.run_id, r.cell_id, r.seed, r.events, r.reason, '' FROM run r "
        "WHERE "
        "r.verdict='error' AND NOT EXISTS (SELECT 1 FROM violation v WHERE v.run_id=r.run_id AND "
        "v.invariant=r.reason)) f USING(cell_id) WHERE (?1='' OR c.label=?1) ORDER BY p.ord, "
        "f.name, f.events, f.seed";
    const struct arguments *arguments = findings->arguments;
    const char *const parameters[] = {arguments->label != NULL ? arguments->label : ""};
    struct text path;
    uint64_t count = 0;
    text_init(&path);
    model_sqlite_single.prepare(); /* configures SQLite before its first use */
    struct results *results = NULL;
    bool is_fine = (arguments->seeds == NULL ||
                    seeds_parse(arguments->seeds, &findings->arena, &findings->ranges,
                                &findings->range_count, &count, err)) &&
                   find_results(arguments->name, &path, err) &&
                   (results = results_open(text_of(&path), RESULTS_READ, err)) != NULL &&
                   results_query(results, sql, parameters, 1, take_run, findings, err);
    for (uint32_t i = 0; i < findings->runs.count && is_fine; i++) {
        struct found_run *run = vec_at(&findings->runs, i);
        is_fine = recording_rows_read(results, run->run_id, &run->recording, err);
    }
    results_close(results, NULL);
    if (findings->file != NULL) {
        findings->file = find_origin(text_of(&path), findings->file, &findings->arena);
    }
    text_release(&path);
    return is_fine;
}

/* Is every cell with a finding unchanged since it ran? */
static bool are_same(const struct findings *findings, const struct plan *now,
                     const struct plan *then)
{
    bool are = true;
    for (uint32_t i = 0; i < findings->seeds.count && are; i++) {
        uint32_t here;
        uint32_t there;
        const struct corpus_seed *seed = vec_at(&findings->seeds, i);
        are = corpus_find(now, seed, &here) == CORPUS_WHOLE &&
              corpus_find(then, seed, &there) == CORPUS_WHOLE &&
              identity_has_same_runs(&now->cells[here].spec, &then->cells[there].spec);
    }
    return are;
}

/* Opens the scenario of the results, if it is unchanged since it ran. */
static int open_file(const struct findings *findings, struct opened *opened)
{
    const struct plan_options plan_options = {0};
    struct opened then;
    int status = open_plan(opened, findings->file, &plan_options);
    if (status != EXIT_HELD) {
        return status;
    }
    status = open_stored_plan(&then, findings->file, findings->yaml, &plan_options);
    if (status == EXIT_HELD) {
        if (!are_same(findings, &opened->plan, &then.plan)) {
            diagnostics_error(MISTAKE_DIFFERENT_SETTINGS,
                              "the results do not match the current '%s': the file has changed, or "
                              "it ran with --set. Rerun it, or write the overrides into a scenario",
                              findings->file);
            status = EXIT_USAGE;
        }
        close_plan(&then);
    }
    if (status != EXIT_HELD) {
        close_plan(opened);
    }
    return status;
}

/* Writes the recording of a finding next to the scenario, if it still applies. */
static bool save_recording(const struct plan *plan, const struct corpus_seed *seed,
                           const struct vec *kept, const char *source, struct err *err)
{
    uint32_t cell = 0;
    struct text path;
    struct vec recording;
    if (corpus_find(plan, seed, &cell) == CORPUS_NO_CELL ||
        !spec_measures_cpu(&plan->cells[cell].spec)) {
        return true;
    }
    if (kept->count == 0) {
        diagnostics_warn(MISTAKE_MISSING_RECORDING,
                         "seed 0x%llx has no recording of CPU time, so each run measures it again",
                         (unsigned long long)seed->seed);
        return true;
    }
    text_init(&path);
    vec_init(&recording, 1, UINT32_MAX);
    recordings_add_path(&path, scenario_file(plan->scenario), seed->cell, seed->seed);
    const bool is_fine =
        recordings_unpack(&plan->cells[cell], seed->seed, kept, source, &recording, err) &&
        (recording.count == 0 ||
         outfile_write(text_of(&path), OUTFILE_EDIT, kept->items, kept->count, err));
    if (is_fine && recording.count > 0) {
        printf("%s: the recording of CPU time; commit it too\n", text_of(&path));
    }
    vec_release(&recording);
    text_release(&path);
    return is_fine;
}

/* Writes the findings to the corpus in the scenario's directory. */
static int add_to_file(const struct findings *findings, const struct plan *plan)
{
    const char *file = scenario_file(plan->scenario);
    const char *slash = strrchr(file, '/');
    struct corpus corpus;
    struct err err = {0};
    uint32_t added = 0;
    if (!corpus_open_alone(&corpus, file, &err)) {
        return fail(&err);
    }
    bool is_written = true;
    for (uint32_t i = 0; i < findings->seeds.count && is_written; i++) {
        const struct found_run *run = vec_at(&findings->runs, i);
        struct corpus_seed seed = *(const struct corpus_seed *)vec_at(&findings->seeds, i);
        seed.scenario = slash == NULL ? file : slash + 1;
        added += corpus_add(&corpus, &seed) ? 1 : 0;
        is_written = save_recording(plan, &seed, &run->recording, findings->arguments->name, &err);
    }
    is_written = is_written && (added == 0 || corpus_write(&corpus, &err));
    if (is_written) {
        printf("%s: %u failing %s added, %u already saved\n", corpus.path, added,
               added == 1 ? "seed" : "seeds", findings->seeds.count - added);
    }
    corpus_close(&corpus);
    return is_written ? EXIT_HELD : fail(&err);
}

static int add_findings(struct findings *findings)
{
    const struct arguments *arguments = findings->arguments;
    const struct plan_options plan_options = {.seeds = arguments->seeds};
    struct opened opened;
    struct err err = {0};
    int status = EXIT_HELD;
    bool is_open = false;
    if (arguments->seeds != NULL && !are_results(arguments->name)) {
        status = open_plan(&opened, arguments->name, &plan_options);
        is_open = status == EXIT_HELD;
        status = is_open ? find_by_running(findings, &opened.plan) : status;
    } else if (!read_results(findings, &err)) {
        status = fail(&err);
    } else if (findings->seeds.count > 0) {
        status = open_file(findings, &opened);
        is_open = status == EXIT_HELD;
    }
    if (status == EXIT_HELD && findings->seeds.count == 0) {
        diagnostics_error(MISTAKE_NO_FAILURE,
                          "none of these runs of '%s' fails, so there is nothing to add",
                          arguments->name);
        status = EXIT_USAGE;
    }
    if (is_open) {
        status = status == EXIT_HELD ? add_to_file(findings, &opened.plan) : status;
        close_plan(&opened);
    }
    findings->plan = NULL;
    return status;
}

static int add(const struct arguments *arguments)
{
    if (arguments->name == NULL) {
        diagnostics_error(MISTAKE_MISSING_ARGUMENT,
                          "'add' needs results, or a scenario with --seed SEEDS");
        return EXIT_USAGE;
    }
    struct findings findings = {.arguments = arguments};
    arena_init(&findings.arena);
    vec_init(&findings.seeds, sizeof(struct corpus_seed), UINT32_MAX);
    vec_init(&findings.runs, sizeof(struct found_run), UINT32_MAX);
    const int status = add_findings(&findings);
    for (uint32_t i = 0; i < findings.runs.count; i++) {
        vec_release(&((struct found_run *)vec_at(&findings.runs, i))->recording);
    }
    vec_release(&findings.runs);
    vec_release(&findings.seeds);
    arena_release(&findings.arena);
    return status;
}

/* ----------------------------------------------------------------------------------------- list */

/* Does the line belong to the scenario that the command line names? */
static bool is_named(const struct arguments *arguments, const struct corpus_line *line)
{
    return line->is_seed && (arguments->name == NULL || folder_exists(arguments->name) ||
                             corpus_is_about(&line->seed, arguments->name));
}

/* Path of the scenario that a line is about. */
static const char *path_of(struct corpus *corpus, const struct corpus_seed *seed)
{
    const size_t folder = strlen(corpus->path) - strlen(CORPUS_FILE);
    return arena_printf(&corpus->arena, "%.*s%s", (int)folder, corpus->path, seed->scenario);
}

static int list(const struct arguments *arguments, struct corpus *corpus)
{
    for (uint32_t i = 0; i < corpus->lines.count; i++) {
        const struct corpus_line *line = vec_at(&corpus->lines, i);
        if (!is_named(arguments, line)) {
            continue;
        }
        fputs("squall replay ", stdout);
        print_quoted(stdout, path_of(corpus, &line->seed));
        if (line->seed.cell[0] != '\0') {
            fputs(" --cell ", stdout);
            print_quoted(stdout, line->seed.cell);
        }
        printf(" --seed 0x%016llx  # %s%s%s\n", (unsigned long long)line->seed.seed,
               line->seed.check, line->seed.why[0] == '\0' ? "" : ": ", line->seed.why);
    }
    return EXIT_HELD;
}

/* ---------------------------------------------------------------------------------------- prune */

struct pruning {
    const struct arguments *arguments;
    struct corpus *corpus;
    const char **reasons; /* why each line is removed; NULL: it is kept */
    bool *are_done;
};

static void note_passing(void *context, const struct delivery *delivery)
{
    const struct pruning *pruning = context;
    if (delivery->result->verdict == VERDICT_PASS) {
        pruning->reasons[delivery->order.seed_index] = "it passes";
    }
}

/* Evaluates all lines of one scenario. */
static int judge_lines(const struct pruning *pruning, const char *path, const struct plan *plan)
{
    struct corpus *corpus = pruning->corpus;
    struct vec orders; /* struct order */
    vec_init(&orders, sizeof(struct order), UINT32_MAX);
    for (uint32_t i = 0; i < corpus->lines.count; i++) {
        const struct corpus_line *line = vec_at(&corpus->lines, i);
        struct order order = {.seed = line->seed.seed, .seed_index = i};
        if (!line->is_seed || !corpus_is_about(&line->seed, path)) {
            continue;
        }
        pruning->are_done[i] = true;
        const enum corpus_lack lack =
            plan == NULL ? CORPUS_WHOLE : corpus_find(plan, &line->seed, &order.cell);
        if (plan == NULL) {
            pruning->reasons[i] = "the scenario does not exist";
        } else if (lack != CORPUS_WHOLE) {
            pruning->reasons[i] = arena_printf(&corpus->arena, "the scenario no longer has the %s",
                                               corpus_name_lack(&line->seed, lack, &corpus->arena));
        } else if (pruning->arguments->takes_passing) {
            vec_append(&orders, &order);
        }
    }
    struct runs runs = {&orders, 0, plan, note_passing, (void *)(uintptr_t)pruning};
    const int status = orders.count > 0 ? make_runs(&runs) : EXIT_HELD;
    vec_release(&orders);
    return status;
}

static int judge_scenario(const struct pruning *pruning, const char *path)
{
    const struct plan_options plan_options = {0};
    struct opened opened;
    if (access(path, F_OK) != 0) {
        return judge_lines(pruning, path, NULL);
    }
    int status = open_plan(&opened, path, &plan_options);
    if (status == EXIT_HELD) {
        status = judge_lines(pruning, path, &opened.plan);
        close_plan(&opened);
    }
    return status;
}

/* Returns why the line is removed, or NULL if it is kept. */
static const char *reason_of(const struct pruning *pruning, const char *text)
{
    const char *reason = NULL;
    for (uint32_t i = 0; i < pruning->corpus->lines.count; i++) {
        const struct corpus_line *line = vec_at(&pruning->corpus->lines, i);
        reason = pruning->reasons[i] != NULL && strcmp(line->text, text) == 0 ? pruning->reasons[i]
                                                                              : reason;
    }
    return reason;
}

/* Deletes the recording of a removed line, unless a remaining line has the same run. */
static void delete_recording(struct corpus *corpus, const struct corpus_seed *seed)
{
    struct text path;
    for (uint32_t i = 0; i < corpus->lines.count; i++) {
        const struct corpus_line *line = vec_at(&corpus->lines, i);
        if (line->is_seed && line->seed.seed == seed->seed &&
            strcmp(line->seed.scenario, seed->scenario) == 0 &&
            strcmp(line->seed.cell, seed->cell) == 0) {
            return;
        }
    }
    text_init(&path);
    recordings_add_path(&path, path_of(corpus, seed), seed->cell, seed->seed);
    if (unlink(text_of(&path)) == 0) {
        printf("%s: deleted\n", text_of(&path));
    }
    text_release(&path);
}

/* Takes out the lines that have a reason to go, of the file as it is now. */
static int take_out(const struct pruning *pruning)
{
    struct corpus corpus;
    struct err err = {0};
    uint32_t kept = 0;
    uint32_t seeds = 0;
    if (!corpus_open_alone(&corpus, pruning->corpus->path, &err)) {
        return fail(&err);
    }
    for (uint32_t i = 0; i < corpus.lines.count; i++) {
        struct corpus_line *line = vec_at(&corpus.lines, i);
        const char *reason = reason_of(pruning, line->text);
        seeds += line->is_seed ? 1 : 0;
        if (reason != NULL) {
            printf("%s: %s\n", line->text, reason);
        } else {
            *(struct corpus_line *)vec_at(&corpus.lines, kept++) = *line;
        }
    }
    const uint32_t gone = corpus.lines.count - kept;
    corpus.lines.count = kept;
    const bool is_written = gone == 0 || corpus_write(&corpus, &err);
    if (is_written) {
        printf("%s: removed %u of %u\n", corpus.path, gone, seeds);
    }
    for (uint32_t i = 0; i < pruning->corpus->lines.count && is_written; i++) {
        const struct corpus_line *line = vec_at(&pruning->corpus->lines, i);
        if (pruning->reasons[i] != NULL) {
            delete_recording(&corpus, &line->seed);
        }
    }
    corpus_close(&corpus);
    return is_written ? EXIT_HELD : fail(&err);
}

static int prune(const struct arguments *arguments, struct corpus *corpus)
{
    const uint32_t count = corpus->lines.count;
    struct pruning pruning = {arguments, corpus,
                              arena_alloc_array(&corpus->arena, count, sizeof(*pruning.reasons)),
                              arena_alloc_array(&corpus->arena, count, sizeof(*pruning.are_done))};
    int status = EXIT_HELD;
    for (uint32_t i = 0; i < count && status == EXIT_HELD; i++) {
        const struct corpus_line *line = vec_at(&corpus->lines, i);
        if (is_named(arguments, line) && !pruning.are_done[i]) {
            status = judge_scenario(&pruning, path_of(corpus, &line->seed));
        }
    }
    return status == EXIT_HELD ? take_out(&pruning) : status;
}

/* ---------------------------------------------------------------------------------------- names */

static bool take_file(void *context, const struct results_row *row)
{
    struct text *file = context;
    text_clear(file);
    text_add(file, row->values[0].text);
    return false;
}

/* Resolves the name of a scenario, a directory or results to a path. Returns false if none
 * exists. */
static bool find_named(const char *name, struct text *path)
{
    char room[4096];
    const char *file = find_scenario(name, room, sizeof(room));
    bool is_found = file != NULL;
    if (is_found) {
        text_add(path, file);
        return true;
    }
    const bool are_there = find_results(name, path, NULL);
    if (folder_exists(name) && (!are_there || strncmp(text_of(path), name, strlen(name)) != 0)) {
        text_clear(path);
        text_add(path, name);
        return true;
    }
    model_sqlite_single.prepare(); /* configures SQLite before its first use */
    struct results *results = are_there ? results_open(text_of(path), RESULTS_READ, NULL) : NULL;
    is_found = results != NULL &&
               results_query(results, "SELECT file FROM outcome", NULL, 0, take_file, path, NULL);
    results_close(results, NULL);
    return is_found;
}

/* Calls `act` with the corpus of the named scenario, directory or results. */
static int look_after(struct arguments *arguments,
                      int (*act)(const struct arguments *arguments, struct corpus *corpus))
{
    struct corpus corpus;
    struct err err = {0};
    struct text path;
    text_init(&path);
    int status = EXIT_USAGE;
    if (arguments->name != NULL && !find_named(arguments->name, &path)) {
        diagnostics_error(MISTAKE_UNREADABLE_FILE,
                          "'%s' is not a scenario, a directory or a results file", arguments->name);
    } else if (!corpus_open(&corpus, text_of(&path), &err)) {
        status = fail(&err);
    } else {
        arguments->name = arguments->name != NULL ? text_of(&path) : NULL;
        status = act(arguments, &corpus);
        corpus_close(&corpus);
    }
    text_release(&path);
    return status;
}

int cmd_corpus(int argc, char **argv)
{
    static const struct {
        const char *name;
        int (*act)(const struct arguments *arguments, struct corpus *corpus);
    } actions[] = {{"list", list}, {"prune", prune}};
    static const struct argp_child children[] = {{.argp = &jobs_argp}, {.argp = &trust_argp}, {0}};
    static const struct argp argp = {
        options, parse, "add|list|prune [RESULTS|SCENARIO]", doc, children, NULL, NULL};
    struct arguments arguments = {0};
    argp_parse(&argp, argc, argv, 0, NULL, &arguments);
    if (strcmp(arguments.action, "add") == 0) {
        return add(&arguments);
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(actions); i++) {
        if (strcmp(arguments.action, actions[i].name) == 0) {
            return look_after(&arguments, actions[i].act);
        }
    }
    diagnostics_error(MISTAKE_UNKNOWN_COMMAND, "corpus takes 'add', 'list' or 'prune', not '%s'",
                      arguments.action);
    return EXIT_USAGE;
}
