/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Load generators: open loop (constant or ramping arrival rate, Poisson or evenly spaced, or all at
 * one instant) and closed loop, a read/update mix over the keys of sim/client/keys.h, through a
 * stub. Arrivals, keys and kinds come from streams of their own that do not depend on how the
 * system answers, so two variants of a scenario see the same intentions (open loop). Latency counts
 * from the intended start.
 *
 * Operations start in [start, start + duration) and before the audit; a ramping load also ends with
 * its last stage. Rates are at most LOAD_RATE_MAX and a ramping stage lasts at most
 * LOAD_STAGE_NS_MAX: so the rate's integral is exact in 128 bits. */
#ifndef SQUALL_SIM_LOAD_H
#define SQUALL_SIM_LOAD_H

#include "sim/client/keys.h"
#include "sim/client/stub.h"

#define LOAD_SCALE_ONE 1000000
#define LOAD_SCALE_MAX UINT64_C(100000000) /* a hundred times */

struct load;
struct watchers;
struct workload;

/* `index` of the load in the spec. Allocates for one run. */
struct load *load_new(struct world *world, uint32_t index);
/* NULL is fine. The world's scheduler must still exist. */
void load_free(struct load *load);
/* Schedules the first arrival. */
void load_start(struct load *load);
/* From now on the load starts `factor` millionths of the operations that it would start: an open
 * load leaves arrivals out, or has more; a closed one has fewer or more users (at most a million).
 * What arrives anyhow arrives at the same time, with the same key and kind, whatever the factor. */
void load_set_scale(struct load *load, uint32_t factor);
/* From now on the load draws only its first `count` keys. */
void load_confine_keys(struct load *load, uint32_t count);
/* Operations that were due so far, and those that a scale left out, added or confined. Of a closed
 * load a user who rests for the scale counts as one that it left out. */
struct load_scaling {
    uint64_t due;
    uint64_t changed;
};
struct load_scaling load_scaling(const struct load *load);
/* Its clients call by this policy from now on; see stub_set_policy. */
void load_set_policy(struct load *load, const struct spec_client *policy);
void load_renew_chance(struct load *load, uint64_t chance); /* rng_renew */
/* The node has hung up on all clients; see stub_on_hang_up. */
void load_on_hang_up(struct load *load, sq_node node, int64_t before_ns);
/* The same of connections that are reset; see stub_on_reset. */
void load_on_reset(struct load *load, sq_node node, bool (*is_hit)(void *context), void *context);
/* Has no client a call in progress? */
bool load_is_at_rest(const struct load *load);
/* The stub by which a client calls a group, one of those that the load calls; made when it is first
 * asked for. */
struct stub *load_stub(struct load *load, uint32_t client, uint32_t group);
/* A process number that no other operation of the run has. */
uint32_t load_new_process(struct load *load);
/* NULL unless the workload is `watch`. */
struct watchers *load_watchers(struct load *load);
struct workload *load_workload(struct load *load);
/* For each entry of an HTTP load's `requests`, the bits 1 << (status / 100) of its responses before
 * the first fault. The caller sets them. */
uint8_t *load_usual_statuses(struct load *load);

#endif
