/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Measures TCP between two hosts, in squall or on Linux. `transport serve` is the server.
 * `transport HOST CASE NUMBER` is a client, which prints "result: N" and exits.
 *
 *   bulk     milliseconds to receive NUMBER bytes from a server that closes after its last write
 *   fixed    the same with a SO_SNDBUF of 128 KiB
 *   stream   the same with TCP_CORK and nonblocking writes
 *   tail     the same from a server that leaves TCP_CORK set, and the connection open
 *   ending   the same for one write with MSG_MORE
 *   trailing the same after a write of 100 bytes without the flag. `rushed` adds TCP_NODELAY.
 *   chunks   the same for writes of 16 KiB with MSG_MORE
 *   whole    the same for one write between setting and clearing TCP_CORK
 *   piece    the bytes that the first read of a reply with NUMBER bytes returns
 *   greet    how many connections the server has accepted after NUMBER connects
 *   fill     the bytes that the client can write to a server that does not read. NUMBER is the
 *            SO_SNDBUF of the client, or 0.
 *   unsent   SIOCOUTQNSD after the same. NUMBER is the TCP_NOTSENT_LOWAT of the client, or 0.
 *   writable 1 if a socket with that option is writable after 24,000 bytes, 2 s after its start
 *   lost     the bytes that arrive if the server closes with unread data after NUMBER bytes
 *   silent, keepalive, half
 *            the milliseconds until a read fails. The client reads NUMBER bytes after 2 s, and the
 *            server then sends no more. With `half`, the client has shut down its side.
 *   crowd    the MiB that NUMBER connections within the client's host buffer
 *   late     the bytes that arrive if the client writes after the server has sent NUMBER bytes and
 *            closed
 *   orphan   the bytes that arrive within 1 s of each other, if the client starts to read after
 *            2 s. The server has closed after NUMBER bytes. An end of file must follow only all.
 *   stale    the bytes that arrive of 200,000, if the client starts to read after NUMBER seconds.
 *            With `shut`, it has shut down its side.
 *   parting, impatient, abort
 *            1 if the client learns within 300 s that the server has closed after NUMBER ms.
 *            With `impatient`, the server has a TCP_USER_TIMEOUT of 3 s. With `abort`, it resets.
 *   linger   the milliseconds of a close after 2 s, with an SO_LINGER of NUMBER seconds
 *   unacked  tcpi_unacked, 1 s after the client has sent NUMBER bytes after 2 s
 *   resent   RetransSegs of /proc/net/snmp at that time
 *   mix      the milliseconds for NUMBER echoed writes with random sizes, options and pauses
 *   overflow how many of NUMBER connections a listener with a backlog of 1 serves
 *   nagle, nodelay, quickack, cork, more, vector, corked, sendfile
 *            the mean microseconds of NUMBER requests, whose replies have a header and a body */
#include <errno.h>
#include <linux/sockios.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

#define PORT        7000
#define SMALL_PORT  7001
#define BLOCK_BYTES 65536
#define PERIOD      251 /* byte N of a stream has the value N % PERIOD */
#define PART_BYTES  100
#define FILE_BYTES  32768
#define CLIENTS_MAX 64
#define CROWD_MAX   128
#define STALE_BYTES 200000
#define ODD_BYTES   7001 /* no multiple of a segment */

#define RETRANS_SEGS_COLUMN 12

#define CHECK(condition) check(condition, __LINE__)

struct request {
    char name[16];
    long number;
};

static uint8_t pattern[BLOCK_BYTES + PERIOD];
static uint8_t block[BLOCK_BYTES];
static uint8_t reply[STALE_BYTES];

static void check(bool holds, int line)
{
    if (!holds) {
        printf("line %d failed, errno %d\n", line, errno);
        exit(1);
    }
}

static bool is(const struct request *request, const char *name)
{
    return strcmp(request->name, name) == 0;
}

static long now_us(void)
{
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * 1000000 + time.tv_nsec / 1000;
}

static void set_tcp(int link, int option, int value)
{
    CHECK(setsockopt(link, SOL_TCP, option, &value, sizeof(value)) == 0);
}

static void send_pattern(int link, long size)
{
    for (long done = 0; done < size;) {
        const long part = size - done < BLOCK_BYTES ? size - done : BLOCK_BYTES;
        const long count = send(link, pattern + done % PERIOD, (size_t)part, 0);
        CHECK(count > 0);
        done += count;
    }
}

