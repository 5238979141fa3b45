/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads scalars as kubectl and the API server do. They follow YAML 1.1, in which `yes` is true and
 * 0644 is octal. */
#ifndef SQUALL_INPUT_KUBERNETES_VALUE_H
#define SQUALL_INPUT_KUBERNETES_VALUE_H

#include "sim/input/yaml.h"

/* Is the word among `words`, such as "a|b|c"? */
bool kubernetes_is_one_of(const char *word, const char *words);
/* Each is false if the node has another type. */
bool kubernetes_boolean(const struct yaml_node *node, bool *value);
bool kubernetes_integer(const struct yaml_node *node, int64_t *value);
bool kubernetes_is_string(const struct yaml_node *node);
/* Reads a quantity such as "500m" or "1.5Gi" in thousandths, rounded up and at most INT64_MAX.
 * False: it is malformed or negative. */
bool kubernetes_quantity(const char *text, int64_t *thousandths);
/* The quantity at a path of a checked tree, in whole units and rounded up. 0: it is absent. */
int64_t kubernetes_units_at(const struct yaml_node *node, const char *path);
/* Returns the bytes with a final NUL, or NULL if the text is not base64. */
const char *kubernetes_decode(struct arena *arena, const char *text, size_t *size);
const char *kubernetes_encode(struct arena *arena, const char *text);
const char *kubernetes_without_blanks(struct arena *arena, const char *text);

#endif
