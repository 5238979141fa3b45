/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * `docker save` stores a repeated layer as a symbolic link to the first copy. */
#include "sim/image/archive.h"

#include "sim/base/json.h"
#include "sim/base/mistakes.h"
#include "sim/image/libarchive.h"
#include "sim/image/meter.h"
#include "sim/image/path.h"
#include "sim/image/tree.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define CHUNK_BYTES     65536
#define LINKS_MAX       8
#define MEMBER_NAME_MAX 512 /* the names of both formats are shorter; others are ignored */
#define JSON_TOTAL_MAX  ((size_t)256 << 20)

struct member {
    const char *name;
    const char *target; /* of a link, else NULL */
    uint64_t offset;
    uint64_t size;
};

/* --------------------------------------------------------------------------------- compression */

bool image_archive_is_compressed(int file, uint64_t offset)
{
    static const char *const magics[] = {"\x1f\x8b", "\x28\xb5\x2f\xfd", "\x50\x2a\x4d\x18",
                                         "\xfd\x37zXZ", "BZh"};
    char start[8] = "";
    bool is_compressed = false;
    const bool is_read = pread(file, start, sizeof(start), (off_t)offset) == sizeof(start);
    for (uint32_t i = 0; i < ARRAY_COUNT(magics) && is_read; i++) {
        is_compressed = is_compressed || memcmp(start, magics[i], strlen(magics[i])) == 0;
    }
    return is_compressed;
}

static bool copy_data(struct archive *reader, int to, const char *name, struct err *err)
{
    struct import_meter meter = {.action = "reading", .name = name};
    char chunk[CHUNK_BYTES];
    la_ssize_t size = 0;
    while ((size = libarchive.read_data(reader, chunk, sizeof(chunk))) > 0) {
        import_meter_add(&meter, (uint64_t)size);
        if (meter.done_bytes > TREE_BYTES_MAX) {
            return err_input(err, MISTAKE_IMAGE_TOO_LARGE,
                             "the archive exceeds the limit of %d GiB", TREE_GIB_MAX);
        }
        errno = ENOSPC; /* for a short write */
        if (write(to, chunk, (size_t)size) != size) {
            return err_system(err, MISTAKE_UNWRITABLE_FILE,
                              "cannot write a temporary copy of the archive: %s. Set "
                              "XDG_CACHE_HOME to a directory with enough space",
                              strerror(errno));
        }
    }
    return size == 0 || err_input(err, MISTAKE_INVALID_IMAGE, "cannot decompress the archive: %s",
                                  libarchive_error(reader));
}

bool image_archive_spool(int from, int to, const char *name, struct err *err)
{
    struct archive_entry *entry = NULL;
    if (!libarchive_load(err)) {
        return false;
    }
    struct archive *reader = libarchive_new_decompressor();
    (void)libarchive.read_support_filter_xz(reader);
    (void)libarchive.read_support_filter_bzip2(reader);
    int result = libarchive.read_open_fd(reader, from, CHUNK_BYTES);
    result = result == ARCHIVE_OK ? libarchive.read_next_header(reader, &entry) : result;
    const bool is_copied = result == ARCHIVE_OK ? copy_data(reader, to, name, err)
                                                : result == ARCHIVE_EOF ||
                                                      err_input(err, MISTAKE_INVALID_IMAGE,
                                                                "cannot decompress the archive: %s",
                                                                libarchive_error(reader));
    (void)libarchive.read_free(reader);
    return is_copied;
}

/* ------------------------------------------------------------------------------------- members */

/* `name` is relative to the directory of `beside`. NULL: the result is too long. */
static const char *clean_name(struct arena *arena, const char *beside, const char *name)
{
    char joined[MEMBER_NAME_MAX];
    char clean[PACK_PATH_MAX + 1];
    const int length = snprintf(joined, sizeof(joined), "%s/../%s", beside, name);
    return length < MEMBER_NAME_MAX && image_path_clean(joined, clean) ? arena_strdup(arena, clean)
                                                                       : NULL;
}

static void add_member(struct image_archive *archive, struct archive_entry *entry, uint64_t offset)
{
    const char *path = libarchive.entry_pathname(entry);
    const char *hard = libarchive.entry_hardlink(entry);
    const char *target = hard != NULL ? hard : libarchive.entry_symlink(entry);
    struct member member = {.name = path != NULL ? clean_name(&archive->arena, "", path) : NULL,
                            .offset = offset,
                            .size = (uint64_t)libarchive.entry_size(entry)};
    if (member.name != NULL && target != NULL) {
        member.target =
            clean_name(&archive->arena, hard != NULL || *target == '/' ? "" : member.name, target);
    }
    if (member.name != NULL && (member.target != NULL || S_ISREG(libarchive.entry_mode(entry)))) {
        vec_append(&archive->members, &member);
    }
}

