/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Values are skipped by counting brackets, so nesting depth is unlimited. */
#include "sim/base/json.h"

#include <stdlib.h>
#include <string.h>
#include <unistr.h>

#define DIGITS    "0123456789"
#define DEPTH_MAX 64 /* deeper values keep their text in the canonical form */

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

const char *json_first_key(const char *object)
{
    const char *at = object == NULL ? "" : skip_space(object);
    at = *at == '{' ? skip_space(at + 1) : "";
    return *at == '"' ? at : NULL;
}

const char *json_value_of(const char *key)
{
    return skip_space(skip_value(key) + 1);
}

bool json_integer(const char *value, uint64_t *integer)
{
    const char *at = value == NULL ? "" : value + (*value == '-' ? 1 : 0);
    const size_t whole = strspn(at, DIGITS);
    const size_t length = at[whole] == '.' ? whole + 1 + strspn(at + whole + 1, DIGITS) : whole;
    const bool has_exponent = at[length] == 'e' || at[length] == 'E';
    const long exponent = has_exponent ? strtol(at + length + 1, NULL, 10) : 0;
    if (whole == 0 || exponent < -1000 || exponent > 1000) {
        return false;
    }
    uint64_t sum = 0;
    long left = (long)whole + exponent; /* digits before the decimal point */
    for (size_t i = 0; i < length || left > 0; i++) {
        if (i < length && at[i] == '.') {
            continue;
        }
        const uint64_t digit = i < length ? (uint64_t)(at[i] - '0') : 0;
        if (left > 0 ? sum > (UINT64_MAX - digit) / 10 : digit != 0) {
            return false;
        }
        sum = left-- > 0 ? sum * 10 + digit : sum;
    }
    *integer = *value == '-' ? -sum : sum;
    return *value != '-' || sum <= UINT64_C(1) << 63;
}

uint64_t json_number(const char *value)
{
    uint64_t integer = 0;
    if (value == NULL || *value == 'n') {
        return 0;
    }
    return json_integer(value, &integer) ? integer : json_hash(value);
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

/* ---------------------------------------------------------------------------------- validation */

/* Each check_ function returns the position after a valid value, or NULL. */

static const char *check_digits(const char *at)
{
    return at != NULL && strspn(at, DIGITS) > 0 ? at + strspn(at, DIGITS) : NULL;
}

static const char *check_number(const char *at)
{
    at += *at == '-' ? 1 : 0;
    at = *at == '0' ? at + 1 : check_digits(at);
    at = at != NULL && *at == '.' ? check_digits(at + 1) : at;
    if (at != NULL && (*at == 'e' || *at == 'E')) {
        at = check_digits(at + (at[1] == '+' || at[1] == '-' ? 2 : 1));
    }
    return at;
}

static const char *check_string(const char *at)
{
    for (at++; *at != '"'; at++) {
        if ((unsigned char)*at < ' ') {
            return NULL;
        }
        if (*at == '\\') {
            at++;
            if (*at == 'u' ? strspn(at + 1, DIGITS "abcdefABCDEF") < 4
                           : strspn(at, "\"\\/bfnrt") == 0) {
                return NULL;
            }
        }
    }
    return at + 1;
}

static const char *check_scalar(const char *at)
{
    static const char *const words[] = {"null", "true", "false"};
    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        if (strncmp(at, words[i], strlen(words[i])) == 0) {
            return at + strlen(words[i]);
        }
    }
    return *at == '"' ? check_string(at) : check_number(at);
}

static const char *check_value(const char *at, uint32_t depth)
{
    if ((*at != '{' && *at != '[') || depth == DEPTH_MAX) {
        return check_scalar(at);
    }
    const char closing = *at == '{' ? '}' : ']';
    if (*skip_space(at + 1) == closing) {
        return skip_space(at + 1) + 1;
    }
    do {
        at = skip_space(at + 1);
        if (closing == '}') {
            at = *at == '"' ? check_string(at) : NULL;
            at = at != NULL && *skip_space(at) == ':' ? skip_space(skip_space(at) + 1) : NULL;
        }
        at = at != NULL ? check_value(at, depth + 1) : NULL;
        at = at != NULL ? skip_space(at) : NULL;
    } while (at != NULL && *at == ',');
    return at != NULL && *at == closing ? at + 1 : NULL;
}

bool json_is_valid(const char *text)
{
    const char *end = check_value(skip_space(text), 0);
    return end != NULL && *skip_space(end) == '\0';
}

/* ------------------------------------------------------------------------------ canonical form */

/* Each put_ function returns the end of its output. Valid JSON never grows. */

static void *allocate(size_t size)
{
    void *memory = calloc(1, size + 1);
    if (memory == NULL) {
        abort();
    }
    return memory;
}

/* The code unit of the escape \uXXXX, or -1. */
static long code_unit(const char *at)
{
    char digits[5] = "";
    if (at[0] != '\\' || at[1] != 'u' || strspn(at + 2, DIGITS "abcdefABCDEF") < 4) {
        return -1;
    }
    memcpy(digits, at + 2, 4);
    return strtol(digits, NULL, 16);
}

