/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The parts of the fleet section that show the outcome's downtime, its causes and its gains. */
#ifndef SQUALL_REPORTS_HTML_DOWNTIME_H
#define SQUALL_REPORTS_HTML_DOWNTIME_H

#include "reports/html/page.h"

/* Adds the causes of the downtime as bars and as a table, and the gains from more replicas. */
void page_downtime_causes(struct page *page);

#endif
