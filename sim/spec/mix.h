/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The fault mix, part of run_spec: the alternatives that a seed chooses from. A choice depends only
 * on the seed and on the name of the fault or option. The engine, the reports and the shrinker
 * therefore agree on it, and skipping one fault leaves the other choices unchanged.
 *
 * A race needs several conditions together, which independent choices rarely give. So every fifth
 * seed of a system with real programs is a race seed. It has all faults of the kind `races`, more
 * CPUs, and fewer and rarer other faults. The other seeds do not depend on that kind.
 *
 * Likewise, 2 in 5 seeds of a system with several services are step seeds. Most of their faults
 * are aimed at steps (step.h), which needs traffic that other faults seldom hold up. Pauses
 * have their own seeds, because the other nodes must make progress during a pause.
 *
 * Every tenth seed of programs that call each other is a reset seed. It stops no process, because a
 * restart would erase what the resets have leaked.
 *
 * 3 in 30 seeds of a long run of programs have one long fault, and no other. A metastable failure
 * needs a large trigger, and time in which no reset or restart ends it. */
#ifndef SQUALL_SPEC_MIX_H
#define SQUALL_SPEC_MIX_H

#include "sim/base/hash.h"
#include "sim/base/rng.h"
#include "sim/spec/run.h"

#include <string.h>

#define SPEC_MIX_PREFIX   "mix-" /* of the names of its faults */
#define SPEC_MIX_LEVELS   3      /* of a fault's frequency, and of its severity */
#define SPEC_MIX_VARIANTS (SPEC_MIX_LEVELS * SPEC_MIX_LEVELS)

#define SPEC_MIX_RACE_PERIOD  5 /* seeds, unless the mix has no other faults */
#define SPEC_MIX_RESET_PERIOD 10
#define SPEC_MIX_RESET_SEED   3
#define SPEC_MIX_LONG_PERIOD  30

/* The seeds that leave this remainder. A period of 0 has none. */
struct spec_mix_seeds {
    uint32_t period;
    uint32_t remainder;
};

/* An option whose value each seed draws. */
struct spec_varied {
    const char *name;  /* "preVote", "environment.DEBUG" */
    const char *label; /* the name, after that of its group if there are several */
    const char *path;  /* in the scenario */
    const char *entry; /* "DEBUG"; NULL: the option is not a map */
    uint32_t first_group;
    uint32_t group_count;
    uint32_t option;
    uint32_t kind; /* of the entry, for a program (struct spec_entry) */
    const struct sq_value *values;
    uint32_t value_count;
    bool is_for_races; /* the other seeds keep the scenario's value */
};

struct spec_mixed {
    const char *set; /* faults of one set are enabled together; "": always */
    struct spec_fault variants[SPEC_MIX_VARIANTS];
    const char *texts[SPEC_MIX_VARIANTS]; /* each variant as an item of `faults` */
    const struct spec_varied *unless;     /* not NULL: the fault is off if this option ... */
    const char *unless_value;             /* ... has this value */
    bool is_for_races;
    struct spec_mix_seeds seeds; /* if there are any, they alone enable it */
};

struct spec_mix {
    struct spec_varied *varied;
    uint32_t varied_count;
    uint32_t race_period; /* its multiples are the race seeds; 0: there are none */
    bool omits_races;     /* they would apply, but the fault models do not list them */
    bool has_step_seeds;
    bool has_reset_seeds;
    uint32_t long_seeds; /* a bit for each remainder of the seeds with one long fault */
};

static inline bool spec_mix_is_race_seed(const struct run_spec *spec, uint64_t seed)
{
    return spec->mix->race_period > 0 && seed % spec->mix->race_period == 0;
}

static inline bool spec_mix_is_step_seed(const struct run_spec *spec, uint64_t seed)
{
    const uint64_t place = seed % SPEC_MIX_RACE_PERIOD;
    return spec->mix->has_step_seeds && (place == 2 || place == 4);
}

/* A restart or a reset at the start of the quiet period. */
static inline bool spec_mix_is_repair(const struct spec_fault *fault)
{
    return fault->mixed != NULL && fault->has_at && !fault->mixed->is_for_races;
}

/* Options belong to the boot, so seeds that share one have the same values. NULL: the seed
 * does not draw the option. */
static inline const struct sq_value *spec_mix_value(const struct run_spec *spec,
                                                    const struct spec_varied *varied, uint64_t seed)
{
    if (varied->is_for_races && !spec_mix_is_race_seed(spec, spec_boot_number(spec, seed))) {
        return NULL;
    }
    struct rng rng = rng_stream(spec_boot_seed(spec, seed), varied->label, 0, "mix option");
    return &varied->values[rng_below(&rng, varied->value_count)];
}

