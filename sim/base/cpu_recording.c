/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The stored form has little-endian numbers:
 *
 *     8 bytes  "squallCT"
 *     u32      version
 *     u32      number of segments
 *              for each segment: u64 key, u32 slices, u32 size, and its entries
 *     u64      XXH3 of all preceding bytes */
#include "sim/base/cpu_recording.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"

#include <string.h>
#include <sys/mman.h>

#define MAGIC         "squallCT"
#define MAGIC_SIZE    8
#define VERSION       1
#define HEADER_SIZE   16
#define CHECKSUM_SIZE 8
#define SEGMENT_HEAD  offsetof(struct cpu_segment, bytes)

_Static_assert(__BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__, "numbers are stored as in memory");

struct recording {
    uint64_t measurements;
    uint32_t count;
    uint64_t keys[CPU_RECORDING_SEGMENTS]; /* a search then touches few pages */
    struct cpu_segment segments[CPU_RECORDING_SEGMENTS];
};

static struct recording *recording; /* NULL: it has never been used */

static struct recording *map(void)
{
    struct recording *mapped = mmap(NULL, sizeof(*mapped), PROT_READ | PROT_WRITE,
                                    MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    ASSERT(mapped != MAP_FAILED);
    return mapped;
}

static struct cpu_segment *add(uint64_t key)
{
    recording = recording != NULL ? recording : map();
    if (recording->count == CPU_RECORDING_SEGMENTS) {
        return NULL;
    }
    struct cpu_segment *segment = &recording->segments[recording->count];
    recording->keys[recording->count++] = key;
    segment->key = key;
    segment->slices = segment->size = 0;
    return segment;
}

struct cpu_segment *cpu_recording_segment(uint64_t key)
{
    for (uint32_t i = 0; i < cpu_recording_count(); i++) {
        if (recording->keys[i] == key) {
            return &recording->segments[i];
        }
    }
    return add(key);
}

void cpu_recording_extend(struct cpu_segment *segment, const struct cpu_segment *copy)
{
    ASSERT(copy->key == segment->key && copy->slices >= segment->slices);
    ASSERT(copy->size >= segment->size && copy->size <= CPU_SEGMENT_BYTES);
    memcpy(segment->bytes + segment->size, copy->bytes + segment->size, copy->size - segment->size);
    recording->measurements += copy->slices - segment->slices;
    segment->slices = copy->slices;
    segment->size = copy->size;
}

uint32_t cpu_recording_count(void)
{
    return recording != NULL ? recording->count : 0;
}

void cpu_recording_truncate(uint32_t count)
{
    ASSERT(count <= cpu_recording_count());
    if (recording != NULL) {
        recording->count = count;
    }
}

uint64_t cpu_recording_measurements(void)
{
    return recording != NULL ? recording->measurements : 0;
}

void cpu_recording_detach(void)
{
    struct recording *shared = recording;
    recording = NULL;
    if (shared == NULL) {
        return;
    }
    for (uint32_t i = 0; i < shared->count; i++) {
        const struct cpu_segment *segment = &shared->segments[i];
        memcpy(add(segment->key), segment, SEGMENT_HEAD + segment->size);
    }
    munmap(shared, sizeof(*shared));
}

void cpu_recording_save(struct vec *bytes)
{
    const uint32_t numbers[] = {VERSION, cpu_recording_count()};
    vec_clear(bytes);
    if (cpu_recording_count() == 0) {
        return;
    }
    vec_append_all(bytes, MAGIC, MAGIC_SIZE);
    vec_append_all(bytes, numbers, sizeof(numbers));
    for (uint32_t i = 0; i < recording->count; i++) {
        const struct cpu_segment *segment = &recording->segments[i];
        vec_append_all(bytes, segment, (uint32_t)SEGMENT_HEAD + segment->size);
    }
    const uint64_t checksum = hash_bytes(bytes->items, bytes->count);
    vec_append_all(bytes, &checksum, sizeof(checksum));
}

static bool has_valid_entries(const struct cpu_segment *segment)
{
    uint64_t slices = 0;
    struct cpu_entry entry;
    for (uint32_t at = 0; at < segment->size; slices += (uint64_t)entry.gap + 1) {
        if (!cpu_segment_get(segment, &at, &entry)) {
            return false;
        }
    }
    return slices <= segment->slices;
}

static bool load_segments(const uint8_t *at, const uint8_t *end, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        struct cpu_segment head;
        if ((size_t)(end - at) < SEGMENT_HEAD) {
            return false;
        }
        memcpy(&head, at, SEGMENT_HEAD);
        const size_t size = SEGMENT_HEAD + head.size;
        struct cpu_segment *segment = add(head.key);
        if (segment == NULL || head.size > CPU_SEGMENT_BYTES || (size_t)(end - at) < size) {
            return false;
        }
        memcpy(segment, at, size);
        at += size;
        if (!has_valid_entries(segment)) {
            return false;
        }
    }
    return at == end;
}

/* Returns NULL, or what is wrong. */
static const char *load(const uint8_t *bytes, size_t size)
{
    uint32_t numbers[2];
    uint64_t checksum = 0;
    if (size < HEADER_SIZE + CHECKSUM_SIZE) {
        return "is damaged: it is too short";
    }
    const size_t checked = size - CHECKSUM_SIZE;
    memcpy(numbers, bytes + MAGIC_SIZE, sizeof(numbers));
    memcpy(&checksum, bytes + checked, sizeof(checksum));
    if (memcmp(bytes, MAGIC, MAGIC_SIZE) != 0) {
        return "is damaged: it does not begin like a recording";
    }
    if (checksum != hash_bytes(bytes, checked)) {
        return "is damaged: its checksum differs, so it was changed or cut short";
    }
    if (numbers[0] != VERSION) {
        return "has the format of a newer release of squall";
    }
    return load_segments(bytes + HEADER_SIZE, bytes + checked, numbers[1])
               ? NULL
               : "is damaged: a segment is malformed";
}

bool cpu_recording_load(const void *bytes, size_t size, struct err *err)
{
    cpu_recording_truncate(0);
    const char *problem = load(bytes, size);
    if (problem != NULL) {
        cpu_recording_truncate(0);
        return err_set(err, ERR_INPUT, "the recording of CPU time %s", problem);
    }
    return true;
}
