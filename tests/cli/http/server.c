/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An HTTP server for tests of `protocol: http`. It listens on port 80 with the backlog $BACKLOG.
 *
 *   /status/N        responds with the status N and "Retry-After: 1"
 *   /chunked, /early, /close, /eof, /garbage   respond with that framing
 *   /reset           resets the connection in a response without a length
 *   /answer          responds with $ANSWER
 *   /large           responds with a header of 90 KB, and 20 MiB of dots followed by "end"
 *   /hang            never responds
 *   /echo/KEY?v=N    200 if the header X-Key and the body repeat the numbers, else 400
 *   /kv/KEY          stores and returns values. $MODE is lossy, json, text or unsure (503 after a
 *                    write)
 *   /count/NAME/N    200 if the count of connections, closed or hanging is N, else 409 */
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <unistd.h>

#define KEYS 64
#define OK   "HTTP/1.1 200 OK\r\n"

static const char *mode = "";
static long values[KEYS];
static long connections;
static long closed; /* by the client, with FIN */
static long hanging;
static long writes;

static void put(int client, const char *text)
{
    (void)send(client, text, strlen(text), MSG_NOSIGNAL);
}

static void respond(int client, long status, const char *body)
{
    char text[256];
    snprintf(text, sizeof(text),
             "HTTP/1.1 %ld X\r\nRetry-After: 1\r\nContent-Length: %zu\r\n\r\n%s", status,
             strlen(body), body);
    put(client, text);
}

static void respond_at_length(int client)
{
    static char dots[65537];
    memset(dots, '.', sizeof(dots) - 1);
    put(client, OK "Content-Length: 20971523\r\nX-Long: ");
    put(client, dots);
    put(client, dots + 40000);
    put(client, "\r\n\r\n");
    for (int i = 0; i < 320; i++) {
        put(client, dots);
    }
    put(client, "end");
}

static long number_after(const char *text, const char *prefix)
{
    const char *at = strstr(text, prefix);
    return at != NULL ? strtol(at + strlen(prefix), NULL, 10) : -1;
}

static void serve_key(int client, const char *request)
{
    long *value = &values[number_after(request, "/kv/") % KEYS];
    char body[64];
    if (request[0] == 'P') {
        writes++;
        *value =
            strcmp(mode, "lossy") == 0 && writes > 10 ? *value : number_after(request, "\r\n\r\n");
        respond(client, strcmp(mode, "unsure") == 0 && writes % 3 == 0 ? 503 : 200, "");
        return;
    }
    snprintf(body, sizeof(body),
             strcmp(mode, "json") == 0   ? "{\"item\":{\"value\":\"%ld\"}}"
             : strcmp(mode, "text") == 0 ? "<p>%ld</p>"
                                         : "%ld\n",
             *value);
    respond(client, *value != 0 ? 200 : 404, *value != 0 ? body : "");
}

static void serve(int client, const char *request)
{
    if (strncmp(request, "HEAD ", 5) == 0) {
        put(client, OK "Content-Length: 99\r\n\r\n");
    } else if (strstr(request, " /status/") != NULL) {
        respond(client, number_after(request, "/status/"), "");
    } else if (strstr(request, " /chunked") != NULL) {
        put(client, OK "Transfer-Encoding: chunked\r\n\r\n2\r\na");
        put(client, "b\r\n0\r\nTrailer: x\r\n\r\n");
    } else if (strstr(request, " /early") != NULL) {
        put(client, "HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\nHTTP/1.1 100 Continue\r\n\r\n");
        respond(client, 200, "late");
    } else if (strstr(request, " /close") != NULL) {
        put(client, OK "Connection: close\r\nContent-Length: 0\r\n\r\n");
    } else if (strstr(request, " /eof") != NULL) {
        put(client, "HTTP/1.0 200 OK\r\n\r\nbody");
        shutdown(client, SHUT_WR);
    } else if (strstr(request, " /reset") != NULL) {
        put(client, "HTTP/1.0 200 OK\r\n\r\nbo");
        setsockopt(client, SOL_SOCKET, SO_LINGER, &(struct linger){.l_onoff = 1},
                   sizeof(struct linger));
        close(client);
    } else if (strstr(request, " /answer") != NULL) {
        const char *answer = getenv("ANSWER");
        put(client, answer != NULL ? answer : "");
        shutdown(client, SHUT_WR);
    } else if (strstr(request, " /large") != NULL) {
        respond_at_length(client);
    } else if (strstr(request, " /garbage") != NULL) {
        put(client, "-ERR unknown command\r\n");
    } else if (strstr(request, " /hang") != NULL) {
        hanging++;
    } else if (strstr(request, " /echo/") != NULL) {
        const long value = number_after(request, "?v=");
        const int is_same = number_after(request, "/echo/") == number_after(request, "X-Key: ") &&
                            value > 0 && value == number_after(request, "\r\n\r\n{\"v\":");
        respond(client, is_same ? 200 : 400, "");
    } else if (strstr(request, " /kv/") != NULL) {
        serve_key(client, request);
    } else if (strstr(request, " /count/") != NULL) {
        const int is_same = number_after(request, "/connections/") == connections ||
                            number_after(request, "/closed/") == closed ||
                            number_after(request, "/hanging/") == hanging - closed;
        respond(client, is_same ? 200 : 409, "");
    } else {
        respond(client, strncmp(request, "GET / ", 6) == 0 ? 302 : 404, "");
    }
}

int main(void)
{
    const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(80)};
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    const int poller = epoll_create1(0);
    const char *backlog = getenv("BACKLOG");
    struct epoll_event event = {.events = EPOLLIN, .data.fd = listener};
    const char *asked = getenv("MODE");
    mode = asked != NULL ? asked : "";
    if (bind(listener, (const struct sockaddr *)&address, sizeof(address)) != 0 ||
        listen(listener, backlog != NULL ? (int)strtol(backlog, NULL, 10) : 128) != 0) {
        return 2;
    }
    usleep(backlog != NULL ? 300000 : 0);
    epoll_ctl(poller, EPOLL_CTL_ADD, listener, &event);
    while (epoll_wait(poller, &event, 1, -1) == 1) {
        char request[1024];
        if (event.data.fd == listener) {
            event.data.fd = accept(listener, NULL, NULL);
            setsockopt(event.data.fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
            connections++;
            if (epoll_ctl(poller, EPOLL_CTL_ADD, event.data.fd, &event) != 0) {
                return 2;
            }
            continue;
        }
        const ssize_t size = read(event.data.fd, request, sizeof(request) - 1);
        if (size > 0) {
            request[size] = '\0';
            serve(event.data.fd, request);
        } else {
            closed += size == 0;
            close(event.data.fd);
        }
    }
    return 2;
}
