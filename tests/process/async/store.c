/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 *   store uring|aio early|synced    appends a byte for each request, and responds with the count
 *   store client HOST               fails if a count is not higher than the previous one
 *
 * With `early`, the server responds when the write has completed, and not its fsync. */
#include "ring.h"

#include <netdb.h>

#define PORT "7000"

enum { RECEIVED = 1, WRITTEN, SYNCED, OTHER };

static int connect_to(const char *host)
{
    struct addrinfo *found = NULL;
    require(getaddrinfo(host, PORT, &(struct addrinfo){.ai_family = AF_INET}, &found) == 0, host);
    const int peer = socket(AF_INET, SOCK_STREAM, 0);
    const struct timeval timeout = {0, 200000};
    setsockopt(peer, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout));
    setsockopt(peer, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof(timeout));
    (void)connect(peer, found->ai_addr, found->ai_addrlen);
    freeaddrinfo(found);
    return peer;
}

static void run_client(const char *host)
{
    for (int64_t acknowledged = 0;; usleep(50000)) {
        const int peer = connect_to(host);
        int64_t count = 0;
        while (send(peer, "+", 1, MSG_NOSIGNAL) == 1 &&
               recv(peer, &count, sizeof(count), MSG_WAITALL) == sizeof(count)) {
            require(count > acknowledged, "lost-write");
            acknowledged = count;
            usleep(10000);
        }
        close(peer);
    }
}

/* Ends the server if the disk reports an error. */
static int await(uint64_t data)
{
    for (;;) {
        const struct completion done = ring_wait();
        require(done.res >= 0 || done.user_data == RECEIVED || done.user_data == OTHER,
                strerrorname_np(-done.res));
        if (done.user_data == data) {
            return done.res;
        }
    }
}

static void serve_with_uring(int listener, int file, bool is_early)
{
    int64_t count = lseek(file, 0, SEEK_END);
    char request = 0;
    RING_ADD(ACCEPT, .fd = listener, .user_data = RECEIVED);
    const int peer = await(RECEIVED);
    for (;;) {
        RING_ADD(RECV, .fd = peer, .addr = ADDRESS(&request), .len = 1, .user_data = RECEIVED);
        if (await(RECEIVED) != 1) {
            close(peer);
            return;
        }
        RING_ADD(WRITE, .flags = IOSQE_IO_LINK, .fd = file, .addr = ADDRESS(&request), .len = 1,
                 .off = (uint64_t)count++, .user_data = WRITTEN);
        RING_ADD(FSYNC, .fd = file, .user_data = SYNCED);
        await(is_early ? WRITTEN : SYNCED);
        RING_ADD(SEND, .fd = peer, .addr = ADDRESS(&count), .len = sizeof(count),
                 .user_data = OTHER);
    }
}

static void await_event(uint64_t data)
{
    for (struct io_event event = {0}; event.data != data;) {
        event = aio_wait();
        require(event.res >= 0, strerrorname_np((int)-event.res));
    }
}

static void serve_with_aio(int listener, int file, bool is_early)
{
    int64_t count = lseek(file, 0, SEEK_END);
    const int peer = accept(listener, NULL, NULL);
    for (char request = 0; recv(peer, &request, 1, 0) == 1;) {
        aio_submit(&(struct iocb){.aio_data = WRITTEN,
                                  .aio_lio_opcode = IOCB_CMD_PWRITE,
                                  .aio_fildes = file,
                                  .aio_buf = ADDRESS(&request),
                                  .aio_nbytes = 1,
                                  .aio_offset = count++});
        await_event(WRITTEN);
        aio_submit(&(struct iocb){
            .aio_data = SYNCED, .aio_lio_opcode = IOCB_CMD_FSYNC, .aio_fildes = file});
        if (!is_early) {
            await_event(SYNCED);
        }
        send(peer, &count, sizeof(count), MSG_NOSIGNAL);
    }
    close(peer);
}

int main(int count, char **words)
{
    require(count == 3, "usage");
    if (strcmp(words[1], "client") == 0) {
        run_client(words[2]);
    }
    const struct sockaddr_in address = {.sin_family = AF_INET,
                                        .sin_port = htons((uint16_t)strtol(PORT, NULL, 10))};
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    const int file = open("log", O_RDWR | O_CREAT, 0600);
    sync();
    require(bind(listener, (const struct sockaddr *)&address, sizeof(address)) == 0 &&
                listen(listener, 8) == 0 && ring_open(0) >= 0,
            "start");
    aio_open();
    for (;;) {
        (strcmp(words[1], "uring") == 0 ? serve_with_uring : serve_with_aio)(
            listener, file, strcmp(words[2], "early") == 0);
    }
}
