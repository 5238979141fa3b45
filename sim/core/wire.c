/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The transmit queue stores only departure times. The messages themselves are in the scheduler. */
#include "sim/core/wire.h"

#include "sim/base/base.h"
#include "sim/base/time.h"
#include "sim/base/units.h"
#include "sim/core/rewind.h"
#include "sim/core/world.h"

#define CAPACITY_MIN 4

/* Doubles the ring, and moves its entries to the start. */
static void grow(struct wire *wire, struct arena *arena)
{
    ASSERT(wire->count == wire->capacity);
    const uint32_t capacity = wire->capacity == 0 ? CAPACITY_MIN : 2 * wire->capacity;
    int64_t *departures = arena_alloc_array(arena, capacity, sizeof(*departures));
    for (uint32_t i = 0; i < wire->count; i++) {
        departures[i] = wire->departures[(wire->first + i) % wire->capacity];
    }
    wire->departures = departures;
    wire->capacity = capacity;
    wire->first = 0;
}

int64_t wire_depart(struct wire *wire, uint32_t size, struct world *world, int64_t bandwidth)
{
    const int64_t now = world_now(world);
    ASSERT(bandwidth > 0);
    while (wire->count > 0 && wire->departures[wire->first] <= now) {
        wire->first = (wire->first + 1) % wire->capacity;
        wire->count--;
    }
    if (wire->limit > 0 && wire->count == wire->limit) {
        return -1;
    }
    const int64_t start = wire->free_ns > now ? wire->free_ns : now;
    wire->free_ns = time_add(start, time_scale(size, NS_PER_S, bandwidth));
    if (wire->limit > 0) {
        if (wire->count == wire->capacity) {
            grow(wire, &world->arena);
        }
        wire->departures[(wire->first + wire->count) % wire->capacity] = wire->free_ns;
        wire->count++;
    }
    return wire->free_ns;
}

void wire_rewind(struct wire *wire, int64_t ns)
{
    rewind_instant(&wire->free_ns, ns);
    for (uint32_t i = 0; i < wire->count; i++) {
        rewind_instant(&wire->departures[(wire->first + i) % wire->capacity], ns);
    }
}
