/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Resolves a Spring Boot configuration: dotted keys, several documents, and profiles. */
#ifndef SQUALL_IMPORT_SPRING_H
#define SQUALL_IMPORT_SPRING_H

#include "sim/import/import.h"

/* One tree of nested mappings, with the documents of the active profiles laid over each other.
 * Other documents are reported. The values are those of the documents, so the account sees their
 * use. NULL: no document is active. */
const struct yaml_node *spring_resolve(struct import *import, const struct yaml_node *documents);

#endif
