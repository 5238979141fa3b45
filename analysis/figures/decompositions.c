/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Loads the episodes of estimates. A validation makes two comparisons per cell, and any of them may
 * fail at random, so their confidence intervals are simultaneous (Bonferroni). */
#include "analysis/figures/loading.h"
#include "analysis/fleet/decompose_store.h"
#include "analysis/fleet/episode.h"
#include "analysis/fleet/estimate_store.h"
#include "analysis/outcome/outcome.h"

/* `risk`: of each comparison. */
static void load_part(struct loading *loading, uint32_t cell, double risk)
{
    const struct asked_cell *asked = &loading->asked->cells[cell];
    const struct spec_fleet *fleet = &asked->spec->fleet;
    struct arena *arena = &loading->outcome->arena;
    struct outcome_decomposition part = {
        .cell = cell,
        .report = arena_alloc(arena, sizeof(*part.report)),
        .sums = arena_alloc_array(arena, ESTIMATE_STORE_MAX, sizeof(*part.sums)),
        .validation = arena_alloc(arena, sizeof(*part.validation)),
    };
    struct err own = {0}; /* without an error the cell has no episodes */
    if (!decompose_load(loading->query->results, asked->id, asked->spec, arena, part.report,
                        &own) ||
        !estimate_load(loading->query->results, asked->id, NULL, part.sums, &part.sum_count,
                       &own)) {
        loading->query->is_fine =
            own.code == ERR_NONE || err_set(loading->query->err, own.code, "%s", own.text);
        return;
    }
    if (!decompose_validation(fleet, part.report, part.sums, part.sum_count, risk,
                              part.validation)) {
        part.validation = NULL;
    }
    loading->outcome->decompositions[loading->outcome->decomposition_count++] = part;
}

static void load_provisional(struct loading *loading, uint32_t cell)
{
    struct query_rows rows = query_select(
        loading->query, cell,
        "SELECT value FROM model_value WHERE cell_id=?1 AND model='" EPISODE_PROVISIONAL "'");
    while (query_next(&rows)) {
        loading->cells[cell].provisional_s = rows.values[0].real;
    }
}

void load_decompositions(struct loading *loading)
{
    const struct asked *asked = loading->asked;
    uint32_t comparisons = 0;
    loading->outcome->decompositions = arena_alloc_array(
        &loading->outcome->arena, asked->cell_count, sizeof(struct outcome_decomposition));
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        const struct run_spec *spec = asked->cells[i].spec;
        if (asked_has_episodes(spec) && loading->outcome->cells[i].runs == 0) {
            load_provisional(loading, i);
        }
        comparisons += asked_has_episodes(spec) && spec->fleet.episodes.validate_ns > 0 ? 2 : 0;
    }
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        if (asked_has_episodes(asked->cells[i].spec) && loading->query->is_fine &&
            !standing_is_withdrawn(loading->outcome->cells[i].estimate)) {
            load_part(loading, i, comparisons > 0 ? 1.0 / comparisons : 1);
        }
    }
}
