/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Opening a scenario: finding its file, building the plan, preparing the models that will run. */
#include "sim/campaign/open.h"

#include "analysis/check/statement.h"
#include "analysis/fleet/estimate.h"
#include "analysis/outcome/asked.h"
#include "analysis/outcome/status.h"
#include "models/models.h"
#include "sim/base/base.h"
#include "sim/base/diagnostics.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/mistakes.h"
#include "sim/base/outfile.h"
#include "sim/base/secrets.h"
#include "sim/base/vec.h"
#include "sim/host/plugin/plugin.h"
#include "sim/input/about.h"
#include "sim/input/estimator.h"
#include "sim/input/redaction.h"
#include "sim/input/scenario_overrides.h"
#include "sim/spec/cluster.h"
#include "sim/spec/judging.h"
#include "sim/spec/program.h"
#include "sim/worker/capacity.h"
#include "sim/worker/catalog.h"

#include <glob.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static bool allows_calculations;

void open_allow_calculations(void)
{
    allows_calculations = true;
}

int fail(const struct err *err)
{
    const struct err_kind other =
        err->code == ERR_INPUT ? MISTAKE_INVALID_INPUT : MISTAKE_SYSTEM_ERROR;
    diagnostics_error(err_kind_or(err, other), "%s", err->text);
    return err->code == ERR_INPUT ? EXIT_USAGE : EXIT_INTERNAL;
}

/* True if the path exists and is not a directory. */
static bool is_file(const char *path)
{
    struct stat status;
    return stat(path, &status) == 0 && !S_ISDIR(status.st_mode);
}

void installed_path(const char *what, char *path, size_t size)
{
    char program[4096];
    ssize_t length = readlink("/proc/self/exe", program, sizeof(program) - 1);
    program[length > 0 ? length : 0] = '\0';
    for (uint32_t i = 0; i < 2; i++) { /* PREFIX/bin/squall */
        char *slash = strrchr(program, '/');
        *(slash != NULL ? slash : program) = '\0';
    }
    snprintf(path, size, "%s/share/squall/%s", program, what);
}

const char *installed_scenarios(void)
{
    static char folder[4200];
    installed_path("scenarios", folder, sizeof(folder));
    return folder;
}

/* Finds the first file, by name, that matches the shell pattern. */
static bool find_by_pattern(const char *pattern, char *path, size_t size)
{
    glob_t found;
    bool is_found = glob(pattern, GLOB_NOESCAPE, NULL, &found) == 0 && is_file(found.gl_pathv[0]) &&
                    strlen(found.gl_pathv[0]) < size;
    if (is_found) {
        memcpy(path, found.gl_pathv[0], strlen(found.gl_pathv[0]) + 1);
    }
    globfree(&found);
    return is_found;
}

const char *find_scenario(const char *name, char *room, size_t size)
{
    if (is_file(name)) {
        return name;
    }
    int length = snprintf(room, size, "%s.yaml", name);
    if (length > 0 && (size_t)length < size && is_file(room)) {
        return room;
    }
    static const char *const middles[] = {"", "", "*/", "*/"};
    static const char *const endings[] = {"", ".yaml", "", ".yaml"};
    const char *const folders[] = {"scenarios", installed_scenarios()};
    const char *wanted = strncmp(name, "scenarios/", 10) == 0 ? name + 10 : name;
    for (uint32_t i = 0; wanted[0] != '\0' && i < 2 * ARRAY_COUNT(middles); i++) {
        char pattern[8192];
        length =
            snprintf(pattern, sizeof(pattern), "%s/%s%s%s", folders[i / ARRAY_COUNT(middles)],
                     middles[i % ARRAY_COUNT(middles)], wanted, endings[i % ARRAY_COUNT(middles)]);
        if (length > 0 && (size_t)length < sizeof(pattern) &&
            find_by_pattern(pattern, room, size)) {
            return room;
        }
    }
    return NULL;
}

