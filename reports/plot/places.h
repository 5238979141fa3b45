/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Client results by region, one row per cell: the fraction of operations that succeeded in time
 * (the gauge client.answered.PLACE) over one run, and the costs for which the scenario has
 * thresholds. */
#ifndef SQUALL_REPORTS_PLACES_H
#define SQUALL_REPORTS_PLACES_H

#include "reports/data.h"

#define PLACES_ROWS_MAX 12
#define PLACES_MAX      6

enum place_cost {
    PLACE_LATE,      /* p99 latency, ms */
    PLACE_OLD,       /* age of the stalest read, s */
    PLACE_GONE,      /* acknowledged writes newer than the final value */
    PLACE_CONFLICTS, /* conflicts that nodes encountered */
    PLACE_AGREED,    /* time until all nodes converged, s */
    PLACE_COST_COUNT,
};

struct places_row {
    const struct report_cell *cell;
    const struct report_run *run;
    const char *title;
    double costs[PLACE_COST_COUNT]; /* over all seeds; NaN: not requested, or not reported */
};

/* A time span with a constant success rate. */
struct places_bin {
    uint32_t row;
    uint32_t place;
    double start_s;
    double end_s;
    double share; /* fraction that succeeded in time */
};

struct places {
    struct places_row rows[PLACES_ROWS_MAX];
    uint32_t row_count;
    uint32_t left_out; /* cells */
    const char *names[PLACES_MAX];
    uint32_t place_count; /* 0: there is nothing to show */
    struct vec bins;      /* struct places_bin, by row, place and time */
    double end_s;         /* end of the last bin */
};

/* Texts live in the arena of the data. False: there is nothing to release. */
[[nodiscard]] bool places_load(struct places *places, struct report_data *data, struct err *err);
void places_release(struct places *places);
/* True if any row has this cost. */
bool places_has(const struct places *places, enum place_cost cost);
/* "473 ms", "fresh", "0", a dash. */
const char *places_cost_text(struct arena *arena, enum place_cost cost, double value);

#endif
