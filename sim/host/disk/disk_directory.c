/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Every name that somebody still means has one record with two pointers, to the inode it names
 * now and to the one it names on the medium. A change (creation, removal, rename) moves the
 * first pointer at once and joins the list; when it becomes durable it moves the second. A name
 * that neither pointer nor change needs is given back.
 *
 * Because the entries point to inodes, a file that is removed and created again is two inodes:
 * after a power loss the name leads to the old one or to the new one, never to a mixture. Both
 * stay alive as long as a durable entry or a change in the list could bring them back.
 *
 * Each change has a number and knows when it was made. Mostly a prefix of the list becomes durable.
 * Where the sync of a file takes only the names of that file along, changes leave the list from its
 * middle, with those that they rest on: the earlier ones of the same names. The same happens when
 * one directory is synced.
 *
 * A record belongs to the inode of its directory, not to a path, so renaming a directory is one
 * change. An entry can be durable in a directory whose own name is not. A power loss then removes
 * it, as fsck would move it out of sight.
 *
 * The listing is in the order in which entries were created. A rename onto an existing name
 * takes over that entry; onto a new one it makes an entry at the end. A removal leaves a gap,
 * so that it takes constant time. */
#include "sim/host/disk/disk_directory_names.h"

#define NAMES_MAX (UINT32_C(1) << 24)

void disk_directory_init(struct disk_directory *directory, struct disk_inode_table *inodes,
                         struct arena *arena)
{
    ASSERT(directory != NULL);
    *directory = (struct disk_directory){.inodes = inodes, .arena = arena};
    directory->root = arena_alloc(arena, sizeof(*directory->root));
    map_init(&directory->by_hash);
    vec_init(&directory->listing, sizeof(struct disk_name *), NAMES_MAX);
    vec_init(&directory->scratch, sizeof(struct disk_name *), NAMES_MAX);
    vec_init(&directory->changes, sizeof(struct disk_change), 4 * DISK_DIRECTORY_CHANGES_MAX);
}

void disk_directory_release(struct disk_directory *directory)
{
    ASSERT(directory != NULL);
    map_release(&directory->by_hash);
    vec_release(&directory->listing);
    vec_release(&directory->scratch);
    vec_release(&directory->changes);
    *directory = (struct disk_directory){0};
}

static void free_name(struct disk_directory *directory, struct disk_name *name)
{
    name->next = directory->free;
    directory->free = name;
}

void directory_collect_names(struct disk_directory *directory)
{
    vec_clear(&directory->scratch);
    const struct map_entry *entry;
    for (uint32_t at = 0; (entry = map_next(&directory->by_hash, &at));) {
        for (struct disk_name *name = name_from(entry->value); name != NULL; name = name->next) {
            vec_append(&directory->scratch, &name);
        }
    }
}

void disk_directory_reset(struct disk_directory *directory)
{
    ASSERT(directory != NULL);
    directory_collect_names(directory);
    for (uint32_t i = 0; i < directory->scratch.count; i++) {
        free_name(directory, name_at(&directory->scratch, i));
    }
    map_clear(&directory->by_hash);
    vec_clear(&directory->listing);
    directory->gaps = 0;
    vec_clear(&directory->changes);
    vec_clear(&directory->scratch);
    directory->change_head = 0;
    directory->sequence = 0;
    directory->born = 0;
    directory->has_tree = false;
    directory->has_flat_paths = false;
    *directory->root = (struct disk_inode){
        .is_live = true, .users = 1, .serial = DISK_ROOT_SERIAL, .attributes.mode = S_IFDIR | 0755};
}

/* ------------------------------------------------------------------------------------------------
 * names */

static uint64_t hash_of(struct disk_place place)
{
    const uint64_t hash = hash_text(place.text);
    return place.parent->serial == DISK_ROOT_SERIAL ? hash : hash_mix(hash, place.parent->serial);
}

static struct disk_place place_of(const struct disk_name *name)
{
    return (struct disk_place){name->parent, name->text};
}

static struct disk_name *lookup(const struct disk_directory *directory, uint64_t hash,
                                struct disk_place place)
{
    const uint64_t *found = map_find(&directory->by_hash, hash);
    struct disk_name *name = found != NULL ? name_from(*found) : NULL;
    while (name != NULL && (name->parent != place.parent || strcmp(name->text, place.text) != 0)) {
        name = name->next;
    }
    return name;
}

