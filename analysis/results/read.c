/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Queries on a results file, the digest of its deterministic tables, and its integrity check.
 *
 * For a cell with few runs, SQLite takes longer to prepare a query than to run it, so recent
 * statements are cached. */
#include "analysis/fleet/episode.h"
#include "analysis/results/cursor.h"
#include "analysis/results/results.h"
#include "analysis/results/store.h"
#include "analysis/results/sums.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/mistakes.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static struct results_value value_of(sqlite3_stmt *statement, int column, bool has_text)
{
    struct results_value value = {.type = RESULTS_NULL, .real = NAN, .text = ""};
    switch (sqlite3_column_type(statement, column)) {
    case SQLITE_INTEGER:
        value.type = RESULTS_INTEGER;
        value.integer = sqlite3_column_int64(statement, column);
        value.real = (double)value.integer;
        break;
    case SQLITE_FLOAT:
        value.type = RESULTS_REAL;
        value.real = sqlite3_column_double(statement, column);
        value.integer = fabs(value.real) < 9.2e18 ? (int64_t)value.real : 0;
        break;
    case SQLITE_NULL:
        return value;
    default:
        value.type = RESULTS_TEXT;
        value.real = NAN;
        break;
    }
    if (has_text || value.type == RESULTS_TEXT) {
        value.text = (const char *)sqlite3_column_text(statement, column);
    }
    return value;
}

static bool is_blank(const char *text)
{
    return text[strspn(text, " \t\r\n;")] == '\0';
}

/* A statement of the user's: NULL, with ERR_INPUT, unless it is one that only reads. */
static sqlite3_stmt *prepare_question(struct results *results, const char *sql, struct err *err)
{
    sqlite3_stmt *statement = NULL;
    const char *rest = "";
    if (sqlite3_prepare_v2(results->db, sql, -1, &statement, &rest) != SQLITE_OK) {
        err_set(err, ERR_INPUT, "query: %s", sqlite3_errmsg(results->db));
        return NULL;
    }
    if (statement == NULL) {
        err_set(err, ERR_INPUT, "query is empty");
        return NULL;
    }
    if (!is_blank(rest)) {
        err_set(err, ERR_INPUT, "query has more than one statement");
        sqlite3_finalize(statement);
        return NULL;
    }
    if (sqlite3_column_count(statement) == 0 || !sqlite3_stmt_readonly(statement)) {
        err_set(err, ERR_INPUT, "query is not a SELECT");
        sqlite3_finalize(statement);
        return NULL;
    }
    return statement;
}

void store_forget_questions(struct results *results)
{
    for (uint32_t i = 0; i < QUESTIONS_KEPT; i++) {
        struct store_question *question = &results->questions[i];
        ASSERT(!question->is_open);
        sqlite3_finalize(question->statement);
        free(question->sql);
        *question = (struct store_question){0};
    }
}

/* The same question may be asked while it is answered: then it is another statement. */
static struct store_question *find_question(struct results *results, const char *sql)
{
    for (uint32_t i = 0; i < QUESTIONS_KEPT; i++) {
        struct store_question *question = &results->questions[i];
        if (question->sql != NULL && !question->is_open && strcmp(question->sql, sql) == 0) {
            return question;
        }
    }
    return NULL;
}

/* NULL: err is set. */
static struct store_question *open_question(struct results *results, const char *sql,
                                            bool has_texts, struct err *err)
{
    ASSERT(results != NULL);
    ASSERT(sql != NULL);
    if (!sums_flush(results, err)) {
        return NULL;
    }
    struct store_question *question = find_question(results, sql);
    if (question == NULL) {
        sqlite3_stmt *statement = prepare_question(results, sql, err);
        if (statement == NULL) {
            return NULL;
        }
        do { /* questions within questions are few */
            question = &results->questions[results->next_question++ % QUESTIONS_KEPT];
        } while (question->is_open);
        sqlite3_finalize(question->statement);
        free(question->sql);
        *question = (struct store_question){.sql = strdup(sql), .statement = statement};
        ASSERT(question->sql != NULL);
    }
    question->has_texts = has_texts;
    question->is_open = true;
    return question;
}

static void close_cursor(struct results_cursor *cursor)
{
    if (cursor->question != NULL) {
        sqlite3_reset(cursor->question->statement);
        sqlite3_clear_bindings(cursor->question->statement);
        cursor->question->is_open = false;
        cursor->question = NULL;
        free(cursor->values);
    }
}

