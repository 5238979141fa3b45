/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Contexts, requests and workers. A completion can end other requests and contexts, so every
 * search starts again after one. */
#include "sim/process/preload/async/async.h"

#include "sim/host/fs/fs_call.h"
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/stores.h"

#include <fcntl.h>
#include <limits.h>
#include <sys/poll.h>

#define CONTEXTS 2048
#define REQUESTS 32768

#define WORKERS_MAX  65                    /* of a process, including the free one */
#define WORKER_SLOTS (SHM_THREADS * 3 / 4) /* beyond these, one worker per process blocks */
#define FLUSH_TRIES  100
#define SUM_FACTOR   UINT64_C(0x9e3779b97f4a7c15)

struct async_process {
    struct shm_description *epoll; /* has the interests of its requests, and wakes its workers */
    struct pool_list kept;
    uint32_t requests;
    uint32_t workers;
    uint32_t blocked; /* workers that run a request that `blocks` */
    bool is_ending;
};

struct async_tables {
    uint32_t context_end; /* higher entries were never used */
    uint32_t request_end;
    struct async_request *request_free;
    struct async_process process[SHM_PROCESSES];
    struct async_context context[CONTEXTS];
    struct async_request request[REQUESTS];
};
static_assert(sizeof(struct async_tables) <= POOL_OFFSET, "the tables must fit");

static struct async_tables *tables(void)
{
    return POINTER(struct async_tables, shm->async);
}

static struct async_process *own_state(void)
{
    return &tables()->process[process_self()];
}

/* ------------------------------------------------------------------------------------ contexts */

struct async_context *async_open(const struct async_ops *ops, size_t size)
{
    uint32_t index = 0;
    shm->has_async = true;
    while (index < CONTEXTS && tables()->context[index].ops != NULL) {
        index++;
    }
    if (index == CONTEXTS) {
        outbox_refuse(REFUSAL_UNSUPPORTED, "more than 2,048 rings", ENOMEM);
        return NULL;
    }
    struct pool_block memory = pool_take(size);
    const struct shm_description initial = {.kind = FD_ASYNC, .flags = O_RDWR, .object = index};
    struct shm_description *description = memory.data != NULL ? fd_new(&initial) : NULL;
    if (description == NULL) {
        pool_return(&memory);
        return NULL;
    }
    struct async_context *context = &tables()->context[index];
    memset(context, 0, sizeof(*context));
    context->ops = ops;
    context->description = description;
    context->memory = memory;
    tables()->context_end += index == tables()->context_end ? 1 : 0;
    return context;
}

static struct async_context *context_at(const struct shm_description *description)
{
    SHM_ASSERT(description->kind == FD_ASYNC && description->object < CONTEXTS);
    return &tables()->context[description->object];
}

struct async_context *async_context_of(const struct shm_description *description,
                                       const struct async_ops *ops)
{
    return description != NULL && description->kind == FD_ASYNC &&
                   context_at(description)->ops == ops
               ? context_at(description)
               : NULL;
}

struct async_context *async_next_context(const struct async_context *context)
{
    for (long i = context != NULL ? context - tables()->context + 1 : 0; i < tables()->context_end;
         i++) {
        if (tables()->context[i].ops != NULL) {
            return &tables()->context[i];
        }
    }
    return NULL;
}

struct pool_list *async_kept(void)
{
    return &own_state()->kept;
}

static void free_if_unused(struct async_context *context)
{
    if (context->description == NULL && context->first == NULL) {
        pool_return(&context->memory);
        context->ops = NULL;
    }
}

void async_cancel_waiting(struct async_context *context)
{
    for (struct async_request *at = context->first; at != NULL; at = at->next) {
        if (at->state == ASYNC_WAITING && !at->blocks) {
            async_end(at, -ECANCELED);
        }
    }
}

static void close_context(struct shm_description *description)
{
    struct async_context *context = context_at(description);
    context->description = NULL;
    async_cancel_waiting(context);
    context->ops->close(context);
    free_if_unused(context);
}

static uint32_t poll_context(struct shm_description *description)
{
    return context_at(description)->ops->poll(context_at(description));
}

static long map_context(struct shm_description *description, const long *arg)
{
    return context_at(description)->ops->map(context_at(description), arg);
}

const struct fd_ops async_context_ops = {
    .poll = poll_context, .map = map_context, .close = close_context};

