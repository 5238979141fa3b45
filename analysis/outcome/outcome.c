/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Evaluates a campaign from the results file alone, so a resumed campaign is evaluated in full.
 * Each query covers all cells together, because a sweep may have ten thousand. */
#include "analysis/doubt/interference.h"
#include "analysis/outcome/error_budget.h"
#include "analysis/outcome/judging.h"

#include "analysis/outcome/determinism.h"
#include "analysis/story/story.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/spec/lookup.h"
#include "sim/spec/mix.h"

#include <math.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

const char *outcome_kind_name(enum outcome_kind kind)
{
    static const char *const names[] = {"check",         "probe",        "threshold", "expectation",
                                        "decomposition", "fault",        "load",      "runs",
                                        "seeds",         "determinism",  "baseline",  "unmet",
                                        "finding",       "interference", "untested"};
    static_assert(ARRAY_COUNT(names) == OUTCOME_KIND_COUNT, "one name for each");
    ASSERT(kind < OUTCOME_KIND_COUNT);
    return names[kind];
}

const char *outcome_question_name(enum outcome_question question)
{
    static const char *const names[] = {"other", "correctness", "recovery", "availability",
                                        "threshold"};
    static_assert(ARRAY_COUNT(names) == OUTCOME_QUESTION_COUNT, "one name for each");
    ASSERT(question < OUTCOME_QUESTION_COUNT);
    return names[question];
}

const char *outcome_verdict_name(uint32_t verdict)
{
    static_assert(METASTABILITY_STABLE + OUTCOME_VERDICT_COUNT == METASTABILITY_COUNT,
                  "the same verdicts in the same order, but for none");
    ASSERT(verdict < OUTCOME_VERDICT_COUNT);
    return metastability_name((enum metastability)(METASTABILITY_STABLE + verdict));
}

/* --------------------------------------------------------------------------- for all parts */

