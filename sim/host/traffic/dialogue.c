/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Cuts the streams into units, chooses the parser, and keeps the queue of pending requests. */
#include "sim/host/traffic/dialogue.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/host/traffic/parser.h"

#include <stdio.h>
#include <string.h>

#define GREETING_SIZE  4
#define DIGITS_MAX     15
#define STATEMENTS_MAX 1024 /* of a connection; the caches of drivers are smaller */

void dialogue_init(struct dialogue *dialogue, struct dialogue_pool *pool)
{
    *dialogue = (struct dialogue){.pool = pool, .partial = DIALOGUE_ABANDONED};
    parser_read_line(&dialogue->readers[DIALOGUE_CALLER], 0);
    parser_read_bytes(&dialogue->readers[DIALOGUE_CALLEE], 0, GREETING_SIZE);
}

/* NULL: the pool is exhausted, which stops the parser. */
static struct dialogue_pending *take_entry(struct dialogue *dialogue)
{
    struct dialogue_pool *pool = dialogue->pool;
    struct dialogue_pending *entry = pool->unused;
    if (entry != NULL) {
        pool->unused = entry->next;
    } else if (pool->count < DIALOGUE_PENDING_MAX) {
        entry = arena_alloc(pool->arena, sizeof(*entry));
        pool->count++;
    } else {
        parser_stop(dialogue, DIALOGUE_OPAQUE);
    }
    return entry;
}

/* Moves the entry at `link` to the front of a list. */
static void move_entry(struct dialogue_pending **link, struct dialogue_pending **list)
{
    struct dialogue_pending *entry = *link;
    *link = entry->next;
    entry->next = *list;
    *list = entry;
}

void dialogue_release(struct dialogue *dialogue)
{
    ASSERT(dialogue->first == NULL);
    while (dialogue->statements != NULL) {
        move_entry(&dialogue->statements, &dialogue->pool->unused);
    }
}

/* --------------------------------------------------------------------------------- for parsers */

/* NULL: it is unknown. That also makes room for it. */
static struct dialogue_pending *find_statement(struct dialogue *dialogue, uint32_t tag)
{
    struct dialogue_pending **link = &dialogue->statements;
    for (uint32_t count = 1; *link != NULL; link = &(*link)->next, count++) {
        if ((*link)->tag == tag) {
            move_entry(link, &dialogue->statements);
            return dialogue->statements;
        }
        if (count == STATEMENTS_MAX) {
            move_entry(link, &dialogue->pool->unused);
            break;
        }
    }
    return NULL;
}

void parser_prepare(struct dialogue *dialogue, struct sq_buffer id, struct call_name name)
{
    const uint32_t tag = (uint32_t)hash_bytes(id.data, id.size);
    if (find_statement(dialogue, tag) == NULL) {
        struct dialogue_pending *added = take_entry(dialogue);
        if (added == NULL) {
            return;
        }
        *added = (struct dialogue_pending){.next = dialogue->statements, .tag = tag};
        dialogue->statements = added;
    }
    dialogue->statements->origin.name = name;
}

struct call_name parser_statement(struct dialogue *dialogue, struct sq_buffer id)
{
    const struct dialogue_pending *statement =
        find_statement(dialogue, (uint32_t)hash_bytes(id.data, id.size));
    return statement != NULL ? statement->origin.name : call_name_of("EXECUTE", "");
}

