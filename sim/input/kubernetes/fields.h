/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Applies the table of kinds and fields in fields.def to objects. */
#ifndef SQUALL_INPUT_KUBERNETES_FIELDS_H
#define SQUALL_INPUT_KUBERNETES_FIELDS_H

#include "sim/input/convert.h"

/* Where messages about unsupported fields go. */
struct kubernetes_report {
    struct arena *arena;
    struct diag *diag;
    struct convert_ignored ignored;
    bool has_failed; /* the diag does not count an error that it has had before */
};

/* Each reports an error, and returns NULL. */
const struct yaml_node *kubernetes_fail(struct kubernetes_report *report,
                                        const struct yaml_node *node, struct err_kind kind,
                                        const char *format, ...)
    __attribute__((format(printf, 4, 5)));
/* Reports that `node` cannot be simulated, unless the scenario ignores `key`. `reason` is a
 * sentence. */
void kubernetes_refuse(struct kubernetes_report *report, const struct yaml_node *node,
                       const char *key, const char *reason);
/* The same as a warning, once for each key. */
void kubernetes_warn(struct kubernetes_report *report, const struct yaml_node *node,
                     const char *key, const char *reason);

/* Does squall apply the object's kind? */
bool kubernetes_is_applied(const struct yaml_node *object);
/* Checks the types of an applied object's fields, and adds the table's defaults. */
const struct yaml_node *kubernetes_normalize(struct kubernetes_report *report,
                                             const struct yaml_node *object);
/* defaults.c: adds the defaults that depend on other fields to the result of that function. */
const struct yaml_node *kubernetes_add_defaults(struct arena *arena,
                                                const struct yaml_node *object);

/* Reports the object's kind or fields if they are unknown, refused or not enforced. It leaves out
 * containers and volumes, because the scenario may run without them. */
void kubernetes_check_object(struct kubernetes_report *report, const struct yaml_node *object);
/* The same for a "container" or a "volume". */
void kubernetes_check_part(struct kubernetes_report *report, const char *section,
                           const struct yaml_node *part);

#endif
