/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decides whether a failed threshold may be the fault of squall, and not of the tested system. Such
 * a threshold becomes UNKNOWN. There are two cases:
 *
 * 1. squall's limit on CPU time or events ended every run early. Complete runs might have had a
 *    better rate or percentile. This does not excuse a threshold on a minimum or maximum.
 * 2. squall made a server fail, could not log in, or itself rejected the requests that failed. This
 *    does not excuse a threshold on lost writes.
 *
 * Example: 30 of 100 requests fail, all because squall's client had no free connection. The
 * threshold "success: rate > 99%" is UNKNOWN, with the reason busy-connections. */
#include "analysis/doubt/interference.h"
#include "analysis/figures/crossing.h"
#include "analysis/run/own_limits.h"
#include "sim/spec/threshold.h"

#include <string.h>

/* All members are NULL if no limit explains the failed requests of a cell. */
struct refusal {
    const char *doubt;
    const char *reason;
};

static struct refusal find_refusal(struct judging *judging, uint32_t index)
{
    const struct outcome_cell *cell = &judging->outcome->cells[index];
    struct own_limits_counts counts = {.failed = (uint64_t)(cell->offered - cell->ok),
                                       .timeouts = (uint64_t)cell->unanswered[SQ_E_TIMEOUT]};
    const char *of_service = NULL;
    const char *of_requests = NULL;
    struct query_rows row = query_select(
        judging->query, index,
        "SELECT t.subject, t.kind, sum(t.n) FROM note t CROSS JOIN run r USING(run_id) "
        "WHERE r.cell_id=?1 GROUP BY 1, 2");
    while (query_next(&row)) {
        const char *kind = row.values[1].text;
        const enum own_limits_effect effect =
            own_limits_effect_of(judging->asked->cells[index].spec, kind, row.values[0].text);
        if (effect == OWN_LIMITS_SERVICE) {
            of_service = query_text(judging->query, kind);
        } else if (effect == OWN_LIMITS_REQUESTS) {
            of_requests = query_text(judging->query, kind);
            counts.rejected += (uint64_t)row.values[2].integer;
        }
    }
    if (of_service != NULL) {
        return (struct refusal){of_service, "squall made a program fail, or could not log in"};
    }
    return own_limits_cover(counts)
               ? (struct refusal){of_requests, "squall itself failed the requests"}
               : (struct refusal){0};
}

static void review_crossing(struct judging *judging, struct outcome_claim *claim)
{
    const struct cell_figures *figures = &judging->figures->cells[claim->cell];
    const enum threshold_aggregation aggregation = claim->threshold->limit.aggregation;
    const bool is_extreme = aggregation == THRESHOLD_MIN || aggregation == THRESHOLD_MAX;
    const bool are_all_cut =
        figures->cut_by != NULL && figures->cut == judging->outcome->cells[claim->cell].runs;
    if (are_all_cut && !is_extreme) {
        judging_withdraw(judging, claim, standing_withdrawn_by(figures->cut_by),
                         "a CPU or event limit ended every run");
    } else if (!crossing_is_of_lost_writes(claim->threshold)) {
        const struct refusal refusal = find_refusal(judging, claim->cell);
        if (refusal.doubt != NULL) {
            judging_withdraw(judging, claim, standing_withdrawn_by(refusal.doubt), refusal.reason);
        }
    }
}

void judge_threshold_limits(struct judging *judging)
{
    for (uint32_t i = 0; i < judging->claims.count; i++) {
        struct outcome_claim *claim = vec_at(&judging->claims, i);
        const bool is_crossed =
            claim->status == EXIT_THRESHOLD || (claim->is_expected && !claim->is_open);
        if (claim->threshold != NULL && is_crossed) {
            review_crossing(judging, claim);
        }
    }
}
