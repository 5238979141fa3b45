/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A program for tests/cli/kernel/short_io.sh. The argument selects a behavior, and the exit status
 * tells whether it got the results that it expects. */
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#define ROUNDS  20
#define MESSAGE 100
#define LARGE   9000
#define STREAM  1000000

#define MUST(condition) must(condition, __LINE__)

struct pair {
    int sender;
    int receiver;
};

static char buffer[LARGE];

static void must(bool holds, int line)
{
    if (!holds) {
        (void)fprintf(stderr, "line %d: errno %d\n", line, errno);
        _exit(1);
    }
}

static struct pair connect_pair(int type)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    const int bound = socket(AF_INET, type, 0);
    const int sender = socket(AF_INET, type, 0);
    MUST(bind(bound, (void *)&address, sizeof(address)) == 0);
    MUST(getsockname(bound, (void *)&address, &(socklen_t){sizeof(address)}) == 0);
    MUST(type == SOCK_DGRAM || listen(bound, 1) == 0);
    MUST(connect(sender, (void *)&address, sizeof(address)) == 0);
    MUST(type == SOCK_DGRAM || setsockopt(sender, SOL_TCP, TCP_NODELAY, &(int){1}, 4) == 0);
    return (struct pair){sender, type == SOCK_DGRAM ? bound : accept(bound, NULL, NULL)};
}

/* A new connection on which one message has arrived. */
static struct pair with_message(void)
{
    const struct pair pair = connect_pair(SOCK_STREAM);
    MUST(write(pair.sender, buffer, MESSAGE) == MESSAGE);
    usleep(2000);
    return pair;
}

/* ------------------------------------------------------------------------------------ mistakes */

/* The read waits for its message. */
static void read_once(void)
{
    const struct pair pair = connect_pair(SOCK_STREAM);
    if (fork() == 0) {
        usleep(2000);
        _exit(write(pair.sender, buffer, MESSAGE) != MESSAGE);
    }
    MUST(read(pair.receiver, buffer, LARGE) == MESSAGE);
}

static void read_until_empty(void)
{
    const struct pair pair = with_message();
    long total = 0;
    for (long got = 0; got >= 0; got = recv(pair.receiver, buffer, LARGE, MSG_DONTWAIT)) {
        total += got;
    }
    MUST(total == MESSAGE);
}

/* POLLIN does not tell it that the peer has closed the connection. */
static void read_last(void)
{
    const struct pair pair = with_message();
    MUST(close(pair.sender) == 0);
    usleep(2000);
    MUST(poll(&(struct pollfd){pair.receiver, POLLIN, 0}, 1, 1000) == 1);
    MUST(read(pair.receiver, buffer, LARGE) == MESSAGE);
}

static void read_slowly(void)
{
    read_until_empty();
    usleep(100000);
}

static void write_once(void)
{
    MUST(send(connect_pair(SOCK_STREAM).sender, buffer, LARGE, MSG_DONTWAIT) == LARGE);
}

/* -------------------------------------------------------------------------------- correct uses */

/* It takes a short call as a sign that it must wait for the next edge, as epoll(7) allows. */
static void transfer_by_edges(int file, bool is_sender)
{
    const int epoll = epoll_create1(0);
    struct epoll_event event = {.events = (is_sender ? EPOLLOUT : EPOLLIN) | EPOLLET};
    MUST(fcntl(file, F_SETFL, O_NONBLOCK) == 0);
    MUST(epoll_ctl(epoll, EPOLL_CTL_ADD, file, &event) == 0);
    for (long done = 0; done < STREAM;) {
        const long size = STREAM - done < LARGE ? STREAM - done : LARGE;
        for (long i = 0; is_sender && i < size; i++) {
            buffer[i] = (char)((done + i) % 101);
        }
        const long moved =
            is_sender ? write(file, buffer, (size_t)size) : read(file, buffer, (size_t)size);
        MUST(moved > 0 || (moved < 0 && errno == EAGAIN));
        for (long i = 0; i < moved; i++) {
            MUST(buffer[i] == done++ % 101);
        }
        MUST(moved == size || epoll_wait(epoll, &event, 1, 5000) == 1);
    }
}

static void follow_edges(void)
{
    const struct pair pair = connect_pair(SOCK_STREAM);
    int status = 0;
    if (fork() == 0) {
        transfer_by_edges(pair.sender, true);
        _exit(0);
    }
    transfer_by_edges(pair.receiver, false);
    MUST(wait(&status) > 0 && status == 0);
}

