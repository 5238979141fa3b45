/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A non-recursive parser for EDN (github.com/edn-format/edn) and JSON (RFC 8259). Open collections
 * are kept in `open`, and each value records how many following values it contains. Tags are
 * skipped, so `#jepsen.history.Op{...}` is a map. Unambiguous deviations from both formats are
 * accepted: an extra or a missing comma. */
#include "analysis/history/edn.h"

#include "sim/base/base.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistr.h>

#define DECIMAL_MAX 400 /* bytes of a number that gets a canonical spelling */

/* A collection that is being read; the first one is the text itself. */
struct level {
    uint32_t value;    /* of the collection in `values` */
    uint32_t count;    /* items so far */
    uint32_t discards; /* values still to skip: #_ */
    char end;          /* closing delimiter */
    bool has_tag;      /* a tag waits for its value */
    bool has_colon;    /* JSON: one was read, the value follows */
};

static bool is_blank(char byte)
{
    return byte == ' ' || byte == ',' || (byte >= '\t' && byte <= '\r');
}

static bool ends_word(const struct edn_reader *reader, char byte)
{
    switch (byte) {
    case '(':
    case ')':
    case '[':
    case ']':
    case '{':
    case '}':
    case '"':
    case ';':
        return true;
    case ':':
        return reader->is_json;
    default:
        return is_blank(byte);
    }
}

static void skip_blanks(struct edn_reader *reader)
{
    const char *text = reader->text;
    while (reader->at < reader->size) {
        if (text[reader->at] == ';' && !reader->is_json) {
            const char *end = memchr(text + reader->at, '\n', reader->size - reader->at);
            reader->at = end == NULL ? reader->size : (size_t)(end - text);
        } else if (is_blank(text[reader->at])) {
            reader->at++;
        } else {
            return;
        }
    }
}

bool edn_open(struct edn_reader *reader, const char *text, size_t size, struct err *err)
{
    ASSERT(text != NULL || size == 0);
    *reader = (struct edn_reader){.text = text, .size = size};
    vec_init(&reader->values, sizeof(struct edn), EDN_VALUES_MAX);
    vec_init(&reader->open, sizeof(struct level), EDN_DEPTH_MAX + 1);
    arena_init(&reader->arena);
    if (size >= EDN_BYTES_MAX) {
        return err_set(err, ERR_INPUT, "the input has %zu bytes; the limit is %zu", size,
                       EDN_BYTES_MAX - 1);
    }
    size_t at = 0;
    while (at < size && (is_blank(text[at]) || text[at] == '[')) {
        at++;
    }
    if (at < size && text[at] == '{') {
        do {
            at++;
        } while (at < size && is_blank(text[at]));
        reader->is_json = at < size && text[at] == '"';
    }
    return true;
}

void edn_release(struct edn_reader *reader)
{
    vec_release(&reader->values);
    vec_release(&reader->open);
    arena_release(&reader->arena);
}

static struct level *top(const struct edn_reader *reader)
{
    return vec_at(&reader->open, reader->open.count - 1);
}

static bool is_in_map(const struct edn_reader *reader)
{
    return reader->open.count > 1 && top(reader)->end == '}' &&
           ((struct edn *)vec_at(&reader->values, top(reader)->value))->kind == EDN_MAP;
}

/* Begins a value. NULL: `err` says why not. */
static struct edn *add(struct edn_reader *reader, enum edn_kind kind, struct err *err)
{
    struct level *level = top(reader);
    if (reader->is_json && is_in_map(reader)) {
        const bool is_key = level->count % 2 == 0;
        if (is_key ? kind != EDN_STRING : !level->has_colon) {
            err_set(err, ERR_INPUT,
                    is_key ? "expected a quoted string as the key" : "expected ':' after the key");
            return NULL;
        }
        level->has_colon = false;
    }
    if (reader->values.count == EDN_VALUES_MAX) {
        err_set(err, ERR_INPUT, "more than %" PRIu32 " values in one record", EDN_VALUES_MAX);
        return NULL;
    }
    struct edn *value = vec_push(&reader->values);
    *value = (struct edn){.kind = kind, .size = 1, .at = reader->at};
    return value;
}

