/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks of sockets, pipes and readiness that hold on Linux and under squall.
 *
 *   sockets native    runs the checks on the loopback interface and exits
 *   sockets local     the same as a node
 *   sockets CASE      n1 listens, and n2 checks what it sees of a fault of n1 at 1 s */
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define CHECK(condition)   check(condition, #condition, __LINE__)
#define FAILS(call, error) check((call) == -1 && errno == (error), #call " gives " #error, __LINE__)

static char buffer[1 << 20];
static struct sockaddr_in address;
static volatile sig_atomic_t broken_pipes;
static const struct timeval brief = {0, 20000};

static void check(bool holds, const char *text, int line)
{
    if (!holds) {
        printf("line %d: %s (errno %d)\n", line, text, errno);
        exit(1);
    }
}

static void set(int file, int level, int name, int value)
{
    int stored = 0;
    CHECK(setsockopt(file, level, name, &value, sizeof(value)) == 0);
    CHECK(getsockopt(file, level, name, &stored, &(socklen_t){sizeof(stored)}) == 0);
    CHECK(stored == value);
}

static int tcp(int flags)
{
    return socket(AF_INET, SOCK_STREAM | flags, 0);
}

static int bind_to(int file)
{
    return bind(file, (struct sockaddr *)&address, sizeof(address));
}

static int connect_to(int file)
{
    return connect(file, (struct sockaddr *)&address, sizeof(address));
}

static int events_of(int file, short events, int timeout_ms)
{
    struct pollfd entry = {file, events, 0};
    CHECK(poll(&entry, 1, timeout_ms) >= 0);
    return entry.revents;
}

static int new_listener(int backlog)
{
    const int file = tcp(0);
    address = (struct sockaddr_in){.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    CHECK(bind_to(file) == 0 && listen(file, backlog) == 0);
    CHECK(getsockname(file, (struct sockaddr *)&address, &(socklen_t){sizeof(address)}) == 0);
    return file;
}

static void new_connection(int ends[2])
{
    const int listener = new_listener(1);
    struct sockaddr_in own = {0};
    struct sockaddr_in peer = {0};
    ends[0] = tcp(0);
    CHECK(connect_to(ends[0]) == 0);
    ends[1] = accept(listener, (struct sockaddr *)&peer, &(socklen_t){sizeof(peer)});
    CHECK(getsockname(ends[0], (struct sockaddr *)&own, &(socklen_t){sizeof(own)}) == 0);
    CHECK(peer.sin_addr.s_addr == htonl(INADDR_LOOPBACK) && peer.sin_port == own.sin_port);
    close(listener);
}

static void on_broken_pipe(int signal)
{
    (void)signal;
    broken_pipes++;
}

static void check_endings(void)
{
    int ends[2];
    CHECK(signal(SIGPIPE, on_broken_pipe) != SIG_ERR);
    new_connection(ends);
    close(ends[1]);
    CHECK(read(ends[0], buffer, 1) == 0 && write(ends[0], "a", 1) == 1);
    CHECK(events_of(ends[0], 0, 1000) == (POLLERR | POLLHUP));
    FAILS(send(ends[0], "a", 1, MSG_NOSIGNAL), EPIPE);
    FAILS(write(ends[0], "a", 1), EPIPE);
    CHECK(broken_pipes == 1);
    new_connection(ends);
    void *volatile none = NULL;
    CHECK(write(ends[0], "ab", 2) == 2 && recv(ends[1], none, 2, MSG_TRUNC) == 2);
    CHECK(write(ends[0], "a", 1) == 1 && recv(ends[1], buffer, 2, MSG_PEEK) == 1);
    close(ends[1]);
    FAILS(read(ends[0], buffer, 1), ECONNRESET);
    new_connection(ends);
    setsockopt(ends[1], SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger));
    close(ends[1]);
    FAILS(read(ends[0], buffer, 1), ECONNRESET);
    new_connection(ends);
    close(ends[1]);
    CHECK(read(ends[0], buffer, 1) == 0 && close(ends[0]) == 0);
    FAILS(bind_to(tcp(0)), EADDRINUSE);
}

static void *shut_down_later(void *file)
{
    usleep(20000);
    shutdown(*(int *)file, SHUT_RDWR);
    return NULL;
}

static void check_listeners(void)
{
    int listener = new_listener(1);
    pthread_t thread;
    for (int i = 0; i < 3; i++) {
        const int file = tcp(SOCK_NONBLOCK);
        FAILS(connect_to(file), EINPROGRESS);
        CHECK(events_of(file, POLLOUT, 200) == (i < 2 ? POLLOUT : 0));
    }
    listener = new_listener(1);
    CHECK(pthread_create(&thread, NULL, shut_down_later, &listener) == 0);
    FAILS(accept(listener, NULL, NULL), EINVAL);
    CHECK(pthread_join(thread, NULL) == 0 && close(listener) == 0);
    const int file = tcp(SOCK_NONBLOCK);
    FAILS(connect_to(file), EINPROGRESS);
    CHECK((events_of(file, POLLOUT, 1000) & POLLERR) != 0);
    FAILS(connect_to(file), ECONNREFUSED);
    for (int i = 0; i < 2; i++) {
        listener = tcp(0);
        set(listener, SOL_SOCKET, SO_REUSEPORT, 1);
        CHECK(bind_to(listener) == 0 && listen(listener, 1) == 0);
    }
    FAILS(connect_to(file), EINPROGRESS);
    CHECK(events_of(file, POLLOUT, 1000) == POLLOUT && connect_to(file) == 0);
    FAILS(connect_to(file), EISCONN);
}

static void check_timeouts(void)
{
    const int listener = new_listener(1);
    int ends[2];
    struct timeval left = brief;
    setsockopt(listener, SOL_SOCKET, SO_RCVTIMEO, &brief, sizeof(brief));
    FAILS(accept(listener, NULL, NULL), EAGAIN);
    new_connection(ends);
    set(ends[0], IPPROTO_TCP, TCP_NODELAY, 1);
    setsockopt(ends[0], SOL_SOCKET, SO_RCVTIMEO, &brief, sizeof(brief));
    setsockopt(ends[0], SOL_SOCKET, SO_SNDTIMEO, &brief, sizeof(brief));
    FAILS(read(ends[0], buffer, 1), EAGAIN);
    while (write(ends[0], buffer, sizeof(buffer)) > 0) {
    }
    CHECK(errno == EAGAIN);
    CHECK(select(0, NULL, NULL, NULL, &left) == 0 && left.tv_usec == 0);
}

/* A child writes more than any buffer holds, and is killed while it has its end open. */
static void check_transfer(const int ends[2], bool is_socket)
{
    const pid_t child = fork();
    if (child == 0) {
        CHECK(write(ends[1], buffer, sizeof(buffer)) == (ssize_t)sizeof(buffer));
        pause();
    }
    close(ends[1]);
    for (size_t done = 0; done < sizeof(buffer);) {
        const ssize_t got = is_socket ? recv(ends[0], buffer, sizeof(buffer), MSG_WAITALL)
                                      : read(ends[0], buffer, sizeof(buffer));
        CHECK(is_socket ? got == (ssize_t)sizeof(buffer) : got > 0);
        done += (size_t)got;
    }
    CHECK(kill(child, SIGKILL) == 0 && read(ends[0], buffer, 1) == 0);
    CHECK(waitpid(child, NULL, 0) == child);
}

static void check_unix(void)
{
    struct sockaddr_un name = {AF_UNIX, ""};
    int ends[2];
    int pair[2];
    (void)snprintf(name.sun_path + 1, sizeof(name.sun_path) - 1, "squall-test-%d", getpid());
    pair[0] = socket(AF_UNIX, SOCK_DGRAM, 0);
    pair[1] = socket(AF_UNIX, SOCK_DGRAM, 0);
    CHECK(bind(pair[0], (struct sockaddr *)&name, sizeof(name)) == 0);
    CHECK(connect(pair[1], (struct sockaddr *)&name, sizeof(name)) == 0 && pipe(ends) == 0);
    _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(int))] = "";
    struct iovec part = {buffer, 3};
    struct msghdr message = {NULL, 0, &part, 1, control, sizeof(control), 0};
    struct cmsghdr *header = (struct cmsghdr *)(void *)control;
    *header = (struct cmsghdr){CMSG_LEN(sizeof(int)), SOL_SOCKET, SCM_RIGHTS};
    memcpy(CMSG_DATA(header), &ends[1], sizeof(int));
    CHECK(sendmsg(pair[1], &message, 0) == 3 && close(ends[1]) == 0);
    CHECK(events_of(ends[0], POLLIN, 0) == 0);
    part.iov_len = 2;
    CHECK(recvmsg(pair[0], &message, 0) == 2 && message.msg_flags == MSG_TRUNC);
    memcpy(&ends[1], CMSG_DATA(header), sizeof(int));
    CHECK(write(ends[1], "a", 1) == 1 && close(ends[1]) == 0);
    CHECK(events_of(ends[0], POLLIN, 0) == (POLLIN | POLLHUP));
    static char *volatile nowhere = NULL; /* the socket must stay usable after this fault */
    CHECK(write(pair[1], "a", 1) == 1 && write(pair[1], "b", 1) == 1);
    FAILS(read(pair[0], nowhere, 1), EFAULT);
    CHECK(read(pair[0], buffer, 1) == 1);
}

