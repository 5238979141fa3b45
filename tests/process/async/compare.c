/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 *   compare uring|aio
 *
 * Makes fixed and random asynchronous requests, and prints lines that begin with "@". They are the
 * same on Linux and under squall, because they do not depend on the order of completions. */
#include "ring.h"

#include <poll.h>
#include <sys/eventfd.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <time.h>

#define ROUNDS    400
#define LINKS_MAX 6
#define ROOM      64
#define CLOSED    99 /* a descriptor */
#define GROUP     7

static int file;
static int ends[2]; /* of a pipe */
static int pair[2];
static char room[RING_ENTRIES][ROOM];
static char provided[4][8];
static const char text[ROOM] = "abcdefghijklmnopqrstuvwxyz0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ";
static const struct __kernel_timespec moment = {0, 200000};
static const struct __kernel_timespec hour = {3600, 0};

static uint32_t below(uint32_t bound)
{
    static uint64_t state = 1;
    state = (state * 6364136223846793005U) + 1442695040888963407U;
    return (uint32_t)(((state >> 32) * bound) >> 32);
}

static void show(const char *name, long result)
{
    printf("@ %s = %ld\n", name, result);
}

/* ------------------------------------------------------------------------------------ io_uring */

/* Prints completions by their user data, which is below RING_ENTRIES. */
static void collect(const char *name, uint32_t count)
{
    char lines[RING_ENTRIES][2 * ROOM] = {""};
    for (uint32_t i = 0; i < count; i++) {
        const struct completion done = ring_wait();
        char *line = lines[done.user_data];
        (void)snprintf(line + strlen(line), sizeof(lines[0]) - strlen(line), " %d/%x", done.res,
                       done.flags & ~IORING_CQE_F_SOCK_NONEMPTY);
    }
    printf("@ %s:", name);
    for (uint32_t i = 0; i < RING_ENTRIES; i++) {
        if (lines[i][0] != '\0') {
            printf(" [%u%s %.*s]", i, lines[i], ROOM, room[i]);
        }
    }
    printf(" %.32s\n", provided[0]);
    memset(room, 0, sizeof(room));
}

static struct io_uring_sqe make_transfer(uint32_t index)
{
    static struct iovec parts[RING_ENTRIES][2];
    static const uint8_t opcodes[] = {IORING_OP_READ,  IORING_OP_READV,  IORING_OP_READ_FIXED,
                                      IORING_OP_WRITE, IORING_OP_WRITEV, IORING_OP_WRITE_FIXED};
    const uint32_t kind = below(sizeof(opcodes));
    struct io_uring_sqe entry = {.opcode = opcodes[kind], .addr = ADDRESS(room[index])};
    entry.len = 1 + below(ROOM / 2);
    entry.fd = below(16) != 0 ? file : CLOSED;
    entry.off = below(4) != 0 ? below(200) : UINT64_MAX;
    if (kind >= 3) {
        memcpy(room[index], text + below(ROOM / 2), entry.len);
    }
    if (kind % 3 == 1) {
        parts[index][0] = (struct iovec){room[index], 1};
        parts[index][1] = (struct iovec){room[index] + 1, entry.len - 1};
        entry.addr = ADDRESS(parts[index]);
        entry.len = 2;
    }
    if (below(3) == 0) { /* the file has the index 0, and the index 1 is empty */
        entry.flags = IOSQE_FIXED_FILE;
        entry.fd = entry.fd == file ? 0 : 1;
    }
    return entry;
}