/* The value there is whole: it counts, or is passed over. */
static void finish(struct edn_reader *reader, uint32_t value)
{
    struct level *level = top(reader);
    level->has_tag = false;
    if (level->discards > 0) {
        level->discards--;
        reader->values.count = value;
    } else {
        level->count++;
    }
}

/* ------------------------------------------------------------------------------------- scalars */

/* Parses the integer that begins a text, as far as it fits. Returns its length, or 0 if there is
 * none. */
static size_t read_integer(const char *text, size_t size, int64_t *number)
{
    const bool is_negative = text[0] == '-';
    const size_t first = is_negative || text[0] == '+' ? 1 : 0;
    size_t at = first;
    uint64_t value = 0;
    while (at < size && text[at] >= '0' && text[at] <= '9') {
        value = value * 10 + (uint64_t)(text[at++] - '0');
    }
    const size_t digits = at - first;
    const bool is_octal = digits > 1 && text[first] == '0';
    /* 19 digits do not overflow, and more than 19 never fit. */
    if (digits == 0 || digits > 19 || is_octal || value > (uint64_t)INT64_MAX + is_negative) {
        return 0;
    }
    *number = (int64_t)(is_negative ? 0 - value : value);
    return at < size && text[at] == 'N' ? at + 1 : at;
}

static bool is_json_word(const char *text, size_t length)
{
    bool is_number = text[0] == '-' || (text[0] >= '0' && text[0] <= '9');
    for (size_t i = 0; i < length && is_number; i++) {
        is_number = text[i] != '\0' && strchr("-+.0123456789eE", text[i]) != NULL;
    }
    return is_number || (length == 4 && memcmp(text, "true", 4) == 0) ||
           (length == 5 && memcmp(text, "false", 5) == 0);
}

/* A decimal number as significant digits times a power of ten. */
struct decimal {
    char digits[DECIMAL_MAX + 1]; /* without leading and trailing zeros; "" for 0 */
    int length;
    int exponent;
    bool is_negative;
};

/* False if the word is not of the form -12.5e3, or is too long. */
static bool parse_decimal(const char *word, size_t length, struct decimal *number)
{
    char text[DECIMAL_MAX + 1] = "";
    if (length > DECIMAL_MAX) {
        return false;
    }
    memcpy(text, word, length);
    *number = (struct decimal){.is_negative = text[0] == '-'};
    const char *at = text + (text[0] == '-' || text[0] == '+' ? 1 : 0);
    if (*at < '0' || *at > '9') {
        return false;
    }
    for (bool has_point = false; (*at >= '0' && *at <= '9') || (*at == '.' && !has_point); at++) {
        number->exponent -= has_point ? 1 : 0;
        has_point = has_point || *at == '.';
        if (*at != '.' && (*at != '0' || number->length > 0)) {
            number->digits[number->length++] = *at;
        }
    }
    if (*at == 'e' || *at == 'E') {
        char *end;
        const long exponent = strtol(at + 1, &end, 10);
        if (end == at + 1 || exponent > 9999 || exponent < -9999) {
            return false;
        }
        number->exponent += (int)exponent;
        at = end;
    }
    while (number->length > 0 && number->digits[number->length - 1] == '0') {
        number->digits[--number->length] = '\0';
        number->exponent++;
    }
    return at == text + length;
}

static void print_decimal(struct text *out, const struct decimal *number, bool is_json)
{
    static const char zeros[] = "00000000000000000000";
    const int zeros_max = (int)sizeof(zeros) - 1;
    const int point = number->length + number->exponent;
    const char *fraction = is_json ? "" : ".0";
    if (number->length == 0) {
        text_printf(out, "0%s", fraction);
        return;
    }
    text_add(out, number->is_negative ? "-" : "");
    if (number->exponent > zeros_max || point < -zeros_max) {
        text_printf(out, "%se%d", number->digits, number->exponent);
    } else if (number->exponent >= 0) {
        text_printf(out, "%s%.*s%s", number->digits, number->exponent, zeros, fraction);
    } else if (point > 0) {
        text_printf(out, "%.*s.%s", point, number->digits, number->digits + point);
    } else {
        text_printf(out, "0.%.*s%s", -point, zeros, number->digits);
    }
}

