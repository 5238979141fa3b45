/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A sweep alternates its configurations, so the seeds of one boot can be far apart in the queue. */
#include "sim/worker/order_queue.h"

#include "sim/base/order.h"
#include "sim/spec/outage_test.h"

#include <string.h>

#define WANTED_MAX 65536

void order_queue_init(struct order_queue *queue, const struct plan *plan, uint32_t jobs)
{
    uint64_t seeds = 1;
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        seeds = max_u64(seeds, plan->cells[i].spec.seeds_per_boot);
    }
    const bool has_cases = plan->cell_count > 1 && plan->cells[0].spec.outage != NULL;
    const uint64_t wanted = seeds > 1   ? seeds * (2 * (uint64_t)plan->cell_count + jobs)
                            : has_cases ? (uint64_t)plan->cell_count * (jobs + 1)
                                        : 1;
    *queue = (struct order_queue){
        .plan = plan, .jobs = jobs, .wanted = (uint32_t)min_u64(wanted, WANTED_MAX)};
    vec_init(&queue->orders, sizeof(struct order), UINT32_MAX);
}

void order_queue_release(struct order_queue *queue)
{
    vec_release(&queue->orders);
}

void order_queue_add(struct order_queue *queue, const struct order *order)
{
    struct order *at = vec_add(&queue->orders);
    for (; at != queue->orders.items && at[-1].number > order->number; at--) {
        at[0] = at[-1];
    }
    *at = *order;
}

static struct order_boot boot_at(const struct order_queue *queue, uint32_t index)
{
    const struct order *order = vec_at(&queue->orders, index);
    const struct cell *cell = &queue->plan->cells[order->cell];
    const void *cases = spec_case_start_ns(&cell->spec) > 0 ? cell->spec.groups : NULL;
    return (struct order_boot){spec_shares_boots(&cell->spec) ? cell : cases,
                               spec_boot_seed(&cell->spec, order->seed)};
}

static bool is_shared(struct order_boot left, struct order_boot right)
{
    return left.system != NULL && left.system == right.system && left.seed == right.seed;
}

static uint32_t count_holders(const struct order_queue *queue, struct order_boot boot)
{
    uint32_t count = 0;
    for (uint32_t i = 0; boot.system != NULL && i < queue->jobs; i++) {
        count += is_shared(boot, queue->boots[i]) ? 1 : 0;
    }
    return count;
}

/* The orders from which a worker may choose. All workers finish the first seed of an outage test
 * together, because that gives the whole table. */
static uint32_t count_due(const struct order_queue *queue)
{
    const struct order *orders = queue->orders.items;
    const struct run_spec *spec = &queue->plan->cells[orders[0].cell].spec;
    uint32_t count = 0;
    while (spec->outage != NULL && !spec_shares_boots(spec) && count < queue->orders.count &&
           orders[count].seed_index == 0) {
        count++;
    }
    return count > 0 ? count : queue->orders.count;
}

/* The oldest order of the worker's own boot, or else of a boot with the fewest holders. */
static uint32_t choose(const struct order_queue *queue, uint32_t worker)
{
    const uint32_t count = count_due(queue);
    for (uint32_t i = 0; i < count; i++) {
        if (is_shared(queue->boots[worker], boot_at(queue, i))) {
            return i;
        }
    }
    uint32_t best = 0;
    for (uint32_t i = 0, fewest = UINT32_MAX; i < count && fewest > 0; i++) {
        const uint32_t holders = count_holders(queue, boot_at(queue, i));
        if (holders < fewest) {
            best = i;
            fewest = holders;
        }
    }
    return best;
}

struct order order_queue_take(struct order_queue *queue, uint32_t worker)
{
    ASSERT(worker < queue->jobs);
    const uint32_t index = choose(queue, worker);
    struct order *at = vec_at(&queue->orders, index);
    const struct order order = *at;
    queue->boots[worker] = boot_at(queue, index);
    queue->orders.count--;
    memmove(at, at + 1, (queue->orders.count - index) * sizeof(*at));
    return order;
}
