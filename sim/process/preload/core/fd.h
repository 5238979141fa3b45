/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The descriptor layer. A descriptor of a process refers to an open file description in the shared
 * memory (shm_fd.h), and the kind of the description selects a table of functions.
 *
 * The host's kernel assigns the numbers: each simulated descriptor is backed by a real one, usually
 * a placeholder. A descriptor without a description is a read-only file of the host, and calls on
 * it go to the kernel. */
#ifndef SQUALL_PRELOAD_FD_H
#define SQUALL_PRELOAD_FD_H

#include "sim/process/shm/shm_socket.h"
#include "sim/process/preload/core/preload.h"

#include <sys/stat.h>

#define FD_AT_OFFSET (-1) /* fd_io.offset: use and advance the file offset */

/* A read or a write. The access mode, the number of parts and their sizes have been checked. */
struct fd_io {
    long file; /* the descriptor; another thread may close it while the call blocks */
    const struct iovec *parts;
    int count;
    size_t size;    /* of all parts; may be 0 */
    int64_t offset; /* FD_AT_OFFSET for a kind without `seek` */
    uint32_t flags; /* RWF_* of preadv2(2) */
    bool has_more;  /* see fd_write_piece */
};

/* The functions of one kind. They return a result or -errno. Each may be NULL. */
struct fd_ops {
    /* NULL: EINVAL. */
    long (*read)(struct shm_description *description, const struct fd_io *io);
    long (*write)(struct shm_description *description, const struct fd_io *io);
    /* NULL: lseek(2), pread(2) and pwrite(2) fail with ESPIPE. */
    long (*seek)(struct shm_description *description, int64_t offset, int whence);
    /* The current poll(2) events. NULL: always ready, and epoll_ctl(2) fails with EPERM. */
    uint32_t (*poll)(struct shm_description *description);
    /* `status` is prefilled with the values of an anonymous inode. */
    long (*stat)(struct shm_description *description, struct stat *status);
    /* Requests and commands that fd.c does not handle itself. `arg` are the arguments of the
     * system call. FD_UNHANDLED: the kind does not know this one. */
    long (*ioctl)(struct shm_description *description, const long *arg);
    long (*fcntl)(struct shm_description *description, const long *arg);
    /* mmap(2) of something else than a file. NULL: ENODEV. */
    long (*map)(struct shm_description *description, const long *arg);
    /* `process` has closed one of its descriptors, which releases its record locks. Another
     * process may make this call and the next one. Neither may block. */
    void (*flush)(struct shm_description *description, uint32_t process);
    /* The last reference is gone. */
    void (*close)(struct shm_description *description);
};
#define FD_UNHANDLED (-4096L)

#define FD_KIND(name, ops) extern const struct fd_ops ops;
#include "sim/process/shm/fd_kinds.def"
#undef FD_KIND

/* -------------------------------------------------------------------------------- descriptions */

/* Creates a description with the kind, flags, object, offset and state of `initial`, and returns a
 * descriptor for it or -errno. O_CLOEXEC in the flags goes to the descriptor. A failure does not
 * call `close`. */
long fd_open(const struct shm_description *initial);
/* The same, backed by a real descriptor that the caller has opened, with O_CLOEXEC if the flags
 * have it. A failure closes `file`. A negative `file` is returned unchanged. */
long fd_adopt(long file, const struct shm_description *initial);
/* Creates a description with one reference and no descriptor. NULL: the table is full. */
struct shm_description *fd_new(const struct shm_description *initial);
/* Returns a new descriptor for an existing description, backed by a placeholder, or -errno. */
long fd_install(struct shm_description *description, bool is_cloexec);
/* close(2). */
long fd_close(long file);

/* The description of a descriptor. NULL: it is not open, or it is a file of the host. */
struct shm_description *fd_peek(long file);
/* The same for a call that may block. The description stays open until the system call returns. */
struct shm_description *fd_get(long file);
/* fd_get for one kind. NULL: `*error` is -EBADF, or -wrong_kind for an open descriptor. */
struct shm_description *fd_get_kind(long file, enum fd_kind kind, int wrong_kind, long *error);
/* Lets the calling thread use a description, which may be NULL, as the descriptor FD_LENT. With
 * `never_waits`, all its calls behave as with O_NONBLOCK. */
void fd_lend(struct shm_description *description, bool never_waits);
#define FD_LENT 0x7ffffff0
/* True if the descriptor is open, with or without a description. */
bool fd_is_open(long file);

const struct fd_ops *fd_ops_of(const struct shm_description *description);
/* From 1. It identifies the description while that is open. */
uint32_t fd_index(const struct shm_description *description);
/* References that are not descriptors, such as that of a file mapping. */
void fd_ref(struct shm_description *description);
void fd_unref(struct shm_description *description);

/* fstat(2) of a description. */
long fd_stat(struct shm_description *description, struct stat *status);
/* The `seek` of a kind that accepts lseek(2) and has no offset. */
long fd_seek_nowhere(struct shm_description *description, int64_t offset, int whence);

