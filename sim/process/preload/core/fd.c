/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Descriptor tables and the references to open file descriptions, with close(2), dup(2), fcntl(2)
 * and ioctl(2). */
#include "sim/process/preload/core/fd.h"

#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/memfd.h"

#include <fcntl.h>
#include <linux/close_range.h>
#include <linux/fs.h>
#include <sys/ioctl.h>

/* F_GETFL does not report these. */
#define OPEN_ONLY_FLAGS  (O_CLOEXEC | O_CREAT | O_EXCL | O_NOCTTY | O_TRUNC)
#define STATUS_FLAGS     (O_APPEND | O_NONBLOCK | O_ASYNC | O_DIRECT | O_NOATIME)
#define ANONYMOUS_DEVICE 15

static_assert(SHM_DESCRIPTIONS <= UINT16_MAX, "a descriptor holds the index in 16 bits");

static const struct fd_ops *const kinds[FD_KIND_COUNT] = {
#define FD_KIND(name, ops) [FD_##name] = &(ops),
#include "sim/process/shm/fd_kinds.def"
#undef FD_KIND
};

/* -------------------------------------------------------------------------------- descriptions */

const struct fd_ops *fd_ops_of(const struct shm_description *description)
{
    SHM_ASSERT(description->kind != FD_FREE && description->kind < FD_KIND_COUNT);
    return kinds[description->kind];
}

uint32_t fd_index(const struct shm_description *description)
{
    return (uint32_t)(description - shm->net.fd.description);
}

static struct shm_description *new_description(const struct shm_description *initial)
{
    SHM_ASSERT(initial->kind != FD_FREE && initial->kind < FD_KIND_COUNT);
    struct shm_fd *fd = &shm->net.fd;
    uint32_t index = fd->description_free;
    if (index != 0) {
        fd->description_free = fd->description[index].object;
    } else if (fd->description_end + 1 < SHM_DESCRIPTIONS) {
        index = ++fd->description_end;
    } else {
        shm->lacks_files = true;
        return NULL;
    }
    SHM_ASSERT(fd->description[index].kind == FD_FREE);
    fd->description[index] =
        (struct shm_description){.kind = initial->kind,
                                 .flags = initial->flags & ~(uint32_t)OPEN_ONLY_FLAGS,
                                 .object = initial->object,
                                 .offset = initial->offset,
                                 .state = {initial->state[0], initial->state[1]}};
    return &fd->description[index];
}

struct shm_description *fd_new(const struct shm_description *initial)
{
    struct shm_description *description = new_description(initial);
    if (description != NULL) {
        fd_ref(description);
    }
    return description;
}

void fd_ref(struct shm_description *description)
{
    SHM_ASSERT(description->kind != FD_FREE);
    description->references++;
}

void fd_unref(struct shm_description *description)
{
    SHM_ASSERT(description->references > 0);
    if (--description->references > 0) {
        return;
    }
    const struct fd_ops *ops = fd_ops_of(description);
    epoll_forget(description);
    if (ops->close != NULL) {
        ops->close(description);
    }
    SHM_ASSERT(description->references == 0 && description->watchers == 0);
    description->kind = FD_FREE;
    description->object = shm->net.fd.description_free;
    shm->net.fd.description_free = fd_index(description);
}

long fd_stat(struct shm_description *description, struct stat *status)
{
    const struct fd_ops *ops = fd_ops_of(description);
    const struct timespec boot = {shm->date_ns / NS_PER_S, 0};
    *status = (struct stat){.st_dev = ANONYMOUS_DEVICE,
                            .st_ino = 1,
                            .st_nlink = 1,
                            .st_mode = S_IRUSR | S_IWUSR,
                            .st_uid = credentials_self().user,
                            .st_gid = credentials_self().group,
                            .st_blksize = SHM_PAGE,
                            .st_atim = boot,
                            .st_mtim = boot,
                            .st_ctim = boot};
    return ops->stat != NULL ? ops->stat(description, status) : 0;
}

long fd_seek_nowhere(struct shm_description *, int64_t, int)
{
    return 0;
}

/* --------------------------------------------------------------------------------- descriptors */

