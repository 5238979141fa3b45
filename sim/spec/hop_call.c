/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/spec/hop_call.h"

#include <stdio.h>
#include <string.h>

/* A prefix of a name that ends with a word. */
struct prefix {
    const char *name;
    size_t length;
    bool has_digit; /* in that word */
};

/* False: the name has no further word. */
static bool add_word(struct prefix *prefix)
{
    const char *word = prefix->name + prefix->length;
    if (*word == '\0') {
        return false;
    }
    word += strspn(word, CALL_SEPARATORS);
    const size_t length = strcspn(word, CALL_SEPARATORS);
    prefix->has_digit = strcspn(word, "0123456789") < length;
    prefix->length = (size_t)(word - prefix->name) + length;
    return true;
}

/* CALL_NONE: there is none. `alike` then counts the children that compete for its room. */
static uint32_t find_child(const struct request_flow *hop, uint32_t parent, struct prefix prefix,
                           uint32_t *alike)
{
    uint32_t index = hop_kind_at(hop, parent)->first_child;
    for (*alike = 0; index != CALL_NONE;) {
        const struct call_kind *child = vec_at(&hop->kinds, index);
        if (child->name[prefix.length] == '\0' &&
            memcmp(child->name, prefix.name, prefix.length) == 0) {
            break;
        }
        *alike += child->has_digit == prefix.has_digit;
        index = child->next_sibling;
    }
    return index;
}

static uint32_t add_kind(struct request_flow *hop, uint32_t parent, struct prefix prefix)
{
    struct call_kind kind = {.parent = parent,
                             .first_child = CALL_NONE,
                             .next_sibling = CALL_NONE,
                             .first_call = CALL_NONE,
                             .last_call = CALL_NONE,
                             .has_digit = prefix.has_digit};
    struct call_kind *wider = hop_kind_at(hop, parent);
    memcpy(kind.name, prefix.name, prefix.length);
    if (wider != NULL) {
        kind.level = wider->level + 1;
        kind.next_sibling = wider->first_child;
        wider->first_child = hop->kinds.count;
    }
    vec_append(&hop->kinds, &kind);
    return hop->kinds.count - 1;
}

/* Finds or adds the kind with one more word. CALL_NONE: there is no such word, or no room. */
static uint32_t narrow(struct request_flow *hop, uint32_t parent, struct prefix *prefix)
{
    struct call_kind *wider = vec_at(&hop->kinds, parent);
    uint32_t alike = 0;
    if (wider->level + 1 == CALL_LEVELS || !add_word(prefix) ||
        wider->lacks_words[prefix->has_digit]) {
        return CALL_NONE;
    }
    const uint32_t known = find_child(hop, parent, *prefix, &alike);
    if (known != CALL_NONE) {
        return known;
    }
    /* A verb is never a value, so the narrower kinds leave room for further ones. */
    const bool has_room = parent == CALL_ANY_KIND
                              ? hop->kinds.count < CALL_KINDS_MAX
                              : alike < CALL_SIBLINGS_MAX && hop->kinds.count < CALL_KINDS_MAX / 2;
    wider->lacks_words[prefix->has_digit] = !has_room;
    return has_room ? add_kind(hop, parent, *prefix) : CALL_NONE;
}

uint32_t hop_call_add(struct request_flow *hop, struct call_words words, struct hop_call call)
{
    const uint32_t index = hop->calls.count;
    struct prefix prefix = {.name = words.name};
    ASSERT(hop->role == FLOW_HOP && strlen(words.name) < CALL_NAME_SIZE);
    ASSERT(call.at_ns <= call.until_ns);
    for (uint32_t level = 0; level < CALL_LEVELS; level++) {
        call.next[level] = CALL_NONE;
    }
    vec_append(&hop->calls, &call);
    struct hop_call *calls = hop->calls.items;
    ASSERT(index == 0 || calls[index - 1].at_ns <= call.at_ns);
    if (index == 0) {
        add_kind(hop, CALL_NONE, prefix);
    }
    for (uint32_t at = CALL_ANY_KIND; at != CALL_NONE; at = narrow(hop, at, &prefix)) {
        struct call_kind *kind = vec_at(&hop->kinds, at);
        const bool is_first = kind->first_call == CALL_NONE;
        *(is_first ? &kind->first_call : &calls[kind->last_call].next[kind->level]) = index;
        kind->last_call = index;
        if (words.error != NULL) {
            (void)snprintf(kind->last_error, sizeof(kind->last_error), "%s", words.error);
        }
    }
    return index;
}

struct search {
    uint32_t index; /* CALL_NONE: the hop lacks the kind */
    bool is_value;
};

static struct search search_for(const struct request_flow *hop, const struct call_kind *kind)
{
    struct search search = {.index = hop->kinds.count > 0 ? CALL_ANY_KIND : CALL_NONE};
    struct prefix prefix = {.name = kind->name};
    uint32_t alike = 0;
    while (search.index != CALL_NONE && add_word(&prefix)) {
        const struct call_kind *wider = vec_at(&hop->kinds, search.index);
        search.is_value |= wider->lacks_words[prefix.has_digit];
        search.index = find_child(hop, search.index, prefix, &alike);
    }
    return search;
}

const struct call_kind *hop_kind_like(const struct request_flow *hop, const struct call_kind *kind)
{
    return hop_kind_at(hop, search_for(hop, kind).index);
}

bool hop_kind_is_value(const struct request_flow *hop, const struct call_kind *kind)
{
    return search_for(hop, kind).is_value;
}

bool call_kind_is_within(const struct call_kind *kind, const struct call_kind *wider)
{
    struct prefix prefix = {.name = kind->name};
    for (uint32_t level = 0; level < wider->level; level++) {
        add_word(&prefix);
    }
    return wider->name[prefix.length] == '\0' &&
           memcmp(wider->name, kind->name, prefix.length) == 0;
}
