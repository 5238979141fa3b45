/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The view v_metastability (analysis/results) counts by the same rule, in SQL; a test compares
 * them. */
#include "analysis/metastability/tally.h"

#include "sim/base/base.h"

#include <math.h>
#include <string.h>

enum tally_class tally_class(const char *verdict, const char *doubled)
{
    ASSERT(verdict != NULL);
    ASSERT(doubled != NULL);
    if (strcmp(verdict, "stable") == 0) {
        return TALLY_STABLE;
    }
    if (strcmp(verdict, "unstable") == 0) {
        return TALLY_UNSTABLE;
    }
    return strcmp(doubled, "stuck") == 0 || strcmp(doubled, "degraded") == 0 ? TALLY_STUCK
                                                                             : TALLY_UNDECIDED;
}

void tally_add(struct tally *tally, const char *verdict, const char *doubled, uint64_t runs)
{
    ASSERT(tally != NULL);
    switch (tally_class(verdict, doubled)) {
    case TALLY_STABLE:
        tally->stable += runs;
        return;
    case TALLY_STUCK:
        tally->stuck += runs;
        tally->metastable += strcmp(verdict, "metastable") == 0 ? runs : 0;
        tally->permanent += strcmp(verdict, "permanent") == 0 ? runs : 0;
        return;
    case TALLY_UNSTABLE:
        tally->unstable += runs;
        return;
    case TALLY_UNDECIDED:
        tally->undecided += runs;
        return;
    }
    UNREACHABLE();
}

void tally_doubt(struct tally *tally)
{
    *tally = (struct tally){.undecided = tally_told(tally) + tally->unstable + tally->undecided};
}

uint64_t tally_told(const struct tally *tally)
{
    return tally->stable + tally->stuck;
}

struct tally_stuck tally_stuck(const struct tally *tally)
{
    const uint64_t told = tally_told(tally);
    if (told == 0) {
        return (struct tally_stuck){NAN, {NAN, NAN}};
    }
    return (struct tally_stuck){(double)tally->stuck / (double)told,
                                interval_wilson(tally->stuck, told, 0.95)};
}
