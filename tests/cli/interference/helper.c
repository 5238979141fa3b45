/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Programs for tests/cli/verdicts/interference.sh.
 *   client MS [ID]  a client that answers each request after MS milliseconds, and hangs at that ID
 *   http START EACH an HTTP server that computes for that many million steps before it listens, and
 *                   for each request. With a negative EACH, it sleeps that many milliseconds
 *   spin PERCENT    loops forever in that share of the seeds
 *   fork COUNT      starts that many processes, and exits if one fails to start
 *   sockets COUNT   opens that many sockets, and exits if one fails to open
 *   unread COUNT    fills that many loopback connections, and exits
 *   sync            syncs a large mapped file, which is slow for squall and fast for the program */
#include <fcntl.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <unistd.h>

#define MAPPED_BYTES (32 << 20)

static int serve(long delay_ms, long hang_id)
{
    char line[256];
    while (fgets(line, sizeof(line), stdin) != NULL) {
        const long id = strtol(line + strlen("{\"id\":"), NULL, 10);
        if (id == hang_id) {
            pause();
        }
        usleep((useconds_t)delay_ms * 1000);
        printf("{\"id\":%ld,\"type\":\"ok\",\"value\":null}\n", id);
        (void)fflush(stdout);
    }
    return 0;
}

static void compute(long millions)
{
    volatile unsigned long state = 1;
    for (long i = 0; i < millions * 1000000; i++) {
        state = (state * 6364136223846793005UL) + 1;
    }
}

static int serve_http(long start, long each)
{
    static const char response[] =
        "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n";
    const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(8080)};
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    (void)setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    compute(start);
    if (bind(listener, (const struct sockaddr *)&address, sizeof(address)) != 0 ||
        listen(listener, 128) != 0) {
        return 2;
    }
    for (;;) {
        char request[4096];
        const int connection = accept(listener, NULL, NULL);
        if (recv(connection, request, sizeof(request), 0) > 0) {
            compute(each);
            if (each < 0) {
                usleep((useconds_t)-each * 1000);
            }
            (void)send(connection, response, sizeof(response) - 1, MSG_NOSIGNAL);
        }
        close(connection);
    }
}

static int spin(long percent)
{
    unsigned number = 0;
    if (getrandom(&number, sizeof(number), 0) < 0) {
        return 2;
    }
    for (volatile int is_looping = number % 100 < percent; is_looping;) {
    }
    return pause();
}

static int start_processes(long count)
{
    for (pid_t child = 1; count > 0 && child != 0; count--) {
        child = fork();
        if (child < 0) {
            return 2;
        }
    }
    return pause();
}

static int open_sockets(long count)
{
    while (count > 0 && socket(AF_INET, SOCK_STREAM, 0) >= 0) {
        count--;
    }
    return count > 0 ? 2 : pause();
}

static int sync_forever(void)
{
    const int file = open("data", O_RDWR | O_CREAT, 0644);
    if (file < 0 || ftruncate(file, MAPPED_BYTES) != 0) {
        return 2;
    }
    char *data = mmap(NULL, MAPPED_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (data == MAP_FAILED) {
        return 2;
    }
    memset(data, 1, MAPPED_BYTES);
    do {
        data[0]++;
        usleep(10000);
    } while (fdatasync(file) == 0);
    return 2;
}

static int fill_connections(long count)
{
    static const char data[65536];
    const struct sockaddr_in address = {
        .sin_family = AF_INET, .sin_port = htons(8081), .sin_addr = {htonl(INADDR_LOOPBACK)}};
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    if (bind(listener, (const struct sockaddr *)&address, sizeof(address)) != 0 ||
        listen(listener, (int)count) != 0) {
        return 2;
    }
    for (long i = 0; i < count; i++) {
        const int link = socket(AF_INET, SOCK_STREAM, 0);
        if (connect(link, (const struct sockaddr *)&address, sizeof(address)) != 0) {
            return 2;
        }
        while (send(link, data, sizeof(data), MSG_DONTWAIT) > 0) {
        }
    }
    return 1;
}

int main(int count, char **words)
{
    const long first = count > 2 ? strtol(words[2], NULL, 10) : 0;
    if (count > 2 && strcmp(words[1], "client") == 0) {
        return serve(first, count > 3 ? strtol(words[3], NULL, 10) : 0);
    }
    if (count > 3 && strcmp(words[1], "http") == 0) {
        return serve_http(first, strtol(words[3], NULL, 10));
    }
    if (count > 2 && strcmp(words[1], "fork") == 0) {
        return start_processes(first);
    }
    if (count > 2 && strcmp(words[1], "sockets") == 0) {
        return open_sockets(first);
    }
    if (count > 2 && strcmp(words[1], "unread") == 0) {
        return fill_connections(first);
    }
    return count > 2 ? spin(first) : sync_forever();
}
