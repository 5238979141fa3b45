/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds in /proc the state that fork(2) omits or shares, and corrects it with system calls that the
 * process makes itself. That needs neither ptrace(2) nor a privilege. */
#include "sim/process/host/frozen.h"

#include "sim/base/cpu_pin.h"
#include "sim/base/order.h"
#include "sim/base/text.h"
#include "sim/process/host/children.h"
#include "sim/process/shm/shm_layout.h"

#include <dirent.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <sched.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/wait.h>
#include <unistd.h>

#define WAIT_NS   100000000 /* between two tests whether the process is alive */
#define WAITS_MAX 600       /* for a process that was stopped from outside */

/* --------------------------------------------------------------------------------------- /proc */

/* The line reads "START-END rw-s OFFSET MAJOR:MINOR INODE NAME". */
struct frozen_mapping frozen_parse_mapping(const char *line)
{
    char *at = NULL;
    const uint64_t start = strtoull(line, &at, 16);
    const uint64_t end = strtoull(at + 1, &at, 16);
    struct frozen_mapping mapping = {.start = (long)start, .size = (long)(end - start)};
    mapping.protection = (at[1] == 'r' ? PROT_READ : 0) | (at[2] == 'w' ? PROT_WRITE : 0) |
                         (at[3] == 'x' ? PROT_EXEC : 0);
    mapping.offset = strtoull(at + strlen(" rw-s"), &at, 16);
    const unsigned high = (unsigned)strtoul(at, &at, 16);
    const unsigned low = (unsigned)strtoul(at + 1, &at, 16);
    mapping.device = makedev(high, low);
    mapping.inode = strtoull(at, &at, 10);
    mapping.name_at = (size_t)(at - line) + strspn(at, " ");
    return mapping;
}

static void parse_field(const char *name, const char *value, struct frozen_mapping *mapping)
{
    if (strcmp(name, "Anonymous") == 0) {
        mapping->anonymous_kib = strtoull(value, NULL, 10);
    } else if (strcmp(name, "Swap") == 0) {
        mapping->swapped_kib = strtoull(value, NULL, 10);
    } else if (strcmp(name, "VmFlags") == 0) {
        mapping->is_shared = strstr(value, " sh") != NULL && strstr(value, " mw") != NULL;
        mapping->is_omitted = strstr(value, " dc") != NULL;
        mapping->is_wiped = strstr(value, " wf") != NULL;
    }
}

bool frozen_read_mappings(pid_t pid, struct vec *mappings)
{
    char path[64];
    char *line = NULL;
    size_t size = 0;
    (void)snprintf(path, sizeof(path), "/proc/%d/smaps", (int)pid);
    FILE *file = fopen(path, "re");
    if (file == NULL) {
        return false;
    }
    vec_clear(mappings);
    while (getline(&line, &size, file) > 0) {
        char *end = line + strcspn(line, ":-");
        if (*end == '-') {
            *(struct frozen_mapping *)vec_add(mappings) = frozen_parse_mapping(line);
        } else if (*end == ':' && mappings->count > 0) {
            *end = '\0';
            parse_field(line, end + 1, vec_at(mappings, mappings->count - 1));
        }
    }
    const bool is_whole = feof(file) != 0 && mappings->count > 0;
    free(line);
    (void)fclose(file);
    return is_whole;
}

bool frozen_visit_files(pid_t pid, bool (*visit)(void *context, int descriptor, const char *target),
                        void *context)
{
    char path[64];
    (void)snprintf(path, sizeof(path), "/proc/%d/fd", (int)pid);
    DIR *directory = opendir(path);
    if (directory == NULL) {
        return false;
    }
    bool is_fine = true;
    for (const struct dirent *entry; is_fine && (entry = readdir(directory)) != NULL;) {
        char target[64] = "";
        is_fine = entry->d_name[0] == '.' ||
                  (readlinkat(dirfd(directory), entry->d_name, target, sizeof(target) - 1) > 0 &&
                   visit(context, (int)strtol(entry->d_name, NULL, 10), target));
    }
    closedir(directory);
    return is_fine;
}

/* --------------------------------------------------------------------------------------- orders */

static bool wake_and_wait(const struct frozen *frozen, uint32_t *word, uint32_t value)
{
    uint32_t *is_done = &frozen->shm->frozen.is_done;
    __atomic_store_n(is_done, 0, __ATOMIC_SEQ_CST);
    __atomic_store_n(word, value, __ATOMIC_SEQ_CST);
    syscall(SYS_futex, word, FUTEX_WAKE, 1, NULL, NULL, 0);
    for (uint32_t i = 0; __atomic_load_n(is_done, __ATOMIC_SEQ_CST) == 0; i++) {
        siginfo_t info = {.si_pid = 0};
        if (i == WAITS_MAX ||
            (i > 0 &&
             (!children_wait(P_PID, frozen->pid, &info, WNOHANG | WNOWAIT) || info.si_pid != 0))) {
            return false;
        }
        syscall(SYS_futex, is_done, FUTEX_WAIT, 0, &(struct timespec){0, WAIT_NS}, NULL, 0);
    }
    return true;
}

bool frozen_call(const struct frozen *frozen, long number, const long arg[3])
{
    struct shm_frozen *shared = &frozen->shm->frozen;
    shared->number = number;
    memcpy(shared->arg, arg, sizeof(shared->arg));
    return wake_and_wait(frozen, &shared->is_ordered[frozen->index], 1) && shared->result >= 0;
}