const char *judging_text(struct judging *judging, const char *text)
{
    return arena_strdup(&judging->outcome->arena, text);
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

const char *judging_sql_text(struct judging *judging, const char *text)
{
    static const struct text_escape quotes[] = {{'\'', "''"}, {0, NULL}};
    struct text literal;
    text_init(&literal);
    text_add_escaped(&literal, text, quotes);
    const char *copy = arena_printf(&judging->outcome->arena, "'%s'", text_of(&literal));
    text_release(&literal);
    return copy;
}

/* The number of the cell with this identity; OUTCOME_WHOLE: it is none of those asked for. */
static uint32_t find_cell(const struct judging *judging, int64_t id)
{
    const struct cell_place wanted = {.id = id};
    const struct cell_place *found =
        bsearch(&wanted, judging->places, judging->asked->cell_count, sizeof(wanted), compare_i64);
    return found == NULL ? OUTCOME_WHOLE : found->index;
}

struct judging_rows judging_select(struct judging *judging, uint32_t cell, const char *format, ...)
{
    struct judging_rows rows = {judging, .is_of_all = cell == OUTCOME_WHOLE, .cell = cell};
    char *sql = NULL;
    va_list arguments;
    va_start(arguments, format);
    const int length = vasprintf(&sql, format, arguments);
    va_end(arguments);
    ASSERT(length > 0);
    if (judging->is_fine) {
        const int64_t id = rows.is_of_all ? 0 : judging->asked->cells[cell].id;
        rows.cursor = results_select(judging->results, sql, id, NULL, judging->err);
    }
    free(sql);
    return rows;
}

bool judging_next(struct judging_rows *rows)
{
    while (results_next(&rows->cursor)) {
        rows->values = rows->cursor.values;
        rows->cell =
            rows->is_of_all ? find_cell(rows->judging, rows->values[0].integer) : rows->cell;
        if (rows->cell != OUTCOME_WHOLE) {
            return true;
        }
    }
    rows->judging->is_fine &= rows->cursor.is_fine;
    return false;
}

int64_t judging_sum(struct judging_rows rows)
{
    int64_t sum = 0;
    while (judging_next(&rows)) {
        sum += rows.values[rows.cursor.count - 1].integer;
    }
    return sum;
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
    struct judging_rows row = judging_select(judging, cell, "%s", sql);
    while (judging_next(&row)) {
        on_row(judging, row.cell, &(struct results_row){row.cursor.count, NULL, row.values});
    }
}

/* ---------------------------------------------------------------------------------------- cells */

/* cell, verdict, digest, offered, attempts, ok, up_ns, measured_ns, recovery_ns, has a fault,
 * recovery unknown */
static void take_run(struct judging *judging, uint32_t index, const struct results_row *row)
{
    struct outcome_cell *cell = &judging->outcome->cells[index];
    struct cell_sums *sums = &judging->sums[index];
    const struct results_value *values = row->values;
    const char *verdict = values[1].text;
    int64_t *const counts[VERDICT_COUNT] = {&cell->pass, &cell->fail, &cell->unknown, &cell->error};
    uint32_t kind = 0;
    while (kind + 1 < VERDICT_COUNT && strcmp(verdict, verdict_name(kind)) != 0) {
        kind++;
    }
    ++*counts[kind];
    cell->runs++;
    cell->offered += values[3].integer;
    cell->attempts += values[4].integer;
    cell->ok += values[5].integer;
    cell->struck += values[9].integer;
    cell->unclear += values[10].integer;
    if (values[8].type != RESULTS_NULL) {
        cell->recovered += values[9].integer;
        cell->recovery_s_max = fmax(cell->recovery_s_max, values[8].real / 1e9);
        sums->recovery_ns += values[8].real;
        sums->recoveries++;
    }
    share_add(&sums->down, values[7].real - values[6].real, values[7].real);
    share_add(&sums->unanswered, values[3].real - values[5].real, values[3].real);
    if (kind != VERDICT_ERROR) {
        const uint64_t digest = strtoull(values[2].text, NULL, 16);
        vec_append(&sums->digests, &digest);
    }
}

/* The rest of a share that was not there, with its interval. */
static struct outcome_range rest_of(const struct share *missing)
{
    const struct share_interval interval = share_interval_of(missing, .95);
    return (struct outcome_range){.value = 1 - interval.estimate,
                                  .low = 1 - interval.high,
                                  .high = 1 - interval.low,
                                  .is_bound = interval.is_bound};
}

/* All cells in a line, the most frequent error first. */
static const char *describe_unanswered(struct outcome *outcome)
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
                            : arena_printf(&outcome->arena, "%lld of %lld (by error: %s)",
                                           (long long)all, (long long)offered, list);
        }
        list = arena_printf(&outcome->arena, "%s%s%lld %s", list, *list == '\0' ? "" : ", ",
                            (long long)sums[most], status_failure_label(most));
        sums[most] = 0;
    }
}

/* All cells together, and the one that has most of them. */
static const char *describe_conflicts(struct outcome *outcome)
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
    const char *text = arena_printf(
        &outcome->arena, "%lld in replica merges, %.3g per 1000 requests", (long long)conflicts,
        offered == 0 ? 0 : 1000.0 * (double)conflicts / (double)offered);
    if (outcome->cell_count == 1) {
        return text;
    }
    return most->conflicts == conflicts
               ? arena_printf(&outcome->arena, "%s, all with %s", text, most->name)
               : arena_printf(&outcome->arena, "%s; %lld of them with %s", text,
                              (long long)most->conflicts, most->name);
}

static const char *describe_gone(struct outcome *outcome)
{
    int64_t gone = 0;
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        gone += outcome->cells[i].gone;
    }
    return gone == 0
               ? ""
               : arena_printf(&outcome->arena,
                              "%lld %s and did not restart, for example after a failed boot",
                              (long long)gone, gone == 1 ? "process exited" : "processes exited");
}

