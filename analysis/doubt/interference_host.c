/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Warns if the hosts of runs with measured CPU time differed, or if their speed varied. */
#include "analysis/doubt/interference.h"
#include "analysis/figures/baseline.h"
#include "analysis/figures/host_speed.h"
#include "sim/base/units.h"
#include "sim/spec/computation.h"

#include <math.h>

#define VARIATION_MAX (COMPUTATION_NOISE_THOUSANDTHS / 1000.0)

/* NULL: there is no baseline, or its machine was like this one. */
static const char *baseline_difference(struct judging *judging, uint32_t cell,
                                       const struct host_speed *speed)
{
    const struct baseline *baseline = judging->asked->baseline;
    const struct host_speed *before = baseline != NULL ? &baseline->hosts[cell] : NULL;
    if (before == NULL || before->machines == 0) {
        return NULL;
    }
    const bool is_other_model = before->machines > 1 || before->machine != speed->machine;
    const double ratio =
        fmax(before->mean_ns, speed->mean_ns) / fmin(before->mean_ns, speed->mean_ns);
    if (!is_other_model && ratio <= 1 + VARIATION_MAX) {
        return NULL;
    }
    return arena_printf(
        &judging->outcome->arena,
        "the baseline is from %s (reference benchmark: %.1f ms there, %.1f ms here)",
        is_other_model ? "another CPU model" : "a host of another speed",
        before->mean_ns / NS_PER_MS, speed->mean_ns / NS_PER_MS);
}

static void warn(struct judging *judging, uint32_t cell, const struct host_speed *speed)
{
    struct arena *arena = &judging->outcome->arena;
    const char *other = speed->machines == 1
                            ? baseline_difference(judging, cell, speed)
                            : arena_printf(arena,
                                           "the runs are from %lld CPU models (reference "
                                           "benchmark: %.1f ms to %.1f ms)",
                                           (long long)speed->machines, speed->min_ns / NS_PER_MS,
                                           speed->max_ns / NS_PER_MS);
    if (other != NULL) {
        judging_interference(
            judging, cell,
            &(struct interference){.kind = INTERFERENCE_OTHER_MACHINE, .text = other});
    }
    const double variation =
        fmax(speed->spread, speed->machines == 1 ? (speed->max_ns / speed->min_ns) - 1 : 0);
    if (variation > VARIATION_MAX) {
        const char *text = arena_printf(
            arena, "the host's speed varied by %.0f%%, and so did the measured CPU time",
            100 * variation);
        judging_interference(judging, cell,
                             &(struct interference){.kind = INTERFERENCE_NOISY_HOST, .text = text});
    }
}

void judge_host_speed(struct judging *judging)
{
    const struct outcome *outcome = judging->outcome;
    double reference_ns = 0;
    double charged_s = 0;
    uint32_t cells = 0;
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        const struct cell_figures *figures = &judging->figures->cells[i];
        if (figures->host.machines > 0) {
            warn(judging, i, &figures->host);
            reference_ns += figures->host.mean_ns;
            cells++;
        }
        for (uint32_t k = 0; k < figures->charged_count; k++) {
            charged_s += figures->charged[k].seconds;
        }
    }
    if (cells > 0) {
        judging_observation(
            judging, "measured-cpu",
            arena_printf(&judging->outcome->arena,
                         "%.2f s of CPU time per run was charged; reference benchmark: %.1f ms",
                         charged_s / cells, reference_ns / cells / NS_PER_MS));
    }
}
