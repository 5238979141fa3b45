/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A bundle cannot hold the CPU or squall's own libraries, so those are compared. */
#include "sim/cli/open_bundle.h"

#include "sim/base/diagnostics.h"
#include "sim/base/file_type.h"
#include "sim/base/outfile.h"
#include "sim/core/engine.h"
#include "sim/spec/cluster.h"
#include "sim/worker/catalog.h"
#include "sim/worker/software/cpu_features.h"

#include <string.h>

bool is_bundle(const char *path)
{
    return file_starts_with(path, RUN_BUNDLE_GZIP_MAGIC) ||
           file_starts_with(path, RUN_BUNDLE_MANIFEST);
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
    if (catalog_runs_programs(spec) && bundle->cpu_features != cpu_features_of_host()) {
        struct text difference;
        text_init(&difference);
        cpu_features_describe(bundle->cpu_features, &difference);
        diagnostics_warn(MISTAKE_CHANGED_CPU,
                         "the bundle was made with other CPU features (%s), so the run may differ",
                         text_of(&difference));
        text_release(&difference);
    }
    if (strcmp(models, bundle->models) != 0) {
        diagnostics_warn(MISTAKE_BUNDLE_VERSION,
                         "the bundle was made with the models '%s', and this replay has '%s', so "
                         "the run may differ",
                         bundle->models, models);
    }
}

int open_bundle(struct opened *opened, const char *path, const struct plan_options *options,
                const struct run_bundle **bundle)
{
    static struct run_bundle own;
    static struct arena arena;
    struct err err = {0};
    arena_init(&arena);
    outfile_protect(path);
    if (!run_bundle_read(path, ENGINE_NUMBER, &arena, &own, &err)) {
        err_wrap(&err, "'%.200s'", path);
        return fail(&err);
    }
    host_view_enter(&own.view);
    *bundle = &own;
    const int status = open_stored_plan(opened, own.file, own.scenario, options);
    if (status == EXIT_HELD) {
        compare_machine(&own, &opened->plan);
    }
    return status;
}
