/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Threads that wait forever, with and without a deadlock. A third argument adds a thread that keeps
 * running, as in a server.
 *   deadlocks cycle|reversed|again|join|exited|upgrade|condition|timed|held [server] */
#include <pthread.h>
#include <stdbool.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static pthread_mutex_t first = PTHREAD_MUTEX_INITIALIZER;
static pthread_mutex_t second = PTHREAD_MUTEX_INITIALIZER;
static pthread_rwlock_t table = PTHREAD_RWLOCK_INITIALIZER;
static pthread_cond_t work = PTHREAD_COND_INITIALIZER;
static const char *how;

static bool is(const char *name)
{
    return strcmp(how, name) == 0;
}

static void *forward(void *unused)
{
    pthread_mutex_lock(&first);
    usleep(1000);
    pthread_mutex_lock(&second);
    return unused;
}

static void *backward(void *unused)
{
    pthread_mutex_lock(&second);
    usleep(1000);
    if (is("timed")) {
        pthread_mutex_timedlock(&first, &(struct timespec){.tv_sec = time(NULL) + 1000});
    } else {
        pthread_mutex_lock(&first);
    }
    return unused;
}

static void *take_first(void *unused)
{
    pthread_mutex_lock(&first);
    return unused;
}

static void *serve(void *unused)
{
    while (usleep(100000) == 0) {
    }
    return unused;
}

static pthread_t start(void *(*function)(void *))
{
    pthread_t thread;
    pthread_create(&thread, NULL, function, NULL);
    return thread;
}

int main(int argc, char **argv)
{
    how = argv[1];
    if (argc > 2) {
        start(serve);
    }
    if (is("cycle") || is("timed")) {
        start(backward);
        forward(NULL);
    } else if (is("reversed")) {
        start(forward);
        usleep(100);
        start(take_first); /* a bystander */
        backward(NULL);
    } else if (is("exited")) {
        pthread_join(start(take_first), NULL);
        forward(NULL);
    } else if (is("upgrade")) {
        pthread_rwlock_rdlock(&table);
        pthread_rwlock_wrlock(&table);
    }
    pthread_mutex_lock(&first);
    if (is("again")) {
        take_first(NULL);
    } else if (is("join")) {
        pthread_join(start(take_first), NULL);
    } else if (is("condition")) {
        pthread_cond_wait(&work, &first);
    }
    start(take_first);
    return pause();
}