/* None of these requests waits for another. */
static struct io_uring_sqe make_entry(uint32_t index)
{
    const uint64_t own = ADDRESS(room[index]);
    const uint32_t size = 1 + below(ROOM / 2);
    const uint64_t name = ADDRESS(below(2) != 0 ? "one" : "two");
    const struct io_uring_sqe entries[] = {
        {IORING_OP_RECV, IOSQE_BUFFER_SELECT, .fd = pair[0], .buf_group = GROUP,
         .msg_flags = MSG_DONTWAIT},
        {IORING_OP_POLL_ADD, .fd = ends[1], .poll32_events = POLLOUT},
        {IORING_OP_RECV, .fd = pair[0], .addr = own, .len = size, .msg_flags = MSG_DONTWAIT},
        {IORING_OP_WRITE, .fd = ends[1], .addr = ADDRESS(text), .len = size},
        {IORING_OP_WRITE, .fd = ends[0], .addr = ADDRESS(text), .len = size},
        {IORING_OP_SEND, .fd = pair[1], .addr = ADDRESS(text), .len = size},
        {IORING_OP_PROVIDE_BUFFERS, .fd = 1, .addr = ADDRESS(provided[size % 4]), .len = 8,
         .off = size % 4, .buf_group = GROUP},
        {IORING_OP_NOP, .fd = -1},
        {IORING_OP_FSYNC, .fd = file, .fsync_flags = size % 2},
        {IORING_OP_FALLOCATE, .fd = file, .addr = size, .off = 200},
        {IORING_OP_TIMEOUT, .addr = ADDRESS(&moment), .len = 1},
        {IORING_OP_ASYNC_CANCEL, .addr = RING_ENTRIES},
    };
    /* Whether the errors of these fail a link depends on the version of Linux. */
    const struct io_uring_sqe on_paths[] = {
        {IORING_OP_MKDIRAT, IOSQE_IO_HARDLINK, .fd = AT_FDCWD, .addr = name, .len = 0700},
        {IORING_OP_UNLINKAT, IOSQE_IO_HARDLINK, .fd = AT_FDCWD, .addr = name,
         .unlink_flags = AT_REMOVEDIR},
        {IORING_OP_RENAMEAT, IOSQE_IO_HARDLINK, .fd = AT_FDCWD, .addr = name,
         .len = (uint32_t)AT_FDCWD, .addr2 = ADDRESS("two")},
    };
    const uint32_t count = sizeof(entries) / sizeof(entries[0]);
    const uint32_t choice = below(2 * count);
    return choice < count       ? entries[choice]
           : choice < count + 3 ? on_paths[choice - count]
                                : make_transfer(index);
}

static void run_chain(void)
{
    const uint32_t count = 1 + below(LINKS_MAX);
    for (uint32_t i = 0; i < count; i++) {
        struct io_uring_sqe entry = make_entry(i);
        entry.user_data = i;
        entry.flags |= below(3) == 0 ? IOSQE_IO_LINK : IOSQE_IO_HARDLINK;
        ring_add(&entry);
    }
    collect("chain", count);
}

static void compare_waits(void)
{
    const int counter = eventfd(0, EFD_NONBLOCK);
    RING_ADD(READ, .fd = counter, .addr = ADDRESS(room[8]), .len = 8, .user_data = 1);
    RING_ADD(TIMEOUT, .addr = ADDRESS(&hour), .len = 1, .user_data = 2);
    RING_ADD(POLL_ADD, .fd = counter, .poll32_events = POLLIN, .user_data = 3);
    RING_ADD(ASYNC_CANCEL, .addr = 1, .user_data = 4);
    RING_ADD(TIMEOUT_REMOVE, .addr = 2, .user_data = 5);
    RING_ADD(POLL_REMOVE, .addr = 3, .user_data = 6);
    collect("cancel", 6);
    RING_ADD(TIMEOUT, .addr = ADDRESS(&hour), .len = 1, .off = 1, .user_data = 1);
    RING_ADD(NOP, .user_data = 2);
    collect("counted timeout", 2);
    for (uint32_t is_date = 0; is_date < 2; is_date++) {
        struct timespec now;
        clock_gettime(is_date ? CLOCK_REALTIME : CLOCK_MONOTONIC, &now);
        const uint32_t flags = IORING_TIMEOUT_ABS | (is_date ? IORING_TIMEOUT_REALTIME : 0);
        const struct timespec later = {now.tv_sec + 3600, 0};
        const struct timespec delay = {8, 0};
        RING_ADD(TIMEOUT, .addr = ADDRESS(&delay), .len = 1, .user_data = 4);
        RING_ADD(TIMEOUT, .addr = ADDRESS(&later), .len = 1, .timeout_flags = flags,
                 .user_data = 1);
        RING_ADD(TIMEOUT, .flags = IOSQE_IO_HARDLINK, .addr = ADDRESS(&now), .len = 1,
                 .timeout_flags = flags, .user_data = 2);
        RING_ADD(TIMEOUT_REMOVE, .flags = IOSQE_IO_HARDLINK, .addr = 1, .user_data = 3);
        RING_ADD(TIMEOUT_REMOVE, .addr = 4, .user_data = 5);
        collect("absolute timeouts", 5);
    }
    RING_ADD(TIMEOUT, .addr = ADDRESS(&moment), .len = 1, .user_data = 1);
    RING_ADD(NOP, .flags = IOSQE_IO_DRAIN, .user_data = 2);
    RING_ADD(NOP, .user_data = 3);
    for (int i = 0; i < 3; i++) {
        show("drain", (long)ring_wait().user_data);
    }
    show("eventfd", ring_register(IORING_REGISTER_EVENTFD, &counter, 1));
    RING_ADD(FSYNC, .fd = file);
    show("enter", ring_enter(0));
    show("signaled", poll(&(struct pollfd){counter, POLLIN, 0}, 1, -1));
    collect("sync", 1);
    show("no eventfd", ring_register(IORING_UNREGISTER_EVENTFD, NULL, 0));
    for (uint64_t i = 0; i < 3L * RING_ENTRIES; i++) {
        RING_ADD(NOP, .user_data = i);
        ring_enter(0);
    }
    for (int i = 0; i < 3 * RING_ENTRIES; i++) {
        show("overflow", (long)ring_wait().user_data);
    }
}

