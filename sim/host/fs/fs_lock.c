/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Advisory locks: flock(2), and the record locks of fcntl(2), which belong to a process or to an
 * open file description. The two families do not see each other. All locks of a node are in one
 * list, oldest first. The ranges of one owner never overlap, and adjacent ones of the same type are
 * merged. Waiting is left to the front ends. In a shared volume, each mount has its own list, and a
 * request also meets those of the other mounts. */
#include "sim/host/fs/fs_volume.h"

#include <stdckdint.h>
#include <sys/file.h>

#define OWNER_IS_FILE    (UINT64_C(1) << 32)
#define DEADLOCK_STEPS   10 /* as in Linux */
#define OWNER_NODE_SHIFT 33

static uint64_t process_owner(const struct fs *fs, int32_t process)
{
    return (uint64_t)fs->node->index << OWNER_NODE_SHIFT | (uint32_t)process;
}

static uint64_t file_owner(const struct fs *fs, const struct fs_file *file)
{
    return (uint64_t)fs->node->index << OWNER_NODE_SHIFT | OWNER_IS_FILE | fs_root_of(fs->mount) |
           file->number;
}

static struct fs_lock *lock_at(const struct vec *locks, uint32_t index)
{
    return vec_at(locks, index);
}

static void remove_at(struct vec *locks, uint32_t index)
{
    struct fs_lock *lock = lock_at(locks, index);
    locks->count--;
    memmove(lock, lock + 1, (locks->count - index) * sizeof(*lock));
}

/* A NULL `inode` stands for all. */
static void remove_owner(const struct fs *fs, struct vec *locks, uint64_t owner,
                         const struct disk_inode *inode)
{
    for (uint32_t i = locks->count; i > 0; i--) {
        const struct fs_lock *lock = lock_at(locks, i - 1);
        if (lock->owner == owner && (inode == NULL || lock->inode == inode)) {
            remove_at(locks, i - 1);
            fs_volume_on_unlock(fs);
        }
    }
}

static bool overlaps(const struct fs_lock *left, const struct fs_lock *right)
{
    return left->first <= right->last && right->first <= left->last;
}

static bool is_same_family(const struct fs_lock *left, const struct fs_lock *right)
{
    return left->inode == right->inode && left->is_flock == right->is_flock;
}

/* The conflicting lock with the lowest start, or NULL. */
static const struct fs_lock *find_conflict(const struct fs *fs, const struct fs_lock *wanted)
{
    const struct fs_lock *found = NULL;
    for (const struct fs *peer = fs_first_peer(fs); peer != NULL; peer = peer->next_peer) {
        for (uint32_t i = 0; i < peer->locks.count; i++) {
            const struct fs_lock *lock = lock_at(&peer->locks, i);
            if (is_same_family(lock, wanted) && lock->owner != wanted->owner &&
                overlaps(lock, wanted) && (lock->is_exclusive || wanted->is_exclusive) &&
                (found == NULL || lock->first < found->first)) {
                found = lock;
            }
        }
    }
    return found;
}

/* Releases what the owner holds of the range. A lock may be split in two. */
static void release_range(struct fs *fs, const struct fs_lock *range)
{
    ASSERT(range->first >= 0 && range->first <= range->last);
    for (uint32_t i = fs->locks.count; i > 0; i--) {
        const struct fs_lock old = *lock_at(&fs->locks, i - 1);
        if (!is_same_family(&old, range) || old.owner != range->owner || !overlaps(&old, range)) {
            continue;
        }
        fs_volume_on_unlock(fs);
        if (old.first < range->first) {
            lock_at(&fs->locks, i - 1)->last = range->first - 1;
        } else {
            remove_at(&fs->locks, i - 1);
        }
        if (old.last > range->last) {
            struct fs_lock tail = old;
            tail.first = range->last + 1;
            vec_append(&fs->locks, &tail);
        }
    }
}

