/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Calls during the startup are left out. What is in force at its end counts from time 0. */
#include "sim/host/traffic/call_log.h"

#include "sim/base/hash.h"
#include "sim/base/order.h"
#include "sim/core/request_flows.h"
#include "sim/core/world.h"
#include "sim/spec/verdict.h"

#define SUBSCRIPTIONS_MAX 1024 /* that one connection has in force */

struct call_subscription {
    struct call_subscription *next;
    uint64_t name; /* its hash */
    uint32_t hold; /* the index of its call */
};

static struct request_flow *hop_of(const struct call_log *log)
{
    return log->world != NULL ? flows_at(&log->world->flows, log->flow) : NULL;
}

static bool counts_calls(const struct call_log *log)
{
    return hop_of(log) != NULL && log->world->startup == NULL;
}

static int64_t now_of(const struct call_log *log)
{
    return log->world->startup == NULL ? world_now(log->world) : 0;
}

/* True if an instant on the clock of struct dialogue_origin is not recent. */
static bool is_long_ago(const struct call_log *log, int64_t instant_ns)
{
    return log->world->startup_ns + now_of(log) - instant_ns > VERDICT_GRACE_NS;
}

/* A program does not open a connection just to keep it alive. */
static uint32_t add(struct call_log *log, struct call_words words, struct hop_call call)
{
    log->connection = log->connection > 0 ? log->connection : 1 + hop_of(log)->calls.count;
    call.connection = log->connection;
    call.at_ns = now_of(log);
    call.until_ns = call.reply == CALL_HELD ? FLOW_NEVER : call.at_ns;
    call.caller = (uint16_t)log->caller;
    call.callee = (uint16_t)log->callee;
    call.may_be_keep_alive &= is_long_ago(log, log->opened_ns);
    return hop_call_add(hop_of(log), words, call);
}

/* --------------------------------------------------------------------------------------- holds */

static uint32_t begin_hold(struct call_log *log, const struct call_name *name)
{
    return add(log, (struct call_words){.name = name->text}, (struct hop_call){.reply = CALL_HELD});
}

/* The flows may be gone when the last nodes stop. */
static void end_hold(const struct call_log *log, uint32_t index)
{
    if (hop_of(log) != NULL) {
        struct hop_call *hold = vec_at(&hop_of(log)->calls, index);
        ASSERT(hold->until_ns == FLOW_NEVER);
        hold->until_ns = now_of(log);
    }
}

static void end_wait(struct call_log *log)
{
    if (log->wait > 0) {
        end_hold(log, log->wait - 1);
        log->wait = 0;
    }
}

/* NULL ends all of them. */
static void unsubscribe(struct call_log *log, const struct call_name *name)
{
    const uint64_t hash = name != NULL ? hash_text(name->text) : 0;
    for (struct call_subscription **link = &log->subscriptions; *link != NULL;) {
        if (name == NULL || (*link)->name == hash) {
            end_hold(log, (*link)->hold);
            *link = (*link)->next;
            log->subscription_count--;
        } else {
            link = &(*link)->next;
        }
    }
}

static void subscribe(struct call_log *log, const struct call_name *name)
{
    unsubscribe(log, name);
    if (hop_of(log) != NULL && !log->is_closed && log->subscription_count < SUBSCRIPTIONS_MAX) {
        const struct call_subscription added = {log->subscriptions, hash_text(name->text),
                                                begin_hold(log, name)};
        log->subscriptions = arena_memdup(&log->world->arena, &added, sizeof(added));
        log->subscription_count++;
    }
}

void call_log_close(struct call_log *log)
{
    end_wait(log);
    unsubscribe(log, NULL);
    log->is_closed = true;
}

/* --------------------------------------------------------------------------------------- calls */

