/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The tables are in order of name, so that lists of names, and whatever is derived from them, never
 * depend on the order in which files are linked. */
#include "analysis/check/names.h"

#include "analysis/check/evidence.h"
#include "analysis/measure/agreement.h"
#include "analysis/measure/elections.h"
#include "analysis/measure/freshness.h"
#include "analysis/measure/presence.h"
#include "analysis/measure/takes.h"
#include "sim/base/base.h"

#include <string.h>

const char *const checks_names[] = {
#define CHECK(symbol, name, evidence, description) name,
#include "analysis/check/check.def"
#undef CHECK
    NULL,
};

const struct sq_name checks_shown[] = {
#define PROBE(name, description) {SQ_NAME_PROBE, name, description},
#include "analysis/check/probe.def"
#undef PROBE
    {SQ_NAME_GAUGE, "process.memory", "bytes that a process has allocated"},
    {SQ_NAME_GAUGE, FRESHNESS_GAUGE,
     "1 for a read that misses an acknowledged write, 0 for others"},
    {SQ_NAME_GAUGE, FRESHNESS_VERSIONS,
     "acknowledged writes of its key that a read misses, for certain"},
    {SQ_NAME_GAUGE, FRESHNESS_AGE,
     "for how long what a read saw had been replaced, in microseconds; 0: it was the present"},
    {SQ_NAME_COUNTER, FRESHNESS_LOST,
     "acknowledged writes that are neither there at the end, nor what came later"},
    {SQ_NAME_GAUGE, TAKES_AGAIN,
     "1 for an element of a queue that somebody had taken before, 0 for others"},
    {SQ_NAME_GAUGE, ELECTIONS_TIME, "from the loss of a leader to the next one, in microseconds"},
    {SQ_NAME_COUNTER, ELECTIONS_SPLIT, "terms that nobody won"},
    {SQ_NAME_GAUGE, AGREEMENT_TIME,
     "until all nodes held the same again, since they did not or the last fault ended, in "
     "microseconds"},
    {SQ_NAME_GAUGE, PRESENCE_GHOSTS, "people whom a node shows as present and who are gone"},
    {SQ_NAME_GAUGE, PRESENCE_MISSING, "people who are present and whom a node does not show"},
    {SQ_NAME_GAUGE, NULL, NULL},
};

struct row {
    const char *name;
    uint32_t evidence;
    const char *description;
};

static const struct row *row_named(const char *name)
{
    static const struct row rows[] = {
#define CHECK(symbol, name, evidence, description) {name, evidence, description},
#include "analysis/check/check.def"
#undef CHECK
        {"recovers", EVIDENCE_OF_RECOVERY,
         "goodput is back at its level before the first fault, soon after the last "
         "fault has ended, and stays there until the end"},
        {"plugin", EVIDENCE_OF_PLUGIN,
         "what a checker of your own says; squall_check.h tells how one is written"},
        {"sql", EVIDENCE_OF_SQL,
         "what a statement returns from the databases of nodes is as the scenario demands"},
    };
    ASSERT(name != NULL);
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        if (strcmp(rows[i].name, name) == 0) {
            return &rows[i];
        }
    }
    return NULL;
}

const char *checks_description(const char *name)
{
    const struct row *row = row_named(name);
    return row != NULL ? row->description : NULL;
}

uint32_t checks_evidence(const char *name)
{
    const struct row *row = row_named(name);
    return row != NULL ? row->evidence : 0;
}
