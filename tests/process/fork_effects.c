/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Aborts if it notices a snapshot, the advice for huge pages, or the host's date in a Python cache.
 *
 *   fork_effects peek|huge|seal|grow|tail|FILE.pyc */
#include "sim/process/shm/shm.h"
#include "sim/process/shm/shm_layout.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#define PAGE    4096L
#define MIB     (1L << 20)
#define BOTH    (PROT_READ | PROT_WRITE)
#define PRIVATE (MAP_PRIVATE | MAP_ANONYMOUS)

static int memory;

static void require(int condition)
{
    assert(condition);
}

static void pass_time_zero(void)
{
    dprintf(1, "ready\n");
    usleep(300000);
}

static char *map_memory(long size, int flags)
{
    memory = memfd_create("memory", MFD_ALLOW_SEALING);
    require(ftruncate(memory, size) == 0);
    return memset(mmap(NULL, (size_t)size, BOTH, flags, memory, 0), 1, (size_t)size);
}

/* This one does abort in a fork. No system call reveals it, so it looks into squall's memory. */
static void peek(void)
{
    const volatile struct shm *shared = (const struct shm *)SHM_ADDRESS;
    pass_time_zero();
    require(shared->frozen.twin_pid == 0);
}

static void remap_huge(void)
{
    char *room = mmap(NULL, 16 * MIB, PROT_NONE, PRIVATE, -1, 0);
    room += -(uintptr_t)room % (2 * MIB);
    *(char *)mmap(room, 2 * MIB, BOTH, PRIVATE | MAP_FIXED, -1, 0) = 1;
    *(char *)mmap(room + 2 * MIB, MIB, BOTH, PRIVATE | MAP_FIXED, -1, 0) = 2;
    require(mremap(room, 4 * MIB, 32 * MIB, MREMAP_MAYMOVE) == MAP_FAILED && errno == EFAULT);
    pass_time_zero();
    require(mremap(room, 3 * MIB, 4 * MIB, 0) == MAP_FAILED && errno == ENOMEM);
    require(munmap(room + 3 * MIB, MIB) == 0 && mremap(room, 3 * MIB, 4 * MIB, 0) == room);
    char *moved = mremap(room, 4 * MIB, 32 * MIB, MREMAP_MAYMOVE);
    require(moved[0] == 1 && moved[2 * MIB] == 2 && moved[32 * MIB - 1] == 0);
    require(msync(room, PAGE, MS_ASYNC) != 0);
    require(mremap(moved, 32 * MIB, 3 * MIB, MREMAP_MAYMOVE | MREMAP_FIXED, room) == room);
    require(room[0] == 1 && room[2 * MIB] == 2 && msync(moved + 4 * MIB, PAGE, MS_ASYNC) != 0);
}

static void seal(void)
{
    char *area = map_memory(PAGE, MAP_SHARED);
    pass_time_zero();
    require(munmap(area, PAGE) == 0 && fcntl(memory, F_ADD_SEALS, F_SEAL_WRITE) == 0);
}

static void grow(void)
{
    char *area = map_memory(2 * PAGE, MAP_SHARED | MAP_ANONYMOUS);
    require(munmap(area + PAGE, PAGE) == 0);
    pass_time_zero();
    area = mremap(area, PAGE, 2 * PAGE, MREMAP_MAYMOVE);
    require(area[PAGE]++ == 1);
}

static void use_tail(void)
{
    char *area = map_memory(100, MAP_SHARED);
    area[200] = 1;
    pass_time_zero();
    require(area[200]++ == 1);
}

static void read_cache(const char *path)
{
    struct stat status;
    uint32_t header[4] = {0};
    const struct iovec parts[] = {{header, 5}, {(char *)header + 5, 7}};
    const int file = open(path, O_RDONLY);
    const int other = open(path, O_RDONLY);
    require(fstat(file, &status) == 0);
    pass_time_zero();
    require(read(file, header, 9) == 9 && header[2] < 256);
    require(read(dup(file), (char *)header + 9, 7) == 7 && header[2] == status.st_mtime);
    require(pread(file, header, 16, 0) == 16 && header[2] == status.st_mtime);
    require(preadv(other, parts, 2, 4) == 12 && header[1] == status.st_mtime);
}

int main(int count, char **words)
{
    const char *mode = words[count - 1];
    if (strcmp(mode, "peek") == 0) {
        peek();
    } else if (strcmp(mode, "huge") == 0) {
        remap_huge();
    } else if (strcmp(mode, "seal") == 0) {
        seal();
    } else if (strcmp(mode, "grow") == 0) {
        grow();
    } else if (strcmp(mode, "tail") == 0) {
        use_tail();
    } else {
        read_cache(mode);
    }
    return pause();
}
