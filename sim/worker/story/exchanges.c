/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Attempts and the calls of models come from the trace. Requests between programs come from the
 * taps of traffic.h, which also supply the request line and the status of an HTTP attempt. */
#include "sim/worker/story/exchanges.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/order.h"
#include "sim/core/net.h"
#include "sim/worker/trace_format.h"

#include <string.h>

/* The bytes of one direction. Those before `start` belong to earlier messages. */
struct direction {
    struct text bytes;
    size_t start;
};

struct stream {
    uint32_t opening; /* the connection's own exchange, while that is open */
    uint32_t first;   /* the oldest and the newest pending request */
    uint32_t last;
    uint32_t latest;  /* request, also after its response */
    uint32_t attempt; /* of a built-in client: the attempt that used the connection last */
    bool has_data;
    struct direction sent;
    struct direction received;
};

static struct exchange *item_at(struct exchanges *exchanges, uint32_t index)
{
    return vec_at(&exchanges->items, index);
}

static uint32_t begin(struct exchanges *exchanges, uint32_t caller, uint32_t callee)
{
    const struct world *world = exchanges->world;
    const int64_t now_ns = world_now(world);
    if (world->trace.is_starting || now_ns < exchanges->from_ns || now_ns > exchanges->until_ns ||
        exchanges->items.count == EXCHANGES_MAX) {
        return EXCHANGE_NONE;
    }
    const struct exchange exchange = {.start_ns = now_ns,
                                      .end_ns = INT64_MAX,
                                      .order = world->trace.count,
                                      .end_order = UINT64_MAX,
                                      .caller = caller,
                                      .callee = callee,
                                      .operation = EXCHANGE_NONE,
                                      .next = EXCHANGE_NONE};
    vec_append(&exchanges->items, &exchange);
    return exchanges->items.count - 1;
}

static void finish(struct exchanges *exchanges, struct exchange *exchange,
                   enum exchange_result result)
{
    exchange->result = result;
    exchange->end_order = exchanges->world->trace.count;
    exchange->end_ns = world_now(exchanges->world);
}

/* --------------------------------------------------------------------------------------- texts */

static bool is_protocol(const struct traffic_note *note, const char *name)
{
    return note->protocol != NULL && strcmp(note->protocol, name) == 0;
}

static void set_request(const struct exchanges *exchanges, struct exchange *exchange,
                        const char *text)
{
    message_text_excerpt(exchange->request,
                         exchanges->has_contents ? EXCHANGE_CONTENT_SIZE : EXCHANGE_TEXT_SIZE,
                         text);
}

static void set_response(struct exchange *exchange, const char *text)
{
    message_text_excerpt(exchange->response, sizeof(exchange->response), text);
}

/* Keeps the start of the incomplete message, and the new bytes. */
static void keep(struct direction *direction, const struct traffic_note *note)
{
    struct text *bytes = &direction->bytes;
    const bool is_new = is_protocol(note, "http") &&
                        message_text_starts_http((struct message_bytes){note->data, note->size});
    bytes->length = is_new ? 0 : min_u64(bytes->length - direction->start, MESSAGE_BYTES_MAX);
    if (bytes->length > 0) {
        memmove(bytes->data, bytes->data + direction->start, bytes->length);
    }
    direction->start = 0;
    text_add_bytes(bytes, note->data, note->size);
}

/* The message that has just ended. An HTTP request counts before its body, so it stays until the
 * next start line. */
static struct message_bytes take_message(struct direction *direction,
                                         const struct traffic_note *note)
{
    struct message_bytes message = {text_of(&direction->bytes) + direction->start,
                                    direction->bytes.length - direction->start};
    if (!is_protocol(note, "http")) {
        message.size -= min_u64(message.size, note->dialogue->unread);
        direction->start += message.size;
    }
    return message;
}

