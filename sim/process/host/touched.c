/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/host/touched.h"

#include "sim/base/order.h"
#include "sim/base/vec.h"
#include "sim/host/fs/fs_call.h"
#include "sim/process/host/frozen.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define BLOCK_BYTES 512 /* of st_blocks */

/* The memfds that the programs have open. */
struct memfds {
    struct vec inodes; /* of ino_t */
    uint64_t bytes;
    pid_t pid; /* whose descriptors are being visited */
};

static bool has_prefix(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

static FILE *open_host_file(pid_t pid, const char *name)
{
    char path[64];
    (void)snprintf(path, sizeof(path), "/proc/%d/%s", (int)pid, name);
    return fopen(path, "re");
}

/* All pages that a real process maps, with those of files. It costs far less than read_share. */
static uint64_t read_resident_bytes(pid_t pid)
{
    char line[128];
    FILE *file = pid > 0 ? open_host_file(pid, "statm") : NULL;
    if (file == NULL) {
        return pid > 0 && errno != ENOENT ? TOUCHED_UNTOLD_BYTES : 0;
    }
    const bool is_read = fgets(line, sizeof(line), file) != NULL;
    (void)fclose(file);
    return is_read ? strtoull(line + strcspn(line, " "), NULL, 10) * (uint64_t)getpagesize() : 0;
}

/* The other memfds stand for squall's state, or for files that Linux would not keep in memory. */
static bool is_programs_memfd(const char *path)
{
    return has_prefix(path, "/memfd:") && !has_prefix(path, "/memfd:" SHM_FILE_NAME) &&
           !has_prefix(path, "/memfd:" FS_WINDOW_NAME) && !has_prefix(path, "/memfd:program (") &&
           !has_prefix(path, "/memfd:system (");
}

static bool is_counted(const struct memfds *memfds, ino_t inode)
{
    for (uint32_t i = 0; i < memfds->inodes.count; i++) {
        if (*(const ino_t *)vec_at(&memfds->inodes, i) == inode) {
            return true;
        }
    }
    return false;
}

static bool add_memfd(void *context, int descriptor, const char *target)
{
    struct memfds *memfds = context;
    char path[64];
    struct stat status;
    (void)snprintf(path, sizeof(path), "/proc/%d/fd/%d", (int)memfds->pid, descriptor);
    if (is_programs_memfd(target) && stat(path, &status) == 0 && status.st_blocks > 0 &&
        !is_counted(memfds, status.st_ino)) {
        vec_append(&memfds->inodes, &status.st_ino);
        memfds->bytes += (uint64_t)status.st_blocks * BLOCK_BYTES;
    }
    return true;
}

static void find_memfds(const struct shm *shm, struct memfds *memfds)
{
    for (uint32_t i = 0; shm->memory_use.memfd_count > 0 && shm_has_process(shm, i); i++) {
        memfds->pid = shm->process[i].real_pid;
        if (shm->process[i].memory.bytes > 0 && read_resident_bytes(memfds->pid) > 0 &&
            !frozen_visit_files(memfds->pid, add_memfd, memfds) && errno != ENOENT) {
            memfds->bytes = TOUCHED_UNTOLD_BYTES;
        }
    }
}

/* A memfd without a descriptor can be found only through its mappings. */
static bool maps_shared_memory(const char *line, const struct memfds *memfds)
{
    const struct frozen_mapping mapping = frozen_parse_mapping(line);
    const char *name = line + mapping.name_at;
    return has_prefix(name, "/dev/zero (deleted)") ||
           (is_programs_memfd(name) && !is_counted(memfds, mapping.inode));
}

/* A real process's share of the anonymous pages that it maps, private or shared. The original of a
 * snapshot counts only for the pages that it may have in common with its copy. */
static uint64_t read_share(pid_t pid, bool is_original, const struct memfds *memfds)
{
    if (read_resident_bytes(pid) == 0) {
        return 0;
    }
    FILE *file = open_host_file(pid, "smaps");
    if (file == NULL) {
        return TOUCHED_UNTOLD_BYTES;
    }
    char *line = NULL;
    size_t size = 0;
    int64_t kib = 0;
    int64_t share_kib = 0;
    int64_t unshared_kib = 0;
    bool is_shared = false;
    while (getline(&line, &size, file) > 0) {
        const char *end = line + strcspn(line, ":-");
        if (*end == '-') {
            is_shared = maps_shared_memory(line, memfds);
        } else if (has_prefix(line, "Pss:")) {
            share_kib = strtoll(end + 1, NULL, 10);
        } else if (is_original && has_prefix(line, "Private_Dirty:")) {
            unshared_kib = strtoll(end + 1, NULL, 10);
        } else if (has_prefix(line, "Anonymous:")) {
            const int64_t private_kib = min_i64(share_kib, strtoll(end + 1, NULL, 10));
            kib += is_shared ? share_kib : max_i64(private_kib - unshared_kib, 0);
        }
    }
    free(line);
    (void)fclose(file);
    return (uint64_t)kib * 1024;
}

/* Without `is_exact`, the result is an upper bound. */
static uint64_t read_mapped_bytes(const struct shm *shm, const struct memfds *memfds, bool is_exact)
{
    uint64_t sum = 0;
    for (uint32_t i = 0; shm_has_process(shm, i); i++) {
        const pid_t pid = shm->process[i].real_pid;
        const pid_t original = shm->process[i].memory.original_pid;
        if (shm->process[i].memory.bytes > 0) {
            const uint64_t bytes =
                is_exact ? read_share(pid, false, memfds) + read_share(original, true, memfds)
                         : read_resident_bytes(pid) + read_resident_bytes(original);
            sum += bytes > SHM_OWN_BYTES ? bytes - SHM_OWN_BYTES : 0;
        }
    }
    return sum;
}

uint64_t touched_bytes(const struct shm *shm, uint64_t harmless_bytes)
{
    struct memfds memfds = {0};
    vec_init(&memfds.inodes, sizeof(ino_t), UINT32_MAX);
    find_memfds(shm, &memfds);
    uint64_t bytes = memfds.bytes + read_mapped_bytes(shm, &memfds, false);
    if (bytes > harmless_bytes) {
        bytes = memfds.bytes + read_mapped_bytes(shm, &memfds, true);
    }
    vec_release(&memfds.inodes);
    return bytes;
}
