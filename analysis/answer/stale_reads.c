/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chooses whether the summary calls writes "lost" or only "missed". The check no-lost-acked-write
 * also fails when a write still exists, but a read returns an older value. The summary says
 * "missed" only if such stale reads explain every run that failed this check. It says neither
 * if every such run read hardly any value that a client wrote.
 *
 * Example: in all 3 failed runs, a lagging replica served an old value. The answer says "reads
 * missed acknowledged writes". If a fourth run had lost a write in a crash, it would say "lost". */
#include "analysis/answer/stale_reads.h"

#include "sim/spec/check_kind.h"

const struct check_phrases *stale_reads_phrases(const struct outcome *outcome, const char *check)
{
    static const struct check_phrases stale = {"no read missed an acknowledged write",
                                               "reads missed acknowledged writes",
                                               "with missed writes"};
    static const struct check_phrases unparsed = {
        "reads returned the written values",
        "the replies are probably not in the form that squall parses: hardly any read returned a "
        "written value",
        "with replies that squall probably cannot parse"};
    const bool is_loss = check_kind_of(check)->rank == CHECK_RANK_LOSS;
    return is_loss && outcome->has_only_unparsed_reads ? &unparsed
           : is_loss && outcome->has_only_stale_reads  ? &stale
                                                       : check_phrases_find(check);
}
