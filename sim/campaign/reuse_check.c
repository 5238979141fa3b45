/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reruns a sample of stored runs. The engine number claims that two builds give the same runs, but
 * developers may forget to raise it, and a library may differ where no golden digest covers it. The
 * sample depends only on (cell, seed), so every user repeats the same runs. Runs that died or were
 * cut short have no digest. Those with measured CPU time need their recording. */
#include "sim/campaign/reuse_check.h"

#include "analysis/results/recording_rows.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/spec/program.h"
#include "sim/worker/machine.h"
#include "sim/worker/run/runner.h"
#include "sim/worker/software/cpu_file.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

struct candidate {
    struct order order;
    uint64_t digest;
};

struct proof {
    struct results *results;
    const struct pool_options *pool;
    const struct results_found *found;
    uint32_t cell;        /* the cell whose runs are being read */
    struct vec chosen;    /* struct candidate */
    struct candidate one; /* the run with the lowest draw, repeated if no other is chosen */
    uint64_t one_draw;
    uint32_t given;
    uint32_t same;
    char *difference; /* "": none */
};

static int64_t run_id_of(const struct proof *proof, const struct order *order)
{
    return results_run_id(proof->found[order->cell].cell_id, order->seed);
}

static bool on_run(void *context, const struct results_row *row)
{
    struct proof *proof = context;
    struct candidate candidate = {.order = {.seed = strtoull(row->values[0].text, NULL, 16),
                                            .cell = proof->cell,
                                            .part = ORDER_WITHOUT_EPISODES},
                                  .digest = strtoull(row->values[1].text, NULL, 16)};
    if (candidate.digest == RUNNER_NO_DIGEST ||
        (spec_measures_cpu(&proof->pool->plan->cells[proof->cell].spec) &&
         !recording_rows_have(proof->results, run_id_of(proof, &candidate.order))) ||
        !plan_find_seed(proof->pool->plan, candidate.order.seed, &candidate.order.seed_index)) {
        return true;
    }
    const uint64_t draw =
        hash_mix((uint64_t)proof->found[proof->cell].cell_id, candidate.order.seed);
    if (draw < proof->one_draw) {
        proof->one = candidate;
        proof->one_draw = draw;
    }
    if (draw % 100 < REUSE_CHECK_PERCENT) {
        vec_append(&proof->chosen, &candidate);
    }
    return true;
}

bool reuse_check_is_needed(const struct results_found *found)
{
    return found->cell_id != 0 && strcmp(found->version, build_version()) != 0;
}

static bool choose(struct proof *proof, struct results *results, struct err *err)
{
    static const char sql[] = "SELECT seed, trace_hash FROM run WHERE cell_id=CAST(?1 AS INTEGER) "
                              "AND verdict<>'error' ORDER BY seed";
    for (uint32_t i = 0; i < proof->pool->plan->cell_count; i++) {
        proof->cell = i;
        if (reuse_check_is_needed(&proof->found[i]) &&
            !results_query_id(results, sql, proof->found[i].cell_id, on_run, proof, err)) {
            return false;
        }
    }
    if (proof->chosen.count == 0 && proof->one_draw != UINT64_MAX) {
        vec_append(&proof->chosen, &proof->one);
    }
    return true;
}

static bool next_order(void *context, struct order *order)
{
    struct proof *proof = context;
    if (proof->given == proof->chosen.count || proof->difference[0] != '\0') {
        return false;
    }
    *order = ((const struct candidate *)vec_at(&proof->chosen, proof->given++))->order;
    return true;
}

static bool find_recording(const struct pool_options *pool, const struct order *order,
                           struct vec *bytes, struct err *err)
{
    const struct proof *proof = pool->context;
    return cpu_file_read_stored(proof->results, run_id_of(proof, order), bytes, err);
}

static void on_delivery(void *context, const struct delivery *delivery)
{
    struct proof *proof = context;
    const struct candidate *candidate = vec_at(&proof->chosen, (uint32_t)delivery->order.number);
    const struct run_result *result = delivery->result;
    const bool is_dead = result->verdict == VERDICT_ERROR;
    if (candidate->digest == result->digest || (result->digest == RUNNER_NO_DIGEST && !is_dead)) {
        proof->same++;
    } else if (proof->difference[0] == '\0') {
        snprintf(proof->difference, REUSE_CHECK_DIFFERENCE_SIZE,
                 "seed 0x%016" PRIx64 " had the digest %016" PRIx64 " and %s%016" PRIx64,
                 candidate->order.seed, candidate->digest, is_dead ? "died, " : "has ",
                 result->digest);
    }
}

static void on_idle(void *context)
{
    const struct proof *proof = context;
    proof->pool->on_idle(proof->pool->context);
}

static bool is_cancelled(void *context)
{
    const struct proof *proof = context;
    return proof->pool->is_cancelled(proof->pool->context);
}

bool reuse_check_run(struct results *results, const struct pool_options *pool,
                     const struct results_found *found, enum reuse_check_outcome *outcome,
                     char difference[REUSE_CHECK_DIFFERENCE_SIZE], struct err *err)
{
    ASSERT(pool->is_cancelled != NULL);
    struct proof proof = {.results = results,
                          .pool = pool,
                          .found = found,
                          .one_draw = UINT64_MAX,
                          .difference = difference};
    struct pool_options own = *pool;
    difference[0] = '\0';
    vec_init(&proof.chosen, sizeof(struct candidate), UINT32_MAX);
    own.ahead = 0;
    own.confirms_speed = false;
    own.is_in_order = false;
    own.next = next_order;
    own.find_recording = find_recording;
    own.on_delivery = on_delivery;
    own.on_idle = on_idle;
    own.is_cancelled = is_cancelled;
    own.context = &proof;
    const bool is_fine =
        choose(&proof, results, err) && (proof.chosen.count == 0 || pool_run(&own, err));
    *outcome = difference[0] != '\0'             ? REUSE_CHECK_FAILED
               : proof.same < proof.chosen.count ? REUSE_CHECK_CUT
                                                 : REUSE_CHECK_PASSED;
    vec_release(&proof.chosen);
    return is_fine;
}
