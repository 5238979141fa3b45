/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Proves from a trace of single steps that a thread repeats one loop until another thread changes
 * its memory. Each period must restore all values, except those of counters. A counter grows by a
 * constant in each period, and no branch or address depends on it.
 *
 * The result depends on the loop alone, and not on the step at which the trace begins. */
#ifndef SQUALL_PRELOAD_LOOP_H
#define SQUALL_PRELOAD_LOOP_H

#include "sim/process/arch/step.h"

#define LOOP_PERIODS   3 /* that a trace must cover */
#define LOOP_CELLS_MAX 16

struct loop {
    const struct step *steps; /* the last period of the trace */
    uint32_t period;          /* in steps */
    uint32_t origin;          /* the index of a step that every trace of this loop chooses */
    uint32_t width;           /* of all counters, in bytes; 0: it has none */
    uint32_t cell_count;
    struct {
        uint64_t address;
        uint32_t size;
    } cells[LOOP_CELLS_MAX]; /* the memory that holds a counter at some step, by address */
};

/* False: the trace proves no such loop. */
bool loop_find(const struct step *trace, uint32_t count, struct loop *loop);

/* A counter at the loop's origin. */
struct loop_counter {
    uint64_t value;
    uint64_t increment; /* in one period; it is not 0 */
};

/* The number of periods after which the counter has a value that does not depend on how long the
 * loop has already run. `number` counts the node's interrupted loops. */
uint64_t loop_count_periods(const struct loop *loop, struct loop_counter counter, uint32_t number);

#endif
