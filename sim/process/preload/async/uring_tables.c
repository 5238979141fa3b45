/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The registered files and the provided buffers of an io_uring. A node of `provided` has `count`
 * buffers of one `size`, which start at the address `value` and at `id`. For a ring of buffers,
 * `value` is its address, `count` its capacity and `id` its head. */
#include "sim/process/preload/async/uring.h"

#define BUFFER_IDS 65536

/* --------------------------------------------------------------------------------------- files */

static struct shm_description **files_of(const struct uring_context *uring)
{
    return uring->files.data;
}

struct shm_description *uring_file(const struct uring_context *uring, uint32_t index)
{
    return index < uring->file_count ? files_of(uring)[index] : NULL;
}

long uring_set_file(struct uring_context *uring, uint32_t index, int descriptor)
{
    struct shm_description *description = fd_peek(descriptor);
    if (index >= uring->file_count) {
        return uring->file_count == 0 ? -ENXIO : -EINVAL;
    }
    if (description == NULL && fd_is_open(descriptor)) {
        return outbox_refuse(REFUSAL_UNSUPPORTED, "a registered file of the host", EOPNOTSUPP);
    }
    if (description != NULL ? description->kind == FD_ASYNC : descriptor != -1) {
        return -EBADF;
    }
    struct shm_description *old = files_of(uring)[index];
    files_of(uring)[index] = description;
    if (description != NULL) {
        fd_ref(description);
    }
    if (old != NULL) {
        fd_unref(old);
    }
    return 0;
}

long uring_update_files(struct uring_context *uring, uint32_t first, const int *descriptors,
                        uint32_t count)
{
    if ((uint64_t)first + count > uring->file_count) {
        return uring->file_count == 0 ? -ENXIO : -EINVAL;
    }
    for (uint32_t i = 0; i < count; i++) {
        const long error = descriptors[i] == IORING_REGISTER_FILES_SKIP
                               ? 0
                               : uring_set_file(uring, first + i, descriptors[i]);
        if (error != 0) {
            return i > 0 ? i : error;
        }
    }
    return count;
}

/* Registers a file at a free index, and returns that. */
static long add_file(struct uring_context *uring, int descriptor)
{
    const struct io_uring_file_index_range range = uring->file_range;
    for (uint32_t index = range.off; index < range.off + range.len; index++) {
        if (uring_file(uring, index) == NULL) {
            const long error = uring_set_file(uring, index, descriptor);
            return error != 0 ? error : index;
        }
    }
    return -ENFILE;
}

long uring_adopt(const struct async_request *request, long descriptor)
{
    struct uring_context *uring = &request->context->uring;
    const uint32_t index = request->uring.entry.file_index;
    if (descriptor < 0 || index == 0) {
        return descriptor;
    }
    const long result = index == IORING_FILE_INDEX_ALLOC
                            ? add_file(uring, (int)descriptor)
                            : uring_set_file(uring, index - 1, (int)descriptor);
    fd_close(descriptor);
    return result;
}

long uring_run_files_update(struct async_request *request)
{
    struct uring_context *uring = &request->context->uring;
    const struct io_uring_sqe *entry = &request->uring.entry;
    int *descriptors = POINTER(int, entry->addr);
    if (entry->len == 0 || uring->file_count == 0) {
        return entry->len == 0 ? -EINVAL : -ENXIO;
    }
    if ((uint32_t)entry->off != IORING_FILE_INDEX_ALLOC) {
        return uring_update_files(uring, (uint32_t)entry->off, descriptors, entry->len);
    }
    for (uint32_t i = 0; i < entry->len; i++) {
        const long index = descriptors[i] >= 0 ? add_file(uring, descriptors[i]) : -EBADF;
        if (index < 0) {
            return i > 0 ? i : index;
        }
        descriptors[i] = (int)index;
    }
    return entry->len;
}

