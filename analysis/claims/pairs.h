/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A campaign and its baseline, paired by seed. Only changes.c includes this. */
#ifndef SQUALL_ANALYSIS_PAIRS_H
#define SQUALL_ANALYSIS_PAIRS_H

#include "analysis/statistics/boot_sample.h"
#include "analysis/figures/baseline.h"
#include "analysis/claims/judging.h"

/* An item that both campaigns have: a check over all cells, or a quantity measured in one cell. */
struct compared {
    const char *name;
    uint32_t cell;                            /* OUTCOME_WHOLE: a check */
    const struct baseline_quantity *quantity; /* NULL: a check */
    uint64_t pairs;                           /* pairs of runs that have the value */
    double before;                            /* sums over them; of a check, runs that violate it */
    double now;
    bool has_example; /* of a check: a run violates it now, and did not before */
    uint32_t example_cell;
    uint64_t example_seed; /* the first one of them */
};

/* How a cell's runs pair up. */
struct paired_cell {
    uint64_t pairs;
    uint64_t same;        /* of these, bit for bit */
    uint64_t only_before; /* seeds requested in the baseline and absent from this campaign */
    uint64_t only_now;
};

struct pairs {
    const struct baseline *baseline;
    struct baseline_runs now;
    struct paired_cell *cells;
    struct paired_cell sum;
    /* This many consecutive seeds may share a boot in some cell. Below, they count as one seed. */
    uint64_t block;
    struct vec seeds;     /* uint64_t, ascending: their runs differ in some cell */
    uint64_t alike;       /* other seeds that both have */
    struct vec compared;  /* struct compared, checks first */
    uint32_t check_count; /* of these */
    double *differences;  /* current minus baseline, [seed * compared.count + place] */
};

/* Reads the current campaign and pairs it with its baseline. Expected violations are excluded.
 * After a failure there is nothing to release. */
bool pairs_open(struct pairs *pairs, struct judging *judging);
void pairs_release(struct pairs *pairs);

/* Adds the difference of each pair that has it. Its whole is 1 for a share, else the value before.
 */
void pairs_list(const struct pairs *pairs, const struct compared *compared,
                struct boot_sample *sample);

#endif
