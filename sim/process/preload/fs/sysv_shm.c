/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * System V shared memory. A segment is a file without a name in /dev/shm, and an attachment is a
 * shared mapping of it. Attachments are counted in the real mappings of the node's processes, so
 * the count follows fork(2), execve(2), munmap(2) and exits. */
#include "sim/process/preload/fs/file.h"
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/mappings.h"
#include "sim/process/shm/shm_neighbor.h"

#include <fcntl.h>
#include <sys/shm.h>

#define SEGMENT_BYTES_MAX (UINT64_C(1) << 34) /* the largest file */

/* A search for the mappings of a segment. */
struct search {
    uint64_t inode;
    uint64_t address;
    uint64_t count;
};

static int64_t date_s(void)
{
    return (shm->date_ns + shm->now_ns) / NS_PER_S;
}

static bool count_mapping(const struct mapping *mapping, void *context)
{
    struct search *search = context;
    search->count += mapping->inode == search->inode;
    return true;
}

static uint64_t attachments(const struct shm_segment *segment)
{
    SHM_ASSERT(segment->file != 0 && segment->inode != 0);
    struct search search = {.inode = segment->inode};
    for (uint32_t process = 0; shm_has_process(shm, process); process++) {
        if (shm->process[process].state == PROCESS_LIVE) {
            mappings_visit(process, count_mapping, &search);
        }
    }
    return search.count;
}

/* Frees the segments that were removed and are no longer attached. */
static void collect(void)
{
    for (uint32_t i = 0; i < SHM_SEGMENTS; i++) {
        struct shm_segment *segment = &shm->files.segment[i];
        if (segment->file != 0 && (segment->mode & SHM_DEST) != 0 && attachments(segment) == 0) {
            file_notify(FS_CLOSE, segment->file, process_self());
            segment->file = 0;
        }
    }
}

/* In Kubernetes, the containers of a pod share their segments. */
static void report_miss(enum shm_neighbor_op op, long name)
{
    if (shm->hosts.has_siblings) {
        neighbor_ask((struct shm_neighbor_request){.op = op, .segment = (int32_t)name});
    }
}

static struct shm_segment *segment_of(long id)
{
    struct shm_segment *segment = &shm->files.segment[(uint32_t)id % SHM_SEGMENTS];
    collect();
    SHM_ASSERT(segment->file == 0 || segment->id % SHM_SEGMENTS == segment - shm->files.segment);
    if (segment->file == 0 || segment->id != (int32_t)id) {
        report_miss(NEIGHBOR_SEGMENT_ID, id);
        return NULL;
    }
    return segment;
}

/* `wanted` has the bits of S_IRWXU. */
static bool may_access(const struct shm_segment *segment, uint32_t wanted)
{
    const struct shm_user *user = &own_process()->user;
    const bool is_member = user->groups.file == segment->owner.group ||
                           privileges_have_group(&user->privileges, segment->owner.group);
    const uint32_t shift = user->users.effective == segment->owner.user ? 0 : is_member ? 3 : 6;
    return (wanted & ~(segment->mode << shift)) == 0;
}

/* -------------------------------------------------------------------------------------- shmget */

