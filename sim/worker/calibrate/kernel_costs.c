/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * This process is the server. A child echoes its data from another CPU, if there is one. Each cost
 * is the median of many rounds, so rounds in which the host was busy do not count. */
#include "sim/worker/calibrate/kernel_costs.h"

#include "sim/base/units.h"
#include "sim/base/vec.h"
#include "sim/worker/fork_run.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define CONNECTIONS 32
#define ROUNDS      301
#define SLOW_ROUNDS 31 /* rounds of the slower tests */
#define SMALL_BYTES 64
#define LARGE_BYTES 16384
#define WAIT_MS     10000

struct bench {
    int listener;
    struct sockaddr_in address;
    int server[CONNECTIONS];
    int client[CONNECTIONS];
    /* With one CPU, the client's work would count as elapsed time. With more, elapsed time is
     * better, because some kernels leave the network stack out of a thread's CPU time. */
    clockid_t clock;
    int error; /* the first errno */
    char data[LARGE_BYTES];
};

/* The time per call of one test. */
struct timing {
    double send_ns;
    double receive_ns;
};

static void check(struct bench *bench, bool is_fine)
{
    if (!is_fine && bench->error == 0) {
        bench->error = errno != 0 ? errno : EIO;
    }
}

static double median(double *values, uint32_t count)
{
    sort_stable(values, count, sizeof(*values), compare_doubles);
    return values[count / 2];
}

static double at_least_zero(double ns)
{
    return ns > 0 ? ns : 0;
}

static double now_ns(clockid_t clock)
{
    struct timespec now = {0, 0};
    clock_gettime(clock, &now);
    return (double)(now.tv_sec * NS_PER_S + now.tv_nsec);
}

/* --------------------------------------------------------------------------------- connections */

