/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Programs for tests/cli/kernel/programs_cpu.sh, programs_costs.sh and programs_calibrate.sh.
 *
 *   costs probe          prints how many milliseconds of its clock each kind of work took
 *   costs ask            does the same for requests to the first node, each sent in three parts
 *   costs serve N        answers Redis's SET, and runs N rounds of a loop for each
 *   costs fork N         the same, with one process for each connection
 *   costs relay N        the same, and each request waits for one to the first node
 *   costs http N         answers one HTTP request on each connection, after N rounds */
#include <err.h>
#include <netinet/in.h>
#include <poll.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define TIMES      100
#define THREADS    4
#define REDIS_PORT 6379
#define EVENTS     64
#define FIRST_NODE 0x0a000001

static struct sockaddr_in address = {.sin_family = AF_INET};
static int listener;
static int upstream = -1;

static long require(long result)
{
    if (result < 0) {
        err(1, "a system call failed");
    }
    return result;
}

/* --------------------------------------------------------------------------------------- probe */

static void *make_calls(void *unused)
{
    for (int i = 0; i < 10 * TIMES; i++) {
        getppid();
    }
    return unused;
}

static void calls(void)
{
    make_calls(NULL);
}

static void threads(void)
{
    pthread_t thread[THREADS];
    for (int i = 0; i < THREADS; i++) {
        require(-pthread_create(&thread[i], NULL, make_calls, NULL));
    }
    for (int i = 0; i < THREADS; i++) {
        pthread_join(thread[i], NULL);
    }
}

static void bytes(void)
{
    char data[512] = "";
    int ends[2];
    require(pipe(ends));
    for (int i = 0; i < TIMES; i++) {
        require(write(ends[1], data, sizeof(data)));
        require(read(ends[0], data, sizeof(data)));
    }
}

/* Each connection carries two messages. */
static void sockets(void)
{
    char data[2];
    for (int i = 0; i < TIMES; i++) {
        const int client = (int)require(socket(AF_INET, SOCK_STREAM, 0));
        require(connect(client, (struct sockaddr *)&address, sizeof(address)));
        const int server = (int)require(accept(listener, NULL, NULL));
        require(write(client, "a", 1));
        require(send(client, "b", 1, 0));
        require(read(server, data, sizeof(data)));
    }
}

static void sleeps(void)
{
    for (int i = 0; i < TIMES; i++) {
        poll(NULL, 0, 1);
    }
}

static void forks(void)
{
    for (int i = 0; i < TIMES / 10; i++) {
        if (require(fork()) == 0) {
            _exit(0);
        }
        require(wait(NULL));
    }
}

static void requests(void)
{
    char data[8] = "*";
    const struct iovec parts[] = {{data + 1, 1}, {data + 2, 1}, {data, 1}};
    const int client = (int)require(socket(AF_INET, SOCK_STREAM, 0));
    address.sin_addr.s_addr = htonl(FIRST_NODE);
    require(connect(client, (struct sockaddr *)&address, sizeof(address)));
    for (int i = 0; i < TIMES / 10; i++) {
        require(writev(client, parts, 3));
        require(read(client, data + 3, sizeof(data) - 3));
    }
}

static long microseconds(clockid_t clock)
{
    struct timespec now;
    require(clock_gettime(clock, &now));
    return (now.tv_sec * 1000000) + (now.tv_nsec / 1000);
}

static void report(const char *name, void (*work)(void), clockid_t clock)
{
    const long start = microseconds(clock);
    work();
    printf("%s=%ld ", name, (microseconds(clock) - start + 500) / 1000);
}

static void probe(void)
{
    report("calls", calls, CLOCK_MONOTONIC);
    report("cputime", calls, CLOCK_PROCESS_CPUTIME_ID);
    report("threads", threads, CLOCK_MONOTONIC);
    report("bytes", bytes, CLOCK_MONOTONIC);
    report("sockets", sockets, CLOCK_MONOTONIC);
    report("sleeps", sleeps, CLOCK_MONOTONIC);
    report("forks", forks, CLOCK_MONOTONIC);
    puts("done");
}

/* -------------------------------------------------------------------------------------- server */

