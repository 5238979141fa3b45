/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Seeds are the outer loop and cells the inner one, so an interrupted sweep has the same seeds in
 * every cell (stopping.h; a cell that is estimated precisely enough leaves). What the file
 * holds already is skipped: a campaign resumes by being started again. Which runs are done twice is
 * decided by (cell, seed), not by chance, so it is the same everywhere. */
#include "sim/campaign/campaign.h"

#include "analysis/fleet/fleet_store.h"
#include "analysis/results/boot_rows.h"
#include "analysis/results/recording_rows.h"
#include "analysis/theory/predict_scenario.h"
#include "sim/base/base.h"
#include "sim/base/diagnostics.h"
#include "sim/base/hash.h"
#include "sim/base/mistakes.h"
#include "sim/base/order.h"
#include "sim/base/secrets.h"
#include "sim/base/units.h"
#include "sim/campaign/boot_failures.h"
#include "sim/campaign/episode_work.h"
#include "sim/campaign/identity.h"
#include "sim/campaign/progress.h"
#include "sim/campaign/question.h"
#include "sim/campaign/recordings.h"
#include "sim/campaign/reuse_check.h"
#include "sim/campaign/software.h"
#include "sim/campaign/stopping.h"
#include "sim/input/redaction.h"
#include "sim/spec/interference.h"
#include "sim/spec/program.h"
#include "sim/worker/catalog.h"
#include "sim/worker/episode/episodes.h"
#include "sim/worker/software/inputs.h"
#include "sim/worker/interrupt.h"
#include "sim/worker/machine.h"
#include "sim/worker/pool.h"
#include "sim/worker/run/runner.h"

#include <errno.h>
#include <string.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

#define COMMIT_NS          INT64_C(1000000000)
#define COMMIT_NS_MAX      (10 * COMMIT_NS)
#define KEEP_WINDOWS_SEEDS 3
#define ANNOUNCED_MAX      5 /* failures that are printed as they come */
#define LOCKED_SAID        2 /* so often a short reader is met without a word */
#define SOURCE_AHEAD       2 /* what comes next depends on what comes out */

bool campaign_waits(uint64_t times)
{
    if (times == LOCKED_SAID) {
        progress_clear_line();
        diagnostics_warn(MISTAKE_RESULTS_IN_USE,
                         "another process is reading the results file. New results stay in "
                         "memory until it finishes");
    }
    return !interrupt_seen();
}

struct campaign {
    struct results *results;
    struct plan *plan;
    const struct campaign_options *options;
    struct campaign_outcome *outcome;
    struct progress progress;
    struct stopping stopping;
    const struct results_identity *identities; /* of the plan's cells */
    struct results_found *found;               /* those that the file had */
    bool *has_asks;    /* of each cell: the file knows which metrics its runs have */
    bool is_unproven;  /* ended before it was known whether other builds have stored the same */
    struct order held; /* it waits for the episodes of its seed, if `is_held` */
    bool is_held;
    uint64_t prepared_index; /* of the seed whose episodes ran last, plus 1 */
    uint64_t total;
    uint64_t finished; /* runs of the plan that the file has */
    int64_t shard_id;
    int64_t commit_at_ns;
    struct boot_failures boot_failures;
    bool is_failed;
    struct err *err;
};

/* What the file says of a run. */
struct stored {
    enum metastability verdict;
    enum arm_outcome doubled;
};

/* ----------------------------------------------------------------------------------------- rows */

static const char *models_json(struct plan *plan)
{
    struct text json;
    struct text entry;
    text_init(&json);
    text_init(&entry);
    text_add(&json, "{");
    for (uint32_t c = 0; c < plan->cell_count; c++) {
        const struct run_spec *spec = &plan->cells[c].spec;
        for (uint32_t g = 0; g < spec->group_count; g++) {
            const struct sq_model *model = spec->groups[g].model;
            text_clear(&entry);
            text_add_json(&entry, model->name);
            text_add(&entry, ": ");
            text_add_json(&entry, model->version);
            if (strstr(text_of(&json), text_of(&entry)) == NULL) {
                text_add(&json, json.length > 1 ? ", " : "");
                text_add(&json, text_of(&entry));
            }
        }
    }
    text_add(&json, "}");
    const char *kept = arena_strdup(&plan->arena, text_of(&json));
    text_release(&entry);
    text_release(&json);
    return kept;
}

