/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Store. The rules that make it safe:
 *
 * - Term and vote alternate between two slots of one file, each with a counter and a checksum. A
 *   write can tear only the older slot, so the newer one always stands.
 * - A batch of entries is one write and one sync at the end of the last segment. A record carries
 *   its own checksums and `synced`, the last index that was durable before its batch was written.
 *   At boot the log ends at the first record that is not valid. That is a torn write, and is cut
 *   off, unless a valid record further on says that the invalid one had been durable before: then
 *   the medium is at fault and the node must not start, because to cut would be to forget
 *   acknowledged entries (Alagappan et al., Protocol-Aware Recovery for Consensus-Based Storage,
 *   FAST 2018, section 3.3). Rot in the very last batch cannot be told from a torn write and is
 *   cut.
 * - A new segment is made only when the one before is durable, so all but the last must be whole.
 * - The durable log is cut by truncating the segment and syncing it before anything else is
 *   written there.
 * - A snapshot gets its name only when its content is durable. Segments are removed after it has.
 * - After an error of the disk only the same batch may be written again (a failed sync may have
 *   dropped the pages, and a later one alone would prove nothing: Rebello et al., Can Applications
 *   Recover from fsync Failures?, 2020). The next boot finds them in the page cache all the same:
 *   it writes the last batch, and the newer slot, once more before it relies on them.
 *
 * What it deliberately does not do: preallocate segments, compress, repair a corrupt log from its
 * peers. */
#include "store_files.h"

/* --------------------------------------------------------------------------------- whole files */

enum sq_status store_read_whole(struct sq_env *env, const char *name, uint8_t **bytes, size_t *size,
                                sq_file *file)
{
    sq_file opened = 0;
    uint64_t length = 0;
    *bytes = NULL;
    *size = 0;
    enum sq_status status = env->disk->open(env, name, 0, &opened);
    if (status != SQ_OK) {
        return status;
    }
    status = env->disk->size(env, opened, &length);
    if (status == SQ_OK && length > 0) {
        *bytes = env->mem->alloc(env, (size_t)length);
        status = env->disk->read(env, opened, *bytes, (size_t)length, 0, size);
    }
    if (status == SQ_OK && file != NULL) {
        *file = opened;
    } else {
        env->disk->close(env, opened);
    }
    if (status != SQ_OK) {
        env->mem->free(env, *bytes);
        *bytes = NULL;
    }
    return status;
}

enum sq_status store_sync_name(struct sq_env *env, const char *name)
{
    sq_file file = 0;
    enum sq_status status = env->disk->open(env, name, 0, &file);
    if (status == SQ_OK) {
        status = env->disk->sync(env, file);
        env->disk->close(env, file);
    }
    return status;
}

/* ------------------------------------------------------------------------------- term and vote */

enum sq_status store_set_meta(struct store *store, uint64_t term, uint64_t vote)
{
    if (store->bolt != NULL) {
        return store_bolt_set_meta(store, term, vote);
    }
    struct sq_env *env = store->env;
    bool is_new = store->meta_file == 0;
    if (is_new) {
        enum sq_status status = env->disk->open(env, META_NAME, SQ_OPEN_CREATE, &store->meta_file);
        if (status != SQ_OK) {
            store->meta_file = 0;
            return status;
        }
    }
    uint64_t counter = store->meta_counter + 1;
    uint8_t slot[META_SIZE];
    uint8_t *at = put_u32(slot, META_MAGIC);
    at = put_u32(at, FORMAT_VERSION);
    at = put_u64(at, counter);
    at = put_u64(at, term);
    at = put_u64(at, vote);
    put_u64(at, checksum_bytes(META_MAGIC, slot, META_SIZE - 8));
    const struct sq_buffer meta = {slot, sizeof(slot)};
    enum sq_status status =
        write_once(env, store->meta_file, meta, (counter % 2) * META_SLOT, SQ_E_IO);
    if (status == SQ_OK) {
        status = env->disk->sync(env, store->meta_file);
    }
    if (status == SQ_OK && is_new) {
        status = env->disk->sync_dir(env);
    }
    if (status == SQ_OK) {
        store->meta_counter = counter;
    } else if (is_new) {
        env->disk->close(env, store->meta_file);
        store->meta_file = 0;
    }
    return status;
}