/* Other threads run during the calls, so the file is made before the table is searched. */
static long new_file(uint64_t size, uint64_t *inode)
{
    SHM_ASSERT(size > 0 && size <= SEGMENT_BYTES_MAX);
    const long file = file_call(&(struct fs_call){.op = FS_OPEN,
                                                  .file = fs_root_of(FS_MOUNT_SHM),
                                                  .path = ".",
                                                  .flags = O_TMPFILE | O_RDWR,
                                                  .mode = S_IRUSR | S_IWUSR});
    if (file >= 0) {
        const uint64_t whole_pages = (size + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
        *inode = ((const struct stat *)file_data())->st_ino;
        file_call(&(struct fs_call){
            .op = FS_TRUNCATE, .file = (uint32_t)file, .size = (int64_t)whole_pages});
    }
    return file;
}

/* The result of shmget(2) for an existing key, or -ENOENT. */
static long find_key(const long *arg)
{
    const uint32_t wanted = (uint32_t)(arg[2] | arg[2] << 3 | arg[2] << 6) & S_IRWXU;
    for (uint32_t i = 0; i < SHM_SEGMENTS && (key_t)arg[0] != IPC_PRIVATE; i++) {
        const struct shm_segment *segment = &shm->files.segment[i];
        if (segment->file != 0 && segment->key == (key_t)arg[0]) {
            return (~arg[2] & (IPC_CREAT | IPC_EXCL)) == 0 ? -EEXIST
                   : (uint64_t)arg[1] > segment->size      ? -EINVAL
                   : !may_access(segment, wanted)          ? -EACCES
                                                           : segment->id;
        }
    }
    return -ENOENT;
}

static long add_segment(const long *arg, uint32_t file, uint64_t inode)
{
    SHM_ASSERT(file >> FS_MOUNT_SHIFT == FS_MOUNT_SHM);
    collect();
    for (uint32_t tries = 0; tries < SHM_SEGMENTS; tries++) {
        const int32_t id = (int32_t)(shm->files.segments_made++ & INT32_MAX);
        struct shm_segment *segment = &shm->files.segment[id % SHM_SEGMENTS];
        if (segment->file == 0) {
            *segment = (struct shm_segment){.file = file,
                                            .id = id,
                                            .key = (key_t)arg[0],
                                            .mode = (uint32_t)arg[2] & 0777,
                                            .owner = credentials_effective(process_self()),
                                            .creator = own_process()->pid,
                                            .inode = inode,
                                            .size = (uint64_t)arg[1],
                                            .changed_s = date_s()};
            return id;
        }
    }
    return outbox_refuse(REFUSAL_UNSUPPORTED, "too many segments", ENOSPC);
}

long sys_shmget(const long *arg)
{
    long id = find_key(arg);
    uint64_t inode = 0;
    if (id == -ENOENT && (key_t)arg[0] != IPC_PRIVATE) {
        report_miss(NEIGHBOR_SEGMENT_KEY, arg[0]);
    }
    if (id != -ENOENT || ((arg[2] & IPC_CREAT) == 0 && (key_t)arg[0] != IPC_PRIVATE)) {
        return id;
    }
    if (arg[1] == 0 || (uint64_t)arg[1] > SEGMENT_BYTES_MAX) {
        return -EINVAL;
    }
    if ((arg[2] & SHM_HUGETLB) != 0) {
        return -ENOMEM; /* the machine has no huge pages */
    }
    const long file = new_file((uint64_t)arg[1], &inode);
    if (file < 0) {
        return file;
    }
    id = find_key(arg);
    const bool is_new = id == -ENOENT;
    id = is_new ? add_segment(arg, (uint32_t)file, inode) : id;
    if (!is_new || id < 0) {
        file_notify(FS_CLOSE, (uint32_t)file, process_self());
    }
    return id;
}

/* ----------------------------------------------------------------------------- shmat and shmdt */

long sys_shmat(const long *arg)
{
    struct shm_segment *segment = segment_of(arg[0]);
    const long address = (arg[2] & SHM_RND) != 0 ? arg[1] & -PAGE_BYTES : arg[1];
    const bool replaces = (arg[2] & SHM_REMAP) != 0;
    if (segment == NULL || address % PAGE_BYTES != 0 || (replaces && address == 0)) {
        return -EINVAL;
    }
    const long writes = (arg[2] & SHM_RDONLY) != 0 ? 0 : PROT_WRITE;
    const long executes = (arg[2] & SHM_EXEC) != 0 ? PROT_EXEC : 0;
    const uint32_t wanted = S_IRUSR | (writes != 0 ? S_IWUSR : 0) | (executes != 0 ? S_IXUSR : 0);
    if (!may_access(segment, wanted)) {
        return -EACCES;
    }
    const long place = address == 0 ? 0 : replaces ? MAP_FIXED : MAP_FIXED_NOREPLACE;
    const long result =
        file_map(segment->file, O_RDWR,
                 (const long[]){address, (long)segment->size, PROT_READ | writes | executes,
                                MAP_SHARED | place, -1, 0});
    if (result >= 0) {
        segment->attached_s = date_s();
        segment->last_user = own_process()->pid;
    }
    return result == -EEXIST ? -EINVAL : result;
}

static bool find_start(const struct mapping *mapping, void *context)
{
    struct search *search = context;
    if (mapping->start == search->address && mapping->offset == 0) {
        search->inode = mapping->inode;
    }
    return mapping->start < search->address;
}

long sys_shmdt(const long *arg)
{
    struct search search = {.address = (uint64_t)arg[0]};
    mappings_visit(process_self(), find_start, &search);
    for (uint32_t i = 0; i < SHM_SEGMENTS; i++) {
        struct shm_segment *segment = &shm->files.segment[i];
        if (segment->file != 0 && segment->inode == search.inode) {
            const long result = sys_munmap((const long[]){arg[0], (long)segment->size});
            segment->detached_s = date_s();
            segment->last_user = own_process()->pid;
            collect();
            return result;
        }
    }
    return -EINVAL;
}

/* -------------------------------------------------------------------------------------- shmctl */

static void describe(const struct shm_segment *segment, struct shmid_ds *status)
{
    const uint64_t count = attachments(segment);
    memset(status, 0, sizeof(*status));
    status->shm_perm.__key = segment->key;
    status->shm_perm.uid = status->shm_perm.cuid = segment->owner.user;
    status->shm_perm.gid = status->shm_perm.cgid = segment->owner.group;
    status->shm_perm.mode = segment->mode;
    status->shm_segsz = segment->size;
    status->shm_atime = segment->attached_s;
    status->shm_dtime = segment->detached_s;
    status->shm_ctime = segment->changed_s;
    status->shm_cpid = segment->creator;
    status->shm_lpid = segment->last_user;
    status->shm_nattch = count;
}

long sys_shmctl(const long *arg)
{
    struct shm_segment *segment = segment_of(arg[0]);
    struct shmid_ds *status = POINTER(struct shmid_ds, arg[2]);
    const long error = flag_check(FLAGS_SHMCTL, (int)arg[1]);
    if (error != 0 || segment == NULL) {
        return error != 0 ? error : -EINVAL;
    }
    if ((int)arg[1] == IPC_STAT) {
        if (!may_access(segment, S_IRUSR)) {
            return -EACCES;
        }
        describe(segment, status);
    } else if (own_process()->user.users.effective != segment->owner.user) {
        return -EPERM; /* root lacks CAP_SYS_ADMIN and CAP_IPC_OWNER, as in Docker */
    } else if ((int)arg[1] == IPC_SET) {
        segment->mode = (segment->mode & SHM_DEST) | (status->shm_perm.mode & 0777);
        segment->changed_s = date_s();
    } else if ((int)arg[1] == IPC_RMID) {
        segment->mode |= SHM_DEST;
        segment->key = IPC_PRIVATE;
        collect();
    }
    return 0;
}
