/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Measures what system calls cost on the host's kernel, with a small server and client that talk
 * over loopback TCP. Simulated programs make no real calls, so their runs cannot show this. */
#ifndef SQUALL_WORKER_KERNEL_COSTS_H
#define SQUALL_WORKER_KERNEL_COSTS_H

#include "sim/base/err.h"
#include "sim/spec/program_cost.h"

/* Sets the kernel's share of each cost, in ns. It takes less than a second. */
[[nodiscard]] bool kernel_costs_measure(double cost_ns[COST_COUNT], struct err *err);

#endif
