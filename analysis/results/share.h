/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A share is one run's contribution to the sums of its cell (hist, probe, check_count, call_count).
 * It is packed into a few hundred bytes, so that any selection of seeds can be summed later.
 *
 * Numbers are base-128 varints: least significant group first, with the high bit set in all bytes
 * but the last. The layout is:
 *
 *   2                     version; 1: the same without the calls
 *   count of checks       then for each: name, flags (1 violated, 2 known, 4 unknown),
 *                         comparisons
 *   count of probes hit   then the name of each
 *   two histograms        latency, visibility: count of non-empty bins, then for each its
 *                         distance from the previous one, and its count
 *   count of calls        then for each: name (of caller, callee, and whether it is a load),
 *                         microseconds measured, sent, ok
 * A name is the low half of its text's hash, as four little-endian bytes. The cell's own rows have
 * the text. */
#ifndef SQUALL_ANALYSIS_RESULTS_SHARE_H
#define SQUALL_ANALYSIS_RESULTS_SHARE_H

#include "analysis/run/result.h"

/* The names of a cell's checks and probes. */
struct share_names {
    struct vec checks; /* char[RESULT_NAME_SIZE] */
    struct vec probes; /* likewise */
    struct vec calls;  /* struct result_call: the calls to decode; empty: none */
};

/* Appends to `out`, a vec of uint8_t. */
void share_encode(const struct run_result *result, struct vec *out);
/* Fills checks, probes (all of the cell's, hit or not), latency, visibility and calls of a cleared
 * result.
 * False: share_encode did not write this. */
bool share_decode(const void *data, size_t size, const struct share_names *names,
                  struct run_result *result);

/* Fills only latency and visibility, and thus needs no names. */
bool share_decode_times(const void *data, size_t size, struct run_result *result);

#endif
