/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/import/token.h"

#include <ctype.h>
#include <string.h>

bool token_is(const struct token *token, const char *texts)
{
    while (*texts != '\0') {
        const size_t length = strcspn(texts, " ");
        if (length == token->length && strncmp(texts, token->text, length) == 0) {
            return true;
        }
        texts += length + strspn(texts + length, " ");
    }
    return false;
}

const struct token *token_skip(const struct token *token)
{
    return token + token->span + 1;
}

static const char *skip_blanks(const char *at)
{
    for (;;) {
        at += strspn(at, " \t\n");
        if (strncmp(at, "//", 2) == 0 || strncmp(at, "#!", 2) == 0) {
            at += strcspn(at, "\n");
        } else if (strncmp(at, "/*", 2) == 0) {
            const char *end = strstr(at + 2, "*/");
            at = end == NULL ? at + strlen(at) : end + 2;
        } else if (strncmp(at, "\xc2\xa0", 2) == 0) {
            at += 2;
        } else {
            return at;
        }
    }
}

/* The end of a string, a template or a regular expression. */
static const char *quoted_end(const char *at, enum token_kind *kind)
{
    const char quote = *at++;
    uint32_t depth = 0; /* of "${ }" in a template, or "[ ]" in a regular expression */
    *kind = quote == '/' ? TOKEN_COMPUTED : TOKEN_STRING;
    for (; *at != '\0' && (*at != quote || depth > 0) && (*at != '\n' || quote == '`'); at++) {
        if (*at == '\\' && at[1] != '\0') {
            at++;
        } else if (quote == '/' && (*at == '[' || *at == ']')) {
            depth = *at == '[' ? 1 : 0;
        } else if (quote == '`' && *at == '{' && (depth > 0 || at[-1] == '$')) {
            *kind = TOKEN_COMPUTED;
            depth++;
        } else if (quote == '`' && *at == '}' && depth > 0) {
            depth--;
        }
    }
    return at + (*at == quote ? 1 : 0);
}

static bool is_word_byte(char byte)
{
    return isalnum((unsigned char)byte) || byte == '_' || byte == '$' || (unsigned char)byte > 127;
}

/* `previous` tells a division from a regular expression. */
static const char *token_end(const char *at, const struct token *previous, enum token_kind *kind)
{
    const bool follows_value = previous->kind == TOKEN_SIGN
                                   ? token_is(previous, ") ] } <")
                                   : previous->kind != TOKEN_END && !token_is(previous, "return");
    if (strchr("'\"`", *at) != NULL || (*at == '/' && !follows_value)) {
        return quoted_end(at, kind);
    }
    const bool is_number = isdigit((unsigned char)at[*at == '.' ? 1 : 0]);
    if (is_number || is_word_byte(*at)) {
        *kind = is_number ? TOKEN_NUMBER : TOKEN_WORD;
        while (is_word_byte(*at) || (is_number && *at == '.')) {
            at++;
        }
        return at;
    }
    *kind = TOKEN_SIGN;
    if (strncmp(at, "...", 3) == 0) {
        return at + 3;
    }
    return at + (*at == '=' && (at[1] == '>' || at[1] == '=') ? 2 : 1);
}

/* Returns the line of a bracket without a partner, or 0. */
static uint32_t pair_brackets(struct vec *tokens)
{
    static const char opening[] = "([{";
    static const char closing[] = ")]}";
    struct token *items = tokens->items;
    struct vec open;
    uint32_t line = 0;
    vec_init(&open, sizeof(uint32_t), UINT32_MAX);
    for (uint32_t i = 0; i < tokens->count && line == 0; i++) {
        if (token_is(&items[i], "( [ {")) {
            vec_append(&open, &i);
        } else if (token_is(&items[i], ") ] }")) {
            const uint32_t first = open.count == 0 ? i : *(uint32_t *)vec_pop(&open);
            const char partner = opening[strchr(closing, *items[i].text) - closing];
            items[first].span = i - first;
            line = *items[first].text == partner ? 0 : items[i].line;
        }
    }
    line = line == 0 && open.count > 0 ? items[*(uint32_t *)vec_pop(&open)].line : line;
    vec_release(&open);
    return line;
}

uint32_t token_split(const char *text, struct vec *tokens)
{
    struct token token = {.kind = TOKEN_END, .text = text, .line = 1, .column = 1};
    for (const char *at = skip_blanks(text); *at != '\0'; at = skip_blanks(at)) {
        const struct token previous = token;
        for (; token.text < at; token.text++) {
            token.line += *token.text == '\n' ? 1 : 0;
            token.column = *token.text == '\n' ? 1 : token.column + 1;
        }
        at = token_end(at, &previous, &token.kind);
        token.length = (uint32_t)(at - token.text);
        vec_append(tokens, &token);
    }
    const struct token end = {.kind = TOKEN_END, .text = text + strlen(text), .line = token.line};
    for (uint32_t i = 0; i < TOKEN_LOOKAHEAD; i++) {
        vec_append(tokens, &end);
    }
    return pair_brackets(tokens);
}
