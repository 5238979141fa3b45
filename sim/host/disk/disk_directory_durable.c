/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Makes the pending changes of directories durable, or reverts them after a power loss. */
#include "sim/host/disk/disk_directory_names.h"

uint32_t disk_directory_pending(const struct disk_directory *directory)
{
    ASSERT(directory->changes.count >= directory->change_head);
    return directory->changes.count - directory->change_head;
}

struct disk_change *disk_directory_change(const struct disk_directory *directory, uint32_t index)
{
    return vec_at(&directory->changes, directory->change_head + index);
}

void disk_directory_apply(struct disk_directory *directory, const struct disk_change *change)
{
    switch (change->kind) {
    case DISK_CHANGE_CREATE:
        directory_set_durable(directory, change->name, change->inode, change->born);
        break;
    case DISK_CHANGE_REMOVE:
        directory_set_durable(directory, change->name, NULL, 0);
        break;
    case DISK_CHANGE_RENAME:
        directory_set_durable(directory, change->to, change->inode, change->born);
        directory_set_durable(directory, change->name, NULL, 0);
        break;
    case DISK_CHANGE_EXCHANGE:
        directory_set_durable(directory, change->to, change->inode, change->to->durable_born);
        directory_set_durable(directory, change->name, change->former, change->name->durable_born);
        break;
    }
}

static void clear_if_empty(struct disk_directory *directory)
{
    if (directory->change_head == directory->changes.count) {
        vec_clear(&directory->changes);
        directory->change_head = 0;
    }
}

void disk_directory_settle(struct disk_directory *directory, uint64_t frontier)
{
    ASSERT(frontier <= directory->sequence);
    while (disk_directory_pending(directory) > 0) {
        const struct disk_change *change = disk_directory_change(directory, 0);
        if (change->number >= frontier) {
            return;
        }
        disk_journal_commit(&directory->inodes->journal, change->entry);
        disk_directory_apply(directory, change);
        directory_release_change(directory, change);
        directory->change_head++;
    }
    clear_if_empty(directory);
}

void disk_directory_write_back(struct disk_directory *directory, int64_t until_ns)
{
    uint64_t frontier = 0;
    for (uint32_t i = 0; i < disk_directory_pending(directory); i++) {
        const struct disk_change *change = disk_directory_change(directory, i);
        frontier = change->made_ns <= until_ns ? change->number + 1 : frontier;
    }
    disk_directory_settle(directory, frontier);
}

static void mark(const struct disk_change *change, bool is_marked)
{
    change->name->is_marked = is_marked;
    if (change->to != NULL) {
        change->to->is_marked = is_marked;
    }
}

/* True if the change adds or removes an entry of this directory. */
static bool is_in(const struct disk_change *change, const struct disk_inode *parent)
{
    return change->name->parent == parent || (change->to != NULL && change->to->parent == parent);
}

/* True if the change gives a name to `inode` or to one of its ancestors. */
static bool leads_to(const struct disk_change *change, const struct disk_inode *inode)
{
    return (change->inode != NULL && disk_directory_is_within(inode, change->inode)) ||
           (change->kind == DISK_CHANGE_EXCHANGE &&
            disk_directory_is_within(inode, change->former));
}

static bool is_move(const struct disk_change *change)
{
    return change->to != NULL && change->to->parent != change->name->parent;
}

static bool moves_directory(const struct disk_change *change)
{
    return is_move(change) &&
           (disk_inode_is_directory(change->inode) || disk_inode_is_directory(change->former));
}

/* A directory is empty before it is removed. A move needs its target directory, or the file would
 * lose both names. Moves of directories keep their order, or they could form a cycle. */
bool disk_directory_depends(const struct disk_change *later, const struct disk_change *earlier)
{
    if (later->kind == DISK_CHANGE_EXCHANGE
            ? is_move(later) && leads_to(earlier, later->name->parent)
            : is_in(earlier, later->former)) {
        return true;
    }
    return is_move(later) && (leads_to(earlier, later->to->parent) ||
                              (moves_directory(later) && moves_directory(earlier)));
}

/* Marks the changes before the index-th that it depends on. */
static void mark_dependencies(const struct disk_directory *directory, uint32_t index)
{
    const struct disk_change *later = disk_directory_change(directory, index);
    for (uint32_t i = 0; (later->former != NULL || is_move(later)) && i < index; i++) {
        struct disk_change *earlier = disk_directory_change(directory, i);
        earlier->is_marked = earlier->is_marked || disk_directory_depends(later, earlier);
    }
}

