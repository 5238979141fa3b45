/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Loads the snapshot and the log at boot, and truncates a torn write at the end of the log. */
#include "store_files.h"

static enum sq_status load_meta(struct store *store, struct store_image *image)
{
    struct sq_env *env = store->env;
    uint8_t *bytes;
    size_t size;
    if (!env->disk->exists(env, META_NAME)) {
        return SQ_OK;
    }
    enum sq_status status = store_read_whole(env, META_NAME, &bytes, &size, &store->meta_file);
    if (status != SQ_OK) {
        return status;
    }
    for (size_t offset = 0; offset + META_SIZE <= size; offset += META_SLOT) {
        const uint8_t *slot = bytes + offset;
        uint64_t counter = get_u64(slot + 8);
        bool is_valid =
            get_u32(slot) == META_MAGIC && get_u32(slot + 4) == FORMAT_VERSION &&
            get_u64(slot + META_SIZE - 8) == checksum_bytes(META_MAGIC, slot, META_SIZE - 8);
        if (is_valid && counter > store->meta_counter) {
            store->meta_counter = counter;
            image->term = get_u64(slot + 16);
            image->vote = get_u64(slot + 24);
        }
    }
    if (store->meta_counter > 0) {
        const uint64_t offset = (store->meta_counter % 2) * META_SLOT;
        status =
            renew(env, store->meta_file, (struct sq_buffer){bytes + offset, META_SIZE}, offset);
    }
    env->mem->free(env, bytes);
    return status;
}

struct loader {
    struct store *store;
    struct store_image *image;
    uint64_t *logs; /* first indexes, ascending */
    uint32_t log_count;
    uint64_t *snapshots; /* indexes, ascending */
    uint32_t snapshot_count;
    size_t record_capacity;
    uint64_t prev_term; /* of the entry before the first record */
};

static enum sq_status corrupt(struct loader *loader, const char *what, const char *name,
                              uint64_t place)
{
    snprintf(loader->image->problem, sizeof(loader->image->problem), "%s: %s (at %" PRIu64 ")",
             name, what, place);
    return SQ_E_INVALID;
}

/* Keeps *bytes for as long as the image lives. */
static void keep_bytes(struct loader *loader, uint8_t *bytes)
{
    struct store_image *image = loader->image;
    struct sq_env *env = loader->store->env;
    image->bytes =
        env->mem->realloc(env, image->bytes, (image->byte_count + 1) * sizeof(*image->bytes));
    image->bytes[image->byte_count++] = bytes;
}

static bool parse_name(const char *name, const char *prefix, uint64_t *number)
{
    size_t length = strlen(prefix);
    if (strncmp(name, prefix, length) != 0 || strlen(name + length) != 16) {
        return false;
    }
    char *end;
    *number = strtoull(name + length, &end, 16);
    return *end == '\0';
}

/* Keeps them in ascending order; there are few. */
static void add_number(struct sq_env *env, uint64_t **numbers, uint32_t *count, uint64_t number)
{
    *numbers = env->mem->realloc(env, *numbers, (*count + 1) * sizeof(**numbers));
    uint32_t place = *count;
    while (place > 0 && (*numbers)[place - 1] > number) {
        (*numbers)[place] = (*numbers)[place - 1];
        place--;
    }
    (*numbers)[place] = number;
    (*count)++;
}

static void list_names(struct loader *loader)
{
    struct sq_env *env = loader->store->env;
    const char *name;
    uint64_t number;
    bool has_temporary = false;
    for (uint32_t i = 0; (name = env->disk->list(env, i)) != NULL; i++) {
        if (parse_name(name, STORE_LOG_PREFIX, &number)) {
            add_number(env, &loader->logs, &loader->log_count, number);
        } else if (parse_name(name, SNAPSHOT_PREFIX, &number)) {
            add_number(env, &loader->snapshots, &loader->snapshot_count, number);
        } else if (strcmp(name, TEMPORARY_PREFIX) == 0) {
            has_temporary = true;
        }
    }
    if (has_temporary) {
        env->disk->remove(env, TEMPORARY_PREFIX);
    }
}

/* The newest one; older ones are removed. Its name was made durable after its content, so it must
 * be whole. */
