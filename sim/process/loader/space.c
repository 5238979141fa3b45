/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chooses the addresses of mappings. */
#include "sim/process/loader/space.h"

#include "sim/process/loader/prefault.h"
#include "sim/process/shm/shm_layout.h"
#include "sim/process/arch/arch.h"

#include <errno.h>
#include <sys/mman.h>

#define ADDRESS_MIN  0x10000 /* vm.mmap_min_addr, which does not bind root */
#define LOW_START    0x40000000
#define LOW_END      0x80000000          /* of MAP_32BIT */
#define GROWTH_BYTES (UINT64_C(8) << 20) /* that stay free below a MAP_GROWSDOWN mapping */
/* The flags of mmap(2) that reach the host. Its version would decide what the others do. */
#define HOST_FLAGS                                                                                 \
    (MAP_TYPE | MAP_FIXED | MAP_FIXED_NOREPLACE | MAP_ANONYMOUS | MAP_GROWSDOWN | MAP_POPULATE |   \
     MAP_NONBLOCK)
/* The flags that Linux 6.1 accepts with MAP_SHARED_VALIDATE. */
#define VALID_FLAGS                                                                                \
    ((HOST_FLAGS & ~MAP_FIXED_NOREPLACE) | ARCH_MAP_LOW | MAP_DENYWRITE | MAP_EXECUTABLE |         \
     MAP_LOCKED | MAP_NORESERVE | MAP_STACK | MAP_HUGETLB | 31L << MAP_HUGE_SHIFT)

static struct space_range range_of(long start, long size)
{
    return (struct space_range){(uint64_t)start, (uint64_t)start + page_end((uint64_t)size)};
}

static uint64_t size_of(struct space_range range)
{
    return range.end - range.start;
}

static bool is_valid_size(long size)
{
    return (uint64_t)size <= USER_END;
}

static bool overlaps(struct space_range range, uint64_t start, uint64_t end)
{
    return range.start < end && start < range.end;
}

/* The ranges must overlap. */
static struct space_range common_part(struct space_range one, struct space_range other)
{
    return (struct space_range){one.start > other.start ? one.start : other.start,
                                one.end < other.end ? one.end : other.end};
}

/* ---------------------------------------------------------------------------------- the ranges */

/* The index of the first range that ends after the address. */
static uint32_t first_after(const struct space_set *set, uint64_t address)
{
    uint32_t low = 0;
    uint32_t high = set->count;
    while (low < high) {
        const uint32_t middle = low + (high - low) / 2;
        if (set->range[middle].end > address) {
            high = middle;
        } else {
            low = middle + 1;
        }
    }
    return low;
}

static uint64_t used_bytes(const struct space_set *set, struct space_range within)
{
    uint64_t bytes = 0;
    for (uint32_t i = first_after(set, within.start);
         i < set->count && set->range[i].start < within.end; i++) {
        bytes += size_of(common_part(set->range[i], within));
    }
    return bytes;
}

/* Turns `removed` entries from `at` on into `added` entries, which the caller fills. */
static void splice(struct space_set *set, uint32_t at, uint32_t removed, uint32_t added)
{
    SHM_ASSERT(at + removed <= set->count && set->count - removed + added <= SPACE_RANGES);
    const uint32_t later = set->count - at - removed;
    for (uint32_t i = 0; i < later && removed != added; i++) {
        const uint32_t moved = added < removed ? i : later - 1 - i;
        set->range[at + added + moved] = set->range[at + removed + moved];
    }
    set->count = set->count - removed + added;
}

static void mark_used(struct space_set *set, struct space_range range)
{
    SHM_ASSERT(range.start < range.end && (range.start | range.end) % PAGE_BYTES == 0);
    set->bytes += size_of(range) - used_bytes(set, range);
    const uint32_t first = first_after(set, range.start - 1);
    uint32_t last = first;
    for (; last < set->count && set->range[last].start <= range.end; last++) {
        const struct space_range old = set->range[last];
        range.start = old.start < range.start ? old.start : range.start;
        range.end = old.end > range.end ? old.end : range.end;
    }
    splice(set, first, last - first, 1);
    SHM_ASSERT(first == 0 || set->range[first - 1].end < range.start);
    set->range[first] = range;
}

