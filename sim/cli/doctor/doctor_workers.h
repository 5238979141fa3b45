/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The part of `squall doctor` that checks that a run does not depend on its worker's other runs. */
#ifndef SQUALL_CLI_DOCTOR_WORKERS_H
#define SQUALL_CLI_DOCTOR_WORKERS_H

#include "sim/worker/pool.h"

/* Runs `seed` and a few neighbors in the first configuration, and prints a row for each comparison.
 * `options` gives the plan, its overrides and the number of workers. Returns an exit status. */
int doctor_workers_compare(const struct pool_options *options, uint64_t seed);

#endif
