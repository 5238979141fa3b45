/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reports accesses and changes to the observer (fs.h), in the order of Linux's fsnotify. An event
 * on an open file also goes to the directory in which it was opened, so each description follows
 * its name through renames. */
#include "sim/host/fs/fs_volume.h"

#include "sim/base/base.h"

#include <string.h>

static bool has_observer(const struct fs *fs)
{
    return fs->node->fs != NULL && fs->node->fs->is_watched;
}

static bool is_watched(const struct fs *fs)
{
    const struct fs *peer = fs_first_peer(fs);
    while (peer != NULL && !has_observer(peer)) {
        peer = peer->next_peer;
    }
    return peer != NULL;
}

static uint32_t type_of(const struct disk_inode *inode)
{
    return disk_inode_is_directory(inode) ? IN_ISDIR : 0;
}

static void report(const struct fs *fs, struct fs_event event)
{
    for (const struct fs *peer = fs_first_peer(fs); peer != NULL; peer = peer->next_peer) {
        event.is_remote = peer->node != fs->node;
        if (has_observer(peer) && (event.is_remote || peer == fs)) {
            peer->options.observer(peer->env, &event);
        }
    }
}

static void report_self(const struct fs *fs, const struct disk_inode *inode, uint32_t mask)
{
    report(fs, (struct fs_event){.inode = inode->serial, .mask = mask, .name = ""});
}

static void report_entry(const struct fs *fs, const struct fs_place *place, uint32_t mask,
                         uint32_t cookie)
{
    report(fs, (struct fs_event){.inode = place->parent->serial,
                                 .mask = mask,
                                 .cookie = cookie,
                                 .name = place->name});
}

static void report_both(const struct fs *fs, const struct disk_inode *inode,
                        const struct fs_name *name, struct fs_event event)
{
    event.mask |= type_of(inode);
    if (name->directory != 0) {
        event.inode = name->directory;
        event.name = name->text;
        report(fs, event);
    }
    event.inode = inode->serial;
    event.name = "";
    report(fs, event);
}

void fs_name_of(const struct fs_place *place, struct fs_name *name)
{
    ASSERT(place->last == FS_LAST_NAME || place->inode != NULL);
    const struct disk_name *entry = place->last == FS_LAST_NAME ? NULL : place->inode->entry;
    name->directory = place->last == FS_LAST_NAME ? place->parent->serial
                      : entry != NULL             ? entry->parent->serial
                                                  : 0;
    name->removal = 0;
    stpcpy(name->text, place->last == FS_LAST_NAME ? place->name
                       : entry != NULL             ? entry->text
                                                   : "");
}

/* --------------------------------------------------------------------------------------- files */

/* The front end opens a FIFO and carries its data, and either may fail later. */
void fs_event_file(const struct fs *fs, const struct fs_file *file, uint32_t mask)
{
    if (is_watched(fs) && !fs_is_path_only(file) && !S_ISFIFO(file->inode->attributes.mode)) {
        report_both(fs, file->inode, &file->name,
                    (struct fs_event){.mask = mask, .is_unlinked = file->name.removal != 0});
    }
}

void fs_event_target(struct fs *fs, const struct fs_request *request, uint32_t mask)
{
    const struct fs_call *call = request->call;
    const uint32_t how = (call->flags & AT_SYMLINK_NOFOLLOW) != 0 ? 0 : FS_WALK_FOLLOW;
    struct fs_place place;
    struct fs_name name;
    if (!is_watched(fs)) {
        return;
    }
    if (call->path == NULL || call->path[0] == '\0') {
        report_both(fs, request->file->inode, &request->file->name,
                    (struct fs_event){.mask = mask});
    } else if (fs_walk(fs, request, how, &place) == 0 && place.inode != NULL) {
        fs_name_of(&place, &name);
        report_both(fs, place.inode, &name, (struct fs_event){.mask = mask});
    }
}

static struct fs_file *next_open(const struct fs *fs, const struct disk_inode *inode, uint32_t *at)
{
    while (*at < fs->files.count) {
        struct fs_file *file = *(struct fs_file **)vec_at(&fs->files, (*at)++);
        if (file->inode == inode) {
            return file;
        }
    }
    return NULL;
}

static bool has_name(const struct fs_file *file, const struct fs_place *place)
{
    return file->name.removal == 0 && file->name.directory == place->parent->serial &&
           strcmp(file->name.text, place->name) == 0;
}

void fs_event_close(const struct fs *fs, const struct fs_file *file)
{
    fs_event_file(fs, file, fs_is_writable(file) ? IN_CLOSE_WRITE : IN_CLOSE_NOWRITE);
    if (!is_watched(fs) || file->name.removal == 0 || file->inode->links > 0) {
        return;
    }
    const struct fs_file *other = NULL;
    for (uint32_t at = 0; (other = next_open(fs, file->inode, &at)) != NULL;) {
        if (other != file && other->name.removal == file->name.removal) {
            return;
        }
    }
    report_self(fs, file->inode, IN_DELETE_SELF);
}

/* --------------------------------------------------------------------------------------- names */

void fs_event_create(const struct fs *fs, const struct fs_place *place,
                     const struct disk_inode *inode)
{
    if (!disk_inode_is_directory(inode)) { /* only the target of a hard link can have a watch */
        report_self(fs, inode, IN_ATTRIB);
    }
    report_entry(fs, place, IN_CREATE | type_of(inode), 0);
}

/* True if the inode ends with this name. Otherwise another name or an open file keeps it. */
static bool drop_name(struct fs *fs, const struct fs_place *place)
{
    bool is_last = place->inode->links == 1;
    struct fs_file *file = NULL;
    fs->changes++;
    for (uint32_t at = 0; (file = next_open(fs, place->inode, &at)) != NULL;) {
        if (has_name(file, place)) {
            file->name.removal = fs->changes;
            is_last = false;
        }
    }
    return is_last;
}

void fs_event_remove(struct fs *fs, const struct fs_place *place)
{
    if (!disk_inode_is_directory(place->inode)) {
        report_self(fs, place->inode, IN_ATTRIB);
    }
    if (drop_name(fs, place)) {
        report_self(fs, place->inode, IN_DELETE_SELF);
    }
    report_entry(fs, place, IN_DELETE | type_of(place->inode), 0);
}

static void move_name(struct fs *fs, const struct fs_place *from, const struct fs_place *to)
{
    struct fs_file *file = NULL;
    for (uint32_t at = 0; (file = next_open(fs, from->inode, &at)) != NULL;) {
        if (has_name(file, from)) {
            fs_name_of(to, &file->name);
        }
    }
    const uint32_t cookie = (uint32_t)(++fs->changes * FS_MOUNTS + fs->mount);
    report_entry(fs, from, IN_MOVED_FROM | type_of(from->inode), cookie);
    report_entry(fs, to, IN_MOVED_TO | type_of(from->inode), cookie);
}

void fs_event_rename(struct fs *fs, const struct fs_place *from, const struct fs_place *to,
                     bool exchanges)
{
    ASSERT(from->inode != NULL && (to->inode != NULL || !exchanges));
    const bool replaces = to->inode != NULL && !exchanges;
    const bool ends_target = replaces && drop_name(fs, to);
    move_name(fs, from, to);
    if (replaces) {
        report_self(fs, to->inode, IN_ATTRIB | type_of(to->inode));
    }
    report_self(fs, from->inode, IN_MOVE_SELF);
    if (exchanges) {
        move_name(fs, to, from);
        report_self(fs, to->inode, IN_MOVE_SELF);
    } else if (ends_target) {
        report_self(fs, to->inode, IN_DELETE_SELF);
    }
}
