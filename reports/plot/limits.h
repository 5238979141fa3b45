/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The lines that a chart draws for what a scenario requires or aims at. */
#ifndef SQUALL_REPORTS_LIMITS_H
#define SQUALL_REPORTS_LIMITS_H

#include "analysis/answer/question.h"
#include "reports/plot/plot.h"

struct limits {
    struct question_limit items[QUESTION_LIMITS_MAX];
    uint32_t count;
};

/* In seconds per year: the objective, and the upper limits on the downtime of a service. Each
 * applies to all configurations. */
struct limits limits_of_downtime(const struct plot_context *context);
/* The upper limits on the chance of lost writes per year. */
struct limits limits_of_loss(const struct plot_context *context);
/* The metric with all limits that its chart shows. */
const struct question_metric *limits_add(const struct plot_context *context,
                                         const struct question_metric *metric);

#endif
