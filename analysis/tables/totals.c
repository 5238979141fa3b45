/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The lines below the table of the cells, each with a total of all cells. */
#include "analysis/tables/tabling.h"

/* All cells in a line, the most frequent error first. */
const char *totals_of_unanswered(const struct outcome *outcome, struct arena *arena)
{
    int64_t sums[STATUS_FAILURE_COUNT] = {0};
    int64_t offered = 0;
    int64_t all = 0;
    const char *list = "";
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        offered += outcome->cells[i].offered;
        for (uint32_t k = 0; k < STATUS_FAILURE_COUNT; k++) {
            sums[k] += outcome->cells[i].unanswered[k];
            all += outcome->cells[i].unanswered[k];
        }
    }
    for (;;) {
        uint32_t most = 0;
        for (uint32_t k = 1; k < STATUS_FAILURE_COUNT; k++) {
            most = sums[k] > sums[most] ? k : most;
        }
        if (sums[most] == 0) {
            return all == 0 ? ""
                            : arena_printf(arena, "%lld of %lld (by error: %s)", (long long)all,
                                           (long long)offered, list);
        }
        list = arena_printf(arena, "%s%s%lld %s", list, *list == '\0' ? "" : ", ",
                            (long long)sums[most], status_failure_label(most));
        sums[most] = 0;
    }
}

/* All cells together, and the one that has most of them. */
const char *totals_of_conflicts(const struct outcome *outcome, struct arena *arena)
{
    const struct outcome_cell *most = NULL;
    int64_t conflicts = 0;
    int64_t offered = 0;
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        const struct outcome_cell *cell = &outcome->cells[i];
        conflicts += cell->conflicts;
        offered += cell->conflicts > 0 ? cell->offered : 0;
        most = most == NULL || cell->conflicts > most->conflicts ? cell : most;
    }
    if (conflicts == 0) {
        return "";
    }
    const char *text =
        arena_printf(arena, "%lld in replica merges, %.3g per 1000 requests", (long long)conflicts,
                     offered == 0 ? 0 : 1000.0 * (double)conflicts / (double)offered);
    if (outcome->cell_count == 1) {
        return text;
    }
    return most->conflicts == conflicts ? arena_printf(arena, "%s, all with %s", text, most->name)
                                        : arena_printf(arena, "%s; %lld of them with %s", text,
                                                       (long long)most->conflicts, most->name);
}

const char *totals_of_gone(const struct outcome *outcome, struct arena *arena)
{
    int64_t gone = 0;
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        gone += outcome->cells[i].gone;
    }
    return gone == 0
               ? ""
               : arena_printf(arena, "%lld %s and did not restart, for example after a failed boot",
                              (long long)gone, gone == 1 ? "process exited" : "processes exited");
}
