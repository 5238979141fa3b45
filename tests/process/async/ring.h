/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * One io_uring and one context of Linux AIO for a test program, through raw system calls. */
#ifndef SQUALL_TESTS_RING_H
#define SQUALL_TESTS_RING_H

#include <errno.h>
#include <fcntl.h>
#include <linux/aio_abi.h>
#include <linux/io_uring.h>
#include <netinet/in.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#define RING_ENTRIES     16
#define ADDRESS(pointer) ((uint64_t)(uintptr_t)(pointer))

/* struct io_uring_cqe without its flexible array. */
struct completion {
    uint64_t user_data;
    int32_t res;
    uint32_t flags;
};

/* Ends the program with status 1 unless the condition holds. */
void require(bool holds, const char *text);
/* The result of a system call, or -errno. */
long result_of(long result);

/* Returns the descriptor of the new ring, or -errno. */
long ring_open(uint32_t flags);
/* RING_ADD(READ, .fd = 3) queues an entry. */
void ring_add(const struct io_uring_sqe *entry);
#define RING_ADD(name, ...)                                                                        \
    ring_add(&(struct io_uring_sqe){.opcode = IORING_OP_##name, __VA_ARGS__})
/* Submits the queued entries, and waits until the queue has this many completions. */
long ring_enter(uint32_t completions);
/* Takes a completion without a system call. False: there is none. */
bool ring_peek(struct completion *completion);
/* Submits the queued entries, and takes the next completion. */
struct completion ring_wait(void);
long ring_register(uint32_t opcode, const void *data, uint32_t count);

/* Returns the id of the context, which is the address of its ring. */
aio_context_t aio_open(void);
long aio_submit(struct iocb *control);
struct io_event aio_wait(void);

#endif