/* The text of the request or response that the note reports, or "". */
static const char *describe(struct exchanges *exchanges, struct stream *stream,
                            const struct traffic_note *note)
{
    if (note->event == DIALOGUE_REQUEST) {
        if (note->dialogue->first == note->dialogue->last) { /* a greeting is no response */
            stream->received.start = stream->received.bytes.length;
        }
        return message_text_of_request(&exchanges->text, take_message(&stream->sent, note));
    }
    if (note->event != DIALOGUE_SUCCESS && note->event != DIALOGUE_ERROR &&
        note->event != DIALOGUE_REJECTED) {
        return "";
    }
    const char *text =
        message_text_of_response(&exchanges->text, take_message(&stream->received, note));
    return exchanges->has_contents || note->event != DIALOGUE_SUCCESS || is_protocol(note, "http")
               ? text
               : "";
}

/* ------------------------------------------------------------------------------------- packets */

static uint64_t key_of(const struct sq_reply_to *reply_to)
{
    return hash_mix(reply_to->call, reply_to->caller);
}

static void on_request(struct exchanges *exchanges, const struct packet *packet)
{
    const struct world *world = exchanges->world;
    const bool is_load = packet->from >= world->node_count;
    const uint32_t operation = is_load ? exchanges->attempted : EXCHANGE_NONE;
    const uint32_t index =
        packet->to < world->node_count && (!is_load || operation != EXCHANGE_NONE)
            ? begin(exchanges, packet->from, packet->to)
            : EXCHANGE_NONE;
    exchanges->attempted = is_load ? EXCHANGE_NONE : exchanges->attempted;
    if (index == EXCHANGE_NONE) {
        return;
    }
    struct exchange *exchange = item_at(exchanges, index);
    struct text *words = &exchanges->words;
    text_clear(words);
    if (is_load) {
        trace_add_operation(words, world, vec_at(&world->history.operations, operation));
    } else {
        trace_add_packet(words, world, packet);
    }
    exchange->operation = operation;
    set_request(exchanges, exchange, text_of(words));
    map_put(&exchanges->calls, key_of(&packet->reply_to), index);
}

/* TCP may deliver a packet after a loss, so a loss is not final. */
static void on_arrival(struct exchanges *exchanges, const struct trace_record *record,
                       const struct packet *packet)
{
    const uint64_t *index = map_find(&exchanges->calls, key_of(&packet->reply_to));
    if (index == NULL || (packet->kind != PACKET_REQUEST && packet->kind != PACKET_REPLY)) {
        return;
    }
    struct exchange *exchange = item_at(exchanges, (uint32_t)*index);
    struct text *words = &exchanges->words;
    text_clear(words);
    if (exchange->end_ns != INT64_MAX) { /* by a hang-up */
        return;
    }
    if (record->kind == TRACE_DROP) {
        text_printf(words, "%s dropped: %s", packet->kind == PACKET_REPLY ? "response" : "request",
                    trace_loss_word(record->extra));
        exchange->result = EXCHANGE_LOST;
        set_response(exchange, text_of(words));
        return;
    }
    if (exchange->result == EXCHANGE_LOST) {
        exchange->result = EXCHANGE_OPEN;
        exchange->response[0] = '\0';
    }
    if (packet->kind == PACKET_REPLY) {
        if (exchange->response[0] == '\0') {
            trace_add_status(words, exchanges->world, packet);
            set_response(exchange, text_of(words));
        }
        finish(exchanges, exchange, packet->status == SQ_OK ? EXCHANGE_OK : EXCHANGE_ERROR);
        map_remove(&exchanges->calls, key_of(&packet->reply_to));
    }
}

/* The callee will not answer what the caller sent before the hang-up. */
static void on_hang_up(struct exchanges *exchanges, const struct packet *packet)
{
    const struct map_entry *entry;
    for (uint32_t at = 0; (entry = map_next(&exchanges->calls, &at)) != NULL;) {
        struct exchange *exchange = item_at(exchanges, (uint32_t)entry->value);
        if (exchange->caller == packet->to && exchange->callee == packet->from &&
            exchange->start_ns <= packet->sent_ns && exchange->end_ns == INT64_MAX) {
            finish(exchanges, exchange, EXCHANGE_BROKEN);
        }
    }
}

