/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A file's modification time is that of its last use. */
#include "sim/cache/cache.h"

#include "sim/base/directory.h"
#include "sim/base/host_view.h"
#include "sim/base/units.h"
#include "sim/base/vec.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdckdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <time.h>
#include <unistd.h>

#define FILES_MAX    1000
#define LOCK_NAME    "lock"
#define LOCK_OFFSETS INT32_MAX /* some network file systems have no larger offsets */
#define LOCK_POLL_NS (10 * NS_PER_MS)

bool cache_path(const struct cache *cache, const char *name, char path[PATH_MAX])
{
    const char *base = getenv("XDG_CACHE_HOME");
    const bool is_default = base == NULL || base[0] != '/';
    base = is_default ? getenv("HOME") : base;
    /* A missing home directory, such as /nonexistent, must not be created. */
    return base != NULL && base[0] == '/' && (!is_default || access(base, F_OK) == 0) &&
           snprintf(path, PATH_MAX, "%s%s/squall/%s/%s", base, is_default ? "/.cache" : "",
                    cache->name, name) < PATH_MAX;
}

/* The files may contain private keys, so only the user can read the directory. */
static bool create_directory(const struct cache *cache, char path[PATH_MAX])
{
    return cache_path(cache, "", path) && directory_create(path, 0700, NULL);
}

/* The function polls, because a worker that sleeps for long counts as blocked (patience.h). */
int cache_lock(const struct cache *cache, uint64_t key)
{
    char path[PATH_MAX];
    if (!create_directory(cache, path) || !cache_path(cache, LOCK_NAME, path)) {
        return -1;
    }
    const int file = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    struct flock range = {.l_type = F_WRLCK, .l_start = (off_t)(key % LOCK_OFFSETS), .l_len = 1};
    while (file >= 0 && fcntl(file, F_SETLK, &range) != 0 && (errno == EAGAIN || errno == EACCES)) {
        nanosleep(&(struct timespec){0, LOCK_POLL_NS}, NULL);
    }
    return file;
}

int cache_open(const struct cache *cache, const char *name)
{
    char path[PATH_MAX];
    const int file =
        cache_path(cache, name, path) ? open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC) : -1;
    if (file >= 0) {
        (void)futimens(file, NULL);
    }
    return file;
}

struct cached {
    int64_t used_ns;
    int64_t size;
    char name[NAME_MAX + 1];
};

static int compare_newest_first(const void *left, const void *right)
{
    const struct cached *one = left;
    const struct cached *other = right;
    return (one->used_ns < other->used_ns) - (one->used_ns > other->used_ns);
}

/* Also lists the temporary files that interrupted writes have left. Unless the result is NULL, the
 * caller closes it and releases `files`. */
static DIR *list_files(const struct cache *cache, struct vec *files)
{
    char path[PATH_MAX];
    DIR *directory = cache_path(cache, "", path) ? opendir(path) : NULL;
    if (directory == NULL) {
        return NULL;
    }
    vec_init(files, sizeof(struct cached), UINT32_MAX);
    for (const struct dirent *entry = readdir(directory); entry != NULL;
         entry = readdir(directory)) {
        struct stat status;
        if (strcmp(entry->d_name, LOCK_NAME) != 0 &&
            fstatat(dirfd(directory), entry->d_name, &status, AT_SYMLINK_NOFOLLOW) == 0 &&
            !S_ISDIR(status.st_mode)) {
            struct cached *file = vec_push(files);
            file->used_ns = (status.st_mtim.tv_sec * NS_PER_S) + status.st_mtim.tv_nsec;
            file->size = status.st_size;
            (void)snprintf(file->name, sizeof(file->name), "%s", entry->d_name);
        }
    }
    return directory;
}

int64_t cache_space(const struct cache *cache)
{
    struct vec files;
    struct statvfs system;
    DIR *directory = list_files(cache, &files);
    if (directory == NULL) {
        return INT64_MAX;
    }
    int64_t bytes = 0;
    bool is_known = fstatvfs(dirfd(directory), &system) == 0 && system.f_blocks > 0 &&
                    !ckd_mul(&bytes, system.f_bavail, system.f_frsize);
    for (uint32_t i = 0; is_known && i < files.count; i++) {
        const struct cached *file = vec_at(&files, i);
        is_known = !ckd_add(&bytes, bytes, file->size);
    }
    vec_release(&files);
    closedir(directory);
    return is_known ? bytes : INT64_MAX;
}

void cache_make_room(const struct cache *cache, int64_t size)
{
    struct vec files;
    DIR *directory = list_files(cache, &files);
    if (directory == NULL) {
        return;
    }
    vec_sort(&files, compare_newest_first);
    for (uint32_t i = 0; i < files.count; i++) {
        const struct cached *file = vec_at(&files, i);
        if (file->size > cache->bytes_max - size || i + 1 >= FILES_MAX) {
            (void)unlinkat(dirfd(directory), file->name, 0);
        } else {
            size += file->size;
        }
    }
    vec_release(&files);
    closedir(directory);
}

static int scratch_in(const char *directory)
{
    char path[PATH_MAX];
    if (directory == NULL || directory[0] != '/' ||
        snprintf(path, sizeof(path), "%s/.squall-XXXXXX", directory) >= PATH_MAX) {
        return -1;
    }
    const int file = mkostemp(path, O_CLOEXEC);
    if (file >= 0) {
        (void)unlink(path);
    }
    return file;
}

int cache_scratch(const struct cache *cache)
{
    char path[PATH_MAX];
    const bool has_cache = !host_view_is_rooted() && create_directory(cache, path);
    const char *const directories[] = {has_cache ? path : NULL, getenv("TMPDIR"), "/var/tmp",
                                       "/tmp"};
    int file = -1;
    for (uint32_t i = 0; i < ARRAY_COUNT(directories) && file < 0; i++) {
        file = scratch_in(directories[i]);
    }
    return file;
}
