/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chooses the number of decimals of a percentage. */
#include "reports/text/percent.h"

#include <math.h>
#include <stdio.h>

#define DECIMALS_USUAL 4 /* more appear only to tell a value from 0% or 100% */
#define DECIMALS_MAX   12

static double distance_of(double share)
{
    return 100 * fmin(share, 1 - share);
}

static struct percent format(double share, double wanted)
{
    const double distance = distance_of(share);
    struct percent percent;
    double decimals = 0;
    if (distance > 0) {
        decimals = fmax(fmin(wanted, DECIMALS_USUAL), ceil(-log10(distance) - 1e-9));
    }
    (void)snprintf(percent.text, sizeof(percent.text), "%.*f%%",
                   (int)fmin(fmax(decimals, 0), DECIMALS_MAX), 100 * share);
    return percent;
}

struct percent percent_of_count(int64_t part, int64_t whole)
{
    return whole > 0 ? format((double)part / (double)whole, ceil(log10((double)whole)) - 2)
                     : format(0, 0);
}

struct percent percent_of_share(double share)
{
    const double distance = distance_of(share);
    return format(share, distance > 0 ? 2 - floor(log10(distance) + 1e-9) : 0);
}