/* ------------------------------------------------------------------------------------ requests */

struct async_request *async_new(struct async_context *context)
{
    struct async_process *own = own_state();
    struct async_request *request = tables()->request_free;
    if (own->epoll == NULL) {
        own->epoll = fd_new(&(struct shm_description){.kind = FD_EPOLL});
    }
    if (own->epoll == NULL || (request == NULL && tables()->request_end == REQUESTS)) {
        outbox_refuse(REFUSAL_UNSUPPORTED, "more than 32,768 unfinished requests", EAGAIN);
        return NULL;
    }
    if (request != NULL) {
        tables()->request_free = request->next;
    } else {
        request = &tables()->request[tables()->request_end++];
    }
    memset(request, 0, sizeof(*request));
    request->context = context;
    request->previous = context->last;
    request->process = process_self();
    *(context->last != NULL ? &context->last->next : &context->first) = request;
    context->last = request;
    context->request_count++;
    own->requests++;
    return request;
}

static void set_queued_write(struct async_request *request, bool is_queued)
{
    shm->queued_writes += (uint32_t)is_queued - (uint32_t)request->is_queued_write;
    request->is_queued_write = is_queued;
}

static void unlink_request(struct async_request *request)
{
    struct async_context *context = request->context;
    SHM_ASSERT(request->process == process_self() && context->request_count > 0);
    *(request->previous != NULL ? &request->previous->next : &context->first) = request->next;
    *(request->next != NULL ? &request->next->previous : &context->last) = request->previous;
    context->request_count--;
    own_state()->requests--;
    set_queued_write(request, false);
    if (request->interest != 0) {
        epoll_unwatch(request->interest);
    }
}

/* The file goes last, because it may be the context's own description. */
static void free_request(struct async_request *request)
{
    struct shm_description *file = request->file;
    free_if_unused(request->context);
    pool_return(&request->large);
    request->next = tables()->request_free;
    tables()->request_free = request;
    if (file != NULL) {
        fd_unref(file);
    }
}

void async_discard(struct async_request *request)
{
    SHM_ASSERT(request->state == ASYNC_HELD);
    unlink_request(request);
    free_request(request);
}

static void complete(struct async_request *request, long result)
{
    unlink_request(request);
    request->context->ops->finish(request, result);
    free_request(request);
}

/* The first request of the calling process for which the condition holds, or NULL. */
static struct async_request *find_own(bool (*holds)(const struct async_request *request))
{
    for (const struct async_context *context = async_next_context(NULL);
         context != NULL && own_state()->requests > 0; context = async_next_context(context)) {
        for (struct async_request *at = context->first; at != NULL; at = at->next) {
            if (at->process == process_self() && holds(at)) {
                return at;
            }
        }
    }
    return NULL;
}

static bool is_due(const struct async_request *request)
{
    return request->state == ASYNC_ENDING ||
           (request->state == ASYNC_WAITING &&
            (request->due_ns <= shm->now_ns ||
             (request->interest != 0 && shm->net.fd.interest[request->interest].is_listed != 0)));
}

/* ------------------------------------------------------------------------------------- workers */

/* May a further worker block? Another one must then be free. */
static bool may_block(void)
{
    const struct async_process *own = own_state();
    return own->blocked == 0 || own->workers > own->blocked + 1 ||
           (own->workers < WORKERS_MAX && shm_free_slot(shm, 0) < WORKER_SLOTS);
}

/* The due request that a worker serves next, or NULL. Requests for the disk keep the order of their
 * delays, even if several have become due while the workers were busy. */
static struct async_request *next_to_serve(void)
{
    struct async_request *earliest = NULL;
    for (const struct async_context *context = async_next_context(NULL); context != NULL;
         context = async_next_context(context)) {
        for (struct async_request *at = context->first; at != NULL; at = at->next) {
            if (at->process != process_self() || !is_due(at)) {
                continue;
            }
            if (!at->blocks) {
                return at;
            }
            earliest = earliest == NULL || at->due_ns < earliest->due_ns ? at : earliest;
        }
    }
    return earliest != NULL && may_block() ? earliest : NULL;
}

static int64_t next_due_ns(void)
{
    int64_t next_ns = SHM_NEVER;
    for (const struct async_context *context = async_next_context(NULL); context != NULL;
         context = async_next_context(context)) {
        for (const struct async_request *at = context->first; at != NULL; at = at->next) {
            if (at->process == process_self() && at->state == ASYNC_WAITING &&
                at->due_ns > shm->now_ns && at->due_ns < next_ns) {
                next_ns = at->due_ns;
            }
        }
    }
    return next_ns;
}

