/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Several connections to one database: visibility, lock waits, and the state after a crash. */
#include "models/sqlite/locks.h"
#include "tests/unit/sqlite_lab.h"

#include <sqlite3.h>
#include <stdio.h>

#define DATABASE "shared.db"

static sqlite3 *connect(const char *journal)
{
    sqlite3 *db = NULL;
    vfs_enter();
    CHECK_EQUAL(
        sqlite3_open_v2(DATABASE, &db, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE, VFS_NAME),
        SQLITE_OK);
    char sql[64];
    snprintf(sql, sizeof(sql), "PRAGMA journal_mode = %s", journal);
    CHECK_EQUAL(sqlite3_exec(db, sql, NULL, NULL, NULL), SQLITE_OK);
    return db;
}

static int run(sqlite3 *db, const char *sql)
{
    vfs_enter();
    return sqlite3_exec(db, sql, NULL, NULL, NULL);
}

/* First column of the only row; -1 when there is none. */
static int64_t ask(sqlite3 *db, const char *sql)
{
    sqlite3_stmt *statement = NULL;
    int64_t result = -1;
    vfs_enter();
    CHECK_EQUAL(sqlite3_prepare_v2(db, sql, -1, &statement, NULL), SQLITE_OK);
    if (sqlite3_step(statement) == SQLITE_ROW) {
        result = sqlite3_column_int64(statement, 0);
    }
    sqlite3_finalize(statement);
    return result;
}

/* ---------------------------------------------------------------------- connections */

static void share(const char *journal)
{
    sqlite3 *one = connect(journal);
    CHECK_EQUAL(run(one, "CREATE TABLE t(a); INSERT INTO t VALUES(1)"), SQLITE_OK);
    sqlite3 *other = connect(journal);
    CHECK_EQUAL(ask(other, "SELECT sum(a) FROM t"), 1);
    CHECK_EQUAL(run(other, "INSERT INTO t VALUES(10)"), SQLITE_OK);
    CHECK_EQUAL(ask(one, "SELECT sum(a) FROM t"), 11);
    CHECK_EQUAL(run(one, "BEGIN IMMEDIATE; INSERT INTO t VALUES(100)"), SQLITE_OK);
    CHECK_EQUAL(ask(other, "SELECT sum(a) FROM t"), 11); /* not what is not committed */
    CHECK_EQUAL(run(other, "INSERT INTO t VALUES(1000)"), SQLITE_BUSY);
    CHECK_EQUAL(run(one, "COMMIT"), SQLITE_OK);
    CHECK_EQUAL(run(other, "INSERT INTO t VALUES(1000)"), SQLITE_OK);
    CHECK_EQUAL(ask(one, "SELECT sum(a) FROM t"), 1111);
    CHECK_EQUAL(sqlite3_close(one), SQLITE_OK);
    CHECK_EQUAL(ask(other, "SELECT sum(a) FROM t"), 1111);
    CHECK_EQUAL(sqlite3_close(other), SQLITE_OK);
}

static void script_share(struct sq_env *env)
{
    share("wal");
    CHECK(!env->disk->exists(env, DATABASE "-wal")); /* the last connection has checkpointed */
    CHECK_EQUAL(env->disk->remove(env, DATABASE), SQ_OK);
    share("delete");
}

TEST(locks, connections_see_what_others_commit_and_one_writes_at_a_time)
{
    lab_do(script_share);
}

/* Which connection may do what while another one reads: in WAL mode all, else not commit. */
static void script_reader(struct sq_env *env)
{
    static const char *const journals[] = {"wal", "truncate"};
    for (uint32_t i = 0; i < 2; i++) {
        sqlite3 *writer = connect(journals[i]);
        CHECK_EQUAL(run(writer, "CREATE TABLE t(a); INSERT INTO t VALUES(1)"), SQLITE_OK);
        sqlite3 *reader = connect(journals[i]);
        CHECK_EQUAL(run(reader, "BEGIN; SELECT a FROM t"), SQLITE_OK);
        CHECK_EQUAL(run(writer, "UPDATE t SET a = 2"), i == 0 ? SQLITE_OK : SQLITE_BUSY);
        CHECK_EQUAL(ask(reader, "SELECT a FROM t"), 1);
        CHECK_EQUAL(run(reader, "COMMIT"), SQLITE_OK);
        CHECK_EQUAL(run(writer, "UPDATE t SET a = 3"), SQLITE_OK);
        CHECK_EQUAL(ask(reader, "SELECT a FROM t"), 3);
        CHECK_EQUAL(sqlite3_close(reader), SQLITE_OK);
        CHECK_EQUAL(sqlite3_close(writer), SQLITE_OK);
        CHECK_EQUAL(env->disk->remove(env, DATABASE), SQ_OK);
    }
}

