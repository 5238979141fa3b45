/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Small threaded key-value servers for the benchmark of races (races.py). Each links server.c with
 * one engine. The engine has one race, unless the server's argument is "repaired". A failed disk
 * call ends the server. */
#ifndef SQUALL_BENCH_RACES_SERVER_H
#define SQUALL_BENCH_RACES_SERVER_H

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#define KEYS          32
#define COMPACT_AFTER 30 /* writes, as the template advises */

struct record {
    uint64_t key;
    uint64_t value; /* 0: the key has none */
    uint64_t checksum;
};

extern bool is_repaired;

/* The log. Only log_read may run in several threads at once. */
off_t log_append(uint64_t key, uint64_t value);
/* The new log has one record for each key, in their order. */
void log_replace(const uint64_t values[KEYS]);
uint64_t log_read(off_t offset);
/* Makes a write durable, for engines that do not manage the log. Any thread may call it. */
void persist(uint64_t key, uint64_t value);

/* The engine. Two writes of one key never run at once. */
void engine_start(const uint64_t values[KEYS]);
void engine_set(uint64_t key, uint64_t value);
uint64_t engine_get(uint64_t key);

#endif
