/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The table of io_uring's operations, and the order of requests: links, linked timeouts and
 * IOSQE_IO_DRAIN. */
#include "sim/process/preload/async/uring.h"

#define LINKS (IOSQE_IO_LINK | IOSQE_IO_HARDLINK)
#define ENTRY_FLAGS                                                                                \
    (LINKS | IOSQE_FIXED_FILE | IOSQE_IO_DRAIN | IOSQE_ASYNC | IOSQE_BUFFER_SELECT |               \
     IOSQE_CQE_SKIP_SUCCESS)

enum trait {
    /* The members of the entry that an operation uses. Newer kernels give meanings to the others,
     * so they must be 0. */
    ADDRESS = 1 << 0,
    LENGTH = 1 << 1,
    OFFSET = 1 << 2,
    FLAGS = 1 << 3,
    PRIORITY = 1 << 4,
    BUFFER = 1 << 5,
    INDEX = 1 << 6,
    MEMBERS = (1 << 7) - 1,

    ON_FILE = 1 << 7,
    ON_PATH = 1 << 8,
    ON_DISK = 1 << 9,  /* it blocks if its file is on the disk */
    SELECTS = 1 << 10, /* it accepts IOSQE_BUFFER_SELECT */

    TRANSFER = MEMBERS | ON_FILE | ON_DISK,
    MESSAGE = ADDRESS | LENGTH | FLAGS | PRIORITY | BUFFER | ON_FILE,
    FOUR = ADDRESS | LENGTH | OFFSET | FLAGS,
};

