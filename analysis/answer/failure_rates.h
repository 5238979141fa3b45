/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The failure rates that an estimate assumes, in words. */
#ifndef SQUALL_ANALYSIS_FAILURE_RATES_H
#define SQUALL_ANALYSIS_FAILURE_RATES_H

#include "analysis/outcome/asked.h"
#include "sim/base/arena.h"

/* "Assumed: a machine fails on average after 99 h, for 60 min.". A figure that the sweep
 * changes is given as a range. */
const char *failure_rates_text(const struct asked *asked, struct arena *arena);
/* What the estimators that run no code assume of the system: "a majority of the replicas suffices,
 * and a failover takes no time". NULL: none of them has several replicas. */
const char *failure_rates_ideal(const struct asked *asked, struct arena *arena);

#endif
