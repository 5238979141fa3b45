/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An HTTP server whose threads communicate through flags, for tests/cli/measured_order.sh.
 * `flags MODE ROUNDS [clock]` has a computation of that many rounds, which reads the clock now and
 * then if the last argument is given:
 *
 *   reload    another thread computes once, and requests fail meanwhile
 *   poll      another thread computes for each request, which polls for the result
 *   wait      the same, but the request waits for a semaphore
 *   watchdog  another thread cancels the computation of each request, which then fails
 *   alarm     a signal handler does so
 *   fifth     the same, but only the fifth request computes
 *   idle      the same computation and signal, without a server */
#include <netinet/in.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define DEADLINE_US 5000

static const char *mode;
static long rounds;
static bool reads_clock;
static volatile unsigned long result;
static sem_t begun;
static sem_t ended;
static volatile sig_atomic_t is_busy;
static volatile sig_atomic_t is_cancelled;

static bool is_mode(const char *name)
{
    return strcmp(mode, name) == 0;
}

static void compute(void)
{
    unsigned long state = 1;
    is_busy = 1;
    for (long round = 0; round < rounds && !is_cancelled; round++) {
        struct timespec now;
        state = (state * 6364136223846793005UL) + 1; /* about 4 cycles on any CPU */
        if (reads_clock && round % 8192 == 0) {
            clock_gettime(CLOCK_MONOTONIC, &now);
        }
    }
    result = state;
    is_busy = 0;
}

static void cancel(int signal)
{
    (void)signal;
    is_cancelled = is_busy;
}

static void *assist(void *unused)
{
    if (is_mode("reload")) {
        usleep(150000);
        compute();
        return unused;
    }
    for (;;) {
        sem_wait(&begun);
        if (is_mode("watchdog")) {
            usleep(DEADLINE_US);
            cancel(0);
        } else {
            compute();
            sem_post(&ended);
        }
    }
}

static bool handle(void)
{
    static int requests;
    if (is_mode("reload") || (is_mode("fifth") && ++requests != 5)) {
        return !is_busy;
    }
    is_cancelled = 0;
    /* The other thread may finish before sem_post returns. */
    is_busy = is_mode("poll");
    sem_post(&begun);
    if (is_mode("poll")) {
        while (is_busy) {
            usleep(500);
        }
    } else if (is_mode("wait")) {
        sem_wait(&ended);
    } else {
        ualarm(is_mode("watchdog") ? 0 : DEADLINE_US, 0);
        compute();
    }
    return !is_cancelled;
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

int main(int argc, char **argv)
{
    const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(8080)};
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    pthread_t thread;
    if (argc < 3 || listener < 0 ||
        bind(listener, (const struct sockaddr *)&address, sizeof(address)) != 0 ||
        listen(listener, 128) != 0) {
        return 2;
    }
    mode = argv[1];
    rounds = strtol(argv[2], NULL, 10);
    reads_clock = argc > 3;
    sem_init(&begun, 0, 0);
    sem_init(&ended, 0, 0);
    sigaction(SIGALRM, &(struct sigaction){.sa_handler = cancel, .sa_flags = SA_RESTART}, NULL);
    const bool has_alarm = is_mode("alarm") || is_mode("fifth") || is_mode("idle");
    if (!has_alarm && pthread_create(&thread, NULL, assist, NULL) != 0) {
        return 1;
    }
    for (;;) {
        if (is_mode("idle")) {
            usleep(100000);
            handle();
        } else {
            serve(accept(listener, NULL, NULL));
        }
    }
}
