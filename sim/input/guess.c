/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/input/guess.h"

#include "sim/base/base.h"
#include "sim/base/text.h"
#include "sim/input/schema.h"

#include <string.h>

#define DEPTH_MAX 4 /* of a key that belongs elsewhere */

const char *guess_plain_path(const char *path, struct arena *arena)
{
    const struct schema_object *object = schema_root();
    const char *plain = "";
    bool is_name = false;
    for (const char *at = path; *at != '\0'; at += strspn(at, ".")) {
        const char *part = arena_strndup(arena, at, strcspn(at, ".["));
        at += strcspn(at, ".");
        if (is_name) {
            is_name = false;
            continue;
        }
        const struct schema_key *key = object != NULL ? schema_find_key(object, part) : NULL;
        plain = arena_printf(arena, "%s%s%s", plain, *plain != '\0' ? "." : "", part);
        object = key != NULL ? key->object : NULL;
        is_name = object != NULL && key->form == SCHEMA_MAP;
    }
    return plain;
}

struct guess guess_term(const char *path, const char *word, struct arena *arena)
{
    static const struct {
        const char *within;
        const char *words;
        const char *key;
        const char *example;
    } rows[] = {
#define GUESS(within, words, key, example) {(within), (words), (key), (example)},
#include "sim/input/guesses.def"
#undef GUESS
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        for (const char *at = rows[i].words; *at != '\0' && text_glob(rows[i].within, path);
             at += strspn(at, "|")) {
            const char *own = arena_strndup(arena, at, strcspn(at, "|"));
            if (text_is_same_word(word, own)) {
                return (struct guess){rows[i].key, arena_printf(arena, "write '%s', as in '%s'",
                                                                rows[i].key, rows[i].example)};
            }
            at += strlen(own);
        }
    }
    return (struct guess){0};
}

struct search {
    const char *path; /* of the mapping that has the word */
    const char *word;
    struct arena *arena;
    const char *found;
    uint32_t cost;
};

/* A key below the mapping is best, and then the one with the shortest path. Recursive, to
 * DEPTH_MAX. */
static void search_keys(struct search *search, const struct schema_object *object, const char *path,
                        uint32_t depth)
{
    for (uint32_t i = 0; i < object->key_count; i++) {
        const struct schema_key *key = &object->keys[i];
        const char *own =
            arena_printf(search->arena, "%s%s%s", path, depth > 1 ? "." : "", key->name);
        const size_t length = strlen(search->path);
        const bool is_below = strncmp(own, search->path, length) == 0 && own[length] == '.';
        const uint32_t cost = depth + (is_below ? 0 : DEPTH_MAX);
        if (cost < search->cost && text_is_same_word(search->word, key->name)) {
            search->found = own;
            search->cost = cost;
        }
        if (key->object != NULL && !key->is_inherited && depth < DEPTH_MAX) {
            search_keys(search, key->object, own, depth + 1);
        }
    }
}

struct guess guess_elsewhere(const char *path, const char *word, struct arena *arena)
{
    static const char *const actions[] = {
#define FAULT(action, kind, word, ...) (word),
#include "sim/spec/fault.def"
    };
    struct search search = {path, word, arena, .cost = UINT32_MAX};
    search_keys(&search, schema_root(), "", 1);
    const bool is_near = search.cost <= DEPTH_MAX + 2 && !text_glob("faults.*", search.found) &&
                         !text_glob("outages.*", search.found);
    for (uint32_t i = 0; i < ARRAY_COUNT(actions) && !is_near && !text_glob("faults*", path); i++) {
        if (text_is_same_word(word, actions[i])) {
            return (struct guess){
                "faults",
                arena_printf(arena, "write an item of 'faults' with 'action: %s'", actions[i])};
        }
    }
    if (search.found == NULL) {
        return (struct guess){0};
    }
    return (struct guess){search.found,
                          arena_printf(arena, "did you mean '%s'? See 'squall explain %s'",
                                       search.found, search.found)};
}
