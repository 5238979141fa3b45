/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Experiment: a campaign over cells that the command line makes out of a scenario, and what a
 * command draws from their verdicts. `squall map` and its kin share what is here:
 *
 *     experiment_begin(e, &kind, options);                         scenario and theory
 *     experiment_add_axis(e, "load", text, &otherwise, &err)       as often as there are axes
 *     status = experiment_open(e);                                 cells, results file
 *     status = experiment_run(e, NULL);                            the campaign
 *     experiment_judge(e, NULL, &err);                             which cells are in doubt
 *     experiment_tally(e, tallies, &err);                          verdicts of each cell
 *     experiment_point(e, "half", x, y, interval, note);           what the report will draw
 *     status = experiment_report(e);                               stores, draws, says where
 *     experiment_end(e);
 *
 * Runs, progress, Ctrl-C, resuming, digests and `squall replay` are those of any campaign: a point
 * is a cell, and its settings are on the replay line. Results are in out/NAME-KIND. */
#ifndef SQUALL_CAMPAIGN_POINTS_H
#define SQUALL_CAMPAIGN_POINTS_H

#include "analysis/evaluate/points.h"
#include "analysis/results/results.h"
#include "analysis/theory/experiment.h"
#include "analysis/theory/predict_text.h"
#include "sim/campaign/campaign.h"
#include "sim/campaign/folder.h"
#include "sim/campaign/open.h"
#include "sim/input/axis.h"

#define EXPERIMENT_AXES_MAX 4
#define EXPERIMENT_SETS_MAX 64

/* What all experiments take on the command line. */
struct experiment_options {
    const char *scenario;
    const char *sets[EXPERIMENT_SETS_MAX + 1]; /* experiment_begin may add one */
    uint32_t set_count;
    const char *seeds; /* NULL: the scenario's */
    const char *out;   /* NULL: out/NAME-KIND */
    uint32_t jobs;
    int64_t deadline_ns;
    bool is_restart;
    bool is_quick;
    bool is_quiet;
    struct text command_line;
    const char *load; /* of the axes; NULL: not given */
    const char *trigger;
};

/* An axis that the command line does not give, or not whole. */
struct experiment_default {
    const char *path; /* NULL: it must be given */
    enum axis_unit unit;
    int64_t from; /* steps of the unit */
    int64_t to;   /* 0: no range is known, it must be given */
    uint32_t count;
};

struct experiment_axis {
    const char *name; /* "load" */
    const char *path;
    enum axis_unit unit;
    const char *const *values; /* as the scenario writes them, rising */
    const double *numbers;     /* the same in seconds, per second, as a share or as they are */
    uint32_t count;
};

struct experiment_kind {
    const char *name; /* of its command: "map" */
    /* Every cell is one run and not four arms, its series is kept, and what the scenario sweeps
     * stays. */
    bool is_series;
    enum point_figure figure;
};

struct experiment {
    const struct experiment_kind *kind;
    const struct experiment_options *options;
    struct arena arena;
    struct opened base;          /* the scenario alone, for its defaults */
    const struct run_spec *spec; /* of the first cell of `base` */
    struct opened opened;        /* scenario and axes: the cells, the last axis fastest */
    bool has_plan;
    struct experiment_axis axes[EXPERIMENT_AXES_MAX];
    uint32_t axis_count;
    struct predict_request request; /* of `spec` */
    bool has_theory;
    struct text theory; /* how it was read, or why there is none; lines */
    struct folder folder;
    struct campaign_outcome outcome;
    struct point_doubts doubts; /* after experiment_judge */
    struct vec points; /* struct results_point */
};

/* Opens the scenario and reads it as theory does. EXIT_HELD, else nothing needs to be ended and the
 * user was told. It adds an override to the options if the scenario shares boots. */
int experiment_begin(struct experiment *experiment, const struct experiment_kind *kind,
                     struct experiment_options *options);
void experiment_end(struct experiment *experiment);

/* "[PATH=]FROM..TO[/COUNT]" or values; NULL: all of `otherwise`. `name` is that of the option. */
bool experiment_add_axis(struct experiment *experiment, const char *name, const char *text,
                         const struct experiment_default *otherwise, struct err *err);
/* The rate of the first load that is no trigger, from a little below the hidden capacity to a
 * little below the capacity. */
struct experiment_default experiment_load_default(struct experiment *experiment, uint32_t count);
/* The duration of the first trigger, up to three times the largest one that theory expects to tip
 * at the values of the axis "load", if that was added before. */
struct experiment_default experiment_trigger_default(struct experiment *experiment, uint32_t count);
/* The same, from six tenths of the shortest one to seven fifths of the longest one. */
struct experiment_default experiment_search_default(struct experiment *experiment, uint32_t count);
/* Builds the cells and opens the results file. The exit status. */
int experiment_open(struct experiment *experiment);
/* Runs what is missing. EXIT_HELD when all is there, else EXIT_INTERRUPTED, EXIT_UNKNOWN (time
 * budget), EXIT_INTERNAL; the user was told. `source`: as for campaigns; NULL: every seed of every
 * cell. */
int experiment_run(struct experiment *experiment, const struct campaign_source *source);

/* What stands behind a number of the axis in a text: "s", "/s", "". */
const char *experiment_unit(const struct experiment_axis *axis);
/* What theory is told of a cell; false where it says nothing. */
bool experiment_request(const struct experiment *experiment, uint32_t cell,
                        struct predict_request *request);
/* The shortest duration of the cell's trigger that theory expects to stick, s; infinite: none does;
 * NaN: it says nothing. *with_service: the same when one mean service is taken off the
 * time-out, which the fluid neglects. */
double experiment_tipping_duration(const struct experiment *experiment, uint32_t cell,
                                   double *with_service);

/* Finds the cells whose result is in doubt. No figure may depend on them. `ramps` is as for
 * points_judge. */
bool experiment_judge(struct experiment *experiment, const struct point_ramp *ramps,
                      struct err *err);
/* How the runs of each cell came out, of all seeds in the file. `tallies` has one for each cell.
 * All runs of a cell in doubt are undecided. */
bool experiment_tally(struct experiment *experiment, struct tally *tallies, struct err *err);
/* Adds a point of a series for the report; texts must live as long as the experiment (its arena).
 */
void experiment_point(struct experiment *experiment, const char *series, double x, double y,
                      struct interval interval, const char *note);
/* Stores axes and points, writes FOLDER/report, and prints where all is, and a command that does
 * one of the runs again. It first prints the causes of doubts, which give EXIT_UNKNOWN. */
int experiment_report(struct experiment *experiment);

#endif
