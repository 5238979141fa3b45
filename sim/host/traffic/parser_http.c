/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * HTTP/1.0 and HTTP/1.1 (RFC 9112). A request counts at the end of its header, because the server
 * may respond before it has read the body. */
#include "sim/host/traffic/parser.h"

#include <stdio.h>
#include <string.h>

enum state { START_LINE, HEADER, BODY, CHUNK_SIZE, CHUNK_DATA, CHUNK_END, TRAILER };
enum tag { TAG_PLAIN = 1, TAG_HEAD, TAG_CONNECT };
enum flag { HAS_LENGTH = 1, IS_CHUNKED = 2, IS_WEBSOCKET = 4 };

/* A reader's `kind` is the tag of a request or the status of a response. Its `count` is the
 * Content-Length. */

static bool is_request_line(const struct dialogue_reader *reader)
{
    static const char version[] = " HTTP/1.";
    const size_t size = sizeof(version); /* with the minor version */
    const char *end = reader->tail + DIALOGUE_TAIL_SIZE - (reader->consumed - reader->length);
    return reader->length > size && memcmp(end - size, version, size - 1) == 0 &&
           reader->head[0] >= 'A' && reader->head[0] <= 'Z';
}

static bool read_start_line(struct dialogue *dialogue, enum dialogue_side side)
{
    struct dialogue_reader *reader = &dialogue->readers[side];
    uint64_t status = 0;
    reader->flags = 0;
    reader->count = 0;
    parser_read_line(reader, HEADER);
    if (side == DIALOGUE_CALLER) {
        reader->kind = parser_skip(reader->head, "head ") != NULL      ? TAG_HEAD
                       : parser_skip(reader->head, "connect ") != NULL ? TAG_CONNECT
                                                                       : TAG_PLAIN;
        dialogue->origin.name = call_name_of_http(reader->head);
        return is_request_line(reader);
    }
    const char *rest = parser_skip(reader->head, "http/1.");
    if (rest == NULL || rest[0] == '\0' || rest[1] != ' ' ||
        parser_number(rest + 2, 10, &status) == NULL || status < 100 || status > 999) {
        return false;
    }
    reader->kind = (uint32_t)status;
    return true;
}

/* The value of a header field with this name and colon, or NULL. */
static const char *value_of(const struct dialogue_reader *reader, const char *name)
{
    const char *value = parser_skip(reader->head, name);
    return value != NULL ? value + strspn(value, " \t") : NULL;
}

static bool read_field(struct dialogue_reader *reader)
{
    const char *value = value_of(reader, "content-length:");
    if (value != NULL) {
        reader->flags |= HAS_LENGTH;
        return parser_number(value, 10, &reader->count) != NULL;
    }
    for (value = value_of(reader, "transfer-encoding:"); value != NULL && *value != '\0'; value++) {
        reader->flags |= parser_skip(value, "chunked") != NULL ? IS_CHUNKED : 0;
    }
    value = value_of(reader, "upgrade:");
    reader->flags |= value != NULL && parser_skip(value, "websocket") != NULL ? IS_WEBSOCKET : 0;
    return true;
}

static void end_message(struct dialogue *dialogue, enum dialogue_side side)
{
    parser_read_line(&dialogue->readers[side], START_LINE);
    if (side == DIALOGUE_CALLEE && dialogue->partial != DIALOGUE_ABANDONED) {
        parser_pop(dialogue, dialogue->partial);
    }
}

/* A missing resource and a lost race for one are regular answers of a healthy service. */
static enum call_class class_of(uint32_t status)
{
    const bool is_missing = status == 404 || status == 410;
    const bool is_contended = status == 409 || status == 412 || status == 423;
    if (status < 300 || status == 304) {
        return CALL_GOOD;
    }
    return status < 400 || is_missing || is_contended ? CALL_EMPTY : CALL_FAILED;
}

/* Returns false if the response has no body. A response without a request, such as a 408 on an idle
 * connection, has no event. */
