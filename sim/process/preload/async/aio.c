/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Linux AIO. As in Linux, only syncs, polls and transfers with O_DIRECT are asynchronous, and
 * io_submit(2) finishes every other request itself. Programs may read the events from the ring. */
#include "sim/process/preload/async/async.h"
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/poll_report.h"

#include <fcntl.h>
#include <limits.h>
#include <sys/mman.h>
#include <sys/poll.h>

#define RING_MAGIC     0xa10a10a1
#define EVENTS_MAX     65536 /* of a node: fs.aio-max-nr */
#define EVENTS_INVALID (1U << 22)
#define EVENTS_PER_CPU 4

/* libaio and other libraries know this layout. */
struct aio_ring {
    uint32_t id;
    uint32_t capacity;
    uint32_t head;
    uint32_t tail;
    uint32_t magic;
    uint32_t compatible_features;
    uint32_t incompatible_features;
    uint32_t header_size;
    struct io_event events[];
};

static struct aio_ring *ring_of(const struct async_context *context)
{
    return context->memory.data;
}

static uint32_t count_events(const struct async_context *context)
{
    const uint32_t capacity = context->aio.capacity;
    return (context->aio.tail + capacity - (ring_of(context)->head % capacity)) % capacity;
}

/* ------------------------------------------------------------------------------------ requests */

static bool is_write(const struct iocb *control)
{
    return control->aio_lio_opcode == IOCB_CMD_PWRITE ||
           control->aio_lio_opcode == IOCB_CMD_PWRITEV;
}

static long run(struct async_request *request)
{
    const struct iocb *control = &request->aio.control;
    if (control->aio_lio_opcode == IOCB_CMD_POLL) {
        const uint32_t wanted = (uint32_t)control->aio_buf | POLLERR | POLLHUP;
        const uint32_t events = poll_report(request->file, async_poll(request) & wanted);
        return events != 0 ? events : async_watch(request, wanted);
    }
    if (control->aio_lio_opcode == IOCB_CMD_FSYNC || control->aio_lio_opcode == IOCB_CMD_FDSYNC) {
        const long call = control->aio_lio_opcode == IOCB_CMD_FSYNC ? SYS_fsync : SYS_fdatasync;
        return ASYNC_CALL(request, call, request->descriptor);
    }
    return async_transfer(request, is_write(control), control->aio_offset,
                          (uint32_t)control->aio_rw_flags);
}

/* A canceled poll reports no events. */
static void finish(struct async_request *request, long result)
{
    struct async_context *context = request->context;
    struct aio_context *aio = &context->aio;
    ring_of(context)->events[aio->tail] =
        (struct io_event){.data = request->aio.control.aio_data,
                          .obj = request->aio.address,
                          .res = result != -ECANCELED ? result : 0};
    aio->tail = (aio->tail + 1) % aio->capacity;
    ring_of(context)->tail = aio->tail;
    if (context->description != NULL) {
        fd_notify(context->description, POLLIN);
    }
    if (request->aio.eventfd != NULL) {
        eventfd_signal(request->aio.eventfd);
        fd_unref(request->aio.eventfd);
    }
}

static void close_context(struct async_context *context)
{
    context->aio.address = 0;
    context->aio.requested = 0;
}

static const struct async_ops aio_ops = {.run = run, .finish = finish, .close = close_context};

static long prepare_transfer(struct async_request *request, bool is_vector)
{
    const struct iocb *control = &request->aio.control;
    const long flags = sys_fcntl((const long[]){(int)control->aio_fildes, F_GETFL, 0});
    const struct iovec part = {POINTER(void, control->aio_buf), control->aio_nbytes};
    long error = flag_check(FLAGS_RWF, control->aio_rw_flags);
    if (error == 0 && (flags & O_ACCMODE) == (is_write(control) ? O_RDONLY : O_WRONLY)) {
        return -EBADF;
    }
    if (error == 0) {
        error = is_vector ? async_keep(request, 0, part.iov_base, part.iov_len)
                          : async_keep(request, 0, &part, 1);
    }
    request->blocks = true;
    const bool is_valid =
        control->aio_offset >= 0 &&
        (is_vector || part.iov_len <= (uint64_t)(INT64_MAX - control->aio_offset));
    return error != 0 || is_valid ? error : -EINVAL;
}

