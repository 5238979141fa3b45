/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Parses the text of an imported file into trees: YAML with several documents, JSON, Java
 * properties, or a k6 script (script.h). */
#ifndef SQUALL_IMPORT_DOCUMENT_H
#define SQUALL_IMPORT_DOCUMENT_H

#include "sim/input/yaml.h"

/* Is the file a table rather than a tree, by its name and its first lines? */
bool document_is_table(const char *path, const char *text);
/* Returns the sequence of the file's documents. NULL: `diag` has the reason. `has_requests` is for
 * script_parse. */
const struct yaml_node *document_parse(const char *path, const char *text, bool has_requests,
                                       struct arena *arena, struct diag *diag);
/* The same for YAML or JSON with the limits of yaml_manifests.h. The sequence may be empty. */
const struct yaml_node *document_parse_large(const char *path, const char *text,
                                             struct arena *arena, struct diag *diag);
/* The same sequence, with each Kubernetes List replaced by its items. */
const struct yaml_node *document_unwrap(const struct yaml_node *documents, struct arena *arena);

#endif
