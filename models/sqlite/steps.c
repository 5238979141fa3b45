/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Executes multi-step requests in SQL. The first error of a call is kept in `code`, and no SQLite
 * call follows it. */
#include "steps.h"

#include <sqlite3.h>

#include "../shared/request.h"
#include "mix.h"
#include "../plant.h"

enum statement {
    STATEMENT_SAVE,
    STATEMENT_UNDO,
    STATEMENT_RELEASE,
    STATEMENT_VALUE,
    STATEMENT_SET,
    STATEMENT_SCAN,
    STATEMENT_LAST,
    STATEMENT_APPEND,
    STATEMENT_LIST,
    STATEMENT_HAS,
    STATEMENT_FIRST,
    STATEMENT_REMOVE,
    STATEMENT_TICKET,
    STATEMENT_TICKET_SET,
    STATEMENT_ANSWER,
    STATEMENT_ANSWER_SET,
    STATEMENT_LISTS,
    STATEMENT_ANSWERS,
    STATEMENT_LISTS_CLEAR,
    STATEMENT_ANSWERS_CLEAR,
    STATEMENT_COUNT,
};

static const char *const statement_text[STATEMENT_COUNT] = {
    [STATEMENT_SAVE] = "SAVEPOINT steps",
    [STATEMENT_UNDO] = "ROLLBACK TO steps",
    [STATEMENT_RELEASE] = "RELEASE steps",
    [STATEMENT_VALUE] = "SELECT value, padding FROM kv WHERE key = ?1",
    [STATEMENT_SET] = "REPLACE INTO kv(key, value, padding) VALUES(?1, ?2, x'')",
    [STATEMENT_SCAN] = "SELECT key, value FROM kv WHERE key >= ?1 ORDER BY key LIMIT ?2",
    [STATEMENT_LAST] = "SELECT place FROM list WHERE key = ?1 ORDER BY place DESC LIMIT 1",
    [STATEMENT_APPEND] = "INSERT INTO list(key, place, value) VALUES(?1, ?2, ?3)",
    [STATEMENT_LIST] =
        "SELECT value FROM list WHERE key = ?1 AND place >= ?2 ORDER BY place LIMIT ?3",
    [STATEMENT_HAS] = "SELECT 1 FROM list WHERE key = ?1 AND value = ?2",
    [STATEMENT_FIRST] = "SELECT place, value FROM list WHERE key = ?1 ORDER BY place LIMIT 1",
    [STATEMENT_REMOVE] = "DELETE FROM list WHERE key = ?1 AND place = ?2",
    [STATEMENT_TICKET] = "SELECT last FROM ticket",
    [STATEMENT_TICKET_SET] = "UPDATE ticket SET last = ?1",
    [STATEMENT_ANSWER] = "SELECT id, done, words FROM answer WHERE id = ?1",
    [STATEMENT_ANSWER_SET] = "REPLACE INTO answer(id, done, words) VALUES(?1, ?2, ?3)",
    [STATEMENT_LISTS] = "SELECT key, place, value FROM list ORDER BY key, place",
    [STATEMENT_ANSWERS] = "SELECT id, done, words FROM answer ORDER BY id",
    [STATEMENT_LISTS_CLEAR] = "DELETE FROM list",
    [STATEMENT_ANSWERS_CLEAR] = "DELETE FROM answer",
};

/* Another connection may have created the tables since this one checked. */
static const char schema[] =
    "CREATE TABLE IF NOT EXISTS list(key INTEGER, place INTEGER, value INTEGER,"
    " PRIMARY KEY(key, place)) WITHOUT ROWID;"
    "CREATE INDEX IF NOT EXISTS list_value ON list(key, value);"
    "CREATE TABLE IF NOT EXISTS answer(id INTEGER PRIMARY KEY, done INTEGER, words BLOB);"
    "CREATE TABLE IF NOT EXISTS ticket(id INTEGER PRIMARY KEY, last INTEGER);"
    "INSERT OR IGNORE INTO ticket(id, last) VALUES(1, 0)";