#define ROW(name, traits, prepare, run)                                                            \
    [IORING_OP_##name] = {"IORING_OP_" #name, traits, prepare, run}
#define CALL(name, traits) ROW(name, traits, uring_prepare_call, uring_run_call)
#define MISSING(name)      ROW(name, 0, NULL, NULL)

static const struct operation {
    const char *name;
    uint32_t traits;
    uring_stage *prepare; /* may be NULL */
    uring_stage *run;     /* NULL: the operation is refused */
} operations[IORING_OP_SENDMSG_ZC + 1] = {
    ROW(READ, TRANSFER | SELECTS, uring_prepare_transfer, uring_run_transfer),
    ROW(READV, TRANSFER | SELECTS, uring_prepare_transfer, uring_run_transfer),
    ROW(READ_FIXED, TRANSFER, uring_prepare_transfer, uring_run_transfer),
    ROW(WRITE, TRANSFER, uring_prepare_transfer, uring_run_transfer),
    ROW(WRITEV, TRANSFER, uring_prepare_transfer, uring_run_transfer),
    ROW(WRITE_FIXED, TRANSFER, uring_prepare_transfer, uring_run_transfer),
    ROW(SEND, MESSAGE | OFFSET | INDEX, uring_prepare_message, uring_run_message),
    ROW(SENDMSG, MESSAGE, uring_prepare_message, uring_run_message),
    ROW(RECV, MESSAGE | SELECTS, uring_prepare_message, uring_run_message),
    ROW(RECVMSG, MESSAGE | SELECTS, uring_prepare_message, uring_run_message),
    ROW(ACCEPT, ADDRESS | OFFSET | FLAGS | PRIORITY | INDEX | ON_FILE, uring_prepare_accept,
        uring_run_accept),
    ROW(CONNECT, ADDRESS | OFFSET | ON_FILE, uring_prepare_connect, uring_run_connect),
    ROW(POLL_ADD, LENGTH | FLAGS | ON_FILE, uring_prepare_poll, uring_run_poll),
    ROW(POLL_REMOVE, FOUR, uring_prepare_poll, uring_run_poll_remove),
    ROW(TIMEOUT, FOUR, uring_prepare_timeout, uring_run_timeout),
    ROW(LINK_TIMEOUT, ADDRESS | LENGTH | FLAGS, uring_prepare_timeout, uring_run_link_timeout),
    ROW(TIMEOUT_REMOVE, ADDRESS | OFFSET | FLAGS, uring_prepare_timeout, uring_run_timeout_remove),
    ROW(ASYNC_CANCEL, ADDRESS | FLAGS | BUFFER, NULL, uring_run_cancel),
    ROW(FILES_UPDATE, ADDRESS | LENGTH | OFFSET | BUFFER, NULL, uring_run_files_update),
    ROW(PROVIDE_BUFFERS, ADDRESS | LENGTH | OFFSET | BUFFER, NULL, uring_provide_buffers),
    ROW(REMOVE_BUFFERS, BUFFER, NULL, uring_remove_buffers),
    CALL(NOP, ADDRESS | LENGTH | OFFSET | BUFFER | INDEX),
    CALL(FSYNC, LENGTH | OFFSET | FLAGS | ON_FILE | ON_DISK),
    CALL(SYNC_FILE_RANGE, LENGTH | OFFSET | FLAGS | ON_FILE | ON_DISK),
    CALL(FALLOCATE, ADDRESS | LENGTH | OFFSET | ON_FILE | ON_DISK),
    CALL(FADVISE, FOUR | ON_FILE | ON_DISK),
    CALL(OPENAT, FOUR | INDEX | ON_PATH),
    CALL(CLOSE, INDEX),
    CALL(STATX, FOUR | ON_PATH),
    CALL(RENAMEAT, FOUR | ON_PATH),
    CALL(UNLINKAT, ADDRESS | FLAGS | ON_PATH),
    CALL(MKDIRAT, ADDRESS | LENGTH | ON_PATH),
    CALL(SYMLINKAT, ADDRESS | OFFSET | ON_PATH),
    CALL(LINKAT, FOUR | ON_PATH),
    CALL(EPOLL_CTL, FOUR),
    CALL(SOCKET, LENGTH | OFFSET | INDEX),
    CALL(SHUTDOWN, LENGTH | ON_FILE),
    CALL(MSG_RING, LENGTH | OFFSET | ON_FILE),
    MISSING(MADVISE),
    MISSING(OPENAT2),
    MISSING(SPLICE),
    MISSING(TEE),
    MISSING(FSETXATTR),
    MISSING(SETXATTR),
    MISSING(FGETXATTR),
    MISSING(GETXATTR),
    MISSING(URING_CMD),
    MISSING(SEND_ZC),
    MISSING(SENDMSG_ZC),
};

bool uring_supports(uint32_t opcode)
{
    return opcode <= IORING_OP_SENDMSG_ZC && operations[opcode].run != NULL;
}

/* ------------------------------------------------------------------------------------- running */

/* A request gets its file only now, because an earlier link may have opened that. */
static long start(struct async_request *request)
{
    const struct io_uring_sqe *entry = &request->uring.entry;
    const uint32_t traits = operations[entry->opcode].traits;
    long error = request->context->description != NULL ? 0 : -ECANCELED;
    if (error == 0 && (traits & ON_FILE) != 0) {
        error = (entry->flags & IOSQE_FIXED_FILE) != 0
                    ? async_use_description(
                          request, uring_file(&request->context->uring, (uint32_t)entry->fd))
                    : async_use_descriptor(request, entry->fd);
    }
    if (error != 0) {
        return error;
    }
    request->uring.is_started = true;
    if (request->uring.timeout != NULL) {
        uring_start_timeout(request->uring.timeout);
    }
    request->blocks =
        (traits & ON_PATH) != 0 ||
        ((traits & ON_DISK) != 0 && request->file != NULL && request->file->kind == FD_DISK);
    const bool is_forced = (entry->flags & IOSQE_ASYNC) != 0 && request->file != NULL;
    return request->blocks || is_forced ? async_delay(request) : 0;
}

long uring_run(struct async_request *request)
{
    const long result = request->uring.is_started ? 0 : start(request);
    return result != 0 ? result : operations[request->uring.entry.opcode].run(request);
}

/* Starts the deferred chains that no earlier barrier holds back. A barrier itself starts once it is
 * the oldest request. */
static void release_deferred(const struct async_context *ring)
{
    for (struct async_request *at = ring->first; at != NULL; at = at->next) {
        if (at->uring.is_deferred && (!at->uring.is_barrier || at == ring->first)) {
            at->uring.is_deferred = false;
            async_schedule(at, shm->now_ns);
        }
        if (at->uring.is_barrier) {
            return;
        }
    }
}

/* Ends a request that will never start, with the error of its own entry if that has one. */
static void cancel_link(struct async_request *request, bool is_quiet)
{
    request->uring.is_quiet = is_quiet;
    request->uring.never_fails = true;
    async_end(request, request->result != 0 ? request->result : -ECANCELED);
}

static void cancel_chain(struct async_request *request, bool is_quiet)
{
    while (request != NULL) {
        struct async_request *successor = request->uring.successor;
        request->uring.successor = NULL;
        cancel_link(request, is_quiet);
        if (request->uring.timeout != NULL) {
            cancel_link(request->uring.timeout, is_quiet);
        }
        request = successor;
    }
}

static void detach_timeout(const struct uring_request *own)
{
    if (own->target != NULL) {
        own->target->uring.timeout = NULL;
    }
    if (own->timeout != NULL) {
        own->timeout->uring.target = NULL;
        if (own->timeout->state != ASYNC_ENDING) {
            async_end(own->timeout, -ECANCELED);
        }
    }
}

void uring_finish(struct async_request *request, long result)
{
    struct async_context *ring = request->context;
    const struct uring_request *own = &request->uring;
    const bool has_expired =
        own->entry.opcode == IORING_OP_TIMEOUT && (result == -ETIME || result == 0);
    const bool has_failed =
        (result < 0 || own->is_short) && !own->never_fails &&
        !(has_expired && (own->entry.timeout_flags & IORING_TIMEOUT_ETIME_SUCCESS) != 0);
    ring->uring.goals -= own->goal != 0 ? 1 : 0;
    ring->uring.timeouts += has_expired ? 1 : 0;
    if (has_failed || !own->is_quiet) {
        ring->uring.completions -= has_expired ? 1 : 0;
        uring_post(ring, (struct uring_completion){own->entry.user_data, result, own->flags});
    }
    detach_timeout(own);
    if (has_failed && (own->entry.flags & IOSQE_IO_HARDLINK) == 0) {
        cancel_chain(own->successor, own->is_quiet);
    } else if (own->successor != NULL) {
        async_schedule(own->successor, shm->now_ns);
    }
    if (ring->uring.barriers > 0) {
        ring->uring.barriers -= own->is_barrier ? 1 : 0;
        release_deferred(ring);
    }
}

/* ---------------------------------------------------------------------------------- submission */

static uint32_t used_members(const struct io_uring_sqe *entry)
{
    return (entry->addr != 0 ? ADDRESS : 0U) | (entry->len != 0 ? LENGTH : 0U) |
           (entry->off != 0 ? OFFSET : 0U) | (entry->rw_flags != 0 ? FLAGS : 0U) |
           (entry->ioprio != 0 ? PRIORITY : 0U) | (entry->buf_index != 0 ? BUFFER : 0U) |
           (entry->file_index != 0 ? INDEX : 0U);
}

static long prepare(struct async_request *request)
{
    const struct io_uring_sqe *entry = &request->uring.entry;
    if (entry->opcode > IORING_OP_SENDMSG_ZC) {
        return async_refuse("the operation", entry->opcode);
    }
    const struct operation *operation = &operations[entry->opcode];
    if (operation->run == NULL) {
        return outbox_refuse(REFUSAL_UNSUPPORTED, operation->name, EINVAL);
    }
    if ((entry->flags & ~ENTRY_FLAGS) != 0 || entry->personality != 0 ||
        (used_members(entry) & ~operation->traits) != 0) {
        char text[64];
        stpcpy(stpcpy(text, operation->name), " with these arguments");
        return outbox_refuse(REFUSAL_UNSUPPORTED, text, EINVAL);
    }
    if ((entry->flags & IOSQE_BUFFER_SELECT) != 0 && (operation->traits & SELECTS) == 0) {
        return -EOPNOTSUPP;
    }
    return operation->prepare != NULL ? operation->prepare(request) : 0;
}

/* The requests that IOSQE_IO_LINK has joined so far. */
struct chain {
    struct async_request *first;
    struct async_request *last; /* other than a linked timeout */
    bool drains;
    bool is_invalid;
};

/* Returns the error of the entry, which the request also keeps as its `result`. */
static long extend(struct chain *chain, struct async_request *request)
{
    struct uring_request *own = &request->uring;
    own->is_quiet = (own->entry.flags & IOSQE_CQE_SKIP_SUCCESS) != 0;
    request->result = async_guarded(prepare, request);
    if (request->result == 0 && own->entry.opcode == IORING_OP_LINK_TIMEOUT) {
        if (chain->last != NULL && chain->last->uring.timeout == NULL) {
            own->target = chain->last;
            own->never_fails = true;
            chain->last->uring.timeout = request;
            return 0;
        }
        request->result = -EINVAL;
    }
    *(chain->last != NULL ? &chain->last->uring.successor : &chain->first) = request;
    chain->last = request;
    chain->drains |= (own->entry.flags & IOSQE_IO_DRAIN) != 0;
    chain->is_invalid |= request->result != 0;
    return request->result;
}

static void issue(struct async_context *ring, struct chain *chain)
{
    struct async_request *first = chain->first;
    if (chain->is_invalid) {
        cancel_chain(first, false);
        async_run(first);
    } else if (chain->drains || ring->uring.barriers > 0) {
        for (struct async_request *at = first; chain->drains && at != NULL;
             at = at->uring.successor) {
            at->uring.is_barrier = true;
            ring->uring.barriers++;
        }
        first->uring.is_deferred = true;
        release_deferred(ring);
    } else {
        async_run(first);
    }
    *chain = (struct chain){0};
}

long uring_submit(struct async_context *ring, uint32_t count)
{
    struct uring_context *uring = &ring->uring;
    struct uring_header *header = uring_header(ring);
    struct chain chain = {0};
    long done = 0;
    count = count < uring->submission_entries ? count : uring->submission_entries;
    for (bool continues = true;
         continues && done < count && uring->submission_head != header->submission_tail; done++) {
        const uint32_t index = uring->array[uring->submission_head % uring->submission_entries];
        if (index >= uring->submission_entries) {
            header->submission_head = ++uring->submission_head;
            header->dropped++;
            break;
        }
        struct async_request *request = async_new(ring);
        if (request == NULL) {
            done = done > 0 ? done : -EAGAIN;
            break;
        }
        memcpy(&request->uring.entry,
               uring->entries + (index * uring_submission_size(uring->flags)),
               sizeof(request->uring.entry));
        header->submission_head = ++uring->submission_head;
        const long error = extend(&chain, request);
        if ((request->uring.entry.flags & LINKS) == 0) {
            issue(ring, &chain);
            continues =
                error == 0 || (uring->flags & (IORING_SETUP_SUBMIT_ALL | IORING_SETUP_SQPOLL)) != 0;
        }
    }
    if (chain.first != NULL) {
        issue(ring, &chain);
    }
    return done;
}
