/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The table `run_boot`: the boot seed of each run of a configuration with `seedsPerBoot`. */
#ifndef SQUALL_ANALYSIS_RESULTS_BOOT_ROWS_H
#define SQUALL_ANALYSIS_RESULTS_BOOT_ROWS_H

#include "analysis/statistics/boot_sample.h"
#include "analysis/results/results.h"

/* In SQL: the boot of the run `r`, for boot_rows_read. */
#define BOOT_ROWS_OF_RUN "(SELECT boot_seed FROM run_boot WHERE run_id=r.run_id)"

/* The run is stored already. */
[[nodiscard]] bool boot_rows_add(struct results *results, int64_t run_id, uint64_t boot_seed,
                                 struct err *err);
/* The boot seed, or BOOT_UNSHARED. */
uint64_t boot_rows_read(const struct results_value *value);

/* SQL expressions over the run `r`. A run whose whole is 0 or NULL is left out. */
struct boot_figure {
    const char *part;
    const char *whole;
};
extern const struct boot_figure boot_figure_runs;

/* Adds the runs of a cell to the sample. It adds none if the cell does not share boots. */
[[nodiscard]] bool boot_rows_load(struct results *results, int64_t cell_id,
                                  const struct boot_figure *figure, struct boot_sample *sample,
                                  struct err *err);
/* Replaces the share if the cell shares boots. */
[[nodiscard]] bool boot_rows_regroup(struct results *results, int64_t cell_id,
                                     const struct boot_figure *figure, struct share *share,
                                     struct err *err);

#endif
