/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The identity of a cell's runs, so that a campaign does not repeat runs that the file has. */
#ifndef SQUALL_CAMPAIGN_IDENTITY_H
#define SQUALL_CAMPAIGN_IDENTITY_H

#include "analysis/results/results.h"
#include "sim/base/text.h"
#include "sim/input/plan.h"

/* The identity of each cell of the plan, allocated in its arena. */
const struct results_identity *identity_of_plan(struct plan *plan);

#define IDENTITY_HASH_SIZE 17

/* The hash of the code that runs of this spec test. */
void identity_code(const struct run_spec *spec, char hex[IDENTITY_HASH_SIZE]);
/* The hash of all in the scenario that decides its runs. */
uint64_t identity_scenario(const struct run_spec *spec);
/* The hash of all that decides the records of the cell's episodes, which includes this build. */
uint64_t identity_of_episodes(const struct run_spec *spec, const struct results_identity *identity);
/* True if both specs give the same runs, ignoring evaluation and names. Their code may differ. */
bool identity_has_same_runs(const struct run_spec *left, const struct run_spec *right);

/* True if the test conditions differ (load, network, faults, duration, checks). The first differing
 * key is then added to `key`, "load.steady.rate". The simulated system and its client policies may
 * differ. */
bool identity_asks_otherwise(const struct run_spec *left, const struct run_spec *right,
                             struct text *key);

/* Renormalises the cells that other builds stored, so that they are found even if the scenario
 * format has new keys, or they predate cell identities. `plan` supplies the scenario's
 * directory. */
[[nodiscard]] bool identity_read_stored(struct results *results, const struct plan *plan,
                                        struct err *err);

#endif
