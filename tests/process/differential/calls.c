/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The generated calls and the values of their arguments. No call can block. Modes keep the owner's
 * permissions, so that the results are the same for root and for other users. */
#include "differential.h"

#include <linux/sockios.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/uio.h>
#include <time.h>

#ifndef SYS_fchmodat2
#define SYS_fchmodat2 452
#endif

/* clang-format off */
#define VALUES(type, invalid, ...) \
    {type, (const long[]){__VA_ARGS__}, COUNT(((const long[]){__VA_ARGS__})), invalid}
#define CALL(name, families, weight, makes, ...) \
    {#name, SYS_##name, families, weight, makes, {__VA_ARGS__}}
#define OF(...)             VALUES(NUMBER, 0, __VA_ARGS__)
#define OR(invalid, ...)    VALUES(NUMBER, invalid, __VA_ARGS__)
#define FLAGS(invalid, ...) VALUES(BITS, invalid, __VA_ARGS__)
#define FD(kind)            VALUES(DESCRIPTOR, 0, kind)
#define INT(...)            VALUES(INTEGER, 0, __VA_ARGS__)
#define TO(...)             VALUES(WORDS, 0, __VA_ARGS__)
#define A(type)             {type, NULL, 0, 0}

#define UNKNOWN   0x40000000
#define ZERO      OF(0)
#define NO_WAIT   TO(0, 0)
#define SIZE      OF(0, 1, 3, 8, 8, 100, 1000, 4096, 5000)
#define SMALL     OF(0, 1, 8, 100)
#define AT        OR(-2, 0, 1, 100, 4096, 9000)
#define PARTS     OR(1025, 0, 1, 2, 2, 2)
#define TARGET    OR(-1, 3, 5, 8, 12)
#define CREATION  FLAGS(UNKNOWN, 0, O_CLOEXEC, O_NONBLOCK)
#define SENDING   FLAGS(0, 0, MSG_DONTWAIT, MSG_NOSIGNAL)
#define RECEIVING FLAGS(MSG_OOB, 0, MSG_DONTWAIT, MSG_PEEK, MSG_WAITALL, MSG_CMSG_CLOEXEC)
#define UNIX_TYPE OR(UNKNOWN, SOCK_STREAM, SOCK_STREAM | SOCK_CLOEXEC, SOCK_DGRAM, SOCK_SEQPACKET)
#define MODE      OF(0700, 0755, 0777, 0741)
#define OPENING   OF(O_RDONLY, O_RDWR, O_WRONLY | O_APPEND, O_RDWR | O_CREAT, O_RDWR | O_CREAT, \
                     O_RDWR | O_CREAT | O_EXCL, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, \
                     O_RDWR | O_CREAT | O_APPEND, O_DIRECTORY, O_NOFOLLOW, O_PATH)
#define NOFOLLOW  FLAGS(UNKNOWN, 0, AT_SYMLINK_NOFOLLOW)
#define ACCESS    OR(8, F_OK, R_OK, W_OK, X_OK)
#define SAME      OF(-1)
#define TIMES     TO(1000, 0, 2000, 0)
#define ATTRIBUTE TO(0x612e72657375) /* "user.a" */
#define DIR_PATH  A(DIRECTORY), A(PATH)
#define SOCKET    FD(A_SOCKET)
#define OPTION    OF(SO_REUSEADDR, SO_KEEPALIVE, SO_BROADCAST)
#define KEEPALIVE OF(TCP_KEEPIDLE, TCP_KEEPINTVL, TCP_KEEPCNT, TCP_SYNCNT)