static void mark_free(struct space_set *set, struct space_range range)
{
    const uint32_t first = first_after(set, range.start);
    uint32_t last = first;
    while (last < set->count && set->range[last].start < range.end) {
        last++;
    }
    if (last == first || size_of(range) == 0) {
        return;
    }
    SHM_ASSERT((range.start | range.end) % PAGE_BYTES == 0);
    set->bytes -= used_bytes(set, range);
    const struct space_range below = {set->range[first].start, range.start};
    const struct space_range above = {range.end, set->range[last - 1].end};
    const uint32_t has_below = below.start < below.end;
    const uint32_t has_above = above.start < above.end;
    splice(set, first, last - first, has_below + has_above);
    if (has_below) {
        set->range[first] = below;
    }
    if (has_above) {
        set->range[first + has_below] = above;
    }
}

/* No call adds more than three entries to a set, but mprotect(2) may commit all reserved ones. */
static bool has_entries(const struct space *space)
{
    return space->used.count + 3 <= SPACE_RANGES &&
           space->committed.count + space->reserved.count + 6 <= SPACE_RANGES;
}

static void remove_mapping(struct space *space, struct space_range range)
{
    mark_free(&space->used, range);
    mark_free(&space->committed, range);
    mark_free(&space->reserved, range);
}

/* `set` is the committed or the reserved set; NULL: the mapping does not count. */
static void add_mapping(struct space *space, struct space_set *set, struct space_range range)
{
    mark_free(&space->committed, range);
    mark_free(&space->reserved, range);
    mark_used(&space->used, range);
    if (set != NULL) {
        mark_used(set, range);
    }
}

static bool may_commit(struct space *space, uint64_t bytes)
{
    space->asked_bytes = bytes;
    return bytes <= space->room_bytes;
}

/* True if the program's limit allows this many more bytes. */
static bool allows(const struct space *space, uint64_t bytes)
{
    return space->limit_bytes >= USER_END ||
           bytes + used_bytes(&space->used, (struct space_range){0, OWN_START}) +
                   used_bytes(&space->used, (struct space_range){OWN_END, USER_END}) <=
               space->limit_bytes;
}

/* True if the range is free, and neither squall nor the kernel may need it. */
static bool is_available(const struct space *space, struct space_range range)
{
    const uint32_t next = first_after(&space->used, range.start);
    return range.start >= ADDRESS_MIN && range.start < range.end && range.end <= KERNEL_START &&
           !overlaps(range, MAPPINGS_END, OWN_END) &&
           (next == space->used.count || space->used.range[next].start >= range.end);
}

/* The highest free addresses within a range; 0: it has no room. */
static uint64_t find_room(const struct space *space, struct space_range within, uint64_t size)
{
    SHM_ASSERT(size > 0 && size % PAGE_BYTES == 0);
    uint64_t end = within.end;
    uint32_t i = first_after(&space->used, end);
    if (i < space->used.count && space->used.range[i].start < end) {
        end = space->used.range[i].start;
    }
    for (; i > 0 && end - space->used.range[i - 1].end < size; i--) {
        end = space->used.range[i - 1].start;
    }
    return end >= within.start + size ? end - size : 0;
}

/* The highest free addresses of the program's part, apart from those of the heap. */
static uint64_t find_program_room(const struct space *space, uint64_t size)
{
    const uint64_t start = find_room(space, (struct space_range){HEAP_END, MAPPINGS_END}, size);
    return start != 0 ? start
                      : find_room(space, (struct space_range){MAPPINGS_START, HEAP_ADDRESS}, size);
}

