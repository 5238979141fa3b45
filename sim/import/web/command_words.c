/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * For cmd, browsers add backslashes and then carets. This file undoes both, and does not imitate
 * cmd, which misreads the commands of some versions. */
#include "sim/import/web/command_words.h"

#include "sim/base/json.h"
#include "sim/base/text.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define HEX      "0123456789abcdefABCDEF"
#define UNCLOSED "a quote is not closed"
#define BINARY   "it has binary data, and a scenario holds only text"
#define NEEDS_SHELL                                                                                \
    "it needs a shell for a variable, a pipe or a redirection, and squall runs none. Write the "   \
    "values themselves"

struct splitter {
    const char *at;
    struct text word;
    bool has_word;
    bool is_powershell;
    const char *problem;
    struct vec *words;
    struct arena *arena;
};

static void add(struct splitter *splitter, char byte)
{
    text_add_bytes(&splitter->word, &byte, 1);
    splitter->has_word = true;
}

static void end_word(struct splitter *splitter)
{
    for (size_t i = 0; i < splitter->word.length && splitter->problem == NULL;) {
        const size_t size =
            splitter->word.data[i] != '\0' ? text_character(splitter->word.data + i) : 0;
        splitter->problem = size == 0 ? BINARY : NULL;
        i += size;
    }
    if (splitter->has_word) {
        *(const char **)vec_push(splitter->words) =
            arena_strdup(splitter->arena, text_of(&splitter->word));
    }
    text_clear(&splitter->word);
    splitter->has_word = false;
}

/* ---------------------------------------------------------------------------------------- bash */

/* Browsers write a character above U+FFFF as two escapes, as JSON does. */
static void add_unicode(struct splitter *splitter)
{
    const char *start = splitter->at;
    while (strncmp(splitter->at, "\\u", 2) == 0 && strspn(splitter->at + 2, HEX) >= 4) {
        splitter->at += strlen("\\u0000");
    }
    char *text =
        json_string(arena_printf(splitter->arena, "\"%.*s\"", (int)(splitter->at - start), start));
    splitter->problem = text == NULL ? BINARY : NULL;
    text_add(&splitter->word, text != NULL ? text : "");
    free(text);
}

/* An escape in $'...'. */
static void add_escape(struct splitter *splitter)
{
    static const char letters[] = "abefnrtv\\'\"?";
    static const char bytes[] = "\a\b\033\f\n\r\t\v\\'\"?";
    const char *at = splitter->at + 1;
    const bool is_hex = *at == 'x';
    const size_t digits = strspn(at + is_hex, is_hex ? HEX : "01234567");
    if (*at == 'u' && strspn(at + 1, HEX) >= 4) {
        add_unicode(splitter);
    } else if (digits > 0) {
        const size_t most = is_hex ? 2 : 3;
        const char *number =
            arena_strndup(splitter->arena, at + is_hex, digits < most ? digits : most);
        add(splitter, (char)strtoul(number, NULL, is_hex ? 16 : 8));
        splitter->at = at + is_hex + strlen(number);
    } else if (*at != '\0' && strchr(letters, *at) != NULL) {
        add(splitter, bytes[strchr(letters, *at) - letters]);
        splitter->at = at + 1;
    } else {
        add(splitter, *splitter->at++);
    }
}

/* Firefox and Safari write U+00E9 as \xe9, which is no UTF-8. */
static void widen_latin1(struct splitter *splitter)
{
    const size_t length = splitter->word.length;
    const char *old = arena_memdup(splitter->arena, text_of(&splitter->word), length + 1);
    text_clear(&splitter->word);
    for (size_t i = 0; i < length;) {
        const unsigned char byte = (unsigned char)old[i];
        const size_t size = byte < 0x80 ? 1 : text_character(old + i);
        if (size > 0) {
            text_add_bytes(&splitter->word, old + i, size);
        } else {
            text_printf(&splitter->word, "%c%c", 0xc0 | byte >> 6, 0x80 | (byte & 0x3f));
        }
        i += size > 0 ? size : 1;
    }
}

static bool expands(const char *at)
{
    return *at == '`' || (*at == '$' && strchr(" \n\"\\", at[1]) == NULL);
}

