/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The directory that keeps the results of `setup` commands between invocations of squall:
 * $XDG_CACHE_HOME/squall/setup, or ~/.cache/squall/setup. It has one file per key. Every failure
 * here only means that a command runs again. */
#ifndef SQUALL_WORKER_SETUP_CACHE_H
#define SQUALL_WORKER_SETUP_CACHE_H

#include "sim/base/outfile.h"

#include <limits.h>
#include <stddef.h>
#include <stdint.h>

/* Waits until no other process works on this key. Returns a descriptor whose close ends the
 * exclusion, or -1. */
int setup_cache_lock(uint64_t key);
/* Returns a descriptor of the key's file, or -1. The caller verifies the contents. */
int setup_cache_open(uint64_t key);

/* A result that is being written. No other process sees it before setup_cache_commit. */
struct setup_draft {
    int file; /* a scratch file if `output` is not open; -1: there is none */
    struct outfile output;
    struct err err;
    char path[PATH_MAX];
};

/* Removes the key's file. The caller holds the key's lock, and later calls setup_cache_end. */
void setup_cache_begin(struct setup_draft *draft, uint64_t key);
/* Removes the least recently used files to make room for the draft. Returns 0 or ENOSPC. */
int setup_cache_reserve(const struct setup_draft *draft, uint64_t size);
/* Publishes the draft atomically, or prints a warning that names the scenario's option. `error` is
 * the errno of writing it, or 0. */
void setup_cache_commit(struct setup_draft *draft, const char *option, int error);
/* Mappings of the draft stay valid, even if it was not published. */
void setup_cache_end(struct setup_draft *draft);
/* Returns a descriptor of an empty file without a name, or -1. */
int setup_cache_scratch(void);

#endif