static long checked(struct space *space, long result, uint64_t bytes)
{
    if (result == -ENOMEM) {
        space->refused_bytes = bytes > 0 ? bytes : PAGE_BYTES;
    }
    return result;
}

/* Only some CPUs can keep a program from reading its code. */
static long readable(long protection)
{
    return (protection & PROT_EXEC) != 0 ? protection | PROT_READ : protection;
}

void space_init(struct space *space)
{
    SHM_ASSERT(space->used.count == 0);
    space->heap_end = HEAP_ADDRESS;
    space->limit_bytes = UINT64_MAX;
    space->room_bytes = UINT64_MAX;
}

/* ---------------------------------------------------------------------------------------- mmap */

bool space_is_linker_cache(const long *arg)
{
    return arg[0] == 0 && arg[2] == PROT_READ && arg[3] == MAP_PRIVATE;
}

/* The address for a mapping that is not fixed; 0: there is no room. */
static uint64_t place(const struct space *space, enum space_part part, const long *arg)
{
    const struct space_range hint = range_of(arg[0] & -PAGE_BYTES, arg[1]);
    const uint64_t size = size_of(hint);
    const bool is_low = (arg[3] & ARCH_MAP_LOW) != 0;
    if (is_available(space, hint) && (!is_low || hint.end <= LOW_END)) {
        return hint.start;
    }
    if (is_low) {
        return find_room(space, (struct space_range){LOW_START, LOW_END}, size);
    }
    if ((arg[3] & MAP_GROWSDOWN) != 0) { /* it and the one above it keep room to grow */
        const uint64_t start = find_room(space, (struct space_range){MAPPINGS_END, STACK_START},
                                         size + 2 * GROWTH_BYTES);
        return start != 0 ? start + GROWTH_BYTES : 0;
    }
    return part == SPACE_OWN
               ? find_room(space, (struct space_range){OWN_MAPPINGS_START, OWN_END}, size)
               : find_program_room(space, size);
}

/* Refuses what some hosts would refuse, so that all of them give one result. */
static long check_map(const long *arg)
{
    const long type = arg[3] & MAP_TYPE;
    const bool is_anonymous = (arg[3] & MAP_ANONYMOUS) != 0;
    const bool commits = (arg[3] & MAP_NORESERVE) == 0 &&
                         (type == MAP_PRIVATE ? (arg[2] & PROT_WRITE) != 0 : is_anonymous);
    if (arg[1] == 0 || type == 0) { /* the kernel first checks the descriptor, and then fails */
        return REAL(SYS_mmap, 0, 0, arg[2], arg[3] & MAP_ANONYMOUS, arg[4], arg[5]);
    }
    if (type > MAP_SHARED_VALIDATE) {
        return -EINVAL;
    }
    if (type == MAP_SHARED_VALIDATE && !is_anonymous && (arg[3] & ~VALID_FLAGS) != 0) {
        return -EOPNOTSUPP;
    }
    if ((arg[3] & MAP_HUGETLB) != 0) {
        return is_anonymous ? -ENOMEM : -EINVAL;
    }
    return !is_valid_size(arg[1]) || (commits && (uint64_t)arg[1] > SPACE_COMMIT_BYTES) ? -ENOMEM
                                                                                        : 0;
}

static long check_fixed(struct space_range range)
{
    return range.start % PAGE_BYTES != 0                    ? -EINVAL
           : range.start > USER_END || range.end > USER_END ? -ENOMEM
           : range.start < ADDRESS_MIN                      ? -EPERM
                                                            : 0;
}

/* The set in which a new mapping counts, or NULL. */
static struct space_set *set_for(struct space *space, struct space_range range, const long *arg)
{
    if ((arg[3] & MAP_TYPE) != MAP_PRIVATE || (arg[3] & MAP_GROWSDOWN) != 0 ||
        overlaps(range, OWN_START, OWN_END)) {
        return NULL;
    }
    return (arg[2] & PROT_WRITE) != 0 ? &space->committed : &space->reserved;
}

