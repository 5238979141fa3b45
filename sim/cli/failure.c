/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the run to debug. Results contain their scenario's text, so the scenario file may have
 * changed or been deleted. */
#include "sim/cli/failure.h"

#include "analysis/fleet/episode_choice.h"
#include "analysis/outcome/asked.h"
#include "analysis/outcome/status.h"
#include "analysis/results/results.h"
#include "models/models.h"
#include "sim/base/diagnostics.h"
#include "sim/base/file_type.h"
#include "sim/base/units.h"
#include "sim/campaign/folder.h"
#include "sim/cli/given_recording.h"
#include "sim/cli/mismatch.h"
#include "sim/cli/open_bundle.h"
#include "sim/cli/run_choice.h"
#include "sim/cli/run_doubts.h"
#include "sim/worker/catalog.h"
#include "sim/worker/run/limit_note.h"
#include "sim/worker/machine.h"
#include "sim/worker/run/rerun.h"
#include "sim/worker/run/seed_run.h"

#include <stdlib.h>
#include <string.h>

enum { KEY_OUT = 0x3000, KEY_CHECK, KEY_HASH };

static const struct argp_option options[] = {
    {"seed", 's', "SEED", 0, "seed of the run (default: the shortest failed run in the results)",
     0},
    {"seeds", 's', NULL, OPTION_ALIAS | OPTION_HIDDEN, NULL, 0},
    {"cell", 'c', "LABEL", 0, "configuration of a sweep, by its cell label", 0},
    {"out", KEY_OUT, "DIR", 0, "results directory (default: out/NAME)", 0},
    {"expect-hash", KEY_HASH, "DIGEST", 0, "exit with status 4 unless the run has this digest", 0},
    {0},
};

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct failure_options *asked = state->input;
    struct err err = {0};
    switch (key) {
    case 's':
        asked->has_seed = true;
        if (!units_u64(argument, &asked->seed, &err)) {
            usage_error(state, err_kind_or(&err, MISTAKE_INVALID_SEEDS), "%s", err.text);
        }
        return 0;
    case KEY_OUT:
        asked->out = argument;
        return 0;
    case KEY_HASH:
        asked->expected = parse_digest(state, argument);
        return 0;
    case 'c':
        asked->label = argument;
        return 0;
    case ARGP_KEY_ARG:
        if (state->arg_num > 0) {
            argp_usage(state);
        }
        asked->scenario = argument;
        return 0;
    case ARGP_KEY_END:
        asked->sets = shared_options.sets;
        asked->set_count = shared_options.set_count;
        return 0;
    case ARGP_KEY_NO_ARGS:
        usage_error(state, MISTAKE_MISSING_ARGUMENT, "no scenario or results given");
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

static const struct argp shared_argp = {.children = scenario_options};
static const struct argp_child children[] = {
    {.argp = &shared_argp}, {.argp = &given_recording_argp}, {0}};
const struct argp failure_argp = {options, parse, NULL, NULL, children, NULL, NULL};

static error_t parse_check(int key, char *argument, struct argp_state *state)
{
    struct failure_options *asked = state->input;
    if (key == ARGP_KEY_INIT) {
        state->child_inputs[0] = asked;
    } else if (key == KEY_CHECK) {
        asked->check = argument;
    }
    return key == ARGP_KEY_INIT || key == KEY_CHECK ? 0 : ARGP_ERR_UNKNOWN;
}

static const struct argp_option check_options[] = {
    {"check", KEY_CHECK, "NAME", 0, "name of the check (default: the first that fails in the run)",
     0},
    {0}};
static const struct argp_child check_children[] = {{&failure_argp, 0, NULL, 0}, {0}};
const struct argp failure_check_argp = {check_options,  parse_check, NULL, NULL,
                                        check_children, NULL,        NULL};

void failure_parse_output(struct argp_state *state, struct failure_options *asked, const char *name)
{
    struct text path;
    text_init(&path);
    if (!folder_exists(name)) {
        asked->output = name;
    } else if (find_results(name, &path, NULL)) {
        asked->out = name;
    } else {
        usage_error(
            state, MISTAKE_MISSING_RESULTS,
            "'%s' is a directory without results; -o takes an output file or a results directory",
            name);
    }
    text_release(&path);
}

static error_t parse_output(int key, char *argument, struct argp_state *state)
{
    if (key == ARGP_KEY_INIT) {
        state->child_inputs[0] = state->input;
    } else if (key == 'o') {
        failure_parse_output(state, state->input, argument);
    }
    return key == ARGP_KEY_INIT || key == 'o' ? 0 : ARGP_ERR_UNKNOWN;
}

static const struct argp_option output_options[] = {
    {"output", 'o', "FILE", 0,
     "write to FILE (default: standard output); a results directory is treated as --out", 0},
    {0}};
static const struct argp_child output_children[] = {{&failure_check_argp, 0, NULL, 0}, {0}};
const struct argp failure_output_argp = {output_options,  parse_output, NULL, NULL,
                                         output_children, NULL,         NULL};

/* ------------------------------------------------------------------------------------- results */

struct choice {
    struct arena arena;
    uint64_t seed;
    const char *label; /* NULL: there is no such run */
    const char *file;
    const char *yaml;
    int64_t cell_id;
    const char *params;    /* as cell.params_json */
    const char *command;   /* replays the cell from the scenario file; "": not stored */
    const char *settings;  /* PATH=VALUE of each axis, one per line */
    const char *threshold; /* the crossed threshold that names the run; "": none */
    int64_t run_id;
    struct episode_choice episode;
    bool has_overrides; /* the campaign was run with --set */
    bool is_failing;
    bool is_experiment;
    bool is_other_build;
    bool refuses_bundles;
};

static uint32_t count_parts(const char *text, const char *part)
{
    uint32_t count = 0;
    for (const char *at = strstr(text, part); at != NULL; at = strstr(at + 1, part)) {
        count++;
    }
    return count;
}

/* An experiment stores the path of its scenario only in the replay command, quoted for a shell. */
static const char *file_in_command(const char *command, struct arena *arena)
{
    static const char head[] = "squall replay ";
    if (strncmp(command, head, strlen(head)) != 0) {
        return "";
    }
    char *file = arena_strdup(arena, command);
    size_t length = 0;
    bool is_quoted = false;
    for (const char *at = command + strlen(head); *at != '\0' && (is_quoted || *at != ' '); at++) {
        if (*at == '\'') {
            is_quoted = !is_quoted;
        } else {
            at += !is_quoted && at[0] == '\\' && at[1] != '\0' ? 1 : 0;
            file[length++] = *at;
        }
    }
    file[length] = '\0';
    return file;
}

static bool take_run(void *context, const struct results_row *row)
{
    struct choice *choice = context;
    choice->seed = strtoull(row->values[0].text, NULL, 16);
    choice->label = arena_strdup(&choice->arena, row->values[1].text);
    choice->file = arena_strdup(&choice->arena, row->values[2].text);
    choice->yaml = arena_strdup(&choice->arena, row->values[3].text);
    choice->params = arena_strdup(&choice->arena, row->values[4].text);
    choice->command = arena_strdup(&choice->arena, row->values[5].text);
    choice->settings = arena_strdup(&choice->arena, row->values[6].text);
    choice->is_failing = row->values[7].integer != 0;
    choice->is_experiment = row->values[8].integer != 0;
    if (choice->is_experiment) {
        choice->file = file_in_command(choice->command, &choice->arena);
    }
    choice->is_other_build = strcmp(row->values[9].text, build_version()) != 0;
    choice->cell_id = row->values[10].integer;
    choice->threshold = arena_strdup(&choice->arena, row->values[11].text);
    const char *episode = episode_label_in(row->values[12].text);
    choice->run_id = row->values[13].integer;
    (void)snprintf(choice->episode.label, sizeof(choice->episode.label), "%s",
                   episode != NULL ? episode : "");
    /* The command has one --set for each axis, and one for each override. */
    choice->has_overrides =
        count_parts(choice->command, " --set ") > count_parts(choice->settings, "\n");
    return false;
}

/* The shortest failing run that the options allow: of the newest campaign, or of an experiment.
 * Without one, it is the run that a crossed threshold names, or another run of such a cell. If
 * --check names a crossed threshold, its run comes first. */
static bool choose_run(const char *path, const struct failure_options *asked, struct choice *choice,
                       struct err *err)
{
    static const char sql[] =
        "WITH crossed AS MATERIALIZED (SELECT cell_id, ord, name, replay, iif(replay='', '', "
        "substr(replay, "
        "instr(replay, ' --seed 0x')+8, 18)) AS seed, ?4<>'' AND (name=?4 OR instr(name, "
        "?4||':')=1 "
        "OR instr(name, ?4||'{')=1) AS is_asked FROM claim WHERE kind='threshold' AND status=99), "
        "best AS (SELECT r.seed, r.cell_id, r.verdict IN ('fail','error') AS violates, "
        "r.cell_id IN (SELECT cell_id FROM crossed) AS crosses, k.name AS threshold, iif(r.verdict "
        "IN ('fail','error') AND k.is_asked IS NOT 1, '', k.replay) AS replay, r.run_id FROM run r "
        "JOIN "
        "cell c USING(cell_id) LEFT JOIN crossed k ON k.cell_id=r.cell_id AND k.seed=r.seed "
        "WHERE (r.cell_id IN (SELECT cell_id FROM outcome_cell) OR "
        "NOT EXISTS (SELECT 1 FROM outcome)) AND (?3<>'' OR violates OR crosses) AND "
        "(?1='' OR r.seed=?1) AND (?2='' OR c.label=?2) ORDER BY k.is_asked IS 1 DESC, "
        "violates DESC, iif(violates, 0, k.ord) NULLS LAST, iif(violates, 1, crosses) DESC, "
        "r.events, r.run_id LIMIT 1) "
        "SELECT b.seed, c.label, o.file, coalesce(o.yaml, s.yaml), c.params, p.command, (SELECT "
        "group_concat(name||'='||value||char(10), '') FROM cell_param WHERE cell_id=c.cell_id), "
        "b.violates OR b.crosses, o.yaml IS NULL, d.version, c.cell_id, b.threshold, b.replay, "
        "b.run_id FROM best b "
        "JOIN cell c USING(cell_id) JOIN scenario "
        "s USING(scenario_id) JOIN build d USING(build_id) LEFT JOIN cell_replay p USING(cell_id) "
        "LEFT JOIN outcome o";
    char seed[32] = "";
    if (asked->has_seed) {
        snprintf(seed, sizeof(seed), "0x%016llx", (unsigned long long)asked->seed);
    }
    const char *const parameters[] = {seed, asked->label != NULL ? asked->label : "",
                                      asked->takes_any ? "any" : "",
                                      asked->check != NULL ? asked->check : ""};
    struct results *results = results_open(path, RESULTS_READ, err);
    const bool is_read = results != NULL &&
                         results_query(results, sql, parameters, 4, take_run, choice, err) &&
                         (choice->episode.label[0] != '\0' ||
                          episode_choose(results, choice->run_id, NULL, &choice->episode, err));
    struct err later = {0};
    results_close(results, &later);
    return is_read && (choice->label != NULL ||
                       err_input(err, MISTAKE_NO_MATCH, "'%.200s' contains no matching run%s", path,
                                 asked->takes_any ? "" : " that failed"));
}

/* Splits lines of PATH=VALUE into overrides. */
static struct plan_options split_settings(const char *settings, struct arena *arena)
{
    const uint32_t count = count_parts(settings, "\n");
    const char **sets = arena_alloc_array(arena, count + 1, sizeof(const char *));
    for (uint32_t i = 0; i < count; i++) {
        const size_t length = strcspn(settings, "\n");
        sets[i] = arena_strndup(arena, settings, length);
        settings += length + 1;
    }
    return (struct plan_options){.sets = sets, .set_count = count, .skips_text = true};
}

/* Earlier versions stored a sweep with the defaults of its first cell, which can be wrong for the
 * other cells (plan_text.h). The scenario file has the right ones, if it still gives that text. */
static void prefer_unchanged_file(struct opened *opened)
{
    static const struct plan_options cells_only = {.skips_text = true};
    struct arena arena;
    struct diag diag;
    arena_init(&arena);
    diag_init(&diag);
    const char *path = arena_strdup(&arena, scenario_file(opened->scenario));
    struct scenario *file = scenario_load(path, catalog_get(), &diag);
    const char *now = file != NULL ? scenario_canonical(file, NULL, 0, &arena, &diag) : NULL;
    const char *then = scenario_canonical(opened->scenario, NULL, 0, &arena, &diag);
    struct opened unchanged;
    if (now != NULL && then != NULL && strcmp(now, then) == 0 &&
        open_plan(&unchanged, path, &cells_only) == EXIT_HELD) {
        /* Opening the file can choose another estimator than the stored run had. */
        if (unchanged.plan.cells[0].spec.fleet.estimator ==
            opened->plan.cells[0].spec.fleet.estimator) {
            close_plan(opened);
            *opened = unchanged;
        } else {
            close_plan(&unchanged);
        }
    }
    scenario_free(file);
    diag_release(&diag);
    arena_release(&arena);
}

static int open_file(struct opened *opened, const struct choice *choice, const char *file,
                     const struct plan_options *settings)
{
    if (choice->refuses_bundles && needs_bundle(file)) {
        diagnostics_error(MISTAKE_WRONG_FILE_KIND,
                          "this command cannot use the bundle of '%s'. Compare recordings of "
                          "`squall replay --record` instead",
                          file);
        return EXIT_USAGE;
    }
    return open_input(opened, file, choice->yaml, settings);
}

/* Opens the stored scenario of the chosen run. The axes of an experiment are not part of that text,
 * so they become overrides. Labels depend on the scenario format, so the stored one is kept. */
static int open_choice(struct failure *failure, const struct choice *choice, const char *path)
{
    struct arena arena;
    arena_init(&arena);
    const char *settings = choice->is_experiment ? choice->settings : "";
    const struct plan_options stored = split_settings(settings, &arena);
    const int status =
        open_file(&failure->opened, choice, find_origin(path, choice->file, &arena), &stored);
    arena_release(&arena);
    if (status != EXIT_HELD) {
        return status;
    }
    struct plan *plan = &failure->opened.plan;
    if (choice->is_other_build && plan->cell_count > 1 && !host_view_is_rooted() &&
        file_type_of(scenario_file(plan->scenario)) == FILE_TYPE_SCENARIO) {
        prefer_unchanged_file(&failure->opened);
    }
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        if (plan->cell_count == 1 || strcmp(plan->cells[i].params_json, choice->params) == 0) {
            plan->cells[i].label = arena_strdup(&plan->arena, choice->label);
        }
    }
    failure->cell_id = choice->cell_id;
    failure->command =
        choice->command[0] != '\0' ? arena_strdup(&plan->arena, choice->command) : NULL;
    return EXIT_HELD;
}

