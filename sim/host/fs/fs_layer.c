/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds data in a container's writable layer, which a new container would lose. A file counts as
 * data if a program syncs it, unless its path shows that it is temporary. The result is a note, so
 * it changes no event. */
#include "sim/host/fs/fs_state.h"

#include "sim/base/base.h"
#include "sim/base/text.h"
#include "sim/spec/cluster.h"
#include "sim/spec/interference.h"
#include "sim/spec/program.h"

#include <ctype.h>
#include <stdio.h>

/* Kafka and ZooKeeper keep their data in directories below /tmp by default. Kafka, LevelDB and
 * RocksDB name their data files NUMBER.log. */
static bool is_noise(const char *path)
{
    static const char *const patterns[] = {
        "/etc/*",       "/run/*",     "/var/run/*", "/var/lock/*", "/var/log/*",
        "/var/cache/*", "/var/tmp/*", "*/.cache/*", "/tmp/tmp*",   "/tmp/.*",
        "*.pid",        "*.lock",     "*.pyc",      "*.so"};
    const char *name = strrchr(path, '/') + 1;
    bool is_one = (text_glob("/tmp/*", path) && name == path + strlen("/tmp/")) ||
                  (text_glob("*.log", name) && !isdigit((unsigned char)name[0]));
    for (uint32_t i = 0; i < ARRAY_COUNT(patterns); i++) {
        is_one = is_one || text_glob(patterns[i], path);
    }
    return is_one;
}

static const struct spec_group *group_of(const struct node *node)
{
    return spec_part_of(&node->world->spec->groups[node->group_index], node->index);
}

void fs_note(const struct fs *fs, uint32_t kind, const char *text)
{
    struct notes *notes = &fs->node->world->notes;
    const char *group = group_of(fs->node)->name;
    if (!notes_has(notes, kind, fs->node->index, group)) {
        notes_add(notes, kind, fs->node->index, group, text);
        return;
    }
    for (uint32_t i = 0; i < notes->items.count; i++) {
        struct notes_item *note = vec_at(&notes->items, i);
        if (note->kind == kind && note->node == fs->node->index) {
            (void)snprintf(note->text, sizeof(note->text), "%s", text);
        }
    }
}

static void report(const struct fs *fs)
{
    const struct fs_layer *layer = &fs->container->layer;
    struct text text;
    text_init(&text);
    text_printf(&text, "%.40s syncs ", group_of(fs->node)->name);
    for (uint32_t i = 0; i < layer->count; i++) {
        text_printf(&text, "%s'%s'", i > 0 ? ", " : "", layer->paths[i]);
    }
    text_printf(&text, " outside its volumes, so a new container would lose %s",
                layer->count > 1 ? "them" : "it");
    fs_note(fs, interference_note(INTERFERENCE_DATA_OUTSIDE_VOLUMES), text_of(&text));
    text_release(&text);
}

/* The index of a path, which may have been cut, or else the count. */
static uint32_t find_path(const struct fs_layer *layer, const char *path)
{
    uint32_t i = 0;
    while (i < layer->count && strncmp(layer->paths[i], path, FS_LAYER_PATH_SIZE - 1) != 0) {
        i++;
    }
    return i;
}

/* Jobs and clients are not expected to keep files. */
static bool is_in_layer(const struct fs *fs, const struct disk_inode *inode)
{
    if (fs->container == NULL || fs->mount != FS_MOUNT_DISK ||
        (inode->origin.mount != 0 && !fs_point_of(fs, inode)->is_discarded) ||
        !S_ISREG(inode->attributes.mode) || inode->size == 0) {
        return false;
    }
    const struct spec_program *program = spec_program_of(fs->node->group);
    return program->one_shot != SPEC_ONE_SHOT_TRUE && program->protocol != SPEC_PROTOCOL_CLIENT;
}

static void add_path(struct fs *fs, const struct disk_inode *inode)
{
    struct fs_layer *layer = &fs->container->layer;
    const char *path = layer->count < FS_LAYER_PATHS ? fs_path_of_inode(fs, inode) : NULL;
    if (path != NULL && find_path(layer, path) == layer->count && !is_noise(path)) {
        layer->serials[layer->count] = inode->serial;
        (void)snprintf(layer->paths[layer->count++], FS_LAYER_PATH_SIZE, "%.*s",
                       FS_LAYER_PATH_SIZE - 1, path);
    }
}

void fs_layer_on_sync(struct fs *fs, const struct disk_inode *inode)
{
    if (!is_in_layer(fs, inode)) {
        return;
    }
    const uint32_t count = fs->container->layer.count;
    add_path(fs, inode);
    if (fs->container->layer.count > count) {
        report(fs);
    }
}

void fs_layer_on_rename(struct fs *fs, const struct disk_inode *inode)
{
    struct fs_layer *layer = is_in_layer(fs, inode) ? &fs->container->layer : NULL;
    for (uint32_t i = 0; layer != NULL && i < layer->count; i++) {
        if (layer->serials[i] != inode->serial) {
            continue;
        }
        layer->count--;
        layer->serials[i] = layer->serials[layer->count];
        memmove(layer->paths[i], layer->paths[layer->count], FS_LAYER_PATH_SIZE);
        add_path(fs, inode);
        if (layer->count > 0) {
            report(fs);
        }
        return;
    }
}
