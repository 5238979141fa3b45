/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * dlopen takes no address. The kernel puts a new mapping into the highest free range, so this
 * module reserves every free range above the wanted address while dlopen runs. */
#include "sim/host/plugin/load_address.h"

#include "sim/base/hash.h"

#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

/* Between the highest address that the kernel chooses for an executable and its brk heap, and the
 * lowest at which it starts other mappings, for every value of vm.mmap_rnd_bits. */
#ifdef __aarch64__
#define ORIGIN UINT64_C(0xd00000000000)
#else
#define ORIGIN UINT64_C(0x690000000000)
#endif
#define SLOTS           1024
#define SLOT_BYTES      (UINT64_C(1) << 30)
#define BLOCK_BYTES_MAX ((size_t)1 << 42)
#define BLOCKS_MAX      4096

struct block {
    void *start;
    size_t bytes;
};

static bool is_left_to_kernel;

void load_address_leave_to_kernel(void)
{
    is_left_to_kernel = true;
}

enum reservation { RESERVATION_MADE, RESERVATION_NO_ROOM, RESERVATION_REFUSED };

static enum reservation reserve_above(struct load_address *address, uintptr_t top, size_t bytes)
{
    void *start = mmap(NULL, bytes, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (start == MAP_FAILED) {
        return RESERVATION_REFUSED;
    }
    if ((uintptr_t)start < top || address->blocks.count == BLOCKS_MAX) {
        munmap(start, bytes);
        return RESERVATION_NO_ROOM;
    }
    vec_append(&address->blocks, &(struct block){start, bytes});
    return RESERVATION_MADE;
}

static void unmap_blocks(struct load_address *address)
{
    while (address->blocks.count > 0) {
        const struct block *block = vec_pop(&address->blocks);
        munmap(block->start, block->bytes);
    }
}

void load_address_init(struct load_address *address, const char *path)
{
    const char *slash = strrchr(path, '/');
    const uintptr_t top = ORIGIN + hash_text(slash != NULL ? slash + 1 : path) % SLOTS * SLOT_BYTES;
    const size_t page_bytes = (size_t)sysconf(_SC_PAGESIZE);
    vec_init(&address->blocks, sizeof(struct block), BLOCKS_MAX);
    /* Emulators map at low addresses, and are slow to map large ranges. So one page comes first. */
    if (is_left_to_kernel || reserve_above(address, top, page_bytes) != RESERVATION_MADE) {
        return;
    }
    for (size_t bytes = BLOCK_BYTES_MAX; bytes >= page_bytes;) {
        const enum reservation result = reserve_above(address, top, bytes);
        if (result == RESERVATION_REFUSED) {
            unmap_blocks(address); /* dlopen needs the address space */
            return;
        }
        bytes /= result == RESERVATION_MADE ? 1 : 2;
    }
}

void load_address_release(struct load_address *address)
{
    unmap_blocks(address);
    vec_release(&address->blocks);
}