static void watch(int epoll, int file, uint32_t events)
{
    CHECK(epoll_ctl(epoll, EPOLL_CTL_ADD, file, &(struct epoll_event){events, {.fd = file}}) == 0);
}

/* The descriptor of the next event, or -1. */
static int next_ready(int epoll)
{
    struct epoll_event event;
    return epoll_wait(epoll, &event, 1, 0) == 1 ? event.data.fd : -1;
}

static void check_epoll(void)
{
    const int inner = epoll_create1(0);
    const int outer = epoll_create1(0);
    const int first = eventfd(1, 0);
    const int second = eventfd(1, 0);
    int ends[2];
    watch(outer, inner, EPOLLIN | EPOLLONESHOT);
    CHECK(next_ready(outer) == -1);
    watch(inner, first, EPOLLIN);
    watch(inner, second, EPOLLIN);
    for (int i = 0; i < 4; i++) {
        CHECK(next_ready(inner) == (i % 2 == 0 ? first : second));
        CHECK(next_ready(outer) == (i == 0 ? inner : -1));
    }
    FAILS(epoll_ctl(inner, EPOLL_CTL_ADD, outer, &(struct epoll_event){0}), ELOOP);
    watch(outer, first, EPOLLIN | EPOLLET);
    CHECK(next_ready(outer) == first);
    CHECK(next_ready(outer) == -1);
    CHECK(eventfd_write(first, 1) == 0 && next_ready(outer) == first && pipe(ends) == 0);
    watch(outer, ends[0], 0);
    CHECK(close(ends[1]) == 0 && next_ready(outer) == ends[0]);
}

