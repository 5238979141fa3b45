/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Interposed threads of a plugin. Each thread is a fiber of its node, so only one runs at a time,
 * until it blocks (on a lock, a file or a sleep). The scheduling order is the same in every run of
 * a seed. Threads end with their process. Outside a plugin's node, the C library's threads are
 * used. */
#include "sim/base/base.h"
#include "sim/host/node.h"
#include "sim/host/plugin/interpose.h"
#include "sim/host/plugin/wait_queue.h"

#include <errno.h>
#include <limits.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/single_threaded.h>

/* Keys of pthread_key_create that nodes make; the C library's own are lower. */
#define KEY_FIRST 512
#define KEYS_MAX  128

typedef void *(*entry)(void *argument);
typedef void (*destructor)(void *value);

int call_create(pthread_t *id, const pthread_attr_t *attributes, entry run, void *argument)
    AS(pthread_create);
int call_join(pthread_t id, void **result) AS(pthread_join);
int call_detach(pthread_t id) AS(pthread_detach);
pthread_t call_self(void) AS(pthread_self);
[[noreturn]] void call_exit_thread(void *result) AS(pthread_exit);
int call_setname(pthread_t id, const char *name) AS(pthread_setname_np);
int call_once(pthread_once_t *control, void (*run)(void)) AS(pthread_once);
int call_key_create(pthread_key_t *key, destructor end) AS(pthread_key_create);
int call_key_delete(pthread_key_t key) AS(pthread_key_delete);
void *call_getspecific(pthread_key_t key) AS(pthread_getspecific);
int call_setspecific(pthread_key_t key, const void *value) AS(pthread_setspecific);

struct thread {
    struct thread *next;
    sq_fiber fiber;
    entry run;
    void *argument;
    void *result;
    bool is_over;
    bool is_detached;
    void *values[KEYS_MAX];
};

struct threads {
    struct thread *first;
    uint32_t key_count;
    destructor ends[KEYS_MAX];
};

static void *new_zeroed(struct sq_env *env, size_t size)
{
    return memset(env->mem->alloc(env, size), 0, size);
}

static struct threads *threads_of(struct sq_env *env)
{
    static const char key;
    void **slot = env->mem->slot(env, &key);
    if (*slot == NULL) {
        *slot = new_zeroed(env, sizeof(struct threads));
    }
    return *slot;
}

static struct thread *add_thread(struct sq_env *env, sq_fiber fiber)
{
    struct threads *threads = threads_of(env);
    struct thread *thread = new_zeroed(env, sizeof(*thread));
    thread->fiber = fiber;
    thread->next = threads->first;
    threads->first = thread;
    return thread;
}

/* Returns the running thread, even for a fiber that pthread_create did not create. */
static struct thread *running(struct sq_env *env)
{
    const sq_fiber fiber = env->fiber->self(env);
    struct thread *thread = threads_of(env)->first;
    while (thread != NULL && thread->fiber != fiber) {
        thread = thread->next;
    }
    return thread != NULL ? thread : add_thread(env, fiber);
}

static void forget(struct sq_env *env, struct thread *thread)
{
    struct thread **at = &threads_of(env)->first;
    while (*at != thread) {
        at = &(*at)->next;
    }
    *at = thread->next;
    env->mem->free(env, thread);
}

static void end(struct sq_env *env, struct thread *thread, void *result)
{
    const struct threads *threads = threads_of(env);
    for (uint32_t i = 0; i < threads->key_count; i++) {
        void *value = thread->values[i];
        thread->values[i] = NULL;
        if (value != NULL && threads->ends[i] != NULL) {
            threads->ends[i](value);
        }
    }
    thread->result = result;
    thread->is_over = true;
    thread->fiber = 0;
    if (thread->is_detached) {
        forget(env, thread);
    } else {
        wait_queue_wake(env, thread, INT_MAX);
    }
}

