/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The key-value store on SQLite. All statements are prepared once. What decides replies without
 * touching the disk is cached and always equal to the tables: the sessions (a hash table by id),
 * position, digest and the owner's numbers. The cache follows the open transaction; kv_rollback
 * reads it anew from the tables, because only they know what a failed COMMIT left behind.
 *
 * The digest is a sum modulo 2^64 of one hash for each row of kv (key, value, padding) and session
 * (id, sequence, value), so a write subtracts the old row's hash and adds the new one's, whatever
 * the order. It is stored in the transaction that changed it. A page that rots or is written to the
 * wrong place thus shows as a digest that does not fit, even where PRAGMA integrity_check, which
 * has no checksums, finds a well-formed tree.
 *
 * Rows of meta are addressed by rowid, one more than their place in `numbers`: a transaction that
 * touches position and digest then costs two updates in place and no index lookups. */
#include "kv_state.h"

#include "mix.h"
#include "steps.h"
#include "vfs.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "../plant.h"
#include "../shared/request.h"

static const char *const statement_text[STATEMENT_COUNT] = {
    [STATEMENT_BEGIN] = "BEGIN IMMEDIATE",
    [STATEMENT_COMMIT] = "COMMIT",
    [STATEMENT_ROLLBACK] = "ROLLBACK",
    [STATEMENT_READ] = "SELECT value, padding FROM kv WHERE key = ?1",
    [STATEMENT_WRITE] = "REPLACE INTO kv(key, value, padding) VALUES(?1, ?2, ?3)",
    [STATEMENT_SESSION_WRITE] = "REPLACE INTO session(id, sequence, value) VALUES(?1, ?2, ?3)",
    [STATEMENT_NUMBER_UPDATE] = "UPDATE meta SET value = ?2 WHERE rowid = ?1",
    [STATEMENT_NUMBER_INSERT] = "INSERT INTO meta(rowid, name, value) VALUES(?1, ?3, ?2)",
    [STATEMENT_ROWS] = "SELECT key, value, padding FROM kv ORDER BY key",
    [STATEMENT_SESSIONS] = "SELECT id, sequence, value FROM session ORDER BY id",
    [STATEMENT_SESSION] = "SELECT id, sequence, value FROM session WHERE id = ?1",
    [STATEMENT_NUMBERS] = "SELECT rowid, name, value FROM meta ORDER BY rowid",
    [STATEMENT_ROWS_CLEAR] = "DELETE FROM kv",
    [STATEMENT_SESSIONS_CLEAR] = "DELETE FROM session",
    [STATEMENT_VERSION] = "PRAGMA data_version",
};

const char kv_schema[] =
    "BEGIN IMMEDIATE;"
    "CREATE TABLE kv(key INTEGER PRIMARY KEY, value INTEGER, padding BLOB);"
    "CREATE TABLE session(id INTEGER PRIMARY KEY, sequence INTEGER, value INTEGER);"
    "CREATE TABLE meta(name TEXT PRIMARY KEY, value INTEGER);"
    "INSERT INTO meta(rowid, name, value) VALUES(1, 'position', 0), (2, 'digest', 0);"
    "COMMIT";

/* ---------------------------------------------------------------------- hashes */

#define SALT_REQUEST UINT64_C(0x165667b19e3779f9)

uint64_t kv_hash(const struct sq_kv_request *request, const void *padding)
{
    uint64_t hash = mix(mix(SALT_REQUEST, request->kind), request->key);
    hash = mix(mix(mix(hash, request->value), request->session), request->sequence);
    hash = mix_bytes(hash, padding, request->padding);
    return hash != 0 ? hash : 1;
}

/* ---------------------------------------------------------------------- outcomes */

static enum sq_status status_of(int code)
{
    switch (code & 0xff) {
    case SQLITE_OK:
    case SQLITE_ROW:
    case SQLITE_DONE:
        return SQ_OK;
    case SQLITE_CORRUPT:
    case SQLITE_NOTADB:
        return SQ_E_INVALID;
    case SQLITE_FULL:
        return SQ_E_NOSPC;
    case SQLITE_BUSY:
        return SQ_E_UNAVAILABLE;
    default:
        return SQ_E_IO;
    }
}

