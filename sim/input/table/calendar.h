/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Parses dates and times of day as logs, databases and spreadsheets write them. A time without a
 * time zone is read as UTC. */
#ifndef SQUALL_INPUT_CALENDAR_H
#define SQUALL_INPUT_CALENDAR_H

#include "sim/input/table/cell.h"

/* Parses a date with an optional time, such as "2024-05-31T12:00:00.5+02", "31.05.2024 12:00",
 * "May 31, 2024 1:00 PM PDT" or "31/May/2024:12:00:00 +0200". Returns ns since 1970, CELL_NO_TIME,
 * or CELL_AMBIGUOUS for "01/02/2024" without an order. */
int64_t calendar_read(const char *text, enum cell_order order);
/* The order that a date such as "31/05/2024" proves. */
enum cell_order calendar_order(const char *text);
/* Is the text only a time of day, such as "13:55" or "1:55 PM"? */
bool calendar_is_clock(const char *text);

#define CALENDAR_NO_ZONE INT64_MIN
/* The time zone after the time of day, in minutes east of UTC, or CALENDAR_NO_ZONE. */
int64_t calendar_zone(const char *text);
/* The same for the name of a column, such as "Start (PST)". */
int64_t calendar_zone_of_name(const char *name);

#endif