static void work(void);

/* Makes sure that a worker of the process looks at its requests. Another process that has requests
 * already has a worker. */
static void wake_worker(uint32_t process)
{
    struct async_process *state = &tables()->process[process];
    shm_wake(shm, fd_index(state->epoll));
    if (process != process_self() || state->is_ending || state->workers > state->blocked) {
        return;
    }
    if (shm->unreaped != 0) { /* an ended child of vfork may still use the stack of a free slot */
        scheduler_flush_outbox();
    }
    const uint32_t slot = shm_free_slot(shm, 0);
    if (slot < SHM_THREADS) {
        state->workers++;
        task_start_worker(slot, work);
    } else {
        shm->lacks_workers = true;
    }
}

static void serve(struct async_request *request)
{
    struct async_process *own = own_state();
    const uint32_t blocks = request->blocks ? 1 : 0;
    const uint32_t call = request->context->ops->map != NULL ? SYS_io_uring_enter : SYS_io_submit;
    shm->call = call;
    own->blocked += blocks;
    if (blocks != 0 && own->requests > own->blocked) {
        wake_worker(process_self());
    }
    async_run(request);
    own->blocked -= blocks;
    shm->call = call; /* other threads may have run */
    scheduler_account(true);
}

static void work(void)
{
    struct async_process *own = own_state();
    while (own_process()->fatal_signal == 0) {
        timerfd_update();
        struct async_request *request = next_to_serve();
        if (request != NULL) {
            serve(request);
        } else if (own->requests > own->blocked && own->workers == own->blocked + 1) {
            fd_wait_any(shm_wait_bit(fd_index(own->epoll)), next_due_ns());
        } else {
            break;
        }
    }
    own->workers--;
    shm_wake(shm, fd_index(own->epoll)); /* the free worker may have an outdated deadline */
    task_end_worker();
}

/* ------------------------------------------------------------------------------------- running */

long async_schedule(struct async_request *request, int64_t due_ns)
{
    request->due_ns = due_ns;
    if (request->state != ASYNC_RUNNING) {
        request->state = ASYNC_WAITING;
        wake_worker(request->process);
    }
    return ASYNC_AGAIN;
}

static bool is_disk_write(const struct async_request *request)
{
    if (!request->blocks || request->file == NULL || request->file->kind != FD_DISK) {
        return false;
    }
    if (request->context->ops->map == NULL) {
        const uint16_t opcode = request->aio.control.aio_lio_opcode;
        return opcode == IOCB_CMD_PWRITE || opcode == IOCB_CMD_PWRITEV;
    }
    const uint8_t opcode = request->uring.entry.opcode;
    return opcode == IORING_OP_WRITE || opcode == IORING_OP_WRITEV ||
           opcode == IORING_OP_WRITE_FIXED;
}

static bool is_in_memory(const struct shm_description *file)
{
    const uint32_t mount = file->object >> FS_MOUNT_SHIFT;
    return mount != FS_MOUNT_DISK && mount < FS_MOUNTS;
}

/* A write spends its delay in the file system, where it can outlive a killed node. */
long async_delay(struct async_request *request)
{
    if (is_disk_write(request) && !is_in_memory(request->file)) {
        set_queued_write(request, (request->file->flags & O_DIRECT) != 0);
        return async_schedule(request, shm->now_ns);
    }
    const bool is_late = shm_random(&shm->sched_rng) % FS_LATE_ODDS == 0;
    const uint64_t delay_ns =
        1 + (shm_random(&shm->sched_rng) % (is_late ? FS_LATE_NS_MAX : FS_DELAY_NS_MAX));
    return async_schedule(request, shm->now_ns + (int64_t)delay_ns);
}

long async_watch(struct async_request *request, uint32_t events)
{
    SHM_ASSERT(request->state == ASYNC_RUNNING);
    if (request->file == NULL || fd_ops_of(request->file)->poll == NULL) {
        return -EINVAL;
    }
    if (request->interest != 0) {
        epoll_unwatch(request->interest);
    }
    request->interest = epoll_watch(own_state()->epoll, request->file, events);
    return request->interest != 0 ? ASYNC_AGAIN : -ENOMEM;
}

