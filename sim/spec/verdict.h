/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Constants that decide verdicts, each with its reason. */
#ifndef SQUALL_SPEC_VERDICT_H
#define SQUALL_SPEC_VERDICT_H

#include "sim/base/units.h"

/* ------------------------------------------------------------------------------------ recovery */

/* A system gets at least this long to recover from a fault, which covers a usual election. */
#define VERDICT_GRACE_NS (3 * NS_PER_S)

/* ------------------------------------------------------------------------ time for observation */

/* The least time for recovery with `outages.within: auto`. Docker backs off for up to 60 s. */
#define VERDICT_WITHIN_NS (75 * NS_PER_S)
/* The time for recovery after the last node has started. Usual clients retry within 30 s. */
#define VERDICT_RECONNECT_NS (40 * NS_PER_S)
/* Docker regards a start as successful after this time. */
#define VERDICT_STABLE_NS (10 * NS_PER_S)
/* The restarts of a node that move a deadline. The first may still meet an effect of a fault. */
#define VERDICT_STARTS_MAX 2
/* The most that squall adds to a run. It covers a chain of three of the kubelet's longest backoffs,
 * with their starts. */
#define VERDICT_PATIENCE_NS (1200 * NS_PER_S)
/* For how long final reads await a set's missing elements by default. Job queues usually redeliver
 * after 30 s, and the job must then still run. */
#define VERDICT_ELEMENTS_NS (60 * NS_PER_S)

/* ----------------------------------------------------------------------- limits and thresholds */

#endif
