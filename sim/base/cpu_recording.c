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
#include "sim/base/mistakes.h"

#include <string.h>
#include <sys/mman.h>

#define MAGIC         "squallCT"
#define MAGIC_SIZE    8
#define VERSION       1
#define HEADER_SIZE   16
#define CHECKSUM_SIZE 8
#define SEGMENT_HEAD  offsetof(struct cpu_segment, bytes)

static_assert(__BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__, "numbers are stored as in memory");

struct recording {
    uint64_t measurements;
    uint32_t count;
    uint64_t keys[CPU_RECORDING_SEGMENTS]; /* a search then touches few pages */
    bool is_used[CPU_RECORDING_SEGMENTS];
    struct cpu_segment segments[CPU_RECORDING_SEGMENTS];
};

static struct recording *recording; /* NULL: it has never been used */
static int64_t host_ns;
static bool is_preemptive;

void cpu_recording_share(void)
{
    if (recording == NULL) {
        recording = mmap(NULL, sizeof(*recording), PROT_READ | PROT_WRITE,
                         MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
        ASSERT(recording != MAP_FAILED);
    }
}

static struct cpu_segment *add(uint64_t key)
{
    cpu_recording_share();
    if (recording->count == CPU_RECORDING_SEGMENTS) {
        return NULL;
    }
    struct cpu_segment *segment = &recording->segments[recording->count];
    recording->is_used[recording->count] = true;
    recording->keys[recording->count++] = key;
    segment->key = key;
    segment->slices = segment->size = 0;
    return segment;
}

static void add_copy(const struct cpu_segment *segment, bool is_used)
{
    struct cpu_segment *copy = add(segment->key);
    ASSERT(copy != NULL);
    memcpy(copy, segment, SEGMENT_HEAD + segment->size);
    recording->is_used[recording->count - 1] = is_used;
}

struct cpu_segment *cpu_recording_segment(uint64_t key)
{
    for (uint32_t i = 0; i < cpu_recording_count(); i++) {
        if (recording->keys[i] == key) {
            recording->is_used[i] = true;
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
        add_copy(&shared->segments[i], shared->is_used[i]);
    }
    munmap(shared, sizeof(*shared));
}

int64_t cpu_recording_host_ns(void)
{
    return host_ns;
}

void cpu_recording_set_host_ns(int64_t ns)
{
    host_ns = ns;
}

bool cpu_recording_is_preemptive(void)
{
    return is_preemptive;
}

void cpu_recording_set_preemptive(bool is_set)
{
    is_preemptive = is_set;
}

static void save(struct vec *bytes, bool skips_unused)
{
    uint32_t numbers[] = {VERSION, 0};
    vec_clear(bytes);
    for (uint32_t i = 0; i < cpu_recording_count(); i++) {
        numbers[1] += recording->is_used[i] || !skips_unused ? 1 : 0;
    }
    if (numbers[1] == 0) {
        return;
    }
    vec_append_all(bytes, MAGIC, MAGIC_SIZE);
    vec_append_all(bytes, numbers, sizeof(numbers));
    for (uint32_t i = 0; i < recording->count; i++) {
        const struct cpu_segment *segment = &recording->segments[i];
        if (recording->is_used[i] || !skips_unused) {
            vec_append_all(bytes, segment, (uint32_t)SEGMENT_HEAD + segment->size);
        }
    }
    const uint64_t checksum = hash_bytes(bytes->items, bytes->count);
    vec_append_all(bytes, &checksum, sizeof(checksum));
}

void cpu_recording_save(struct vec *bytes)
{
    save(bytes, false);
}

void cpu_recording_save_used(struct vec *bytes)
{
    save(bytes, true);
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

/* Returns the end of the segment, or NULL if it is malformed. */
static const uint8_t *read_segment(const uint8_t *at, const uint8_t *end,
                                   struct cpu_segment *segment)
{
    if ((size_t)(end - at) < SEGMENT_HEAD) {
        return NULL;
    }
    memcpy(segment, at, SEGMENT_HEAD);
    const size_t size = SEGMENT_HEAD + segment->size;
    if (segment->size > CPU_SEGMENT_BYTES || (size_t)(end - at) < size) {
        return NULL;
    }
    memcpy(segment, at, size);
    return has_valid_entries(segment) ? at + size : NULL;
}

static bool has_valid_segments(const uint8_t *at, const uint8_t *end, uint32_t count)
{
    struct cpu_segment segment;
    for (uint32_t i = 0; i < count && at != NULL; i++) {
        at = read_segment(at, end, &segment);
    }
    return at == end && count <= CPU_RECORDING_SEGMENTS;
}

/* Returns NULL, or what is wrong. */
static const char *find_problem(const uint8_t *bytes, size_t size)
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
    return has_valid_segments(bytes + HEADER_SIZE, bytes + checked, numbers[1])
               ? NULL
               : "is damaged: a segment is malformed";
}

bool cpu_recording_verify(const void *bytes, size_t size, struct err *err)
{
    const char *problem = find_problem(bytes, size);
    return problem == NULL ||
           err_input(err, MISTAKE_DAMAGED_RECORDING, "the recording of CPU time %s", problem);
}

bool cpu_recording_load(const void *bytes, size_t size, struct err *err)
{
    struct cpu_segment segment;
    cpu_recording_truncate(0);
    if (size == 0 || !cpu_recording_verify(bytes, size, err)) {
        return size == 0;
    }
    const uint8_t *end = (const uint8_t *)bytes + size - CHECKSUM_SIZE;
    for (const uint8_t *at = (const uint8_t *)bytes + HEADER_SIZE; at != end;) {
        at = read_segment(at, end, &segment);
        ASSERT(at != NULL);
        add_copy(&segment, false);
    }
    return true;
}

bool cpu_recording_merge(const struct vec *bytes)
{
    struct cpu_segment segment;
    if (bytes->count == 0 || find_problem(bytes->items, bytes->count) != NULL) {
        return bytes->count == 0;
    }
    const uint8_t *end = (const uint8_t *)bytes->items + bytes->count - CHECKSUM_SIZE;
    for (const uint8_t *at = (const uint8_t *)bytes->items + HEADER_SIZE; at != end;) {
        at = read_segment(at, end, &segment);
        ASSERT(at != NULL);
        struct cpu_segment *own = cpu_recording_segment(segment.key);
        if (own == NULL) {
            return false;
        }
        if (own->slices == 0) {
            memcpy(own, &segment, SEGMENT_HEAD + segment.size);
        }
    }
    return true;
}
