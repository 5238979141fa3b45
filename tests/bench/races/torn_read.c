/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A sequence lock protects each value, which has several bytes. The race: a reader checks that the
 * sequence number is unchanged, but not that it is even, and so accepts a half-written value. */
#include "tests/bench/races/server.h"

#include <stdatomic.h>
#include <unistd.h>

#define DIGITS 12 /* hexadecimal */

static struct slot {
    atomic_uint sequence; /* odd during a write */
    atomic_uchar digits[DIGITS];
} slots[KEYS];

static void store(struct slot *slot, uint64_t value)
{
    slot->sequence++;
    for (int i = 0; i < DIGITS; i++) {
        slot->digits[i] = (unsigned char)(value >> 4 * i & 0xf);
    }
    slot->sequence++;
}

void engine_start(const uint64_t values[KEYS])
{
    for (int key = 0; key < KEYS; key++) {
        store(&slots[key], values[key]);
    }
}

void engine_set(uint64_t key, uint64_t value)
{
    persist(key, value);
    store(&slots[key], value);
}

uint64_t engine_get(uint64_t key)
{
    struct slot *slot = &slots[key];
    for (;; usleep(500)) {
        const unsigned before = slot->sequence;
        uint64_t value = 0;
        for (int i = 0; i < DIGITS; i++) {
            value |= (uint64_t)slot->digits[i] << 4 * i;
        }
        if (slot->sequence == before && (before % 2 == 0 || !is_repaired)) {
            return value;
        }
    }
}
