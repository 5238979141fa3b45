/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Each end is a lower bound for the weighted mean distance z >= 0 of the values from one of their
 * limits. If a stratum's mean distance is m, then the product of (1 - s + s z / m) over its samples
 * has the expectation 1, for any stakes s that depend only on earlier samples. A round has one
 * stake, so Maclaurin's inequality limits the expectation of its factors to 1 as well.
 *
 * The logarithm of that product is convex in m. The smallest sum that is not rejected is therefore
 * the solution of a convex program, which is found through its Lagrangian dual. Every value of the
 * dual is a valid bound, so an imprecise search for the multiplier only widens the interval. */
#include "analysis/fleet/stratified.h"

#include "sim/base/base.h"

#include <math.h>
#include <stdlib.h>

#define NEWTON_STEPS_MAX 100
#define BISECTIONS       24

/* The factor of one sample is kept + won / m. */
struct bet {
    double kept;
    double won;
};

/* One stratum, seen from one of its limits. */
struct side {
    const struct stratum *stratum;
    bool is_upper;
    struct bet *bets;
    uint32_t count; /* samples seen so far */
    double mean;    /* of their distances; before the first, the distance of the value 0 */
    double squares; /* sum of their squared deviations */
};

static double distance_of(const struct side *side, double value)
{
    const struct stratum *stratum = side->stratum;
    const double inside = fmin(fmax(value, stratum->min), stratum->max);
    return isnan(value) ? 0 : side->is_upper ? stratum->max - inside : inside - stratum->min;
}

/* The stratum with the smallest fraction of its samples seen; NULL: all samples were seen. */
static struct side *next_side(struct side *sides, uint32_t count)
{
    struct side *next = NULL;
    for (uint32_t i = 0; i < count; i++) {
        struct side *side = &sides[i];
        if (side->count < side->stratum->count &&
            (next == NULL || (uint64_t)side->count * next->stratum->count <
                                 (uint64_t)next->count * side->stratum->count)) {
            next = side;
        }
    }
    return next;
}

/* All strata bet the same amount per unit of the sum. Otherwise, the least favorable means would
 * move the sum into the stratum that bets least. The amount is optimal for a normal estimate with
 * the variance seen so far, unless a stake would be too high. */
static double stake_of(const struct side *sides, uint32_t count, const struct side *own,
                       double evidence)
{
    double variance = 0;
    double largest = 0;
    for (uint32_t i = 0; i < count; i++) {
        const struct stratum *stratum = sides[i].stratum;
        const double step = stratum->count > 0 ? stratum->weight / stratum->count : 0;
        largest = fmax(largest, step * sides[i].mean);
        variance += stratum->weight * step * sides[i].squares / fmax(sides[i].count, 1);
    }
    if (!(largest > 0)) {
        return 0;
    }
    const double limit = STRATIFIED_STAKE_MAX / largest;
    const double amount = variance > 0 ? fmin(limit, sqrt(2 * evidence / variance)) : limit;
    return amount * own->stratum->weight / own->stratum->count * own->mean;
}

static void place_bets(struct side *sides, uint32_t count, double evidence)
{
    for (struct side *side = next_side(sides, count); side != NULL;
         side = next_side(sides, count)) {
        const struct stratum *stratum = side->stratum;
        const double stake = stake_of(sides, count, side, evidence);
        do {
            const double distance = distance_of(side, stratum->samples[side->count].value);
            const double before = side->count > 0 ? side->mean : distance;
            side->bets[side->count++] = (struct bet){1 - stake, stake * distance};
            side->mean = before + (distance - before) / side->count;
            side->squares += (distance - before) * (distance - side->mean);
        } while (side->count < stratum->count && stratum->samples[side->count].continues_round);
    }
}

/* The m that minimizes weight * m + multiplier * log(capital). It is the root of a concave,
 * increasing function, so Newton's method converges. */
static double least_favorable(const struct side *side, double multiplier)
{
    const double price = side->stratum->weight / multiplier;
    const double range = side->stratum->max - side->stratum->min;
    double mean = range;
    for (uint32_t step = 0; step < NEWTON_STEPS_MAX; step++) {
        double gain = 0;
        double slope = 0;
        for (uint32_t i = 0; i < side->count; i++) {
            const struct bet *bet = &side->bets[i];
            if (bet->won > 0) {
                const double inverse = 1 / (bet->kept * mean + bet->won);
                gain += bet->won * inverse;
                slope += bet->kept * bet->won * inverse * inverse;
            }
        }
        const double next = fmin(range, (gain + slope * mean) / (price + slope));
        if (fabs(next - mean) <= 1e-10 * mean) {
            return next;
        }
        mean = next;
    }
    return mean;
}

static double log_capital(const struct side *side, double mean)
{
    double sum = 0;
    for (uint32_t i = 0; i < side->count; i++) {
        const struct bet *bet = &side->bets[i];
        sum += log(bet->kept + (bet->won > 0 ? bet->won / mean : 0));
    }
    return sum;
}

/* `evidence` is the logarithm of the capital that rejects. `span` is the largest possible sum. */
static double smallest_sum(const struct side *sides, uint32_t count, double evidence, double span)
{
    double low = span * 1e-15;
    double high = span * 1e3;
    double best = 0;
    for (uint32_t step = 0; step < BISECTIONS && span > 0; step++) {
        const double multiplier = sqrt(low) * sqrt(high);
        double sum = 0;
        double excess = -evidence;
        for (uint32_t i = 0; i < count; i++) {
            const double mean = least_favorable(&sides[i], multiplier);
            sum += sides[i].stratum->weight * mean;
            excess += log_capital(&sides[i], mean);
        }
        best = fmax(best, sum + multiplier * excess);
        low = excess > 0 ? multiplier : low;
        high = excess > 0 ? high : multiplier;
    }
    return best;
}

static double end_of(const struct stratum *strata, uint32_t count, bool is_upper, double evidence)
{
    struct side *sides = calloc(count + 1, sizeof(*sides));
    double limit = 0;
    double span = 0;
    ASSERT(sides != NULL);
    for (uint32_t i = 0; i < count; i++) {
        const struct stratum *stratum = &strata[i];
        ASSERT(stratum->weight > 0 && stratum->min <= 0 && stratum->max >= 0);
        sides[i] = (struct side){.stratum = stratum,
                                 .is_upper = is_upper,
                                 .bets = calloc(stratum->count + 1, sizeof(struct bet))};
        ASSERT(sides[i].bets != NULL);
        sides[i].mean = distance_of(&sides[i], 0);
        limit += stratum->weight * (is_upper ? stratum->max : stratum->min);
        span += stratum->weight * (stratum->max - stratum->min);
    }
    place_bets(sides, count, evidence);
    const double distance = smallest_sum(sides, count, evidence, span);
    for (uint32_t i = 0; i < count; i++) {
        free(sides[i].bets);
    }
    free(sides);
    return is_upper ? limit - distance : limit + distance;
}

struct interval stratified_interval(const struct stratum *strata, uint32_t count, double confidence)
{
    ASSERT(confidence >= 0 && confidence < 1);
    const double evidence = log(2 / (1 - confidence));
    return (struct interval){end_of(strata, count, false, evidence),
                             end_of(strata, count, true, evidence)};
}
