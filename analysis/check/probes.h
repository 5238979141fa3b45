/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The probes (coverage markers) of one run: those that the scenario requires with `sometimes`, and
 * all that squall and the models hit. */
#ifndef SQUALL_ANALYSIS_PROBES_H
#define SQUALL_ANALYSIS_PROBES_H

#include "analysis/run/result.h"
#include "sim/base/vec.h"

struct probes {
    struct vec rows;       /* struct result_probe, in order of first use */
    struct vec first_hits; /* sq_time by row; INT64_MAX: none */
};

void probes_init(struct probes *probes);
void probes_release(struct probes *probes);
/* A new run: forgets the one before. */
void probes_begin(struct probes *probes);
/* Registers a required probe, so that it has a row even if it is never hit. */
void probes_ask(struct probes *probes, const char *name);
/* Gives the probe a row even if it is never hit. */
void probes_declare(struct probes *probes, const char *name);
/* Names are cut to RESULT_NAME_SIZE; hits of more than RESULT_PROBES_MAX probes are not counted. */
void probes_hit(struct probes *probes, const char *name, sq_time time);
/* Has this run hit the probe at or before this time? */
bool probes_was_hit(const struct probes *probes, const char *name, sq_time time);
/* Appends all rows to the result, in order of name, and the starts of each test command as a
 * metric. This ends the run. */
void probes_finish(struct probes *probes, struct run_result *result);

#endif
