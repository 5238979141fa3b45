/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/import/token.h"

#include <ctype.h>
#include <string.h>

#define EXPRESSION_BYTES 80 /* shown of a computed value */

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

struct range token_inside(const struct token *bracket)
{
    return (struct range){bracket + 1, bracket + bracket->span};
}

const struct token *token_until(const struct token *at, const struct token *end, const char *texts)
{
    while (at < end && !token_is(at, texts)) {
        at = token_skip(at);
    }
    return at < end ? at : end;
}

const struct token *token_expression_end(const struct token *at)
{
    const struct token *begin = at;
    while (at->kind != TOKEN_END && !token_is(at, ", ; ) ] }")) {
        const bool follows_value =
            at > begin && (at[-1].kind != TOKEN_SIGN || token_is(at - 1, ") ] } ++ --"));
        if (follows_value && at->kind == TOKEN_WORD &&
            (at->line > at[-1].line || token_is(at, "export"))) {
            break;
        }
        at = token_skip(at);
    }
    return at;
}

const char *token_unescape(struct arena *arena, const char *text, size_t length)
{
    char *plain = arena_alloc(arena, length + 1);
    char *to = plain;
    for (size_t i = 0; i < length; i++) {
        const bool is_escape = text[i] == '\\' && i + 1 < length;
        const char letter = text[is_escape ? ++i : i];
        if (is_escape && (letter == 'u' || letter == 'x')) {
            return NULL;
        }
        *to++ = (char)(!is_escape      ? letter
                       : letter == 'n' ? '\n'
                       : letter == 't' ? '\t'
                       : letter == 'r' ? '\r'
                                       : letter);
    }
    return plain;
}

const char *token_text(struct arena *arena, const struct token *token)
{
    if (token->kind == TOKEN_STRING) {
        return token_unescape(arena, token->text + 1, token->length < 2 ? 0 : token->length - 2);
    }
    char *text = arena_alloc(arena, token->length + 1);
    char *to = text;
    for (uint32_t i = 0; i < token->length; i++) {
        if (token->kind != TOKEN_NUMBER || token->text[i] != '_') {
            *to++ = token->text[i];
        }
    }
    return text;
}

const struct yaml_node *token_computed(struct arena *arena, const char *path, struct range range)
{
    const struct token *first = range.begin;
    const struct token *last = range.end > first ? range.end - 1 : first;
    const size_t length = (size_t)(last->text + last->length - first->text);
    const bool is_long = length > EXPRESSION_BYTES;
    struct yaml_node *node =
        yaml_scalar_new(arena, (struct spec_place){path, first->line, first->column},
                        arena_printf(arena, "%.*s%s", is_long ? EXPRESSION_BYTES : (int)length,
                                     first->text, is_long ? "..." : ""));
    node->width = first->length;
    node->is_bad = true;
    return node;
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
                                   ? token_is(previous, ") ] } < ++ --")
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
    static const char operators[] =
        "... === !== **= ||= &&= ?\?= >>> => == != <= >= && || ?? ?. ++ "
        "-- += -= *= /= %= |= &= ^= ** << >>";
    struct token sign = {.text = at, .length = (uint32_t)strnlen(at, 3)};
    while (sign.length > 1 && !token_is(&sign, operators)) {
        sign.length--;
    }
    return at + (token_is(&sign, "?.") && isdigit((unsigned char)at[2]) ? 1 : sign.length);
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
