/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Repeats a run that a known bug has spoiled. repetition.c has the rule. */
#ifndef SQUALL_WORKER_REPETITION_H
#define SQUALL_WORKER_REPETITION_H

#include "sim/worker/run/control/controls.h"

/* False: no run of this spec is ever repeated. */
bool repetition_is_possible(const struct run_spec *spec);
/* True if a known bug has kept this run from testing the system. */
bool repetition_is_spoiled(const struct run_spec *spec, const struct run_result *result);

/* Changes a scenario's spec to that of its repetition `number`, unless that is 0. The spec may then
 * refer to `fault`. */
void repetition_derive(struct run_spec *spec, uint32_t number, struct spec_fault *fault);
/* The same for a copy of the cell, which lasts until the runner's next repetition. */
const struct cell *repetition_cell(struct runner *runner, const struct cell *cell, uint32_t number);

/* If the subject is spoiled, this replaces its result with that of a repetition, which `repeat`
 * runs. If `repeat` is NULL, the result only becomes unknown. */
void repetition_apply(const struct control_subject *subject, control_retest_fn *repeat,
                      struct run_result *result);

/* The repetition that has given this result. 0: the seed's first run has. */
uint32_t repetition_number(const struct run_result *result);
/* The digest of the seed's first run. */
uint64_t repetition_first_digest(const struct run_result *result);
/* repetition_number of a stored run. */
struct results;
[[nodiscard]] bool repetition_read_number(struct results *results, int64_t run_id, uint32_t *number,
                                          struct err *err);

#endif
