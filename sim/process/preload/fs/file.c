/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Open files of the node: open(2), reads, writes, syncs and locks. The `object` of a description
 * is its number in the file system, which keeps the file offset. Its `offset` is a copy of that, or
 * OFFSET_UNKNOWN. The copy saves a switch to squall when a program only asks for the offset. */
#include "sim/process/loader/resident.h"
#include "sim/process/preload/core/locks.h"
#include "sim/process/preload/core/sizes.h"
#include "sim/process/preload/fs/file_limit.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <unistd.h>

#define PATH_FLAGS (O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)

#define OFFSET_UNKNOWN (-1)

/* The `state` of a description counts the calls that may move its file offset. */
enum { MOVES_BEGUN, MOVES_ENDED };

/* ------------------------------------------------------------------------------------ requests */

static void copy_path(char *to, const char *from)
{
    if (from != NULL) {
        const size_t length = strnlen(from, FS_PATH_SIZE - 1);
        memcpy(to, from, length);
        to[length] = '\0';
    }
}

/* True if the call probably concerns an unchanged file of an image, which needs no disk. A killed
 * process does not wait for its last writes either. */
static bool may_be_immediate(const struct fs_call *call)
{
    if (call->op == FS_WRITE) {
        return shm->process[process_self()].event == CLD_KILLED;
    }
    if (call->op == FS_OPEN) {
        return shm->has_image && (call->flags & (O_ACCMODE | O_CREAT | O_TRUNC)) == 0;
    }
    return (call->op == FS_READ || call->op == FS_MAP) && (call->file & FS_FILE_PACKED) != 0;
}

static long send_call(const struct fs_call *call, bool is_immediate)
{
    SHM_ASSERT(thread_self()->awaits_disk == 0);
    struct shm_disk *disk = &shm->files.disk[self];
    const uint32_t number = shm->call;
    disk->call = *call;
    disk->call.caller = credentials_self();
    disk->call.is_immediate = is_immediate;
    copy_path(disk->path, call->path);
    copy_path(disk->other_path, call->other_path);
    outbox_add(&(struct shm_record){.kind = RECORD_DISK, .disk = {(uint32_t)self}}, NULL);
    if (fs_may_block(call->op) && !is_immediate) {
        thread_self()->awaits_disk = 1;
        while (thread_self()->awaits_disk != 0) {
            scheduler_wait(0, NO_DESCRIPTORS);
        }
        /* Other calls usually end in the page cache. */
        thread_self()->has_waited = thread_self()->has_waited || call->op == FS_SYNC;
    } else {
        scheduler_flush_outbox();
    }
    shm->call = number;
    return disk->result;
}

long file_call(const struct fs_call *call)
{
    const long result = may_be_immediate(call) ? send_call(call, true) : FS_WOULD_BLOCK;
    return result != FS_WOULD_BLOCK ? result : send_call(call, false);
}

static void wake_lock_waiters(void)
{
    if (shm->files.has_lock_waiters != 0) {
        fd_notify_kind(FD_DISK, 0);
        fd_notify_kind(FD_PIPE, 0);
    }
}

void file_notify(enum fs_op op, uint32_t file, uint32_t process)
{
    SHM_ASSERT(!fs_may_block(op));
    const struct shm_record_notice notice = {
        .op = op, .file = file, .pid = task_pid(process), .thread = (uint32_t)self};
    outbox_add(&(struct shm_record){.kind = RECORD_DISK_NOTICE, .notice = notice}, NULL);
    if (op == FS_CLOSE && shm->inotify.watch_end > 0 && thread_self()->state != THREAD_FREE) {
        scheduler_flush_outbox(); /* its event must be queued when close(2) returns */
    }
    wake_lock_waiters();
}

struct shm_description *file_get(long file)
{
    const struct shm_description *description = fd_peek(file);
    return description != NULL && file_number(description) != FS_ROOT ? fd_get(file) : NULL;
}

/* --------------------------------------------------------------------------------- file offset */

/* `edge` is MOVES_BEGUN or MOVES_ENDED. */
static void count_move(struct shm_description *description, int edge)
{
    if (description->kind == FD_DISK) {
        description->state[edge]++;
        SHM_ASSERT(description->state[MOVES_ENDED] <= description->state[MOVES_BEGUN]);
        description->offset = OFFSET_UNKNOWN;
    }
}