/* What theory says of the cell goes beside it. */
static bool add_theory(struct campaign *campaign, int64_t cell_id, const struct run_spec *spec,
                       struct err *err)
{
    const double agreement_s = predict_agreement_s(spec);
    return agreement_s < 0 || results_add_model_value(campaign->results, cell_id, "gossip",
                                                      "agreed-after-s", agreement_s, err);
}

/* The row of the cell, unless it is known to be there. */
static bool register_cell(struct campaign *campaign, uint32_t index, struct err *err)
{
    struct plan *plan = campaign->plan;
    struct campaign_outcome *outcome = campaign->outcome;
    if (outcome->cell_ids[index] != 0) {
        return true;
    }
    const struct cell *cell = &plan->cells[index];
    struct results_param *params =
        arena_alloc_array(&plan->arena, cell->set_count, sizeof(*params));
    for (uint32_t i = 0; i < cell->set_count; i++) {
        const char *equals = strchr(cell->sets[i], '=');
        ASSERT(equals != NULL);
        params[i].name =
            arena_strndup(&plan->arena, cell->sets[i], (size_t)(equals - cell->sets[i]));
        params[i].value = equals + 1;
    }
    struct results_found found = campaign->found[index];
    struct results_identity identity = campaign->identities[index];
    if (campaign->is_unproven && reuse_check_is_needed(&found)) {
        found = (struct results_found){0}; /* runs that are not known to be ours are no result */
        identity.engine = 0;
    }
    struct results_cell row = {
        .scenario_id = outcome->scenario_id,
        .build_id = outcome->build_id,
        .label = cell->label,
        .replicas = cell->replicas,
        .params = params,
        .param_count = cell->set_count,
    };
    const struct spec_fleet *fleet = &cell->spec.fleet;
    const char *command = replay_command(&plan->arena, cell, campaign->options->sets,
                                         campaign->options->set_count, NULL);
    return results_place_cell(campaign->results, &row, &identity, &found, &outcome->cell_ids[index],
                              err) &&
           results_set_replay(campaign->results, outcome->cell_ids[index], command, err) &&
           software_record_images(campaign->results, &cell->spec, outcome->cell_ids[index], err) &&
           add_theory(campaign, outcome->cell_ids[index], &cell->spec, err) &&
           (!fleet->is_asked ||
            fleet_store_add(campaign->results, outcome->cell_ids[index], fleet, err));
}

/* That of all cells, each once: a rebuilt plug-in is another build. */
static const char *code_of(struct plan *plan, const struct results_identity *identities)
{
    struct text codes;
    text_init(&codes);
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        if (strstr(text_of(&codes), identities[i].code) == NULL) {
            text_add(&codes, identities[i].code);
        }
    }
    return text_finish(&codes, &plan->arena);
}

static bool register_plan(struct campaign *campaign, struct err *err)
{
    struct plan *plan = campaign->plan;
    struct campaign_outcome *outcome = campaign->outcome;
    struct results_scenario scenario = {
        plan->name, redaction_apply(scenario_file(plan->scenario), plan->canonical, &plan->arena),
        1};
    campaign->identities = identity_of_plan(plan);
    struct results_build build = {
        .version = build_version(),
        .git_commit = SQUALL_COMMIT[0] == '\0' ? NULL : SQUALL_COMMIT,
        .compiler = __VERSION__ " " SQUALL_FLAGS,
        .models_json = models_json(plan),
        .code = code_of(plan, campaign->identities),
    };
    if (!results_add_scenario(campaign->results, &scenario, &outcome->scenario_id, err) ||
        !results_add_build(campaign->results, &build, &outcome->build_id, err)) {
        return false;
    }
    outcome->cell_ids =
        arena_alloc_array(&plan->arena, plan->cell_count, sizeof(*outcome->cell_ids));
    campaign->found = arena_alloc_array(&plan->arena, plan->cell_count, sizeof(*campaign->found));
    campaign->has_asks = arena_alloc_array(&plan->arena, plan->cell_count, sizeof(bool));
    return identity_read_stored(campaign->results, plan, err);
}