const struct call calls[] = {
    CALL(read, ALL, 80, CLOSED, FD(ANY), A(ROOM), SIZE),
    CALL(write, ALL, 100, CLOSED, FD(ANY), A(DATA), SIZE),
    CALL(write, PIPE, 20, CLOSED, FD(A_PIPE), A(DATA), OF(30000, 65536, 70000)),
    CALL(readv, ALL, 20, CLOSED, FD(ANY), A(ROOM_VECTOR), PARTS),
    CALL(writev, ALL, 20, CLOSED, FD(ANY), A(DATA_VECTOR), PARTS),
    CALL(pread64, PIPE | FILES, 15, CLOSED, FD(ANY), A(ROOM), SIZE, AT),
    CALL(pwrite64, PIPE | FILES, 15, CLOSED, FD(ANY), A(DATA), SIZE, AT),
    CALL(preadv, ALL, 5, CLOSED, FD(ANY), A(ROOM_VECTOR), OF(1, 2), AT),
    CALL(pwritev, ALL, 5, CLOSED, FD(ANY), A(DATA_VECTOR), OF(1, 2), AT),
    CALL(preadv2, ALL, 10, CLOSED, FD(ANY), A(ROOM_VECTOR), OF(1, 2), OR(-2, -1, -1, 5)),
    CALL(pwritev2, ALL, 10, CLOSED, FD(ANY), A(DATA_VECTOR), OF(1, 2), OR(-2, -1, -1, 5), ZERO,
         OF(0, RWF_APPEND)),
    CALL(lseek, ALL, 10, CLOSED, FD(ANY), OF(0, 7, -7, 5000), OR(9, SEEK_SET, SEEK_CUR, SEEK_END)),
    CALL(close, ALL, 40, CLOSED, FD(ANY)),
    CALL(close_range, ALL, 5, CLOSED, OF(6, 9), OR(5, 9, 12), OR(64, 0, 4)),
    CALL(dup, ALL, 10, COPY, FD(ANY)),
    CALL(dup2, ALL, 10, COPY, FD(ANY), TARGET),
    CALL(dup3, ALL, 10, COPY, FD(ANY), TARGET, OR(1, 0, O_CLOEXEC)),
    CALL(fcntl, ALL, 5, COPY, FD(ANY), OF(F_DUPFD, F_DUPFD_CLOEXEC), TARGET),
    CALL(fcntl, ALL, 20, CLOSED, FD(ANY), OR(999, F_GETFD, F_SETFD, F_GETFL), OF(0, 1)),
    CALL(fcntl, ALL, 5, CLOSED, FD(ANY), OF(F_SETFL), FLAGS(0, O_NONBLOCK, O_APPEND, O_RDWR)),
    CALL(fcntl, PIPE, 15, CLOSED, FD(A_PIPE), OF(F_GETPIPE_SZ, F_SETPIPE_SZ), OF(0, 5000, 65536)),
    CALL(ioctl, ALL, 20, CLOSED, FD(ANY), OF(FIONREAD, FIONREAD, FIONBIO, FIOCLEX, FIONCLEX),
         INT(1)),

    CALL(pipe, PIPE, 15, A_PIPE, A(PAIR)),
    CALL(pipe2, PIPE, 40, A_PIPE, A(PAIR), FLAGS(UNKNOWN, 0, O_CLOEXEC, O_NONBLOCK, O_DIRECT)),
    CALL(splice, PIPE, 30, CLOSED, FD(A_PIPE), ZERO, FD(A_PIPE), ZERO, SIZE,
         FLAGS(UNKNOWN, 0, SPLICE_F_NONBLOCK, SPLICE_F_MOVE)),
    CALL(eventfd, PIPE, 5, A_COUNTER, OF(0, 3)),
    CALL(eventfd2, PIPE, 10, A_COUNTER, OF(0, 3), FLAGS(UNKNOWN, 0, EFD_CLOEXEC, EFD_SEMAPHORE)),
    CALL(timerfd_create, PIPE, 10, A_TIMER, OR(99, CLOCK_MONOTONIC, CLOCK_REALTIME), CREATION),
    CALL(timerfd_settime, PIPE, 10, CLOSED, FD(A_TIMER), OR(8, 0), TO(7, 0, 90000, 0),
         A(TIMER_ROOM)),
    CALL(timerfd_settime, PIPE, 5, CLOSED, FD(A_TIMER), ZERO, TO(0, 0, 0, 0), A(TIMER_ROOM)),
    CALL(timerfd_gettime, PIPE, 10, CLOSED, FD(A_TIMER), A(TIMER_ROOM)),
    CALL(signalfd, PIPE, 3, OTHER, SAME, TO(512), OR(4, 8)),
    CALL(signalfd4, PIPE, 3, OTHER, SAME, TO(512), OR(4, 8), CREATION),

    CALL(poll, ALL, 10, CLOSED, A(POLL_SET), OF(0, 3, 3), ZERO),
    CALL(ppoll, ALL, 5, CLOSED, A(POLL_SET), OF(3), NO_WAIT, ZERO, OF(8)),
    CALL(select, ALL, 10, CLOSED, OR(-1, 6, END_FILE), A(SELECT_SET), A(SELECT_SET),
         A(SELECT_SET), NO_WAIT),
    CALL(pselect6, ALL, 5, CLOSED, OR(-1, END_FILE), A(SELECT_SET), A(SELECT_SET), ZERO, NO_WAIT),
    CALL(epoll_create, PIPE | SOCKETS, 5, AN_EPOLL, OR(-1, 1)),
    CALL(epoll_create1, PIPE | SOCKETS, 15, AN_EPOLL, OR(1, 0, EPOLL_CLOEXEC)),
    CALL(epoll_ctl, PIPE | SOCKETS, 60, CLOSED, FD(AN_EPOLL),
         OR(9, EPOLL_CTL_ADD, EPOLL_CTL_ADD, EPOLL_CTL_MOD, EPOLL_CTL_DEL), FD(ANY), A(EVENT)),
    CALL(epoll_wait, PIPE | SOCKETS, 30, CLOSED, FD(AN_EPOLL), A(EVENT_ROOM), OR(-1, 64), ZERO),
    CALL(epoll_pwait, PIPE | SOCKETS, 5, CLOSED, FD(AN_EPOLL), A(EVENT_ROOM), OR(-1, 64), ZERO),
    CALL(epoll_pwait2, PIPE | SOCKETS, 5, CLOSED, FD(AN_EPOLL), A(EVENT_ROOM), OF(64), NO_WAIT),

    CALL(socket, UNIX, 50, A_SOCKET, OF(AF_UNIX), UNIX_TYPE, OR(6, 0)),
    CALL(socket, TCP, 60, A_SOCKET, OF(AF_INET), FLAGS(UNKNOWN, SOCK_STREAM, SOCK_CLOEXEC),
         OF(0, IPPROTO_TCP)),
    CALL(socketpair, UNIX, 25, A_SOCKET, OF(AF_UNIX), UNIX_TYPE, OR(6, 0), A(PAIR)),
    CALL(bind, SOCKETS, 50, CLOSED, SOCKET, A(ADDRESS)),
    CALL(listen, UNIX, 40, CLOSED, SOCKET, OF(0, 1, 64)),
    CALL(listen, TCP, 20, CLOSED, SOCKET, OF(64)),
    CALL(connect, SOCKETS, 100, CLOSED, SOCKET, A(ADDRESS)),
    CALL(accept, SOCKETS, 40, A_SOCKET, SOCKET, A(NAME_ROOM)),
    CALL(accept4, SOCKETS, 40, A_SOCKET, SOCKET, A(NAME_ROOM), A(NONE), CREATION),
    CALL(shutdown, SOCKETS, 30, CLOSED, SOCKET, OR(3, SHUT_RD, SHUT_WR, SHUT_RDWR)),
    CALL(getsockname, SOCKETS, 15, CLOSED, SOCKET, A(NAME_ROOM)),
    CALL(getpeername, SOCKETS, 15, CLOSED, SOCKET, A(NAME_ROOM)),
    CALL(setsockopt, SOCKETS, 10, CLOSED, SOCKET, OF(SOL_SOCKET), OPTION, INT(0, 1, 5), OR(1, 4)),
    CALL(setsockopt, TCP, 10, CLOSED, SOCKET, OF(SOL_SOCKET), OF(SO_LINGER), TO(1), OR(4, 8)),
    CALL(setsockopt, TCP, 10, CLOSED, SOCKET, OF(SOL_TCP), KEEPALIVE, INT(0, 100, 200), OR(1, 4)),
    CALL(getsockopt, SOCKETS, 10, CLOSED, SOCKET, OF(SOL_SOCKET), OPTION, INT(9), INT(4, 8, -1)),
    CALL(getsockopt, SOCKETS, 25, CLOSED, SOCKET, OF(SOL_SOCKET),
         OF(SO_ERROR, SO_ERROR, SO_TYPE, SO_DOMAIN, SO_PROTOCOL, SO_ACCEPTCONN), INT(9), INT(4)),
    CALL(sendto, SOCKETS, 40, CLOSED, SOCKET, A(DATA), SIZE, SENDING),
    CALL(sendto, UNIX, 30, CLOSED, SOCKET, A(DATA), SMALL, SENDING, A(ADDRESS)),
    CALL(recvfrom, SOCKETS, 50, CLOSED, SOCKET, A(ROOM), SIZE, RECEIVING, A(NAME_ROOM)),
    CALL(sendmsg, SOCKETS, 30, CLOSED, SOCKET, A(DATA_MESSAGES), SENDING),
    CALL(recvmsg, SOCKETS, 30, CLOSED, SOCKET, A(ROOM_MESSAGES), RECEIVING),
    CALL(sendmmsg, SOCKETS, 10, CLOSED, SOCKET, A(DATA_MESSAGES), OF(0, 1, 2, 2), SENDING),
    CALL(recvmmsg, SOCKETS, 10, CLOSED, SOCKET, A(ROOM_MESSAGES), OF(1, 2), RECEIVING),

    CALL(open, FILES, 100, A_FILE, A(PATH), OPENING, MODE),
    CALL(openat, FILES, 60, A_FILE, DIR_PATH, OPENING, MODE),
    CALL(creat, FILES, 20, A_FILE, A(PATH), MODE),
    CALL(sendfile, FILES, 15, CLOSED, FD(A_FILE), FD(A_FILE), A(OFFSET), SMALL),
    CALL(copy_file_range, FILES, 15, CLOSED, FD(A_FILE), A(OFFSET), FD(A_FILE), A(OFFSET), SMALL,
         OR(1, 0)),
    CALL(fsync, FILES, 3, CLOSED, FD(ANY)),
    CALL(fdatasync, FILES, 3, CLOSED, FD(ANY)),
    CALL(syncfs, FILES, 0, CLOSED, FD(ANY)),
    CALL(sync, FILES, 0, CLOSED, A(NONE)),
    CALL(ftruncate, FILES, 20, CLOSED, FD(ANY), AT),
    CALL(truncate, FILES, 15, CLOSED, A(PATH), AT),
    CALL(fallocate, FILES, 15, CLOSED, FD(ANY), OF(0, FALLOC_FL_KEEP_SIZE), AT, OR(-1, 1, 5000)),
    CALL(flock, FILES, 20, CLOSED, FD(ANY), OR(LOCK_NB, LOCK_SH | LOCK_NB, LOCK_EX | LOCK_NB,
                                               LOCK_UN)),
    CALL(fcntl, FILES, 30, CLOSED, FD(ANY), OF(F_SETLK, F_OFD_SETLK, F_GETLK, F_OFD_GETLK),
         A(LOCK)),
    CALL(rename, FILES, 25, CLOSED, A(PATH), A(PATH)),
    CALL(renameat, FILES, 10, CLOSED, DIR_PATH, DIR_PATH),
    CALL(renameat2, FILES, 20, CLOSED, DIR_PATH, DIR_PATH,
         OR(3, 0, RENAME_NOREPLACE, RENAME_EXCHANGE)),
    CALL(unlink, FILES, 15, CLOSED, A(PATH)),
    CALL(unlinkat, FILES, 15, CLOSED, DIR_PATH, OR(1, 0, AT_REMOVEDIR)),
    CALL(rmdir, FILES, 15, CLOSED, A(PATH)),
    CALL(mkdir, FILES, 40, CLOSED, A(PATH), MODE),
    CALL(mkdirat, FILES, 15, CLOSED, DIR_PATH, MODE),
    CALL(link, FILES, 15, CLOSED, A(PATH), A(PATH)),
    CALL(linkat, FILES, 10, CLOSED, DIR_PATH, DIR_PATH, OR(1, 0, AT_SYMLINK_FOLLOW)),
    CALL(symlink, FILES, 20, CLOSED, A(PATH), A(PATH)),
    CALL(symlinkat, FILES, 10, CLOSED, A(PATH), DIR_PATH),
    CALL(mknod, FILES, 5, CLOSED, A(PATH), OF(S_IFREG | 0700, S_IFSOCK | 0700)),
    CALL(mknodat, FILES, 5, CLOSED, DIR_PATH, OF(S_IFREG | 0700)),
    CALL(getcwd, FILES, 5, CLOSED, A(OPAQUE), OR(1, 4096)),
    CALL(chdir, FILES, 5, CLOSED, A(PATH)),
    CALL(fchdir, FILES, 5, CLOSED, FD(ANY)),
    CALL(getdents, FILES, 10, CLOSED, FD(ANY), A(LIST_ROOM), OF(4096)),
    CALL(getdents64, FILES, 20, CLOSED, FD(ANY), A(LIST_ROOM), OF(4096)),
    CALL(stat, FILES, 20, CLOSED, A(PATH), A(STAT_ROOM)),
    CALL(lstat, FILES, 20, CLOSED, A(PATH), A(STAT_ROOM)),
    CALL(fstat, FILES, 30, CLOSED, FD(ANY), A(STAT_ROOM)),
    CALL(newfstatat, FILES, 15, CLOSED, DIR_PATH, A(STAT_ROOM), NOFOLLOW),
    CALL(statx, FILES, 15, CLOSED, DIR_PATH, NOFOLLOW, OF(STATX_BASIC_STATS), A(STATX_ROOM)),
    CALL(access, FILES, 5, CLOSED, A(PATH), ACCESS),
    CALL(faccessat, FILES, 5, CLOSED, DIR_PATH, ACCESS),
    CALL(faccessat2, FILES, 5, CLOSED, DIR_PATH, ACCESS, NOFOLLOW),
    CALL(readlink, FILES, 10, CLOSED, A(PATH), A(ROOM), SMALL),
    CALL(readlinkat, FILES, 10, CLOSED, DIR_PATH, A(ROOM), SMALL),
    CALL(statfs, FILES, 5, CLOSED, A(PATH), A(OPAQUE)),
    CALL(fstatfs, FILES, 5, CLOSED, FD(ANY), A(OPAQUE)),
    CALL(umask, FILES, 5, CLOSED, OF(0, 022, 077)),
    CALL(chmod, FILES, 5, CLOSED, A(PATH), MODE),
    CALL(fchmod, FILES, 5, CLOSED, FD(ANY), MODE),
    CALL(fchmodat, FILES, 5, CLOSED, DIR_PATH, MODE),
    CALL(fchmodat2, FILES, 3, CLOSED, DIR_PATH, MODE, OR(UNKNOWN, 0)),
    CALL(getxattr, FILES, 2, CLOSED, A(PATH), ATTRIBUTE, A(OPAQUE), OF(100)),
    CALL(lgetxattr, FILES, 2, CLOSED, A(PATH), ATTRIBUTE, A(OPAQUE), OF(100)),
    CALL(fgetxattr, FILES, 2, CLOSED, FD(A_FILE), ATTRIBUTE, A(OPAQUE), OF(100)),
    CALL(listxattr, FILES, 2, CLOSED, A(PATH), A(OPAQUE), OF(4096)),
    CALL(llistxattr, FILES, 2, CLOSED, A(PATH), A(OPAQUE), OF(4096)),
    CALL(flistxattr, FILES, 2, CLOSED, FD(A_FILE), A(OPAQUE), OF(4096)),
    CALL(chown, FILES, 3, CLOSED, A(PATH), SAME, SAME),
    CALL(lchown, FILES, 3, CLOSED, A(PATH), SAME, SAME),
    CALL(fchown, FILES, 3, CLOSED, FD(ANY), SAME, SAME),
    CALL(fchownat, FILES, 3, CLOSED, DIR_PATH, SAME, SAME, NOFOLLOW),
    CALL(utime, FILES, 3, CLOSED, A(PATH), TO(1000, 3000)),
    CALL(utimes, FILES, 3, CLOSED, A(PATH), TIMES),
    CALL(futimesat, FILES, 3, CLOSED, DIR_PATH, TIMES),
    CALL(utimensat, FILES, 5, CLOSED, DIR_PATH, TIMES, NOFOLLOW),
    CALL(mmap, FILES, 15, CLOSED, ZERO, OF(0, 4096, 4096), FLAGS(0, PROT_READ, PROT_WRITE),
         OF(MAP_SHARED, MAP_PRIVATE), FD(ANY), OR(1, 0)),
};
/* clang-format on */
const size_t call_count = COUNT(calls);