static void load_unanswered(struct judging *judging)
{
    struct judging_rows row =
        judging_select(judging, OUTCOME_WHOLE,
                       "SELECT r.cell_id, u.status, sum(u.n) FROM unanswered u CROSS JOIN run r "
                       "USING(run_id) GROUP BY r.cell_id, u.status");
    while (judging_next(&row)) {
        for (uint32_t i = 0; i < STATUS_FAILURE_COUNT; i++) {
            if (strcmp(row.values[1].text, status_failure_name(i)) == 0) {
                judging->outcome->cells[row.cell].unanswered[i] = row.values[2].integer;
            }
        }
    }
    /* Their names lie side by side, so each run is asked once; of others there are few. */
    row = judging_select(
        judging, OUTCOME_WHOLE,
        "SELECT r.cell_id, sum(m.value*(m.name='cut_off')), "
        "sum(m.value*(m.name='dropped')), sum(m.value*(m.name='conflicts')), "
        "sum(m.value*(m.name='gone')) FROM run r JOIN metric m ON m.run_id=r.run_id AND "
        "m.name BETWEEN 'conflicts' AND 'gone' GROUP BY r.cell_id");
    while (judging_next(&row)) {
        judging->outcome->cells[row.cell].cut_off = row.values[1].integer;
        judging->outcome->cells[row.cell].dropped = row.values[2].integer;
        judging->outcome->cells[row.cell].conflicts = row.values[3].integer;
        judging->outcome->cells[row.cell].gone = row.values[4].integer;
    }
    judging->outcome->unanswered = describe_unanswered(judging->outcome);
    judging->outcome->conflicts = describe_conflicts(judging->outcome);
    judging->outcome->gone = describe_gone(judging->outcome);
}

static void load_cells(struct judging *judging)
{
    const struct asked *asked = judging->asked;
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        judging->outcome->cells[i] = (struct outcome_cell){
            .id = asked->cells[i].id,
            .label = asked->cells[i].label,
            .because = asked->cells[i].because == NULL ? "" : asked->cells[i].because,
            .asked = asked->seeds.count,
            .spared = asked->cells[i].spared,
            .stuck = {NAN, NAN, NAN, false},
            .recovery_s = NAN,
            .recovery_s_max = NAN,
        };
    }
    judging_ask(judging,
                "SELECT cell_id, verdict, trace_hash, offered, attempts, ok, up_ns, measured_ns, "
                "recovery_ns, faults>0, iif(faults>0, EXISTS(SELECT 1 FROM metric m WHERE "
                "m.run_id=r.run_id AND m.name='" RESULT_UNKNOWN_RECOVERY "'), 0) FROM run r",
                take_run);
    judge_boots(judging);
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        struct outcome_cell *cell = &judging->outcome->cells[i];
        const struct cell_sums *sums = &judging->sums[i];
        if (sums->recoveries > 0) {
            cell->recovery_s = sums->recovery_ns / (double)sums->recoveries / 1e9;
        }
        cell->availability = rest_of(&sums->down);
        cell->success = rest_of(&sums->unanswered);
    }
    judge_names(judging);
    load_unanswered(judging);
}

/* ------------------------------------------------------------------------------------ the whole */

/* Runs that were asked for, are needed, and are not there. */
static void count_seeds(struct judging *judging)
{
    const struct asked *asked = judging->asked;
    struct outcome *outcome = judging->outcome;
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        struct outcome_cell *cell = &outcome->cells[i];
        const uint64_t there = (uint64_t)cell->runs + cell->spared;
        const bool is_enough = asked->runs_min > 0 && (uint64_t)cell->runs >= asked->runs_min;
        cell->missing = there < cell->asked ? cell->asked - there : 0;
        outcome->asked += cell->asked;
        outcome->spared += cell->spared;
        outcome->missing += cell->missing;
        outcome->needed += is_enough ? 0 : cell->missing;
        outcome->runs += cell->runs;
        outcome->failing += cell->runs - cell->pass;
    }
}

/* A user that stops at a failure wants to see that failure, so the omitted seeds do not affect the
 * verdict. */