/* Files a record under a place. The text may be the end of the record's own. */
static void add_key(struct disk_directory *directory, struct disk_name *name, uint64_t hash,
                    struct disk_place place)
{
    size_t length = strlen(place.text);
    ASSERT(length > 0);
    ASSERT(length <= DISK_NAME_BYTES_MAX);
    memmove(name->text, place.text, length + 1);
    name->hash = hash;
    name->parent = place.parent;
    disk_inode_reference(place.parent);
    const uint64_t *found = map_find(&directory->by_hash, hash);
    name->next = found != NULL ? name_from(*found) : NULL;
    map_put(&directory->by_hash, hash, (uint64_t)(uintptr_t)name);
}

static void remove_key(struct disk_directory *directory, const struct disk_name *name)
{
    uint64_t *found = map_find(&directory->by_hash, name->hash);
    ASSERT(found != NULL);
    struct disk_name *first = name_from(*found);
    if (first == name && name->next == NULL) {
        bool was_there = map_remove(&directory->by_hash, name->hash);
        ASSERT(was_there);
    } else if (first == name) {
        *found = (uint64_t)(uintptr_t)name->next;
    } else {
        struct disk_name *before = first;
        while (before->next != name) {
            before = before->next;
            ASSERT(before != NULL);
        }
        before->next = name->next;
    }
    disk_inode_unreference(directory->inodes, name->parent);
}

/* The record of a name, made when there is none. */
static struct disk_name *intern(struct disk_directory *directory, struct disk_place place)
{
    uint64_t hash = hash_of(place);
    struct disk_name *name = lookup(directory, hash, place);
    if (name != NULL) {
        return name;
    }
    name = directory->free;
    if (name != NULL) {
        directory->free = name->next;
    } else {
        name = arena_alloc(directory->arena, sizeof(*name));
    }
    memset(name, 0, offsetof(struct disk_name, text));
    add_key(directory, name, hash, place);
    directory->has_flat_paths |= strchr(place.text, '/') != NULL;
    return name;
}

void directory_release_if_unused(struct disk_directory *directory, struct disk_name *name)
{
    if (name->cached == NULL && name->durable == NULL && name->changes == 0) {
        remove_key(directory, name);
        free_name(directory, name);
    }
}

void directory_attach(struct disk_name *name)
{
    struct disk_inode *parent = name->parent;
    name->previous_child = NULL;
    name->next_child = parent->children;
    if (parent->children != NULL) {
        parent->children->previous_child = name;
    }
    parent->children = name;
    parent->additions++;
    parent->subdirectories += disk_inode_is_directory(name->cached) ? 1 : 0;
    name->cached->links++;
    name->cached->entry = name;
}

void directory_detach(const struct disk_name *name)
{
    struct disk_inode *parent = name->parent;
    *(name->previous_child != NULL ? &name->previous_child->next_child : &parent->children) =
        name->next_child;
    if (name->next_child != NULL) {
        name->next_child->previous_child = name->previous_child;
    }
    parent->subdirectories -= disk_inode_is_directory(name->cached) ? 1 : 0;
    name->cached->links--;
    if (name->cached->entry == name) {
        name->cached->entry = NULL;
    }
}

/* Labels the inode of a cached entry with the path of that entry. */
static void label(const struct disk_name *name)
{
    disk_directory_path(place_of(name), disk_inode_is_directory(name->cached), name->cached->label);
}

void disk_directory_label_all(const struct disk_directory *directory)
{
    for (uint32_t i = 0; i < directory->listing.count; i++) {
        const struct disk_name *name = name_at(&directory->listing, i);
        if (name != NULL && name->cached->entry == name) {
            label(name);
        }
    }
}

/* The inode has lost the name that it was known by, and has another hard link. */
static void find_other_entry(const struct disk_directory *directory, struct disk_inode *inode)
{
    for (uint32_t i = 0; inode->entry == NULL; i++) {
        struct disk_name *name = name_at(&directory->listing, i);
        inode->entry = name != NULL && name->cached == inode ? name : NULL;
    }
    label(inode->entry);
}

void directory_renumber(struct disk_directory *directory)
{
    struct disk_name **names = directory->listing.items;
    uint32_t count = 0;
    for (uint32_t i = 0; i < directory->listing.count; i++) {
        if (names[i] != NULL) {
            names[i]->listed = count;
            names[count++] = names[i];
        }
    }
    directory->listing.count = count;
    directory->gaps = 0;
}

