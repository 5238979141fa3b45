/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * String builder, edit distance and glob. The distance is the optimal string alignment distance
 * (Damerau 1964 with no substring edited twice), three rows of the usual table. The glob is the
 * two-pointer matcher with one place to go back to: the last star swallows one more character;
 * earlier stars never need to change, so it is linear in practice and never recursive. Bytes are
 * compared as they are: no locale, no case folding, '?' is one byte. */
#include "sim/base/text.h"

#include "sim/base/arena.h"
#include "sim/base/base.h"
#include "sim/base/lookalike.h"
#include "sim/base/order.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistr.h>
#include <uniwidth.h>

#define CAPACITY_MIN 64
#define WORD_BYTES   256
#define REPLACEMENT  "\xef\xbf\xbd" /* U+FFFD */

void text_init(struct text *text)
{
    ASSERT(text != NULL);
    *text = (struct text){0};
}

void text_release(struct text *text)
{
    ASSERT(text != NULL);
    free(text->data);
    *text = (struct text){0};
}

void text_clear(struct text *text)
{
    ASSERT(text != NULL);
    text->length = 0;
    if (text->data != NULL) {
        text->data[0] = '\0';
    }
}

const char *text_of(const struct text *text)
{
    ASSERT(text != NULL);
    return text->data != NULL ? text->data : "";
}

/* Makes room for `extra` bytes and the NUL behind the text. */
static void reserve(struct text *text, size_t extra)
{
    ASSERT(extra < SIZE_MAX / 4);
    ASSERT(text->length < SIZE_MAX / 4);
    size_t needed = text->length + extra + 1;
    if (needed <= text->capacity) {
        return;
    }
    size_t capacity = text->capacity < CAPACITY_MIN ? CAPACITY_MIN : text->capacity;
    while (capacity < needed) {
        capacity *= 2;
    }
    char *data = realloc(text->data, capacity);
    if (data == NULL) {
        machine_refused("out of memory (text of %zu bytes)", capacity);
    }
    text->data = data;
    text->capacity = capacity;
}

void text_add(struct text *text, const char *string)
{
    ASSERT(string != NULL);
    text_add_bytes(text, string, strlen(string));
}

void text_add_bytes(struct text *text, const void *data, size_t size)
{
    ASSERT(text != NULL);
    ASSERT(data != NULL || size == 0);
    reserve(text, size);
    if (size > 0) {
        memcpy(text->data + text->length, data, size);
    }
    text->length += size;
    text->data[text->length] = '\0';
}

void text_printf(struct text *text, const char *format, ...)
{
    ASSERT(text != NULL);
    ASSERT(format != NULL);
    va_list arguments;
    va_start(arguments, format);
    va_list again;
    va_copy(again, arguments);
    size_t room = text->capacity - text->length;
    int length = vsnprintf(room > 0 ? text->data + text->length : NULL, room, format, arguments);
    va_end(arguments);
    ASSERT(length >= 0);
    if ((size_t)length >= room) {
        reserve(text, (size_t)length);
        int written = vsnprintf(text->data + text->length, (size_t)length + 1, format, again);
        ASSERT(written == length);
    }
    va_end(again);
    text->length += (size_t)length;
}

size_t text_character(const char *at)
{
    ASSERT(at != NULL);
    if ((unsigned char)*at < 0x80) {
        return 1;
    }
    const int size = u8_strmblen((const uint8_t *)at);
    return size > 0 ? (size_t)size : 0;
}

size_t text_columns(const char *text, size_t size)
{
    return (size_t)u8_width((const uint8_t *)text, size, "UTF-8");
}

/* The code of what is well-formed and no character for a reader: controls (C0, DEL, C1), U+FFFE and
 * U+FFFF, which XML and YAML forbid. 0 for any other. */
