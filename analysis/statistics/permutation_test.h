/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A paired permutation (sign-flip) test: finds which of several quantities differ between two
 * treatments of the same items. Under the null hypothesis the treatments are exchangeable, so each
 * item's differences have a random sign. All quantities of an item flip together, because they may
 * be correlated. The observed sums are compared with those under other sign assignments (Fisher,
 * The Design of Experiments, 1935, 21). The test is exact for any distribution, however skewed.
 *
 * Multiple comparisons are corrected by the step-down method on the maximum score of each
 * assignment (Westfall and Young, Resampling-Based Multiple Testing, 1993, algorithm 2.8), which
 * costs little for correlated quantities. */
#ifndef SQUALL_ANALYSIS_PERMUTATION_TEST_H
#define SQUALL_ANALYSIS_PERMUTATION_TEST_H

#include <stdint.h>

#define PERMUTATION_TEST_ALL       11   /* up to this many items, all sign assignments are tried */
#define PERMUTATION_TEST_DRAWN     2000 /* number of sampled assignments for more items */
#define PERMUTATION_TEST_ITEMS_MAX 4096 /* with more items, neighbours share a sign */

/* Items without any difference do not affect the result. */
struct permutation_test {
    const int64_t *differences; /* [item * quantity_count + quantity], within +-2^31 */
    uint32_t item_count;        /* below 2^26 */
    uint32_t quantity_count;
    bool is_one_sided; /* test only for sums above 0 */
};
struct permutation_test_answer {
    double score;    /* sum over the root of the sum of squares */
    double alone;    /* p-value: probability of a score this far from 0 under the null hypothesis */
    double together; /* p-value adjusted for all quantities; this one decides */
};
/* Fills an answer for each quantity. Returns the critical score, which the maximum score exceeds
 * with a probability of at most `chance` among the assignments tried. Returns infinity if there are
 * too few items for any score to be that rare. */
double permutation_test_run(const struct permutation_test *flips, double chance,
                            struct permutation_test_answer *answers);

#endif
