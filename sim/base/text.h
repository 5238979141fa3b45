/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Growable string builder, users' texts in the files that we write, and small helpers. */
#ifndef SQUALL_BASE_TEXT_H
#define SQUALL_BASE_TEXT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct text {
    char *data;    /* NUL-terminated once something was added; text_of is never NULL */
    size_t length; /* without the NUL */
    size_t capacity;
};

void text_init(struct text *text);
void text_release(struct text *text);
void text_clear(struct text *text);
const char *text_of(const struct text *text);
void text_add(struct text *text, const char *string);
void text_add_bytes(struct text *text, const void *data, size_t size);
void text_printf(struct text *text, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Bytes of the well-formed UTF-8 character at `at`; 0 when there is none (RFC 3629: no surrogates,
 * no overlong form). */
size_t text_character(const char *at);
/* The length at which a text can be cut between two characters, `length` or less. */
static inline size_t text_boundary(const char *text, size_t length)
{
    while (length > 0 && ((unsigned char)text[length] & 0xc0) == 0x80) {
        length--;
    }
    return length;
}
/* The width of these bytes in a terminal, without their control characters. */
size_t text_columns(const char *text, size_t size);
/* Adds a JSON string: in quotes, escaped (RFC 8259). Malformed UTF-8 becomes U+FFFD, and no control
 * character reaches a terminal. */
void text_add_json(struct text *text, const char *string);

struct text_escape {
    char byte;
    const char *as; /* NULL ends a table */
};
/* Adds a user's text to a format of text: what `escapes` names is written as it says, and malformed
 * UTF-8 and control characters become U+FFFD. Line breaks and tabs that are not named stay. */
void text_add_escaped(struct text *text, const char *string, const struct text_escape *escapes);

/* Edit distance with transposition (optimal string alignment), at most `limit` + 1. For
 * did-you-mean. */
uint32_t text_distance(const char *left, const char *right, uint32_t limit);
/* The same word but for case, quotes, lookalikes and what parts its parts: "power-loss",
 * "Power_Loss", "PowerLoss"? */
bool text_is_same_word(const char *left, const char *right);
/* The same word of `count` candidates, or else the nearest within a third of its length, or the
 * only one that begins with it, or NULL. */
const char *text_nearest(const char *word, const char *const *candidates, uint32_t count);
/* Shell-style glob with * and ?; * matches '/' too. */
bool text_glob(const char *pattern, const char *string);

/* Replaces `line` with the next line of `*rest`, without its line break. False: there is none. */
bool text_next_line(const char **rest, struct text *line);
struct arena;
/* Releases the text, and returns a copy of it in the arena. */
char *text_finish(struct text *text, struct arena *arena);

#endif