static bool find_cells(struct campaign *campaign, struct err *err)
{
    bool is_fine = true;
    for (uint32_t i = 0; i < campaign->plan->cell_count && is_fine; i++) {
        is_fine = results_find_cell(campaign->results, &campaign->identities[i],
                                    &campaign->found[i], err) &&
                  recordings_drop_other_samples(campaign->results, &campaign->plan->cells[i],
                                                campaign->found[i].cell_id, err);
    }
    return is_fine;
}

/* The cells that other builds have stored are not gone on with. */
static bool give_up_cells(struct campaign *campaign, const char *difference, struct err *err)
{
    diagnostics_warn(MISTAKE_CHANGED_BUILD,
                     "the results of '%s' are from another build, and %s. Rerunning all runs",
                     campaign->plan->name, difference);
    bool is_fine = true;
    for (uint32_t i = 0; i < campaign->plan->cell_count && is_fine; i++) {
        const struct results_found *found = &campaign->found[i];
        is_fine = !reuse_check_is_needed(found) ||
                  results_give_up_cell(campaign->results, found->cell_id, err);
    }
    return is_fine;
}

/* Finds the cells of the plan in the file, and makes rows for them. */
static bool register_cells(struct campaign *campaign, const struct pool_options *pool,
                           struct err *err)
{
    char difference[REUSE_CHECK_DIFFERENCE_SIZE];
    enum reuse_check_outcome outcome = REUSE_CHECK_FAILED;
    while (outcome == REUSE_CHECK_FAILED) {
        if (!find_cells(campaign, err) ||
            !inputs_drop_stale(campaign->results, campaign->plan, campaign->found, err) ||
            !reuse_check_run(campaign->results, pool, campaign->found, &outcome, difference, err) ||
            (outcome == REUSE_CHECK_FAILED && !give_up_cells(campaign, difference, err))) {
            return false;
        }
    }
    campaign->is_unproven = outcome == REUSE_CHECK_CUT;
    bool is_fine = results_forget_empty(campaign->results, err);
    for (uint32_t i = 0; i < campaign->plan->cell_count && campaign->options->source == NULL; i++) {
        is_fine = is_fine && register_cell(campaign, i, err);
    }
    return is_fine &&
           results_forget_unused(campaign->results, campaign->outcome->scenario_id,
                                 campaign->outcome->build_id, err) &&
           (campaign->options->source != NULL || campaign->plan->is_experiment ||
            question_keep(campaign->plan, campaign->outcome->cell_ids, campaign->results, err)) &&
           results_commit_soon(campaign->results, err);
}

/* ------------------------------------------------------------------------- the pool's questions */

static bool is_rechecked(const struct campaign *campaign, uint32_t cell, uint64_t seed)
{
    uint64_t draw = hash_mix(hash_mix(UINT64_C(0x726563), cell), seed) % 100;
    return draw < campaign->options->recheck_percent;
}

static bool is_out_of_time(const struct campaign *campaign)
{
    return real_wall_ns() >= campaign->progress.deadline_ns;
}

static bool has_failures_enough(const struct campaign *campaign)
{
    return campaign->progress.failing >= campaign->options->fail_fast;
}

static bool is_cancelled(void *context)
{
    const struct campaign *campaign = context;
    return interrupt_seen() || campaign->is_failed || is_out_of_time(campaign) ||
           has_failures_enough(campaign) || campaign->outcome->futility != NULL;
}

static bool is_divided(const struct campaign *campaign, uint32_t cell)
{
    return episode_work_is_divided(campaign->plan, cell, &campaign->options->shard);
}

