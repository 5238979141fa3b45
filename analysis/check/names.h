/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The names that a scenario may use in `checks`, for catalogs, lists and messages. */
#ifndef SQUALL_ANALYSIS_NAMES_H
#define SQUALL_ANALYSIS_NAMES_H

#include "squall.h"

/* Names of the `always` checks, in order of name, NULL-terminated (struct catalog.check_names). */
extern const char *const checks_names[];
/* One line about an `always` check or "recovers"; NULL when there is no such name. */
const char *checks_description(const char *name);
/* The evidence that such a check declares (evidence.h); 0 when there is no such name. */
uint32_t checks_evidence(const char *name);
/* Probes, gauges and counters of squall itself (struct catalog.shown); models add their own. */
extern const struct sq_name checks_shown[];

#endif