void call_log_reply(struct call_log *log, const struct dialogue *dialogue,
                    enum dialogue_event event, const struct dialogue_origin *origin)
{
    const uint32_t sent_bytes = log->sent_bytes;
    log->sent_bytes = 0;
    ASSERT(event != DIALOGUE_REQUEST && event != DIALOGUE_REJECTED);
    end_wait(log);
    if (!counts_calls(log) || event == DIALOGUE_UNTRACKED || dialogue->protocol == NULL) {
        return;
    }
    const enum call_class reply = event == DIALOGUE_SUCCESS ? dialogue->reply : CALL_FAILED;
    const bool is_upkeep = origin->name.purpose == PURPOSE_UPKEEP || origin->name.is_preparation;
    add(log,
        (struct call_words){is_upkeep ? "" : origin->name.text,
                            reply != CALL_GOOD ? dialogue->error : NULL},
        (struct hop_call){
            .sent_bytes = sent_bytes, .reply = (uint8_t)reply, .may_be_keep_alive = is_upkeep});
    vec_append(&hop_of(log)->requests,
               &(struct flow_request){origin->sent_ns - log->world->startup_ns, now_of(log),
                                      reply == CALL_FAILED ? SQ_E_UNAVAILABLE : SQ_OK,
                                      .labels[FLOW_NODE] = (uint16_t)log->callee});
}

void call_log_notice(struct call_log *log, enum dialogue_notice notice,
                     const struct call_name *name)
{
    switch (notice) {
    case DIALOGUE_PUSHED:
        if (counts_calls(log)) {
            add(log, (struct call_words){.name = name->text},
                (struct hop_call){.reply = CALL_GOOD});
        }
        break;
    case DIALOGUE_SUBSCRIBED:
        subscribe(log, name);
        break;
    case DIALOGUE_UNSUBSCRIBED:
        unsubscribe(log, name);
        break;
    }
}

/* True during the body of a successful HTTP response. */
static bool is_responding(const struct dialogue *dialogue)
{
    return dialogue->first != NULL && dialogue->partial == DIALOGUE_SUCCESS;
}

/* The name under which arriving bytes count. NULL: they are a part of a request or a reply. */
static const char *name_of_data(const struct call_log *log, const struct dialogue *dialogue,
                                enum dialogue_side side)
{
    const bool is_known = dialogue->protocol != NULL;
    switch (dialogue->mode) {
    case DIALOGUE_OPAQUE:
        return CALL_VERB_UNPARSED;
    case DIALOGUE_STREAMING: /* a WebSocket may carry requests */
        return dialogue->is_rejected || !is_known        ? NULL
               : strcmp(dialogue->protocol, "http") == 0 ? CALL_VERB_UNPARSED
                                                         : CALL_VERB_STREAM;
    case DIALOGUE_PARSING:
        break;
    }
    if (!is_known) { /* an inline command of Redis would soon have had its reply */
        const bool is_unparsed = side == DIALOGUE_CALLEE || is_long_ago(log, log->opened_ns);
        return is_unparsed ? CALL_VERB_UNPARSED : NULL;
    }
    const bool is_event_stream = side == DIALOGUE_CALLEE && is_responding(dialogue) &&
                                 is_long_ago(log, dialogue->first->origin.sent_ns);
    return is_event_stream ? dialogue->first->origin.name.text : NULL;
}

void call_log_arrival(struct call_log *log, const struct dialogue *dialogue,
                      enum dialogue_side side, size_t size)
{
    log->sent_bytes += side == DIALOGUE_CALLER ? (uint32_t)size : 0;
    const struct dialogue_pending *oldest = dialogue->first;
    const bool may_wait =
        oldest != NULL && (oldest->origin.name.purpose == PURPOSE_WAIT || is_responding(dialogue));
    if (may_wait && log->wait == 0 && !log->is_closed && hop_of(log) != NULL) {
        log->wait = 1 + begin_hold(log, &oldest->origin.name);
    }
    const char *name = counts_calls(log) ? name_of_data(log, dialogue, side) : NULL;
    if (name != NULL) {
        add(log, (struct call_words){.name = name},
            (struct hop_call){.reply = CALL_DATA,
                              .size = (uint16_t)min_u64(size, UINT16_MAX),
                              .may_be_keep_alive = size <= VERDICT_KEEP_ALIVE_BYTES});
    }
}
