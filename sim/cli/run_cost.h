/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The lines of `squall run` about the CPU time of real programs. */
#ifndef SQUALL_CLI_RUN_COST_H
#define SQUALL_CLI_RUN_COST_H

#include "sim/campaign/campaign.h"

#include <stdio.h>

/* Says where the CPU time went. */
void run_cost_print(const struct cpu_account *account, const struct plan *plan, FILE *out);
/* Suggests `seedsPerBoot` if that would save much of it. */
void run_cost_suggest(const struct boot_cost *cost, const struct plan *plan,
                      uint32_t recheck_percent, FILE *out);

#endif
