/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes what the parser finds on one connection into the flow of its hop (sim/spec/hop_call.h). */
#ifndef SQUALL_SIM_CALL_LOG_H
#define SQUALL_SIM_CALL_LOG_H

#include "sim/host/traffic/dialogue.h"
#include "squall.h"

struct world;

/* A zeroed log records nothing. */
struct call_log {
    struct world *world;
    uint32_t flow; /* its index; UINT32_MAX: the hop has none */
    sq_node caller;
    sq_node callee;
    int64_t opened_ns; /* on the clock of struct dialogue_origin */
    bool is_closed;    /* by either end, so nothing is in force */
    uint32_t wait;     /* 1 + the index of the hold of the oldest pending request; 0: it has none */
    uint32_t connection; /* as in struct hop_call; 0: it has had no call */
    uint32_t sent_bytes; /* since its last reply */
    uint32_t subscription_count;
    struct call_subscription *subscriptions;
};

/* A request has ended with this event. */
void call_log_reply(struct call_log *log, const struct dialogue *dialogue,
                    enum dialogue_event event, const struct dialogue_origin *origin);
void call_log_notice(struct call_log *log, enum dialogue_notice notice,
                     const struct call_name *name);
/* Bytes from that side have arrived, and the dialogue has read them. */
void call_log_arrival(struct call_log *log, const struct dialogue *dialogue,
                      enum dialogue_side side, size_t size);
/* One of the two ends has lost the connection, even if the other does not know that. */
void call_log_close(struct call_log *log);

#endif
