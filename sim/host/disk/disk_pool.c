/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Pages are cut from slabs of sixteen (small ones of as many as fit into as much memory); blocks
 * come from the arena one at a time. What is given back goes to the front of a free list: the page
 * that a truncation has just dropped is the next one handed out, while it is still in the
 * processor's cache. Nothing here is ever returned to the system before the disk itself is freed,
 * and no decision of a run depends on an address. */
#include "sim/host/disk/disk_pool.h"

#include "sim/base/base.h"

#include <stdbool.h>
#include <string.h>

#define SLAB_PAGES      16
#define LINE_BYTES      64
#define BLOCK_ORDER_MIN 6
/* What there is of a short page. */
#define SHORT_PAGE_BYTES (LINE_BYTES + DISK_SHORT_BYTES)

static_assert(offsetof(struct disk_page, data) == LINE_BYTES, "data follows a head of one line");
static_assert(sizeof(struct disk_page) % LINE_BYTES == 0, "pages of a slab stay aligned");
static_assert(SHORT_PAGE_BYTES % LINE_BYTES == 0, "so do short ones");

void disk_pool_init(struct disk_pool *pool)
{
    ASSERT(pool != NULL);
    *pool = (struct disk_pool){0};
    arena_init(&pool->arena);
}

void disk_pool_release(struct disk_pool *pool)
{
    ASSERT(pool != NULL);
    arena_release(&pool->arena);
    *pool = (struct disk_pool){0};
}

static uint64_t *balance_of(const struct disk_pool *pool, uint16_t account)
{
    ASSERT(account > 0 && account <= pool->account_count);
    return (uint64_t *)pool->accounts.data + account - 1;
}

uint16_t disk_pool_account_open(struct disk_pool *pool)
{
    uint32_t account = 1;
    while (account <= pool->account_count && *balance_of(pool, (uint16_t)account) != 0) {
        account++;
    }
    if (account > UINT16_MAX) {
        return 0;
    }
    if (account > pool->account_count) {
        disk_pool_reserve(pool, &pool->accounts, pool->account_count * sizeof(uint64_t),
                          account * sizeof(uint64_t));
        pool->account_count++;
    }
    *balance_of(pool, (uint16_t)account) = 1;
    return (uint16_t)account;
}

void disk_pool_account_close(struct disk_pool *pool, uint16_t account)
{
    if (account != 0) {
        --*balance_of(pool, account);
    }
}

uint64_t disk_pool_account_pages(const struct disk_pool *pool, uint16_t account)
{
    return account != 0 ? *balance_of(pool, account) - 1 : 0;
}

void disk_pool_charge(struct disk_pool *pool, struct disk_page *page, uint16_t account)
{
    if (account != 0) {
        page->account = account;
        ++*balance_of(pool, account);
    }
}

static void add_slab(struct disk_pool *pool, enum disk_page_kind kind)
{
    static const size_t sizes[DISK_PAGE_KINDS] = {
        [DISK_PAGE_FULL] = sizeof(struct disk_page),
        [DISK_PAGE_SHORT] = SHORT_PAGE_BYTES,
        [DISK_PAGE_BARE] = offsetof(struct disk_page, index),
    };
    size_t bytes = SLAB_PAGES * sizeof(struct disk_page);
    size_t page_bytes = sizes[kind];
    uint8_t *memory = arena_alloc_raw(&pool->arena, bytes + LINE_BYTES);
    memory += (LINE_BYTES - (uintptr_t)memory % LINE_BYTES) % LINE_BYTES;
    for (size_t at = bytes / page_bytes; at > 0; at--) {
        struct disk_page *page = (struct disk_page *)(void *)(memory + (at - 1) * page_bytes);
        page->kind = (uint16_t)kind;
        page->account = 0;
        disk_pool_page_free(pool, page);
    }
}

struct disk_page *disk_pool_page(struct disk_pool *pool, enum disk_page_kind kind)
{
    ASSERT(pool != NULL);
    struct disk_page **list = &pool->free_pages[kind];
    if (*list == NULL) {
        add_slab(pool, kind);
    }
    struct disk_page *page = *list;
    *list = page->next;
    __builtin_prefetch(page->next, 1); /* the next one to be taken, seldom used of late */
    page->next = NULL;
    page->epoch = 0;
    page->there = 0;
    page->shared = NULL;
    return page;
}

void disk_pool_page_free(struct disk_pool *pool, struct disk_page *page)
{
    ASSERT(pool != NULL);
    ASSERT(page != NULL);
    if (page->account != 0) {
        --*balance_of(pool, page->account);
        page->account = 0;
    }
    struct disk_page **list = &pool->free_pages[page->kind];
    page->next = *list;
    *list = page;
}

static unsigned order_of(size_t size_bytes)
{
    unsigned order = BLOCK_ORDER_MIN;
    while (((size_t)1 << order) < size_bytes) {
        order++;
        ASSERT(order < DISK_BLOCK_ORDERS);
    }
    return order;
}

void disk_pool_reserve(struct disk_pool *pool, struct disk_block *block, size_t kept_bytes,
                       size_t size_bytes)
{
    ASSERT(kept_bytes <= block->capacity);
    ASSERT(kept_bytes <= size_bytes);
    if (block->capacity >= size_bytes) {
        return;
    }
    unsigned order = order_of(size_bytes);
    struct disk_block grown = {pool->free_blocks[order], (size_t)1 << order};
    if (grown.data != NULL) {
        memcpy(&pool->free_blocks[order], grown.data, sizeof(void *));
    } else {
        grown.data = arena_alloc_raw(&pool->arena, grown.capacity);
    }
    if (kept_bytes > 0) {
        memcpy(grown.data, block->data, kept_bytes);
    }
    disk_pool_block_free(pool, block);
    *block = grown;
}

void disk_pool_block_free(struct disk_pool *pool, struct disk_block *block)
{
    ASSERT(pool != NULL);
    ASSERT(block != NULL);
    if (block->data != NULL) {
        unsigned order = order_of(block->capacity);
        ASSERT(block->capacity == (size_t)1 << order);
        memcpy(block->data, &pool->free_blocks[order], sizeof(void *));
        pool->free_blocks[order] = block->data;
    }
    *block = (struct disk_block){0};
}