/* A copy needs the mappings that the program withholds from its own children. */
static bool advise(const struct frozen *frozen, bool withholds)
{
    bool is_fine = true;
    for (uint32_t i = 0; i < frozen->mappings.count && is_fine; i++) {
        const struct frozen_mapping *at = vec_at(&frozen->mappings, i);
        const long omit[] = {at->start, at->size, withholds ? MADV_DONTFORK : MADV_DOFORK};
        const long wipe[] = {at->start, at->size, withholds ? MADV_WIPEONFORK : MADV_KEEPONFORK};
        is_fine = (!at->is_omitted || frozen_call(frozen, SYS_madvise, omit)) &&
                  (!at->is_wiped || frozen_call(frozen, SYS_madvise, wipe));
    }
    return is_fine;
}

static bool resume(const struct frozen *frozen)
{
    return advise(frozen, true) && frozen_call(frozen, FROZEN_RESUME, (const long[3]){0});
}

/* The placeholders of simulated descriptors have no path. An O_PATH descriptor has no offset. */
static bool add_file(void *context, int descriptor, const char *target)
{
    struct frozen *frozen = context;
    const long *result = &frozen->shm->frozen.result;
    if (target[0] != '/' || strcmp(target, "/dev/null") == 0 ||
        !frozen_call(frozen, SYS_lseek, (const long[]){descriptor, 0, SEEK_CUR})) {
        return true;
    }
    struct frozen_file *file = vec_push(&frozen->files);
    *file = (struct frozen_file){descriptor, *result, 0, text_glob("/memfd:*", target)};
    const bool is_fine = frozen_call(frozen, SYS_fcntl, (const long[]){descriptor, F_GETFL, 0});
    file->flags = *result;
    return is_fine;
}

static bool freeze(const struct frozen *frozen, uint32_t process)
{
    struct shm *shm = frozen->shm;
    shm->frozen.freezing = frozen->index + 1;
    const bool is_frozen = wake_and_wait(frozen, &shm->process[process].turn, TURN_HERE);
    shm->frozen.freezing = 0;
    return is_frozen;
}

/* The original of a copy awaits its orders under the index of the process. */
bool frozen_count_pages(struct shm *shm, uint32_t index, const struct frozen_mapping *range,
                        uint64_t *pages)
{
    const struct frozen frozen = {
        .shm = shm, .index = FROZEN_COPY, .pid = shm->process[index].real_pid};
    const long states = SHM_ADDRESS + (long)offsetof(struct shm, frozen.pages);
    if (!freeze(&frozen, index)) {
        return false;
    }
    bool is_fine = true;
    for (long done = 0, size = 0; done < range->size && is_fine; done += size) {
        size = min_i64(range->size - done, (long)sizeof(shm->frozen.pages) * SHM_PAGE);
        is_fine =
            frozen_call(&frozen, SYS_mincore, (const long[]){range->start + done, size, states});
        for (long i = 0; i < size / SHM_PAGE; i++) {
            *pages += shm->frozen.pages[i] & 1U;
        }
    }
    return resume(&frozen) && is_fine;
}

bool frozen_init(struct frozen *frozen, struct shm *shm, uint32_t index)
{
    SHM_ASSERT(shm->holder == SHM_THREADS && shm->process[index].state == PROCESS_LIVE);
    *frozen = (struct frozen){.shm = shm, .index = index, .pid = shm->process[index].real_pid};
    vec_init(&frozen->mappings, sizeof(struct frozen_mapping), UINT32_MAX);
    vec_init(&frozen->files, sizeof(struct frozen_file), UINT32_MAX);
    return freeze(frozen, index) && frozen_read_mappings(frozen->pid, &frozen->mappings) &&
           advise(frozen, false) && frozen_visit_files(frozen->pid, add_file, frozen);
}

bool frozen_release(struct frozen *frozen)
{
    const bool is_fine = resume(frozen);
    vec_release(&frozen->mappings);
    vec_release(&frozen->files);
    return is_fine;
}

bool frozen_copy(const struct frozen *frozen, pid_t *group)
{
    cpu_pin_join(frozen->pid);
    if (!frozen_call(frozen, SYS_clone, (const long[]){CLONE_PARENT | SIGCHLD, 0, 0})) {
        return false;
    }
    struct frozen copy = *frozen;
    copy.index = FROZEN_COPY;
    copy.pid = (pid_t)frozen->shm->frozen.result;
    if (setpgid(copy.pid, *group) != 0) { /* it then ends with the original's group */
        return false;
    }
    *group = *group != 0 ? *group : copy.pid;
    frozen->shm->process[frozen->index].real_pid = copy.pid;
    frozen->shm->process[frozen->index].memory.original_pid = frozen->pid;
    frozen->shm->process[frozen->index].memory.faults = 0;
    return resume(&copy);
}

bool frozen_restore_files(const struct frozen *frozen)
{
    bool is_fine = true;
    for (uint32_t i = 0; i < frozen->files.count && is_fine; i++) {
        const struct frozen_file *at = vec_at(&frozen->files, i);
        is_fine =
            frozen_call(frozen, SYS_lseek, (const long[]){at->descriptor, at->offset, SEEK_SET}) &&
            frozen_call(frozen, SYS_fcntl, (const long[]){at->descriptor, F_SETFL, at->flags});
    }
    return is_fine;
}
