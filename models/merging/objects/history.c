/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Commit graph traversal. Commits are visited in descending generation order, so all descendants of
 * a commit are visited before it, and its state is final when it is reached. One pass therefore
 * finds the exact nearest common ancestors. Dates cannot do that: git's paint_down_to_common needs
 * a second pass. */
#include "history.h"

enum {
    LEFT = 1,
    RIGHT = 2,
    STALE = 4, /* an ancestor of a common one */
    DONE = 8,
    IS_BLOB = 1,
};

/* ------------------------------------------------------------------------------------------ queue
 */

/* The visited commits, and a heap of the pending ones, ordered by latest generation and then by
 * name. */
struct queue {
    struct sq_env *env;
    struct object_set seen; /* word: the generation */
    uint32_t *heap;         /* indices in `seen` */
    uint32_t count;
    uint32_t capacity;
    uint32_t open; /* pending commits that are on the left and not stale */
};

static bool is_before(const struct queue *queue, uint32_t left, uint32_t right)
{
    const struct object_entry *one = &queue->seen.entries[left];
    const struct object_entry *other = &queue->seen.entries[right];
    return one->word != other->word ? one->word > other->word
                                    : object_name_compare(&one->name, &other->name) < 0;
}

static void push(struct queue *queue, uint32_t index)
{
    if (queue->count == queue->capacity) {
        queue->capacity = queue->capacity == 0 ? 64 : 2 * queue->capacity;
        queue->heap = queue->env->mem->realloc(queue->env, queue->heap,
                                               queue->capacity * sizeof(*queue->heap));
    }
    uint32_t at = queue->count++;
    for (; at > 0 && is_before(queue, index, queue->heap[(at - 1) / 2]); at = (at - 1) / 2) {
        queue->heap[at] = queue->heap[(at - 1) / 2];
    }
    queue->heap[at] = index;
}

static uint32_t pop(struct queue *queue)
{
    uint32_t first = queue->heap[0];
    uint32_t last = queue->heap[--queue->count];
    uint32_t at = 0;
    for (uint32_t child = 1; child < queue->count; child = 2 * at + 1) {
        if (child + 1 < queue->count &&
            is_before(queue, queue->heap[child + 1], queue->heap[child])) {
            child++;
        }
        if (!is_before(queue, queue->heap[child], last)) {
            break;
        }
        queue->heap[at] = queue->heap[child];
        at = child;
    }
    queue->heap[at] = last;
    return first;
}

static void queue_release(struct queue *queue)
{
    object_set_release(queue->env, &queue->seen);
    queue->env->mem->free(queue->env, queue->heap);
}

static bool is_open(uint32_t flags)
{
    return (flags & (LEFT | STALE | DONE)) == LEFT;
}

static enum sq_status mark(struct repository *repository, struct queue *queue,
                           const struct object_name *name, uint32_t flags)
{
    uint32_t count = queue->seen.count;
    uint32_t index = object_set_add(queue->env, &queue->seen, name);
    if (index == count) {
        struct commit commit;
        enum sq_status status = commit_get(repository, name, &commit);
        if (status != SQ_OK) {
            return status;
        }
        queue->seen.entries[index].word = commit.generation;
        push(queue, index);
    }
    struct object_entry *entry = &queue->seen.entries[index];
    queue->open -= is_open(entry->flags);
    entry->flags |= flags;
    queue->open += is_open(entry->flags);
    return SQ_OK;
}

/* ---------------------------------------------------------------------------------------- commits
 */

