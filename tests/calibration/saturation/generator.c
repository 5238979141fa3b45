/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The closed-loop load generator of ../saturation.py.
 *
 *   generator PORT CONNECTIONS WARMUP_MS DURATION_MS SERVER_PID < requests
 *
 * Each request on stdin ends with a NUL. Each connection to 127.0.0.1 sends a random one whenever
 * it has its response. The output is the number of responses per second after the warm-up, and the
 * share of that time for which the server used a CPU. Any error response ends the program. */
#include <err.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <time.h>

#define CONNECTIONS_MAX 500
#define REQUESTS_MAX    4096
#define WAIT_MS         5000

struct connection {
    int socket;
    size_t size;
    char response[2048];
};

static struct connection connections[CONNECTIONS_MAX];
static const char *requests[REQUESTS_MAX];
static size_t request_count;

static double seconds(clockid_t clock)
{
    struct timespec now;
    if (clock_gettime(clock, &now) != 0) {
        err(1, "clock_gettime");
    }
    return (double)now.tv_sec + ((double)now.tv_nsec / 1e9);
}

static void read_requests(void)
{
    static char text[1 << 22];
    const size_t size = fread(text, 1, sizeof(text) - 1, stdin);
    for (size_t at = 0; at < size && request_count < REQUESTS_MAX; at += strlen(text + at) + 1) {
        requests[request_count++] = text + at;
    }
    if (request_count == 0) {
        errx(1, "stdin has no requests");
    }
}

static void send_request(struct connection *connection)
{
    const char *request = requests[(size_t)random() % request_count];
    const size_t size = strlen(request);
    connection->size = 0;
    if (send(connection->socket, request, size, MSG_NOSIGNAL) != (ssize_t)size) {
        err(1, "send");
    }
}

static void open_connection(struct connection *connection, int epoll, uint16_t port)
{
    const struct sockaddr_in address = {
        .sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
    struct epoll_event event = {EPOLLIN, {.ptr = connection}};
    const int yes = 1;
    connection->socket = socket(AF_INET, SOCK_STREAM, 0);
    if (connection->socket < 0 ||
        connect(connection->socket, (const struct sockaddr *)&address, sizeof(address)) != 0 ||
        setsockopt(connection->socket, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof(yes)) != 0 ||
        epoll_ctl(epoll, EPOLL_CTL_ADD, connection->socket, &event) != 0) {
        err(1, "connect");
    }
    send_request(connection);
}

/* True if the response is complete: Redis's OK, or an HTTP response with the status 200. */
static bool receive(struct connection *connection)
{
    static const char header[] = "Content-Length: ";
    char *text = connection->response;
    const size_t room = sizeof(connection->response) - 1 - connection->size;
    const ssize_t got = recv(connection->socket, text + connection->size, room, 0);
    if (got <= 0) {
        errx(1, "the server closed a connection, or its response is too long");
    }
    connection->size += (size_t)got;
    text[connection->size] = '\0';
    if (strcmp(text, "+OK\r\n") == 0) {
        return true;
    }
    const char *length = strstr(text, header);
    const char *body = strstr(text, "\r\n\r\n");
    if (strncmp(text, "HTTP/1.1 200 ", strlen("HTTP/1.1 200 ")) != 0 || !length || !body) {
        errx(1, "unexpected response: %s", text);
    }
    return strlen(body + 4) == strtoul(length + strlen(header), NULL, 10);
}

/* Returns the number of responses. */
static long generate(int epoll, double duration_s)
{
    struct epoll_event events[CONNECTIONS_MAX];
    const double end_s = seconds(CLOCK_MONOTONIC) + duration_s;
    long responses = 0;
    while (seconds(CLOCK_MONOTONIC) < end_s) {
        const int count = epoll_wait(epoll, events, CONNECTIONS_MAX, WAIT_MS);
        if (count <= 0) {
            errx(1, "the server does not respond");
        }
        for (int i = 0; i < count; i++) {
            if (receive(events[i].data.ptr)) {
                responses++;
                send_request(events[i].data.ptr);
            }
        }
    }
    return responses;
}

int main(int argc, char **argv)
{
    clockid_t server = 0;
    if (argc != 6 || clock_getcpuclockid((pid_t)strtol(argv[5], NULL, 10), &server) != 0) {
        errx(2, "usage: generator PORT CONNECTIONS WARMUP_MS DURATION_MS SERVER_PID < requests");
    }
    const int epoll = epoll_create1(0);
    read_requests();
    for (long i = 0; i < strtol(argv[2], NULL, 10) && i < CONNECTIONS_MAX; i++) {
        open_connection(&connections[i], epoll, (uint16_t)strtol(argv[1], NULL, 10));
    }
    generate(epoll, strtod(argv[3], NULL) / 1000);
    const double start_s = seconds(CLOCK_MONOTONIC);
    const double used_s = seconds(server);
    const long responses = generate(epoll, strtod(argv[4], NULL) / 1000);
    const double duration_s = seconds(CLOCK_MONOTONIC) - start_s;
    printf("%.0f %.3f\n", (double)responses / duration_s, (seconds(server) - used_s) / duration_s);
    return 0;
}
