/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reading scalars with the schema table.
 *
 * schema_read is the one place that turns text into a value; completion calls it to check, the
 * compiler calls it again to read. */
#include "sim/input/schema.h"

#include "sim/base/base.h"
#include "sim/base/lookalike.h"
#include "sim/base/units.h"
#include "sim/input/schema_scalar.h"

#include <string.h>

#define TEN_YEARS (INT64_C(3652) * 86400 * NS_PER_S)

const struct schema_key *schema_find_key(const struct schema_object *object, const char *name)
{
    for (uint32_t index = 0; index < object->key_count; index++) {
        if (object->keys[index].name[0] == name[0] && strcmp(object->keys[index].name, name) == 0) {
            return &object->keys[index];
        }
    }
    return NULL;
}

const struct schema_key *schema_key_of(const struct schema_object *object, const char *name)
{
    const struct schema_key *key = schema_find_key(object, name);
    if (key != NULL) {
        return key;
    }
    fprintf(stderr, "key '%s' of '%s'\n", name, object->name);
    UNREACHABLE();
}

/* ------------------------------------------------------------------------------- reading text */

/* What reads a type, or UNITS_NONE. */
#define UNITS_NONE ((enum units_family) - 1)

enum units_family schema_family_of(enum schema_type type)
{
    switch (type) {
    case SCHEMA_DURATION:
        return UNITS_DURATION;
    case SCHEMA_FINE:
        return UNITS_FINE;
    case SCHEMA_PERCENT:
        return UNITS_PERCENT;
    case SCHEMA_RATIO:
        return UNITS_RATIO;
    case SCHEMA_SIZE:
        return UNITS_SIZE;
    case SCHEMA_BANDWIDTH:
        return UNITS_BANDWIDTH;
    case SCHEMA_RATE:
        return UNITS_RATE;
    case SCHEMA_PPM:
        return UNITS_PPM;
    case SCHEMA_FACTOR:
        return UNITS_FACTOR;
    case SCHEMA_DECIMAL:
        return UNITS_DECIMAL;
    case SCHEMA_COUNT:
        return UNITS_COUNT;
    case SCHEMA_NONE:
    case SCHEMA_TEXT:
    case SCHEMA_NAME:
    case SCHEMA_HOST:
    case SCHEMA_BOOLEAN:
    case SCHEMA_CHOICE:
    case SCHEMA_SHARE:
    case SCHEMA_JITTER:
    case SCHEMA_SEEDS:
        return UNITS_NONE;
    }
    UNREACHABLE();
}

/* Keeps the plain spelling for the one who asks for it. */
static void spell(char *plain, const char *text)
{
    if (plain != NULL) {
        snprintf(plain, UNITS_BYTES, "%s", text);
    }
}

void schema_make_name(const char *text, char *name)
{
    char folded[UNITS_BYTES];
    const char *at = lookalike_tidy(text, folded, sizeof(folded));
    size_t length = 0;
    for (; *at != '\0' && length < SCHEMA_NAME_BYTES - 1; at++) {
        const char letter = *at >= 'A' && *at <= 'Z' ? (char)(*at - 'A' + 'a') : *at;
        const bool is_kept = (letter >= 'a' && letter <= 'z') || (letter >= '0' && letter <= '9');
        if (is_kept || (length > 0 && name[length - 1] != '-')) {
            name[length++] = is_kept ? letter : '-';
        }
    }
    length -= length > 0 && name[length - 1] == '-' ? 1 : 0;
    name[length] = '\0';
}

static bool read_name(const char *text, struct err *err)
{
    static const char first[] = "abcdefghijklmnopqrstuvwxyz0123456789";
    static const char rest[] = "abcdefghijklmnopqrstuvwxyz0123456789-";
    size_t length = strlen(text);
    if (length == 0 || strspn(text, first) == 0 || strspn(text, rest) != length) {
        char name[SCHEMA_NAME_BYTES];
        schema_make_name(text, name);
        return err_input(
            err, MISTAKE_INVALID_NAME,
            "'%s' is not a valid name (lowercase letters, digits and hyphens): write %s'%s'", text,
            *name != '\0' ? "" : "for example ", *name != '\0' ? name : "a-1");
    }
    return length < SCHEMA_NAME_BYTES ||
           err_input(err, MISTAKE_INVALID_NAME, "the name '%s' is longer than %d bytes", text,
                     SCHEMA_NAME_BYTES - 1);
}

/* Groups accept the names of Compose services. A node's name adds numbers to its group's. */
static bool read_host(const char *text, struct err *err)
{
    static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
                                  "0123456789_.-";
    const size_t length = strlen(text);
    const size_t length_max = 80;
    if (length == 0 || text[0] == '.' || text[0] == '-' || strspn(text, letters) != length) {
        char name[SCHEMA_NAME_BYTES];
        schema_make_name(text, name);
        return err_input(err, MISTAKE_INVALID_NAME,
                         "'%s' is not a valid name (letters, digits, hyphens, underscores and "
                         "periods): write %s'%s'",
                         text, *name != '\0' ? "" : "for example ", *name != '\0' ? name : "a-1");
    }
    return length <= length_max ||
           err_input(err, MISTAKE_INVALID_NAME, "the name '%s' is longer than %zu bytes", text,
                     length_max);
}

