/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The real CPU time that a group's programs used in a run without being charged for it. Only
 * COMPUTATION_CPU and the figures on probes include the warm-up. The figures from COMPUTATION_WORK
 * to COMPUTATION_PEAK, and those on stalls, leave out what a cost allows for, and include the CPU
 * faults. The figures on locks and on measured time are about charged time. */
#ifndef SQUALL_SPEC_COMPUTATION_H
#define SQUALL_SPEC_COMPUTATION_H

#include <stdint.h>
#include <string.h>

#define COMPUTATION_FULL 1000000 /* a utilization of 100% */

/* A longer delay is a stall. The figures on stalls are stored with this level, and others with 0.
 */
#define COMPUTATION_STALL_LEVEL 8
#define COMPUTATION_STALL_NS    (INT64_C(65536) << COMPUTATION_STALL_LEVEL)

/* A run's result carries each figure as a metric "computation FIGURE LEVEL GROUP". The results
 * file has them in a table of their own, because they depend on the host. */
#define COMPUTATION_METRIC "computation "

#define COMPUTATION_REQUESTS_NAME "requests"
#define COMPUTATION_REQUEST_NAME  "request_ns"
#define COMPUTATION_RESTART_NAME  "restart_ns"

enum computation_figure {
    COMPUTATION_CPU,       /* the measured time */
    COMPUTATION_WORK,      /* the part of it outside of restarts */
    COMPUTATION_JOB_MAX,   /* the longest single computation */
    COMPUTATION_DELAY_MAX, /* the longest queue */
    COMPUTATION_START_MAX, /* the longest computation of a restarted node before it listens */
    COMPUTATION_DOWN,      /* the sum of those, divided by the group's nodes */
    COMPUTATION_PEAK,      /* the utilization of the busiest node in its busiest second */
    /* The wait for the quota at a successful probe or health check. COMPUTATION_FULL is the wait at
     * which it would have failed too often. */
    COMPUTATION_FIRST_PROBE, /* the first success after a start */
    COMPUTATION_PROBE,
    /* The delay of the charged work if one lock serialized the threads of each process: */
    COMPUTATION_LOCK_MAX,
    COMPUTATION_LOCK_MEAN, /* weighted by work, on the worst node */
    /* With measured time, the members of struct shm_misorder: */
    COMPUTATION_INTERRUPT_MAX,
    COMPUTATION_DEADLINES,
    COMPUTATION_EARLY_MAX,
    COMPUTATION_EARLY,
    COMPUTATION_EARLY_SENDS,
    COMPUTATION_SKIPPED,
    COMPUTATION_OVERLAPS,
    /* All real time, whether it was charged or not (sim/campaign/derived_costs.c): */
    COMPUTATION_REQUESTS,
    COMPUTATION_REQUEST, /* the typical time for one of those */
    COMPUTATION_RESTART, /* the longest time of a restarted node before it listens */
    /* Stalls: */
    COMPUTATION_LATE, /* how long the queue of the worst node was one */
    COMPUTATION_JOBS, /* the computations that were one */
    COMPUTATION_FIGURES
};

/* Runs with measured CPU time have the following figures instead. This one is what a group's nodes
 * were charged after the warm-up, including the costs of the kernel. */
#define COMPUTATION_CHARGED "charged_ns"
/* These are the members of struct cpu_reference, and have no group. The level is 0 before the run,
 * and 1 after it. */
#define COMPUTATION_REFERENCE "reference_ns"
#define COMPUTATION_SPREAD    "spread_thousandths"
#define COMPUTATION_MACHINE   "machine"

/* A host whose benchmark varies by more is noisy. */
#define COMPUTATION_NOISE_THOUSANDTHS 250

struct computation {
    int64_t values[COMPUTATION_FIGURES];
};

static inline const char *computation_figure_name(enum computation_figure figure)
{
    static const char *const names[COMPUTATION_FIGURES] = {"cpu_ns",
                                                           "work_ns",
                                                           "job_ns_max",
                                                           "delay_ns_max",
                                                           "start_ns_max",
                                                           "down_ns",
                                                           "peak_millionths",
                                                           "first_probe_millionths",
                                                           "probe_millionths",
                                                           "lock_ns_max",
                                                           "lock_ns_mean",
                                                           "interrupt_ns_max",
                                                           "deadlines",
                                                           "early_ns_max",
                                                           "early_ns",
                                                           "early_sends",
                                                           "skipped_ns",
                                                           "overlaps",
                                                           COMPUTATION_REQUESTS_NAME,
                                                           COMPUTATION_REQUEST_NAME,
                                                           COMPUTATION_RESTART_NAME,
                                                           "late_ns",
                                                           "jobs"};
    return names[figure];
}

static inline bool computation_is_metric(const char *name)
{
    return strncmp(name, COMPUTATION_METRIC, strlen(COMPUTATION_METRIC)) == 0;
}

static inline uint32_t computation_level_of(enum computation_figure figure)
{
    return figure >= COMPUTATION_LATE ? COMPUTATION_STALL_LEVEL : 0;
}

#endif
