/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Converts the injections of repeating and random faults in a run into separate faults with fixed
 * times and targets. */
#ifndef SQUALL_SEARCH_PIN_H
#define SQUALL_SEARCH_PIN_H

#include "sim/base/vec.h"
#include "sim/input/yaml.h"
#include "sim/spec/run.h"

struct pin {
    const struct yaml_node *tree; /* the scenario's tree */
    const struct run_spec *spec;  /* the same, compiled */
    const struct vec *struck;     /* struct result_fault, in order of start */
    const char *only; /* name of the fault to pin, the others stay as they are; NULL: all */
};

/* Returns the scenario's new fault list. If a fault was injected more than once, its internal
 * random choices (which message is lost, which sector is torn) are made afresh. */
const struct yaml_node *pin_faults(const struct pin *pin, struct arena *arena);
/* The scenario without its fault mix: the faults and options that the seed draws are written out.
 * The run of that seed stays the same. */
const struct yaml_node *pin_mix(const struct yaml_node *tree, const struct run_spec *spec,
                                uint64_t seed, const char *check, struct arena *arena);
/* Adds an implied check to the list `checks`. */
const struct yaml_node *pin_check(const struct yaml_node *tree, const char *check,
                                  struct arena *arena);

#endif
