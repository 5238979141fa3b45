/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The course of a load's rate, and the loads of the runs that test a recovery (load_shape.c). */
#ifndef SQUALL_SPEC_LOAD_SHAPE_H
#define SQUALL_SPEC_LOAD_SHAPE_H

#include "sim/base/arena.h"
#include "sim/spec/run.h"

/* Times count from the start of the run. */
struct load_shape {
    struct spec_rise rise;   /* before the last steady stretch */
    int64_t steady_until_ns; /* the end of that stretch, at most the time limit; 0: there is none */
    int64_t rate_per_1000s;  /* in that stretch; 0: unknown, as for a closed load */
};

struct load_shape load_shape_of(const struct run_spec *spec, const struct spec_load *load);
/* True for a load that longer runs continue. It is no spike, and no other steady load outlasts it.
 */
bool load_shape_is_held(const struct run_spec *spec, uint32_t load);
/* The time up to which all those loads are steady; 0: there are none. */
int64_t load_shape_steady_until_ns(const struct run_spec *spec);

/* In `derived`, which has the loads of `spec`, removes each load's `rise`. The loads must be a
 * copy. */
void load_shape_flatten(const struct run_spec *spec, struct arena *arena, struct run_spec *derived);
/* Continues the steady stretches of `spec` beyond the longer time limit of `derived`. It copies the
 * loads only if one changes. */
void load_shape_hold(const struct run_spec *spec, struct arena *arena, struct run_spec *derived);

#endif