/* Gives a word that is a decimal number its canonical spelling, or makes it an integer. */
static void normalize_number(struct edn_reader *reader, struct edn *value)
{
    struct decimal number;
    const bool is_number = reader->is_json || memchr(value->text, '.', value->length) != NULL ||
                           memchr(value->text, 'e', value->length) != NULL ||
                           memchr(value->text, 'E', value->length) != NULL;
    if (!is_number || !parse_decimal(value->text, value->length, &number)) {
        return;
    }
    struct text text;
    int64_t integer = 0;
    text_init(&text);
    print_decimal(&text, &number, reader->is_json);
    if (read_integer(text_of(&text), text.length, &integer) == text.length) {
        value->kind = EDN_INTEGER;
        value->length = 0;
        value->number = integer;
    } else {
        value->text = memcpy(arena_alloc_raw(&reader->arena, text.length), text.data, text.length);
        value->length = (uint32_t)text.length;
    }
    text_release(&text);
}

static bool read_word(struct edn_reader *reader, struct err *err)
{
    const char *text = reader->text + reader->at;
    const size_t rest = reader->size - reader->at;
    int64_t number = 0;
    size_t length = read_integer(text, rest, &number);
    enum edn_kind kind = EDN_INTEGER;
    if (length == 0 || (length < rest && !ends_word(reader, text[length]))) {
        length = text[0] == '\\' && rest > 1 ? 2 : 1; /* \( is a character */
        while (length < rest && !ends_word(reader, text[length])) {
            length++;
        }
        const bool is_nil = reader->is_json ? length == 4 && memcmp(text, "null", 4) == 0
                                            : length == 3 && memcmp(text, "nil", 3) == 0;
        kind = is_nil ? EDN_NIL : text[0] == ':' && length > 1 ? EDN_KEYWORD : EDN_WORD;
        if (reader->is_json && !is_nil && !is_json_word(text, length)) {
            return err_set(err, ERR_INPUT, "'%.*s' is not a JSON value. Put strings in quotes",
                           length < 40 ? (int)length : 40, text);
        }
    }
    struct edn *value = add(reader, kind, err);
    if (value == NULL) {
        return false;
    }
    if (kind == EDN_INTEGER) {
        value->number = number;
    } else if (kind != EDN_NIL) {
        value->text = text + (kind == EDN_KEYWORD ? 1 : 0);
        value->length = (uint32_t)length - (kind == EDN_KEYWORD ? 1 : 0);
    }
    if (kind == EDN_WORD) {
        normalize_number(reader, value);
    }
    reader->at += length;
    finish(reader, reader->values.count - 1);
    return true;
}

/* The four digits of \u at `text`, or UINT32_MAX. */
static uint32_t read_unit(const char *text, const char *end)
{
    uint32_t code = 0;
    for (int i = 0; i < 4; i++) {
        static const char digits[] = "0123456789abcdef0123456789ABCDEF";
        const char *digit = text + i < end && text[i] != '\0' ? strchr(digits, text[i]) : NULL;
        if (digit == NULL) {
            return UINT32_MAX;
        }
        code = code << 4 | (uint32_t)((digit - digits) % 16);
    }
    return code;
}

/* Decodes the escape at *at, which follows its backslash, and advances past it. Returns 0 for an
 * unknown escape. */
static size_t read_escape(const char **at, const char *end, char *out)
{
    static const char escapes[] = "t\tr\rn\nb\bf\f\\\\\"\"//";
    char sign = '\0';
    if (*at < end) {
        sign = *(*at)++;
    }
    if (sign == 'u') {
        uint32_t code = read_unit(*at, end);
        *at += 4;
        if (code >= 0xd800 && code < 0xdc00 && end - *at > 2 && memcmp(*at, "\\u", 2) == 0) {
            const uint32_t low = read_unit(*at + 2, end);
            code = low >= 0xdc00 && low < 0xe000
                       ? 0x10000 + ((code - 0xd800) << 10) + (low - 0xdc00)
                       : UINT32_MAX;
            *at += 6;
        }
        const int size = code == 0 ? 0 : u8_uctomb((uint8_t *)out, code, 4);
        return size > 0 ? (size_t)size : 0;
    }
    for (size_t i = 0; i + 1 < sizeof(escapes) && sign != '\0'; i += 2) {
        if (escapes[i] == sign) {
            out[0] = escapes[i + 1];
            return 1;
        }
    }
    return 0;
}