static bool is_in_shard(const struct campaign *campaign, uint32_t cell, uint64_t seed_index)
{
    return is_divided(campaign, cell) ||
           shard_has(&campaign->options->shard, &campaign->identities[cell],
                     &campaign->plan->cells[cell].spec, plan_seed(campaign->plan, seed_index));
}

/* The next of all seeds of all cells that are still wanted, or what the source says. */
static bool next_run(struct campaign *campaign, uint32_t *cell, uint64_t *seed_index)
{
    const struct campaign_source *source = campaign->options->source;
    if (source != NULL) {
        return source->next(source->context, cell, seed_index);
    }
    if (campaign->is_held) {
        campaign->is_held = false;
        *cell = campaign->held.cell;
        *seed_index = campaign->held.seed_index;
        return true;
    }
    bool is_there;
    do { /* those of other shards */
        is_there = stopping_next(&campaign->stopping, cell, seed_index);
    } while (is_there && !is_in_shard(campaign, *cell, *seed_index));
    return is_there;
}

static bool on_stored(void *context, const struct results_row *row)
{
    struct stored *stored = context;
    for (uint32_t i = 0; i < METASTABILITY_COUNT; i++) {
        if (strcmp(row->values[0].text, metastability_name((enum metastability)i)) == 0) {
            stored->verdict = (enum metastability)i;
        }
    }
    for (uint32_t i = 0; i < ARM_OUTCOME_COUNT; i++) {
        if (strcmp(row->values[1].text, arm_outcome_name((enum arm_outcome)i)) == 0) {
            stored->doubled = (enum arm_outcome)i;
        }
    }
    return false;
}

/* Tells the source what the file says of a run that it holds. */
static bool tell_stored(struct campaign *campaign, uint32_t cell, uint64_t seed_index)
{
    static const char sql[] =
        "SELECT m.verdict, a.outcome FROM metastability m LEFT JOIN arm a ON a.run_id=m.run_id AND "
        "a.arm='doubled' WHERE m.run_id=CAST(?1 AS INTEGER)";
    const struct campaign_source *source = campaign->options->source;
    if (source == NULL) {
        return true;
    }
    const int64_t run_id =
        results_run_id(campaign->outcome->cell_ids[cell], plan_seed(campaign->plan, seed_index));
    struct stored stored = {METASTABILITY_NONE, ARM_OUTCOME_COUNT};
    if (!results_query_id(campaign->results, sql, run_id, on_stored, &stored, campaign->err)) {
        return false;
    }
    source->on_verdict(source->context, cell, seed_index, stored.verdict, stored.doubled);
    return true;
}

/* A run of that cell is in the file. */
static void finish_run(struct campaign *campaign, struct order run, bool is_new)
{
    const struct campaign_options *options = campaign->options;
    const uint32_t cell = run.cell;
    if (options->source != NULL) {
        return;
    }
    if (run.seed_index == 0 && options->on_first_seed != NULL &&
        !options->on_first_seed(options->context, cell, is_new, campaign->err)) {
        campaign->is_failed = true;
    }
    bool is_outdated = false;
    campaign->outcome->skipped = campaign->progress.skipped;
    if (++campaign->finished == min_u64(campaign->plan->cell_count, campaign->total) &&
        options->review != NULL &&
        !options->review(options->review_context, &is_outdated, campaign->err)) {
        campaign->is_failed = true;
    }
    campaign->outcome->futility = is_outdated ? "be outdated" : campaign->outcome->futility;
    if (!stopping_finish(&campaign->stopping, campaign->results, cell,
                         campaign->outcome->cell_ids[cell], campaign->err)) {
        campaign->is_failed = true;
    }
    campaign->progress.total = campaign->total - campaign->stopping.spared;
}

/* A report explains the first seed of an outage test, and otherwise the shortest failure. */
static bool is_told_if_failing(const struct campaign *campaign, const struct run_spec *spec)
{
    return campaign->options->tells_failures && catalog_runs_programs(spec) &&
           (spec->outage != NULL || campaign->total == 1) && !spec->metastability.is_asked &&
           !spec_measures_cpu(spec);
}

