/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes the operations of the workloads `watch` and `lock`, for people and for external tools. */
#ifndef SQUALL_ANALYSIS_COORDINATION_WRITE_H
#define SQUALL_ANALYSIS_COORDINATION_WRITE_H

#include "analysis/history/jepsen_write.h"
#include "squall_check.h"

/* "put 7 to key 3 -> revision 12", "poll watch 5 -> [delete key 3 at revision 13]". */
void coordination_print(struct text *text, const struct sq_operation *operation);
/* Writes those of the completed `operations` (struct sq_operation) as Jepsen records, and returns
 * their number. The target's model is ignored. The value of a record is a list of steps, each
 * [NAME KEY VALUE OTHER] as in squall.h, with a list of results added in an `ok` record. */
uint64_t coordination_write(const struct vec *operations, const struct jepsen_target *target);

#endif
