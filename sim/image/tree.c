/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A removed entry stays in the tables without an inode. A replaced directory gets a new inode, so
 * the old one's entries become unreachable. tree_finish numbers the reachable inodes breadth
 * first. */
#include "sim/image/tree.h"

#include "sim/base/hash.h"
#include "sim/base/mistakes.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define NO_ENTRY 0 /* entry 0 is not used */

struct inode {
    struct pack_inode stored;
    uint32_t first_entry;   /* of a directory */
    uint32_t own_entry;     /* of a directory: its name */
    uint32_t cleared_layer; /* of a directory: it has nothing from the layers below this one */
    uint32_t number;        /* in the pack */
};

struct entry {
    uint32_t directory;
    uint32_t name;
    uint32_t inode;
    uint32_t layer;
    uint32_t next; /* in the directory */
};

static struct inode *inode_at(const struct tree *tree, uint32_t inode)
{
    return vec_at(&tree->inodes, inode - PACK_ROOT);
}

static struct entry *entry_at(const struct tree *tree, uint32_t index)
{
    return vec_at(&tree->entries, index);
}

static uint32_t add_string(struct text *strings, const char *text)
{
    const size_t offset = strings->length;
    ASSERT(offset < UINT32_MAX / 2);
    text_add_bytes(strings, text, strlen(text) + 1);
    return (uint32_t)offset;
}

void tree_init(struct tree *tree, int file)
{
    *tree = (struct tree){
        .file = file, .size = PACK_PAGE_BYTES, .layer = 1, .header = {.magic = PACK_MAGIC}};
    vec_init(&tree->inodes, sizeof(struct inode), UINT32_MAX);
    vec_init(&tree->entries, sizeof(struct entry), UINT32_MAX);
    map_init(&tree->by_name);
    text_init(&tree->strings);
    (void)add_string(&tree->strings, "");
    (void)vec_push(&tree->entries);
    (void)tree_create(tree, &(struct pack_inode){.mode = S_IFDIR | 0755}, NULL);
    tree_inode(tree, PACK_ROOT)->parent = PACK_ROOT;
}

void tree_release(struct tree *tree)
{
    vec_release(&tree->inodes);
    vec_release(&tree->entries);
    map_release(&tree->by_name);
    text_release(&tree->strings);
}

bool tree_check_limits(const struct tree *tree, uint64_t size, struct err *err)
{
    if (size > TREE_BYTES_MAX || tree->size + size > TREE_BYTES_MAX) {
        return err_input(err, MISTAKE_IMAGE_TOO_LARGE, "the files exceed the limit of %d GiB",
                         TREE_GIB_MAX);
    }
    if (tree->inodes.count > TREE_FILES_MAX || tree->entries.count > TREE_FILES_MAX) {
        return err_input(err, MISTAKE_IMAGE_TOO_LARGE, "there are more than %d files",
                         TREE_FILES_MAX);
    }
    return tree->strings.length <= (size_t)TREE_NAME_MIB_MAX << 20 ||
           err_input(err, MISTAKE_IMAGE_TOO_LARGE, "the file names exceed the limit of %d MiB",
                     TREE_NAME_MIB_MAX);
}

/* -------------------------------------------------------------------------------------- inodes */

static uint64_t next_page(uint64_t offset)
{
    return (offset + PACK_PAGE_BYTES - 1) / PACK_PAGE_BYTES * PACK_PAGE_BYTES;
}

uint32_t tree_create(struct tree *tree, const struct pack_inode *attributes, const char *target)
{
    struct inode *inode = vec_push(&tree->inodes);
    ASSERT((target != NULL) == S_ISLNK(attributes->mode));
    inode->stored = (struct pack_inode){.mode = attributes->mode,
                                        .user = attributes->user,
                                        .group = attributes->group,
                                        .host_mode = attributes->host_mode,
                                        .modified_s = attributes->modified_s};
    if (target != NULL) {
        inode->stored.offset = add_string(&tree->strings, target);
        inode->stored.size = strlen(target);
    } else if (S_ISREG(attributes->mode)) {
        tree->size = next_page(tree->size);
        inode->stored.offset = tree->size;
    }
    return tree->inodes.count;
}

