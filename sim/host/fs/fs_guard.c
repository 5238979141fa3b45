/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A span counts as a writer of its blocks for as long as it may be writable. A count that is never
 * taken back, as after a kill, only causes comparisons. This code runs in signal handlers, and in
 * the loader, which has no libc. */
#include "sim/host/fs/fs_guard.h"

#include <string.h>
#include <sys/mman.h>

#define SMALL_BYTES      (4 * FS_BLOCK_BYTES) /* a mapping up to this size is always open */
#define RENEWAL_BYTES    (2 * FS_BLOCK_BYTES) /* comparing them costs as much as a renewal */
#define RENEWED_PER_CALL 8

static uint64_t size_of(struct fs_range range)
{
    return range.end > range.start ? range.end - range.start : 0;
}

static struct fs_range common_part(struct fs_range one, struct fs_range other)
{
    return (struct fs_range){one.start > other.start ? one.start : other.start,
                             one.end < other.end ? one.end : other.end};
}

static struct fs_range offsets_of(const struct fs_guard *guard, struct fs_range range)
{
    const uint64_t start = guard->offset + (range.start - guard->range.start);
    return (struct fs_range){start, start + size_of(range)};
}

static int closed_protection(const struct fs_guard *guard)
{
    return (guard->protection & PROT_WRITE) != 0 ? (guard->protection & ~PROT_WRITE) | PROT_READ
                                                 : guard->protection;
}

static bool is_small(const struct fs_guard *guard)
{
    return size_of(guard->range) <= SMALL_BYTES;
}

void fs_stores_mark(struct fs_stores *stores, struct fs_range offsets, int writers)
{
    for (uint64_t block = offsets.start / FS_BLOCK_BYTES;
         block < FS_BLOCKS && block * FS_BLOCK_BYTES < offsets.end; block++) {
        stores->dirty[block / 64] |= UINT64_C(1) << (block % 64);
        stores->writers[block] += (uint32_t)writers;
    }
}

/* The index of the first guard that ends after an address. */
static uint32_t first_after(const struct fs_guards *guards, uint64_t address)
{
    uint32_t low = 0;
    for (uint32_t high = guards->count; low < high;) {
        const uint32_t middle = (low + high) / 2;
        if (guards->guard[middle].range.end > address) {
            high = middle;
        } else {
            low = middle + 1;
        }
    }
    return low;
}

struct fs_guard *fs_guard_find(struct fs_guards *guards, struct fs_range range)
{
    const uint32_t i = first_after(guards, range.start);
    return i < guards->count && size_of(common_part(guards->guard[i].range, range)) > 0
               ? &guards->guard[i]
               : NULL;
}

/* ---------------------------------------------------------------------------------------- spans */

void fs_guard_close(struct fs_guards *guards, struct fs_range range)
{
    for (uint32_t i = guards->span_count; i > 0; i--) {
        const struct fs_range span = guards->span[i - 1];
        if (size_of(common_part(span, range)) > 0) {
            struct fs_guard *guard = &guards->guard[first_after(guards, span.start)];
            if (guards->protect(span, closed_protection(guard))) {
                fs_stores_mark(guard->stores, offsets_of(guard, span), -1);
            }
            guard->open_bytes -= size_of(span);
            guards->span[i - 1] = guards->span[--guards->span_count];
        }
    }
}

/* The span must be closed. It extends the latest one if it can, as sequential stores do. */
static bool open_span(struct fs_guards *guards, struct fs_guard *guard, struct fs_range span)
{
    const uint32_t count = guards->span_count;
    if (count > 0 && guards->span[count - 1].end == span.start && span.start > guard->range.start) {
        guards->span[count - 1].end = span.end;
    } else {
        guards->span[guards->span_count++] = span;
    }
    if (guard->open_bytes == 0) {
        guard->compared_bytes = guard->stores->compared_bytes;
    }
    guard->open_bytes += size_of(span);
    fs_stores_mark(guard->stores, offsets_of(guard, span), 1);
    return guards->protect(span, guard->protection);
}

static bool is_open(const struct fs_guards *guards, const struct fs_guard *guard,
                    struct fs_range block)
{
    const uint64_t index = offsets_of(guard, block).start / FS_BLOCK_BYTES;
    if (index < FS_BLOCKS && guard->stores->writers[index] == 0) {
        return false;
    }
    for (uint32_t i = guards->span_count; i > 0; i--) {
        if (size_of(common_part(guards->span[i - 1], block)) > 0) {
            return true;
        }
    }
    return false;
}

