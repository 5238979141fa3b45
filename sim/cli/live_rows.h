/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Shows each row of the outage table on a terminal as soon as its cases have their first seed. */
#ifndef SQUALL_CLI_LIVE_ROWS_H
#define SQUALL_CLI_LIVE_ROWS_H

#include "sim/campaign/campaign.h"

/* Adds the callback to `options`, if the plan is an outage test and a terminal shows its progress.
 * `campaign` is the outcome that campaign_run will fill. */
void live_rows_attach(struct campaign_options *options, struct results *results, struct plan *plan,
                      const struct campaign_outcome *campaign);

#endif
