/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Redis: RESP2, RESP3 and inline commands. Every command is a request. Published messages and other
 * pushes are no responses. Nested replies need no stack, because one count of the missing elements
 * finds their end. */
#include "sim/host/traffic/parser.h"

#include <string.h>

#define KIND_BITS    4
#define ELEMENTS_MAX (UINT64_C(1) << 27)

enum state { FIRST_LINE, ELEMENT, STRING };

/* The low bits of a tag. The high bits are the number of arguments. */
enum kind {
    KIND_PLAIN = 1,
    KIND_SUBSCRIBE,   /* each argument gets a confirmation */
    KIND_UNSUBSCRIBE, /* likewise; without arguments, each subscription gets one */
    KIND_STREAM,      /* a stream follows the reply */
    KIND_RESET,
    KIND_CLIENT,
    KIND_EXEC,
    KIND_MESSAGE, /* of a reply: a published message */
};

/* Flags of the callee's reader. */
enum flag { IS_ERROR = 1, IS_PUSH = 2, MAY_BE_PUBSUB = 4, IS_SUBSCRIBED = 8 };

/* A reader's `count` is the number of missing elements, and `index` that of complete ones. The
 * dialogue's `session` counts the confirmations that the last subscription command still gets. */

static bool is_word(const char *text, const char *word)
{
    const char *rest = parser_skip(text, word);
    return rest != NULL && (*rest == '\0' || *rest == '\r' || *rest == ' ');
}

/* Classifies the name of a command, or the first element of a reply. */
static enum kind kind_of(const char *text)
{
    static const struct {
        const char *word;
        enum kind kind;
    } words[] = {
        {"subscribe", KIND_SUBSCRIBE},
        {"psubscribe", KIND_SUBSCRIBE},
        {"ssubscribe", KIND_SUBSCRIBE},
        {"unsubscribe", KIND_UNSUBSCRIBE},
        {"punsubscribe", KIND_UNSUBSCRIBE},
        {"sunsubscribe", KIND_UNSUBSCRIBE},
        {"psync", KIND_STREAM},
        {"sync", KIND_STREAM},
        {"monitor", KIND_STREAM},
        {"reset", KIND_RESET},
        {"client", KIND_CLIENT},
        {"exec", KIND_EXEC},
        {"message", KIND_MESSAGE},
        {"pmessage", KIND_MESSAGE},
        {"smessage", KIND_MESSAGE},
        {"invalidate", KIND_MESSAGE},
    };
    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        if ((text[0] | 0x20) == words[i].word[0] && is_word(text, words[i].word)) {
            return words[i].kind;
        }
    }
    return KIND_PLAIN;
}

static bool read_length(const struct dialogue_reader *reader, uint64_t *length)
{
    const char *rest = parser_number(reader->head + 1, 10, length);
    return rest != NULL && *rest == '\0';
}

static bool ends_string(const struct dialogue_reader *reader)
{
    return reader->length > DIALOGUE_HEAD_SIZE || reader->head[reader->length - 1] == '\n';
}

/* ------------------------------------------------------------------------------------ commands */

/* CLIENT REPLY turns replies off, so they could no longer be matched with their commands. */
static bool read_inline(struct dialogue *dialogue, const char *line)
{
    uint32_t words = 0;
    for (const char *at = line + strspn(line, " "); *at != '\0'; at += strspn(at, " ")) {
        const char *word = at;
        at += strcspn(at, " ");
        call_name_add_redis(&dialogue->origin.name,
                            (struct call_argument){word, words++, *at == '\0'});
    }
    if (words > 0) {
        parser_push(dialogue, (words - 1) << KIND_BITS | kind_of(line), true);
    }
    return parser_skip(line, "client reply") == NULL;
}