static enum sq_status load_snapshot(struct loader *loader)
{
    struct store *store = loader->store;
    struct sq_env *env = store->env;
    char name[NAME_SIZE];
    if (loader->snapshot_count == 0) {
        return SQ_OK;
    }
    uint64_t index = loader->snapshots[loader->snapshot_count - 1];
    uint8_t *bytes;
    size_t size;
    snapshot_name(name, index);
    enum sq_status status = store_read_whole(env, name, &bytes, &size, NULL);
    if (status != SQ_OK) {
        return status;
    }
    keep_bytes(loader, bytes);
    if (!store_snapshot_decode(bytes, size, &loader->image->snapshot) ||
        loader->image->snapshot.index != index) {
        return corrupt(loader, "snapshot fails its checksum", name, 0);
    }
    store->snapshot_index = index;
    store->snapshot_term = loader->image->snapshot.term;
    status = store_sync_name(env, name);
    for (uint32_t i = 0; status == SQ_OK && i + 1 < loader->snapshot_count; i++) {
        snapshot_name(name, loader->snapshots[i]);
        status = env->disk->remove(env, name);
    }
    return status;
}

static void load_visit(void *context, const struct store_record *record)
{
    struct loader *loader = context;
    struct store_image *image = loader->image;
    if (image->record_count == loader->record_capacity) {
        struct sq_env *env = loader->store->env;
        loader->record_capacity = loader->record_capacity == 0 ? 256 : loader->record_capacity * 2;
        image->records = env->mem->realloc(env, image->records,
                                           loader->record_capacity * sizeof(*image->records));
    }
    if (image->record_count == 0) {
        image->first_index = record->index;
    }
    image->records[image->record_count++] = *record;
}

/* Cuts an unfinished write off the last segment, or removes it when nothing in it was finished. */
static enum sq_status cut_torn(struct loader *loader, size_t end, bool is_empty)
{
    struct store *store = loader->store;
    loader->image->is_torn = true;
    if (is_empty) {
        return store_drop_segment(store);
    }
    enum sq_status status = store_open_segment(store);
    if (status == SQ_OK) {
        status = store->env->disk->truncate(store->env, store->file, end);
    }
    if (status == SQ_OK) {
        status = store->env->disk->sync(store->env, store->file);
    }
    last_segment(store)->size = end;
    return status;
}

static enum sq_status load_segment(struct loader *loader, uint64_t first_index, bool is_last)
{
    struct store *store = loader->store;
    struct store_image *image = loader->image;
    char name[NAME_SIZE];
    uint8_t *bytes;
    size_t size;
    size_t end;
    uint64_t next;
    log_name(name, first_index);
    enum sq_status status = store_read_whole(store->env, name, &bytes, &size, NULL);
    if (status != SQ_OK) {
        return status;
    }
    keep_bytes(loader, bytes);
    struct store_segment *segment = store_segment_push(store);
    segment->first_index = first_index;
    bool is_valid = store_segment_is_valid(bytes, size, segment);
    segment->prev_term = is_valid ? get_u64(bytes + 16) : 0;
    segment->size = size;
    /* What was read before is not part of the log when this segment does not follow it. */
    if (image->record_count > 0 && image->first_index + image->record_count != first_index) {
        if (store->snapshot_index + 1 < first_index) {
            return corrupt(loader, "entries before this segment are missing", name, first_index);
        }
        image->record_count = 0;
        store->segments[0] = *segment;
        store->segment_count = 1;
    }
    bool is_sound = store_scan(bytes, size, segment, load_visit, loader, &end, &next);
    if (!is_sound || (!is_last && (!is_valid || end != size))) {
        return corrupt(loader, "an entry that was durable is damaged", name, next);
    }
    bool is_empty = !is_valid || next == first_index;
    if (is_empty || end != size) {
        return is_last ? cut_torn(loader, end, is_empty)
                       : corrupt(loader, "empty segment", name, next);
    }
    return SQ_OK;
}

/* A snapshot replaces the log when the log does not hold its last entry: the crash of an
 * installation. */
static bool log_fits_snapshot(const struct loader *loader)
{
    const struct store *store = loader->store;
    const struct store_image *image = loader->image;
    if (image->record_count == 0 && store->bolt != NULL) {
        /* The file says what an empty log follows. */
        return image->first_index == store->snapshot_index + 1 &&
               loader->prev_term == store->snapshot_term;
    }
    if (store->snapshot_index == 0 || image->record_count == 0) {
        return true;
    }
    uint64_t last = image->first_index + image->record_count - 1;
    if (last < store->snapshot_index) {
        return false;
    }
    if (image->first_index == store->snapshot_index + 1) {
        return loader->prev_term == store->snapshot_term;
    }
    return image->records[store->snapshot_index - image->first_index].term == store->snapshot_term;
}