struct steps {
    struct sq_env *env;
    sqlite3 *db;
    sqlite3_stmt *statements[STATEMENT_COUNT]; /* prepared on first use */
    int code;                                  /* SQLITE_OK until something fails */
    bool only_looks;
    uint64_t change;
    enum sq_status status; /* status of the response */
    uint64_t *words;       /* a struct sq_kv_reply and what follows it */
    size_t count;          /* number of words, at least 1 */
    size_t capacity;
};

static_assert(sizeof(struct sq_kv_reply) == sizeof(uint64_t), "a reply is the first word");

struct steps *steps_new(struct sq_env *env, struct sqlite3 *db)
{
    struct steps *steps = env->mem->alloc(env, sizeof(*steps));
    *steps = (struct steps){.env = env, .db = db};
    return steps;
}

void steps_free(struct steps *steps)
{
    if (steps == NULL) {
        return;
    }
    for (uint32_t i = 0; i < STATEMENT_COUNT; i++) {
        (void)sqlite3_finalize(steps->statements[i]);
    }
    steps->env->mem->free(steps->env, steps->words);
    steps->env->mem->free(steps->env, steps);
}

/* ---------------------------------------------------------------------- hashes */

#define SALT_LIST   UINT64_C(0x27d4eb2f165667c5)
#define SALT_TICKET UINT64_C(0x85ebca77c2b2ae63)
#define SALT_ANSWER UINT64_C(0xff51afd7ed558ccd)

static uint64_t list_hash(uint64_t key, uint64_t place, uint64_t value)
{
    return mix(mix(mix(SALT_LIST, key), place), value);
}

static uint64_t ticket_hash(uint64_t last)
{
    return last != 0 ? mix(SALT_TICKET, last) : 0;
}

static uint64_t answer_hash(uint64_t session, uint64_t done, const void *words, size_t size)
{
    return mix_bytes(mix(mix(SALT_ANSWER, session), done), words, size);
}

/* ---------------------------------------------------------------------- statements */

/* NULL after a failure. */
static sqlite3_stmt *statement_of(struct steps *steps, enum statement which)
{
    sqlite3_stmt **statement = &steps->statements[which];
    if (steps->code == SQLITE_OK && *statement == NULL) {
        const int code = sqlite3_prepare_v3(steps->db, statement_text[which], -1,
                                            SQLITE_PREPARE_PERSISTENT, statement, NULL);
        /* A read-only step treats a missing table as empty. */
        steps->code = code == SQLITE_ERROR && steps->only_looks ? SQLITE_OK : code;
    }
    return steps->code == SQLITE_OK ? *statement : NULL;
}

/* Is there one more row? */
static bool next(struct steps *steps, enum statement which)
{
    const int code = sqlite3_step(steps->statements[which]);
    if (code != SQLITE_ROW && code != SQLITE_DONE) {
        steps->code = code;
    }
    return code == SQLITE_ROW;
}

/* Begins a statement with the arguments that it takes: is there a row? To be ended. */
static bool begin(struct steps *steps, enum statement which, uint64_t first, uint64_t second,
                  uint64_t third)
{
    sqlite3_stmt *statement = statement_of(steps, which);
    if (statement == NULL) {
        return false;
    }
    const uint64_t arguments[] = {first, second, third};
    for (int i = 0; i < 3 && i < sqlite3_bind_parameter_count(statement); i++) {
        (void)sqlite3_bind_int64(statement, i + 1, (int64_t)arguments[i]);
    }
    return next(steps, which);
}

static void end(struct steps *steps, enum statement which)
{
    (void)sqlite3_reset(steps->statements[which]);
}

/* A statement without rows. */
static void run(struct steps *steps, enum statement which, uint64_t first, uint64_t second,
                uint64_t third)
{
    (void)begin(steps, which, first, second, third);
    end(steps, which);
}

static uint64_t column(const struct steps *steps, enum statement which, int index)
{
    return (uint64_t)sqlite3_column_int64(steps->statements[which], index);
}

/* Do the tables exist, as far as this connection knows? */
static bool has_tables(struct steps *steps)
{
    const int code = sqlite3_table_column_metadata(steps->db, NULL, "ticket", NULL, NULL, NULL,
                                                   NULL, NULL, NULL);
    if (code != SQLITE_OK && code != SQLITE_ERROR) {
        steps->code = code;
    }
    return code == SQLITE_OK;
}