void async_end(struct async_request *request, long result)
{
    SHM_ASSERT(request->state != ASYNC_RUNNING);
    request->state = ASYNC_ENDING;
    request->blocks = false;
    request->result = result;
    wake_worker(request->process);
}

void async_run(struct async_request *request)
{
    long result = request->result;
    SHM_ASSERT(request->process == process_self() && request->state != ASYNC_RUNNING);
    if (request->state != ASYNC_ENDING) {
        request->state = ASYNC_RUNNING;
        set_queued_write(request, false);
        request->due_ns = SHM_NEVER;
        if (request->interest != 0) {
            epoll_unlist(request->interest);
        }
        result = async_guarded(request->context->ops->run, request);
    }
    if (result == ASYNC_AGAIN && request->context->description != NULL) {
        request->state = ASYNC_WAITING;
        wake_worker(request->process);
        return;
    }
    result = result == ASYNC_AGAIN ? -ECANCELED : result == RESTART_CALL ? -EINTR : result;
    if (request->file != NULL) { /* the results for files of the host depend on the host */
        shm->history = shm_random(&(uint64_t){shm->history ^ (uint64_t)result});
    }
    complete(request, result);
}

static bool is_due_at_once(const struct async_request *request)
{
    return is_due(request) && !request->blocks;
}

void async_run_due(void)
{
    timerfd_update();
    for (struct async_request *request; (request = find_own(is_due_at_once)) != NULL;) {
        async_run(request);
    }
}

/* ------------------------------------------------------------------------ the end of a process */

static bool is_on_its_way(const struct async_request *request)
{
    return request->state == ASYNC_WAITING && request->blocks;
}

static bool is_disk_transfer(const struct async_request *request)
{
    return request->state == ASYNC_RUNNING && request->blocks && request->count > 0 &&
           request->file != NULL && request->file->kind == FD_DISK;
}

/* The disk finishes a request that it has received, even if the process ends. */
static void flush_process(void)
{
    if (!shm->has_async) {
        return;
    }
    for (int i = 0; i < FLUSH_TRIES && find_own(is_on_its_way) != NULL; i++) {
        scheduler_delay(FS_DELAY_NS_MAX);
    }
    while (own_process()->fatal_signal == 0 && find_own(is_disk_transfer) != NULL) {
        scheduler_delay(FS_LATE_NS_MAX);
    }
}

static bool is_unstarted_write(const struct async_request *request)
{
    return request->state == ASYNC_WAITING && is_disk_write(request);
}

static bool is_any(const struct async_request *)
{
    return true;
}

static void exit_process(void)
{
    if (!shm->has_async) {
        return;
    }
    struct async_process *own = own_state();
    own->is_ending = true;
    for (struct async_request *request;
         own_process()->event == CLD_KILLED && (request = find_own(is_unstarted_write)) != NULL;) {
        async_run(request); /* the file system treats it like a write in flight */
    }
    for (struct async_request *request; (request = find_own(is_any)) != NULL;) {
        complete(request, -ECANCELED);
    }
    for (const struct pool_node *node = own->kept.first; node != NULL; node = node->next) {
        fd_unref(POINTER(struct shm_description, node->value));
    }
    pool_clear(&own->kept);
    if (own->epoll != NULL) {
        fd_unref(own->epoll);
    }
    *own = (struct async_process){0};
}

const struct async_process_ops async_process_ops = {.flush = flush_process, .exit = exit_process};

/* ----------------------------------------------------------------------------------- arguments */

struct guarded {
    long (*function)(struct async_request *request);
    struct async_request *request;
};

static long call_guarded(const long *arg)
{
    const struct guarded *guarded = POINTER(const struct guarded, arg[0]);
    return guarded->function(guarded->request);
}

long async_guarded(long (*function)(struct async_request *request), struct async_request *request)
{
    const struct guarded guarded = {function, request};
    const uint32_t mark = fd_call_begin();
    const long result = trap_guarded(call_guarded, (const long[]){ARG(&guarded)});
    fd_lend(NULL, false);
    fd_call_end(mark);
    private_self()->is_uncounted = false; /* even if it has read a file of the host */
    return result != TRAP_FAULT ? result : outbox_refuse(REFUSAL_ADDRESS, "", EFAULT);
}