static long prepare_operation(struct async_request *request)
{
    const struct iocb *control = &request->aio.control;
    const bool is_plain =
        control->aio_offset == 0 && control->aio_nbytes == 0 && control->aio_rw_flags == 0;
    const bool is_file = request->file == NULL || request->file->kind == FD_DISK;
    switch (control->aio_lio_opcode) {
    case IOCB_CMD_PREAD:
    case IOCB_CMD_PWRITE:
        return prepare_transfer(request, false);
    case IOCB_CMD_PREADV:
    case IOCB_CMD_PWRITEV:
        return prepare_transfer(request, true);
    case IOCB_CMD_FSYNC:
    case IOCB_CMD_FDSYNC:
        request->blocks = true;
        return is_plain && control->aio_buf == 0 && is_file ? 0 : -EINVAL;
    case IOCB_CMD_POLL:
        return is_plain && control->aio_buf <= UINT16_MAX ? 0 : -EINVAL;
    default:
        return -EINVAL;
    }
}

static long prepare(struct async_request *request)
{
    const struct iocb *control = &request->aio.control;
    struct shm_description *eventfd = NULL;
    long error = async_use_descriptor(request, (int)control->aio_fildes);
    if (error == 0 && (control->aio_flags & IOCB_FLAG_RESFD) != 0) {
        eventfd = fd_get_kind(control->aio_resfd, FD_EVENT, EINVAL, &error);
    }
    if (error == 0) {
        POINTER(struct iocb, request->aio.address)->aio_key = 0;
        error = prepare_operation(request);
    }
    if (error == 0 && eventfd != NULL) {
        fd_ref(eventfd);
        request->aio.eventfd = eventfd;
    }
    return error;
}

/* Only the reading of a pointer and its struct iocb can fault. */
static long submit_one(const long *arg)
{
    struct async_context *context = POINTER(struct async_context, arg[0]);
    const struct iocb *address = *POINTER(const struct iocb *const, arg[1]);
    const struct iocb control = *address;
    if (control.aio_reserved2 != 0 || control.aio_nbytes > SSIZE_MAX) {
        return -EINVAL;
    }
    const bool is_full =
        context->request_count + count_events(context) + 1 >= context->aio.capacity;
    struct async_request *request = is_full ? NULL : async_new(context);
    if (request == NULL) {
        return -EAGAIN;
    }
    request->aio = (struct aio_request){control, (uintptr_t)address, NULL};
    const long error = async_guarded(prepare, request);
    const bool is_sync =
        control.aio_lio_opcode == IOCB_CMD_FSYNC || control.aio_lio_opcode == IOCB_CMD_FDSYNC;
    if (error != 0) {
        async_discard(request);
    } else if (request->blocks && request->file != NULL && request->file->kind == FD_DISK &&
               (is_sync || (request->file->flags & O_DIRECT) != 0)) {
        async_delay(request);
    } else {
        async_run(request);
    }
    return error;
}

/* -------------------------------------------------------------------------------- system calls */

/* NULL: the process has no such context. Otherwise it stays open until the call returns. */
static struct async_context *find_context(long address)
{
    for (const struct pool_node *node = async_kept()->first; node != NULL; node = node->next) {
        struct async_context *context =
            async_context_of(POINTER(struct shm_description, node->value), &aio_ops);
        if (context != NULL && context->aio.address == address) {
            fd_lend(context->description, false);
            fd_get(FD_LENT);
            fd_lend(NULL, false);
            return context;
        }
    }
    return NULL;
}

static uint64_t count_requested(void)
{
    uint64_t sum = 0;
    for (const struct async_context *context = async_next_context(NULL); context != NULL;
         context = async_next_context(context)) {
        sum += context->ops == &aio_ops ? context->aio.requested : 0;
    }
    return sum;
}

long sys_io_setup(const long *arg)
{
    const uint32_t requested = (uint32_t)arg[0];
    volatile aio_context_t *id = POINTER(aio_context_t, arg[1]);
    if (*id != 0 || requested == 0 || requested > EVENTS_INVALID) {
        return -EINVAL;
    }
    *id = 0; /* a fault must come before the context exists */
    if (count_requested() + requested > EVENTS_MAX) {
        return -EAGAIN;
    }
    const size_t least = (size_t)shm->files.cpus * EVENTS_PER_CPU;
    const size_t events = (2 * (requested > least ? requested : least)) + 2;
    struct async_context *context =
        async_open(&aio_ops, sizeof(struct aio_ring) + (events * sizeof(struct io_event)));
    if (context == NULL) {
        return -ENOMEM;
    }
    const size_t size = context->memory.size;
    const uint32_t capacity =
        (uint32_t)((size - sizeof(struct aio_ring)) / sizeof(struct io_event));
    const long address = pool_map(
        ring_of(context), (const long[]){0, (long)size, PROT_READ | PROT_WRITE, MAP_SHARED});
    if (address < 0 ||
        !pool_append(async_kept(), (struct pool_node){.value = (uintptr_t)context->description})) {
        fd_unref(context->description);
        return -ENOMEM;
    }
    context->aio =
        (struct aio_context){.requested = requested, .capacity = capacity, .address = address};
    *ring_of(context) = (struct aio_ring){.capacity = capacity,
                                          .magic = RING_MAGIC,
                                          .compatible_features = 1,
                                          .header_size = sizeof(struct aio_ring)};
    *id = (aio_context_t)address;
    return 0;
}

