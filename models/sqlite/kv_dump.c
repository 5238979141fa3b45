/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes the whole key-value store to a dump, and replaces the store by one. */
#include "kv_state.h"

#include "steps.h"
#include "vfs.h"

#include <assert.h>

/* A dump is this header, then `rows` times {key, value, size, bytes}, then `sessions` times struct
 * session, then what steps.h adds; words are 8 bytes, little-endian. */
struct dump_header {
    uint64_t magic;
    uint64_t size; /* of all */
    uint64_t position;
    uint64_t digest;
    uint64_t rows;
    uint64_t sessions;
};

#define DUMP_MAGIC UINT64_C(0x31564b6c61757173) /* "squalKV1" */

static int dump_rows(struct kv *kv, struct dump_bytes *bytes, uint64_t *count)
{
    sqlite3_stmt *rows = kv->statements[STATEMENT_ROWS];
    int code;
    while ((code = sqlite3_step(rows)) == SQLITE_ROW) {
        const void *padding = sqlite3_column_blob(rows, 2);
        uint64_t size = (uint64_t)sqlite3_column_bytes(rows, 2);
        uint64_t words[] = {(uint64_t)sqlite3_column_int64(rows, 0),
                            (uint64_t)sqlite3_column_int64(rows, 1), size};
        dump_add(bytes, words, sizeof(words));
        dump_add(bytes, padding, size);
        ++*count;
    }
    (void)sqlite3_reset(rows);
    return code;
}

static int dump_sessions(struct kv *kv, struct dump_bytes *bytes, uint64_t *count)
{
    sqlite3_stmt *rows = kv->statements[STATEMENT_SESSIONS];
    int code;
    while ((code = sqlite3_step(rows)) == SQLITE_ROW) {
        struct session session = kv_session_of_row(rows);
        dump_add(bytes, &session, sizeof(session));
        ++*count;
    }
    (void)sqlite3_reset(rows);
    return code;
}

enum sq_status kv_dump(struct kv *kv, void **data, size_t *size)
{
    vfs_enter();
    assert(!kv->is_stale);
    struct dump_header header = {
        .magic = DUMP_MAGIC, .position = kv_position(kv), .digest = digest_of(kv)};
    struct dump_bytes bytes = {.env = kv->env};
    dump_add(&bytes, &header, sizeof(header));
    int code = dump_rows(kv, &bytes, &header.rows);
    if (code == SQLITE_DONE) {
        code = dump_sessions(kv, &bytes, &header.sessions);
    }
    if (code == SQLITE_DONE) {
        code = steps_dump(kv->steps, &bytes);
    }
    *data = NULL;
    *size = 0;
    if (code != SQLITE_OK) {
        kv->env->mem->free(kv->env, bytes.data);
        return kv_failed(kv, code, "dump");
    }
    header.size = bytes.size;
    memcpy(bytes.data, &header, sizeof(header));
    *data = bytes.data;
    *size = bytes.size;
    return SQ_OK;
}

static enum sq_status load_rows(struct kv *kv, const struct dump_header *header,
                                struct dump_cursor *cursor)
{
    for (uint64_t i = 0; i < header->rows; i++) {
        uint64_t words[3];
        if (!dump_take(cursor, words, sizeof(words)) ||
            (uint64_t)(cursor->end - cursor->at) < words[2]) {
            return SQ_E_MALFORMED;
        }
        enum sq_status status = kv_write_row(kv, words[0], words[1], cursor->at, words[2]);
        if (status != SQ_OK) {
            return status;
        }
        cursor->at += words[2];
    }
    return SQ_OK;
}

static enum sq_status load_sessions(struct kv *kv, const struct dump_header *header,
                                    struct dump_cursor *cursor)
{
    for (uint64_t i = 0; i < header->sessions; i++) {
        struct session session;
        if (!dump_take(cursor, &session, sizeof(session)) || session.id == 0) {
            return SQ_E_MALFORMED;
        }
        enum sq_status status = kv_write_session(kv, session);
        if (status != SQ_OK) {
            return status;
        }
    }
    return SQ_OK;
}

static enum sq_status load_steps(struct kv *kv, struct dump_cursor *cursor)
{
    const int code = steps_load(kv->steps, cursor);
    kv_digest_change(kv, 0, steps_change(kv->steps));
    return code == SQLITE_OK         ? SQ_OK
           : code == SQLITE_MISMATCH ? SQ_E_MALFORMED
                                     : kv_failed(kv, code, "loading lists");
}

enum sq_status kv_load(struct kv *kv, const void *data, size_t size)
{
    vfs_enter();
    assert(!kv->is_stale);
    assert(sqlite3_get_autocommit(kv->db) == 0);
    struct dump_cursor cursor = {data, (const uint8_t *)data + size};
    struct dump_header header;
    if (!dump_take(&cursor, &header, sizeof(header)) || header.magic != DUMP_MAGIC ||
        header.size != size) {
        return SQ_E_MALFORMED;
    }
    enum sq_status status = kv_run(kv, STATEMENT_ROWS_CLEAR);
    if (status == SQ_OK) {
        status = kv_run(kv, STATEMENT_SESSIONS_CLEAR);
    }
    sessions_forget(&kv->sessions);
    kv_digest_change(kv, digest_of(kv), 0);
    if (status == SQ_OK) {
        status = load_rows(kv, &header, &cursor);
    }
    if (status == SQ_OK) {
        status = load_sessions(kv, &header, &cursor);
    }
    if (status == SQ_OK) {
        status = load_steps(kv, &cursor);
    }
    if (status == SQ_OK && (cursor.at != cursor.end || digest_of(kv) != header.digest)) {
        status = SQ_E_MALFORMED;
    }
    if (status == SQ_OK) {
        kv_skip(kv, header.position);
    }
    return status;
}