static void make_tables(struct steps *steps)
{
    if (!has_tables(steps) && steps->code == SQLITE_OK) {
        steps->code = sqlite3_exec(steps->db, schema, NULL, NULL, NULL);
    }
}

/* -------------------------------------------------------------------- the response */

static void say(struct steps *steps, uint64_t word)
{
    if (steps->count == steps->capacity) {
        steps->capacity = steps->capacity == 0 ? 64 : steps->capacity * 2;
        steps->words =
            steps->env->mem->realloc(steps->env, steps->words, steps->capacity * sizeof(word));
    }
    steps->words[steps->count++] = word;
}

/* Begins an empty response. */
static void answer_begin(struct steps *steps, enum sq_status status)
{
    steps->status = status;
    steps->count = 0;
    say(steps, 0);
}

static void answer_end(struct steps *steps)
{
    steps->words[0] = steps->count - 1;
}

/* ---------------------------------------------------------------------- steps */

/* Returns the key's value, or 0 if it has none. */
static uint64_t value_of(struct steps *steps, uint64_t key)
{
    const bool is_there = begin(steps, STATEMENT_VALUE, key, 0, 0);
    const uint64_t value = is_there ? column(steps, STATEMENT_VALUE, 0) : 0;
    end(steps, STATEMENT_VALUE);
    return value;
}

static void set_value(struct steps *steps, uint64_t key, uint64_t value)
{
    if (begin(steps, STATEMENT_VALUE, key, 0, 0)) {
        sqlite3_stmt *row = steps->statements[STATEMENT_VALUE];
        const void *padding = sqlite3_column_blob(row, 1);
        steps->change -= row_hash(key, column(steps, STATEMENT_VALUE, 0), padding,
                                  (size_t)sqlite3_column_bytes(row, 1));
    }
    end(steps, STATEMENT_VALUE);
    run(steps, STATEMENT_SET, key, value, 0);
    steps->change += row_hash(key, value, NULL, 0);
}

/* Returns the position of the list's first value, or 0 if it is empty. */
static uint64_t first_place(struct steps *steps, uint64_t key)
{
    const bool is_there = begin(steps, STATEMENT_FIRST, key, 0, 0);
    const uint64_t place = is_there ? column(steps, STATEMENT_FIRST, 0) : 0;
    end(steps, STATEMENT_FIRST);
    return place;
}

/* Appends a value, and returns the number of values before it. */
static uint64_t append(struct steps *steps, uint64_t key, uint64_t value)
{
    const bool is_there = begin(steps, STATEMENT_LAST, key, 0, 0);
    const uint64_t place = is_there ? column(steps, STATEMENT_LAST, 0) + 1 : 0;
    end(steps, STATEMENT_LAST);
    const uint64_t first = is_there ? first_place(steps, key) : 0;
    run(steps, STATEMENT_APPEND, key, place, value);
    steps->change += list_hash(key, place, value);
    return place - first;
}

static bool has_value(struct steps *steps, uint64_t key, uint64_t value)
{
    const bool is_there = begin(steps, STATEMENT_HAS, key, value, 0);
    end(steps, STATEMENT_HAS);
    return is_there;
}

static void take(struct steps *steps, uint64_t key)
{
    const bool is_there = begin(steps, STATEMENT_FIRST, key, 0, 0);
    const uint64_t place = is_there ? column(steps, STATEMENT_FIRST, 0) : 0;
    const uint64_t value = is_there ? column(steps, STATEMENT_FIRST, 1) : 0;
    end(steps, STATEMENT_FIRST);
    if (is_there) {
        run(steps, STATEMENT_REMOVE, key, place, 0);
        steps->change -= list_hash(key, place, value);
        say(steps, value);
    }
}

/* Appends all columns of every row of a started statement to the response, and ends the
 * statement. */
static void say_rows(struct steps *steps, enum statement which, bool is_row)
{
    while (is_row) {
        for (int i = 0; i < sqlite3_column_count(steps->statements[which]); i++) {
            say(steps, column(steps, which, i));
        }
        is_row = next(steps, which);
    }
    end(steps, which);
}

/* A LIMIT; 0: none. */
static uint64_t limit(uint64_t most)
{
    return most > 0 && most < INT64_MAX ? most : INT64_MAX;
}

