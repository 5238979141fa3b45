/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A results file stores the scenario's text with all defaults and overrides, the planned runs, and
 * the cell of each sweep position. */
#include "sim/campaign/stored.h"

#include "sim/base/mistakes.h"
#include "sim/campaign/question.h"
#include "sim/input/redaction.h"
#include "sim/worker/catalog.h"

#include <stdlib.h>
#include <string.h>

/* The stored description of the newest campaign. */
struct memory {
    struct arena arena;
    const char *file; /* path of the scenario; "" when not known */
    const char *yaml;
    const char *seeds;
    uint64_t runs_min;
    enum asked_end end;
};

static const char *keep(struct memory *memory, const struct results_value *value)
{
    return arena_strdup(&memory->arena, value->text);
}

/* ------------------------------------------------------------------------------ requested runs */

static bool take_asked(void *context, const struct results_row *row)
{
    struct memory *memory = context;
    memory->file = keep(memory, &row->values[0]);
    memory->yaml = keep(memory, &row->values[1]);
    memory->seeds = keep(memory, &row->values[2]);
    memory->runs_min = (uint64_t)row->values[3].integer;
    memory->end = strcmp(row->values[4].text, "late") == 0     ? ASKED_LATE
                  : strcmp(row->values[4].text, "failed") == 0 ? ASKED_FAILED
                                                               : ASKED_WHOLE;
    return false;
}

static bool read_campaign(struct memory *memory, struct results *results, struct stored *stored,
                          struct err *err)
{
    int64_t experiments = 0;
    if (!results_query(results, "SELECT file, yaml, seeds, runs_min, ended FROM outcome", NULL, 0,
                       take_asked, memory, err) ||
        !results_query_integer(results, "SELECT count(*) FROM experiment", 0, &experiments, err)) {
        return false;
    }
    stored->is_experiment = memory->yaml == NULL && experiments > 0;
    if (stored->is_experiment) {
        return err_input(err, MISTAKE_UNSUPPORTED_RESULTS,
                         "these results are from an experiment, which has no expected verdict");
    }
    return memory->yaml != NULL ||
           err_input(err, MISTAKE_MISSING_RESULTS, "the results file contains no runs to evaluate");
}

/* ---------------------------------------------------------------------------------------- cells */

struct matching {
    struct plan *plan;
    int64_t *ids;
    const char **commands;
};

/* ord, cell, command */
static bool take_cell(void *context, const struct results_row *row)
{
    const struct matching *matching = context;
    const int64_t ord = row->values[0].integer;
    if (ord >= 0 && ord < matching->plan->cell_count) {
        matching->ids[ord] = row->values[1].integer;
        matching->commands[ord] = arena_strdup(&matching->plan->arena, row->values[2].text);
    }
    return true;
}

/* --------------------------------------------------------------------------------------- public */

static bool open_scenario(struct stored *stored, const struct memory *memory, const char *seeds,
                          struct err *err)
{
    const struct plan_options options = {.seeds = seeds != NULL ? seeds : memory->seeds};
    struct diag diag;
    diag_init(&diag);
    diag.ignores_demands = true;
    stored->scenario =
        scenario_parse(memory->file[0] != '\0' ? memory->file : "results.sqlite", memory->yaml,
                       strlen(memory->yaml), catalog_for_judging(), &diag);
    const bool is_fine =
        stored->scenario != NULL && plan_build(&stored->plan, stored->scenario, &options, &diag);
    if (!is_fine) {
        err_input(err, MISTAKE_CORRUPT_RESULTS, "the stored scenario cannot be read: %s",
                  diag.kept > 0 ? diag.entries[0].text : "its text is corrupt");
        scenario_free(stored->scenario);
    }
    diag_release(&diag);
    return is_fine;
}

/* Validates the seeds first, so that their errors are not blamed on the stored scenario. */
static bool check_seeds(struct memory *memory, const char *seeds, struct err *err)
{
    struct seed_range *ranges;
    uint32_t range_count;
    uint64_t seed_count;
    return seeds == NULL ||
           seeds_parse(seeds, &memory->arena, &ranges, &range_count, &seed_count, err);
}

