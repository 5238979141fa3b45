/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A write goes to the log and then to the table, and a checkpoint replaces the log with the table.
 * The race: the checkpoint does not wait for writes between the two steps. A restart loses them. */
#include "tests/bench/races/server.h"

#include <string.h>

static pthread_mutex_t log_lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_mutex_t table_lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t applied = PTHREAD_COND_INITIALIZER;
static uint64_t table[KEYS];
static uint64_t logged_count;
static uint64_t applied_count;

/* The caller has log_lock. */
static void checkpoint(void)
{
    uint64_t values[KEYS];
    pthread_mutex_lock(&table_lock);
    while (is_repaired && applied_count < logged_count) {
        pthread_cond_wait(&applied, &table_lock);
    }
    memcpy(values, table, sizeof(values));
    pthread_mutex_unlock(&table_lock);
    log_replace(values);
}

void engine_start(const uint64_t values[KEYS])
{
    memcpy(table, values, sizeof(table));
}

void engine_set(uint64_t key, uint64_t value)
{
    pthread_mutex_lock(&log_lock);
    if (logged_count % COMPACT_AFTER == COMPACT_AFTER - 1) {
        checkpoint();
    }
    log_append(key, value);
    logged_count++;
    pthread_mutex_unlock(&log_lock);

    pthread_mutex_lock(&table_lock);
    table[key] = value;
    applied_count++;
    pthread_cond_signal(&applied);
    pthread_mutex_unlock(&table_lock);
}

uint64_t engine_get(uint64_t key)
{
    pthread_mutex_lock(&table_lock);
    const uint64_t value = table[key];
    pthread_mutex_unlock(&table_lock);
    return value;
}