static bool next_order(void *context, struct order *order)
{
    struct campaign *campaign = context;
    uint32_t cell;
    uint64_t seed_index;
    while (!is_cancelled(campaign) && next_run(campaign, &cell, &seed_index)) {
        uint64_t seed = plan_seed(campaign->plan, seed_index);
        bool has = false;
        if (!register_cell(campaign, cell, campaign->err) ||
            !results_has_run(campaign->results, campaign->outcome->cell_ids[cell], seed, &has,
                             campaign->err)) {
            campaign->is_failed = true;
            return false;
        }
        if (has) {
            campaign->progress.skipped++;
            campaign->is_failed = !tell_stored(campaign, cell, seed_index);
            finish_run(campaign, (struct order){.cell = cell, .seed_index = seed_index}, false);
            continue;
        }
        *order = (struct order){
            .seed = seed,
            .seed_index = seed_index,
            .cell = cell,
            .is_recheck = is_rechecked(campaign, cell, seed),
            .may_tell =
                seed_index == 0 && is_told_if_failing(campaign, &campaign->plan->cells[cell].spec),
            .keep_windows = seed_index < KEEP_WINDOWS_SEEDS && !campaign->options->has_no_windows,
        };
        if (campaign->options->source == NULL && campaign->prepared_index != seed_index + 1 &&
            episodes_are_stored(&campaign->plan->cells[cell].spec)) {
            campaign->held = *order;
            campaign->held.is_recheck = false;
            campaign->is_held = true;
            return false;
        }
        if (!is_divided(campaign, cell)) {
            return true;
        }
        campaign->total--; /* this shard's part is done */
    }
    return false;
}

static bool add_recording(struct campaign *campaign, const struct run_spec *spec, int64_t cell_id,
                          const struct run_result *result)
{
    struct vec kept;
    vec_init(&kept, 1, UINT32_MAX);
    recordings_pack(spec, result, &kept);
    const int64_t run_id = results_run_id(cell_id, result->seed);
    const bool is_added = recording_rows_add(campaign->results, run_id, &kept, campaign->err);
    vec_release(&kept);
    return is_added;
}

static enum arm_outcome doubled_of(const struct run_result *result)
{
    const struct result_arm *doubled = result_arm_find(result, ARM_DOUBLED);
    return doubled != NULL ? doubled->outcome : ARM_OUTCOME_COUNT;
}

/* True if the other cases of an outage test would check nothing either. */
static bool is_futile(const struct run_spec *spec, const struct run_result *result)
{
    const enum interference_kind kind = INTERFERENCE_NOTHING_CHECKED;
    bool has_note = false;
    for (uint32_t i = 0; spec->outage != NULL && i < result->notes.count; i++) {
        const struct result_note *note = vec_at(&result->notes, i);
        has_note |= note->kind == interference_note(kind);
    }
    return has_note && result->verdict == VERDICT_PASS && spec->expect != SPEC_EXPECT_VIOLATED &&
           !spec_accepts(spec, interference_row_of(kind)->word, "");
}

/* The summary may be minutes away. */
static void announce_failure(const struct campaign *campaign, const struct delivery *delivery)
{
    const struct cell *cell = &campaign->plan->cells[delivery->order.cell];
    const bool is_wanted = campaign->options->starts_with_failures ||
                           (campaign->progress.is_terminal && catalog_runs_programs(&cell->spec) &&
                            campaign->options->source == NULL);
    if (is_wanted && !campaign->options->is_quiet && campaign->progress.failing <= ANNOUNCED_MAX) {
        progress_clear_line();
        (void)fprintf(stderr, "  FAIL %s: %s%sseed %llu\n", delivery->result->reason, cell->label,
                      cell->label[0] != '\0' ? ", " : "",
                      (unsigned long long)delivery->result->seed);
    }
}

