/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Infers details of a run that squall 0.7.0 or earlier stored, by searching its messages for fixed
 * phrases. Later releases store these details as facts (analysis/run/fact.h), notes and signatures.
 * The phrases are those of the old releases, so they must not change when a message is reworded.
 *
 * Example: an old run's message for a check begins with "not evaluated: ". That gives
 * FACT_MISSING_EVIDENCE, which says that the check lacked the data to decide. */
#include "analysis/run/fact.h"
#include "sim/base/base.h"
#include "sim/migrate/steps.h"
#include "sim/spec/cause_note.h"

#define OLD_RUNS                                                                                   \
    "(SELECT run_id FROM build CROSS JOIN cell USING(build_id) CROSS JOIN run USING(cell_id) "     \
    "WHERE version GLOB '0.[0-7].*')"

/* Each query gives the columns run_id, subject and value. */
static const struct {
    enum fact fact;
    const char *sql;
} facts[] = {
    {FACT_PARTIAL_RECOVERY,
     "SELECT run_id, invariant AS subject, 1 AS value FROM violation WHERE run_id IN " OLD_RUNS
     " AND known=0 AND instr(message, 'total goodput recovered after the last fault, but ')"},
    {FACT_MISSING_EVIDENCE,
     "SELECT run_id, invariant AS subject, length('not evaluated: ') AS value FROM doubt WHERE "
     "run_id IN " OLD_RUNS " AND message GLOB 'not evaluated: *'"},
    {FACT_STOPPED_CALLS,
     "SELECT run_id, subject, text GLOB '*did not recover*' AS value, min(ord) FROM note WHERE "
     "run_id IN " OLD_RUNS " AND kind='untested-service' GROUP BY run_id, subject"},
    {FACT_FAILED_EPISODE,
     "SELECT run_id, '' AS subject, 1+ord AS value FROM episode e WHERE run_id IN " OLD_RUNS
     " AND (SELECT message FROM violation v WHERE v.run_id=e.run_id AND known=0 ORDER BY ord "
     "LIMIT 1) GLOB '* --episode '||class||'#'||number"},
};

/* Appends the rows of a query to the notes of their runs. */
#define ADD_NOTES(QUERY)                                                                           \
    "INSERT INTO note SELECT run_id, (SELECT max(ord) FROM note WHERE run_id=new.run_id)+"         \
    "row_number() OVER (PARTITION BY run_id ORDER BY ord), kind, node, subject, text, 1 FROM "     \
    "(" QUERY ") new;"

/* clang-format off */
static const char texts_sql[] =
    /* A server's words stand between the first and the last backquote. rtrim removes all other
     * characters from the end. */
    ADD_NOTES("SELECT run_id, ord, '" NOTE_REPLY_WORD "' AS kind, node, subject, "
              "substr(text, open+1, close-open-1) AS text FROM (SELECT *, instr(text, '`') AS "
              "open, length(rtrim(text, replace(text, '`', ''))) AS close FROM note WHERE "
              "run_id IN " OLD_RUNS " AND kind='server-error') WHERE close>open")
    ADD_NOTES("SELECT run_id, ord, '" NOTE_FIELD_WORD "' AS kind, node, subject||' form' AS "
              "subject, cause_of(text) AS text FROM note c WHERE run_id IN " OLD_RUNS " AND "
              "c.text<>'' AND c.kind IN ('" NOTE_CAUSE_WORD "', '" NOTE_STORM_WORD "')")
    "UPDATE violation SET detail=json_set(ifnull(detail, '{}'), '$.signature', "
    "signature_of(invariant, message)) WHERE run_id IN " OLD_RUNS " AND "
    "json_extract(detail, '$.signature') IS NULL";
/* clang-format on */

/* fact_name(fact, subject) */
static void sql_fact_name(sqlite3_context *context, int, sqlite3_value **values)
{
    char name[RESULT_METRIC_SIZE];
    fact_name((enum fact)sqlite3_value_int(values[0]), migrate_text(values[1]), name);
    sqlite3_result_text(context, name, -1, SQLITE_TRANSIENT);
}

/* signature_of(check, message) */
static void sql_signature(sqlite3_context *context, int, sqlite3_value **values)
{
    const struct signature signature =
        migrate_signature(migrate_text(values[0]), migrate_text(values[1]));
    sqlite3_result_text(context, signature.text, -1, SQLITE_TRANSIENT);
}

/* cause_of(sentence) */
static void sql_cause(sqlite3_context *context, int, sqlite3_value **values)
{
    struct arena arena;
    arena_init(&arena);
    sqlite3_result_text(context, migrate_cause(&arena, migrate_text(values[0])), -1,
                        SQLITE_TRANSIENT);
    arena_release(&arena);
}

bool migrate_messages(struct results *results, struct err *err)
{
    struct text sql;
    text_init(&sql);
    for (uint32_t i = 0; i < ARRAY_COUNT(facts); i++) {
        text_printf(&sql,
                    "INSERT OR IGNORE INTO metric SELECT run_id, fact_name(%d, subject), value "
                    "FROM (%s) WHERE value>0;",
                    facts[i].fact, facts[i].sql);
    }
    text_add(&sql, texts_sql);
    const bool is_fine = migrate_define(results, "fact_name", 2, sql_fact_name, err) &&
                         migrate_define(results, "signature_of", 2, sql_signature, err) &&
                         migrate_define(results, "cause_of", 1, sql_cause, err) &&
                         store_execute(results, text_of(&sql), "migrate", err);
    text_release(&sql);
    return is_fine;
}