const struct vec *disk_directory_listing(struct disk_directory *directory)
{
    if (directory->gaps > 0) {
        directory_renumber(directory);
    }
    return &directory->listing;
}

static void enlist(struct disk_directory *directory, struct disk_name *name)
{
    if (directory->gaps > directory->listing.count / 2 || directory->listing.count == NAMES_MAX) {
        directory_renumber(directory);
    }
    name->listed = directory->listing.count;
    vec_append(&directory->listing, &name);
}

static void unlist(struct disk_directory *directory, const struct disk_name *name)
{
    struct disk_name **slot = vec_at(&directory->listing, name->listed);
    ASSERT(*slot == name);
    *slot = NULL;
    directory->gaps++;
}

void directory_set_cached(struct disk_directory *directory, struct disk_name *name,
                          struct disk_inode *inode, uint64_t born)
{
    struct disk_inode *before = name->cached;
    if (inode != NULL) {
        disk_inode_use(directory->inodes, inode);
    }
    if (before == NULL && inode != NULL) {
        name->cached_born = born;
        enlist(directory, name);
    } else if (before != NULL && inode == NULL) {
        unlist(directory, name);
    }
    if (before != NULL) {
        directory_detach(name);
    }
    name->cached = inode;
    if (inode != NULL) {
        directory_attach(name);
        label(name);
        directory->has_tree |= disk_inode_is_directory(inode);
    }
    if (before != NULL) {
        if (before->entry == NULL && before->links > 0) {
            find_other_entry(directory, before);
        }
        disk_inode_unuse(directory->inodes, before);
    }
}

void directory_set_durable(struct disk_directory *directory, struct disk_name *name,
                           struct disk_inode *inode, uint64_t born)
{
    struct disk_inode *before = name->durable;
    if (inode != NULL) {
        disk_inode_reference(inode);
        name->durable_born = before == NULL ? born : name->durable_born;
    }
    name->durable = inode;
    if (before != NULL) {
        disk_inode_unreference(directory->inodes, before);
    }
}

/* ------------------------------------------------------------------------------------------------
 * changes */

void directory_release_change(struct disk_directory *directory, const struct disk_change *change)
{
    if (change->inode != NULL) {
        disk_inode_unreference(directory->inodes, change->inode);
    }
    if (change->former != NULL) {
        disk_inode_unreference(directory->inodes, change->former);
    }
    ASSERT(change->name->changes > 0);
    change->name->changes--;
    directory_release_if_unused(directory, change->name);
    if (change->to != NULL) {
        ASSERT(change->to->changes > 0);
        change->to->changes--;
        directory_release_if_unused(directory, change->to);
    }
}

/* Joins the list. The names must be in use already, and still: commits the oldest changes when
 * there are too many. It takes over the caller's reference to `former`. */
static void push_change(struct disk_directory *directory, struct disk_change change)
{
    if (disk_directory_pending(directory) == DISK_DIRECTORY_CHANGES_MAX) {
        disk_directory_settle(directory, directory->sequence - DISK_DIRECTORY_CHANGES_MAX / 2);
    }
    if (directory->change_head >= DISK_DIRECTORY_CHANGES_MAX) {
        struct disk_change *changes = directory->changes.items;
        uint32_t pending = disk_directory_pending(directory);
        memmove(changes, changes + directory->change_head, pending * sizeof(*changes));
        directory->changes.count = pending;
        directory->change_head = 0;
    }
    change.number = directory->sequence;
    const struct disk_entry entry = disk_journal_add(directory->inodes);
    change.entry = entry.number;
    change.made_ns = entry.made_ns;
    change.name->parent->journaled.status = entry;
    change.name->changes++;
    if (change.to != NULL) {
        change.to->changes++;
        change.to->parent->journaled.status = entry;
    }
    if (change.inode != NULL) {
        disk_inode_reference(change.inode);
        disk_journal_on_name(directory->inodes, change.inode);
    }
    vec_append(&directory->changes, &change);
    directory->sequence++;
}

struct disk_name *disk_directory_find_at(const struct disk_directory *directory,
                                         struct disk_place place)
{
    struct disk_name *name = lookup(directory, hash_of(place), place);
    return name != NULL && name->cached != NULL ? name : NULL;
}