/* Reads once, and checks the bytes at this position of the stream. */
static long receive_pattern(int link, long position)
{
    const long count = recv(link, block, BLOCK_BYTES, 0);
    CHECK(count <= 0 || memcmp(block, pattern + position % PERIOD, (size_t)count) == 0);
    return count;
}

static long receive_all(int link)
{
    long done = 0;
    for (long count = 1; count > 0; done += count > 0 ? count : 0) {
        count = receive_pattern(link, done);
    }
    return done;
}

/* --------------------------------------------------------------------------------------- server */

static int listen_on(uint16_t port, int backlog)
{
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    const struct sockaddr_in own = {.sin_family = AF_INET, .sin_port = htons(port)};
    CHECK(setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)) == 0);
    CHECK(bind(listener, (const struct sockaddr *)&own, sizeof(own)) == 0);
    CHECK(listen(listener, backlog) == 0);
    return listener;
}

static void reply_in_parts(int link, const struct request *request)
{
    if (is(request, "sendfile")) {
        const int file = memfd_create("reply", 0);
        CHECK(write(file, pattern, FILE_BYTES) == FILE_BYTES);
        CHECK(sendfile(link, file, &(off_t){0}, BLOCK_BYTES) == FILE_BYTES);
        close(file);
        return;
    }
    if (is(request, "vector")) {
        const struct iovec parts[] = {{pattern, PART_BYTES}, {pattern, PART_BYTES}};
        CHECK(writev(link, parts, 2) == 2L * PART_BYTES);
        return;
    }
    if (is(request, "cork") || is(request, "corked")) {
        set_tcp(link, TCP_CORK, 1);
    }
    CHECK(send(link, pattern, PART_BYTES, is(request, "more") ? MSG_MORE : 0) == PART_BYTES);
    CHECK(send(link, pattern, PART_BYTES, 0) == PART_BYTES);
    if (is(request, "cork")) {
        set_tcp(link, TCP_CORK, 0);
    }
}

/* Accepts slowly, so that the accept queue overflows. */
static void serve_slowly(int link, long clients)
{
    const int listener = listen_on(SMALL_PORT, 1);
    CHECK(send(link, pattern, 1, 0) == 1);
    struct pollfd files[] = {{listener, POLLIN, 0}, {link, POLLIN, 0}};
    for (long i = 0; i < clients && poll(files, 2, -1) > 0 && files[1].revents == 0; i++) {
        usleep(100000);
        const int client = accept(listener, NULL, NULL);
        (void)send(client, pattern, 1, MSG_NOSIGNAL);
        close(client);
    }
    close(listener);
}

static bool is_silent(const struct request *request)
{
    return is(request, "silent") || is(request, "keepalive") || is(request, "half");
}

static bool is_parting(const struct request *request)
{
    return is(request, "parting") || is(request, "impatient") || is(request, "abort");
}

static void set_linger(int link, struct linger linger)
{
    CHECK(setsockopt(link, SOL_SOCKET, SO_LINGER, &linger, sizeof(linger)) == 0);
}

/* Like nginx, it writes until EAGAIN and then waits for the socket. */
static void send_without_blocking(int link, long size)
{
    for (long done = 0; done < size;) {
        const long part = size - done < ODD_BYTES ? size - done : ODD_BYTES;
        const long count = send(link, pattern + done % PERIOD, (size_t)part, MSG_DONTWAIT);
        CHECK(count > 0 || poll(&(struct pollfd){link, POLLOUT, 0}, 1, -1) == 1);
        done += count > 0 ? count : 0;
    }
}

static bool is_flagged(const struct request *request)
{
    return is(request, "ending") || is(request, "trailing") || is(request, "rushed") ||
           is(request, "chunks") || is(request, "whole");
}

static void write_flagged(int link, const struct request *request)
{
    const long first = is(request, "trailing") || is(request, "rushed") ? PART_BYTES : 0;
    const long size = is(request, "chunks") ? 16384 : request->number - first;
    CHECK(request->number <= STALE_BYTES);
    set_tcp(link, TCP_NODELAY, is(request, "rushed"));
    set_tcp(link, TCP_CORK, is(request, "whole"));
    send_pattern(link, first);
    for (long done = first; done < request->number; done += size) {
        CHECK(send(link, reply, (size_t)size, is(request, "whole") ? 0 : MSG_MORE) == size);
    }
    if (is(request, "whole")) {
        set_tcp(link, TCP_CORK, 0);
    }
    sleep(1);
}

