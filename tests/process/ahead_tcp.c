/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * n1 writes to n2 and to itself between short sleeps, and times the responses of n2. In the first
 * phase it writes rarely, so only its own write limits how far it runs ahead. In the second phase
 * n2 does not read. The argument is the node's index. */
#include <netdb.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#define REQUESTS 100
#define WRITES   10000

static int remote;
static long responses;
static long latency_us_max;

static long now_us(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

static void must(int holds)
{
    if (!holds) {
        abort();
    }
}

/* Without a host, it listens. */
static int open_socket(const char *host)
{
    const struct addrinfo hints = {.ai_family = AF_INET, .ai_flags = AI_PASSIVE};
    struct addrinfo *found = NULL;
    const int file = socket(AF_INET, SOCK_STREAM, 0);
    must(getaddrinfo(host, "7000", &hints, &found) == 0);
    must(host != NULL ? connect(file, found->ai_addr, found->ai_addrlen) == 0
                      : bind(file, found->ai_addr, found->ai_addrlen) == 0 && listen(file, 1) == 0);
    return file;
}

static void *receive(void *unused)
{
    for (long sent_us = 0; read(remote, &sent_us, sizeof(sent_us)) > 0; responses++) {
        const long latency_us = now_us() - sent_us;
        latency_us_max = latency_us > latency_us_max ? latency_us : latency_us_max;
    }
    return unused;
}

static void respond(int file)
{
    long word = 0;
    for (int i = 0; i < REQUESTS; i++) {
        must(read(file, &word, sizeof(word)) > 0 && write(file, &word, sizeof(word)) > 0);
    }
}

int main(int count, char **words)
{
    const int listener = open_socket(NULL);
    pthread_t thread;
    long intact = 0;
    if (count != 2 || words[1][0] != '1') {
        respond(accept(listener, NULL, NULL));
        return pause();
    }
    remote = open_socket("n2");
    const int near = open_socket("127.0.0.1");
    const int far = accept(listener, NULL, NULL);
    must(pthread_create(&thread, NULL, receive, NULL) == 0);
    for (int i = 0; i < 40 * REQUESTS; i++) {
        const long time_us = now_us();
        must(i % 40 != 0 || write(remote, &time_us, sizeof(time_us)) > 0);
        usleep(10);
    }
    for (int i = 0, got = -1; i < WRITES; i++) {
        must(write(remote, "x", 1) > 0 && write(near, &i, sizeof(i)) > 0);
        intact += recv(far, &got, sizeof(got), MSG_DONTWAIT) > 0 && got == i;
        usleep(10);
    }
    dprintf(STDOUT_FILENO, "responses %ld %ld %ld\n", responses, latency_us_max, intact);
    return pause();
}
