/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads and checks the options that make groups the containers of pods (sim/spec/pod.h). */
#ifndef SQUALL_INPUT_BUILD_POD_H
#define SQUALL_INPUT_BUILD_POD_H

#include "sim/input/build/build.h"
#include "sim/spec/pod.h"

/* The keys of a probe, and the reader of their values for build_program.c. */
extern const struct schema_object build_probe_object;
const char *build_probe_entry(const struct schema_key *key, struct spec_entry *entry,
                              struct arena *arena);

/* The group whose `nodes` and `spares` apply to a group: the main group of its pod, or itself. */
struct view build_pod_sizer(const struct build *build, struct view group);
/* Call once all groups are known. `view` is the group, and `options` are its options. */
void build_check_pod(struct build *build, struct view view, struct view options,
                     const struct spec_group *group);

#endif