static bool had_name(const char *path, const char *name)
{
    struct arena arena;
    struct diag unread;
    arena_init(&arena);
    diag_init(&unread);
    const char *former = about_text(yaml_load(path, &arena, &unread), "formerName");
    const bool is_former = *former != '\0' && strcmp(former, name) == 0;
    diag_release(&unread);
    arena_release(&arena);
    return is_former;
}

/* Returns the shipped scenario in `folder` that had this name or best matches it, or "". `name` is
 * a full or partial path. */
static const char *find_nearest(const char *folder, const char *name, char *nearest, size_t size)
{
    char pattern[8192];
    char word[256];
    glob_t found;
    struct vec names; /* const char * */
    const char *slash = strrchr(name, '/');
    snprintf(word, sizeof(word), "%s", slash != NULL ? slash + 1 : name);
    word[strlen(word) - (text_glob("*.yaml", word) ? 5 : 0)] = '\0';
    snprintf(pattern, sizeof(pattern), "%s/*/*.yaml", folder);
    vec_init(&names, sizeof(char *), UINT32_MAX);
    const char *text = NULL;
    if (glob(pattern, GLOB_NOESCAPE, NULL, &found) == 0) {
        for (size_t i = 0; i < found.gl_pathc && text == NULL; i++) {
            char *path = found.gl_pathv[i];
            const char *start = strrchr(path, '/') + 1;
            text = had_name(path, word) ? start : NULL;
            path[strlen(path) - 5] = '\0';
            vec_append(&names, &start);
        }
    }
    text = text != NULL ? text : text_nearest(word, names.items, names.count);
    snprintf(nearest, size, "%s", text != NULL ? text : "");
    vec_release(&names);
    globfree(&found);
    return nearest;
}

/* Loads the scenario of a file or a name. On failure it returns NULL, with the error in `diag`. */
static struct scenario *load(const char *name, const struct plan_options *options,
                             struct diag *diag)
{
    static char found[4096];
    char nearest[256];
    const char *file = find_scenario(name, found, sizeof(found));
    if (file == NULL && access(name, F_OK) != 0 &&
        (*find_nearest("scenarios", name, nearest, sizeof(nearest)) != '\0' ||
         *find_nearest(installed_scenarios(), name, nearest, sizeof(nearest)) != '\0')) {
        diag_error(diag, (struct spec_place){name, 0, 0}, 1,
                   err_suggest(MISTAKE_UNREADABLE_FILE, nearest),
                   "no such file; did you mean the scenario '%s'?", nearest);
        return NULL;
    }
    return scenario_load_for(file != NULL ? file : name, options->sets, options->set_count,
                             catalog_get(), diag); /* reports the error */
}

static void prepare(const struct sq_model *model)
{
    static struct vec done; /* const struct sq_model * */
    if (done.item_size == 0) {
        vec_init(&done, sizeof(void *), 1024);
    }
    for (uint32_t i = 0; i < done.count; i++) {
        if (*(const struct sq_model **)vec_at(&done, i) == model) {
            return;
        }
    }
    vec_append(&done, &model);
    if (plugin_is_on_sqlite(model)) {
        model_sqlite_single.prepare();
    }
    if (model->prepare != NULL) {
        model->prepare();
    }
}

/* Lists and maps of options name the files that a program runs or reads, by absolute paths. */
static void protect_named_files(const struct spec_group *group)
{
    for (uint32_t i = 0; i < group->model->option_count; i++) {
        const enum sq_option_type type = group->model->options[i].type;
        const bool has_texts = type == SQ_OPTION_LIST || type == SQ_OPTION_MAP;
        const char *text = NULL;
        for (uint32_t k = 0; has_texts && (text = spec_option_text(group, i, k)) != NULL; k++) {
            if (text[0] == '/') {
                outfile_protect(text);
            }
        }
    }
}

/* Prepares only the models that will run. A model that an override replaces may configure the same
 * library. */
