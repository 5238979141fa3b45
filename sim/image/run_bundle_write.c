/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes a bundle. The archive has GNU's format, which takes the bytes of names as they are. It
 * names no owners. */
#include "sim/base/json_writer.h"
#include "sim/base/mistakes.h"
#include "sim/base/text.h"
#include "sim/image/libarchive.h"
#include "sim/image/meter.h"
#include "sim/image/run_bundle_format.h"
#include "sim/image/seen_files.h"
#include "sim/image/store.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

struct writer {
    struct archive *archive;
    struct sha256_sum hash;
    struct import_meter meter;
    struct map originals; /* the index of each file's first name, by its identity */
    struct seen_files seen;
    struct vec images; /* struct store_answer */
    char *chunk;
    struct arena *arena;
    struct err *err;
};

static bool fail(const struct writer *writer)
{
    const int error = errno;
    return err_system(writer->err, MISTAKE_UNWRITABLE_FILE, "cannot write the bundle: %s",
                      error > 0 ? strerror(error) : libarchive_error(writer->archive));
}

static bool put_header(struct writer *writer, const struct run_bundle_member *member)
{
    if (strlen(member->name) > RUN_BUNDLE_NAME_MAX) {
        return err_input(writer->err, MISTAKE_BUNDLE_TOO_LARGE,
                         "the path '%.200s...' has more than %d bytes", member->name,
                         RUN_BUNDLE_NAME_MAX);
    }
    struct archive_entry *entry = libarchive.entry_new();
    ASSERT(entry != NULL);
    libarchive.entry_set_pathname(entry, member->name);
    libarchive.entry_set_mode(entry, member->mode);
    libarchive.entry_set_mtime(entry, member->modified_s, 0);
    libarchive.entry_set_size(entry, (int64_t)member->size);
    if (member->original[0] != '\0') {
        libarchive.entry_set_hardlink(entry, member->original);
    } else if (member->target[0] != '\0') {
        libarchive.entry_set_symlink(entry, member->target);
    }
    run_bundle_hash_member(&writer->hash, member);
    const bool is_written = libarchive.write_header(writer->archive, entry) == ARCHIVE_OK;
    libarchive.entry_free(entry);
    return is_written || fail(writer);
}

static bool put_data(struct writer *writer, const void *data, size_t size)
{
    for (size_t at = 0; at < size; at += RUN_BUNDLE_CHUNK_BYTES) {
        const size_t part = size - at < RUN_BUNDLE_CHUNK_BYTES ? size - at : RUN_BUNDLE_CHUNK_BYTES;
        sha256_sum_add(&writer->hash, (const char *)data + at, part);
        import_meter_add(&writer->meter, part);
        if (libarchive.write_data(writer->archive, (const char *)data + at, part) !=
            (ssize_t)part) {
            return fail(writer);
        }
    }
    return true;
}

static bool put_bytes(struct writer *writer, const char *name, const void *data, size_t size)
{
    return put_header(writer, &(struct run_bundle_member){name, "", "", S_IFREG | 0644, 0, size}) &&
           put_data(writer, data, size);
}

/* --------------------------------------------------------------------------------------- files */

static bool put_contents(struct writer *writer, const struct seen_file *file)
{
    const int source = open(file->path, O_RDONLY | O_NONBLOCK | O_NOFOLLOW | O_CLOEXEC);
    int64_t left = file->status.st_size;
    ssize_t size = source >= 0 ? 1 : -1;
    bool is_fine = true;
    while (is_fine && size > 0 &&
           (size = read(source, writer->chunk, RUN_BUNDLE_CHUNK_BYTES)) > 0 && size <= left) {
        is_fine = put_data(writer, writer->chunk, (size_t)size);
        left -= size;
    }
    const char *reason = size < 0 ? strerror(errno) : "it has changed since the run";
    close(source);
    return is_fine &&
           ((size == 0 && left == 0) || err_input(writer->err, MISTAKE_UNREADABLE_FILE,
                                                  "cannot pack '%.700s': %s", file->path, reason));
}

static const char *name_of(const struct writer *writer, const struct seen_file *file)
{
    const bool is_listed = S_ISREG(file->status.st_mode) && !file->has_contents;
    return arena_printf(writer->arena, "%s%s%s", is_listed ? RUN_BUNDLE_LISTED : RUN_BUNDLE_FILES,
                        file->path + 1, S_ISDIR(file->status.st_mode) ? "/" : "");
}

