/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Builds the table that says why each test case, such as the kill of one service, failed. It uses
 * the first failure of the case's first failed run, unless squall itself may have caused that
 * failure. Connection storms are listed too.
 *
 * Cases with the same cause share one sentence. Two causes are the same if they agree in type,
 * service, peer, port, call and error, and in whether all writes were lost. Times, durations and
 * counts are ignored. Where the table can only quote a check's message, the failures must also have
 * the same signature (the short text that identifies a failure across seeds).
 *
 * Example: api stops calling db1 at 14 s in kill-db1, and at 19 s in partition-db1. That gives
 * one sentence, "Cause in kill-db1 (likewise in partition-db1): ...". In kill-db2, api stops
 * calling db2. The peer differs, so that case gets its own sentence. */
#include "analysis/tables/case_causes.h"

#include "analysis/tables/outage_review.h"
#include "analysis/tables/tabling.h"
#include "sim/base/color_codes.h"
#include "sim/base/quote_mark.h"
#include "sim/spec/cause_note.h"

#include <stdlib.h>

static const struct table_column columns[CAUSE_COLUMNS] = {
    [CAUSE_CASE] = {COLUMN_NAME, "case", NULL, NULL, 0},
    [CAUSE_SERVICE] = {COLUMN_TEXT, "service", NULL, NULL, 0},
    [CAUSE_KIND] = {COLUMN_TEXT, "kind", NULL, NULL, 0},
    [CAUSE_TEXT] = {COLUMN_TEXT, "text", NULL, NULL, 0},
    [CAUSE_OUTPUT] = {COLUMN_TEXT, "output", NULL, NULL, 0},
    [CAUSE_PEER] = {COLUMN_TEXT, "peer", NULL, NULL, 0},
    [CAUSE_PORT] = {COLUMN_COUNT, "port", NULL, NULL, 0},
    [CAUSE_CALL] = {COLUMN_TEXT, "call", NULL, NULL, 0},
    [CAUSE_ERROR] = {COLUMN_TEXT, "error", NULL, NULL, 0},
    [CAUSE_TIME] = {COLUMN_SECONDS, "time_s", NULL, NULL, 0},
    [CAUSE_SAME_AS] = {COLUMN_TEXT, "same_as", NULL, NULL, 0},
    [CAUSE_SENTENCE] = {COLUMN_TEXT, NULL, NULL, NULL, 0},
};

/* The columns of both queries. SIGNATURE is NULL unless TEXT is the message of a violation. */
enum field {
    CELL,
    SERVICE,
    KIND,
    TEXT,
    OUTPUT,
    CHECK,
    SIGNATURE,
    FORM,
    PEER,
    PORT,
    CALL,
    ERROR,
    EXTENT,
    TIME
};

/* clang-format off */
/* The columns from FORM on, for the note `c`. */
#define FIELD_SQL(name) \
    "(SELECT f.text FROM note f WHERE f.run_id=c.run_id AND f.kind='" NOTE_FIELD_WORD "' " \
    "AND f.node=c.node AND f.subject=c.subject||' " name "')"
#define FIELDS_SQL \
    FIELD_SQL("form") ", " FIELD_SQL("peer") ", " FIELD_SQL("port") ", " \
    FIELD_SQL("call") ", " FIELD_SQL("error") ", " FIELD_SQL("extent") ", " \
    "nullif(" FIELD_SQL("time_ns") ", '')/1e9 "
/* clang-format on */

struct cause {
    uint32_t cell;
    const char *key; /* NULL: an earlier sentence covers it */
    union table_value values[CAUSE_COLUMNS];
};

/* The first violation of each cell's first failed run. A control may have withdrawn the loss that
 * a note explains, or shown that the system fails even without its trigger. */
