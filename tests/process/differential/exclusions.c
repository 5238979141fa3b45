/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Everything that is not compared, each with its reason. "limit" is a known difference of squall.
 * "host" is a result that varies between versions of Linux or between file systems. "peer" is a
 * call that would block the sequence or race with the peer. */
#include "differential.h"

#include <linux/sockios.h>
#include <sys/uio.h>
#include <sys/un.h>

static enum kind kind_of(long file)
{
    return file >= 0 && file < END_FILE ? kinds[file] : CLOSED;
}

static bool has_type(long file, mode_t type)
{
    struct stat status;
    return fstat((int)file, &status) == 0 && (status.st_mode & S_IFMT) == type;
}

static bool is_fifo(const char *path)
{
    struct stat status;
    return stat(path, &status) == 0 && S_ISFIFO(status.st_mode);
}

static bool is_same_file(long file, long other)
{
    struct stat status[2];
    return fstat((int)file, &status[0]) == 0 && fstat((int)other, &status[1]) == 0 &&
           status[0].st_ino == status[1].st_ino;
}

static bool is_removed(long file)
{
    struct stat status;
    return fstat((int)file, &status) == 0 && status.st_nlink == 0;
}

static bool has_peer(long file)
{
    struct sockaddr_un name;
    return getpeername((int)file, (struct sockaddr *)&name, &(socklen_t){sizeof(name)}) == 0;
}

static bool writes_above_8_bytes(long number, const long *arg)
{
    const struct iovec *parts = (const struct iovec *)arg[1];
    if (number == SYS_writev || number == SYS_pwritev2) {
        return parts[0].iov_len > 8 || parts[1].iov_len > 8;
    }
    return number == SYS_write && arg[2] > 8;
}

static bool sends_nothing(long number, const long *arg)
{
    const struct mmsghdr *messages = (const struct mmsghdr *)arg[1];
    for (int i = 0; i < 2 && (number == SYS_sendmsg || number == SYS_sendmmsg); i++) {
        const struct iovec *parts = messages[i].msg_hdr.msg_iov;
        if (parts[0].iov_len + parts[1].iov_len == 0) {
            return true;
        }
    }
    return (number == SYS_write || number == SYS_sendto) && arg[2] == 0;
}

static bool has_fixed_port(long file)
{
    struct sockaddr_in own = {0};
    getsockname((int)file, (struct sockaddr *)&own, &(socklen_t){sizeof(own)});
    return own.sin_port != 0 && ntohs(own.sin_port) < EPHEMERAL;
}

/* The socket remembers its first listen or connect in IP_TTL, so that its copies know it too. */
static const char *tcp_exclusion_of(long number, const long *arg)
{
    enum { LISTENED = 201, CONNECTED };
    const long file = arg[0];
    if (number == SYS_shutdown && has_ipv6 && has_fixed_port(file) && has_peer(file)) {
        return "limit: TIME_WAIT begins only when the socket is closed";
    }
    if (number == SYS_connect && has_ipv6 && has_fixed_port(file)) {
        return "limit: a socket cannot connect to itself, and may repeat the ports of a connection";
    }
    if (has_peer(file) || option_of(file, SOL_SOCKET, SO_ACCEPTCONN) != 0) {
        return NULL;
    }
    const int past = option_of(file, SOL_IP, IP_TTL);
    if (number == SYS_listen || number == SYS_connect) {
        const int role = number == SYS_listen ? LISTENED : CONNECTED;
        if (past >= LISTENED && past != role) {
            return "host: a socket may be unable to change between listening and connecting";
        }
        setsockopt((int)file, SOL_IP, IP_TTL, &role, sizeof(role));
    }
    if (number == SYS_shutdown) {
        return "limit: a failed shutdown does not affect the next connection";
    }
    if (number == SYS_getsockname && past >= LISTENED) {
        return "limit: a socket keeps its local address after a reset";
    }
    return NULL;
}

