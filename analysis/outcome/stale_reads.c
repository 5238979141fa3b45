/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chooses between the phrases for lost writes and those for stale reads. */
#include "analysis/outcome/stale_reads.h"

#include "analysis/check/missed_writes.h"

#include <string.h>

#define STALE_RUNS "with missed writes"

static const struct check_phrases stale_phrases = {"no read missed an acknowledged write",
                                                   "reads missed acknowledged writes", STALE_RUNS};

struct stale_reads stale_reads_count(struct judging *judging)
{
    struct stale_reads runs = {0};
    struct judging_rows row = judging_select(
        judging, OUTCOME_WHOLE,
        "SELECT r.cell_id, count(*), count(m.value), count(nullif(m.value, 0)) FROM violation v "
        "CROSS JOIN run r "
        "USING(run_id) LEFT JOIN metric m ON m.run_id=r.run_id AND "
        "m.name='" MISSED_WRITES_STALE_METRIC "' WHERE v.invariant='no-lost-acked-write' "
        "GROUP BY r.cell_id");
    while (judging_next(&row)) {
        runs.failed += row.values[1].integer;
        runs.stale += row.values[2].integer;
        runs.behind += row.values[3].integer;
    }
    return runs;
}

const struct check_phrases *stale_reads_choose_phrases(struct judging *judging, const char *check)
{
    if (check_rank_of(check) == CHECK_RANK_LOSS) {
        const struct stale_reads runs = stale_reads_count(judging);
        if (runs.stale > 0 && runs.stale == runs.failed) {
            return &stale_phrases;
        }
    }
    return check_phrases_find(check);
}

const struct check_phrases *stale_reads_chosen_phrases(const struct question *question,
                                                       const char *check)
{
    /* If this check failed, it is the first metric. */
    const struct question_metric *first = question != NULL ? question->metrics : NULL;
    const bool is_stale = first != NULL && first->source == QUESTION_CHECK &&
                          check_rank_of(check) == CHECK_RANK_LOSS &&
                          strcmp(first->title, "runs " STALE_RUNS) == 0;
    return is_stale ? &stale_phrases : check_phrases_find(check);
}