static void prepare_models(const struct plan *plan)
{
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        const struct run_spec *spec = &plan->cells[i].spec;
        for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
            prepare(at.part->model);
            protect_named_files(at.part);
        }
    }
}

/* Checks that the estimators support the fleets, which needs no run. */
static bool check_fleets(const struct plan *plan, struct diag *diag)
{
    for (uint32_t i = 0; i < plan->cell_count && diag->kept < DIAG_MAX; i++) {
        const struct spec_fleet *fleet = &plan->cells[i].spec.fleet;
        struct err err = {0};
        if (fleet->is_asked && !estimate_check(fleet, &err)) {
            diag_error(diag, fleet->place, 1, MISTAKE_UNSUPPORTED_ESTIMATOR, "%s", err.text);
        }
    }
    return diag->count == 0;
}

/* May the model configure SQLite itself? All built-in models use the same configuration. */
static bool may_configure_sqlite(const struct sq_model *model)
{
    uint32_t i = 0;
    while (models_builtin[i] != NULL && models_builtin[i] != model) {
        i++;
    }
    return models_builtin[i] == NULL && model->prepare != NULL;
}

void open_prepare_sqlite(const struct run_spec *spec)
{
    bool is_set_up = false;
    for (uint32_t i = 0; i < spec->group_count; i++) {
        is_set_up = is_set_up || may_configure_sqlite(spec->groups[i].model);
    }
    if (!is_set_up) {
        model_sqlite_single.prepare();
    }
}

static void check_statement(const struct run_spec *spec, const struct spec_sql *sql,
                            struct diag *diag)
{
    struct err err = {0};
    open_prepare_sqlite(spec);
    if (!statement_check(sql->statement, &err)) {
        diag_error(diag, sql->place, 1, MISTAKE_INVALID_SQL, "%s", err.text);
    }
}

/* SQLite validates the SQL statements, so the models must configure it first. */
static bool prepare_plan(struct plan *plan, struct diag *diag)
{
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        const struct run_spec *spec = &plan->cells[i].spec;
        /* The arms of a recovery test and the variants of measured CPU time do start nodes. */
        const bool skips_programs = allows_calculations && !spec->metastability.is_asked &&
                                    !spec_measures_cpu(spec) && asked_is_estimate(spec) &&
                                    catalog_runs_programs(spec) && !catalog_allows_programs();
        if (!skips_programs && !catalog_check_nodes(spec, diag)) {
            return false;
        }
    }
    prepare_models(plan);
    for (uint32_t i = 0; i < plan->cell_count && diag->count == 0; i++) {
        const struct run_spec *spec = &plan->cells[i].spec;
        for (uint32_t k = 0; k < spec->check_count; k++) {
            if (spec->checks[k].sql != NULL) {
                check_statement(spec, spec->checks[k].sql, diag);
            }
        }
    }
    return diag->count == 0 && capacity_resolve(plan, diag);
}

/* Keeps the warnings that this process has not printed: an experiment opens its scenario often. */
static void keep_new_warnings(struct diag *diag)
{
    static struct map printed;
    uint32_t kept = 0;
    if (printed.slots == NULL) {
        map_init(&printed);
    }
    for (uint32_t i = 0; i < diag->warnings_kept; i++) {
        const struct diag_entry *warning = &diag->warnings[i];
        uint64_t key = hash_mix(hash_text(warning->text), warning->place.line);
        key = hash_mix(key, warning->place.column);
        key = warning->place.file == NULL ? key : hash_mix(key, hash_text(warning->place.file));
        if (map_find(&printed, key) == NULL) {
            map_put(&printed, key, 0);
            diag->warnings[kept++] = *warning;
        }
    }
    diag->warning_count -= diag->warnings_kept - kept;
    diag->warnings_kept = kept;
}

