/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The keys that describe a scenario and change no run: `summary`, `description` and `formerName`.
 * All functions take a parsed file, which need not be valid. */
#ifndef SQUALL_INPUT_ABOUT_H
#define SQUALL_INPUT_ABOUT_H

#include "sim/input/yaml.h"

/* The text of a scalar key, or "". `mapping` may be NULL. */
const char *about_text(const struct yaml_node *mapping, const char *key);
/* `summary`, or else the first sentence of `description`, on one line; "" if there is neither. */
const char *about_summary(const struct yaml_node *tree, struct arena *arena);
/* `base` without the keys that a file which extends it must not inherit: the former name, and the
 * summary if `tree` has a description of its own. */
const struct yaml_node *about_inherited(const struct yaml_node *base, const struct yaml_node *tree,
                                        struct arena *arena);

#endif
