/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The period and the range of the option `cpuQuota`. The period and the minimum are Linux's. */
#ifndef SQUALL_SPEC_CPU_QUOTA_H
#define SQUALL_SPEC_CPU_QUOTA_H

#include <stdint.h>

#define CPU_QUOTA_PERIOD_NS INT64_C(100000000)
#define CPU_QUOTA_NS_MIN    INT64_C(1000000)
#define CPU_QUOTA_NS_MAX    (64 * CPU_QUOTA_PERIOD_NS) /* the most that `cpus` allows */

#endif