static const char failures_sql[] =
    "SELECT r.cell_id, ifnull(c.node, ''), ifnull(c.subject, 'check'), "
    "coalesce(nullif(c.text, ''), v.message), "
    "ifnull((SELECT group_concat(subject||': \"'||text||'\".', ' ') FROM (SELECT * FROM note o "
    "WHERE o.run_id=r.run_id AND o.kind='" NOTE_OUTPUT_WORD "' ORDER BY o.ord)), ''), "
    "v.invariant, iif(c.text<>'', NULL, json_extract(v.detail, '$.signature')), " FIELDS_SQL
    "FROM (SELECT cell_id, run_id, min(seed) FROM run WHERE verdict='fail' GROUP BY 1) r "
    "CROSS JOIN violation v ON v.run_id=r.run_id AND v.ord=(SELECT min(ord) FROM violation w "
    "WHERE w.run_id=r.run_id AND NOT w.known) "
    "LEFT JOIN note c ON c.run_id=r.run_id AND c.kind='" NOTE_CAUSE_WORD "' "
    "AND v.invariant<>'unstable' "
    "AND (c.subject<>'" NOTE_CAUSE_LOSS "' OR v.invariant='no-lost-acked-write') ORDER BY 1";

static const char storms_sql[] =
    "SELECT c.cell_id, c.node, c.kind, c.text, '', '', NULL, " FIELDS_SQL
    "FROM (SELECT r.cell_id, n.*, min(r.seed) FROM note n "
    "CROSS JOIN run r USING(run_id) WHERE n.kind='" NOTE_STORM_WORD "' "
    "GROUP BY r.cell_id, n.node, n.subject) c ORDER BY c.n DESC, 1, 2, c.subject";

/* Causes with the same key share a sentence. */
static const char *key_of(struct arena *arena, const struct results_value *in)
{
    static const enum field compared[] = {SERVICE, KIND, SIGNATURE, FORM,  PEER,
                                          PORT,    CALL, ERROR,     EXTENT};
    const char *key = "";
    for (uint32_t i = 0; i < ARRAY_COUNT(compared); i++) {
        key = arena_printf(arena, "%s\n%s", key, in[compared[i]].text);
    }
    return key;
}

/* "kill-db", unless the cell has a further setting or a caption. */
static const char *case_name(const struct tabling *tabling, uint32_t index)
{
    const struct spec_outage *outage = tabling->asked->cells[index].spec->outage;
    const struct outcome_cell *cell = &tabling->outcome->cells[index];
    bool is_only_case = outage != NULL;
    for (uint32_t i = 0; i < cell->setting_count && is_only_case; i++) {
        is_only_case = strcmp(cell->settings[i].key, "outage") == 0 &&
                       strcmp(cell->settings[i].value, outage->name) == 0;
    }
    return is_only_case ? outage->name : cell->name;
}

/* The first line of a message, with the lines of a program's output that follow it. */
static const char *first_line(struct arena *arena, const char *message)
{
    const char *text = arena_strndup(arena, message, strcspn(message, "\n"));
    for (const char *at = message; (at = strstr(at, PROGRAM_QUOTE_MARK)) != NULL;) {
        at += strlen(PROGRAM_QUOTE_MARK);
        text = arena_printf(arena, "%s | %.*s", text, (int)strcspn(at, "\n"), at);
    }
    return color_codes_remove(arena_strdup(arena, text));
}

static int compare_cells(const void *one, const void *other)
{
    const uint32_t first = ((const struct cause *)one)->cell;
    const uint32_t second = ((const struct cause *)other)->cell;
    return (first > second) - (first < second);
}

