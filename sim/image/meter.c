/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Each report is a line of its own, so it also suits a CI log. */
#include "sim/image/meter.h"

#include "sim/base/time.h"
#include "sim/base/units.h"

#include <inttypes.h>
#include <stdio.h>
#include <time.h>

#define FIRST_NS    (2 * NS_PER_S)
#define INTERVAL_NS (5 * NS_PER_S)
#define MEGABYTE    1000000

void import_meter_add(struct import_meter *meter, uint64_t bytes)
{
    struct timespec now;
    char total[48] = "";
    clock_gettime(CLOCK_MONOTONIC, &now);
    const int64_t now_ns = (now.tv_sec * NS_PER_S) + now.tv_nsec;
    meter->done_bytes += bytes;
    meter->due_ns = meter->due_ns == 0 ? now_ns + FIRST_NS : meter->due_ns;
    if (now_ns < meter->due_ns) {
        return;
    }
    meter->due_ns = now_ns + INTERVAL_NS;
    if (meter->total_bytes > 0) {
        (void)snprintf(total, sizeof(total), " of %" PRIu64, meter->total_bytes / MEGABYTE);
    }
    (void)fprintf(stderr, "squall: %s '%s': %" PRIu64 "%s MB\n", meter->action, meter->name,
                  meter->done_bytes / MEGABYTE, total);
}
