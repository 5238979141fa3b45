/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A bit set of 64-bit words. Each operation scans all words, because sets are used when a fault is
 * injected or a scenario is read, not on every event. */
#include "sim/base/node_set.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"

#include <string.h>

struct node_set node_set_range(uint32_t first, uint32_t count)
{
    struct node_set set = {{0}};
    for (uint32_t i = 0; i < count && first + i < NODE_SET_MAX; i++) {
        node_set_add(&set, first + i);
    }
    return set;
}

struct node_set node_set_all(void)
{
    struct node_set set;
    memset(&set, 0xff, sizeof(set));
    return set;
}

bool node_set_is_empty(const struct node_set *set)
{
    return node_set_first(set) == NODE_SET_MAX;
}

bool node_set_is_all(const struct node_set *set)
{
    return node_set_count(set) == NODE_SET_MAX;
}

bool node_set_equals(const struct node_set *one, const struct node_set *other)
{
    return memcmp(one, other, sizeof(*one)) == 0;
}

bool node_set_meets(const struct node_set *one, const struct node_set *other)
{
    uint64_t both = 0;
    for (uint32_t i = 0; i < NODE_SET_WORDS; i++) {
        both |= one->words[i] & other->words[i];
    }
    return both != 0;
}

bool node_set_is_within(const struct node_set *set, const struct node_set *other)
{
    uint64_t more = 0;
    for (uint32_t i = 0; i < NODE_SET_WORDS; i++) {
        more |= set->words[i] & ~other->words[i];
    }
    return more == 0;
}

uint32_t node_set_count(const struct node_set *set)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < NODE_SET_WORDS; i++) {
        count += (uint32_t)__builtin_popcountll(set->words[i]);
    }
    return count;
}

uint32_t node_set_first(const struct node_set *set)
{
    for (uint32_t i = 0; i < NODE_SET_WORDS; i++) {
        if (set->words[i] != 0) {
            return 64 * i + (uint32_t)__builtin_ctzll(set->words[i]);
        }
    }
    return NODE_SET_MAX;
}

uint32_t node_set_at(const struct node_set *set, uint32_t index)
{
    uint32_t word = 0;
    uint32_t here = (uint32_t)__builtin_popcountll(set->words[0]);
    while (index >= here) {
        index -= here;
        word++;
        ASSERT(word < NODE_SET_WORDS);
        here = (uint32_t)__builtin_popcountll(set->words[word]);
    }
    uint64_t rest = set->words[word];
    for (; index > 0; index--) {
        rest &= rest - 1;
    }
    return 64 * word + (uint32_t)__builtin_ctzll(rest);
}

void node_set_join(struct node_set *set, const struct node_set *other)
{
    for (uint32_t i = 0; i < NODE_SET_WORDS; i++) {
        set->words[i] |= other->words[i];
    }
}

void node_set_keep(struct node_set *set, const struct node_set *other)
{
    for (uint32_t i = 0; i < NODE_SET_WORDS; i++) {
        set->words[i] &= other->words[i];
    }
}

void node_set_take(struct node_set *set, const struct node_set *other)
{
    for (uint32_t i = 0; i < NODE_SET_WORDS; i++) {
        set->words[i] &= ~other->words[i];
    }
}

uint64_t node_set_word(const struct node_set *set)
{
    uint64_t word = set->words[0];
    for (uint32_t i = 1; i < NODE_SET_WORDS; i++) {
        word = set->words[i] != 0 ? hash_mix(hash_mix(word, i), set->words[i]) : word;
    }
    return word;
}
