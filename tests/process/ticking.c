/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Threads that take turns, for tests/cli/kernel/programs.sh and programs_doctor.sh. With an
 * argument, the program exits with status 3. */
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t turned = PTHREAD_COND_INITIALIZER;
static int turn;
static void *work(void *mine)
{
    for (int i = 0; i < 100; i++) {
        pthread_mutex_lock(&lock);
        turn = (int)(long)mine;
        putchar('0' + turn);
        pthread_cond_broadcast(&turned);
        pthread_cond_wait(&turned, &lock);
        pthread_mutex_unlock(&lock);
    }
    return NULL;
}
static void *doze(void *nothing)
{
    poll(NULL, 0, 5);
    return nothing;
}
static void *sleep_on(void *nothing)
{
    while (nothing == NULL)
        sleep(1);
    return nothing;
}
int main(int count, char **words)
{
    pthread_t thread;
    for (long i = 0; i < 4; i++)
        pthread_create(&thread, NULL, work, (void *)i);
    for (int i = 0; i < 1000; i++)
        poll(NULL, 0, 1);
    pthread_create(&thread, NULL, sleep_on, NULL);
    pthread_cancel(thread);
    pthread_join(thread, NULL);
    pthread_create(&thread, NULL, doze, NULL);
    pthread_join(thread, NULL);
    /* Frequent clock readings between other calls must not count as waiting. */
    struct timespec now;
    for (int i = 0; i < 30000; i++)
        getppid() > 0 && clock_gettime(CLOCK_MONOTONIC, &now);
    if (fopen("/proc/interrupts", "r") != NULL || fopen("/sys/class/net/lo/mtu", "r") != NULL)
        return 4;
    printf("%s on %d is tired\n", words[0], sched_getcpu());
    fflush(stdout);
    while (count < 2) /* NOLINT(bugprone-infinite-loop): without an argument, it never ends */
        poll(NULL, 0, 1);
    return 3;
}
