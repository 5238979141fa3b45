/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/cli/run_coverage.h"

#include "sim/process/host/coverage/coverage.h"
#include "sim/worker/catalog.h"

const char *run_coverage(struct folder *folder, struct plan *plan,
                         const struct campaign_options *options, struct campaign_outcome *outcome,
                         struct err *err)
{
    bool has_programs = false;
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        has_programs = has_programs || catalog_runs_programs(&plan->cells[i].spec);
    }
    if (!has_programs) {
        return campaign_run(folder->results, plan, options, outcome, err)
                   ? "  coverage  not measured, because the scenario runs no programs\n"
                   : NULL;
    }
    if (!coverage_begin(arena_printf(&plan->arena, "%s/coverage", folder->name), err)) {
        return NULL;
    }
    struct text summary;
    struct err later = {0};
    text_init(&summary);
    const bool has_run = campaign_run(folder->results, plan, options, outcome, err);
    const bool is_written = coverage_end(&summary, has_run ? err : &later);
    const char *lines = arena_strdup(&plan->arena, text_of(&summary));
    text_release(&summary);
    return has_run && is_written ? lines : NULL;
}
