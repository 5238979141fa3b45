/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What the HTTP loads of a campaign have shown about the stores behind their targets. */
#ifndef SQUALL_ANALYSIS_STORES_H
#define SQUALL_ANALYSIS_STORES_H

#include "analysis/figures/query.h"

/* True if a load sends squall's own requests to the group, in a protocol other than HTTP. */
bool stores_has_own_load(const struct run_spec *spec, uint32_t group);
/* An HTTP load whose target depends on the group as a store, or NULL. */
const struct spec_load *stores_dependent(const struct run_spec *spec, uint32_t group,
                                         struct arena *arena);
/* True if HTTP requests succeeded, but in no run did they reach the group or suffer from its
 * outage. */
bool stores_is_unreached(struct query *query, const char *group);
/* The highest value in a cell of an observation of sim/spec/reached.h; -1: no run has it. */
int64_t stores_observation(struct query *query, uint32_t cell, const char *group,
                           const char *suffix);

#endif