enum sq_status kv_failed(struct kv *kv, int code, const char *what)
{
    const uint64_t read_failures = vfs_read_failures(kv->env);
    const bool is_unread = read_failures > kv->read_failures;
    kv->read_failures = read_failures;
    snprintf(kv->message, sizeof(kv->message), "%.80s: %.120s (SQLite code %d)", what,
             sqlite3_errmsg(kv->db), code);
    enum sq_status status = status_of(code);
    return status == SQ_OK || (status == SQ_E_INVALID && is_unread) ? SQ_E_IO : status;
}

enum sq_status kv_run(struct kv *kv, enum statement which)
{
    sqlite3_stmt *statement = kv->statements[which];
    int code = sqlite3_step(statement);
    enum sq_status status = SQ_OK;
    if (code != SQLITE_DONE) {
        status = kv_failed(kv, code, statement_text[which]);
    }
    (void)sqlite3_reset(statement);
    return status;
}

/* Runs any SQL text, without its rows. */
static enum sq_status execute(struct kv *kv, const char *sql)
{
    int code = sqlite3_exec(kv->db, sql, NULL, NULL, NULL);
    return code == SQLITE_OK ? SQ_OK : kv_failed(kv, code, sql);
}

/* First column of the first row as text, "" when there is none. `result` has KV_MESSAGE_SIZE
 * bytes. */
static enum sq_status ask(struct kv *kv, const char *sql, char *result)
{
    sqlite3_stmt *statement = NULL;
    result[0] = '\0';
    int code = sqlite3_prepare_v2(kv->db, sql, -1, &statement, NULL);
    if (code == SQLITE_OK) {
        code = sqlite3_step(statement);
    }
    enum sq_status status = SQ_OK;
    if (code == SQLITE_ROW) {
        const unsigned char *text = sqlite3_column_text(statement, 0);
        snprintf(result, KV_MESSAGE_SIZE, "%s", text != NULL ? (const char *)text : "");
    } else if (code != SQLITE_DONE) {
        status = kv_failed(kv, code, sql);
    }
    sqlite3_finalize(statement);
    return status;
}

/* ---------------------------------------------------------------------- cache */

void kv_digest_change(struct kv *kv, uint64_t removed, uint64_t added)
{
    struct number *number = &kv->numbers[NUMBER_DIGEST];
    number->value = (int64_t)((uint64_t)number->value - removed + added);
    number->is_dirty = true;
}

struct session kv_session_of_row(sqlite3_stmt *row)
{
    return (struct session){(uint64_t)sqlite3_column_int64(row, 0),
                            (uint64_t)sqlite3_column_int64(row, 1),
                            (uint64_t)sqlite3_column_int64(row, 2)};
}

static enum sq_status sessions_load(struct kv *kv, sqlite3_stmt *rows)
{
    int code;
    while ((code = sqlite3_step(rows)) == SQLITE_ROW) {
        struct session session = kv_session_of_row(rows);
        if (session.id != 0) {
            sessions_remember(&kv->sessions, session);
        }
    }
    enum sq_status status = code == SQLITE_DONE ? SQ_OK : kv_failed(kv, code, "reading sessions");
    (void)sqlite3_reset(rows);
    return status;
}

static enum sq_status numbers_load(struct kv *kv)
{
    sqlite3_stmt *rows = kv->statements[STATEMENT_NUMBERS];
    uint32_t count = 0;
    bool is_sound = true;
    int code;
    while ((code = sqlite3_step(rows)) == SQLITE_ROW && count < NUMBER_COUNT_MAX) {
        struct number *number = &kv->numbers[count++];
        const unsigned char *name = sqlite3_column_text(rows, 1);
        is_sound = is_sound && sqlite3_column_int64(rows, 0) == (int64_t)count && name != NULL;
        *number = (struct number){.value = sqlite3_column_int64(rows, 2)};
        snprintf(number->name, sizeof(number->name), "%s", name != NULL ? (const char *)name : "");
    }
    enum sq_status status = code == SQLITE_DONE ? SQ_OK : kv_failed(kv, code, "reading numbers");
    (void)sqlite3_reset(rows);
    kv->number_count = count;
    if (status == SQ_OK && !(is_sound && count >= NUMBER_OWN &&
                             strcmp(kv->numbers[NUMBER_POSITION].name, "position") == 0 &&
                             strcmp(kv->numbers[NUMBER_DIGEST].name, "digest") == 0)) {
        snprintf(kv->message, sizeof(kv->message), "table meta is not as this program writes it");
        status = SQ_E_INVALID;
    }
    return status;
}

