/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A file's name is its key. The replay of a bundle neither reads nor writes the cache. */
#include "sim/worker/setup/setup_cache.h"

#include "sim/base/host_view.h"
#include "sim/base/order.h"
#include "sim/cache/cache.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#define NAME_SIZE 32

static const struct cache results = {"setup", INT64_C(16) << 30};

static const char *name_of(uint64_t key, char name[NAME_SIZE])
{
    (void)snprintf(name, NAME_SIZE, "%016" PRIx64 ".image", key);
    return name;
}

int setup_cache_lock(uint64_t key)
{
    return host_view_is_watched() ? -1 : cache_lock(&results, key);
}

int setup_cache_open(uint64_t key)
{
    char name[NAME_SIZE];
    return host_view_is_watched() ? -1 : cache_open(&results, name_of(key, name));
}

int setup_cache_scratch(void)
{
    return cache_scratch(&results);
}

void setup_cache_begin(struct setup_draft *draft, uint64_t key)
{
    char name[NAME_SIZE];
    *draft = (struct setup_draft){0};
    if (!host_view_is_watched() && cache_path(&results, name_of(key, name), draft->path)) {
        (void)unlink(draft->path);
        (void)outfile_open(&draft->output, draft->path, OUTFILE_OUTPUT, &draft->err);
    }
    draft->file = draft->output.stream != NULL
                      ? fcntl(fileno(draft->output.stream), F_DUPFD_CLOEXEC, 0)
                      : setup_cache_scratch();
}

/* The cache must not fill the file system, which may also hold the results of the campaign. It
 * takes at most 80% of the space that it could use. */
int setup_cache_reserve(const struct setup_draft *draft, uint64_t size)
{
    if (draft->output.stream == NULL) {
        return 0;
    }
    const uint64_t space = (uint64_t)cache_space(&results);
    const uint64_t limit = min_u64(space - (space / 5), (uint64_t)results.bytes_max);
    if (size > limit) {
        return size > (uint64_t)results.bytes_max ? EFBIG : ENOSPC;
    }
    cache_make_room(&(struct cache){results.name, (int64_t)limit}, (int64_t)size);
    return 0;
}

static void warn(const char *option, const char *reason, const char *advice)
{
    static bool has_warned;
    if (!has_warned && !host_view_is_watched()) {
        (void)fprintf(stderr, "squall: warning: the result of '%s' is not cached: %s%s\n", option,
                      reason, advice);
    }
    has_warned = true;
}

void setup_cache_commit(struct setup_draft *draft, const char *option, int error)
{
    const bool is_open = draft->output.stream != NULL;
    if (!is_open && draft->err.code == ERR_NONE) {
        warn(option, CACHE_MISSING, "");
    } else if (is_open && error == EFBIG) {
        warn(option, "it exceeds 16 GiB, or the host's limit on file sizes", "");
    } else if (is_open && error != 0) {
        warn(option, strerror(error), "; set XDG_CACHE_HOME to a directory with more free space");
    } else if (!is_open || !outfile_commit(&draft->output, &draft->err)) {
        warn(option, draft->err.text, "; set XDG_CACHE_HOME to a writable directory");
    }
}

void setup_cache_end(struct setup_draft *draft)
{
    outfile_discard(&draft->output);
    if (draft->file >= 0) {
        close(draft->file);
    }
}