TEST(locks, a_reader_keeps_its_snapshot_in_wal_mode_and_holds_writers_up_in_others)
{
    lab_do(script_reader);
}

static void commit_later(struct sq_env *env, void *argument)
{
    env->clock->sleep(env, 300 * NS_PER_MS);
    CHECK_EQUAL(run(argument, "COMMIT"), SQLITE_OK);
}

static void script_wait(struct sq_env *env)
{
    sqlite3 *one = connect("wal");
    sqlite3 *other = connect("wal");
    CHECK_EQUAL(sqlite3_busy_timeout(other, 100), SQLITE_OK);
    CHECK_EQUAL(run(one, "CREATE TABLE t(a); BEGIN IMMEDIATE"), SQLITE_OK);
    env->fiber->spawn(env, commit_later, one);
    sq_time start = env->clock->monotonic(env);
    CHECK_EQUAL(run(other, "INSERT INTO t VALUES(1)"), SQLITE_BUSY);
    sq_time waited = env->clock->monotonic(env) - start;
    CHECK(waited >= 100 * NS_PER_MS && waited < 110 * NS_PER_MS);
    CHECK_EQUAL(sqlite3_busy_timeout(other, 1000), SQLITE_OK);
    CHECK_EQUAL(run(other, "INSERT INTO t VALUES(1)"), SQLITE_OK);
    waited = env->clock->monotonic(env) - start;
    CHECK(waited >= 300 * NS_PER_MS && waited < 500 * NS_PER_MS);
}

TEST(locks, a_busy_writer_waits_in_virtual_time)
{
    lab_do(script_wait);
}

static void script_backup(struct sq_env *)
{
    sqlite3 *source = connect("wal");
    sqlite3 *target = NULL;
    CHECK_EQUAL(run(source, "CREATE TABLE t(a); INSERT INTO t VALUES(zeroblob(90000))"), SQLITE_OK);
    CHECK_EQUAL(sqlite3_open("copy.db", &target), SQLITE_OK);
    sqlite3_backup *backup = sqlite3_backup_init(target, "main", source, "main");
    CHECK_EQUAL(sqlite3_backup_step(backup, 3), SQLITE_OK);
    CHECK_EQUAL(run(source, "INSERT INTO t VALUES(7)"), SQLITE_OK); /* between two steps */
    CHECK_EQUAL(sqlite3_backup_step(backup, -1), SQLITE_DONE);
    CHECK_EQUAL(sqlite3_backup_finish(backup), SQLITE_OK);
    CHECK_EQUAL(ask(target, "SELECT max(length(a)) + count(*) FROM t"), 90002);
}

TEST(locks, a_backup_has_what_is_written_meanwhile)
{
    lab_do(script_backup);
}

/* ---------------------------------------------------------------------- crashes */

static bool has_index; /* found without building one */

static void script_hold(struct sq_env *)
{
    sqlite3 *db = connect("wal");
    CHECK_EQUAL(run(db, "CREATE TABLE t(a); INSERT INTO t VALUES(1)"), SQLITE_OK);
    CHECK_EQUAL(run(db, "BEGIN IMMEDIATE; INSERT INTO t VALUES(2)"), SQLITE_OK);
}

static void look_for_index(struct sq_env *env)
{
    struct locks_holder holder;
    void volatile *pointer = NULL;
    locks_open(env, DATABASE, &holder);
    CHECK_EQUAL(locks_index_map(env, &holder, 0, 32768, false, &pointer), SQLITE_OK);
    has_index = pointer != NULL;
    locks_close(env, &holder);
}

