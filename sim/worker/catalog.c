/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Resolves names: built-in models, plugins by path, checks and thresholds. */
#include "sim/worker/catalog.h"

#include "analysis/check/names.h"
#include "analysis/measure/threshold.h"
#include "models/models.h"
#include "sim/base/base.h"
#include "sim/base/text.h"
#include "sim/host/plugin/checker.h"
#include "sim/host/plugin/plugin.h"
#include "sim/spec/cluster.h"
#include "sim/spec/judging.h"
#include "sim/spec/model.h"
#include "sim/spec/program.h"
#include "sim/worker/crash/checker_guard.h"
#include "sim/worker/software/programs.h"

#include <stdio.h>
#include <string.h>

static const char *model_names[64];
static bool is_refusing;
static bool may_run_programs;
static bool runs_nothing;
static bool has_host_failed;

#define PATH_SIZE 4096

/* Resolves a file name of the scenario in the directory `base`. Returns false if the file must not
 * be opened. */
static bool find_file(const char *name, const char *base, char path[PATH_SIZE], struct err *err)
{
    if (is_refusing) {
        return err_set(err, ERR_INPUT, "the plugin '%s' was not loaded because of --no-plugins",
                       name);
    }
    bool is_relative = name[0] != '/' && base != NULL && base[0] != '\0';
    int length =
        snprintf(path, PATH_SIZE, "%s%s%s", is_relative ? base : "", is_relative ? "/" : "", name);
    if (length < 0 || (size_t)length >= PATH_SIZE) {
        return err_set(err, ERR_INPUT, "the path of plugin '%s' is too long", name);
    }
    if (strchr(path, '/') == NULL) {
        char local[PATH_SIZE];
        snprintf(local, sizeof(local), "./%.4000s", path);
        memcpy(path, local, strlen(local) + 1);
    }
    return true;
}

static const struct sq_model *load_plugin(const char *name, const char *base, struct err *err)
{
    char path[PATH_SIZE];
    return find_file(name, base, path, err) ? plugin_load(path, err) : NULL;
}

static bool find_checker(struct spec_checker *checker, const char *name, const char *base,
                         struct err *err)
{
    char path[PATH_SIZE];
    checker->call = checker_guard_call;
    checker->table = find_file(name, base, path, err) ? checker_load(path, err) : NULL;
    if (checker->table == NULL) {
        return false;
    }
    const char *wrong = checker->table->refuse != NULL ? checker->table->refuse(checker->options)
                        : checker->options[0] != '\0'  ? "it takes no options"
                                                       : NULL;
    return wrong == NULL || err_set(err, ERR_INPUT, "plugin '%s': %s", name, wrong);
}

bool catalog_check_built(const char *name, struct err *err)
{
    const struct models_absent *absent = models_absent;
    while (absent->name != NULL && strcmp(absent->name, name) != 0) {
        absent++;
    }
    return absent->name == NULL ||
           err_input(err, MISTAKE_UNKNOWN_MODEL, "the model '%s' is not available because %s", name,
                     absent->reason);
}

static const struct sq_model *find_model(void *, const char *name, const char *base,
                                         struct err *err)
{
    if (spec_is_plugin(name)) {
        return load_plugin(name, base, err);
    }
    uint32_t count = 0;
    for (; models_builtin[count] != NULL; count++) {
        if (strcmp(models_builtin[count]->name, name) == 0) {
            return models_builtin[count];
        }
    }
    if (!catalog_check_built(name, err)) {
        return NULL;
    }
    const char *nearest = text_nearest(name, model_names, count);
    if (nearest != NULL) {
        err_input(err, err_suggest(MISTAKE_UNKNOWN_MODEL, nearest),
                  "unknown model '%s'; did you mean '%s'?", name, nearest);
    } else {
        err_input(err, MISTAKE_UNKNOWN_MODEL,
                  "unknown model '%s'; run `squall list models` to list the models, or write "
                  "'./name.so' to load a plugin",
                  name);
    }
    return NULL;
}

void catalog_refuse_plugins(void)
{
    is_refusing = true;
}

bool catalog_refuses_plugins(void)
{
    return is_refusing;
}

void catalog_allow_programs(void)
{
    may_run_programs = true;
}

bool catalog_allows_programs(void)
{
    return may_run_programs;
}

static bool is_program(const struct sq_model *model)
{
    return model == &model_process;
}

bool catalog_runs_programs(const struct run_spec *spec)
{
    uint32_t i = 0;
    while (i < spec->group_count && !is_program(spec->groups[i].model)) {
        i++;
    }
    return i < spec->group_count;
}

void catalog_run_nothing(void)
{
    runs_nothing = true;
}

bool catalog_runs_nothing(void)
{
    return runs_nothing;
}