void parser_set_error(struct dialogue *dialogue, const char *label, const char *code)
{
    const size_t length = strspn(code, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789");
    (void)snprintf(dialogue->error, sizeof(dialogue->error), "%s%.*s", label, (int)length, code);
}

void parser_push(struct dialogue *dialogue, uint32_t tag, bool is_request)
{
    struct dialogue_pool *pool = dialogue->pool;
    struct dialogue_pending *pending = take_entry(dialogue);
    ASSERT(tag != PARSER_NO_TAG);
    if (pending == NULL) {
        return;
    }
    *pending = (struct dialogue_pending){NULL, dialogue->origin, tag, is_request};
    *(dialogue->first == NULL ? &dialogue->first : &dialogue->last->next) = pending;
    dialogue->last = pending;
    if (is_request) {
        pool->on_event(dialogue, DIALOGUE_REQUEST, &pending->origin);
    }
}

void parser_pop(struct dialogue *dialogue, enum dialogue_event event)
{
    struct dialogue_pending *pending = dialogue->first;
    dialogue->partial = DIALOGUE_ABANDONED;
    if (pending != NULL) {
        if (pending->is_request) {
            dialogue->pool->on_event(dialogue, event, &pending->origin);
        }
        move_entry(&dialogue->first, &dialogue->pool->unused);
    }
    dialogue->reply = CALL_GOOD;
    dialogue->error[0] = '\0';
}

static void pop_all(struct dialogue *dialogue, enum dialogue_event event)
{
    while (dialogue->first != NULL) {
        parser_pop(dialogue, event);
    }
}

void parser_stop(struct dialogue *dialogue, enum dialogue_mode mode)
{
    ASSERT(mode != DIALOGUE_PARSING);
    dialogue->mode = mode;
    pop_all(dialogue, DIALOGUE_UNTRACKED);
}

void parser_reject(struct dialogue *dialogue)
{
    dialogue->pool->on_event(dialogue, DIALOGUE_REJECTED, &dialogue->origin);
    dialogue->is_rejected = true;
    pop_all(dialogue, DIALOGUE_BROKEN);
    parser_stop(dialogue, DIALOGUE_STREAMING);
}

static char lower(char letter)
{
    return (char)(letter >= 'A' && letter <= 'Z' ? letter - 'A' + 'a' : letter);
}

const char *parser_skip(const char *text, const char *prefix)
{
    while (*prefix != '\0' && lower(*text) == *prefix) {
        text++;
        prefix++;
    }
    return *prefix == '\0' ? text : NULL;
}

const char *parser_number(const char *text, uint32_t base, uint64_t *value)
{
    uint32_t count = 0;
    for (*value = 0; count <= DIGITS_MAX; count++) {
        const char letter = lower(text[count]);
        const uint32_t digit = letter >= '0' && letter <= '9' ? (uint32_t)(letter - '0')
                               : letter >= 'a'                ? (uint32_t)(letter - 'a') + 10
                                                              : base;
        if (digit >= base) {
            return count > 0 ? text + count : NULL;
        }
        *value = *value * base + digit;
    }
    return NULL;
}

/* ------------------------------------------------------------------------------------- reading */

/* HTTP and Redis servers speak first only to turn a caller away, or to end an idle connection. */
static void detect(struct dialogue *dialogue, enum dialogue_side side)
{
    const char *head = dialogue->readers[side].head;
    if (side == DIALOGUE_CALLER) {
        if (!parser_http_begin(dialogue) && !parser_redis_begin(dialogue)) {
            parser_stop(dialogue, DIALOGUE_OPAQUE);
        }
    } else if (strcmp(head, "-ERR") == 0 || strcmp(head, "-DEN") == 0) {
        parser_reject(dialogue);
    } else if (strcmp(head, "HTTP") == 0) {
        parser_stop(dialogue, DIALOGUE_STREAMING);
    } else {
        parser_mysql_begin(dialogue);
    }
}

/* A binary protocol may never send a line break, so its first byte has to decide. */
static void peek(struct dialogue *dialogue, char first)
{
    if (first == '\0') {
        parser_postgresql_begin(dialogue);
    } else if (first != '*' && (lower(first) < 'a' || lower(first) > 'z')) {
        parser_stop(dialogue, DIALOGUE_OPAQUE);
    }
}

static void keep(struct dialogue_reader *reader, const char *data, size_t size)
{
    if (reader->length < DIALOGUE_HEAD_SIZE) {
        const size_t room = DIALOGUE_HEAD_SIZE - reader->length;
        memcpy(reader->head + reader->length, data, size < room ? size : room);
    }
    reader->length += size;
    reader->consumed += size;
}

/* Moves the next bytes of the unit to the reader. True: the unit is complete. */
static bool take(struct dialogue_reader *reader, const char **data, const char *end)
{
    const char *start = *data;
    size_t size = (size_t)(end - start);
    if (!reader->is_line) {
        size = reader->wanted - reader->length < size ? reader->wanted - reader->length : size;
        keep(reader, start, size);
        *data += size;
        return reader->length == reader->wanted;
    }
    const char *newline = memchr(start, '\n', size);
    size = newline != NULL ? (size_t)(newline + 1 - start) : size;
    keep(reader, start, size);
    *data += size;
    const size_t fresh = size < DIALOGUE_TAIL_SIZE ? size : DIALOGUE_TAIL_SIZE;
    memmove(reader->tail, reader->tail + fresh, DIALOGUE_TAIL_SIZE - fresh);
    memcpy(reader->tail + DIALOGUE_TAIL_SIZE - fresh, *data - fresh, fresh);
    if (newline != NULL) {
        reader->length -=
            reader->length > 1 && reader->tail[DIALOGUE_TAIL_SIZE - 2] == '\r' ? 2 : 1;
    }
    return newline != NULL;
}

uint64_t dialogue_feed(struct dialogue *dialogue, enum dialogue_side side, const void *data,
                       size_t size)
{
    struct dialogue_reader *reader = &dialogue->readers[side];
    const char *at = data;
    const char *end = at + size;
    uint64_t last_size = 0; /* of the unit that stopped the parser */
    if (dialogue->parse == NULL && dialogue->mode == DIALOGUE_PARSING && side == DIALOGUE_CALLER &&
        reader->length == 0 && size > 0) {
        peek(dialogue, *at);
    }
    while (dialogue->mode == DIALOGUE_PARSING && take(reader, &at, end)) {
        reader->head[reader->length < DIALOGUE_HEAD_SIZE ? reader->length : DIALOGUE_HEAD_SIZE] = 0;
        dialogue->unread = (size_t)(end - at);
        (dialogue->parse != NULL ? dialogue->parse : detect)(dialogue, side);
        dialogue->unread = 0;
        last_size = reader->consumed;
        reader->length = 0;
        reader->consumed = 0;
    }
    return dialogue->mode == DIALOGUE_OPAQUE ? last_size + (uint64_t)(end - at) : 0;
}

void dialogue_close(struct dialogue *dialogue, enum dialogue_side side)
{
    if (side == DIALOGUE_CALLER || dialogue->ends_with_close) {
        parser_pop(dialogue, dialogue->partial);
    }
    dialogue->ends_with_close = false;
    pop_all(dialogue, side == DIALOGUE_CALLER ? DIALOGUE_ABANDONED : DIALOGUE_BROKEN);
}

void dialogue_break(struct dialogue *dialogue)
{
    dialogue->ends_with_close = false;
    pop_all(dialogue, DIALOGUE_BROKEN);
}