static void on_record(struct trace_sink *sink, uint64_t, const struct trace_record *record,
                      const void *subject)
{
    struct exchanges *exchanges = CONTAINER_OF(sink, struct exchanges, sink);
    const struct packet *packet = subject;
    if (subject == NULL || exchanges->world->trace.is_starting) {
        return;
    }
    if (record->kind == TRACE_ATTEMPT) {
        exchanges->attempted = (uint32_t)record->word;
    } else if (record->kind == TRACE_SEND && packet->kind == PACKET_REQUEST) {
        on_request(exchanges, packet);
    } else if (record->kind == TRACE_DELIVER && packet->kind == PACKET_HANG_UP) {
        on_hang_up(exchanges, packet);
    } else if (record->kind == TRACE_DELIVER || record->kind == TRACE_DROP) {
        on_arrival(exchanges, record, packet);
    }
}

/* --------------------------------------------------------------------------------- connections */

/* NULL: the connection has nothing to record. An early one may prepare statements. */
static struct stream *find_stream(struct exchanges *exchanges, const struct traffic_note *note)
{
    const uint64_t *index = map_find(&exchanges->stream_of, note->connection);
    const int64_t now_ns = world_now(exchanges->world);
    if (index != NULL) {
        return vec_at(&exchanges->streams, (uint32_t)*index);
    }
    if ((now_ns > exchanges->until_ns && !exchanges->world->trace.is_starting) ||
        exchanges->streams.count == EXCHANGES_MAX) {
        return NULL;
    }
    map_put(&exchanges->stream_of, note->connection, exchanges->streams.count);
    struct stream *stream = vec_push(&exchanges->streams);
    stream->opening = stream->first = stream->last = stream->latest = stream->attempt =
        EXCHANGE_NONE;
    return stream;
}

static uint32_t begin_on(struct exchanges *exchanges, const struct traffic_note *note)
{
    const uint32_t index = begin(exchanges, note->caller, note->callee);
    if (index != EXCHANGE_NONE) {
        struct exchange *exchange = item_at(exchanges, index);
        exchange->connection = note->connection + 1;
        exchange->port = note->port;
        exchange->is_connection = note->kind == TRAFFIC_OPENING;
    }
    return index;
}

static void end_opening(struct exchanges *exchanges, struct stream *stream,
                        enum exchange_result result)
{
    if (stream->opening != EXCHANGE_NONE) {
        finish(exchanges, item_at(exchanges, stream->opening), result);
        stream->opening = EXCHANGE_NONE;
    }
}

static void push_request(struct exchanges *exchanges, struct stream *stream,
                         const struct traffic_note *note, const char *text)
{
    const uint32_t index = begin_on(exchanges, note);
    end_opening(exchanges, stream, EXCHANGE_OK);
    stream->latest = index;
    if (index != EXCHANGE_NONE) {
        set_request(exchanges, item_at(exchanges, index), text);
        *(stream->first == EXCHANGE_NONE ? &stream->first
                                         : &item_at(exchanges, stream->last)->next) = index;
        stream->last = index;
    }
}

static void on_dialogue(struct exchanges *exchanges, struct stream *stream,
                        const struct traffic_note *note)
{
    static const enum exchange_result results[DIALOGUE_EVENT_COUNT] = {
        [DIALOGUE_SUCCESS] = EXCHANGE_OK,
        [DIALOGUE_ERROR] = EXCHANGE_ERROR,
        [DIALOGUE_BROKEN] = EXCHANGE_BROKEN,
        [DIALOGUE_ABANDONED] = EXCHANGE_ABANDONED,
        [DIALOGUE_UNTRACKED] = EXCHANGE_UNPARSED};
    const char *text = describe(exchanges, stream, note);
    if (note->event == DIALOGUE_REQUEST) {
        push_request(exchanges, stream, note, text);
    } else if (note->event == DIALOGUE_REJECTED) {
        if (stream->opening != EXCHANGE_NONE) {
            set_response(item_at(exchanges, stream->opening), text);
        }
        end_opening(exchanges, stream, EXCHANGE_ERROR);
    } else if (stream->first != EXCHANGE_NONE &&
               item_at(exchanges, stream->first)->start_ns == note->sent_ns) {
        struct exchange *exchange = item_at(exchanges, stream->first);
        set_response(exchange, text);
        finish(exchanges, exchange, results[note->event]);
        stream->first = exchange->next;
    }
}