static char *put_character(char *out, uint32_t code)
{
    static const char escaped[] = "\"\\\b\f\n\r\t";
    const char *escape = code > 0 && code < 0x80 ? strchr(escaped, (int)code) : NULL;
    if (escape != NULL) {
        *out++ = '\\';
        *out++ = "\"\\bfnrt"[escape - escaped];
    } else if (code < 0x20 || (code >= 0xd800 && code < 0xe000)) {
        *out++ = '\\';
        *out++ = 'u';
        for (int shift = 12; shift >= 0; shift -= 4) {
            *out++ = "0123456789abcdef"[code >> shift & 15];
        }
    } else {
        out += u8_uctomb((uint8_t *)out, code, 4);
    }
    return out;
}

static char *put_string(char *out, const char *at)
{
    for (const char *end = skip_text(at); at < end;) {
        const long unit = code_unit(at);
        const long low = unit >= 0xd800 && unit < 0xdc00 ? code_unit(at + 6) : -1;
        if (low >= 0xdc00 && low < 0xe000) {
            out = put_character(out, (uint32_t)(0x10000 + ((unit - 0xd800) << 10) + low - 0xdc00));
            at += 12;
        } else if (unit >= 0) {
            out = put_character(out, (uint32_t)unit);
            at += 6;
        } else if (at[0] == '\\' && at + 1 < end) {
            if (at[1] != '/') {
                *out++ = '\\';
            }
            *out++ = at[1];
            at += 2;
        } else {
            *out++ = *at++;
        }
    }
    return out;
}

/* 2.50 becomes 2.5. As in Maelstrom, 2.0 differs from 2. */
static char *put_scalar(char *out, const char *at)
{
    size_t length = json_length(at);
    if (strspn(at, "-." DIGITS) == length && memchr(at, '.', length) != NULL) {
        while (at[length - 1] == '0' && at[length - 2] != '.') {
            length--;
        }
    }
    memcpy(out, at, length);
    return out + length;
}

/* Sorts `count` members that each end with a NUL, and ends each with a comma instead. */
static void sort_members(char *text, size_t size, size_t count)
{
    char *copy = memcpy(allocate(size), text, size);
    const char **members = allocate(count * sizeof(*members));
    for (size_t i = 0, at = 0; i < count; i++, at += strlen(copy + at) + 1) {
        size_t place = i;
        for (; place > 0 && strcmp(members[place - 1], copy + at) > 0; place--) {
            members[place] = members[place - 1];
        }
        members[place] = copy + at;
    }
    for (size_t i = 0; i < count; i++) {
        text = stpcpy(text, members[i]);
        *text++ = ',';
    }
    free(members);
    free(copy);
}

static char *put_value(char *out, const char *value, uint32_t depth)
{
    if (*value == '"') {
        return put_string(out, value);
    }
    if ((*value != '{' && *value != '[') || depth == DEPTH_MAX) {
        return put_scalar(out, value);
    }
    const bool is_object = *value == '{';
    const char *at = skip_space(value + 1);
    size_t count = 0;
    *out++ = *value;
    char *first = out;
    for (; at != NULL && *at != '\0' && *at != '}' && *at != ']'; at = json_next(at), count++) {
        if (is_object) {
            const char *colon = *at == '"' ? skip_space(skip_text(at)) : "";
            if (*colon != ':') {
                break;
            }
            out = put_string(out, at);
            *out++ = ':';
            at = skip_space(colon + 1);
        }
        out = put_value(out, at, depth + 1);
        *out++ = is_object ? '\0' : ',';
    }
    if (is_object) {
        sort_members(first, (size_t)(out - first), count);
    }
    out -= count > 0 ? 1 : 0;
    *out++ = is_object ? '}' : ']';
    return out;
}

char *json_canonical(const char *value)
{
    const size_t length = json_length(value);
    char *copy = memcpy(allocate(length), value, length);
    /* Invalid JSON may gain closing brackets. */
    char *text = allocate(2 * length + DEPTH_MAX);
    *put_value(text, copy, 0) = '\0';
    free(copy);
    return text;
}

void json_display(const char *value, char *text, size_t room)
{
    char *canonical = json_canonical(value);
    const bool is_string = canonical[0] == '"';
    const char *end = canonical + strlen(canonical) - (is_string ? 1 : 0);
    size_t size = 0;
    for (const char *at = canonical + (is_string ? 1 : 0); at < end && size + 1 < room; at++) {
        at += is_string && at[0] == '\\' && (at[1] == '"' || at[1] == '\\') ? 1 : 0;
        text[size++] = *at;
    }
    text[size] = '\0';
    free(canonical);
}

char *json_string(const char *value)
{
    static const char letters[] = "bfnrt";
    if (value == NULL || *value != '"') {
        return NULL;
    }
    char *text = json_canonical(value);
    char *out = text;
    for (const char *at = text + 1; *at != '"' && *at != '\0'; at++) {
        const long unit = code_unit(at); /* a control character or half a surrogate pair */
        if (unit == 0) {
            free(text);
            return NULL;
        }
        if (unit > 0) {
            out = unit < 0x20 ? memset(out, (int)unit, 1) : put_character(out, 0xfffd) - 1;
            at += 5;
        } else if (*at == '\\' && at[1] != '\0' && strchr(letters, *++at) != NULL) {
            *out = "\b\f\n\r\t"[strchr(letters, *at) - letters];
        } else {
            *out = *at;
        }
        out++;
    }
    *out = '\0';
    return text;
}

uint64_t json_hash(const char *value)
{
    char *text = json_canonical(value);
    uint64_t hash = 0xcbf29ce484222325;
    for (const char *at = text; *at != '\0'; at++) {
        hash = (hash ^ (unsigned char)*at) * 0x100000001b3;
    }
    free(text);
    return hash | 1;
}