static bool read_command(struct dialogue *dialogue, struct dialogue_reader *reader)
{
    uint64_t length = 0;
    switch ((enum state)reader->state) {
    case FIRST_LINE:
        if (reader->head[0] != '*') {
            return read_inline(dialogue, reader->head);
        }
        reader->index = 0;
        if (!read_length(reader, &reader->count) || reader->count > ELEMENTS_MAX) {
            return false;
        }
        parser_read_line(reader, reader->count > 0 ? ELEMENT : FIRST_LINE);
        return true;
    case ELEMENT:
        if (reader->head[0] != '$' || !read_length(reader, &length)) {
            return false;
        }
        parser_read_bytes(reader, STRING, length + 2);
        return true;
    case STRING:
        break;
    }
    if (!ends_string(reader) ||
        (reader->index == 1 && reader->kind == KIND_CLIENT && is_word(reader->head, "reply"))) {
        return false;
    }
    call_name_add_redis(&dialogue->origin.name,
                        (struct call_argument){reader->head, reader->index, reader->count == 1});
    reader->kind = reader->index++ == 0 ? kind_of(reader->head) : reader->kind;
    parser_read_line(reader, --reader->count > 0 ? ELEMENT : FIRST_LINE);
    if (reader->count == 0) {
        parser_push(dialogue, (uint32_t)(reader->index - 1) << KIND_BITS | reader->kind, true);
    }
    return true;
}

/* ------------------------------------------------------------------------------------- replies */

static enum kind pending_kind(const struct dialogue *dialogue)
{
    return (enum kind)(parser_tag(dialogue) % (1U << KIND_BITS));
}

static bool is_subscription(uint32_t kind)
{
    return kind == KIND_SUBSCRIBE || kind == KIND_UNSUBSCRIBE;
}

/* The reader holds the last element, which in a confirmation is the number of subscriptions. */
static void end_reply(struct dialogue *dialogue, struct dialogue_reader *reader)
{
    const uint32_t arguments = parser_tag(dialogue) >> KIND_BITS;
    const bool is_error = (reader->flags & IS_ERROR) != 0;
    dialogue->protocol = "redis";
    if (is_subscription(reader->kind)) {
        dialogue->pool->on_notice(
            dialogue, reader->kind == KIND_SUBSCRIBE ? DIALOGUE_SUBSCRIBED : DIALOGUE_UNSUBSCRIBED,
            &dialogue->channel);
        reader->flags =
            strcmp(reader->head, ":0") != 0 && (reader->flags & IS_PUSH) == 0 ? IS_SUBSCRIBED : 0;
        if (dialogue->session > 0) {
            dialogue->session--;
        } else if (pending_kind(dialogue) == reader->kind) {
            dialogue->session = arguments > 0 ? arguments - 1 : 0;
            parser_pop(dialogue, DIALOGUE_SUCCESS);
        }
    } else if (reader->kind == KIND_MESSAGE) {
        dialogue->pool->on_notice(dialogue, DIALOGUE_PUSHED, &dialogue->channel);
    } else if ((reader->flags & IS_PUSH) == 0) {
        if (pending_kind(dialogue) == KIND_RESET) {
            reader->flags = 0;
            dialogue->pool->on_notice(dialogue, DIALOGUE_UNSUBSCRIBED, NULL);
        }
        parser_pop(dialogue, is_error ? DIALOGUE_ERROR : DIALOGUE_SUCCESS);
    }
}

/* For other commands, a nil can be as good as a value: a cache need not regain a key. */
static bool finds_empty_queue(const struct dialogue *dialogue, const char *line)
{
    const enum call_purpose purpose =
        dialogue->first != NULL ? dialogue->first->origin.name.purpose : PURPOSE_WORK;
    return (purpose == PURPOSE_TAKE || purpose == PURPOSE_WAIT) &&
           (line[0] == '_' || strcmp(line + 1, "-1") == 0 || strcmp(line, "*0") == 0);
}

static void begin_reply(struct dialogue *dialogue, struct dialogue_reader *reader)
{
    const char type = reader->head[0];
    reader->flags &= IS_SUBSCRIBED;
    if (type == '-' || type == '!') {
        reader->flags |= IS_ERROR;
        parser_set_error(dialogue, "", type == '-' ? reader->head + 1 : "ERR");
    } else if (finds_empty_queue(dialogue, reader->head)) {
        dialogue->reply = CALL_EMPTY;
        parser_set_error(dialogue, "an empty reply", "");
    } else if (type == '>') {
        reader->flags |= IS_PUSH | MAY_BE_PUBSUB;
    } else if (type == '*' && (reader->flags != 0 || dialogue->session > 0 ||
                               is_subscription(pending_kind(dialogue)))) {
        reader->flags |= MAY_BE_PUBSUB;
    }
    reader->kind = KIND_PLAIN;
    reader->count = 1;
    reader->index = 0;
}

