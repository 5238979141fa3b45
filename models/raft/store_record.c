/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The on-disk format of the log in store.h: records, segment headers and batches of records. */
#include "store.h"

#include <assert.h>

#include "../shared/bytes.h"
#include "../shared/checksum.h"

#define FORMAT_VERSION 1
#define SEGMENT_MAGIC  UINT32_C(0x47455352) /* "RSEG" */
#define RECORD_MAGIC   UINT32_C(0x544e4552) /* "RENT" */

static void record_encode(uint8_t *at, uint64_t synced, const struct store_record *record)
{
    uint8_t *start = at;
    at = put_u32(at, RECORD_MAGIC);
    at = put_u32(at, record->size);
    at = put_u64(at, record->index);
    at = put_u64(at, record->term);
    at = put_u64(at, synced);
    at = put_u64(at, record->hash);
    at = put_u16(at, record->type);
    at = put_u16(at, 0);
    at = put_u32(at, (uint32_t)checksum_bytes(RECORD_MAGIC, start, STORE_RECORD_HEADER - 4));
    assert(at == start + STORE_RECORD_HEADER);
    if (record->size > 0) {
        memcpy(at, record->data, record->size);
    }
    memset(at + record->size, 0, pad8(record->size) - record->size);
}

bool store_record_decode(const uint8_t *bytes, size_t size, size_t offset,
                         struct store_record *record, uint64_t *synced)
{
    if (size < STORE_RECORD_HEADER || offset > size - STORE_RECORD_HEADER) {
        return false;
    }
    const uint8_t *at = bytes + offset;
    if (get_u32(at) != RECORD_MAGIC ||
        get_u32(at + 44) != (uint32_t)checksum_bytes(RECORD_MAGIC, at, STORE_RECORD_HEADER - 4)) {
        return false;
    }
    record->size = get_u32(at + 4);
    if (pad8(record->size) > size - offset - STORE_RECORD_HEADER) {
        return false;
    }
    record->index = get_u64(at + 8);
    record->term = get_u64(at + 16);
    *synced = get_u64(at + 24);
    record->hash = get_u64(at + 32);
    record->type = get_u16(at + 40);
    record->data = at + STORE_RECORD_HEADER;
    uint64_t padding = 0;
    memcpy(&padding, record->data + record->size, pad8(record->size) - record->size);
    return padding == 0 &&
           record->hash == checksum_entry(record->term, record->type, record->data, record->size);
}

uint64_t store_record_synced(const struct store_record *record)
{
    return get_u64(record->data - STORE_RECORD_HEADER + 24);
}

void store_segment_header(uint8_t header[STORE_SEGMENT_HEADER], const struct store_segment *segment)
{
    uint8_t *at = put_u32(header, SEGMENT_MAGIC);
    at = put_u32(at, FORMAT_VERSION);
    at = put_u64(at, segment->first_index);
    at = put_u64(at, segment->prev_term);
    put_u64(at, checksum_bytes(SEGMENT_MAGIC, header, STORE_SEGMENT_HEADER - 8));
}

bool store_segment_is_valid(const uint8_t *bytes, size_t size, const struct store_segment *segment)
{
    return size >= STORE_SEGMENT_HEADER && get_u32(bytes) == SEGMENT_MAGIC &&
           get_u32(bytes + 4) == FORMAT_VERSION && get_u64(bytes + 8) == segment->first_index &&
           get_u64(bytes + 24) == checksum_bytes(SEGMENT_MAGIC, bytes, STORE_SEGMENT_HEADER - 8);
}

bool store_scan(const uint8_t *bytes, size_t size, const struct store_segment *segment,
                void (*visit)(void *context, const struct store_record *record), void *context,
                size_t *end, uint64_t *next_index)
{
    size_t offset = STORE_SEGMENT_HEADER;
    uint64_t index = segment->first_index;
    struct store_record record;
    uint64_t synced;
    bool is_begun = store_segment_is_valid(bytes, size, segment);
    while (is_begun && store_record_decode(bytes, size, offset, &record, &synced) &&
           record.index == index) {
        if (visit != NULL) {
            visit(context, &record);
        }
        offset += STORE_RECORD_HEADER + pad8(record.size);
        index++;
    }
    *end = offset < size ? offset : size;
    *next_index = index;
    for (size_t at = offset; at < size; at += 8) {
        bool is_out_of_place = is_begun && at == offset; /* valid, but in the wrong position */
        if (store_record_decode(bytes, size, at, &record, &synced) &&
            (is_out_of_place || synced >= index)) {
            return false;
        }
    }
    return true;
}

uint64_t store_batch_add(struct sq_env *env, struct store_batch *batch, uint64_t index,
                         uint64_t term, uint16_t type, const void *data, size_t size)
{
    assert(size <= UINT32_MAX - 8);
    if (batch->size == 0) {
        batch->first_index = index;
    }
    assert(batch->size == 0 || index == batch->last_index + 1);
    size_t needed = batch->size + STORE_RECORD_HEADER + pad8(size);
    if (needed > batch->capacity) {
        size_t capacity = batch->capacity < 4096 ? 4096 : batch->capacity;
        while (capacity < needed) {
            capacity *= 2;
        }
        batch->bytes = env->mem->realloc(env, batch->bytes, capacity);
        batch->capacity = capacity;
    }
    struct store_record record = {.index = index,
                                  .term = term,
                                  .type = type,
                                  .data = data,
                                  .size = (uint32_t)size,
                                  .hash = checksum_entry(term, type, data, size)};
    /* All earlier entries are durable when this batch is written, because batches are written one
     * at a time. */
    record_encode(batch->bytes + batch->size, batch->first_index - 1, &record);
    batch->size = needed;
    batch->last_index = index;
    batch->last_term = term;
    return record.hash;
}

void store_batch_clear(struct store_batch *batch)
{
    batch->size = 0;
}

bool store_batch_next(const struct store_batch *batch, size_t *offset, struct store_record *record)
{
    if (*offset >= batch->size) {
        return false;
    }
    const uint8_t *at = batch->bytes + *offset;
    record->size = get_u32(at + 4);
    record->index = get_u64(at + 8);
    record->term = get_u64(at + 16);
    record->hash = get_u64(at + 32);
    record->type = get_u16(at + 40);
    record->data = at + STORE_RECORD_HEADER;
    *offset += STORE_RECORD_HEADER + pad8(record->size);
    return true;
}