static void rely_on_arrivals(void)
{
    int unread = 0;
    struct pair pair = with_message();
    MUST(recv(pair.receiver, buffer, MESSAGE, MSG_WAITALL) == MESSAGE);

    pair = with_message();
    MUST(read(pair.receiver, buffer, 10) > 0 && ioctl(pair.receiver, FIONREAD, &unread) == 0);
    MUST(unread > 0 && recv(pair.receiver, buffer, LARGE, MSG_DONTWAIT) == unread);

    pair = with_message();
    const long seen = recv(pair.receiver, buffer, LARGE, MSG_PEEK);
    MUST(seen > 0 && recv(pair.receiver, buffer, LARGE, MSG_DONTWAIT) >= seen);

    pair = with_message();
    for (int peeks = 1; recv(pair.receiver, buffer, LARGE, MSG_PEEK) < MESSAGE; peeks++) {
        MUST(peeks < MESSAGE);
    }

    pair = with_message();
    MUST(setsockopt(pair.receiver, SOL_SOCKET, SO_RCVLOWAT, &(int){90}, sizeof(int)) == 0);
    MUST(read(pair.receiver, buffer, LARGE) >= 90);

    pair = with_message();
    MUST(read(pair.receiver, buffer, 10) > 0);
    MUST(poll(&(struct pollfd){pair.receiver, POLLIN, 0}, 1, 0) == 1);
    MUST(recv(pair.receiver, buffer, LARGE, MSG_DONTWAIT) > 0);

    pair = with_message();
    MUST(close(pair.sender) == 0);
    MUST(poll(&(struct pollfd){pair.receiver, POLLRDHUP, 0}, 1, 1000) == 1);
    MUST(read(pair.receiver, buffer, LARGE) == MESSAGE);

    pair = with_message();
    const int epoll = epoll_create1(0);
    struct epoll_event event = {.events = EPOLLRDHUP};
    MUST(epoll_ctl(epoll, EPOLL_CTL_ADD, pair.receiver, &event) == 0 && close(pair.sender) == 0);
    MUST(epoll_wait(epoll, &event, 1, 1000) == 1 && read(pair.receiver, buffer, LARGE) == MESSAGE);
}

static void expect_whole(struct pair pair)
{
    MUST(fcntl(pair.sender, F_SETFL, O_NONBLOCK) == 0);
    MUST(write(pair.sender, buffer, LARGE) == LARGE && read(pair.receiver, buffer, LARGE) == LARGE);
    MUST(close(pair.sender) == 0 && close(pair.receiver) == 0);
}

static void rely_on_linux(void)
{
    int ends[2];
    rely_on_arrivals();
    MUST(write(connect_pair(SOCK_STREAM).sender, buffer, LARGE) == LARGE);
    MUST(send(connect_pair(SOCK_STREAM).sender, buffer, 4096, MSG_DONTWAIT) == 4096);
    expect_whole(connect_pair(SOCK_DGRAM));
    MUST(socketpair(AF_UNIX, SOCK_STREAM, 0, ends) == 0);
    expect_whole((struct pair){ends[1], ends[0]});
    MUST(pipe(ends) == 0);
    expect_whole((struct pair){ends[1], ends[0]});
    const int file = open("file", O_WRONLY | O_CREAT, 0600);
    expect_whole((struct pair){file, open("file", O_RDONLY)});
}

int main(int count, char **arguments)
{
    static const struct {
        const char *name;
        void (*run)(void);
        int rounds;
    } behaviors[] = {
        {"read-once", read_once, ROUNDS},   {"read-until-empty", read_until_empty, ROUNDS},
        {"read-slowly", read_slowly, 1000}, {"write-once", write_once, ROUNDS},
        {"follow-edges", follow_edges, 1},  {"rely-on-linux", rely_on_linux, ROUNDS},
        {"read-last", read_last, ROUNDS}};
    for (size_t i = 0; count == 2 && i < sizeof(behaviors) / sizeof(behaviors[0]); i++) {
        if (strcmp(arguments[1], behaviors[i].name) == 0) {
            for (int round = 0; round < behaviors[i].rounds; round++) {
                usleep(1000);
                behaviors[i].run();
            }
            return 0;
        }
    }
    return 2;
}
