/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads a fact about a stored run. A fact is a detail that reports depend on, such as "this check
 * lacked the data to decide" (analysis/run/fact.h). */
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

bool facts_read(struct results *results, struct fact_key key, size_t *value, struct err *err)
{
    static const char sql[] =
        "SELECT CAST(value AS INTEGER) FROM metric WHERE run_id=CAST(?1 AS INTEGER) AND name=?2";
    *value = 0;
    char id[24];
    char name[RESULT_METRIC_SIZE];
    (void)snprintf(id, sizeof(id), "%lld", (long long)key.run_id);
    const char *const parameters[] = {id, fact_name(key.fact, key.subject, name)};
    return results_query(results, sql, parameters, 2, take_value, value, err);
}

bool facts_read_reply(struct results *results, int64_t run_id, uint32_t ord,
                      char reply[RESULT_WORDS_SIZE], struct err *err)
{
    static const char sql[] = "SELECT reply.text FROM note error JOIN note reply USING(run_id, "
                              "node, subject) WHERE run_id=CAST(?1 AS INTEGER) AND "
                              "error.ord=CAST(?2 AS INTEGER) AND reply.kind='" NOTE_REPLY_WORD "'";
    char id[24];
    char number[16];
    (void)snprintf(id, sizeof(id), "%lld", (long long)run_id);
    (void)snprintf(number, sizeof(number), "%u", ord);
    const char *const parameters[] = {id, number};
    reply[0] = '\0';
    return results_query(results, sql, parameters, 2, take_reply, reply, err);
}