/* The full window of the peer keeps data unsent. */
static void check_unsent_limit(void)
{
    int ends[2];
    long total = 0;
    new_connection(ends);
    set(ends[0], SOL_TCP, TCP_NOTSENT_LOWAT, 1000);
    set(ends[0], SOL_TCP, TCP_NODELAY, 1);
    for (long sent; (sent = send(ends[0], buffer, sizeof(buffer), MSG_DONTWAIT)) > 0 ||
                    events_of(ends[0], POLLOUT, 100) != 0;) {
        total += sent > 0 ? sent : 0;
    }
    CHECK(total > 1000 && total < (long)sizeof(buffer));
    set(ends[0], SOL_TCP, TCP_NOTSENT_LOWAT, sizeof(buffer));
    CHECK(events_of(ends[0], POLLOUT, 0) == POLLOUT);
    set(ends[0], SOL_TCP, TCP_NOTSENT_LOWAT, 1000);
    CHECK(events_of(ends[0], POLLOUT, 0) == 0);
    CHECK(recv(ends[1], buffer, (size_t)total, MSG_WAITALL) == total);
    CHECK(events_of(ends[0], POLLOUT, 5000) == POLLOUT);
    close(ends[0]);
    close(ends[1]);
}

/* A writer fills a corked segment, even beyond that limit. */
static void check_corked_limit(int flags)
{
    int ends[2];
    new_connection(ends);
    set(ends[0], SOL_TCP, TCP_NOTSENT_LOWAT, 1000);
    set(ends[0], SOL_TCP, TCP_CORK, flags == 0);
    for (int i = 0; i < 10; i++) {
        CHECK(send(ends[0], buffer, 8000, MSG_DONTWAIT | flags) == 8000);
    }
    close(ends[0]);
    close(ends[1]);
}