static void script_hold_and_look(struct sq_env *env)
{
    script_hold(env);
    look_for_index(env);
    CHECK(has_index);
}

static void script_return(struct sq_env *env)
{
    look_for_index(env);
    CHECK(!has_index);
    sqlite3 *db = connect("wal");
    CHECK_EQUAL(run(db, "INSERT INTO t VALUES(10)"), SQLITE_OK);
    CHECK_EQUAL(ask(db, "SELECT sum(a) FROM t"), 11);
}

TEST(locks, a_crash_releases_locks_and_drops_the_wal_index)
{
    struct lab *lab = lab_new(1);
    for (uint64_t i = 0; i < 2; i++) {
        lab_run(lab, script_hold_and_look, 1, UINT64_MAX);
        lab_again(lab, script_return, i == 1);
    }
    lab_run(lab, script_hold_and_look, 2, UINT64_MAX); /* nor does a new world find anything */
    lab_free(lab);
}

/* ---------------------------------------------------------------------- the rules */

static void script_levels(struct sq_env *env)
{
    struct locks_holder a;
    struct locks_holder b;
    struct locks_holder c;
    locks_open(env, DATABASE, &a);
    CHECK(!locks_are_shared(locks_of(env)));
    locks_open(env, DATABASE, &b);
    CHECK(locks_are_shared(locks_of(env)));
    locks_open(env, DATABASE, &c);
    CHECK_EQUAL(locks_raise(&a, SQLITE_LOCK_SHARED), SQLITE_OK);
    CHECK_EQUAL(locks_raise(&b, SQLITE_LOCK_SHARED), SQLITE_OK);
    CHECK(!locks_are_reserved(&b));
    CHECK_EQUAL(locks_raise(&a, SQLITE_LOCK_RESERVED), SQLITE_OK);
    CHECK(locks_are_reserved(&b));
    CHECK_EQUAL(locks_raise(&b, SQLITE_LOCK_RESERVED), SQLITE_BUSY);
    CHECK_EQUAL(locks_raise(&c, SQLITE_LOCK_SHARED),
                SQLITE_OK); /* a reserved one lets readers in */
    locks_lower(&c, SQLITE_LOCK_NONE);
    CHECK_EQUAL(locks_raise(&a, SQLITE_LOCK_EXCLUSIVE), SQLITE_BUSY);
    CHECK_EQUAL(a.level, SQLITE_LOCK_PENDING);
    CHECK_EQUAL(locks_raise(&c, SQLITE_LOCK_SHARED), SQLITE_BUSY); /* a pending one does not */
    locks_lower(&b, SQLITE_LOCK_NONE);
    CHECK_EQUAL(locks_raise(&a, SQLITE_LOCK_EXCLUSIVE), SQLITE_OK);
    CHECK_EQUAL(locks_raise(&b, SQLITE_LOCK_SHARED), SQLITE_BUSY);
    locks_lower(&a, SQLITE_LOCK_SHARED);
    CHECK_EQUAL(locks_raise(&b, SQLITE_LOCK_SHARED), SQLITE_OK);
    /* A hot journal is rolled back from SHARED at once, or somebody else does it. */
    CHECK_EQUAL(locks_raise(&b, SQLITE_LOCK_EXCLUSIVE), SQLITE_BUSY);
    CHECK_EQUAL(b.level, SQLITE_LOCK_SHARED);
    locks_close(env, &a);
    CHECK_EQUAL(locks_raise(&b, SQLITE_LOCK_EXCLUSIVE), SQLITE_OK);
    locks_close(env, &b); /* with its lock */
    CHECK_EQUAL(locks_raise(&c, SQLITE_LOCK_SHARED), SQLITE_OK);
    CHECK(!locks_are_shared(locks_of(env)));
    locks_close(env, &c);
}

TEST(locks, levels_are_those_of_the_unix_vfs)
{
    lab_do(script_levels);
}

