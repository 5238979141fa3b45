/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A pack is synced before it gets its name, because opening it verifies only the index. */
#include "sim/image/pack_cache.h"

#include "sim/base/architecture.h"
#include "sim/base/diagnostics.h"
#include "sim/base/hash.h"
#include "sim/base/mistakes.h"
#include "sim/base/outfile.h"
#include "sim/cache/cache.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <unistd.h>

#define NAME_SIZE 96

static const struct cache images = {"images", INT64_C(20) << 30};

static void name_of_pack(const char *id, char name[NAME_SIZE])
{
    (void)snprintf(name, NAME_SIZE, "%s." PACK_VERSION "." PACK_REVISION ".pack",
                   id + strlen("sha256:"));
}

/* A multi-platform source has another answer for each architecture that shares the cache. */
static void name_of_alias(uint64_t key, char name[NAME_SIZE])
{
    (void)snprintf(name, NAME_SIZE, "%016" PRIx64 ".alias",
                   hash_mix(key, architecture_own()->elf_machine));
}

bool pack_cache_open(const char *id, struct pack *pack)
{
    char name[NAME_SIZE];
    name_of_pack(id, name);
    const int file = cache_open(&images, name);
    if (file < 0 || !pack_open(pack, file, NULL)) {
        return false;
    }
    const bool is_same = strcmp(pack->digest, id) == 0;
    if (!is_same) {
        pack_close(pack);
    }
    return is_same;
}

int pack_cache_scratch(struct err *err)
{
    const int file = cache_scratch(&images);
    if (file < 0) {
        err_system(err, MISTAKE_UNWRITABLE_FILE,
                   "cannot create a temporary file: %s. Set XDG_CACHE_HOME to a writable directory",
                   strerror(errno));
    }
    return file;
}

bool pack_cache_reopen(int file, struct pack *pack, struct err *err)
{
    char path[32];
    (void)snprintf(path, sizeof(path), "/proc/self/fd/%d", file);
    const int reopened = open(path, O_RDONLY | O_CLOEXEC);
    return reopened >= 0 ? pack_open(pack, reopened, err)
                         : err_system(err, MISTAKE_SYSTEM_ERROR, "cannot open '%s': %s", path,
                                      strerror(errno));
}

/* ------------------------------------------------------------------------------------- imports */

static void warn_uncached(const char *name, const struct err *reason)
{
    diagnostics_warn(MISTAKE_UNWRITABLE_FILE,
                     "the image '%s' is not cached: %s. Set XDG_CACHE_HOME to a writable directory",
                     name, reason->text);
}

/* Opens the output in the cache. False: `reason` says why that is not possible. */
static bool open_output(const char *id, struct outfile *output, char path[PATH_MAX],
                        struct err *reason)
{
    char name[NAME_SIZE];
    name_of_pack(id, name);
    if (!cache_path(&images, name, path)) {
        return err_system(reason, MISTAKE_UNWRITABLE_FILE, CACHE_MISSING);
    }
    (void)unlink(path); /* a damaged pack */
    return outfile_open(output, path, OUTFILE_OUTPUT, reason);
}

static void publish(struct outfile *output, const struct pack *pack, const char *name)
{
    struct err reason = {0};
    cache_make_room(&images, (int64_t)pack->size);
    const bool is_synced =
        fsync(fileno(output->stream)) == 0 ||
        err_system(&reason, MISTAKE_UNWRITABLE_FILE, "cannot sync it: %s", strerror(errno));
    if (!is_synced || !outfile_commit(output, &reason)) {
        warn_uncached(name, &reason);
    }
}

static bool create(const struct manifest *manifest, struct image_archive *archive, const char *name,
                   struct pack *pack, struct err *err)
{
    struct outfile output = {0};
    struct err reason = {0};
    struct tree tree;
    char path[PATH_MAX];
    const bool is_cached = open_output(manifest->id, &output, path, &reason);
    if (!is_cached) {
        warn_uncached(name, &reason);
    }
    const int file = is_cached ? fileno(output.stream) : pack_cache_scratch(err);
    tree_init(&tree, file);
    const bool is_open = file >= 0 && manifest_unpack(manifest, archive, name, &tree, err) &&
                         tree_finish(&tree, PACK_ROOT, err) && pack_cache_reopen(file, pack, err);
    tree_release(&tree);
    if (!is_cached) {
        close(file);
    } else if (is_open) {
        publish(&output, pack, name);
    }
    outfile_discard(&output);
    return is_open;
}

bool pack_cache_import(const struct manifest *manifest, struct image_archive *archive,
                       const char *name, struct pack *pack, struct err *err)
{
    if (pack_cache_open(manifest->id, pack)) {
        return true;
    }
    const int lock = cache_lock(&images, hash_text(manifest->id));
    const bool is_open =
        pack_cache_open(manifest->id, pack) || create(manifest, archive, name, pack, err);
    close(lock);
    return is_open;
}

/* ------------------------------------------------------------------------------------- aliases */

void pack_cache_read_alias(uint64_t key, char text[PACK_DIGEST_SIZE])
{
    char name[NAME_SIZE];
    name_of_alias(key, name);
    const int file = cache_open(&images, name);
    const ssize_t size = file >= 0 ? read(file, text, PACK_DIGEST_SIZE - 1) : 0;
    text[size > 0 ? size : 0] = '\0';
    close(file);
}

void pack_cache_write_alias(uint64_t key, const char *text)
{
    char name[NAME_SIZE];
    char path[PATH_MAX];
    name_of_alias(key, name);
    if (cache_path(&images, name, path)) {
        (void)outfile_write(path, OUTFILE_OUTPUT, text, strlen(text), NULL);
    }
}

/* -------------------------------------------------------------------------------------- noexec */

static bool allows_execution(int file)
{
    void *page = mmap(NULL, PACK_PAGE_BYTES, PROT_READ | PROT_EXEC, MAP_PRIVATE, file, 0);
    return page != MAP_FAILED && munmap(page, PACK_PAGE_BYTES) == 0;
}

bool pack_cache_allow_execution(struct pack *pack, struct err *err)
{
    static const char advice[] = "Set XDG_CACHE_HOME to a directory on another file system";
    static bool has_warned;
    if (allows_execution(pack->file)) {
        return true;
    }
    const int copy = memfd_create("squall-pack", MFD_CLOEXEC);
    off_t offset = 0;
    while (copy >= 0 && sendfile(copy, pack->file, &offset, (size_t)1 << 30) > 0) {
    }
    const bool is_copied = (uint64_t)offset == pack->size && allows_execution(copy);
    const int error = errno;
    pack_close(pack);
    const bool is_open =
        is_copied ? pack_cache_reopen(copy, pack, err)
                  : err_system(err, MISTAKE_NOEXEC_CACHE,
                               "the cache is on a noexec file system, and a copy in memory has "
                               "failed: %s. %s",
                               strerror(error), advice);
    close(copy);
    if (is_open && !has_warned) {
        diagnostics_warn(MISTAKE_NOEXEC_CACHE,
                         "the cache is on a noexec file system, so squall copies images into "
                         "memory. %s",
                         advice);
        has_warned = true;
    }
    return is_open;
}
