/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Copies between the buffers of a system call and the queue of a socket or pipe. */
#ifndef SQUALL_PRELOAD_QUEUE_H
#define SQUALL_PRELOAD_QUEUE_H

#include "sim/process/preload/core/fd.h"

/* A range of bytes within the parts of a call. */
struct queue_span {
    const struct fd_io *io; /* NULL: the data is not copied */
    size_t start;
    size_t size;
};

/* Appends the span. Returns its size, or less if no page is left. */
size_t queue_write(struct shm_queue *queue, struct queue_span span);
/* Fills the span from the data that begins at `*page`, up to the next control page. Leaves `*page`
 * behind the last page that it copied completely, and returns the number of bytes. */
size_t queue_peek(uint32_t *page, struct queue_span span);
/* Fills the span from the start of the queue in the same way, and removes the data. */
size_t queue_read(struct shm_queue *queue, struct queue_span span);

#endif