/* Reports all missing images, so that the user can provide them together. */
static bool load_images(const struct run_spec *spec, struct diag *diag)
{
    bool has_all = true;
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        struct err err = {0};
        if (at.part->program != NULL && !models_load_images(at.part->program, &err)) {
            const struct err_kind kind = err_kind_or(&err, MISTAKE_INVALID_IMAGE);
            has_host_failed = err.code == ERR_SYSTEM;
            has_all =
                diag_error(diag, (struct spec_place){spec->file, 0, 0}, 1, kind, "%s", err.text);
            if (strcmp(kind.id, MISTAKE_MISSING_IMAGE.id) != 0) {
                break;
            }
        }
    }
    return has_all;
}

bool catalog_take_host_failure(void)
{
    const bool has_failed = has_host_failed;
    has_host_failed = false;
    return has_failed;
}

/* Compares the group with itself and with the earlier ones, whose options are valid. */
static const char *check_volumes(const struct run_spec *spec, const struct spec_group *group)
{
    const char *wrong = NULL;
    struct spec_parts at = {.spec = spec};
    while (wrong == NULL && at.part != group && spec_next_part(&at)) {
        wrong = at.part->program != NULL ? models_check_volumes(at.part->program, group->program)
                                         : NULL;
    }
    return wrong;
}

bool catalog_check_nodes(const struct run_spec *spec, struct diag *diag)
{
    const struct spec_place place = {spec->file, 0, 0};
    if (catalog_runs_programs(spec) && !may_run_programs && !runs_nothing) {
        diag_error(diag, place, 1, MISTAKE_PROCESSES_NOT_ALLOWED,
                   "this scenario runs programs on this machine ('model: process'), in separate "
                   "directories and without network access. Pass --allow-processes to permit this");
        return false;
    }
    if (!runs_nothing && !(load_images(spec, diag) && programs_check(spec, diag))) {
        return false;
    }
    if (!runs_nothing) {
        programs_match_known(spec, diag);
    }
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        const struct spec_group *group = at.part;
        const char *refusal = NULL;
        if (group->program != NULL) {
            refusal = (runs_nothing ? models_check_program : models_refuse_program)(group->program);
            refusal = refusal != NULL ? refusal : check_volumes(spec, group);
        } else if (!runs_nothing) {
            refusal = spec_refusal(group->model, group->options);
        }
        if (refusal != NULL) {
            const struct spec_program *program = spec_program_of(group);
            const bool is_named =
                spec_has_image(program) && (spec->group_count > 1 || program->pod[0] != '\0');
            diag_error(diag, place, 1, MISTAKE_INVALID_OPTION,
                       is_named ? "%s (in the container '%s')" : "%s", refusal, group->name);
            return false;
        }
    }
    return true;
}

static uint32_t group_limit(const struct sq_model *model)
{
    const struct models_limit *limit = models_limits;
    while (limit->name != NULL && strcmp(limit->name, model->name) != 0) {
        limit++;
    }
    return limit->nodes;
}

const struct catalog *catalog_get(void)
{
    static struct catalog catalog;
    if (catalog.find_model == NULL) {
        uint32_t count = 0;
        for (uint32_t i = 0; models_builtin[i] != NULL; i++) {
            ASSERT(i + 1 < ARRAY_COUNT(model_names));
            model_names[i] = models_builtin[i]->name;
            count++;
        }
        for (uint32_t i = 0; models_absent[i].name != NULL; i++) {
            ASSERT(count + 1 < ARRAY_COUNT(model_names));
            model_names[count++] = models_absent[i].name;
        }
        catalog = (struct catalog){.find_model = find_model,
                                   .find_checker = find_checker,
                                   .foreign_calls = plugin_foreign_calls,
                                   .group_limit = group_limit,
                                   .is_program = is_program,
                                   .model_names = model_names,
                                   .check_names = checks_names,
                                   .read_threshold = threshold_read,
                                   .shown = checks_shown};
    }
    return &catalog;
}

static void take_signal(struct sq_env *, const char *, int64_t)
{
}

static const struct sq_model absent = {
    .abi_version = 0, /* invalid, so that nothing boots it */
    .size = sizeof(struct sq_model),
    .name = "absent",
    .version = "",
    .description = "placeholder for a model that is not available",
    .signal = take_signal,
};

static const struct sq_model *find_or_absent(void *context, const char *name, const char *base,
                                             struct err *err)
{
    if (strcmp(name, model_process.name) == 0) {
        return &model_process; /* is_program must know it even if the build omits it */
    }
    const struct sq_model *model =
        spec_is_plugin(name) ? NULL : find_model(context, name, base, err);
    return model != NULL ? model : &absent;
}

/* Stored runs need no checker. */
static bool find_no_checker(struct spec_checker *checker, const char *, const char *, struct err *)
{
    static const struct sq_checker nobody;
    checker->table = &nobody;
    return true;
}

const struct catalog *catalog_for_judging(void)
{
    static struct catalog catalog;
    catalog = *catalog_get();
    catalog.find_model = find_or_absent;
    catalog.find_checker = find_no_checker;
    return &catalog;
}