static void listen_on_loopback(struct bench *bench)
{
    struct sockaddr *address = (struct sockaddr *)&bench->address;
    socklen_t size = sizeof(bench->address);
    bench->address =
        (struct sockaddr_in){.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    bench->listener = socket(AF_INET, SOCK_STREAM, 0);
    check(bench, bench->listener >= 0 && bind(bench->listener, address, size) == 0 &&
                     listen(bench->listener, CONNECTIONS) == 0 &&
                     getsockname(bench->listener, address, &size) == 0);
}

/* Returns the time of one accept. */
static double connect_all(struct bench *bench)
{
    const struct sockaddr *address = (struct sockaddr *)&bench->address;
    const int yes = 1;
    for (int i = 0; i < CONNECTIONS; i++) {
        const int client = socket(AF_INET, SOCK_STREAM, 0);
        check(bench, client >= 0 && connect(client, address, sizeof(bench->address)) == 0);
        bench->client[i] = client;
    }
    const double start_ns = now_ns(bench->clock);
    for (int i = 0; i < CONNECTIONS; i++) {
        bench->server[i] = bench->error == 0 ? accept(bench->listener, NULL, NULL) : -1;
        check(bench, bench->server[i] >= 0);
    }
    const double ns = now_ns(bench->clock) - start_ns;
    for (int i = 0; i < CONNECTIONS && bench->error == 0; i++) {
        setsockopt(bench->client[i], IPPROTO_TCP, TCP_NODELAY, &yes, sizeof(yes));
        setsockopt(bench->server[i], IPPROTO_TCP, TCP_NODELAY, &yes, sizeof(yes));
    }
    return ns / CONNECTIONS;
}

/* Returns the time of one close. */
static double close_all(const struct bench *bench, const int sockets[CONNECTIONS])
{
    const double start_ns = now_ns(bench->clock);
    for (int i = 0; i < CONNECTIONS; i++) {
        if (sockets[i] >= 0) {
            close(sockets[i]);
        }
    }
    return (now_ns(bench->clock) - start_ns) / CONNECTIONS;
}

static double time_connections(struct bench *bench)
{
    double ns[SLOW_ROUNDS];
    for (int round = 0; round < SLOW_ROUNDS; round++) {
        ns[round] = connect_all(bench);
        close_all(bench, bench->client);
        ns[round] += close_all(bench, bench->server);
    }
    return median(ns, SLOW_ROUNDS);
}

/* ------------------------------------------------------------------------------------ messages */

[[noreturn]] static void echo(struct bench *bench)
{
    struct epoll_event events[CONNECTIONS];
    const int epoll = epoll_create1(0);
    for (int i = 0; i < CONNECTIONS; i++) {
        events[0] = (struct epoll_event){EPOLLIN, {.fd = bench->client[i]}};
        epoll_ctl(epoll, EPOLL_CTL_ADD, bench->client[i], &events[0]);
    }
    for (int count = 0; count >= 0 || errno == EINTR;) {
        count = epoll_wait(epoll, events, CONNECTIONS, -1);
        for (int i = 0; i < count; i++) {
            const ssize_t size = recv(events[i].data.fd, bench->data, sizeof(bench->data), 0);
            if (size <= 0 || send(events[i].data.fd, bench->data, (size_t)size, 0) != size) {
                _exit(1);
            }
        }
    }
    _exit(1);
}

static void send_on(struct bench *bench, int index, int size)
{
    check(bench, send(bench->server[index], bench->data, (size_t)size, MSG_NOSIGNAL) == size);
}

static void receive_on(struct bench *bench, int index, int size)
{
    check(bench, recv(bench->server[index], bench->data, (size_t)size, MSG_WAITALL) == size);
}

/* Times a busy server, which reads from and responds on all connections. */
static struct timing time_batches(struct bench *bench, int size, uint32_t rounds)
{
    double send_ns[ROUNDS] = {0};
    double receive_ns[ROUNDS] = {0};
    for (int i = 0; i < CONNECTIONS; i++) {
        setsockopt(bench->server[i], SOL_SOCKET, SO_RCVLOWAT, &size, sizeof(size));
    }
    for (uint32_t round = 0; round < rounds && bench->error == 0; round++) {
        double start_ns = now_ns(bench->clock);
        for (int i = 0; i < CONNECTIONS; i++) {
            send_on(bench, i, size);
        }
        send_ns[round] = (now_ns(bench->clock) - start_ns) / CONNECTIONS;
        for (int i = 0; i < CONNECTIONS && bench->error == 0; i++) {
            errno = ETIMEDOUT;
            check(bench, poll(&(struct pollfd){bench->server[i], POLLIN, 0}, 1, WAIT_MS) == 1);
        }
        start_ns = now_ns(bench->clock);
        for (int i = 0; i < CONNECTIONS && bench->error == 0; i++) {
            receive_on(bench, i, size);
        }
        receive_ns[round] = (now_ns(bench->clock) - start_ns) / CONNECTIONS;
    }
    return (struct timing){median(send_ns, rounds), median(receive_ns, rounds)};
}

/* An idle server: it waits for each message. Returns the CPU time per message. */
static double time_waits(struct bench *bench)
{
    double ns[SLOW_ROUNDS];
    for (int round = 0; round < SLOW_ROUNDS; round++) {
        const double start_ns = now_ns(CLOCK_THREAD_CPUTIME_ID);
        for (int i = 0; i < CONNECTIONS && bench->error == 0; i++) {
            send_on(bench, i, SMALL_BYTES);
            receive_on(bench, i, SMALL_BYTES);
        }
        ns[round] = (now_ns(CLOCK_THREAD_CPUTIME_ID) - start_ns) / CONNECTIONS;
    }
    return median(ns, SLOW_ROUNDS);
}

static void time_messages(struct bench *bench, double cost_ns[COST_COUNT])
{
    const struct timing small = time_batches(bench, SMALL_BYTES, ROUNDS);
    const double small_ns = small.send_ns + small.receive_ns;
    const double wait_ns = time_waits(bench);
    const struct timing large = time_batches(bench, LARGE_BYTES, SLOW_ROUNDS);
    const double copy_ns = large.send_ns + large.receive_ns - small_ns;
    cost_ns[COST_CALL] = small.receive_ns;
    cost_ns[COST_SEND] = at_least_zero(small.send_ns - small.receive_ns);
    cost_ns[COST_WAKEUP] = at_least_zero(wait_ns - small_ns);
    cost_ns[COST_KIB] = at_least_zero(copy_ns * COST_KIB_BYTES / (2 * (LARGE_BYTES - SMALL_BYTES)));
}

/* ----------------------------------------------------------------------------------- processes */

/* Moves the calling process to the `rank`th CPU of the set, if that CPU exists. */
static void pin(const cpu_set_t *allowed, int rank)
{
    for (size_t cpu = 0; cpu < CPU_SETSIZE; cpu++) {
        if (CPU_ISSET(cpu, allowed) && rank-- == 0) {
            cpu_set_t one;
            CPU_ZERO(&one);
            CPU_SET(cpu, &one);
            sched_setaffinity(0, sizeof(one), &one);
        }
    }
}

static void time_with_client(struct bench *bench, const cpu_set_t *allowed,
                             double cost_ns[COST_COUNT])
{
    const pid_t parent = getpid();
    connect_all(bench);
    const pid_t pid = bench->error == 0 ? fork() : -1;
    if (pid == 0) {
        fork_run_exit_with_parent(parent);
        pin(allowed, 1);
        echo(bench);
    }
    check(bench, pid > 0);
    close_all(bench, bench->client);
    if (pid > 0) {
        pin(allowed, 0);
        time_messages(bench, cost_ns);
        sched_setaffinity(0, sizeof(*allowed), allowed);
        kill(pid, SIGKILL);
        while (waitpid(pid, NULL, 0) < 0 && errno == EINTR) {
        }
    }
    close_all(bench, bench->server);
}

bool kernel_costs_measure(double cost_ns[COST_COUNT], struct err *err)
{
    struct bench bench = {0};
    cpu_set_t allowed;
    CPU_ZERO(&allowed);
    memset(cost_ns, 0, COST_COUNT * sizeof(*cost_ns));
    check(&bench, sched_getaffinity(0, sizeof(allowed), &allowed) == 0);
    bench.clock = CPU_COUNT(&allowed) > 1 ? CLOCK_MONOTONIC : CLOCK_THREAD_CPUTIME_ID;
    listen_on_loopback(&bench);
    const double connection_ns = time_connections(&bench);
    time_with_client(&bench, &allowed, cost_ns);
    cost_ns[COST_CONNECTION] = at_least_zero(connection_ns - (2 * cost_ns[COST_CALL]));
    if (bench.listener >= 0) {
        close(bench.listener);
    }
    if (bench.error != 0) {
        return err_set(err, ERR_INPUT,
                       "a benchmark over TCP on 127.0.0.1 failed: %s. Check that the loopback "
                       "interface is up",
                       strerror(bench.error));
    }
    return cost_ns[COST_CALL] > 0 ||
           err_set(err, ERR_INPUT, "this machine's clock is too coarse to time system calls");
}
