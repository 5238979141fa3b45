/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The last phase of an evaluation: chooses the headline, the rows and the notes that every format
 * shows first. It has no access to the results file. */
#ifndef SQUALL_ANALYSIS_ANSWER_H
#define SQUALL_ANALYSIS_ANSWER_H

#include "analysis/figures/figures.h"
#include "analysis/outcome/outcome.h"
#include "analysis/tables/outage_review.h"

struct outcome_answer answer_of(const struct outcome *outcome, const struct asked *asked,
                                const struct figures *figures, const struct outage_review *outages,
                                struct arena *arena);

#endif
