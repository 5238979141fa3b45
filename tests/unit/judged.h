/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The outcome of a scenario whose runs a test provides. */
#ifndef SQUALL_TEST_JUDGED_H
#define SQUALL_TEST_JUDGED_H

#include "analysis/evaluate/evaluate.h"
#include "analysis/outcome/outcome.h"
#include "tests/unit/planned.h"

#include <stdio.h>
#include <unistd.h>

/* A campaign that was never run: its plan, and a file for the runs that a test makes up. */
struct judged {
    struct planned planned;
    struct results *results;
    struct asked asked;
    struct asked_cell cells[4];
    struct outcome outcome;
    struct run_result run;
    char path[64];
};

static inline void ask(struct judged *judged)
{
    const struct plan *plan = &judged->planned.plan;
    judged->asked = (struct asked){.scenario = plan->name,
                                   .file = "judged.yaml",
                                   .description = "",
                                   .seeds_text = "1..4",
                                   .seeds = {plan->seed_count, plan_find_seed, plan},
                                   .cells = judged->cells,
                                   .cell_count = plan->cell_count};
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        judged->cells[i] = (struct asked_cell){.label = plan->cells[i].label,
                                               .spec = &plan->cells[i].spec,
                                               .sets = plan->cells[i].sets,
                                               .set_count = plan->cells[i].set_count,
                                               .replay = "squall replay judged.yaml"};
    }
}

/* Any number of them may be open. */
static inline bool open_judged_with(struct judged *judged, const char *yaml,
                                    const struct catalog *catalog)
{
    static uint32_t number;
    struct err err = {0};
    *judged = (struct judged){.results = NULL};
    if (!planned_open(&judged->planned, yaml, NULL, catalog)) {
        return false;
    }
    snprintf(judged->path, sizeof(judged->path), "/tmp/squall-outcome-%ld-%u.sqlite",
             (long)getpid(), number++);
    unlink(judged->path);
    judged->results = results_open(judged->path, RESULTS_APPEND, &err);
    const struct plan *plan = &judged->planned.plan;
    const struct results_scenario scenario = {plan->name, plan->canonical, 1};
    const struct results_build build = {.version = "test", .compiler = "cc", .models_json = "{}"};
    struct results_cell cell = {.replicas = 1};
    ask(judged);
    bool is_fine = judged->results != NULL &&
                   results_add_scenario(judged->results, &scenario, &cell.scenario_id, &err) &&
                   results_add_build(judged->results, &build, &cell.build_id, &err);
    for (uint32_t i = 0; i < plan->cell_count && is_fine; i++) {
        const struct results_param param = {"cell", plan->cells[i].label};
        cell.label = plan->cells[i].label;
        cell.params = &param;
        cell.param_count = 1;
        is_fine = results_add_cell(judged->results, &cell, &judged->cells[i].id, &err);
    }
    result_init(&judged->run);
    CHECK_TEXT(err.text, "");
    return is_fine;
}

static inline bool open_judged(struct judged *judged, const char *yaml)
{
    return open_judged_with(judged, yaml, &planned_catalog);
}

/* Evaluates the outcome and returns the exit status. */
static inline int judge(struct judged *judged)
{
    struct err err = {0};
    CHECK(outcome_judge(judged->results, &judged->asked, &judged->outcome, &err));
    CHECK_TEXT(err.text, "");
    return judged->outcome.status;
}

static inline void close_judged(struct judged *judged)
{
    struct err err = {0};
    result_release(&judged->run);
    CHECK(results_close(judged->results, &err));
    unlink(judged->path);
    planned_close(&judged->planned);
}

static inline void add_run(struct judged *judged, uint32_t cell, const struct run_result *run)
{
    struct err err = {0};
    CHECK(results_add_run(judged->results, judged->cells[cell].id, run, NULL, NULL, &err));
    CHECK_TEXT(err.text, "");
}

/* A `name` of NULL finds the first claim of the kind. */
static inline const struct outcome_claim *find_claim(const struct outcome *outcome,
                                                     enum outcome_kind kind, const char *name)
{
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        if (outcome->claims[i].kind == kind &&
            (name == NULL || strcmp(outcome->claims[i].name, name) == 0)) {
            return &outcome->claims[i];
        }
    }
    return NULL;
}

#endif
