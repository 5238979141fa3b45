/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Small key-value servers for the benchmark of storage bugs (storage_bugs.py). Each links server.c
 * with one engine. An engine is correct unless the server's argument names one of its bugs. A
 * failed disk call ends the server, unless the bug is to ignore it. */
#ifndef SQUALL_BENCH_STORAGE_H
#define SQUALL_BENCH_STORAGE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define KEYS          64
#define COMPACT_AFTER 30 /* writes, as the template advises */
#define LINE_SIZE     4096

/* Some records cross a sector boundary, and so can be torn. */
struct record {
    uint64_t checksum;
    uint64_t sequence;
    uint64_t key;
    char padding[160];
    uint64_t value; /* 0: the key has none */
};

extern struct record table[KEYS]; /* the latest record of each key */
extern uint64_t last_sequence;
/* An engine may set this. It handles or refuses a request before the server does, or returns false.
 * `response` has LINE_SIZE bytes. */
extern bool (*intercept)(const char *request, char *response);

bool has_bug(const char *name);
/* Ends the server with the message of errno, unless the call has succeeded. */
void require(bool has_succeeded, const char *what);
struct record record_of(uint64_t key, uint64_t sequence, uint64_t value);
bool is_valid(const struct record *record);
/* Puts the record into `table`, unless that has a newer one. */
void apply(const struct record *record);

int open_file(const char *name, int flags);
/* False: the file ends before `size` bytes. */
bool read_all(int file, void *data, size_t size);
void write_all(int file, const void *data, size_t size);
void sync_file(int file);
void sync_directory(void);
/* Writes the records of `table` that have a value. */
void write_table(int file);
/* Applies the records up to the first invalid one. A missing file has none. */
void load_file(const char *name);
/* Sends a line to another node, and replaces it with the response. False: there was none. */
bool call(const char *host, char line[LINE_SIZE]);

/* The engine. */
void engine_recover(void);
/* True: the write is durable, and is acknowledged. */
bool engine_put(const struct record *record);
/* Runs after each response. */
void engine_maintain(void);

#endif