/* Copies the first component of a path. False: it is the last one, or it is not a plain name. */
static bool take_component(const char *path, char component[DISK_NAME_BYTES_MAX + 1])
{
    const size_t length = strcspn(path, "/");
    if (length == 0 || length > DISK_NAME_BYTES_MAX || path[length] == '\0' ||
        path[length + 1] == '\0') {
        return false;
    }
    memcpy(component, path, length);
    component[length] = '\0';
    return strcmp(component, ".") != 0 && strcmp(component, "..") != 0;
}

struct disk_place disk_directory_place(const struct disk_directory *directory, const char *path)
{
    ASSERT(path != NULL);
    struct disk_place place = {directory->root, path};
    char component[DISK_NAME_BYTES_MAX + 1];
    while (directory->has_tree && take_component(place.text, component)) {
        const struct disk_name *name =
            disk_directory_find_at(directory, (struct disk_place){place.parent, component});
        if (name == NULL || !disk_inode_is_directory(name->cached)) {
            break;
        }
        place = (struct disk_place){name->cached, place.text + strlen(component) + 1};
    }
    return place;
}

const struct disk_name *disk_directory_look(const struct disk_directory *directory,
                                            const char *path)
{
    const struct disk_place place = disk_directory_place(directory, path);
    const struct disk_name *name = lookup(directory, hash_of(place), place);
    return name != NULL && disk_inode_is_directory(name->cached) ? NULL : name;
}

struct disk_name *disk_directory_find(const struct disk_directory *directory, const char *path)
{
    struct disk_name *name =
        disk_directory_find_at(directory, disk_directory_place(directory, path));
    return name != NULL && disk_inode_is_directory(name->cached) ? NULL : name;
}

void disk_directory_create(struct disk_directory *directory, struct disk_place place,
                           struct disk_inode *inode)
{
    /* The entry comes before the change: making room for a change gives unused names back. */
    struct disk_name *name = intern(directory, place);
    ASSERT(name->cached == NULL);
    directory->born++;
    uint64_t born = directory->born;
    directory_set_cached(directory, name, inode, born);
    push_change(directory,
                (struct disk_change){
                    .kind = DISK_CHANGE_CREATE, .name = name, .inode = inode, .born = born});
}

void disk_directory_install(struct disk_directory *directory, struct disk_place place,
                            struct disk_inode *inode)
{
    struct disk_name *name = intern(directory, place);
    if (name->changes > 0) {
        disk_directory_create(directory, place, inode);
        return;
    }
    ASSERT(name->cached == NULL);
    directory->born++;
    directory_set_cached(directory, name, inode, directory->born);
    directory_set_durable(directory, name, inode, directory->born);
}

struct disk_inode *disk_directory_install_directory(struct disk_directory *directory,
                                                    struct disk_place place)
{
    struct disk_inode *inode = disk_inode_new(directory->inodes, "");
    inode->attributes = place.parent->attributes;
    disk_inode_inherit(inode, place.parent);
    disk_directory_install(directory, place, inode);
    return inode;
}

void disk_directory_erase(struct disk_directory *directory, struct disk_name *name)
{
    ASSERT(name->cached != NULL);
    if (name->changes > 0) {
        disk_directory_settle(directory, directory->sequence);
    }
    directory_set_cached(directory, name, NULL, 0);
    directory_set_durable(directory, name, NULL, 0);
    directory_release_if_unused(directory, name);
}

/* A record stays where it is if a file or another record is in its way. */
static void adopt(struct disk_directory *directory, struct disk_name *name)
{
    struct disk_place place = place_of(name);
    char component[DISK_NAME_BYTES_MAX + 1];
    while (take_component(place.text, component)) {
        const struct disk_place step = {place.parent, component};
        const struct disk_name *found = disk_directory_find_at(directory, step);
        if (found != NULL && !disk_inode_is_directory(found->cached)) {
            break;
        }
        place.parent =
            found != NULL ? found->cached : disk_directory_install_directory(directory, step);
        place.text += strlen(component) + 1;
    }
    const uint64_t hash = hash_of(place);
    if (lookup(directory, hash, place) != NULL) {
        return;
    }
    if (name->cached != NULL) {
        directory_detach(name);
    }
    remove_key(directory, name);
    add_key(directory, name, hash, place);
    if (name->cached != NULL) {
        directory_attach(name);
    }
}

