/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Empirical distributions. A file of measured times, {samples: ping.csv}, is expanded to its
 * quantiles, {points: [...]}. The scenario's text then fully determines its runs, and a changed
 * file gives different runs.
 *
 * The file is a CSV table with a column of times (latencies.h). */
#ifndef SQUALL_INPUT_SAMPLES_H
#define SQUALL_INPUT_SAMPLES_H

#include "sim/input/yaml.h"

/* Returns a copy of the tree with its sample files expanded, or the tree itself if it has none.
 * Files are relative to `folder`. Errors in a file are reported. */
const struct yaml_node *samples_take(const struct yaml_node *tree, const char *folder,
                                     struct arena *arena, struct diag *diag);

#endif