static void run_thread(struct sq_env *env, void *argument)
{
    struct thread *thread = argument;
    end(env, thread, thread->run(thread->argument));
}

int call_create(pthread_t *id, const pthread_attr_t *attributes, entry run, void *argument)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return REAL(pthread_create)(id, attributes, run, argument);
    }
    int state = PTHREAD_CREATE_JOINABLE;
    if (attributes != NULL) {
        pthread_attr_getdetachstate(attributes, &state);
    }
    struct thread *thread = add_thread(env, 0);
    thread->run = run;
    thread->argument = argument;
    thread->is_detached = state == PTHREAD_CREATE_DETACHED;
    thread->fiber = env->fiber->spawn(env, run_thread, thread);
    __libc_single_threaded = 0; /* libstdc++ leaves out locks while it is set */
    *id = (pthread_t)thread;
    return 0;
}

int call_join(pthread_t id, void **result)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return REAL(pthread_join)(id, result);
    }
    struct thread *thread = (struct thread *)id;
    while (!thread->is_over) {
        wait_queue_wait(env, thread, WAIT_QUEUE_FOR_EVER);
    }
    if (result != NULL) {
        *result = thread->result;
    }
    forget(env, thread);
    return 0;
}

int call_detach(pthread_t id)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return REAL(pthread_detach)(id);
    }
    struct thread *thread = (struct thread *)id;
    thread->is_detached = true;
    if (thread->is_over) {
        forget(env, thread);
    }
    return 0;
}

pthread_t call_self(void)
{
    struct sq_env *env = node_hosted();
    return env == NULL ? REAL(pthread_self)() : (pthread_t)running(env);
}

/* Its fiber stays where it is until the process ends. */
void call_exit_thread(void *result)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        REAL(pthread_exit)(result);
    }
    end(env, running(env), result);
    for (;;) {
        task_block(node_of(env)->running);
    }
}

int call_setname(pthread_t id, const char *name)
{
    return node_hosted() == NULL ? REAL(pthread_setname_np)(id, name) : 0;
}

/* `control` is 0 at first, 1 during the call, and 2 afterwards, as in the C library. */
int call_once(pthread_once_t *control, void (*run)(void))
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return REAL(pthread_once)(control, run);
    }
    while (*control == 1) {
        wait_queue_wait(env, control, WAIT_QUEUE_FOR_EVER);
    }
    if (*control == 0) {
        *control = 1;
        run();
        *control = 2;
        wait_queue_wake(env, control, INT_MAX);
    }
    return 0;
}

/* ----------------------------------------------------------------------- values of each thread */

int call_key_create(pthread_key_t *key, destructor end_value)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return REAL(pthread_key_create)(key, end_value);
    }
    struct threads *threads = threads_of(env);
    if (threads->key_count == KEYS_MAX) {
        return EAGAIN;
    }
    threads->ends[threads->key_count] = end_value;
    *key = KEY_FIRST + threads->key_count;
    threads->key_count++;
    return 0;
}

int call_key_delete(pthread_key_t key)
{
    struct sq_env *env = key >= KEY_FIRST ? node_hosted() : NULL;
    if (env == NULL) {
        return REAL(pthread_key_delete)(key);
    }
    threads_of(env)->ends[key - KEY_FIRST] = NULL;
    return 0;
}

void *call_getspecific(pthread_key_t key)
{
    struct sq_env *env = key >= KEY_FIRST ? node_hosted() : NULL;
    return env == NULL ? REAL(pthread_getspecific)(key) : running(env)->values[key - KEY_FIRST];
}

int call_setspecific(pthread_key_t key, const void *value)
{
    struct sq_env *env = key >= KEY_FIRST ? node_hosted() : NULL;
    if (env == NULL) {
        return REAL(pthread_setspecific)(key, value);
    }
    running(env)->values[key - KEY_FIRST] = (void *)(uintptr_t)value;
    return 0;
}
