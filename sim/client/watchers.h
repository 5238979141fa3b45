/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Generates the workload `watch`: transactions, reads, compactions and the operations of watchers.
 * Revisions in requests come from earlier responses. A watcher has one operation in flight at a
 * time, and sends all operations of a watch to the same node. */
#ifndef SQUALL_SIM_WATCHERS_H
#define SQUALL_SIM_WATCHERS_H

#include "sim/client/workload.h"

struct node;
struct watchers;

/* `workload` supplies keys and unique values, and must outlive the result. */
struct watchers *watchers_new(struct workload *workload, const struct node *nodes,
                              uint32_t node_count);
void watchers_free(struct watchers *watchers); /* NULL is fine */
/* Generates the next operation, which the caller must send. */
void watchers_draw(struct watchers *watchers, struct workload_source *source, int64_t now_ns,
                   struct workload_call *call);
void watchers_complete(struct watchers *watchers, uint32_t actor,
                       const struct sq_operation *operation);

/* For the final reads: generates the next operation that brings the watcher up to date. Returns
 * false if the watcher is busy or up to date. */
bool watchers_draw_final(struct watchers *watchers, uint32_t actor, struct workload_source *source,
                         struct workload_call *call);
/* Has each watcher received the last acknowledged change, or a compaction, in the final reads? */
bool watchers_are_up_to_date(const struct watchers *watchers);

#endif