static void answer(int link, const struct request *request, long accepted)
{
    if (is(request, "fixed")) {
        CHECK(setsockopt(link, SOL_SOCKET, SO_SNDBUF, &(int){128 << 10}, sizeof(int)) == 0);
        send_pattern(link, request->number);
    } else if (is(request, "stream") || is(request, "tail")) {
        set_tcp(link, TCP_CORK, 1);
        send_without_blocking(link, request->number);
        usleep(is(request, "tail") ? 1000000 : 0);
    } else if (is_flagged(request)) {
        write_flagged(link, request);
    } else if (is(request, "bulk") || is(request, "piece") || is(request, "lost") ||
               is(request, "late") || is(request, "orphan")) {
        send_pattern(link, request->number);
    } else if (is_silent(request)) {
        send_pattern(link, request->number);
        pause();
    } else if (is(request, "greet")) {
        CHECK(send(link, &accepted, sizeof(accepted), 0) == sizeof(accepted));
    } else if (is(request, "stale") || is(request, "shut")) {
        send_pattern(link, STALE_BYTES);
    } else if (is_parting(request)) {
        set_tcp(link, TCP_USER_TIMEOUT, is(request, "impatient") ? 3000 : 0);
        set_linger(link, (struct linger){is(request, "abort"), 0});
        usleep((useconds_t)request->number * 1000);
    } else if (is(request, "fill") || is(request, "linger") || is(request, "unacked") ||
               is(request, "resent") || is(request, "unsent") || is(request, "writable")) {
        sleep(5);
    } else if (is(request, "overflow")) {
        serve_slowly(link, request->number);
    } else if (is(request, "mix")) {
        for (long count = 0; (count = recv(link, block, BLOCK_BYTES, 0)) > 0;) {
            CHECK(send(link, block, (size_t)count, 0) == count);
        }
    } else {
        set_tcp(link, TCP_NODELAY, is(request, "nodelay"));
        while (recv(link, block, 1, 0) == 1) {
            reply_in_parts(link, request);
        }
    }
}

static void serve(void)
{
    const int listener = listen_on(PORT, 16);
    for (long accepted = 0;;) {
        const int link = accept(listener, NULL, NULL);
        struct request request;
        CHECK(link >= 0);
        if (recv(link, &request, sizeof(request), MSG_WAITALL) == sizeof(request)) {
            answer(link, &request, ++accepted);
        }
        close(link);
    }
}

/* --------------------------------------------------------------------------------------- client */

static struct sockaddr_in server;

static int connect_to(uint16_t port, int flags, int buffer_bytes)
{
    const int link = socket(AF_INET, SOCK_STREAM | flags, 0);
    server.sin_port = htons(port);
    CHECK(buffer_bytes == 0 ||
          setsockopt(link, SOL_SOCKET, SO_SNDBUF, &buffer_bytes, sizeof(buffer_bytes)) == 0);
    CHECK(connect(link, (const struct sockaddr *)&server, sizeof(server)) == 0 ||
          errno == EINPROGRESS);
    return link;
}

/* The case `lost` adds a byte that the server does not read. */
static int ask(const struct request *request)
{
    const int link = connect_to(PORT, 0, is(request, "fill") ? (int)request->number : 0);
    memcpy(block, request, sizeof(*request));
    CHECK(send(link, block, sizeof(*request) + is(request, "lost"), 0) > 0);
    return link;
}

static long greet(const struct request *request)
{
    long accepted = 0;
    for (long i = 0; i < request->number; i++) {
        const int link = ask(request);
        CHECK(recv(link, &accepted, sizeof(accepted), MSG_WAITALL) == sizeof(accepted));
        close(link);
        sleep(2);
    }
    return accepted;
}

static long fill(int link)
{
    long done = 0;
    while (poll(&(struct pollfd){link, POLLOUT, 0}, 1, 1000) == 1) {
        for (long count = 0; (count = send(link, pattern, BLOCK_BYTES, MSG_DONTWAIT)) > 0;) {
            done += count;
        }
    }
    return done;
}