/* The kernel reads a descriptor argument as a 32-bit integer. */
static struct shm_descriptor *descriptor_at(long file)
{
    return (uint32_t)file < SHM_FILES ? &shm->net.fd.descriptor[process_self()][(uint32_t)file]
                                      : NULL;
}

struct shm_description *fd_peek(long file)
{
    const struct shm_descriptor *descriptor = descriptor_at(file);
    if (descriptor == NULL) {
        return file == FD_LENT ? private_self()->lent : NULL;
    }
    return descriptor->description != 0 ? &shm->net.fd.description[descriptor->description] : NULL;
}

void fd_lend(struct shm_description *description, bool never_waits)
{
    private_self()->lent = description;
    private_self()->never_waits = never_waits;
}

struct shm_description *fd_get(long file)
{
    struct shm_description *description = fd_peek(file);
    struct shm_held *held = &shm->net.fd.held[self];
    if (description == NULL) {
        return NULL;
    }
    SHM_ASSERT(description->references > 0);
    for (uint32_t i = 0; i < held->count; i++) {
        if (held->description[i] == fd_index(description)) {
            return description;
        }
    }
    SHM_ASSERT(held->count < SHM_HELD);
    held->process = process_self();
    held->description[held->count++] = (uint16_t)fd_index(description);
    description->references++;
    return description;
}

bool fd_is_open(long file)
{
    return fd_peek(file) != NULL || REAL(SYS_fcntl, file, F_GETFD) >= 0;
}

struct shm_description *fd_get_kind(long file, enum fd_kind kind, int wrong_kind, long *error)
{
    const struct shm_description *description = fd_peek(file);
    if (description != NULL && description->kind == kind) {
        return fd_get(file);
    }
    const bool is_path = description != NULL && (description->flags & O_PATH) != 0;
    *error = fd_is_open(file) && !is_path ? -wrong_kind : -EBADF;
    return NULL;
}

static void release_held(struct shm_held *held, uint32_t mark)
{
    while (held->count > mark) {
        fd_unref(&shm->net.fd.description[held->description[--held->count]]);
    }
}

uint32_t fd_call_begin(void)
{
    return shm->net.fd.held[self].count;
}

void fd_call_end(uint32_t mark)
{
    release_held(&shm->net.fd.held[self], mark);
}

static void clear(uint32_t process, struct shm_descriptor *descriptor)
{
    if (descriptor == NULL || descriptor->description == 0) {
        return;
    }
    struct shm_description *description = &shm->net.fd.description[descriptor->description];
    const struct fd_ops *ops = fd_ops_of(description);
    *descriptor = (struct shm_descriptor){0};
    if (ops->flush != NULL) {
        ops->flush(description, process);
    }
    fd_unref(description);
}

/* Points a new real descriptor at a description, or at none. Passes an error through. */
static long assign(long file, struct shm_description *description, bool is_cloexec)
{
    if (file < 0) {
        return file;
    }
    struct shm_descriptor *descriptor = descriptor_at(file);
    if (descriptor == NULL && description != NULL) {
        REAL(SYS_close, file);
        return -EMFILE;
    }
    if (description != NULL) {
        fd_ref(description);
    }
    clear(process_self(), descriptor);
    if (description != NULL) {
        uint32_t *end = &shm->net.fd.descriptor_end[process_self()];
        *descriptor = (struct shm_descriptor){(uint16_t)fd_index(description), is_cloexec};
        *end = file < *end ? *end : (uint32_t)file + 1;
    }
    return file;
}

static long new_placeholder(bool is_cloexec)
{
    return host_checked(REAL(SYS_eventfd2, 0, O_NONBLOCK | (is_cloexec ? O_CLOEXEC : 0)));
}

long fd_adopt(long file, const struct shm_description *initial)
{
    if (file < 0) {
        return file;
    }
    struct shm_description *description = file < SHM_FILES ? new_description(initial) : NULL;
    if (description == NULL) {
        REAL(SYS_close, file);
        return file < SHM_FILES ? -ENFILE : -EMFILE;
    }
    return assign(file, description, (initial->flags & O_CLOEXEC) != 0);
}

long fd_open(const struct shm_description *initial)
{
    return fd_adopt(new_placeholder((initial->flags & O_CLOEXEC) != 0), initial);
}

