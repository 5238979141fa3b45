/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chooses between the phrases for lost writes and those for stale reads. */
#include "analysis/answer/stale_reads.h"

#include <string.h>

#define STALE_RUNS "with missed writes"

static const struct check_phrases stale_phrases = {"no read missed an acknowledged write",
                                                   "reads missed acknowledged writes", STALE_RUNS};

const struct check_phrases *stale_reads_choose_phrases(struct answering *answering,
                                                       const char *check)
{
    if (check_rank_of(check) == CHECK_RANK_LOSS) {
        const struct stale_reads runs = answering->figures->stale_reads;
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