void disk_directory_settle_own(struct disk_directory *directory, const struct disk_inode *inode,
                               uint64_t frontier, bool has_own_names)
{
    for (uint32_t i = 0; i < disk_directory_pending(directory); i++) {
        struct disk_change *change = disk_directory_change(directory, i);
        const bool is_covered = is_in(change, inode) || (has_own_names && leads_to(change, inode));
        change->is_marked = change->is_marked || (is_covered && change->number < frontier);
    }
    disk_directory_settle_marked(directory);
}

void disk_directory_settle_marked(struct disk_directory *directory)
{
    uint32_t pending = disk_directory_pending(directory);
    for (uint32_t i = pending; i > 0; i--) {
        struct disk_change *change = disk_directory_change(directory, i - 1);
        change->is_marked = change->is_marked || change->name->is_marked;
        change->is_marked = change->is_marked || (change->to != NULL && change->to->is_marked);
        mark(change, change->is_marked);
        if (change->is_marked) {
            mark_dependencies(directory, i - 1);
        }
    }
    uint32_t kept = 0;
    for (uint32_t i = 0; i < pending; i++) {
        struct disk_change change = *disk_directory_change(directory, i);
        if (change.is_marked) {
            mark(&change, false);
            disk_directory_apply(directory, &change);
            directory_release_change(directory, &change);
        } else {
            *disk_directory_change(directory, kept) = change;
            kept++;
        }
    }
    directory->changes.count = directory->change_head + kept;
    clear_if_empty(directory);
}

static int compare_born(const void *left, const void *right)
{
    const struct disk_name *a = *(struct disk_name *const *)left;
    const struct disk_name *b = *(struct disk_name *const *)right;
    return a->cached_born < b->cached_born ? -1 : a->cached_born > b->cached_born ? 1 : 0;
}

static bool is_reachable(const struct disk_directory *directory, const struct disk_name *name)
{
    for (uint32_t steps = 0; name != NULL && steps <= directory->listing.count; steps++) {
        if (name->parent == directory->root) {
            return true;
        }
        name = name->parent->entry;
    }
    return false;
}

/* Removes the entries of directories whose own name was lost. */
static void remove_orphans(struct disk_directory *directory)
{
    vec_clear(&directory->scratch);
    for (uint32_t i = 0; i < directory->listing.count; i++) {
        struct disk_name *name = name_at(&directory->listing, i);
        if (!is_reachable(directory, name)) {
            vec_append(&directory->scratch, &name);
        }
    }
    for (uint32_t i = 0; i < directory->scratch.count; i++) {
        struct disk_name *name = name_at(&directory->scratch, i);
        directory_set_cached(directory, name, NULL, 0);
        directory_set_durable(directory, name, NULL, 0);
        directory_release_if_unused(directory, name);
    }
}

void disk_directory_revert(struct disk_directory *directory)
{
    directory_renumber(directory);
    for (uint32_t i = 0; i < directory->listing.count; i++) {
        directory_detach(name_at(&directory->listing, i));
    }
    /* First every name points to its durable inode again, then the changes let go of what nobody
     * names. */
    directory_collect_names(directory);
    vec_clear(&directory->listing);
    for (uint32_t i = 0; i < directory->scratch.count; i++) {
        struct disk_name *name = name_at(&directory->scratch, i);
        struct disk_inode *before = name->cached;
        name->cached = name->durable;
        name->cached_born = name->durable_born;
        name->is_marked = false;
        if (name->durable != NULL) {
            disk_inode_use(directory->inodes, name->durable);
            directory_attach(name);
            vec_append(&directory->listing, &name);
        }
        if (before != NULL) {
            disk_inode_unuse(directory->inodes, before);
        }
    }
    vec_sort(&directory->listing, compare_born);
    directory_renumber(directory);
    while (disk_directory_pending(directory) > 0) {
        directory_release_change(directory, disk_directory_change(directory, 0));
        directory->change_head++;
    }
    clear_if_empty(directory);
    if (directory->has_tree) {
        remove_orphans(directory);
    }
    disk_directory_label_all(directory);
}

uint64_t disk_directory_digest(const struct disk_directory *directory)
{
    uint64_t sum = 0;
    const struct map_entry *entry;
    for (uint32_t at = 0; (entry = map_next(&directory->by_hash, &at));) {
        for (struct disk_name *name = name_from(entry->value); name != NULL; name = name->next) {
            if (name->durable != NULL) {
                sum += hash_mix(name->hash, disk_inode_durable_digest(name->durable));
            }
        }
    }
    return sum;
}
