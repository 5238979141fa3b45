/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What the first chart needs to know of an outcome, apart from the figures of its question. */
#ifndef SQUALL_ANALYSIS_CHART_FACTS_H
#define SQUALL_ANALYSIS_CHART_FACTS_H

#include "analysis/answer/question.h"

enum chart_verdict { CHART_USUAL, CHART_OPEN, CHART_FAILED };

enum chart_verdict chart_verdict_of(const struct question_figure *figure);
/* The worst verdict among the figures of a point. */
enum chart_verdict chart_point_verdict(const struct question *question, uint32_t point);
/* True for a check that failed in all runs of a configuration or in none, as in "1 of 1". The
 * same holds for a time that has no end in any configuration. */
bool chart_is_all_or_nothing(const struct question *question, const struct question_metric *metric);
/* A value on the axis of a metric: "100 ms", "99.9%". */
const char *chart_value_text(struct arena *arena, const struct question_metric *metric,
                             double value);

struct chart_validation {
    struct question_figure estimated;
    struct question_figure simulated;
    bool is_adjusted; /* the expected time without a quorum replaces the observed one */
};

/* False: the decomposition has no validation with enough failures. */
bool chart_validation_of(const struct outcome_decomposition *part, struct arena *arena,
                         struct chart_validation *out);

/* "14%", "99.97%" */
const char *chart_percent(struct arena *arena, double fraction);

#endif