static bool write_at(int file, const char *data, size_t size, uint64_t offset, struct err *err)
{
    while (size > 0) {
        const ssize_t written = pwrite(file, data, size, (off_t)offset);
        if (written <= 0) {
            return err_system(err, MISTAKE_UNWRITABLE_FILE,
                              "cannot write the unpacked files: %s. Set XDG_CACHE_HOME to a "
                              "directory with enough space",
                              strerror(errno));
        }
        data += written;
        size -= (size_t)written;
        offset += (uint64_t)written;
    }
    return true;
}

bool tree_append(struct tree *tree, const void *data, size_t size, struct err *err)
{
    struct pack_inode *inode = tree_inode(tree, tree->inodes.count);
    ASSERT(S_ISREG(inode->mode));
    if (!tree_check_limits(tree, size, err) || !write_at(tree->file, data, size, tree->size, err)) {
        return false;
    }
    inode->size += size;
    tree->size += size;
    return true;
}

struct pack_inode *tree_inode(const struct tree *tree, uint32_t inode)
{
    return &inode_at(tree, inode)->stored;
}

const char *tree_target(const struct tree *tree, uint32_t inode)
{
    ASSERT(S_ISLNK(tree_inode(tree, inode)->mode));
    return tree->strings.data + tree_inode(tree, inode)->offset;
}

/* --------------------------------------------------------------------------------------- names */

/* Returns the name's entry, or NO_ENTRY and the key at which it belongs. */
static uint32_t find(const struct tree *tree, uint32_t directory, const char *name, uint64_t *key)
{
    for (*key = hash_mix(hash_text(name), directory);; ++*key) {
        const uint64_t *index = map_find(&tree->by_name, *key);
        if (index == NULL) {
            return NO_ENTRY;
        }
        const struct entry *entry = entry_at(tree, (uint32_t)*index);
        if (entry->directory == directory && strcmp(tree->strings.data + entry->name, name) == 0) {
            return (uint32_t)*index;
        }
    }
}

uint32_t tree_lookup(const struct tree *tree, uint32_t directory, const char *name)
{
    uint64_t key = 0;
    return entry_at(tree, find(tree, directory, name, &key))->inode;
}

void tree_link(struct tree *tree, uint32_t directory, const char *name, uint32_t inode)
{
    uint64_t key = 0;
    uint32_t index = find(tree, directory, name, &key);
    ASSERT(S_ISDIR(tree_inode(tree, directory)->mode));
    if (index == NO_ENTRY) {
        index = tree->entries.count;
        vec_append(&tree->entries, &(struct entry){.directory = directory,
                                                   .name = add_string(&tree->strings, name),
                                                   .next = inode_at(tree, directory)->first_entry});
        inode_at(tree, directory)->first_entry = index;
        map_put(&tree->by_name, key, index);
    }
    entry_at(tree, index)->inode = inode;
    if (inode != PACK_NONE && S_ISDIR(tree_inode(tree, inode)->mode)) {
        inode_at(tree, inode)->own_entry = index;
        tree_inode(tree, inode)->parent = directory;
    }
    while (index != NO_ENTRY && entry_at(tree, index)->layer != tree->layer) {
        entry_at(tree, index)->layer = tree->layer;
        index = inode_at(tree, entry_at(tree, index)->directory)->own_entry;
    }
}

/* Removes the entry, or adds it to `pending` if it is a directory of the current layer. */
static void white_out_entry(struct tree *tree, struct entry *entry, struct vec *pending)
{
    if (entry->layer != tree->layer) {
        entry->inode = PACK_NONE;
    } else if (entry->inode != PACK_NONE && S_ISDIR(tree_inode(tree, entry->inode)->mode)) {
        vec_append(pending, &entry->inode);
    }
}

void tree_white_out(struct tree *tree, uint32_t directory, const char *name)
{
    struct vec pending; /* uint32_t: directories */
    uint64_t key = 0;
    vec_init(&pending, sizeof(uint32_t), UINT32_MAX);
    if (name == NULL) {
        vec_append(&pending, &directory);
    } else {
        white_out_entry(tree, entry_at(tree, find(tree, directory, name, &key)), &pending);
    }
    while (pending.count > 0) {
        struct inode *inode = inode_at(tree, *(uint32_t *)vec_pop(&pending));
        uint32_t index = inode->cleared_layer != tree->layer ? inode->first_entry : NO_ENTRY;
        inode->cleared_layer = tree->layer;
        for (; index != NO_ENTRY; index = entry_at(tree, index)->next) {
            white_out_entry(tree, entry_at(tree, index), &pending);
        }
    }
    vec_release(&pending);
}

