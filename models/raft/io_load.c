/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Gives libraft the stored term, vote, snapshot and log, and bootstraps an empty store. */
#include "io_load.h"

int io_load_snapshot(const struct store_snapshot *stored, struct raft_snapshot **result)
{
    struct raft_snapshot *snapshot = raft_heap_take(sizeof(*snapshot));
    *snapshot = (struct raft_snapshot){
        .index = stored->index,
        .term = stored->term,
        .configuration_index = stored->configuration_index,
        .n_bufs = 1,
    };
    if (!wire_configuration_decode(stored->configuration.data, stored->configuration.size,
                                   &snapshot->configuration)) {
        raft_free(snapshot);
        return RAFT_CORRUPT;
    }
    snapshot->bufs = raft_heap_take(sizeof(*snapshot->bufs));
    snapshot->bufs[0].len = stored->data.size;
    snapshot->bufs[0].base = raft_heap_take(stored->data.size > 0 ? stored->data.size : 1);
    memcpy(snapshot->bufs[0].base, stored->data.data, stored->data.size);
    *result = snapshot;
    return 0;
}

static struct raft_entry *load_entries(const struct store_image *image)
{
    size_t total = 1;
    for (size_t i = 0; i < image->record_count; i++) {
        total += (image->records[i].size + 7u) & ~(size_t)7;
    }
    uint8_t *batch = raft_heap_take(total);
    struct raft_entry *entries = raft_heap_take(image->record_count * sizeof(*entries));
    size_t offset = 0;
    for (size_t i = 0; i < image->record_count; i++) {
        const struct store_record *record = &image->records[i];
        memcpy(batch + offset, record->data, record->size);
        if (PLANTED(sq_env_current(), LOADED_PAYLOAD_OF_ANOTHER) && i > 0 &&
            record[-1].size == record->size) {
            memcpy(batch + offset, record[-1].data, record->size);
        }
        entries[i] = (struct raft_entry){
            .term = record->term,
            .type = record->type,
            .buf = {.base = batch + offset, .len = record->size},
            .batch = batch,
        };
        offset += (record->size + 7u) & ~(size_t)7;
    }
    return entries;
}

static void see_loaded(struct io *io)
{
    const struct sq_trace_ops *trace = io->env->trace;
    const struct store_image *image = &io->image;
    uint64_t last = image->first_index + image->record_count - 1;
    trace->see(io->env, SQ_SEE_LOADED, image->first_index, last, image->snapshot.index, NULL);
    for (size_t i = 0; i < image->record_count; i++) {
        const struct store_record *record = &image->records[i];
        trace->see(io->env, SQ_SEE_APPEND, record->index, record->term, record->hash, NULL);
        trace->see(io->env, SQ_SEE_DURABLE, record->index, record->term, record->hash,
                   io_file_of(io, record->index));
    }
}

int io_load(struct raft_io *raft_io, raft_term *term, raft_id *voted_for,
            struct raft_snapshot **snapshot, raft_index *start_index, struct raft_entry *entries[],
            size_t *n_entries)
{
    struct io *io = io_of(raft_io);
    struct store_image *image = &io->image;
    *snapshot = NULL;
    *entries = NULL;
    if (image->snapshot.index > 0) {
        int result = io_load_snapshot(&image->snapshot, snapshot);
        if (result != 0) {
            return result;
        }
    }
    see_loaded(io);
    *term = image->term;
    *voted_for = image->vote;
    *start_index = image->first_index;
    *n_entries = image->record_count;
    if (image->record_count > 0) {
        *entries = load_entries(image);
    }
    io->term = image->term;
    io->next_index = io->store.last_index + 1;
    io->next_kept = io->next_index;
    io->durable_end = io->store.last_index;
    store_image_release(&io->store, image);
    return 0;
}

/* Appends a configuration to the durable log. It is of term 1, as libraft's own storage has it,
 * also where the entries before it are of later ones. */
static int write_configuration(struct io *io, const struct raft_configuration *configuration)
{
    struct raft_buffer buffer;
    int result = raft_configuration_encode(configuration, &buffer);
    if (result != 0) {
        return result;
    }
    store_batch_add(io->env, &io->bootstrap, io->store.last_index + 1, 1, RAFT_CHANGE, buffer.base,
                    buffer.len);
    raft_free(buffer.base);
    return io_error_of(io, store_append(&io->store, &io->bootstrap));
}

int io_bootstrap(struct raft_io *raft_io, const struct raft_configuration *configuration)
{
    struct io *io = io_of(raft_io);
    struct store_image *image = &io->image;
    if (!image->is_empty) {
        return RAFT_CANTBOOTSTRAP;
    }
    int result = write_configuration(io, configuration);
    if (result == 0) {
        result = io_error_of(io, store_set_meta(&io->store, 1, 0));
    }
    if (result != 0) {
        return result;
    }
    size_t offset = 0;
    image->is_empty = false;
    image->term = 1;
    image->first_index = 1;
    image->records = io->env->mem->alloc(io->env, sizeof(*image->records));
    image->record_count = 1;
    store_batch_next(&io->bootstrap, &offset, image->records);
    return 0;
}

int io_recover(struct raft_io *raft_io, const struct raft_configuration *configuration)
{
    struct io *io = io_of(raft_io);
    store_batch_clear(&io->bootstrap);
    return write_configuration(io, configuration);
}
