/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A service with a known availability. `takeover` is a server that accepts TCP connections, and
 * `takeover DELAY_MS HOST...` is its client (`protocol: client`). The client uses the first host
 * until that fails, and switches to another host exactly DELAY_MS later.
 *
 * With a DELAY_MS of "backoff", it needs all hosts, and doubles its pause after each failure. */
#include <netdb.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

static int serve(void)
{
    const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7)};
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    if (bind(listener, (const struct sockaddr *)&address, sizeof(address)) != 0 ||
        listen(listener, 16) != 0) {
        return 1;
    }
    for (;;) {
        close(accept(listener, NULL, NULL));
    }
}

static bool is_up(const char *host)
{
    const struct addrinfo hints = {.ai_family = AF_INET, .ai_socktype = SOCK_STREAM};
    const struct timeval timeout = {.tv_usec = 10000};
    struct addrinfo *found;
    if (getaddrinfo(host, "7", &hints, &found) != 0) {
        return false;
    }
    const int connection = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(connection, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof(timeout));
    const bool is_connected = connect(connection, found->ai_addr, found->ai_addrlen) == 0;
    close(connection);
    freeaddrinfo(found);
    return is_connected;
}

static long now_ms(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static bool are_all_up(char **hosts)
{
    static long pause_ms;
    static long next_ms;
    if (now_ms() < next_ms) {
        return false;
    }
    while (*hosts != NULL && is_up(*hosts)) {
        hosts++;
    }
    pause_ms = *hosts == NULL ? 0 : pause_ms == 0 ? 1000 : 2 * pause_ms;
    next_ms = now_ms() + pause_ms;
    return *hosts == NULL;
}

int main(int argc, char **argv)
{
    if (argc < 3) {
        return serve();
    }
    const long delay_ms = strtol(argv[1], NULL, 10);
    const bool backs_off = strcmp(argv[1], "backoff") == 0;
    long failed_ms = -1;
    int current = 2;
    char line[256];
    while (fgets(line, sizeof(line), stdin) != NULL) {
        const long started_ms = now_ms();
        bool is_ok = backs_off ? are_all_up(argv + 2) : is_up(argv[current]);
        failed_ms = is_ok ? -1 : failed_ms < 0 ? started_ms : failed_ms;
        for (int i = 2; i < argc && !is_ok && !backs_off && started_ms - failed_ms >= delay_ms;
             i++) {
            is_ok = is_up(argv[i]);
            current = is_ok ? i : current;
        }
        failed_ms = is_ok ? -1 : failed_ms;
        printf("%.*s,\"type\":\"%s\"}\n", (int)strcspn(line, ","), line, is_ok ? "ok" : "fail");
        (void)fflush(stdout);
    }
    return 0;
}
