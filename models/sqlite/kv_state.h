/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The state of the key-value store. It is private to kv.c and kv_dump.c. */
#ifndef SQUALL_MODELS_SQLITE_KV_STATE_H
#define SQUALL_MODELS_SQLITE_KV_STATE_H

#include "kv.h"
#include "sessions.h"

#include <sqlite3.h>

enum statement {
    STATEMENT_BEGIN,
    STATEMENT_COMMIT,
    STATEMENT_ROLLBACK,
    STATEMENT_READ,
    STATEMENT_WRITE,
    STATEMENT_SESSION_WRITE,
    STATEMENT_NUMBER_UPDATE,
    STATEMENT_NUMBER_INSERT,
    STATEMENT_ROWS,
    STATEMENT_SESSIONS,
    STATEMENT_SESSION,
    STATEMENT_NUMBERS,
    STATEMENT_ROWS_CLEAR,
    STATEMENT_SESSIONS_CLEAR,
    STATEMENT_VERSION,
    STATEMENT_COUNT,
};

enum {
    NUMBER_POSITION,
    NUMBER_DIGEST,
    NUMBER_OWN, /* first of the store's own */
    NUMBER_COUNT_MAX = NUMBER_OWN + 8,
    NUMBER_NAME_SIZE = 32,
    CACHE_PAGES = 2000,
    PAGE_BYTES = 4096,
    SQL_SIZE = 160,
};

struct number {
    char name[NUMBER_NAME_SIZE];
    int64_t value;
    bool is_dirty;
    bool is_new; /* not in the table yet */
};

struct kv {
    struct sq_env *env;
    sqlite3 *db;
    sqlite3_stmt *statements[STATEMENT_COUNT];
    struct steps *steps;
    struct sessions sessions;
    struct number numbers[NUMBER_COUNT_MAX];
    uint32_t number_count;
    uint64_t read_failures; /* of the process, when a call failed last */
    bool is_shared;
    int64_t version; /* is_shared: changes when another connection has committed */
    bool was_there;
    bool is_stale; /* the cache must be read anew */
    char message[KV_MESSAGE_SIZE];
};

enum sq_status kv_failed(struct kv *kv, int code, const char *what);
/* Runs a statement that yields no rows. */
enum sq_status kv_run(struct kv *kv, enum statement which);
void kv_digest_change(struct kv *kv, uint64_t removed, uint64_t added);
struct session kv_session_of_row(sqlite3_stmt *row);
enum sq_status kv_write_row(struct kv *kv, uint64_t key, uint64_t value, const void *padding,
                            size_t size);
enum sq_status kv_write_session(struct kv *kv, struct session session);

static inline uint64_t digest_of(const struct kv *kv)
{
    return (uint64_t)kv->numbers[NUMBER_DIGEST].value;
}

#endif
