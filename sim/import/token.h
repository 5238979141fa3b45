/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Splits JavaScript into tokens, drops its comments, and pairs its brackets. */
#ifndef SQUALL_IMPORT_TOKEN_H
#define SQUALL_IMPORT_TOKEN_H

#include "sim/base/vec.h"

enum token_kind {
    TOKEN_END,
    TOKEN_WORD,
    TOKEN_NUMBER,
    TOKEN_STRING,   /* with its quotes */
    TOKEN_COMPUTED, /* a regular expression, or a template with "${" */
    TOKEN_SIGN,     /* one character, or "=>", "==" or "..." */
};

struct token {
    enum token_kind kind;
    const char *text;
    uint32_t length;
    uint32_t line;
    uint32_t column;
    uint32_t span; /* tokens from an opening bracket to its partner; 0 for other tokens */
};

/* Appends the tokens, and TOKEN_LOOKAHEAD of the kind TOKEN_END. Returns the line of a bracket
 * without a partner, or 0. */
#define TOKEN_LOOKAHEAD 4
uint32_t token_split(const char *text, struct vec *tokens);
/* Is the token's text among "a b c"? */
bool token_is(const struct token *token, const char *texts);
/* The token after this one, or after the partner of an opening bracket. */
const struct token *token_skip(const struct token *token);

#endif
