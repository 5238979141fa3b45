/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The names under which a result stores utilization and the traffic of tiers. Runs write them, and
 * tables and charts read them. */
#ifndef SQUALL_ANALYSIS_USAGE_NAMES_H
#define SQUALL_ANALYSIS_USAGE_NAMES_H

/* Metrics: the prefix, then "GROUP RESOURCE". The values are fractions of 1. */
#define USAGE_MEAN    "utilization.mean "
#define USAGE_BUSIEST "utilization.busiest "
#define USAGE_PEAK    "utilization.peak "
/* The same for a busy resource of real programs: the fraction of the loads' failed requests during
 * which it was busy, and 1 or 0 for the window with their highest latency. */
#define USAGE_AT_FAILURES "utilization.at-failures "
#define USAGE_AT_SLOWEST  "utilization.at-slowest "
/* Metrics: the prefix, then "CALLER -> GROUP". */
#define USAGE_REQUESTS "tier.requests "
#define USAGE_ATTEMPTS "tier.attempts "
/* Metric: the prefix, then the name of a group of real programs. The value is in bytes. */
#define USAGE_MEMORY "memory.peak "
/* The same for the most zombies of one node at the end, if they accumulate. */
#define USAGE_ZOMBIES "zombies "
/* Metrics: the prefix, then the name of a load. The values are per second. */
#define USAGE_CAPACITY "load.capacity "
#define USAGE_RATE     "load.rate "

/* Gauges in thousandths. Their node is "GROUP RESOURCE" or "CALLER -> GROUP". */
#define USAGE_GAUGE_UTILIZATION "squall.utilization"
#define USAGE_GAUGE_ATTEMPTS    "squall.attempts-per-request"
/* A gauge in nanoseconds, for programs with CPU costs. Its node is the group. */
#define USAGE_GAUGE_CPU "squall.cpu-per-request"
/* Followed by the quantity that a loop keeps high, in thousandths. Its node describes the arm. */
#define USAGE_GAUGE_LOOP "squall.loop "

#define USAGE_SATURATED 0.9 /* the utilization from which a resource counts as saturated */
/* From this peak on, requests queue for it. A saturation within a time window also gives one. */
#define USAGE_BUSY 0.5

#endif