enum sq_status history_compare(struct repository *repository, const struct object_name *left,
                               const struct object_name *rights, uint32_t right_count,
                               struct history_comparison *comparison)
{
    struct sq_env *env = repository_env(repository);
    struct queue queue = {.env = env};
    enum sq_status status = mark(repository, &queue, left, LEFT);
    for (uint32_t i = 0; status == SQ_OK && i < right_count; i++) {
        status = mark(repository, &queue, &rights[i], RIGHT);
    }
    while (status == SQ_OK && queue.open > 0) {
        struct object_entry *entry = &queue.seen.entries[pop(&queue)];
        struct object_name name = entry->name;
        uint32_t flags = entry->flags;
        queue.open -= is_open(flags);
        entry->flags |= DONE;
        struct commit commit;
        status = commit_get(repository, &name, &commit);
        if ((flags == LEFT || flags == RIGHT) &&
            object_set_has(repository_cuts(repository), &name)) {
            comparison->is_vague = true;
        }
        if (flags == LEFT) {
            object_set_add(env, &comparison->only_left, &name);
            comparison->has_news = comparison->has_news || commit.parent_count < 2;
        } else if (flags == (LEFT | RIGHT)) {
            object_set_add(env, &comparison->nearest, &name);
            flags |= STALE;
        }
        for (uint32_t i = 0; status == SQ_OK && i < commit.parent_count; i++) {
            status = mark(repository, &queue, &commit.parents[i], flags);
        }
    }
    queue_release(&queue);
    return status;
}

enum sq_status history_haves(struct repository *repository, const struct object_name *tip,
                             struct object_set *haves)
{
    struct sq_env *env = repository_env(repository);
    struct object_name at = *tip;
    uint64_t next = 0;
    for (uint64_t distance = 0;; distance++) {
        struct commit commit;
        enum sq_status status = commit_get(repository, &at, &commit);
        if (status != SQ_OK) {
            return status;
        }
        if (distance == next || commit.parent_count == 0) {
            object_set_add(env, haves, &at);
            next = distance == 0 ? 1 : 2 * distance;
        }
        if (commit.parent_count == 0) {
            return SQ_OK;
        }
        at = commit.parents[0];
    }
}

/* ---------------------------------------------------------------------------------------- content
 */

/* An object that a tree names, with its counterparts in the commit's parents. */
struct content {
    struct object_name name;
    bool is_tree;
    struct object_name known[COMMIT_PARENTS_MAX];
};

struct contents {
    struct content *items;
    uint32_t count;
    uint32_t capacity;
};

static void add_content(struct sq_env *env, struct contents *contents, const struct content *item)
{
    for (uint32_t i = 0; i < COMMIT_PARENTS_MAX; i++) {
        if (object_name_equal(&item->name, &item->known[i])) {
            return;
        }
    }
    if (contents->count == contents->capacity) {
        contents->capacity = contents->capacity == 0 ? 64 : 2 * contents->capacity;
        contents->items =
            env->mem->realloc(env, contents->items, contents->capacity * sizeof(*contents->items));
    }
    contents->items[contents->count++] = *item;
}

/* Adds the objects that the tree names and its counterparts do not. */
static enum sq_status open_tree(struct repository *repository, struct contents *contents,
                                struct content tree)
{
    struct sq_env *env = repository_env(repository);
    struct object object = {0};
    struct object known[COMMIT_PARENTS_MAX] = {0};
    struct tree_entry entry;
    size_t at = 0;
    enum sq_status status = repository_get(repository, &tree.name, &object);
    for (uint32_t i = 0; status == SQ_OK && i < COMMIT_PARENTS_MAX; i++) {
        if (!object_name_is_none(&tree.known[i])) {
            status = repository_get(repository, &tree.known[i], &known[i]);
        }
    }
    while (status == SQ_OK && tree_next(&object, &at, &entry)) {
        struct content item = {.name = entry.object, .is_tree = entry.is_tree};
        for (uint32_t i = 0; i < COMMIT_PARENTS_MAX; i++) {
            struct tree_entry found;
            if (tree_find(&known[i], entry.name, &found) && found.is_tree == entry.is_tree) {
                item.known[i] = found.object;
            }
        }
        add_content(env, contents, &item);
    }
    for (uint32_t i = 0; i < COMMIT_PARENTS_MAX; i++) {
        object_release(env, &known[i]);
    }
    object_release(env, &object);
    return status;
}

