/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Withholds an availability estimate whose episodes did not reach what it is about: a group with
 * failure rates, or a steady state. */
#ifndef SQUALL_ANALYSIS_ESTIMATE_REACH_H
#define SQUALL_ANALYSIS_ESTIMATE_REACH_H

#include "analysis/outcome/judging.h"

void judge_estimate_reach(struct judging *judging, uint32_t cell);
/* The longer warm-up after which the episodes served all requests; 0: they needed none. */
int64_t estimate_warmup_ns(struct judging *judging, uint32_t cell);
/* The path of a probe or health check, if the loads call nothing else; otherwise NULL. */
const char *estimate_probe_path(const struct run_spec *spec);

#endif