/* ------------------------------------------------------------------------------------- the log */

struct store_segment *store_segment_push(struct store *store)
{
    if (store->segment_count == store->segment_capacity) {
        store->segment_capacity = store->segment_capacity == 0 ? 16 : store->segment_capacity * 2;
        store->segments = store->env->mem->realloc(
            store->env, store->segments, store->segment_capacity * sizeof(*store->segments));
    }
    struct store_segment *segment = &store->segments[store->segment_count++];
    *segment = (struct store_segment){0};
    return segment;
}

static void close_segment(struct store *store)
{
    if (store->file != 0) {
        store->env->disk->close(store->env, store->file);
        store->file = 0;
    }
}

enum sq_status store_open_segment(struct store *store)
{
    char name[NAME_SIZE];
    log_name(name, last_segment(store)->first_index);
    enum sq_status status = store->env->disk->open(store->env, name, 0, &store->file);
    if (status != SQ_OK) {
        store->file = 0;
    }
    return status;
}

/* Creates the next segment, its header not yet synced. */
static enum sq_status begin_segment(struct store *store)
{
    struct sq_env *env = store->env;
    char name[NAME_SIZE];
    uint8_t header[STORE_SEGMENT_HEADER];
    if (store->skips_sync && store->file != 0) {
        env->disk->sync(env, store->file); /* all but the last segment must be whole */
    }
    close_segment(store);
    struct store_segment *segment = store_segment_push(store);
    segment->first_index = store->last_index + 1;
    segment->prev_term = store->last_term;
    segment->size = STORE_SEGMENT_HEADER;
    store_segment_header(header, segment);
    log_name(name, segment->first_index);
    const uint32_t flags = SQ_OPEN_CREATE | (store->is_segment_unfinished ? 0 : SQ_OPEN_EXCLUSIVE);
    enum sq_status status = env->disk->open(env, name, flags, &store->file);
    if (status != SQ_OK) {
        store->file = 0;
        return status;
    }
    return write_once(env, store->file, (struct sq_buffer){header, sizeof(header)}, 0, SQ_E_NOSPC);
}

enum sq_status store_append(struct store *store, const struct store_batch *batch)
{
    struct sq_env *env = store->env;
    assert(batch->size > 0);
    assert(batch->first_index == store->last_index + 1);
    if (store->bolt != NULL) {
        return store_bolt_append(store, batch);
    }
    enum sq_status status = SQ_OK;
    store->segment_count -= store->is_segment_unfinished ? 1 : 0;
    struct store_segment *segment = last_segment(store);
    bool is_new = segment == NULL || segment->size >= store->segment_bytes;
    if (is_new) {
        status = begin_segment(store);
        segment = last_segment(store);
    }
    if (status == SQ_OK) {
        status = write_once(env, store->file, (struct sq_buffer){batch->bytes, batch->size},
                            segment->size, SQ_E_NOSPC);
    }
    if (status == SQ_OK && !store->skips_sync && !PLANTED(env, LOG_NOT_SYNCED)) {
        status = env->disk->sync(env, store->file);
    }
    if (status == SQ_OK && is_new) {
        status = env->disk->sync_dir(env);
    }
    store->is_segment_unfinished = is_new && status != SQ_OK;
    if (status == SQ_OK) {
        segment->size += batch->size;
        store->last_index = batch->last_index;
        store->last_term = batch->last_term;
    }
    return status;
}

enum sq_status store_drop_segment(struct store *store)
{
    struct sq_env *env = store->env;
    char name[NAME_SIZE];
    close_segment(store);
    log_name(name, last_segment(store)->first_index);
    store->segment_count--;
    enum sq_status status = env->disk->remove(env, name);
    /* One at a time, newest first: whatever a power loss keeps has no gap. */
    return status == SQ_OK ? env->disk->sync_dir(env) : status;
}

struct cut_search {
    uint64_t index; /* of the first record to remove */
    size_t offset;  /* where it starts */
    uint64_t prev_term;
};