/* Replaces the text of a string by one without escapes, which is never longer. */
static bool unescape(struct edn_reader *reader, struct edn *value, struct err *err)
{
    const char *from = value->text;
    const char *end = from + value->length;
    char *copy = arena_alloc_raw(&reader->arena, value->length);
    uint32_t length = 0;
    while (from < end) {
        if (*from != '\\') {
            copy[length++] = *from++;
            continue;
        }
        const char *escape = from++;
        const size_t made = read_escape(&from, end, copy + length);
        if (made == 0) {
            reader->at = (size_t)(escape - reader->text);
            return err_set(err, ERR_INPUT, "unknown escape sequence");
        }
        length += (uint32_t)made;
    }
    value->text = copy;
    value->length = length;
    return true;
}

static bool read_string(struct edn_reader *reader, struct err *err)
{
    const char *end = reader->text + reader->size;
    const char *first = reader->text + reader->at + 1;
    const char *at = first;
    bool has_escapes = false;
    while (at < end && *at != '"') {
        has_escapes |= *at == '\\';
        at += *at == '\\' && at + 1 < end ? 2 : 1;
    }
    if (at == end) {
        return err_set(err, ERR_INPUT, "unterminated string: the closing '\"' is missing");
    }
    struct edn *value = add(reader, EDN_STRING, err);
    if (value == NULL) {
        return false;
    }
    value->text = first;
    value->length = (uint32_t)(at - first);
    if (has_escapes && !unescape(reader, value, err)) {
        return false;
    }
    reader->at = (size_t)(at + 1 - reader->text);
    finish(reader, reader->values.count - 1);
    return true;
}

/* ---------------------------------------------------------------------------------- collections */

/* Goes to the end of a collection that has begun, whatever is in it: its last sign is left. */
static void skim(struct edn_reader *reader)
{
    static const bool is_sign[256] = {['"'] = true, ['\\'] = true, [';'] = true,
                                      ['['] = true, ['('] = true,  ['{'] = true,
                                      [']'] = true, [')'] = true,  ['}'] = true};
    const char *text = reader->text;
    size_t at = reader->at;
    for (uint32_t depth = 1; at < reader->size; at++) {
        const char sign = text[at];
        if (!is_sign[(unsigned char)sign]) {
            continue;
        }
        if (sign == '"') {
            do {
                at += text[at] == '\\' ? 2 : 1;
            } while (at < reader->size && text[at] != '"');
        } else if (sign == '\\') {
            at++;
        } else if (sign == ';') {
            const char *line = memchr(text + at, '\n', reader->size - at);
            at = line == NULL || reader->is_json ? at : (size_t)(line - text);
        } else if (sign == '[' || sign == '(' || sign == '{') {
            depth++;
        } else if (--depth == 0) {
            break;
        }
    }
    reader->at = at < reader->size ? at : reader->size;
}

static bool begin(struct edn_reader *reader, enum edn_kind kind, char end, struct err *err)
{
    const bool is_around = !reader->has_begun && kind == EDN_LIST && top(reader)->discards == 0;
    reader->has_begun = true;
    if (is_around) {
        reader->around = end;
        top(reader)->has_tag = false;
        reader->at++;
        return true;
    }
    if (reader->open.count > EDN_DEPTH_MAX) {
        return err_set(err, ERR_INPUT, "collections are nested more than %d deep", EDN_DEPTH_MAX);
    }
    struct edn *value = add(reader, kind, err);
    if (value == NULL) {
        return false;
    }
    value->is_set = kind == EDN_LIST && end == '}';
    const struct level level = {.value = reader->values.count - 1, .end = end};
    vec_append(&reader->open, &level);
    reader->at++;
    if (reader->is_skimming && reader->open.count > 2) {
        skim(reader);
    }
    return true;
}