static int open_results(struct failure *failure, const struct failure_options *asked,
                        struct choice *choice)
{
    struct text path;
    struct err err = {0};
    text_init(&path);
    const bool is_found = find_results(asked->scenario, &path, &err) &&
                          choose_run(text_of(&path), asked, choice, &err);
    const int status = is_found ? open_choice(failure, choice, text_of(&path)) : fail(&err);
    text_release(&path);
    return status;
}

/* Was the chosen run made with settings that no cell of the scenario file has? */
static bool has_other_settings(const struct plan *plan, const struct choice *choice)
{
    bool has_cell = false;
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        has_cell = has_cell || strcmp(plan->cells[i].label, choice->label) == 0;
    }
    return choice->has_overrides || !has_cell;
}

/* Replaces the plan of the scenario file with the stored one. On failure the first one stays. */
static int take_stored_settings(struct failure *failure, const struct choice *choice,
                                const char *path)
{
    struct failure stored = {0};
    const int status = open_choice(&stored, choice, path);
    if (status == EXIT_HELD) {
        diagnostics_warn(MISTAKE_DIFFERENT_SETTINGS,
                         "'%s' has different settings than '%s'; using the stored settings", path,
                         failure->opened.plan.cells[0].spec.file);
        close_plan(&failure->opened);
        *failure = stored;
    }
    return status;
}