static void on_delivery(void *context, const struct delivery *delivery)
{
    struct campaign *campaign = context;
    const struct run_result *result = delivery->result;
    if (campaign->is_failed || has_failures_enough(campaign) ||
        campaign->outcome->futility != NULL) {
        return; /* of several errors the first one says what is wrong */
    }
    int64_t cell_id = campaign->outcome->cell_ids[delivery->order.cell];
    struct results_cost cost = {campaign->shard_id, 0, 0};
    const struct run_spec *spec = &campaign->plan->cells[delivery->order.cell].spec;
    struct run_result stored = *result;
    stored.cpu_ns = cpu_account_total_ns(&delivery->account);
    cpu_account_add(&campaign->outcome->account, &delivery->account);
    bool *has_asks = &campaign->has_asks[delivery->order.cell];
    *has_asks = *has_asks ||
                results_keep_asks(campaign->results, cell_id,
                                  campaign->identities[delivery->order.cell].asks, campaign->err);
    bool is_fine = *has_asks &&
                   results_add_run(campaign->results, cell_id, &stored, &cost, NULL, campaign->err);
    if (is_fine && spec_shares_boots(spec)) {
        is_fine = boot_rows_add(campaign->results, results_run_id(cell_id, result->seed),
                                spec_boot_seed(spec, result->seed), campaign->err);
    }
    if (is_fine && result->moments.count > 0) {
        is_fine = results_set_story(campaign->results, results_run_id(cell_id, result->seed),
                                    &result->moments, campaign->err);
    }
    if (is_fine && result->recording.count > 0) {
        is_fine = add_recording(campaign, spec, cell_id, result);
    }
    if (is_fine && episodes_are_asked(spec)) { /* the run may have observed another quorum */
        is_fine = fleet_store_add(campaign->results, cell_id, &spec->fleet, campaign->err);
    }
    boot_cost_add(&campaign->outcome->boot_cost, spec, result);
    if (is_fine && delivery->order.is_recheck && result->verdict != VERDICT_ERROR) {
        is_fine = results_add_recheck(campaign->results, cell_id, result->seed,
                                      delivery->digest_again, campaign->shard_id, campaign->err);
    }
    if (!is_fine) {
        campaign->is_failed = true;
        return;
    }
    campaign->progress.done++;
    if (is_futile(spec, result)) {
        campaign->outcome->futility = "check nothing either";
    } else if (boot_failures_add(&campaign->boot_failures, campaign->plan, delivery->order.cell,
                                 result) &&
               campaign->options->source == NULL) {
        campaign->outcome->futility = "fail to boot too";
    }
    finish_run(campaign, delivery->order, true);
    campaign->progress.sim_ns += result->sim_ns;
    if (result->verdict == VERDICT_FAIL || result->verdict == VERDICT_ERROR) {
        progress_fail(&campaign->progress, result->reason);
        announce_failure(campaign, delivery);
    }
    const struct campaign_source *source = campaign->options->source;
    if (source != NULL) {
        source->on_verdict(source->context, delivery->order.cell, delivery->order.seed_index,
                           result->metastability, doubled_of(result));
    }
}

/* With thousands of cells a commit has as many sums to write: it may take a twentieth of the time,
 * if that keeps nothing back for long. */
static int64_t next_commit_ns(int64_t began_ns)
{
    const int64_t now_ns = real_wall_ns();
    int64_t wait_ns = 20 * (now_ns - began_ns);
    wait_ns = wait_ns > COMMIT_NS ? wait_ns : COMMIT_NS;
    return now_ns + (wait_ns < COMMIT_NS_MAX ? wait_ns : COMMIT_NS_MAX);
}

static void on_idle(void *context)
{
    struct campaign *campaign = context;
    progress_tick(&campaign->progress);
    int64_t now = real_wall_ns();
    if (!campaign->is_failed && now >= campaign->commit_at_ns) {
        campaign->is_failed = !results_commit_soon(campaign->results, campaign->err);
        campaign->commit_at_ns = next_commit_ns(now);
    }
}

/* --------------------------------------------------------------------------------- the campaign */

