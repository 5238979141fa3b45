/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An HTTP server that computes for each request. Its fifth request also takes as many steps as the
 * file in its argument says, and the server exits if those take too long. With fewer steps, or
 * with -DFIXED, it makes the same system calls until then. */
#include <netinet/in.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#define USUAL_STEPS 100000
#define DEADLINE_NS 4000000

static int64_t now_ns(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (now.tv_sec * INT64_C(1000000000)) + now.tv_nsec;
}

static void compute(long steps)
{
    static volatile uint64_t state = 1;
    for (long i = 0; i < steps; i++) {
        state = (state * 31) + 1;
    }
}

static void compute_in_time(long steps)
{
    const int64_t began_ns = now_ns();
#ifdef FIXED
    steps = 0;
#endif
    compute(steps);
    if (now_ns() - began_ns > DEADLINE_NS) {
        exit(1);
    }
}

int main(int count, char **arguments)
{
    static const char response[] =
        "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\nok";
    const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(80)};
    char text[4096];
    FILE *file = count > 1 ? fopen(arguments[1], "r") : NULL;
    if (file == NULL) {
        return 2;
    }
    const long steps = fgets(text, sizeof(text), file) != NULL ? strtol(text, NULL, 10) : 0;
    (void)fclose(file);
    const int server = socket(AF_INET, SOCK_STREAM, 0);
    if (server < 0 || bind(server, (const struct sockaddr *)&address, sizeof(address)) != 0 ||
        listen(server, 64) != 0) {
        return 2;
    }
    for (int requests = 0;;) {
        const int client = accept(server, NULL, NULL);
        if (client < 0) {
            return 2;
        }
        if (read(client, text, sizeof(text)) > 0) {
            compute(USUAL_STEPS);
            compute_in_time(++requests == 5 ? steps : 0);
            (void)send(client, response, sizeof(response) - 1, MSG_NOSIGNAL);
        }
        close(client);
    }
}
