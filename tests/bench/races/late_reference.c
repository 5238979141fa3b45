/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Items come from a free list, and have reference counts. The race: a reader takes its reference
 * after it has released the lock, so the item may be freed and reused before that. */
#include "tests/bench/races/server.h"

#include <stdatomic.h>
#include <stdlib.h>

struct item {
    struct item *next_free;
    atomic_int references;
    uint64_t value;
};

static pthread_mutex_t table_lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_mutex_t free_lock = PTHREAD_MUTEX_INITIALIZER;
static struct item *table[KEYS];
static struct item *first_free;

static struct item *item_new(uint64_t value)
{
    pthread_mutex_lock(&free_lock);
    struct item *item = first_free;
    first_free = item != NULL ? item->next_free : NULL;
    pthread_mutex_unlock(&free_lock);
    item = item != NULL ? item : malloc(sizeof(*item));
    if (item == NULL) {
        abort();
    }
    item->references = 1;
    item->value = value;
    return item;
}

static void item_release(struct item *item)
{
    if (--item->references == 0) {
        pthread_mutex_lock(&free_lock);
        item->next_free = first_free;
        first_free = item;
        pthread_mutex_unlock(&free_lock);
    }
}

void engine_start(const uint64_t values[KEYS])
{
    for (int key = 0; key < KEYS; key++) {
        table[key] = item_new(values[key]);
    }
}

void engine_set(uint64_t key, uint64_t value)
{
    persist(key, value);
    struct item *item = item_new(value);
    pthread_mutex_lock(&table_lock);
    struct item *old = table[key];
    table[key] = item;
    pthread_mutex_unlock(&table_lock);
    item_release(old);
}

uint64_t engine_get(uint64_t key)
{
    pthread_mutex_lock(&table_lock);
    struct item *item = table[key];
    if (is_repaired) {
        item->references++;
    }
    pthread_mutex_unlock(&table_lock);
    if (!is_repaired) {
        item->references++;
    }
    const uint64_t value = item->value;
    item_release(item);
    return value;
}