/* The index of the fault's variant, or -1 if the seed disables the fault. A seed enables 1, 2 or 3
 * in 6 sets: some bugs need many kinds of faults together, and others a system that progresses.
 */
static inline int spec_mix_variant(const struct run_spec *spec, const struct spec_fault *fault,
                                   uint64_t seed)
{
    const struct spec_mixed *mixed = fault->mixed;
    if ((spec->mix->long_seeds >> seed % SPEC_MIX_LONG_PERIOD & 1) != 0 &&
        mixed->seeds.period != SPEC_MIX_LONG_PERIOD) {
        return -1;
    }
    struct rng density = rng_stream(seed, "mix", 0, "density");
    struct rng coin = rng_stream(seed, mixed->set, 0, "mix set");
    const bool is_race = spec_mix_is_race_seed(spec, seed);
    const bool is_reset =
        spec->mix->has_reset_seeds && seed % SPEC_MIX_RESET_PERIOD == SPEC_MIX_RESET_SEED;
    const bool is_special = is_race || is_reset || spec_mix_is_step_seed(spec, seed);
    const struct spec_mix_seeds own = mixed->seeds;
    const bool is_ordinary = !mixed->is_for_races && own.period == 0;
    const uint64_t others = is_reset && fault->kind == SPEC_NODE_CHAOS ? 0
                            : is_special                               ? 1
                                                                       : 1 + rng_below(&density, 3);
    const bool is_own = own.period > 0 ? seed % own.period == own.remainder : is_race;
    const uint64_t sixths = is_ordinary ? others : is_own ? 6 : 0;
    if ((mixed->set[0] != '\0' && rng_below(&coin, 6) >= sixths) ||
        (mixed->unless != NULL &&
         strcmp(spec_mix_value(spec, mixed->unless, seed)->text, mixed->unless_value) == 0)) {
        return -1;
    }
    struct rng variant = rng_stream(seed, fault->name, 0, "mix variant");
    const int drawn = (int)rng_below(&variant, (uint64_t)SPEC_MIX_VARIANTS);
    const int rarest = SPEC_MIX_VARIANTS - SPEC_MIX_LEVELS + drawn % SPEC_MIX_LEVELS;
    return is_special && is_ordinary ? rarest : drawn;
}

/* The largest value that a numeric option of a group has in any run. */
static inline int64_t spec_mix_largest(const struct run_spec *spec, uint32_t group, uint32_t option)
{
    int64_t largest = spec->groups[group].options[option].number;
    for (uint32_t i = 0; spec->mix != NULL && i < spec->mix->varied_count; i++) {
        const struct spec_varied *varied = &spec->mix->varied[i];
        const bool is_meant =
            varied->option == option && group - varied->first_group < varied->group_count;
        for (uint32_t k = 0; is_meant && k < varied->value_count; k++) {
            const int64_t number = varied->values[k].number;
            largest = k == 0 || number > largest ? number : largest;
        }
    }
    return largest;
}

/* ". It set these options: preVote=true, snapshotThreshold=8" */
static inline void spec_mix_describe_options(const struct run_spec *spec, uint64_t seed,
                                             struct text *out)
{
    const char *before = ". It set these options: ";
    for (uint32_t i = 0; i < spec->mix->varied_count; i++) {
        const struct spec_varied *varied = &spec->mix->varied[i];
        const struct sq_value *value = spec_mix_value(spec, varied, seed);
        if (value != NULL) {
            text_printf(out, "%s%s=%s", before, varied->label, value->text);
            before = ", ";
        }
    }
}

/* "these faults: kill, loss. It set these options: preVote=true" */
static inline void spec_mix_describe(const struct run_spec *spec, uint64_t seed, struct text *out)
{
    const char *last = "";
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        const struct spec_fault *fault = &spec->faults[i];
        if (fault->mixed != NULL && fault->mixed->set[0] != '\0' &&
            strcmp(fault->mixed->set, last) != 0 && spec_mix_variant(spec, fault, seed) >= 0) {
            text_printf(out, "%s%s", last[0] == '\0' ? "these faults: " : ", ", fault->mixed->set);
            last = fault->mixed->set;
        }
    }
    text_add(out, last[0] == '\0' ? "no faults" : "");
    spec_mix_describe_options(spec, seed, out);
}

#endif