static void cut_visit(void *context, const struct store_record *record)
{
    struct cut_search *search = context;
    if (record->index < search->index) {
        search->offset += STORE_RECORD_HEADER + pad8(record->size);
        search->prev_term = record->term;
    }
}

/* Cuts inside the last segment, whose first entry stays. */
static enum sq_status cut_segment(struct store *store, uint64_t index)
{
    struct sq_env *env = store->env;
    struct store_segment *segment = last_segment(store);
    struct cut_search search = {.index = index, .offset = STORE_SEGMENT_HEADER};
    char name[NAME_SIZE];
    uint8_t *bytes;
    size_t size;
    size_t end;
    uint64_t next;
    log_name(name, segment->first_index);
    close_segment(store);
    enum sq_status status = store_read_whole(env, name, &bytes, &size, &store->file);
    if (status != SQ_OK) {
        store->file = 0;
        return status;
    }
    bool is_sound = store_scan(bytes, size, segment, cut_visit, &search, &end, &next);
    env->mem->free(env, bytes);
    if (!is_sound || next < index) {
        return SQ_E_INVALID;
    }
    if (!PLANTED(env, LOG_NOT_TRUNCATED)) {
        status = env->disk->truncate(env, store->file, search.offset);
    }
    if (status == SQ_OK) {
        status = env->disk->sync(env, store->file);
    }
    if (status == SQ_OK) {
        segment->size = search.offset;
        store->last_term = search.prev_term;
    }
    return status;
}

enum sq_status store_cut(struct store *store, uint64_t index)
{
    assert(index > 0);
    if (index > store->last_index) {
        return SQ_OK;
    }
    if (store->bolt != NULL) {
        return store_bolt_cut(store, index);
    }
    enum sq_status status = SQ_OK;
    bool is_whole = false; /* what is left needs no cutting */
    while (status == SQ_OK && store->segment_count > 0 &&
           last_segment(store)->first_index >= index) {
        is_whole = last_segment(store)->first_index == index;
        store->last_term = last_segment(store)->prev_term;
        status = store_drop_segment(store);
    }
    if (status == SQ_OK && store->segment_count > 0) {
        status = is_whole ? store_open_segment(store) : cut_segment(store, index);
    }
    if (status == SQ_OK) {
        store->last_index = index - 1;
    }
    return status;
}

enum sq_status store_reset(struct store *store, uint64_t index, uint64_t term)
{
    if (store->bolt != NULL) {
        return store_bolt_reset(store, index, term);
    }
    enum sq_status status = SQ_OK;
    while (status == SQ_OK && store->segment_count > 0) {
        status = store_drop_segment(store);
    }
    if (status == SQ_OK) {
        store->last_index = index;
        store->last_term = term;
    }
    return status;
}

enum sq_status store_prune(struct store *store, uint64_t index)
{
    struct sq_env *env = store->env;
    uint32_t count = 0;
    if (store->bolt != NULL) {
        return store_bolt_prune(store, index);
    }
    while (count + 1 < store->segment_count && store->segments[count + 1].first_index <= index) {
        char name[NAME_SIZE];
        log_name(name, store->segments[count].first_index);
        enum sq_status status = env->disk->remove(env, name);
        if (status != SQ_OK) {
            break;
        }
        count++;
    }
    if (count == 0) {
        return SQ_OK;
    }
    store->segment_count -= count;
    memmove(store->segments, store->segments + count,
            store->segment_count * sizeof(*store->segments));
    return env->disk->sync_dir(env);
}

/* ----------------------------------------------------------------------------------- snapshots */

static uint64_t snapshot_sum(const struct store_snapshot *snapshot)
{
    uint64_t sum =
        checksum_bytes(SNAPSHOT_MAGIC, snapshot->configuration.data, snapshot->configuration.size);
    return checksum_bytes(sum, snapshot->data.data, snapshot->data.size);
}

