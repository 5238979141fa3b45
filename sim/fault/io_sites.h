/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Numbers the distinct places at which nodes change their disks, for `when.site` and `crashAt:
 * every-site`. A site is a call on a kind of file (io_kinds.h), together with the node's group and
 * its previous such call. A run numbers the sites as they first occur, so it needs no memory of
 * other runs.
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
    uint32_t wrapped;         /* not 0: the number of sites at `wrapAt` */
    bool has_late_site;
    uint64_t chosen;   /* the site of this run's fault; 0: it has not come */
    const char *place; /* of it: "after n1 begins to fsync 'log' (previous call: ...)" */
};

/* Takes each call while the fault waits. True: the fault is due at this call. Only the calls that
 * the trigger selects have a number. */
bool io_sites_visit(struct fault_process *process, const struct node *node, const char *path,
                    enum spec_io_call call, bool is_selected);
/* Reports the metrics of sim/spec/site.h. */
void io_sites_export(const struct fault_set *set,
                     void (*add)(void *context, const char *metric, uint64_t value), void *context);

#endif
