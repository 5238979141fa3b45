/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Replaces the secrets in a scenario by references, and the references by their values. Results
 * hold the redacted text, which is a valid scenario. Only a run needs the values. */
#ifndef SQUALL_INPUT_REDACTION_H
#define SQUALL_INPUT_REDACTION_H

#include "sim/input/yaml.h"

/* True for an option that takes any text, and so may hold a reference. */
bool redaction_takes_text(const char *key);
/* Calls secrets_add, also for the forms that the value has in a program's options, in a URL
 * and in JSON. */
void redaction_add(const char *name, const char *value, struct arena *arena);
/* For the canonical text of the scenario `file`. Returns `text` itself if its system has no
 * secrets. */
const char *redaction_apply(const char *file, const char *text, struct arena *arena);
bool redaction_is_applied(const char *text);
/* The inverse of redaction_apply. NULL: the values have changed since, or `file` has not been
 * loaded. */
const char *redaction_undo(const char *file, const char *text, struct arena *arena);
/* Resolves the references that a user has written, once the system's files have become groups.
 * `tree` may be NULL. */
const struct yaml_node *redaction_resolve(const struct yaml_node *tree, struct arena *arena,
                                          struct diag *diag);
/* The reference to this value in the selected scenario, or NULL. */
const char *redaction_reference(const char *value);

#endif