/* Adds a commit, after the content that its parents lack. */
static enum sq_status add_commit(struct repository *repository, const struct object_name *name,
                                 struct object_set *lacking)
{
    struct sq_env *env = repository_env(repository);
    struct contents contents = {0};
    struct commit commit;
    enum sq_status status = commit_get(repository, name, &commit);
    struct content root = {.name = commit.tree, .is_tree = true};
    for (uint32_t i = 0; status == SQ_OK && i < commit.parent_count; i++) {
        struct commit parent;
        status = commit_get(repository, &commit.parents[i], &parent);
        root.known[i] = parent.tree;
    }
    if (status == SQ_OK) {
        add_content(env, &contents, &root);
    }
    for (uint32_t i = 0; status == SQ_OK && i < contents.count; i++) {
        if (contents.items[i].is_tree && !object_set_has(lacking, &contents.items[i].name)) {
            status = open_tree(repository, &contents, contents.items[i]);
        }
    }
    for (uint32_t i = contents.count; status == SQ_OK && i > 0; i--) {
        object_set_add(env, lacking, &contents.items[i - 1].name);
    }
    env->mem->free(env, contents.items);
    object_set_add(env, lacking, name);
    return status;
}

enum sq_status history_lacking(struct repository *repository, const struct object_name *tip,
                               const struct object_name *haves, uint32_t have_count,
                               struct object_set *lacking)
{
    struct sq_env *env = repository_env(repository);
    struct history_comparison comparison = {0};
    enum sq_status status = history_compare(repository, tip, haves, have_count, &comparison);
    const struct object_set *commits = &comparison.only_left;
    for (uint32_t i = commits->count; status == SQ_OK && i > 0; i--) {
        status = add_commit(repository, &commits->entries[i - 1].name, lacking);
    }
    object_set_release(env, &comparison.only_left);
    object_set_release(env, &comparison.nearest);
    return status;
}

/* ------------------------------------------------------------------------------------ reachability
 */

static void add_flagged(struct sq_env *env, struct object_set *set, const struct object_name *name,
                        uint32_t flags)
{
    uint32_t count = set->count;
    uint32_t index = object_set_add(env, set, name);
    if (index == count) {
        set->entries[index].flags = flags;
    }
}

/* Adds the objects that an object refers to, except for `known`. A commit's parents are added only
 * on request. */
static bool add_references(struct sq_env *env, const struct object *object, bool has_parents,
                           const struct object_set *known, struct object_set *set)
{
    if (object->kind == OBJECT_COMMIT) {
        struct commit commit;
        if (!commit_parse(object, &commit)) {
            return false;
        }
        if (!object_set_has(known, &commit.tree)) {
            add_flagged(env, set, &commit.tree, 0);
        }
        for (uint32_t i = 0; has_parents && i < commit.parent_count; i++) {
            add_flagged(env, set, &commit.parents[i], 0);
        }
    } else if (object->kind == OBJECT_TREE) {
        struct tree_entry entry;
        size_t at = 0;
        while (tree_next(object, &at, &entry)) {
            if (!object_set_has(known, &entry.object)) {
                add_flagged(env, set, &entry.object, entry.is_tree ? 0 : IS_BLOB);
            }
        }
    }
    return true;
}

struct walk {
    bool has_parents;               /* follow the parents of commits */
    bool reads_blobs;               /* otherwise blobs are assumed to exist */
    const struct object_set *known; /* intact objects, which are not added */
};

/* Adds all objects that are reachable from the set. *broken names an unreadable object. */
static enum sq_status reach(struct repository *repository, const struct walk *walk,
                            struct object_set *set, struct object_name *broken)
{
    struct sq_env *env = repository_env(repository);
    struct object object = {0};
    enum sq_status status = SQ_OK;
    for (uint32_t i = 0; status == SQ_OK && i < set->count; i++) {
        struct object_name name = set->entries[i].name;
        if (set->entries[i].flags == IS_BLOB && !walk->reads_blobs) {
            continue;
        }
        status = repository_get(repository, &name, &object);
        const bool has_parents =
            walk->has_parents && !object_set_has(repository_cuts(repository), &name);
        if (status == SQ_OK && !add_references(env, &object, has_parents, walk->known, set)) {
            status = SQ_E_INVALID;
        }
        *broken = name;
    }
    object_release(env, &object);
    return status;
}

/* Removes the stored objects that are not in the set. */
static enum sq_status remove_others(struct repository *repository, const struct object_set *kept,
                                    uint32_t *removed)
{
    struct sq_env *env = repository_env(repository);
    struct object_set all = {0};
    enum sq_status status = SQ_OK;
    *removed = 0;
    repository_list(repository, &all);
    for (uint32_t i = 0; status == SQ_OK && i < all.count; i++) {
        if (!object_set_has(kept, &all.entries[i].name)) {
            status = repository_remove(repository, &all.entries[i].name);
            *removed += status == SQ_OK;
        }
    }
    object_set_release(env, &all);
    return status;
}

