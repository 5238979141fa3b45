/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A queueing server as an HTTP program. It serves one request at a time in the order of arrival,
 * also if the request's client has gone. Every request is small enough to arrive in one read.
 *
 *   queue SERVICE_MS RESTART_S PERIOD_S
 *
 * A restart takes RESTART_S. After it, the server fails for the last 3 s of each PERIOD_S, unless
 * that is 0. */
#include <fcntl.h>
#include <netinet/in.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

enum { QUEUE_MAX = 1 << 20, DESCRIPTORS_MAX = 4096, EVENTS_MAX = 64, RELAPSE_MS = 3000 };

/* A descriptor's generation counts its closes, so that no later client gets an old response. */
struct request {
    int client;
    uint32_t generation;
};

static struct request queue[QUEUE_MAX];
static uint32_t generations[DESCRIPTORS_MAX];
static uint64_t arrived, served;
static int poller;

static _Noreturn void die(void)
{
    perror("unintended failure");
    abort();
}

static int64_t now_ms(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (now.tv_sec * 1000) + (now.tv_nsec / 1000000);
}

static void watch(int descriptor)
{
    struct epoll_event event = {.events = EPOLLIN, .data = {.fd = descriptor}};
    if (descriptor < 0 || descriptor >= DESCRIPTORS_MAX ||
        epoll_ctl(poller, EPOLL_CTL_ADD, descriptor, &event) != 0) {
        die();
    }
}

static int listen_on_port(void)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(80)};
    int listener = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    if (listener < 0 ||
        setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)) != 0 ||
        bind(listener, (struct sockaddr *)&address, sizeof(address)) != 0 ||
        listen(listener, DESCRIPTORS_MAX) != 0) {
        die();
    }
    return listener;
}

static void receive(int client)
{
    char text[1024];
    if (read(client, text, sizeof(text)) <= 0) {
        close(client);
        generations[client]++;
    } else if (arrived - served < QUEUE_MAX) {
        queue[arrived++ % QUEUE_MAX] = (struct request){client, generations[client]};
    } else {
        die();
    }
}

static void respond(bool is_sick)
{
    const char *response = is_sick ? "HTTP/1.1 500 No\r\nContent-Length: 2\r\n\r\nno"
                                   : "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";
    const struct request request = queue[served++ % QUEUE_MAX];
    if (request.generation == generations[request.client]) {
        send(request.client, response, strlen(response), MSG_NOSIGNAL);
    }
}

int main(int count, char **arguments)
{
    if (count != 4) {
        die();
    }
    const bool is_restart = open("started", O_CREAT | O_EXCL, 0600) < 0;
    const int64_t service_ms = strtoll(arguments[1], NULL, 10);
    const int64_t period_ms = is_restart ? 1000 * strtoll(arguments[3], NULL, 10) : 0;
    if (is_restart) {
        sleep((unsigned)strtoul(arguments[2], NULL, 10));
    }
    const int64_t started_ms = now_ms();
    const int listener = listen_on_port();
    poller = epoll_create1(0);
    watch(listener);
    int64_t due_ms = 0;
    for (;;) {
        const bool is_busy = served < arrived;
        const int64_t left_ms = due_ms - now_ms();
        if (is_busy && left_ms <= 0) {
            respond(period_ms > 0 && (now_ms() - started_ms) % period_ms >= period_ms - RELAPSE_MS);
            /* Counting from now keeps a pause from serving requests. */
            due_ms = now_ms() + service_ms;
            continue;
        }
        struct epoll_event events[EVENTS_MAX];
        const int ready = epoll_wait(poller, events, EVENTS_MAX, is_busy ? (int)left_ms : -1);
        for (int index = 0; index < ready; index++) {
            if (events[index].data.fd != listener) {
                receive(events[index].data.fd);
                continue;
            }
            const int client = accept(listener, NULL, NULL);
            if (client >= 0) {
                watch(client);
            }
        }
        if (!is_busy) {
            due_ms = now_ms() + service_ms;
        }
    }
}