/* Copies the choices "a|b|c" apart; words point into `buffer`. */
static uint32_t split_choices(const char *choices, char *buffer, size_t size, const char **words)
{
    size_t length = strlen(choices);
    ASSERT(length < size);
    memcpy(buffer, choices, length + 1);
    uint32_t count = 0;
    for (char *at = buffer; at != NULL;) {
        ASSERT(count < KEYS_MAX);
        words[count++] = at;
        at = strchr(at, '|');
        if (at != NULL) {
            *at++ = '\0';
        }
    }
    return count;
}

/* The choice that a text means: itself, in another case, or a synonym. The text itself when there
 * is none; `buffer` has room for the synonyms. */
static const char *find_choice(const struct schema_key *key, const char *text,
                               const char *const *words, uint32_t count, char *buffer, size_t size)
{
    const char *synonyms[KEYS_MAX];
    for (uint32_t index = 0; index < count; index++) {
        if (text_is_same_word(words[index], text)) {
            return words[index];
        }
    }
    count = key->synonyms == NULL ? 0 : split_choices(key->synonyms, buffer, size, synonyms);
    for (uint32_t index = 0; index + 1 < count; index += 2) {
        if (text_is_same_word(synonyms[index], text)) {
            return synonyms[index + 1];
        }
    }
    return text;
}

static bool read_choice(const struct schema_key *key, const char *text, int64_t *number,
                        char *plain, struct err *err)
{
    char buffer[1024];
    const char *words[KEYS_MAX];
    uint32_t count = split_choices(key->choices, buffer, sizeof(buffer), words);
    for (uint32_t index = 0; index < count; index++) {
        if (strcmp(words[index], text) == 0) {
            *number = (int64_t)index;
            return true;
        }
    }
    char synonyms[1024];
    const char *meant = find_choice(key, text, words, count, synonyms, sizeof(synonyms));
    if (meant != text) {
        spell(plain, meant);
        return read_choice(key, meant, number, NULL, err);
    }
    const char *nearest = text_nearest(text, words, count);
    if (nearest != NULL) {
        return err_input(err, err_suggest(MISTAKE_UNKNOWN_VALUE, nearest),
                         "unknown value '%s'; did you mean '%s'?", text, nearest);
    }
    struct text list;
    text_init(&list);
    for (uint32_t index = 0; index < count; index++) {
        text_printf(&list, "%s%s",
                    index == 0           ? ""
                    : index + 1 == count ? " or "
                                         : ", ",
                    words[index]);
    }
    err_input(err, MISTAKE_UNKNOWN_VALUE, "unknown value '%s': write %s", text, text_of(&list));
    text_release(&list);
    return false;
}

static bool read_jitter(const char *text, char *plain, struct err *err)
{
    static const char prefix[] = "proportional(";
    static const struct schema_key key = {.choices = "none|full|equal|decorrelated|decorrelated-v2|"
                                                     "proportional(20%)"};
    size_t length = strlen(text);
    int64_t number = 0;
    if (strncmp(text, prefix, sizeof(prefix) - 1) == 0 && text[length - 1] == ')') {
        char percent[64];
        char share[UNITS_BYTES];
        size_t inner = length - sizeof(prefix);
        if (inner >= sizeof(percent)) {
            return err_input(err, MISTAKE_INVALID_VALUE, "'%s' is too long", text);
        }
        memcpy(percent, text + sizeof(prefix) - 1, inner);
        percent[inner] = '\0';
        if (!units_read(UNITS_PERCENT, percent, NULL, &number, share, err)) {
            return false;
        }
        if (plain != NULL && *share != '\0') {
            snprintf(plain, UNITS_BYTES, "%s%.64s)", prefix, share);
        }
        return true;
    }
    if (text_is_same_word(text, "proportional")) {
        return err_input(err, MISTAKE_INVALID_VALUE,
                         "'proportional' needs a percentage: write 'proportional(20%%)'");
    }
    return read_choice(&key, text, &number, plain, err);
}

static bool read_boolean(const char *text, int64_t *number, char *plain, struct err *err)
{
    static const char *const words[][2] = {
        {"false", "true"}, {"no", "yes"}, {"off", "on"}, {"n", "y"}, {"0", "1"}};
    for (uint32_t index = 0; index < 2 * ARRAY_COUNT(words); index++) {
        if (text_is_same_word(text, words[index / 2][index % 2])) {
            *number = (int64_t)(index % 2);
            spell(plain, words[0][*number]);
            return true;
        }
    }
    return err_input(err, MISTAKE_INVALID_VALUE, "'%s' is not a boolean: write 'true' or 'false'",
                     text);
}

