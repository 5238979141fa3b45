/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Splits JavaScript into tokens, drops its comments, and pairs its brackets. */
#ifndef SQUALL_IMPORT_TOKEN_H
#define SQUALL_IMPORT_TOKEN_H

#include "sim/base/vec.h"
#include "sim/input/yaml.h"

enum token_kind {
    TOKEN_END,
    TOKEN_WORD,
    TOKEN_NUMBER,
    TOKEN_STRING,   /* with its quotes */
    TOKEN_COMPUTED, /* a regular expression, or a template with "${" */
    TOKEN_SIGN,     /* one character, or an operator such as "=>", "+=" or "..." */
};

struct token {
    enum token_kind kind;
    const char *text;
    uint32_t length;
    uint32_t line;
    uint32_t column;
    uint32_t span; /* tokens from an opening bracket to its partner; 0 for other tokens */
};

struct range {
    const struct token *begin;
    const struct token *end;
};

/* Appends the tokens, and TOKEN_LOOKAHEAD of the kind TOKEN_END. Returns the line of a bracket
 * without a partner, or 0. */
#define TOKEN_LOOKAHEAD 4
uint32_t token_split(const char *text, struct vec *tokens);
/* Is the token's text among "a b c"? */
bool token_is(const struct token *token, const char *texts);
/* The token after this one, or after the partner of an opening bracket. */
const struct token *token_skip(const struct token *token);
/* The tokens between an opening bracket and its partner. */
struct range token_inside(const struct token *bracket);
/* The first token outside brackets that is among `texts`, or else `end`. */
const struct token *token_until(const struct token *at, const struct token *end, const char *texts);
/* A statement may end without a semicolon, where a line begins with a word. */
const struct token *token_expression_end(const struct token *at);
/* The contents of a string. NULL: it has an escape by number. */
const char *token_unescape(struct arena *arena, const char *text, size_t length);
/* The same for a string token. A number loses its separators, and other tokens stay as they are. */
const char *token_text(struct arena *arena, const struct token *token);
/* A scalar with the start of the source text, and with `is_bad` set. */
const struct yaml_node *token_computed(struct arena *arena, const char *path, struct range range);

#endif
