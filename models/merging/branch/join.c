/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Recursive merge, as in git's merge-recursive. After a criss-cross there are several nearest
 * common ancestors, and the merge base is their merge. That merge has its own ancestors, so pending
 * merges are kept on a stack. Most of them were already made by this node or another. They are
 * cached by their inputs, since the result is deterministic. */
#include "join.h"

#include "../../plant.h"
#include "../objects/draft.h"

#define DEPTH_MAX 16

/* A merge in progress. */
struct frame {
    struct object_name sides[2]; /* sorted by name */
    struct object_set ancestors;
    uint32_t next;          /* the next ancestor to merge into `old` */
    struct object_name old; /* commit; none: there is no ancestor */
};

struct join {
    struct joiner *joiner;
    struct join_result *result;
    struct frame frames[DEPTH_MAX];
    uint32_t depth;
};

/* ---------------------------------------------------------------------------------------- memory
 */

static struct join_memory *memory_of(struct joiner *joiner, const struct object_name sides[2])
{
    uint32_t one;
    uint32_t other;
    memcpy(&one, sides[0].bytes, sizeof(one));
    memcpy(&other, sides[1].bytes, sizeof(other));
    return &joiner->memory[(one ^ other * 31) & (JOIN_REMEMBERED - 1)];
}

static const struct object_name *recall(struct joiner *joiner, const struct object_name sides[2])
{
    const struct join_memory *memory = memory_of(joiner, sides);
    bool is_known = object_name_equal(&memory->left, &sides[0]) &&
                    object_name_equal(&memory->right, &sides[1]) &&
                    repository_has(joiner->repository, &memory->merged);
    return is_known ? &memory->merged : NULL;
}

static void sort(struct object_name sides[2], const struct object_name *left,
                 const struct object_name *right)
{
    bool is_sorted = object_name_compare(left, right) <= 0;
    struct object_name first = is_sorted ? *left : *right;
    struct object_name second = is_sorted ? *right : *left;
    sides[0] = first;
    sides[1] = second;
}

/* ------------------------------------------------------------------------------------------ trees
 */

enum side { OLD, LEFT, RIGHT, SIDES };

/* Two subtrees that differ from each other and from their ancestor, at a node of the draft. */
struct pair {
    uint32_t node;
    struct object_name trees[SIDES];
};

struct trees {
    struct join *join;
    struct draft draft; /* the result; starts as the left side */
    struct pair *pairs;
    uint32_t count;
    uint32_t capacity;
    uint64_t conflicts;
};

static void add_pair(struct sq_env *env, struct trees *trees, const struct pair *pair)
{
    if (trees->count == trees->capacity) {
        trees->capacity = trees->capacity == 0 ? 16 : 2 * trees->capacity;
        trees->pairs =
            env->mem->realloc(env, trees->pairs, trees->capacity * sizeof(*trees->pairs));
    }
    trees->pairs[trees->count++] = *pair;
}

static enum sq_status read_side(struct repository *repository, const struct object_name *name,
                                struct object *object)
{
    object->size = 0;
    return object_name_is_none(name) ? SQ_OK : repository_get(repository, name, object);
}

/* Merges three versions of one value. */
static enum sq_status merge_values(struct trees *trees, uint32_t node,
                                   const struct tree_entry entries[SIDES])
{
    struct repository *repository = trees->join->joiner->repository;
    struct sq_env *env = repository_env(repository);
    struct object values[SIDES] = {0};
    struct merge_bytes bytes[SIDES] = {0};
    struct merge_buffer merged = {.env = env};
    struct tree_entry entry = {.name = entries[LEFT].name};
    enum sq_status status = SQ_OK;
    for (uint32_t i = 0; status == SQ_OK && i < SIDES; i++) {
        status = read_side(repository, &entries[i].object, &values[i]);
        bytes[i] = (struct merge_bytes){values[i].size > 0 ? values[i].data : NULL, values[i].size};
    }
    if (status == SQ_OK) {
        enum merge_outcome outcome = merge_lawfully(trees->join->joiner->type, &merged, bytes[OLD],
                                                    bytes[LEFT], bytes[RIGHT]);
        trees->conflicts += merged.conflicts + (outcome == MERGE_MALFORMED);
        if (outcome == MERGE_MALFORMED) { /* all nodes keep the left side */
            merge_buffer_append(&merged, bytes[LEFT].data, bytes[LEFT].size);
        }
        const struct object value = {
            .kind = OBJECT_BLOB, .data = (uint8_t *)merged.data, .size = merged.size};
        status = merged.size > 0 ? repository_put(repository, &value, &entry.object) : SQ_OK;
    }
    if (status == SQ_OK) {
        draft_set(&trees->draft, node, &entry);
    }
    for (uint32_t i = 0; i < SIDES; i++) {
        object_release(env, &values[i]);
    }
    merge_buffer_release(&merged);
    return status;
}

