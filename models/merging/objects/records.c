/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Git's tree and commit formats. A tree is a sequence of "MODE NAME\0" plus 20 bytes, sorted by
 * name, where a subtree's name sorts as if it ended with '/'. A commit is text. */
#include "records.h"

#include <stdio.h>
#include <stdlib.h>

#define MODE_TREE "40000 "
#define MODE_BLOB "100644 "

#define NS_PER_SECOND INT64_C(1000000000)

/* ----------------------------------------------------------------------------------------- trees
 */

bool tree_next(const struct object *tree, size_t *at, struct tree_entry *entry)
{
    const uint8_t *start = tree->data + *at;
    size_t left = tree->size - *at;
    const uint8_t *space = left > 0 ? memchr(start, ' ', left) : NULL;
    const uint8_t *end = space != NULL ? memchr(space, '\0', left - (size_t)(space - start)) : NULL;
    if (end == NULL || left - (size_t)(end + 1 - start) < OBJECT_NAME_BYTES) {
        return false;
    }
    entry->is_tree = *start == '4';
    entry->name = (const char *)space + 1;
    memcpy(entry->object.bytes, end + 1, OBJECT_NAME_BYTES);
    *at += (size_t)(end + 1 - start) + OBJECT_NAME_BYTES;
    return true;
}

bool tree_find(const struct object *tree, const char *name, struct tree_entry *entry)
{
    size_t at = 0;
    while (tree_next(tree, &at, entry)) {
        if (strcmp(entry->name, name) == 0) {
            return true;
        }
    }
    return false;
}

/* git's base_name_compare. */
static int compare(const struct tree_entry *left, const struct tree_entry *right)
{
    size_t at = 0;
    while (left->name[at] != '\0' && left->name[at] == right->name[at]) {
        at++;
    }
    uint8_t one = (uint8_t)left->name[at];
    uint8_t other = (uint8_t)right->name[at];
    one = one == '\0' && left->is_tree ? '/' : one;
    other = other == '\0' && right->is_tree ? '/' : other;
    return (int)one - (int)other;
}

/* Replaces `gone` bytes with `size` bytes. */
static void splice(struct sq_env *env, struct object *object, size_t at, size_t gone, size_t size)
{
    object_reserve(env, object, object->size - gone + size);
    if (object->size > at + gone) { /* an empty object has no data */
        memmove(object->data + at + size, object->data + at + gone, object->size - at - gone);
    }
    object->size = object->size - gone + size;
}

void tree_set(struct sq_env *env, struct object *tree, const struct tree_entry *entry)
{
    struct tree_entry found;
    size_t start = 0;
    size_t end = 0;
    bool is_there = false;
    while (tree_next(tree, &end, &found)) {
        is_there = strcmp(found.name, entry->name) == 0;
        if (is_there || compare(&found, entry) > 0) {
            break;
        }
        start = end;
    }
    size_t gone = is_there ? end - start : 0;
    if (object_name_is_none(&entry->object)) {
        splice(env, tree, start, gone, 0);
        return;
    }
    const char *mode = entry->is_tree ? MODE_TREE : MODE_BLOB;
    size_t mode_size = strlen(mode);
    size_t name_size = strlen(entry->name) + 1;
    splice(env, tree, start, gone, mode_size + name_size + OBJECT_NAME_BYTES);
    memcpy(tree->data + start, mode, mode_size);
    memcpy(tree->data + start + mode_size, entry->name, name_size);
    memcpy(tree->data + start + mode_size + name_size, entry->object.bytes, OBJECT_NAME_BYTES);
}

/* --------------------------------------------------------------------------------------- commits
 */

struct commit commit_after(struct sq_env *env, const struct object_name *parent,
                           uint64_t generation)
{
    struct commit commit = {.parents = {*parent},
                            .parent_count = object_name_is_none(parent) ? 0 : 1,
                            .generation = generation + 1,
                            .seconds = env->clock->realtime(env) / NS_PER_SECOND};
    snprintf(commit.author, sizeof(commit.author), "%s", env->name);
    return commit;
}

