/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Turns the imported keys into a whole, valid scenario. */
#ifndef SQUALL_IMPORT_DRAFT_H
#define SQUALL_IMPORT_DRAFT_H

#include "sim/import/import.h"

/* An empty scenario whose top-level keys are in their usual order. */
struct outline *draft_new(struct arena *arena);
/* A copy of the import's draft, with placeholders for all that the file does not specify. */
struct outline *draft_complete(struct import *import);
/* Compiles the completed draft as `squall check` does. Removes each imported value that is
 * rejected, and enters it in the account. False: no removal helps, and `diag` has the reason. */
bool draft_validate(struct import *import, const struct catalog *catalog);

#endif