static enum sq_status reload(struct kv *kv)
{
    kv->is_stale = true;
    enum sq_status status = numbers_load(kv);
    sessions_forget(&kv->sessions);
    /* Each commit of another connection empties the cache, so is_answered reads single rows. */
    if (status == SQ_OK && !kv->is_shared) {
        status = sessions_load(kv, kv->statements[STATEMENT_SESSIONS]);
    }
    kv->is_stale = status != SQ_OK;
    return status;
}

/* ---------------------------------------------------------------------- opening */

/* Looks at the schema, which recovers the database if that is needed. */
static enum sq_status find_tables(struct kv *kv)
{
    char count[KV_MESSAGE_SIZE];
    enum sq_status status = ask(
        kv, "SELECT count(*) FROM sqlite_schema WHERE name IN ('kv', 'session', 'meta')", count);
    kv->was_there = status == SQ_OK && strcmp(count, "3") == 0;
    return status;
}

/* Sets the journal mode and insists on getting it. */
static enum sq_status set_journal(struct kv *kv, enum kv_journal journal)
{
    static const char *const names[] = {"wal", "delete", "truncate", "persist", "memory", "off"};
    assert((size_t)journal < sizeof(names) / sizeof(names[0]));
    char sql[SQL_SIZE];
    char result[KV_MESSAGE_SIZE];
    snprintf(sql, sizeof(sql), "PRAGMA journal_mode = %s", names[journal]);
    enum sq_status status = ask(kv, sql, result);
    if (status == SQ_OK && strcmp(result, names[journal]) != 0) {
        snprintf(kv->message, sizeof(kv->message), "journal mode is '%.40s', wanted '%s'", result,
                 names[journal]);
        status = SQ_E_IO;
    }
    return status;
}

static enum sq_status configure(struct kv *kv, const struct kv_options *options)
{
    char sql[SQL_SIZE];
    uint32_t page_bytes = options->page_bytes != 0 ? options->page_bytes : PAGE_BYTES;
    uint32_t cache_pages = options->cache_pages != 0 ? options->cache_pages : CACHE_PAGES;
    snprintf(sql, sizeof(sql), "PRAGMA page_size = %u; PRAGMA temp_store = memory",
             (unsigned)page_bytes);
    enum sq_status status = execute(kv, sql);
    if (status == SQ_OK) {
        status = find_tables(kv);
    }
    if (status == SQ_OK) {
        status = set_journal(kv, options->journal);
    }
    if (status == SQ_OK) {
        snprintf(sql, sizeof(sql), "PRAGMA synchronous = %d; PRAGMA cache_size = %u",
                 (int)options->synchronous, (unsigned)cache_pages);
        status = execute(kv, sql);
    }
    if (status == SQ_OK && !kv->was_there) {
        status = execute(kv, kv_schema);
    }
    return status;
}

static enum sq_status prepare(struct kv *kv)
{
    for (uint32_t i = 0; i < STATEMENT_COUNT; i++) {
        int code = sqlite3_prepare_v3(kv->db, statement_text[i], -1, SQLITE_PREPARE_PERSISTENT,
                                      &kv->statements[i], NULL);
        if (code != SQLITE_OK) {
            return kv_failed(kv, code, statement_text[i]);
        }
    }
    return SQ_OK;
}

