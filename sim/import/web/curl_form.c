/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Like curl, this drops an attribute that it does not know, and any text after a closing quote. */
#include "sim/import/web/curl_form.h"

#include <string.h>

#define BLANKS " \t\r\n\v\f"

/* The text up to `end`, without the blanks around it. */
static const char *trimmed(struct arena *arena, const char *text, const char *end)
{
    text += strspn(text, " \t");
    while (end > text && strchr(BLANKS, end[-1]) != NULL) {
        end--;
    }
    return arena_strndup(arena, text, end > text ? (size_t)(end - text) : 0);
}

/* Moves `*rest` to the next semicolon outside quotes. A quote that is not closed is a character. */
static const char *take_word(struct arena *arena, const char **rest)
{
    const char *start = *rest + strspn(*rest, " \t");
    char *word = arena_alloc(arena, strlen(start) + 1);
    const char *at = start + (*start == '"');
    for (char *out = word; *start == '"' && *at != '\0' && *at != '"'; at++) {
        at += *at == '\\' && (at[1] == '\\' || at[1] == '"');
        *out++ = *at;
    }
    const bool is_quoted = *start == '"' && *at == '"';
    *rest = is_quoted ? at + strcspn(at, ";") : start + strcspn(start, ";");
    return is_quoted ? word : trimmed(arena, start, *rest);
}

/* curl labels a file by its extension. */
static const char *type_of_file(const char *name)
{
    static const char *const types[][2] = {
        {"*.gif", "image/gif"},       {"*.jpg|*.jpeg", "image/jpeg"}, {"*.png", "image/png"},
        {"*.svg", "image/svg+xml"},   {"*.txt", "text/plain"},        {"*.htm|*.html", "text/html"},
        {"*.pdf", "application/pdf"}, {"*.xml", "application/xml"}};
    for (uint32_t i = 0; i < ARRAY_COUNT(types); i++) {
        if (web_matches(name, types[i][0])) {
            return types[i][1];
        }
    }
    return NULL;
}

const char *curl_form_read(struct arena *arena, const char *argument, bool is_literal,
                           struct web_part *part)
{
    const size_t length = strcspn(argument, "=");
    if (length == 0 || argument[length] == '\0' || (!is_literal && argument[length + 1] == '(')) {
        return "a field of its form is not 'name=value'";
    }
    const char *rest = argument + length + 1;
    *part = (struct web_part){.name = arena_strndup(arena, argument, length), .value = rest};
    if (is_literal) {
        return NULL;
    }
    if (strspn(rest, "@<") > 0) {
        return "it reads its data from a file. Write the data itself";
    }
    part->value = take_word(arena, &rest);
    const char *type = NULL; /* the start of a type, which unknown attributes continue */
    while (*rest == ';') {
        rest += 1 + strspn(rest + 1, " \t");
        if (web_matches(rest, "headers=*|encoder=*")) {
            return "squall does not support ';headers=' and ';encoder=' in a form. Remove them";
        }
        if (web_matches(rest, "filename=*")) {
            rest += strlen("filename=");
            part->file = take_word(arena, &rest);
            type = NULL;
        } else if (type != NULL || web_matches(rest, "type=*")) {
            type = type != NULL ? type : rest + strlen("type=");
            rest += strcspn(rest, ";");
            part->type = trimmed(arena, type, rest);
        } else {
            (void)take_word(arena, &rest);
        }
    }
    part->type = part->type == NULL && part->file != NULL ? type_of_file(part->file) : part->type;
    return NULL;
}
