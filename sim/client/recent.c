/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The last SPEC_RECENT_MAX durations are stored twice: in arrival order, to find the one to evict,
 * and sorted, so that a percentile is one element. An insertion moves half of an 8 kB array on
 * average. */
#include "sim/client/recent.h"

#include "sim/base/base.h"
#include "sim/spec/client.h"

#include <stdlib.h>
#include <string.h>

#define MILLION 1000000
#define FIRST   32

void recent_release(struct recent *recent)
{
    free(recent->in_order);
    free(recent->sorted);
    *recent = (struct recent){0};
}

static int64_t *resize(int64_t *array, uint32_t room)
{
    int64_t *larger = realloc(array, room * sizeof(*array));
    if (larger == NULL) {
        machine_refused("out of memory (the last %u responses of a client)", room);
    }
    return larger;
}

static void grow(struct recent *recent)
{
    const uint32_t wanted = recent->room == 0 ? FIRST : 2 * recent->room;
    recent->room = wanted < SPEC_RECENT_MAX ? wanted : SPEC_RECENT_MAX;
    recent->in_order = resize(recent->in_order, recent->room);
    recent->sorted = resize(recent->sorted, recent->room);
}

/* Returns the number of sorted durations that are smaller. */
static uint32_t rank_of(const struct recent *recent, int64_t duration_ns)
{
    uint32_t low = 0;
    uint32_t high = recent->count;
    while (low < high) {
        const uint32_t middle = low + (high - low) / 2;
        if (recent->sorted[middle] < duration_ns) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

static void forget_oldest(struct recent *recent)
{
    const uint32_t rank = rank_of(recent, recent->in_order[recent->oldest]);
    recent->count--;
    memmove(&recent->sorted[rank], &recent->sorted[rank + 1],
            (recent->count - rank) * sizeof(*recent->sorted));
}

void recent_add(struct recent *recent, int64_t duration_ns)
{
    ASSERT(duration_ns >= 0);
    uint32_t place = recent->count;
    if (recent->count == SPEC_RECENT_MAX) {
        place = recent->oldest;
        forget_oldest(recent);
        recent->oldest = (place + 1) % SPEC_RECENT_MAX;
    } else if (recent->count == recent->room) {
        grow(recent);
    }
    const uint32_t rank = rank_of(recent, duration_ns);
    memmove(&recent->sorted[rank + 1], &recent->sorted[rank],
            (recent->count - rank) * sizeof(*recent->sorted));
    recent->sorted[rank] = duration_ns;
    recent->in_order[place] = duration_ns;
    recent->count++;
}

int64_t recent_percentile(const struct recent *recent, uint32_t share)
{
    ASSERT(share <= MILLION);
    const uint64_t below = (uint64_t)recent->count * share;
    if ((uint64_t)recent->count * MILLION - below < MILLION) {
        return -1;
    }
    const uint64_t rank = (below + MILLION - 1) / MILLION;
    return recent->sorted[rank > 0 ? rank - 1 : 0];
}
