/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The hash of the store's digests. Digests are stored, so it never changes. */
#ifndef SQUALL_MODELS_SQLITE_MIX_H
#define SQUALL_MODELS_SQLITE_MIX_H

#include <stddef.h>
#include <stdint.h>
#include <string.h>

/* Folded 64x64->128 multiply, as in wyhash. A zero argument does not make an operand zero. */
static inline uint64_t mix(uint64_t left, uint64_t right)
{
    unsigned __int128 product = (unsigned __int128)(left ^ UINT64_C(0x9e3779b97f4a7c15)) *
                                (right ^ UINT64_C(0xe7037ed1a0b428db));
    return (uint64_t)product ^ (uint64_t)(product >> 64) ^ right;
}

static inline uint64_t mix_bytes(uint64_t hash, const void *data, size_t size)
{
    const uint8_t *bytes = data;
    uint64_t rest = size;
    for (; rest >= 8; rest -= 8, bytes += 8) {
        uint64_t word;
        memcpy(&word, bytes, 8);
        hash = mix(hash, word);
    }
    uint64_t word = 0;
    if (rest > 0) {
        memcpy(&word, bytes, rest);
    }
    return mix(mix(hash, word), size);
}

/* The hash of a key and its value. */
static inline uint64_t row_hash(uint64_t key, uint64_t value, const void *padding, size_t size)
{
    return mix_bytes(mix(mix(UINT64_C(0x9e3779b97f4a7c15), key), value), padding, size);
}

#endif