long space_map(struct space *space, enum space_part part, const long *arg)
{
    const bool is_fixed = (arg[3] & (MAP_FIXED | MAP_FIXED_NOREPLACE)) != 0;
    long error = check_map(arg);
    if (error != 0) {
        return error;
    }
    const struct space_range range =
        range_of(is_fixed ? arg[0] : (long)place(space, part, arg), arg[1]);
    error = is_fixed ? check_fixed(range) : range.start == 0 ? -ENOMEM : 0;
    if (error != 0) {
        return error;
    }
    if (!has_entries(space) || (part == SPACE_PROGRAM &&
                                !allows(space, size_of(range) - used_bytes(&space->used, range)))) {
        return -ENOMEM;
    }
    struct space_set *set = set_for(space, range, arg);
    if (set == &space->committed && !may_commit(space, size_of(range) - used_bytes(set, range))) {
        return -ENOMEM;
    }
    /* MAP_SHARED_VALIDATE rejects MAP_FIXED_NOREPLACE. */
    const long fixing =
        (arg[3] & MAP_TYPE) == MAP_SHARED_VALIDATE ? MAP_FIXED : MAP_FIXED_NOREPLACE;
    const long flags = (arg[3] & HOST_FLAGS) | MAP_NORESERVE | (is_fixed ? 0 : fixing);
    long result =
        REAL(SYS_mmap, (long)range.start, arg[1], readable(arg[2]), flags, arg[4], arg[5]);
    result = result == -EEXIST && !is_fixed ? -ENOMEM : result; /* a mapping of the kernel */
    if (result >= 0) {
        SHM_ASSERT((uint64_t)result == range.start);
        add_mapping(space, set, range);
        prefault_mapping((const long[]){result, arg[1], arg[2], arg[3]});
    }
    return checked(space, result, size_of(range));
}

long space_unmap(struct space *space, const long *arg)
{
    if (!has_entries(space)) {
        return -ENOMEM;
    }
    const long result = REAL(SYS_munmap, arg[0], arg[1]);
    if (result == 0) {
        remove_mapping(space, range_of(arg[0], arg[1]));
    }
    return checked(space, result, 0);
}

long space_protect(struct space *space, const long *arg)
{
    const struct space_range range = range_of(arg[0], arg[1]);
    const bool writes = (arg[2] & PROT_WRITE) != 0 && is_valid_size(arg[1]) &&
                        is_valid_size(arg[0]) && arg[0] % PAGE_BYTES == 0;
    const uint64_t bytes = writes ? used_bytes(&space->reserved, range) : 0;
    if (bytes > 0 && (!has_entries(space) || !may_commit(space, bytes))) {
        return -ENOMEM;
    }
    const long result = REAL(SYS_mprotect, arg[0], arg[1], readable(arg[2]));
    if (result == 0 && bytes > 0) {
        const struct space_set *reserved = &space->reserved;
        for (uint32_t i = first_after(reserved, range.start);
             i < reserved->count && reserved->range[i].start < range.end; i++) {
            mark_used(&space->committed, common_part(reserved->range[i], range));
        }
        mark_free(&space->reserved, range);
    }
    return result;
}

/* --------------------------------------------------------------------------------- mremap, brk */

/* Where a mapping will be; 0: it has no room. */
static uint64_t place_again(const struct space *space, const long *arg)
{
    const struct space_range old = range_of(arg[0], arg[1]);
    const struct space_range grown = range_of(arg[0], arg[2]);
    const bool is_copy = size_of(old) == 0 || (arg[3] & MREMAP_DONTUNMAP) != 0;
    const bool is_stack = overlaps(old, MAPPINGS_END, STACK_END);
    if (!is_copy &&
        (grown.end <= old.end ||
         (!is_stack && is_available(space, (struct space_range){old.end, grown.end})))) {
        return old.start;
    }
    return (arg[3] & MREMAP_MAYMOVE) != 0 ? find_program_room(space, size_of(grown)) : 0;
}