static const struct object_set nothing;

enum sq_status history_collect(struct repository *repository, const struct object_name *roots,
                               uint32_t root_count, uint32_t *removed)
{
    const struct walk walk = {.has_parents = true, .known = &nothing};
    struct sq_env *env = repository_env(repository);
    struct object_set kept = {0};
    struct object_name broken;
    for (uint32_t i = 0; i < root_count; i++) {
        object_set_add(env, &kept, &roots[i]);
    }
    enum sq_status status = reach(repository, &walk, &kept, &broken);
    if (status == SQ_OK) {
        status = remove_others(repository, &kept, removed);
    }
    object_set_release(env, &kept);
    return status;
}

enum sq_status history_squash(struct repository *repository, const struct object_name *tip,
                              uint64_t generation, uint32_t *removed)
{
    struct sq_env *env = repository_env(repository);
    struct object_set seen = {0};
    struct object_set cuts = {0};
    enum sq_status status = SQ_OK;
    object_set_add(env, &seen, tip);
    for (uint32_t i = 0; status == SQ_OK && i < seen.count; i++) {
        const struct object_name name = seen.entries[i].name;
        struct commit commit = {0};
        status = commit_get(repository, &name, &commit);
        const bool is_old = commit.generation <= generation && commit.parent_count > 0;
        if (is_old || object_set_has(repository_cuts(repository), &name)) {
            object_set_add(env, &cuts, &name);
            commit.parent_count = 0;
        }
        for (uint32_t j = 0; status == SQ_OK && j < commit.parent_count; j++) {
            object_set_add(env, &seen, &commit.parents[j]);
        }
    }
    if (status == SQ_OK) {
        status = repository_cut(repository, &cuts);
    }
    object_set_release(env, &seen);
    object_set_release(env, &cuts);
    return status == SQ_OK ? history_collect(repository, tip, 1, removed) : status;
}

/* --------------------------------------------------------------------------------------- recovery
 */

/* True if the object is damaged. Any other status is a disk error, which may be transient and is no
 * evidence about the object. */
static bool is_damage(enum sq_status status)
{
    return status == SQ_E_NOENT || status == SQ_E_INVALID;
}

/* Queues all intact commits, the oldest first. */
static enum sq_status queue_commits(struct repository *repository, struct queue *queue)
{
    struct object object = {0};
    struct object_set all = {0};
    struct commit commit;
    enum sq_status status = SQ_OK;
    repository_list(repository, &all);
    for (uint32_t i = 0; i < all.count && (status == SQ_OK || is_damage(status)); i++) {
        const struct object_name *name = &all.entries[i].name;
        status = repository_get(repository, name, &object);
        if (status == SQ_OK && commit_parse(&object, &commit)) {
            uint32_t index = object_set_add(queue->env, &queue->seen, name);
            queue->seen.entries[index].word = UINT64_MAX - commit.generation;
            push(queue, index);
        }
    }
    object_set_release(queue->env, &all);
    object_release(queue->env, &object);
    return is_damage(status) ? SQ_OK : status;
}

/* Adds a commit and its content to the intact set, if it and its parents are intact. */
static enum sq_status add_whole(struct repository *repository, const struct object_name *name,
                                struct object_set *whole)
{
    const struct walk walk = {.reads_blobs = true, .known = whole};
    struct sq_env *env = repository_env(repository);
    struct object_set content = {0};
    struct object_name broken;
    struct commit commit;
    enum sq_status status = commit_get(repository, name, &commit);
    for (uint32_t i = 0; status == SQ_OK && i < commit.parent_count; i++) {
        status = object_set_has(whole, &commit.parents[i]) ? SQ_OK : SQ_E_NOENT;
    }
    object_set_add(env, &content, name);
    if (status == SQ_OK) {
        status = reach(repository, &walk, &content, &broken);
    }
    for (uint32_t i = 0; status == SQ_OK && i < content.count; i++) {
        object_set_add(env, whole, &content.entries[i].name);
    }
    object_set_release(env, &content);
    return status;
}

