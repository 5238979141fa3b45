/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Makes the CPU's random number instructions fault in the code that a program maps from files. The
 * fault handler (trap.c) then supplies numbers from the seed. */
#include "sim/process/preload/core/kernel.h"

#include <sys/mman.h>

/* Mapped code has an instruction that was not replaced, and entropy_report has not named it yet. */
static bool has_unreplaced;

static uint64_t key_of(const struct stat *status, long offset, size_t size)
{
    const uint64_t words[] = {status->st_dev,
                              status->st_ino,
                              (uint64_t)status->st_ctim.tv_sec,
                              (uint64_t)status->st_ctim.tv_nsec,
                              (uint64_t)offset,
                              size};
    uint64_t key = 0;
    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        key ^= words[i];
        key = shm_random(&key);
    }
    return key;
}

/* Searches the given parts of the code. Returns the parts that have such an instruction. */
static uint64_t replace_in(uint8_t *code, size_t size, uint64_t parts, long protection)
{
    const size_t part_size = size / SHM_SCAN_PARTS + 1;
    uint64_t found = 0;
    for (; parts != 0; parts &= parts - 1) {
        const size_t part = (size_t)__builtin_ctzll(parts);
        const size_t end = (part + 1) * part_size < size ? (part + 1) * part_size : size;
        for (struct arch_entropy site = arch_find_entropy(code, size, part * part_size, end);
             site.kind != ENTROPY_NONE; site = arch_find_entropy(code, size, site.at + 1, end)) {
            found |= UINT64_C(1) << part;
            if (site.kind != ENTROPY_CERTAIN ||
                !memory_overwrite(code + site.changed_at, &site.byte, 1, protection)) {
                has_unreplaced = true;
            }
        }
    }
    return found;
}

void entropy_replace(const long *arg)
{
    struct stat status;
    if ((arg[2] & (PROT_READ | PROT_EXEC)) != (PROT_READ | PROT_EXEC) ||
        (arg[3] & (MAP_TYPE | MAP_ANONYMOUS)) != MAP_PRIVATE ||
        REAL(SYS_fstat, arg[4], ARG(&status)) != 0 || status.st_size <= arg[5]) {
        return;
    }
    const long rest = status.st_size - arg[5];
    const size_t size = (size_t)(arg[1] < rest ? arg[1] : rest);
    const uint64_t key = key_of(&status, arg[5], size);
    const struct shm_scan *known = shm_scans_find(&shm->scans, key);
    const uint64_t parts = replace_in(POINTER(uint8_t, arg[0]), size,
                                      known != NULL ? known->parts : UINT64_MAX, arg[2]);
    if (known == NULL && status.st_nlink > 0) { /* a copy of a node's file is mapped only once */
        shm_scans_add(&shm->scans, (struct shm_scan){key, parts});
    }
}

void entropy_report(long descriptor)
{
    if (!has_unreplaced) {
        return;
    }
    char link[48];
    char name[SHM_NAME] = "";
    has_unreplaced = false;
    if (descriptor >= 0) {
        append_decimal(stpcpy(link, "/proc/self/fd/"), (uint32_t)descriptor);
        sys_readlinkat((const long[]){AT_FDCWD, ARG(link), ARG(name), sizeof(name) - 1});
    }
    outbox_refuse(REFUSAL_ENTROPY, name[0] != '\0' ? name : own_process()->program, 0);
}
