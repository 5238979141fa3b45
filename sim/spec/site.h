/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The metrics of `crashAt: every-site`. sim/fault/io_sites.h explains what a disk site is. */
#ifndef SQUALL_SPEC_SITE_H
#define SQUALL_SPEC_SITE_H

/* A run that has crashed at a site has this metric. The site's description follows. */
#define SITE_METRIC_PREFIX "site: "
/* The number of sites. Only a run that has passed them all without a crash knows it. */
#define SITE_METRIC_COUNT "sites"

#endif