enum sq_status kv_open(struct sq_env *env, const char *path, const struct kv_options *options,
                       struct kv **kv, char *message)
{
    assert(env == sq_env_current());
    vfs_enter();
    *kv = NULL;
    struct kv *store = env->mem->alloc(env, sizeof(*store));
    memset(store, 0, sizeof(*store));
    store->env = env;
    store->is_shared = options->is_shared;
    sessions_init(&store->sessions, env);
    char uri[SQL_SIZE];
    snprintf(uri, sizeof(uri), "file:%s?psow=%d", path, (int)options->powersafe_overwrite);
    int flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_EXRESCODE;
    const char *vfs = options->vfs != NULL ? options->vfs : VFS_NAME;
    int code = sqlite3_open_v2(uri, &store->db, flags | SQLITE_OPEN_URI, vfs);
    enum sq_status status = code == SQLITE_OK ? SQ_OK : kv_failed(store, code, "open");
    if (status == SQ_OK) {
        (void)sqlite3_busy_timeout(store->db, (int)options->busy_timeout_ms);
        status = configure(store, options);
    }
    if (status == SQ_OK && options->checkpoint_pages != 0) {
        (void)sqlite3_wal_autocheckpoint(store->db, options->checkpoint_pages);
    }
    if (status == SQ_OK) {
        status = prepare(store);
    }
    if (status == SQ_OK) {
        store->steps = steps_new(env, store->db);
        status = reload(store);
    }
    snprintf(message, KV_MESSAGE_SIZE, "%s", store->message);
    if (status != SQ_OK) {
        kv_close(store);
        store = NULL;
    }
    *kv = store;
    return status;
}

void kv_close(struct kv *kv)
{
    if (kv == NULL) {
        return;
    }
    vfs_enter();
    struct sq_env *env = kv->env;
    for (uint32_t i = 0; i < STATEMENT_COUNT; i++) {
        (void)sqlite3_finalize(kv->statements[i]);
    }
    steps_free(kv->steps);
    (void)sqlite3_close(kv->db); /* rolls back; a failing checkpoint is left to the next recovery */
    env->mem->free(env, kv->sessions.slots);
    env->mem->free(env, kv);
}

struct sqlite3 *kv_connection(const struct kv *kv)
{
    return kv->db;
}

const char *kv_message(const struct kv *kv)
{
    return kv->message;
}

bool kv_was_there(const struct kv *kv)
{
    return kv->was_there;
}

/* What integrity_check says of a page that the disk would not give is no corruption. */
static bool is_disk_failure(const char *finding)
{
    const char *code = strstr(finding, "error code=");
    return code != NULL && (atoi(code + strlen("error code=")) & 0xff) == SQLITE_IOERR;
}

enum sq_status kv_examine(struct kv *kv, char *message)
{
    vfs_enter();
    enum sq_status status = ask(kv, "PRAGMA integrity_check(1)", message);
    if (status == SQ_OK && strcmp(message, "ok") != 0) {
        return is_disk_failure(message) ? SQ_E_IO : SQ_E_INVALID;
    }
    uint64_t digest = 0;
    if (status == SQ_OK) {
        status = kv_digest_full(kv, &digest);
    }
    if (status != SQ_OK) {
        snprintf(message, KV_MESSAGE_SIZE, "%s", kv->message);
        return status;
    }
    if (digest != digest_of(kv)) {
        snprintf(message, KV_MESSAGE_SIZE,
                 "well-formed, but the rows' digest is %016llx and the stored one %016llx",
                 (unsigned long long)digest, (unsigned long long)digest_of(kv));
        return SQ_E_INVALID;
    }
    message[0] = '\0';
    return SQ_OK;
}

/* ---------------------------------------------------------------------- transactions */

/* Inside a transaction: has another connection committed since the last one? */
static bool has_changed(struct kv *kv)
{
    sqlite3_stmt *statement = kv->statements[STATEMENT_VERSION];
    const int64_t before = kv->version;
    if (sqlite3_step(statement) == SQLITE_ROW) {
        kv->version = sqlite3_column_int64(statement, 0);
    }
    (void)sqlite3_reset(statement);
    return kv->version != before;
}