static void snapshot_header(uint8_t header[SNAPSHOT_HEADER], const struct store_snapshot *snapshot)
{
    uint8_t *at = put_u32(header, SNAPSHOT_MAGIC);
    at = put_u32(at, FORMAT_VERSION);
    at = put_u64(at, snapshot->index);
    at = put_u64(at, snapshot->term);
    at = put_u64(at, snapshot->configuration_index);
    at = put_u64(at, snapshot->configuration.size);
    at = put_u64(at, snapshot->data.size);
    at = put_u64(at, snapshot_sum(snapshot));
    put_u64(at, checksum_bytes(SNAPSHOT_MAGIC, header, SNAPSHOT_HEADER - 8));
}

bool store_snapshot_decode(const uint8_t *bytes, size_t size, struct store_snapshot *snapshot)
{
    if (size < SNAPSHOT_HEADER || get_u32(bytes) != SNAPSHOT_MAGIC ||
        get_u32(bytes + 4) != FORMAT_VERSION ||
        get_u64(bytes + SNAPSHOT_HEADER - 8) !=
            checksum_bytes(SNAPSHOT_MAGIC, bytes, SNAPSHOT_HEADER - 8)) {
        return false;
    }
    uint64_t configuration_size = get_u64(bytes + 32);
    uint64_t data_size = get_u64(bytes + 40);
    size_t body = size - SNAPSHOT_HEADER;
    if (configuration_size > body || data_size != body - configuration_size) {
        return false;
    }
    *snapshot = (struct store_snapshot){
        .index = get_u64(bytes + 8),
        .term = get_u64(bytes + 16),
        .configuration_index = get_u64(bytes + 24),
        .configuration = {bytes + SNAPSHOT_HEADER, (size_t)configuration_size},
        .data = {bytes + SNAPSHOT_HEADER + configuration_size, (size_t)data_size},
    };
    return get_u64(bytes + 48) == snapshot_sum(snapshot);
}

static enum sq_status write_snapshot(struct sq_env *env, sq_file file,
                                     const struct store_snapshot *snapshot)
{
    uint8_t header[SNAPSHOT_HEADER];
    snapshot_header(header, snapshot);
    const struct sq_buffer parts[] = {
        {header, sizeof(header)}, snapshot->configuration, snapshot->data};
    const enum sq_status status = write_parts(env, file, parts, 3);
    return status == SQ_OK ? env->disk->sync(env, file) : status;
}

enum sq_status store_put_snapshot(struct store *store, const struct store_snapshot *snapshot)
{
    struct sq_env *env = store->env;
    char temporary[NAME_SIZE] = TEMPORARY_PREFIX;
    char name[NAME_SIZE];
    sq_file file = 0;
    assert(snapshot->index > 0);
    snapshot_name(name, snapshot->index);
    enum sq_status status =
        env->disk->open(env, temporary, SQ_OPEN_CREATE | SQ_OPEN_TRUNCATE, &file);
    if (status != SQ_OK) {
        return status;
    }
    status = write_snapshot(env, file, snapshot);
    env->disk->close(env, file);
    if (status == SQ_OK) {
        status = env->disk->rename(env, temporary, name);
    }
    if (status == SQ_OK) {
        status = env->disk->sync_dir(env);
    }
    if (status != SQ_OK) {
        env->disk->remove(env, temporary);
        return status;
    }
    uint64_t old_index = store->snapshot_index;
    store->snapshot_index = snapshot->index;
    store->snapshot_term = snapshot->term;
    if (old_index != 0 && old_index != snapshot->index) {
        snapshot_name(name, old_index);
        env->disk->remove(env, name); /* if it stays, the next boot removes it */
    }
    return SQ_OK;
}

enum sq_status store_get_snapshot(struct store *store, struct store_snapshot *snapshot,
                                  uint8_t **bytes)
{
    struct sq_env *env = store->env;
    enum sq_status status = SQ_E_NOENT;
    uint64_t index = 0;
    size_t size = 0;
    /* It may be replaced by a newer one before the file is open. */
    while (status == SQ_E_NOENT && index != store->snapshot_index) {
        char name[NAME_SIZE];
        index = store->snapshot_index;
        snapshot_name(name, index);
        status = store_read_whole(env, name, bytes, &size, NULL);
    }
    if (status == SQ_OK && !store_snapshot_decode(*bytes, size, snapshot)) {
        env->mem->free(env, *bytes);
        *bytes = NULL;
        status = SQ_E_INVALID;
    }
    return status;
}
