/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Turns the readings of a calibration run into the CPU costs of one group. The time of the
 * program's own code is split by least squares into a cost per request and a cost per wakeup. The
 * kernel's costs are then added. */
#ifndef SQUALL_ANALYSIS_COST_FIT_H
#define SQUALL_ANALYSIS_COST_FIT_H

#include "sim/spec/program_cost.h"
#include "sim/spec/run.h"

#define CALIBRATION_SIZES 4
extern const uint32_t calibration_batch[CALIBRATION_SIZES]; /* ascending */

struct calibration_node {
    bool is_metered;              /* false: it runs no program, or a client */
    struct meter_totals run;      /* with the warm-up, in which server processes start */
    struct meter_totals *windows; /* by round, then by batch size */
};

/* sim/worker/calibrate/calibration.h describes the run. */
struct calibration {
    uint32_t rounds;              /* after the warm-up */
    double kernel_ns[COST_COUNT]; /* from kernel_costs_measure */
    /* The results. */
    const char *load;
    struct calibration_node *nodes;
    double utilization; /* of the busiest node after the warm-up, from 0 to 1 */
    uint64_t answered;  /* operations after the warm-up */
    uint64_t failed;
};

/* The fit at one batch size. Values are per request, and times include the kernel's. */
struct cost_row {
    double wakeups;
    double measured_ns;
    double margin_ns; /* half of its 95% confidence interval */
    double fitted_ns;
};

struct cost_fit {
    double cost_ns[COST_COUNT];
    struct cost_row rows[CALIBRATION_SIZES];
    int64_t requests;
    int64_t starts; /* processes from which COST_PROCESS comes; 0: it is not measured */
    double error;   /* the largest difference between fitted and measured time, relative */
    double margin;  /* the largest relative margin */
};

/* Adds `times` x `part` to `sum`. */
void calibration_add(struct meter_totals *sum, const struct meter_totals *part, int64_t times);
/* The CPU time of the counted events at these costs. */
double calibration_price(const struct meter_totals *totals, const double cost_ns[COST_COUNT]);
/* False: the group served too few requests, apart from those of starting processes. */
bool cost_fit(const struct calibration *calibration, const struct spec_group *group,
              struct cost_fit *fit);
/* For a group that cost_fit cannot describe. It averages the time of the program's code over its
 * requests, or over its system calls if it serves none. It sets no rows and no error. False: the
 * group did too little work. */
bool cost_fit_average(const struct calibration *calibration, const struct spec_group *group,
                      struct cost_fit *fit);

#endif