/* A number, or a percentage. */
static bool read_share(const char *text, char *plain, struct err *err)
{
    int64_t number = 0;
    uint64_t seed = 0;
    if (units_u64(text, &seed, NULL)) {
        return true;
    }
    const bool is_whole = strpbrk(text, "%.,") == NULL;
    return units_read(UNITS_PERCENT, text, NULL, &number, plain, is_whole ? NULL : err) ||
           (is_whole && units_read(UNITS_COUNT, text, NULL, &number, plain, err));
}

/* Example and range of a key, for messages. */
static struct units_limits limits_of(const struct schema_key *key)
{
    const bool is_default = key->min == 0 && key->max == 0;
    const bool has_example = key->example != NULL && strpbrk(key->example, "{[") == NULL;
    const bool has_default = key->initial != NULL && strpbrk(key->initial, "123456789") != NULL;
    struct units_limits limits = {
        .usual = has_default || !has_example ? key->initial : key->example,
        .min = key->min,
        .max = is_default ? INT64_MAX - 1 : key->max,
    };
    if (is_default && key->type == SCHEMA_DURATION) {
        limits.max = TEN_YEARS;
    }
    return limits;
}

static bool read_value(const struct schema_key *key, const char *text, int64_t *number, char *plain,
                       struct err *err)
{
    const struct units_limits limits = limits_of(key);
    const size_t length = strlen(text);
    const char last = length > 0 ? text[length - 1] : '\0';
    uint64_t seed = 0;
    if (key->type == SCHEMA_COUNT && text[0] == '0' && units_u64(text, &seed, NULL)) {
        *number = seed < INT64_MAX ? (int64_t)seed : INT64_MAX;
        return seed < INT64_MAX ||
               err_input(err, MISTAKE_TOO_LARGE, "number '%s' is too large", text);
    }
    if (key->type == SCHEMA_RATE && last >= '0' && last <= '9' &&
        units_read(UNITS_DECIMAL, text, NULL, number, plain, NULL)) {
        *number = -1 - *number;
        return true;
    }
    return units_read(schema_family_of(key->type), text, &limits, number, plain, err);
}

/* Without special words and ranges. */
static bool read_type(const struct schema_key *key, const char *text, int64_t *number, char *plain,
                      struct err *err)
{
    switch (key->type) {
    case SCHEMA_NONE:
        break;
    case SCHEMA_TEXT:
    case SCHEMA_SEEDS:
        return true;
    case SCHEMA_NAME:
        return read_name(text, err);
    case SCHEMA_HOST:
        return read_host(text, err);
    case SCHEMA_BOOLEAN:
        return read_boolean(text, number, plain, err);
    case SCHEMA_CHOICE:
        return read_choice(key, text, number, plain, err);
    case SCHEMA_SHARE:
        return read_share(text, plain, err);
    case SCHEMA_JITTER:
        return read_jitter(text, plain, err);
    case SCHEMA_COUNT:
    case SCHEMA_DURATION:
    case SCHEMA_FINE:
    case SCHEMA_PERCENT:
    case SCHEMA_RATIO:
    case SCHEMA_SIZE:
    case SCHEMA_BANDWIDTH:
    case SCHEMA_RATE:
    case SCHEMA_PPM:
    case SCHEMA_FACTOR:
    case SCHEMA_DECIMAL:
        return read_value(key, text, number, plain, err);
    }
    UNREACHABLE();
}

static bool check_range(const struct schema_key *key, const char *text, int64_t number,
                        struct err *err)
{
    const enum units_family family = schema_family_of(key->type);
    if (family == UNITS_NONE || key->type == SCHEMA_PERCENT || key->type == SCHEMA_RATE) {
        return true;
    }
    const struct units_limits limits = limits_of(key);
    char limit[64];
    if (number < limits.min) {
        return err_input(err, MISTAKE_TOO_SMALL, "'%s' is too small: write at least '%s'", text,
                         units_format(family, limits.min, limit, sizeof(limit)));
    }
    if (number > limits.max) {
        return err_input(err, MISTAKE_TOO_LARGE, "'%s' is too large: write at most '%s'", text,
                         units_format(family, limits.max, limit, sizeof(limit)));
    }
    return true;
}

bool schema_read_scalar(const struct schema_key *key, const char *text, int64_t *number,
                        char *plain, struct err *err)
{
    *number = 0;
    if (plain != NULL) {
        *plain = '\0';
    }
    if (key->word != NULL && text_is_same_word(key->word, text)) {
        spell(plain, key->word);
        *number = SCHEMA_WORD;
        return true;
    }
    return read_type(key, text, number, plain, err) && check_range(key, text, *number, err);
}

bool schema_read(const struct schema_key *key, const char *text, int64_t *number, struct err *err)
{
    ASSERT(text != NULL);
    ASSERT(number != NULL);
    return schema_read_scalar(key, text, number, NULL, err);
}
