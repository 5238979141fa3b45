/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Unpacks a bundle. libarchive only parses it. Each member is created exclusively, in a directory
 * that was reached without following a link, so no member can change anything outside. */
#include "sim/base/architecture.h"
#include "sim/base/cpu_recording.h"
#include "sim/base/json.h"
#include "sim/base/mistakes.h"
#include "sim/base/rooted_path.h"
#include "sim/base/text.h"
#include "sim/cache/scratch_directory.h"
#include "sim/image/libarchive.h"
#include "sim/image/meter.h"
#include "sim/image/run_bundle_format.h"
#include "sim/image/store.h"

#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#define TEXT_BYTES_MAX   (16 << 20)
#define LISTED_BYTES_MAX (INT64_C(1) << 43) /* the file is sparse */
#define HEXADECIMAL      "0123456789abcdef"

struct reader {
    struct archive *archive;
    struct run_bundle_member member; /* the current one; valid until the next */
    struct sha256_sum hash;
    struct sha256 checksum; /* of the members before the current one */
    struct import_meter meter;
    uint64_t format;
    int directory;
    struct vec images;   /* const char *: their members */
    struct map *lacking; /* of the view */
    bool has_elf_file;
    char *chunk;
    struct arena *arena;
    struct err *err;
};

/* A copy that is safe to print. */
static const char *printable(struct arena *arena, const char *text)
{
    static const struct text_escape breaks[] = {{'\n', " "}, {'\r', " "}, {'\0', NULL}};
    struct text out;
    text_init(&out);
    text_add_escaped(&out, text, breaks);
    return text_finish(&out, arena);
}

static bool damaged(const struct reader *reader, const char *reason)
{
    return err_input(reader->err, MISTAKE_DAMAGED_BUNDLE,
                     "the bundle is damaged or incomplete (%.200s). Ask for a new copy",
                     printable(reader->arena, reason));
}

static bool refuse(const struct reader *reader, const char *reason)
{
    return err_input(reader->err, MISTAKE_INVALID_BUNDLE,
                     "the bundle is damaged, or squall has not made it: its member '%.200s' %s",
                     printable(reader->arena, reader->member.name), reason);
}

/* Reports errno, which the bundle or the host has caused. */
static bool fail(const struct reader *reader)
{
    if (errno == EEXIST) {
        return refuse(reader, "occurs twice");
    }
    if (errno == ENOENT || errno == ENOTDIR || errno == ELOOP || errno == ENAMETOOLONG) {
        return refuse(reader,
                      "is not in a directory of the bundle, or has an invalid name or link");
    }
    return err_system(reader->err, MISTAKE_UNWRITABLE_FILE,
                      "cannot unpack '%.200s': %s. Set TMPDIR to another directory",
                      printable(reader->arena, reader->member.name), strerror(errno));
}

/* ------------------------------------------------------------------------------------- members */

static const char *or_empty(const char *text)
{
    return text != NULL ? text : "";
}

static bool next_member(struct reader *reader)
{
    struct archive_entry *entry = NULL;
    const int result = libarchive.read_next_header(reader->archive, &entry);
    if (result != ARCHIVE_OK) {
        return damaged(reader,
                       result == ARCHIVE_EOF ? "it ends early" : libarchive_error(reader->archive));
    }
    struct sha256_sum earlier = reader->hash;
    reader->checksum = sha256_sum_finish(&earlier);
    reader->member = (struct run_bundle_member){or_empty(libarchive.entry_pathname(entry)),
                                                or_empty(libarchive.entry_symlink(entry)),
                                                or_empty(libarchive.entry_hardlink(entry)),
                                                libarchive.entry_mode(entry),
                                                libarchive.entry_mtime(entry),
                                                (uint64_t)libarchive.entry_size(entry)};
    run_bundle_hash_member(&reader->hash, &reader->member);
    const bool is_file = S_ISREG(reader->member.mode) && reader->member.original[0] == '\0';
    return (libarchive.entry_sparse_count(entry) == 0 && (is_file || reader->member.size == 0)) ||
           refuse(reader, "has an invalid size");
}

static bool read_data(struct reader *reader, char *data, size_t size)
{
    for (size_t at = 0; at < size;) {
        const ssize_t got = libarchive.read_data(reader->archive, data + at, size - at);
        if (got <= 0) {
            return damaged(reader, libarchive_error(reader->archive));
        }
        at += (size_t)got;
    }
    sha256_sum_add(&reader->hash, data, size);
    return true;
}

