/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A sharded service without data, whose downtime is known: sharded_service INDEX ADDRESS...
 *
 * The HTTP path /KEY belongs to $COPIES consecutive nodes. The first of them that has sent a
 * heartbeat within $DETECT seconds serves it, and all other nodes return 503. With $MANUAL, a
 * backup also needs the file `promoted`. A restarted node serves nothing for $CATCH_UP percent of
 * its absence. */
#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define NODES_MAX 16
#define FILES_MAX 128
#define PORT      80

static long heard_ms[NODES_MAX];
static long own;
static long size;
static long ready_ms;

static long now_ms(void)
{
    struct timespec time;
    clock_gettime(CLOCK_REALTIME, &time);
    return (time.tv_sec * 1000) + (time.tv_nsec / 1000000);
}

static long setting(const char *name)
{
    const char *text = getenv(name);
    return text != NULL ? strtol(text, NULL, 10) : 0;
}

static bool serves(long key, long copies)
{
    long node = key % (size / copies) * copies;
    const bool may_take_over = setting("MANUAL") == 0 || access("promoted", F_OK) == 0;
    while (may_take_over && node != own && node / copies == own / copies &&
           now_ms() - heard_ms[node] > 1000 * setting("DETECT")) {
        node++;
    }
    return node == own && now_ms() >= ready_ms;
}

static void respond(struct pollfd *client, long copies)
{
    char request[1024] = "";
    if (read(client->fd, request, sizeof(request) - 1) <= 0) {
        close(client->fd);
        client->fd = -1;
        return;
    }
    const char *response = serves(strtol(request + strlen("GET /"), NULL, 10), copies)
                               ? "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"
                               : "HTTP/1.1 503 No\r\nContent-Length: 0\r\n\r\n";
    send(client->fd, response, strlen(response), MSG_NOSIGNAL);
}

static int open_port(int type)
{
    const struct sockaddr_in any = {.sin_family = AF_INET, .sin_port = htons(PORT)};
    const int file = socket(AF_INET, type, 0);
    if (file < 0 || bind(file, (const struct sockaddr *)&any, sizeof(any)) != 0 ||
        (type == SOCK_STREAM && listen(file, FILES_MAX) != 0)) {
        exit(1);
    }
    return file;
}

static void send_heartbeats(int file, char **addresses, long copies)
{
    for (long node = own + 1; node % copies != 0; node++) {
        const struct sockaddr_in peer = {.sin_family = AF_INET,
                                         .sin_port = htons(PORT),
                                         .sin_addr = {inet_addr(addresses[node])}};
        sendto(file, &own, sizeof(own), MSG_DONTWAIT, (const struct sockaddr *)&peer, sizeof(peer));
    }
}

int main(int count, char **arguments)
{
    const long copies = setting("COPIES");
    const int stamp = open("stamp", O_RDWR | O_CREAT | O_SYNC, 0600);
    struct pollfd files[FILES_MAX];
    long due_ms = now_ms();
    size = count - 2;
    if (copies < 1 || size < copies || stamp < 0 || read(stamp, &due_ms, sizeof(due_ms)) < 0) {
        return 1;
    }
    sync();
    own = strtol(arguments[1], NULL, 10) - 1;
    ready_ms = now_ms() + ((now_ms() - due_ms) * setting("CATCH_UP") / 100);
    files[0] = (struct pollfd){.fd = open_port(SOCK_STREAM), .events = POLLIN};
    files[1] = (struct pollfd){.fd = open_port(SOCK_DGRAM), .events = POLLIN};
    for (nfds_t used = 2; used < FILES_MAX;) {
        long peer = 0;
        nfds_t vacant = used;
        if (now_ms() >= due_ms) {
            due_ms = now_ms() + 1000;
            send_heartbeats(files[1].fd, arguments + 2, copies);
            if (setting("CATCH_UP") > 0 && pwrite(stamp, &due_ms, sizeof(due_ms), 0) < 0) {
                return 1;
            }
        }
        poll(files, used, (int)labs(due_ms - now_ms()));
        if (files[1].revents != 0 && read(files[1].fd, &peer, sizeof(peer)) > 0) {
            heard_ms[peer] = now_ms();
        }
        for (nfds_t i = 2; i < used; i++) {
            if (files[i].revents != 0) {
                respond(&files[i], copies);
            }
            vacant = files[i].fd < 0 ? i : vacant;
        }
        if (files[0].revents != 0) {
            files[vacant] =
                (struct pollfd){.fd = accept(files[0].fd, NULL, NULL), .events = POLLIN};
            used += vacant == used;
        }
    }
    return 1;
}