/* Finds the intact commit of the latest generation. The result is none if there is no such
 * commit. */
static enum sq_status find_whole(struct repository *repository, struct object_name *newest)
{
    struct queue queue = {.env = repository_env(repository)};
    struct object_set whole = {0};
    enum sq_status status = queue_commits(repository, &queue);
    *newest = (struct object_name){0};
    while (queue.count > 0 && (status == SQ_OK || is_damage(status))) {
        struct object_name name = queue.seen.entries[pop(&queue)].name;
        status = add_whole(repository, &name, &whole);
        *newest = status == SQ_OK ? name : *newest;
    }
    object_set_release(queue.env, &whole);
    queue_release(&queue);
    return is_damage(status) ? SQ_OK : status;
}

static enum history_flaw flaw_of(struct repository *repository, enum sq_status status,
                                 const struct object_name *object)
{
    if (status == SQ_E_NOENT) {
        return HISTORY_MISSING_OBJECT;
    }
    return repository_is_empty(repository, object) ? HISTORY_EMPTY_OBJECT : HISTORY_TORN_OBJECT;
}

static void tell(struct sq_env *env, const struct history_recovery *recovery)
{
    static const char *const names[] = {
#define HISTORY_FLAW_NAME(code, name, description) name,
        HISTORY_FLAW_MAP(HISTORY_FLAW_NAME)
#undef HISTORY_FLAW_NAME
    };
    char hex[OBJECT_HEX_SIZE];
    object_name_print(&recovery->object, hex);
    env->trace->sometimes(env, names[recovery->flaw]);
    env->trace->log(env, "%s %s, %u objects removed", names[recovery->flaw], hex,
                    recovery->removed);
}

/* Checks that all objects reachable from the ref exist, and adds them to `kept`. */
static enum sq_status examine(struct repository *repository, const char *ref,
                              struct history_recovery *recovery, struct object_set *kept)
{
    const struct walk walk = {.has_parents = true, .reads_blobs = true, .known = &nothing};
    enum sq_status status = repository_ref(repository, ref, &recovery->tip);
    if (status != SQ_OK) {
        recovery->flaw = status == SQ_E_INVALID ? HISTORY_BROKEN_REF : recovery->flaw;
        return status;
    }
    object_set_add(repository_env(repository), kept, &recovery->tip);
    status = reach(repository, &walk, kept, &recovery->object);
    if (is_damage(status)) {
        recovery->flaw = flaw_of(repository, status, &recovery->object);
    }
    return status;
}

/* Moves the ref to the newest intact commit, if there is one. */
static enum sq_status replace(struct repository *repository, const char *ref,
                              struct history_recovery *recovery)
{
    static const struct object_name none;
    bool is_there = recovery->flaw > HISTORY_MISSING_REF;
    enum sq_status status = is_there ? repository_forget(repository, ref) : SQ_OK;
    if (status == SQ_OK) {
        status = find_whole(repository, &recovery->tip);
    }
    bool is_found = !object_name_is_none(&recovery->tip);
    if (is_found && !is_there) {
        recovery->flaw = HISTORY_MISSING_REF;
    }
    recovery->is_replaced = is_found || is_there;
    if (status == SQ_OK && is_found) {
        status = repository_swap(repository, ref, &none, &recovery->tip);
    }
    if (status == SQ_OK) {
        status = history_collect(repository, &recovery->tip, is_found ? 1 : 0, &recovery->removed);
    }
    return status;
}

enum sq_status history_recover(struct repository *repository, const char *ref,
                               struct history_recovery *recovery)
{
    struct sq_env *env = repository_env(repository);
    struct object_set kept = {0};
    *recovery = (struct history_recovery){0};
    recovery->flaw =
        repository_stats(repository).stale_locks > 0 ? HISTORY_STALE_LOCK : HISTORY_WHOLE;
    enum sq_status status = examine(repository, ref, recovery, &kept);
    if (status == SQ_OK) {
        status = remove_others(repository, &kept, &recovery->removed);
    } else if (is_damage(status)) {
        status = replace(repository, ref, recovery);
    }
    object_set_release(env, &kept);
    if (status == SQ_OK) {
        tell(env, recovery);
    }
    return status;
}