/* Chooses the seed and the cell if no seed was given: the scenario's only seed, or a run of its
 * results. A stored seed is meaningful only with the stored settings. */
static int choose_seed(struct failure *failure, const struct failure_options *asked,
                       struct choice *choice)
{
    const struct plan *plan = &failure->opened.plan;
    struct text path;
    struct err err = {0};
    int status = EXIT_HELD;
    const bool is_single = plan->seed_count == 1;
    const bool is_named = is_single && (plan->cell_count == 1 || asked->label != NULL);
    text_init(&path);
    choice->label = NULL;
    const bool is_found = asked->set_count == 0 && find_results_of(plan, asked->out, &path);
    const bool is_chosen = is_found && choose_run(text_of(&path), asked, choice, &err);
    if (is_chosen && !asked->keeps_settings && (choice->is_failing || !is_named) &&
        has_other_settings(plan, choice)) {
        status = take_stored_settings(failure, choice, text_of(&path));
    } else if (is_named || (is_single && !is_chosen)) {
        choice->seed = plan_seed(plan, 0);
        choice->label = asked->label;
    } else if (!is_found) {
        diagnostics_error(MISTAKE_MISSING_ARGUMENT,
                          "'%s' has several seeds and no results; pass --seed SEED or a results "
                          "directory",
                          asked->scenario);
        status = EXIT_USAGE;
    } else if (!is_chosen) {
        status = fail(&err);
    }
    text_release(&path);
    return status;
}