/* Reads or writes one buffer as pread(2) or pwrite(2) does, or at FD_AT_OFFSET. */
long fd_read(long file, void *data, size_t size, int64_t offset);
long fd_write(long file, const void *data, size_t size, int64_t offset);
/* The same for a piece of a longer transfer. If more follows, TCP sends only full segments. */
long fd_write_piece(long file, struct iovec piece, int64_t offset, bool has_more);
/* These do not reach a file of the host, whose owner and file system would decide the result. */
#define FD_HOST_IGNORED_FLAGS (O_DIRECT | O_NOATIME)
/* Reads from an open file of the host find HOST_DATE in the 32 bits at this offset of its header.
 */
void fd_hide_date(long file, long offset);
/* Sets the size of `io` from its parts. Returns 0, or -errno if they are invalid. */
long fd_io_measure(struct fd_io *io);

/* Copy between a flat buffer and the parts of `io`, starting `skip` bytes into the parts. They
 * return the number of bytes copied. */
size_t fd_io_gather(const struct fd_io *io, size_t skip, void *data, size_t size);
size_t fd_io_scatter(const struct fd_io *io, size_t skip, const void *data, size_t size);

/* ----------------------------------------------------------------------------------- readiness */

/* Reports that these poll(2) events may have occurred. Wakes waiting threads and epoll. */
void fd_notify(const struct shm_description *description, uint32_t events);
/* The same for every description of a kind. */
void fd_notify_kind(enum fd_kind kind, uint32_t events);
/* Blocks until fd_notify for the description, or until the deadline. It may return early, so the
 * caller checks its condition in a loop. Returns 0, -EAGAIN if the deadline has already passed, or
 * RESTART_CALL after a signal. With a deadline other than SHM_NEVER, a signal gives -EINTR. */
long fd_wait(const struct shm_description *description, int64_t until_ns);
/* The same for a set of descriptions, built with shm_wait_bit, and for all timerfds and signalfds.
 * Returns 0 or -EINTR. */
long fd_wait_any(uint64_t descriptions, int64_t until_ns);
/* The poll(2) events of a description. */
uint32_t fd_poll(struct shm_description *description);
/* Calls `look` until it returns something else than 0, or until the deadline. `look` adds the
 * descriptions to wait for to its second argument. A deadline of 0 does not block. */
long fd_poll_until(long (*look)(const long *arg, uint64_t *descriptions), const long *arg,
                   int64_t until_ns);
/* Removes a description from every epoll instance. */
void epoll_forget(struct shm_description *description);
/* Adds an edge-triggered interest that has no descriptor, and returns it. 0: none is free. */
uint32_t epoll_watch(const struct shm_description *epoll, struct shm_description *target,
                     uint32_t events);
void epoll_unwatch(uint32_t interest);
/* Takes an interest off the ready list, if it is there. */
void epoll_unlist(uint32_t interest);
/* Adds 1 to the counter of an eventfd. */
void eventfd_signal(struct shm_description *description);
/* Notifies the timerfds that have expired and the signalfds that have a new signal. */
void timerfd_update(void);
/* The earliest future expiration of any timerfd, or SHM_NEVER. */
int64_t timerfd_next(void);
/* The deadline for fd_wait: 0 with O_NONBLOCK or RWF_NOWAIT, else SHM_NEVER. */
int64_t fd_deadline(const struct shm_description *description, const struct fd_io *io);

/* ----------------------------------------------------------------------------------- processes */

/* Creates the table of a process that squall has started, with descriptors 0 to 2. */
void fd_begin(void);
/* Makes these three the terminal (terminal.c), whose input is this socket. */
void terminal_begin(uint32_t input);
/* Opens /dev/tty. */
long terminal_open(uint32_t flags);
/* Copies a table for a new process. The arguments are process indexes (process_self). Call it
 * directly before the real fork, without passing the turn in between. */
void fd_fork(uint32_t parent, uint32_t child);
/* Closes the descriptors that have FD_CLOEXEC. The kernel closes their backing descriptors. */
void fd_exec(void);
/* Closes all descriptors of a process that ended, or whose fork failed. Any process may call it,
 * and a second call has no effect. It does not block. */
void fd_exit(uint32_t process);

/* The state that a process has in a part of the node's kernel that core/ must not call by name.
 * Each function is called after the one above with the same name, under the same rules. */
struct task_ops {
    void (*begin)(void);
    void (*fork)(uint32_t parent, uint32_t child);
    void (*exit)(uint32_t process);
};
/* The working directory, the umask and record locks. */
extern const struct task_ops file_task_ops;

/* The asynchronous requests of the calling process. */
extern const struct async_process_ops {
    /* It is about to exit. Waits until the disk has the requests that it has submitted. */
    void (*flush)(void);
    /* It has lost its memory and its other threads. Cancels the requests without blocking. */
    void (*exit)(void);
} async_process_ops;

/* The dispatcher brackets each system call with these. fd_call_end releases what fd_get took. */
uint32_t fd_call_begin(void);
void fd_call_end(uint32_t mark);

#endif