static bool put_file(struct writer *writer, uint32_t index)
{
    const struct seen_file *file = vec_at(&writer->seen.files, index);
    const int64_t modified_s = file->status.st_mtim.tv_sec;
    struct run_bundle_member member = {name_of(writer, file),
                                       file->target,
                                       "",
                                       file->status.st_mode,
                                       modified_s > 0 ? modified_s : 0,
                                       0};
    char size[24];
    if (!S_ISREG(member.mode)) {
        return put_header(writer, &member);
    }
    const uint64_t *first = map_find(&writer->originals, seen_file_identity(file));
    if (first != NULL) {
        member.original = name_of(writer, vec_at(&writer->seen.files, (uint32_t)*first));
        return put_header(writer, &member);
    }
    map_put(&writer->originals, seen_file_identity(file), index);
    if (file->has_contents) {
        member.size = (uint64_t)file->status.st_size;
        return put_header(writer, &member) && put_contents(writer, file);
    }
    member.size = (uint64_t)snprintf(size, sizeof(size), "%jd\n", (intmax_t)file->status.st_size);
    return put_header(writer, &member) && put_data(writer, size, member.size);
}

static void read_records(struct writer *writer, const struct run_bundle_sources *sources,
                         struct host_view *view)
{
    const char *end = sources->records + sources->records_size;
    for (const char *at = sources->records; at < end; at += strlen(at) + 1) {
        if (*at == HOST_SEARCH_PATH) {
            view->search_path = at + 1;
        } else if (*at == HOST_OWN_DIRECTORY) {
            view->own_directory = at + 1;
        } else {
            seen_files_add(&writer->seen, (enum host_record)at[0], at + 1);
        }
    }
    seen_files_finish(&writer->seen);
    for (uint32_t i = 0; i < sources->image_count; i++) {
        struct store_answer answer;
        for (uint32_t at = 0; store_next_request(sources->images[i], &at, &answer);) {
            vec_append(&writer->images, &answer);
        }
    }
}

static bool count(struct writer *writer, struct run_bundle_contents *contents)
{
    for (uint32_t i = 0; i < writer->seen.files.count; i++) {
        const struct seen_file *file = vec_at(&writer->seen.files, i);
        if (file->has_contents) {
            vec_append(&contents->files, (const void *)&file->path);
            contents->bytes += (uint64_t)file->status.st_size;
            if ((file->status.st_mode & S_IROTH) == 0) {
                vec_append(&contents->private_files, (const void *)&file->path);
            }
        } else {
            ++*(S_ISREG(file->status.st_mode) ? &contents->listed_count : &contents->other_count);
        }
    }
    const struct store_answer *images = writer->images.items;
    for (uint32_t i = 0; i < writer->images.count; i++) {
        contents->bytes += i > 0 && images[i].pack == images[i - 1].pack ? 0 : images[i].pack->size;
    }
    writer->meter.total_bytes = contents->bytes;
    return (contents->bytes <= RUN_BUNDLE_BYTES_MAX &&
            writer->seen.files.count + writer->images.count <= RUN_BUNDLE_MEMBERS_MAX) ||
           err_input(writer->err, MISTAKE_BUNDLE_TOO_LARGE,
                     "the run uses more than %d GiB or %d files", RUN_BUNDLE_GIB_MAX,
                     RUN_BUNDLE_MEMBERS_MAX);
}

/* ------------------------------------------------------------------------------- other members */

static int compare_keys(const void *left, const void *right)
{
    return memcmp(left, right, RUN_BUNDLE_KEY_DIGITS);
}

/* Sorted, because the order of a directory's entries differs between file systems. */
static const char *omitted_keys(struct writer *writer)
{
    const struct map *omitted = &writer->seen.omitted;
    const struct map_entry *entry = NULL;
    char *keys = arena_alloc(writer->arena, ((size_t)omitted->count * RUN_BUNDLE_KEY_DIGITS) + 1);
    char *end = keys;
    for (uint32_t at = 0; (entry = map_next(omitted, &at)) != NULL;) {
        end += snprintf(end, RUN_BUNDLE_KEY_DIGITS + 1, "%016" PRIx64, entry->key);
    }
    qsort(keys, omitted->count, RUN_BUNDLE_KEY_DIGITS, compare_keys);
    return keys;
}

