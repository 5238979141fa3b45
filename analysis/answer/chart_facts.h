/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What the first chart needs to know of an outcome, apart from the figures of its question. */
#ifndef SQUALL_ANALYSIS_CHART_FACTS_H
#define SQUALL_ANALYSIS_CHART_FACTS_H

#include "analysis/answer/question.h"

struct chart_limit {
    double seconds; /* 0: there is none */
    const char *text;
};

/* The first upper limit on the downtime of a service that holds for all configurations. `outcome`
 * may be NULL. */
struct chart_limit chart_downtime_limit(const struct outcome *outcome, struct arena *arena);

struct chart_validation {
    struct question_figure estimated;
    struct question_figure simulated;
    bool is_adjusted; /* the expected time without a quorum replaces the observed one */
};

/* False: the decomposition has no validation with enough failures. */
bool chart_validation_of(const struct outcome_decomposition *part, struct arena *arena,
                         struct chart_validation *out);

/* "power loss" for "power-loss" */
const char *chart_action_name(const char *action, struct arena *arena);
/* "no acknowledged write was lost in 2 runs", of an outcome in which all runs passed. */
const char *chart_passed_text(const struct outcome *outcome, struct arena *arena);
/* "14%", "99.97%" */
const char *chart_percent(struct arena *arena, double fraction);

#endif
