/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A project's directory is often mounted as a whole. The results below it change with every
 * command, so with them no run could be reused or replayed.
 *
 * The walk recurses, at most HOST_FILES_DEPTH_MAX deep. */
#include "sim/image/host_files.h"

#include "sim/base/diagnostics.h"
#include "sim/base/host_view.h"
#include "sim/base/mistakes.h"
#include "sim/base/sha256_sum.h"
#include "sim/image/meter.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define CHUNK_BYTES 65536
#define MODIFIED_S  1000000000 /* some programs take the time 0 for an error */
/* In the header of a results file (analysis/results/schema.sql). */
#define APPLICATION_ID        "SQUL"
#define APPLICATION_ID_OFFSET 68

struct walk {
    struct tree *tree;
    struct sha256_sum hash;
    struct import_meter meter;
    struct text path;
    struct err *err;
    bool keeps_permissions;
    char chunk[CHUNK_BYTES];
};

static bool fail(const struct walk *walk)
{
    return err_input(walk->err, MISTAKE_UNREADABLE_FILE, "cannot read '%.700s': %s",
                     text_of(&walk->path), strerror(errno));
}

/* `mode` replaces the host's. */
static uint32_t create(struct walk *walk, const struct stat *status, uint32_t mode,
                       const char *target)
{
    const struct pack_inode attributes = {.mode = walk->keeps_permissions ? status->st_mode : mode,
                                          .host_mode =
                                              walk->keeps_permissions ? 0 : status->st_mode,
                                          .user = status->st_uid,
                                          .group = status->st_gid,
                                          .modified_s = MODIFIED_S};
    return tree_create(walk->tree, &attributes, target);
}

/* An entry is hashed after its content, with the content's size. */
static void hash_entry(struct walk *walk, uint32_t depth, const char *name, uint32_t inode)
{
    const struct pack_inode *attributes = tree_inode(walk->tree, inode);
    const uint64_t numbers[] = {depth, attributes->mode, attributes->size, strlen(name)};
    sha256_sum_add(&walk->hash, name, strlen(name));
    sha256_sum_add(&walk->hash, numbers, sizeof(numbers));
    if (attributes->host_mode == 0) {
        const uint32_t owner[] = {attributes->user, attributes->group};
        sha256_sum_add(&walk->hash, owner, sizeof(owner));
    }
}