/* The attempt exists already. It gets the words of HTTP, which say more than its operation. */
static void on_client(struct exchanges *exchanges, struct stream *stream,
                      const struct traffic_note *note)
{
    if (note->event == DIALOGUE_REQUEST) {
        const uint64_t *index =
            note->request != NULL ? map_find(&exchanges->calls, key_of(note->request)) : NULL;
        stream->attempt = index != NULL ? (uint32_t)*index : EXCHANGE_NONE;
    }
    if (stream->attempt == EXCHANGE_NONE || !is_protocol(note, "http")) {
        return;
    }
    struct exchange *attempt = item_at(exchanges, stream->attempt);
    if (note->event == DIALOGUE_REQUEST) {
        attempt->port = note->port;
        set_request(exchanges, attempt, describe(exchanges, stream, note));
    } else if (note->event == DIALOGUE_SUCCESS || note->event == DIALOGUE_ERROR) {
        set_response(attempt, describe(exchanges, stream, note));
    } else if (note->event == DIALOGUE_BROKEN) {
        (void)snprintf(attempt->response, sizeof(attempt->response), EXCHANGE_BROKEN_TEXT);
    }
}

static enum exchange_result result_of_close(const struct stream *stream,
                                            const struct traffic_note *note)
{
    return note->kind == TRAFFIC_UNOPENED ? EXCHANGE_UNOPENED
           : !stream->has_data            ? EXCHANGE_UNUSED
           : note->protocol == NULL       ? EXCHANGE_UNPARSED
           : note->kind == TRAFFIC_BROKEN ? EXCHANGE_BROKEN
                                          : EXCHANGE_ABANDONED;
}

/* In an unknown protocol, each write counts as a request, and the next data as its response. */
static void on_unparsed(struct exchanges *exchanges, struct stream *stream,
                        const struct traffic_note *note)
{
    const char *text =
        message_text_of_unparsed(&exchanges->text, (struct message_bytes){note->data, note->size});
    stream->last = note->kind == TRAFFIC_SENT ? begin_on(exchanges, note) : stream->last;
    if (stream->last == EXCHANGE_NONE) {
        return;
    }
    struct direction *direction = note->kind == TRAFFIC_SENT ? &stream->sent : &stream->received;
    struct exchange *exchange = item_at(exchanges, stream->last);
    direction->start = direction->bytes.length;
    keep(direction, note); /* for on_cut */
    stream->latest = stream->last;
    finish(exchanges, exchange, EXCHANGE_UNPARSED);
    if (note->kind == TRAFFIC_SENT) {
        set_request(exchanges, exchange, text);
    } else {
        set_response(exchange, text);
        stream->last = EXCHANGE_NONE;
    }
}

static void on_data(struct exchanges *exchanges, struct stream *stream,
                    const struct traffic_note *note)
{
    stream->has_data = true;
    if (note->dialogue->mode == DIALOGUE_PARSING) {
        keep(note->kind == TRAFFIC_SENT ? &stream->sent : &stream->received, note);
    } else if (exchanges->has_contents && !note->is_built_in) {
        on_unparsed(exchanges, stream, note);
    }
    const bool is_body = note->kind == TRAFFIC_SENT && is_protocol(note, "http") &&
                         stream->sent.bytes.length > note->size;
    if (is_body && stream->first != EXCHANGE_NONE) {
        set_request(exchanges, item_at(exchanges, stream->last),
                    message_text_of_request(&exchanges->text, take_message(&stream->sent, note)));
    }
}

