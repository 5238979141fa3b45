/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the episode to debug. A violation in an episode counts for its seed, and the run stores
 * which episode that was. */
#ifndef SQUALL_ANALYSIS_EPISODE_CHOICE_H
#define SQUALL_ANALYSIS_EPISODE_CHOICE_H

#include "analysis/fleet/decompose.h"
#include "analysis/results/results.h"

struct episode_choice {
    char label[DECOMPOSE_NAME_SIZE + 16]; /* "leader-lost:5-4#2"; "": there is none */
    char digest[17];
};

/* The label at the end of a replay command, or NULL. */
const char *episode_label_in(const char *command);
/* The class of that episode. False: `command` is NULL, or repeats none. */
bool episode_class_in(const char *command, struct decompose_class *class_);
/* "a lost disk" */
const char *episode_event_of(const struct decompose_class *class_);
/* Finds the stored episode with this label. If `label` is NULL, it finds the episode of the run's
 * first violation. */
[[nodiscard]] bool episode_choose(struct results *results, int64_t run_id, const char *label,
                                  struct episode_choice *choice, struct err *err);

#endif