static struct results_cursor open_cursor(struct results *results, struct store_question *question,
                                         struct err *err)
{
    struct results_cursor cursor = {results, err, question, .is_fine = question != NULL};
    if (question != NULL) {
        cursor.count = (uint32_t)sqlite3_column_count(question->statement);
        cursor.values = calloc(cursor.count, sizeof(*cursor.values));
        ASSERT(cursor.values != NULL);
    }
    return cursor;
}

struct results_cursor results_select(struct results *results, const char *sql, int64_t id,
                                     const char *name, struct err *err)
{
    struct store_question *question = open_question(results, sql, false, err);
    if (question != NULL) { /* SQLite rejects a parameter that the query lacks, without harm */
        sqlite3_bind_int64(question->statement, 1, id);
        sqlite3_bind_text(question->statement, 2, name, -1, SQLITE_STATIC);
    }
    return open_cursor(results, question, err);
}

bool results_next(struct results_cursor *cursor)
{
    const struct store_question *question = cursor->question;
    const int code = question != NULL ? sqlite3_step(question->statement) : SQLITE_DONE;
    if (code != SQLITE_ROW) {
        cursor->is_fine &= code == SQLITE_DONE || store_fail(cursor->results, "read", cursor->err);
        close_cursor(cursor);
        return false;
    }
    for (uint32_t i = 0; i < cursor->count; i++) {
        cursor->values[i] = value_of(question->statement, (int)i, question->has_texts);
    }
    return true;
}

/* Answers the question and closes it. */
static bool conclude(struct results *results, struct store_question *question,
                     const char *const *parameters, uint32_t parameter_count,
                     bool (*on_row)(void *context, const struct results_row *row), void *context,
                     struct err *err)
{
    const uint32_t expected = (uint32_t)sqlite3_bind_parameter_count(question->statement);
    bool is_fine =
        expected == parameter_count ||
        err_set(err, ERR_INPUT, "query has %u parameters, got %u", expected, parameter_count);
    for (uint32_t i = 0; i < parameter_count && is_fine; i++) {
        bind_text(question->statement, (int)i + 1, parameters[i]);
    }
    struct results_cursor cursor = open_cursor(results, question, err);
    const char **names = calloc(cursor.count, sizeof(*names));
    ASSERT(names != NULL);
    for (uint32_t i = 0; i < cursor.count; i++) {
        names[i] = sqlite3_column_name(question->statement, (int)i);
    }
    const struct results_row row = {cursor.count, names, cursor.values};
    while (is_fine && results_next(&cursor) && on_row(context, &row)) {
    }
    close_cursor(&cursor);
    free(names);
    return is_fine && cursor.is_fine;
}

bool results_query(struct results *results, const char *sql, const char *const *parameters,
                   uint32_t parameter_count,
                   bool (*on_row)(void *context, const struct results_row *row), void *context,
                   struct err *err)
{
    struct store_question *question = open_question(results, sql, true, err);
    return question != NULL &&
           conclude(results, question, parameters, parameter_count, on_row, context, err);
}

bool results_query_id(struct results *results, const char *sql, int64_t id,
                      bool (*on_row)(void *context, const struct results_row *row), void *context,
                      struct err *err)
{
    char text[24];
    (void)snprintf(text, sizeof(text), "%lld", (long long)id);
    const char *const parameters[] = {text};
    return results_query(results, sql, parameters, 1, on_row, context, err);
}

bool results_query_runs(struct results *results, const char *sql, const char *const *parameters,
                        uint32_t parameter_count,
                        bool (*on_row)(void *context, const struct results_row *row), void *context,
                        struct err *err)
{
    struct store_question *question = open_question(results, sql, false, err);
    return question != NULL &&
           conclude(results, question, parameters, parameter_count, on_row, context, err);
}

static bool take_integer(void *context, const struct results_row *row)
{
    int64_t *value = context;
    if (row->values[0].type == RESULTS_INTEGER || row->values[0].type == RESULTS_REAL) {
        *value = row->values[0].integer;
    }
    return false;
}

