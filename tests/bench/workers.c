/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Benchmarks parallel speedup: the wall-clock time of eight seeds of over a second each, with one
 * worker and with two. The best possible result is half the time. */
#include "tests/bench/bench.h"

#include "sim/campaign/open.h"
#include "sim/worker/machine.h"
#include "sim/worker/pool.h"

#include <stdio.h>
#include <stdlib.h>

#define SEEDS "1..8"

struct seeds {
    const struct plan *plan;
    uint64_t next;
    uint64_t done;
};

static bool next_seed(void *context, struct order *order)
{
    struct seeds *seeds = context;
    if (seeds->next == seeds->plan->seed_count) {
        return false;
    }
    *order = (struct order){.seed = plan_seed(seeds->plan, seeds->next++)};
    return true;
}

static void count_seed(void *context, const struct delivery *delivery)
{
    struct seeds *seeds = context;
    seeds->done += delivery->result->verdict == VERDICT_PASS ? 1 : 0;
}

static void do_nothing(void *context)
{
    (void)context;
}

static bool go_on(void *context)
{
    (void)context;
    return false;
}

/* Seconds on the wall. */
static double time_seeds(const struct plan *plan, uint32_t jobs)
{
    struct seeds seeds = {.plan = plan};
    struct err err = {0};
    const struct pool_options options = {.plan = plan,
                                         .jobs = jobs,
                                         .next = next_seed,
                                         .on_delivery = count_seed,
                                         .on_idle = do_nothing,
                                         .is_cancelled = go_on,
                                         .context = &seeds};
    const int64_t began_ns = real_wall_ns();
    if (!pool_run(&options, &err) || seeds.done != plan->seed_count) {
        (void)fprintf(stderr, "bench: not all seeds passed. %s\n", err.text);
        exit(2);
    }
    return (double)(real_wall_ns() - began_ns) / 1e9;
}

void bench_workers(const struct bench *bench)
{
    static const char *const sets[] = {"time.limit=12s"};
    const struct plan_options options = {.sets = sets, .set_count = 1, .seeds = SEEDS};
    struct opened opened;
    if (open_plan(&opened, "tests/bench/raft-sqlite.yaml", &options) != EXIT_HELD) {
        exit(2);
    }
    const double one_s = time_seeds(&opened.plan, 1);
    const double two_s = time_seeds(&opened.plan, 2);
    (void)printf("%-22s %.2f of the time of one worker (%.1f s of %.1f s) for eight long seeds\n",
                 bench->name, two_s / one_s, two_s, one_s);
    close_plan(&opened);
}
