/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Why the violations of a check have not failed a campaign. */
#ifndef SQUALL_REPORTS_TEXT_CHECK_FAILURE_H
#define SQUALL_REPORTS_TEXT_CHECK_FAILURE_H

#include "analysis/outcome/outcome.h"

/* Does the scenario expect every failure of this check? */
bool check_failure_is_expected(const struct outcome *outcome, const struct outcome_check *check);
/* Has the check failed only where the CPU's speed or a late interrupt may be the cause? */
bool check_failure_is_withdrawn(const struct outcome *outcome, const struct outcome_check *check);

#endif
