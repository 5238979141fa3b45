/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Turns the stored data of earlier releases into today's formats, when it is opened. No other code
 * asks which release or format a file has.
 *
 * A change of the results' tables, of a stored fact or of a scenario key needs a step in this
 * directory, and a higher RESULTS_FORMAT. Each step leaves data alone that does not need it. */
#ifndef SQUALL_MIGRATE_MIGRATE_H
#define SQUALL_MIGRATE_MIGRATE_H

#include "sim/base/arena.h"
#include "sim/base/err.h"

#define RESULTS_FORMAT 4

struct results;
struct run_bundle;

/* Gives a newly connected results file today's format. A writer changes the file in one
 * transaction, and creates the tables of an empty one. A reader continues with a temporary copy.
 * False: it is no results file, a later release has written it, or there is no space. */
[[nodiscard]] bool migrate_results(struct results *results, struct err *err);
/* Returns the scenario that an earlier format has stored in today's form, or `yaml` itself. */
const char *migrate_scenario(const char *yaml, struct arena *arena);
void migrate_bundle(struct run_bundle *bundle, struct arena *arena);

#endif
