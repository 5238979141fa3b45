/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * All scenarios of a trials_question become cells of one plan. Results are examined in that order.
 * Runs beyond the first hit are discarded and not counted. */
#include "sim/search/trials.h"

#include "analysis/figures/crossing.h"
#include "sim/base/base.h"
#include "sim/base/cpu_recording.h"
#include "sim/base/hash.h"
#include "sim/worker/capacity.h"
#include "sim/worker/catalog.h"
#include "sim/worker/interrupt.h"
#include "sim/worker/run/limit_note.h"
#include "sim/worker/machine.h"
#include "sim/worker/pool.h"
#include "sim/worker/run/repetition.h"

#include <stdlib.h>
#include <string.h>

struct batch {
    struct trials *trials;
    const struct trials_question *question;
    const uint32_t *origins; /* each cell's tree */
    const struct cell *cells;
    uint32_t cell_count;
    uint64_t next; /* the next order to issue */
    uint64_t runs_before;
    bool is_found;
    struct trials_run *run;
    bool *breaks; /* each cell's result; NULL: stop at the first violating cell */
};

void trials_run_init(struct trials_run *run)
{
    *run = (struct trials_run){0};
    vec_init(&run->faults, sizeof(struct result_fault), RESULT_FAULTS_MAX);
    vec_init(&run->effects, sizeof(struct result_effect), UINT32_MAX);
    vec_init(&run->metrics, sizeof(struct result_metric), UINT32_MAX);
    vec_init(&run->recording, 1, UINT32_MAX);
    vec_init(&run->inputs, 1, UINT32_MAX);
}

void trials_run_release(struct trials_run *run)
{
    vec_release(&run->faults);
    vec_release(&run->effects);
    vec_release(&run->metrics);
    vec_release(&run->recording);
    vec_release(&run->inputs);
}

bool trials_open(const char *file, const struct yaml_node *tree, struct trials_plan *opened,
                 struct diag *diag)
{
    static const struct plan_options none = {0};
    struct diag own;
    struct text text;
    text_init(&text);
    diag_init(&own);
    diag = diag != NULL ? diag : &own;
    yaml_write(tree, &text);
    opened->scenario = scenario_parse(file, text_of(&text), text.length, catalog_get(), diag);
    bool is_built =
        opened->scenario != NULL && plan_build(&opened->plan, opened->scenario, &none, diag);
    if (is_built && !capacity_resolve(&opened->plan, diag)) {
        plan_release(&opened->plan);
        is_built = false;
    }
    if (!is_built) {
        scenario_free(opened->scenario);
    }
    diag_release(&own);
    text_release(&text);
    return is_built;
}

void trials_close(struct trials_plan *opened)
{
    plan_release(&opened->plan);
    scenario_free(opened->scenario);
}

static bool next_order(void *context, struct order *order)
{
    struct batch *batch = context;
    const struct trials_question *question = batch->question;
    if (batch->next == (uint64_t)batch->cell_count * question->seed_count ||
        batch->runs_before + batch->next >= batch->trials->runs_max) {
        return false;
    }
    *order = (struct order){
        .cell = (uint32_t)(batch->next / question->seed_count),
        .seed = question->seeds[batch->next % question->seed_count],
    };
    batch->next++;
    return true;
}

const struct result_violation *trials_violation(const char *check, const struct run_result *result)
{
    for (uint32_t i = 0; i < result->violations.count; i++) {
        const struct result_violation *violation = vec_at(&result->violations, i);
        if (!violation->is_known && (check[0] == '\0' || strcmp(check, violation->check) == 0)) {
            return violation;
        }
    }
    return NULL;
}

