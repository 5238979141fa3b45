/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * `port serve SECONDS` accepts connections on port 7000 for that long, and exits with status 0.
 * `port udp PORT` binds a UDP socket, and exits with status 0.
 * `port HOST` exits with status 0 if that host accepts a connection. */
#include <netdb.h>
#include <netinet/in.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

static void quit(int signal)
{
    (void)signal;
    _exit(0);
}

int main(int argc, char **argv)
{
    const int own = socket(AF_INET, SOCK_STREAM, 0);
    if (argc == 2) {
        const struct addrinfo hints = {.ai_family = AF_INET, .ai_socktype = SOCK_STREAM};
        struct addrinfo *found = NULL;
        return getaddrinfo(argv[1], "7000", &hints, &found) != 0 ||
               connect(own, found->ai_addr, found->ai_addrlen) != 0;
    }
    if (argc == 3 && strcmp(argv[1], "udp") == 0) {
        const struct sockaddr_in local = {.sin_family = AF_INET,
                                          .sin_port = htons((uint16_t)strtoul(argv[2], NULL, 10))};
        const int datagrams = socket(AF_INET, SOCK_DGRAM, 0);
        return bind(datagrams, (const struct sockaddr *)&local, sizeof(local)) != 0;
    }
    const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
    const int on = 1;
    if (argc != 3 || setsockopt(own, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on)) != 0 ||
        bind(own, (const struct sockaddr *)&address, sizeof(address)) != 0 || listen(own, 8) != 0) {
        return 2;
    }
    (void)signal(SIGALRM, quit);
    (void)signal(SIGTERM, quit);
    alarm((unsigned)strtoul(argv[2], NULL, 10));
    for (;;) {
        close(accept(own, NULL, NULL));
    }
}