/* Returns the contents of the current member, or NULL. */
static const char *read_text(struct reader *reader, uint64_t bytes_max)
{
    if (reader->member.size > bytes_max) {
        refuse(reader, "is too large");
        return NULL;
    }
    char *text = arena_alloc(reader->arena, reader->member.size + 1);
    return read_data(reader, text, reader->member.size) ? text : NULL;
}

/* ------------------------------------------------------------------------------------ manifest */

static bool read_string(struct reader *reader, const char *value, const char **text)
{
    char *decoded = value != NULL ? json_string(value) : NULL;
    *text = decoded != NULL ? printable(reader->arena, decoded) : "";
    free(decoded);
    return decoded != NULL;
}

static bool read_number(const char *json, const char *key, uint64_t *number)
{
    const char *value = json_find(json, key);
    return value != NULL && json_integer(value, number);
}

/* Every format has these members, so that any squall can name the one that it needs. */
static bool check_version(struct reader *reader, const char *json, struct run_bundle *bundle)
{
    if (!json_is_valid(json) || !read_number(json, "format", &reader->format) ||
        !read_number(json, "engine", &bundle->engine) ||
        !read_string(reader, json_find(json, "squall"), &bundle->version)) {
        return refuse(reader, "is invalid");
    }
    return reader->format == RUN_BUNDLE_FORMAT || reader->format == RUN_BUNDLE_FORMAT_RECORDED ||
           err_input(reader->err, MISTAKE_BUNDLE_VERSION,
                     "the bundle has format %" PRIu64 ", and this squall reads formats up to %d. "
                     "Install squall %.60s or a later version",
                     reader->format, RUN_BUNDLE_FORMAT_RECORDED, bundle->version);
}

static uint64_t key_at(const char *digits)
{
    char key[RUN_BUNDLE_KEY_DIGITS + 1] = "";
    return strtoull(memcpy(key, digits, RUN_BUNDLE_KEY_DIGITS), NULL, 16);
}

static bool read_omitted(struct reader *reader, const char *json, struct host_view *view)
{
    const char *keys = "";
    view->knows_omissions = read_string(reader, json_find(json, "omitted"), &keys);
    const size_t length = strspn(keys, HEXADECIMAL);
    for (size_t at = 0; at + RUN_BUNDLE_KEY_DIGITS <= length; at += RUN_BUNDLE_KEY_DIGITS) {
        map_put(&view->lacking, key_at(keys + at), HOST_EXAMINED);
    }
    return keys[length] == '\0' && length % RUN_BUNDLE_KEY_DIGITS == 0;
}

/* These members may be absent. */
static void read_host(struct reader *reader, const char *json, struct run_bundle *bundle)
{
    (void)read_string(reader, json_find(json, "host_cpu"), &bundle->host_cpu);
    (void)read_string(reader, json_find(json, "kernel"), &bundle->kernel);
    (void)read_string(reader, json_find(json, "glibc"), &bundle->glibc);
    (void)read_string(reader, json_find(json, "architecture"), &bundle->architecture);
}

static bool read_manifest(struct reader *reader, int file, struct run_bundle *bundle)
{
    if (libarchive.read_open_fd(reader->archive, file, RUN_BUNDLE_CHUNK_BYTES) != ARCHIVE_OK ||
        !next_member(reader) || strcmp(reader->member.name, RUN_BUNDLE_MANIFEST) != 0) {
        return err_input(reader->err, MISTAKE_INVALID_BUNDLE,
                         "the file is damaged, or it is not a bundle of `squall replay --pack`");
    }
    const char *json = read_text(reader, TEXT_BYTES_MAX);
    if (json == NULL || !check_version(reader, json, bundle)) {
        return false;
    }
    const struct {
        const char *key;
        const char **text;
    } texts[] = {
        {"scenario", &bundle->file},         {"models", &bundle->models},
        {"digest", &bundle->digest},         {"verdict", &bundle->verdict},
        {"reason", &bundle->reason},         {"directory", &bundle->view.directory},
        {"path", &bundle->view.search_path}, {"squall_directory", &bundle->view.own_directory}};
    bool is_valid = read_number(json, "seed", &bundle->seed) &&
                    read_omitted(reader, json, &bundle->view) &&
                    read_number(json, "cpu_features", &bundle->cpu_features) &&
                    read_number(json, "bytes", &reader->meter.total_bytes);
    for (uint32_t i = 0; i < ARRAY_COUNT(texts) && is_valid; i++) {
        is_valid = read_string(reader, json_find(json, texts[i].key), texts[i].text);
    }
    if (!is_valid || bundle->view.directory[0] != '/' || strlen(bundle->file) >= PATH_MAX ||
        (bundle->digest[0] != '\0' &&
         (strspn(bundle->digest, HEXADECIMAL) != 16 || bundle->digest[16] != '\0'))) {
        return refuse(reader, "is invalid");
    }
    read_host(reader, json, bundle);
    (void)read_string(reader, json_find(json, "episode"), &bundle->episode); /* it may be absent */
    return reader->meter.total_bytes <= RUN_BUNDLE_BYTES_MAX ||
           err_input(reader->err, MISTAKE_BUNDLE_TOO_LARGE, "the bundle has more than %d GiB",
                     RUN_BUNDLE_GIB_MAX);
}

