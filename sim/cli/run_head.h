/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The first line of `squall run`, which names the scenario, its software and its size. */
#ifndef SQUALL_CLI_RUN_HEAD_H
#define SQUALL_CLI_RUN_HEAD_H

#include "sim/campaign/campaign.h"

#include <stdio.h>

/* The plan begins with `regressions` saved seeds. */
void run_head_print(const struct plan *plan, uint32_t regressions, const char *usual_seeds,
                    const struct shard *shard, FILE *out);

#endif
