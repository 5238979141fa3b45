/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Which requests of a load succeeded, and whether they still did at the end. These are
 * the observations for the parts `load` and `request` (sim/spec/part.h). */
#ifndef SQUALL_SIM_LOAD_TALLY_H
#define SQUALL_SIM_LOAD_TALLY_H

#include "sim/spec/part.h"
#include "squall_check.h"

struct load_tally;
struct world;

/* A time in which some requests of a load did not succeed. */
struct load_gap {
    int64_t from_ns;
    int64_t until_ns;
};

/* What a tally needs to know about the rest of its run. */
struct load_context {
    int64_t success_ns; /* the latest success of any load */
    /* The part of the gap in which no fault could have made the load's requests fail. They last
     * succeeded at `success_ns`, under the faults that were active then. */
    int64_t (*calm_ns)(const void *faults, const struct spec_load *load, struct load_gap gap,
                       int64_t success_ns);
    const void *faults;
};

/* NULL: the run is not observed. The tally belongs to the world's arena. */
struct load_tally *load_tally_new(struct world *world, uint32_t load);
/* `request`: the index of an HTTP request in the load's `requests`. */
void load_tally_start(struct load_tally *tally, const struct sq_operation *operation,
                      uint32_t request);
/* `node` got the last attempt; it may be SQ_NODE_NONE. */
void load_tally_end(struct load_tally *tally, const struct sq_operation *operation,
                    uint32_t request, sq_node node);
int64_t load_tally_success_ns(const struct load_tally *tally);
/* Call at the end of the run. A request's value is its number of successes or, if there are none,
 * minus its number of failures. */
void load_tally_observe(const struct load_tally *tally, const struct load_context *context,
                        const struct part_observer *observer);

#endif