static long count_unsent(int link)
{
    int bytes = 0;
    CHECK(fill(link) > 0 && ioctl(link, SIOCOUTQNSD, &bytes) == 0);
    return bytes;
}

static long is_writable_later(int link)
{
    sleep(2);
    send_pattern(link, 24000);
    return poll(&(struct pollfd){link, POLLOUT, 0}, 1, 300);
}

static long overflow(int link, long count)
{
    int clients[CLIENTS_MAX];
    long served = 0;
    CHECK(count <= CLIENTS_MAX && recv(link, block, 1, 0) == 1);
    for (long i = 0; i < count; i++) {
        clients[i] = connect_to(SMALL_PORT, SOCK_NONBLOCK, 0);
    }
    for (long i = 0; i < count; i++) {
        served += poll(&(struct pollfd){clients[i], POLLIN, 0}, 1, 40000) == 1 &&
                  recv(clients[i], block, 1, 0) == 1;
    }
    return served;
}

static void await_error(int link, const struct request *request)
{
    CHECK(setsockopt(link, SOL_SOCKET, SO_KEEPALIVE, &(int){is(request, "keepalive")},
                     sizeof(int)) == 0);
    sleep(2);
    CHECK(!is(request, "half") || shutdown(link, SHUT_WR) == 0);
    errno = 0;
    CHECK(receive_all(link) == request->number);
    CHECK(errno == (is(request, "half") ? ECONNRESET : ETIMEDOUT));
}

/* All buffers grow before any is full. */
static long crowd(long count)
{
    const int listener = listen_on(SMALL_PORT, CROWD_MAX);
    int links[CROWD_MAX];
    long done = 0;
    CHECK(count <= CROWD_MAX);
    for (long i = 0; i < count; i++) {
        links[i] = connect_to(SMALL_PORT, 0, 0);
    }
    for (long before = -1; done > before;) {
        before = done;
        for (long i = 0; i < count; i++) {
            const long sent = send(links[i], pattern, BLOCK_BYTES, MSG_DONTWAIT);
            done += sent > 0 ? sent : 0;
        }
    }
    close(listener);
    return done >> 20;
}

static uint32_t draw(uint32_t limit)
{
    static uint64_t state;
    CHECK(state != 0 || getentropy(&state, sizeof(state)) == 0);
    state = state * 6364136223846793005U + 1442695040888963407U;
    return (uint32_t)(state >> 33) % limit;
}

/* Every byte must come back, whatever the options were when it was written. */
static void mix(int link, long writes)
{
    static const int options[] = {TCP_NODELAY, TCP_CORK, TCP_QUICKACK};
    long sent = 0;
    long received = 0;
    while (writes > 0) {
        struct pollfd file = {link, POLLIN | POLLOUT, 0};
        CHECK(poll(&file, 1, -1) == 1);
        if ((file.revents & POLLOUT) != 0) {
            const int option = options[draw(3)];
            set_tcp(link, option, (int)draw(2));
            const size_t size = 1 + draw(1U << draw(17));
            const long count = send(link, pattern + sent % PERIOD, size,
                                    MSG_DONTWAIT | (draw(4) == 0 ? MSG_MORE : 0));
            CHECK(count > 0 || errno == EAGAIN);
            sent += count > 0 ? count : 0;
            writes--;
            usleep(draw(8) == 0 ? draw(1U << draw(19)) : 0);
        }
        if ((file.revents & POLLIN) != 0 && ((file.revents & POLLOUT) == 0 || draw(4) == 0)) {
            const long count = receive_pattern(link, received);
            CHECK(count > 0);
            received += count;
        }
    }
    CHECK(shutdown(link, SHUT_WR) == 0);
    for (long count = 0; (count = receive_pattern(link, received)) > 0;) {
        received += count;
    }
    CHECK(received == sent);
}

static void exchange(int link, const struct request *request)
{
    for (long i = 0; i < request->number; i++) {
        CHECK(send(link, pattern, 1, 0) == 1);
        if (is(request, "quickack")) {
            set_tcp(link, TCP_QUICKACK, 1);
        }
        const long size = is(request, "sendfile") ? FILE_BYTES : 2L * PART_BYTES;
        CHECK(recv(link, block, (size_t)size, MSG_WAITALL) == size);
    }
}

