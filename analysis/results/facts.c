/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads a fact about a stored run. A fact is a detail that reports depend on, such as "this check
 * lacked the data to decide" (analysis/run/fact.h). squall 0.8.0 and later store facts as numbers,
 * and only those are read. For a run of an older release, the fact is inferred from the wording of
 * its messages (facts_stored.c).
 *
 * Example: a check's message begins with "not evaluated: ". In a run of 0.7.0, this means that the
 * check lacked data. In a run of 0.8.0, the wording is ignored, so a plugin that happens to use the
 * same words is not misread. */
#include "analysis/results/facts.h"

#include "sim/spec/cause_note.h"

#include <stdio.h>

static bool take_value(void *context, const struct results_row *row)
{
    size_t *value = context;
    *value = row->values[0].integer > 0 ? (size_t)row->values[0].integer : 0;
    return false;
}

static bool take_reply(void *context, const struct results_row *row)
{
    result_copy_text(context, RESULT_WORDS_SIZE, row->values[0].text);
    return false;
}

static bool read_age(struct results *results, int64_t run_id, bool *is_older, struct err *err)
{
    static const char sql[] =
        "SELECT count(*) FROM main.run JOIN main.cell USING(cell_id) JOIN build USING(build_id) "
        "WHERE run_id=CAST(?1 AS INTEGER) AND version GLOB '0.[0-7].*'";
    size_t count = 0;
    const bool is_fine = results_query_id(results, sql, run_id, take_value, &count, err);
    *is_older = count > 0;
    return is_fine;
}

bool facts_read(struct results *results, struct fact_key key, size_t *value, struct err *err)
{
    static const char sql[] =
        "SELECT CAST(value AS INTEGER) FROM metric WHERE run_id=CAST(?1 AS INTEGER) AND name=?2";
    bool is_older = false;
    *value = 0;
    if (!read_age(results, key.run_id, &is_older, err)) {
        return false;
    }
    char id[24];
    char name[RESULT_METRIC_SIZE];
    (void)snprintf(id, sizeof(id), "%lld", (long long)key.run_id);
    const char *const parameters[] = {id, is_older ? key.subject
                                                   : fact_name(key.fact, key.subject, name)};
    return results_query(results, is_older ? facts_stored_sql(key.fact) : sql, parameters, 2,
                         take_value, value, err);
}

bool facts_read_reply(struct results *results, int64_t run_id, uint32_t ord,
                      char reply[RESULT_WORDS_SIZE], struct err *err)
{
    static const char sql[] = "SELECT reply.text FROM note error JOIN note reply USING(run_id, "
                              "node, subject) WHERE run_id=CAST(?1 AS INTEGER) AND "
                              "error.ord=CAST(?2 AS INTEGER) AND reply.kind='" NOTE_REPLY_WORD "'";
    bool is_older = false;
    char id[24];
    char number[16];
    (void)snprintf(id, sizeof(id), "%lld", (long long)run_id);
    (void)snprintf(number, sizeof(number), "%u", ord);
    const char *const parameters[] = {id, number};
    reply[0] = '\0';
    return read_age(results, run_id, &is_older, err) &&
           results_query(results, is_older ? facts_stored_reply_sql() : sql, parameters, 2,
                         take_reply, reply, err);
}
