/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The search needs the tables of the whole file, which a dynamic linker has not mapped yet. It
 * therefore uses a temporary mapping. */
#include "sim/process/preload/core/sensitive.h"

#include "sim/base/virtual_cpu.h"
#include "sim/process/arch/cpu.h"
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/scan.h"

#include <sys/mman.h>

long sensitive_file_start;

/* By kind: an instruction may be left, and sensitive_report has not named it yet. */
static bool has_unreplaced[SENSITIVE_QUERY + 1];
/* Such a query would not fault. The report is sent anyway, so that all hosts have the same run. */
static bool has_exposed_query;

/* Code of a program. The pages in [open, open_end) are writable for the moment. */
struct target {
    uint8_t *code;
    uintptr_t end;
    long protection;
    long open;
    long open_end;
};

static void close_pages(struct target *target)
{
    if (target->open != target->open_end &&
        REAL(SYS_mprotect, target->open, target->open_end - target->open, target->protection) !=
            0) {
        shm->host_errno = EACCES; /* the host forbids executing changed code */
    }
    target->open = target->open_end = 0;
}

static bool open_pages(struct target *target, const uint8_t *site)
{
    const long start = ARG(site) & -PAGE_BYTES;
    const uintptr_t after = (uintptr_t)site + ARCH_SENSITIVE_BYTES;
    const long end = (long)page_end(after < target->end ? after : target->end);
    if (start >= target->open && end <= target->open_end) {
        return true;
    }
    close_pages(target);
    target->open = start;
    target->open_end = end;
    return REAL(SYS_mprotect, start, end - start, PROT_READ | PROT_WRITE) == 0;
}

static void apply(struct target *target, const struct shm_scan *scan)
{
    const bool is_virtual = (RESIDENT->handoff.cpu & VIRTUAL_CPU) != 0;
    for (uint32_t i = 0; i < scan->count; i++) {
        uint8_t *site = target->code + scan->site[i];
        const enum arch_sensitive kind = arch_sensitive_kind(site);
        if (kind == SENSITIVE_QUERY && !is_virtual) {
            continue;
        }
        if ((scan->proven >> i & 1) != 0 && open_pages(target, site)) {
            arch_replace_sensitive(site);
            arch_publish_code(site, ARCH_SENSITIVE_BYTES);
        } else {
            has_unreplaced[kind] = true;
            has_exposed_query |= kind == SENSITIVE_QUERY && !arch_cpu_traps(site);
        }
    }
}

static uint64_t key_of(const struct stat *status, const struct scan_file *file, uint32_t from)
{
    const uint64_t words[] = {status->st_dev,
                              status->st_ino,
                              (uint64_t)status->st_ctim.tv_sec,
                              (uint64_t)status->st_ctim.tv_nsec,
                              (uint64_t)sensitive_file_start + file->code_offset,
                              file->code_size,
                              from};
    uint64_t key = 0;
    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        key ^= words[i];
        key = shm_random(&key);
    }
    return key;
}

static bool map_file(struct scan_file *file, long descriptor)
{
    const long address = REAL(SYS_mmap, 0, (long)file->size, PROT_READ, MAP_PRIVATE, descriptor,
                              sensitive_file_start);
    if (address < 0) {
        shm->host_errno = (int32_t)-address;
        return false;
    }
    file->bytes = POINTER(const uint8_t, address);
    return true;
}

void sensitive_replace(const long *arg)
{
    struct stat status;
    if ((arg[2] & (PROT_READ | PROT_EXEC)) != (PROT_READ | PROT_EXEC) ||
        (arg[3] & (MAP_TYPE | MAP_ANONYMOUS)) != MAP_PRIVATE ||
        REAL(SYS_fstat, arg[4], ARG(&status)) != 0 || status.st_size <= arg[5] ||
        arg[5] < sensitive_file_start) {
        return;
    }
    const long size = arg[1] < status.st_size - arg[5] ? arg[1] : status.st_size - arg[5];
    struct target target = {POINTER(uint8_t, arg[0]), (uintptr_t)(arg[0] + size),
                            .protection = arg[2]};
    struct scan_file file = {.size = (size_t)(status.st_size - sensitive_file_start),
                             .code_offset = (size_t)(arg[5] - sensitive_file_start),
                             .code_size = size < UINT32_MAX ? (uint32_t)size : UINT32_MAX};
    struct shm_scan scan = {0};
    while (scan.end < file.code_size) {
        const uint64_t key = key_of(&status, &file, scan.end);
        const struct shm_scan *known = shm_scans_find(&shm->scans, key);
        if (known == NULL && file.bytes == NULL && !map_file(&file, arg[4])) {
            break;
        }
        scan = known != NULL ? *known : scan_file_next(&file, scan.end);
        scan.key = key;
        if (known == NULL &&
            status.st_nlink > 0) { /* a copy of a node's file is mapped only once */
            shm_scans_add(&shm->scans, scan);
        }
        apply(&target, &scan);
    }
    close_pages(&target);
    if (file.bytes != NULL) {
        REAL(SYS_munmap, ARG(file.bytes), (long)file.size);
    }
}

void sensitive_report(long descriptor)
{
    static const enum shm_refusal reasons[] = {[SENSITIVE_ENTROPY] = REFUSAL_ENTROPY,
                                               [SENSITIVE_QUERY] = REFUSAL_CPU_QUERY};
    for (uint32_t kind = 0; kind <= SENSITIVE_QUERY; kind++) {
        if (!has_unreplaced[kind]) {
            continue;
        }
        char link[48];
        char name[SHM_NAME] = "";
        has_unreplaced[kind] = false;
        if (descriptor >= 0) {
            append_decimal(stpcpy(link, "/proc/self/fd/"), (uint32_t)descriptor);
            sys_readlinkat((const long[]){AT_FDCWD, ARG(link), ARG(name), sizeof(name) - 1});
        }
        outbox_refuse(reasons[kind], name[0] != '\0' ? name : own_process()->program,
                      has_exposed_query ? ENODEV : 0);
    }
    has_exposed_query = false;
}
