/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An HTTP server with one thread per connection, for tests/cli/cpu_locks.sh and cpu_limits.sh.
 * `locks MODE ROUNDS` runs that many rounds of a loop for each request:
 *
 *   inside    while it holds a mutex
 *   writer    while it holds a read-write lock
 *   waiting   while it holds the mutex, which a condition variable then releases
 *   atomic    while it holds a lock of its own
 *   before    and then takes the mutex briefly
 *   trying    and then tries to take it */
#include <netinet/in.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_rwlock_t rwlock = PTHREAD_RWLOCK_INITIALIZER;
static pthread_cond_t condition = PTHREAD_COND_INITIALIZER;
static const char *mode;
static long rounds;

static bool is_mode(const char *name)
{
    return strcmp(mode, name) == 0;
}

static void compute(void)
{
    for (volatile long round = 0; round < rounds; round++) {
    }
}

static void handle(void)
{
    if (is_mode("writer")) {
        pthread_rwlock_wrlock(&rwlock);
        compute();
        pthread_rwlock_unlock(&rwlock);
    } else if (is_mode("atomic")) {
        static bool is_held;
        while (__atomic_test_and_set(&is_held, __ATOMIC_ACQUIRE)) {
            usleep(100);
        }
        compute();
        __atomic_clear(&is_held, __ATOMIC_RELEASE);
    } else if (is_mode("before") || is_mode("trying")) {
        compute();
        if ((is_mode("before") ? pthread_mutex_lock(&mutex) : pthread_mutex_trylock(&mutex)) == 0) {
            pthread_mutex_unlock(&mutex);
        }
    } else {
        pthread_mutex_lock(&mutex);
        compute();
        if (is_mode("waiting")) {
            pthread_cond_timedwait(&condition, &mutex, &(struct timespec){0, 0});
        }
        pthread_mutex_unlock(&mutex);
    }
}

static void *serve(void *argument)
{
    static const char response[] = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n";
    const int connection = *(int *)argument;
    char request[4096];
    free(argument);
    while (read(connection, request, sizeof(request)) > 0) {
        handle();
        if (write(connection, response, sizeof(response) - 1) < 0) {
            break;
        }
    }
    close(connection);
    return NULL;
}

int main(int argc, char **argv)
{
    const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(8080)};
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    if (argc != 3 || listener < 0 ||
        setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)) != 0 ||
        bind(listener, (const struct sockaddr *)&address, sizeof(address)) != 0 ||
        listen(listener, 128) != 0) {
        return 2;
    }
    mode = argv[1];
    rounds = strtol(argv[2], NULL, 10);
    for (;;) {
        pthread_t thread;
        int *connection = malloc(sizeof(*connection));
        if (connection == NULL) {
            return 1;
        }
        *connection = accept(listener, NULL, NULL);
        if (pthread_create(&thread, NULL, serve, connection) != 0) {
            free(connection);
            return 1;
        }
        pthread_detach(thread);
    }
}
