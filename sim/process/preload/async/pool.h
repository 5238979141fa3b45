/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The memory of asynchronous I/O: pages and small list nodes. It lies in shm.async, which has the
 * same address in every process, so pointers to it are valid in all of them. */
#ifndef SQUALL_PRELOAD_POOL_H
#define SQUALL_PRELOAD_POOL_H

#include "sim/process/preload/core/preload.h"

/* The pool has the end of shm.async. The requests have the bytes before this offset. */
#define POOL_OFFSET (19U << 20)

struct pool_block {
    void *data; /* NULL: there is none */
    size_t size;
};

/* The members other than `next` belong to the owner of the list. */
struct pool_node {
    struct pool_node *next;
    uint64_t value;
    uint32_t size;
    uint32_t count;
    uint16_t group;
    uint16_t id;
    bool is_ring;
};

struct pool_list {
    struct pool_node *first;
    struct pool_node *last;
};

/* Returns zeroed, whole pages. If there is no room, it reports a refusal and `data` is NULL. */
struct pool_block pool_take(size_t size);
/* Accepts a block without data too. */
void pool_return(struct pool_block *block);
/* Maps pages for the program. `arg` has the first four arguments of mmap(2). */
long pool_map(const void *data, const long *arg);

/* Appends a copy. False: no node is free, and it has reported a refusal. */
bool pool_append(struct pool_list *list, struct pool_node node);
void pool_remove(struct pool_list *list, struct pool_node *node);
void pool_clear(struct pool_list *list);

#endif