static void compare_connections(void)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    struct iovec part = {room[1], 10};
    struct msghdr message = {.msg_iov = &part, .msg_iovlen = 1};
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    require(bind(listener, (struct sockaddr *)&address, sizeof(address)) == 0 &&
                getsockname(listener, (struct sockaddr *)&address, &(socklen_t){sizeof(address)}) ==
                    0 &&
                listen(listener, 4) == 0,
            "listen");
    RING_ADD(ACCEPT, .fd = listener, .file_index = 2, .user_data = 1);
    RING_ADD(SOCKET, .flags = IOSQE_IO_LINK, .fd = AF_INET, .off = SOCK_STREAM, .file_index = 3,
             .user_data = 2);
    RING_ADD(CONNECT, .flags = IOSQE_FIXED_FILE, .fd = 2, .addr = ADDRESS(&address),
             .addr2 = sizeof(address), .user_data = 3);
    collect("connect", 3);
    RING_ADD(RECVMSG, .flags = IOSQE_FIXED_FILE, .fd = 1, .addr = ADDRESS(&message),
             .msg_flags = MSG_WAITALL, .user_data = 1);
    for (uint64_t i = 0; i < 2; i++) {
        RING_ADD(SEND, .flags = IOSQE_FIXED_FILE | IOSQE_IO_HARDLINK, .fd = 2,
                 .addr = ADDRESS(text + i), .len = 5, .user_data = 2 + i);
        RING_ADD(TIMEOUT, .flags = IOSQE_IO_HARDLINK, .addr = ADDRESS(&moment), .len = 1);
    }
    RING_ADD(SHUTDOWN, .flags = IOSQE_FIXED_FILE, .fd = 2, .len = SHUT_WR, .user_data = 4);
    collect("two parts", 6);
    RING_ADD(RECV, .flags = IOSQE_FIXED_FILE | IOSQE_IO_HARDLINK, .fd = 1, .addr = ADDRESS(room[1]),
             .len = 1, .user_data = 1);
    RING_ADD(CLOSE, .flags = IOSQE_IO_LINK, .file_index = 2, .user_data = 2);
    RING_ADD(CLOSE, .file_index = 2, .user_data = 3);
    collect("end", 3);
}

static void compare_uring(void)
{
    const int files[] = {file, -1, -1};
    struct statx status = {0};
    show("no entries", result_of(syscall(SYS_io_uring_setup, 0, &(struct io_uring_params){0})));
    require(ring_open(0) >= 0, "io_uring_setup");
    RING_ADD(RECV, .flags = IOSQE_IO_LINK, .fd = pair[0], .addr = ADDRESS(room[0]), .len = 1);
    RING_ADD(LINK_TIMEOUT, .addr = ADDRESS(&moment), .len = 1, .user_data = 1);
    collect("expired link", 2);
    RING_ADD(NOP, .flags = IOSQE_IO_LINK);
    RING_ADD(LINK_TIMEOUT, .addr = ADDRESS(&hour), .len = 1, .user_data = 1);
    collect("punctual link", 2);
    show("no ring", result_of(syscall(SYS_io_uring_enter, file, 0, 0, 0, NULL, 0L)));
    show("files", ring_register(IORING_REGISTER_FILES, files, 3));
    show("files again", ring_register(IORING_REGISTER_FILES, files, 3));
    show("buffers", ring_register(IORING_REGISTER_BUFFERS, &(struct iovec){room, sizeof(room)}, 1));
    RING_ADD(READ_FIXED, .fd = file, .addr = ADDRESS(provided), .len = 1);
    collect("outside the buffer", 1);
    RING_ADD(NOP, .flags = IOSQE_IO_LINK, .user_data = 1);
    RING_ADD(FSYNC, .fd = file, .fsync_flags = 2, .user_data = 2);
    collect("invalid link", 2);
    compare_connections();
    for (int round = 0; round < ROUNDS; round++) {
        run_chain();
    }
    compare_waits();
    RING_ADD(STATX, .fd = AT_FDCWD, .addr = ADDRESS("file"), .len = STATX_SIZE,
             .addr2 = ADDRESS(&status));
    collect("statx", 1);
    show("size", (long)status.stx_size);
}