static void acquire(struct fs *fs, struct fs_lock wanted)
{
    release_range(fs, &wanted);
    for (uint32_t i = fs->locks.count; i > 0; i--) {
        const struct fs_lock *lock = lock_at(&fs->locks, i - 1);
        if (is_same_family(lock, &wanted) && lock->owner == wanted.owner &&
            lock->is_exclusive == wanted.is_exclusive &&
            (lock->last == wanted.first - 1 || lock->first - 1 == wanted.last)) {
            wanted.first = lock->first < wanted.first ? lock->first : wanted.first;
            wanted.last = lock->last > wanted.last ? lock->last : wanted.last;
            remove_at(&fs->locks, i - 1);
        }
    }
    ASSERT(wanted.first <= wanted.last);
    vec_append(&fs->locks, &wanted);
}

/* Converting a lock is not atomic: as in Linux, the old one is gone even if the new one is
 * refused. */
int64_t fs_flock(struct fs *fs, const struct fs_request *request)
{
    const uint32_t operation = request->call->flags & ~(uint32_t)LOCK_NB;
    const struct fs_lock wanted = {.inode = request->file->inode,
                                   .owner = file_owner(fs, request->file),
                                   .last = INT64_MAX,
                                   .is_exclusive = operation == LOCK_EX,
                                   .is_flock = true};
    if (operation != LOCK_SH && operation != LOCK_EX && operation != LOCK_UN) {
        return -EINVAL;
    }
    if (fs_is_path_only(request->file)) {
        return -EBADF;
    }
    release_range(fs, &wanted);
    if (operation == LOCK_UN) {
        return 0;
    }
    if (find_conflict(fs, &wanted) != NULL) {
        fs->has_met_lock = true;
        return -EAGAIN;
    }
    acquire(fs, wanted);
    return 0;
}

/* --------------------------------------------------------------------------------- record locks */

static int read_range(const struct fs_file *file, const struct flock *range, struct fs_lock *lock)
{
    const int64_t base = range->l_whence == SEEK_CUR   ? file->position
                         : range->l_whence == SEEK_END ? (int64_t)file->inode->size
                                                       : 0;
    if (range->l_whence < SEEK_SET || range->l_whence > SEEK_END) {
        return -EINVAL;
    }
    if (ckd_add(&lock->first, base, range->l_start)) {
        return -EOVERFLOW;
    }
    lock->last = INT64_MAX;
    if (lock->first >= 0 && range->l_len < 0) {
        lock->last = lock->first - 1;
        lock->first += range->l_len;
    } else if (lock->first >= 0 && range->l_len > 0 &&
               ckd_add(&lock->last, lock->first, range->l_len - 1)) {
        return -EOVERFLOW;
    }
    const bool is_type =
        range->l_type == F_RDLCK || range->l_type == F_WRLCK || range->l_type == F_UNLCK;
    return lock->first >= 0 && is_type ? 0 : -EINVAL;
}

/* A process of another node has the pid 0, as one outside the caller's PID namespace has. */
static void describe(const struct fs *fs, const struct fs_lock *conflict, struct flock *range)
{
    range->l_type = F_UNLCK;
    if (conflict != NULL) {
        range->l_type = conflict->is_exclusive ? F_WRLCK : F_RDLCK;
        range->l_whence = SEEK_SET;
        range->l_start = conflict->first;
        range->l_len = conflict->last == INT64_MAX ? 0 : conflict->last - conflict->first + 1;
        const bool is_remote = conflict->owner >> OWNER_NODE_SHIFT != fs->node->index;
        range->l_pid = (conflict->owner & OWNER_IS_FILE) != 0 ? -1
                       : is_remote                            ? 0
                                                              : (pid_t)conflict->owner;
    }
}

