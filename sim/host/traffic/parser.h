/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What dialogue.c shares with the parsers of the protocols. A parser is called for each complete
 * unit, and selects the next one. It must not select empty units without end. */
#ifndef SQUALL_SIM_DIALOGUE_PARSER_H
#define SQUALL_SIM_DIALOGUE_PARSER_H

#include "sim/host/traffic/dialogue.h"
#include "squall.h"

#define PARSER_NO_TAG 0 /* nothing is pending */

static inline void parser_read_line(struct dialogue_reader *reader, uint32_t state)
{
    reader->is_line = true;
    reader->state = state;
}

static inline void parser_read_bytes(struct dialogue_reader *reader, uint32_t state, uint64_t size)
{
    reader->is_line = false;
    reader->wanted = size;
    reader->state = state;
}

/* The byte at an offset of the unit; 0 beyond the part that was kept. */
static inline uint32_t parser_byte(const struct dialogue_reader *reader, uint64_t at)
{
    return at < reader->length && at < DIALOGUE_HEAD_SIZE ? (uint8_t)reader->head[at] : 0;
}

/* The text from an offset of the unit on; "" beyond the part that was kept. */
static inline const char *parser_text(const struct dialogue_reader *reader, uint64_t at)
{
    return at < reader->length && at < DIALOGUE_HEAD_SIZE ? reader->head + at : "";
}

/* The tag of the oldest pending entry. */
static inline uint32_t parser_tag(const struct dialogue *dialogue)
{
    return dialogue->first != NULL ? dialogue->first->tag : PARSER_NO_TAG;
}

/* Keeps the name of a prepared statement under its id, and finds it again. */
void parser_prepare(struct dialogue *dialogue, struct sq_buffer id, struct call_name name);
struct call_name parser_statement(struct dialogue *dialogue, struct sq_buffer id);
/* Names the error of the next response: a label, and the capitals and digits that begin `code`. */
void parser_set_error(struct dialogue *dialogue, const char *label, const char *code);
/* Adds a pending request with the name in `origin`, or a marker. */
void parser_push(struct dialogue *dialogue, uint32_t tag, bool is_request);
/* Ends the oldest pending entry, if there is one. */
void parser_pop(struct dialogue *dialogue, enum dialogue_event event);
/* Stops parsing. Pending requests become untracked. */
void parser_stop(struct dialogue *dialogue, enum dialogue_mode mode);
/* Reports a refused handshake, and stops parsing. */
void parser_reject(struct dialogue *dialogue);
/* Compares with a lower-case prefix, ignoring case. Returns the rest of the text, or NULL. */
const char *parser_skip(const char *text, const char *prefix);
/* Reads 1 to 15 digits. Returns the rest of the text, or NULL. */
const char *parser_number(const char *text, uint32_t base, uint64_t *value);

/* These take the first line of the caller, and return false if it is of another protocol. */
bool parser_http_begin(struct dialogue *dialogue);
bool parser_redis_begin(struct dialogue *dialogue);
/* The caller's first byte, which is not read yet, is 0. */
void parser_postgresql_begin(struct dialogue *dialogue);
/* Takes the first 4 bytes of a callee that speaks first. */
void parser_mysql_begin(struct dialogue *dialogue);

#endif
