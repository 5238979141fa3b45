/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The form is a `struct head` with little-endian numbers, and then one zlib stream with:
 *
 *     struct cpu_origin
 *     the recording
 *     the scenario's directory, and a NUL
 *     for each file: u64 hash of its contents, its path, and a NUL */
#include "sim/worker/software/cpu_file.h"

#include "analysis/results/recording_rows.h"
#include "sim/base/cpu_recording.h"
#include "sim/base/mistakes.h"
#include "sim/worker/software/inputs.h"

#include <string.h>
#include <zlib.h>

#define MAGIC   "squallCF"
#define VERSION 1

struct head {
    char magic[sizeof(MAGIC) - 1];
    uint32_t version;
    uint32_t recording_size;
    uint32_t inputs_size;
};

static void resize(struct vec *bytes, size_t size)
{
    while (bytes->capacity < size) {
        vec_grow(bytes);
    }
    bytes->count = (uint32_t)size;
}

/* The scenario's directory receives recordings and results, and those above it differ between
 * checkouts. */
static bool is_around(const char *path, const char *directory)
{
    size_t length = strlen(path);
    while (length > 0 &&
           (path[length - 1] == '/' || (length > 1 && memcmp(path + length - 2, "/.", 2) == 0))) {
        length--;
    }
    return strncmp(path, directory, length) == 0 &&
           (directory[length] == '/' || directory[length] == '\0');
}

void cpu_file_pack(const struct cpu_origin *origin, const struct spec_paths *paths,
                   const struct run_result *result, struct map *hashes, struct vec *bytes)
{
    const char *directory = paths->directory;
    struct head head = {.version = VERSION, .recording_size = result->recording.count};
    struct result_input input;
    struct text plain;
    text_init(&plain);
    text_add_bytes(&plain, origin, sizeof(*origin));
    text_add_bytes(&plain, result->recording.items, result->recording.count);
    text_add_bytes(&plain, directory, strlen(directory) + 1);
    for (uint32_t at = 0; result_next_input(result, &at, &input);) {
        uint64_t contents = 0;
        char room[PATH_MAX];
        const char *path = spec_paths_locate(paths, input.path, room);
        if (!is_around(path, directory) && inputs_find_contents(hashes, paths, &input, &contents)) {
            text_add_bytes(&plain, &contents, sizeof(contents));
            text_add_bytes(&plain, path, strlen(path) + 1);
        }
    }
    memcpy(head.magic, MAGIC, sizeof(head.magic));
    head.inputs_size = (uint32_t)(plain.length - sizeof(*origin) - head.recording_size);
    uLongf size = compressBound(plain.length);
    resize(bytes, sizeof(head) + size);
    memcpy(bytes->items, &head, sizeof(head));
    const int status = compress2(vec_at(bytes, sizeof(head)), &size, (const Bytef *)plain.data,
                                 plain.length, Z_BEST_SPEED);
    ASSERT(status == Z_OK);
    resize(bytes, sizeof(head) + size);
    text_release(&plain);
}

void cpu_file_init(struct cpu_file *file)
{
    vec_init(&file->recording, 1, UINT32_MAX);
    text_init(&file->inputs);
}

void cpu_file_release(struct cpu_file *file)
{
    vec_release(&file->recording);
    text_release(&file->inputs);
}

static bool damaged(const char *cause, struct err *err)
{
    return err_input(err, MISTAKE_DAMAGED_RECORDING, "the recording of CPU time is damaged: %s",
                     cause);
}

static bool has_valid_inputs(const struct text *inputs)
{
    size_t at = strlen(text_of(inputs)) + 1;
    while (at + sizeof(uint64_t) < inputs->length) {
        at += sizeof(uint64_t) + strlen(inputs->data + at + sizeof(uint64_t)) + 1;
    }
    return at == inputs->length;
}

