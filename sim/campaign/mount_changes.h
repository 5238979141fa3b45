/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Explains a refused merge of shards that ran with different images or bind mounts. */
#ifndef SQUALL_CAMPAIGN_MOUNT_CHANGES_H
#define SQUALL_CAMPAIGN_MOUNT_CHANGES_H

#include "sim/input/plan.h"

/* If an image or mount differs between the two results files, replaces the error by one that names
 * it. `plan` is the campaign of `first`. */
void mount_changes_explain(const struct plan *plan, const char *first, const char *other,
                           struct err *err);

#endif
