/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Stale reads also fail no-lost-acked-write. The answer must not call their writes lost. */
#ifndef SQUALL_ANALYSIS_STALE_READS_H
#define SQUALL_ANALYSIS_STALE_READS_H

#include "analysis/outcome/answer.h"

/* The runs that fail no-lost-acked-write. */
struct stale_reads {
    int64_t failed;
    int64_t stale;  /* of these, those in which the missed writes look stale */
    int64_t behind; /* of these, those in which the last read of a key missed a write */
};

struct stale_reads stale_reads_count(struct judging *judging);
/* The phrases of a check that fit the runs; NULL: it has none. */
const struct check_phrases *stale_reads_choose_phrases(struct judging *judging, const char *check);
/* The same, once the outcome has its question. */
const struct check_phrases *stale_reads_chosen_phrases(const struct question *question,
                                                       const char *check);

#endif
