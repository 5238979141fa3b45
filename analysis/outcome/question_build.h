/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Internal interface between the files that derive a campaign's question. */
#ifndef SQUALL_ANALYSIS_QUESTION_BUILD_H
#define SQUALL_ANALYSIS_QUESTION_BUILD_H

#include "analysis/outcome/judging.h"
#include "analysis/outcome/question.h"

/* question_runs.c: the question of a campaign without estimates. Its points are the cells. */
struct question *question_of_runs(struct judging *judging);
/* question_estimates.c: its points are the designs. An estimator is no part of a design. */
struct question *question_of_estimates(struct judging *judging);

/* question_runs.c: true if the mean recovery takes longer than the scenario allows. */
bool question_recovers_late(const struct judging *judging, uint32_t cell);

/* question_runs.c: true if the recovery test already reports each failure of this check. */
bool question_repeats_recovery(const struct judging *judging, const char *check);

/* question_runs.c: true if more than a tenth of the requests failed. */
bool question_has_many_errors(const struct outcome_cell *cell);

/* Returns the metric with this title, and appends it if it is new. */
struct question_metric *question_metric(struct question *question, struct arena *arena,
                                        enum question_source source, const char *title);
/* Joins two parts of a name with a space. Either may be empty. */
const char *question_join(struct arena *arena, const char *left, const char *right);
/* The same for names of settings. Two phrases in quotes become one. */
const char *question_join_names(struct arena *arena, const char *left, const char *right);
/* A name that stands alone, as in a table, needs no quotes. */
const char *question_unquoted(struct arena *arena, const char *name);
/* "preset=none". A value with spaces is quoted, and a swept label needs no key. */
const char *question_setting_name(struct arena *arena, const struct outcome_setting *setting);
/* The names of the settings from `first` up to `end`, as far as the cell has them. */
const char *question_settings_name(struct arena *arena, const struct outcome_cell *cell,
                                   uint32_t first, uint32_t end);
/* "14%", "99.97%": never rounded to 0% or 100%. */
const char *question_percent(struct arena *arena, double fraction);
/* "7.91 ms", "120 s" */
const char *question_duration(struct arena *arena, double seconds);

#endif