/* -------------------------------------------------------------------------------------- public */

static int take_cell(struct failure *failure, const struct failure_options *asked,
                     const char *label)
{
    uint32_t index;
    const int status = choose_cell(&failure->opened.plan, asked->scenario, label, &index);
    if (status != EXIT_HELD) {
        return status;
    }
    ASSERT(failure->opened.plan.cells != NULL);
    failure->cell = &failure->opened.plan.cells[index];
    if (!asked->takes_estimates && asked_is_estimate(&failure->cell->spec)) {
        diagnostics_error(MISTAKE_UNSUPPORTED_SCENARIO,
                          "'%s' only estimates availability, so it has no runs to debug",
                          asked->scenario);
        return EXIT_USAGE;
    }
    return EXIT_HELD;
}

/* The inputs are known now, and the long work has not started. */
static int check_output(const struct failure_options *asked)
{
    struct err err = {0};
    const bool is_allowed =
        asked->output == NULL || outfile_check(asked->output, asked->output_kind, &err);
    return is_allowed ? EXIT_HELD : fail(&err);
}

static void tell_choice(const struct failure *failure)
{
    const bool is_sweep = failure->opened.plan.cell_count > 1;
    diagnostics_warn(MISTAKE_DEFAULT_SEED, "no --seed given, so using seed 0x%llx%s%s",
                     (unsigned long long)failure->seed, is_sweep ? " of the configuration " : "",
                     is_sweep ? failure->cell->label : "");
}

