/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Comparison of floating-point results with a relative tolerance. */
#ifndef SQUALL_TESTS_NEAR_H
#define SQUALL_TESTS_NEAR_H

#include <math.h>
#include <stdio.h>

/* Prints both values if they differ by more than `relative` times the expected one. */
static inline bool is_near(double value, double expected, double relative)
{
    const bool is_fine = fabs(value - expected) <= relative * fabs(expected);
    if (!is_fine) {
        printf("  %.15g instead of %.15g\n", value, expected);
    }
    return is_fine;
}

#endif
