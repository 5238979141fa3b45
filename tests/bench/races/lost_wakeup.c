/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writers take turns to hand their write to one thread, which stores it. The race: a writer tests
 * for completion before it takes the lock. It can miss the signal, and then blocks all writers. */
#include "tests/bench/races/server.h"

#include <stdatomic.h>
#include <stdlib.h>

static pthread_mutex_t turn = PTHREAD_MUTEX_INITIALIZER;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t submitted = PTHREAD_COND_INITIALIZER;
static pthread_cond_t completed = PTHREAD_COND_INITIALIZER;
static _Atomic uint64_t table[KEYS];
static struct record request;
static atomic_bool is_pending;

static void *store_requests(void *unused)
{
    for (;;) {
        pthread_mutex_lock(&lock);
        while (!is_pending) {
            pthread_cond_wait(&submitted, &lock);
        }
        pthread_mutex_unlock(&lock);
        persist(request.key, request.value);
        table[request.key] = request.value;
        pthread_mutex_lock(&lock);
        is_pending = false;
        pthread_cond_signal(&completed);
        pthread_mutex_unlock(&lock);
    }
    return unused;
}

void engine_start(const uint64_t values[KEYS])
{
    pthread_t thread;
    for (int key = 0; key < KEYS; key++) {
        table[key] = values[key];
    }
    if (pthread_create(&thread, NULL, store_requests, NULL) != 0) {
        abort();
    }
}

void engine_set(uint64_t key, uint64_t value)
{
    pthread_mutex_lock(&turn);
    pthread_mutex_lock(&lock);
    request = (struct record){.key = key, .value = value};
    is_pending = true;
    pthread_cond_signal(&submitted);
    pthread_mutex_unlock(&lock);
    while (is_pending) {
        pthread_mutex_lock(&lock);
        if (!is_repaired || is_pending) {
            pthread_cond_wait(&completed, &lock);
        }
        pthread_mutex_unlock(&lock);
    }
    pthread_mutex_unlock(&turn);
}

uint64_t engine_get(uint64_t key)
{
    return table[key];
}
