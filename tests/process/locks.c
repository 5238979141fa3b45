/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An HTTP server with one thread per connection, for tests/cli/kernel/cpu_locks.sh and
 * cpu_limits.sh. `locks MODE ROUNDS` runs that many rounds of a loop for each request:
 *
 *   inside    while it holds a mutex
 *   writer    while it holds a read-write lock
 *   waiting   while it holds the mutex, which a condition variable then releases
 *   semaphore, standard, spinning
 *             while it holds a semaphore, a mutex of C11 or a spin lock
 *   batch     while it holds the mutex, after it has taken that many times
 *   atomic    while it holds a lock of its own, if it is compiled with -DATOMIC
 *   processes while it holds a mutex in shared memory, with one process per connection
 *   reserved  the same in memory that was mapped without access
 *   file      while it holds a file lock, with one process per connection
 *   forked    without a lock, with one process per connection
 *   logging   and then prints a line
 *   before    and then takes the mutex briefly
 *   trying    and then tries to take it */
#include <fcntl.h>
#include <netinet/in.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <threads.h>
#include <unistd.h>

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_rwlock_t rwlock = PTHREAD_RWLOCK_INITIALIZER;
static pthread_cond_t condition = PTHREAD_COND_INITIALIZER;
static pthread_mutex_t *shared;
static pthread_spinlock_t spin_lock;
static sem_t semaphore;
static mtx_t standard;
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

static void init_locks(void)
{
    pthread_mutexattr_t attributes;
    pthread_mutexattr_init(&attributes);
    pthread_mutexattr_setpshared(&attributes, PTHREAD_PROCESS_SHARED);
    if (is_mode("processes") || is_mode("reserved")) {
        shared = mmap(NULL, sizeof(mutex), is_mode("reserved") ? PROT_NONE : PROT_READ | PROT_WRITE,
                      MAP_SHARED | MAP_ANONYMOUS, -1, 0);
        mprotect(shared, sizeof(mutex), PROT_READ | PROT_WRITE);
        pthread_mutex_init(shared, &attributes);
    }
    pthread_spin_init(&spin_lock, PTHREAD_PROCESS_PRIVATE);
    sem_init(&semaphore, 0, 1);
    (void)mtx_init(&standard, mtx_plain);
}

/* False: it is another mode. A brief use of the mutex must not vouch for these locks. */
static bool handle_other_locks(void)
{
    const int uses = is_mode("batch") ? 100 : 1;
    for (int i = 0; i < uses; i++) {
        pthread_mutex_lock(&mutex);
        pthread_mutex_unlock(&mutex);
    }
    if (is_mode("semaphore")) {
        sem_wait(&semaphore);
        compute();
        sem_post(&semaphore);
    } else if (is_mode("standard")) {
        (void)mtx_lock(&standard);
        compute();
        (void)mtx_unlock(&standard);
    } else if (is_mode("spinning")) {
        pthread_spin_lock(&spin_lock);
        compute();
        pthread_spin_unlock(&spin_lock);
    } else if (is_mode("forked")) {
        compute();
    } else if (is_mode("file")) {
        const int file = open("lock", O_CREAT | O_RDWR, 0600);
        flock(file, LOCK_EX);
        compute();
        close(file);
    } else if (shared != NULL) {
        pthread_mutex_lock(shared);
        compute();
        pthread_mutex_unlock(shared);
    } else if (is_mode("logging")) {
        compute();
        (void)fprintf(stderr, "%s %d %d %d %d %d %.2f\n", "served", 1, 2, 3, 4, 5, 0.25);
    } else {
        return false;
    }
    return true;
}

static void handle(void)
{
    if (handle_other_locks()) {
        return;
    }
    if (is_mode("writer")) {
        pthread_rwlock_wrlock(&rwlock);
        compute();
        pthread_rwlock_unlock(&rwlock);
#ifdef ATOMIC
    } else if (is_mode("atomic")) {
        static bool is_held;
        while (__atomic_test_and_set(&is_held, __ATOMIC_ACQUIRE)) {
            usleep(100);
        }
        compute();
        __atomic_clear(&is_held, __ATOMIC_RELEASE);
#endif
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
    init_locks();
    for (;;) {
        pthread_t thread;
        int *connection = malloc(sizeof(*connection));
        if (connection == NULL) {
            return 1;
        }
        *connection = accept(listener, NULL, NULL);
        if (shared != NULL || is_mode("file") || is_mode("forked")) {
            if (fork() == 0) {
                return serve(connection) != NULL;
            }
            close(*connection);
            free(connection);
            continue;
        }
        if (pthread_create(&thread, NULL, serve, connection) != 0) {
            free(connection);
            return 1;
        }
        pthread_detach(thread);
    }
}