void disk_directory_adopt(struct disk_directory *directory)
{
    if (!directory->has_flat_paths) {
        return;
    }
    directory_collect_names(directory);
    for (uint32_t i = 0; i < directory->scratch.count; i++) {
        struct disk_name *name = name_at(&directory->scratch, i);
        if (name->parent == directory->root || name->parent->entry != NULL) {
            adopt(directory, name);
        }
    }
    directory->has_flat_paths = false;
}

/* The `former` of a change that takes the name away from what it points to. */
static struct disk_inode *keep_if_directory(const struct disk_name *name)
{
    if (!disk_inode_is_directory(name->cached)) {
        return NULL;
    }
    ASSERT(name->cached->children == NULL);
    disk_inode_reference(name->cached);
    return name->cached;
}

void disk_directory_remove(struct disk_directory *directory, struct disk_name *name)
{
    ASSERT(name->cached != NULL);
    push_change(directory, (struct disk_change){.kind = DISK_CHANGE_REMOVE,
                                                .name = name,
                                                .former = keep_if_directory(name)});
    directory_set_cached(directory, name, NULL, 0);
}

void disk_directory_rename(struct disk_directory *directory, struct disk_name *name,
                           struct disk_place to_place)
{
    struct disk_inode *inode = name->cached;
    ASSERT(inode != NULL);
    struct disk_name *to = intern(directory, to_place);
    if (to == name) {
        return;
    }
    if (to->cached != NULL) {
        disk_journal_on_replace(directory->inodes, inode);
    }
    struct disk_inode *former = keep_if_directory(to);
    directory->born++;
    uint64_t born = directory->born;
    directory_set_cached(directory, to, inode, born);
    push_change(directory, (struct disk_change){.kind = DISK_CHANGE_RENAME,
                                                .name = name,
                                                .to = to,
                                                .inode = inode,
                                                .former = former,
                                                .born = born});
    directory_set_cached(directory, name, NULL, 0);
    if (inode->children != NULL) {
        disk_directory_label_all(directory);
    }
}

void disk_directory_exchange(struct disk_directory *directory, struct disk_name *name,
                             struct disk_name *to)
{
    struct disk_inode *inode = name->cached;
    struct disk_inode *former = to->cached;
    ASSERT(inode != former);
    disk_inode_reference(former);
    push_change(directory, (struct disk_change){.kind = DISK_CHANGE_EXCHANGE,
                                                .name = name,
                                                .to = to,
                                                .inode = inode,
                                                .former = former});
    directory_set_cached(directory, to, inode, 0);
    directory_set_cached(directory, name, former, 0);
    if (inode->children != NULL || former->children != NULL) {
        disk_directory_label_all(directory);
    }
}

/* Puts the end of `text` before path[*start], as far as there is room. */
static void prepend(char *path, size_t *start, const char *text)
{
    const size_t length = strlen(text);
    const size_t size = length < *start ? length : *start;
    *start -= size;
    memcpy(path + *start, text + length - size, size);
}

void disk_directory_path(struct disk_place place, bool is_directory,
                         char path[DISK_NAME_BYTES_MAX + 1])
{
    size_t start = DISK_NAME_BYTES_MAX;
    path[start] = '\0';
    prepend(path, &start, is_directory ? "/" : "");
    prepend(path, &start, place.text);
    for (const struct disk_name *name = place.parent->entry; name != NULL && start > 0;
         name = name->parent->entry) {
        prepend(path, &start, "/");
        prepend(path, &start, name->text);
    }
    memmove(path, path + start, DISK_NAME_BYTES_MAX + 1 - start);
}

const char *disk_directory_list(struct disk_directory *directory, uint32_t index)
{
    if (index >= disk_directory_listing(directory)->count) {
        return NULL;
    }
    struct disk_name *name = name_at(&directory->listing, index);
    const bool is_directory = directory->has_tree && disk_inode_is_directory(name->cached);
    if (name->parent == directory->root && !is_directory) {
        return name->text;
    }
    if (name->path == NULL) {
        name->path = arena_alloc(directory->arena, DISK_NAME_BYTES_MAX + 1);
    }
    disk_directory_path(place_of(name), is_directory, name->path);
    return name->path;
}

bool disk_directory_is_within(const struct disk_inode *inode, const struct disk_inode *ancestor)
{
    while (inode != ancestor && inode->entry != NULL) {
        inode = inode->entry->parent;
    }
    return inode == ancestor;
}
