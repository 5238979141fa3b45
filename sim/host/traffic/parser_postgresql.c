/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * PostgreSQL's protocol version 3. The requests are Query, FunctionCall and Execute. A Sync is a
 * request only if it follows a Parse without an Execute. Any other Sync is a marker, which shows
 * how many requests the server skips after an error. */
#include "sim/host/traffic/parser.h"

#include <string.h>

#define STARTUP_HEAD_SIZE 8
#define STARTUP_SIZE_MAX  10000
#define HEAD_SIZE         5
#define CODE_CANCEL       80877102
#define CODE_SSL          80877103
#define CODE_GSS          80877104

enum state { STARTUP_HEAD, STARTUP_BODY, ENCRYPTION_REPLY, HEAD, BODY };
enum tag { TAG_QUERY = 1, TAG_EXECUTE, TAG_SYNC };

/* Flags in the dialogue's `session`. A reader's `kind` is the type of its message. */
enum flag {
    IS_READY = 1,     /* the startup is complete */
    HAS_ERROR = 2,    /* since the last ReadyForQuery */
    HAS_PARSE = 4,    /* since the last Execute or Sync */
    IS_COPYING = 8,   /* the server ignores Sync until the end of COPY FROM STDIN */
    IGNORES_SYNC = 16 /* that also applies to the Sync after the oldest Execute */
};

static uint32_t integer_at(const struct dialogue_reader *reader, uint64_t at)
{
    return parser_byte(reader, at) << 24 | parser_byte(reader, at + 1) << 16 |
           parser_byte(reader, at + 2) << 8 | parser_byte(reader, at + 3);
}

static bool has(const struct dialogue *dialogue, enum flag flag)
{
    return (dialogue->session & flag) != 0;
}

static void clear(struct dialogue *dialogue, uint64_t flags)
{
    dialogue->session &= ~flags;
}

static bool read_startup(struct dialogue *dialogue, struct dialogue_reader *reader)
{
    const uint32_t length = integer_at(reader, 0);
    const uint32_t code = integer_at(reader, 4);
    struct dialogue_reader *callee = &dialogue->readers[DIALOGUE_CALLEE];
    if (length < STARTUP_HEAD_SIZE || length > STARTUP_SIZE_MAX || callee->length > 0) {
        return false;
    }
    if (code == CODE_SSL || code == CODE_GSS) {
        parser_read_bytes(callee, ENCRYPTION_REPLY, 1);
    } else if (code == CODE_CANCEL) {
        parser_stop(dialogue, DIALOGUE_STREAMING);
    } else if (code >> 16 == 3) {
        parser_read_bytes(reader, STARTUP_BODY, length - STARTUP_HEAD_SIZE);
    } else {
        return false;
    }
    dialogue->protocol = "postgresql";
    return true;
}

static void follow_channel(struct dialogue *dialogue, const struct call_name *name)
{
    const char *ended = parser_skip(name->text, "unlisten ");
    if (parser_skip(name->text, "listen ") != NULL) {
        dialogue->pool->on_notice(dialogue, DIALOGUE_SUBSCRIBED, name);
    } else if (ended != NULL) {
        const struct call_name subscription = call_name_of("LISTEN", ended);
        dialogue->pool->on_notice(dialogue, DIALOGUE_UNSUBSCRIBED, &subscription);
    } else if (strcmp(name->text, "UNLISTEN") == 0) {
        dialogue->pool->on_notice(dialogue, DIALOGUE_UNSUBSCRIBED, NULL);
    }
}

/* A driver may restore all its subscriptions in one query. */
static void read_query(struct dialogue *dialogue, const char *query)
{
    struct call_name name = dialogue->origin.name = call_name_of_sql(query);
    while (name.purpose == PURPOSE_UPKEEP) {
        follow_channel(dialogue, &name);
        query = strchr(query, ';');
        if (query == NULL) {
            return;
        }
        name = call_name_of_sql(++query);
    }
}

/* Parse begins with a statement's id and its text, and Bind with a portal and that id. Drivers
 * execute the portal that they have bound last. */
static void name_request(struct dialogue *dialogue, uint32_t type)
{
    const struct dialogue_reader *reader = &dialogue->readers[DIALOGUE_CALLER];
    const struct sq_buffer first = {reader->head, strlen(reader->head)};
    const char *second = parser_text(reader, first.size + 1);
    struct call_name *name = &dialogue->origin.name;
    if (type == 'Q') {
        read_query(dialogue, reader->head);
    } else if (type == 'F') {
        *name = call_name_of("CALL", "");
    } else if (type == 'P') {
        parser_prepare(dialogue, first, call_name_of_sql(second));
        *name = (struct call_name){.purpose = PURPOSE_UPKEEP};
    } else if (type == 'B') {
        *name = parser_statement(dialogue, (struct sq_buffer){second, strlen(second)});
    } else if (type == 'E') {
        follow_channel(dialogue, name);
    }
}

