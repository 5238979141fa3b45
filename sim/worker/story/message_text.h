/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Describes a request or a response of HTTP, Redis, PostgreSQL or MySQL in one line. Any bytes are
 * allowed. Secrets are masked before a text is shortened. */
#ifndef SQUALL_WORKER_MESSAGE_TEXT_H
#define SQUALL_WORKER_MESSAGE_TEXT_H

#include "sim/base/map.h"
#include "sim/base/text.h"

#define MESSAGE_BYTES_MAX 16384 /* later bytes of a message are ignored */

struct message_bytes {
    const char *data;
    size_t size;
};

struct message_text {
    const char *protocol; /* of the next message. NULL: an inline command of Redis, or its reply */
    uint64_t connection;
    bool has_bodies;       /* of HTTP */
    struct map statements; /* hash of a connection and a name -> offset in `sql` */
    struct text sql;       /* of the prepared statements, each with its NUL */
    struct text line;
};

void message_text_init(struct message_text *text);
void message_text_release(struct message_text *text);
/* The results are valid until the next call. Pass each request of a connection, because it may
 * prepare a statement. */
const char *message_text_of_request(struct message_text *text, struct message_bytes bytes);
const char *message_text_of_response(struct message_text *text, struct message_bytes bytes);
/* For an unknown protocol: the bytes if they are text, or else their number. */
const char *message_text_of_unparsed(struct message_text *text, struct message_bytes bytes);
bool message_text_starts_http(struct message_bytes bytes);
/* Copies printable ASCII. Each run of other bytes becomes one space. */
void message_text_excerpt(char *out, size_t room, const char *text);

/* True if the line has the word, without a letter or digit next to it. */
bool message_text_has_word(const char *line, const char *word);

#endif
