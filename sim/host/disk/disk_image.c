/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An image is a sequence of entries in breadth-first order, beginning with the root directory.
 * Each entry is followed by the length of each page, and then by the pages without their trailing
 * zeros. Installing an image therefore does not touch the contents of large files. A container's
 * unchanged files have no pages. Its pinned inodes without a name come last, and have no parent. */
#include "sim/host/disk/disk_image.h"

#include "sim/base/base.h"
#include "sim/host/disk/disk_state.h"
#include "sim/host/node.h"

#define HOLE     UINT16_MAX /* a page length that marks a hole */
#define RESERVED (HOLE - 1) /* the same for reserved space */

struct entry {
    uint64_t parent; /* the serial of its directory */
    uint64_t serial; /* a serial that has appeared before makes a hard link, without pages */
    uint64_t size;
    uint64_t page_count;
    struct disk_attributes attributes;
    struct disk_origin origin;
    char name[DISK_NAME_BYTES_MAX + 1];
};

struct output {
    FILE *stream; /* NULL: only the size is wanted */
    uint64_t size;
};

static void put(struct output *out, const void *data, size_t size)
{
    out->size += size;
    if (out->stream != NULL && ferror(out->stream) == 0) {
        (void)fwrite(data, 1, size, out->stream);
    }
}

static uint16_t length_of(const struct disk_page *page)
{
    static const uint8_t zeros[32];
    if (!disk_page_has_data(page)) {
        return page == NULL ? HOLE : RESERVED;
    }
    const uint8_t *bytes = disk_page_data(page);
    size_t length = page->there;
    while (length >= sizeof(zeros) &&
           memcmp(bytes + length - sizeof(zeros), zeros, sizeof(zeros)) == 0) {
        length -= sizeof(zeros);
    }
    while (length > 0 && bytes[length - 1] == 0) {
        length--;
    }
    return (uint16_t)length;
}

static void write_entry(const struct disk_inode *inode, const struct disk_name *name,
                        bool has_pages, struct output *out)
{
    struct entry entry;
    memset(&entry, 0, sizeof(entry));
    entry.parent = name != NULL ? name->parent->serial : 0;
    entry.serial = inode->serial;
    entry.size = inode->size;
    entry.page_count = has_pages ? inode->page_limit : 0;
    entry.attributes = inode->attributes;
    entry.origin = inode->origin;
    (void)snprintf(entry.name, sizeof(entry.name), "%s", name != NULL ? name->text : "");
    put(out, &entry, sizeof(entry));
    for (uint64_t i = 0; i < entry.page_count; i++) {
        const uint16_t length = length_of(disk_inode_page(inode, i));
        put(out, &length, sizeof(length));
    }
    for (uint64_t i = 0; i < entry.page_count; i++) {
        const struct disk_page *page = disk_inode_page(inode, i);
        if (disk_page_has_data(page)) {
            put(out, disk_page_data(page), length_of(page));
        }
    }
}

uint64_t disk_image_write(struct sq_env *env, FILE *stream)
{
    struct output out = {.stream = stream};
    const struct disk_inode *root = node_of(env)->disk->directory.root;
    struct vec queue; /* const struct disk_inode *: directories */
    struct map written;
    vec_init(&queue, sizeof(const struct disk_inode *), UINT32_MAX);
    map_init(&written);
    vec_append(&queue, &root);
    write_entry(root, NULL, false, &out);
    for (uint32_t i = 0; i < queue.count; i++) {
        const struct disk_name *name = (*(const struct disk_inode **)vec_at(&queue, i))->children;
        while (name != NULL && name->next_child != NULL) {
            name = name->next_child;
        }
        for (; name != NULL; name = name->previous_child) { /* oldest first */
            const struct disk_inode *inode = name->cached;
            write_entry(inode, name, map_find(&written, inode->serial) == NULL, &out);
            map_put(&written, inode->serial, 0);
            if (disk_inode_is_directory(inode)) {
                vec_append(&queue, &inode);
            }
        }
    }
    const struct disk_inode_table *table = &node_of(env)->disk->inodes;
    for (uint32_t i = 0; i < table->slot_count; i++) {
        const struct disk_inode *inode = disk_inode_at(table, i);
        if (inode->is_live && inode->origin.is_pinned && inode->origin.unseen_links > 0 &&
            map_find(&written, inode->serial) == NULL) {
            write_entry(inode, NULL, true, &out);
        }
    }
    map_release(&written);
    vec_release(&queue);
    return out.size;
}