static int64_t predict_offset(const struct fs_call *call, int64_t before, long result)
{
    if (call->op == FS_SEEK) {
        return result >= 0 ? result : OFFSET_UNKNOWN;
    }
    const bool is_plain =
        call->op != FS_LIST && (call->flags & O_APPEND) == 0 && result == call->size;
    return is_plain && before != OFFSET_UNKNOWN ? before + result : OFFSET_UNKNOWN;
}

long file_call_moving(struct shm_description *description, const struct fs_call *call)
{
    SHM_ASSERT(description->kind == FD_DISK);
    if ((call->op == FS_READ || call->op == FS_WRITE) && call->offset != FS_AT_POSITION) {
        return file_call(call);
    }
    const int64_t before = description->offset;
    const uint64_t ended = description->state[MOVES_ENDED];
    count_move(description, MOVES_BEGUN);
    const long result = file_call(call);
    count_move(description, MOVES_ENDED);
    if (description->state[MOVES_BEGUN] == ended + 1) { /* no other call has overlapped it */
        description->offset = predict_offset(call, before, result);
    }
    return result;
}

static long seek_file(struct shm_description *description, int64_t offset, int whence)
{
    if (whence == SEEK_CUR && offset == 0 && description->offset != OFFSET_UNKNOWN) {
        return description->offset;
    }
    const struct fs_call call = {
        .op = FS_SEEK, .file = description->object, .flags = (uint32_t)whence, .offset = offset};
    return file_call_moving(description, &call);
}

/* ------------------------------------------------------------------------------ read and write */

static int64_t offset_after(const struct fd_io *io, size_t done)
{
    return io->offset == FD_AT_OFFSET ? FS_AT_POSITION : io->offset + (int64_t)done;
}

static long read_file(struct shm_description *description, const struct fd_io *io)
{
    size_t done = 0;
    long got = 0;
    do {
        const size_t size = io->size - done < SHM_CHUNK ? io->size - done : SHM_CHUNK;
        const struct fs_call call = {.op = FS_READ,
                                     .file = description->object,
                                     .flags = description->flags & O_DIRECT,
                                     .offset = offset_after(io, done),
                                     .size = (int64_t)size};
        got = file_call_moving(description, &call);
        SHM_ASSERT(got <= call.size);
        done += got > 0 ? fd_io_scatter(io, done, file_data(), (size_t)got) : 0;
    } while (got == SHM_CHUNK && done < io->size);
    return done > 0 ? (long)done : got;
}

/* Hands the data of one write to squall. */
static void send_data(const struct fd_io *io, size_t skip, uint32_t size)
{
    SHM_ASSERT(size <= SHM_STAGE_MAX && skip + size <= io->size);
    for (uint32_t at = 0; at < size; at += SHM_CHUNK) {
        const uint32_t part = size - at < SHM_CHUNK ? size - at : SHM_CHUNK;
        fd_io_gather(io, skip + at, file_data(), part);
        if (size > SHM_CHUNK) {
            const struct shm_record_stage stage = {
                .thread = (uint32_t)self, .write_size = size, .offset = at};
            outbox_add(
                &(struct shm_record){.kind = RECORD_DISK_STAGE, .size = part, .stage = stage},
                file_data());
        }
    }
}

static long write_file(struct shm_description *description, const struct fd_io *io)
{
    const uint32_t flags =
        (description->flags & (O_APPEND | O_SYNC | O_DIRECT)) |
        (thread_self()->is_worker ? O_ASYNC : 0) | ((io->flags & RWF_APPEND) != 0 ? O_APPEND : 0) |
        ((io->flags & RWF_DSYNC) != 0 ? O_DSYNC : 0) | ((io->flags & RWF_SYNC) != 0 ? O_SYNC : 0);
    const struct fs_call whole = {.op = FS_WRITE,
                                  .file = description->object,
                                  .flags = flags,
                                  .offset = offset_after(io, 0),
                                  .size = (int64_t)io->size};
    const int64_t allowed = file_limit_write(&whole);
    if (allowed < 0) {
        return allowed;
    }
    size_t done = 0;
    long wrote = 0;
    do {
        const size_t left = (size_t)allowed - done;
        const size_t size = left < SHM_STAGE_MAX ? left : SHM_STAGE_MAX;
        send_data(io, done, (uint32_t)size);
        struct fs_call call = whole;
        call.offset = offset_after(io, done);
        call.size = (int64_t)size;
        wrote = file_call_moving(description, &call);
        SHM_ASSERT(wrote <= call.size);
        done += wrote > 0 ? (size_t)wrote : 0;
    } while (wrote == SHM_STAGE_MAX && done < (size_t)allowed);
    return done > 0 ? (long)done : wrote;
}