static bool end(struct edn_reader *reader, char sign, struct err *err)
{
    struct level *level = top(reader);
    if (level->discards > 0 || level->has_tag || level->has_colon) {
        return err_set(err, ERR_INPUT, "a value is missing before '%c'", sign);
    }
    if (reader->open.count == 1) {
        if (reader->around != sign) {
            return err_set(err, ERR_INPUT, "unmatched '%c'", sign);
        }
        reader->around = '\0';
        reader->at++;
        skip_blanks(reader);
        return reader->at == reader->size ||
               err_set(err, ERR_INPUT, "unexpected text after the list of records");
    }
    if (level->end != sign) {
        return err_set(err, ERR_INPUT, "found '%c', expected '%c'", sign, level->end);
    }
    const uint32_t index = level->value;
    struct edn *value = vec_at(&reader->values, index);
    value->count = level->count;
    value->size = reader->values.count - index;
    if (value->kind == EDN_MAP && value->count % 2 != 0) {
        return err_set(err, ERR_INPUT, "the last key of this map has no value");
    }
    vec_pop(&reader->open);
    reader->at++;
    finish(reader, index);
    return true;
}

/* Reads a form that begins with '#': a set, a discarded value or a tag. */
static bool read_dispatch(struct edn_reader *reader, struct err *err)
{
    char next = ' ';
    if (reader->at + 1 < reader->size) {
        next = reader->text[reader->at + 1];
    }
    if (next == '{') {
        reader->at++;
        return begin(reader, EDN_LIST, '}', err);
    }
    if (next == '#') {
        return read_word(reader, err); /* ##Inf */
    }
    if (next == '_') {
        top(reader)->discards++;
        reader->at += 2;
        return true;
    }
    if (ends_word(reader, next)) {
        return err_set(err, ERR_INPUT, "'#' without a tag");
    }
    while (reader->at < reader->size && !ends_word(reader, reader->text[reader->at])) {
        reader->at++;
    }
    top(reader)->has_tag = true;
    return true;
}

static bool read_colon(struct edn_reader *reader, struct err *err)
{
    struct level *level = top(reader);
    if (!is_in_map(reader) || level->count % 2 == 0 || level->has_colon) {
        return err_set(err, ERR_INPUT, "a key is missing before ':'");
    }
    level->has_colon = true;
    reader->at++;
    return true;
}

static bool read_some(struct edn_reader *reader, struct err *err)
{
    const char sign = reader->text[reader->at];
    switch (sign) {
    case '(':
        return begin(reader, EDN_LIST, ')', err);
    case '[':
        return begin(reader, EDN_LIST, ']', err);
    case '{':
        return begin(reader, EDN_MAP, '}', err);
    case ')':
    case ']':
    case '}':
        return end(reader, sign, err);
    case '"':
        return read_string(reader, err);
    case '#':
        return reader->is_json ? read_word(reader, err) : read_dispatch(reader, err);
    case ':':
        return reader->is_json ? read_colon(reader, err) : read_word(reader, err);
    default:
        return read_word(reader, err);
    }
}

/* The text has ended: may it? */
static bool check_end(struct edn_reader *reader, struct err *err)
{
    if (reader->open.count > 1) {
        const struct edn *open = vec_at(&reader->values, top(reader)->value);
        reader->at = open->at;
        return err_set(err, ERR_INPUT, "unclosed collection: '%c' is missing", top(reader)->end);
    }
    if (top(reader)->discards > 0 || top(reader)->has_tag || reader->around != '\0') {
        return err_set(err, ERR_INPUT, "unexpected end of input%s",
                       reader->around != '\0' ? ": the list of records is not closed" : "");
    }
    return true;
}

const struct edn *edn_next(struct edn_reader *reader, struct err *err)
{
    vec_clear(&reader->values);
    vec_clear(&reader->open);
    vec_push(&reader->open);
    arena_reset(&reader->arena);
    for (;;) {
        skip_blanks(reader);
        if (reader->at == reader->size) {
            check_end(reader, err);
            return NULL;
        }
        if (!read_some(reader, err)) {
            return NULL;
        }
        if (reader->open.count == 1 && reader->values.count > 0) {
            reader->has_begun = true;
            return vec_at(&reader->values, 0);
        }
    }
}

const struct edn *edn_again(struct edn_reader *reader, size_t at, struct err *err)
{
    reader->at = at;
    return edn_next(reader, err);
}