static void add_quoted(struct splitter *splitter)
{
    const bool has_escapes = *splitter->at == '$';
    const char quote = splitter->at[has_escapes];
    splitter->at += 1 + has_escapes;
    splitter->has_word = true;
    while (*splitter->at != quote && splitter->problem == NULL) {
        const char *at = splitter->at;
        if (*at == '`' && quote == '"' && splitter->is_powershell && at[1] != '\0') {
            add(splitter, (char)(at[1] == 'n'   ? '\n'
                                 : at[1] == 'r' ? '\r'
                                 : at[1] == 't' ? '\t'
                                                : at[1]));
            splitter->at += 2;
        } else if (*at == '\0' || (quote == '"' && expands(at))) {
            splitter->problem = *at == '\0' ? UNCLOSED : NEEDS_SHELL;
        } else if (*at == '\\' && has_escapes) {
            add_escape(splitter);
        } else if (*at == '\\' && quote == '"' && strspn(at + 1, "$`\"\\\n") > 0) {
            text_add_bytes(&splitter->word, at + 1, at[1] != '\n');
            splitter->at += 2;
        } else {
            add(splitter, *splitter->at++);
        }
    }
    splitter->at += *splitter->at == quote;
    if (has_escapes) {
        widen_latin1(splitter);
    }
}

static void split_bash(struct splitter *splitter)
{
    while (strchr("\n;&", *splitter->at) == NULL && splitter->problem == NULL) {
        const char *at = splitter->at;
        if (*at == '\'' || *at == '"' || strncmp(at, "$'", 2) == 0) {
            add_quoted(splitter);
        } else if (strncmp(at, "\\\n", 2) == 0 || strncmp(at, "`\n", 2) == 0) {
            splitter->at += 2;
        } else if (expands(at) || strchr("|<>()", *at) != NULL) {
            splitter->problem = NEEDS_SHELL;
        } else if (*at == '#' && !splitter->has_word) {
            splitter->at += strcspn(at, "\n");
        } else if (*at == ' ' || *at == '\t') {
            end_word(splitter);
            splitter->at++;
        } else {
            splitter->at += *at == '\\' && at[1] != '\0';
            add(splitter, *splitter->at++);
        }
    }
}

/* ----------------------------------------------------------------------------------------- cmd */

/* Between plain quotes, a browser writes a caret only before punctuation or after a percent sign.
 */
static bool is_escape(const char *at, bool is_plain)
{
    return *at == '^' && (!is_plain || at[-1] == '%' || at[-1] == '\\' ||
                          (!isalnum((unsigned char)at[1]) && strchr(" \"", at[1]) == NULL));
}

/* A caret at the end of a line escapes the first character of the next one. */
static const char *after_caret(const char *at, bool is_plain)
{
    return !is_escape(at, is_plain) ? at : at[1] == '\n' ? at + 2 : at + 1;
}

/* Browsers double each backslash, and not only those before a quote. */
static void split_cmd(struct splitter *splitter)
{
    bool is_quoted = false;
    bool is_plain = false;
    while (strchr(is_quoted ? "\n" : "\n&", *splitter->at) == NULL) {
        const char *at = after_caret(splitter->at, is_plain);
        const char *next = *at != '\0' ? after_caret(at + 1, is_plain) : at;
        if ((*at == '\\' && strspn(next, "\\\"$`") > 0) ||
            (is_quoted && strncmp(at, "\"\"", 2) == 0)) {
            at = next;
            add(splitter, *at);
        } else if (*at == '"') {
            is_quoted = !is_quoted;
            is_plain = is_quoted && at == splitter->at;
            splitter->has_word = true;
        } else if (*at == '\0' || (!is_quoted && (*at == ' ' || *at == '\t'))) {
            end_word(splitter);
        } else {
            add(splitter, *at);
        }
        splitter->at = at + (*at != '\0');
    }
    splitter->problem = is_quoted ? UNCLOSED : splitter->problem;
}

/* Older versions of Firefox write no caret, and double the quotes of JSON. */
static bool is_for_cmd(const char *text, struct arena *arena)
{
    const char *start = arena_strndup(arena, text, strcspn(text, "\n'"));
    return text_glob("curl.exe *\"*", start) || text_glob("* ^\"*", start) ||
           text_glob("* ^", start) || text_glob("*{\"\"*", start) || text_glob("*\"%\"*", start);
}

const char *command_words_next(const char **text, struct vec *words, struct arena *arena)
{
    struct splitter splitter = {.at = *text, .words = words, .arena = arena};
    text_init(&splitter.word);
    /* Postman's form for PowerShell has the quotes of bash, and backticks at the ends of lines. */
    splitter.is_powershell = text_glob("* `", arena_strndup(arena, *text, strcspn(*text, "\n")));
    (!splitter.is_powershell && is_for_cmd(*text, arena) ? split_cmd : split_bash)(&splitter);
    end_word(&splitter);
    text_release(&splitter.word);
    *text = splitter.at + strspn(splitter.at, " \t\n;&");
    return splitter.problem;
}
