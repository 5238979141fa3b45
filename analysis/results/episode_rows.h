/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The table `episode_record`, a cache of episodes. It is not part of the results' digest. */
#ifndef SQUALL_ANALYSIS_EPISODE_ROWS_H
#define SQUALL_ANALYSIS_EPISODE_ROWS_H

#include "analysis/results/results.h"

struct episode_row {
    uint64_t system;
    uint64_t key;
    const char *build; /* the latest that wrote or verified it */
    struct vec bytes;
};

struct episode_rows_reader {
    void (*take)(void *context, const struct episode_row *row);
    void *context;
};

[[nodiscard]] bool episode_rows_add(struct results *results, const struct episode_row *row,
                                    struct err *err);
[[nodiscard]] bool episode_rows_read(struct results *results, uint64_t system,
                                     struct episode_rows_reader reader, struct err *err);
/* Sets the system of the row with this key, or 0. */
[[nodiscard]] bool episode_rows_find(struct results *results, uint64_t key, uint64_t *system,
                                     struct err *err);
[[nodiscard]] bool episode_rows_drop(struct results *results, uint64_t system, struct err *err);
[[nodiscard]] bool episode_rows_set_build(struct results *results, uint64_t system,
                                          const char *build, struct err *err);
/* Copies the rows of the attached file `other`. */
[[nodiscard]] bool episode_rows_merge(struct results *results, struct err *err);

#endif
