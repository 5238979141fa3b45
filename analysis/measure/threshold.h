/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Thresholds in k6's grammar, `<aggregation> <operator> <value>`, with an extension: `@ 95%` judges
 * the end of the confidence interval that is worse for the claim, so that too few runs cannot look
 * like good ones.
 *
 *     metric         aggregations               values       with @
 *     latency        avg min max med p(N)       durations    no: operations of a run are dependent
 *     visibility     avg min max med p(N)       durations    med, p(N): order statistics
 *     recovery       avg min max med p(N)       durations    avg, med, p(N)
 *                    rate (of runs that do)     %            yes, exact
 *     availability   rate (of time)             %            yes
 *     success        rate (of operations)       %            yes
 *     failures       rate (of operations)       %            yes
 *                    count (in a run)           numbers      yes
 *     dropped        rate (of all asked for)    %            yes
 *                    count (in a run)           numbers      yes
 *     metastable     rate (of runs)             %            yes, exact: P(stuck), tally.h
 *     violations     rate (of runs that fail)   %            yes, exact
 *     goodput        rate, value (per second)   rates        yes
 *     amplification  value                      numbers      yes
 *     gauge          avg min max med p(N) last  numbers      avg, med, p(N), last
 *     counter        count rate (per second)    numbers      yes
 *     unavailability value                      1.5e-6       yes
 *     downtime       value (in a year)          315.6fs      yes
 *     loss           value (of a placement)     %            yes, exact
 *     user-uptime    rate min                   %            rate
 *     mcr            rate min                   %            rate
 *     harvest        rate min                   %            rate
 *     yield          rate min                   %            rate
 *     gray           rate min max               %            rate
 *     worst-shard    rate min                   %            rate
 *     shards-out     rate min max               %            rate
 *     outage         avg min max                durations    avg
 *     requests       rate (per second), count   rates        yes
 *     connections    rate (per second), count   rates        yes
 *     abandoned      rate, count                %            yes
 *     in-flight      max                        numbers      no
 *
 * The last four are about a hop between real programs, `{from:api,to:db}`. Latency, failures and
 * amplification accept the same tags. Latency, success, failures and goodput also accept
 * `{request:login}`, for the HTTP requests with that name or tag (requests.c).
 *
 * Failures are operations that were not answered well; with a tag those whose last error has that
 * name (`failures{status:timeout}`). No share counts operations that the end of a run cut off
 * (cut_off.h), and where these are more than the others nothing is decided.
 *
 * Visibility is by how much reads came too early to see the last acknowledged write
 * (visibility.h), of all reads of all runs, which its interval takes as independent.
 *
 * Each run gives one number of a gauge or counter of a model (gauges.h), or of what its
 * clients saw: uptime of users and MCR of windows (user_view.h), harvest (mean share of
 * the data in an answer, which models show as the gauge `harvest` in permille) and yield
 * (operations that are OK, of those offered; Fox and Brewer, HotOS 1999), the yield of the shard
 * that served worst and the share of shards that were out at once (shards.c), and the share of time
 * in which a detector says up and the clients' windows are down (gray.h). Min and max are the
 * extreme ones of all runs, the others their mean. Unavailability and downtime are estimates of
 * a fleet (estimate.h), and loss is the chance that data is lost with many nodes at once,
 * from all seeds of a cell together; == and != compare as many digits as are written. An estimate
 * without a hit has only an upper bound, and is judged by it.
 *
 * Of availability, unavailability and downtime also the difference between two cells can be judged,
 * one less the other, which may be negative (`value < -30min @ 95%`): that of seeds which both
 * have, with Student's t (compare.h). Cells that did not differ in any seed have no
 * spread, and are judged by a bound on the share of seeds in which they may.
 *
 * Operators: < <= > >= == !=. A run that never recovered counts as an infinite recovery; one
 * without a fault not at all, nor one of which it is not known. */
#ifndef SQUALL_ANALYSIS_THRESHOLD_H
#define SQUALL_ANALYSIS_THRESHOLD_H

#include "sim/base/err.h"
#include "sim/spec/run.h"
#include "sim/spec/threshold.h"

#include <stdbool.h>
#include <stdint.h>

enum value_kind {
    VALUE_DURATION,
    VALUE_SHARE,
    VALUE_RATE,
    VALUE_NUMBER,
    VALUE_SMALL,    /* 1.5e-20 */
    VALUE_DOWNTIME, /* 315.6fs */
};

/* Where the values of a metric come from (threshold_data.c). */
enum metric_source {
    SOURCE_RUN_METRIC, /* one number per run, which a measure stores with result_add_metric */
    SOURCE_TOTALS,     /* a ratio of the runs' totals of operations or time */
    SOURCE_LATENCY,
    SOURCE_VISIBILITY,
    SOURCE_RECOVERY,
    SOURCE_STUCK_RUNS,
    SOURCE_FAILED_RUNS,
    SOURCE_ESTIMATE,
    SOURCE_HOP, /* the table `hop`, which other metrics also use if they have the tags of a hop */
};

/* A row of sim/spec/threshold.def. */
struct metric_rule {
    const char *name;
    const char *tags; /* as they are written, for messages */
    enum value_kind kind;
    uint32_t aggregations; /* bits */
    uint32_t intervals;    /* of them, those that may be judged with @ */
    enum metric_source source;
    /* SOURCE_RUN_METRIC: the name given to result_add_metric; NULL: it depends on the tags */
    const char *stored_as;
    bool is_of_operations;  /* undecided if most operations were in flight when their runs ended */
    const char *why_absent; /* why there is no value; NULL: reported when the scenario was read */
    const char *description;
};
const struct metric_rule *threshold_rule(const struct threshold *threshold);

/* False, ERR_INPUT, with a text that shows what is allowed there. */
bool threshold_parse(const char *metric, const char *expression, struct threshold *threshold,
                     struct err *err);
/* The threshold of a scenario, which may be one on a difference: sets `asked->limit` from its
 * metric and its expression (struct catalog.read_threshold). */
bool threshold_read(struct spec_threshold *asked, struct err *err);

/* The index-th metric, for lists; false past the last. */
struct threshold_metric_row {
    const char *name;
    const char *tags; /* "{window:1m}" */
    char aggregations[64];
    const char *description;
};
bool threshold_metric_at(uint32_t index, struct threshold_metric_row *row);

/* Is its value a share, of time, operations or runs? */
bool threshold_is_share(const struct threshold *threshold);
/* The name of the run's metric that a threshold on a gauge or counter is judged by; `text`: the
 * metric as written. Cut to fit. */
void threshold_metric_name(const struct threshold *threshold, const char *text, char *out,
                           size_t size);
/* The name of the run's metric that holds the MCR of windows of this length: "mcr_1m". */
void threshold_mcr_name(int64_t window_ns, char *out, size_t size);
/* The name of the run's metric that a threshold of the scenario is judged by; false for one that is
 * judged by the runs themselves. */
bool threshold_metric_of(const struct spec_threshold *asked, char *out, size_t size);
/* An observed value as people read it ("41ms", "99.93%", "1.21", "never"). */
const char *threshold_format(const struct threshold *threshold, double value, char *out,
                             size_t size);

#endif
