/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Which run of a campaign comes next, and when a cell has enough of them. Without
 * `availability.precision` seeds are the outer loop and cells the inner one. With it a cell is
 * looked at when its first 1, 2, 3, 4, 6, 8, 12, ... seeds are in (powers of 1.5, rounded up), and
 * asks for no more once every service is estimated precisely enough. No run beyond the next look
 * starts before that look, so where a cell stops is a function of its seeds: the same with any
 * number of workers, and in a campaign that was resumed. A cell with a gate (gate.h) is
 * looked at every STOPPING_STEP seeds, and where it could first accept. */
#ifndef SQUALL_CLI_STOPPING_H
#define SQUALL_CLI_STOPPING_H

#include "analysis/results/results.h"
#include "sim/input/plan.h"

#define STOPPING_STEP 8

struct stopping_cell {
    bool is_sequential;
    bool is_gated;     /* metastability.gate decides on it */
    uint64_t next;     /* index of the seed that comes next */
    uint64_t end;      /* no seed from here on is asked for */
    uint64_t finished; /* of the seeds before `next` */
    uint64_t look;     /* at so many; none starts beyond before they are in */
    uint32_t power;    /* of 1.5, of that look */
    uint64_t rank;     /* among the cells of one seed */
    bool is_ready;     /* a run of it may start: it is in the heap */
};

/* Does the cell stop before its last seed once it knows enough? */
static inline bool stopping_may_stop(const struct stopping_cell *cell)
{
    return cell->is_sequential || cell->is_gated;
}

struct stopping {
    const struct plan *plan;
    struct stopping_cell *cells;
    uint32_t *heap; /* cells of which a run may start, the one with the earliest seed on top */
    uint32_t heap_count;
    uint64_t spared; /* runs that are not needed */
};

/* The number of seeds that a cell can need. A case of an outage test omits `outages.extraSeed` if
 * that is the last of several, unless the case depends much on chance. */
uint64_t stopping_seed_count(const struct plan *plan, uint32_t cell);
void stopping_init(struct stopping *stopping, const struct plan *plan);
/* Why a campaign of this plan spares runs. */
const char *stopping_reason(const struct plan *plan);
void stopping_release(struct stopping *stopping);
/* Before the first run: who does not see all runs stops no cell, and does those of its first
 * ends[cell] seeds; NULL: of all. */
void stopping_go_blind(struct stopping *stopping, const uint64_t *ends);
/* Before the first run: the cell precedes the others with each seed. */
void stopping_prefer(struct stopping *stopping, uint32_t cell);
/* The next run; false: there is none, or all wait for runs that are not in. */
bool stopping_next(struct stopping *stopping, uint32_t *cell, uint64_t *seed_index);
/* A run of that cell is in `results`. False: they cannot be read. */
bool stopping_finish(struct stopping *stopping, struct results *results, uint32_t cell,
                     int64_t cell_id, struct err *err);
/* 1.5^power rounded up; power <= 50. */
uint64_t stopping_look(uint32_t power);

#endif
