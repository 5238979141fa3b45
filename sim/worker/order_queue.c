/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A sweep alternates its configurations, so the seeds of one boot can be far apart in the queue. */
#include "sim/worker/order_queue.h"

#include "sim/base/order.h"

#include <string.h>

#define WANTED_MAX 65536

void order_queue_init(struct order_queue *queue, const struct plan *plan, uint32_t jobs)
{
    uint64_t seeds = 1;
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        seeds = max_u64(seeds, plan->cells[i].spec.seeds_per_boot);
    }
    const uint64_t wanted = seeds == 1 ? 1 : seeds * (2 * (uint64_t)plan->cell_count + jobs);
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
    return (struct order_boot){spec_shares_boots(&cell->spec) ? cell : NULL,
                               spec_boot_seed(&cell->spec, order->seed)};
}

static bool is_shared(struct order_boot left, struct order_boot right)
{
    return left.cell != NULL && left.cell == right.cell && left.seed == right.seed;
}

static uint32_t count_holders(const struct order_queue *queue, struct order_boot boot)
{
    uint32_t count = 0;
    for (uint32_t i = 0; boot.cell != NULL && i < queue->jobs; i++) {
        count += is_shared(boot, queue->boots[i]) ? 1 : 0;
    }
    return count;
}

/* The oldest order of the worker's own boot, or else of a boot with the fewest holders. */
static uint32_t choose(const struct order_queue *queue, uint32_t worker)
{
    for (uint32_t i = 0; i < queue->orders.count; i++) {
        if (is_shared(queue->boots[worker], boot_at(queue, i))) {
            return i;
        }
    }
    uint32_t best = 0;
    for (uint32_t i = 0, fewest = UINT32_MAX; i < queue->orders.count && fewest > 0; i++) {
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
