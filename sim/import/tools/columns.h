/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the columns of a table of outages, and accounts for the unused parts of any table. */
#ifndef SQUALL_IMPORT_COLUMNS_H
#define SQUALL_IMPORT_COLUMNS_H

#include "sim/import/import.h"

#define COLUMNS_OUTAGE_WORDS "outage|outages|downtime|down|incident|repair"
#define COLUMNS_HEADER_WORDS                                                                       \
    "start|started|begin|from|opened|created|end|ended|resolved|duration|"                         \
    "date|" COLUMNS_OUTAGE_WORDS

/* A date and a time of day may be in two columns. */
enum column { BEGIN, BEGIN_CLOCK, END, END_CLOCK, DURATION, MACHINE, COLUMNS };

/* A column must have both a fitting name and fitting values. Others are SHEET_NO_COLUMN. */
void columns_find(const struct sheet *table, uint32_t columns[COLUMNS]);
/* Explains why the file is neither a table of outages nor one of latencies. */
void columns_refuse(struct import *import);
/* Adds notes that name the other columns, and the rows that were left out. */
void columns_note_rest(struct import *import, struct sheet *table, const uint32_t *used,
                       uint32_t count);

#endif