/* Describes the crossing as a violation. Returns NULL if there is none. */
static const struct result_violation *find_crossing(const struct run_spec *spec,
                                                    const struct run_result *result,
                                                    struct result_violation *crossing)
{
    struct crossing_value observed;
    if (spec->threshold_count != 1 || result_first_violation(result) != NULL ||
        !crossing_is_in(spec->thresholds, result, &observed)) {
        return NULL;
    }
    *crossing = (struct result_violation){.event = RESULT_EVENT_NONE};
    result_copy_text(crossing->check, sizeof(crossing->check), spec->thresholds->metric);
    (void)snprintf(crossing->message, sizeof(crossing->message), "%s: %s, observed %s",
                   spec->thresholds->text, spec->thresholds->expression, observed.text);
    return crossing;
}

/* Different bugs violate one check, as all aborts do. */
static uint64_t failure_of(const struct result_violation *violation)
{
    return hash_text(violation->signature.text);
}

static void remember_original(struct trials *trials, const struct run_result *result)
{
    const struct result_violation *wanted = trials_violation(trials->check, result);
    if (!trials->has_original && wanted != NULL) {
        trials->wanted = failure_of(wanted);
    }
    for (uint32_t i = 0; !trials->has_original && i < result->violations.count; i++) {
        ASSERT(i < ARRAY_COUNT(trials->failures));
        trials->failures[trials->failure_count++] = failure_of(vec_at(&result->violations, i));
    }
    trials->has_original = true;
}

/* A new failure may be the cause of the wanted one, as when a crash loses a write. */
static bool has_new_failure(const struct trials *trials, const struct run_result *result)
{
    for (uint32_t i = 0; trials->has_original && i < result->violations.count; i++) {
        const struct result_violation *violation = vec_at(&result->violations, i);
        if (violation == trials_violation(trials->check, result)) {
            return failure_of(violation) != trials->wanted;
        }
        bool is_old = violation->is_known;
        for (uint32_t k = 0; k < trials->failure_count; k++) {
            is_old = is_old || trials->failures[k] == failure_of(violation);
        }
        if (!is_old) {
            return true;
        }
    }
    return false;
}

static void copy_items(struct vec *to, const struct vec *from)
{
    vec_clear(to);
    if (from->count > 0) {
        vec_append_all(to, from->items, from->count);
    }
}

static void on_delivery(void *context, const struct delivery *delivery)
{
    struct batch *batch = context;
    struct trials *trials = batch->trials;
    const struct run_result *result = delivery->result;
    if (batch->is_found) {
        return;
    }
    trials->runs++;
    if (limit_note_lacking(result) != NULL) {
        result_copy_text(trials->lacking, sizeof(trials->lacking), limit_note_lacking(result));
    }
    const struct run_spec *spec = &batch->cells[delivery->order.cell].spec;
    if (trials->on_original != NULL && !trials->has_original && trials->on_original(spec, result)) {
        trials->on_original = NULL;
    }
    struct result_violation crossing;
    const struct result_violation *violation = trials->wants_crossing
                                                   ? find_crossing(spec, result, &crossing)
                                                   : trials_violation(trials->check, result);
    const bool is_dead = violation == NULL && !trials->wants_crossing &&
                         result->verdict == VERDICT_ERROR &&
                         (trials->check[0] == '\0' || strcmp(trials->check, result->reason) == 0);
    if (batch->breaks != NULL) {
        batch->breaks[delivery->order.cell] = violation != NULL || is_dead;
        return;
    }
    const uint64_t operations = result->offered + result->cut_off;
    if ((violation == NULL && !is_dead) || operations > batch->question->operations_max ||
        (batch->question->needs_success && result->ok == 0) || has_new_failure(trials, result)) {
        return;
    }
    remember_original(trials, result);
    struct trials_run *run = batch->run;
    batch->is_found = true;
    run->tree = batch->origins[delivery->order.cell];
    run->seed = delivery->order.seed;
    run->repetition = repetition_number(result);
    run->digest = result->digest;
    run->node_count = spec->node_count;
    run->limit_ns = spec->limit_ns;
    run->operations = operations;
    run->has_success = result->ok > 0;
    run->violation = is_dead ? (struct result_violation){.event = RESULT_EVENT_NONE} : *violation;
    if (is_dead) {
        snprintf(run->violation.check, sizeof(run->violation.check), "%s", result->reason);
    }
    snprintf(trials->check, sizeof(trials->check), "%s", run->violation.check);
    copy_items(&run->faults, &result->faults);
    copy_items(&run->effects, &result->effects);
    copy_items(&run->metrics, &result->metrics);
    copy_items(&run->recording, &result->recording);
    vec_clear(&run->inputs);
    if (result->recording.count > 0) {
        copy_items(&run->inputs, &result->inputs);
    }
}

