/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A file is only ever replaced or removed, never changed, so other processes can keep it mapped.
 * Its modification time is that of its last use. */
#include "sim/worker/setup_cache.h"

#include "sim/base/outfile.h"
#include "sim/base/units.h"
#include "sim/base/vec.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define CACHE_BYTES_MAX (INT64_C(1) << 30)
#define CACHE_FILES_MAX 1000
#define LOCK_OFFSETS    INT32_MAX /* some network file systems have no larger offsets */
#define LOCK_POLL_NS    (10 * NS_PER_MS)
#define SUFFIX          ".image"

/* `name` may be "". False: the user has no cache directory. */
static bool path_of(const char *name, char path[PATH_MAX])
{
    const char *base = getenv("XDG_CACHE_HOME");
    const bool is_default = base == NULL || base[0] != '/';
    base = is_default ? getenv("HOME") : base;
    /* A missing home directory, such as /nonexistent, must not be created. */
    return base != NULL && base[0] == '/' && (!is_default || access(base, F_OK) == 0) &&
           snprintf(path, PATH_MAX, "%s%s/squall/setup/%s", base, is_default ? "/.cache" : "",
                    name) < PATH_MAX;
}

static bool path_of_key(uint64_t key, char path[PATH_MAX])
{
    char name[32];
    (void)snprintf(name, sizeof(name), "%016" PRIx64 SUFFIX, key);
    return path_of(name, path);
}

/* An image may contain private keys, so only the user can read the directory. */
static void make_parents(char *path)
{
    for (char *slash = strchr(path + 1, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        (void)mkdir(path, 0700);
        *slash = '/';
    }
}

/* The function polls, because a worker that sleeps for long counts as blocked (patience.h). */
int setup_cache_lock(uint64_t key)
{
    char path[PATH_MAX];
    if (!path_of("lock", path)) {
        return -1;
    }
    make_parents(path);
    const int file = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    struct flock range = {.l_type = F_WRLCK, .l_start = (off_t)(key % LOCK_OFFSETS), .l_len = 1};
    while (file >= 0 && fcntl(file, F_SETLK, &range) != 0 && (errno == EAGAIN || errno == EACCES)) {
        nanosleep(&(struct timespec){0, LOCK_POLL_NS}, NULL);
    }
    return file;
}

int setup_cache_open(uint64_t key)
{
    char path[PATH_MAX];
    const int file = path_of_key(key, path) ? open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC) : -1;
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

/* Also counts the temporary files that interrupted writes have left. */
static void make_room(int64_t needed)
{
    char path[PATH_MAX];
    DIR *directory = path_of("", path) ? opendir(path) : NULL;
    if (directory == NULL) {
        return;
    }
    struct vec files;
    vec_init(&files, sizeof(struct cached), UINT32_MAX);
    for (const struct dirent *entry = readdir(directory); entry != NULL;
         entry = readdir(directory)) {
        struct stat status;
        if (strstr(entry->d_name, SUFFIX) != NULL &&
            fstatat(dirfd(directory), entry->d_name, &status, AT_SYMLINK_NOFOLLOW) == 0) {
            struct cached *file = vec_push(&files);
            file->used_ns = (status.st_mtim.tv_sec * NS_PER_S) + status.st_mtim.tv_nsec;
            file->size = status.st_size;
            (void)snprintf(file->name, sizeof(file->name), "%s", entry->d_name);
        }
    }
    vec_sort(&files, compare_newest_first);
    for (uint32_t i = 0; i < files.count; i++) {
        const struct cached *file = vec_at(&files, i);
        if (file->size > CACHE_BYTES_MAX - needed || i + 1 >= CACHE_FILES_MAX) {
            (void)unlinkat(dirfd(directory), file->name, 0);
        } else {
            needed += file->size;
        }
    }
    vec_release(&files);
    closedir(directory);
}

static bool warn(const char *reason)
{
    static bool has_warned;
    if (!has_warned) {
        (void)fprintf(stderr, "squall: warning: the result of 'setup' is not cached: %s\n", reason);
    }
    has_warned = true;
    return false;
}

bool setup_cache_store(uint64_t key, const void *data, size_t size)
{
    char path[PATH_MAX];
    struct err err = {0};
    if (!path_of_key(key, path)) {
        return warn("XDG_CACHE_HOME is not set, and there is no home directory");
    }
    if (size > (size_t)CACHE_BYTES_MAX) {
        return warn("it is larger than 1 GiB");
    }
    (void)unlink(path);
    make_room((int64_t)size);
    if (outfile_write(path, OUTFILE_OUTPUT, data, size, &err)) {
        return true;
    }
    char reason[sizeof(err.text) + 64];
    (void)snprintf(reason, sizeof(reason), "%s; set XDG_CACHE_HOME to a writable directory",
                   err.text);
    return warn(reason);
}