static bool put_manifest(struct writer *writer, const struct run_bundle *bundle)
{
    struct text out;
    text_init(&out);
    text_add(&out, "{");
    json_add_count(&out, "format",
                   bundle->recording_size > 0 ? RUN_BUNDLE_FORMAT_RECORDED : RUN_BUNDLE_FORMAT);
    json_add_count(&out, "engine", bundle->engine);
    json_add_count(&out, "seed", bundle->seed);
    json_add_count(&out, "cpu_features", bundle->cpu_features);
    json_add_count(&out, "bytes", writer->meter.total_bytes);
    json_add_string(&out, "squall", bundle->version);
    json_add_string(&out, "scenario", bundle->file);
    json_add_string(&out, "episode", bundle->episode);
    json_add_string(&out, "models", bundle->models);
    json_add_string(&out, "digest", bundle->digest);
    json_add_string(&out, "verdict", bundle->verdict);
    json_add_string(&out, "reason", bundle->reason);
    json_add_string(&out, "architecture", bundle->architecture);
    json_add_string(&out, "host_cpu", bundle->host_cpu);
    json_add_string(&out, "kernel", bundle->kernel);
    json_add_string(&out, "glibc", bundle->glibc);
    json_add_string(&out, "directory", bundle->view.directory);
    json_add_string(&out, "path", bundle->view.search_path);
    json_add_string(&out, "squall_directory", bundle->view.own_directory);
    json_add_string(&out, "omitted", omitted_keys(writer));
    text_add(&out, "}\n");
    const bool is_written = put_bytes(writer, RUN_BUNDLE_MANIFEST, out.data, out.length);
    text_release(&out);
    return is_written;
}

/* Further requests for the same image become hard links. */
static bool put_images(struct writer *writer)
{
    const struct store_answer *images = writer->images.items;
    const char *previous = "";
    bool is_fine = true;
    for (uint32_t i = 0; i < writer->images.count && is_fine; i++) {
        const char *name =
            arena_printf(writer->arena, RUN_BUNDLE_IMAGES "%016" PRIx64, images[i].key);
        is_fine = i > 0 && images[i].pack == images[i - 1].pack
                      ? put_header(writer, &(struct run_bundle_member){name, "", previous,
                                                                       S_IFREG | 0644, 0, 0})
                      : put_bytes(writer, name, images[i].pack->data, images[i].pack->size);
        previous = name;
    }
    return is_fine;
}

static bool put_all(struct writer *writer, int file, const struct run_bundle *bundle)
{
    bool is_fine = (libarchive.write_set_format_gnutar(writer->archive) == ARCHIVE_OK &&
                    libarchive.write_add_filter_gzip(writer->archive) == ARCHIVE_OK &&
                    libarchive.write_set_options(writer->archive,
                                                 "compression-level=2,!timestamp") == ARCHIVE_OK &&
                    libarchive.write_open_fd(writer->archive, file) == ARCHIVE_OK) ||
                   fail(writer);
    is_fine = is_fine && put_manifest(writer, bundle) &&
              put_bytes(writer, RUN_BUNDLE_SCENARIO, bundle->scenario, strlen(bundle->scenario)) &&
              (bundle->recording_size == 0 ||
               put_bytes(writer, RUN_BUNDLE_RECORDING, bundle->recording, bundle->recording_size));
    for (uint32_t i = 0; i < writer->seen.files.count && is_fine; i++) {
        is_fine = put_file(writer, i);
    }
    is_fine = is_fine && put_images(writer);
    const struct sha256 checksum = sha256_sum_finish(&writer->hash);
    return is_fine && put_bytes(writer, RUN_BUNDLE_CHECKSUM, checksum.hex, strlen(checksum.hex)) &&
           (libarchive.write_close(writer->archive) == ARCHIVE_OK || fail(writer));
}

bool run_bundle_write(int file, const struct run_bundle *bundle,
                      const struct run_bundle_sources *sources, struct arena *arena,
                      struct run_bundle_contents *contents, struct err *err)
{
    if (!libarchive_load(err)) {
        return false;
    }
    struct run_bundle complete = *bundle;
    struct writer writer = {.archive = libarchive.write_new(),
                            .meter = {.action = "packing", .name = bundle->file},
                            .chunk = arena_alloc_raw(arena, RUN_BUNDLE_CHUNK_BYTES),
                            .arena = arena,
                            .err = err};
    ASSERT(writer.archive != NULL);
    sha256_sum_init(&writer.hash);
    map_init(&writer.originals);
    seen_files_init(&writer.seen, arena);
    vec_init(&writer.images, sizeof(struct store_answer), UINT32_MAX);
    complete.view = (struct host_view){
        .directory = bundle->view.directory, .search_path = "", .own_directory = ""};
    read_records(&writer, sources, &complete.view);
    const bool is_written = count(&writer, contents) && put_all(&writer, file, &complete);
    (void)libarchive.write_free(writer.archive);
    vec_release(&writer.images);
    seen_files_release(&writer.seen);
    map_release(&writer.originals);
    return is_written;
}
