/* SPDX-License-Identifier: MIT
 *
 * Elements: states that are a list of lines, and the rules for which lines a merge keeps. Each line
 * carries the name of the update that created it. So equal texts stay distinct, an update sent to
 * both sides is one element, and a re-added element differs from the removed one:
 *
 *     12 3.17 88417        height, name, text
 *     3.17 88417           without height: sets and ropes
 *
 * The name is the session and its operation number, plus `.` and the step index if the request has
 * several steps. The height is one more than the greatest height that the updater had seen, which
 * gives causal order without clocks. */
#ifndef SQUALL_MODELS_MERGE_ELEMENTS_H
#define SQUALL_MODELS_MERGE_ELEMENTS_H

#include "merge.h"

struct element {
    struct merge_bytes line; /* with its line feed */
    struct merge_bytes text;
    uint64_t height; /* 0: the type has none */
    uint64_t session;
    uint64_t sequence;
    uint32_t place;
    uint32_t slot; /* the slot of its name in a struct trio */
};

enum element_order {
    ELEMENTS_BY_HEIGHT, /* then by name */
    ELEMENTS_BY_TEXT,   /* then by name; numbers by their value */
    ELEMENTS_AS_PLACED,
};

struct elements {
    struct element *items;
    uint32_t count;
};

/* Negative: `left` sorts before `right`. */
int elements_compare(enum element_order order, const struct element *left,
                     const struct element *right);
int element_compare_names(const struct element *left, const struct element *right);
uint64_t element_hash(const struct element *element); /* hash of its name */
bool element_has_text(const struct element *element, struct merge_bytes text);

/* Parses a state. False: its format or order is wrong, and there is nothing to release. */
bool elements_read(struct elements *elements, struct sq_env *env, struct merge_bytes state,
                   enum element_order order);
void elements_release(struct elements *elements, struct sq_env *env);

/* Appends the line of a new element. element->line is ignored. */
void element_write(struct merge_buffer *out, const struct element *element);

/* merge_type.apply for all list types. */
enum sq_status elements_apply(struct merge_buffer *out, struct merge_buffer *answer,
                              struct merge_bytes state, const struct merge_update *update,
                              const struct merge_type *type);

enum side { SIDE_OLD, SIDE_LEFT, SIDE_RIGHT, SIDE_COUNT };

#define ELEMENT_NOWHERE UINT32_MAX

/* The index of one name in each of the three states. */
struct trio_slot {
    uint32_t index[SIDE_COUNT]; /* or ELEMENT_NOWHERE */
};

struct trio {
    struct sq_env *env;
    struct elements sides[SIDE_COUNT];
    struct trio_slot *slots; /* a hash table */
    uint32_t slot_count;
};

/* Parses the three states. Their common prefix is appended to `out` and then ignored. False: a
 * state is malformed; nothing was appended, and there is nothing to release. */
bool trio_open(struct trio *trio, struct merge_buffer *out, const struct merge_bytes *states,
               enum element_order order);
void trio_release(struct trio *trio);

static inline const struct trio_slot *trio_find(const struct trio *trio,
                                                const struct element *element)
{
    return &trio->slots[element->slot];
}

/* Do both sides have the element? */
static inline bool trio_shares(const struct trio *trio, const struct element *element)
{
    const struct trio_slot *slot = trio_find(trio, element);
    return slot->index[SIDE_LEFT] != ELEMENT_NOWHERE && slot->index[SIDE_RIGHT] != ELEMENT_NOWHERE;
}

/* Does the merge keep the element? It does unless a side removed it. */
static inline bool trio_keeps(const struct trio *trio, const struct element *element)
{
    return trio_shares(trio, element) ||
           trio_find(trio, element)->index[SIDE_OLD] == ELEMENT_NOWHERE;
}

#endif