long fd_install(struct shm_description *description, bool is_cloexec)
{
    return assign(new_placeholder(is_cloexec), description, is_cloexec);
}

long fd_close(long file)
{
    const long result = REAL(SYS_close, file);
    clear(process_self(), descriptor_at(file));
    return result;
}

/* ----------------------------------------------------------------------------------- processes */

static void begin_output(long file, bool is_captured)
{
    const uint64_t pid = (uint64_t)task_pid(process_self());
    fd_adopt(file, is_captured ? &(struct shm_description){.kind = FD_CONSOLE,
                                                           .flags = O_WRONLY,
                                                           .state = {pid, (uint64_t)file}}
                               : &(struct shm_description){.kind = FD_LOG, .flags = O_RDWR});
}

void fd_begin(void)
{
    SHM_ASSERT(shm->net.fd.descriptor_end[process_self()] == 0);
    const struct shm_process *process = &shm->process[process_self()];
    const uint32_t input = process->streams.input;
    const bool has_console = shm->has_console != 0 && process->pid == shm->main_pid;
    if (process->streams.is_terminal) {
        terminal_begin(input);
        return;
    }
    /* Without a console, nothing ever arrives on its socket. */
    if (has_console || input != 0 ||
        (shm->container.is_stdin_open && process->pid == shm->main_pid)) {
        fd_adopt(0,
                 &(struct shm_description){.kind = FD_CONSOLE, .flags = O_RDONLY, .object = input});
        shm->net.socket[input].description = fd_index(fd_peek(0));
    } else {
        fd_adopt(0, &(struct shm_description){.kind = FD_EMPTY, .flags = O_RDWR});
    }
    if (has_console) {
        fd_adopt(1, &(struct shm_description){.kind = FD_CONSOLE, .flags = O_WRONLY});
    } else {
        begin_output(1, process->streams.has_stdout);
    }
    begin_output(2, process->streams.has_stderr);
}

void fd_fork(uint32_t parent, uint32_t child)
{
    struct shm_fd *fd = &shm->net.fd;
    SHM_ASSERT(fd->descriptor_end[child] == 0);
    SHM_ASSERT(fd->descriptor_end[parent] <= SHM_FILES);
    fd->descriptor_end[child] = fd->descriptor_end[parent];
    for (uint32_t file = 0; file < fd->descriptor_end[parent]; file++) {
        const struct shm_descriptor descriptor = fd->descriptor[parent][file];
        fd->descriptor[child][file] = descriptor;
        if (descriptor.description != 0) {
            fd_ref(&fd->description[descriptor.description]);
        }
    }
}

/* Ends the system calls that the threads of a process have in progress. */
static void end_calls(uint32_t process)
{
    struct shm_fd *fd = &shm->net.fd;
    for (uint32_t i = 0; i < shm->threads; i++) {
        if (fd->held[i].process == process) {
            release_held(&fd->held[i], 0);
            fd->waits[i] = 0;
        }
    }
}

void fd_exec(void)
{
    struct shm_fd *fd = &shm->net.fd;
    const uint32_t process = process_self();
    end_calls(process);
    for (uint32_t file = 0; file < fd->descriptor_end[process]; file++) {
        if (fd->descriptor[process][file].is_cloexec != 0) {
            clear(process, &fd->descriptor[process][file]);
        }
    }
}

void fd_exit(uint32_t process)
{
    struct shm_fd *fd = &shm->net.fd;
    end_calls(process);
    for (uint32_t file = 0; file < fd->descriptor_end[process]; file++) {
        clear(process, &fd->descriptor[process][file]);
    }
    fd->descriptor_end[process] = 0;
}

/* ------------------------------------------------------------------------------- close and dup */

static bool has_other_threads(void)
{
    for (uint32_t slot = 0; slot < shm->threads; slot++) {
        const struct shm_thread *thread = &shm->thread[slot];
        if (thread != thread_self() && shm_is_visible(thread) &&
            thread->process == process_self()) {
            return true;
        }
    }
    return false;
}

