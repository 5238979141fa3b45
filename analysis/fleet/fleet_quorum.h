/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The quorums of an estimate's groups. Slot 0 is the first group, and `nodeGroups` follow. */
#ifndef SQUALL_ANALYSIS_FLEET_QUORUM_H
#define SQUALL_ANALYSIS_FLEET_QUORUM_H

#include "analysis/fleet/decompose.h"
#include "analysis/results/results.h"
#include "sim/base/arena.h"

/* Metrics of a run, whose names end with the slot. The first is an observed quorum. The second is
 * the one that the episodes support, if the estimate assumes another. */
#define FLEET_METRIC_QUORUM "episodes.quorum."
#define FLEET_METRIC_NEEDED "episodes.needed."

/* SQL that a pattern for the names of metrics completes. */
#define FLEET_METRICS_OF_CELL                                                                      \
    " FROM run r CROSS JOIN metric m USING(run_id) WHERE r.cell_id=CAST(?1 AS INTEGER) AND "       \
    "m.name GLOB "

struct fleet_quorum {
    uint32_t group;
    uint32_t nodes;
    uint32_t needed;
    bool is_observed;
};

uint32_t fleet_slot_of(const struct spec_fleet *fleet, uint32_t group);
struct fleet_quorum fleet_quorum_of(const struct run_spec *spec, uint32_t slot);
/* What `fleet` points to is copied into the arena first. */
void fleet_set_quorum(struct spec_fleet *fleet, uint32_t slot, struct arena *arena,
                      uint32_t needed);
/* Sets the quorums and the layout that the stored runs of the cell have observed. */
[[nodiscard]] bool fleet_load_quorums(struct results *results, int64_t cell_id,
                                      struct spec_fleet *fleet, struct arena *arena,
                                      struct err *err);
/* Adds the metrics from which fleet_load_quorums restores the layout. */
void fleet_store_layout(struct spec_layout layout, struct run_result *result);
/* The probability that the class's group has fewer than `needed` nodes, or that another lacks its
 * quorum; -1: unknown. */
double fleet_down_with(struct spec_fleet fleet, const struct decompose_class *class_,
                       uint32_t needed);
/* The mean time in the state after a transition of this class. `solved` is that of `fleet`. */
int64_t fleet_stay_ns(const struct spec_fleet *fleet, const struct decompose_fleet *solved,
                      const struct decompose_class *class_);

#endif