static long stat_file(struct shm_description *description, struct stat *status)
{
    const long error = file_call(&(struct fs_call){.op = FS_STAT, .file = description->object});
    memcpy(status, file_data(), sizeof(*status));
    return error;
}

static long ioctl_file(struct shm_description *description, const long *arg)
{
    struct stat status;
    if ((uint32_t)arg[1] != FIONREAD || stat_file(description, &status) != 0 ||
        !S_ISREG(status.st_mode)) {
        return FD_UNHANDLED;
    }
    *POINTER(int, arg[2]) = (int)(status.st_size - seek_file(description, 0, SEEK_CUR));
    return 0;
}

long sys_copy_file_range(const long *arg)
{
    struct shm_description *from = file_get(arg[0]);
    struct shm_description *to = file_get(arg[2]);
    int64_t *from_offset = POINTER(int64_t, arg[1]);
    int64_t *to_offset = POINTER(int64_t, arg[3]);
    if (!fd_is_open(arg[0]) || !fd_is_open(arg[2]) ||
        (from != NULL && (from->flags & O_PATH) != 0) ||
        (to != NULL && (to->flags & O_PATH) != 0)) {
        return -EBADF;
    }
    if ((uint32_t)arg[5] != 0 || (from_offset != NULL && *from_offset < 0) ||
        (to_offset != NULL && *to_offset < 0)) {
        return -EINVAL;
    }
    if (from == NULL || to == NULL) {
        return fd_peek(arg[0]) == NULL || fd_peek(arg[2]) == NULL ? -EXDEV : -EINVAL;
    }
    struct fs_call call = {.op = FS_COPY,
                           .file = file_number(from),
                           .other_file = file_number(to),
                           .flags = to->flags & (O_APPEND | O_SYNC),
                           .offset = from_offset != NULL ? *from_offset : FS_AT_POSITION,
                           .other_offset = to_offset != NULL ? *to_offset : FS_AT_POSITION,
                           .size = arg[4] < 0 ? INT64_MAX : arg[4]};
    call.size = file_limit_write(&call);
    if (call.size < 0) {
        return call.size;
    }
    count_move(from, MOVES_BEGUN);
    count_move(to, MOVES_BEGUN);
    const long copied = file_call(&call);
    count_move(from, MOVES_ENDED);
    count_move(to, MOVES_ENDED);
    if (copied > 0 && from_offset != NULL) {
        *from_offset += copied;
    }
    if (copied > 0 && to_offset != NULL) {
        *to_offset += copied;
    }
    return copied;
}

/* --------------------------------------------------------------------------------------- locks */

/* `range` is the argument of FS_LOCK, or NULL. */
static long lock(struct shm_description *description, const struct fs_call *call,
                 const struct flock *range, bool waits)
{
    SHM_ASSERT(call->op == (range != NULL ? FS_LOCK : FS_FLOCK));
    locks_on_file_lock();
    for (;;) {
        if (range != NULL) {
            memcpy(file_data(), range, sizeof(*range));
        }
        const long result = file_call(call);
        if (result != -EAGAIN || !waits) {
            wake_lock_waiters();
            return result;
        }
        shm->files.has_lock_waiters = 1;
        const long error = fd_wait(description, SHM_NEVER);
        if (error != 0) {
            file_notify(FS_STOP_WAITING, FS_ROOT, process_self());
            return error;
        }
    }
}

long file_control(struct shm_description *description, const long *arg)
{
    const int command = (int)arg[1];
    const bool is_query = command == F_GETLK || command == F_OFD_GETLK;
    const bool waits = command == F_SETLKW || command == F_OFD_SETLKW;
    if ((!is_query && !waits && command != F_SETLK && command != F_OFD_SETLK) ||
        file_number(description) == FS_ROOT) {
        return FD_UNHANDLED;
    }
    const struct flock range = *POINTER(const struct flock, arg[2]);
    const struct fs_call call = {.op = FS_LOCK,
                                 .file = file_number(description),
                                 .flags = (uint32_t)command,
                                 .process = task_pid(process_self()),
                                 .thread = (uint64_t)self};
    shm->files.has_record_locks = 1;
    const long error = lock(description, &call, &range, waits);
    if (error == 0 && is_query) {
        memcpy(POINTER(struct flock, arg[2]), file_data(), sizeof(range));
    }
    return error;
}

