/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Names a call for the parsers: its verb, and its key, table or path (sim/spec/hop_call.h). Any
 * text is allowed, and a name is printable. It has no password, query string or SQL literal. */
#ifndef SQUALL_SIM_CALL_NAME_H
#define SQUALL_SIM_CALL_NAME_H

#include "sim/spec/hop_call.h"

#include <stddef.h>

enum call_purpose {
    PURPOSE_WORK,
    /* Pings, and the calls that set up or frame others. Their rate depends on a pool's state. */
    PURPOSE_UPKEEP,
    PURPOSE_TAKE, /* from a queue, which may be empty */
    PURPOSE_WAIT, /* likewise, but it may block */
};

enum call_storage { STORAGE_NONE, STORAGE_WRITES, STORAGE_EXPIRES };

struct call_name {
    char text[CALL_NAME_SIZE];
    enum call_purpose purpose;
    bool is_preparation;       /* of the statement with this name and purpose, which is upkeep */
    enum call_storage storage; /* of a Redis command */
    uint32_t key_place;        /* likewise: where its key is, while its arguments arrive */
    uint32_t expiry_ms;        /* that the call sets, at most STEP_EXPIRY_MS_MAX; 0: none */
    uint32_t expiry_unit_ms;   /* not 0: the argument `expiry_place` is an expiry time */
    uint64_t expiry_place;
};

/* Starts a name with the first word of the text, in capitals. Returns the text after that word. */
const char *call_name_read_verb(struct call_name *name, const char *text);
/* The same for an HTTP request. Returns the start of its path, or NULL if it has none. */
const char *call_name_read_method(struct call_name *name, const char *request_line);

/* A verb and an object, which ends at the first character that is no visible ASCII. */
struct call_name call_name_of(const char *verb, const char *object);
struct call_name call_name_of_http(const char *request_line);
struct call_name call_name_of_sql(const char *statement);
/* Only the first verb and table of some SQL. */
struct call_name call_name_of_table(const char *statement);

struct call_argument {
    const char *text;
    uint64_t index; /* 0: the command */
    bool is_last;
};

/* Pass each argument of a Redis command in turn. */
void call_name_add_redis(struct call_name *name, struct call_argument argument);

#endif
