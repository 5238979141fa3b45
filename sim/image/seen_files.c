/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Repeats each lookup, and keeps every component that it passes. */
#include "sim/image/seen_files.h"

#include "sim/base/hash.h"
#include "sim/base/rooted_path.h"
#include "sim/base/text.h"

#include <dirent.h>
#include <stdio.h>
#include <unistd.h>

void seen_files_init(struct seen_files *seen, struct arena *arena)
{
    vec_init(&seen->files, sizeof(struct seen_file), UINT32_MAX);
    map_init(&seen->indexes);
    map_init(&seen->records);
    map_init(&seen->read);
    map_init(&seen->omitted);
    seen->arena = arena;
}

void seen_files_release(struct seen_files *seen)
{
    vec_release(&seen->files);
    map_release(&seen->indexes);
    map_release(&seen->records);
    map_release(&seen->read);
    map_release(&seen->omitted);
}

uint64_t seen_file_identity(const struct seen_file *file)
{
    return hash_mix(file->status.st_dev, file->status.st_ino);
}

static void normalize(const char *path, struct stat *status)
{
    const mode_t mode = status->st_mode;
    if (!S_ISREG(mode) && !S_ISDIR(mode) && !S_ISLNK(mode)) {
        status->st_mode = S_IFREG;
        status->st_size = 0;
    } else if (S_ISREG(mode) && access(path, R_OK) != 0) {
        status->st_mode &= ~(mode_t)(S_IRUSR | S_IXUSR);
    }
}

/* Returns the entry, which is valid until the next call, or NULL with errno. */
static const struct seen_file *keep(struct seen_files *seen, const char *path)
{
    const uint64_t *index = map_find(&seen->indexes, hash_text(path));
    struct seen_file file = {0};
    char target[PATH_MAX];
    if (index != NULL) {
        return vec_at(&seen->files, (uint32_t)*index);
    }
    if (text_glob("/proc/*", path) || text_glob("/sys/*", path)) {
        errno = ENOENT;
        return NULL;
    }
    const ssize_t length = lstat(path, &file.status) != 0 ? -1
                           : S_ISLNK(file.status.st_mode) ? readlink(path, target, PATH_MAX - 1)
                                                          : 0;
    if (length < 0) {
        return NULL;
    }
    normalize(path, &file.status);
    file.path = arena_strdup(seen->arena, path);
    file.target = arena_strndup(seen->arena, target, (size_t)length);
    map_put(&seen->indexes, hash_text(path), seen->files.count);
    vec_append(&seen->files, &file);
    return vec_at(&seen->files, seen->files.count - 1);
}

static long pass_component(void *context, const char *path, char *target, size_t size)
{
    if (!text_glob("*/.", path) && keep(context, path) == NULL) {
        return -errno;
    }
    const ssize_t length = readlink(path, target, size);
    return length < 0 ? -errno : length;
}

/* A replay takes /dev, /proc and /sys from its own host. */
static void omit(struct seen_files *seen, const char *path)
{
    const char *parent = arena_strndup(seen->arena, path, (size_t)(strrchr(path, '/') - path) + 1);
    const size_t length = strcspn(path + 1, "/") + 1;
    const bool is_of_kernel = (length == 4 && strncmp(path, "/dev", length) == 0) ||
                              (length == 4 && strncmp(path, "/sys", length) == 0) ||
                              (length == 5 && strncmp(path, "/proc", length) == 0);
    if (!is_of_kernel && map_find(&seen->indexes, hash_text(path)) == NULL) {
        map_put(&seen->omitted, hash_text(path), 0);
        map_put(&seen->omitted, hash_text(parent), 0);
    }
}

static void keep_entry(struct seen_files *seen, const char *path)
{
    (void)keep(seen, path);
}

static void visit_entries(struct seen_files *seen, const char *path,
                          void (*visit)(struct seen_files *, const char *))
{
    DIR *directory = opendir(path);
    if (directory == NULL) {
        return;
    }
    for (const struct dirent *entry = readdir(directory); entry != NULL;
         entry = readdir(directory)) {
        char child[PATH_MAX];
        if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0 &&
            snprintf(child, sizeof(child), "%s/%s", path, entry->d_name) < PATH_MAX) {
            visit(seen, child + (child[1] == '/' ? 1 : 0));
        }
    }
    closedir(directory);
}

void seen_files_add(struct seen_files *seen, enum host_record use, const char *path)
{
    const uint64_t key = hash_mix(use, hash_text(path));
    char real[PATH_MAX];
    char rest[PATH_MAX];
    if (map_find(&seen->records, key) != NULL) {
        return;
    }
    map_put(&seen->records, key, 0);
    const struct rooted_lookup lookup = {"", use != HOST_LINK, pass_component, seen};
    if (*rooted_path_resolve(&lookup, path, real, rest) != '\0' || text_glob("*/.", real)) {
        return;
    }
    const size_t length = strlen(real);
    if (length > 1 && real[length - 1] == '/') {
        real[length - 1] = '\0';
    }
    const struct seen_file *file = length > 1 ? keep(seen, real) : NULL;
    if (file != NULL && use != HOST_EXAMINED && S_ISREG(file->status.st_mode) &&
        (file->status.st_mode & S_IRUSR) != 0) {
        map_put(&seen->read, seen_file_identity(file), 0);
    }
    if (use == HOST_LISTED) {
        visit_entries(seen, real, keep_entry);
    } else if (use == HOST_MOUNTED && file != NULL) {
        map_put(&seen->read, seen_file_identity(file), 0);
    }
}

static int compare_paths(const void *left, const void *right)
{
    return strcmp(((const struct seen_file *)left)->path, ((const struct seen_file *)right)->path);
}

void seen_files_finish(struct seen_files *seen)
{
    vec_sort(&seen->files, compare_paths);
    visit_entries(seen, "/", omit);
    for (uint32_t i = 0; i < seen->files.count; i++) {
        struct seen_file *file = vec_at(&seen->files, i);
        const bool is_whole = map_find(&seen->read, seen_file_identity(file)) != NULL;
        file->has_contents = is_whole && S_ISREG(file->status.st_mode);
        if (!is_whole && S_ISDIR(file->status.st_mode)) {
            visit_entries(seen, file->path, omit);
        }
    }
}
