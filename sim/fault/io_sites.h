/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Numbers the distinct places at which nodes change their disks, for `crashAt: every-site`. A site
 * is a call on a kind of file (io_kinds.h), together with the node's previous such call. A run
 * numbers the sites as they first occur, so it needs no memory of other runs.
 *
 * Example: a server appends to its log and syncs it 500 times. That gives three sites: the first
 * write, an fsync after a write, and a write after an fsync. */
#ifndef SQUALL_SIM_IO_SITES_H
#define SQUALL_SIM_IO_SITES_H

#include "sim/spec/fault.h"

struct fault_process;
struct fault_set;
struct io_call;
struct node;

/* The part of a fault process. It knows only the I/O for which the fault has waited. */
struct io_sites {
    uint64_t *seen; /* NULL before the first call */
    uint32_t count;
    struct io_call *previous; /* by node */
    /* The site of this run's crash, or NULL: "after n1 begins to fsync 'log' (previous call: ...)"
     */
    const char *chosen;
};

/* True if no earlier call was at this site. */
bool io_sites_is_new(struct fault_process *process, const struct node *node, const char *path,
                     enum spec_io_call call);
/* Reports the metrics of sim/spec/site.h. */
void io_sites_export(const struct fault_set *set,
                     void (*add)(void *context, const char *metric, uint64_t value), void *context);

#endif
