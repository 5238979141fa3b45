/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * io_uring_register(2). A registered buffer is a range of addresses, and pins no pages. A
 * registered ring is a node of async_kept, with its thread's tid in `count` and its index in `id`.
 */
#include "sim/process/preload/async/uring.h"
#include "sim/process/preload/core/kernel.h"

#include <sys/mman.h>
#include <sys/resource.h>

#define BUFFERS_MAX      (1U << 14)
#define BUFFER_BYTES_MAX (1U << 30)
#define PROBE_MAX        256
#define PROVIDED_MAX     32768

/* --------------------------------------------------------------------------- files and buffers */

static long register_files(struct uring_context *uring, const int *descriptors, uint32_t count)
{
    if (uring->file_count != 0 || count == 0) {
        return uring->file_count != 0 ? -EBUSY : -EINVAL;
    }
    if (count > own_process()->limit[RLIMIT_NOFILE].soft) {
        return -EMFILE;
    }
    uring->files = pool_take(count * sizeof(struct shm_description *));
    if (uring->files.data == NULL) {
        return -ENOMEM;
    }
    uring->file_count = count;
    uring->file_range = (struct io_uring_file_index_range){.len = count};
    long error = 0;
    for (uint32_t i = 0; descriptors != NULL && error == 0 && i < count; i++) {
        error = uring_set_file(uring, i, descriptors[i]);
    }
    if (error != 0) {
        uring_clear_files(uring);
    }
    return error;
}

/* MS_ASYNC only tests that the whole range is mapped. */
static bool is_valid_buffer(struct iovec buffer)
{
    const long start = ARG(buffer.iov_base) & -PAGE_BYTES;
    if (buffer.iov_base == NULL || buffer.iov_len == 0) {
        return buffer.iov_base == NULL && buffer.iov_len == 0;
    }
    return buffer.iov_len <= BUFFER_BYTES_MAX &&
           REAL(SYS_msync, start, ARG(buffer.iov_base) - start + (long)buffer.iov_len, MS_ASYNC) ==
               0;
}

static long update_buffers(struct uring_context *uring, uint32_t first, const struct iovec *buffers,
                           uint32_t count)
{
    if ((uint64_t)first + count > uring->buffer_count) {
        return uring->buffer_count == 0 ? -ENXIO : -EINVAL;
    }
    for (uint32_t i = 0; i < count; i++) {
        if (!is_valid_buffer(buffers[i])) {
            return i > 0 ? (long)i : -EFAULT;
        }
        ((struct iovec *)uring->buffers.data)[first + i] = buffers[i];
    }
    return count;
}

static long register_buffers(struct uring_context *uring, const struct iovec *buffers,
                             uint32_t count)
{
    if (uring->buffer_count != 0 || count == 0 || count > BUFFERS_MAX) {
        return uring->buffer_count != 0 ? -EBUSY : -EINVAL;
    }
    for (uint32_t i = 0; buffers != NULL && i < count; i++) {
        if (!is_valid_buffer(buffers[i])) {
            return -EFAULT;
        }
    }
    uring->buffers = pool_take(count * sizeof(*buffers));
    if (uring->buffers.data == NULL) {
        return -ENOMEM;
    }
    if (buffers != NULL) {
        memcpy(uring->buffers.data, buffers, count * sizeof(*buffers));
    }
    uring->buffer_count = count;
    return 0;
}

static long check_tags(uint64_t address, uint32_t count)
{
    for (uint32_t i = 0; address != 0 && i < count; i++) {
        if (POINTER(const uint64_t, address)[i] != 0) {
            return outbox_refuse(REFUSAL_UNSUPPORTED, "tags of files or buffers", EINVAL);
        }
    }
    return 0;
}