/* Each request starts with the only asterisk in it. False: the connection has ended. */
static bool answer(int connection, long rounds)
{
    static char input[1 << 16];
    static char responses[sizeof(input)];
    static int deepest;
    char *end = responses;
    int count = 0;
    const long size = read(connection, input, sizeof(input));
    for (long i = 0; i < size; i++) {
        if (input[i] == '*') {
            for (volatile long round = 0; round < rounds; round++) {
            }
            if (upstream >= 0) {
                char response[8];
                require(write(upstream, "*", 1));
                require(read(upstream, response, sizeof(response)));
            }
            static const char get[] = "*2\r\n$3\r\nGET";
            end = stpcpy(end, strncmp(&input[i], get, strlen(get)) == 0 ? "$-1\r\n" : "+OK\r\n");
            count++;
        } else if (strncmp(&input[i], "GET k", strlen("GET k")) == 0) {
            end = stpcpy(end, "$-1\r\n");
        }
    }
    if (count > deepest) {
        deepest = count;
        (void)fprintf(stderr, "%d requests in one read\n", count);
    }
    return size > 0 && write(connection, responses, (size_t)(end - responses)) >= 0;
}

static _Noreturn void serve(long rounds)
{
    struct epoll_event events[EVENTS] = {{EPOLLIN, {.fd = listener}}};
    const int epoll = (int)require(epoll_create1(0));
    require(epoll_ctl(epoll, EPOLL_CTL_ADD, listener, events));
    for (;;) {
        const long count = require(epoll_wait(epoll, events, EVENTS, -1));
        for (int i = 0; i < count; i++) {
            if (events[i].data.fd == listener) {
                events[i].data.fd = (int)require(accept(listener, NULL, NULL));
                require(epoll_ctl(epoll, EPOLL_CTL_ADD, events[i].data.fd, &events[i]));
            } else if (!answer(events[i].data.fd, rounds)) {
                close(events[i].data.fd);
            }
        }
    }
}

/* A new process first does the work of 100 requests. */
static _Noreturn void serve_with_processes(long rounds, bool is_relay)
{
    for (;;) {
        const int connection = (int)require(accept(listener, NULL, NULL));
        if (require(fork()) == 0) {
            getppid();
            if (is_relay) {
                upstream = (int)require(socket(AF_INET, SOCK_STREAM, 0));
                address.sin_addr.s_addr = htonl(FIRST_NODE);
                require(connect(upstream, (struct sockaddr *)&address, sizeof(address)));
            }
            for (volatile long round = 0; round < 100 * rounds; round++) {
            }
            while (answer(connection, rounds)) {
            }
            _exit(0);
        }
        close(connection);
    }
}

static _Noreturn void serve_http(long rounds)
{
    static const char response[] = "HTTP/1.1 204 OK\r\nConnection: close\r\n\r\n";
    char input[512];
    for (;;) {
        const int connection = (int)require(accept(listener, NULL, NULL));
        require(read(connection, input, sizeof(input)));
        for (volatile long round = 0; round < rounds; round++) {
        }
        require(write(connection, response, sizeof(response) - 1));
        close(connection);
    }
}

int main(int argc, char **argv)
{
    address.sin_port = htons(REDIS_PORT);
    listener = (int)require(socket(AF_INET, SOCK_STREAM, 0));
    require(setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)));
    require(bind(listener, (struct sockaddr *)&address, sizeof(address)));
    require(listen(listener, EVENTS));
    if (argc == 3 && strcmp(argv[1], "serve") == 0) {
        serve(strtol(argv[2], NULL, 10));
    }
    if (argc == 3 && strcmp(argv[1], "http") == 0) {
        serve_http(strtol(argv[2], NULL, 10));
    }
    if (argc == 3) {
        serve_with_processes(strtol(argv[2], NULL, 10), strcmp(argv[1], "relay") == 0);
    }
    if (strcmp(argv[1], "ask") == 0) {
        sleep(1); /* the server starts at the same time */
        report("requests", requests, CLOCK_MONOTONIC);
        puts("done");
        return 0;
    }
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    probe();
    return 0;
}
