/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The files of a Raft store. They are private to store.c and store_load.c. */
#ifndef SQUALL_MODELS_RAFT_STORE_FILES_H
#define SQUALL_MODELS_RAFT_STORE_FILES_H

#include "store.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "../plant.h"
#include "../shared/bytes.h"
#include "../shared/checksum.h"
#include "store_bolt.h"
#include "write_once.h"

#define FORMAT_VERSION 1
#define META_MAGIC     UINT32_C(0x54454d52) /* "RMET" */
#define SNAPSHOT_MAGIC UINT32_C(0x504e5352) /* "RSNP" */

#define META_NAME        "raft.meta"
#define SNAPSHOT_PREFIX  "raft.snap."
#define TEMPORARY_PREFIX "raft.tmp"

#define META_SLOT       4096
#define META_SIZE       40
#define SNAPSHOT_HEADER 64
#define NAME_SIZE       STORE_NAME_SIZE

/* Reads a file into *bytes (env->mem); leaves it open in *file when that is not NULL. */
enum sq_status store_read_whole(struct sq_env *env, const char *name, uint8_t **bytes, size_t *size,
                                sq_file *file);
enum sq_status store_sync_name(struct sq_env *env, const char *name);
struct store_segment *store_segment_push(struct store *store);
enum sq_status store_open_segment(struct store *store);
/* Removes the last segment's file. */
enum sq_status store_drop_segment(struct store *store);
/* The snapshot then points into `bytes`. */
bool store_snapshot_decode(const uint8_t *bytes, size_t size, struct store_snapshot *snapshot);

static inline void log_name(char name[NAME_SIZE], uint64_t first_index)
{
    snprintf(name, NAME_SIZE, STORE_LOG_PREFIX "%016" PRIx64, first_index);
}

static inline void snapshot_name(char name[NAME_SIZE], uint64_t index)
{
    snprintf(name, NAME_SIZE, SNAPSHOT_PREFIX "%016" PRIx64, index);
}

/* Makes durable what was read at boot: writes it where it was, and syncs. To sync alone proves
 * nothing when a sync of the last process failed, as its pages may count as clean since. Whatever
 * else a power loss can leave of it is no worse than before. */
static inline enum sq_status renew(struct sq_env *env, sq_file file, struct sq_buffer what,
                                   uint64_t offset)
{
    enum sq_status status = write_once(env, file, what, offset, SQ_E_IO);
    return status == SQ_OK ? env->disk->sync(env, file) : status;
}

static inline struct store_segment *last_segment(struct store *store)
{
    return store->segment_count == 0 ? NULL : &store->segments[store->segment_count - 1];
}

#endif