static void on_caller_message(struct dialogue *dialogue, uint32_t type)
{
    name_request(dialogue, type);
    if (type == 'Q' || type == 'F') {
        parser_push(dialogue, TAG_QUERY, true);
    } else if (type == 'P') {
        dialogue->session |= HAS_PARSE;
    } else if (type == 'E') {
        clear(dialogue, HAS_PARSE);
        parser_push(dialogue, TAG_EXECUTE, true);
    } else if (type == 'S' && !has(dialogue, IS_COPYING)) {
        parser_push(dialogue, TAG_SYNC, has(dialogue, HAS_PARSE));
        clear(dialogue, HAS_PARSE);
    } else if (type == 'c' || type == 'f') {
        clear(dialogue, IS_COPYING);
    }
}

static void end_execute(struct dialogue *dialogue, enum dialogue_event event)
{
    if (parser_tag(dialogue) == TAG_EXECUTE) {
        parser_pop(dialogue, event);
        if (has(dialogue, IGNORES_SYNC)) {
            parser_pop(dialogue, event);
        }
    }
    clear(dialogue, IS_COPYING | IGNORES_SYNC);
}

static void on_ready(struct dialogue *dialogue)
{
    const bool has_error = has(dialogue, HAS_ERROR);
    while (has_error && parser_tag(dialogue) == TAG_EXECUTE) {
        parser_pop(dialogue, DIALOGUE_ERROR);
    }
    if (has(dialogue, IS_READY) && parser_tag(dialogue) != TAG_EXECUTE) {
        parser_pop(dialogue, has_error ? DIALOGUE_ERROR : DIALOGUE_SUCCESS);
    }
    dialogue->session |= IS_READY;
    clear(dialogue, HAS_ERROR);
}

/* Each field of an ErrorResponse is a letter and a string. */
static const char *find_sqlstate(const struct dialogue_reader *reader)
{
    uint64_t at = 0;
    while (parser_byte(reader, at) != 0 && parser_byte(reader, at) != 'C') {
        at += strlen(parser_text(reader, at)) + 1;
    }
    return parser_text(reader, at + 1);
}

static void on_callee_message(struct dialogue *dialogue, uint32_t type)
{
    const struct dialogue_reader *reader = &dialogue->readers[DIALOGUE_CALLEE];
    if (type == 'Z') {
        on_ready(dialogue);
    } else if (type == 'E' && !has(dialogue, IS_READY)) {
        parser_reject(dialogue);
    } else if (type == 'E') {
        dialogue->session |= HAS_ERROR;
        parser_set_error(dialogue, "SQLSTATE ", find_sqlstate(reader));
        end_execute(dialogue, DIALOGUE_ERROR);
    } else if (type == 'A') { /* a notification has a process ID, and then its channel */
        const struct call_name name = call_name_of(CALL_VERB_PUSH, parser_text(reader, 4));
        dialogue->pool->on_notice(dialogue, DIALOGUE_PUSHED, &name);
    } else if (type == 'C' || type == 'I' || type == 's') {
        end_execute(dialogue, DIALOGUE_SUCCESS);
    } else if (type == 'G') {
        const struct dialogue_pending *next =
            parser_tag(dialogue) == TAG_EXECUTE ? dialogue->first->next : NULL;
        dialogue->session |= IS_COPYING | (next != NULL && !next->is_request ? IGNORES_SYNC : 0);
    } else if (type == 'W') { /* CopyBothResponse starts replication */
        parser_pop(dialogue, DIALOGUE_SUCCESS);
        parser_stop(dialogue, DIALOGUE_STREAMING);
    }
}

static bool read_head(struct dialogue_reader *reader, enum dialogue_side side)
{
    static const char *const types[] = {"QPBEDCSHFXdcfp", "RSKZTDCEINAGHWVdcnstv123"};
    const uint32_t length = integer_at(reader, 1);
    reader->kind = parser_byte(reader, 0);
    if (reader->kind == 0 || strchr(types[side], (int)reader->kind) == NULL || length < 4 ||
        length > INT32_MAX) {
        return false;
    }
    parser_read_bytes(reader, BODY, length - 4);
    return true;
}

static void parse(struct dialogue *dialogue, enum dialogue_side side)
{
    struct dialogue_reader *reader = &dialogue->readers[side];
    bool is_valid = true;
    switch ((enum state)reader->state) {
    case STARTUP_HEAD:
        is_valid = read_startup(dialogue, reader);
        break;
    case STARTUP_BODY:
        parser_read_bytes(reader, HEAD, HEAD_SIZE);
        break;
    case ENCRYPTION_REPLY:
        parser_read_bytes(reader, HEAD, HEAD_SIZE);
        if (reader->head[0] == 'E') { /* the server could not start a backend */
            parser_reject(dialogue);
        } else {
            is_valid = reader->head[0] == 'N';
        }
        break;
    case HEAD:
        is_valid = read_head(reader, side);
        break;
    case BODY:
        parser_read_bytes(reader, HEAD, HEAD_SIZE);
        (side == DIALOGUE_CALLER ? on_caller_message : on_callee_message)(dialogue, reader->kind);
        break;
    }
    if (!is_valid) {
        parser_stop(dialogue, DIALOGUE_OPAQUE);
    }
}

void parser_postgresql_begin(struct dialogue *dialogue)
{
    dialogue->parse = parse;
    parser_read_bytes(&dialogue->readers[DIALOGUE_CALLER], STARTUP_HEAD, STARTUP_HEAD_SIZE);
    parser_read_bytes(&dialogue->readers[DIALOGUE_CALLEE], HEAD, HEAD_SIZE);
}
