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

#endif