/* The socket remembers in SO_OOBINLINE that it has sent. */
static const char *datagram_exclusion_of(long number, const long *arg)
{
    if (number == SYS_write || number == SYS_writev || number == SYS_pwritev2 ||
        number == SYS_sendto || number == SYS_sendmsg || number == SYS_sendmmsg) {
        setsockopt((int)arg[0], SOL_SOCKET, SO_OOBINLINE, &(int){1}, sizeof(int));
    }
    if (number == SYS_bind && option_of(arg[0], SOL_SOCKET, SO_OOBINLINE) == 1) {
        return "limit: a datagram carries the name that its sender had when it was sent";
    }
    if (number == SYS_shutdown && arg[1] != SHUT_RD) {
        return "host: a later send reports EPIPE before or after a missing destination";
    }
    return NULL;
}

static bool is_readable(long file)
{
    return poll(&(struct pollfd){(int)file, POLLIN, 0}, 1, 0) == 1;
}

/* Connects a socket to its peer again, if it has one. */
static bool renew_route(long file)
{
    struct sockaddr_in6 peer;
    return getpeername((int)file, (struct sockaddr *)&peer, &(socklen_t){sizeof(peer)}) != 0 ||
           connect((int)file, (struct sockaddr *)&peer, sizeof(peer)) == 0;
}

static bool is_ipv4(const struct sockaddr_in6 *address)
{
    return address->sin6_family == AF_INET || IN6_IS_ADDR_V4MAPPED(&address->sin6_addr);
}

/* Whether a socket connects to the other family than that of its peer, or leaves a mapped peer. */
static bool changes_family(long file, const struct sockaddr_in6 *to)
{
    struct sockaddr_in6 peer = {0};
    return getpeername((int)file, (struct sockaddr *)&peer, &(socklen_t){sizeof(peer)}) == 0 &&
           (to->sin6_family == AF_UNSPEC ? peer.sin6_family == AF_INET6 && is_ipv4(&peer)
                                         : is_ipv4(&peer) != is_ipv4(to));
}

static const char *udp_exclusion_of(long number, const long *arg)
{
    const bool sets = number == SYS_setsockopt;
    if (number == SYS_connect && changes_family(arg[0], (const void *)arg[1])) {
        return "limit: a socket forgets the own address that it had for an earlier peer";
    }
    if ((number == SYS_connect && option_of(arg[0], SOL_SOCKET, SO_REUSEADDR) == 1) ||
        (sets && arg[1] == SOL_SOCKET && arg[2] == SO_REUSEADDR && *(const int *)arg[3] == 0)) {
        return "host: the choice among connected sockets of one port varies";
    }
    if (sets && arg[1] == SOL_SOCKET && arg[2] == SO_BROADCAST && *(const int *)arg[3] == 0 &&
        has_peer(arg[0])) {
        return "limit: a connected socket still needs SO_BROADCAST for each send";
    }
    if (sets && arg[1] == SOL_SOCKET && (arg[2] == SO_BINDTODEVICE || arg[2] == SO_BINDTOIFINDEX) &&
        option_of(arg[0], SOL_SOCKET, SO_BINDTOIFINDEX) != 0) {
        return "host: a change of the interface needs CAP_NET_RAW";
    }
    if (number == SYS_getsockopt && arg[1] != SOL_SOCKET &&
        arg[2] == (arg[1] == SOL_IP ? IP_MTU : IPV6_MTU) && !renew_route(arg[0])) {
        return "limit: IP_MTU also has a value while Linux has no cached route";
    }
    if (sets && arg[1] != SOL_SOCKET &&
        arg[2] == (arg[1] == SOL_IP ? IP_PKTINFO : IPV6_RECVPKTINFO) && is_readable(arg[0])) {
        return "limit: IP_PKTINFO also describes datagrams that arrived before it was set";
    }
    return NULL;
}

static bool selects_path_descriptor(const long *arg)
{
    for (int set = 1; set <= 3; set++) {
        for (int file = FIRST_FILE; arg[set] != 0 && file < END_FILE; file++) {
            if ((*(const long *)arg[set] >> file & 1) != 0 && kinds[file] != CLOSED &&
                (fcntl(file, F_GETFL) & O_PATH) != 0) {
                return true;
            }
        }
    }
    return false;
}

