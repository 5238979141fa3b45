/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A bundle cannot hold the CPU or squall's own libraries, so those are compared. */
#include "sim/cli/open_bundle.h"

#include "sim/base/architecture.h"
#include "sim/base/diagnostics.h"
#include "sim/base/file_type.h"
#include "sim/base/outfile.h"
#include "sim/campaign/recordings.h"
#include "sim/core/engine.h"
#include "sim/input/source.h"
#include "sim/migrate/migrate.h"
#include "sim/spec/cluster.h"
#include "sim/worker/catalog.h"
#include "sim/worker/software/cpu_features.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static struct run_bundle own;
static char own_path[PATH_MAX];
static struct arena memory;

bool is_bundle(const char *path)
{
    return file_starts_with(path, RUN_BUNDLE_GZIP_MAGIC) ||
           file_starts_with(path, RUN_BUNDLE_MANIFEST);
}

bool needs_bundle(const char *path)
{
    char room[PATH_MAX];
    const char *file = find_scenario(path, room, sizeof(room));
    return file != NULL && (is_bundle(path) || file_starts_with(file, BUNDLE_LINE));
}

const struct run_bundle *bundle_in_use(void)
{
    return host_view_is_rooted() ? &own : NULL;
}

void bundle_add_line(struct text *scenario)
{
    if (host_view_is_rooted()) {
        text_printf(scenario, BUNDLE_LINE "%.*s\n", (int)strcspn(own_path, "\r\n"), own_path);
    }
}

/* The engine's number covers neither the analysis nor all that real programs can observe. */
bool bundle_is_foreign(void)
{
    return host_view_is_rooted() &&
           (own.engine != ENGINE_NUMBER || !text_glob(SQUALL_VERSION " *", own.version));
}

const char *bundle_expected_digest(const char *asked, bool is_packed_run)
{
    const char *digest =
        asked == NULL && is_packed_run && own.digest[0] != '\0' ? own.digest : asked;
    return digest != NULL && bundle_is_foreign() && strcmp(digest, own.digest) == 0 ? NULL : digest;
}

const char *bundle_models(const struct run_spec *spec, struct arena *arena)
{
    const char *versions = "";
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        const char *version = at.part->model->version;
        if (version != NULL && strstr(versions, version) == NULL) {
            versions =
                arena_printf(arena, "%s%s%s", versions, versions[0] != '\0' ? "; " : "", version);
        }
    }
    return versions;
}

static void compare_machine(const struct run_bundle *bundle, struct plan *plan)
{
    const struct run_spec *spec = &plan->cells[0].spec;
    const char *models = bundle_models(spec, &plan->arena);
    virtual_cpu_adopt(bundle->cpu_features);
    if (catalog_runs_programs(spec) && bundle->cpu_features != cpu_features_of_run(spec)) {
        struct text difference;
        text_init(&difference);
        cpu_features_describe(bundle->cpu_features, cpu_features_of_run(spec), &difference);
        diagnostics_warn(MISTAKE_CHANGED_CPU,
                         "the bundle was made with other CPU features (%s), so the run may differ",
                         text_of(&difference));
        text_release(&difference);
    }
    if (catalog_runs_programs(spec) && !bundle->view.knows_omissions) {
        diagnostics_warn(MISTAKE_INCOMPLETE_BUNDLE,
                         "this early bundle does not say which files it has left out. If a run "
                         "other than the packed one needs such a file, it finds none");
    }
    if (strcmp(models, bundle->models) != 0) {
        diagnostics_warn(MISTAKE_BUNDLE_VERSION,
                         "the bundle was made with the models '%s', and this replay has '%s', so "
                         "the run may differ",
                         bundle->models, models);
    }
}

/* Returns the bundle's path. For a scenario, it also reads the text, which the view will hide. */
static const char *find_bundle(const char *path, const char **yaml, struct diag *diag)
{
    struct text text;
    text_init(&text);
    const char *file = is_bundle(path) ? path : NULL;
    if (file == NULL && source_load(path, SOURCE_BYTES_MAX, &text, diag)) {
        const char *name = text_of(&text) + strlen(BUNDLE_LINE);
        const int directory =
            name[0] == '/' || strchr(path, '/') == NULL ? 0 : (int)(strrchr(path, '/') - path) + 1;
        file = arena_printf(&memory, "%.*s%.*s", directory, path, (int)strcspn(name, "\r\n"), name);
        *yaml = *yaml != NULL ? *yaml : arena_strdup(&memory, text_of(&text));
    }
    text_release(&text);
    return file;
}