/* Other programs of the host must not see or affect locks on its files. */
long sys_flock(const long *arg)
{
    struct shm_description *description = file_get(arg[0]);
    if (description == NULL) {
        return fd_is_open(arg[0]) ? 0 : -EBADF;
    }
    const struct fs_call call = {
        .op = FS_FLOCK, .file = file_number(description), .flags = (uint32_t)arg[1]};
    return lock(description, &call, NULL, (arg[1] & LOCK_NB) == 0);
}

void file_flush(struct shm_description *description, uint32_t process)
{
    if (shm->files.has_record_locks != 0 && file_number(description) != FS_ROOT) {
        file_notify(FS_UNLOCK, file_number(description), process);
    }
}

static void close_file(struct shm_description *description)
{
    SHM_ASSERT(!fs_is_root(description->object));
    file_notify(FS_CLOSE, description->object, process_self());
}

const struct fd_ops disk_file_ops = {.read = read_file,
                                     .write = write_file,
                                     .seek = seek_file,
                                     .stat = stat_file,
                                     .ioctl = ioctl_file,
                                     .fcntl = file_control,
                                     .flush = file_flush,
                                     .close = close_file};

/* ---------------------------------------------------------------------------------------- open */

long file_adopt(uint32_t number, uint32_t flags)
{
    const struct stat *status = file_data();
    SHM_ASSERT(!fs_is_root(number));
    if (S_ISFIFO(status->st_mode) && (flags & O_PATH) == 0) {
        return pipe_open_fifo(status, number, flags | ARCH_LARGE_FILE);
    }
    if (S_ISCHR(status->st_mode) && (flags & O_PATH) == 0) {
        const uint64_t device = status->st_rdev;
        file_notify(FS_CLOSE, number, process_self());
        return device_open(device, flags);
    }
    const uint32_t kept = (flags & O_PATH) != 0 ? flags & PATH_FLAGS : flags | ARCH_LARGE_FILE;
    const long file = fd_open(&(struct shm_description){
        .kind = FD_DISK, .flags = kept, .object = number, .offset = OFFSET_UNKNOWN});
    if (file < 0) {
        file_notify(FS_CLOSE, number, process_self());
    }
    return file;
}

long sys_openat(const long *arg)
{
    struct path path;
    const long error = path_at(&path, arg[0], POINTER(const char, arg[1]), 0);
    const struct fs_call call = {
        .op = FS_OPEN, .flags = (uint32_t)arg[2], .mode = path_mode(arg[3])};
    return error != 0 ? error : path_call(&path, MOUNT_OPEN, &call);
}

long sys_open(const long *arg)
{
    return sys_openat((const long[]){AT_FDCWD, arg[0], arg[1], arg[2]});
}

long sys_creat(const long *arg)
{
    return sys_openat((const long[]){AT_FDCWD, arg[0], O_CREAT | O_WRONLY | O_TRUNC, arg[1]});
}

/* ------------------------------------------------------------------------------ syncs and sizes */

/* The worker of an asynchronous request also passes an offset and a size, which may be 0. */
static long sync_file(const long *arg, uint32_t flags)
{
    const struct shm_description *description = fd_get(arg[0]);
    if (description == NULL || description->kind == FD_LOG) {
        return fd_is_open(arg[0]) ? 0 : -EBADF;
    }
    struct fs_call call = {.op = FS_SYNC, .file = description->object, .flags = flags};
    if (thread_self()->is_worker) {
        call.offset = arg[1];
        call.size = arg[2];
    }
    return description->kind == FD_DISK ? file_call(&call) : -EINVAL;
}

long sys_fsync(const long *arg)
{
    return sync_file(arg, O_SYNC);
}

long sys_fdatasync(const long *arg)
{
    return sync_file(arg, O_DSYNC);
}

long sys_sync(const long *)
{
    file_call(&(struct fs_call){.op = FS_SYNC_ALL});
    return 0;
}

long sys_syncfs(const long *arg)
{
    const struct shm_description *description = file_get(arg[0]);
    if (description == NULL) {
        return fd_is_open(arg[0]) ? 0 : -EBADF;
    }
    return (description->flags & O_PATH) != 0 ? -EBADF
                                              : file_call(&(struct fs_call){.op = FS_SYNC_ALL});
}

long sys_fadvise(const long *arg)
{
    const struct shm_description *description = fd_get(arg[0]);
    if (description != NULL && file_number(description) != FS_ROOT) {
        return file_call(&(struct fs_call){.op = FS_ADVISE,
                                           .file = file_number(description),
                                           .flags = (uint32_t)arg[3],
                                           .offset = arg[1],
                                           .size = arg[2]});
    }
    return !fd_is_open(arg[0])                                   ? -EBADF
           : description != NULL && description->kind == FD_PIPE ? -ESPIPE
           : arg[2] < 0                                          ? -EINVAL
                                                                 : flag_check(FLAGS_ADVICE, arg[3]);
}

