/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The directory that keeps the results of `setup` commands between invocations of squall:
 * $XDG_CACHE_HOME/squall/setup, or ~/.cache/squall/setup. It has one file per key. Every failure
 * here only means that a command runs again. */
#ifndef SQUALL_WORKER_SETUP_CACHE_H
#define SQUALL_WORKER_SETUP_CACHE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Waits until no other process works on this key. Returns a descriptor whose close ends the
 * exclusion, or -1. */
int setup_cache_lock(uint64_t key);
/* Returns a descriptor of the key's file, or -1. The caller verifies the contents. */
int setup_cache_open(uint64_t key);
/* Replaces the key's file atomically, and removes the least recently used files beyond the size
 * limit. False: nothing was stored, and a warning was printed. */
bool setup_cache_store(uint64_t key, const void *data, size_t size);

#endif
