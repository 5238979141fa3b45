/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Where the key `seedsPerBoot` applies. run.h maps a seed to its boot. */
#ifndef SQUALL_SPEC_BOOT_H
#define SQUALL_SPEC_BOOT_H

#include "sim/spec/lifecycle.h"

#define SPEC_SEEDS_PER_BOOT_MAX 1000

static inline uint64_t spec_boot_size(const struct run_spec *spec)
{
    return spec_shares_boots(spec) ? spec->seeds_per_boot : 1;
}

/* True if servers run before time 0 (sim/host/program/startup.h). A startup phase that awaits only
 * `initialCopies` is not shared. */
static inline bool spec_has_startup(const struct run_spec *spec)
{
    struct spec_parts at = {.spec = spec};
    while (spec_next_part(&at) && spec_program_of(at.part)->ready.count == 0) {
    }
    return at.part != NULL || spec_has_services(spec) || spec_settle_ns(spec) > 0;
}

/* Why the seeds cannot share boots. NULL: they can. */
static inline const char *spec_boot_obstacle(const struct run_spec *spec)
{
    if (spec->fleet.is_asked) {
        return "an availability estimate needs independent runs";
    }
    if (spec->metastability.is_asked) {
        return "the arms of a recovery test fork from the run of their own seed instead";
    }
    if (spec->has_one_history) {
        return "with this 'crashAt', all seeds repeat the run of seed 1";
    }
    return spec_has_startup(spec) ? NULL
                                  : "no real program boots before time 0. See the option 'ready'";
}

static inline bool spec_can_share_boots(const struct run_spec *spec)
{
    return spec_boot_obstacle(spec) == NULL;
}

#endif