/* `context` is a struct stored_question. */
static uint64_t find_digest(const void *context)
{
    const struct stored_question *run = context;
    struct runner runner;
    runner_init_watched(&runner, NULL, 0, RUNNER_CLOCK_OFF);
    const struct seed_request request = runner_request(&runner, run->cell, run->seed);
    const uint64_t digest = rerun(&request);
    runner_release(&runner);
    return digest;
}

static const char *results_name(const struct failure_options *asked)
{
    return are_results(asked->scenario) ? asked->scenario : asked->out;
}

struct stored_question failure_question(const struct failure *failure,
                                        const struct failure_options *asked)
{
    return (struct stored_question){.cell = failure->cell,
                                    .cell_id = failure->cell_id,
                                    .sets = asked->sets,
                                    .set_count = asked->set_count,
                                    .seed = failure->seed};
}

void failure_explain_digest(const struct failure *failure, const struct failure_options *asked,
                            const struct stored_question *original, uint64_t digest,
                            struct mismatch_rerun rerun)
{
    struct mismatch mismatch;
    mismatch_init(&mismatch, &failure->cell->spec);
    mismatch_compare_expected(&mismatch, &failure->opened.plan, original, results_name(asked));
    mismatch_decide(&mismatch, digest, rerun);
    mismatch_print(&mismatch, stderr);
    mismatch_release(&mismatch);
}

/* Makes the run, and reports a file that its bundle lacks. */
static int check_files(const struct cell *cell, uint64_t seed, uint64_t *digest)
{
    struct run_result result;
    struct runner runner;
    result_init(&result);
    runner_init_watched(&runner, NULL, 0, RUNNER_CLOCK_OFF);
    const struct seed_request request = runner_request(&runner, cell, seed);
    seed_run(&request, (struct seed_options){.extent = SEED_WITHOUT_CONTROLS}, &result);
    runner_release(&runner);
    const char *lacking = limit_note_lacking(&result);
    const int status = lacking != NULL ? EXIT_UNKNOWN : EXIT_HELD;
    if (lacking != NULL) {
        diagnostics_error(MISTAKE_INCOMPLETE_BUNDLE, "%s", lacking);
    }
    *digest = result.digest;
    result_release(&result);
    return status;
}