static long register_table(struct uring_context *uring, const long *arg)
{
    const struct io_uring_rsrc_register *table = POINTER(const void, arg[2]);
    if ((uint32_t)arg[3] != sizeof(*table) || table->resv2 != 0 ||
        (table->flags & ~IORING_RSRC_REGISTER_SPARSE) != 0 ||
        (table->flags != 0 && table->data != 0)) {
        return -EINVAL;
    }
    const long error = check_tags(table->tags, table->nr);
    return error != 0 ? error
           : (uint32_t)arg[1] == IORING_REGISTER_FILES2
               ? register_files(uring, POINTER(const int, table->data), table->nr)
               : register_buffers(uring, POINTER(const struct iovec, table->data), table->nr);
}

static long update_table(struct uring_context *uring, const long *arg)
{
    struct io_uring_rsrc_update2 update = {.nr = (uint32_t)arg[3]};
    const bool is_short = (uint32_t)arg[1] == IORING_REGISTER_FILES_UPDATE;
    if (!is_short && (uint32_t)arg[3] != sizeof(update)) {
        return -EINVAL;
    }
    memcpy(&update, POINTER(const void, arg[2]),
           is_short ? sizeof(struct io_uring_rsrc_update) : sizeof(update));
    const long error = update.nr == 0 || update.resv != 0 || update.resv2 != 0
                           ? -EINVAL
                           : check_tags(update.tags, update.nr);
    return error != 0 ? error
           : (uint32_t)arg[1] == IORING_REGISTER_BUFFERS_UPDATE
               ? update_buffers(uring, update.offset, POINTER(const void, update.data), update.nr)
               : uring_update_files(uring, update.offset, POINTER(const int, update.data),
                                    update.nr);
}

static long set_file_range(struct uring_context *uring, struct io_uring_file_index_range range)
{
    if ((uint64_t)range.off + range.len > uring->file_count || range.resv != 0) {
        return (uint64_t)range.off + range.len > UINT32_MAX ? -EOVERFLOW : -EINVAL;
    }
    uring->file_range = range;
    return 0;
}

static long change_buffer_ring(struct uring_context *uring, const long *arg)
{
    const struct io_uring_buf_reg *ring = POINTER(const void, arg[2]);
    uint16_t flags = 0; /* the headers have two names for this member */
    memcpy(&flags, &ring->bgid + 1, sizeof(flags));
    struct pool_node *node = uring_find_group(uring, ring->bgid);
    if (flags != 0) {
        return async_refuse("a ring of buffers with the flags", flags);
    }
    if ((uint32_t)arg[1] == IORING_UNREGISTER_PBUF_RING) {
        if (node == NULL || !node->is_ring) {
            return node == NULL ? -ENOENT : -EINVAL;
        }
        pool_remove(&uring->provided, node);
        return 0;
    }
    if (ring->ring_addr == 0 || node != NULL) {
        return node != NULL ? -EEXIST : -EFAULT;
    }
    if (ring->ring_addr % PAGE_BYTES != 0 || __builtin_popcount(ring->ring_entries) != 1 ||
        ring->ring_entries > PROVIDED_MAX) {
        return -EINVAL;
    }
    if (!is_valid_buffer((struct iovec){POINTER(void, ring->ring_addr),
                                        ring->ring_entries * sizeof(struct io_uring_buf)})) {
        return -EFAULT;
    }
    const struct pool_node added = {.value = ring->ring_addr,
                                    .count = ring->ring_entries,
                                    .group = ring->bgid,
                                    .is_ring = true};
    return pool_append(&uring->provided, added) ? 0 : -ENOMEM;
}

/* --------------------------------------------------------------------------------------- rings */

static struct pool_node *find_ring(uint32_t index)
{
    struct pool_node *node = async_kept()->first;
    while (node != NULL && (node->count != (uint32_t)thread_self()->tid || node->id != index)) {
        node = node->next;
    }
    return node;
}

struct async_context *uring_registered(uint32_t index)
{
    const struct pool_node *node = find_ring(index);
    return node != NULL ? async_context_of(POINTER(const void, node->value), &uring_ops) : NULL;
}

