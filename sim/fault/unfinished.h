/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A fault that stops a node also asks for its restart, which a short run may never reach. */
#ifndef SQUALL_FAULT_UNFINISHED_H
#define SQUALL_FAULT_UNFINISHED_H

struct world;

/* At the time limit of a run without final reads, before the faults heal: records interference if
 * nodes are waiting for their restart, and the run has restarted none. */
void unfinished_note_restarts(struct world *world);

#endif
