/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the measured durations in a CSV table, for the key 'samples' and for `squall import`.
 *
 * The results of JMeter and k6 are recognized by their headers. In other tables the durations are
 * in the only column with a unit, or else in the only such column whose name means latency. */
#ifndef SQUALL_INPUT_LATENCIES_H
#define SQUALL_INPUT_LATENCIES_H

#include "sim/input/diag.h"
#include "sim/input/table/sheet.h"

/* Words in the names of latency columns. */
#define LATENCIES_WORDS "latency|latencies|rtt|ping|elapsed|response|roundtrip|trip"

/* A column of the logs of HdrHistogram. */
#define LATENCIES_HISTOGRAM "Interval_Compressed_Histogram"

struct latencies {
    struct sheet table;
    const char *tool; /* "JMeter", "k6" or NULL */
    uint32_t column;
    struct vec times; /* int64_t, ascending */
};

/* `doubt` reports a table that has a second plausible reading. False: `diag` has the reason. The
 * caller releases `latencies` in both cases. */
bool latencies_init(struct latencies *latencies, const char *path, const char *text,
                    diag_report *doubt, struct diag *diag);
void latencies_release(struct latencies *latencies);
/* Does the table look like latencies? Durations in minutes or more do not. */
bool latencies_fit(const struct sheet *table);

#endif