static void list(struct steps *steps, const struct sq_step *step)
{
    const uint64_t from = first_place(steps, step->key) + step->value;
    const bool is_row = begin(steps, STATEMENT_LIST, step->key, from, limit(step->other));
    say_rows(steps, STATEMENT_LIST, is_row);
}

static void scan(struct steps *steps, const struct sq_step *step)
{
    const bool is_row =
        step->value != 0 && begin(steps, STATEMENT_SCAN, step->key, limit(step->value), 0);
    say_rows(steps, STATEMENT_SCAN, is_row);
}

static uint64_t last_ticket(struct steps *steps)
{
    const bool is_there = begin(steps, STATEMENT_TICKET, 0, 0, 0);
    const uint64_t last = is_there ? column(steps, STATEMENT_TICKET, 0) : 0;
    end(steps, STATEMENT_TICKET);
    return last;
}

static void set_ticket(struct steps *steps, uint64_t last)
{
    steps->change += ticket_hash(last) - ticket_hash(last_ticket(steps));
    run(steps, STATEMENT_TICKET_SET, last, 0, 0);
}

/* Adds to the value, unless that would make it negative where this is forbidden. */
static bool add(struct steps *steps, const struct sq_step *step)
{
    const uint64_t sum = value_of(steps, step->key) + step->value;
    if (step->other == 1 && (int64_t)sum < 0) {
        return false;
    }
    set_value(steps, step->key, sum);
    return true;
}

/* Returns false if the step fails. */
static bool do_step(struct steps *steps, const struct sq_step *step)
{
    switch ((enum sq_step_kind)step->kind) {
    case SQ_STEP_READ:
        if (begin(steps, STATEMENT_VALUE, step->key, 0, 0)) {
            say(steps, column(steps, STATEMENT_VALUE, 0));
        }
        end(steps, STATEMENT_VALUE);
        break;
    case SQ_STEP_COMPARE:
        if (value_of(steps, step->key) != step->other) {
            return false;
        }
        set_value(steps, step->key, step->value);
        break;
    case SQ_STEP_WRITE:
        set_value(steps, step->key, step->value);
        break;
    case SQ_STEP_ADD:
        return add(steps, step);
    case SQ_STEP_APPEND:
        say(steps, append(steps, step->key, step->value));
        break;
    case SQ_STEP_LIST:
        list(steps, step);
        break;
    case SQ_STEP_TAKE:
        take(steps, step->key);
        break;
    case SQ_STEP_INCLUDE:
        if (!has_value(steps, step->key, step->value)) {
            (void)append(steps, step->key, step->value);
        }
        break;
    case SQ_STEP_SCAN:
        scan(steps, step);
        break;
    case SQ_STEP_ID:
        set_ticket(steps, last_ticket(steps) + 1);
        say(steps, last_ticket(steps));
        break;
    }
    return true;
}

/* ---------------------------------------------------------------------- requests */

/* Hashes the statement's current row of the table `answer`. */
static uint64_t answer_row_hash(const struct steps *steps, enum statement which)
{
    sqlite3_stmt *row = steps->statements[which];
    const void *words = sqlite3_column_blob(row, 2);
    return answer_hash(column(steps, which, 0), column(steps, which, 1), words,
                       (size_t)sqlite3_column_bytes(row, 2));
}

static void write_answer(struct steps *steps, uint64_t session, uint64_t done, const void *words,
                         size_t size)
{
    sqlite3_stmt *write = statement_of(steps, STATEMENT_ANSWER_SET);
    if (write == NULL) {
        return;
    }
    (void)sqlite3_bind_int64(write, 1, (int64_t)session);
    (void)sqlite3_bind_int64(write, 2, (int64_t)done);
    (void)sqlite3_bind_blob64(write, 3, size > 0 ? words : "", size, SQLITE_STATIC);
    (void)next(steps, STATEMENT_ANSWER_SET);
    end(steps, STATEMENT_ANSWER_SET);
    steps->change += answer_hash(session, done, words, size);
}

static void remember_answer(struct steps *steps, uint64_t session)
{
    if (begin(steps, STATEMENT_ANSWER, session, 0, 0)) {
        steps->change -= answer_row_hash(steps, STATEMENT_ANSWER);
    }
    end(steps, STATEMENT_ANSWER);
    write_answer(steps, session, steps->status == SQ_OK, steps->words + 1,
                 (steps->count - 1) * sizeof(*steps->words));
}