static unsigned hidden_code(const char *at, size_t size)
{
    const unsigned char *byte = (const unsigned char *)at;
    if (size == 1) {
        return byte[0] < 0x20 || byte[0] == 0x7f ? byte[0] : 0;
    }
    if (size == 2) {
        return byte[0] == 0xc2 && byte[1] < 0xa0 ? byte[1] : 0;
    }
    const bool is_last = size == 3 && byte[0] == 0xef && byte[1] == 0xbf && byte[2] >= 0xbe;
    return is_last ? 0xff40u + byte[2] : 0;
}

void text_add_json(struct text *text, const char *string)
{
    ASSERT(string != NULL);
    text_add(text, "\"");
    for (const char *at = string; *at != '\0';) {
        size_t size = text_character(at);
        unsigned hidden = size == 0 ? 0 : hidden_code(at, size);
        if (size == 0) {
            text_add(text, REPLACEMENT);
        } else if (*at == '"' || *at == '\\') {
            text_add_bytes(text, (char[]){'\\', *at}, 2);
        } else if (*at == '\n') {
            text_add(text, "\\n");
        } else if (hidden != 0) {
            text_printf(text, "\\u%04x", hidden);
        } else {
            text_add_bytes(text, at, size);
        }
        at += size == 0 ? 1 : size;
    }
    text_add(text, "\"");
}

static const struct text_escape *find_escape(const struct text_escape *escapes, char byte)
{
    while (escapes->as != NULL && escapes->byte != byte) {
        escapes++;
    }
    return escapes;
}

void text_add_escaped(struct text *text, const char *string, const struct text_escape *escapes)
{
    ASSERT(string != NULL);
    ASSERT(escapes != NULL);
    for (const char *at = string; *at != '\0';) {
        size_t size = text_character(at);
        const struct text_escape *escape = find_escape(escapes, *at);
        bool is_blank = *at == '\n' || *at == '\t';
        bool is_bad = size == 0 || (hidden_code(at, size) != 0 && !is_blank);
        if (escape->as != NULL) {
            text_add(text, escape->as);
        } else if (is_bad) {
            text_add(text, REPLACEMENT);
        } else {
            text_add_bytes(text, at, size);
        }
        at += size == 0 ? 1 : size;
    }
}

/* One row of the table of distances: `rows[0]` is filled from the row before and the row before
 * that. */
static void distance_row(uint32_t *const rows[3], const char *left, size_t at, const char *right)
{
    rows[0][0] = (uint32_t)at;
    for (size_t to = 1; right[to - 1] != '\0'; to++) {
        uint32_t cost = left[at - 1] == right[to - 1] ? 0 : 1;
        uint32_t best = (uint32_t)min_u64(rows[1][to] + 1, rows[0][to - 1] + 1);
        best = (uint32_t)min_u64(best, rows[1][to - 1] + cost);
        bool is_swap =
            at > 1 && to > 1 && left[at - 1] == right[to - 2] && left[at - 2] == right[to - 1];
        rows[0][to] = is_swap ? min_u64(best, rows[2][to - 2] + 1) : best;
    }
}

uint32_t text_distance(const char *left, const char *right, uint32_t limit)
{
    ASSERT(left != NULL);
    ASSERT(right != NULL);
    ASSERT(limit < UINT32_MAX);
    size_t left_length = strlen(left);
    size_t right_length = strlen(right);
    size_t difference =
        left_length > right_length ? left_length - right_length : right_length - left_length;
    if (difference > limit) {
        return limit + 1;
    }
    size_t width = right_length + 1;
    uint32_t *table = calloc(3 * width, sizeof(*table));
    if (table == NULL) {
        machine_refused("out of memory (edit distance)");
    }
    uint32_t *rows[3] = {table, table + width, table + 2 * width};
    for (size_t to = 0; to < width; to++) {
        rows[0][to] = (uint32_t)to;
    }
    for (size_t at = 1; at <= left_length; at++) {
        uint32_t *oldest = rows[2];
        rows[2] = rows[1];
        rows[1] = rows[0];
        rows[0] = oldest;
        distance_row(rows, left, at, right);
    }
    uint32_t distance = (uint32_t)min_u64(rows[0][right_length], limit + 1);
    free(table);
    return distance;
}