/* It opens the whole guard if the table or the host has no room for another span. */
static bool open_part(struct fs_guards *guards, struct fs_guard *guard, struct fs_range part)
{
    if ((guard->protection & PROT_WRITE) == 0 || guard->open_bytes == size_of(guard->range)) {
        return false;
    }
    bool is_whole = is_small(guard) || size_of(part) == size_of(guard->range);
    bool has_opened = false;
    for (uint64_t at = part.start - (offsets_of(guard, part).start % FS_BLOCK_BYTES);
         !is_whole && at < part.end; at += FS_BLOCK_BYTES) {
        const struct fs_range block =
            common_part(guard->range, (struct fs_range){at, at + FS_BLOCK_BYTES});
        if (!is_open(guards, guard, block)) {
            is_whole = guards->span_count >= FS_SPANS || !open_span(guards, guard, block);
            has_opened = true;
        }
    }
    if (is_whole) {
        fs_guard_close(guards, guard->range);
        return open_span(guards, guard, guard->range);
    }
    return has_opened;
}

bool fs_guard_open(struct fs_guards *guards, struct fs_range range)
{
    bool has_opened = false;
    for (struct fs_guard *guard; (guard = fs_guard_find(guards, range)) != NULL;) {
        has_opened = open_part(guards, guard, common_part(guard->range, range)) || has_opened;
        range.start = guard->range.end;
    }
    return has_opened;
}

void fs_guard_renew(struct fs_guards *guards)
{
    for (uint32_t i = 0; i < guards->count && i < RENEWED_PER_CALL; i++) {
        const struct fs_guard *guard = &guards->guard[guards->next_renewed++ % guards->count];
        const uint64_t bytes = guard->stores->compared_bytes - guard->compared_bytes;
        /* The second limit is for a mapping that is much larger than its file. */
        if (guard->open_bytes > 0 && !is_small(guard) &&
            (bytes >= guard->open_bytes + RENEWAL_BYTES || bytes >= FS_SPANS * FS_BLOCK_BYTES)) {
            fs_guard_close(guards, guard->range);
        }
    }
}

void fs_guard_fork(struct fs_guards *guards)
{
    for (uint32_t i = 0; i < guards->span_count; i++) {
        const struct fs_guard *guard = &guards->guard[first_after(guards, guards->span[i].start)];
        fs_stores_mark(guard->stores, offsets_of(guard, guards->span[i]), 1);
    }
}

/* --------------------------------------------------------------------------------------- guards */

void fs_guard_add(struct fs_guards *guards, struct fs_guard guard)
{
    if (guards->count == FS_GUARDS || guard.range.start < FS_BLOCK_BYTES ||
        !guards->protect(guard.range, closed_protection(&guard))) {
        (void)guards->protect(guard.range, guard.protection);
        return;
    }
    const uint32_t i = first_after(guards, guard.range.start);
    memmove(&guards->guard[i + 1], &guards->guard[i], (guards->count++ - i) * sizeof(guard));
    guard.open_bytes = 0;
    guards->guard[i] = guard;
    guard.stores->unguarded--;
    if (is_small(&guard)) {
        (void)fs_guard_open(guards, guard.range);
    }
}

void fs_guard_restore(struct fs_guards *guards, struct fs_guard part)
{
    if (size_of(part.range) > 0) {
        part.stores->unguarded++;
        fs_guard_add(guards, part);
    }
}

static struct fs_guard remove_guard(struct fs_guards *guards, struct fs_guard *guard)
{
    fs_guard_close(guards, guard->range);
    const struct fs_guard removed = *guard;
    memmove(guard, guard + 1, (size_t)(&guards->guard[--guards->count] - guard) * sizeof(*guard));
    return removed;
}

static struct fs_guard part_of(struct fs_guard guard, struct fs_range range)
{
    range = common_part(guard.range, range);
    guard.offset = offsets_of(&guard, range).start;
    guard.range = range;
    return guard;
}

bool fs_guard_take(struct fs_guards *guards, struct fs_range range, struct fs_guard *part)
{
    struct fs_guard *guard = fs_guard_find(guards, range);
    if (guard == NULL) {
        return false;
    }
    const struct fs_guard whole = remove_guard(guards, guard);
    fs_guard_restore(guards, part_of(whole, (struct fs_range){0, range.start}));
    fs_guard_restore(guards, part_of(whole, (struct fs_range){range.end, UINT64_MAX}));
    *part = part_of(whole, range);
    return true;
}

void fs_guard_abandon(struct fs_guards *guards, struct fs_range range)
{
    for (struct fs_guard *guard; (guard = fs_guard_find(guards, range)) != NULL;) {
        const struct fs_guard whole = remove_guard(guards, guard);
        whole.stores->unguarded++;
        (void)guards->protect(whole.range, whole.protection);
    }
}
