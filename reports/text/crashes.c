/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Counts crash test results. Each run with a power loss tests one disk image. The result is
 * "detected" if the code under test reports corrupt data (the check sqlite.integrity, for any
 * store), "died" if its process dies, and "lost" if another check is violated. */
#include "reports/text/crashes.h"

#include "sim/base/base.h"

bool crashes_are_asked(const struct asked *asked)
{
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        if (asked_has_crashes(asked->cells[i].spec)) {
            return true;
        }
    }
    return false;
}

static bool on_row(void *context, const struct results_row *row)
{
    const struct results_value *values = row->values;
    *(struct crashes *)context = (struct crashes){.images = values[0].integer,
                                                  .lost = values[1].integer,
                                                  .detected = values[2].integer,
                                                  .died = values[3].integer,
                                                  .is_all = values[4].integer != 0};
    return true;
}

void crashes_tell(const struct crashes *crashes, struct text *text)
{
    const struct {
        const char *word;
        int64_t count;
    } parts[] = {
        {"lost", crashes->lost}, {"detected", crashes->detected}, {"crashed", crashes->died}};
    for (uint32_t i = 0; i < ARRAY_COUNT(parts); i++) {
        if (parts[i].count > 0) {
            text_printf(text, "%s%s %lld", text->length > 0 ? ", " : "", parts[i].word,
                        (long long)parts[i].count);
        }
    }
    text_printf(text, text->length > 0 ? " of %lld%s" : "survived all %lld%s",
                (long long)crashes->images, crashes->is_all ? " (exhaustive)" : "");
}

bool crashes_read(struct results *results, const struct outcome *outcome, struct crashes *crashes,
                  struct err *err)
{
    static const char sql[] =
        "SELECT count(*), ifnull(sum(bad=1),0), ifnull(sum(bad=2),0), ifnull(sum(bad=3),0), "
        "EXISTS(SELECT 1 FROM run WHERE cell_id=CAST(?1 AS INTEGER) AND faults=0 AND "
        "verdict='pass') FROM "
        "(SELECT CASE WHEN verdict<>'fail' THEN 0 "
        "WHEN EXISTS(SELECT 1 FROM violation v WHERE v.run_id=run.run_id AND "
        "v.invariant='sqlite.integrity') THEN 2 "
        "WHEN reason LIKE 'crash:%' THEN 3 ELSE 1 END AS bad "
        "FROM run WHERE cell_id=CAST(?1 AS INTEGER) AND faults>0)";
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        if (!results_query_id(results, sql, outcome->cells[i].id, on_row, &crashes[i], err)) {
            return false;
        }
    }
    return true;
}
