/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The sign-flip test. Sums are integers, so they do not depend on item order, and a tie counts
 * against a difference. The observed signs are one of the assignments, so the p-value is never 0,
 * and the test keeps its level with any number of sampled assignments. */
#include "analysis/statistics/permutation_test.h"

#include "sim/base/base.h"
#include "sim/base/rng.h"
#include "sim/base/vec.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#define SAME (1 - 1e-12) /* scores of two quantities that differ by rounding only are a tie */

struct ranked {
    double score;
    uint32_t quantity;
    uint32_t alone;    /* choices with such a score */
    uint32_t together; /* choices with such a score of this quantity, or of one that comes later */
};

struct flipping {
    const struct permutation_test *flips;
    int64_t *items; /* those with a difference, or sums of neighbours */
    uint32_t item_count;
    int64_t *sums;         /* of each quantity, under one choice */
    double *norms;         /* of each quantity */
    struct ranked *ranked; /* the largest score first */
    double *largest;       /* score of each choice */
    uint32_t choice_count;
};

static bool has_difference(const int64_t *item, uint32_t count)
{
    uint32_t i = 0;
    while (i < count && item[i] == 0) {
        i++;
    }
    return i < count;
}

/* Keeps the items that tell something, at most PERMUTATION_TEST_ITEMS_MAX. */
static void join_items(struct flipping *flipping)
{
    const struct permutation_test *flips = flipping->flips;
    const uint32_t width = flips->quantity_count;
    uint32_t telling = 0;
    for (uint32_t i = 0; i < flips->item_count; i++) {
        telling += has_difference(flips->differences + (size_t)i * width, width) ? 1 : 0;
    }
    const uint32_t share = (telling + PERMUTATION_TEST_ITEMS_MAX - 1) / PERMUTATION_TEST_ITEMS_MAX;
    flipping->item_count = telling == 0 ? 0 : (telling + share - 1) / share;
    flipping->items = calloc((size_t)flipping->item_count * width + 1, sizeof(*flipping->items));
    ASSERT(flipping->items != NULL);
    uint32_t place = 0;
    for (uint32_t i = 0; i < flips->item_count; i++) {
        const int64_t *from = flips->differences + (size_t)i * width;
        if (has_difference(from, width)) {
            ASSERT(share > 0);
            int64_t *into = flipping->items + (size_t)(place++ / share) * width;
            for (uint32_t k = 0; k < width; k++) {
                into[k] += from[k];
            }
        }
    }
}

/* Sums under a choice of signs; number 0 is the one that is there. */
static void add_items(const struct flipping *flipping, uint32_t choice, struct rng *rng)
{
    const uint32_t width = flipping->flips->quantity_count;
    const bool is_drawn = flipping->item_count > PERMUTATION_TEST_ALL && choice > 0;
    uint64_t signs = choice;
    memset(flipping->sums, 0, width * sizeof(*flipping->sums));
    for (uint32_t i = 0; i < flipping->item_count; i++) {
        if (i % 64 == 0 && is_drawn) {
            signs = rng_u64(rng);
        }
        const int64_t sign = (signs >> i % 64 & 1) != 0 ? -1 : 1;
        const int64_t *item = flipping->items + (size_t)i * width;
        for (uint32_t k = 0; k < width; k++) {
            flipping->sums[k] += sign * item[k];
        }
    }
}

static double score_of(const struct flipping *flipping, uint32_t quantity)
{
    const double norm = flipping->norms[quantity];
    const double score = norm > 0 ? (double)flipping->sums[quantity] / norm : 0;
    return flipping->flips->is_one_sided ? score : fabs(score);
}

static int compare_scores(const void *left, const void *right)
{
    const double a = ((const struct ranked *)left)->score;
    const double b = ((const struct ranked *)right)->score;
    return (a < b) - (a > b);
}

static void rank(struct flipping *flipping)
{
    const uint32_t width = flipping->flips->quantity_count;
    for (uint32_t i = 0; i < flipping->item_count; i++) {
        for (uint32_t k = 0; k < width; k++) {
            const double value = (double)flipping->items[(size_t)i * width + k];
            flipping->norms[k] += value * value;
        }
    }
    add_items(flipping, 0, NULL);
    for (uint32_t k = 0; k < width; k++) {
        flipping->norms[k] = sqrt(flipping->norms[k]);
        flipping->ranked[k] = (struct ranked){.score = score_of(flipping, k), .quantity = k};
    }
    sort_stable(flipping->ranked, width, sizeof(*flipping->ranked), compare_scores);
}

static void try_choices(struct flipping *flipping)
{
    struct rng rng = rng_stream(0, "statistics", 0, "flips");
    for (uint32_t choice = 0; choice < flipping->choice_count; choice++) {
        double largest = -INFINITY;
        add_items(flipping, choice, &rng);
        for (uint32_t i = flipping->flips->quantity_count; i-- > 0;) {
            struct ranked *ranked = &flipping->ranked[i];
            const double score = score_of(flipping, ranked->quantity);
            largest = score > largest ? score : largest;
            ranked->alone += score >= ranked->score * SAME ? 1 : 0;
            ranked->together += largest >= ranked->score * SAME ? 1 : 0;
        }
        flipping->largest[choice] = largest;
    }
}

/* A smaller score is never rarer than a larger one. */
static void answer(const struct flipping *flipping, struct permutation_test_answer *answers)
{
    double together = 0;
    for (uint32_t i = 0; i < flipping->flips->quantity_count; i++) {
        const struct ranked *ranked = &flipping->ranked[i];
        const bool is_any = ranked->score > 0;
        const double chance = (double)ranked->together / flipping->choice_count;
        together = is_any ? fmax(together, chance) : 1;
        answers[ranked->quantity] = (struct permutation_test_answer){
            .score = flipping->ranked[i].score,
            .alone = is_any ? (double)ranked->alone / flipping->choice_count : 1,
            .together = together,
        };
    }
}

double permutation_test_run(const struct permutation_test *flips, double chance,
                            struct permutation_test_answer *answers)
{
    ASSERT(flips->quantity_count > 0);
    ASSERT(chance > 0 && chance < 1);
    const uint32_t width = flips->quantity_count;
    struct flipping flipping = {.flips = flips,
                                .sums = calloc(width, sizeof(int64_t)),
                                .norms = calloc(width, sizeof(double)),
                                .ranked = calloc(width, sizeof(struct ranked))};
    ASSERT(flipping.sums != NULL && flipping.norms != NULL && flipping.ranked != NULL);
    join_items(&flipping);
    flipping.choice_count = flipping.item_count <= PERMUTATION_TEST_ALL
                                ? UINT32_C(1) << flipping.item_count
                                : PERMUTATION_TEST_DRAWN;
    flipping.largest = calloc(flipping.choice_count, sizeof(double));
    ASSERT(flipping.largest != NULL);
    rank(&flipping);
    try_choices(&flipping);
    answer(&flipping, answers);
    qsort(flipping.largest, flipping.choice_count, sizeof(double), compare_doubles);
    const uint32_t above = (uint32_t)(chance * flipping.choice_count);
    const double critical =
        above == 0 ? INFINITY : flipping.largest[flipping.choice_count - 1 - above];
    free(flipping.items);
    free(flipping.sums);
    free(flipping.norms);
    free(flipping.ranked);
    free(flipping.largest);
    return critical;
}
