/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A crash moves the stores to mapped files into the page cache. A power loss then leaves the
 * durable files there, by the same rules as the fault. Both views thus copy the page cache. */
#include "sim/debug/copy_files.h"

#include "sim/base/directory.h"
#include "sim/base/mistakes.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/host/fs/fs_shared.h"
#include "sim/host/fs/fs_volume.h"

#include <dirent.h>
#include <unistd.h>

struct copy {
    const struct copy_files_options *options;
    struct copy_files_count *count;
    struct err *err;
    bool has_failed;
    int root;
    struct vec names; /* const char *: the path of the current file, from its end */
    struct vec modes; /* uint32_t: of each name */
};

/* Plugins can use any text as a name, such as "../a" or "a//b". */
static bool is_plain_path(const char *name)
{
    for (const char *at = name;; at += strcspn(at, "/") + 1) {
        const size_t length = strcspn(at, "/");
        if (length <= 2 && strspn(at, ".") == length) {
            return false;
        }
        if (at[length] == '\0') {
            return true;
        }
    }
}

/* Appends a relative path without `.` and `..`. Other names become one percent-encoded name. */
static void add_name(struct text *path, const char *name)
{
    const bool is_plain = is_plain_path(name);
    for (const char *at = name; *at != '\0'; at++) {
        text_printf(path, is_plain || strchr("./%", *at) == NULL ? "%c" : "%%%02X", *at);
    }
}

/* Creates the directory unless it exists, and closes the parent. Returns -1 after an error. */
static int enter(int parent, const char *name, uint32_t mode)
{
    const bool exists = mkdirat(parent, name, (mode & 0777) | 0700) == 0 || errno == EEXIST;
    const int child =
        exists ? openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC) : -1;
    const int error = errno;
    close(parent);
    errno = error;
    return child;
}

/* Holes stay holes. */
static bool write_content(int file, const struct disk_inode *inode)
{
    uint8_t page[DISK_PAGE_BYTES];
    for (uint64_t i = 0; i < inode->page_limit && i * sizeof(page) < inode->size; i++) {
        const size_t size = disk_inode_page(inode, i) != NULL
                                ? disk_inode_read(inode, page, sizeof(page), i * sizeof(page))
                                : 0;
        errno = ENOSPC; /* for a short write */
        if (size > 0 && pwrite(file, page, size, (off_t)(i * sizeof(page))) != (ssize_t)size) {
            return false;
        }
    }
    const int64_t date_ns = max_i64(inode->attributes.modified_ns, 0);
    const struct timespec date = {date_ns / NS_PER_S, date_ns % NS_PER_S};
    (void)futimens(file, (const struct timespec[]){date, date});
    return ftruncate(file, (off_t)inode->size) == 0;
}

static bool write_file(int parent, const char *name, const struct disk_inode *inode)
{
    if (S_ISLNK(inode->attributes.mode)) {
        char target[FS_PATH_SIZE] = "";
        disk_inode_read(inode, target, sizeof(target) - 1, 0);
        return symlinkat(target, parent, name) == 0;
    }
    const int file = openat(parent, name, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC,
                            (inode->attributes.mode & 0777) | 0600);
    if (file < 0) {
        return false;
    }
    const bool is_written = write_content(file, inode);
    const int error = errno;
    const bool is_closed = close(file) == 0;
    errno = is_written ? errno : error;
    return is_written && is_closed;
}

static void push_name(struct copy *copy, const char *name, uint32_t mode)
{
    vec_append(&copy->names, &name);
    vec_append(&copy->modes, &mode);
}

/* Writes the inode at copy->names, with the directories above it. */
static void write_path(struct copy *copy, const struct disk_inode *inode)
{
    struct text path;
    int parent = dup(copy->root);
    size_t done = 0; /* bytes of the path that `parent` covers */
    text_init(&path);
    for (uint32_t i = copy->names.count; i-- > 0 && parent >= 0;) {
        const uint32_t mode = *(uint32_t *)vec_at(&copy->modes, i);
        add_name(&path, *(const char **)vec_at(&copy->names, i));
        text_add(&path, i > 0 || disk_inode_is_directory(inode) ? "/" : "");
        for (char *slash = NULL; parent >= 0 && (slash = strchr(path.data + done, '/')) != NULL;) {
            *slash = '\0';
            parent = enter(parent, path.data + done, slash[1] == '\0' ? mode : 0777);
            *slash = '/';
            done = (size_t)(slash + 1 - path.data);
        }
    }
    const bool is_file = !disk_inode_is_directory(inode);
    if (parent >= 0 && (!is_file || write_file(parent, text_of(&path) + done, inode))) {
        copy->count->files += is_file ? 1 : 0;
        copy->count->bytes += is_file ? inode->size : 0;
    } else if (!copy->has_failed) {
        copy->has_failed = true;
        err_system(copy->err, MISTAKE_UNWRITABLE_FILE, "cannot write '%s/%s': %s",
                   copy->options->directory, text_of(&path), strerror(errno));
    }
    if (parent >= 0) {
        close(parent);
    }
    text_release(&path);
}