/* A shard cannot know when a cell has enough runs: it does all of its own. */
static void take_shard(struct campaign *campaign)
{
    const struct campaign_options *options = campaign->options;
    const struct plan *plan = campaign->plan;
    if (options->shard.of == 0) {
        return;
    }
    stopping_go_blind(&campaign->stopping, options->ends);
    campaign->total = 0;
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        for (uint64_t seed = 0; seed < campaign->stopping.cells[i].end; seed++) {
            campaign->total += is_in_shard(campaign, i, seed) ? 1 : 0;
        }
    }
    campaign->progress.total = campaign->total;
}

static bool prefer_label(void *context, const struct results_row *row)
{
    struct campaign *campaign = context;
    for (uint32_t i = 0; i < campaign->plan->cell_count; i++) {
        if (strcmp(campaign->plan->cells[i].label, row->values[0].text) == 0) {
            stopping_prefer(&campaign->stopping, i);
        }
    }
    return true;
}

/* The cells of changed code are new ones, so their labels identify them. */
static bool prefer_failures(struct campaign *campaign, struct err *err)
{
    return !campaign->options->starts_with_failures ||
           results_query(campaign->results,
                         "SELECT label FROM outcome_cell JOIN cell c USING(cell_id) WHERE EXISTS "
                         "(SELECT 1 FROM run r WHERE r.cell_id=c.cell_id AND verdict='fail')",
                         NULL, 0, prefer_label, campaign, err);
}

static const char *iso_now(char out[32])
{
    time_t now = time(NULL);
    struct tm parts;
    gmtime_r(&now, &parts);
    strftime(out, 32, "%Y-%m-%dT%H:%M:%SZ", &parts);
    return out;
}

static bool begin(struct campaign *campaign, struct err *err)
{
    char host[256] = "";
    char now[32];
    gethostname(host, sizeof(host) - 1);
    const struct shard *part = &campaign->options->shard;
    struct results_shard shard = {
        .campaign = campaign->plan->name,
        .index = part->of == 0 ? 1 : part->index,
        .of = part->of == 0 ? 1 : part->of,
        .engine = "squall " SQUALL_VERSION,
        .host = host,
        .argv = arena_strdup(&campaign->plan->arena, secrets_mask(campaign->options->command_line)),
        .started_at = iso_now(now)};
    return register_plan(campaign, err) &&
           results_begin_shard(campaign->results, &shard, &campaign->shard_id, err) &&
           software_record_host(campaign->results, campaign->shard_id, campaign->plan, err) &&
           results_set_plan(campaign->results, campaign->shard_id, campaign->outcome->scenario_id,
                            campaign->outcome->build_id, err) &&
           results_commit_soon(campaign->results, err);
}

static bool end(struct campaign *campaign, struct err *err)
{
    char now[32];
    struct campaign_outcome *outcome = campaign->outcome;
    outcome->shard_id = campaign->shard_id;
    outcome->runs = campaign->progress.done;
    outcome->skipped = campaign->progress.skipped;
    bool is_counted = campaign->options->source == NULL;
    outcome->spared = is_counted ? campaign->stopping.spared : 0;
    outcome->missing =
        is_counted ? campaign->total - outcome->spared - outcome->runs - outcome->skipped : 0;
    outcome->is_interrupted = interrupt_seen();
    const bool is_short = outcome->missing > 0 || !is_counted;
    outcome->is_stopped_by_failures = is_short && has_failures_enough(campaign);
    outcome->is_late = is_short && !outcome->is_stopped_by_failures && is_out_of_time(campaign);
    return results_end_shard(campaign->results, campaign->shard_id, iso_now(now), outcome->runs, 0,
                             err) &&
           results_commit(campaign->results, err);
}

static bool are_all_estimates(const struct plan *plan)
{
    bool are_all = true;
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        are_all = are_all && asked_is_estimate(&plan->cells[i].spec);
    }
    return are_all;
}

static int64_t children_cpu_ns(void)
{
    struct rusage usage = {0};
    getrusage(RUSAGE_CHILDREN, &usage);
    return ((usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) * NS_PER_S) +
           ((usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) * 1000);
}

