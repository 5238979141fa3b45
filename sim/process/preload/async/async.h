/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Asynchronous requests, which Linux AIO and io_uring share. A request belongs to a context, and
 * runs in the process that has submitted it, through the handlers of ordinary system calls.
 *
 * A process with unfinished requests has workers: threads that exist only in the node's kernel. A
 * request that needs the disk occupies one worker. Any other request never blocks. It tries its
 * call, and waits for an event or a deadline if that fails. One worker stays free for these.
 *
 * All state is in the shared memory, because a child of fork(2) may use its parent's ring. */
#ifndef SQUALL_PRELOAD_ASYNC_H
#define SQUALL_PRELOAD_ASYNC_H

#include "sim/process/preload/async/pool.h"
#include "sim/process/preload/core/fd.h"

#include <linux/aio_abi.h>
#include <linux/io_uring.h>

#define ASYNC_AGAIN (-4097L) /* a result: the request is not finished, and runs again later */

enum async_state {
    ASYNC_HELD,    /* it is new, or waits for other requests */
    ASYNC_WAITING, /* for `due_ns` or `interest` */
    ASYNC_RUNNING,
    ASYNC_ENDING, /* it has its result, and completes without running again */
};

/* The part of a request that belongs to io_uring. */
struct uring_request {
    struct io_uring_sqe entry;
    struct async_request *successor; /* in its chain of links */
    struct async_request *timeout;   /* its IORING_OP_LINK_TIMEOUT, which is not in the chain */
    struct async_request *target;    /* the inverse */
    int64_t time_ns; /* of a timeout: a duration, or with IORING_TIMEOUT_ABS a time */
    uint64_t goal;   /* of a timeout: the count of completions; 0: none */
    size_t size;     /* of a transfer */
    size_t done;
    uint32_t flags; /* of its completion */
    bool is_started;
    bool is_timing;   /* the clock of the timeout runs */
    bool is_short;    /* its result fails the chain, although it is no error */
    bool is_quiet;    /* it posts no completion, unless it fails */
    bool never_fails; /* an error does not count as a failure */
    bool is_barrier;  /* its chain has IOSQE_IO_DRAIN */
    bool is_deferred; /* it starts a chain, and waits because of a barrier */
};

struct aio_request {
    struct iocb control;
    uint64_t address; /* of the program's struct iocb */
    struct shm_description *eventfd;
};

struct async_request {
    struct async_context *context;
    struct async_request *previous; /* of the context, in the order of submission */
    struct async_request *next;
    uint32_t process;
    enum async_state state;
    bool blocks;          /* it needs a worker of its own */
    bool is_queued_write; /* shm->queued_writes counts it */
    uint32_t interest;
    int64_t due_ns;
    long result;
    struct shm_description *file; /* with a reference; NULL: none, or a file of the host */
    long descriptor;              /* under which its calls find that file */
    struct iovec *parts;
    int count;
    void *data; /* the copies of its arguments, in `small` or `large` */
    struct pool_block large;
    uint64_t small[32];
    union {
        struct uring_request uring;
        struct aio_request aio;
    };
};

/* The part of a context that belongs to io_uring. */
struct uring_context {
    uint32_t flags; /* IORING_SETUP_* */
    uint32_t submission_entries;
    uint32_t completion_entries;
    uint32_t submission_head; /* the program can overwrite the ring's copies of these two */
    uint32_t completion_tail;
    uint32_t *array;
    uint8_t *entries;
    int32_t issuer;       /* the tid, with IORING_SETUP_SINGLE_ISSUER */
    uint32_t barriers;    /* unfinished requests with `is_barrier` */
    uint32_t goals;       /* unfinished requests with a `goal` */
    uint64_t completions; /* posted ones, without those of `timeouts` */
    uint64_t timeouts;    /* that have expired or reached their goal */
    struct pool_list overflow;
    struct pool_list provided; /* buffers and rings of buffers */
    struct shm_description *eventfd;
    bool is_eventfd_async;
    struct pool_block files; /* struct shm_description * */
    uint32_t file_count;
    struct io_uring_file_index_range file_range;
    struct pool_block buffers; /* struct iovec */
    uint32_t buffer_count;
};

