/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The names of a sweep's settings and configurations, as sentences and tables have them. */
#ifndef SQUALL_ANALYSIS_SETTING_NAMES_H
#define SQUALL_ANALYSIS_SETTING_NAMES_H

#include "analysis/outcome/outcome.h"

/* Joins two parts of a name with a space. Either may be empty. */
const char *names_join_words(struct arena *arena, const char *left, const char *right);
/* The same for names of settings. Two phrases in quotes become one. */
const char *names_join(struct arena *arena, const char *left, const char *right);
/* A name that stands alone, as in a table, needs no quotes. */
const char *names_unquoted(struct arena *arena, const char *name);
/* "preset=none". A value with spaces is quoted, and a swept label needs no key. */
const char *names_of_setting(struct arena *arena, const struct outcome_setting *setting);
/* The names of the settings from `first` up to `end`, as far as the cell has them. */
const char *names_of_settings(struct arena *arena, const struct outcome_cell *cell, uint32_t first,
                              uint32_t end);
/* The indexes of the names by rising value, if they differ only in distinct numbers of one kind, as
 * "timeout=500ms" and "timeout=2s" do, or "1 replica" and "3 replicas". Otherwise NULL. */
const uint32_t *names_order(struct arena *arena, const char *const *names, uint32_t count);

#endif
