/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Edge search: runs only the points of an experiment that locate verdict changes. For each seed and
 * value of the first axis, it runs the first and last size, and bisects between differing results
 * until they are adjacent. Points between two equal results are assumed equal, so an island between
 * them is missed. */
#ifndef SQUALL_CAMPAIGN_EDGE_H
#define SQUALL_CAMPAIGN_EDGE_H

#include "sim/base/arena.h"
#include "sim/campaign/campaign.h"

/* A line is one value of the first axis in one seed: a point for each size. */
struct edge_point {
    uint8_t state;   /* enum edge_state */
    uint8_t class;   /* enum tally_class */
    uint8_t verdict; /* enum metastability */
};

struct edge {
    struct edge_point *points; /* line by line; the seeds of one value follow each other */
    uint32_t size_count;
    uint64_t seed_count;
    uint64_t line_count;
    uint64_t first_open; /* all lines before it are complete */
    uint32_t live_max;   /* lines in progress; few, so that control arms are reused */
};

/* For a plan of `values` times `sizes` cells, sizes varying fastest. Memory comes from the
 * arena. */
void edge_init(struct edge *edge, struct arena *arena, uint32_t values, uint32_t sizes,
               uint64_t seeds);
/* Returns the source of runs for experiment_run. */
struct campaign_source edge_source(struct edge *edge, uint32_t jobs);
/* Counts, per cell and verdict, the seeds that were skipped because the points on both sides had
 * that verdict. */
void edge_alike(const struct edge *edge, uint64_t (*seeds)[METASTABILITY_COUNT]);

#endif