/* --------------------------------------------------------------------------------------- index */

void tree_add_to_field(struct tree *tree, enum pack_field field, const char *text)
{
    struct pack_stored_list *list = &tree->header.fields[field];
    const uint32_t offset = add_string(&tree->strings, text);
    list->text = list->count++ == 0 ? offset : list->text;
}

static int compare_names(const void *left, const void *right)
{
    return strcmp(((const struct pack_entry *)left)->name,
                  ((const struct pack_entry *)right)->name);
}

/* Lists a directory's entries in order, without devices. */
static void list(const struct tree *tree, const struct inode *directory, struct vec *children)
{
    vec_clear(children);
    for (uint32_t i = directory->first_entry; i != NO_ENTRY; i = entry_at(tree, i)->next) {
        const struct entry *entry = entry_at(tree, i);
        const uint32_t mode = entry->inode != PACK_NONE ? tree_inode(tree, entry->inode)->mode : 0;
        if (S_ISREG(mode) || S_ISDIR(mode) || S_ISLNK(mode) || S_ISFIFO(mode)) {
            vec_append(children,
                       &(struct pack_entry){tree->strings.data + entry->name, entry->inode});
        }
    }
    vec_sort(children, compare_names);
}

/* `order` begins with the root, and gets the other reachable inodes. */
static void number_inodes(struct tree *tree, struct vec *order, struct vec *entries)
{
    struct vec children;
    vec_init(&children, sizeof(struct pack_entry), UINT32_MAX);
    for (uint32_t i = 0; i < order->count; i++) {
        struct inode *directory = inode_at(tree, *(uint32_t *)vec_at(order, i));
        if (!S_ISDIR(directory->stored.mode)) {
            continue;
        }
        list(tree, directory, &children);
        directory->stored.offset = entries->count;
        directory->stored.size = children.count;
        directory->stored.links++;
        for (uint32_t k = 0; k < children.count; k++) {
            const struct pack_entry *child = vec_at(&children, k);
            struct inode *inode = inode_at(tree, child->inode);
            if (inode->stored.links++ == 0) {
                vec_append(order, &child->inode);
                inode->number = order->count;
            }
            if (S_ISDIR(inode->stored.mode)) {
                inode->stored.parent = directory->number;
                directory->stored.links++;
            }
            vec_append(entries, &(struct pack_stored_entry){
                                    (uint32_t)(child->name - tree->strings.data), inode->number});
        }
    }
    vec_release(&children);
}

bool tree_finish(struct tree *tree, uint32_t root, struct err *err)
{
    struct pack_header *header = &tree->header;
    struct vec order;
    struct vec entries;
    struct text index;
    vec_init(&order, sizeof(uint32_t), UINT32_MAX);
    vec_init(&entries, sizeof(struct pack_stored_entry), UINT32_MAX);
    text_init(&index);
    vec_append(&order, &root);
    inode_at(tree, root)->number = PACK_ROOT;
    tree_inode(tree, root)->links = 1;
    tree_inode(tree, root)->parent = S_ISDIR(tree_inode(tree, root)->mode) ? PACK_ROOT : PACK_NONE;
    number_inodes(tree, &order, &entries);
    for (uint32_t i = 0; i < order.count; i++) {
        text_add_bytes(&index, tree_inode(tree, *(uint32_t *)vec_at(&order, i)),
                       sizeof(struct pack_inode));
    }
    if (entries.count > 0) {
        text_add_bytes(&index, entries.items, (size_t)entries.count * entries.item_size);
    }
    text_add_bytes(&index, tree->strings.data, tree->strings.length);
    header->index = next_page(tree->size);
    header->inode_count = order.count;
    header->entry_count = entries.count;
    header->string_bytes = tree->strings.length;
    header->checksum = pack_checksum(header, index.data, index.length);
    tree->size = header->index + index.length;
    const bool is_written = write_at(tree->file, index.data, index.length, header->index, err) &&
                            write_at(tree->file, (const char *)header, sizeof(*header), 0, err);
    text_release(&index);
    vec_release(&entries);
    vec_release(&order);
    return is_written;
}
