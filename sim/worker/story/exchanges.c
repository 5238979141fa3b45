/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Attempts and the calls of models come from the trace. Requests between programs come from the
 * taps of traffic.h, which also supply the request line and the status of an HTTP attempt. */
#include "sim/worker/story/exchanges.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/core/net.h"
#include "sim/worker/trace_format.h"

#include <string.h>

#define HEAD_SIZE 160
#define SQL_HEADER_BYTES                                                                           \
    5 /* type and length in PostgreSQL; length, number and command in MySQL                        \
       */

struct head {
    char bytes[HEAD_SIZE];
    size_t size;
};

struct stream {
    uint32_t opening; /* the connection's own exchange, while that is open */
    uint32_t first;   /* the oldest and the newest pending request */
    uint32_t last;
    uint32_t attempt; /* of a built-in client: the attempt that used the connection last */
    struct head sent; /* the start of the latest message in each direction */
    struct head received;
};

static struct exchange *item_at(struct exchanges *exchanges, uint32_t index)
{
    return vec_at(&exchanges->items, index);
}

static uint32_t begin(struct exchanges *exchanges, uint32_t caller, uint32_t callee)
{
    const struct world *world = exchanges->world;
    const int64_t now_ns = world_now(world);
    if (now_ns < exchanges->from_ns || now_ns > exchanges->until_ns ||
        exchanges->items.count == EXCHANGES_MAX) {
        return EXCHANGE_NONE;
    }
    const struct exchange exchange = {.start_ns = now_ns,
                                      .end_ns = INT64_MAX,
                                      .order = world->trace.count,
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
    exchange->end_ns = world_now(exchanges->world);
}

/* --------------------------------------------------------------------------------------- texts */

static bool is_protocol(const struct traffic_note *note, const char *name)
{
    return note->protocol != NULL && strcmp(note->protocol, name) == 0;
}

/* Copies printable ASCII. Each run of other bytes becomes one space. */
static void copy_excerpt(char out[EXCHANGE_TEXT_SIZE], const char *data, size_t size)
{
    static const char more[] = "...";
    size_t length = 0;
    bool has_gap = false;
    for (size_t i = 0; i < size; i++) {
        if (data[i] <= ' ' || data[i] > '~') {
            has_gap = length > 0;
            continue;
        }
        if (length + 1 + sizeof(more) >= EXCHANGE_TEXT_SIZE) {
            memcpy(out + length, more, sizeof(more));
            return;
        }
        if (has_gap) {
            out[length++] = ' ';
        }
        out[length++] = data[i];
        has_gap = false;
    }
    out[length] = '\0';
}

static size_t length_before(const char *data, size_t size, const char *end)
{
    const char *found = memmem(data, size, end, strlen(end));
    return found != NULL ? (size_t)(found - data) : size;
}

/* Overwrites the lines with the counts and lengths of a Redis command. */
static void blank_lengths(struct head *head)
{
    for (size_t at = 0; at < head->size;) {
        const size_t length = length_before(head->bytes + at, head->size - at, "\n");
        if (head->bytes[at] == '*' || head->bytes[at] == '$') {
            memset(head->bytes + at, ' ', length);
        }
        at += length + 1;
    }
}

static void describe_request(const struct traffic_note *note, struct head head, char *out)
{
    size_t start = 0;
    if (is_protocol(note, "http")) {
        head.size = length_before(head.bytes, head.size, " HTTP/1.");
    } else if (is_protocol(note, "redis")) {
        blank_lengths(&head);
    } else if (head.size >= SQL_HEADER_BYTES) {
        start = SQL_HEADER_BYTES;
    }
    copy_excerpt(out, head.bytes + start, head.size - start);
}

/* Only HTTP has a description of a success. */
static void describe_response(const struct traffic_note *note, const struct head *head, char *out)
{
    static const char version[] = "HTTP/1.1";
    const bool is_http = is_protocol(note, "http");
    size_t start = is_http && head->size >= sizeof(version) ? sizeof(version) : 0;
    if (!is_http && note->event == DIALOGUE_SUCCESS) {
        return;
    }
    const char *field =
        is_protocol(note, "postgresql") ? memmem(head->bytes, head->size, "\0M", 2) : NULL;
    start = field != NULL ? (size_t)(field + 2 - head->bytes) : start;
    const char *text = head->bytes + start;
    copy_excerpt(out, text,
                 field != NULL ? strnlen(text, head->size - start)
                               : length_before(text, head->size - start, "\r\n"));
}

/* An HTTP body or header field must not replace the start line. */
static void keep_head(struct head *head, const struct traffic_note *note)
{
    const char *data = note->data;
    const size_t line = length_before(data, note->size, "\r\n");
    if (!is_protocol(note, "http") || length_before(data, line, "HTTP/1.") < line) {
        head->size = note->size < HEAD_SIZE ? note->size : HEAD_SIZE;
        memcpy(head->bytes, data, head->size);
    }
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
    copy_excerpt(exchange->request, text_of(words), words->length);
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
        copy_excerpt(exchange->response, text_of(words), words->length);
        return;
    }
    if (exchange->result == EXCHANGE_LOST) {
        exchange->result = EXCHANGE_OPEN;
        exchange->response[0] = '\0';
    }
    if (packet->kind == PACKET_REPLY) {
        if (exchange->response[0] == '\0') {
            trace_add_status(words, exchanges->world, packet);
            copy_excerpt(exchange->response, text_of(words), words->length);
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

static void on_record(struct trace_sink *sink, uint64_t number, const struct trace_record *record,
                      const void *subject)
{
    struct exchanges *exchanges = CONTAINER_OF(sink, struct exchanges, sink);
    const struct packet *packet = subject;
    (void)number;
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

/* NULL: the connection has nothing to record. */
static struct stream *find_stream(struct exchanges *exchanges, const struct traffic_note *note)
{
    const uint64_t *index = map_find(&exchanges->stream_of, note->connection);
    const int64_t now_ns = world_now(exchanges->world);
    if (index != NULL) {
        return vec_at(&exchanges->streams, (uint32_t)*index);
    }
    if (now_ns < exchanges->from_ns || now_ns > exchanges->until_ns ||
        exchanges->streams.count == EXCHANGES_MAX) {
        return NULL;
    }
    map_put(&exchanges->stream_of, note->connection, exchanges->streams.count);
    struct stream *stream = vec_push(&exchanges->streams);
    stream->opening = stream->first = stream->last = stream->attempt = EXCHANGE_NONE;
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
                         const struct traffic_note *note)
{
    const uint32_t index = begin_on(exchanges, note);
    end_opening(exchanges, stream, EXCHANGE_OK);
    if (index != EXCHANGE_NONE) {
        describe_request(note, stream->sent, item_at(exchanges, index)->request);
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
    if (note->event == DIALOGUE_REQUEST) {
        push_request(exchanges, stream, note);
    } else if (note->event == DIALOGUE_REJECTED) {
        if (stream->opening != EXCHANGE_NONE) {
            describe_response(note, &stream->received,
                              item_at(exchanges, stream->opening)->response);
        }
        end_opening(exchanges, stream, EXCHANGE_ERROR);
    } else if (stream->first != EXCHANGE_NONE &&
               item_at(exchanges, stream->first)->start_ns == note->sent_ns) {
        struct exchange *exchange = item_at(exchanges, stream->first);
        if (note->event == DIALOGUE_SUCCESS || note->event == DIALOGUE_ERROR) {
            describe_response(note, &stream->received, exchange->response);
        }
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
        describe_request(note, stream->sent, attempt->request);
    } else if (note->event == DIALOGUE_SUCCESS || note->event == DIALOGUE_ERROR) {
        describe_response(note, &stream->received, attempt->response);
    } else if (note->event == DIALOGUE_BROKEN) {
        (void)snprintf(attempt->response, sizeof(attempt->response), EXCHANGE_BROKEN_TEXT);
    }
}

static enum exchange_result result_of_close(const struct stream *stream,
                                            const struct traffic_note *note)
{
    return note->kind == TRAFFIC_UNOPENED                   ? EXCHANGE_UNOPENED
           : stream->sent.size + stream->received.size == 0 ? EXCHANGE_UNUSED
           : note->protocol == NULL                         ? EXCHANGE_UNPARSED
           : note->kind == TRAFFIC_BROKEN                   ? EXCHANGE_BROKEN
                                                            : EXCHANGE_ABANDONED;
}

static void on_note(struct traffic_listener *listener, const struct traffic_note *note)
{
    struct exchanges *exchanges = CONTAINER_OF(listener, struct exchanges, listener);
    struct stream *stream =
        exchanges->world->trace.is_starting ? NULL : find_stream(exchanges, note);
    if (stream == NULL) {
        return;
    }
    switch (note->kind) {
    case TRAFFIC_OPENING:
        stream->opening = begin_on(exchanges, note);
        return;
    case TRAFFIC_SENT:
        keep_head(&stream->sent, note);
        return;
    case TRAFFIC_RECEIVED:
        keep_head(&stream->received, note);
        return;
    case TRAFFIC_DIALOGUE:
        (note->is_built_in ? on_client : on_dialogue)(exchanges, stream, note);
        return;
    case TRAFFIC_UNOPENED:
    case TRAFFIC_BROKEN:
    case TRAFFIC_CLOSED:
        end_opening(exchanges, stream, result_of_close(stream, note));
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
    vec_release(&exchanges->items);
    vec_release(&exchanges->streams);
    map_release(&exchanges->stream_of);
    map_release(&exchanges->calls);
    text_release(&exchanges->words);
}
