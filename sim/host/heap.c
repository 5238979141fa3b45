/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Size classes with free lists over a bump pointer: four classes to each power of two, so at most
 * a quarter of a block is wasted, and a crash costs one memset of the list heads. Blocks carry a
 * 16-byte header with their class and a mark that tells live from free. Nothing is given back to
 * the system before the heap is released, except that a drop returns what is far above the usual
 * use.
 *
 * A heap consists of parts, of which each is as large as all before it, and the same parts of all
 * nodes lie side by side. So small heaps together fill large pages, if the system gives such pages:
 * among a thousand nodes the processor would otherwise wait for the tables of pages longer than for
 * the memory. All heaps begin at another line of a page, or they would compete for the same few
 * places in the caches. */
#include "sim/host/heap.h"

#include "sim/base/base.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#define HEAP_ORIGIN     UINT64_C(0x10000000000)
#define HEAP_WIDE       4096 /* places that have more room */
#define PARTS_WIDE      21   /* 8 GiB */
#define PARTS           19   /* 2 GiB */
#define PART_BYTES      ((size_t)8 << 10)
#define PART_LARGE      4 /* the first that gets ordinary pages: less of it may be used */
#define LINE_BYTES      ((size_t)64)
#define COLOURS         61
#define HEAP_KEEP_BYTES ((size_t)64 << 20)
#define HEAP_LIVE       0x4c495645u
#define HEAP_FREE       0x46524545u

struct heap_block {
    uint32_t mark;
    uint32_t class;
    uint64_t size; /* usable bytes */
    /* A free block's payload starts with the next free block. Under AddressSanitizer two links
     * come before the header. */
};

static_assert(sizeof(struct heap_block) == 16, "payload must be aligned to 16");

static struct heap_block *block_of(const void *pointer)
{
    return (struct heap_block *)((char *)(uintptr_t)pointer - sizeof(struct heap_block));
}

size_t heap_size(const void *pointer)
{
    ASSERT(block_of(pointer)->mark == HEAP_LIVE);
    return (size_t)block_of(pointer)->size;
}

/* Class c holds blocks of (4 + c % 4) << (c / 4 + 2) bytes: 16, 20, 24, 28, 32, 40, ... rounded up
 * to 16. */
static size_t class_bytes(uint32_t class)
{
    size_t bytes = (size_t)(4 + class % 4) << (class / 4 + 2);
    return (bytes + 15) & ~(size_t)15;
}

static uint32_t class_of(size_t size)
{
    if (size <= 16) {
        return 0;
    }
    uint32_t log =
        63 - (uint32_t)__builtin_clzll((unsigned long long)(size - 1)); /* 2^log <= size - 1 */
    uint32_t step = (uint32_t)((size - 1) >> (log - 2)) & 3;
    uint32_t class = (log - 4) * 4 + step + 1;
    ASSERT(class < HEAP_CLASSES);
    return class;
}

#if HEAP_PLAIN

struct heap_links {
    struct heap_block *previous;
    struct heap_block *next;
};

static struct heap_links *links_of(struct heap_block *block)
{
    return (struct heap_links *)(void *)((char *)block - sizeof(struct heap_links));
}

void heap_init(struct heap *heap, uint32_t place, int fill)
{
    (void)place;
    memset(heap, 0, sizeof(*heap));
    heap->fill = fill;
}

void heap_drop(struct heap *heap)
{
    while (heap->blocks != NULL) {
        heap_free(heap, heap->blocks + 1);
    }
    ASSERT(heap->live_bytes == 0);
}

void heap_release(struct heap *heap)
{
    heap_drop(heap);
}

bool heap_has(const struct heap *heap, const void *pointer)
{
    (void)heap;
    (void)pointer;
    return false;
}

enum heap_block_state heap_look(const struct heap *heap, const void *pointer)
{
    (void)heap;
    (void)pointer;
    return HEAP_BLOCK_LIVE;
}

void *heap_alloc(struct heap *heap, size_t size)
{
    char *raw = malloc(sizeof(struct heap_links) + sizeof(struct heap_block) + size);
    ASSERT(raw != NULL);
    struct heap_block *block = (struct heap_block *)(void *)(raw + sizeof(struct heap_links));
    *block = (struct heap_block){HEAP_LIVE, 0, size};
    *links_of(block) = (struct heap_links){NULL, heap->blocks};
    if (heap->blocks != NULL) {
        links_of(heap->blocks)->previous = block;
    }
    heap->blocks = block;
    heap->live_bytes += class_bytes(class_of(size)); /* as in other builds */
    if (heap->fill >= 0) {
        memset(block + 1, heap->fill, size);
    }
    return block + 1;
}

