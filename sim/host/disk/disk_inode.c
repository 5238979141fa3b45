/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * One image and a list of undo records instead of two images. A write saves the old bytes under
 * it and puts the new ones in their place; a sync forgets records and copies nothing, so it
 * costs the same for one dirty page and for a thousand. Only a power loss, which is rare, walks
 * the records: backwards, undoing one after the other, until the image is the durable one. In
 * between it passes through every state the page cache ever had, which is exactly what is needed
 * to say what each sector may hold (see disk_power.c).
 *
 * Records lie one behind the other in one block per inode. Nearly always a sync covers all of
 * them: then the block is empty again and the next write reuses the same warm bytes. A sync that
 * ends while later writes are unsynced drops records from the front only.
 *
 * A truncation does not copy what it cuts off: whole pages move into its record and come back
 * when it is undone. An append has no old bytes to save, only its place. Bytes behind the end of
 * a file are always zero, so extending a file needs no clearing and undoing an extension is
 * clearing.
 *
 * A page written as a whole with nothing but zeros behind its first bytes is kept short (see
 * disk_pool.h), and becomes an ordinary page when anything else is done to it. That is for memory
 * only: nobody can tell from the outside.
 *
 * A failed sync leaves stale pages: clean in the page cache, with old content on the medium. What
 * that is gets copied aside, page by page, and the undo records are forgotten. The next write to
 * such a page makes all of it dirty, as in a kernel, so with that write the copy is forgotten too.
 * The new size of a file is metadata and arrives without the data.
 *
 * Each record knows when it was made, and who asks what is durable says first what is old enough to
 * have been written back: that takes no timer. A file whose undo records grow beyond
 * DISK_UNDO_BYTES_MAX has its oldest operations written back at once, as a kernel does under memory
 * pressure; a program that never syncs, or a disk that lies about syncs, would otherwise eat the
 * machine. */
#include "sim/host/disk/disk_inode_pages.h"

#define SLOTS_MAX (UINT32_C(1) << 24)
/* A free slot keeps blocks up to this size for its next file. */
#define KEPT_BYTES_MAX ((size_t)64 << 10)
#define FIRST_EPOCH    1

static_assert(offsetof(struct disk_undo, payload) % 8 == 0, "page pointers in records are aligned");

/* ------------------------------------------------------------------------------------------------
 * the table */

void disk_inode_table_init(struct disk_inode_table *table, struct disk_pool *pool)
{
    ASSERT(table != NULL);
    ASSERT(pool != NULL);
    *table = (struct disk_inode_table){.pool = pool, .epoch = FIRST_EPOCH};
    vec_init(&table->slots, sizeof(struct disk_inode *), SLOTS_MAX);
}

void disk_inode_table_release(struct disk_inode_table *table)
{
    ASSERT(table != NULL);
    vec_release(&table->slots);
    *table = (struct disk_inode_table){0};
}

static void free_inode(struct disk_inode_table *table, struct disk_inode *inode)
{
    ASSERT(inode->is_live);
    forget_stale(table, inode, 0, UINT64_MAX);
    disk_inode_settle(table, inode, inode->sequence);
    struct disk_page **pages = pages_of(inode);
    for (uint64_t i = 0; i < inode->page_limit; i++) {
        if (pages[i] != NULL) {
            disk_pool_page_free(table->pool, pages[i]);
        }
    }
    if (inode->users > 0) {
        table->used_pages -= inode->page_count;
    }
    if (inode->pages.capacity > KEPT_BYTES_MAX) {
        disk_pool_block_free(table->pool, &inode->pages);
    }
    if (inode->undo.capacity > KEPT_BYTES_MAX) {
        disk_pool_block_free(table->pool, &inode->undo);
    }
    inode->is_live = false;
    inode->next_free = table->free;
    table->free = inode;
}

void disk_inode_table_reset(struct disk_inode_table *table)
{
    ASSERT(table != NULL);
    for (uint32_t i = 0; i < table->slot_count; i++) {
        struct disk_inode *inode = disk_inode_at(table, i);
        if (inode->is_live) {
            free_inode(table, inode);
        }
    }
    ASSERT(table->used_pages == 0);
    table->free = NULL;
    table->slot_count = 0;
    table->serial = DISK_ROOT_SERIAL;
    table->journal = (struct disk_journal){0};
    table->epoch = FIRST_EPOCH;
}