static bool find_recording(const struct pool_options *pool, const struct order *, struct vec *bytes,
                           struct err *)
{
    const struct vec *recording = ((const struct batch *)pool->context)->question->recording;
    if (recording != NULL) {
        vec_append_all(bytes, recording->items, recording->count);
    }
    return true;
}

static bool is_cancelled(void *context)
{
    struct batch *batch = context;
    struct trials *trials = batch->trials;
    trials->is_over = trials->is_over || interrupt_seen() || real_wall_ns() >= trials->deadline_ns;
    return batch->is_found || trials->is_over;
}

static void run_batch(struct batch *batch)
{
    struct trials *trials = batch->trials;
    const struct plan plan = {.cells = (struct cell *)(uintptr_t)batch->cells,
                              .cell_count = batch->cell_count};
    const struct pool_options options = {
        .plan = &plan,
        .jobs = trials->jobs,
        .windows = JUDGE_WINDOWS_NONE,
        .is_in_order = true,
        .trusts_forks = true, /* the failure is known already */
        .delivers_failures = trials->has_original,
        .next = next_order,
        .find_recording = find_recording,
        .on_delivery = on_delivery,
        .is_cancelled = is_cancelled,
        .context = batch,
    };
    const bool is_fine = pool_run(&options, &trials->err);
    trials->is_over = trials->is_over || !is_fine || trials->runs >= trials->runs_max;
}

bool trials_each(struct trials *trials, const struct cell *cells, uint32_t count, uint64_t seed,
                 bool *breaks)
{
    const struct trials_question question = {.seeds = &seed, .seed_count = 1};
    struct batch batch = {.trials = trials,
                          .question = &question,
                          .cells = cells,
                          .cell_count = count,
                          .runs_before = trials->runs,
                          .breaks = breaks};
    if (!trials->is_over) {
        run_batch(&batch);
    }
    return trials->runs - batch.runs_before == count;
}

bool trials_find(struct trials *trials, const struct trials_question *question,
                 struct trials_run *run)
{
    if (trials->is_over || question->tree_count == 0) {
        return false;
    }
    struct trials_plan *opened = calloc(question->tree_count, sizeof(*opened));
    struct cell *cells = calloc(question->tree_count, sizeof(*cells));
    uint32_t *origins = calloc(question->tree_count, sizeof(*origins));
    if (opened == NULL || cells == NULL || origins == NULL) {
        machine_refused("out of memory (%u trials)", question->tree_count);
    }
    struct batch batch = {.trials = trials,
                          .question = question,
                          .origins = origins,
                          .cells = cells,
                          .runs_before = trials->runs,
                          .run = run};
    for (uint32_t i = 0; i < question->tree_count; i++) {
        struct trials_plan *one = &opened[batch.cell_count];
        if (question->trees[i] == NULL ||
            !trials_open(trials->file, question->trees[i], one, NULL)) {
            continue;
        }
        if (question->like != NULL &&
            one->plan.cells[0].spec.unmet_count > question->like->unmet_count) {
            trials_close(one);
        } else {
            origins[batch.cell_count] = i;
            one->plan.cells[0].spec.regression.is_observed = true;
            cells[batch.cell_count++] = one->plan.cells[0];
        }
    }
    if (batch.cell_count > 0) {
        cpu_recording_truncate(0); /* the workers would inherit it */
        run_batch(&batch);
    }
    for (uint32_t i = 0; i < batch.cell_count; i++) {
        trials_close(&opened[i]);
    }
    free(origins);
    free(cells);
    free(opened);
    return batch.is_found;
}