long async_use_description(struct async_request *request, struct shm_description *description)
{
    SHM_ASSERT(request->file == NULL);
    if (description == NULL || (description->flags & O_PATH) != 0) {
        return -EBADF;
    }
    fd_ref(description);
    request->file = description;
    request->descriptor = FD_LENT;
    return 0;
}

long async_use_descriptor(struct async_request *request, int descriptor)
{
    if (fd_peek(descriptor) == NULL && fd_is_open(descriptor)) {
        request->descriptor = descriptor;
        return 0;
    }
    return async_use_description(request, fd_peek(descriptor));
}

long async_keep(struct async_request *request, size_t size, const struct iovec *parts, size_t count)
{
    SHM_ASSERT(request->data == NULL && (count == 0 || size % sizeof(long) == 0));
    if (count > IOV_MAX) {
        return -EINVAL;
    }
    const size_t total = size + (count * sizeof(*parts));
    if (total > sizeof(request->small)) {
        request->large = pool_take(total);
    }
    request->data = total > sizeof(request->small) ? request->large.data : request->small;
    if (request->data == NULL) {
        return -ENOMEM;
    }
    request->parts = POINTER(struct iovec, (uintptr_t)request->data + size);
    request->count = (int)count;
    for (size_t i = 0; i < count; i++) {
        request->parts[i] = parts[i];
        if (parts[i].iov_len > SSIZE_MAX) {
            return -EINVAL;
        }
        if ((uintptr_t)parts[i].iov_base > USER_END) {
            return -EFAULT;
        }
    }
    return 0;
}

long async_call(const struct async_request *request, long number, const struct syscall_args *args)
{
    fd_lend(request->file, !request->blocks);
    stores_before_call(number, args->arg);
    const long result = syscall_handlers[number](args->arg);
    fd_lend(NULL, false);
    return result;
}

/* A positive checksum of a request's buffers. */
static long sum_buffers(const long *arg)
{
    const struct async_request *request = POINTER(const struct async_request, arg[0]);
    uint64_t sum = 0;
    for (int i = 0; i < request->count; i++) {
        const uint8_t *bytes = request->parts[i].iov_base;
        size_t left = request->parts[i].iov_len;
        for (uint64_t word; left >= sizeof(word); left -= sizeof(word), bytes += sizeof(word)) {
            __builtin_memcpy(&word, bytes, sizeof(word));
            sum = ((sum << 5 | sum >> 59) ^ word) * SUM_FACTOR;
        }
        for (; left > 0; left--) {
            sum = (sum ^ *bytes++) * SUM_FACTOR;
        }
    }
    return (long)(sum >> 1);
}

/* Linux may read the buffer of a write at any time until its completion. If the buffer has changed
 * by then, the seed decides whether a second write replaces the data. */
static long write_in_place(const struct async_request *request, const struct syscall_args *args)
{
    const long before = trap_guarded(sum_buffers, (const long[]){ARG(request)});
    const long result = async_call(request, SYS_pwritev2, args);
    const long after =
        result > 0 ? trap_guarded(sum_buffers, (const long[]){ARG(request)}) : before;
    return after == before || after == TRAP_FAULT || shm_random(&shm->sched_rng) % 2 == 0
               ? result
               : async_call(request, SYS_pwritev2, args);
}

long async_transfer(const struct async_request *request, bool is_write, int64_t offset,
                    uint32_t flags)
{
    const long number = is_write ? SYS_pwritev2 : SYS_preadv2;
    struct syscall_args args = {
        {request->descriptor, ARG(request->parts), request->count, offset, 0, flags}};
    const bool is_in_place = thread_self()->is_worker && is_disk_write(request) && offset >= 0 &&
                             (flags & RWF_APPEND) == 0 && (request->file->flags & O_APPEND) == 0;
    const long result =
        is_in_place ? write_in_place(request, &args) : async_call(request, number, &args);
    args.arg[3] = FD_AT_OFFSET;
    return result == -ESPIPE ? async_call(request, number, &args) : result;
}

uint32_t async_poll(const struct async_request *request)
{
    return request->file != NULL ? fd_poll(request->file)
                                 : POLLIN | POLLRDNORM | POLLOUT | POLLWRNORM;
}

long async_refuse(const char *name, uint64_t number)
{
    char text[96];
    SHM_ASSERT(strlen(name) < 64);
    append_decimal(stpcpy(stpcpy(text, name), " "), number);
    return outbox_refuse(REFUSAL_UNSUPPORTED, text, EINVAL);
}
