/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Attributes a node's activity to a request. The main fiber handles one event at a time. Other
 * fibers write for the pending updates, and most stores work on the oldest one. */
#include "sim/debug/cause.h"

#include "sim/host/node.h"
#include "sim/worker/trace_format.h"

#include <string.h>

#define ASKED_MAX   4096 /* more are not remembered */
#define WORDS_BYTES 128

struct asked {
    struct sq_reply_to reply_to;
    int64_t deadline_ns;
    char words[WORDS_BYTES];
};

void cause_init(struct cause *cause)
{
    text_init(&cause->item);
    vec_init(&cause->asked, sizeof(struct asked), ASKED_MAX);
}

void cause_release(struct cause *cause)
{
    text_release(&cause->item);
    vec_release(&cause->asked);
}

static void forget(struct cause *cause, uint32_t index)
{
    struct asked *asked = vec_at(&cause->asked, index);
    cause->asked.count--;
    memmove(asked, asked + 1, (cause->asked.count - index) * sizeof(*asked));
}

/* Records the description of the work that begins, and its update. */
static void on_begin(struct cause *cause, const struct world *world,
                     const struct trace_record *record, const struct item *item)
{
    const struct packet *packet = item->kind == ITEM_REQUEST ? item->packet : NULL;
    struct sq_kv_request asks;
    const bool is_plain = packet != NULL && sq_kv_decode(packet->data, packet->size, &asks);
    text_clear(&cause->item);
    if (is_plain) {
        trace_add_request(&cause->item, &asks);
    } else {
        trace_add_words(&cause->item, world, record, item);
    }
    if (packet == NULL || (is_plain && asks.kind == SQ_KV_READ) ||
        cause->asked.count == ASKED_MAX) {
        return;
    }
    struct asked *asked = vec_push(&cause->asked);
    asked->reply_to = packet->reply_to;
    asked->deadline_ns = packet->deadline_ns;
    (void)snprintf(asked->words, sizeof(asked->words), "%s", text_of(&cause->item));
}

static void on_answer(struct cause *cause, const struct packet *packet)
{
    for (uint32_t i = 0; i < cause->asked.count; i++) {
        const struct asked *asked = vec_at(&cause->asked, i);
        if (memcmp(&asked->reply_to, &packet->reply_to, sizeof(packet->reply_to)) == 0) {
            forget(cause, i);
            return;
        }
    }
}

void cause_on_record(struct cause *cause, const struct world *world,
                     const struct trace_record *record, const void *subject)
{
    switch (record->kind) {
    case TRACE_BEGIN:
        on_begin(cause, world, record, subject);
        break;
    case TRACE_END:
        text_clear(&cause->item);
        break;
    case TRACE_SEND:
        if (subject != NULL && ((const struct packet *)subject)->kind == PACKET_REPLY) {
            on_answer(cause, subject);
        }
        break;
    case TRACE_LIFE:
        if (record->word == SQ_LIFE_BOOT) {
            text_clear(&cause->item);
            vec_clear(&cause->asked);
        }
        break;
    default:
        break;
    }
}

const char *cause_of(struct cause *cause, const struct node *node)
{
    if (node->running == NULL) {
        return "";
    }
    if (node->running->slot == 0 && cause->item.length > 0) {
        return text_of(&cause->item);
    }
    while (cause->asked.count > 0) {
        const struct asked *oldest = vec_at(&cause->asked, 0);
        if (oldest->deadline_ns >= world_now(node->world)) {
            return oldest->words;
        }
        forget(cause, 0); /* its client has given up, and perhaps the node as well */
    }
    return "";
}