long sys_close_range(const long *arg)
{
    const uint32_t first = (uint32_t)arg[0];
    const uint32_t last = (uint32_t)arg[1];
    if (first > last || ((uint32_t)arg[2] & ~(CLOSE_RANGE_UNSHARE | CLOSE_RANGE_CLOEXEC)) != 0) {
        return -EINVAL;
    }
    if ((arg[2] & CLOSE_RANGE_UNSHARE) != 0 && has_other_threads()) {
        return outbox_refuse(REFUSAL_UNSUPPORTED, "CLOSE_RANGE_UNSHARE", EINVAL);
    }
    const bool only_marks = (arg[2] & CLOSE_RANGE_CLOEXEC) != 0;
    for (uint32_t file = first; file <= last && file < shm->net.fd.descriptor_end[process_self()];
         file++) {
        struct shm_descriptor *descriptor = descriptor_at(file);
        if (only_marks) {
            descriptor->is_cloexec = descriptor->description != 0;
        } else {
            clear(process_self(), descriptor);
        }
    }
    const long result = REAL(SYS_close_range, first, last, arg[2] & CLOSE_RANGE_CLOEXEC);
    if (result != -EINVAL) {
        return result;
    }
    /* The flag came with Linux 5.11. */
    for (uint32_t file = first; file <= last && file < shm->file_limit; file++) {
        REAL(SYS_fcntl, file, F_SETFD, FD_CLOEXEC);
    }
    return 0;
}

long sys_dup(const long *arg)
{
    return assign(REAL(SYS_dup, arg[0]), fd_peek(arg[0]), false);
}

long sys_dup2(const long *arg)
{
    const long file = REAL(SYS_dup2, arg[0], arg[1]);
    return (int)arg[0] == (int)arg[1] ? file : assign(file, fd_peek(arg[0]), false);
}

long sys_dup3(const long *arg)
{
    return assign(REAL(SYS_dup3, arg[0], arg[1], arg[2]), fd_peek(arg[0]),
                  (arg[2] & O_CLOEXEC) != 0);
}

/* ----------------------------------------------------------------------------- fcntl and ioctl */

static long set_cloexec(long file, bool is_cloexec)
{
    if (fd_peek(file) != NULL) {
        descriptor_at(file)->is_cloexec = is_cloexec;
    }
    return REAL(SYS_fcntl, file, F_SETFD, is_cloexec ? FD_CLOEXEC : 0);
}

/* O_ASYNC is reported and reads back. The call succeeds, because servers such as nginx set the flag
 * and work without the signal. */
static long set_status(struct shm_description *description, uint32_t mask, uint32_t flags)
{
    SHM_ASSERT((mask & ~(uint32_t)STATUS_FLAGS) == 0);
    const bool can_be_direct = description->kind == FD_DISK || description->kind == FD_PIPE;
    if ((mask & flags & O_DIRECT) != 0 && !can_be_direct) {
        return -EINVAL;
    }
    if ((mask & flags & ~description->flags & O_ASYNC) != 0) {
        outbox_refuse(REFUSAL_NO_EFFECT, "O_ASYNC", 0);
    }
    description->flags = (description->flags & ~mask) | (flags & mask);
    return 0;
}

/* Other programs of the host must not see or affect locks on its files. */
static long control_host_file(const long *arg)
{
    const int command = (int)arg[1];
    if (!fd_is_open(arg[0])) {
        return -EBADF;
    }
    if (command == F_GETFL || command == F_SETFL) {
        return REAL(SYS_fcntl, arg[0], command, arg[2] & ~FD_HOST_IGNORED_FLAGS);
    }
    if (command == F_GET_SEALS || command == F_ADD_SEALS) {
        return memfd_control_seals(arg);
    }
    if (command == F_GETLK || command == F_OFD_GETLK) {
        POINTER(struct flock, arg[2])->l_type = F_UNLCK;
        return 0;
    }
    if (command == F_GETSIG || command == F_GETOWN) { /* these files never signal */
        return 0;
    }
    const bool is_lock = command == F_SETLK || command == F_SETLKW || command == F_OFD_SETLK ||
                         command == F_OFD_SETLKW;
    return is_lock ? 0 : FD_UNHANDLED;
}

