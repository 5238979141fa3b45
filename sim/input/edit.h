/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Edits the text of a YAML file only where its tree changes. Comments, order, quotes and layout are
 * preserved. */
#ifndef SQUALL_INPUT_EDIT_H
#define SQUALL_INPUT_EDIT_H

#include "sim/input/yaml.h"

/* `from` is the tree of `text` from yaml_parse, and `to` is derived from it: nodes with a position
 * are those of `from`, in their order, and nodes without one are new. Appends the text that parses
 * to `to`. Returns false if local edits cannot achieve that, for example if an alias would need two
 * meanings. */
bool edit_text(const char *text, const struct yaml_node *from, const struct yaml_node *to,
               struct text *out);

#endif
