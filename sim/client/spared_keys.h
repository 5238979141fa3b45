/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Keeps a load from overwriting the evidence of a failure.
 *
 * After the transition of an availability episode, a load avoids the keys that it wrote last.
 * Otherwise it would overwrite the writes that a failure is most likely to lose, and the final
 * reads would miss that loss.
 *
 * In other runs of replicated programs, it keeps at least one of the last writes during a fault.
 * A replica that has skipped them would otherwise be repaired by later writes. */
#ifndef SQUALL_SIM_SPARED_KEYS_H
#define SQUALL_SIM_SPARED_KEYS_H

#include "sim/core/world.h"

#define SPARED_KEYS_MAX     8
#define SPARED_KEYS_REDRAWS 64 /* a fault may confine the load to them */

struct spared_keys {
    uint64_t keys[SPARED_KEYS_MAX];
    uint32_t count;
    bool is_wanted; /* as spared_keys_are_wanted */
    bool is_chosen;
    bool is_in_fault;
    uint32_t fault_place; /* of the first operation during that fault, in the history */
};

/* False: no key of this run is spared. */
bool spared_keys_are_wanted(const struct run_spec *spec);
/* True if the operation of this load would overwrite such a key. */
bool spared_keys_are_hit(struct spared_keys *spared, const struct world *world, uint32_t load,
                         const struct sq_operation *operation);

#endif