static long add_ring(struct io_uring_rsrc_update *update)
{
    struct shm_description *description = fd_peek((int)update->data);
    uint32_t index = update->offset != UINT32_MAX ? update->offset : 0;
    while (update->offset == UINT32_MAX && find_ring(index) != NULL) {
        index++;
    }
    if (update->offset != UINT32_MAX && index >= URING_RINGS_PER_THREAD) {
        return -EINVAL;
    }
    if (async_context_of(description, &uring_ops) == NULL) {
        return fd_is_open((int)update->data) ? -EOPNOTSUPP : -EBADF;
    }
    if (index == URING_RINGS_PER_THREAD || find_ring(index) != NULL) {
        return -EBUSY;
    }
    update->offset = index;
    if (!pool_append(async_kept(), (struct pool_node){.value = (uintptr_t)description,
                                                      .count = (uint32_t)thread_self()->tid,
                                                      .id = (uint16_t)index})) {
        return -ENOMEM;
    }
    fd_ref(description);
    return 0;
}

static long remove_ring(const struct io_uring_rsrc_update *update)
{
    struct pool_node *node = find_ring(update->offset);
    if (update->data != 0 || update->offset >= URING_RINGS_PER_THREAD) {
        return -EINVAL;
    }
    if (node != NULL) {
        struct shm_description *description = POINTER(struct shm_description, node->value);
        pool_remove(async_kept(), node);
        fd_unref(description);
    }
    return 0;
}

static long change_rings(const long *arg)
{
    struct io_uring_rsrc_update *updates = POINTER(void, arg[2]);
    const uint32_t count = (uint32_t)arg[3];
    if (count == 0 || count > URING_RINGS_PER_THREAD) {
        return -EINVAL;
    }
    for (uint32_t i = 0; i < count; i++) {
        const long error = (uint32_t)arg[1] == IORING_REGISTER_RING_FDS ? add_ring(&updates[i])
                                                                        : remove_ring(&updates[i]);
        if (error != 0) {
            return i > 0 ? i : error;
        }
    }
    return count;
}

/* -------------------------------------------------------------------------------------- others */

static long register_eventfd(struct uring_context *uring, const long *arg)
{
    long error = -EBUSY;
    struct shm_description *eventfd =
        uring->eventfd == NULL ? fd_get_kind(*POINTER(const int, arg[2]), FD_EVENT, EINVAL, &error)
                               : NULL;
    if (eventfd == NULL) {
        return error;
    }
    fd_ref(eventfd);
    uring->eventfd = eventfd;
    uring->is_eventfd_async = (uint32_t)arg[1] == IORING_REGISTER_EVENTFD_ASYNC;
    return 0;
}

static long probe(struct io_uring_probe *answer, uint32_t count)
{
    if (answer == NULL || count > PROBE_MAX) {
        return -EINVAL;
    }
    count = count <= IORING_OP_SENDMSG_ZC ? count : IORING_OP_SENDMSG_ZC + 1;
    for (size_t i = 0; i < sizeof(*answer) + (count * sizeof(answer->ops[0])); i++) {
        if (((const uint8_t *)answer)[i] != 0) {
            return -EINVAL;
        }
    }
    answer->last_op = IORING_OP_SENDMSG_ZC;
    answer->ops_len = (uint8_t)count;
    for (uint32_t i = 0; i < count; i++) {
        answer->ops[i].op = (uint8_t)i;
        answer->ops[i].flags = uring_supports(i) ? IO_URING_OP_SUPPORTED : 0;
    }
    return 0;
}

/* It waits for a request that already runs. */
static long cancel_now(struct async_context *ring, const struct io_uring_sync_cancel_reg *wanted)
{
    const struct io_uring_sqe entry = {
        .fd = wanted->fd, .addr = wanted->addr, .cancel_flags = wanted->flags};
    const struct timespec timeout = {wanted->timeout.tv_sec, wanted->timeout.tv_nsec};
    const int64_t until_ns = time_is_valid(&timeout) ? time_deadline(&timeout) : SHM_NEVER;
    long result = uring_cancel(ring, &entry);
    while (result == -EALREADY) {
        const long error = fd_wait(ring->description, until_ns);
        if (error != 0) {
            return error == -EAGAIN ? -ETIME : -EINTR;
        }
        result = uring_cancel(ring, &entry) == -EALREADY ? -EALREADY : 0;
    }
    async_run_due();
    return result;
}