static void claim_seeds(struct judging *judging)
{
    static const char *const reasons[] = {[ASKED_WHOLE] = "",
                                          [ASKED_LATE] = ": the time budget ran out",
                                          [ASKED_FAILED] = ": --fail-fast stopped the campaign",
                                          [ASKED_INTERRUPTED] = ": interrupted"};
    const struct outcome *outcome = judging->outcome;
    const enum asked_end end = judging->asked->end;
    const bool is_needed = outcome->needed > 0;
    struct arena *arena = &judging->outcome->arena;
    judging_claim(
        judging,
        (struct outcome_claim){
            .kind = OUTCOME_SEEDS,
            .cell = OUTCOME_WHOLE,
            .topic = "seeds",
            .name = "all that was asked for was run",
            .observed = outcome->missing == 0
                            ? arena_printf(arena, "%lld %s", (long long)outcome->runs,
                                           outcome->runs == 1 ? "run" : "runs")
                            : arena_printf(arena, "%llu of %llu runs are missing%s",
                                           (unsigned long long)outcome->missing,
                                           (unsigned long long)outcome->asked, reasons[end]),
            .status = end == ASKED_INTERRUPTED           ? EXIT_INTERRUPTED
                      : is_needed && end != ASKED_FAILED ? EXIT_UNKNOWN
                                                         : EXIT_HELD,
            .is_open = is_needed,
        });
}

static void claim_current(struct judging *judging)
{
    if (judging->asked->stale != NULL) {
        judging_claim(judging, (struct outcome_claim){
                                   .kind = OUTCOME_SEEDS,
                                   .cell = OUTCOME_WHOLE,
                                   .topic = "seeds",
                                   .name = "the results include the newest shards",
                                   .observed = judging->asked->stale,
                                   .status = EXIT_UNKNOWN,
                               });
    }
}

/* ------------------------------------------------------------------------------------- failures */

/* The faults that the seed drew, or else those that were `injected` if the seed chose them. */
static const char *drawn_text(struct judging *judging, const struct run_spec *spec, uint64_t seed,
                              const char *injected)
{
    if (spec->mix == NULL) {
        return spec_has_swarm(spec) ? judging_text(judging, injected) : "";
    }
    struct text text;
    text_init(&text);
    spec_mix_describe(spec, spec->has_one_history ? 1 : seed, &text);
    return text_finish(&text, &judging->outcome->arena);
}

const char *judging_drawn(struct judging *judging, uint32_t cell, uint64_t seed)
{
    const struct asked_cell *asked = &judging->asked->cells[cell];
    const char *injected = "";
    struct judging_rows row =
        judging_select(judging, cell,
                       "SELECT coalesce(group_concat(name, ', '), 'no fault') FROM "
                       "(SELECT name FROM fault WHERE run_id=%lld GROUP "
                       "BY name ORDER BY min(ord))",
                       (long long)results_run_id(judging->results, asked->id, seed));
    while (judging_next(&row)) {
        injected = judging_text(judging, row.values[0].text);
    }
    return drawn_text(judging, asked->spec, seed, injected);
}

/* The mix's final reset is in no seed's draw, but is the likely cause of a failure soon after it.
 */
const char *judging_with_reset(struct judging *judging, const struct outcome_failure *failure)
{
    const struct run_spec *spec = judging->asked->cells[failure->cell].spec;
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        const struct spec_fault *fault = &spec->faults[i];
        const double after_s = failure->at_s - (double)fault->at_ns / 1e9;
        if (spec_mix_is_repair(fault) && fault->mixed->set[0] == '\0' && after_s > -1e-6 &&
            after_s < 2) {
            return arena_printf(
                &judging->outcome->arena,
                "%s. Just before the failure, the mix reset all connections, as it does in "
                "every seed. `faultMix: {skip: [reconnect]}` omits that reset",
                failure->struck);
        }
    }
    return failure->struck;
}