/* Rewrites the latest message of a direction as its receiver got it. */
static void on_cut(struct exchanges *exchanges, struct stream *stream,
                   const struct traffic_note *note)
{
    const bool is_request = note->kind == TRAFFIC_SENT_CUT;
    const uint32_t index = note->is_built_in ? stream->attempt : stream->latest;
    const struct text *bytes = is_request ? &stream->sent.bytes : &stream->received.bytes;
    if (index == EXCHANGE_NONE) {
        return;
    }
    const struct message_bytes kept = {text_of(bytes),
                                       bytes->length - min_u64(bytes->length, note->size)};
    const bool has_head = is_request && is_protocol(note, "http") &&
                          memmem(kept.data, kept.size, "\r\n\r\n", strlen("\r\n\r\n")) != NULL;
    text_clear(&exchanges->words);
    text_printf(&exchanges->words, "[cut, %zu byte%s missing] %s", note->size,
                note->size == 1 ? "" : "s",
                has_head ? message_text_of_request(&exchanges->text, kept)
                         : message_text_of_unparsed(&exchanges->text, kept));
    if (is_request) {
        set_request(exchanges, item_at(exchanges, index), text_of(&exchanges->words));
    } else {
        set_response(item_at(exchanges, index), text_of(&exchanges->words));
    }
}

static void release_bytes(struct stream *stream)
{
    text_release(&stream->sent.bytes);
    text_release(&stream->received.bytes);
    stream->sent = stream->received = (struct direction){0};
}

static void on_note(struct traffic_listener *listener, const struct traffic_note *note)
{
    struct exchanges *exchanges = CONTAINER_OF(listener, struct exchanges, listener);
    struct stream *stream = find_stream(exchanges, note);
    if (stream == NULL) {
        return;
    }
    exchanges->text.protocol = note->protocol;
    exchanges->text.connection = note->connection;
    exchanges->text.has_bodies = exchanges->has_contents;
    switch (note->kind) {
    case TRAFFIC_OPENING:
        stream->opening = begin_on(exchanges, note);
        return;
    case TRAFFIC_SENT:
    case TRAFFIC_RECEIVED:
        on_data(exchanges, stream, note);
        return;
    case TRAFFIC_SENT_CUT:
    case TRAFFIC_RECEIVED_CUT:
        on_cut(exchanges, stream, note);
        return;
    case TRAFFIC_DIALOGUE:
        (note->is_built_in ? on_client : on_dialogue)(exchanges, stream, note);
        return;
    case TRAFFIC_UNOPENED:
    case TRAFFIC_BROKEN:
    case TRAFFIC_CLOSED:
        end_opening(exchanges, stream, result_of_close(stream, note));
        if (note->dialogue->first == NULL) { /* the close may still complete a response */
            release_bytes(stream);
        }
        return;
    }
    UNREACHABLE();
}

void exchanges_begin(struct exchanges *exchanges, struct world *world)
{
    *exchanges = (struct exchanges){.sink = {.on_record = on_record},
                                    .listener = {on_note},
                                    .world = world,
                                    .until_ns = INT64_MAX,
                                    .attempted = EXCHANGE_NONE};
    vec_init(&exchanges->items, sizeof(struct exchange), EXCHANGES_MAX);
    vec_init(&exchanges->streams, sizeof(struct stream), EXCHANGES_MAX);
    map_init(&exchanges->stream_of);
    map_init(&exchanges->calls);
    message_text_init(&exchanges->text);
    text_init(&exchanges->words);
    trace_sink_add(&world->trace, &exchanges->sink);
    traffic_listen(world, &exchanges->listener);
}

void exchanges_end(struct exchanges *exchanges)
{
    trace_sink_remove(&exchanges->world->trace, &exchanges->sink);
    traffic_listen(exchanges->world, NULL);
}

void exchanges_release(struct exchanges *exchanges)
{
    for (uint32_t i = 0; i < exchanges->streams.count; i++) {
        release_bytes(vec_at(&exchanges->streams, i));
    }
    message_text_release(&exchanges->text);
    vec_release(&exchanges->items);
    vec_release(&exchanges->streams);
    map_release(&exchanges->stream_of);
    map_release(&exchanges->calls);
    text_release(&exchanges->words);
}
