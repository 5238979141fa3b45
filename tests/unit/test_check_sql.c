/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * SQL invariants, on real databases that another connection has open. A host directory serves as
 * the node's disk. */
#include "tests/unit/judge_fixture.h"
#include "tests/unit/snapshot.h"

#include "analysis/check/statement.h"
#include "sim/base/base.h"

#include <fcntl.h>
#include <sqlite3.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

static char folder[64];
static const char *files[4]; /* of every node */
static struct fixture f;
static struct spec_sql sql;

static const char *path_of(const char *name)
{
    static char path[128];
    snprintf(path, sizeof(path), "%s/%s", folder, name);
    return path;
}

static const char *disks_list(void *, sq_node, uint32_t index)
{
    return index < ARRAY_COUNT(files) ? files[index] : NULL;
}

static uint64_t disks_size(void *, sq_node, const char *file)
{
    struct stat status;
    return stat(path_of(file), &status) == 0 ? (uint64_t)status.st_size : UINT64_MAX;
}

static size_t disks_read(void *, sq_node, const char *file, uint64_t offset, void *data,
                         size_t size)
{
    const int opened = open(path_of(file), O_RDONLY);
    const ssize_t got = opened < 0 ? 0 : pread(opened, data, size, (off_t)offset);
    close(opened);
    return got > 0 ? (size_t)got : 0;
}

static const struct sq_disks disks = {.list = disks_list, .size = disks_size, .read = disks_read};

static void run(sqlite3 *connection, const char *text)
{
    char *message = NULL;
    CHECK_EQUAL(sqlite3_exec(connection, text, NULL, NULL, &message), SQLITE_OK);
    CHECK_TEXT(message == NULL ? "" : message, "");
    sqlite3_free(message);
}

/* A database of a node, still open. */
static sqlite3 *make(const char *name, const char *text)
{
    sqlite3 *connection = NULL;
    if (folder[0] == '\0') {
        snprintf(folder, sizeof(folder), "/tmp/squall-sql-XXXXXX");
        CHECK(mkdtemp(folder) != NULL);
    }
    CHECK_EQUAL(sqlite3_open(path_of(name), &connection), SQLITE_OK);
    run(connection, text);
    return connection;
}

static void remove_all(void)
{
    static const char *const names[] = {"a.db", "a.db-wal", "a.db-shm", "a.db-journal", "b.db"};
    for (uint32_t i = 0; i < ARRAY_COUNT(names); i++) {
        unlink(path_of(names[i]));
    }
    rmdir(folder);
    folder[0] = '\0';
    memset(files, 0, sizeof(files));
}

static void start(const char *statement, enum spec_sql_wanted wanted, const char *value)
{
    sql = (struct spec_sql){.statement = statement,
                            .wanted = wanted,
                            .value = value,
                            .nodes = {{1}},
                            .every_ns = INT64_MAX};
    fixture_init(&f, 2);
    fixture_add_check(&f, SPEC_ALWAYS, "rule");
    f.checks[0].sql = &sql;
    f.disks = &disks;
}

/* Judges a run that ends now. */
static enum verdict ask(const char *statement, enum spec_sql_wanted wanted, const char *value)
{
    start(statement, wanted, value);
    fixture_begin(&f);
    const enum verdict verdict = fixture_finish_at(&f, 6 * NS_PER_S);
    return verdict;
}

static bool holds(const char *statement, enum spec_sql_wanted wanted, const char *value)
{
    const enum verdict verdict = ask(statement, wanted, value);
    CHECK_EQUAL(fixture_row(&f)->comparisons, 1);
    CHECK(verdict == VERDICT_PASS || verdict == VERDICT_FAIL);
    fixture_release(&f);
    return verdict == VERDICT_PASS;
}

TEST(check_sql, what_is_wanted_is_compared_with_every_row)
{
    files[0] = "a.db";
    sqlite3 *open = make("a.db", "CREATE TABLE t(a, b); INSERT INTO t VALUES(1,'x'),(2,'y');");
    CHECK(holds("SELECT a FROM t WHERE a > 2", SPEC_SQL_NOTHING, NULL));
    CHECK(!holds("SELECT a FROM t WHERE a > 1", SPEC_SQL_NOTHING, NULL));
    CHECK(holds("SELECT count(*) FROM t", SPEC_SQL_EQUALS, "2"));
    CHECK(!holds("SELECT count(*) FROM t", SPEC_SQL_EQUALS, "3"));
    CHECK(holds("SELECT b FROM t WHERE a = 1", SPEC_SQL_EQUALS, "x"));
    CHECK(!holds("SELECT b FROM t", SPEC_SQL_EQUALS, "x"));
    CHECK(holds("SELECT a FROM t", SPEC_SQL_AT_MOST, "2"));
    CHECK(!holds("SELECT a FROM t", SPEC_SQL_AT_MOST, "1"));
    CHECK(holds("SELECT a FROM t", SPEC_SQL_AT_LEAST, "0.5"));
    CHECK(!holds("SELECT a FROM t", SPEC_SQL_AT_LEAST, "1.5"));
    /* Nothing is not a value that is fine. */
    CHECK(!holds("SELECT a FROM t WHERE a = 7", SPEC_SQL_EQUALS, "7"));
    CHECK(!holds("SELECT max(a) FROM t WHERE a = 7", SPEC_SQL_AT_MOST, "7"));
    CHECK(!holds("SELECT b FROM t", SPEC_SQL_AT_LEAST, "0"));
    sqlite3_close(open);
    remove_all();
}