long space_check_remap(const struct space *space, const long *arg)
{
    const long moving = MREMAP_FIXED | MREMAP_DONTUNMAP;
    if ((arg[3] & ~(MREMAP_MAYMOVE | moving)) != 0 || arg[0] % PAGE_BYTES != 0 || arg[2] == 0 ||
        ((arg[3] & moving) != 0 && (arg[3] & MREMAP_MAYMOVE) == 0) || !is_valid_size(arg[2]) ||
        !is_valid_size(arg[1]) || ((arg[3] & MREMAP_DONTUNMAP) != 0 && arg[1] != arg[2])) {
        return -EINVAL;
    }
    const struct space_range old = range_of(arg[0], arg[1]);
    const struct space_range new = range_of(arg[4], arg[2]);
    if ((arg[3] & MREMAP_FIXED) != 0 &&
        (check_fixed(new) != 0 || overlaps(new, old.start, old.end))) {
        return -EINVAL;
    }
    /* A stack grows without a call, so only the kernel knows its start. */
    const struct space_range page = range_of(arg[0], PAGE_BYTES);
    if (overlaps(page, MAPPINGS_END, STACK_END)) {
        uint8_t state = 0;
        return REAL(SYS_mincore, arg[0], PAGE_BYTES, ARG(&state)) == 0 ? 0 : -EFAULT;
    }
    return used_bytes(&space->used, page) == 0 ? -EFAULT : 0;
}

long space_remap(struct space *space, const long *arg)
{
    const long error = space_check_remap(space, arg);
    if (error != 0) {
        return error;
    }
    const bool is_fixed = (arg[3] & MREMAP_FIXED) != 0;
    const struct space_range old = range_of(arg[0], (arg[3] & MREMAP_DONTUNMAP) != 0 ? 0 : arg[1]);
    const struct space_range new =
        range_of(is_fixed ? arg[4] : (long)place_again(space, arg), arg[2]);
    const uint64_t growth = size_of(new) > size_of(old) ? size_of(new) - size_of(old) : 0;
    const struct space_range page = range_of(arg[0], PAGE_BYTES);
    struct space_set *set = used_bytes(&space->committed, page) != 0  ? &space->committed
                            : used_bytes(&space->reserved, page) != 0 ? &space->reserved
                                                                      : NULL;
    if (new.start == 0 || !has_entries(space) || (growth > 0 && !allows(space, growth)) ||
        (set == &space->committed && !may_commit(space, growth))) {
        return -ENOMEM;
    }
    const long flags = is_fixed || new.start != old.start ? arg[3] | MREMAP_FIXED : 0;
    const long result = REAL(SYS_mremap, arg[0], arg[1], arg[2], flags, (long)new.start);
    if (result >= 0) {
        SHM_ASSERT((uint64_t)result == new.start);
        remove_mapping(space, old);
        add_mapping(space, set, new);
    }
    return checked(space, result, growth);
}

long space_break(struct space *space, const long *arg)
{
    SHM_ASSERT(space->heap_end >= HEAP_ADDRESS);
    const uint64_t wanted = (uint64_t)arg[0];
    if (wanted < HEAP_ADDRESS || wanted > space->heap_end + SPACE_COMMIT_BYTES) {
        return (long)space->heap_end;
    }
    const long old_end = (long)page_end(space->heap_end);
    const long growth = (long)page_end(wanted) - old_end;
    long result = 0;
    if (growth < 0) {
        result = space_unmap(space, (const long[]){old_end + growth, -growth});
    } else if (growth > 0 && !is_available(space, range_of(old_end, growth))) {
        result = -ENOMEM;
    } else if (growth > 0) {
        result = space_map(space, SPACE_PROGRAM,
                           (const long[]){old_end, growth, PROT_READ | PROT_WRITE,
                                          MAP_PRIVATE | MAP_ANONYMOUS, -1, 0});
    }
    space->heap_end = result >= 0 ? wanted : space->heap_end;
    return (long)space->heap_end;
}
