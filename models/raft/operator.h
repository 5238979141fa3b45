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
    {"add",                                                                                        \
     "the leader adds a node to the cluster as a spare, which neither replicates the log nor "     \
     "votes (raft_add). The fault's `value` selects the node: 2 is the second node",               \
     NULL, NULL},                                                                                  \
        {"assign",                                                                                 \
         "the leader promotes a node to voter once that node has caught up (raft_assign). The "    \
         "fault's `value` selects the node: 2 is the second node",                                 \
         NULL, NULL},                                                                              \
        {"assign-standby",                                                                         \
         "the leader makes a node a standby, which replicates the log but does not vote. The "     \
         "fault's `value` selects the node: 2 is the second node",                                 \
         NULL, NULL},                                                                              \
        {"assign-spare",                                                                           \
         "the leader makes a node a spare, which neither replicates the log nor votes. The "       \
         "fault's `value` selects the node: 2 is the second node",                                 \
         NULL, NULL},                                                                              \
        {"remove",                                                                                 \
         "the leader removes a node from the cluster (raft_remove). The fault's `value` selects "  \
         "the node: 2 is the second node",                                                         \
         NULL, NULL},                                                                              \
        {"transfer",                                                                               \
         "the leader transfers leadership to another node (raft_transfer). The fault's `value` "   \
         "is that node's number, or 0 to let the leader choose",                                   \
         NULL, NULL},                                                                              \
        {"recover",                                                                                \
         "the node stops, then restarts as the only member of the cluster (raft_recover)", NULL,   \
         NULL},                                                                                    \
    {                                                                                              \
        "stop",                                                                                    \
            "the process shuts down cleanly (raft_close). It restarts after the fault's "          \
            "`duration`",                                                                          \
            NULL, NULL                                                                             \
    }

/* The probes that these actions report. */
#define OPERATOR_NAMES                                                                             \
    {SQ_NAME_PROBE, "raft.membership-changed",                                                     \
     "the cluster committed a membership change that the scenario had requested, such as adding "  \
     "a node"},                                                                                    \
        {SQ_NAME_PROBE, "raft.transferred",                                                        \
         "a leadership transfer succeeded: the old leader saw its chosen successor become "        \
         "leader"}

/* Handles a signal. False: it is not an operator signal. */
bool operator_signal(struct replica *replica, const char *name, int64_t value);

#endif
