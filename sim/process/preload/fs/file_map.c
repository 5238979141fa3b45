/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Memory mappings of files. squall holds a mapped file of the node in a memfd
 * (sim/host/fs/fs_map.c), and the program maps that. The host's kernel therefore follows munmap(2),
 * mremap(2) and fork(2), and /proc/self/maps tells which file an address belongs to. */
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/fs/system_file.h"

#include <fcntl.h>

#define KEY_BIT     (UINT64_C(1) << 62)
#define OFFSET_BITS 34   /* a file has at most 16 GiB */
#define LINE_SIZE   1024 /* a longer line is cut */

long file_map(uint32_t number, uint32_t flags, const long *arg)
{
    const struct fs_call call = {.op = FS_MAP,
                                 .file = number,
                                 .flags = (uint32_t)arg[3],
                                 .mode = (uint32_t)arg[2],
                                 .offset = arg[5],
                                 .size = arg[1]};
    const bool stores = fs_map_may_store(&call) && (flags & O_ACCMODE) == O_RDWR;
    const long memory = file_call(&call);
    char link[64];
    if (memory < 0) {
        return memory;
    }
    char *end = path_append_number(stpcpy(link, "/proc/"), (uint64_t)REAL(SYS_getppid));
    path_append_number(stpcpy(end, "/fd/"), (uint64_t)memory);
    const long file = REAL(SYS_openat, AT_FDCWD, ARG(link), stores ? O_RDWR : O_RDONLY);
    if (file < 0) {
        shm->host_errno = (int32_t)-file;
        return -ENOMEM;
    }
    const long address =
        memory_map(SPACE_PROGRAM, (const long[]){arg[0], arg[1], arg[2], arg[3], file, arg[5]});
    REAL(SYS_close, file);
    shm->files.has_shared_mappings |= stores;
    return address;
}

long sys_mmap(const long *arg)
{
    const struct shm_description *description =
        (arg[3] & MAP_ANONYMOUS) == 0 ? fd_get(arg[4]) : NULL;
    if (description == NULL) {
        syscall_uncounted();
        return memory_map(
            space_is_linker_cache(arg) && host_is_linker_call() ? SPACE_OWN : SPACE_PROGRAM, arg);
    }
    if (description->kind == FD_ZERO) {
        return memory_map(SPACE_PROGRAM,
                          (const long[]){arg[0], arg[1], arg[2], arg[3] | MAP_ANONYMOUS, -1, 0});
    }
    if (description->kind == FD_DISK) {
        return file_map(description->object, description->flags, arg);
    }
    const uint32_t access = description->flags & O_ACCMODE;
    const bool stores = (arg[3] & MAP_TYPE) != MAP_PRIVATE && (arg[2] & PROT_WRITE) != 0;
    return arg[1] == 0 || arg[5] % SHM_PAGE != 0                  ? -EINVAL
           : access == O_WRONLY || (stores && access == O_RDONLY) ? -EACCES
                                                                  : -ENODEV;
}

/* ------------------------------------------------------------------------------ /proc/self/maps */

static const char *read_number(const char *at, uint64_t base, uint64_t *number)
{
    for (*number = 0; (*at >= '0' && *at <= '9') || (base == 16 && *at >= 'a' && *at <= 'f');
         at++) {
        *number = *number * base + (uint64_t)(*at <= '9' ? *at - '0' : *at - 'a' + 10);
    }
    return at;
}

static const char *next_column(const char *at)
{
    at += strcspn(at, " ");
    return at + strspn(at, " ");
}

/* A line reads "START-END rw-s OFFSET DEVICE INODE NAME". */
static struct file_mapping parse_line(const char *line)
{
    static const char prefix[] = "/memfd:" FS_WINDOW_NAME;
    struct file_mapping mapping = {.line = line};
    const char *at = read_number(read_number(line, 16, &mapping.start) + 1, 16, &mapping.end);
    const char *device = read_number(at + strlen(" rw-s "), 16, &mapping.offset) + 1;
    mapping.device_at = (size_t)(device - line);
    mapping.name = next_column(next_column(device));
    if (at[strlen(" rw-")] == 's' && path_begins(mapping.name, prefix)) {
        read_number(mapping.name + strlen(prefix), 10, &mapping.inode);
    }
    return mapping;
}

void file_visit_mappings(uint32_t process, bool (*visit)(const struct file_mapping *, void *),
                         void *context)
{
    char line[LINE_SIZE];
    size_t length = 0;
    bool continues = true;
    const char *data = file_data();
    stpcpy(system_real_directory(process, line), "maps");
    const long file = REAL(SYS_openat, AT_FDCWD, ARG(line), O_RDONLY);
    long size = file;
    while (size >= 0 && continues && (size = REAL(SYS_read, file, ARG(data), SHM_CHUNK)) > 0) {
        for (long i = 0; i < size && continues; i++) {
            if (data[i] == '\n') {
                line[length] = '\0';
                length = 0;
                const struct file_mapping mapping = parse_line(line);
                continues = visit(&mapping, context);
            } else if (length + 1 < sizeof(line)) {
                line[length++] = data[i];
            }
        }
    }
    REAL(SYS_close, file);
    if (size < 0) {
        shm->host_errno = (int32_t)-size;
    }
}

/* `found->end` is the address at which the search starts. */
static bool keep_first(const struct file_mapping *mapping, void *context)
{
    struct file_mapping *found = context;
    if (mapping->inode != 0 && mapping->end > found->end) {
        *found = *mapping;
    }
    return found->inode == 0;
}

/* Finds the first shared mapping of a file of the node that ends after the address. */
static bool find_mapping(uint64_t address, struct file_mapping *mapping)
{
    *mapping = (struct file_mapping){.end = address};
    file_visit_mappings(process_self(), keep_first, mapping);
    return mapping->inode != 0;
}

uint64_t file_mapping_key(uintptr_t address)
{
    struct file_mapping mapping;
    if (shm->files.has_shared_mappings == 0 || !find_mapping(address, &mapping) ||
        mapping.start > address) {
        return 0;
    }
    return KEY_BIT | mapping.inode << OFFSET_BITS | (mapping.offset + address - mapping.start);
}

/* The host's kernel checks the arguments. As in Linux, MS_ASYNC has no effect. */
long sys_msync(const long *arg)
{
    const uint64_t end = (uint64_t)arg[0] + (uint64_t)arg[1];
    struct file_mapping mapping;
    long error = REAL(SYS_msync, arg[0], arg[1], arg[2]);
    for (uint64_t at = (uint64_t)arg[0]; error == 0 && (arg[2] & MS_SYNC) != 0 && at < end &&
                                         find_mapping(at, &mapping) && mapping.start < end;
         at = mapping.end) {
        at = at > mapping.start ? at : mapping.start;
        error = file_call(
            &(struct fs_call){.op = FS_MAP_SYNC,
                              .inode = mapping.inode,
                              .offset = (int64_t)(mapping.offset + at - mapping.start),
                              .size = (int64_t)((end < mapping.end ? end : mapping.end) - at)});
    }
    return error;
}