static long receive_later(int link, long size)
{
    CHECK(setsockopt(link, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){1, 0},
                     sizeof(struct timeval)) == 0);
    sleep(2);
    errno = 0;
    const long done = receive_all(link);
    CHECK(errno == (done == size ? 0 : EAGAIN));
    return done;
}

static long close_slowly(int link, long linger_s)
{
    set_linger(link, (struct linger){1, (int)linger_s});
    sleep(2);
    const long start_us = now_us();
    CHECK(close(link) == 0);
    return (now_us() - start_us) / 1000;
}

static long count_unacked(int link, long size)
{
    struct tcp_info info;
    sleep(2);
    send_pattern(link, size);
    sleep(1);
    CHECK(getsockopt(link, SOL_TCP, TCP_INFO, &info, &(socklen_t){sizeof(info)}) == 0);
    return info.tcpi_unacked;
}

static long count_resent(int link, long size)
{
    char text[4096] = "";
    long value = -1;
    count_unacked(link, size);
    FILE *file = fopen("/proc/net/snmp", "r");
    CHECK(file != NULL && fread(text, 1, sizeof(text) - 1, file) > 0 && fclose(file) == 0);
    char *at = strstr(text, "\nTcp: 1 ");
    CHECK(at != NULL);
    at += strlen("\nTcp:");
    for (int column = 0; column < RETRANS_SEGS_COLUMN; column++) {
        value = strtol(at, &at, 10);
    }
    return value;
}

static long measure(const struct request *request)
{
    if (is(request, "greet")) {
        return greet(request);
    }
    if (is(request, "crowd")) {
        return crowd(request->number);
    }
    const int link = ask(request);
    const long start_us = now_us();
    if (is(request, "piece")) {
        const long count = receive_pattern(link, 0);
        while (recv(link, block, BLOCK_BYTES, 0) > 0) {
        }
        return count;
    }
    if (is(request, "orphan")) {
        return receive_later(link, request->number);
    }
    if (is(request, "unsent") || is(request, "writable")) {
        set_tcp(link, TCP_NOTSENT_LOWAT, (int)request->number);
        return is(request, "unsent") ? count_unsent(link) : is_writable_later(link);
    }
    if (is(request, "stale") || is(request, "shut")) {
        CHECK(is(request, "stale") || shutdown(link, SHUT_WR) == 0);
        sleep((unsigned)request->number);
        return receive_all(link);
    }
    if (is_parting(request)) {
        return poll(&(struct pollfd){link, POLLIN, 0}, 1, 300000);
    }
    if (is(request, "resent")) {
        return count_resent(link, request->number);
    }
    if (is(request, "linger") || is(request, "unacked")) {
        return (is(request, "linger") ? close_slowly : count_unacked)(link, request->number);
    }
    if (is(request, "late")) {
        sleep(2);
        CHECK(send(link, pattern, 1, 0) == 1);
        sleep(1);
    }
    if (is(request, "lost") || is(request, "late")) {
        return receive_all(link);
    }
    if (is(request, "fill") || is(request, "overflow")) {
        return is(request, "fill") ? fill(link) : overflow(link, request->number);
    }
    if (is(request, "bulk") || is(request, "fixed") || is(request, "stream")) {
        CHECK(receive_all(link) == request->number);
    } else if (is(request, "tail") || is_flagged(request)) {
        CHECK(request->number <= STALE_BYTES);
        CHECK(recv(link, reply, (size_t)request->number, MSG_WAITALL) == request->number);
    } else if (is(request, "mix")) {
        mix(link, request->number);
    } else if (is_silent(request)) {
        await_error(link, request);
    } else {
        exchange(link, request);
        return (now_us() - start_us) / request->number;
    }
    return (now_us() - start_us) / 1000;
}

int main(int argc, char **argv)
{
    for (size_t i = 0; i < sizeof(pattern); i++) {
        pattern[i] = (uint8_t)(i % PERIOD);
    }
    if (argc != 4) {
        serve();
    }
    struct addrinfo *found = NULL;
    struct request request = {.number = strtol(argv[3], NULL, 10)};
    CHECK(getaddrinfo(argv[1], NULL, &(struct addrinfo){.ai_family = AF_INET}, &found) == 0);
    memcpy(&server, found->ai_addr, sizeof(server));
    freeaddrinfo(found);
    (void)snprintf(request.name, sizeof(request.name), "%s", argv[2]);
    printf("result: %ld\n", measure(&request));
    return 0;
}