struct disk_inode *disk_inode_new(struct disk_inode_table *table, const char *label)
{
    ASSERT(table != NULL);
    struct disk_inode *inode = table->free;
    if (inode != NULL) {
        table->free = inode->next_free;
    } else if (table->slot_count < table->slots.count) {
        inode = disk_inode_at(table, table->slot_count);
        table->slot_count++;
    } else {
        inode = arena_alloc(&table->pool->arena, sizeof(*inode));
        vec_append(&table->slots, &inode);
        table->slot_count++;
        inode->number = table->slot_count;
    }
    ASSERT(!inode->is_live);
    struct disk_block pages = inode->pages;
    struct disk_block undo = inode->undo;
    memset(inode, 0, offsetof(struct disk_inode, label));
    inode->pages = pages;
    inode->undo = undo;
    inode->is_live = true;
    inode->serial = ++table->serial;
    inode->journaled.layout = disk_journal_add(table);
    inode->attributes.mode = S_IFREG | 0644;
    disk_inode_relabel(inode, label);
    return inode;
}

void disk_inode_use(struct disk_inode_table *table, struct disk_inode *inode)
{
    ASSERT(inode->is_live);
    if (inode->users == 0) {
        table->used_pages += inode->page_count;
    }
    inode->users++;
}

void disk_inode_reference(struct disk_inode *inode)
{
    ASSERT(inode->is_live);
    inode->references++;
}

void disk_inode_unuse(struct disk_inode_table *table, struct disk_inode *inode)
{
    ASSERT(inode->users > 0);
    inode->users--;
    if (inode->users == 0) {
        ASSERT(table->used_pages >= inode->page_count);
        table->used_pages -= inode->page_count;
        if (inode->references == 0) {
            free_inode(table, inode);
        }
    }
}

void disk_inode_unreference(struct disk_inode_table *table, struct disk_inode *inode)
{
    ASSERT(inode->references > 0);
    inode->references--;
    if (inode->references == 0 && inode->users == 0) {
        free_inode(table, inode);
    }
}

void disk_inode_relabel(struct disk_inode *inode, const char *label)
{
    size_t length = strlen(label);
    ASSERT(length <= DISK_NAME_BYTES_MAX);
    memcpy(inode->label, label, length + 1);
}

/* ------------------------------------------------------------------------------------------------
 * content */

size_t disk_inode_fitting(const struct disk_inode *inode, uint64_t offset, size_t size,
                          uint64_t free_pages)
{
    uint64_t end = pages_up_to(offset + size);
    for (uint64_t index = offset / DISK_PAGE_BYTES; index < end; index++) {
        bool is_missing = disk_inode_page(inode, index) == NULL;
        if (is_missing && free_pages == 0) {
            uint64_t start = index * DISK_PAGE_BYTES;
            return start > offset ? (size_t)(start - offset) : 0;
        }
        free_pages -= is_missing ? 1 : 0;
    }
    return size;
}

/* A page of zeros at `index`, instead of the one there, if any. */
static struct disk_page *new_page(struct disk_inode_table *table, struct disk_inode *inode,
                                  uint64_t index, enum disk_page_kind kind)
{
    struct disk_page **place = &pages_of(inode)[index];
    const uint16_t account = *place != NULL ? (*place)->account : table->pool->account;
    if (*place != NULL) {
        disk_pool_page_free(table->pool, *place);
    } else {
        count_pages(table, inode, 1);
    }
    *place = disk_pool_page(table->pool, kind);
    disk_pool_charge(table->pool, *place, account);
    return *place;
}

uint64_t disk_inode_holes(const struct disk_inode *inode, uint64_t offset, uint64_t size)
{
    uint64_t count = 0;
    for (uint64_t index = offset / DISK_PAGE_BYTES; index < pages_up_to(offset + size); index++) {
        count += disk_inode_page(inode, index) == NULL ? 1 : 0;
    }
    return count;
}

void disk_inode_allocate(struct disk_inode_table *table, struct disk_inode *inode, uint64_t offset,
                         uint64_t size)
{
    inode_reserve_pages(table, inode, pages_up_to(offset + size));
    for (uint64_t index = offset / DISK_PAGE_BYTES; index < pages_up_to(offset + size); index++) {
        if (disk_inode_page(inode, index) == NULL) {
            new_page(table, inode, index, DISK_PAGE_BARE)->epoch = table->epoch;
        }
    }
}

void disk_inode_deallocate(struct disk_inode_table *table, struct disk_inode *inode,
                           uint64_t offset, uint64_t size)
{
    const uint64_t end = (offset + size) / DISK_PAGE_BYTES;
    for (uint64_t index = pages_up_to(offset); index < end && index < inode->page_limit; index++) {
        struct disk_page **place = &pages_of(inode)[index];
        if (*place != NULL) {
            disk_pool_page_free(table->pool, *place);
            *place = NULL;
            count_pages(table, inode, -1);
        }
    }
}

void disk_inode_share(struct disk_inode_table *table, struct disk_inode *inode, uint64_t index,
                      const uint8_t *bytes, size_t size)
{
    ASSERT(size <= DISK_PAGE_BYTES && disk_inode_page(inode, index) == NULL);
    inode_reserve_pages(table, inode, index + 1);
    struct disk_page *page = new_page(table, inode, index, DISK_PAGE_BARE);
    page->epoch = table->epoch;
    page->shared = bytes;
    page->there = (uint32_t)size;
}

