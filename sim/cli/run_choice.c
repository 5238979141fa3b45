/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chooses which run a debugging command, such as `squall trace`, shows when a seed has several. If
 * a known bug keeps a seed's first run from testing anything, `squall run` repeats the seed with
 * other random choices (sim/worker/run/repetition.c).
 *
 * By default, the command shows the repetition that decided the verdict. It shows the first run if
 * the expected digest (the hash that identifies a run) is the first run's. That digest comes from
 * the first of these that has one: --expect-hash, a replay bundle, the stored results. So results
 * of releases before 0.8.0, which have only first runs, still replay as they were stored.
 *
 * Example: seed 1 meets a known crash, and its repetition loses a write. `trace --seed 1` shows the
 * lost write. With --expect-hash and the first run's digest, it shows the crash. */
#include "sim/cli/run_choice.h"

#include "models/models.h"
#include "sim/cli/cli.h"
#include "sim/cli/open_bundle.h"
#include "sim/worker/run/repetition.h"
#include "sim/worker/run/seed_run.h"

#include <stdlib.h>
#include <string.h>

struct stored_run {
    struct stored_digest digest; /* all 0: there is no such run */
    uint32_t repetition;
};

/* Unreadable results are reported later, when the command compares its run with them. */
static struct stored_run find_stored(const struct run_choice *choice, const struct plan *plan)
{
    struct stored_run stored = {0};
    struct text path;
    text_init(&path);
    if (find_results_of(plan, choice->out, &path)) {
        model_sqlite_single.prepare(); /* configures SQLite before its first use */
        struct results *results = results_open(text_of(&path), RESULTS_READ, NULL);
        if (results == NULL || !stored_digest_find(results, &choice->run, &stored.digest, NULL) ||
            !repetition_read_number(results, stored.digest.run_id, &stored.repetition, NULL)) {
            stored = (struct stored_run){0};
        }
        results_close(results, NULL); /* nothing was written */
    }
    text_release(&path);
    return stored;
}

static void repeat(void *context, const struct run_spec *spec, struct run_result *result)
{
    struct seed_request request = *(const struct seed_request *)context;
    request.spec = spec;
    seed_run(&request, (struct seed_options){.extent = SEED_WITHOUT_CONTROLS}, result);
}

static void judge_seed(const struct stored_question *run, struct run_result *judged)
{
    struct runner runner;
    runner_init_watched(&runner, run->sets, run->set_count, RUNNER_CLOCK_OFF);
    struct seed_request request = runner_request(&runner, run->cell, run->seed);
    seed_run(&request, (struct seed_options){.repeat = repeat, .context = &request}, judged);
    runner_release(&runner);
}

bool run_choice_apply(const struct run_choice *choice, struct plan *plan, struct run_result *judged)
{
    const struct stored_question *run = &choice->run;
    struct run_spec *spec = &plan->cells[run->cell - plan->cells].spec;
    if (!repetition_is_possible(spec)) {
        return false;
    }
    const struct stored_run stored = find_stored(choice, plan);
    const bool names_stored_run = run->digest != NULL && stored.digest.is_ours &&
                                  !stored.digest.has_other_scenario &&
                                  strcmp(run->digest, stored.digest.hex) == 0;
    uint32_t number = stored.repetition;
    if (!names_stored_run || choice->needs_all_runs) {
        const char *expected = run->digest != NULL       ? run->digest
                               : bundle_in_use() != NULL ? bundle_in_use()->digest
                                                         : stored.digest.hex;
        judge_seed(run, judged);
        number = repetition_number(judged);
        if (number > 0 && strtoull(expected, NULL, 16) == repetition_first_digest(judged)) {
            return true;
        }
    }
    repetition_derive(spec, number, arena_alloc(&plan->arena, sizeof(struct spec_fault)));
    return false;
}
