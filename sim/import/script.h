/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Extracts the settings of a k6 script, in JavaScript or TypeScript, without running it.
 *
 * The result is a mapping with two keys. 'options' has the exported options. 'functions' maps the
 * name of each exported function to lists of what it does, also through the functions that it
 * calls: 'sleep' (arguments), 'request', 'timeout' (of requests), 'call' (of code in other
 * files) and 'repetition' (loops and batches with requests or sleeps). A third key, 'assignment',
 * lists statements that change the options afterwards.
 *
 * With `has_requests`, a function also has the list 'http', with the 'method', 'url', 'body' and
 * 'params' of each request. In a URL, SCRIPT_UNKNOWN stands for each part that is computed.
 *
 * Literals and top-level constants are evaluated. Any other expression becomes a scalar with its
 * source text and `is_bad` set. */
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
