/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Sleeps often without output, so its node runs ahead. It would see datagrams and pauses too late
 * if the node ran too far. The arguments are the node's index and the name of its peer. */
#include <netdb.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#define SLEEPS 10000

static int endpoint;
static long received;
static long latency_us_max;

static long now_us(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

static void *receive(void *unused)
{
    for (long sent_us = 0; read(endpoint, &sent_us, sizeof(sent_us)) > 0; received++) {
        const long latency_us = now_us() - sent_us;
        latency_us_max = latency_us > latency_us_max ? latency_us : latency_us_max;
    }
    return unused;
}

int main(int count, char **words)
{
    const struct addrinfo hints = {.ai_family = AF_INET, .ai_flags = AI_PASSIVE};
    struct addrinfo *own = NULL;
    struct addrinfo *peer = NULL;
    pthread_t thread;
    endpoint = socket(AF_INET, SOCK_DGRAM, 0);
    if (count != 3 || getaddrinfo(NULL, "7000", &hints, &own) != 0 ||
        getaddrinfo(words[2], "7000", &hints, &peer) != 0 ||
        bind(endpoint, own->ai_addr, own->ai_addrlen) != 0 ||
        pthread_create(&thread, NULL, receive, NULL) != 0) {
        return 1;
    }
    const long index = strtol(words[1], NULL, 10);
    for (int i = 1; i <= SLEEPS; i++) {
        const long time_us = now_us();
        if (i % 50 == 0) {
            sendto(endpoint, &time_us, sizeof(time_us), 0, peer->ai_addr, peer->ai_addrlen);
        }
        if (i % 1000 == 0 && index == 1) {
            dprintf(STDOUT_FILENO, "trigger %ld\n", time_us);
        }
        usleep((useconds_t)(10 + 7 * index));
        if (now_us() - time_us > 1000) {
            dprintf(STDOUT_FILENO, "paused %ld\n", time_us);
        }
    }
    dprintf(STDOUT_FILENO, "received %ld %ld\n", received, latency_us_max);
    return pause();
}
