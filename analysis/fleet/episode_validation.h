/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The run that validates a decomposition: machines fail and are repaired at accelerated rates.
 *
 * A cycle lasts from one return of all machines to the next. The run ends with the first cycle that
 * ends after `validate.duration`. A fixed end would bias the result, because the cycle in progress
 * tends to be long. */
#ifndef SQUALL_ANALYSIS_EPISODE_VALIDATION_H
#define SQUALL_ANALYSIS_EPISODE_VALIDATION_H

#include "analysis/fleet/estimate.h"
#include "analysis/measure/client_view.h"
#include "sim/base/arena.h"

/* A cycle that ends after this multiple of the duration is left out. */
#define EPISODE_VALIDATION_MAX 4

/* The seed of the run, which the other functions take. */
uint64_t episode_validation_seed(uint64_t seed);
void episode_validation_derive(const struct run_spec *spec, uint64_t seed, struct arena *arena,
                               struct run_spec *derived);
/* A set of running machines that lastingly violates `availability.up` is down as a whole, so all
 * requests to it become failures. `rows` tell how long the effects of a transition take. */
void episode_validation_mark(const struct run_spec *derived, uint64_t seed, const struct vec *rows,
                             struct client_view *view);
/* Adds the downtime and length of each cycle to `crude`, except for the first, which has the boot.
 * By Wald's equation, both sums are unbiased if the times are exponential.
 *
 * `controlled` gets the same with a control variate: the time without a quorum is replaced by its
 * expectation, the fraction `down` of the cycle. That removes the variance of long repairs, so only
 * `crude` tests `down`. */
void episode_validation_judge(const struct run_spec *derived, uint64_t seed, double down,
                              const struct client_view *view, struct estimate_sums *crude,
                              struct estimate_sums *controlled);
/* Runs the fleet without code, and adds the time without a quorum of at most this many cycles. */
void episode_validation_fleet(const struct spec_fleet *fast, uint64_t seed, uint32_t cycles,
                              struct estimate_sums *sums);

#endif
