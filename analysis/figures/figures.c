/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Loads from the results file alone, so a resumed campaign is evaluated in full. Most queries cover
 * all cells together, because a sweep may have ten thousand. */
#include "analysis/figures/figures.h"

#include "analysis/figures/estimate_flaws.h"
#include "analysis/figures/loading.h"
#include "analysis/outcome/outcome.h"

#include <math.h>

void loading_ask(struct loading *loading, const char *sql, loading_on_row *on_row)
{
    struct query_rows row = query_select(loading->query, OUTCOME_WHOLE, "%s", sql);
    while (query_next(&row)) {
        on_row(loading, row.cell, &(struct results_row){row.cursor.count, NULL, row.values});
    }
}

void figures_init(struct figures *figures, struct query *query, struct outcome *outcome,
                  struct outcome_cell *outcome_cells, const struct point_ramp *ramps)
{
    const uint32_t count = query->asked->cell_count;
    struct cell_figures *cells = arena_alloc_array(query->arena, count, sizeof(*cells));
    *figures = (struct figures){.cells = cells, .cell_count = count};
    vec_init(&figures->rows, sizeof(struct check_row), UINT32_MAX);
    vec_init(&figures->lagging, sizeof(struct lagging_kind), UINT32_MAX);
    vec_init(&figures->failed_nodes, sizeof(const char *), UINT32_MAX);
    vec_init(&figures->flaws, sizeof(struct estimate_flaw), UINT32_MAX);
    vec_init(&figures->probes, sizeof(struct probe_count), UINT32_MAX);
    for (uint32_t i = 0; i < count; i++) {
        cells[i] = (struct cell_figures){.stuck_s = NAN};
        vec_init(&cells[i].digests, sizeof(uint64_t), UINT32_MAX);
    }
    struct loading loading = {query, query->asked, outcome, outcome_cells, figures, cells, ramps};
    load_cells(&loading);
    load_outage_cases(&loading);
    load_check_rows(&loading);
    load_arms(&loading);
    load_estimate_flaws(&loading);
    load_decompositions(&loading);
    load_downtime(&loading);
    load_error_budgets(&loading);
    load_probe_counts(&loading);
    load_host_speeds(&loading);
    load_software(&loading);
    load_filesystems(&loading);
}

void figures_release(struct figures *figures)
{
    for (uint32_t i = 0; i < figures->cell_count; i++) {
        struct vec digests = figures->cells[i].digests;
        vec_release(&digests);
    }
    vec_release(&figures->rows);
    vec_release(&figures->lagging);
    vec_release(&figures->failed_nodes);
    vec_release(&figures->flaws);
    vec_release(&figures->probes);
}
