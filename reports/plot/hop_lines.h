/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The panels of a timeline that show the hops of a run: their request rates and their in-flight
 * requests. A hop whose requests were never counted has no line. */
#ifndef SQUALL_REPORTS_HOP_LINES_H
#define SQUALL_REPORTS_HOP_LINES_H

#include "reports/plot/plot.h"

#define HOP_LINES_MAX 6

enum hop_quantity { HOP_RATE, HOP_IN_FLIGHT, HOP_QUANTITY_COUNT };

/* The busiest hops of a run. The texts are in the arena of the report's data. */
struct hop_lines {
    uint32_t count;
    uint32_t omitted; /* further hops, and those without counted requests */
    const char *names[HOP_LINES_MAX];
    const char *csv[HOP_LINES_MAX];
    double high[HOP_QUANTITY_COUNT];
};

[[nodiscard]] bool hop_lines_load(struct hop_lines *lines, struct report_data *data,
                                  const struct report_run *run, struct err *err);
/* Writes data/NAME-hop-N.csv for each line. */
[[nodiscard]] bool hop_lines_write(const struct hop_lines *lines, struct report_data *data,
                                   const struct figure *figure, struct err *err);
/* Adds the items of a `plot` command. There must be a line. */
void hop_lines_plot(const struct hop_lines *lines, enum hop_quantity quantity,
                    struct figure *figure);

#endif
