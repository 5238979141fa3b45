/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A file's name is its key. The replay of a bundle neither reads nor writes the cache. */
#include "sim/worker/setup_cache.h"

#include "sim/base/host_view.h"
#include "sim/base/outfile.h"
#include "sim/cache/cache.h"

#include <inttypes.h>
#include <unistd.h>

#define NAME_SIZE 32

static const struct cache results = {"setup", INT64_C(1) << 30};

static const char *name_of(uint64_t key, char name[NAME_SIZE])
{
    (void)snprintf(name, NAME_SIZE, "%016" PRIx64 ".image", key);
    return name;
}

int setup_cache_lock(uint64_t key)
{
    return host_view_is_rooted() ? -1 : cache_lock(&results, key);
}

int setup_cache_open(uint64_t key)
{
    char name[NAME_SIZE];
    return host_view_is_rooted() ? -1 : cache_open(&results, name_of(key, name));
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
    char name[NAME_SIZE];
    struct err err = {0};
    if (host_view_is_rooted()) {
        return false;
    }
    if (!cache_path(&results, name_of(key, name), path)) {
        return warn(CACHE_MISSING);
    }
    if (size > (size_t)results.bytes_max) {
        return warn("it is larger than 1 GiB");
    }
    (void)unlink(path);
    cache_make_room(&results, (int64_t)size);
    if (outfile_write(path, OUTFILE_OUTPUT, data, size, &err)) {
        return true;
    }
    char reason[sizeof(err.text) + 64];
    (void)snprintf(reason, sizeof(reason), "%s; set XDG_CACHE_HOME to a writable directory",
                   err.text);
    return warn(reason);
}
