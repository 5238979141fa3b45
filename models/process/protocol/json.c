/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Values are skipped by counting brackets, so nesting depth is unlimited. */
#include "json.h"

#include <stdlib.h>
#include <string.h>

static const char *skip_space(const char *at)
{
    return at + strspn(at, " \t\r\n");
}

/* Returns the position after the closing quote, or the end of the input. */
static const char *skip_text(const char *at)
{
    for (at++; *at != '\0' && *at != '"'; at++) {
        at += *at == '\\' && at[1] != '\0' ? 1 : 0;
    }
    return *at == '"' ? at + 1 : at;
}

static const char *skip_value(const char *at)
{
    uint32_t depth = 0;
    do {
        if (*at == '"') {
            at = skip_text(at);
        } else if (*at == '{' || *at == '[') {
            depth++;
            at++;
        } else if ((*at == '}' || *at == ']') && depth > 0) {
            depth--;
            at++;
        } else if (depth > 0 && *at != '\0') {
            at++;
        } else {
            at += strcspn(at, ",}] \t\r\n");
        }
    } while (depth > 0 && *at != '\0');
    return skip_space(at);
}

const char *json_find(const char *object, const char *key)
{
    const size_t length = strlen(key);
    const char *at = object == NULL ? "" : skip_space(object);
    at = *at == '{' ? skip_space(at + 1) : "";
    while (*at == '"') {
        const char *name = at + 1;
        at = skip_space(skip_text(at));
        if (*at != ':') {
            return NULL;
        }
        at = skip_space(at + 1);
        if (strncmp(name, key, length) == 0 && name[length] == '"') {
            return at;
        }
        at = skip_value(at);
        at = *at == ',' ? skip_space(at + 1) : "";
    }
    return NULL;
}

const char *json_first(const char *list)
{
    const char *at = list == NULL ? "" : skip_space(list);
    at = *at == '[' ? skip_space(at + 1) : "";
    return *at == ']' || *at == '\0' ? NULL : at;
}

const char *json_next(const char *item)
{
    const char *at = skip_value(item);
    return *at == ',' ? skip_space(at + 1) : NULL;
}

uint64_t json_number(const char *value)
{
    if (value == NULL || *value == 'n') {
        return 0;
    }
    if (*value == '-') {
        return (uint64_t)strtoll(value, NULL, 10);
    }
    if (*value >= '0' && *value <= '9') {
        return strtoull(value, NULL, 10);
    }
    uint64_t hash = 0xcbf29ce484222325;
    for (const char *end = skip_value(value); value < end; value++) {
        hash = (hash ^ (unsigned char)*value) * 0x100000001b3;
    }
    return hash | 1;
}

size_t json_length(const char *value)
{
    size_t length = (size_t)(skip_value(value) - value);
    while (length > 0 && strchr(" \t\r\n", value[length - 1]) != NULL) {
        length--;
    }
    return length;
}

bool json_is_true(const char *value)
{
    return value != NULL && strncmp(value, "true", 4) == 0;
}

bool json_is(const char *value, const char *text)
{
    const size_t length = strlen(text);
    return value != NULL && *value == '"' && strncmp(value + 1, text, length) == 0 &&
           value[length + 1] == '"';
}
