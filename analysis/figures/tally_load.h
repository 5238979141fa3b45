/* SPDX-License-Identifier: GPL-3.0-or-later */
#ifndef SQUALL_ANALYSIS_TALLY_LOAD_H
#define SQUALL_ANALYSIS_TALLY_LOAD_H

#include "analysis/results/results.h"
#include "analysis/metastability/tally.h"

/* Adds the runs of a cell to the tally; those without a verdict of the four arms are undecided. */
[[nodiscard]] bool tally_load(struct results *results, int64_t cell_id, struct tally *tally,
                              struct err *err);

#endif
