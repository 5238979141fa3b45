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

/* ----------------------------------------------------------------------- limits and thresholds */

/* Production machines may have faster or more CPUs than the host, so only this fraction of the
 * uncharged CPU time occupies a node's cores. A declared CPU limit is compared with all of it. */
#define VERDICT_CPU_DIVISOR 3

/* An overload can sustain itself, because retries and lost work multiply the load. Uncharged CPU
 * time must leave room for this factor. A recovery test provokes such feedback, so it needs more.
 */
#define VERDICT_CPU_HEADROOM               2
#define VERDICT_CPU_HEADROOM_RECOVERY_TEST 5

/* From this delay under a lock on, a process has needed more than one CPU for a lasting time. */
#define VERDICT_SATURATED_LOCK_NS (100 * NS_PER_MS)

#endif