static enum sq_status load_segments(struct loader *loader)
{
    struct store *store = loader->store;
    enum sq_status status = SQ_OK;
    for (uint32_t i = 0; status == SQ_OK && i < loader->log_count; i++) {
        status = load_segment(loader, loader->logs[i], i + 1 == loader->log_count);
    }
    if (status == SQ_OK && store->segment_count > 0) {
        loader->prev_term = store->segments[0].prev_term;
    }
    return status;
}

/* All before the last batch was durable before that was written. */
static enum sq_status renew_last_batch(struct store *store, const struct store_image *image)
{
    const struct store_segment *segment = last_segment(store);
    const struct store_record *last = &image->records[image->record_count - 1];
    const uint8_t *end = last->data + pad8(last->size);
    const uint64_t first = store_record_synced(last) + 1;
    const uint8_t *start = NULL;
    if (first > segment->first_index) {
        start = image->records[first - image->first_index].data - STORE_RECORD_HEADER;
    } else { /* with the header of the segment */
        start = end - segment->size;
    }
    const struct sq_buffer batch = {start, (size_t)(end - start)};
    return renew(store->env, store->file, batch, segment->size - batch.size);
}

/* The log has been read: it must go with the snapshot. */
static enum sq_status fit_log(struct loader *loader)
{
    struct store *store = loader->store;
    struct store_image *image = loader->image;
    enum sq_status status = SQ_OK;
    bool is_known = image->record_count > 0 || store->bolt != NULL; /* where the log begins */
    if (is_known && image->first_index > store->snapshot_index + 1) {
        return corrupt(loader, "entries before the log are missing", "raft.log",
                       image->first_index);
    }
    if (!log_fits_snapshot(loader)) {
        image->record_count = 0;
        status = store_reset(store, store->snapshot_index, store->snapshot_term);
    }
    if (image->record_count == 0) {
        image->first_index = store->snapshot_index + 1;
        store->last_index = store->snapshot_index;
        store->last_term = store->snapshot_term;
        return status;
    }
    const struct store_record *last = &image->records[image->record_count - 1];
    store->last_index = last->index;
    store->last_term = last->term;
    if (store->bolt != NULL) {
        return SQ_OK;
    }
    if (store->file == 0) {
        status = store_open_segment(store);
    }
    return status == SQ_OK ? renew_last_batch(store, image) : status;
}

/* Judges the parts together. */
static enum sq_status judge(struct loader *loader)
{
    struct store *store = loader->store;
    struct store_image *image = loader->image;
    if (store->meta_counter == 0) {
        /* Bootstrapping writes the first entry, then the first term. */
        if (image->record_count > 1 || store->snapshot_index > 0) {
            return corrupt(loader, "term and vote are missing", META_NAME, 0);
        }
        image->is_empty = true;
        image->record_count = 0;
        image->first_index = 1;
        return store_reset(store, 0, 0);
    }
    if (image->term < store->last_term) {
        return corrupt(loader, "older than the log", META_NAME, image->term);
    }
    return SQ_OK;
}

enum sq_status store_open_with(struct store *store, struct sq_env *env,
                               const struct store_options *options, struct store_image *image)
{
    *store = (struct store){
        .env = env, .segment_bytes = options->segment_bytes, .aged_pages = options->aged_pages};
    store->skips_sync = options->skips_sync;
    *image = (struct store_image){0};
    struct loader loader = {.store = store, .image = image};
    list_names(&loader);
    enum sq_status status = SQ_OK;
    if (options->is_bolt) {
        status = load_snapshot(&loader);
        if (status == SQ_OK) {
            status = store_bolt_open(store, &options->bolt, image, &loader.prev_term);
        }
    } else {
        status = load_meta(store, image);
        if (status == SQ_OK) {
            status = load_snapshot(&loader);
        }
        if (status == SQ_OK) {
            status = load_segments(&loader);
        }
    }
    if (status == SQ_OK) {
        status = fit_log(&loader);
    }
    if (status == SQ_OK) {
        status = judge(&loader);
    }
    if (status == SQ_OK) {
        status = env->disk->sync_dir(env);
    }
    env->mem->free(env, loader.logs);
    env->mem->free(env, loader.snapshots);
    return status;
}

enum sq_status store_open(struct store *store, struct sq_env *env, uint64_t segment_bytes,
                          struct store_image *image)
{
    const struct store_options options = {.segment_bytes = segment_bytes};
    return store_open_with(store, env, &options, image);
}

void store_image_release(struct store *store, struct store_image *image)
{
    struct sq_env *env = store->env;
    for (uint32_t i = 0; i < image->byte_count; i++) {
        env->mem->free(env, image->bytes[i]);
    }
    env->mem->free(env, image->bytes);
    env->mem->free(env, image->records);
    *image = (struct store_image){0};
}
