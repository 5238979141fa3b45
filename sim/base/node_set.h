/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A set of nodes, by index. It is plain data: copy it with `=` and compare it with node_set_equals.
 * With at most 64 nodes, the first word is the whole set: {{5}} is n1 and n3. */
#ifndef SQUALL_BASE_NODE_SET_H
#define SQUALL_BASE_NODE_SET_H

#include <stdint.h>

#define NODE_SET_MAX   16384 /* maximum number of nodes in a simulation */
#define NODE_SET_WORDS (NODE_SET_MAX / 64)

struct node_set {
    uint64_t words[NODE_SET_WORDS];
};

/* `count` nodes starting at `first`. Indices from NODE_SET_MAX on are left out. */
struct node_set node_set_range(uint32_t first, uint32_t count);
/* The set of all possible nodes. */
struct node_set node_set_all(void);

bool node_set_is_empty(const struct node_set *set);
bool node_set_is_all(const struct node_set *set);
bool node_set_equals(const struct node_set *one, const struct node_set *other);
/* Do the sets intersect? */
bool node_set_meets(const struct node_set *one, const struct node_set *other);
/* Is `set` a subset of `other`? */
bool node_set_is_within(const struct node_set *set, const struct node_set *other);
uint32_t node_set_count(const struct node_set *set);
/* The lowest node; NODE_SET_MAX: the set is empty. */
uint32_t node_set_first(const struct node_set *set);
/* The index-th lowest node. The set must have more than `index` nodes. */
uint32_t node_set_at(const struct node_set *set, uint32_t index);

/* Union, intersection and difference. Each stores its result in `set`. */
void node_set_join(struct node_set *set, const struct node_set *other);
void node_set_keep(struct node_set *set, const struct node_set *other);
void node_set_take(struct node_set *set, const struct node_set *other);

/* One word for the trace: the first word if it is the whole set, otherwise a hash. */
uint64_t node_set_word(const struct node_set *set);

static inline bool node_set_has(const struct node_set *set, uint32_t node)
{
    return node < NODE_SET_MAX && (set->words[node / 64] >> node % 64 & 1) != 0;
}

static inline void node_set_add(struct node_set *set, uint32_t node)
{
    set->words[node / 64] |= UINT64_C(1) << node % 64;
}

static inline void node_set_remove(struct node_set *set, uint32_t node)
{
    set->words[node / 64] &= ~(UINT64_C(1) << node % 64);
}

#endif
