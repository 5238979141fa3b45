/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Great-circle distance by the spherical law of cosines, with 48 fraction bits. The angle is found
 * by bisection, since the cosine decreases from 0 to pi. A distance of 1 km is still accurate to 1
 * mm. */
#include "sim/base/globe.h"

#include "sim/base/base.h"
#include "sim/base/fixed.h"
#include "sim/base/units.h"

#define ONE_Q48       (INT64_C(1) << 48)
#define PI_Q48        INT64_C(0x3243f6a8885a3)
#define HALF_TURN     INT64_C(180000000) /* millionths of a degree */
#define RADIUS_M      6371009            /* mean radius of the earth (IUGG) */
#define LIGHT_M_PER_S 299792458
#define COSINE_TERMS  16

static int64_t multiply_q48(int64_t left, int64_t right)
{
    return (int64_t)((swide)left * right / ONE_Q48);
}

static int64_t radians_q48(int64_t millionths)
{
    return (int64_t)((swide)millionths * PI_Q48 / HALF_TURN);
}

/* Returns the cosine of an angle within a half turn. It sums the Taylor series, whose next term is
 * below 2^-60 in that range. */
static int64_t cosine_q48(int64_t angle_q48)
{
    const int64_t square = multiply_q48(angle_q48, angle_q48);
    int64_t term = ONE_Q48;
    int64_t sum = ONE_Q48;
    for (int64_t i = 1; i <= COSINE_TERMS; i++) {
        term = -multiply_q48(term, square) / ((2 * i - 1) * (2 * i));
        sum += term;
    }
    return sum;
}

int64_t globe_distance_m(const struct globe_point *from, const struct globe_point *to)
{
    const int64_t quarter = HALF_TURN / 2;
    int64_t turn = from->longitude - to->longitude;
    ASSERT(from->latitude >= -quarter);
    ASSERT(from->latitude <= quarter);
    ASSERT(to->latitude >= -quarter);
    ASSERT(to->latitude <= quarter);
    turn = turn < 0 ? -turn : turn;
    turn = turn > HALF_TURN ? 2 * HALF_TURN - turn : turn;
    ASSERT(turn >= 0);
    const int64_t sines = multiply_q48(cosine_q48(radians_q48(quarter - from->latitude)),
                                       cosine_q48(radians_q48(quarter - to->latitude)));
    const int64_t cosines = multiply_q48(cosine_q48(radians_q48(from->latitude)),
                                         cosine_q48(radians_q48(to->latitude)));
    const int64_t wanted = sines + multiply_q48(cosines, cosine_q48(radians_q48(turn)));
    int64_t low = 0;
    int64_t high = PI_Q48;
    while (high - low > 1) {
        const int64_t middle = low + (high - low) / 2;
        if (cosine_q48(middle) >= wanted) {
            low = middle;
        } else {
            high = middle;
        }
    }
    return (int64_t)(((swide)low * RADIUS_M + ONE_Q48 / 2) / ONE_Q48);
}

int64_t globe_fibre_ns(int64_t distance_m)
{
    ASSERT(distance_m >= 0);
    const swide ns = (swide)distance_m * NS_PER_S * 3 / (2 * (swide)LIGHT_M_PER_S);
    return (int64_t)((ns + NS_PER_US / 2) / NS_PER_US) * NS_PER_US;
}
