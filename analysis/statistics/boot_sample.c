/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Means and ratios get their variance from the boots' sums, as in cluster sampling. Proportions
 * and quantiles have exact intervals that estimate no variance, so they assume the worst case. */
#include "analysis/statistics/boot_sample.h"

#include "sim/base/base.h"

void boot_sample_init(struct boot_sample *sample)
{
    *sample = (struct boot_sample){.last_boot = BOOT_UNSHARED};
    vec_init(&sample->parts, sizeof(double), UINT32_MAX);
    vec_init(&sample->wholes, sizeof(double), UINT32_MAX);
}

void boot_sample_release(struct boot_sample *sample)
{
    vec_release(&sample->parts);
    vec_release(&sample->wholes);
}

void boot_sample_add(struct boot_sample *sample, uint64_t boot, double part, double whole)
{
    ASSERT(sample->runs < UINT32_MAX);
    if (boot == BOOT_UNSHARED || boot != sample->last_boot) {
        vec_append(&sample->parts, &part);
        vec_append(&sample->wholes, &whole);
        sample->last_boot = boot;
        sample->last_size = 0;
    } else {
        *(double *)vec_at(&sample->parts, sample->parts.count - 1) += part;
        *(double *)vec_at(&sample->wholes, sample->wholes.count - 1) += whole;
    }
    sample->runs++;
    sample->size_squares += 2 * sample->last_size + 1;
    sample->last_size++;
}

uint64_t boot_sample_effective(const struct boot_sample *sample)
{
    return sample->runs == 0 ? 0 : sample->runs * sample->runs / sample->size_squares;
}

static uint64_t divide_up(unsigned __int128 dividend, uint64_t divisor)
{
    ASSERT(divisor > 0);
    return (uint64_t)((dividend + divisor - 1) / divisor);
}

struct boot_trials boot_sample_trials(const struct boot_sample *sample)
{
    ASSERT(sample->runs > 0);
    const uint64_t count = boot_sample_effective(sample);
    const uint64_t scaled = (uint64_t)boot_sample_share(sample).part * count;
    return (struct boot_trials){count, scaled / sample->runs, divide_up(scaled, sample->runs)};
}

struct mean boot_sample_ratio(const struct boot_sample *sample, double confidence)
{
    return ratio_of_sums(sample->parts.items, sample->wholes.items, sample->parts.count,
                         confidence);
}

struct share boot_sample_share(const struct boot_sample *sample)
{
    const double *parts = sample->parts.items;
    const double *wholes = sample->wholes.items;
    struct share share = {0};
    for (uint32_t i = 0; i < sample->parts.count; i++) {
        share_add(&share, parts[i], wholes[i]);
    }
    return share;
}

/* Each effective value stands for a block of values, and the interval has both outer blocks. */
struct quantile_ranks boot_sample_ranks(const struct boot_sample *sample, uint64_t count, double p,
                                        double confidence)
{
    if (!boot_sample_is_shared(sample)) {
        return quantile_ranks(count, p, confidence);
    }
    const unsigned __int128 all = count;
    const uint64_t blocks = divide_up(all * boot_sample_effective(sample), sample->runs);
    const struct quantile_ranks ranks = quantile_ranks(blocks, p, confidence);
    ASSERT(blocks > 0);
    return (struct quantile_ranks){
        .low = ranks.low == 0 ? 0 : (uint64_t)(all * (ranks.low - 1) / blocks) + 1,
        .high = ranks.high > blocks ? count + 1 : divide_up(all * ranks.high, blocks)};
}

double boot_sample_resampled(void *context, const uint64_t *items, uint64_t count)
{
    const struct boot_sample *sample = context;
    const double *parts = sample->parts.items;
    const double *wholes = sample->wholes.items;
    double part = 0;
    double whole = 0;
    for (uint64_t i = 0; i < count; i++) {
        part += parts[items[i]];
        whole += wholes[items[i]];
    }
    return part == 0 ? 0 : part / whole;
}
