/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Estimates the number of possible runs: the possible input values times their arrival orders. */
#ifndef SQUALL_ANALYSIS_EXPLORATION_H
#define SQUALL_ANALYSIS_EXPLORATION_H

#include "sim/base/text.h"

/* All fields are integers except `bits`: log2(400) represents one of 400 values. */
struct exploration {
    double numbers;   /* how many numbers are sent */
    double bits;      /* bits per number */
    double loose;     /* how many may be lost (one more bit each) and arrive in any order */
    double receivers; /* each receiver sees its own values and order */
};

/* The decimal logarithm of ((2^bits)^(numbers - loose) (2^(bits + 1))^loose loose!)^receivers. */
double exploration_log10(struct exploration exploration);
/* Appends the number with this logarithm: "720", "2.9 × 10^62". */
void exploration_add_number(struct text *text, double logarithm);
/* Appends "(2^33)^6 × 6! = 2.9 × 10^62". */
void exploration_add(struct text *text, struct exploration exploration);

#endif