/* Whether the second path of a call is empty, or relative to a closed descriptor. */
static bool lacks_second_path(long number, const long *arg)
{
    if (number == SYS_renameat || number == SYS_renameat2 || number == SYS_linkat) {
        return *(const char *)arg[3] == '\0' || (arg[2] != AT_FDCWD && kind_of(arg[2]) == CLOSED);
    }
    return (number == SYS_rename || number == SYS_link) && *(const char *)arg[1] == '\0';
}

static bool renames_onto_parent(long number, const long *arg)
{
    const bool is_plain = number == SYS_rename;
    if (!is_plain && number != SYS_renameat && number != SYS_renameat2) {
        return false;
    }
    const char *slash = strrchr((const char *)arg[is_plain ? 0 : 1], '/');
    const bool is_in_subdirectory = !is_plain && arg[0] != AT_FDCWD;
    return slash != NULL && (strcmp((const char *)arg[is_plain ? 1 : 3], "d/") == 0 ||
                             (is_in_subdirectory && slash[1] == '\0'));
}

static bool has_removed_file(void)
{
    long file = 0;
    while (file < END_FILE && !(has_type(file, S_IFREG) && is_removed(file) && file > 2)) {
        file++;
    }
    return file < END_FILE;
}

static const char *file_exclusion_of(long number, const long *arg)
{
    if (number == SYS_creat && is_fifo((const char *)arg[0])) {
        return "peer: only the peer may block";
    }
    if (number == SYS_openat && (arg[2] & O_DIRECT) != 0 && is_fifo((const char *)arg[1])) {
        return "limit: an open FIFO causes no events, and Linux opens it before it fails";
    }
    if (number == SYS_sendfile && has_type(arg[1], S_IFIFO)) {
        return "limit: sendfile fails with EINVAL unless its input is seekable";
    }
    if (number == SYS_sendfile && is_same_file(arg[0], arg[1])) {
        return "host: the result of an overlapping copy depends on the page cache";
    }
    if (number == SYS_readahead && has_type(arg[0], S_IFDIR)) {
        return "limit: readahead accepts a directory";
    }
    if (number == SYS_lseek && has_type(arg[0], S_IFDIR)) {
        return "host: the offsets of a directory depend on the file system";
    }
    if (number == SYS_fcntl && arg[1] == F_OFD_GETLK &&
        ((const struct flock *)arg[2])->l_type == F_UNLCK) {
        return "host: only recent kernels accept a query for F_UNLCK";
    }
    if ((number == SYS_select || number == SYS_pselect6) && selects_path_descriptor(arg)) {
        return "limit: select fails with EBADF for an O_PATH descriptor";
    }
    if ((number == SYS_rmdir || (number == SYS_unlinkat && arg[2] != 0)) && has_removed_file()) {
        return "limit: an open, removed file does not delay IN_DELETE_SELF of its directory";
    }
    if (renames_onto_parent(number, arg)) {
        return "host: for a file, it fails with ENOTDIR or with ENOTEMPTY";
    }
    if ((number == SYS_renameat || number == SYS_renameat2) && is_removed(arg[0])) {
        return "limit: ENOENT of a removed directory precedes an error in the second path";
    }
    if (number == SYS_openat && (arg[2] & O_CREAT) != 0 && is_removed(arg[0]) &&
        strchr((const char *)arg[1], '/') != NULL) {
        return "limit: ENOENT of a removed directory precedes EISDIR of a trailing slash";
    }
    if (lacks_second_path(number, arg)) {
        return "limit: this error precedes an error in the first path";
    }
    return NULL;
}

static bool is_one_of(long number, const long *numbers, size_t count)
{
    while (count > 0 && numbers[count - 1] != number) {
        count--;
    }
    return count > 0;
}

/* The peer has made its descriptors blocking, and it wakes up while a call is still in progress. */
static const char *peer_exclusion_of(long number)
{
    static const long harmless[] = {SYS_close, SYS_dup,        SYS_dup2,        SYS_shutdown,
                                    SYS_poll,  SYS_select,     SYS_epoll_ctl,   SYS_listen,
                                    SYS_flock, SYS_epoll_wait, SYS_getpeername, SYS_fstat};
    for (int file = FIRST_FILE; file < END_FILE; file++) {
        if ((picked >> file & 1) != 0 && !is_one_of(number, harmless, COUNT(harmless)) &&
            (fcntl(file, F_GETFL) & O_NONBLOCK) == 0) {
            return "peer: the descriptor blocks";
        }
    }
    return number == SYS_sendmmsg || number == SYS_close_range ? "peer: it could run halfway"
                                                               : NULL;
}