static void take_failure(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    struct outcome *outcome = judging->outcome;
    const struct results_value *values = row->values;
    const struct asked_cell *asked = &judging->asked->cells[cell];
    if (outcome->failure_count == OUTCOME_FAILURES_MAX) {
        return;
    }
    struct outcome_failure *failure = &outcome->failures[outcome->failure_count++];
    *failure = (struct outcome_failure){
        .cell = cell,
        .seed = strtoull(values[1].text, NULL, 16),
        .verdict = judging_text(judging, values[2].text),
        .reason = judging_text(judging, values[3].text),
        .message = judging_text(judging, values[4].text),
        .replay = judging_replay(judging, cell, values[1].text),
        .struck =
            drawn_text(judging, asked->spec, strtoull(values[1].text, NULL, 16), values[8].text),
        .at_s = values[5].real,
        .events = values[6].integer,
        .is_expected = expects_violations(asked) && expects_violation(asked->spec, values[7].text),
    };
    failure->struck = judging_with_reset(judging, failure);
}

/* The shortest come first. An outage test begins with its first seed, which has full length. */
static void load_failures(struct judging *judging)
{
    struct outcome *outcome = judging->outcome;
    outcome->failures =
        arena_alloc_array(&outcome->arena, OUTCOME_FAILURES_MAX, sizeof(*outcome->failures));
    judging_ask(judging,
                "SELECT r.cell_id, r.seed, r.verdict, r.reason||iif(r.verdict='error', "
                "coalesce(', after '||v.invariant,''),''), coalesce(v.message, d.message, ''), "
                "v.sim_ns/1e9, r.events, r.reason, coalesce((SELECT group_concat(name, ', ') FROM "
                "(SELECT f.name FROM fault f WHERE f.run_id=r.run_id GROUP BY f.name ORDER BY "
                "min(f.ord))), 'no fault') FROM run r LEFT JOIN violation v ON "
                "v.run_id=r.run_id AND v.ord=(SELECT min(ord) FROM violation w WHERE "
                "w.run_id=r.run_id AND w.known=0) LEFT JOIN doubt d ON d.run_id=r.run_id AND "
                "d.ord=(SELECT min(ord) FROM doubt e WHERE e.run_id=r.run_id) "
                "WHERE r.verdict<>'pass' ORDER BY iif(r.cell_id IN (SELECT cell_id FROM cell_param "
                "WHERE name='outages.case'), r.seed, 0), r.events, r.seed, r.cell_id",
                take_failure);
}

/* --------------------------------------------------------------------------------------- public */

/* Claims of the whole come first, then those of each cell, by kind. */
static int compare_claims(const void *left, const void *right)
{
    const struct outcome_claim *a = left;
    const struct outcome_claim *b = right;
    const uint32_t a_place = a->cell + 1; /* OUTCOME_WHOLE becomes 0 */
    const uint32_t b_place = b->cell + 1;
    return a_place != b_place ? (a_place > b_place) - (a_place < b_place)
                              : (a->kind > b->kind) - (a->kind < b->kind);
}

/* A run has not passed if one of its checks was never evaluated in the whole cell. */
static void discount_passes(struct judging *judging)
{
    const struct outcome *outcome = judging->outcome;
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        if (claim->kind != OUTCOME_CHECK || claim->status != EXIT_UNKNOWN) {
            continue;
        }
        const struct check_row *row = judging_find_row(judging, claim->cell, claim->name);
        if (row == NULL || row->is_idle || row->unknown == outcome->cells[claim->cell].runs) {
            struct outcome_cell *cell = &outcome->cells[claim->cell];
            cell->unknown += cell->pass;
            cell->pass = 0;
        }
    }
}

static void conclude(struct judging *judging)
{
    struct outcome *outcome = judging->outcome;
    vec_sort(&judging->claims, compare_claims);
    outcome->claim_count = judging->claims.count;
    outcome->claims = arena_memdup(&outcome->arena, judging->claims.items,
                                   judging->claims.count * sizeof(struct outcome_claim));
    outcome->threshold_count = judging->thresholds.count;
    outcome->thresholds =
        arena_memdup(&outcome->arena, judging->thresholds.items,
                     judging->thresholds.count * sizeof(struct results_threshold));
    outcome->decomposition_count = judging->decompositions.count;
    outcome->decompositions =
        arena_memdup(&outcome->arena, judging->decompositions.items,
                     judging->decompositions.count * sizeof(struct outcome_decomposition));
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        outcome->status = exit_worse(outcome->status, claim->status);
        if (claim->cell != OUTCOME_WHOLE) {
            int *status = &outcome->cells[claim->cell].status;
            *status = exit_worse(*status, claim->status);
        }
    }
}