static bool copy_file(struct walk *walk, const struct stat *status, uint32_t *inode)
{
    if (!tree_check_limits(walk->tree, (uint64_t)status->st_size, walk->err)) {
        return false;
    }
    const int file = open(text_of(&walk->path), O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    bool is_fine = file >= 0 || fail(walk);
    *inode = create(walk, status, S_IFREG | ((status->st_mode & S_IXUSR) != 0 ? 0755 : 0644), NULL);
    for (ssize_t size = 1; is_fine && size > 0;) {
        size = read(file, walk->chunk, CHUNK_BYTES);
        is_fine =
            size >= 0 ? tree_append(walk->tree, walk->chunk, (size_t)size, walk->err) : fail(walk);
        if (is_fine) {
            sha256_sum_add(&walk->hash, walk->chunk, (size_t)size);
            import_meter_add(&walk->meter, (uint64_t)size);
        }
    }
    close(file);
    return is_fine;
}

static bool copy_link(struct walk *walk, const struct stat *status, uint32_t *inode)
{
    const ssize_t length = readlink(text_of(&walk->path), walk->chunk, PACK_PATH_MAX);
    if (length <= 0) {
        return fail(walk);
    }
    walk->chunk[length] = '\0';
    sha256_sum_add(&walk->hash, walk->chunk, (size_t)length);
    *inode = create(walk, status, S_IFLNK | 0777, walk->chunk);
    return true;
}

/* True for a directory with a results file, and for a link to one, such as out/latest. */
static bool has_results(struct walk *walk)
{
    char id[4];
    (void)snprintf(walk->chunk, CHUNK_BYTES, "%s/results.sqlite", text_of(&walk->path));
    const int file = open(walk->chunk, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    if (file < 0) {
        return false;
    }
    const bool is_ours = pread(file, id, sizeof(id), APPLICATION_ID_OFFSET) == sizeof(id) &&
                         memcmp(id, APPLICATION_ID, sizeof(id)) == 0;
    close(file);
    return is_ours;
}

static int is_child(const struct dirent *entry)
{
    return strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0;
}

static int compare_names(const struct dirent **left, const struct dirent **right)
{
    return strcmp((*left)->d_name, (*right)->d_name);
}

/* The target of a link is not a part of the mount. */
static void note_use(const struct walk *walk, uint32_t inode)
{
    const bool is_link = S_ISLNK(tree_inode(walk->tree, inode)->mode);
    host_view_note(is_link ? HOST_LINK : HOST_READ, text_of(&walk->path));
}

static bool copy(struct walk *walk, uint32_t depth, uint32_t *inode, bool *is_results);

/* Sets `is_results` if the directory has nothing but results, as out/ does. */
static bool copy_directory(struct walk *walk, uint32_t depth, uint32_t directory, bool *is_results)
{
    struct dirent **entries = NULL;
    const size_t length = walk->path.length;
    const int count = scandir(text_of(&walk->path), &entries, is_child, compare_names);
    bool is_fine = count >= 0 || fail(walk);
    host_view_note(HOST_MOUNTED, text_of(&walk->path));
    *is_results = count > 0;
    for (int i = 0; i < count; i++) {
        uint32_t inode = PACK_NONE;
        bool is_skipped = false;
        text_printf(&walk->path, "/%s", entries[i]->d_name);
        is_fine = is_fine && copy(walk, depth + 1, &inode, &is_skipped);
        if (is_fine && !is_skipped && inode != PACK_NONE) {
            note_use(walk, inode);
            tree_link(walk->tree, directory, entries[i]->d_name, inode);
            hash_entry(walk, depth + 1, entries[i]->d_name, inode);
        }
        *is_results = *is_results && is_skipped;
        walk->path.length = length;
        walk->path.data[length] = '\0';
        free(entries[i]);
    }
    free((void *)entries);
    return is_fine;
}

/* Leaves `inode` unchanged for a socket or device. Only the mount's own path may be a link. */
static bool copy(struct walk *walk, uint32_t depth, uint32_t *inode, bool *is_results)
{
    struct stat status;
    if ((depth == 0 ? stat : lstat)(text_of(&walk->path), &status) != 0) {
        return fail(walk);
    }
    if (depth > HOST_FILES_DEPTH_MAX) {
        return err_input(walk->err, MISTAKE_IMAGE_TOO_LARGE,
                         "the directories are nested more than %d deep", HOST_FILES_DEPTH_MAX);
    }
    if (S_ISREG(status.st_mode)) {
        return copy_file(walk, &status, inode);
    }
    if (!tree_check_limits(walk->tree, 0, walk->err)) {
        return false;
    }
    *is_results = depth > 0 && has_results(walk);
    if (*is_results) {
        return true;
    }
    if (S_ISDIR(status.st_mode)) {
        *inode = create(walk, &status, S_IFDIR | 0755, NULL);
        return copy_directory(walk, depth, *inode, is_results);
    }
    if (S_ISFIFO(status.st_mode) && depth > 0) {
        *inode = create(walk, &status, S_IFIFO | 0644, NULL);
    }
    return !S_ISLNK(status.st_mode) || copy_link(walk, &status, inode);
}

bool host_files_pack(const char *path, bool keeps_permissions, struct tree *tree, struct err *err)
{
    struct walk *walk = calloc(1, sizeof(*walk));
    uint32_t root = PACK_NONE;
    bool is_results = false;
    ASSERT(walk != NULL);
    walk->tree = tree;
    sha256_sum_init(&walk->hash);
    walk->meter = (struct import_meter){.action = "copying", .name = path};
    walk->err = err;
    walk->keeps_permissions = keeps_permissions;
    text_init(&walk->path);
    text_add(&walk->path, host_view_read(path));
    if (access(text_of(&walk->path), F_OK) != 0 && errno == ENOENT) {
        diagnostics_warn(MISTAKE_UNREADABLE_FILE,
                         "mounts: '%s' does not exist, so the node gets an empty directory, which "
                         "belongs to root",
                         path);
        root = tree_create(
            tree, &(struct pack_inode){.mode = S_IFDIR | 0755, .modified_s = MODIFIED_S}, NULL);
    }
    bool is_fine = root != PACK_NONE || copy(walk, 0, &root, &is_results);
    if (is_fine && root == PACK_NONE) {
        is_fine = err_input(err, MISTAKE_INVALID_OPTION,
                            "'%.700s' is a socket, pipe or device. Only files and directories "
                            "can be mounted",
                            path);
    }
    if (is_fine) {
        hash_entry(walk, 0, "", root);
    }
    (void)snprintf(tree->header.digest, PACK_DIGEST_SIZE, "sha256:%s",
                   sha256_sum_finish(&walk->hash).hex);
    text_release(&walk->path);
    free(walk);
    return is_fine && tree_finish(tree, root, err);
}