/* --------------------------------------------------------------------------------------- values */

bool edn_is(const struct edn *value, const char *word)
{
    return (value->kind == EDN_KEYWORD || value->kind == EDN_STRING || value->kind == EDN_WORD) &&
           value->length == strlen(word) && memcmp(value->text, word, value->length) == 0;
}

const struct edn *edn_member(const struct edn *map, const char *key)
{
    ASSERT(map->kind == EDN_MAP);
    const struct edn *at = map + 1;
    for (uint32_t i = 0; i < map->count; i += 2) {
        if (edn_is(at, key)) {
            return edn_after(at);
        }
        at = edn_after(edn_after(at));
    }
    return NULL;
}

static void print_string(struct text *out, const struct edn *value)
{
    struct text copy;
    text_init(&copy);
    text_add_bytes(&copy, value->text, value->length);
    text_add_json(out, text_of(&copy));
    text_release(&copy);
}

static int compare_texts(const void *left, const void *right)
{
    return strcmp(text_of(left), text_of(right));
}

/* The members of a set, or the entries of a map, in the order of their texts. */
static void print_sorted(struct text *out, const struct edn *value)
{
    const bool is_map = value->kind == EDN_MAP;
    const struct edn *item = value + 1;
    struct vec members;
    vec_init(&members, sizeof(struct text), EDN_VALUES_MAX);
    for (uint32_t i = 0; i < value->count; i++, item = edn_after(item)) {
        if (is_map && i % 2 == 1) {
            text_add(vec_at(&members, members.count - 1), " ");
        } else {
            text_init(vec_push(&members));
        }
        edn_print(vec_at(&members, members.count - 1), item);
    }
    vec_sort(&members, compare_texts);
    text_add(out, is_map ? "{" : "[");
    for (uint32_t i = 0; i < members.count; i++) {
        text_add(out, i > 0 ? " " : "");
        text_add(out, text_of(vec_at(&members, i)));
        text_release(vec_at(&members, i));
    }
    text_add(out, is_map ? "}" : "]");
    vec_release(&members);
}

void edn_print(struct text *out, const struct edn *value)
{
    const struct edn *item = value + 1;
    switch (value->kind) {
    case EDN_NIL:
        text_add(out, "nil");
        return;
    case EDN_INTEGER:
        text_printf(out, "%" PRId64, value->number);
        return;
    case EDN_KEYWORD:
        text_add(out, ":");
        text_add_bytes(out, value->text, value->length);
        return;
    case EDN_WORD:
        text_add_bytes(out, value->text, value->length);
        return;
    case EDN_STRING:
        print_string(out, value);
        return;
    case EDN_LIST:
    case EDN_MAP:
        if (value->kind == EDN_MAP || value->is_set) {
            print_sorted(out, value);
            return;
        }
        text_add(out, "[");
        for (uint32_t i = 0; i < value->count; i++) {
            text_add(out, i > 0 ? " " : "");
            edn_print(out, item);
            item = edn_after(item);
        }
        text_add(out, "]");
        return;
    }
    UNREACHABLE();
}

bool edn_equal(const struct edn *left, const struct edn *right)
{
    if (left->kind != right->kind || left->count != right->count) {
        return false;
    }
    if (left->kind == EDN_NIL || left->kind == EDN_INTEGER) {
        return left->kind == EDN_NIL || left->number == right->number;
    }
    if (left->kind != EDN_LIST && left->kind != EDN_MAP) {
        return left->length == right->length && memcmp(left->text, right->text, left->length) == 0;
    }
    struct text texts[2];
    text_init(&texts[0]);
    text_init(&texts[1]);
    edn_print(&texts[0], left);
    edn_print(&texts[1], right);
    const bool is_equal = compare_texts(&texts[0], &texts[1]) == 0;
    text_release(&texts[0]);
    text_release(&texts[1]);
    return is_equal;
}

struct edn_place edn_place_of(const char *text, size_t at)
{
    struct edn_place place = {1, 1};
    for (size_t i = 0; i < at; i++) {
        place.column += ((unsigned char)text[i] & 0xc0) != 0x80 ? 1 : 0;
        if (text[i] == '\n') {
            place.line++;
            place.column = 1;
        }
    }
    return place;
}