/* ----------------------------------------------------------------------------------- Linux AIO */

static void run_control(int counter)
{
    static const uint16_t opcodes[] = {IOCB_CMD_PREAD,   IOCB_CMD_PWRITE, IOCB_CMD_PREADV,
                                       IOCB_CMD_PWRITEV, IOCB_CMD_FSYNC,  IOCB_CMD_FDSYNC,
                                       IOCB_CMD_NOOP};
    const uint32_t kind = below(sizeof(opcodes) / sizeof(opcodes[0]));
    const struct iovec part = {room[0], 1 + below(ROOM / 2)};
    struct iocb control = {.aio_data = kind, .aio_lio_opcode = opcodes[kind]};
    memcpy(room[0], text + below(ROOM / 2), ROOM / 2);
    control.aio_fildes = below(8) != 0 ? file : below(2) != 0 ? CLOSED : ends[1];
    if (kind < 4 || below(8) == 0) {
        control.aio_buf = kind < 2 ? ADDRESS(part.iov_base) : ADDRESS(&part);
        control.aio_nbytes = kind < 2 ? part.iov_len : 1;
        control.aio_offset = below(16) != 0 ? (int64_t)below(300) : -1;
    }
    if (below(2) == 0) {
        control.aio_flags = IOCB_FLAG_RESFD;
        control.aio_resfd = below(8) != 0 ? counter : file;
    }
    const long submitted = aio_submit(&control);
    const struct io_event event = submitted == 1 ? aio_wait() : (struct io_event){0};
    eventfd_t signals = 0;
    if (submitted == 1 && control.aio_flags != 0) {
        eventfd_read(counter, &signals);
    }
    printf("@ %u = %ld %lld %llu %d %lu %s\n", kind, submitted, event.res, event.data,
           event.obj == ADDRESS(&control), signals, room[0]);
}

static void compare_aio(void)
{
    const int counter = eventfd(0, 0);
    const aio_context_t context = aio_open();
    const volatile uint32_t *ring = NULL;
    struct io_event event;
    struct iocb wait = {.aio_lio_opcode = IOCB_CMD_POLL, .aio_fildes = ends[0], .aio_buf = POLLIN};
    memcpy((void *)&ring, &context, sizeof(context));
    show("magic", ring[4]);
    show("no events", result_of(syscall(SYS_io_setup, 0, &(aio_context_t){0})));
    show("poll", aio_submit(&wait));
    show("early", result_of(syscall(SYS_io_pgetevents, context, 1L, 1L, &event, &moment, NULL)));
    show("cancel", result_of(syscall(SYS_io_cancel, context, &wait, &event)));
    show("canceled", aio_wait().res);
    show("cancel again", result_of(syscall(SYS_io_cancel, context, &wait, &event)));
    show("poll", aio_submit(&wait));
    show("write", write(ends[1], "x", 1));
    show("readable", aio_wait().res & POLLIN);
    for (int round = 0; round < ROUNDS; round++) {
        run_control(counter);
    }
    show("unread", (long)ring[3] - ring[2]);
    show("poll",
         aio_submit(&(struct iocb){.aio_lio_opcode = IOCB_CMD_POLL, .aio_fildes = counter}));
    show("destroy", result_of(syscall(SYS_io_destroy, context)));
    show("destroy again", result_of(syscall(SYS_io_destroy, context)));
    show("submit", aio_submit(&wait));
}

int main(int count, char **words)
{
    alarm(30); /* a missing completion ends the program */
    setlinebuf(stdout);
    file = open("file", O_RDWR | O_CREAT | O_TRUNC, 0600);
    require(count == 2 && file >= 0 && pipe(ends) == 0 &&
                socketpair(AF_UNIX, SOCK_STREAM, 0, pair) == 0,
            "start");
    (strcmp(words[1], "uring") == 0 ? compare_uring : compare_aio)();
    return 0;
}