/* Workers see only a part of what real processes cost, but `squall plan` needs all of it. */
static bool add_other_cost(struct campaign *campaign, int64_t all_ns, struct err *err)
{
    struct cpu_account *account = &campaign->outcome->account;
    const int64_t other_ns = all_ns - cpu_account_total_ns(account);
    if (other_ns <= 0 || !catalog_runs_programs(&campaign->plan->cells[0].spec)) {
        return true;
    }
    account->ns[CPU_OTHER] = other_ns;
    return results_spread_cost(campaign->results, campaign->shard_id, other_ns, err);
}

/* Alternates between the runs and the episodes that the next ones need. */
static bool run_all(struct campaign *campaign, struct pool_options *pool, struct err *err)
{
    const struct episode_work work = {.results = campaign->results,
                                      .pool = pool,
                                      .identities = campaign->identities,
                                      .cell_ids = campaign->outcome->cell_ids,
                                      .shard = campaign->options->shard,
                                      .progress = &campaign->progress};
    pool->episode_caches = arena_alloc_array(&campaign->plan->arena, campaign->plan->cell_count,
                                             sizeof(struct episode_cache *));
    const int64_t before_ns = children_cpu_ns();
    bool is_fine = pool_run(pool, err);
    while (is_fine && campaign->is_held && !is_cancelled(campaign)) {
        campaign->prepared_index = campaign->held.seed_index + 1;
        is_fine = episode_work_run(&work, campaign->held, err) && pool_run(pool, err);
    }
    episode_work_release(&work);
    return is_fine &&
           (is_cancelled(campaign) || add_other_cost(campaign, children_cpu_ns() - before_ns, err));
}

bool campaign_run(struct results *results, struct plan *plan,
                  const struct campaign_options *options, struct campaign_outcome *outcome,
                  struct err *err)
{
    struct campaign campaign = {
        .results = results, .plan = plan, .options = options, .outcome = outcome, .err = err};
    *outcome = (struct campaign_outcome){0};
    campaign.total =
        options->source != NULL ? options->source->expected : plan->seed_count * plan->cell_count;
    progress_init(&campaign.progress, campaign.total, options->is_quiet);
    campaign.progress.unit = are_all_estimates(plan) ? "replications" : "seeds";
    campaign.progress.deadline_ns = options->deadline_ns;
    campaign.commit_at_ns = real_wall_ns() + COMMIT_NS;
    interrupt_forget();
    if (!begin(&campaign, err)) {
        return false;
    }
    results_commit_every(results, 0); /* on_idle does, by the clock */
    stopping_init(&campaign.stopping, plan);
    take_shard(&campaign);
    struct interrupt interrupt;
    interrupt_heed(&interrupt);
    struct pool_options pool = {
        .plan = plan,
        .sets = options->sets,
        .set_count = options->set_count,
        .jobs = options->jobs,
        .windows = options->windows,
        .is_in_order = options->fail_fast != UINT64_MAX,
        .spares_diagnosis = options->fail_fast != UINT64_MAX || options->starts_with_failures,
        .trusts_forks = options->trusts_forks,
        .confirms_speed = options->source == NULL || options->point_figure != POINT_NONE,
        .point_figure = options->point_figure,
        .ahead = options->source != NULL ? SOURCE_AHEAD : 0,
        .next = next_order,
        .find_recording = recordings_finder(plan),
        .on_delivery = on_delivery,
        .on_idle = on_idle,
        .is_cancelled = is_cancelled,
        .context = &campaign,
    };
    struct timespec began;
    clock_gettime(CLOCK_REALTIME, &began);
    bool is_fine = prefer_failures(&campaign, err) && register_cells(&campaign, &pool, err) &&
                   run_all(&campaign, &pool, err) && !campaign.is_failed &&
                   software_record_programs(results, plan, outcome->cell_ids, &began, err);
    progress_end(&campaign.progress);
    stopping_release(&campaign.stopping);
    struct err later = {0};
    bool is_ended = end(&campaign, is_fine ? err : &later);
    interrupt_restore(&interrupt);
    return is_fine && is_ended;
}
