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
     "the leader adds the node whose number (from 1) is the signal's `value` to the cluster as a " \
     "spare, which neither replicates the log nor votes (raft_add)",                               \
     NULL, NULL},                                                                                  \
        {"assign",                                                                                 \
         "the leader promotes the node whose number is the signal's `value` to voter once that "   \
         "node has caught up (raft_assign)", NULL,                                                 \
         NULL},                                                                                    \
        {"assign-standby",                                                                         \
         "the leader makes the node whose number is the signal's `value` a standby, which "        \
         "replicates the log but does not vote",                                                   \
         NULL, NULL},                                                                              \
        {"assign-spare",                                                                           \
         "the leader makes the node whose number is the signal's `value` a spare, which neither "  \
         "replicates the log nor votes",                                                           \
         NULL, NULL},                                                                              \
        {"remove", "the leader removes the node whose number is the signal's `value` from the "    \
                   "cluster (raft_remove)", NULL,                                                  \
         NULL},                                                                                    \
        {"transfer",                                                                               \
         "the leader transfers leadership to the node whose number is the signal's `value`; if "   \
         "`value` is 0, the leader chooses its successor (raft_transfer)",                         \
         NULL, NULL},                                                                              \
        {"recover",                                                                                \
         "the node stops, then restarts as the only member of the cluster (raft_recover)", NULL,   \
         NULL},                                                                                    \
    {                                                                                              \
        "stop", "the process shuts down cleanly (raft_close) and restarts when the fault ends",    \
            NULL, NULL                                                                             \
    }

/* The probes that these actions report. */
#define OPERATOR_NAMES                                                                             \
    {SQ_NAME_PROBE, "raft.membership-changed",                                                     \
     "a membership change requested by a signal was committed"},                                   \
    {                                                                                              \
        SQ_NAME_PROBE, "raft.transferred",                                                         \
            "the old leader saw the target of a leadership transfer become leader"                 \
    }

/* Handles a signal. False: it is not an operator signal. */
bool operator_signal(struct replica *replica, const char *name, int64_t value);

#endif