static void keep_error(struct opened *opened, const struct diag *diag)
{
    const struct diag_entry *first = diag->entries;
    char more[48] = "";
    opened->error_line = 0;
    if (diag->kept == 0) {
        err_set(&opened->error, ERR_INPUT, "the scenario is invalid");
        return;
    }
    if (diag->count > 1) {
        (void)snprintf(more, sizeof(more), " (first of %u errors)", diag->count);
    }
    const struct spec_place place = first->place;
    err_set(&opened->error, ERR_INPUT, "%s%s", first->text, more);
    if (place.file != NULL && place.line > 0) {
        err_wrap(&opened->error, "%s:%u:%u", place.file, place.line, place.column);
        const bool is_own =
            diag->source_count > 0 && strcmp(place.file, diag->sources[0].file) == 0;
        opened->error_line = is_own ? place.line : 0;
    } else if (place.file != NULL) {
        err_wrap(&opened->error, "%s", place.file);
    }
}

/* Plans a scenario that has been read, or NULL if reading failed. */
static int plan_scenario(struct opened *opened, const struct plan_options *options,
                         struct diag *diag)
{
    int status = EXIT_USAGE;
    if (opened->scenario != NULL) {
        const bool is_built = plan_build(&opened->plan, opened->scenario, options, diag);
        if (is_built && check_fleets(&opened->plan, diag) && prepare_plan(&opened->plan, diag)) {
            status = EXIT_HELD;
        } else {
            if (is_built) {
                status = catalog_take_host_failure() ? EXIT_INTERNAL : status;
                plan_release(&opened->plan);
            }
            scenario_free(opened->scenario);
        }
    }
    return status;
}

/* The same, but it prints and releases `diag`. */
static int open_scenario(struct opened *opened, const struct plan_options *options,
                         struct diag *diag)
{
    const int status = plan_scenario(opened, options, diag);
    if (status != EXIT_HELD) {
        keep_error(opened, diag);
    }
    keep_new_warnings(diag);
    diag_print(diag, stderr);
    diag_release(diag);
    return status;
}

int open_plan(struct opened *opened, const char *path, const struct plan_options *options)
{
    struct diag diag;
    diag_init(&diag);
    opened->scenario = load(path, options, &diag);
    if (opened->scenario != NULL) {
        estimator_choose(opened->scenario, options,
                         catalog_allows_programs() || !allows_calculations, &diag);
    }
    return open_scenario(opened, options, &diag);
}

/* Loading the scenario file reads the secrets that a stored text refers to, and those that
 * its programs could print. */
static bool find_secrets(const char *path, const char *yaml, struct diag *diag)
{
    struct arena arena;
    struct diag unread;
    arena_init(&arena);
    diag_init(&unread);
    if (redaction_undo(path, yaml, &arena) == NULL ||
        (redaction_is_applied(yaml) && !secrets_exist())) {
        scenario_free(scenario_load(path, catalog_get(), &unread));
    }
    const bool is_found = redaction_undo(path, yaml, &arena) != NULL;
    diag_release(&unread);
    arena_release(&arena);
    return is_found ||
           diag_error(
               diag, (struct spec_place){path, 0, 0}, 1, MISTAKE_MISSING_VALUE,
               "the results hold no secrets, and this scenario does not have the same ones. "
               "Restore "
               "them, export the $NAME of each --set in the printed replay command, or pass the "
               "scenario file with --seed");
}

int open_stored_plan(struct opened *opened, const char *path, const char *yaml,
                     const struct plan_options *options)
{
    struct diag diag;
    diag_init(&diag);
    diag.ignores_demands = true;
    opened->scenario = find_secrets(path, yaml, &diag)
                           ? scenario_parse(path, yaml, strlen(yaml), catalog_get(), &diag)
                           : NULL;
    return open_scenario(opened, options, &diag);
}

bool open_plan_silently(struct opened *opened, const char *yaml, struct diag *diag)
{
    opened->scenario = scenario_parse("scenario", yaml, strlen(yaml), catalog_get(), diag);
    return plan_scenario(opened, &(struct plan_options){0}, diag) == EXIT_HELD;
}

void close_plan(struct opened *opened)
{
    plan_release(&opened->plan);
    scenario_free(opened->scenario);
}