enum sq_status kv_begin(struct kv *kv)
{
    vfs_enter();
    assert(sqlite3_get_autocommit(kv->db) != 0);
    enum sq_status status = kv_run(kv, STATEMENT_BEGIN);
    if (status == SQ_OK && kv->is_shared) {
        kv->is_stale = has_changed(kv) || kv->is_stale;
    }
    if (status == SQ_OK && kv->is_stale) {
        status = reload(kv);
    }
    return status;
}

enum sq_status kv_write_row(struct kv *kv, uint64_t key, uint64_t value, const void *padding,
                            size_t size)
{
    sqlite3_stmt *write = kv->statements[STATEMENT_WRITE];
    sqlite3_bind_int64(write, 1, (int64_t)key);
    sqlite3_bind_int64(write, 2, (int64_t)value);
    sqlite3_bind_blob64(write, 3, size > 0 ? padding : "", size, SQLITE_STATIC);
    enum sq_status status = kv_run(kv, STATEMENT_WRITE);
    if (status == SQ_OK) {
        kv_digest_change(kv, 0, row_hash(key, value, padding, size));
    }
    return status;
}

enum sq_status kv_write_session(struct kv *kv, struct session session)
{
    sqlite3_stmt *write = kv->statements[STATEMENT_SESSION_WRITE];
    sqlite3_bind_int64(write, 1, (int64_t)session.id);
    sqlite3_bind_int64(write, 2, (int64_t)session.sequence);
    sqlite3_bind_int64(write, 3, (int64_t)session.value);
    enum sq_status status = kv_run(kv, STATEMENT_SESSION_WRITE);
    if (status == SQ_OK) {
        const struct session *before = sessions_find(&kv->sessions, session.id);
        kv_digest_change(kv, before->id != 0 ? session_hash(before) : 0, session_hash(&session));
        sessions_remember(&kv->sessions, session);
    }
    return status;
}

/* Takes the row that is about to be replaced out of the digest. */
static enum sq_status take_out(struct kv *kv, uint64_t key)
{
    sqlite3_stmt *read = kv->statements[STATEMENT_READ];
    sqlite3_bind_int64(read, 1, (int64_t)key);
    int code = sqlite3_step(read);
    enum sq_status status = SQ_OK;
    if (code == SQLITE_ROW) {
        const void *padding = sqlite3_column_blob(read, 1);
        size_t size = (size_t)sqlite3_column_bytes(read, 1);
        uint64_t value = (uint64_t)sqlite3_column_int64(read, 0);
        kv_digest_change(kv, row_hash(key, value, padding, size), 0);
    } else if (code != SQLITE_DONE) {
        status = kv_failed(kv, code, statement_text[STATEMENT_READ]);
    }
    (void)sqlite3_reset(read);
    return status;
}

/* What steps.h has done to the store and says, or how it has failed. */
static enum sq_status steps_outcome(struct kv *kv, int code, struct sq_kv_reply *reply)
{
    const uint64_t change = steps_change(kv->steps);
    if (change != 0) {
        kv_digest_change(kv, 0, change);
    }
    if (code != SQLITE_OK) {
        return kv_failed(kv, code, "steps");
    }
    *reply = *steps_reply(kv->steps);
    return steps_status(kv->steps);
}

const struct sq_kv_reply *kv_whole_reply(const struct kv *kv)
{
    return steps_reply(kv->steps);
}

/* What the session's last request was answered with, if this is it or an older one. */
static bool is_answered(struct kv *kv, const struct sq_kv_request *request,
                        struct sq_kv_reply *reply, enum sq_status *status)
{
    if (kv->is_shared && request->session != 0) {
        sqlite3_stmt *row = kv->statements[STATEMENT_SESSION];
        sqlite3_bind_int64(row, 1, (int64_t)request->session);
        *status = sessions_load(kv, row);
        if (*status != SQ_OK) {
            return true;
        }
    }
    const struct session *before = sessions_find(&kv->sessions, request->session);
    if (request->session == 0 || before->id == 0 || request->sequence > before->sequence) {
        return false;
    }
    if (request->sequence < before->sequence) {
        *status = SQ_E_TIMEOUT;
    } else if (request->kind == SQ_KV_STEPS) {
        *status = steps_outcome(kv, steps_recall(kv->steps, request->session), reply);
    } else {
        *status = SQ_OK;
        reply->value = before->value;
    }
    return true;
}

