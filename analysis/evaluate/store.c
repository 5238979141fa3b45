/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Stores derived data that reports need: threshold values and decomposition terms. They are rows of
 * their cells, which a later campaign with fewer seeds must not change. The stored outcome is that
 * of the newest campaign. */
#include "analysis/evaluate/evaluate.h"
#include "analysis/fleet/decompose_store.h"
#include "analysis/outcome/outcome.h"
#include "sim/base/base.h"

/* Stores the comparison for readers of the file. */
static bool store_validation(struct results *results, int64_t cell_id,
                             const struct decompose_validation *validation, struct err *err)
{
    const struct {
        const char *name;
        double value;
    } values[] = {
        {"seen", validation->seen.unavailability},
        {"seen-half", validation->seen_half},
        {"controlled", validation->controlled.unavailability},
        {"controlled-half", validation->controlled_half},
        {"said", validation->said.unavailability},
        {"said-half", validation->said_half},
        {"coincidence", validation->coincidence},
        {"plain", validation->is_plain ? 1 : 0},
        {"agrees", validation->agrees ? 1 : 0},
    };
    bool is_fine = true;
    for (uint32_t i = 0; i < ARRAY_COUNT(values) && is_fine; i++) {
        is_fine = results_add_model_value(results, cell_id, "validation", values[i].name,
                                          values[i].value, err);
    }
    return is_fine;
}

/* The terms, for the report. */
static bool store_terms(struct results *results, int64_t cell_id,
                        const struct decompose_report *report, struct err *err)
{
    static const char model[] = "decomposition";
    bool is_fine =
        results_add_model_value(results, cell_id, model, "no-quorum", report->fleet.down, err) &&
        results_add_model_value(results, cell_id, model, "steady", report->estimate.steady, err);
    for (uint32_t i = 0; i < report->part_count && is_fine; i++) {
        const struct decompose_part *part = &report->parts[i];
        is_fine = results_add_model_value(results, cell_id, model, decompose_kind_name(part->kind),
                                          part->share, err);
    }
    return is_fine;
}

static bool store_judged(struct results *results, const struct asked *asked,
                         const struct outcome *outcome, struct err *err)
{
    bool is_fine = true;
    for (uint32_t i = 0; i < outcome->threshold_count && is_fine; i++) {
        is_fine = results_add_threshold(results, &outcome->thresholds[i], err);
    }
    for (uint32_t i = 0; i < outcome->decomposition_count && is_fine; i++) {
        const struct outcome_decomposition *part = &outcome->decompositions[i];
        const struct decompose_validation *validation = part->validation;
        const int64_t cell_id = asked->cells[part->cell].id;
        is_fine = store_terms(results, cell_id, part->report, err) &&
                  (validation == NULL || !validation->is_enough ||
                   store_validation(results, cell_id, validation, err));
    }
    return is_fine;
}

bool outcome_store(struct results *results, const struct asked *asked,
                   const struct outcome *outcome, bool is_whole, struct err *err)
{
    static const char *const ends[] = {[ASKED_WHOLE] = "whole",
                                       [ASKED_LATE] = "late",
                                       [ASKED_FAILED] = "failed",
                                       [ASKED_INTERRUPTED] = "interrupted"};
    struct arena arena;
    arena_init(&arena);
    int64_t *ids = arena_alloc_array(&arena, outcome->cell_count, sizeof(*ids));
    int *statuses = arena_alloc_array(&arena, outcome->cell_count, sizeof(*statuses));
    struct results_claim *claims = arena_alloc_array(&arena, outcome->claim_count, sizeof(*claims));
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        ids[i] = outcome->cells[i].id;
        statuses[i] = outcome->cells[i].status;
    }
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        claims[i] = (struct results_claim){
            claim->cell == OUTCOME_WHOLE ? 0 : outcome->cells[claim->cell].id,
            outcome_kind_name(claim->kind),
            claim->name,
            claim->observed,
            claim->status,
            claim->is_expected,
            claim->line,
            claim->message,
            claim->replay};
    }
    const struct results_outcome row = {.scenario = asked->scenario,
                                        .file = asked->file,
                                        .yaml = asked->yaml,
                                        .seeds = asked->seeds_text,
                                        .runs_min = asked->runs_min,
                                        .ended = ends[asked->end],
                                        .asked = outcome->asked,
                                        .runs = (uint64_t)outcome->runs,
                                        .missing = outcome->missing,
                                        .status = outcome->status,
                                        .cell_ids = ids,
                                        .cell_statuses = statuses,
                                        .cell_count = outcome->cell_count,
                                        .claims = claims,
                                        .claim_count = outcome->claim_count};
    const bool is_fine = (!is_whole || store_judged(results, asked, outcome, err)) &&
                         results_set_outcome(results, &row, err);
    arena_release(&arena);
    return is_fine;
}
