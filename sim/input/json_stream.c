/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/input/json_stream.h"

#include "sim/base/json.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define BLANKS     " \t\r\n"
#define UNIT_BYTES 6

/* The code unit of an escape such as "\ud83d", or 0. */
static uint32_t unit_at(const char *at)
{
    char code[5] = "";
    if (at[0] != '\\' || at[1] != 'u' || strspn(at + 2, "0123456789abcdefABCDEF") < 4) {
        return 0;
    }
    memcpy(code, at + 2, 4);
    return (uint32_t)strtoul(code, NULL, 16);
}

bool json_stream_join_pair(const char *at, char escape[JSON_STREAM_PAIR_BYTES])
{
    const uint32_t high = unit_at(at);
    const uint32_t low = high >> 10 == 0x36 ? unit_at(at + UNIT_BYTES) : 0;
    if (low >> 10 != 0x37) {
        return false;
    }
    (void)snprintf(escape, JSON_STREAM_PAIR_BYTES, "\\U%08" PRIX32,
                   0x10000 + ((high & 0x3ff) << 10) + (low & 0x3ff));
    return true;
}

/* The text is valid JSON. As in Go, a lone surrogate becomes U+FFFD. */
static void add_value(const char *at, struct text *out)
{
    while (*at != '\0') {
        char escape[JSON_STREAM_PAIR_BYTES];
        size_t length = *at == '\\' ? 2 : strcspn(at, "\\");
        if (json_stream_join_pair(at, escape)) {
            text_add(out, escape);
            length = JSON_STREAM_PAIR_BYTES;
        } else if (unit_at(at) >> 11 == 0x1b) {
            text_add(out, "\\uFFFD");
            length = UNIT_BYTES;
        } else {
            text_add_bytes(out, at, length);
        }
        at += length;
    }
}

/* The length of the object at `text`, by its braces. */
static size_t object_length(const char *text)
{
    const char *at = text + 1;
    bool is_in_string = false;
    for (size_t depth = 1; depth > 0 && *at != '\0'; at++) {
        is_in_string = is_in_string != (*at == '"');
        depth += !is_in_string && *at == '{' ? 1 : 0;
        depth -= !is_in_string && *at == '}' ? 1 : 0;
        at += *at == '\\' && at[1] != '\0' ? 1 : 0;
    }
    return (size_t)(at - text);
}

uint32_t json_stream_to_yaml(const char *text, struct text *out)
{
    struct text value;
    uint32_t count = 0;
    text_init(&value);
    for (size_t start = strspn(text, BLANKS); text[start] == '{'; start = 0) {
        size_t length = start + object_length(text + start);
        length += strspn(text + length, BLANKS);
        text_clear(&value);
        text_add_bytes(&value, text, length);
        if (!json_is_valid(text_of(&value))) {
            break;
        }
        text += length;
        text_add(out, count++ > 0 ? "," : *text != '\0' ? "[" : "");
        add_value(text_of(&value), out);
    }
    text_release(&value);
    text_add(out, count > 1 ? "]" : "");
    return *text == '\0' ? count : 0;
}