bool results_list_seeds(struct results *results, struct text *list, struct err *err)
{
    struct vec found; /* uint64_t */
    vec_init(&found, sizeof(uint64_t), UINT32_MAX);
    const bool is_fine = results_seeds(results, "run", &found, err);
    const uint64_t *seeds = found.items;
    for (uint32_t first = 0, end = 1; first < found.count; first = end++) {
        while (end < found.count && seeds[end] == seeds[end - 1] + 1) {
            end++;
        }
        text_printf(list, "%s%" PRIu64, first == 0 ? "" : ",", seeds[first]);
        if (end - first > 1) {
            text_printf(list, "..%" PRIu64, seeds[end - 1]);
        }
    }
    vec_release(&found);
    return is_fine;
}

bool results_query_integer(struct results *results, const char *sql, int64_t otherwise,
                           int64_t *value, struct err *err)
{
    *value = otherwise;
    return results_query(results, sql, NULL, 0, take_integer, value, err);
}

/* ---------------------------------------------------------------------------------------- seeds */

/* Most cells have the same seeds, and the index sorts the seeds of each cell. A merge with the
 * known seeds therefore finds the new ones. */
struct seed_list {
    struct vec *seeds;
    uint32_t known; /* of them, in ascending order */
    uint32_t next;  /* the first of these that is not below the last seed of the cell */
    int64_t cell_id;
};

/* The next cell begins: those of the last one that were new are known now. */
static void know_all(struct seed_list *list)
{
    const uint64_t *seeds = list->seeds->items;
    if (list->known > 0 && list->known < list->seeds->count &&
        seeds[list->known] < seeds[list->known - 1]) {
        vec_sort(list->seeds, compare_u64);
    }
    list->known = list->seeds->count;
    list->next = 0;
}

static bool take_seed(struct results *, void *context, sqlite3_stmt *row, struct err *)
{
    struct seed_list *list = context;
    const int64_t cell_id = sqlite3_column_int64(row, 0);
    const uint64_t seed = strtoull((const char *)sqlite3_column_text(row, 1), NULL, 16);
    if (cell_id != list->cell_id) {
        list->cell_id = cell_id;
        know_all(list);
    }
    const uint64_t *seeds = list->seeds->items;
    while (list->next < list->known && seeds[list->next] < seed) {
        list->next++;
    }
    if (list->next == list->known || seeds[list->next] != seed) {
        vec_append(list->seeds, &seed);
    }
    return true;
}

bool results_seeds(struct results *results, const char *table, struct vec *seeds, struct err *err)
{
    ASSERT(seeds->count == 0);
    char sql[96];
    struct seed_list list = {.seeds = seeds};
    snprintf(sql, sizeof(sql), "SELECT cell_id, seed FROM %s ORDER BY cell_id, seed", table);
    const bool is_fine =
        sums_flush(results, err) && store_walk(results, sql, 0, take_seed, &list, err);
    know_all(&list);
    return is_fine;
}

/* The deterministic tables, each in the order of its key. */
static const char *const digest_queries[] = {
    /* The hash tells these two apart. A migration renames one, which must not change a digest. */
    ("SELECT scenario_id, name, sha256, replace(yaml, 'requestDistribution: ycsb', "
     "'requestDistribution: zipfian'), schema_version FROM scenario ORDER BY scenario_id"),
    "SELECT * FROM build ORDER BY build_id",
    "SELECT * FROM cell ORDER BY cell_id",
    "SELECT * FROM cell_param ORDER BY cell_id,name",
    "SELECT * FROM run ORDER BY run_id",
    "SELECT * FROM violation ORDER BY run_id,ord",
    "SELECT * FROM metric ORDER BY run_id,name",
    "SELECT * FROM hist ORDER BY cell_id,metric,phase,lo",
    "SELECT * FROM window ORDER BY run_id,t_ns",
    "SELECT * FROM fault ORDER BY run_id,ord",
    "SELECT * FROM probe ORDER BY cell_id,name",
    "SELECT * FROM check_count ORDER BY cell_id,name",
    "SELECT * FROM threshold ORDER BY cell_id,expr",
    /* Provisional figures depend on the wall time. */
    ("SELECT * FROM model_value WHERE model<>'" EPISODE_PROVISIONAL
     "' ORDER BY cell_id,model,name"),
};
/* Only of files that have rows of the kind: the digest of others is what it was without them. */
static const char *const digest_queries_arms[] = {
    "SELECT * FROM metastability ORDER BY run_id",
    "SELECT * FROM arm ORDER BY run_id,arm",
    "SELECT * FROM arm_window ORDER BY run_id,arm,t_ns",
};