/* The next character that counts for text_is_same_word, in lower case; '\0' at the end. */
static char next_letter(const char **at)
{
    static const char between[] = "-_. \t\r\n\"'";
    char letter = '\0';
    do {
        struct lookalike found;
        const bool is_one = lookalike_at(*at, &found);
        letter = is_one && found.ascii[0] != '\0' ? found.ascii[0] : is_one ? ' ' : **at;
        *at += is_one ? found.size : letter == '\0' ? 0 : 1;
    } while (letter != '\0' && strchr(between, letter) != NULL);
    return letter >= 'A' && letter <= 'Z' ? (char)(letter - 'A' + 'a') : letter;
}

bool text_is_same_word(const char *left, const char *right)
{
    ASSERT(left != NULL);
    ASSERT(right != NULL);
    char letter = '\0';
    do {
        letter = next_letter(&left);
        if (letter != next_letter(&right)) {
            return false;
        }
    } while (letter != '\0');
    return true;
}

/* "copy" and "copies" */
static bool is_plural(const char *one, const char *many)
{
    const size_t length = strlen(one);
    return length > 1 && one[length - 1] == 'y' && strncmp(one, many, length - 1) == 0 &&
           strcmp(many + length - 1, "ies") == 0;
}

/* The only candidate that begins with the word: "zipf" for "zipfian". */
static const char *find_beginning(const char *word, const char *const *candidates, uint32_t count)
{
    const size_t length = strlen(word);
    const char *found = NULL;
    for (uint32_t index = 0; length >= 3 && index < count; index++) {
        if (strncmp(word, candidates[index], length) != 0) {
            continue;
        }
        if (found != NULL) {
            return NULL;
        }
        found = candidates[index];
    }
    return found;
}

const char *text_nearest(const char *word, const char *const *candidates, uint32_t count)
{
    ASSERT(word != NULL);
    ASSERT(candidates != NULL || count == 0);
    char tidied[WORD_BYTES];
    word = lookalike_tidy(word, tidied, sizeof(tidied));
    for (uint32_t index = 0; index < count; index++) {
        if ((text_is_same_word(word, candidates[index]) && *candidates[index] != '\0') ||
            is_plural(word, candidates[index]) || is_plural(candidates[index], word)) {
            return candidates[index];
        }
    }
    uint32_t limit = (uint32_t)min_u64((uint32_t)strnlen(word, 1024), 1024) / 3;
    if (limit == 0) {
        limit = 1; /* one slip is forgiven in short words too */
    }
    const char *nearest = NULL;
    for (uint32_t index = 0; index < count; index++) {
        uint32_t distance = text_distance(word, candidates[index], limit);
        /* A candidate of which nothing is left is no suggestion. */
        if (distance <= limit && distance < strlen(candidates[index])) {
            nearest = candidates[index];
            if (distance == 0) {
                break;
            }
            limit = distance - 1;
        }
    }
    return nearest != NULL ? nearest : find_beginning(word, candidates, count);
}

bool text_glob(const char *pattern, const char *string)
{
    ASSERT(pattern != NULL);
    ASSERT(string != NULL);
    const char *star = NULL; /* behind the last star seen */
    const char *resume = NULL;
    while (*string != '\0') {
        if (*pattern == '*') {
            pattern++;
            star = pattern;
            resume = string;
        } else if (*pattern == '?' || (*pattern == *string && *pattern != '\0')) {
            pattern++;
            string++;
        } else if (star != NULL) {
            resume++;
            pattern = star;
            string = resume;
        } else {
            return false;
        }
    }
    while (*pattern == '*') {
        pattern++;
    }
    return *pattern == '\0';
}

bool text_next_line(const char **rest, struct text *line)
{
    const size_t length = strcspn(*rest, "\n");
    const bool has_line = **rest != '\0';
    text_clear(line);
    text_add_bytes(line, *rest, length);
    *rest += length + ((*rest)[length] != '\0');
    return has_line;
}

char *text_finish(struct text *text, struct arena *arena)
{
    char *copy = arena_strdup(arena, text_of(text));
    text_release(text);
    return copy;
}