static bool inflate_parts(struct cpu_file *file, const struct head *head, const struct vec *bytes,
                          struct err *err)
{
    struct vec *plain = &file->recording;
    const size_t expected = sizeof(file->origin) + head->recording_size + head->inputs_size;
    if (expected > CPU_FILE_BYTES_MAX) {
        return damaged("it declares an impossible size", err);
    }
    uLongf size = expected;
    uLong left = bytes->count - sizeof(*head);
    resize(plain, expected);
    char *data = plain->items;
    if (uncompress2((Bytef *)data, &size, (const Bytef *)bytes->items + sizeof(*head), &left) !=
            Z_OK ||
        size != expected || left != bytes->count - sizeof(*head)) {
        return damaged("it cannot be decompressed, so it was changed or cut short", err);
    }
    memcpy(&file->origin, data, sizeof(file->origin));
    text_clear(&file->inputs);
    text_add_bytes(&file->inputs, data + expected - head->inputs_size, head->inputs_size);
    memmove(data, data + sizeof(file->origin), head->recording_size);
    resize(plain, head->recording_size);
    return has_valid_inputs(&file->inputs) || damaged("its list of files is malformed", err);
}

bool cpu_file_unpack(struct cpu_file *file, const struct vec *bytes, struct err *err)
{
    struct head head;
    if (bytes->count < sizeof(head)) {
        return damaged("it is too short", err);
    }
    memcpy(&head, bytes->items, sizeof(head));
    if (memcmp(head.magic, MAGIC, sizeof(head.magic)) != 0) {
        return damaged("it does not begin like one", err);
    }
    if (head.version != VERSION) {
        return err_input(err, MISTAKE_DAMAGED_RECORDING,
                         "the recording of CPU time has format %u, and this squall reads only "
                         "format %d",
                         head.version, VERSION);
    }
    return inflate_parts(file, &head, bytes, err) &&
           (file->recording.count == 0 ||
            cpu_recording_verify(file->recording.items, file->recording.count, err));
}

bool cpu_file_read_stored(struct results *results, int64_t run_id, struct vec *recording,
                          struct err *err)
{
    struct cpu_file file;
    cpu_file_init(&file);
    const bool is_whole = recording_rows_read(results, run_id, recording, err) &&
                          (cpu_file_unpack(&file, recording, err) ||
                           err_wrap(err, "the results cannot be reused, so pass --restart"));
    vec_clear(recording);
    if (is_whole) {
        vec_append_all(recording, file.recording.items, file.recording.count);
    }
    cpu_file_release(&file);
    return is_whole;
}

/* The length of `path` without its last component. */
static size_t parent_length(const char *path, size_t length)
{
    while (length > 0 && path[--length] != '/') {
    }
    return length;
}

/* The roots of a project are the two directories without the last components that they share. */
static void find_roots(const char *then, const char *now, size_t *then_length, size_t *now_length)
{
    *then_length = strlen(then);
    *now_length = strlen(now);
    for (;;) {
        const size_t left = parent_length(then, *then_length);
        const size_t right = parent_length(now, *now_length);
        if (left == 0 || *then_length - left != *now_length - right ||
            memcmp(then + left, now + right, *then_length - left) != 0) {
            return;
        }
        *then_length = left;
        *now_length = right;
    }
}

bool cpu_file_find_change(const struct cpu_file *file, const char *directory, struct map *hashes,
                          struct text *path)
{
    const char *then = text_of(&file->inputs);
    size_t then_length = 0;
    size_t now_length = 0;
    find_roots(then, directory, &then_length, &now_length);
    for (const char *at = then + strlen(then) + 1; at < then + file->inputs.length;) {
        uint64_t contents = 0;
        memcpy(&contents, at, sizeof(contents));
        const char *name = at + sizeof(contents);
        const bool is_inside = strncmp(name, then, then_length) == 0 && name[then_length] == '/';
        text_clear(path);
        text_add_bytes(path, directory, is_inside ? now_length : 0);
        text_add(path, name + (is_inside ? then_length : 0));
        if (!inputs_have_contents(hashes, text_of(path), contents)) {
            static const struct text_escape breaks[] = {{'\n', " "}, {'\r', " "}, {'\0', NULL}};
            text_clear(path);
            text_add_bytes(path, directory, is_inside ? now_length : 0);
            text_add_escaped(path, name + (is_inside ? then_length : 0), breaks);
            return true;
        }
        at = name + strlen(name) + 1;
    }
    return false;
}
