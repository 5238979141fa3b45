/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The cases of an outage test on a common time axis, which starts at each case's fault. A case has
 * one bar for each load that it affected, or a single bar if it affected none. */
#ifndef SQUALL_REPORTS_OUTAGE_BARS_H
#define SQUALL_REPORTS_OUTAGE_BARS_H

#include "analysis/outcome/outcome.h"
#include "analysis/tables/outages.h"

#define OUTAGE_BARS_MAX   120U
#define OUTAGE_PIECES_MAX 4
#define OUTAGE_LEGEND     6
#define OUTAGE_START_S    (-5.0) /* of the axis */

/* A rectangle of a bar, in seconds and rows. */
struct outage_piece {
    double from_s;
    double until_s;
    double half_height;
    const char *colour;
};

struct outage_bar {
    const union table_value *values; /* by enum outage_load_column */
    const char *name;                /* of its case; NULL: the bar before it has the same */
    bool is_calm;                    /* it stands for all loads of its case */
    bool has_lost_data;
    struct outage_piece pieces[OUTAGE_PIECES_MAX]; /* each covers those before it */
    uint32_t piece_count;
};

struct outage_bars {
    struct outage_bar items[OUTAGE_BARS_MAX];
    uint32_t count;
    uint32_t left_out;
    double end_s;
};

struct outage_meaning {
    const char *colour;
    const char *title;
};
extern const struct outage_meaning outage_legend[OUTAGE_LEGEND];

/* `outcome` may be NULL. */
void outage_bars_init(struct outage_bars *bars, const struct outcome *outcome);

#endif