/* Likewise, each by itself. */
static const char *const digest_table_queries[] = {
    "SELECT * FROM gauge ORDER BY run_id,name,node,kind,t_ns",
    "SELECT * FROM estimate ORDER BY run_id,service,method",
    "SELECT * FROM fleet_service ORDER BY cell_id,service",
    "SELECT * FROM episode ORDER BY run_id,ord",
    "SELECT * FROM doubt ORDER BY run_id,ord",
    "SELECT * FROM region ORDER BY run_id,ord",
    "SELECT * FROM hop ORDER BY run_id,ord",
    "SELECT * FROM hop_window ORDER BY run_id,ord,t_ns",
};

/* Numbers are not made into texts: a large file has a hundred million. */
static bool add_row(struct results *, void *context, sqlite3_stmt *row, struct err *)
{
    uint64_t *digest = context;
    const int count = sqlite3_column_count(row);
    for (int i = 0; i < count; i++) {
        enum results_type type = RESULTS_TEXT;
        uint64_t word = 0;
        double real = 0;
        switch (sqlite3_column_type(row, i)) {
        case SQLITE_INTEGER:
            type = RESULTS_INTEGER;
            word = (uint64_t)sqlite3_column_int64(row, i);
            break;
        case SQLITE_FLOAT:
            type = RESULTS_REAL;
            real = sqlite3_column_double(row, i);
            memcpy(&word, &real, sizeof(word));
            break;
        case SQLITE_NULL:
            type = RESULTS_NULL;
            break;
        default:
            word = hash_text((const char *)sqlite3_column_text(row, i));
            break;
        }
        *digest = hash_mix(*digest, hash_mix((uint64_t)type + 1, word));
    }
    return true;
}

/* It stays when the format changes, so that the same rows keep their digest. */
constexpr uint64_t DIGEST_START = 2;

bool results_digest(struct results *results, char hex[17], struct err *err)
{
    uint64_t digest = DIGEST_START;
    if (!sums_flush(results, err)) {
        return false;
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(digest_queries); i++) {
        digest = hash_mix(digest, i + 1);
        if (!store_walk(results, digest_queries[i], 0, add_row, &digest, err)) {
            return false;
        }
    }
    int64_t verdicts = 0;
    if (!results_query_integer(results, "SELECT count(*) FROM metastability", 0, &verdicts, err)) {
        return false;
    }
    for (uint32_t i = 0; verdicts > 0 && i < ARRAY_COUNT(digest_queries_arms); i++) {
        digest = hash_mix(digest, ARRAY_COUNT(digest_queries) + i + 1);
        if (!store_walk(results, digest_queries_arms[i], 0, add_row, &digest, err)) {
            return false;
        }
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(digest_table_queries); i++) {
        if (!store_walk(results, digest_table_queries[i], 0, add_row, &digest, err)) {
            return false;
        }
    }
    snprintf(hex, 17, "%016" PRIx64, digest);
    return true;
}

static bool take_complaint(void *context, const struct results_row *row)
{
    struct text *complaint = context;
    text_add(complaint, row->values[0].text);
    return false;
}

bool results_verify(struct results *results, struct err *err)
{
    struct text complaint;
    text_init(&complaint);
    bool is_fine = results_query(results, "SELECT integrity_check FROM pragma_integrity_check",
                                 NULL, 0, take_complaint, &complaint, err);
    if (is_fine && strcmp(text_of(&complaint), "ok") != 0) {
        is_fine = err_input(err, MISTAKE_CORRUPT_RESULTS, "'%s' is corrupt: %s", results->path,
                            text_of(&complaint));
    }
    text_clear(&complaint);
    if (is_fine) {
        is_fine = results_query(results, "SELECT \"table\" FROM pragma_foreign_key_check", NULL, 0,
                                take_complaint, &complaint, err);
        if (is_fine && complaint.length > 0) {
            is_fine = err_input(err, MISTAKE_CORRUPT_RESULTS,
                                "'%s' is corrupt: rows of '%s' refer to missing rows",
                                results->path, text_of(&complaint));
        }
    }
    text_release(&complaint);
    return is_fine;
}
