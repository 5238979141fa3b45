/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The metrics of the faults that wait for a disk site. sim/fault/io_sites.h explains that term. */
#ifndef SQUALL_SPEC_SITE_H
#define SQUALL_SPEC_SITE_H

/* A run has this metric for each site that it reached while a fault waited. The site's hash
 * follows, and the value is an enum site_result. */
#define SITE_METRIC_SEEN "site seen: "
/* A run whose fault came at a site has this metric. A description of both follows. */
#define SITE_METRIC_FAULT "site: "
/* The number of sites. Only a run that has passed them all without that fault knows it. */
#define SITE_METRIC_COUNT "sites"

enum site_result { SITE_PASSED, SITE_CRASHED, SITE_DISK_FAULT };

#endif