/* The time of a message is that of its arrival, and precedes the credentials. */
static void check_timestamp(int type)
{
    int ends[2];
    struct timespec times[3];
    _Alignas(struct cmsghdr) char control[128];
    struct msghdr message = {NULL, 0, &(struct iovec){buffer, 1}, 1, control, sizeof(control), 0};
    CHECK(socketpair(AF_UNIX, type, 0, ends) == 0);
    set(ends[1], SOL_SOCKET, SO_TIMESTAMPNS, 1);
    set(ends[1], SOL_SOCKET, SO_PASSCRED, 1);
    clock_gettime(CLOCK_REALTIME, &times[0]);
    CHECK(write(ends[0], "a", 1) == 1);
    clock_gettime(CLOCK_REALTIME, &times[2]);
    usleep(1000);
    CHECK(recvmsg(ends[1], &message, 0) == 1);
    const struct cmsghdr *header = CMSG_FIRSTHDR(&message);
    CHECK(header != NULL && header->cmsg_type == SCM_TIMESTAMPNS);
    memcpy(&times[1], CMSG_DATA(header), sizeof(times[1]));
    for (int i = 0; i < 2; i++) {
        const long seconds = times[i + 1].tv_sec - times[i].tv_sec;
        CHECK(seconds > 0 || (seconds == 0 && times[i + 1].tv_nsec >= times[i].tv_nsec));
    }
    close(ends[0]);
    close(ends[1]);
}

static void check_local(void)
{
    check_unsent_limit();
    check_corked_limit(0);
    check_corked_limit(MSG_MORE);
    check_timestamp(SOCK_DGRAM);
    check_timestamp(SOCK_SEQPACKET);
    int ends[2];
    check_endings();
    check_listeners();
    check_timeouts();
    check_unix();
    check_epoll();
    CHECK(pipe(ends) == 0);
    check_transfer(ends, false);
    CHECK(socketpair(AF_UNIX, SOCK_STREAM, 0, ends) == 0);
    check_transfer(ends, true);
    new_connection(ends);
    check_transfer(ends, true);
}

static void check_peer(const char *name, int file)
{
    const time_t start = time(NULL);
    usleep(strcmp(name, "pause") == 0 ? 2000000 : 100000);
    if (strcmp(name, "loopback") == 0) {
        FAILS(connect_to(file), ECONNREFUSED);
        return;
    }
    CHECK(connect_to(file) == 0);
    if (strcmp(name, "pause") == 0) {
        CHECK(write(file, buffer, sizeof(buffer) / 8) > 0);
    } else if (strcmp(name, "fin") == 0) {
        CHECK(read(file, buffer, 1) == 0);
    } else if (strcmp(name, "reset") == 0) {
        CHECK(write(file, "a", 1) == 1);
        FAILS(read(file, buffer, 1), ECONNRESET);
    } else if (strcmp(name, "keepalive") == 0) {
        set(file, SOL_SOCKET, SO_KEEPALIVE, 1);
        set(file, IPPROTO_TCP, TCP_KEEPIDLE, 2);
        set(file, IPPROTO_TCP, TCP_KEEPINTVL, 1);
        set(file, IPPROTO_TCP, TCP_KEEPCNT, 2);
        FAILS(read(file, buffer, 1), ETIMEDOUT);
    } else {
        set(file, IPPROTO_TCP, TCP_USER_TIMEOUT, 1500);
        CHECK(sleep(2) == 0 && write(file, "a", 1) == 1);
        FAILS(read(file, buffer, 1), ETIMEDOUT);
    }
    CHECK(time(NULL) - start <= 5);
}

int main(int count, char **words)
{
    char host[16] = "";
    CHECK(count == 2 && gethostname(host, sizeof(host) - 1) <= 0);
    if (strcmp(words[1], "native") == 0 || strcmp(words[1], "local") == 0) {
        check_local();
    } else {
        const int file = tcp(0);
        address = (struct sockaddr_in){AF_INET, htons(7000), {inet_addr("10.0.0.1")}, {0}};
        CHECK(strcmp(host, "n1") == 0 || strcmp(host, "n2") == 0);
        if (strcmp(host, "n1") == 0) {
            address.sin_addr.s_addr =
                strcmp(words[1], "loopback") == 0 ? htonl(INADDR_LOOPBACK) : 0;
            set(file, SOL_SOCKET, SO_REUSEADDR, 1);
            CHECK(bind_to(file) == 0 && listen(file, 1) == 0 && accept(file, NULL, NULL) >= 0);
            pause();
        }
        check_peer(words[1], file);
    }
    puts("all checks passed");
    return 0;
}