/* Merges one name of a pair of trees. */
static enum sq_status merge_entry(struct trees *trees, uint32_t node, const char *name,
                                  const struct object objects[SIDES])
{
    struct sq_env *env = repository_env(trees->join->joiner->repository);
    struct tree_entry entries[SIDES];
    bool is_tree = false;
    for (uint32_t i = 0; i < SIDES; i++) {
        if (!tree_find(&objects[i], name, &entries[i])) {
            entries[i] = (struct tree_entry){0};
        }
        entries[i].name = name;
        is_tree = is_tree || entries[i].is_tree;
    }
    if (object_name_equal(&entries[RIGHT].object, &entries[OLD].object) ||
        object_name_equal(&entries[RIGHT].object, &entries[LEFT].object)) {
        return SQ_OK;
    }
    if (object_name_equal(&entries[LEFT].object, &entries[OLD].object)) {
        entries[RIGHT].is_tree = is_tree;
        draft_set(&trees->draft, node, &entries[RIGHT]);
        return SQ_OK;
    }
    if (!is_tree) {
        return merge_values(trees, node, entries);
    }
    struct pair pair;
    enum sq_status status = draft_open(&trees->draft, node, name, &pair.node);
    for (uint32_t i = 0; i < SIDES; i++) {
        pair.trees[i] = entries[i].object;
    }
    add_pair(env, trees, &pair);
    return status;
}

static enum sq_status merge_pair(struct trees *trees, struct pair pair)
{
    struct repository *repository = trees->join->joiner->repository;
    struct sq_env *env = repository_env(repository);
    struct object objects[SIDES] = {0};
    struct tree_entry entry;
    struct tree_entry found;
    enum sq_status status = SQ_OK;
    for (uint32_t i = 0; status == SQ_OK && i < SIDES; i++) {
        status = read_side(repository, &pair.trees[i], &objects[i]);
    }
    for (size_t at = 0; status == SQ_OK && tree_next(&objects[RIGHT], &at, &entry);) {
        status = merge_entry(trees, pair.node, entry.name, objects);
    }
    /* Applies the right side's removals. */
    for (size_t at = 0; status == SQ_OK && tree_next(&objects[OLD], &at, &entry);) {
        if (!tree_find(&objects[RIGHT], entry.name, &found)) {
            status = merge_entry(trees, pair.node, entry.name, objects);
        }
    }
    for (uint32_t i = 0; i < SIDES; i++) {
        object_release(env, &objects[i]);
    }
    return status;
}

static enum sq_status merge_trees(struct join *join, const struct object_name names[SIDES],
                                  struct object_name *tree)
{
    struct repository *repository = join->joiner->repository;
    struct sq_env *env = repository_env(repository);
    struct trees trees = {.join = join};
    const struct pair root = {DRAFT_ROOT, {names[OLD], names[LEFT], names[RIGHT]}};
    enum sq_status status = draft_begin(&trees.draft, repository, &names[LEFT]);
    add_pair(env, &trees, &root);
    for (uint32_t i = 0; status == SQ_OK && i < trees.count; i++) {
        status = merge_pair(&trees, trees.pairs[i]);
    }
    if (status == SQ_OK) {
        status = draft_write(&trees.draft, tree);
    }
    draft_release(&trees.draft);
    env->mem->free(env, trees.pairs);
    join->result->conflicts = trees.conflicts; /* the last merge is the requested one */
    return status;
}

/* ---------------------------------------------------------------------------------------- commits
 */

/* Pushes a merge on the stack, with the common ancestors of its sides. */
static enum sq_status begin(struct join *join, const struct object_name *left,
                            const struct object_name *right)
{
    struct repository *repository = join->joiner->repository;
    struct frame *frame = &join->frames[join->depth++];
    struct history_comparison comparison = {0};
    *frame = (struct frame){.next = 1};
    sort(frame->sides, left, right);
    enum sq_status status =
        history_compare(repository, &frame->sides[0], &frame->sides[1], 1, &comparison);
    frame->ancestors = comparison.nearest;
    object_set_release(repository_env(repository), &comparison.only_left);
    if (frame->ancestors.count > 0) {
        frame->old = frame->ancestors.entries[0].name;
    }
    join->result->unrelated += comparison.is_vague || frame->ancestors.count == 0;
    return status;
}

