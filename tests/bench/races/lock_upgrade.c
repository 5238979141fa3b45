/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A read that misses the cache trades its read lock for the write lock, and adds an entry. The
 * race: it does not search again, so a key can get two entries. Writes update only the first. */
#include "tests/bench/races/server.h"

#include <string.h>

#define ENTRIES 4

static pthread_rwlock_t lock = PTHREAD_RWLOCK_INITIALIZER;
static uint64_t table[KEYS];
static uint64_t writes;
static unsigned next_victim;
static struct entry {
    bool is_used;
    uint64_t key;
    uint64_t value;
} cache[ENTRIES];

static struct entry *find(uint64_t key)
{
    for (int i = 0; i < ENTRIES; i++) {
        if (cache[i].is_used && cache[i].key == key) {
            return &cache[i];
        }
    }
    return NULL;
}

void engine_start(const uint64_t values[KEYS])
{
    memcpy(table, values, sizeof(table));
}

void engine_set(uint64_t key, uint64_t value)
{
    persist(key, value);
    pthread_rwlock_wrlock(&lock);
    struct entry *entry = find(key);
    table[key] = value;
    if (entry != NULL) {
        entry->value = value;
        entry->is_used = ++writes % 4 != 0; /* keys with many writes lose their entry */
    }
    pthread_rwlock_unlock(&lock);
}

uint64_t engine_get(uint64_t key)
{
    pthread_rwlock_rdlock(&lock);
    struct entry *entry = find(key);
    if (entry == NULL) {
        pthread_rwlock_unlock(&lock);
        pthread_rwlock_wrlock(&lock);
        entry = is_repaired ? find(key) : NULL;
    }
    if (entry == NULL) {
        entry = &cache[next_victim++ % ENTRIES];
        *entry = (struct entry){true, key, table[key]};
    }
    const uint64_t value = entry->value;
    pthread_rwlock_unlock(&lock);
    return value;
}