bool disk_image_is_blank(struct sq_env *env)
{
    return node_of(env)->disk->directory.root->attributes.changed_ns == 0;
}

/* Returns the end of the pages. */
static const uint8_t *share_pages(struct disk_inode_table *table, struct disk_inode *inode,
                                  const uint8_t *lengths, uint64_t count)
{
    const uint8_t *bytes = lengths + (count * sizeof(uint16_t));
    for (uint64_t i = 0; i < count; i++) {
        uint16_t length = 0;
        memcpy(&length, lengths + (i * sizeof(length)), sizeof(length));
        if (length == RESERVED) {
            disk_inode_allocate(table, inode, i * DISK_PAGE_BYTES, DISK_PAGE_BYTES);
        } else if (length != HOLE) {
            disk_inode_share(table, inode, i, bytes, length);
            bytes += length;
        }
    }
    return bytes;
}

static struct disk_inode *inode_of(const struct map *inodes, uint64_t serial)
{
    const uint64_t *found = map_find(inodes, serial);
    return found != NULL ? (struct disk_inode *)(uintptr_t)*found : NULL;
}

bool disk_image_install(struct sq_env *env, const void *data, size_t size)
{
    struct disk *disk = node_of(env)->disk;
    struct disk_directory *tree = &disk->directory;
    const uint8_t *end = (const uint8_t *)data + size;
    uint64_t last_serial = DISK_ROOT_SERIAL;
    struct map inodes; /* by serial */
    ASSERT(disk_image_is_blank(env));
    map_init(&inodes);
    map_put(&inodes, DISK_ROOT_SERIAL, (uint64_t)(uintptr_t)tree->root);
    for (const uint8_t *at = data; at < end;) {
        struct entry entry;
        ASSERT((size_t)(end - at) >= sizeof(entry));
        memcpy(&entry, at, sizeof(entry));
        struct disk_inode *inode = inode_of(&inodes, entry.serial);
        if (inode == NULL) {
            inode = disk_inode_new(tree->inodes, "");
            inode->serial = entry.serial;
            inode->size = entry.size;
            if (entry.origin.is_pinned) {
                disk_inode_reference(inode);
            }
            map_put(&inodes, entry.serial, (uint64_t)(uintptr_t)inode);
            last_serial = entry.serial > last_serial ? entry.serial : last_serial;
        }
        inode->attributes = entry.attributes;
        inode->origin = entry.origin;
        if (entry.parent != 0) {
            const struct disk_place place = {inode_of(&inodes, entry.parent), entry.name};
            ASSERT(place.parent != NULL);
            disk_directory_install(tree, place, inode);
        }
        at = share_pages(tree->inodes, inode, at + sizeof(entry), entry.page_count);
        ASSERT(at <= end);
    }
    tree->inodes->serial = last_serial;
    map_release(&inodes);
    return tree->inodes->used_pages <= (uint64_t)disk->spec->capacity_bytes / DISK_PAGE_BYTES;
}

void disk_image_remove(struct sq_env *env, const char *path)
{
    struct disk_directory *tree = &node_of(env)->disk->directory;
    struct disk_name *name = strlen(path) <= DISK_NAME_BYTES_MAX && path[0] != '\0'
                                 ? disk_directory_find(tree, path)
                                 : NULL;
    if (name != NULL) {
        disk_directory_remove(tree, name);
        disk_directory_settle(tree, tree->sequence);
    }
}
