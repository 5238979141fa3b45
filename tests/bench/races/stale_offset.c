/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Values stay in the log, and an index has their offsets. The race: a reader releases the lock
 * before it reads the log, which a compaction may have replaced by then. */
#include "tests/bench/races/server.h"

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static off_t offsets[KEYS];
static uint64_t writes;

static void reset_index(void)
{
    for (int key = 0; key < KEYS; key++) {
        offsets[key] = key * (off_t)sizeof(struct record);
    }
}

static void compact(void)
{
    uint64_t values[KEYS];
    for (int key = 0; key < KEYS; key++) {
        values[key] = log_read(offsets[key]);
    }
    log_replace(values);
    reset_index();
}

void engine_start(const uint64_t values[KEYS])
{
    (void)values;
    reset_index();
}

void engine_set(uint64_t key, uint64_t value)
{
    pthread_mutex_lock(&lock);
    offsets[key] = log_append(key, value);
    if (++writes % COMPACT_AFTER == 0) {
        compact();
    }
    pthread_mutex_unlock(&lock);
}

uint64_t engine_get(uint64_t key)
{
    pthread_mutex_lock(&lock);
    const off_t offset = offsets[key];
    if (!is_repaired) {
        pthread_mutex_unlock(&lock);
        return log_read(offset);
    }
    const uint64_t value = log_read(offset);
    pthread_mutex_unlock(&lock);
    return value;
}
