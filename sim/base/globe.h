/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Distances on the earth. They use only integers, because they become latencies, which affect
 * runs. */
#ifndef SQUALL_BASE_GLOBE_H
#define SQUALL_BASE_GLOBE_H

#include <stdint.h>

/* Millionths of a degree; north and east are positive. */
struct globe_point {
    int64_t latitude;  /* within 90 degrees */
    int64_t longitude; /* within 180 degrees */
};

/* Great-circle distance on a sphere, within 0.6% of the real distance. */
int64_t globe_distance_m(const struct globe_point *from, const struct globe_point *to);
/* Propagation delay in optical fibre, at 2/3 of the speed of light in a vacuum. In ns, rounded to
 * microseconds. */
int64_t globe_fibre_ns(int64_t distance_m);

#endif