enum sq_status commit_put(struct repository *repository, const struct commit *commit,
                          struct object_name *name)
{
    char text[1024];
    char hex[OBJECT_HEX_SIZE];
    struct object object = {.kind = OBJECT_COMMIT, .data = (uint8_t *)text};
    object_name_print(&commit->tree, hex);
    int size = snprintf(text, sizeof(text), "tree %s\n", hex);
    for (uint32_t i = 0; i < commit->parent_count; i++) {
        object_name_print(&commit->parents[i], hex);
        size += snprintf(text + size, sizeof(text) - (size_t)size, "parent %s\n", hex);
    }
    size += snprintf(text + size, sizeof(text) - (size_t)size,
                     "author %s <%s@squall> %lld +0000\ncommitter %s <%s@squall> %lld "
                     "+0000\ngeneration %llu\n\n%s\n",
                     commit->author, commit->author, (long long)commit->seconds, commit->author,
                     commit->author, (long long)commit->seconds,
                     (unsigned long long)commit->generation, commit->message);
    object.size = (size_t)size;
    return repository_put(repository, &object, name);
}

enum sq_status commit_publish(struct repository *repository, const char *ref,
                              const struct commit *commit, struct object_name *head)
{
    struct object_name name;
    struct object_name now;
    enum sq_status status = commit_put(repository, commit, &name);
    if (status != SQ_OK) {
        return status;
    }
    status = repository_swap(repository, ref, head, &name);
    if (repository_ref(repository, ref, &now) == SQ_OK && object_name_equal(&now, &name)) {
        *head = name;
    }
    return status;
}

enum sq_status commit_put_first(struct repository *repository, struct commit *commit,
                                struct object_name *name)
{
    const struct object empty = {.kind = OBJECT_TREE};
    *commit = (struct commit){.generation = 1, .author = "squall", .message = "nothing yet"};
    enum sq_status status = repository_put(repository, &empty, &commit->tree);
    return status == SQ_OK ? commit_put(repository, commit, name) : status;
}

/* Returns the rest of a line that starts with `word`, and advances past it. Returns NULL for any
 * other line. */
static const char *take_line(const char **text, const char *end, const char *word)
{
    size_t length = strlen(word);
    const char *start = *text;
    const char *stop = start < end ? memchr(start, '\n', (size_t)(end - start)) : NULL;
    if (stop == NULL || (size_t)(stop - start) < length || memcmp(start, word, length) != 0) {
        return NULL;
    }
    *text = stop + 1;
    return start + length;
}

static void copy_until(char text[COMMIT_TEXT_MAX], const char *from, const char *end, char stop)
{
    size_t size = 0;
    while (from + size < end && from[size] != stop && size + 1 < COMMIT_TEXT_MAX) {
        text[size] = from[size];
        size++;
    }
    text[size] = '\0';
}

bool commit_parse(const struct object *object, struct commit *commit)
{
    const char *text = (const char *)object->data;
    const char *end = text + object->size;
    const char *line = take_line(&text, end, "tree ");
    *commit = (struct commit){0};
    if (object->kind != OBJECT_COMMIT || line == NULL || text - line < OBJECT_HEX_SIZE ||
        !object_name_parse(line, &commit->tree)) {
        return false;
    }
    while ((line = take_line(&text, end, "parent ")) != NULL) {
        if (commit->parent_count == COMMIT_PARENTS_MAX || text - line < OBJECT_HEX_SIZE ||
            !object_name_parse(line, &commit->parents[commit->parent_count++])) {
            return false;
        }
    }
    const char *author = take_line(&text, end, "author ");
    const char *committer = take_line(&text, end, "committer ");
    const char *generation = take_line(&text, end, "generation ");
    if (author == NULL || committer == NULL || generation == NULL || text >= end) {
        return false;
    }
    const char *seconds = memchr(author, '>', (size_t)(committer - author));
    copy_until(commit->author, author, end, ' ');
    commit->seconds = seconds != NULL ? strtoll(seconds + 1, NULL, 10) : 0;
    commit->generation = strtoull(generation, NULL, 10);
    copy_until(commit->message, text + 1, end, '\n');
    return true;
}

enum sq_status commit_get(struct repository *repository, const struct object_name *name,
                          struct commit *commit)
{
    struct object object = {0};
    enum sq_status status = repository_get(repository, name, &object);
    if (status == SQ_OK && !commit_parse(&object, commit)) {
        status = SQ_E_INVALID;
    }
    if (status == SQ_OK && object_set_has(repository_cuts(repository), name)) {
        memset(commit->parents, 0, sizeof(commit->parents));
        commit->parent_count = 0;
    }
    object_release(repository_env(repository), &object);
    return status;
}