void heap_free(struct heap *heap, void *pointer)
{
    if (pointer == NULL) {
        return;
    }
    struct heap_block *block = block_of(pointer);
    ASSERT(block->mark == HEAP_LIVE);
    struct heap_links *links = links_of(block);
    if (links->next != NULL) {
        links_of(links->next)->previous = links->previous;
    }
    if (links->previous != NULL) {
        links_of(links->previous)->next = links->next;
    } else {
        ASSERT(heap->blocks == block);
        heap->blocks = links->next;
    }
    heap->live_bytes -= class_bytes(class_of(block->size));
    block->mark = HEAP_FREE;
    free(links);
}

enum heap_block_state heap_try_free(struct heap *heap, void *pointer)
{
    heap_free(heap, pointer);
    return HEAP_BLOCK_LIVE;
}

#else

static inline size_t part_bytes(uint32_t part)
{
    return part == 0 ? PART_BYTES : PART_BYTES << (part - 1);
}

/* How much of the heap comes before it. */
static inline size_t part_start(uint32_t part)
{
    return part == 0 ? 0 : part_bytes(part);
}

static char *part_address(const struct heap *heap, uint32_t part)
{
    return (char *)(uintptr_t)(HEAP_ORIGIN + HEAP_PLACES * part_start(part) +
                               heap->place * part_bytes(part));
}

/* With pages of 16 or 64 KiB, the first parts of neighboring heaps share a page. The first heap
 * that needs such a page maps it, and it stays mapped. */
static bool shares_page(uint32_t part)
{
    return part_bytes(part) < (size_t)sysconf(_SC_PAGESIZE);
}

static void reserve(struct heap *heap, uint32_t part)
{
    const size_t bytes = shares_page(part) ? (size_t)sysconf(_SC_PAGESIZE) : part_bytes(part);
    char *wanted = part_address(heap, part);
    wanted -= ((uintptr_t)wanted - HEAP_ORIGIN) % bytes;
    const char *memory =
        mmap(wanted, bytes, PROT_READ | PROT_WRITE,
             MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_FIXED_NOREPLACE, -1, 0);
    const bool is_there = memory == MAP_FAILED && errno == EEXIST && shares_page(part);
    if (memory != wanted && !is_there) {
        machine_refused("cannot reserve %zu KiB of address space for a node's heap", bytes >> 10);
    }
#ifdef MADV_HUGEPAGE
    if (part < PART_LARGE) {
        (void)madvise(wanted, bytes, MADV_HUGEPAGE);
    }
#endif
    heap->reserved |= UINT32_C(1) << part;
}

/* New blocks come from this part now. */
static void use_part(struct heap *heap, uint32_t part)
{
    if ((heap->reserved >> part & 1) == 0) {
        reserve(heap, part);
    }
    heap->part = part;
    heap->used = part_start(part);
    heap->limit = heap->used + part_bytes(part);
    heap->origin = (uintptr_t)part_address(heap, part) - heap->used;
}

/* The present part has no room for a block of this size: all further ones come behind it. */
__attribute__((noinline)) static void go_on(struct heap *heap, size_t taken)
{
    const uint32_t parts = heap->place < HEAP_WIDE ? PARTS_WIDE : PARTS;
    uint32_t part = heap->part + 1;
    while (part < parts && part_bytes(part) < taken) {
        part++;
    }
    if (part >= parts) {
        machine_refused("a node's heap cannot grow beyond %zu GiB", part_start(parts) >> 30);
    }
    use_part(heap, part);
}

void heap_init(struct heap *heap, uint32_t place, int fill)
{
    ASSERT(place < HEAP_PLACES);
    memset(heap, 0, sizeof(*heap));
    heap->fill = fill;
    heap->place = place;
    for (uint32_t part = 0; part < PART_LARGE; part++) {
        reserve(heap, part); /* all at once: a large page is only made where all of it is there */
    }
    heap_drop(heap);
}

void heap_release(struct heap *heap)
{
    for (uint32_t part = 0; part < PARTS_WIDE; part++) {
        if ((heap->reserved >> part & 1) == 0) {
            continue;
        }
        if (shares_page(part)) {
            memset(part_address(heap, part), 0, part_bytes(part));
        } else {
            munmap(part_address(heap, part), part_bytes(part));
        }
    }
    heap->reserved = 0;
}

