/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The server's occupancy sets the minimum importance of a request. The threshold rises cubically,
 * as at Netflix's gateway ("Keeping Netflix Reliable Using Prioritized Load Shedding", 2020):
 * slowly at first, so that a small overload sheds only the least important requests, and steeply at
 * the end. Or it rises linearly: "As utilization approaches configured thresholds, we start
 * rejecting requests based on their criticality (higher thresholds for higher criticalities)" (Site
 * Reliability Engineering, chapter 21).
 *
 * The four priorities are 1/3 of the importance range apart. Occupancy is the current number of
 * requests in the server, without the SRE book's smoothing over time. */
#include "shed.h"

#define PRIORITIES (SQ_PRIORITY_CRITICAL_PLUS - SQ_PRIORITY_SHEDDABLE)

int32_t shed_bar(const struct shedding *shedding, uint32_t in_system)
{
    if (shedding->until == 0 || in_system < shedding->from) {
        return -1;
    }
    if (in_system >= shedding->until) {
        return SHED_ALL;
    }
    const unsigned __int128 above = in_system - shedding->from;
    const unsigned __int128 room = shedding->until - shedding->from;
    if (shedding->law == SHED_LINEAR) {
        return (int32_t)(above * SHED_ALL / room);
    }
    return (int32_t)(above * above * above * SHED_ALL / (room * room * room));
}

bool shed_refuses(const struct shedding *shedding, uint32_t in_system, enum sq_priority priority)
{
    const int32_t importance = (priority - SQ_PRIORITY_SHEDDABLE) * SHED_ALL / PRIORITIES;
    return importance <= shed_bar(shedding, in_system);
}