void uring_clear_files(struct uring_context *uring)
{
    for (uint32_t i = 0; i < uring->file_count; i++) {
        if (uring_file(uring, i) != NULL) {
            uring_set_file(uring, i, -1);
        }
    }
    pool_return(&uring->files);
    uring->file_count = 0;
    uring->file_range = (struct io_uring_file_index_range){0};
}

/* ---------------------------------------------------------------------------- provided buffers */

struct pool_node *uring_find_group(const struct uring_context *uring, uint16_t group)
{
    struct pool_node *node = uring->provided.first;
    while (node != NULL && node->group != group) {
        node = node->next;
    }
    return node;
}

/* False: the group is empty. The tail of a ring lies in its first entry. */
static bool peek_buffer(const struct pool_node *node, struct io_uring_buf *buffer)
{
    if (node == NULL) {
        return false;
    }
    if (!node->is_ring) {
        *buffer = (struct io_uring_buf){.addr = node->value, .len = node->size, .bid = node->id};
        return true;
    }
    const struct io_uring_buf *entries = POINTER(const struct io_uring_buf, node->value);
    *buffer = entries[node->id % node->count];
    return entries[0].resv != node->id;
}

static void drop_buffer(struct uring_context *uring, struct pool_node *node)
{
    node->id++;
    if (!node->is_ring) {
        node->value += node->size;
        if (--node->count == 0) {
            pool_remove(&uring->provided, node);
        }
    }
}

long uring_select_buffer(struct async_request *request)
{
    const size_t wanted = request->uring.size;
    struct io_uring_buf buffer;
    if (!peek_buffer(uring_find_group(&request->context->uring, request->uring.entry.buf_group),
                     &buffer)) {
        return -ENOBUFS;
    }
    SHM_ASSERT(request->count == 1);
    request->parts[0] = (struct iovec){POINTER(void, buffer.addr),
                                       wanted == 0 || wanted > buffer.len ? buffer.len : wanted};
    return 0;
}

void uring_consume_buffer(struct async_request *request)
{
    struct uring_context *uring = &request->context->uring;
    struct pool_node *node = uring_find_group(uring, request->uring.entry.buf_group);
    struct io_uring_buf buffer;
    if (peek_buffer(node, &buffer)) {
        request->uring.flags |= IORING_CQE_F_BUFFER | (uint32_t)buffer.bid
                                                          << IORING_CQE_BUFFER_SHIFT;
        drop_buffer(uring, node);
    }
}

long uring_provide_buffers(struct async_request *request)
{
    struct uring_context *uring = &request->context->uring;
    const struct io_uring_sqe *entry = &request->uring.entry;
    const struct pool_node *old = uring_find_group(uring, entry->buf_group);
    const uint32_t count = (uint32_t)entry->fd;
    if (count == 0 || count > BUFFER_IDS || entry->off >= BUFFER_IDS) {
        return -E2BIG;
    }
    if (entry->off + count > BUFFER_IDS || (old != NULL && old->is_ring)) {
        return -EINVAL;
    }
    const struct pool_node node = {.value = entry->addr,
                                   .size = entry->len,
                                   .count = count,
                                   .group = entry->buf_group,
                                   .id = (uint16_t)entry->off};
    return pool_append(&uring->provided, node) ? 0 : -ENOMEM;
}

long uring_remove_buffers(struct async_request *request)
{
    struct uring_context *uring = &request->context->uring;
    const struct io_uring_sqe *entry = &request->uring.entry;
    struct pool_node *node = uring_find_group(uring, entry->buf_group);
    if (entry->fd <= 0 || entry->fd > BUFFER_IDS || (node != NULL && node->is_ring)) {
        return -EINVAL;
    }
    long count = 0;
    for (; node != NULL && count < entry->fd; node = uring_find_group(uring, entry->buf_group)) {
        drop_buffer(uring, node);
        count++;
    }
    return count > 0 ? count : -ENOENT;
}