/* Reads the line of an element. A string continues in the next unit. */
static bool read_element(struct dialogue *dialogue, struct dialogue_reader *reader)
{
    const char type = reader->head[0];
    uint64_t length = 0;
    /* The commands of a transaction get QUEUED, and their errors are in the reply to EXEC. */
    if (type == '-' && pending_kind(dialogue) == KIND_EXEC && (reader->flags & IS_ERROR) == 0) {
        reader->flags |= IS_ERROR;
        parser_set_error(dialogue, "", reader->head + 1);
    }
    parser_read_line(reader, ELEMENT);
    if (type != '\0' && strchr("+-:_,#(", type) != NULL) {
        return true;
    }
    if (type == '\0' || strchr("$!=*~>%|", type) == NULL) {
        return false;
    }
    if (!read_length(reader, &length)) {
        return strcmp(reader->head + 1, "-1") == 0;
    }
    if (type == '$' || type == '!' || type == '=') {
        parser_read_bytes(reader, STRING, length + 2);
        return true;
    }
    /* An attribute precedes the element that it describes. */
    reader->count += type == '%' ? 2 * length : type == '|' ? 2 * length + 1 : length;
    return reader->count <= ELEMENTS_MAX;
}

static bool read_reply(struct dialogue *dialogue, struct dialogue_reader *reader)
{
    if (reader->state == FIRST_LINE) {
        if (reader->length == 0) { /* keeps a replica waiting for its snapshot */
            return true;
        }
        if (pending_kind(dialogue) == KIND_STREAM && strchr("+$", reader->head[0]) != NULL) {
            dialogue->protocol = "redis";
            parser_pop(dialogue, DIALOGUE_SUCCESS);
            parser_stop(dialogue, DIALOGUE_STREAMING);
            return true;
        }
        begin_reply(dialogue, reader);
    }
    if (reader->state == STRING) {
        if (!ends_string(reader)) {
            return false;
        }
        if (reader->index == 1 && (reader->flags & MAY_BE_PUBSUB) != 0) {
            reader->kind = kind_of(reader->head);
            if (reader->kind == KIND_MESSAGE) { /* an invalidation has no channel */
                dialogue->channel = call_name_of(CALL_VERB_PUSH, reader->head);
            }
        } else if (reader->index == 2 && reader->kind != KIND_PLAIN) { /* a channel or pattern */
            dialogue->channel = call_name_of(
                reader->kind == KIND_MESSAGE ? CALL_VERB_PUSH : "SUBSCRIBE", reader->head);
        }
    } else if (!read_element(dialogue, reader)) {
        return false;
    } else if (reader->state == STRING) {
        return true;
    }
    reader->index++;
    parser_read_line(reader, --reader->count > 0 ? ELEMENT : FIRST_LINE);
    if (reader->count == 0) {
        end_reply(dialogue, reader);
    }
    return true;
}

static void parse(struct dialogue *dialogue, enum dialogue_side side)
{
    if (!(side == DIALOGUE_CALLER ? read_command : read_reply)(dialogue,
                                                               &dialogue->readers[side])) {
        parser_stop(dialogue, DIALOGUE_OPAQUE);
    }
}

/* True for a line of text whose first word has only letters, unless it starts HTTP/2. */
static bool may_be_inline(const struct dialogue_reader *reader)
{
    size_t size = 0;
    while ((reader->head[size] | 0x20) >= 'a' && (reader->head[size] | 0x20) <= 'z') {
        size++;
    }
    return size > 0 && (size == reader->length || reader->head[size] == ' ') &&
           parser_skip(reader->head, "pri * http/") == NULL;
}

/* An inline command looks like many other text protocols, so only a reply confirms it. */
bool parser_redis_begin(struct dialogue *dialogue)
{
    const struct dialogue_reader *reader = &dialogue->readers[DIALOGUE_CALLER];
    uint64_t length = 0;
    const bool is_array = reader->head[0] == '*' && read_length(reader, &length);
    if ((!is_array && !may_be_inline(reader)) || dialogue->readers[DIALOGUE_CALLEE].length > 0) {
        return false;
    }
    dialogue->protocol = is_array ? "redis" : NULL;
    dialogue->parse = parse;
    parser_read_line(&dialogue->readers[DIALOGUE_CALLEE], FIRST_LINE);
    parse(dialogue, DIALOGUE_CALLER);
    return true;
}