static enum sq_status merge_frame(struct join *join, const struct frame *frame,
                                  struct object_name *merged)
{
    struct repository *repository = join->joiner->repository;
    const struct object_name *names[SIDES] = {&frame->old, &frame->sides[0], &frame->sides[1]};
    struct object_name trees[SIDES] = {0};
    struct commit commit = {.parent_count = 2, .author = "merge", .message = "merge"};
    if (PLANTED(repository_env(repository), PARENT_FORGOTTEN)) {
        commit.parent_count = 1;
    }
    for (uint32_t i = 0; i < SIDES; i++) {
        struct commit side = {0};
        enum sq_status status =
            object_name_is_none(names[i]) ? SQ_OK : commit_get(repository, names[i], &side);
        if (status != SQ_OK) {
            return status;
        }
        trees[i] = side.tree;
        commit.seconds = side.seconds > commit.seconds ? side.seconds : commit.seconds;
        commit.generation =
            side.generation > commit.generation ? side.generation : commit.generation;
    }
    commit.generation++;
    commit.parents[0] = frame->sides[0];
    commit.parents[1] = frame->sides[1];
    enum sq_status status = merge_trees(join, trees, &commit.tree);
    return status == SQ_OK ? commit_put(repository, &commit, merged) : status;
}

/* Advances the topmost merge by one step. It takes an already merged ancestor, starts the merge of
 * an ancestor, or finishes and sets `merged`. */
static enum sq_status step(struct join *join, struct object_name *merged)
{
    struct joiner *joiner = join->joiner;
    struct frame *frame = &join->frames[join->depth - 1];
    if (frame->next < frame->ancestors.count && join->depth == DEPTH_MAX) {
        join->result->is_approximation = true;
        frame->next = frame->ancestors.count;
    }
    if (frame->next < frame->ancestors.count) {
        const struct object_name *ancestor = &frame->ancestors.entries[frame->next].name;
        struct object_name sides[2];
        sort(sides, &frame->old, ancestor);
        const struct object_name *known = recall(joiner, sides);
        if (known != NULL) {
            frame->old = *known;
            frame->next++;
            return SQ_OK;
        }
        return begin(join, &frame->old, ancestor);
    }
    enum sq_status status = merge_frame(join, frame, merged);
    if (status == SQ_OK) {
        *memory_of(joiner, frame->sides) =
            (struct join_memory){frame->sides[0], frame->sides[1], *merged};
        object_set_release(repository_env(joiner->repository), &frame->ancestors);
        join->depth--;
    }
    if (status == SQ_OK && join->depth > 0) {
        join->frames[join->depth - 1].old = *merged;
        join->frames[join->depth - 1].next++;
    }
    return status;
}

/* Does the commit's history have a non-merge commit that the other history lacks? */
static enum sq_status ask_news(const struct join *join, const struct object_name *commit,
                               const struct object_name *other, bool *has_news)
{
    struct repository *repository = join->joiner->repository;
    struct sq_env *env = repository_env(repository);
    struct history_comparison comparison = {0};
    enum sq_status status = history_compare(repository, commit, other, 1, &comparison);
    *has_news = comparison.has_news;
    object_set_release(env, &comparison.only_left);
    object_set_release(env, &comparison.nearest);
    return status;
}

/* Picks one of the two commits if no merge is needed. It prefers the commit with new work, then the
 * later generation. */
static enum sq_status choose(struct join *join)
{
    const struct object_name *sides = join->frames[0].sides;
    struct repository *repository = join->joiner->repository;
    struct commit commits[2];
    bool has_news[2];
    for (uint32_t i = 0; i < 2; i++) {
        enum sq_status status = ask_news(join, &sides[i], &sides[1 - i], &has_news[i]);
        if (status == SQ_OK) {
            status = commit_get(repository, &sides[i], &commits[i]);
        }
        if (status != SQ_OK) {
            return status;
        }
    }
    join->result->is_old = !has_news[0] || !has_news[1];
    bool is_second =
        has_news[0] == has_news[1] ? commits[1].generation >= commits[0].generation : has_news[1];
    join->result->commit = sides[is_second ? 1 : 0];
    return SQ_OK;
}

enum sq_status join_commits(struct joiner *joiner, const struct object_name *left,
                            const struct object_name *right, struct join_result *result)
{
    struct sq_env *env = repository_env(joiner->repository);
    struct join *join = env->mem->alloc(env, sizeof(*join));
    *join = (struct join){.joiner = joiner, .result = result};
    *result = (struct join_result){0};
    enum sq_status status = begin(join, left, right);
    result->ancestors = join->frames[0].ancestors.count;
    if (status == SQ_OK) {
        status = choose(join);
    }
    while (status == SQ_OK && !result->is_old && join->depth > 0) {
        status = step(join, &result->commit);
    }
    while (join->depth > 0) {
        object_set_release(env, &join->frames[--join->depth].ancestors);
    }
    env->mem->free(env, join);
    return status;
}