/* Executes the steps until one fails. */
static void answer_steps(struct steps *steps, const struct sq_kv_request *request, const void *data)
{
    answer_begin(steps, SQ_OK);
    for (uint32_t i = 0; i < request_step_count(request) && steps->status == SQ_OK; i++) {
        if (i > 0 && !steps->only_looks && PLANTED(steps->env, STEPS_APART)) {
            steps->code = sqlite3_exec(steps->db, "COMMIT; BEGIN IMMEDIATE; SAVEPOINT steps", NULL,
                                       NULL, NULL);
        }
        const struct sq_step step = request_step(data, i);
        const size_t place = steps->count;
        say(steps, 0);
        if (do_step(steps, &step)) {
            steps->words[place] = steps->count - place - 1;
        } else {
            answer_begin(steps, SQ_E_PRECONDITION);
        }
    }
    answer_end(steps);
}

/* Executes the steps inside a savepoint. */
static void try_steps(struct steps *steps, const struct sq_kv_request *request, const void *data,
                      bool is_look)
{
    const uint64_t change = steps->change;
    make_tables(steps);
    run(steps, STATEMENT_SAVE, 0, 0, 0);
    answer_steps(steps, request, data);
    if (is_look || steps->status != SQ_OK) {
        run(steps, STATEMENT_UNDO, 0, 0, 0);
        steps->change = change;
    }
    run(steps, STATEMENT_RELEASE, 0, 0, 0);
}

int steps_do(struct steps *steps, const struct sq_kv_request *request, const void *data)
{
    steps->code = SQLITE_OK;
    steps->only_looks = false;
    try_steps(steps, request, data, false);
    if (request->session != 0) {
        remember_answer(steps, request->session);
    }
    return steps->code;
}

int steps_look(struct steps *steps, const struct sq_kv_request *request, const void *data)
{
    steps->code = SQLITE_OK;
    steps->only_looks = request_only_looks(request, data);
    if (steps->only_looks) {
        answer_steps(steps, request, data);
    } else {
        try_steps(steps, request, data, true);
    }
    return steps->code;
}

int steps_recall(struct steps *steps, uint64_t session)
{
    steps->code = SQLITE_OK;
    steps->only_looks = true;
    answer_begin(steps, SQ_E_TIMEOUT);
    if (begin(steps, STATEMENT_ANSWER, session, 0, 0)) {
        sqlite3_stmt *row = steps->statements[STATEMENT_ANSWER];
        const uint8_t *words = sqlite3_column_blob(row, 2);
        const size_t size = (size_t)sqlite3_column_bytes(row, 2);
        steps->status = column(steps, STATEMENT_ANSWER, 1) != 0 ? SQ_OK : SQ_E_PRECONDITION;
        for (size_t at = 0; at + sizeof(uint64_t) <= size; at += sizeof(uint64_t)) {
            uint64_t word;
            memcpy(&word, words + at, sizeof(word));
            say(steps, word);
        }
    }
    end(steps, STATEMENT_ANSWER);
    answer_end(steps);
    return steps->code;
}

enum sq_status steps_status(const struct steps *steps)
{
    return steps->status;
}

const struct sq_kv_reply *steps_reply(const struct steps *steps)
{
    return (const struct sq_kv_reply *)steps->words;
}

/* ---------------------------------------------------------------------- contents */

uint64_t steps_change(struct steps *steps)
{
    const uint64_t change = steps->change;
    steps->change = 0;
    return change;
}

/* Begins a full scan. Returns false if there are no tables. */
static bool begin_scan(struct steps *steps)
{
    steps->code = SQLITE_OK;
    steps->only_looks = false;
    return has_tables(steps);
}

