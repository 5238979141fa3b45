/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An HTTP server whose threads communicate through flags, for tests/cli/kernel/measured_order.sh.
 * `flags MODE ROUNDS [clock|process]` has a computation of that many rounds. With `clock`, it reads
 * the clock now and then. With `process`, the other thread is a process that shares memory.
 *
 *   reload    another thread computes once, and requests fail meanwhile
 *   logged    the same, and it then writes to a pipe
 *   limit     two threads serve requests, which fail while the other thread computes
 *   pool      the same, but no request fails
 *   poll      another thread computes for each request, which polls for the result
 *   wait      the same, but the request waits for a semaphore
 *   watchdog  another thread cancels the computation of each request, which then fails
 *   periodic  a thread that checks periodically does so
 *   yielding  the same, but it yields instead of sleeping
 *   alarm     a signal handler does so
 *   timer     the same for a real-time signal
 *   fifth     the same, but only the fifth request computes
 *   slow      another thread has a timer that is too slow for a watchdog
 *   idle      the same computation and signal, without a server */
#include <netinet/in.h>
#include <pthread.h>
#include <sched.h>
#include <semaphore.h>
#include <signal.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

#define HEAD_START_US 10000
#define DEADLINE_US   5000
#define SLOW_TIMER_US 900000

static const char *mode;
static int listener;
static timer_t timer;
static long rounds;
static bool reads_clock;
static volatile unsigned long result;
static struct shared {
    sem_t begun;
    sem_t ended;
    volatile sig_atomic_t is_busy;
    volatile sig_atomic_t is_cancelled;
} *shared;

static bool is_mode(const char *name)
{
    return strcmp(mode, name) == 0;
}

static bool has_alarm(void)
{
    return is_mode("alarm") || is_mode("fifth") || is_mode("idle");
}

static bool has_two_servers(void)
{
    return is_mode("limit") || is_mode("pool");
}

static void compute(void)
{
    unsigned long state = 1;
    shared->is_busy = 1;
    for (long round = 0; round < rounds && !shared->is_cancelled; round++) {
        struct timespec now;
        state = (state * 6364136223846793005UL) + 1; /* about 4 cycles on any CPU */
        if (reads_clock && round % 8192 == 0) {
            clock_gettime(CLOCK_MONOTONIC, &now);
        }
    }
    result = state;
    shared->is_busy = 0;
}

static void cancel(int signal)
{
    (void)signal;
    shared->is_cancelled = shared->is_busy;
}

static void *assist(void *unused)
{
    int log[2];
    if (is_mode("reload") || is_mode("logged")) {
        usleep(150000);
        compute();
        if (is_mode("logged") && (pipe(log) != 0 || write(log[1], "", 1) != 1)) {
            abort();
        }
        return unused;
    }
    while (is_mode("periodic")) {
        usleep(DEADLINE_US);
        cancel(0);
    }
    while (is_mode("yielding")) {
        sched_yield();
        cancel(0);
    }
    while (is_mode("slow")) {
        usleep(SLOW_TIMER_US);
    }
    for (;;) {
        sem_wait(&shared->begun);
        if (is_mode("watchdog")) {
            usleep(DEADLINE_US);
            cancel(0);
        } else {
            if (is_mode("wait")) {
                /* A request that has not begun to wait would see the result early. */
                usleep(HEAD_START_US);
            }
            compute();
            sem_post(&shared->ended);
        }
    }
}

static bool handle(void)
{
    static int requests;
    if (is_mode("reload") || is_mode("logged") || (is_mode("fifth") && ++requests != 5)) {
        return !shared->is_busy;
    }
    if (has_two_servers()) {
        const bool is_free = !shared->is_busy || is_mode("pool");
        if (is_free) {
            compute();
        }
        return is_free;
    }
    shared->is_cancelled = 0;
    /* The other thread may finish before sem_post returns. */
    shared->is_busy = is_mode("poll");
    sem_post(&shared->begun);
    if (is_mode("poll")) {
        while (shared->is_busy) {
            usleep(500);
        }
    } else if (is_mode("wait")) {
        sem_wait(&shared->ended);
    } else {
        const struct itimerspec deadline = {.it_value.tv_nsec =
                                                is_mode("timer") ? DEADLINE_US * 1000 : 0};
        timer_settime(timer, 0, &deadline, NULL);
        ualarm(has_alarm() ? DEADLINE_US : 0, 0);
        compute();
    }
    return !shared->is_cancelled;
}

static void serve(int connection)
{
    char request[4096];
    if (read(connection, request, sizeof(request)) > 0) {
        const char *response =
            handle() ? "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n"
                     : "HTTP/1.1 503 No\r\nConnection: close\r\nContent-Length: 0\r\n\r\n";
        (void)send(connection, response, strlen(response), MSG_NOSIGNAL);
    }
    close(connection);
}

static void *serve_forever(void *unused)
{
    for (;;) {
        serve(accept(listener, NULL, NULL));
    }
    return unused;
}

int main(int argc, char **argv)
{
    const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(8080)};
    listener = socket(AF_INET, SOCK_STREAM, 0);
    pthread_t thread;
    if (argc < 3 || listener < 0 ||
        bind(listener, (const struct sockaddr *)&address, sizeof(address)) != 0 ||
        listen(listener, 128) != 0) {
        return 2;
    }
    mode = argv[1];
    rounds = strtol(argv[2], NULL, 10);
    reads_clock = argc > 3 && strcmp(argv[3], "clock") == 0;
    const bool forks = argc > 3 && strcmp(argv[3], "process") == 0;
    shared = mmap(NULL, sizeof(*shared), PROT_READ | PROT_WRITE,
                  MAP_ANONYMOUS | (forks ? MAP_SHARED : MAP_PRIVATE), -1, 0);
    sem_init(&shared->begun, forks, 0);
    sem_init(&shared->ended, forks, 0);
    sigaction(SIGALRM, &(struct sigaction){.sa_handler = cancel, .sa_flags = SA_RESTART}, NULL);
    sigaction(SIGRTMIN, &(struct sigaction){.sa_handler = cancel, .sa_flags = SA_RESTART}, NULL);
    timer_create(CLOCK_MONOTONIC,
                 &(struct sigevent){.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGRTMIN}, &timer);
    if (forks && fork() == 0) {
        return assist(NULL) != NULL;
    }
    if (!forks && !has_alarm() && !is_mode("timer") &&
        pthread_create(&thread, NULL, has_two_servers() ? serve_forever : assist, NULL) != 0) {
        return 1;
    }
    while (is_mode("idle")) {
        usleep(100000);
        handle();
    }
    return serve_forever(NULL) != NULL;
}
