/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Parses the options of the model `process` into a struct spec_program. */
#ifndef SQUALL_INPUT_BUILD_PROGRAM_H
#define SQUALL_INPUT_BUILD_PROGRAM_H

#include "sim/input/build/build.h"
#include "sim/spec/program.h"

/* The default CPU costs with `cpuTime: measured`. */
extern const int64_t build_program_kernel_ns[COST_COUNT];

/* `options` is complete, and group->options has its single values. Sets group->program. */
void build_program(struct build *build, const struct yaml_node *options, struct spec_group *group);
/* Sets the kind and number of a map's entry from its name and text. The nodes give the places for
 * messages. Returns false after an error. */
bool build_program_entry(struct build *build, uint32_t option, const struct yaml_node *name,
                         const struct yaml_node *value, struct spec_entry *entry);

/* An option as users see it, with the keys and the values of its map. */
struct schema_key build_program_key(uint32_t option);
/* All options in that form. */
const struct schema_object *build_program_object(void);

#endif