/* Built-in models give the same runs on every architecture. */
static bool check_architecture(const struct run_bundle *bundle, struct err *err)
{
    return !bundle->has_machine_code ||
           architecture_find(bundle->architecture) == architecture_own() ||
           err_input(err, MISTAKE_OTHER_ARCHITECTURE,
                     "the bundle has code for %.20s, and this machine is %s. Replay it on an "
                     "%.20s machine or in an emulated virtual machine, or run the scenario here",
                     bundle->architecture, architecture_own()->name, bundle->architecture);
}

static int enter(const char *path, const char **yaml, struct err *err)
{
    struct diag diag;
    diag_init(&diag);
    arena_init(&memory);
    const char *file = find_bundle(path, yaml, &diag);
    diag_print(&diag, stderr);
    diag_release(&diag);
    if (file == NULL) {
        return EXIT_USAGE;
    }
    outfile_protect(file);
    const bool is_read = run_bundle_read(file, &memory, &own, err);
    if (is_read) {
        migrate_bundle(&own, &memory);
    }
    if (!is_read || !check_architecture(&own, err)) {
        err_wrap(err, "'%.200s'", file);
        return fail(err);
    }
    if (realpath(file, own_path) == nullptr) {
        (void)snprintf(own_path, sizeof(own_path), "%s", file);
    }
    own.view.name = arena_strdup(&memory, path);
    host_view_enter(&own.view);
    if (bundle_is_foreign()) {
        diagnostics_warn(MISTAKE_BUNDLE_VERSION,
                         "the bundle was made by squall %s, and this is " SQUALL_VERSION
                         ", so the run may differ (engine %" PRIu64 " there, %d here)",
                         own.version, own.engine, ENGINE_NUMBER);
    }
    return EXIT_HELD;
}

int open_input(struct opened *opened, const char *path, const char *yaml,
               const struct plan_options *options)
{
    const bool is_first = !host_view_is_rooted();
    char room[PATH_MAX];
    *opened = (struct opened){0};
    const char *file = needs_bundle(path) ? find_scenario(path, room, sizeof(room)) : NULL;
    if (file != NULL) {
        path = file;
    } else if (yaml != NULL && strncmp(yaml, HOST_VIEW_MARK, strlen(HOST_VIEW_MARK)) == 0) {
        err_input(&opened->error, MISTAKE_UNREADABLE_FILE,
                  "the results need the bundle of '%.300s', which is no longer there", path);
        return fail(&opened->error);
    } else if (is_first) {
        return yaml != NULL ? open_stored_plan(opened, path, yaml, options)
                            : open_plan(opened, path, options);
    }
    if (!is_first && !is_same_file(path, own.view.name)) {
        err_input(&opened->error, MISTAKE_CONFLICTING_OPTIONS,
                  "the results are of '%.200s', and not of '%.200s'. Pass --seed", path,
                  own.view.name);
        return fail(&opened->error);
    }
    int status = is_first ? enter(path, &yaml, &opened->error) : EXIT_HELD;
    if (status != EXIT_HELD) {
        return status;
    }
    status = open_stored_plan(opened, own.file, yaml != NULL ? yaml : own.scenario, options);
    /* A later release may look for further files, which must not keep the packed run from opening.
     */
    const char *lacking = host_view_take_lacking();
    if (lacking != NULL && (options->set_count > 0 || yaml != NULL)) {
        if (status == EXIT_HELD) {
            close_plan(opened);
        }
        err_input(&opened->error, MISTAKE_INCOMPLETE_BUNDLE,
                  "the bundle lacks '%.300s', which the scenario needs", lacking);
        (void)fail(&opened->error);
        return EXIT_UNKNOWN;
    }
    const bool is_as_packed = yaml == NULL && options->set_count == 0;
    recordings_set_bundled(own.seed, own.recording, is_as_packed ? own.recording_size : 0);
    if (status == EXIT_HELD && is_first) {
        compare_machine(&own, &opened->plan);
    }
    return status;
}
