/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/fleet/episode_choice.h"

#include <stdio.h>
#include <string.h>

#define OPTION " --episode "

const char *episode_label_in(const char *text)
{
    const char *last = strrchr(text, ' ');
    const size_t length = strlen(OPTION);
    return last != NULL && (size_t)(last + 1 - text) >= length &&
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
        "INTEGER) AND iif(?2<>'', label=?2, (SELECT message FROM violation WHERE run_id=CAST(?1 AS "
        "INTEGER) AND known=0 ORDER BY ord LIMIT 1) GLOB '*" OPTION "'||label)";
    char id[24];
    int64_t tables = 0;
    (void)snprintf(id, sizeof(id), "%lld", (long long)run_id);
    const char *const parameters[] = {id, label != NULL ? label : ""};
    *choice = (struct episode_choice){0};
    return results_query_integer(results, "SELECT count(*) FROM sqlite_schema WHERE name='episode'",
                                 0, &tables, err) &&
           (tables == 0 || results_query(results, sql, parameters, 2, take_episode, choice, err));
}
