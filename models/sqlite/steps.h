/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The part of a store (kv.h) that executes multi-step requests, SQ_KV_STEPS. The steps run as SQL
 * inside a savepoint, so a failing step rolls back the others while the enclosing transaction
 * continues. Values are in the store's table kv. This module creates its own tables on the first
 * request that may write:
 *
 *     list(key, place, value)     a key's positions have no gaps, and need not start at 0
 *     ticket(id, last)            one row: the last number issued
 *     answer(id, done, words)     response to each session's last such request, for retries
 *
 * These functions are called only from the store's own, and those that write only inside a
 * transaction. They return an SQLite result code; anything but SQLITE_OK is an error. */
#ifndef SQUALL_MODELS_SQLITE_STEPS_H
#define SQUALL_MODELS_SQLITE_STEPS_H

#include "dump.h"

struct sqlite3;
struct steps;

struct steps *steps_new(struct sq_env *env, struct sqlite3 *db);
void steps_free(struct steps *steps);

/* Executes all steps that follow the request, or none of them, and stores the response. */
int steps_do(struct steps *steps, const struct sq_kv_request *request, const void *data);
/* Computes the response without changing anything. A read-only request (shared/request.h) needs no
 * transaction. */
int steps_look(struct steps *steps, const struct sq_kv_request *request, const void *data);
/* Loads the stored response to the session's last request. */
int steps_recall(struct steps *steps, uint64_t session);
/* The status from the last of these calls: SQ_OK, SQ_E_PRECONDITION, or SQ_E_TIMEOUT if the
 * response is no longer stored. */
enum sq_status steps_status(const struct steps *steps);
/* The reply from that call, followed by its words. Valid until the next call. */
const struct sq_kv_reply *steps_reply(const struct steps *steps);

/* The change in the sum of the row hashes since the last call of this function. */
uint64_t steps_change(struct steps *steps);
/* Computes the hash sum of this module's tables by scanning them. */
int steps_sum(struct steps *steps, uint64_t *sum);
/* Appends this module's tables to a dump; nothing if they are empty. */
int steps_dump(struct steps *steps, struct dump_bytes *bytes);
/* Replaces this module's tables with the rest of a dump. SQLITE_MISMATCH: it is damaged. */
int steps_load(struct steps *steps, struct dump_cursor *cursor);

#endif
