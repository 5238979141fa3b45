/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The tables of an outage test (docs/reference/outage-tests.md), for the formats that give them a
 * special place. Each enum indexes the values of a row. */
#ifndef SQUALL_ANALYSIS_OUTAGES_H
#define SQUALL_ANALYSIS_OUTAGES_H

#include "analysis/outcome/outcome.h"

/* One row for each service. Its cell is OUTCOME_WHOLE. */
extern const struct table_schema outages_table;
enum { OUTAGES_DATA_TEXT = 12 }; /* its last column for people */
/* The sentences below that table. */
extern const struct table_schema outage_notes_table;
enum outage_note_column { OUTAGE_NOTE_TOPIC, OUTAGE_NOTE_TEXT };

/* One row for each case and load. */
extern const struct table_schema outage_loads_table;
enum outage_load_column {
    OUTAGE_LOAD_NAME,
    OUTAGE_LOAD_CASE,
    OUTAGE_LOAD_KIND,
    OUTAGE_LOAD_BEFORE,
    OUTAGE_LOAD_IMPACT,
    OUTAGE_LOAD_FAILED,
    OUTAGE_LOAD_ERROR,
    OUTAGE_LOAD_AWAY_TEXT,
    OUTAGE_LOAD_RECOVERY,
    OUTAGE_LOAD_RECOVERY_TEXT,
    OUTAGE_LOAD_AWAY_S,
    OUTAGE_LOAD_SLOWEST_S,
    OUTAGE_LOAD_FIRST_FAILURE_S,
    OUTAGE_LOAD_FAILOVER_S,
    OUTAGE_LOAD_RECOVERY_S,
    OUTAGE_LOAD_OBSERVED_S,
    OUTAGE_LOAD_DATA,
    OUTAGE_LOAD_COLUMNS
};

/* A table that the outcome lacks has no rows. */
static inline const struct outcome_table *outcome_table_of(const struct outcome *outcome,
                                                           const struct table_schema *schema)
{
    static const struct outcome_table empty = {.schema = &outages_table};
    for (uint32_t i = 0; i < outcome->table_count; i++) {
        if (outcome->tables[i].schema == schema) {
            return &outcome->tables[i];
        }
    }
    return &empty;
}

#endif