static bool list_members(struct image_archive *archive, struct err *err)
{
    struct archive *reader = libarchive_new_tar();
    struct archive_entry *entry = NULL;
    uint32_t count = 0;
    (void)lseek(archive->file, 0, SEEK_SET);
    int result = libarchive.read_open_fd(reader, archive->file, CHUNK_BYTES);
    while ((result == ARCHIVE_OK || result == ARCHIVE_WARN) &&
           count++ <= IMAGE_ARCHIVE_MEMBERS_MAX) {
        result = libarchive.read_next_header(reader, &entry);
        if (result == ARCHIVE_OK || result == ARCHIVE_WARN) {
            add_member(archive, entry, (uint64_t)libarchive.filter_bytes(reader, 0));
        }
    }
    if (result == ARCHIVE_OK || result == ARCHIVE_WARN) {
        err_input(err, MISTAKE_IMAGE_TOO_LARGE, "the archive has more than %d members",
                  IMAGE_ARCHIVE_MEMBERS_MAX);
    } else if (result != ARCHIVE_EOF) {
        err_input(err, MISTAKE_INVALID_IMAGE, "the file is not a complete tar archive: %s",
                  libarchive_error(reader));
    }
    (void)libarchive.read_free(reader);
    return result == ARCHIVE_EOF;
}

bool image_archive_open(struct image_archive *archive, int file, struct err *err)
{
    struct stat status;
    *archive = (struct image_archive){.file = file};
    vec_init(&archive->members, sizeof(struct member), IMAGE_ARCHIVE_MEMBERS_MAX + 1);
    arena_init(&archive->arena);
    archive->is_directory = fstat(file, &status) == 0 && S_ISDIR(status.st_mode);
    return archive->is_directory || (libarchive_load(err) && list_members(archive, err));
}

void image_archive_close(struct image_archive *archive)
{
    close(archive->file);
    vec_release(&archive->members);
    arena_release(&archive->arena);
}

/* As with tar, the last member of a name counts. */
static const struct member *find_member(const struct image_archive *archive, const char *name)
{
    for (uint32_t i = archive->members.count, links = 0; i > 0 && links < LINKS_MAX;) {
        const struct member *member = vec_at(&archive->members, --i);
        if (strcmp(member->name, name) != 0) {
            continue;
        }
        if (member->target == NULL) {
            return member;
        }
        name = member->target;
        i = archive->members.count;
        links++;
    }
    return NULL;
}

bool image_archive_open_member(struct image_archive *archive, const char *name,
                               struct image_archive_member *member, struct err *err)
{
    char clean[PACK_PATH_MAX + 1];
    struct stat status;
    *member = (struct image_archive_member){.file = -1};
    errno = ENOENT;
    if (image_path_clean(name, clean) && archive->is_directory) {
        member->file = openat(archive->file, clean, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
        if (member->file >= 0 && fstat(member->file, &status) == 0 && S_ISREG(status.st_mode)) {
            member->size = (uint64_t)status.st_size;
        } else if (member->file >= 0) {
            close(member->file);
            return err_input(err, MISTAKE_INVALID_IMAGE, "'%.200s' is not a regular file", name);
        }
    } else if (!archive->is_directory) {
        const struct member *found = find_member(archive, clean);
        if (found != NULL) {
            *member = (struct image_archive_member){fcntl(archive->file, F_DUPFD_CLOEXEC, 0),
                                                    found->offset, found->size};
        }
    }
    return member->file >= 0 ||
           err_input(err, MISTAKE_INVALID_IMAGE, "cannot read '%.200s': %s", name, strerror(errno));
}

/* A file that cannot be read counts, so that reading it reports the cause. */
bool image_archive_has(struct image_archive *archive, const char *name)
{
    return archive->is_directory ? faccessat(archive->file, name, F_OK, 0) == 0 || errno != ENOENT
                                 : find_member(archive, name) != NULL;
}

const char *image_archive_read_json(struct image_archive *archive, const char *name,
                                    struct err *err)
{
    struct image_archive_member member;
    if (!image_archive_open_member(archive, name, &member, err)) {
        return NULL;
    }
    char *text = NULL;
    if (member.size > (uint64_t)IMAGE_ARCHIVE_JSON_MIB_MAX << 20) {
        err_input(err, MISTAKE_IMAGE_TOO_LARGE, "'%.200s' exceeds the limit of %d MiB", name,
                  IMAGE_ARCHIVE_JSON_MIB_MAX);
    } else if (archive->arena.used_bytes > JSON_TOTAL_MAX) {
        err_input(err, MISTAKE_IMAGE_TOO_LARGE, "the manifests exceed the limit of %zu MiB",
                  JSON_TOTAL_MAX >> 20);
    } else {
        text = arena_alloc(&archive->arena, member.size + 1);
        if (pread(member.file, text, member.size, (off_t)member.offset) != (ssize_t)member.size ||
            strlen(text) != member.size || !json_is_valid(text)) {
            err_input(err, MISTAKE_INVALID_IMAGE, "'%.200s' is not valid JSON", name);
            text = NULL;
        }
    }
    close(member.file);
    return text;
}
