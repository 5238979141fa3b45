/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A snapshot of the real programs of a paused run, so that a twin (sim/worker/fork_run.h) can
 * continue the run. sim/process/host/snapshot.c implements it.
 *
 * The processes are frozen, and fork a copy for each twin. Only one twin exists at a time. The twin
 * and the copies therefore use the original shared memory and open files, which are restored
 * afterwards. */
#ifndef SQUALL_HOST_SNAPSHOT_H
#define SQUALL_HOST_SNAPSHOT_H

#include "squall.h"

struct snapshot;

/* Why a run was not forked. */
enum snapshot_obstacle {
    SNAPSHOT_FINE,
    SNAPSHOT_IN_TRANSITION, /* a process is ending, or uses its parent's memory after vfork(2) */
    SNAPSHOT_REFUSED,       /* by the host */
    SNAPSHOT_SPOILED,       /* a twin has made a change that cannot be undone */
    SNAPSHOT_NO_RESULT,     /* from the twin */
    SNAPSHOT_DIFFERENT,     /* the twin has failed, and the unforked run has differed */
};

struct snapshot *snapshot_new(void);
/* Lets the original processes run again. False: they cannot, so the run must start again. */
bool snapshot_free(struct snapshot *snapshot);
/* Freezes the processes of a running node of the model `process`, between two events. */
enum snapshot_obstacle snapshot_add_node(struct snapshot *snapshot, struct sq_env *env);
/* Call this after all such nodes have been added. False: the host has refused a call. */
bool snapshot_save(struct snapshot *snapshot);

/* Forks the copies for one twin. Call snapshot_restore even if this fails. */
bool snapshot_copy(struct snapshot *snapshot);
/* In the twin: connects the nodes to the copies. */
void snapshot_adopt(const struct snapshot *snapshot);
/* The copies are children of the twin's parent, which must wait for them on the twin's behalf. It
 * calls snapshot_serve whenever this descriptor is readable. */
int snapshot_socket(const struct snapshot *snapshot);
void snapshot_serve(const struct snapshot *snapshot);
/* After the twin has ended: kills the copies, and undoes their changes. False: that has failed. */
bool snapshot_restore(struct snapshot *snapshot);

#endif
