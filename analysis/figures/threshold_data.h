/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Judging of thresholds (analysis/measure/threshold.h): the data of one cell, loaded from the
 * results file, and what a threshold says of them. */
#ifndef SQUALL_ANALYSIS_THRESHOLD_DATA_H
#define SQUALL_ANALYSIS_THRESHOLD_DATA_H

#include "analysis/fleet/estimate.h"
#include "analysis/measure/threshold.h"
#include "analysis/run/result.h"
#include "analysis/results/boot_rows.h"
#include "analysis/statistics/statistics.h"
#include "analysis/metastability/tally.h"

struct compare_question;
struct decompose_report;
struct outcome_cell;

/* What thresholds are judged on: the runs of one cell. */
/* SQL for the `gaps_ns` of the run r. */
#define THRESHOLD_GAPS_OF_RUN \
    "(SELECT total(value) FROM metric m WHERE m.run_id=r.run_id AND m.name='" RESULT_GAPS "')"

struct threshold_run {
    uint64_t seed;
    uint64_t boot; /* its boot seed, or BOOT_UNSHARED */
    bool is_failed;
    enum tally_class four_arms; /* how it came out of them; UNDECIDED where none were run */
    uint64_t offered;
    uint64_t attempts;
    uint64_t ok;
    uint64_t failed;  /* not answered, for the reason that is asked about */
    uint64_t dropped; /* had no room at their clients; not offered */
    uint64_t cut_off; /* under way when the run ended; not offered */
    int64_t up_ns;
    int64_t measured_ns;
    int64_t gaps_ns;
    int64_t recovery_ns; /* as in run_result: -1 never, -2 no fault, -3 not known */
};
/* Requests of one run that had waited about equally long for a response, and got none. */
struct threshold_wait {
    uint64_t seed;
    uint64_t ns;
    uint64_t count;
    bool is_timeout; /* false: the run ended */
};
struct threshold_data {
    struct vec runs;   /* struct threshold_run */
    struct vec values; /* double: of the metric that is asked about, one for each run that has it */
    bool is_of_hop;    /* the value of run i is then values[i] / wholes[i] */
    struct vec wholes; /* double */
    struct vec boots;  /* uint64_t, of each value; empty: no boots are shared */
    struct vec seeds;  /* uint64_t, of each stored value */
    const char *why_absent; /* why the hop has no value; NULL: it may have one */
    double abandoned;       /* the share of the hop's requests, in the worst run */
    struct vec waits;       /* struct threshold_wait, in the order of the seeds */
    struct histogram_sum latency;
    struct histogram_sum visibility;
    struct boot_sample readers; /* the runs behind `visibility`, if they share boots */
    bool has_estimate;
    struct estimate_sums estimate;           /* of the service that is asked about */
    const struct decompose_report *episodes; /* behind that estimate; NULL: it has none */
    const struct spec_fleet *fleet;
    double miss_chance;                      /* of its objective, if the threshold is about that */
    double unit;                             /* what it is divided by: 1, or what theory says */
    struct mean difference; /* of the share of time in which it is down, in the cell less that in
                               another; fewer than two seeds: not known */
};
void threshold_data_init(struct threshold_data *data);
void threshold_data_release(struct threshold_data *data);
void threshold_data_clear(struct threshold_data *data);
/* VERDICT_ERROR runs count for `violations` only. */
void threshold_data_add(struct threshold_data *data, const struct run_result *result);
/* The same from the rows of a cell; minimum and maximum latency are then known within their bins
 * only. */
bool threshold_data_load(struct threshold_data *data, struct results *results, int64_t cell_id,
                         struct err *err);
/* Latency and visibility alone, which are sums of the cell: no run is read. */
bool threshold_data_load_times(struct threshold_data *data, struct results *results,
                               int64_t cell_id, struct err *err);

/* The same of what clients in a region saw (regions.c). */
bool threshold_data_load_region(struct threshold_data *data, struct results *results,
                                int64_t cell_id, const char *region, struct err *err);

/* threshold_waits.c: adds the `waits` of a region's clients, or with NULL those of all. */
void threshold_data_add_waits(struct threshold_data *data, const struct run_result *result,
                              const char *region);
bool threshold_data_load_waits(struct threshold_data *data, struct results *results,
                               int64_t cell_id, const char *region, struct err *err);
/* Could a crossed threshold hold if the clients waited as long as the latency thresholds allow? */
bool threshold_needs_patience(const struct threshold *threshold, const struct threshold_data *data);
/* True for a latency that would be higher if the clients had waited longer. */
bool threshold_is_cut_by_timeouts(const struct threshold *threshold,
                                  const struct threshold_data *data, double observed);
#define THRESHOLD_OBSERVED_SIZE 80
/* "403ms", or "at least 403ms" for such a latency. */
void threshold_write_observed(const struct threshold *threshold, const struct threshold_data *data,
                              double observed, char out[THRESHOLD_OBSERVED_SIZE]);

/* Adds the bins of a stored `region.latency`. */
void threshold_data_add_bins(struct histogram_sum *latency, const char *text);

/* The same of the hop that a threshold names (threshold_hop.c). */
bool threshold_data_load_hop(struct threshold_data *data, struct results *results, int64_t cell_id,
                             const struct spec_threshold *asked, struct err *err);

/* The same of one run that is not stored. */
void threshold_data_set_hop(struct threshold_data *data, const struct run_result *result,
                            const struct spec_threshold *asked);

/* Replaces `values` by that metric of the runs of a cell. */
bool threshold_data_load_values(struct threshold_data *data, struct results *results,
                                int64_t cell_id, const char *name, struct err *err);

/* Sets `failed` of the runs of a cell to the operations that ended with this error; NULL: any. */
bool threshold_data_load_failed(struct threshold_data *data, struct results *results,
                                int64_t cell_id, const char *status, struct err *err);

/* Replaces the estimate by that of the cell which the tags name. *is_asked false: the tags are not
 * about this cell (another number of machines, another method). */
bool threshold_data_load_estimate(struct threshold_data *data, struct results *results,
                                  int64_t cell_id, const struct spec_estimate_tags *tags,
                                  bool *is_asked, struct err *err);

/* Replaces the difference by that of two cells; `question`'s confidence is the threshold's affair.
 */
bool threshold_data_load_difference(struct threshold_data *data, struct results *results,
                                    const struct compare_question *question,
                                    const struct threshold *threshold, struct err *err);

enum threshold_verdict {
    THRESHOLD_HELD,
    THRESHOLD_CROSSED,
    /* nothing was observed; or the estimate holds, but its interval does not: more seeds are needed
     */
    THRESHOLD_UNDECIDED,
};
struct threshold_outcome {
    enum threshold_verdict verdict;
    double observed; /* NaN: nothing was observed; infinity: never recovered */
    /* NaN where there is none. Its ends are those of the one-sided judgement. */
    struct interval interval;
    uint64_t trials_needed; /* shares with no hit: boots that would settle it; 0: not known */
    const char *reason;     /* why it is undecided, where that has to be said; else NULL */
    bool is_timed_out;      /* it is undecided, because clients gave up too early */
};
struct threshold_outcome threshold_judge(const struct threshold *threshold,
                                         const struct threshold_data *data);
/* inconclusive_runs.c: the same without the cell's inconclusive runs. */
struct threshold_outcome threshold_judge_conclusive(const struct threshold *threshold,
                                                    const struct threshold_data *data,
                                                    const struct outcome_cell *cell);
/* Does a value satisfy the threshold, whatever its confidence level? */
bool threshold_holds(const struct threshold *threshold, double value);

#endif
