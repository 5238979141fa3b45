/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The parsers limit the depth of the trees, and therefore of the recursion. */
#include "sim/import/account.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"

#include <inttypes.h>
#include <string.h>

enum standing { UNREAD, USED, IGNORED, MISSED };

struct state {
    enum standing standing;
    const char *reason;              /* of MISSED */
    const struct yaml_node *subject; /* the tree that was ignored or missed */
};

void account_init(struct account *account, struct arena *arena)
{
    account->arena = arena;
    map_init(&account->states);
}

void account_release(struct account *account)
{
    map_release(&account->states);
}

static struct state state_of(const struct account *account, const struct yaml_node *leaf)
{
    const uint64_t *found = map_find(&account->states, (uintptr_t)leaf);
    if (found != NULL) {
        return *(const struct state *)(uintptr_t)*found;
    }
    return (struct state){yaml_is_null(leaf) ? IGNORED : UNREAD, NULL, NULL};
}

static void set_state(struct account *account, const struct yaml_node *leaf, struct state state)
{
    map_put(&account->states, (uintptr_t)leaf,
            (uintptr_t)arena_memdup(account->arena, &state, sizeof(state)));
}

void account_use(struct account *account, const struct yaml_node *leaf)
{
    ASSERT(leaf->count == 0);
    if (state_of(account, leaf).standing != MISSED) {
        set_state(account, leaf, (struct state){USED, NULL, NULL});
    }
}

bool account_is_used(const struct account *account, const struct yaml_node *leaf)
{
    return leaf != NULL && state_of(account, leaf).standing == USED;
}

static void mark(struct account *account, const struct yaml_node *tree, struct state state,
                 bool is_forced)
{
    for (uint32_t i = 0; i < tree->count; i++) {
        mark(account, tree->items[i], state, is_forced);
    }
    const struct state earlier = state_of(account, tree);
    const bool is_open =
        earlier.standing == UNREAD || (earlier.standing == IGNORED && state.standing == MISSED);
    if (tree->count > 0 || (!is_open && !is_forced)) {
        return;
    }
    if (earlier.reason != NULL) {
        state.reason = strstr(earlier.reason, state.reason) != NULL
                           ? earlier.reason
                           : arena_printf(account->arena, "%s; %s", earlier.reason, state.reason);
    }
    set_state(account, tree, state);
}

void account_ignore(struct account *account, const struct yaml_node *tree)
{
    mark(account, tree, (struct state){IGNORED, NULL, tree}, false);
}

void account_miss(struct account *account, const struct yaml_node *tree, const char *reason,
                  bool is_forced)
{
    ASSERT(reason != NULL);
    mark(account, tree, (struct state){MISSED, reason, tree}, is_forced || tree->count == 0);
}

/* ------------------------------------------------------------------------------------ the list */

struct lister {
    const struct account *account;
    struct vec *entries;
    const char *file;   /* of the current document */
    struct map indices; /* hash of key and reason -> index of the entry */
};

/* What the leaves of a tree have in common. */
struct summary {
    struct state state;
    bool is_mixed;
    uint32_t leaves;
    uint32_t first_line;
    uint32_t last_line;
};

static void summarize(const struct account *account, const struct yaml_node *tree,
                      struct summary *summary)
{
    for (uint32_t i = 0; i < tree->count && !summary->is_mixed; i++) {
        summarize(account, tree->items[i], summary);
    }
    if (tree->count > 0) {
        return;
    }
    const struct state state = state_of(account, tree);
    const uint32_t line = tree->place.line;
    if (summary->leaves++ == 0) {
        *summary = (struct summary){state, false, 1, line, line};
    }
    summary->is_mixed = state.standing != summary->state.standing ||
                        state.subject != summary->state.subject ||
                        (state.reason != NULL && summary->state.reason != NULL &&
                         strcmp(state.reason, summary->state.reason) != 0);
    summary->first_line = line < summary->first_line ? line : summary->first_line;
    summary->last_line = line > summary->last_line ? line : summary->last_line;
}

static void add_entry(struct lister *lister, const char *key, const struct summary *summary)
{
    struct arena *arena = lister->account->arena;
    const struct state state = summary->state;
    const bool is_range = summary->last_line > summary->first_line;
    const char *range = arena_printf(arena, is_range ? "%" PRIu32 "-%" PRIu32 : "%" PRIu32,
                                     summary->first_line, summary->last_line);
    const uint64_t hash =
        hash_text(arena_printf(arena, "%s\n%d %s\n%s", lister->file, (int)state.standing, key,
                               state.reason == NULL ? "" : state.reason));
    const uint64_t *index = map_find(&lister->indices, hash);
    if (index == NULL) {
        const struct account_entry entry = {
            .file = lister->file,
            .line = summary->first_line,
            .lines = arena_printf(arena, "%s %s", is_range ? "lines" : "line", range),
            .key = key,
            .reason = state.reason,
            .is_ignored = state.standing == IGNORED,
            .last_line = summary->last_line};
        map_put(&lister->indices, hash, lister->entries->count);
        vec_append(lister->entries, &entry);
        return;
    }
    struct account_entry *entry = vec_at(lister->entries, (uint32_t)*index);
    if (is_range || entry->last_line != summary->last_line) {
        entry->lines = arena_printf(arena, "lines%s, %s", strchr(entry->lines, ' '), range);
        entry->last_line = summary->last_line;
    }
}

/* Does the tree contain nothing but the subject? Then the subject's key is the better label. */
static bool wraps(const struct yaml_node *tree, const struct yaml_node *subject)
{
    return tree->count == 1 && (tree->items[0] == subject || wraps(tree->items[0], subject));
}

/* Lists the largest subtrees whose values share one state. `outer` and `key` are the last two keys
 * on the path to the tree, or "". */
static void list_tree(struct lister *lister, const struct yaml_node *tree, const char *outer,
                      const char *key)
{
    struct summary summary = {0};
    summarize(lister->account, tree, &summary);
    const bool is_document = *key == '\0' && tree->count > 0 && summary.state.reason == NULL;
    if (summary.is_mixed || is_document || wraps(tree, summary.state.subject)) {
        for (uint32_t i = 0; i < tree->count; i++) {
            const bool has_key = tree->kind == YAML_MAPPING;
            list_tree(lister, tree->items[i], has_key ? key : outer,
                      has_key ? tree->keys[i]->text : key);
        }
    } else if (summary.state.standing != USED) {
        const bool is_short = *outer == '\0' || summary.state.standing == IGNORED;
        add_entry(lister,
                  is_short ? key : arena_printf(lister->account->arena, "%s.%s", outer, key),
                  &summary);
    }
}

void account_list(const struct account *account, const struct yaml_node *documents,
                  struct vec *entries)
{
    struct lister lister = {.account = account, .entries = entries};
    map_init(&lister.indices);
    for (uint32_t i = 0; i < documents->count; i++) {
        lister.file = documents->items[i]->place.file;
        ASSERT(lister.file != NULL);
        list_tree(&lister, documents->items[i], "", "");
    }
    map_release(&lister.indices);
}
