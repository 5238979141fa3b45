/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The names of operation failures in scenarios and results. */
#ifndef SQUALL_SPEC_STATUS_H
#define SQUALL_SPEC_STATUS_H

#include "sim/base/base.h"
#include "squall.h"

/* Name of the reason why an operation failed: its status, or "not-sent" if its client never sent it
 * (queue, circuit breaker, limit). In counts by status, "not-sent" takes the slot of SQ_OK. */
static inline const char *status_failure_name(uint32_t index)
{
    static const char *const names[] = {
#define STATUS_NAME(code, number, name, definite) name,
        SQ_STATUS_MAP(STATUS_NAME)
#undef STATUS_NAME
    };
    ASSERT(index < ARRAY_COUNT(names));
    return index == SQ_OK ? "not-sent" : names[index];
}

#endif
