/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Threads that wait forever, with and without a deadlock. A third argument adds a thread that keeps
 * running, as in a server. With `client`, a connection also waits to be accepted.
 * With `answers`, the program also answers on another one.
 *   deadlocks cycle|reversed|again|join|exited|upgrade|condition|timed|held [server|client]
 *   deadlocks worker|semaphore|burst|handoff|forked|parked|leaves|leaves-timed|warming
 * [server|client|answers]
 *   deadlocks slow-worker|slow-holder */
#include <netinet/in.h>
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
    if (is("timed") || is("leaves-timed")) {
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

static pthread_t start(void *(*function)(void *))
{
    pthread_t thread;
    pthread_create(&thread, NULL, function, NULL);
    return thread;
}

static void *consume(void *unused)
{
    while (pthread_mutex_lock(&first) == 0) {
    }
    return unused;
}

/* The main thread unlocks a mutex whose recorded owner is another thread. */
static void release_for_others(void)
{
    if (is("semaphore")) {
        start(consume);
        while (usleep(1700000) == 0) {
            pthread_mutex_unlock(&first);
        }
    } else if (is("burst")) {
        start(consume);
        usleep(1000);
        pthread_mutex_unlock(&first);
        pause();
    } else if (is("handoff")) {
        pthread_join(start(take_first), NULL);
        while (true) {
            const pthread_t next = start(take_first);
            usleep(1700000);
            pthread_mutex_unlock(&first);
            pthread_join(next, NULL);
        }
    } else if (is("forked") && fork() == 0) {
        pthread_mutex_lock(&first);
        if (fork() == 0) {
            start(take_first);
            sleep(10);
            pthread_mutex_unlock(&first);
        }
        _exit(0);
    }
}

/* A short run ends during the wait. */
static void release_late(void)
{
    if (is("slow-holder")) {
        pthread_mutex_lock(&first);
    }
    start(is("slow-holder") ? take_first : consume);
    sleep(10);
    pthread_mutex_unlock(&first);
    pause();
}

static int answered = -1;

static void *serve(void *unused)
{
    while (usleep(100000) == 0 && (answered < 0 || write(answered, ".", 1) == 1)) {
    }
    return unused;
}

static void neglect_connection(bool answers)
{
    const struct sockaddr_in address = {AF_INET, htons(8080), {htonl(INADDR_LOOPBACK)}, {0}};
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    if (bind(listener, (const struct sockaddr *)&address, sizeof(address)) != 0 ||
        listen(listener, 1) != 0 ||
        connect(socket(AF_INET, SOCK_STREAM, 0), (const struct sockaddr *)&address,
                sizeof(address)) != 0) {
        _exit(2);
    }
    if (answers) {
        (void)connect(socket(AF_INET, SOCK_STREAM, 0), (const struct sockaddr *)&address,
                      sizeof(address));
        answered = accept(listener, NULL, NULL);
    }
}

int main(int argc, char **argv)
{
    how = argv[1];
    if (argc > 2) {
        start(serve);
    }
    if (argc > 2 && strcmp(argv[2], "server") != 0) {
        neglect_connection(strcmp(argv[2], "answers") == 0);
    }
    release_for_others();
    if (is("leaves") || is("leaves-timed")) {
        start(forward);
        start(backward);
        return usleep(100000);
    }
    if (is("warming")) {
        pthread_mutex_lock(&first);
        start(take_first);
        return (int)sleep(10);
    }
    if (is("slow-worker") || is("slow-holder")) {
        release_late();
    }
    if (is("worker")) {
        start(consume);
        return pause();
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
    if (is("parked")) {
        take_first(NULL);
    } else if (is("again")) {
        start(take_first);
        take_first(NULL);
    } else if (is("join")) {
        pthread_join(start(take_first), NULL);
    } else if (is("condition")) {
        pthread_cond_wait(&work, &first);
    }
    start(take_first);
    return pause();
}
