/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/fleet/episode_choice.h"

#include "analysis/results/facts.h"

#include <stdio.h>
#include <string.h>

#define OPTION " --episode "

const char *episode_label_in(const char *command)
{
    const char *last = strrchr(command, ' ');
    const size_t length = strlen(OPTION);
    return last != NULL && (size_t)(last + 1 - command) >= length &&
                   strncmp(last + 1 - length, OPTION, length) == 0
               ? last + 1
               : NULL;
}

static bool take_episode(void *context, const struct results_row *row)
{
    struct episode_choice *choice = context;
    (void)snprintf(choice->label, sizeof(choice->label), "%s", row->values[0].text);
    (void)snprintf(choice->digest, sizeof(choice->digest), "%s", row->values[1].text);
    return false;
}

bool episode_choose(struct results *results, int64_t run_id, const char *label,
                    struct episode_choice *choice, struct err *err)
{
    static const char sql[] =
        "SELECT class||'#'||number AS label, trace_hash FROM episode WHERE run_id=CAST(?1 AS "
        "INTEGER) AND iif(?2<>'', label=?2, 1+ord=CAST(?3 AS INTEGER))";
    int64_t tables = 0;
    *choice = (struct episode_choice){0};
    if (!results_query_integer(results, "SELECT count(*) FROM sqlite_schema WHERE name='episode'",
                               0, &tables, err)) {
        return false;
    }
    if (tables == 0) {
        return true;
    }
    size_t failed = 0;
    if (!facts_read(results, (struct fact_key){run_id, FACT_FAILED_EPISODE, ""}, &failed, err)) {
        return false;
    }
    char id[24];
    char position[24];
    (void)snprintf(id, sizeof(id), "%lld", (long long)run_id);
    (void)snprintf(position, sizeof(position), "%zu", failed);
    const char *const parameters[] = {id, label != NULL ? label : "", position};
    return results_query(results, sql, parameters, 3, take_episode, choice, err);
}
