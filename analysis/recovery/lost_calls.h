/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Lists the distinct kinds of call that a hop has lost, so that each can have its own signature. */
#ifndef SQUALL_ANALYSIS_LOST_CALLS_H
#define SQUALL_ANALYSIS_LOST_CALLS_H

#include "analysis/recovery/recovery_review.h"

/* Appends struct recovery_finding, the most telling first. Their order does not depend on the seed.
 * The last ones may be RECOVERY_UNDECIDED. */
void lost_calls_list(const struct recovery_terms *terms, const struct request_flow *hop,
                     struct vec *findings);

#endif
