/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A plugin written like an ordinary program: static variables, threads that wait for each other,
 * malloc, and queries about the host. Each node runs it and reports any difference from a real
 * machine. */
#include "squall.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#define HOLDS(condition) env->trace->always(env, (condition), "program", #condition)
#define MS               INT64_C(1000000)

_Thread_local int exported = 5;
static int boots;
static int filled = 7;
static char *text;
static const char *owner;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;
static pthread_once_t once = PTHREAD_ONCE_INIT;
static sem_t places;
static int waiting;
static int done;

/* Static variables of C++ are made like this. */
static char *made;

__attribute__((constructor)) static void make(void)
{
    made = strdup("made");
}

static int64_t now(void)
{
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * INT64_C(1000000000) + time.tv_nsec;
}

static void try_statics(struct sq_env *env)
{
    HOLDS(boots == 0 && filled == 7 && text == NULL && owner == NULL);
    HOLDS(made != NULL && strcmp(made, "made") == 0);
    memcpy(made, "used", 4);
    HOLDS(exported++ == 5);
    boots++;
    filled = 8;
    text = strdup("of this process");
    text = realloc(text, 4000);
    HOLDS(text != NULL && strcmp(text, "of this process") == 0);
    void *aligned = NULL;
    HOLDS(posix_memalign(&aligned, 256, 1000) == 0 && (uintptr_t)aligned % 256 == 0);
    free(aligned);
    owner = env->name;
}

/* There is less than that (system.host.outOfMemory). */
static void try_memory(struct sq_env *env)
{
    static const volatile size_t much = (size_t)1 << 40;
    char *volatile block = malloc(16);
    errno = 0;
    void *refused = malloc(much);
    HOLDS(refused == NULL && errno == ENOMEM);
    free(refused);
    refused = calloc(much, 1);
    HOLDS(refused == NULL);
    free(refused);
    void *larger = realloc(block, much);
    HOLDS(larger == NULL);
    free(larger != NULL ? larger : block);
}

static void try_machine(struct sq_env *env)
{
    char name[64];
    unsigned char bytes[8] = {0};
    FILE *chance = fopen("/dev/urandom", "r");
    HOLDS(getenv("PATH") == NULL && getpid() == 1000 + (pid_t)env->incarnation);
    HOLDS(gethostname(name, sizeof(name)) == 0 && strcmp(name, env->name) == 0);
    HOLDS(sysconf(_SC_NPROCESSORS_ONLN) == 1);
    HOLDS(chance != NULL && fread(bytes, 1, sizeof(bytes), chance) == sizeof(bytes));
    HOLDS(fclose(chance) == 0);
}

static void count_once(void)
{
    done += 100;
}

static void *work(void *argument)
{
    pthread_once(&once, count_once);
    sem_wait(&places);
    usleep(10000);
    pthread_mutex_lock(&lock);
    waiting--;
    done += *(const int *)argument;
    pthread_cond_signal(&changed);
    pthread_mutex_unlock(&lock);
    sem_post(&places);
    return argument;
}

/* Three threads of which two at a time may work for 10 ms. */
static void try_threads(struct sq_env *env)
{
    static int numbers[] = {1, 2, 3};
    pthread_t threads[3];
    void *result = NULL;
    const int64_t start = now();
    waiting = 3;
    HOLDS(sem_init(&places, 0, 2) == 0);
    for (int i = 0; i < 3; i++) {
        HOLDS(pthread_create(&threads[i], NULL, work, &numbers[i]) == 0);
    }
    pthread_mutex_lock(&lock);
    while (waiting > 0) {
        pthread_cond_wait(&changed, &lock);
    }
    pthread_mutex_unlock(&lock);
    HOLDS(done == 106 && now() - start >= 20 * MS && now() - start < 21 * MS);
    for (int i = 0; i < 3; i++) {
        HOLDS(pthread_join(threads[i], &result) == 0 && result == &numbers[i]);
    }
}

static void try_waiting(struct sq_env *env)
{
    struct timespec until;
    const int64_t start = now();
    HOLDS(poll(NULL, 0, 5) == 0 && now() - start == 5 * MS);
    clock_gettime(CLOCK_REALTIME, &until);
    until.tv_sec++;
    pthread_mutex_lock(&lock);
    HOLDS(pthread_cond_timedwait(&changed, &lock, &until) == ETIMEDOUT);
    pthread_mutex_unlock(&lock);
    HOLDS(now() - start >= 1005 * MS && now() - start < 1006 * MS);
}

#ifdef OUTSIDE
#include <sys/socket.h>

/* Never called; its references are seen all the same. */
int leave(void);

int leave(void)
{
    return socket(AF_UNIX, SOCK_STREAM, 0) + fork();
}
#endif

static enum sq_status boot(struct sq_env *env)
{
    try_statics(env);
    try_memory(env);
    try_machine(env);
    try_threads(env);
    try_waiting(env);
    env->trace->role(env, SQ_ROLE_LEADER);
    env->trace->sometimes(env, env->incarnation > 1 ? "program.again" : "program.first");
    return SQ_OK;
}

static void request(struct sq_env *env, const struct sq_request *request)
{
    struct sq_kv_reply reply = {0};
    HOLDS(boots == 1 && owner == env->name);
    usleep(1000);
    HOLDS(owner == env->name);
    env->call->reply(env, request->reply_to, SQ_OK, SQ_NODE_NONE, &reply, sizeof(reply));
}

static const struct sq_model model = {
    .abi_version = SQ_ABI_VERSION,
    .size = sizeof(struct sq_model),
    .name = "program",
    .version = "1",
    .description = "ordinary code",
    .boot = boot,
    .request = request,
};

__attribute__((visibility("default"))) const struct sq_model *squall_plugin_v1(void);

const struct sq_model *squall_plugin_v1(void)
{
    return &model;
}