int steps_sum(struct steps *steps, uint64_t *sum)
{
    *sum = 0;
    if (!begin_scan(steps)) {
        return steps->code;
    }
    *sum = ticket_hash(last_ticket(steps));
    bool is_row = begin(steps, STATEMENT_LISTS, 0, 0, 0);
    while (is_row) {
        *sum += list_hash(column(steps, STATEMENT_LISTS, 0), column(steps, STATEMENT_LISTS, 1),
                          column(steps, STATEMENT_LISTS, 2));
        is_row = next(steps, STATEMENT_LISTS);
    }
    end(steps, STATEMENT_LISTS);
    is_row = begin(steps, STATEMENT_ANSWERS, 0, 0, 0);
    while (is_row) {
        *sum += answer_row_hash(steps, STATEMENT_ANSWERS);
        is_row = next(steps, STATEMENT_ANSWERS);
    }
    end(steps, STATEMENT_ANSWERS);
    return steps->code;
}

/* A dump of the tables is this, then `lists` times {key, place, value}, then `answers` times
 * {session, done, size, bytes}. */
struct contents {
    uint64_t ticket;
    uint64_t lists;
    uint64_t answers;
};

int steps_dump(struct steps *steps, struct dump_bytes *bytes)
{
    if (!begin_scan(steps)) {
        return steps->code;
    }
    const size_t start = bytes->size;
    struct contents contents = {.ticket = last_ticket(steps)};
    dump_add(bytes, &contents, sizeof(contents));
    bool is_row = begin(steps, STATEMENT_LISTS, 0, 0, 0);
    for (; is_row; contents.lists++) {
        const uint64_t row[] = {column(steps, STATEMENT_LISTS, 0),
                                column(steps, STATEMENT_LISTS, 1),
                                column(steps, STATEMENT_LISTS, 2)};
        dump_add(bytes, row, sizeof(row));
        is_row = next(steps, STATEMENT_LISTS);
    }
    end(steps, STATEMENT_LISTS);
    is_row = begin(steps, STATEMENT_ANSWERS, 0, 0, 0);
    for (; is_row; contents.answers++) {
        const void *words = sqlite3_column_blob(steps->statements[STATEMENT_ANSWERS], 2);
        const size_t size = (size_t)sqlite3_column_bytes(steps->statements[STATEMENT_ANSWERS], 2);
        const uint64_t row[] = {column(steps, STATEMENT_ANSWERS, 0),
                                column(steps, STATEMENT_ANSWERS, 1), size};
        dump_add(bytes, row, sizeof(row));
        dump_add(bytes, words, size);
        is_row = next(steps, STATEMENT_ANSWERS);
    }
    end(steps, STATEMENT_ANSWERS);
    if (contents.ticket == 0 && contents.lists == 0 && contents.answers == 0) {
        bytes->size = start;
    } else {
        memcpy(bytes->data + start, &contents, sizeof(contents));
    }
    return steps->code;
}

/* Returns false if the dump is damaged. */
static bool load_rows(struct steps *steps, struct dump_cursor *cursor)
{
    struct contents contents;
    uint64_t row[3];
    if (!dump_take(cursor, &contents, sizeof(contents))) {
        return false;
    }
    set_ticket(steps, contents.ticket);
    for (uint64_t i = 0; i < contents.lists && steps->code == SQLITE_OK; i++) {
        if (!dump_take(cursor, row, sizeof(row))) {
            return false;
        }
        run(steps, STATEMENT_APPEND, row[0], row[1], row[2]);
        steps->change += list_hash(row[0], row[1], row[2]);
    }
    for (uint64_t i = 0; i < contents.answers && steps->code == SQLITE_OK; i++) {
        if (!dump_take(cursor, row, sizeof(row)) || row[2] > (uint64_t)(cursor->end - cursor->at)) {
            return false;
        }
        write_answer(steps, row[0], row[1], cursor->at, row[2]);
        cursor->at += row[2];
    }
    return true;
}

int steps_load(struct steps *steps, struct dump_cursor *cursor)
{
    if (begin_scan(steps)) {
        run(steps, STATEMENT_LISTS_CLEAR, 0, 0, 0);
        run(steps, STATEMENT_ANSWERS_CLEAR, 0, 0, 0);
        run(steps, STATEMENT_TICKET_SET, 0, 0, 0);
    }
    steps->change = 0; /* the store has forgotten all */
    if (cursor->at == cursor->end || steps->code != SQLITE_OK) {
        return steps->code;
    }
    make_tables(steps);
    const bool is_whole = load_rows(steps, cursor);
    return steps->code == SQLITE_OK && !is_whole ? SQLITE_MISMATCH : steps->code;
}