static void script_index(struct sq_env *env)
{
    const int take = SQLITE_SHM_LOCK;
    const int give = SQLITE_SHM_UNLOCK;
    const int shared = SQLITE_SHM_SHARED;
    const int exclusive = SQLITE_SHM_EXCLUSIVE;
    struct locks_holder a;
    struct locks_holder b;
    void volatile *of_a = NULL;
    void volatile *of_b = NULL;
    locks_open(env, DATABASE, &a);
    locks_open(env, DATABASE, &b);
    CHECK_EQUAL(locks_index_map(env, &a, 1, 32768, true, &of_a), SQLITE_OK);
    CHECK_EQUAL(locks_index_map(env, &b, 1, 32768, false, &of_b), SQLITE_OK);
    CHECK(of_a != NULL && of_a == of_b);
    CHECK_EQUAL(locks_index_change(&a, 3, 1, take | shared), SQLITE_OK);
    CHECK_EQUAL(locks_index_change(&b, 3, 1, take | shared), SQLITE_OK);
    CHECK_EQUAL(locks_index_change(&b, 2, 3, take | exclusive), SQLITE_BUSY);
    CHECK_EQUAL(locks_index_change(&a, 2, 1, take | exclusive),
                SQLITE_OK); /* b took none of them */
    CHECK_EQUAL(locks_index_change(&a, 2, 1, give | exclusive), SQLITE_OK);
    CHECK_EQUAL(locks_index_change(&a, 3, 1, give | shared), SQLITE_OK);
    CHECK_EQUAL(locks_index_change(&b, 3, 1, give | shared), SQLITE_OK);
    CHECK_EQUAL(locks_index_change(&b, 2, 3, take | exclusive), SQLITE_OK);
    CHECK_EQUAL(locks_index_change(&a, 4, 1, take | shared), SQLITE_BUSY);
    locks_close(env, &b); /* with its locks */
    CHECK_EQUAL(locks_index_change(&a, 4, 1, take | shared), SQLITE_OK);
    locks_close(env, &a);
}

TEST(locks, locks_of_the_wal_index_are_shared_or_exclusive)
{
    lab_do(script_index);
}

/* ---------------------------------------------------------------------- stores */

static struct kv *open_shared(struct sq_env *env)
{
    const struct kv_options options = {.journal = KV_JOURNAL_WAL,
                                       .synchronous = KV_SYNCHRONOUS_FULL,
                                       .is_shared = true,
                                       .busy_timeout_ms = 20};
    return lab_open(env, &options);
}

static void script_stores(struct sq_env *env)
{
    struct kv *one = open_shared(env);
    struct kv *other = open_shared(env);
    struct sq_kv_reply reply;
    char message[KV_MESSAGE_SIZE];
    uint64_t value = 0;
    for (uint64_t i = 1; i <= 6; i++) {
        struct kv *kv = i % 2 == 0 ? one : other;
        CHECK_EQUAL(lab_write(kv, lab_update(i, 10 * i, 1, i), i, &reply), SQ_OK);
        CHECK_EQUAL(kv_position(kv), i);
    }
    CHECK_EQUAL(kv_read(other, 6, &value), SQ_OK);
    CHECK_EQUAL(value, 60);
    /* A retry is known, whoever did the operation. */
    CHECK_EQUAL(lab_write(other, lab_update(6, 61, 1, 6), 7, &reply), SQ_OK);
    CHECK_EQUAL(reply.value, 60);
    CHECK_EQUAL(kv_examine(other, message), SQ_OK);
    CHECK_EQUAL(kv_begin(one), SQ_OK);
    CHECK_EQUAL(kv_begin(other), SQ_E_UNAVAILABLE);
    CHECK_EQUAL(kv_rollback(other), SQ_OK);
    CHECK_EQUAL(kv_commit(one), SQ_OK);
    CHECK_EQUAL(lab_write(other, lab_update(1, 2, 1, 8), 8, &reply), SQ_OK);
    kv_close(one);
    CHECK_EQUAL(kv_examine(other, message), SQ_OK);
    kv_close(other);
}

TEST(locks, stores_on_one_path_go_on_where_the_other_one_stopped)
{
    lab_do(script_stores);
}
