/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Tells from a stored message that a recovery check failed although total goodput recovered. */
#ifndef SQUALL_ANALYSIS_PARTIAL_RECOVERY_H
#define SQUALL_ANALYSIS_PARTIAL_RECOVERY_H

#include <stdbool.h>
#include <string.h>

#define PARTIAL_RECOVERY_PREFIX "total goodput recovered after the last fault, but "
#define PARTIAL_RECOVERY_PHRASE "some requests or calls did not recover in time"

static inline bool partial_recovery_is_in(const char *message)
{
    return message != NULL && strstr(message, PARTIAL_RECOVERY_PREFIX) != NULL;
}

#endif
