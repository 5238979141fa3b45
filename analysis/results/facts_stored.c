/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Infers details of a run that squall 0.7.0 or earlier stored, by searching its messages for fixed
 * phrases. Newer releases store these details as numbers, called facts (analysis/run/fact.h). The
 * phrases here are those of the old releases, so they must not change when a message is reworded.
 *
 * Example: an old run's message for a check begins with "not evaluated: ". That gives
 * FACT_MISSING_EVIDENCE, which says that the check lacked the data to decide. */
#include "analysis/results/facts.h"

#include "sim/base/base.h"

#define OF_RUN " WHERE run_id=CAST(?1 AS INTEGER) "

const char *facts_stored_sql(enum fact fact)
{
    switch (fact) {
    case FACT_PARTIAL_RECOVERY:
        return "SELECT 1 FROM violation" OF_RUN "AND invariant=?2 AND known=0 AND "
               "instr(message, 'total goodput recovered after the last fault, but ')";
    case FACT_MISSING_EVIDENCE:
        return "SELECT length('not evaluated: ') FROM doubt" OF_RUN
               "AND invariant=?2 AND message GLOB 'not evaluated: *'";
    case FACT_STOPPED_CALLS:
        return "SELECT text GLOB '*did not recover*' FROM note" OF_RUN
               "AND kind='untested-service' AND subject=?2 ORDER BY ord";
    case FACT_FAILED_EPISODE:
        return "SELECT 1+ord FROM episode" OF_RUN
               "AND ?2='' AND (SELECT message FROM violation" OF_RUN
               "AND known=0 ORDER BY ord LIMIT 1) GLOB '* --episode '||class||'#'||number";
    case FACT_LOST_ELEMENTS:
    case FACT_SPOILED_FAULTS:
    case FACT_SLOW_RECOVERY: /* their messages do not tell */
        return "SELECT 0 FROM run" OF_RUN "AND ?2=''";
    case FACT_COUNT:
        break;
    }
    UNREACHABLE();
}

/* The text between the first and the last backquote. rtrim removes all other characters from the
 * end. */
const char *facts_stored_reply_sql(void)
{
    return "SELECT substr(text, open+1, close-open-1) FROM (SELECT text, instr(text, '`') AS open, "
           "length(rtrim(text, replace(text, '`', ''))) AS close FROM note" OF_RUN
           "AND ord=CAST(?2 AS INTEGER)) WHERE close>open";
}
