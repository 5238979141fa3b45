/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A sample of runs, summed by boot. Runs that share a boot (`seedsPerBoot`) may be perfectly
 * correlated, so the boot is the independent unit of every confidence statement. If no runs share
 * a boot, each function gives the result of its counterpart in statistics.h. */
#ifndef SQUALL_ANALYSIS_BOOT_SAMPLE_H
#define SQUALL_ANALYSIS_BOOT_SAMPLE_H

#include "analysis/statistics/statistics.h"
#include "sim/base/vec.h"

#define BOOT_UNSHARED 0 /* in place of a boot seed: the run has a boot of its own */

struct boot_sample {
    struct vec parts;  /* double, one for each boot */
    struct vec wholes; /* likewise */
    uint64_t runs;
    uint64_t size_squares; /* sum over the boots of their squared numbers of runs */
    uint64_t last_boot;
    uint64_t last_size;
};

void boot_sample_init(struct boot_sample *sample);
void boot_sample_release(struct boot_sample *sample);
/* Adds a run whose value is part / whole. The runs of one boot must follow each other. */
void boot_sample_add(struct boot_sample *sample, uint64_t boot, double part, double whole);

static inline bool boot_sample_is_shared(const struct boot_sample *sample)
{
    return sample->parts.count < sample->runs;
}

/* The effective sample size under perfect correlation, rounded down. It is the number of boots if
 * they have equally many runs, and less otherwise. */
uint64_t boot_sample_effective(const struct boot_sample *sample);

/* A proportion of runs, scaled to the effective sample size. Each run has a part of 0 or 1. */
struct boot_trials {
    uint64_t count;
    uint64_t hits_min; /* rounded down, for a lower bound */
    uint64_t hits_max; /* rounded up, for an upper bound */
};
struct boot_trials boot_sample_trials(const struct boot_sample *sample);

/* The ratio of sums. It is the mean of the runs if each has a whole of 1. */
struct mean boot_sample_ratio(const struct boot_sample *sample, double confidence);
/* For a ratio between 0 and 1. No run may have a part above its whole. */
struct share boot_sample_share(const struct boot_sample *sample);
/* The ranks around a quantile of `count` >= 1 values that the sample's runs have measured. */
struct quantile_ranks boot_sample_ranks(const struct boot_sample *sample, uint64_t count, double p,
                                        double confidence);
/* The ratio of sums of some boots, for `bootstrap`. Its context is the sample. */
statistics_functional boot_sample_resampled;

#endif
