/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/tables/case_causes.h"

#include "analysis/tables/outage_review.h"
#include "analysis/tables/tabling.h"
#include "sim/base/color_codes.h"
#include "sim/spec/cause_note.h"

static const struct table_column columns[CAUSE_COLUMNS] = {
    [CAUSE_CASE] = {COLUMN_NAME, "case", NULL, NULL, 0},
    [CAUSE_SERVICE] = {COLUMN_TEXT, "service", NULL, NULL, 0},
    [CAUSE_KIND] = {COLUMN_TEXT, "kind", NULL, NULL, 0},
    [CAUSE_TEXT] = {COLUMN_TEXT, "text", NULL, NULL, 0},
    [CAUSE_OUTPUT] = {COLUMN_TEXT, "output", NULL, NULL, 0},
    [CAUSE_SENTENCE] = {COLUMN_TEXT, NULL, NULL, NULL, 0},
};

/* The columns of both queries. Rows with the same service, kind and key share a sentence. */
enum field { CELL, SERVICE, KIND, TEXT, OUTPUT, KEY };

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
    "coalesce(nullif(c.text, ''), json_extract(v.detail, '$.signature'), v.message) "
    "FROM (SELECT cell_id, run_id, min(seed) FROM run WHERE verdict='fail' GROUP BY 1) r "
    "CROSS JOIN violation v ON v.run_id=r.run_id AND v.ord=(SELECT min(ord) FROM violation w "
    "WHERE w.run_id=r.run_id AND NOT w.known) "
    "LEFT JOIN note c ON c.run_id=r.run_id AND c.kind='" NOTE_CAUSE_WORD "' "
    "AND v.invariant<>'unstable' "
    "AND (c.subject<>'" NOTE_CAUSE_LOSS "' OR v.invariant='no-lost-acked-write') ORDER BY 1";

static const char storms_sql[] =
    "SELECT r.cell_id, n.node, n.kind, n.text, '', n.subject, min(r.seed) FROM note n "
    "CROSS JOIN run r USING(run_id) WHERE n.kind='" NOTE_STORM_WORD "' "
    "GROUP BY 1, 2, 6 ORDER BY n.n DESC, 1, 2, 6";

/* Times and counts differ between the cases of one cause. */
static const char *key_of(struct arena *arena, const struct results_value *in)
{
    char *words = arena_strdup(arena, in[KEY].text);
    char *end = words;
    for (const char *at = in[KEY].text; *at != '\0'; at++) {
        if (strchr("0123456789.", *at) == NULL) {
            *end++ = *at;
        }
    }
    *end = '\0';
    return arena_printf(arena, "%s %s %s", in[SERVICE].text, in[KIND].text, words);
}

static const char *case_name(const struct tabling *tabling, uint32_t cell)
{
    const struct spec_outage *outage = tabling->asked->cells[cell].spec->outage;
    const char *name = tabling->outcome->cells[cell].name;
    const bool has_other_setting =
        strchr(name, ' ') != NULL || (*name != '\0' && strstr(name, "outage=") == NULL);
    return outage != NULL && !has_other_setting ? outage->name : name;
}

/* The first line of a message, with the lines of a program's output that follow it. */
static const char *first_line(struct arena *arena, const char *message)
{
    const char *text = arena_strndup(arena, message, strcspn(message, "\n"));
    for (const char *at = strchr(message, '\n'); at != NULL; at = strchr(at, '\n')) {
        at += strspn(at, "\n ");
        if (*at == '|') {
            text = arena_printf(arena, "%s %.*s", text, (int)strcspn(at, "\n"), at);
        }
    }
    return color_codes_remove(arena_strdup(arena, text));
}

static void read_causes(struct tabling *tabling, const char *sql, struct vec *causes)
{
    struct arena *arena = tabling->arena;
    struct query_rows row = query_select(tabling->query, OUTCOME_WHOLE, "%s", sql);
    while (query_next(&row)) {
        const struct results_value *in = row.values;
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
