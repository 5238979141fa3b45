/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The text of a key's value, for code that reads a tree without validating it. */
#ifndef SQUALL_INPUT_YAML_TEXT_H
#define SQUALL_INPUT_YAML_TEXT_H

#include "sim/input/yaml.h"

/* "": `mapping` is NULL or lacks the key, or the value is no scalar. */
static inline const char *yaml_text_at(const struct yaml_node *mapping, const char *key)
{
    const struct yaml_node *node = yaml_find(mapping, key);
    return node != NULL && node->kind == YAML_SCALAR ? node->text : "";
}

/* The same, with NULL instead of "". */
static inline const char *yaml_find_text(const struct yaml_node *mapping, const char *key)
{
    const char *text = yaml_text_at(mapping, key);
    return text[0] != '\0' ? text : NULL;
}

#endif