static long enable(struct uring_context *uring)
{
    if ((uring->flags & IORING_SETUP_R_DISABLED) == 0) {
        return -EBADFD;
    }
    uring->flags &= ~IORING_SETUP_R_DISABLED;
    uring->issuer = (uring->flags & IORING_SETUP_SINGLE_ISSUER) != 0 ? thread_self()->tid : 0;
    return 0;
}

static long unregister(struct uring_context *uring, uint32_t opcode)
{
    if (opcode == IORING_UNREGISTER_FILES && uring->file_count != 0) {
        uring_clear_files(uring);
    } else if (opcode == IORING_UNREGISTER_BUFFERS && uring->buffer_count != 0) {
        pool_return(&uring->buffers);
        uring->buffer_count = 0;
    } else if (opcode == IORING_UNREGISTER_EVENTFD && uring->eventfd != NULL) {
        fd_unref(uring->eventfd);
        uring->eventfd = NULL;
    } else {
        return -ENXIO;
    }
    return 0;
}

void uring_unregister_all(struct uring_context *uring)
{
    unregister(uring, IORING_UNREGISTER_FILES);
    unregister(uring, IORING_UNREGISTER_BUFFERS);
    unregister(uring, IORING_UNREGISTER_EVENTFD);
    pool_clear(&uring->provided);
}

long uring_register(struct async_context *ring, const long *arg)
{
    struct uring_context *uring = &ring->uring;
    const uint32_t opcode = (uint32_t)arg[1];
    void *data = POINTER(void, arg[2]);
    const uint32_t count = (uint32_t)arg[3];
    const bool has_none = data == NULL && count == 0;
    const bool has_one = data != NULL && count == 1;
    switch (opcode) {
    case IORING_REGISTER_BUFFERS:
        return data != NULL ? register_buffers(uring, data, count) : -EFAULT;
    case IORING_REGISTER_FILES:
        return data != NULL ? register_files(uring, data, count) : -EFAULT;
    case IORING_REGISTER_FILES2:
    case IORING_REGISTER_BUFFERS2:
        return register_table(uring, arg);
    case IORING_REGISTER_FILES_UPDATE:
    case IORING_REGISTER_FILES_UPDATE2:
    case IORING_REGISTER_BUFFERS_UPDATE:
        return update_table(uring, arg);
    case IORING_REGISTER_FILE_ALLOC_RANGE:
        return data != NULL && count == 0
                   ? set_file_range(uring, *(struct io_uring_file_index_range *)data)
                   : -EINVAL;
    case IORING_REGISTER_EVENTFD:
    case IORING_REGISTER_EVENTFD_ASYNC:
        return has_one ? register_eventfd(uring, arg) : -EINVAL;
    case IORING_UNREGISTER_BUFFERS:
    case IORING_UNREGISTER_FILES:
    case IORING_UNREGISTER_EVENTFD:
        return has_none ? unregister(uring, opcode) : -EINVAL;
    case IORING_REGISTER_PBUF_RING:
    case IORING_UNREGISTER_PBUF_RING:
        return has_one ? change_buffer_ring(uring, arg) : -EINVAL;
    case IORING_REGISTER_RING_FDS:
    case IORING_UNREGISTER_RING_FDS:
        return change_rings(arg);
    case IORING_REGISTER_PROBE:
        return probe(data, count);
    case IORING_REGISTER_ENABLE_RINGS:
        return has_none ? enable(uring) : -EINVAL;
    case IORING_REGISTER_SYNC_CANCEL:
        return has_one ? cancel_now(ring, data) : -EINVAL;
    default:
        return async_refuse("the operation", opcode);
    }
}