static const struct fs_lock *find_waiter(const struct fs *fs, uint64_t owner)
{
    for (const struct fs *peer = fs_first_peer(fs); peer != NULL; peer = peer->next_peer) {
        for (uint32_t i = 0; i < peer->waiters.count; i++) {
            if (lock_at(&peer->waiters, i)->owner == owner) {
                return lock_at(&peer->waiters, i);
            }
        }
    }
    return NULL;
}

/* True if the holder of `conflict` waits, directly or through others, for a lock of `owner`. */
static bool is_deadlock(const struct fs *fs, uint64_t owner, const struct fs_lock *conflict)
{
    ASSERT(conflict->owner != owner);
    for (uint32_t step = 0; conflict != NULL && step <= DEADLOCK_STEPS; step++) {
        if (conflict->owner == owner) {
            return true;
        }
        const struct fs_lock *awaited = find_waiter(fs, conflict->owner);
        conflict = awaited != NULL ? find_conflict(fs, awaited) : NULL;
    }
    return false;
}

static int set_lock(struct fs *fs, const struct fs_request *request, const struct fs_lock *wanted)
{
    if (wanted->is_exclusive ? !fs_is_writable(request->file) : !fs_is_readable(request->file)) {
        return -EBADF;
    }
    const struct fs_lock *conflict = find_conflict(fs, wanted);
    if (conflict == NULL) {
        acquire(fs, *wanted);
        return 0;
    }
    fs->has_met_lock = true;
    if (request->call->flags == F_SETLKW) {
        if (is_deadlock(fs, wanted->owner, conflict)) {
            return -EDEADLK;
        }
        vec_append(&fs->waiters, wanted);
    }
    return -EAGAIN;
}

int64_t fs_lock(struct fs *fs, const struct fs_request *request)
{
    const struct fs_call *call = request->call;
    struct flock *range = call->data;
    const bool is_of_file =
        call->flags == F_OFD_GETLK || call->flags == F_OFD_SETLK || call->flags == F_OFD_SETLKW;
    const bool is_query = call->flags == F_GETLK || call->flags == F_OFD_GETLK;
    fs_stop_waiting(fs, request);
    if (fs_is_path_only(request->file) || range == NULL) {
        return range == NULL ? -EFAULT : -EBADF;
    }
    struct fs_lock wanted = {.inode = request->file->inode,
                             .owner = is_of_file ? file_owner(fs, request->file)
                                                 : process_owner(fs, call->process),
                             .thread = call->thread,
                             .is_exclusive = range->l_type == F_WRLCK};
    const int error = read_range(request->file, range, &wanted);
    if (error != 0 || (is_of_file && range->l_pid != 0) || (is_query && range->l_type == F_UNLCK)) {
        return error != 0 ? error : -EINVAL;
    }
    if (is_query) {
        describe(fs, find_conflict(fs, &wanted), range);
        return 0;
    }
    if (range->l_type == F_UNLCK) {
        release_range(fs, &wanted);
        return 0;
    }
    return set_lock(fs, request, &wanted);
}

int64_t fs_stop_waiting(struct fs *fs, const struct fs_request *request)
{
    for (uint32_t i = fs->waiters.count; i > 0; i--) {
        if (lock_at(&fs->waiters, i - 1)->thread == request->call->thread) {
            remove_at(&fs->waiters, i - 1);
        }
    }
    return 0;
}

int64_t fs_unlock(struct fs *fs, const struct fs_request *request)
{
    if (!fs_is_path_only(request->file)) {
        remove_owner(fs, &fs->locks, process_owner(fs, request->call->process),
                     request->file->inode);
    }
    return 0;
}

int64_t fs_exit(struct fs *fs, const struct fs_request *request)
{
    remove_owner(fs, &fs->locks, process_owner(fs, request->call->process), NULL);
    remove_owner(fs, &fs->waiters, process_owner(fs, request->call->process), NULL);
    return 0;
}

void fs_lock_close(struct fs *fs, const struct fs_file *file)
{
    remove_owner(fs, &fs->locks, file_owner(fs, file), NULL);
}