struct aio_context {
    uint32_t requested; /* events, which count toward the limit of the node */
    uint32_t capacity;
    uint32_t tail;
    long address; /* of the ring, which is the context's id; 0: it is destroyed */
};

struct async_context {
    const struct async_ops *ops;         /* NULL: the entry is free */
    struct shm_description *description; /* NULL: it is closed, and ends with its last request */
    struct async_request *first;
    struct async_request *last;
    uint32_t request_count;
    struct pool_block memory; /* that the program maps */
    union {
        struct uring_context uring;
        struct aio_context aio;
    };
};

struct async_ops {
    /* Returns the result or ASYNC_AGAIN. It may access invalid addresses. */
    long (*run)(struct async_request *request);
    /* Posts the completion of a request, which has left the list of its context. */
    void (*finish)(struct async_request *request, long result);
    /* These serve the context's description. They are NULL if programs have no descriptor. */
    uint32_t (*poll)(struct async_context *context);
    long (*map)(struct async_context *context, const long *arg);
    /* The description is closed. */
    void (*close)(struct async_context *context);
};

/* ------------------------------------------------------------------------------------ contexts */

/* Returns a context with zeroed memory, or NULL. Dropping its description's reference closes it. */
struct async_context *async_open(const struct async_ops *ops, size_t size);
/* NULL: the description, which may be NULL, is no context with these operations. */
struct async_context *async_context_of(const struct shm_description *description,
                                       const struct async_ops *ops);
/* The used context after this one, or the first for NULL. NULL: there is no other. */
struct async_context *async_next_context(const struct async_context *context);
/* Nodes whose `value` is a description with a reference. The end of the process drops them. */
struct pool_list *async_kept(void);
/* Cancels the waiting requests that do not need the disk. */
void async_cancel_waiting(struct async_context *context);

/* ------------------------------------------------------------------------------------ requests */

/* Returns a held request of the calling process, or NULL. */
struct async_request *async_new(struct async_context *context);
/* Frees a held request without a completion. */
void async_discard(struct async_request *request);
/* Runs a request of the calling process, and completes it unless it must wait. */
void async_run(struct async_request *request);
/* Runs the calling process's requests that are due and do not block. */
void async_run_due(void);
/* These three return ASYNC_AGAIN. The request runs again at a time, after a short delay that the
 * seed chooses, or when its file reports one of the poll(2) events. The last may fail instead. */
long async_schedule(struct async_request *request, int64_t due_ns);
long async_delay(struct async_request *request);
long async_watch(struct async_request *request, uint32_t events);
/* Makes a request that is not running complete soon with this result. */
void async_end(struct async_request *request, long result);

/* ----------------------------------------------------------------------------------- arguments */

/* Calls a function that may access invalid addresses, which gives -EFAULT. */
long async_guarded(long (*function)(struct async_request *request), struct async_request *request);
/* These return 0 or -errno. The first gives the request its file. */
long async_use_descriptor(struct async_request *request, int descriptor);
long async_use_description(struct async_request *request, struct shm_description *description);
/* Sets `data` to `size` zeroed bytes, and copies the parts behind them. */
long async_keep(struct async_request *request, size_t size, const struct iovec *parts,
                size_t count);
/* Makes a system call in which `descriptor` is the request's file. Unless the request `blocks`, the
 * call fails instead of waiting for a descriptor. */
long async_call(const struct async_request *request, long number, const struct syscall_args *args);
#define ASYNC_CALL(request, number, ...)                                                           \
    async_call(request, number, &(struct syscall_args){{__VA_ARGS__}})
/* Reads or writes the parts. A stream ignores the offset. `flags` are RWF_*. */
long async_transfer(const struct async_request *request, bool is_write, int64_t offset,
                    uint32_t flags);
/* The current poll(2) events of the request's file. */
uint32_t async_poll(const struct async_request *request);
/* Reports a refusal such as "flags 64", and returns -EINVAL. */
long async_refuse(const char *name, uint64_t number);

#endif
