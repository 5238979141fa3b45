/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds out whether the errors of a system without faults are those of its start, or a steady
 * state. It makes ever longer runs with one fixed seed, so the answer depends only on the spec. */
#ifndef SQUALL_WORKER_EPISODE_WARMUP_H
#define SQUALL_WORKER_EPISODE_WARMUP_H

#include "analysis/fleet/episode_judge.h"

enum warmup_state {
    WARMUP_CLEAN,  /* no request failed after `time.warmup`, or the run ended with a violation */
    WARMUP_SLOW,   /* the errors ended later */
    WARMUP_STEADY, /* the error rate became constant */
    WARMUP_OPEN,   /* it was still changing in the longest run */
};

struct warmup {
    enum warmup_state state;
    int64_t delay_ns;          /* to add to `time.warmup` */
    int64_t observed_ns;       /* the length of the last run */
    struct client_span steady; /* of WARMUP_STEADY: the second half of that run */
    bool is_thorough;          /* a brief search has found no error */
};

/* The latest answers, for a brief and for a thorough search. */
struct warmup_memory {
    const struct run_spec *specs[2];
    struct warmup answers[2];
};

struct episode_runner;

/* A thorough search also finds rare errors. Either may replace the runner's latest run. */
struct warmup warmup_find(struct episode_runner *runner, const struct run_spec *spec,
                          bool is_thorough);
/* Spares the runner a search that another process has made. */
void warmup_recall(struct episode_runner *runner, const struct run_spec *spec, struct warmup known);
/* The least delay that doubles the warm-up often enough to include that time. */
int64_t warmup_delay_ns(const struct run_spec *spec, int64_t time_ns);

#endif
