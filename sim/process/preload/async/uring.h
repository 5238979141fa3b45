/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The parts of io_uring, which follows Linux 6.1. Each part uses only those above it. Functions
 * return a result or -errno. */
#ifndef SQUALL_PRELOAD_URING_H
#define SQUALL_PRELOAD_URING_H

#include "sim/process/preload/async/async.h"

#define URING_RINGS_PER_THREAD 16 /* that it can register */

/* The start of a ring's memory. The completions, the array of indexes and the submission entries
 * follow. */
struct uring_header {
    uint32_t submission_head;
    uint32_t submission_tail;
    uint32_t completion_head;
    uint32_t completion_tail;
    uint32_t submission_mask;
    uint32_t completion_mask;
    uint32_t submission_entries;
    uint32_t completion_entries;
    uint32_t dropped;
    uint32_t submission_flags;
    uint32_t completion_flags;
    uint32_t lost;
    uint32_t unused[4];
};

static inline struct uring_header *uring_header(const struct async_context *ring)
{
    return ring->memory.data;
}

static inline size_t uring_submission_size(uint32_t flags)
{
    return sizeof(struct io_uring_sqe) * ((flags & IORING_SETUP_SQE128) != 0 ? 2 : 1);
}

static inline size_t uring_completion_size(uint32_t flags)
{
    return sizeof(struct io_uring_cqe) * ((flags & IORING_SETUP_CQE32) != 0 ? 2 : 1);
}

extern const struct async_ops uring_ops;

/* A stage of an operation. `prepare` checks the entry and copies what it points to. */
typedef long uring_stage(struct async_request *request);

/* ---------------------------------------------------------------------------- uring_complete.c */

struct uring_completion {
    uint64_t data;
    long result;
    uint32_t flags;
};

/* The completions that the program has not consumed, without those that have overflowed. */
uint32_t uring_count_ready(const struct async_context *ring);
void uring_post(struct async_context *ring, struct uring_completion completion);
/* Posts one result of a multishot request. False: the queue is full, so the request must end with
 * that result instead. */
bool uring_post_more(struct async_request *request, long result);
/* Moves completions that have overflowed to the queue. */
void uring_flush(struct async_context *ring);

/* ----------------------------------------------------------------------------- uring_tables.c */

/* The registered file at an index, or NULL. */
struct shm_description *uring_file(const struct uring_context *uring, uint32_t index);
/* Replaces a registered file. A descriptor of -1 removes it. */
long uring_set_file(struct uring_context *uring, uint32_t index, int descriptor);
/* Returns the number of replaced files. */
long uring_update_files(struct uring_context *uring, uint32_t first, const int *descriptors,
                        uint32_t count);
/* Gives the result of a request that has created a descriptor, or has failed to. With a
 * `file_index`, the file moves to the registered ones. */
long uring_adopt(const struct async_request *request, long descriptor);
void uring_clear_files(struct uring_context *uring);
/* Points the request's part at the next buffer of its group. The second function consumes that. */
long uring_select_buffer(struct async_request *request);
void uring_consume_buffer(struct async_request *request);
/* The first provided buffers of a group, or its ring of buffers. NULL: it has none. */
struct pool_node *uring_find_group(const struct uring_context *uring, uint16_t group);
uring_stage uring_provide_buffers, uring_remove_buffers, uring_run_files_update;

/* ---------------------------------------------------------------------------------- uring_io.c */

uring_stage uring_prepare_transfer, uring_run_transfer, uring_prepare_message, uring_run_message;
uring_stage uring_prepare_accept, uring_run_accept, uring_prepare_connect, uring_run_connect;
/* The operations that are one system call. */
uring_stage uring_prepare_call, uring_run_call;

/* -------------------------------------------------------------------------------- uring_wait.c */

/* Starts the clock of a timeout. */
long uring_start_timeout(struct async_request *request);
/* Cancels the requests that an entry of IORING_OP_ASYNC_CANCEL selects. */
long uring_cancel(struct async_context *ring, const struct io_uring_sqe *entry);
uring_stage uring_prepare_poll, uring_run_poll, uring_run_poll_remove;
uring_stage uring_prepare_timeout, uring_run_timeout, uring_run_link_timeout;
uring_stage uring_run_timeout_remove, uring_run_cancel;

/* ------------------------------------------------------------------------------ uring_submit.c */

bool uring_supports(uint32_t opcode);
/* Consumes up to `count` submission entries, and returns their number. */
long uring_submit(struct async_context *ring, uint32_t count);
/* The functions of struct async_ops. */
long uring_run(struct async_request *request);
void uring_finish(struct async_request *request, long result);

/* ---------------------------------------------------------------------------- uring_register.c */

/* io_uring_register(2). */
long uring_register(struct async_context *ring, const long *arg);
/* The ring that the calling thread has registered at an index, or NULL. */
struct async_context *uring_registered(uint32_t index);
/* Drops everything that is registered with a ring. */
void uring_unregister_all(struct uring_context *uring);

#endif