/* `is_all` is true if the seeds are all seeds of the campaign. */
static bool select_runs(struct stored *stored, const struct memory *memory, bool is_all,
                        struct results *results, struct err *err)
{
    struct plan *plan = &stored->plan;
    struct results_choice choice;
    struct matching matching = {
        .plan = plan,
        .ids = arena_alloc_array(&plan->arena, plan->cell_count, sizeof(int64_t)),
        .commands = arena_alloc_array(&plan->arena, plan->cell_count, sizeof(const char *)),
    };
    const struct question_options question = {.cell_ids = matching.ids};
    if (!results_query(results,
                       "SELECT o.ord, o.cell_id, p.command FROM outcome_cell o LEFT JOIN "
                       "cell_replay p USING(cell_id)",
                       NULL, 0, take_cell, &matching, err) ||
        !results_choose(results, question_is_asked, plan, &choice, err) ||
        !question_of_plan(plan, &question, results, &stored->asked, err)) {
        return false;
    }
    stored->asked.file = arena_strdup(&plan->arena, memory->file);
    if (redaction_is_applied(memory->yaml)) { /* the values may be unknown here */
        stored->asked.yaml = arena_strdup(&plan->arena, memory->yaml);
    }
    stored->asked.is_reopened = memory->file[0] != '\0';
    stored->asked.runs_min = memory->runs_min;
    stored->asked.end = is_all ? memory->end : ASKED_WHOLE;
    stored->vague = choice.vague;
    stored->is_whole = choice.chosen == choice.there;
    stored->asked.is_part = true; /* the text merges in the overrides */
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        if (matching.commands[i] != NULL && matching.commands[i][0] != '\0') {
            stored->asked.cells[i].replay = matching.commands[i];
        }
    }
    return true;
}

bool stored_open(struct stored *stored, struct results *results, const char *seeds, struct err *err)
{
    struct memory memory = {.yaml = NULL};
    *stored = (struct stored){.scenario = NULL};
    arena_init(&memory.arena);
    struct text there;
    text_init(&there);
    bool is_fine = check_seeds(&memory, seeds, err) && results_list_seeds(results, &there, err) &&
                   read_campaign(&memory, results, stored, err) &&
                   open_scenario(stored, &memory, seeds, err);
    if (is_fine) {
        stored->there = arena_strdup(&stored->plan.arena, text_of(&there));
        is_fine = select_runs(stored, &memory, seeds == NULL, results, err);
        if (!is_fine) {
            stored_close(stored);
        }
    }
    text_release(&there);
    arena_release(&memory.arena);
    return is_fine;
}

/* Pairs the file's claims with those of the outcome, which have the same order. Only one side may
 * have been compared with a baseline. Findings, interference and untested parts have no line. */
struct reading {
    struct outcome *outcome;
    struct outcome_claim *claims; /* those of the outcome */
    uint32_t next;
};

/* kind, name, line */
static bool take_line(void *context, const struct results_row *row)
{
    struct reading *reading = context;
    const struct outcome *outcome = reading->outcome;
    while (reading->next < outcome->claim_count &&
           (outcome->claims[reading->next].kind == OUTCOME_BASELINE ||
            outcome->claims[reading->next].kind == OUTCOME_FINDING ||
            outcome->claims[reading->next].kind == OUTCOME_INTERFERENCE ||
            outcome->claims[reading->next].kind == OUTCOME_UNTESTED)) {
        reading->next++;
    }
    if (reading->next == outcome->claim_count) {
        return false;
    }
    struct outcome_claim *claim = &reading->claims[reading->next++];
    if (strcmp(row->values[0].text, outcome_kind_name(claim->kind)) == 0 &&
        strcmp(row->values[1].text, claim->name) == 0) {
        claim->line = (uint32_t)row->values[2].integer;
    }
    return true;
}

bool stored_complete(struct results *results, bool has_digest, struct outcome *outcome,
                     struct err *err)
{
    struct reading reading = {.outcome = outcome, .claims = outcome_amend_claims(outcome)};
    char digest[17] = "";
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        reading.claims[i].line = 0; /* the user never saw the stored text */
    }
    if (!results_choose_all(results, err) ||
        (has_digest && !results_digest(results, digest, err))) {
        return false;
    }
    outcome->digest = arena_strdup(&outcome->arena, digest);
    return results_query(results,
                         "SELECT kind, name, coalesce(line,0) FROM claim WHERE "
                         "kind NOT IN ('baseline', 'finding', 'interference', 'untested') "
                         "ORDER BY ord",
                         NULL, 0, take_line, &reading, err);
}

void stored_close(struct stored *stored)
{
    plan_release(&stored->plan);
    scenario_free(stored->scenario);
}
