/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Stands in for a broken server in breaks.py.
 *
 *   impostor silent|errors PORT...
 *
 * It accepts connections. With `errors`, it answers whatever arrives with an error of Redis if that
 * looks like a Redis command, and otherwise with one of HTTP. */
#include <netinet/in.h>
#include <poll.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define SOCKETS_MAX 2048

static struct pollfd sockets[SOCKETS_MAX];
static nfds_t count;

static void watch(int socket)
{
    if (socket >= 0 && count < SOCKETS_MAX) {
        sockets[count++] = (struct pollfd){.fd = socket, .events = POLLIN};
    }
}

static bool listen_on(const char *port)
{
    const struct sockaddr_in address = {.sin_family = AF_INET,
                                        .sin_port = htons((uint16_t)strtol(port, NULL, 10))};
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    watch(listener);
    return bind(listener, (const struct sockaddr *)&address, sizeof(address)) == 0 &&
           listen(listener, SOMAXCONN) == 0;
}

/* False: the connection has ended. */
static bool serve(int connection, bool answers)
{
    char request[65536];
    if (read(connection, request, sizeof(request)) <= 0) {
        return false;
    }
    const char *error =
        request[0] == '*' ? "-ERR broken\r\n" : "HTTP/1.1 500 Broken\r\nContent-Length: 0\r\n\r\n";
    return !answers || send(connection, error, strlen(error), MSG_NOSIGNAL) > 0;
}

int main(int argc, char **argv)
{
    for (int i = 2; i < argc; i++) {
        if (!listen_on(argv[i])) {
            return 2;
        }
    }
    const nfds_t listeners = count;
    while (argc > 2 && poll(sockets, count, -1) > 0) {
        for (nfds_t i = count; i-- > 0;) {
            if (sockets[i].revents != 0 && i < listeners) {
                watch(accept(sockets[i].fd, NULL, NULL));
            } else if (sockets[i].revents != 0 &&
                       !serve(sockets[i].fd, strcmp(argv[1], "errors") == 0)) {
                close(sockets[i].fd);
                sockets[i] = sockets[--count];
            }
        }
    }
    return 2;
}
