/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Raft transport: sends and receives the messages of a struct io, and tracks from their timestamps
 * when followers last heard from the leader. */
#ifndef SQUALL_MODELS_RAFT_TRANSPORT_H
#define SQUALL_MODELS_RAFT_TRANSPORT_H

#include "io.h"

/* raft_io->send. */
int transport_send(struct raft_io *raft_io, struct raft_io_send *request,
                   const struct raft_message *message, raft_io_send_cb on_sent);
/* Runs the callbacks of the messages sent so far. Call it at the end of every event, outside
 * libraft. */
void transport_run_sends(struct io *io);
/* Delivers a message from node `from` (a system-wide index). Malformed messages and those from
 * outside the group are dropped. */
void transport_deliver(struct io *io, sq_node from, const void *data, size_t size);
/* On the leader: the send time (on its monotonic clock) of the newest AppendEntries of its term
 * that a majority of voters, itself included, has acknowledged. Each of them has heard from this
 * leader since then. INT64_MIN: there is none. */
sq_time transport_quorum_contact(const struct io *io);

#endif
