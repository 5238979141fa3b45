/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The anti-entropy protocol. A greeting carries a one-word summary of the events that its sender
 * has seen. A receiver with a different summary replies with its version vector. It then gets the
 * events that it lacks, and is queried in turn if it has new ones. A lost message delays this until
 * the next greeting. Nodes keep no record of their peers' state.
 *
 * A node queries one peer at a time. Otherwise, when a partition ends and TCP delivers a minute's
 * greetings together, each would fetch the same delta. */
#include "store.h"

#include <stdio.h>

enum message { GREETING = 1, QUESTION, QUESTION_BACK, ANSWER };

/* A response is for the process that sent the request, not for its restarted successor. */
struct header {
    uint8_t kind;
    uint8_t asker[4];
};

static void send(const struct gossip *gossip, sq_node node, struct header header,
                 struct merge_bytes body)
{
    struct sq_env *env = gossip->env;
    const size_t size = header.kind == GREETING ? 1 : sizeof(header);
    const struct sq_buffer buffers[] = {{&header, size}, {body.data, body.size}};
    env->net->send(env, node, buffers, 2);
    env->trace->see(env, SQ_SEE_COUNTER, size + body.size, 0, 0, "gossip.sent-bytes");
}

void gossip_greet(struct gossip *gossip, sq_node node)
{
    if (node != SQ_NODE_NONE) {
        send(gossip, node, (struct header){.kind = GREETING},
             (struct merge_bytes){&gossip->heard, sizeof(gossip->heard)});
    }
}

static void ask(struct gossip *gossip, sq_node node, enum message kind)
{
    const sq_time now = gossip->env->clock->monotonic(gossip->env);
    struct merge_buffer context = {.env = gossip->env};
    struct header header = {.kind = (uint8_t)kind};
    if (gossip->asked_at != 0 && now < gossip->asked_at + gossip->options.patience) {
        return;
    }
    gossip->asked_at = now;
    memcpy(header.asker, &gossip->self, sizeof(header.asker));
    gossip_write_context(gossip, &context);
    send(gossip, node, header, merge_buffer_bytes(&context));
    merge_buffer_release(&context);
}

void gossip_ask(struct gossip *gossip, sq_node node)
{
    ask(gossip, node, QUESTION_BACK);
}

static void answer(struct gossip *gossip, sq_node node, struct header header,
                   struct merge_bytes context)
{
    struct sq_env *env = gossip->env;
    struct merge_buffer delta = {.env = env};
    gossip_write_delta(gossip, context, &delta);
    if (gossip->options.sends_states && delta.size > 1) { /* unless the delta is empty */
        delta.size = 0;
        gossip_write_state(gossip, &delta);
    }
    env->cpu->charge(env, 1, delta.size);
    env->trace->see(env, SQ_SEE_COUNTER, 1, 0, 0,
                    delta.data[0] != 0 ? "gossip.sent-states" : "gossip.sent-deltas");
    header.kind = ANSWER;
    send(gossip, node, header, merge_buffer_bytes(&delta));
    merge_buffer_release(&delta);
}

bool gossip_receive(struct gossip *gossip, sq_node from, const void *data, size_t size)
{
    struct sq_env *env = gossip->env;
    struct header header = {0};
    if (size == 1 + sizeof(gossip->heard) && *(const uint8_t *)data == GREETING) {
        if (memcmp((const uint8_t *)data + 1, &gossip->heard, sizeof(gossip->heard)) != 0) {
            ask(gossip, from, QUESTION);
        }
        return false;
    }
    if (size < sizeof(header)) {
        return false;
    }
    memcpy(&header, data, sizeof(header));
    const struct merge_bytes body = {(const uint8_t *)data + sizeof(header), size - sizeof(header)};
    if (header.kind == QUESTION || header.kind == QUESTION_BACK) {
        answer(gossip, from, header, body); /* the peer awaits even an empty response */
        if (header.kind == QUESTION && gossip_is_behind(gossip, body)) {
            ask(gossip, from, QUESTION_BACK);
        }
        return false;
    }
    if (header.kind != ANSWER || memcmp(header.asker, &gossip->self, sizeof(header.asker)) != 0) {
        return false;
    }
    gossip->asked_at = 0;
    env->cpu->charge(env, 1, size);
    return gossip_join(gossip, body) == GOSSIP_NEW;
}

void gossip_describe(const void *data, size_t size, char *text, size_t room)
{
    static const char *const names[] = {"Greeting", "Question", "Question back", "Answer"};
    const uint8_t *bytes = data;
    if (size == 0 || bytes[0] < GREETING || bytes[0] > ANSWER) {
        return;
    }
    const bool is_state =
        bytes[0] == ANSWER && size > sizeof(struct header) && bytes[sizeof(struct header)] != 0;
    (void)snprintf(text, room, "%s%s, %u bytes", names[bytes[0] - GREETING],
                   is_state ? " with all there is" : "", (unsigned)size);
}