static long control_description(struct shm_description *description, const long *arg)
{
    const struct fd_ops *ops = fd_ops_of(description);
    if ((int)arg[1] == F_GETFL) {
        return description->flags;
    }
    if ((description->flags & O_PATH) != 0) {
        return -EBADF;
    }
    switch ((int)arg[1]) {
    case F_SETFL:
        return set_status(description, STATUS_FLAGS, (uint32_t)arg[2]);
    case F_SETOWN:
        description->owner = (int32_t)arg[2];
        return 0;
    case F_ADD_SEALS:
        return (description->flags & O_ACCMODE) == O_RDONLY ? -EPERM : -EINVAL;
    case F_GETOWN:
        return description->owner;
    case F_SETSIG:
        if ((uint32_t)arg[2] > SHM_SIGNAL_MAX) {
            return -EINVAL;
        }
        description->signal = (int32_t)arg[2];
        return 0;
    case F_GETSIG:
        return description->signal;
    case F_SETOWN_EX: {
        const struct f_owner_ex *owner = POINTER(const struct f_owner_ex, arg[2]);
        description->owner = owner->type == F_OWNER_PGRP ? -owner->pid : owner->pid;
        return 0;
    }
    case F_GETOWN_EX:
        *POINTER(struct f_owner_ex, arg[2]) =
            description->owner < 0 ? (struct f_owner_ex){F_OWNER_PGRP, -description->owner}
                                   : (struct f_owner_ex){F_OWNER_PID, description->owner};
        return 0;
    default:
        return ops->fcntl != NULL ? ops->fcntl(description, arg) : FD_UNHANDLED;
    }
}

long sys_fcntl(const long *arg)
{
    const int command = (int)arg[1];
    if (command == F_DUPFD || command == F_DUPFD_CLOEXEC) {
        return assign(REAL(SYS_fcntl, arg[0], command, arg[2]), fd_peek(arg[0]),
                      command == F_DUPFD_CLOEXEC);
    }
    if (command == F_SETFD) {
        return set_cloexec(arg[0], (arg[2] & FD_CLOEXEC) != 0);
    }
    struct shm_description *description = fd_get(arg[0]);
    if (command == F_GETFD) {
        return description != NULL ? descriptor_at(arg[0])->is_cloexec
                                   : REAL(SYS_fcntl, arg[0], F_GETFD);
    }
    const long result =
        description != NULL ? control_description(description, arg) : control_host_file(arg);
    if (result != FD_UNHANDLED) {
        return result;
    }
    const long error = flag_check(FLAGS_FCNTL, command);
    if (error != 0 || flag_class(FLAGS_FCNTL, command) == CLASS_IGNORED) {
        return error;
    }
    return command == F_GETPIPE_SZ || command == F_SETPIPE_SZ ? -EBADF : -EINVAL;
}

long sys_ioctl(const long *arg)
{
    const uint32_t request = (uint32_t)arg[1];
    struct shm_description *description = fd_get(arg[0]);
    long result = FD_UNHANDLED;
    if (description != NULL ? (description->flags & O_PATH) != 0 : !fd_is_open(arg[0])) {
        return -EBADF;
    }
    if (request == FIOCLEX || request == FIONCLEX) {
        return set_cloexec(arg[0], request == FIOCLEX);
    }
    if ((request == FIONBIO || request == FIOASYNC || request == FIONREAD) && arg[2] == 0) {
        return -EFAULT;
    }
    if (description == NULL) {
        if (request == FIONBIO || request == FIONREAD) {
            return REAL(SYS_ioctl, arg[0], request, arg[2]);
        }
    } else if (request == FIONBIO || request == FIOASYNC) {
        return set_status(description, request == FIONBIO ? O_NONBLOCK : O_ASYNC,
                          *POINTER(const int, arg[2]) != 0 ? UINT32_MAX : 0);
    } else if (fd_ops_of(description)->ioctl != NULL) {
        result = fd_ops_of(description)->ioctl(description, arg);
    }
    if (result != FD_UNHANDLED) {
        return result;
    }
    const long error = flag_check(FLAGS_IOCTL, request);
    return error != 0 ? error : request == FICLONE ? -EOPNOTSUPP : -ENOTTY;
}
