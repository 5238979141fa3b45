/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads what a scenario says about replicas and failovers (sim/spec/replicas.h). */
#ifndef SQUALL_SIM_BUILD_REPLICAS_H
#define SQUALL_SIM_BUILD_REPLICAS_H

#include "sim/input/build/build.h"
#include "sim/spec/program.h"

/* The keys of the option `replicas`, and the reader of their values. */
extern const struct schema_object build_replicas_object;
const char *build_replicas_entry(const struct schema_key *key, struct spec_entry *entry,
                                 struct arena *arena);
/* Call after the faults and the checks have been read. */
void build_replicas(struct build *build);

#endif
