/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The time of an operation in a check's message. The story and the trace have the exact one. */
#ifndef SQUALL_ANALYSIS_CHECK_BRIEF_TIME_H
#define SQUALL_ANALYSIS_CHECK_BRIEF_TIME_H

#include "sim/base/units.h"

/* "10.206s", or "0.000412s" in the first 100 ms. `out` has room for 32 bytes. */
static inline const char *brief_time(int64_t ns, char *out, size_t size)
{
    const int64_t step_ns = ns < 100 * NS_PER_MS ? NS_PER_US : NS_PER_MS;
    return units_format_instant(ns / step_ns * step_ns, out, size);
}

#endif