/* Whether another listener has the port of this socket. */
static bool shares_port(long file)
{
    struct sockaddr_in own = {0};
    struct sockaddr_in other = {0};
    getsockname((int)file, (struct sockaddr *)&own, &(socklen_t){sizeof(own)});
    for (int i = FIRST_FILE; i < END_FILE; i++) {
        if (option_of(i, SOL_SOCKET, SO_ACCEPTCONN) == 1 &&
            getsockname(i, (struct sockaddr *)&other, &(socklen_t){sizeof(other)}) == 0 &&
            other.sin_port == own.sin_port) {
            return true;
        }
    }
    return false;
}

static const char *option_exclusion_of(long number, const long *arg)
{
    if (number == SYS_getsockopt && arg[1] == SOL_SOCKET &&
        (arg[2] == SO_SNDBUF || arg[2] == SO_RCVBUF) &&
        option_of(arg[0], SOL_SOCKET, (int)arg[2]) != SEND_BUFFER) {
        return "host: the default size of a buffer is configurable";
    }
    if (number == SYS_ioctl && (arg[1] == SIOCOUTQ || arg[1] == SIOCOUTQNSD) && !has_peer(arg[0]) &&
        option_of(arg[0], SOL_SOCKET, SO_ACCEPTCONN) == 0) {
        return "limit: SIOCOUTQ does not count bytes that a reset has discarded";
    }
    if (number == SYS_ioctl && arg[1] == FIOASYNC && kind_of(arg[0]) != A_PIPE) {
        return "limit: FIOASYNC succeeds for every kind of descriptor";
    }
    if (number == SYS_listen && family == TCP && option_of(arg[0], SOL_SOCKET, SO_REUSEPORT) == 1 &&
        shares_port(arg[0])) {
        return "host: a hash selects one of the listeners of a port";
    }
    return NULL;
}

const char *exclusion_of(const struct call *call, const long *arg)
{
    const long number = call->number;
    const char *reason = peer_exists() ? peer_exclusion_of(number) : NULL;
    reason = reason != NULL ? reason : option_exclusion_of(number, arg);
    if (reason != NULL) {
        return reason;
    }
    if (kind_of(arg[0]) == A_SOCKET && family == TCP) {
        return tcp_exclusion_of(number, arg);
    }
    if (kind_of(arg[0]) == A_SOCKET && family == UDP) {
        return udp_exclusion_of(number, arg);
    }
    if (kind_of(arg[0]) == A_SOCKET && option_of(arg[0], SOL_SOCKET, SO_TYPE) == SOCK_DGRAM) {
        return datagram_exclusion_of(number, arg);
    }
    if (kind_of(arg[0]) == A_SOCKET && sends_nothing(number, arg) &&
        option_of(arg[0], SOL_SOCKET, SO_TYPE) == SOCK_SEQPACKET) {
        return "host: closing with an unread empty packet may or may not reset the peer";
    }
    if ((number == SYS_recvmsg || number == SYS_recvmmsg) &&
        (arg[number == SYS_recvmsg ? 2 : 3] & MSG_PEEK) != 0 &&
        option_of(arg[0], SOL_SOCKET, SO_TYPE) == SOCK_STREAM) {
        return "limit: a peek at a Unix stream sees no descriptors beyond the returned data";
    }
    if (number == SYS_ioctl && arg[1] != FIONBIO && kind_of(arg[0]) == AN_EPOLL) {
        return "host: it fails with ENOTTY or with EINVAL";
    }
    if (kind_of(arg[0]) == A_COUNTER && writes_above_8_bytes(number, arg)) {
        return "host: an eventfd ignores or rejects the extra bytes";
    }
    return family == FILES ? file_exclusion_of(number, arg) : NULL;
}