TEST(check_sql, a_violation_names_node_time_statement_and_rows)
{
    files[0] = "a.db";
    sqlite3 *open = make("a.db", "CREATE TABLE t(a, b); INSERT INTO t VALUES(1,'x'),(2,NULL);");
    CHECK_EQUAL(ask("SELECT a,\n  b FROM t", SPEC_SQL_NOTHING, NULL), VERDICT_FAIL);
    CHECK_SNAPSHOT(fixture_message(&f), "n1 ... 6s ... SELECT a, b FROM t",
                   "a=1 b=\"x\"; a=2 b=NULL");
    const struct result_violation *first = result_first_violation(&f.result);
    CHECK_EQUAL(first->node, 0);
    CHECK_EQUAL(first->time_ns, 6 * NS_PER_S);
    fixture_release(&f);
    CHECK_EQUAL(ask("SELECT a FROM t", SPEC_SQL_AT_MOST, "1"), VERDICT_FAIL);
    CHECK_SNAPSHOT(fixture_message(&f), "n1 ... 6s ... SELECT a FROM t ... 2 ... 1");
    fixture_release(&f);
    sqlite3_close(open);
    remove_all();
}

TEST(check_sql, a_wal_counts_up_to_its_last_commit)
{
    files[0] = "a.db";
    sqlite3 *open = make("a.db", "PRAGMA journal_mode=wal; PRAGMA wal_autocheckpoint=0; "
                                 "PRAGMA cache_size=1; CREATE TABLE t(a, b);"
                                 "INSERT INTO t VALUES(1,1);");
    /* More than fits into the cache, so that it is written before it is committed. */
    run(open, "BEGIN; WITH RECURSIVE r(x) AS (SELECT 2 UNION ALL SELECT x+1 FROM r WHERE x<200) "
              "INSERT INTO t SELECT x, zeroblob(2000) FROM r;");
    CHECK(disks_size(NULL, 0, "a.db-wal") > 100000);
    CHECK(holds("SELECT count(*) FROM t", SPEC_SQL_EQUALS, "1"));
    run(open, "COMMIT");
    CHECK(holds("SELECT count(*) FROM t", SPEC_SQL_EQUALS, "200"));
    sqlite3_close(open);
    remove_all();
}

TEST(check_sql, an_open_transaction_is_rolled_back_by_its_journal)
{
    files[0] = "a.db";
    sqlite3 *open = make("a.db", "PRAGMA cache_size=1; CREATE TABLE t(a, b); "
                                 "WITH RECURSIVE r(x) AS (SELECT 1 UNION ALL SELECT x+1 FROM r "
                                 "WHERE x<200) INSERT INTO t SELECT 1, zeroblob(2000) FROM r;");
    run(open, "BEGIN; UPDATE t SET a = 2;");
    CHECK(disks_size(NULL, 0, "a.db-journal") > 100000);
    CHECK(holds("SELECT sum(a) FROM t", SPEC_SQL_EQUALS, "200"));
    CHECK(holds("PRAGMA integrity_check", SPEC_SQL_EQUALS, "ok"));
    run(open, "COMMIT");
    CHECK(holds("SELECT sum(a) FROM t", SPEC_SQL_EQUALS, "400"));
    sqlite3_close(open);
    remove_all();
}

/* Ends with a check that could not decide, and why. */
static void check_doubt_of(const char *statement, const char *why)
{
    CHECK_EQUAL(ask(statement, SPEC_SQL_NOTHING, NULL), VERDICT_UNKNOWN);
    CHECK_SNAPSHOT(fixture_row(&f)->why, why);
    fixture_release(&f);
}