void heap_drop(struct heap *heap)
{
    for (uint32_t part = heap->part; part_start(part) >= HEAP_KEEP_BYTES; part--) {
        if ((heap->reserved >> part & 1) != 0) {
            madvise(part_address(heap, part), part_bytes(part), MADV_DONTNEED);
        }
    }
    use_part(heap, 0);
    heap->used = heap->place % COLOURS * LINE_BYTES;
    heap->live_bytes = 0;
    memset(heap->free, 0, sizeof(heap->free));
}

/* How many bytes of the heap come before the address; SIZE_MAX: it is none of it. Of all heaps
 * together, the parts that begin behind 2^n bytes begin at 2^n times the number of places. */
static inline size_t place_of(const struct heap *heap, const void *pointer)
{
    const uint64_t at = (uintptr_t)pointer - HEAP_ORIGIN;
    const uint64_t before = at / HEAP_PLACES;
    if (before < PART_BYTES) {
        return at / PART_BYTES == heap->place ? at % PART_BYTES : SIZE_MAX;
    }
    const uint32_t shift = 63 - (uint32_t)__builtin_clzll((unsigned long long)before);
    const uint64_t bytes = UINT64_C(1) << shift;
    return (at >> shift) % HEAP_PLACES == heap->place ? bytes + (at & (bytes - 1)) : SIZE_MAX;
}

bool heap_has(const struct heap *heap, const void *pointer)
{
    const size_t place = place_of(heap, pointer);
    uint32_t part = 0;
    while (part < PARTS_WIDE && place >= part_start(part) + part_bytes(part)) {
        part++;
    }
    return (heap->reserved >> part & 1) != 0;
}

enum heap_block_state heap_look(const struct heap *heap, const void *pointer)
{
    const struct heap_block *block = block_of(pointer);
    if (place_of(heap, block) >= heap->used) {
        return HEAP_BLOCK_NONE;
    }
    return block->mark == HEAP_LIVE   ? HEAP_BLOCK_LIVE
           : block->mark == HEAP_FREE ? HEAP_BLOCK_FREED
                                      : HEAP_BLOCK_NONE;
}

/* A block from memory that was not used since the last drop. Apart, as most blocks are used again,
 * which needs fewer registers. */
__attribute__((noinline)) static struct heap_block *new_block(struct heap *heap, uint32_t class)
{
    const size_t bytes = class_bytes(class);
    const size_t taken = bytes + sizeof(struct heap_block);
    if (__builtin_expect(heap->used + taken > heap->limit, 0)) {
        go_on(heap, taken);
    }
    struct heap_block *block = (struct heap_block *)(heap->origin + heap->used);
    heap->used += taken;
    *block = (struct heap_block){HEAP_LIVE, class, bytes};
    return block;
}

void *heap_alloc(struct heap *heap, size_t size)
{
    uint32_t class = class_of(size);
    struct heap_block *block = heap->free[class];
    if (block != NULL) {
        ASSERT(block->mark == HEAP_FREE);
        heap->free[class] = *(struct heap_block **)(void *)(block + 1);
        __builtin_prefetch(heap->free[class]);
        block->mark = HEAP_LIVE;
    } else {
        block = new_block(heap, class);
    }
    ASSERT(block->size >= size);
    heap->live_bytes += block->size;
    if (heap->fill >= 0) {
        memset(block + 1, heap->fill, block->size);
    }
    return block + 1;
}

enum heap_block_state heap_try_free(struct heap *heap, void *pointer)
{
    const enum heap_block_state state = heap_look(heap, pointer);
    if (state == HEAP_BLOCK_LIVE) {
        struct heap_block *block = block_of(pointer);
        block->mark = HEAP_FREE;
        heap->live_bytes -= block->size;
        *(struct heap_block **)(void *)(block + 1) = heap->free[block->class];
        heap->free[block->class] = block;
    }
    return state;
}

void heap_free(struct heap *heap, void *pointer)
{
    if (pointer != NULL) {
        const enum heap_block_state state = heap_try_free(heap, pointer);
        ASSERT(state == HEAP_BLOCK_LIVE);
    }
}

#endif

void *heap_realloc(struct heap *heap, void *pointer, size_t size)
{
    if (pointer == NULL) {
        return heap_alloc(heap, size);
    }
    size_t old = heap_size(pointer);
    if (!HEAP_PLAIN && size <= old && size > old / 2) {
        return pointer;
    }
    void *grown = heap_alloc(heap, size);
    memcpy(grown, pointer, old < size ? old : size);
    heap_free(heap, pointer);
    return grown;
}
