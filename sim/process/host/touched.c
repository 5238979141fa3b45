/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * st_blocks gives the size of a shared memory object that has a descriptor. Any other object is
 * measured with mincore(2) in the processes that map it. Their own Pss would omit the pages that
 * only an ended process has touched, and /proc/PID/map_files needs a privilege. */
#include "sim/process/host/touched.h"

#include "sim/base/order.h"
#include "sim/base/vec.h"
#include "sim/process/host/frozen.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/shm.h>
#include <sys/stat.h>
#include <unistd.h>

/* The memfds that the programs have open. */
struct memfds {
    struct vec inodes; /* of ino_t */
    uint64_t bytes;
    pid_t pid; /* whose descriptors are being visited */
};

/* A mapping of a shared memory object that has no descriptor. */
struct view {
    struct frozen_mapping mapping;
    uint32_t process;
};

struct sample {
    const struct process *process;
    struct memfds memfds;
    struct vec views; /* struct view */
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
        memfds->bytes += (uint64_t)status.st_blocks * S_BLKSIZE;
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

/* A segment of System V shared memory is a file in memory. After IPC_RMID, that stays open until a
 * later call finds that nothing maps it. */
static bool outlasts_mappings(struct sq_env *env, uint64_t inode)
{
    const struct shm_segment *segments = process_of(env)->shm->files.segment;
    const uint64_t count = min_u64(process_of(env)->shm->files.segments_made, SHM_SEGMENTS);
    for (uint32_t i = 0; i < count; i++) {
        if (segments[i].file != 0 && segments[i].inode == inode) {
            return (segments[i].mode & SHM_DEST) == 0;
        }
    }
    return true;
}

struct fs_memory_use touched_files(const struct process *process)
{
    const struct fs_memory_use files = fs_memory_use(process->env);
    const struct fs_memory_use stores = fs_memory_stores(process->env, outlasts_mappings);
    return (struct fs_memory_use){files.bytes + stores.bytes, files.own_bytes + stores.own_bytes};
}

enum view_kind {
    VIEW_NONE,
    VIEW_OWN,
    VIEW_FILE, /* another container may have written it, unless the mapping allows stores */
};

static enum view_kind kind_of(const struct sample *sample, const char *name, ino_t inode)
{
    static const char window[] = "/memfd:" FS_WINDOW_NAME;
    struct sq_env *env = sample->process->env;
    if (has_prefix(name, window)) {
        const uint64_t file = strtoull(name + strlen(window), NULL, 10);
        return fs_memory_is_orphan(env, file) || !outlasts_mappings(env, file) ? VIEW_FILE
                                                                               : VIEW_NONE;
    }
    return has_prefix(name, "/dev/zero (deleted)") ||
                   (is_programs_memfd(name) && !is_counted(&sample->memfds, inode))
               ? VIEW_OWN
               : VIEW_NONE;
}

/* A process's share of the private pages that it maps. It also collects the views. The original of
 * a snapshot counts only for the pages that it may have in common with its copy. */
static uint64_t read_share(struct sample *sample, uint32_t index, bool is_original)
{
    const struct shm_process *own = &sample->process->shm->process[index];
    const pid_t pid = is_original ? own->memory.original_pid : own->real_pid;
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
    struct view view = {.process = index};
    enum view_kind kind = VIEW_NONE;
    while (getline(&line, &size, file) > 0) {
        const char *end = line + strcspn(line, ":-");
        if (*end == '-' && !is_original) {
            view.mapping = frozen_parse_mapping(line);
            kind = kind_of(sample, line + view.mapping.name_at, view.mapping.inode);
        } else if (has_prefix(line, "Pss:")) {
            share_kib = strtoll(end + 1, NULL, 10);
        } else if (is_original && has_prefix(line, "Private_Dirty:")) {
            unshared_kib = strtoll(end + 1, NULL, 10);
        } else if (has_prefix(line, "Anonymous:")) {
            kib += max_i64(min_i64(share_kib, strtoll(end + 1, NULL, 10)) - unshared_kib, 0);
        } else if (kind != VIEW_NONE && has_prefix(line, "VmFlags:") &&
                   (kind == VIEW_OWN || strstr(end, " sh") != NULL)) {
            vec_append(&sample->views, &view);
        }
    }
    free(line);
    (void)fclose(file);
    return (uint64_t)kib * 1024;
}

/* Without `is_exact`, the result is an upper bound. */
static uint64_t read_private_bytes(struct sample *sample, bool is_exact)
{
    const struct shm *shm = sample->process->shm;
    uint64_t sum = 0;
    for (uint32_t i = 0; shm_has_process(shm, i); i++) {
        const struct shm_process *own = &shm->process[i];
        if (own->memory.bytes > 0) {
            const uint64_t bytes = is_exact
                                       ? read_share(sample, i, false) + read_share(sample, i, true)
                                       : read_resident_bytes(own->real_pid) +
                                             read_resident_bytes(own->memory.original_pid);
            sum += bytes > SHM_OWN_BYTES ? bytes - SHM_OWN_BYTES : 0;
        }
    }
    return sum;
}

static int compare_views(const void *first, const void *second)
{
    const struct frozen_mapping *a = &((const struct view *)first)->mapping;
    const struct frozen_mapping *b = &((const struct view *)second)->mapping;
    return a->inode != b->inode ? (a->inode > b->inode) - (a->inode < b->inode)
                                : (a->offset > b->offset) - (a->offset < b->offset);
}

/* The views must be sorted. Overlapping parts count once. Without `is_exact`, holes count too. */
static uint64_t read_viewed_bytes(const struct sample *sample, bool is_exact)
{
    uint64_t pages = 0;
    uint64_t end = 0; /* the offset up to which the object is counted */
    ino_t inode = 0;
    for (uint32_t i = 0; i < sample->views.count; i++) {
        const struct view *view = vec_at(&sample->views, i);
        struct frozen_mapping rest = view->mapping;
        const long known = rest.inode == inode && end > rest.offset ? (long)(end - rest.offset) : 0;
        if (known >= rest.size) {
            continue;
        }
        inode = rest.inode;
        end = rest.offset + (uint64_t)rest.size;
        rest.start += known;
        rest.size -= known;
        if (!is_exact) {
            pages += (uint64_t)rest.size / SHM_PAGE;
        } else if (!frozen_count_pages(sample->process->shm, view->process, &rest, &pages)) {
            return TOUCHED_UNTOLD_BYTES;
        }
    }
    return pages * SHM_PAGE;
}

uint64_t touched_bytes(const struct process *process, uint64_t harmless_bytes)
{
    struct sample sample = {.process = process};
    vec_init(&sample.memfds.inodes, sizeof(ino_t), UINT32_MAX);
    vec_init(&sample.views, sizeof(struct view), UINT32_MAX);
    find_memfds(process->shm, &sample.memfds);
    uint64_t bytes = sample.memfds.bytes + read_private_bytes(&sample, false) +
                     min_u64(process->shm->memory_use.shared_bytes, TOUCHED_UNTOLD_BYTES);
    if (bytes > harmless_bytes) {
        bytes = sample.memfds.bytes + read_private_bytes(&sample, true);
        vec_sort(&sample.views, compare_views);
        const uint64_t bound_bytes = read_viewed_bytes(&sample, false);
        bytes +=
            bytes + bound_bytes > harmless_bytes ? read_viewed_bytes(&sample, true) : bound_bytes;
    }
    vec_release(&sample.views);
    vec_release(&sample.memfds.inodes);
    return bytes;
}
