/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Memory of one simulated disk: pages of 4 KiB and blocks of a power of two, both given back to
 * free lists and taken from there again. The system is asked only when a run needs more than any
 * run before. A page that holds nothing but zeros behind its first bytes can be short: only those
 * bytes are kept, so a file of a million nearly empty pages fits into memory. A bare page has no
 * room for data. It is all zeros, or refers to read-only bytes that disks share. */
#ifndef SQUALL_SIM_DISK_POOL_H
#define SQUALL_SIM_DISK_POOL_H

#include "sim/base/arena.h"

#include <stddef.h>
#include <stdint.h>

#define DISK_PAGE_BYTES   4096
#define DISK_SHORT_BYTES  128
#define DISK_BLOCK_ORDERS 40

enum disk_page_kind {
    DISK_PAGE_FULL,
    DISK_PAGE_SHORT, /* it has room for DISK_SHORT_BYTES */
    DISK_PAGE_BARE,  /* it ends before `index` */
};
#define DISK_PAGE_KINDS 3

/* A page of a file. The data starts on a cache line. */
struct disk_page {
    struct disk_page *next; /* in the free list, or of those that are stale */
    uint64_t epoch;         /* in the page cache when equal to that of the disk */
    const uint8_t *shared;  /* of a bare page: read-only bytes in place of `data`, or NULL */
    uint32_t there;         /* bytes of data that a file's page has; zeros follow, unwritten */
    uint16_t kind;          /* enum disk_page_kind */
    uint16_t account;       /* that is charged for it; 0: none */
    uint64_t index;         /* in its file; of stale pages only, see disk_inode.h */
    uint64_t reserved[3];
    uint8_t data[DISK_PAGE_BYTES];
};

/* A growable run of bytes, aligned to 16; all zero = empty. */
struct disk_block {
    void *data;
    size_t capacity; /* bytes, 0 or a power of two */
};

struct disk_pool {
    struct arena arena;
    struct disk_page *free_pages[DISK_PAGE_KINDS];
    void *free_blocks[DISK_BLOCK_ORDERS]; /* by the logarithm of the size; the first word links */
    struct disk_block accounts; /* uint64_t: the charged pages, plus 1 while the account is open */
    uint16_t account_count;
    uint16_t account; /* that is charged when a hole of a file gets a page; 0: none */
};

void disk_pool_init(struct disk_pool *pool);
void disk_pool_release(struct disk_pool *pool);
/* A page of zeros, for none of its bytes is there, and epoch 0. Who uses it as a buffer finds
 * anything in it. */
struct disk_page *disk_pool_page(struct disk_pool *pool, enum disk_page_kind kind);
void disk_pool_page_free(struct disk_pool *pool, struct disk_page *page);
/* Makes the capacity at least `size_bytes` and keeps the first `kept_bytes` of the content; the
 * rest is undefined. */
void disk_pool_reserve(struct disk_pool *pool, struct disk_block *block, size_t kept_bytes,
                       size_t size_bytes);
/* Gives the memory back; the block is empty afterwards. */
void disk_pool_block_free(struct disk_pool *pool, struct disk_block *block);

/* An account counts the pages of one writer until any caller frees them. Returns its
 * number, or 0 if none is left. */
uint16_t disk_pool_account_open(struct disk_pool *pool);
void disk_pool_account_close(struct disk_pool *pool, uint16_t account);
uint64_t disk_pool_account_pages(const struct disk_pool *pool, uint16_t account);
/* Charges a new page to an account, which may be 0. */
void disk_pool_charge(struct disk_pool *pool, struct disk_page *page, uint16_t account);

/* The page's first `there` bytes. */
static inline const uint8_t *disk_page_data(const struct disk_page *page)
{
    return page->shared != NULL ? page->shared : page->data;
}

#endif
