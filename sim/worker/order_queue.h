/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The orders that wait for a worker. The seeds or cases of a shared boot go to the worker that
 * holds the boot. Other workers repeat that boot only if they would be idle otherwise. */
#ifndef SQUALL_WORKER_ORDER_QUEUE_H
#define SQUALL_WORKER_ORDER_QUEUE_H

#include "sim/worker/pool.h"

struct order_boot {
    const void *system; /* NULL: the boot is not shared */
    uint64_t seed;
};

struct order_queue {
    const struct plan *plan;
    uint32_t jobs;
    uint32_t wanted;                   /* enough orders to offer each worker a boot of its own */
    struct vec orders;                 /* struct order, by number */
    struct order_boot boots[JOBS_MAX]; /* by worker: of its latest order */
};

void order_queue_init(struct order_queue *queue, const struct plan *plan, uint32_t jobs);
void order_queue_release(struct order_queue *queue);
void order_queue_add(struct order_queue *queue, const struct order *order);
/* The queue must not be empty. */
struct order order_queue_take(struct order_queue *queue, uint32_t worker);

#endif