/* The type of the file behind a descriptor, as in st_mode, or -EBADF. */
static long type_of(long file)
{
    struct shm_description *description = fd_get(file);
    struct stat status;
    if (description != NULL && (description->flags & O_PATH) != 0) {
        return -EBADF;
    }
    if (description != NULL && description->kind == FD_DISK) {
        return S_IFREG; /* or a directory; asking would cost a switch to squall */
    }
    const long error =
        description != NULL ? fd_stat(description, &status) : REAL(SYS_fstat, file, ARG(&status));
    return error != 0 ? error : (long)(status.st_mode & S_IFMT);
}

long sys_sync_file_range(const long *arg)
{
    const uint32_t flags =
        SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;
    const long type = type_of(arg[0]);
    if (type < 0) {
        return type;
    }
    if (((uint32_t)arg[3] & ~flags) != 0 || arg[1] < 0 || arg[2] < 0 ||
        arg[2] > INT64_MAX - arg[1]) {
        return -EINVAL;
    }
    const struct shm_description *description = fd_get(arg[0]);
    if (description != NULL && description->kind == FD_DISK && (uint32_t)arg[3] == flags) {
        return file_call(&(struct fs_call){
            .op = FS_WRITE_OUT, .file = description->object, .offset = arg[1], .size = arg[2]});
    }
    return type == S_IFREG || type == S_IFDIR ? 0 : -ESPIPE;
}

long sys_readahead(const long *arg)
{
    const struct shm_description *description = fd_peek(arg[0]);
    const long type = type_of(arg[0]);
    if (type < 0 || (description != NULL && (description->flags & O_ACCMODE) == O_WRONLY)) {
        return -EBADF;
    }
    return type == S_IFREG ? 0 : -EINVAL;
}

static long check_size(long file, const struct fs_call *call)
{
    const bool can_grow = (call->flags & FALLOC_FL_KEEP_SIZE) == 0 && call->offset >= 0 &&
                          call->size > 0 && call->size <= INT64_MAX - call->offset;
    struct stat status;
    if (!can_grow || !file_limit_is_exceeded(call->offset + call->size) ||
        sys_fstat((const long[]){file, ARG(&status)}) != 0) {
        return 0;
    }
    return file_limit_resize(&status, call->offset + call->size);
}

/* The only writable files without a description are those of memfd_create(2). */
static long resize(long number, const long *arg, struct fs_call call)
{
    const struct shm_description *description = fd_get(arg[0]);
    const long error =
        description == NULL || description->kind == FD_DISK ? check_size(arg[0], &call) : 0;
    if (error != 0) {
        return error;
    }
    if (description == NULL) {
        const long result = host_checked(REAL(number, arg[0], arg[1], arg[2], arg[3]));
        sizes_count_growth(result == 0 && number == SYS_fallocate ? (uint64_t)call.size : 0);
        return result;
    }
    if (description->kind == FD_LOG && description->state[1] != 0) {
        return 0; /* Go's SDK truncates the file of assertions, and gives up if that fails */
    }
    call.file = file_number(description);
    return call.file != FS_ROOT ? file_call(&call) : number == SYS_ftruncate ? -EINVAL : -ESPIPE;
}

long sys_ftruncate(const long *arg)
{
    return resize(SYS_ftruncate, arg, (struct fs_call){.op = FS_TRUNCATE, .size = arg[1]});
}

long sys_fallocate(const long *arg)
{
    const struct fs_call call = {
        .op = FS_ALLOCATE, .flags = (uint32_t)arg[1], .offset = arg[2], .size = arg[3]};
    /* The host's version would decide the error for a mode that tmpfs lacks. */
    const bool is_lacking = fd_peek(arg[0]) == NULL && fd_is_open(arg[0]) && arg[2] >= 0 &&
                            arg[3] > 0 && (call.flags & ~(uint32_t)FALLOC_FL_KEEP_SIZE) != 0 &&
                            call.flags != (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE);
    const long result = is_lacking ? -EOPNOTSUPP : resize(SYS_fallocate, arg, call);
    return result == -EOPNOTSUPP ? outbox_refuse(REFUSAL_UNSUPPORTED, "this mode", EOPNOTSUPP)
                                 : result;
}
