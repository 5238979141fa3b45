/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/claims/judging.h"

#include "analysis/claims/determinism.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/text.h"

#include <math.h>
#include <string.h>

uint32_t judging_line(const struct judging *judging, struct spec_place place)
{
    const struct run_spec *spec = judging->asked->cells[0].spec;
    const bool is_inherited = spec->extends_line > 0 && place.line > 0 &&
                              strcmp(place.file, spec->file) != 0 &&
                              !text_glob("--set *", place.file);
    return is_inherited ? spec->extends_line : place.line;
}

void judging_claim(struct judging *judging, struct outcome_claim claim)
{
    ASSERT(claim.name != NULL && claim.observed != NULL && claim.topic != NULL);
    claim.message = claim.message == NULL ? "" : claim.message;
    claim.replay = claim.replay == NULL ? "" : claim.replay;
    if (claim.kind != OUTCOME_BASELINE) {
        claim.value = claim.kind == OUTCOME_THRESHOLD ? claim.value : NAN;
        claim.interval = (struct interval){NAN, NAN};
    }
    vec_append(&judging->claims, &claim);
}

struct outcome_claim *judging_next_claim(const struct judging *judging, uint32_t cell,
                                         struct outcome_claim *claim)
{
    struct outcome_claim *claims = judging->claims.items;
    for (size_t i = claim != NULL ? (size_t)(claim - claims) + 1 : 0; i < judging->claims.count;
         i++) {
        if (claims[i].cell == cell) {
            return &claims[i];
        }
    }
    return NULL;
}

static uint64_t key_of_thing(const char *topic, const char *name)
{
    return hash_mix(hash_text(topic), hash_text(name));
}

void judging_take_effect(struct judging *judging, const char *topic, const char *name)
{
    map_put(&judging->effective, key_of_thing(topic, name), 0);
}

bool judging_has_effect(const struct judging *judging, const char *topic, const char *name)
{
    return map_find(&judging->effective, key_of_thing(topic, name)) != NULL;
}

void judging_ask(struct judging *judging, const char *sql,
                 void (*on_row)(struct judging *judging, uint32_t cell,
                                const struct results_row *row))
{
    judging_ask_cell(judging, sql, OUTCOME_WHOLE, on_row);
}

void judging_ask_cell(struct judging *judging, const char *sql, uint32_t cell,
                      void (*on_row)(struct judging *judging, uint32_t cell,
                                     const struct results_row *row))
{
    struct query_rows row = query_select(judging->query, cell, "%s", sql);
    while (query_next(&row)) {
        on_row(judging, row.cell, &(struct results_row){row.cursor.count, NULL, row.values});
    }
}

void judging_init(struct judging *judging, struct outcome *outcome,
                  struct outcome_cell *outcome_cells, const struct figures *figures,
                  struct query *query)
{
    *judging = (struct judging){.query = query,
                                .asked = query->asked,
                                .figures = figures,
                                .outcome = outcome,
                                .outcome_cells = outcome_cells};
    judging->unfinished =
        arena_alloc_array(&outcome->arena, outcome->cell_count, sizeof(*judging->unfinished));
    map_init(&judging->effective);
    vec_init(&judging->claims, sizeof(struct outcome_claim), UINT32_MAX);
    vec_init(&judging->measurements, sizeof(struct measurement), UINT32_MAX);
    vec_init(&judging->thresholds, sizeof(struct results_threshold), UINT32_MAX);
}

void judging_release(struct judging *judging)
{
    map_release(&judging->effective);
    vec_release(&judging->claims);
    vec_release(&judging->measurements);
    vec_release(&judging->thresholds);
}

void judging_make_claims(struct judging *judging)
{
    judge_checks(judging);
    judge_expectations(judging);
    judge_limits(judging);
    judge_faults(judging);
    judge_baseline(judging);
    judge_campaign(judging);
    determinism_judge(judging);
}
