/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Records of the trace in words: names of nodes, files and faults, operations as a client would
 * write them, messages by what their model calls them. */
#ifndef SQUALL_WORKER_TRACE_FORMAT_H
#define SQUALL_WORKER_TRACE_FORMAT_H

#include "sim/base/text.h"
#include "sim/core/world.h"

struct packet;

/* Names an actor: "n1", the name of a load, "audit", or "-" for none. */
const char *trace_who(const struct world *world, uint32_t who);
/* "update key 7 := 596 -> ok"; without an end: "update key 7 := 596". */
void trace_add_operation(struct text *out, const struct world *world,
                         const struct sq_operation *operation);
/* "read key 7" */
void trace_add_request(struct text *out, const struct sq_kv_request *request);
/* "AppendEntries, term 2, entry 17, commit 16", "request: read key 7", "response: ok". */
void trace_add_packet(struct text *out, const struct world *world, const struct packet *packet);
/* A response without that word: "ok", "not-leader, ask n2". */
void trace_add_status(struct text *out, const struct world *world, const struct packet *packet);
/* Why a packet was dropped, from the `extra` of its record: "the inbox is full". */
const char *trace_loss_word(uint64_t why);
/* A fault's targets: "n1,n2 | n3". Long lists are shortened: "n1,n2,n3,... (500 nodes)". */
void trace_add_target(struct text *out, const char *target);
/* What precedes the target of a fault: "crash: kill of ", "flap: connection reset on ". */
void trace_add_action(struct text *out, const struct sq_fault_event *fault);
/* "write kv.db-wal, 4096 bytes at offset 0". */
void trace_add_call(struct text *out, const struct disk_call *call);
/* Describes the event, without its time and actor. `subject` is that of the record, or NULL. */
void trace_add_words(struct text *out, const struct world *world, const struct trace_record *record,
                     const void *subject);
/* True for the TRACE_LIFE record of a reset by a watchdog. Call it while the record is being made.
 */
bool trace_is_reset(const struct world *world, const struct trace_record *record);

#endif
