/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Operator actions on a replica, triggered by scenario signals: membership changes, leadership
 * transfer and graceful shutdown. Each is one libraft call, whose result goes to the text trace. As
 * in a real cluster, most actions work only on the leader, and a refused request is not retried. */
#ifndef SQUALL_MODELS_RAFT_OPERATOR_H
#define SQUALL_MODELS_RAFT_OPERATOR_H

#include "replica.h"

/* The signals that every model built on a replica declares (struct sq_signal). Members are numbered
 * from 1. */
#define OPERATOR_SIGNALS                                                                           \
    {"add", "the leader takes member `value` into the group, as a spare (raft_add)", NULL, NULL},  \
        {"assign", "the leader makes member `value` a voter, once it has caught up (raft_assign)", \
         NULL, NULL},                                                                              \
        {"assign-standby", "the leader makes member `value` a stand-by: it has the log, no vote",  \
         NULL, NULL},                                                                              \
        {"assign-spare", "the leader makes member `value` a spare: it has neither log nor vote",   \
         NULL, NULL},                                                                              \
        {"remove", "the leader puts member `value` out of the group (raft_remove)", NULL, NULL},   \
        {"transfer", "the leader hands over to member `value`, 0: whom it likes (raft_transfer)",  \
         NULL, NULL},                                                                              \
        {"recover",                                                                                \
         "the node gives up the others: it stops, and is the whole group when it starts again "    \
         "(raft_recover)",                                                                         \
         NULL, NULL},                                                                              \
    {                                                                                              \
        "stop", "the process ends in order (raft_close), and starts again when the fault is over", \
            NULL, NULL                                                                             \
    }

/* The probes that these actions report. */
#define OPERATOR_NAMES                                                                             \
    {SQ_NAME_PROBE, "raft.membership-changed",                                                     \
     "a change that an operator asked for is committed"},                                          \
    {                                                                                              \
        SQ_NAME_PROBE, "raft.transferred",                                                         \
            "the member that leadership was to be handed to leads, as far as the old leader knows" \
    }

/* Handles a signal. False: it is not an operator signal. */
bool operator_signal(struct replica *replica, const char *name, int64_t value);

#endif