/* Is a whole page nothing but zeros behind its first bytes? Most that are not end with something:
 * SQLite fills its pages from the end. */
static bool fits_short(const uint8_t *page)
{
    return page[DISK_PAGE_BYTES - 1] == 0 && page[DISK_SHORT_BYTES] == 0 &&
           memcmp(page + DISK_SHORT_BYTES, zeros, DISK_PAGE_BYTES - DISK_SHORT_BYTES) == 0;
}

/* Puts part.size bytes into a page, which they may make, and which is in the page cache then. */
static void write_part(struct disk_inode_table *table, struct disk_inode *inode, struct part part,
                       const uint8_t *from)
{
    struct disk_page *page = pages_of(inode)[part.index];
    const bool is_whole = part.size == DISK_PAGE_BYTES;
    const bool is_short = is_whole && fits_short(from);
    const enum disk_page_kind kind = is_short ? DISK_PAGE_SHORT : DISK_PAGE_FULL;
    if (page == NULL || (is_whole && page->kind != kind)) {
        page = new_page(table, inode, part.index, kind);
    } else if (page->kind != kind) {
        page = inode_full_page(table, inode, part.index);
    }
    const size_t size = is_short ? DISK_SHORT_BYTES : part.size;
    if (page->there < part.at) {
        memset(page->data + page->there, 0, part.at - page->there);
    }
    memcpy(page->data + part.at, from, size);
    page->there = page->there < part.at + size ? (uint32_t)(part.at + size) : page->there;
    page->epoch = table->epoch;
}

void disk_inode_write(struct disk_inode_table *table, struct disk_inode *inode, const void *source,
                      size_t size, uint64_t offset)
{
    ASSERT(inode->is_live);
    ASSERT(size > 0);
    ASSERT(size <= UINT32_MAX);
    ASSERT(offset + size <= DISK_FILE_BYTES_MAX);
    uint64_t end = offset + size;
    uint64_t over = inode->size > offset ? inode->size - offset : 0;
    size_t saved_left = over < size ? (size_t)over : size;
    struct disk_undo *undo = inode_push_undo(table, inode, DISK_UNDO_WRITE, saved_left, 0);
    undo->offset = offset;
    undo->length = (uint32_t)size;
    disk_journal_on_write(table, inode);
    inode_reserve_pages(table, inode, pages_up_to(end));
    const uint8_t *from = source;
    uint8_t *saved = undo->payload;
    while (size > 0) {
        struct part part = part_of(offset, size);
        size_t kept = saved_left < part.size ? saved_left : part.size;
        if (kept > 0) {
            disk_inode_page_bytes(pages_of(inode)[part.index], saved, part.at, kept);
        }
        write_part(table, inode, part, from);
        saved += kept;
        saved_left -= kept;
        from += part.size;
        offset += part.size;
        size -= part.size;
    }
    inode->size = end > inode->size ? end : inode->size;
    inode->dirty_bytes += undo->length;
}

void disk_inode_truncate(struct disk_inode_table *table, struct disk_inode *inode, uint64_t size)
{
    ASSERT(inode->is_live);
    ASSERT(size <= DISK_FILE_BYTES_MAX);
    if (size == inode->size) {
        disk_inode_deallocate(table, inode, size, DISK_FILE_BYTES_MAX - size);
        return;
    }
    uint64_t first = pages_up_to(size);
    size_t page_count = 0;
    size_t saved = 0;
    struct disk_page *partial = NULL;
    if (size < inode->size) {
        page_count = inode->page_limit > first ? (size_t)(inode->page_limit - first) : 0;
        partial = size % DISK_PAGE_BYTES != 0 ? disk_inode_page(inode, first - 1) : NULL;
        partial = disk_page_has_data(partial) ? partial : NULL;
        if (partial != NULL) {
            partial = inode_full_page(table, inode, first - 1);
            saved = part_of(size, (size_t)(inode->size - size)).size;
        }
    }
    struct disk_undo *undo = inode_push_undo(table, inode, DISK_UNDO_TRUNCATE, saved, page_count);
    undo->offset = size;
    undo->length = 0;
    inode->journaled.layout = disk_journal_add(table);
    inode->journaled.was_emptied |= size == 0;
    disk_journal_on_layout(inode);
    if (partial != NULL) {
        uint8_t *tail = partial->data + size % DISK_PAGE_BYTES;
        memcpy(undo->payload, tail, saved);
        memset(tail, 0, saved);
        partial->epoch = table->epoch;
    }
    if (page_count > 0) {
        struct disk_page **held = record_pages(undo);
        memcpy(held, pages_of(inode) + first, page_count * sizeof(struct disk_page *));
        int64_t dropped = 0;
        for (size_t i = 0; i < page_count; i++) {
            dropped += held[i] != NULL ? 1 : 0;
        }
        count_pages(table, inode, -dropped);
        inode->page_limit = first;
    }
    inode->size = size;
}