enum sq_status kv_look(struct kv *kv, const struct sq_kv_request *request, const void *padding,
                       struct sq_kv_reply *reply)
{
    vfs_enter();
    if (request->kind == SQ_KV_READ) {
        return kv_read(kv, request->key, &reply->value);
    }
    enum sq_status status = SQ_OK;
    if (!request_only_looks(request, padding) && is_answered(kv, request, reply, &status)) {
        return status;
    }
    const bool is_alone = sqlite3_get_autocommit(kv->db) != 0 && !PLANTED(kv->env, LOOKS_APART);
    status = is_alone ? execute(kv, "BEGIN") : SQ_OK;
    if (status == SQ_OK) {
        status = steps_outcome(kv, steps_look(kv->steps, request, padding), reply);
    }
    if (is_alone && sqlite3_get_autocommit(kv->db) == 0) {
        (void)sqlite3_exec(kv->db, "ROLLBACK", NULL, NULL, NULL);
    }
    return status;
}

enum sq_status kv_apply(struct kv *kv, const struct sq_kv_request *request, const void *padding,
                        uint64_t position, struct sq_kv_reply *reply)
{
    vfs_enter();
    assert(!kv->is_stale);
    reply->value = 0;
    kv_skip(kv, position);
    if (request_only_looks(request, padding)) {
        return kv_look(kv, request, padding, reply);
    }
    enum sq_status status = SQ_OK;
    if (is_answered(kv, request, reply, &status)) {
        return status;
    }
    enum sq_status outcome = SQ_OK;
    if (request->kind == SQ_KV_STEPS) {
        outcome = steps_outcome(kv, steps_do(kv->steps, request, padding), reply);
    } else {
        reply->value = request->value;
        outcome = take_out(kv, request->key);
        if (outcome == SQ_OK) {
            outcome = kv_write_row(kv, request->key, request->value, padding, request->padding);
        }
    }
    if (kv_is_of_request(outcome) && request->session != 0) {
        status = kv_write_session(
            kv, (struct session){request->session, request->sequence, request->value});
    }
    return status == SQ_OK ? outcome : status;
}

static void number_change(struct number *number, int64_t value)
{
    number->is_dirty = number->is_dirty || number->value != value;
    number->value = value;
}

void kv_skip(struct kv *kv, uint64_t position)
{
    assert(sqlite3_get_autocommit(kv->db) == 0);
    number_change(&kv->numbers[NUMBER_POSITION], (int64_t)position);
}

/* number_count when there is none of that name. */
static uint32_t number_find(const struct kv *kv, const char *name)
{
    uint32_t i = 0;
    while (i < kv->number_count && strcmp(kv->numbers[i].name, name) != 0) {
        i++;
    }
    return i;
}

void kv_set_number(struct kv *kv, const char *name, int64_t number)
{
    assert(sqlite3_get_autocommit(kv->db) == 0);
    assert(strlen(name) < NUMBER_NAME_SIZE);
    uint32_t index = number_find(kv, name);
    if (index == kv->number_count) {
        assert(index < NUMBER_COUNT_MAX);
        kv->number_count++;
        kv->numbers[index] = (struct number){.is_new = true, .is_dirty = true};
        snprintf(kv->numbers[index].name, sizeof(kv->numbers[index].name), "%s", name);
    }
    assert(index >= NUMBER_OWN);
    number_change(&kv->numbers[index], number);
}

int64_t kv_number(const struct kv *kv, const char *name, int64_t when_absent)
{
    uint32_t index = number_find(kv, name);
    return index < kv->number_count ? kv->numbers[index].value : when_absent;
}

