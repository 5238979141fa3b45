/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Both allocators prefer low addresses, so that unused memory stays a hole in its file. */
#include "sim/process/preload/async/pool.h"

#include "sim/process/preload/core/kernel.h"

#include <fcntl.h>
#include <sys/mman.h>

#define PAGES 8192
#define NODES 131072

struct pool {
    uint32_t node_end; /* higher nodes were never used */
    struct pool_node *node_free;
    bool is_used[PAGES];
    struct pool_node node[NODES];
    uint8_t bytes[(PAGES + 1) * PAGE_BYTES]; /* the pages start at the first boundary */
};
static_assert(POOL_OFFSET + sizeof(struct pool) <= SHM_ASYNC_BYTES, "the pool must fit");

static struct pool *pool(void)
{
    return POINTER(struct pool, (uintptr_t)shm->async + POOL_OFFSET);
}

static uint8_t *page_at(size_t index)
{
    return POINTER(uint8_t, page_end((uintptr_t)pool()->bytes) + (index * PAGE_BYTES));
}

static void report_full(void)
{
    outbox_refuse(REFUSAL_UNSUPPORTED, "more memory than its pool has", ENOMEM);
}

struct pool_block pool_take(size_t size)
{
    SHM_ASSERT(size > 0);
    const size_t count = page_end(size) / PAGE_BYTES;
    size_t start = 0;
    for (size_t end = 0; end < PAGES; end++) {
        start = pool()->is_used[end] ? end + 1 : start;
        if (end + 1 - start == count) {
            memset(&pool()->is_used[start], true, count);
            memset(page_at(start), 0, count * PAGE_BYTES);
            return (struct pool_block){page_at(start), count * PAGE_BYTES};
        }
    }
    report_full();
    return (struct pool_block){NULL, 0};
}

void pool_return(struct pool_block *block)
{
    if (block->data != NULL) {
        const size_t start = (size_t)((uint8_t *)block->data - page_at(0)) / PAGE_BYTES;
        SHM_ASSERT(start < PAGES && pool()->is_used[start]);
        memset(&pool()->is_used[start], false, block->size / PAGE_BYTES);
    }
    *block = (struct pool_block){NULL, 0};
}

/* The mapping becomes writable in a second step. It would otherwise count as memory through which
 * programs communicate, which changes their CPU costs and pauses. */
long pool_map(const void *data, const long *arg)
{
    const long file = frozen_reopen(shm->memory, O_RDWR);
    if (file < 0) {
        shm->host_errno = (int32_t)-file;
        return -ENOMEM;
    }
    const long address = memory_map(SPACE_PROGRAM, (const long[]){arg[0], arg[1], PROT_READ, arg[3],
                                                                  file, ARG(data) - ARG(shm)});
    REAL(SYS_close, file);
    const long error =
        address < 0 ? address : sys_mprotect((const long[]){address, arg[1], arg[2]});
    return error != 0 ? error : address;
}

bool pool_append(struct pool_list *list, struct pool_node node)
{
    struct pool_node *added = pool()->node_free;
    if (added != NULL) {
        pool()->node_free = added->next;
    } else if (pool()->node_end < NODES) {
        added = &pool()->node[pool()->node_end++];
    } else {
        report_full();
        return false;
    }
    *added = node;
    added->next = NULL;
    *(list->first != NULL ? &list->last->next : &list->first) = added;
    list->last = added;
    return true;
}

void pool_remove(struct pool_list *list, struct pool_node *node)
{
    struct pool_node *before = NULL;
    for (struct pool_node *at = list->first; at != node; at = at->next) {
        SHM_ASSERT(at != NULL);
        before = at;
    }
    *(before != NULL ? &before->next : &list->first) = node->next;
    list->last = list->last == node ? before : list->last;
    node->next = pool()->node_free;
    pool()->node_free = node;
}

void pool_clear(struct pool_list *list)
{
    while (list->first != NULL) {
        pool_remove(list, list->first);
    }
}
