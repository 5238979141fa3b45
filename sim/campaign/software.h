/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Records the software that a campaign has tested, and the host that ran it
 * (analysis/results/software_rows.h). */
#ifndef SQUALL_CAMPAIGN_SOFTWARE_H
#define SQUALL_CAMPAIGN_SOFTWARE_H

#include "analysis/results/results.h"
#include "sim/input/plan.h"

#include <time.h>

/* This host's "architecture" or "host-cpu", or its version of "kernel", "glibc" or "sqlite". NULL:
 * it is unknown. */
const char *software_host_version(const char *name, struct arena *arena);
/* The host's directory of the scenario file, without links. */
const char *software_directory(const struct run_spec *spec, struct arena *arena);
/* Stores all of these. */
[[nodiscard]] bool software_record_host(struct results *results, int64_t shard_id,
                                        const struct plan *plan, struct err *err);
/* Stores the digests of a cell's images and bind mounts, before its runs. Warns once per process if
 * a new cell differs in one of them from stored runs. */
[[nodiscard]] bool software_record_images(struct results *results, const struct run_spec *spec,
                                          int64_t cell_id, struct err *err);
/* Looks up the packages of all inputs of the cells. Call it once, after the runs. `cell_ids` has a
 * 0 for each cell that is not stored. Files that changed after `began` are left out. */
[[nodiscard]] bool software_record_programs(struct results *results, const struct plan *plan,
                                            const int64_t *cell_ids, const struct timespec *began,
                                            struct err *err);

#endif
