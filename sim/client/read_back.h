/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads recently acknowledged writes after a restart, before a load can overwrite them. Otherwise
 * the next update of a key would hide that the restart lost its value.
 *
 * A restart guards the keys of each load's latest acknowledged writes. An update of a guarded key
 * waits at its destination, like a delayed packet, while that node is asked to read the key. A
 * successful read removes the guard. Loads therefore keep their keys, retries and timeouts. The
 * final reads cover the keys that no load updates again.
 *
 * The update's timeout starts later by its wait for each read that the node answers. Its latency is
 * that wait or its own time, whichever is longer, as if the two had run side by side. A stall of
 * the store thus still counts. Example: after a wait of 40 ms, an update takes 60 ms, which is its
 * latency. If the store had stalled the read for 500 ms, the latency would be 500 ms. */
#ifndef SQUALL_SIM_READ_BACK_H
#define SQUALL_SIM_READ_BACK_H

#include "sim/client/stub.h"
#include "squall_check.h"

struct read_back;

/* NULL: no load of the run reads back. */
struct read_back *read_back_new(struct world *world);
/* NULL is fine. */
void read_back_free(struct read_back *read_back);
/* An operation of a load has succeeded. */
void read_back_on_success(struct read_back *read_back, const struct sq_operation *operation);
void read_back_on_restart(struct read_back *read_back);
/* A packet has arrived at a node. True: the read-back keeps it, and delivers it later. */
bool read_back_holds(struct read_back *read_back, struct packet *packet);
struct stub *read_back_stub(struct read_back *read_back, uint32_t load, uint32_t group);

#endif