static enum sq_status write_number(struct kv *kv, uint32_t index)
{
    struct number *number = &kv->numbers[index];
    enum statement which = number->is_new ? STATEMENT_NUMBER_INSERT : STATEMENT_NUMBER_UPDATE;
    sqlite3_stmt *statement = kv->statements[which];
    sqlite3_bind_int64(statement, 1, (int64_t)index + 1);
    sqlite3_bind_int64(statement, 2, number->value);
    if (number->is_new) {
        sqlite3_bind_text(statement, 3, number->name, -1, SQLITE_STATIC);
    }
    return kv_run(kv, which);
}

enum sq_status kv_commit(struct kv *kv)
{
    vfs_enter();
    assert(!kv->is_stale);
    enum sq_status status = SQ_OK;
    for (uint32_t i = 0; i < kv->number_count && status == SQ_OK; i++) {
        if (kv->numbers[i].is_dirty) {
            status = write_number(kv, i);
        }
    }
    if (status == SQ_OK) {
        status = kv_run(kv, STATEMENT_COMMIT);
    }
    for (uint32_t i = 0; i < kv->number_count && status == SQ_OK; i++) {
        kv->numbers[i].is_dirty = false;
        kv->numbers[i].is_new = false;
    }
    return status;
}

enum sq_status kv_rollback(struct kv *kv)
{
    vfs_enter();
    kv->is_stale = true;
    if (sqlite3_get_autocommit(kv->db) == 0) {
        enum sq_status status = kv_run(kv, STATEMENT_ROLLBACK);
        if (status != SQ_OK && sqlite3_get_autocommit(kv->db) == 0) {
            return status;
        }
    }
    return reload(kv);
}

/* ---------------------------------------------------------------------- reading */

enum sq_status kv_read(struct kv *kv, uint64_t key, uint64_t *value)
{
    vfs_enter();
    *value = 0;
    sqlite3_stmt *read = kv->statements[STATEMENT_READ];
    sqlite3_bind_int64(read, 1, (int64_t)key);
    int code = sqlite3_step(read);
    enum sq_status status = SQ_OK;
    if (code == SQLITE_ROW) {
        *value = (uint64_t)sqlite3_column_int64(read, 0);
    } else if (code != SQLITE_DONE) {
        status = kv_failed(kv, code, statement_text[STATEMENT_READ]);
    }
    (void)sqlite3_reset(read);
    return status;
}

uint64_t kv_position(const struct kv *kv)
{
    return (uint64_t)kv->numbers[NUMBER_POSITION].value;
}

uint64_t kv_digest(const struct kv *kv)
{
    return digest_of(kv);
}

enum sq_status kv_digest_full(struct kv *kv, uint64_t *digest)
{
    vfs_enter();
    uint64_t sum = 0;
    sqlite3_stmt *rows = kv->statements[STATEMENT_ROWS];
    int code;
    while ((code = sqlite3_step(rows)) == SQLITE_ROW) {
        const void *padding = sqlite3_column_blob(rows, 2);
        sum += row_hash((uint64_t)sqlite3_column_int64(rows, 0),
                        (uint64_t)sqlite3_column_int64(rows, 1), padding,
                        (size_t)sqlite3_column_bytes(rows, 2));
    }
    enum sq_status status = code == SQLITE_DONE ? SQ_OK : kv_failed(kv, code, "scanning rows");
    (void)sqlite3_reset(rows);
    if (status != SQ_OK) {
        return status;
    }
    rows = kv->statements[STATEMENT_SESSIONS];
    while ((code = sqlite3_step(rows)) == SQLITE_ROW) {
        struct session session = kv_session_of_row(rows);
        sum += session_hash(&session);
    }
    status = code == SQLITE_DONE ? SQ_OK : kv_failed(kv, code, "scanning sessions");
    (void)sqlite3_reset(rows);
    uint64_t sum_of_steps = 0;
    if (status == SQ_OK && (code = steps_sum(kv->steps, &sum_of_steps)) != SQLITE_OK) {
        status = kv_failed(kv, code, "scanning lists");
    }
    *digest = sum + sum_of_steps;
    return status;
}