static bool read_scenario(struct reader *reader, struct run_bundle *bundle)
{
    if (!next_member(reader)) {
        return false;
    }
    if (strcmp(reader->member.name, RUN_BUNDLE_SCENARIO) != 0) {
        return refuse(reader, "is in the place of " RUN_BUNDLE_SCENARIO);
    }
    bundle->scenario = read_text(reader, TEXT_BYTES_MAX);
    return bundle->scenario != NULL;
}

static bool read_recording(struct reader *reader, struct run_bundle *bundle)
{
    bundle->recording = NULL;
    bundle->recording_size = 0;
    if (reader->format != RUN_BUNDLE_FORMAT_RECORDED) {
        return true;
    }
    if (!next_member(reader)) {
        return false;
    }
    if (strcmp(reader->member.name, RUN_BUNDLE_RECORDING) != 0) {
        return refuse(reader, "is in the place of " RUN_BUNDLE_RECORDING);
    }
    bundle->recording = read_text(reader, CPU_RECORDING_BYTES_MAX);
    bundle->recording_size = reader->member.size;
    return bundle->recording != NULL &&
           cpu_recording_verify(bundle->recording, bundle->recording_size, reader->err);
}

/* --------------------------------------------------------------------------------------- files */

static bool begins(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

/* Where a member goes: a name in an open directory. */
struct place {
    int directory; /* -1: errno says why there is none */
    char name[NAME_MAX + 1];
};

static bool is_plain_name(const char *name, size_t length)
{
    return length > 0 && length <= NAME_MAX && (length > 2 || strspn(name, ".") < length);
}

/* listed/ and files/ share one tree. The caller closes the directory. */
static struct place find_place(const struct reader *reader, const char *member)
{
    struct place place = {.directory = -1};
    const bool is_image = begins(member, RUN_BUNDLE_IMAGES);
    errno = ENOENT;
    if (!is_image && !begins(member, RUN_BUNDLE_FILES) && !begins(member, RUN_BUNDLE_LISTED)) {
        return place;
    }
    place.directory = openat(reader->directory, is_image ? RUN_BUNDLE_IMAGES : RUN_BUNDLE_FILES,
                             O_PATH | O_DIRECTORY | O_CLOEXEC);
    for (const char *at = strchr(member, '/') + 1; place.directory >= 0;) {
        const size_t length = strcspn(at, "/");
        const int parent = place.directory;
        const bool is_plain = is_plain_name(at, length);
        *(char *)mempcpy(place.name, at, is_plain ? length : 0) = '\0'; /* "" is never found */
        at += length + (at[length] == '/' ? 1 : 0);
        if (is_plain && *at == '\0') {
            break;
        }
        place.directory = openat(parent, place.name, O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
        const int error = errno;
        close(parent);
        errno = error;
    }
    return place;
}

static bool copy_contents(struct reader *reader, int file)
{
    if (reader->member.size > reader->meter.total_bytes - reader->meter.done_bytes) {
        return refuse(reader, "exceeds the size that the bundle declares");
    }
    for (uint64_t left = reader->member.size; left > 0;) {
        const size_t size = left < RUN_BUNDLE_CHUNK_BYTES ? left : RUN_BUNDLE_CHUNK_BYTES;
        if (!read_data(reader, reader->chunk, size)) {
            return false;
        }
        if (left == reader->member.size && size >= SELFMAG &&
            memcmp(reader->chunk, ELFMAG, SELFMAG) == 0) {
            reader->has_elf_file = true;
        }
        errno = ENOSPC; /* for a short write */
        if (write(file, reader->chunk, size) != (ssize_t)size) {
            return fail(reader);
        }
        import_meter_add(&reader->meter, size);
        left -= size;
    }
    return true;
}

/* The key of a member of listed/ in `lacking`. */
static uint64_t key_of(const char *member)
{
    return hash_text(strchr(member, '/'));
}

/* A program can derive the inode numbers in a listing from the sizes. */
static bool set_listed_size(struct reader *reader, int file)
{
    const char *text = read_text(reader, 24);
    char *end = NULL;
    if (text == NULL) {
        return false;
    }
    const int64_t size = strtoll(text, &end, 10);
    if (*end != '\n' || size < 0 || size > LISTED_BYTES_MAX) {
        return refuse(reader, "has an invalid size");
    }
    if (size > 0 && (reader->member.mode & S_IRUSR) != 0) {
        map_put(reader->lacking, key_of(reader->member.name), HOST_READ);
    }
    return ftruncate(file, size) == 0 || fail(reader);
}

static bool create_file(struct reader *reader, const struct place *place)
{
    const struct run_bundle_member *member = &reader->member;
    const struct timespec times[] = {{member->modified_s, 0},
                                     {member->modified_s, member->mode & ROOTED_HIDDEN_BITS}};
    const int file =
        openat(place->directory, place->name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (file < 0) {
        return fail(reader);
    }
    const bool is_listed = begins(member->name, RUN_BUNDLE_LISTED);
    const mode_t mode = member->mode & ALLPERMS & ~(mode_t)ROOTED_HIDDEN_BITS;
    const bool is_fine = (is_listed ? set_listed_size : copy_contents)(reader, file) &&
                         ((fchmod(file, mode) == 0 && futimens(file, times) == 0) || fail(reader));
    close(file);
    return is_fine;
}

static bool create_hard_link(const struct reader *reader, const struct place *place)
{
    const struct place original = find_place(reader, reader->member.original);
    struct stat status;
    const bool is_file =
        original.directory >= 0 &&
        fstatat(original.directory, original.name, &status, AT_SYMLINK_NOFOLLOW) == 0 &&
        S_ISREG(status.st_mode);
    const bool is_linked =
        is_file
            ? linkat(original.directory, original.name, place->directory, place->name, 0) == 0 ||
                  fail(reader)
            : refuse(reader, "is a hard link to something else than a file of the bundle");
    close(original.directory);
    if (is_linked && map_find(reader->lacking, key_of(reader->member.original)) != NULL) {
        map_put(reader->lacking, key_of(reader->member.name), HOST_READ);
    }
    return is_linked;
}

/* A directory stays accessible to its owner, so that squall can fill and remove it. */
static bool create(struct reader *reader, const struct place *place)
{
    const struct run_bundle_member *member = &reader->member;
    const bool is_in_files = begins(member->name, RUN_BUNDLE_FILES);
    if (member->original[0] != '\0') {
        return create_hard_link(reader, place);
    }
    if (S_ISREG(member->mode)) {
        return create_file(reader, place);
    }
    if (S_ISDIR(member->mode) && is_in_files) {
        return (mkdirat(place->directory, place->name, S_IRWXU) == 0 &&
                fchmodat(place->directory, place->name, (member->mode & ALLPERMS) | S_IRWXU, 0) ==
                    0) ||
               fail(reader);
    }
    if (S_ISLNK(member->mode) && is_in_files) {
        return symlinkat(member->target, place->directory, place->name) == 0 || fail(reader);
    }
    return refuse(reader, "has a type that bundles do not contain");
}

static bool unpack_member(struct reader *reader)
{
    const char *name = reader->member.name;
    if (strlen(name) > RUN_BUNDLE_NAME_MAX) {
        return refuse(reader, "has too long a name");
    }
    if (begins(name, RUN_BUNDLE_IMAGES)) {
        const char *key = name + strlen(RUN_BUNDLE_IMAGES);
        if (strspn(key, HEXADECIMAL) != RUN_BUNDLE_KEY_DIGITS ||
            key[RUN_BUNDLE_KEY_DIGITS] != '\0') {
            return refuse(reader, "has an invalid name");
        }
        *(const char **)vec_push(&reader->images) = arena_strdup(reader->arena, name);
    }
    const struct place place = find_place(reader, name);
    const bool is_created = place.directory >= 0 ? create(reader, &place) : fail(reader);
    close(place.directory);
    return is_created;
}

static bool unpack_members(struct reader *reader)
{
    for (uint32_t count = 0; next_member(reader); count++) {
        if (strcmp(reader->member.name, RUN_BUNDLE_CHECKSUM) == 0) {
            const char *checksum = read_text(reader, sizeof(reader->checksum));
            return checksum != NULL && (strcmp(checksum, reader->checksum.hex) == 0 ||
                                        damaged(reader, "its checksum does not match"));
        }
        if (count == RUN_BUNDLE_MEMBERS_MAX) {
            return err_input(reader->err, MISTAKE_BUNDLE_TOO_LARGE,
                             "the bundle has more than %d members", RUN_BUNDLE_MEMBERS_MAX);
        }
        if (!unpack_member(reader)) {
            return false;
        }
    }
    return false;
}

static bool adopt_images(struct reader *reader)
{
    for (uint32_t i = 0; i < reader->images.count; i++) {
        const char *name = *(const char **)vec_at(&reader->images, i);
        const int file = openat(reader->directory, name, O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
        const uint64_t key = key_at(name + strlen(RUN_BUNDLE_IMAGES));
        reader->member.name = name;
        if (file < 0 || !store_add_answer(key, file, reader->err)) {
            return refuse(reader, "is not a valid image");
        }
    }
    return true;
}

static bool open_directory(struct reader *reader, struct run_bundle *bundle)
{
    const char *path =
        scratch_directory_create(HOST_VIEW_ROOT_MAX - strlen(RUN_BUNDLE_FILES), reader->err);
    struct statvfs system;
    if (path == NULL) {
        return false;
    }
    bundle->view.root = arena_printf(reader->arena, "%s/files", path);
    reader->directory = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (reader->directory < 0 || fstatvfs(reader->directory, &system) != 0 ||
        mkdirat(reader->directory, RUN_BUNDLE_IMAGES, S_IRWXU) != 0 ||
        mkdirat(reader->directory, RUN_BUNDLE_FILES, S_IRWXU) != 0 ||
        fchmodat(reader->directory, RUN_BUNDLE_FILES, 0755, 0) != 0) {
        return fail(reader);
    }
    return reader->meter.total_bytes / system.f_frsize <= system.f_bavail || system.f_blocks == 0 ||
           err_input(reader->err, MISTAKE_BUNDLE_TOO_LARGE,
                     "the bundle needs %" PRIu64 " MiB, which '%s' lacks. Set TMPDIR to another "
                     "directory",
                     reader->meter.total_bytes >> 20, path);
}

bool run_bundle_read(const char *path, struct arena *arena, struct run_bundle *bundle,
                     struct err *err)
{
    if (!libarchive_load(err)) {
        return false;
    }
    const int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0) {
        return err_input(err, MISTAKE_UNREADABLE_FILE, "%s", strerror(errno));
    }
    struct reader reader = {.archive = libarchive_new_tar(),
                            .meter = {.action = "unpacking", .name = path},
                            .directory = -1,
                            .lacking = &bundle->view.lacking,
                            .chunk = arena_alloc_raw(arena, RUN_BUNDLE_CHUNK_BYTES),
                            .arena = arena,
                            .err = err};
    sha256_sum_init(&reader.hash);
    map_init(reader.lacking);
    vec_init(&reader.images, sizeof(const char *), RUN_BUNDLE_MEMBERS_MAX);
    (void)libarchive.read_support_filter_gzip(reader.archive);
    const bool is_read = read_manifest(&reader, file, bundle) && read_scenario(&reader, bundle) &&
                         read_recording(&reader, bundle) && open_directory(&reader, bundle) &&
                         unpack_members(&reader) && adopt_images(&reader);
    bundle->has_machine_code = reader.has_elf_file || reader.images.count > 0;
    bundle->view.checksum = hash_text(reader.checksum.hex);
    (void)libarchive.read_free(reader.archive);
    vec_release(&reader.images);
    close(reader.directory);
    close(file);
    return is_read;
}
