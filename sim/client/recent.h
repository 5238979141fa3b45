/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Latencies of a caller's recent attempts, for hedge delays that are set as a percentile. */
#ifndef SQUALL_SIM_RECENT_H
#define SQUALL_SIM_RECENT_H

#include <stdint.h>

/* A zeroed struct is empty. */
struct recent {
    uint32_t count;
    uint32_t room;   /* capacity of both arrays; grows up to SPEC_RECENT_MAX */
    uint32_t oldest; /* index in in_order of the next sample, once the arrays are full */
    int64_t *in_order;
    int64_t *sorted;
};

void recent_release(struct recent *recent);
void recent_add(struct recent *recent, int64_t duration_ns);
/* Returns the smallest duration that the fraction `share` (in millionths) of the samples does not
 * exceed. -1: there are too few samples for one to lie above it. */
int64_t recent_percentile(const struct recent *recent, uint32_t share);

#endif