/* `place` is NULL for the node's own disk. Files outside a mount's subpath are left out. */
static void copy_entry(struct copy *copy, const struct node *node, const struct disk_name *name,
                       const struct fs_volume_place *place)
{
    const struct disk_inode *inode = name->cached;
    const struct disk_inode *top = inode;
    const uint32_t mode = inode->attributes.mode;
    vec_clear(&copy->names);
    vec_clear(&copy->modes);
    for (; name != NULL && (place == NULL || top->serial != place->root_serial);
         name = top->entry) {
        push_name(copy, name->text, name->cached->attributes.mode);
        top = name->parent;
    }
    if (place != NULL && top->serial != place->root_serial) {
        return;
    }
    if (!S_ISREG(mode) && !S_ISDIR(mode) && !S_ISLNK(mode)) {
        copy->count->special++;
        return;
    }
    if (place != NULL) {
        push_name(copy, place->path + strspn(place->path, "/"), top->attributes.mode);
    }
    if (copy->options->node == NULL) {
        push_name(copy, node->env.name, 0777);
    }
    write_path(copy, inode);
}

static void copy_disk(struct copy *copy, const struct node *node)
{
    const struct vec *listing =
        disk_directory_listing(disk_tree(node->disk, world_now(node->world)));
    for (uint32_t i = 0; i < listing->count; i++) {
        if (!disk_is_from_image(node->disk, i)) {
            copy_entry(copy, node, *(struct disk_name **)vec_at(listing, i), NULL);
        }
    }
}

/* A pod's volume has a file that no node has created only where another mount covers it. */
static void copy_volume(struct copy *copy, const struct node *node, const struct fs_volume *volume)
{
    const bool is_of_pod = volume->pod_kind != FS_POD_NONE;
    const struct vec *listing =
        disk_directory_listing(disk_tree(volume->disk, world_now(node->world)));
    for (uint32_t k = 0; k < volume->places.count && !(is_of_pod && volume->is_temporary); k++) {
        const struct fs_volume_place *place = vec_at(&volume->places, k);
        for (uint32_t i = 0; place->node == node->index && i < listing->count; i++) {
            const struct disk_name *name = *(struct disk_name **)vec_at(listing, i);
            const bool is_cover = is_of_pod && name->cached->authors.creator == 0 &&
                                  !disk_inode_is_directory(name->cached) && name->cached->size == 0;
            if (!disk_is_from_image(volume->disk, i) && !is_cover) {
                copy_entry(copy, node, name, place);
            }
        }
    }
}

static void lose_power(struct world *world, const struct node_set *nodes)
{
    struct fs_shared_outage outage = {.nodes = nodes, .survival = SPEC_SURVIVAL_NOTHING};
    for (uint32_t i = 0; i < world->node_count; i++) {
        if (node_set_has(nodes, i)) {
            fs_shared_power_off(&world->nodes[i], &outage);
            disk_power_loss_of(world->nodes[i].disk, world_now(world), SPEC_SURVIVAL_NOTHING, 0);
        }
    }
}

bool copy_files_check(const char *directory, struct err *err)
{
    uint32_t count = 0;
    DIR *stream = opendir(directory);
    if (stream == NULL) {
        return (errno == ENOENT && directory[0] != '\0') ||
               err_input(err, MISTAKE_UNWRITABLE_FILE, "cannot copy files to '%s': %s", directory,
                         strerror(errno));
    }
    while (readdir(stream) != NULL) {
        count++;
    }
    closedir(stream);
    return count <= 2 || /* `.` and `..` */
           err_input(err, MISTAKE_PROTECTED_FILE,
                     "'%s' is not empty. Choose a new directory for the files", directory);
}

bool copy_files(struct world *world, const struct copy_files_options *options,
                struct copy_files_count *count, struct err *err)
{
    const struct node_set nodes = options->node != NULL ? node_set_range(options->node->index, 1)
                                                        : node_set_range(0, world->node_count);
    struct copy copy = {.options = options, .count = count, .err = err};
    if (!directory_create(options->directory, 0777, err)) {
        return false;
    }
    copy.root = open(options->directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (copy.root < 0) {
        return err_system(err, MISTAKE_UNWRITABLE_FILE, "cannot copy files to '%s': %s",
                          options->directory, strerror(errno));
    }
    for (uint32_t i = 0; i < world->node_count; i++) {
        node_crash(&world->nodes[i], SQ_LIFE_CRASH);
    }
    if (options->is_durable) {
        lose_power(world, &nodes);
    }
    vec_init(&copy.names, sizeof(const char *), UINT32_MAX);
    vec_init(&copy.modes, sizeof(uint32_t), UINT32_MAX);
    for (uint32_t i = 0; i < world->node_count; i++) {
        if (!node_set_has(&nodes, i)) {
            continue;
        }
        copy_disk(&copy, &world->nodes[i]);
        for (const struct fs_volume *volume = world->volumes; volume != NULL;
             volume = volume->next) {
            copy_volume(&copy, &world->nodes[i], volume);
        }
    }
    vec_release(&copy.modes);
    vec_release(&copy.names);
    close(copy.root);
    return !copy.has_failed;
}