static void read_causes(struct tabling *tabling, const char *sql, struct vec *causes)
{
    struct arena *arena = tabling->arena;
    struct query_rows row = query_select(tabling->query, OUTCOME_WHOLE, "%s", sql);
    while (query_next(&row)) {
        const struct results_value *in = row.values;
        if (outcome_withdrawn_by(tabling->outcome, row.cell, in[CHECK].text) != NULL) {
            continue; /* squall may be the cause */
        }
        /* Without a table of outages, the list of failures comes first and says as much. */
        if (*in[SERVICE].text == '\0' && tabling->asked->cells[row.cell].spec->outage == NULL) {
            continue;
        }
        const struct cause cause = {
            row.cell,
            key_of(arena, in),
            {[CAUSE_CASE] = {.text = case_name(tabling, row.cell)},
             [CAUSE_SERVICE] = {.text = query_text(tabling->query, in[SERVICE].text)},
             [CAUSE_KIND] = {.text = query_text(tabling->query, in[KIND].text)},
             [CAUSE_TEXT] = {.text = first_line(arena, in[TEXT].text)},
             [CAUSE_OUTPUT] = {.text = color_codes_remove(arena_strdup(arena, in[OUTPUT].text))},
             [CAUSE_PEER] = {.text = query_text(tabling->query, in[PEER].text)},
             [CAUSE_PORT] = {.count =
                                 *in[PORT].text != '\0' ? strtol(in[PORT].text, NULL, 10) : -1},
             [CAUSE_CALL] = {.text = query_text(tabling->query, in[CALL].text)},
             [CAUSE_ERROR] = {.text = query_text(tabling->query, in[ERROR].text)},
             [CAUSE_TIME] = {.number = in[TIME].real},
             [CAUSE_SAME_AS] = {.text = ""},
             [CAUSE_SENTENCE] = {.text = ""}}};
        vec_append(causes, &cause);
    }
}

/* Takes the keys of the causes that the sentence covers. */
static const char *sentence_of(struct arena *arena, const struct vec *causes,
                               const struct cause *first)
{
    const union table_value *values = first->values;
    const char *key = first->key;
    struct vec names;
    vec_init(&names, sizeof(const char *), UINT32_MAX);
    for (uint32_t i = 0; i < causes->count; i++) {
        struct cause *other = vec_at(causes, i);
        if (other->key != NULL && strcmp(other->key, key) == 0) {
            other->key = NULL;
            if (other->cell != first->cell) {
                other->values[CAUSE_SAME_AS] = values[CAUSE_CASE];
                vec_append(&names, (const void *)&other->values[CAUSE_CASE].text);
            }
        }
    }
    const char *others =
        names.count > 0 ? arena_printf(arena, " (likewise in %s)", outage_list(arena, &names)) : "";
    vec_release(&names);
    const char *label = strcmp(values[CAUSE_KIND].text, NOTE_STORM_WORD) == 0 ? "Connection storm"
                        : *values[CAUSE_SERVICE].text != '\0'                 ? "Cause"
                                                                              : "Failure";
    return arena_one_line(arena,
                          arena_printf(arena, "%s%s%s%s: %s.%s%s", label,
                                       *values[CAUSE_CASE].text != '\0' ? " in " : "",
                                       values[CAUSE_CASE].text, others, values[CAUSE_TEXT].text,
                                       *values[CAUSE_OUTPUT].text != '\0' ? " " : "",
                                       values[CAUSE_OUTPUT].text));
}

static void load(struct tabling *tabling)
{
    struct arena *arena = tabling->arena;
    struct vec causes;
    vec_init(&causes, sizeof(struct cause), UINT32_MAX);
    read_causes(tabling, failures_sql, &causes);
    vec_sort(&causes, compare_cells); /* the stored ids are hashes */
    read_causes(tabling, storms_sql, &causes);
    for (uint32_t i = 0; i < causes.count; i++) {
        struct cause *cause = vec_at(&causes, i);
        if (cause->key != NULL) {
            cause->values[CAUSE_SENTENCE].text = sentence_of(arena, &causes, cause);
        }
        outcome_table_add(tabling->table, arena, cause->cell, cause->values, CAUSE_COLUMNS);
    }
    vec_release(&causes);
}

const struct table_schema causes_table = {
    .name = "causes",
    .columns = columns,
    .column_count = ARRAY_COUNT(columns),
    .load_all = load,
};
