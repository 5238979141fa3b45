/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Extracts the settings of a k6 script, in JavaScript or TypeScript.
 *
 * The result is a mapping. 'options' has the exported options, and 'assignment' a statement that
 * changes them afterwards. There, literals and top-level constants are evaluated. Any other
 * expression becomes a scalar with its source text and `is_bad` set.
 *
 * 'functions' maps the name of each exported function to the actions of one call (iteration.h):
 *
 *     request       a list with each request that it sends
 *     timeout       a list with the timeout of each request that has one
 *     http          with `has_requests`, the 'url', 'method', 'body', 'params' and 'group' of each.
 *                   SCRIPT_UNKNOWN stands for each computed part of a URL or a group.
 *     sleep         the least and the most seconds that it sleeps in total
 *     parallel      the first place that sends requests in parallel
 *     abort         the first place that may end it with an error, if further actions follow
 *     refusal       why its requests cannot be counted
 *     unknownSleep  why its sleeps cannot be summed */
#ifndef SQUALL_IMPORT_SCRIPT_H
#define SQUALL_IMPORT_SCRIPT_H

#include "sim/input/yaml.h"

#define SCRIPT_UNKNOWN "\x01"

/* Does the text export options, or import a module of k6? */
bool script_is_k6(const char *text);
/* Is the tree a result of script_parse? */
bool script_is_tree(const struct yaml_node *document);
/* NULL: `diag` has the reason. */
const struct yaml_node *script_parse(const char *path, const char *text, bool has_requests,
                                     struct arena *arena, struct diag *diag);

#endif