static void begin(struct judging *judging)
{
    const struct asked *asked = judging->asked;
    struct outcome *outcome = judging->outcome;
    const uint32_t count = asked->cell_count;
    *outcome = (struct outcome){.scenario = asked->scenario,
                                .file = asked->file,
                                .summary = asked->summary != NULL ? asked->summary : "",
                                .description = asked->description,
                                .seeds = asked->seeds_text,
                                .digest = "",
                                .unanswered = "",
                                .conflicts = "",
                                .gone = "",
                                .explored = "",
                                .is_estimate = true,
                                .cell_count = count};
    arena_init(&outcome->arena);
    outcome->cells = arena_alloc_array(&outcome->arena, count, sizeof(*outcome->cells));
    judging->places = arena_alloc_array(&outcome->arena, count, sizeof(*judging->places));
    judging->expectations =
        arena_alloc_array(&outcome->arena, count, sizeof(*judging->expectations));
    judging->sums = arena_alloc_array(&outcome->arena, count, sizeof(*judging->sums));
    judging->gates = arena_alloc_array(&outcome->arena, count, sizeof(*judging->gates));
    judging->unfinished = arena_alloc_array(&outcome->arena, count, sizeof(*judging->unfinished));
    for (uint32_t i = 0; i < count; i++) {
        judging->places[i] = (struct cell_place){asked->cells[i].id, i};
        vec_init(&judging->sums[i].digests, sizeof(uint64_t), UINT32_MAX);
        outcome->is_estimate = outcome->is_estimate && asked_is_estimate(asked->cells[i].spec);
    }
    sort_stable(judging->places, count, sizeof(*judging->places), compare_i64);
    map_init(&judging->effective);
    vec_init(&judging->claims, sizeof(struct outcome_claim), UINT32_MAX);
    vec_init(&judging->doubts, sizeof(struct judging_doubt), UINT32_MAX);
    vec_init(&judging->rows, sizeof(struct check_row), UINT32_MAX);
    vec_init(&judging->measurements, sizeof(struct measurement), UINT32_MAX);
    vec_init(&judging->thresholds, sizeof(struct results_threshold), UINT32_MAX);
    vec_init(&judging->decompositions, sizeof(struct outcome_decomposition), UINT32_MAX);
}

static void load_tables(struct judging *judging)
{
    struct outcome *outcome = judging->outcome;
    outcome->tables = outcome_table_list(&outcome->arena, &outcome->table_count);
    for (uint32_t i = 0; i < outcome->table_count; i++) {
        judging->table = &outcome->tables[i];
        for (uint32_t cell = 0; cell < outcome->cell_count; cell++) {
            if (judging->table->schema->load != NULL) {
                judging->table->schema->load(judging, cell);
            }
        }
    }
}

bool judging_evaluate(struct judging *judging)
{
    begin(judging);
    load_cells(judging);
    count_seeds(judging);
    judge_checks(judging);
    load_tables(judging);
    judge_arms(judging);
    judge_expectations(judging);
    judge_quorums(judging);
    judge_decompositions(judging);
    judge_limits(judging);
    judge_downtime(judging);
    judge_error_budgets(judging);
    judge_downtime_interference(judging);
    judge_faults(judging);
    judge_calls(judging);
    judge_unmet(judging);
    judge_interference(judging);
    judge_notes(judging);
    judge_baseline(judging);
    judge_explored(judging);
    judge_findings(judging);
    judge_timing(judging);
    judge_reach(judging);
    judge_software(judging);
    judge_filesystems(judging);
    claim_seeds(judging);
    determinism_judge(judging);
    claim_current(judging);
    load_failures(judging);
    judge_tested(judging);
    judge_doubts(judging);
    conclude(judging);
    judge_weak_pass(judging);
    judge_answer(judging);
    discount_passes(judging);
    map_release(&judging->effective);
    vec_release(&judging->claims);
    vec_release(&judging->doubts);
    vec_release(&judging->rows);
    vec_release(&judging->thresholds);
    vec_release(&judging->measurements);
    vec_release(&judging->decompositions);
    for (uint32_t i = 0; i < judging->asked->cell_count; i++) {
        vec_release(&judging->sums[i].digests);
    }
    if (!judging->is_fine) {
        outcome_release(judging->outcome);
    }
    return judging->is_fine;
}

