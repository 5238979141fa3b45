/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/campaign/rounds.h"

#include "sim/base/mistakes.h"
#include "sim/campaign/identity.h"
#include "sim/campaign/question.h"
#include "sim/campaign/stopping.h"

#include <errno.h>
#include <sys/stat.h>

/* Finds the end of the round that follows the complete seeds. */
static bool find_end(const struct plan *plan, struct results *results, int64_t cell_id,
                     uint64_t *end, struct err *err)
{
    uint64_t done = 0;
    bool has = true;
    while (has && done < plan->seed_count) {
        if (!results_has_run(results, cell_id, plan_seed(plan, done), &has, err)) {
            return false;
        }
        done += has ? 1 : 0;
    }
    *end = 2 * done > ROUNDS_FIRST ? 2 * done : ROUNDS_FIRST;
    return true;
}

/* On entry, `ends` describes the first round: all seeds of the cells that cannot stop early. */
static bool read_merged(struct plan *plan, struct results *results, uint64_t *ends, struct err *err)
{
    const struct results_identity *identities = identity_of_plan(plan);
    int64_t *ids = arena_alloc_array(&plan->arena, plan->cell_count, sizeof(*ids));
    const struct question_options question = {.cell_ids = ids};
    struct asked asked;
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        struct results_found found;
        if (!results_find_cell(results, &identities[i], &found, err)) {
            return false;
        }
        ids[i] = found.cell_id;
    }
    if (!question_of_plan(plan, &question, results, &asked, err)) {
        return false;
    }
    bool is_fine = true;
    for (uint32_t i = 0; i < plan->cell_count && is_fine; i++) {
        if (plan->seed_count - asked.cells[i].spared < stopping_seed_count(plan, i)) {
            ends[i] = 0;
        } else if (ids[i] != 0 && ends[i] < plan->seed_count) {
            is_fine = find_end(plan, results, ids[i], &ends[i], err);
        }
    }
    return is_fine;
}

bool rounds_find(struct plan *plan, const char *out, const uint64_t **ends, struct err *err)
{
    uint64_t *made = arena_alloc_array(&plan->arena, plan->cell_count, sizeof(*made));
    bool can_stop = false;
    struct stopping stopping;
    stopping_init(&stopping, plan);
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        const bool may_stop = stopping_may_stop(&stopping.cells[i]);
        made[i] = may_stop && ROUNDS_FIRST < plan->seed_count ? ROUNDS_FIRST : plan->seed_count;
        can_stop |= may_stop;
    }
    stopping_release(&stopping);
    *ends = made;
    if (!can_stop) {
        return err_input(
            err, MISTAKE_UNSUPPORTED_SCENARIO,
            "--until-precise: '%s' has no stopping rule. Set availability.precision or "
            "metastability.gate",
            plan->name);
    }
    const char *folder = out != NULL ? out : arena_printf(&plan->arena, "out/%s", plan->name);
    const char *path = arena_printf(&plan->arena, "%s/results.sqlite", folder);
    struct stat status;
    if (stat(path, &status) != 0 && errno == ENOENT) {
        return true; /* the first round */
    }
    struct results *results = results_open(path, RESULTS_READ, err);
    const bool is_fine = results != NULL && read_merged(plan, results, made, err);
    results_close(results, NULL); /* nothing was written */
    return is_fine;
}
