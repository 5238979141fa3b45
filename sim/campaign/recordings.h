/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Keeps recordings of CPU time for a scenario, and decides whether a kept one still applies. They
 * are kept in results, or in a file next to the scenario. */
#ifndef SQUALL_CAMPAIGN_RECORDINGS_H
#define SQUALL_CAMPAIGN_RECORDINGS_H

#include "analysis/results/results.h"
#include "analysis/run/result.h"
#include "sim/base/text.h"
#include "sim/input/plan.h"
#include "sim/worker/pool.h"

/* True if the runs of this spec start programs with measured CPU time. */
bool recordings_are_needed(const struct run_spec *spec);

/* Replaces `kept` with the kept form of result->recording. */
void recordings_pack(const struct run_spec *spec, const struct run_result *result,
                     struct vec *kept);
/* Replaces `recording` with the bytes for cpu_recording_load. If `kept` is outdated, it warns and
 * leaves them empty. `name` says where it is from. False: it is damaged. */
[[nodiscard]] bool recordings_unpack(const struct cell *cell, uint64_t seed, const struct vec *kept,
                                     const char *name, struct vec *recording, struct err *err);

/* Appends the path of the file for this run next to `scenario`. `label` is that of the cell. */
void recordings_add_path(struct text *path, const char *scenario, const char *label, uint64_t seed);
/* Replaces `kept` with the contents of a file. */
[[nodiscard]] bool recordings_read(const char *path, struct vec *kept, struct err *err);
/* Names the recording of a bundle's run. The bytes are verified, and outlive the process. */
void recordings_set_bundled(uint64_t seed, const void *bytes, size_t size);
/* As recordings_unpack for the recording that comes with the scenario: that of its bundle, or the
 * file next to it. Without one, `recording` is empty. */
[[nodiscard]] bool recordings_find_own(const struct cell *cell, uint64_t seed,
                                       struct vec *recording, struct err *err);
/* True if there is such a recording, even an outdated one. */
bool recordings_has_own(const struct cell *cell, uint64_t seed);
/* Returns a function that does the same for the orders of a pool, or NULL if it would find none. */
pool_recording_fn *recordings_finder(const struct plan *plan);
/* Deletes each stored run of a cell that is another sample than the file next to the scenario. It
 * would otherwise be reused in place of a saved failure. */
[[nodiscard]] bool recordings_drop_other_samples(struct results *results, const struct cell *cell,
                                                 int64_t cell_id, struct err *err);

#endif
