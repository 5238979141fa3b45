/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The seeds run in one worker, and then in reverse order in several. Like the replays, each seed is
 * one simulation, without the further arms of a recovery test or the episodes of an estimate. */
#include "sim/cli/doctor/doctor_workers.h"

#include "analysis/outcome/asked.h"
#include "analysis/outcome/status.h"
#include "analysis/run/result_flat.h"
#include "sim/base/hash.h"
#include "sim/cli/cli.h"
#include "sim/spec/computation.h"
#include "sim/worker/run/runner.h"

#include <string.h>

#define SEEDS_OF_MODELS   4
#define SEEDS_OF_PROGRAMS 2 /* they have more replays, and start new processes in each run */

struct batch {
    uint64_t first_seed;
    uint32_t count;
    uint32_t jobs;
    bool is_reversed;
    bool rechecks; /* the last seed runs again, without a fork */
    int recheck_status;
    uint32_t started;
    bool is_cut; /* time.cpuLimit ended a run */
    uint64_t hashes[SEEDS_OF_MODELS];
    struct vec *recordings; /* of CPU time, by seed; the first batch makes them for the second */
};

static bool next_order(void *context, struct order *order)
{
    struct batch *batch = context;
    if (batch->started == batch->count) {
        return false;
    }
    const uint32_t index = batch->is_reversed ? batch->count - 1 - batch->started : batch->started;
    batch->started++;
    *order = (struct order){.seed = batch->first_seed + index,
                            .seed_index = index,
                            .is_recheck = batch->rechecks && batch->started == batch->count};
    return true;
}

static bool find_recording(const struct pool_options *pool, const struct order *order,
                           struct vec *bytes, struct err *)
{
    const struct vec *recording =
        &((const struct batch *)pool->context)->recordings[order->seed_index];
    vec_append_all(bytes, recording->items, recording->count);
    return true;
}

/* Hashes the whole result, except for what depends on the host. */
static void on_delivery(void *context, const struct delivery *delivery)
{
    struct batch *batch = context;
    struct run_result result = *delivery->result;
    result.cpu_ns = 0;
    result.programs_cpu_ns = 0;
    result.boot_cpu_ns = 0;
    result.inputs.count = 0;
    result.notes.count = 0;
    if (!batch->is_reversed) {
        vec_append_all(&batch->recordings[delivery->order.seed_index], result.recording.items,
                       result.recording.count);
    }
    result.recording.count = 0;
    vec_init(&result.metrics, sizeof(struct result_metric), RESULT_METRICS_MAX);
    for (uint32_t i = 0; i < delivery->result->metrics.count; i++) {
        const struct result_metric *metric = vec_at(&delivery->result->metrics, i);
        if (!computation_is_metric(metric->name)) {
            vec_append(&result.metrics, metric);
        }
    }
    struct vec bytes;
    vec_init(&bytes, 1, UINT32_MAX);
    result_encode(&result, &bytes);
    batch->hashes[delivery->order.seed_index] = hash_bytes(bytes.items, bytes.count);
    batch->is_cut |= result.is_cut && result.digest == RUNNER_NO_DIGEST;
    vec_release(&bytes);
    vec_release(&result.metrics);
    if (delivery->order.is_recheck) {
        batch->recheck_status = result.verdict == VERDICT_ERROR || batch->is_cut ? EXIT_UNKNOWN
                                : result.digest == delivery->digest_again ? EXIT_HELD
                                                                          : EXIT_NONDETERMINISM;
    }
}

static bool is_cancelled(void *)
{
    return false;
}

static int run_batch(struct pool_options pool, struct batch *batch)
{
    struct err err = {0};
    pool.jobs = batch->jobs;
    pool.windows = JUDGE_WINDOWS_ALL;
    pool.next = next_order;
    pool.find_recording = find_recording;
    pool.on_delivery = on_delivery;
    pool.is_cancelled = is_cancelled;
    pool.context = batch;
    (void)fflush(stdout);
    return pool_run(&pool, &err) ? EXIT_HELD : fail(&err);
}

static int print_row(const char *name, int status)
{
    printf("  %-50s %s\n", name,
           status == EXIT_HELD      ? "same results"
           : status == EXIT_UNKNOWN ? "not compared: a run did not finish"
                                    : "RESULTS DIFFER");
    return status;
}

/* With shared boots, both seeds must have the same boot. Seed 0 and the largest one may have none
 * to share. */
static uint64_t choose_first_seed(const struct run_spec *spec, uint64_t seed)
{
    if (seed == 0 || seed > UINT64_MAX - SEEDS_OF_MODELS) {
        return 1;
    }
    return spec_boot_seed(spec, seed) == seed ? seed : seed - 1;
}

int doctor_workers_compare(const struct pool_options *options, uint64_t seed)
{
    struct cell cell = options->plan->cells[0];
    cell.spec.metastability.is_asked = false;
    cell.spec.fleet.is_asked = asked_is_estimate(&cell.spec);
    struct plan plan = *options->plan;
    plan.cells = &cell;
    plan.cell_count = 1;
    struct pool_options pool = *options;
    pool.plan = &plan;

    struct vec recordings[SEEDS_OF_MODELS];
    for (uint32_t i = 0; i < SEEDS_OF_MODELS; i++) {
        vec_init(&recordings[i], 1, UINT32_MAX);
    }
    struct batch serial = {.first_seed = choose_first_seed(&cell.spec, seed),
                           .count = catalog_runs_programs(&cell.spec) ? SEEDS_OF_PROGRAMS
                                                                      : SEEDS_OF_MODELS,
                           .jobs = 1,
                           .recordings = recordings};
    struct batch parallel = serial;
    parallel.jobs = options->jobs;
    parallel.is_reversed = true;
    serial.rechecks = spec_shares_boots(&cell.spec);
    int status = run_batch(pool, &serial);
    status = status == EXIT_HELD ? run_batch(pool, &parallel) : status;
    for (uint32_t i = 0; i < SEEDS_OF_MODELS; i++) {
        vec_release(&recordings[i]);
    }
    if (status != EXIT_HELD) {
        return status;
    }
    char name[64];
    (void)snprintf(name, sizeof(name), "%u seeds with -j1 and in reverse with -j%u", serial.count,
                   options->jobs);
    const bool is_same = memcmp(serial.hashes, parallel.hashes, sizeof(serial.hashes)) == 0;
    status = print_row(name, serial.is_cut || parallel.is_cut ? EXIT_UNKNOWN
                             : is_same                        ? EXIT_HELD
                                                              : EXIT_NONDETERMINISM);
    if (serial.rechecks) {
        status = exit_worse(status, print_row("a forked and an unforked run (seedsPerBoot)",
                                              serial.recheck_status));
    }
    return status;
}
