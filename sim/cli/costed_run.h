/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Runs the campaign of `squall run` with derived CPU costs (sim/campaign/derived_costs.h). They are
 * one more override in `shared_options`, so every printed command has them. */
#ifndef SQUALL_CLI_COSTED_RUN_H
#define SQUALL_CLI_COSTED_RUN_H

#include "analysis/figures/baseline.h"
#include "sim/campaign/campaign.h"
#include "sim/campaign/open.h"

struct costed_run {
    struct opened *opened;           /* it is replaced if the costs change */
    const struct baseline *baseline; /* NULL: none */
    FILE *out;                       /* for the news of a second start; NULL: none */
    /* The baseline and the outcome may still refer to these. */
    struct opened replaced[2];
    uint32_t replaced_count;
    bool has_setting; /* the last override is its own */
};

/* As campaign_run, for the plan of `costs->opened`. */
[[nodiscard]] bool costed_run_campaign(struct costed_run *costs, struct results *results,
                                       struct campaign_options *options,
                                       struct campaign_outcome *outcome, struct err *err);
/* Call when the campaign's commands have been printed. */
void costed_run_end(struct costed_run *costs);
void costed_run_release(struct costed_run *costs);

#endif
