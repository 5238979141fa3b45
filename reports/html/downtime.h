/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The parts of the fleet section that show the outcome's downtime, its causes and its gains. */
#ifndef SQUALL_REPORTS_HTML_DOWNTIME_H
#define SQUALL_REPORTS_HTML_DOWNTIME_H

#include "reports/html/page.h"

/* One bar per estimate, split by cause. Returns false and writes nothing if there are too many
 * estimates, or if they differ too much for a linear scale. */
bool page_downtime_bars(struct page *page);
/* The tables of gains and of causes. */
void page_downtime_tables(struct page *page);

#endif