TEST(check_sql, what_nobody_can_answer_is_no_pass)
{
    sqlite3 *open = make("a.db", "CREATE TABLE t(a);");
    sqlite3 *other = make("b.db", "CREATE TABLE u(a);");
    check_doubt_of("SELECT * FROM t", "n1 ... SQLite");
    files[0] = "a.db";
    check_doubt_of("SELECT * FROM tt",
                   "n1 ... 6s ... SELECT * FROM tt ... no such table: tt ... : t");
    check_doubt_of("WITH x AS (SELECT 1) DELETE FROM t",
                   "n1 ... 6s ... WITH x AS (SELECT 1) DELETE FROM t");
    files[1] = "b.db";
    check_doubt_of("SELECT * FROM t", "n1 ... 'a.db' ... 'b.db' ... 'database'");
    start("SELECT * FROM u", SPEC_SQL_NOTHING, NULL);
    sql.database = "b.db";
    fixture_begin(&f);
    CHECK_EQUAL(fixture_finish(&f), VERDICT_PASS);
    fixture_release(&f);
    sqlite3_close(open);
    sqlite3_close(other);
    remove_all();
}

static void look(int64_t time)
{
    const struct sq_look now = {time, 1, &disks};
    f.observer->on_look(f.observer->context, &now);
}

TEST(check_sql, it_is_asked_as_often_as_wanted)
{
    files[0] = "a.db";
    start("SELECT * FROM t", SPEC_SQL_NOTHING, NULL);
    sql.every_ns = 2 * NS_PER_S;
    sql.is_after_restart = true;
    fixture_begin(&f);
    CHECK_EQUAL(*f.observer->look_at, 2 * NS_PER_S);
    look(2 * NS_PER_S); /* there is no database yet */
    sqlite3 *open = make("a.db", "CREATE TABLE t(a);");
    CHECK_EQUAL(*f.observer->look_at, 4 * NS_PER_S);
    look(4 * NS_PER_S);
    f.now = 5 * NS_PER_S;
    fixture_life(&f, 0, SQ_LIFE_READY); /* its first start */
    CHECK_EQUAL(*f.observer->look_at, 6 * NS_PER_S);
    fixture_life(&f, 0, SQ_LIFE_READY);
    CHECK_EQUAL(*f.observer->look_at, f.now);
    look(f.now);
    CHECK_EQUAL(*f.observer->look_at, 6 * NS_PER_S);
    CHECK_EQUAL(fixture_finish(&f), VERDICT_PASS);
    CHECK_EQUAL(fixture_row(&f)->comparisons, 3);
    fixture_release(&f);
    sqlite3_close(open);
    remove_all();
}

TEST(check_sql, a_statement_may_only_look)
{
    static const char *const fine[] = {
        "SELECT 1",
        "-- why\n/* not */ select a FROM nowhere -- ; so",
        "VALUES(1);",
        "PRAGMA foreign_key_check",
        "PRAGMA integrity_check(5)",
        "WITH x(a) AS (SELECT 1) SELECT date('now') FROM x;\n",
    };
    static const char *const refused[][2] = {
        {"SELECT 1; SELECT 2", ""},
        {"SELECT a FROM nowhere; DROP TABLE t", ""},
        {"SELECT FROM", "near \"FROM\": syntax error"},
        {"DROP TABLE t", "SELECT ... WITH ... VALUES ... PRAGMA"},
        {"ATTACH 'x' AS y", "SELECT ... WITH ... VALUES ... PRAGMA"},
        {"", "SELECT ... WITH ... VALUES ... PRAGMA"},
        {"SELECT random()", "load_extension"},
        {"SELECT load_extension('x')", "load_extension"},
        {"PRAGMA user_version=3", "PRAGMA"},
        {"PRAGMA wal_checkpoint", "PRAGMA"},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(fine); i++) {
        struct err err = {0};
        CHECK(statement_check(fine[i], &err));
        CHECK_TEXT(err.text, "");
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(refused); i++) {
        struct err err = {0};
        CHECK(!statement_check(refused[i][0], &err));
        CHECK_SNAPSHOT(err.text, refused[i][1]);
    }
}

TEST(check_sql, a_statement_without_an_end_is_ended)
{
    files[0] = "a.db";
    sqlite3 *open = make("a.db", "CREATE TABLE t(a);");
    CHECK_EQUAL(ask("WITH RECURSIVE r(x) AS (SELECT 1 UNION ALL SELECT x+1 FROM r) SELECT max(x) "
                    "FROM r",
                    SPEC_SQL_EQUALS, "1"),
                VERDICT_UNKNOWN);
    CHECK_SNAPSHOT(fixture_row(&f)->why, "20000000 ... SQLite");
    fixture_release(&f);
    sqlite3_close(open);
    remove_all();
}