/* Only a fatal signal ends the wait for the running requests. */
long sys_io_destroy(const long *arg)
{
    struct async_context *context = find_context(arg[0]);
    if (context == NULL) {
        return -EINVAL;
    }
    struct pool_node *node = async_kept()->first;
    while (node->value != (uintptr_t)context->description) {
        node = node->next;
    }
    pool_remove(async_kept(), node);
    fd_unref(context->description);
    close_context(context);
    async_cancel_waiting(context);
    fd_notify(context->description, POLLIN);
    const uint64_t mask = thread_self()->blocked;
    signal_set_mask(UINT64_MAX);
    for (long error = 0; context->first != NULL && error == 0;) {
        error = fd_wait(context->description, SHM_NEVER);
    }
    signal_set_mask(mask);
    return sys_munmap((const long[]){arg[0], (long)context->memory.size});
}

long sys_io_submit(const long *arg)
{
    struct async_context *context = arg[1] >= 0 ? find_context(arg[0]) : NULL;
    if (context == NULL) {
        return -EINVAL;
    }
    long done = 0;
    for (; done < arg[1] && done < context->aio.capacity && context->aio.address != 0; done++) {
        const long error = trap_guarded(
            submit_one, (const long[]){ARG(context), arg[2] + (done * (long)sizeof(void *))});
        if (error != 0) {
            return done > 0 ? done : error;
        }
    }
    return done;
}

/* Only polls can be canceled. Their events arrive in the ring. */
long sys_io_cancel(const long *arg)
{
    const struct async_context *context =
        POINTER(const struct iocb, arg[1])->aio_key == 0 ? find_context(arg[0]) : NULL;
    for (struct async_request *at = context != NULL ? context->first : NULL; at != NULL;
         at = at->next) {
        if (at->aio.address == (uint64_t)arg[1] && at->state == ASYNC_WAITING && !at->blocks) {
            async_end(at, -ECANCELED);
            return -EINPROGRESS;
        }
    }
    return -EINVAL;
}

static long take_events(struct async_context *context, struct io_event *events, long room)
{
    struct aio_ring *ring = ring_of(context);
    long count = 0;
    for (; count < room && count_events(context) > 0; count++) {
        const uint32_t head = ring->head % context->aio.capacity;
        events[count] = ring->events[head];
        ring->head = (head + 1) % context->aio.capacity;
    }
    return count;
}

long sys_io_getevents(const long *arg)
{
    const struct timespec *timeout = POINTER(const struct timespec, arg[4]);
    const int64_t until_ns = timeout == NULL || time_is_valid(timeout) ? time_deadline(timeout) : 0;
    struct async_context *context = find_context(arg[0]);
    if (context == NULL || arg[1] < 0 || arg[1] > arg[2]) {
        return -EINVAL;
    }
    async_run_due();
    if (count_events(context) == 0 && (arg[1] == 0 || until_ns == 0)) {
        scheduler_idle();
    }
    long count = 0;
    for (long error = 0;; error = fd_wait(context->description, until_ns)) {
        count += take_events(context, POINTER(struct io_event, arg[3]) + count, arg[2] - count);
        if (count >= arg[1] || error == -EAGAIN) {
            return count;
        }
        if (error != 0 || context->aio.address == 0) {
            return count > 0 ? count : error != 0 ? -EINTR : -EINVAL;
        }
    }
}

long sys_io_pgetevents(const long *arg)
{
    const struct {
        const uint64_t *mask;
        size_t size;
    } *signals = POINTER(const void, arg[5]);
    if (signals != NULL && signals->mask != NULL && signals->size != sizeof(uint64_t)) {
        return -EINVAL;
    }
    signal_use_mask(signals != NULL ? signals->mask : NULL);
    const long result = sys_io_getevents(arg);
    return result == 0 && signal_interrupts() ? -EINTR : result;
}