int failure_check_bundle(const struct cell *cell, uint64_t seed)
{
    uint64_t digest;
    return host_view_is_rooted() && catalog_runs_programs(&cell->spec)
               ? check_files(cell, seed, &digest)
               : EXIT_HELD;
}

/* Users turn a printed replay command into another command, and keep its --expect-hash. */
static int check_run(struct failure *failure, const struct failure_options *asked,
                     bool has_own_seed)
{
    struct stored_question run = failure_question(failure, asked);
    run_doubts_warn_stored(&failure->opened.plan, &run, results_name(asked));
    run.digest = bundle_expected_digest(asked->expected, has_own_seed && asked->set_count == 0);
    int status = given_recording_load(&failure->opened.plan, &run, results_name(asked));
    if (status == EXIT_HELD) {
        const struct run_choice choice = {.run = run, .out = results_name(asked)};
        struct run_result judged;
        result_init(&judged);
        failure->is_replaced = run_choice_apply(&choice, &failure->opened.plan, &judged);
        result_release(&judged);
    }
    if (status != EXIT_HELD || run.digest == NULL) {
        return status != EXIT_HELD ? status : failure_check_bundle(run.cell, run.seed);
    }
    uint64_t digest;
    status = check_files(run.cell, run.seed, &digest);
    if (status != EXIT_HELD || digest == strtoull(run.digest, NULL, 16)) {
        return status;
    }
    diagnostics_error(MISTAKE_DIFFERENT_DIGEST,
                      "the run has the digest %016llx instead of %s, so it is not the original "
                      "run. To use it anyway, %s",
                      (unsigned long long)digest, run.digest,
                      host_view_is_rooted() && run.digest == bundle_in_use()->digest
                          ? "pass its seed with --seed"
                          : "omit --expect-hash");
    failure_explain_digest(failure, asked, &run, digest,
                           (struct mismatch_rerun){find_digest, &run});
    return EXIT_NONDETERMINISM;
}

int failure_open(struct failure *failure, const struct failure_options *asked)
{
    const struct plan_options plan_options = {.sets = asked->sets, .set_count = asked->set_count};
    struct choice choice = {
        .seed = asked->seed, .label = asked->label, .refuses_bundles = asked->refuses_bundles};
    *failure = (struct failure){0};
    if (are_results(asked->scenario) || is_bundle(asked->scenario)) {
        model_sqlite_single.prepare(); /* these need SQLite before their scenario is known */
    }
    arena_init(&choice.arena);
    int status = EXIT_HELD;
    bool has_seed = true;
    const bool has_own_seed = !asked->has_seed && is_bundle(asked->scenario);
    if (has_own_seed) {
        status = open_file(&failure->opened, &choice, asked->scenario, &plan_options);
        choice.seed = status == EXIT_HELD ? bundle_in_use()->seed : 0;
    } else if (are_results(asked->scenario) && asked->set_count > 0) {
        diagnostics_error(
            MISTAKE_CONFLICTING_OPTIONS,
            "--set cannot change the stored results '%s'; name the scenario file instead",
            asked->scenario);
        status = EXIT_USAGE;
    } else if (are_results(asked->scenario)) {
        choice.label = NULL;
        status = open_results(failure, asked, &choice);
    } else {
        status = open_file(&failure->opened, &choice, asked->scenario, &plan_options);
        has_seed = asked->has_seed;
    }
    if (status == EXIT_HELD) {
        open_prepare_sqlite(&failure->opened.plan.cells[0].spec);
        status = has_seed ? EXIT_HELD : choose_seed(failure, asked, &choice);
        failure->seed = choice.seed;
        if (status == EXIT_HELD && choice.threshold != NULL && choice.threshold[0] != '\0') {
            failure->threshold = arena_strdup(&failure->opened.plan.arena, choice.threshold);
        }
        if (status == EXIT_HELD && choice.episode.label[0] != '\0') {
            failure->episode = arena_strdup(&failure->opened.plan.arena, choice.episode.label);
        }
        status = status == EXIT_HELD ? take_cell(failure, asked, choice.label) : status;
        status = status == EXIT_HELD ? check_output(asked) : status;
        if (status == EXIT_HELD && !asked->is_replay) {
            status = check_run(failure, asked, has_own_seed);
        }
        if (status != EXIT_HELD) {
            close_plan(&failure->opened);
        } else if (!asked->has_seed && !has_own_seed) {
            tell_choice(failure);
        }
    }
    arena_release(&choice.arena);
    return status;
}