/* Bytes of [offset, offset + size) that lie before the end of the file. */
static size_t clip(const struct disk_inode *inode, uint64_t offset, size_t size)
{
    uint64_t there = offset < inode->size ? inode->size - offset : 0;
    return there < size ? (size_t)there : size;
}

size_t disk_inode_read(const struct disk_inode *inode, void *data, size_t size, uint64_t offset)
{
    ASSERT(inode->is_live);
    size_t got = clip(inode, offset, size);
    uint8_t *to = data;
    for (size_t left = got; left > 0;) {
        struct part part = part_of(offset, left);
        disk_inode_page_bytes(disk_inode_page(inode, part.index), to, part.at, part.size);
        to += part.size;
        offset += part.size;
        left -= part.size;
    }
    return got;
}

static bool is_uncached(const struct disk_inode_table *table, const struct disk_page *page)
{
    return page != NULL && page->epoch != table->epoch;
}

uint64_t disk_inode_uncached_bytes(const struct disk_inode_table *table,
                                   const struct disk_inode *inode, uint64_t offset, size_t size)
{
    uint64_t bytes = 0;
    for (size_t left = clip(inode, offset, size); left > 0;) {
        struct part part = part_of(offset, left);
        bytes += is_uncached(table, disk_inode_page(inode, part.index)) ? part.size : 0;
        offset += part.size;
        left -= part.size;
    }
    return bytes;
}

uint64_t disk_inode_uncached_pages(const struct disk_inode_table *table,
                                   const struct disk_inode *inode, uint64_t offset, size_t size)
{
    size = clip(inode, offset, size);
    uint64_t count = 0;
    uint64_t end = pages_up_to(offset + size);
    for (uint64_t index = offset / DISK_PAGE_BYTES; size > 0 && index < end; index++) {
        count += is_uncached(table, disk_inode_page(inode, index)) ? 1 : 0;
    }
    return count;
}

void disk_inode_mark_cached(const struct disk_inode_table *table, struct disk_inode *inode,
                            uint64_t offset, size_t size)
{
    size = clip(inode, offset, size);
    uint64_t end = pages_up_to(offset + size);
    for (uint64_t index = offset / DISK_PAGE_BYTES; size > 0 && index < end; index++) {
        struct disk_page *page = disk_inode_page(inode, index);
        if (page != NULL) {
            page->epoch = table->epoch;
        }
    }
}

void disk_inode_flip(struct disk_inode_table *table, struct disk_inode *inode, uint64_t offset,
                     uint64_t bit)
{
    while (offset < inode->size) {
        struct part part = part_of(offset, clip(inode, offset, DISK_PAGE_BYTES));
        if (is_uncached(table, disk_inode_page(inode, part.index))) {
            if (bit < 8 * (uint64_t)part.size) {
                struct disk_page *page = inode_full_page(table, inode, part.index);
                page->data[part.at + bit / 8] ^= (uint8_t)(1U << (bit % 8));
                inode->bypassed_window = true;
                return;
            }
            bit -= 8 * (uint64_t)part.size;
        }
        offset += part.size;
    }
    UNREACHABLE();
}

void disk_inode_patch(struct disk_inode_table *table, struct disk_inode *inode, const void *source,
                      size_t size, uint64_t offset)
{
    struct part part = part_of(offset, size);
    ASSERT(part.size == size);
    inode_reserve_pages(table, inode, part.index + 1);
    if (pages_of(inode)[part.index] == NULL) {
        new_page(table, inode, part.index, DISK_PAGE_FULL);
    }
    struct disk_page *page = inode_full_page(table, inode, part.index);
    memcpy(page->data + part.at, source, size);
}

void disk_inode_cut(struct disk_inode_table *table, struct disk_inode *inode, uint64_t size)
{
    uint64_t first = pages_up_to(size);
    if (size % DISK_PAGE_BYTES != 0) {
        size_t at = (size_t)(size % DISK_PAGE_BYTES);
        if (disk_inode_page(inode, first - 1) != NULL) {
            memset(inode_full_page(table, inode, first - 1)->data + at, 0, DISK_PAGE_BYTES - at);
        }
    }
    while (inode->page_limit > first) {
        struct disk_page *page = pages_of(inode)[inode->page_limit - 1];
        if (page != NULL) {
            disk_pool_page_free(table->pool, page);
            count_pages(table, inode, -1);
        }
        inode->page_limit--;
    }
}
