/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The tables `input` and `run_input`: the files of the host that each run has read. Runs that read
 * the same files with the same contents share one set of rows. */
#ifndef SQUALL_ANALYSIS_RESULTS_INPUT_ROWS_H
#define SQUALL_ANALYSIS_RESULTS_INPUT_ROWS_H

#include "analysis/run/result.h"
#include "analysis/results/results.h"

/* The path of the input whose state is the set of the host's CPU features. */
#define INPUT_CPU_FEATURES "/proc/cpuinfo"

struct input_test {
    bool (*has_changed)(void *context, const struct result_input *input);
    void *context;
};

/* The meaning of a word in the column `kind`. */
enum sq_input input_rows_kind(const char *word);
[[nodiscard]] bool input_rows_add(struct results *results, int64_t run_id,
                                  const struct run_result *result, struct err *err);
/* Has an input of the run changed? */
[[nodiscard]] bool input_rows_test(struct results *results, int64_t run_id,
                                   const struct input_test *test, bool *has_changed,
                                   struct err *err);
/* Deletes the runs of a cell that the query `runs` selects, and what only they needed. */
[[nodiscard]] bool input_rows_drop_runs(struct results *results, int64_t cell_id, const char *runs,
                                        struct err *err);
/* Deletes the runs of a cell that have a changed input. With `needs_inputs`, it also deletes runs
 * whose worker died before it could report them. */
[[nodiscard]] bool input_rows_drop(struct results *results, int64_t cell_id,
                                   const struct input_test *test, bool needs_inputs,
                                   uint64_t *dropped, struct err *err);
/* Copies the sets of the attached file `other`, before its runs are merged. If both files have a
 * run, and its digests differ because an input does, only the later run is kept: the earlier one
 * is deleted here, or listed in temp.outdated if it is the other file's. Of two runs with
 * different recordings of CPU time, the one with the worse verdict is kept, or else this file's.
 * `of_other_cpus` gets the number of those runs whose CPU features differ. */
[[nodiscard]] bool input_rows_merge(struct results *results, uint64_t *of_other_cpus,
                                    struct err *err);

#endif