bool outcome_judge(struct results *results, const struct asked *asked, struct outcome *outcome,
                   struct err *err)
{
    ASSERT(asked->cell_count > 0);
    struct judging judging = {
        .results = results, .asked = asked, .outcome = outcome, .err = err, .is_fine = true};
    return judging_evaluate(&judging);
}

static bool load_story(struct outcome *outcome, struct results *results, int64_t run_id,
                       const struct vec **story, struct err *err)
{
    struct vec moments;
    vec_init(&moments, sizeof(struct result_moment), RESULT_MOMENTS_MAX);
    const bool is_fine = results_read_story(results, run_id, &moments, err);
    if (is_fine && moments.count > 0) {
        struct vec *kept = arena_memdup(&outcome->arena, &moments, sizeof(moments));
        kept->items = arena_memdup(&outcome->arena, moments.items,
                                   (size_t)moments.count * sizeof(struct result_moment));
        *story = kept;
    }
    vec_release(&moments);
    return is_fine;
}

/* A run has one story, which may be about a failed check or another threshold. */
static bool is_about(const struct vec *moments, const char *threshold)
{
    for (uint32_t i = 0; moments != NULL && i < moments->count; i++) {
        const struct result_moment *moment = vec_at(moments, i);
        if (strcmp(moment->kind, story_kind_name(STORY_FINDING)) == 0) {
            return strncmp(moment->text, threshold, sizeof(moment->text) - 1) == 0;
        }
    }
    return false;
}

bool outcome_load_stories(struct outcome *outcome, struct results *results, struct err *err)
{
    bool is_fine = true;
    for (uint32_t i = 0; i < outcome->failure_count && is_fine; i++) {
        struct outcome_failure *failure = &outcome->failures[i];
        const int64_t run_id =
            results_run_id(results, outcome->cells[failure->cell].id, failure->seed);
        is_fine = load_story(outcome, results, run_id, &failure->moments, err);
    }
    for (uint32_t i = 0; i < outcome->claim_count && is_fine; i++) {
        struct outcome_claim *claim = &outcome->claims[i];
        if (outcome_is_crossing(claim)) {
            const int64_t run_id =
                results_run_id(results, outcome->cells[claim->cell].id, claim->seed);
            is_fine = load_story(outcome, results, run_id, &claim->moments, err);
            claim->moments = is_about(claim->moments, claim->name) ? claim->moments : NULL;
        }
    }
    return is_fine;
}

void outcome_release(struct outcome *outcome)
{
    arena_release(&outcome->arena);
}

void outcome_init_failed(struct outcome *outcome, const char *scenario, const char *file,
                         int status)
{
    *outcome = (struct outcome){.scenario = scenario,
                                .file = file,
                                .summary = "",
                                .description = "",
                                .seeds = "",
                                .digest = "",
                                .unanswered = "",
                                .conflicts = "",
                                .gone = "",
                                .explored = "",
                                .status = status};
    arena_init(&outcome->arena);
    outcome->tables = outcome_table_list(&outcome->arena, &outcome->table_count);
    outcome_set_error(outcome, "The scenario was not run.", 0);
}

void outcome_set_error(struct outcome *outcome, const char *message, uint32_t line)
{
    outcome->answer = (struct outcome_answer){
        .text = arena_strdup(&outcome->arena, message), .cell = OUTCOME_WHOLE, .remark = ""};
    outcome->error_line = line;
}
