/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Which worker gets which order. */
#include "sim/base/rng.h"
#include "sim/worker/order_queue.h"
#include "tests/unit/harness.h"

enum { CELLS = 3, SEEDS = 200, JOBS = 4, ORDERS = CELLS * SEEDS };

struct tally {
    uint32_t boots;
    uint32_t overtakings;
    uint32_t distinct;
};

/* The orders arrive as those of a sweep, and the workers finish in a random order. */
static struct tally distribute(uint32_t seeds_per_boot, struct rng rng)
{
    static struct cell cells[CELLS];
    const struct plan plan = {.cells = cells, .cell_count = CELLS};
    struct order_queue queue;
    struct tally tally = {0};
    uint64_t held[JOBS] = {0};
    bool is_taken[ORDERS] = {false};
    for (uint32_t i = 0; i < CELLS; i++) {
        cells[i].spec.seeds_per_boot = seeds_per_boot;
    }
    order_queue_init(&queue, &plan, JOBS);
    for (uint32_t taken = 0, added = 0; taken < ORDERS; taken++) {
        for (; added < ORDERS && queue.orders.count < queue.wanted; added++) {
            const struct order order = {
                .number = added, .seed = 1 + added / CELLS, .cell = added % CELLS};
            order_queue_add(&queue, &order);
        }
        const uint32_t worker = (uint32_t)rng_below(&rng, JOBS);
        const struct order order = order_queue_take(&queue, worker);
        const uint64_t boot = spec_boot_seed(&cells[0].spec, order.seed) * CELLS + order.cell;
        tally.boots += boot != held[worker];
        tally.overtakings += order.number != taken;
        tally.distinct += !is_taken[order.number];
        held[worker] = boot;
        is_taken[order.number] = true;
    }
    order_queue_release(&queue);
    return tally;
}

TEST(order_queue, keeps_the_order_without_shared_boots)
{
    CHECK_EQUAL(distribute(1, rng_stream(1, "workers", 0, "order")).overtakings, 0);
}

/* Each of the last JOBS - 1 boots can attract the workers that have become idle. */
TEST(order_queue, repeats_a_boot_only_at_the_end)
{
    for (uint64_t seed = 1; seed <= 20; seed++) {
        const struct tally tally = distribute(20, rng_stream(seed, "workers", 0, "order"));
        CHECK_EQUAL(tally.distinct, ORDERS);
        CHECK(tally.boots <= ORDERS / 20 + JOBS * (JOBS - 1) / 2);
    }
}
