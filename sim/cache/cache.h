/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A directory that keeps files between invocations of squall: $XDG_CACHE_HOME/squall/NAME, or
 * ~/.cache/squall/NAME. Only the user can read it. A file is only ever replaced or removed, never
 * changed, so other processes can keep it mapped. */
#ifndef SQUALL_CACHE_CACHE_H
#define SQUALL_CACHE_CACHE_H

#include <limits.h>
#include <stdint.h>

#define CACHE_MISSING "XDG_CACHE_HOME is not set, and there is no home directory"

struct cache {
    const char *name;
    int64_t bytes_max;
};

/* The path of a file, or of the directory if `name` is "". False: see CACHE_MISSING. */
bool cache_path(const struct cache *cache, const char *name, char path[PATH_MAX]);
/* Creates the directory, and waits until no other process works on this key. Returns a descriptor
 * whose close ends the exclusion, or -1. */
int cache_lock(const struct cache *cache, uint64_t key);
/* Returns a read-only descriptor of the file, or -1. The caller verifies the contents. */
int cache_open(const struct cache *cache, const char *name);
/* Removes the least recently used files until one more of this size fits. */
void cache_make_room(const struct cache *cache, int64_t size);
/* The bytes of the cache's files plus the free bytes of its file system. INT64_MAX: unknown. */
int64_t cache_space(const struct cache *cache);
/* Returns a descriptor of an empty file without a name, or -1 with errno. The file is in the
 * cache's directory if that is writable, else in $TMPDIR, /var/tmp or /tmp. The replay of a bundle
 * leaves the cache alone. */
int cache_scratch(const struct cache *cache);

#endif
