/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads and checks the option `controller`, the disruption budgets and the faults on pods. */
#ifndef SQUALL_INPUT_BUILD_CONTROLLER_H
#define SQUALL_INPUT_BUILD_CONTROLLER_H

#include "sim/input/build/build.h"
#include "sim/spec/controller.h"

extern const struct schema_object build_controller_object;
extern const struct schema_object build_budget_object;

/* Sets entry->number. Returns NULL, or the reason why the entry is invalid. */
const char *build_controller_entry(const struct schema_key *key, struct spec_entry *entry,
                                   struct arena *arena);
/* The spares of the group that `view` describes. A Deployment has some by default. */
uint32_t build_spare_count(struct view view);
/* Call when the groups and regions have been read. */
void build_controllers(struct build *build);
/* Call for each NodeChaos fault, when its selector has been read. */
void build_pod_fault(struct build *build, struct view view, struct spec_fault *fault);

#endif