static bool begin_response(struct dialogue *dialogue)
{
    const struct dialogue_reader *reader = &dialogue->readers[DIALOGUE_CALLEE];
    const uint32_t status = reader->kind;
    const uint32_t tag = parser_tag(dialogue);
    if (status == 101 || (tag == TAG_CONNECT && status / 100 == 2)) {
        parser_pop(dialogue, DIALOGUE_SUCCESS);
        parser_stop(dialogue,
                    (reader->flags & IS_WEBSOCKET) != 0 ? DIALOGUE_STREAMING : DIALOGUE_OPAQUE);
        return false;
    }
    if (status >= 200 && tag != PARSER_NO_TAG) {
        dialogue->partial = status >= 500 || status == 429 ? DIALOGUE_ERROR : DIALOGUE_SUCCESS;
        dialogue->reply = class_of(status);
        if (dialogue->reply != CALL_GOOD) {
            (void)snprintf(dialogue->error, sizeof(dialogue->error), "HTTP %u", status);
        }
    }
    return status >= 200 && status != 204 && status != 304 && tag != TAG_HEAD;
}

static void end_header(struct dialogue *dialogue, enum dialogue_side side)
{
    struct dialogue_reader *reader = &dialogue->readers[side];
    if (side == DIALOGUE_CALLER) {
        parser_push(dialogue, reader->kind, true);
    } else if (!begin_response(dialogue)) {
        end_message(dialogue, side);
        return;
    }
    if ((reader->flags & IS_CHUNKED) != 0) {
        parser_read_line(reader, CHUNK_SIZE);
    } else if ((reader->flags & HAS_LENGTH) != 0 || side == DIALOGUE_CALLER) {
        parser_read_bytes(reader, BODY, reader->count);
    } else {
        dialogue->ends_with_close = dialogue->partial != DIALOGUE_ABANDONED;
        parser_read_bytes(reader, BODY, UINT64_MAX);
    }
}

static bool read_chunk_size(struct dialogue_reader *reader)
{
    uint64_t size = 0;
    const char *rest = parser_number(reader->head, 16, &size);
    if (size > 0) {
        parser_read_bytes(reader, CHUNK_DATA, size);
    } else {
        parser_read_line(reader, TRAILER);
    }
    return rest != NULL && strchr("; \t", *rest) != NULL;
}

static void parse(struct dialogue *dialogue, enum dialogue_side side)
{
    struct dialogue_reader *reader = &dialogue->readers[side];
    const bool is_empty = reader->length == 0;
    bool is_valid = true;
    switch ((enum state)reader->state) {
    case START_LINE:
        is_valid = is_empty || read_start_line(dialogue, side);
        break;
    case HEADER:
        if (is_empty) {
            end_header(dialogue, side);
        } else {
            is_valid = read_field(reader);
        }
        break;
    case BODY:
        end_message(dialogue, side);
        break;
    case CHUNK_SIZE:
        is_valid = read_chunk_size(reader);
        break;
    case CHUNK_DATA:
        parser_read_line(reader, CHUNK_END);
        break;
    case CHUNK_END:
        is_valid = is_empty;
        parser_read_line(reader, CHUNK_SIZE);
        break;
    case TRAILER:
        if (is_empty) {
            end_message(dialogue, side);
        }
        break;
    }
    if (!is_valid) {
        parser_stop(dialogue, DIALOGUE_OPAQUE);
    }
}

bool parser_http_begin(struct dialogue *dialogue)
{
    if (!is_request_line(&dialogue->readers[DIALOGUE_CALLER]) ||
        dialogue->readers[DIALOGUE_CALLEE].length > 0) {
        return false;
    }
    dialogue->protocol = "http";
    dialogue->parse = parse;
    parser_read_line(&dialogue->readers[DIALOGUE_CALLEE], START_LINE);
    parse(dialogue, DIALOGUE_CALLER);
    return true;
}
