/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The real-time order of a register's versions: a version is older than another if its write ended
 * before the other write began. */
#ifndef SQUALL_ANALYSIS_VERSION_ORDER_H
#define SQUALL_ANALYSIS_VERSION_ORDER_H

#include "analysis/history/versions.h"

#include <stdint.h>

/* For each register version, the version whose write ended first among those that began after its
 * own ended. NONE: there is none, or the key is not a register. Returns NULL if there are no
 * registers. The array lives in the arena of the versions. */
uint32_t *version_order_find(const struct versions *versions);

#endif
