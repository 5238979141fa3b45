/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The settings of the fault `short-io` on one node. Faults write them between events, and the model
 * `process` adds the counts. This state outlives the boots of a node. */
#ifndef SQUALL_SIM_SHORT_IO_H
#define SQUALL_SIM_SHORT_IO_H

#include <stdint.h>

struct node;
struct sq_env;

struct short_io_method {
    uint64_t probability; /* per call, out of 2^32; 0: no fault is active */
    uint64_t calls;       /* that could have been short */
    uint64_t shortened;
};

struct short_io {
    struct short_io_method reads;
    struct short_io_method writes;
    uint64_t rng; /* generator state, seeded by the fault */
};

struct short_io *operator_short_io(struct node *node);
struct short_io *operator_short_io_of(struct sq_env *env);

#endif