void failure_close(struct failure *failure)
{
    close_plan(&failure->opened);
}

void failure_suggest(const struct plan *plan, const char *out, uint64_t seed, uint32_t cell)
{
    const struct failure_options any = {.label = NULL};
    struct choice choice = {.label = NULL};
    struct text path;
    struct err err = {0};
    text_init(&path);
    arena_init(&choice.arena);
    const bool is_chosen =
        find_results_of(plan, out, &path) && choose_run(text_of(&path), &any, &choice, &err);
    (void)fflush(stdout); /* the hint comes last; main reports a failure */
    if (is_chosen && has_other_settings(plan, &choice)) {
        fputs("squall: a run with different settings failed; replay it with: squall replay ",
              stderr);
        print_quoted(stderr, text_of(&path));
        fputc('\n', stderr);
    } else if (is_chosen &&
               (choice.seed != seed ||
                (plan->cell_count > 1 && strcmp(choice.label, plan->cells[cell].label) != 0))) {
        fprintf(stderr,
                "squall: replayed the default seed, 0x%llx; for the shortest failed run, pass "
                "--seed 0x%llx",
                (unsigned long long)seed, (unsigned long long)choice.seed);
        if (plan->cell_count > 1) {
            fputs(" --cell ", stderr);
            print_quoted(stderr, choice.label);
        }
        fputc('\n', stderr);
    }
    arena_release(&choice.arena);
    text_release(&path);
}

/* Finds the stored run, if it has failed and has a digest. */
static bool find_stored_failure(const struct failure *failure, const struct failure_options *asked,
                                struct stored_digest *stored)
{
    const struct stored_question run = failure_question(failure, asked);
    struct text path;
    bool is_found = false;
    text_init(&path);
    if (find_results_of(&failure->opened.plan, results_name(asked), &path)) {
        struct results *results = results_open(text_of(&path), RESULTS_READ, NULL);
        is_found = results != NULL && stored_digest_find(results, &run, stored, NULL) &&
                   stored->has_failed && stored->hex[0] != '\0';
        results_close(results, NULL); /* nothing was written */
    }
    text_release(&path);
    return is_found;
}

void failure_explain_pass(const struct failure *failure, const struct failure_options *asked)
{
    struct stored_digest stored;
    /* The scenario of an episode has no plan and no stored runs. */
    if (failure->opened.scenario == NULL || failure->is_replaced ||
        !find_stored_failure(failure, asked, &stored)) {
        return;
    }
    struct stored_question run = failure_question(failure, asked);
    const uint64_t digest = find_digest(&run);
    if (digest == strtoull(stored.hex, NULL, 16)) {
        return;
    }
    diagnostics_warn(MISTAKE_DIFFERENT_DIGEST,
                     "the stored run failed with %s, but this run has the digest %016llx instead "
                     "of %s",
                     stored.reason, (unsigned long long)digest, stored.hex);
    run.digest = stored.hex;
    failure_explain_digest(failure, asked, &run, digest,
                           (struct mismatch_rerun){find_digest, &run});
}

int failure_is_none(const struct failure *failure, const struct failure_options *asked,
                    const char *to_do)
{
    diagnostics_error(MISTAKE_NO_FAILURE, "seed 0x%llx does not fail %s, so there is nothing to %s",
                      (unsigned long long)failure->seed,
                      asked->check != NULL ? asked->check : "any check", to_do);
    failure_explain_pass(failure, asked);
    return EXIT_USAGE;
}

int failure_write(const struct failure_options *asked, const struct text *text)
{
    struct err err = {0};
    if (asked->output == NULL) {
        (void)fwrite(text_of(text), 1, text->length, stdout); /* main reports a failure */
    } else if (!outfile_write(asked->output, asked->output_kind, text->data, text->length, &err)) {
        return fail(&err);
    }
    return EXIT_HELD;
}
