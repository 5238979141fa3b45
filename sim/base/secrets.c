/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/base/secrets.h"

#include "sim/base/arena.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/text.h"
#include "sim/base/url.h"
#include "sim/base/vec.h"

#include <ctype.h>
#include <string.h>

#define MASK       "***"
#define CUT        "..." /* ends an excerpt */
#define ISSUED_MAX 256
#define SHORT_MIN  3 /* a shorter value would match words of squall's own sentences */
#define LOWER_CASE "abcdefghijklmnopqrstuvwxyz"

/* The secrets of one scenario file. */
struct list {
    struct list *next;
    const char *file;
    struct vec secrets;
    struct map indexes; /* by the hash of a reference */
};

static struct arena memory;
static struct list *lists;
static struct list *selected;
static struct vec masked; /* const char *; NULL: it is published */
static struct text issued[ISSUED_MAX];
static uint64_t issued_count;

void secrets_select(const char *file)
{
    selected = lists;
    while (selected != NULL && strcmp(selected->file, file) != 0) {
        selected = selected->next;
    }
    if (selected == NULL) {
        selected = arena_alloc(&memory, sizeof(*selected));
        *selected = (struct list){.next = lists, .file = arena_strdup(&memory, file)};
        vec_init(&selected->secrets, sizeof(struct secret), UINT32_MAX);
        map_init(&selected->indexes);
        lists = selected;
    }
}

static bool is_published(const char *value)
{
    for (uint32_t i = 0; i < masked.count; i++) {
        const char *own = *(const char **)vec_at(&masked, i);
        if (own != NULL && strcmp(own, value) == 0) {
            return false;
        }
    }
    return true;
}

static void mask(const char *value, size_t length)
{
    if (masked.count == 0) {
        vec_init(&masked, sizeof(const char *), UINT32_MAX);
    }
    *(const char **)vec_push(&masked) = arena_strndup(&memory, value, length);
}

static void mask_lines(const char *value)
{
    while (*value != '\0') {
        const size_t length = strcspn(value, "\r\n");
        if (length >= SECRETS_MASKED_MIN) {
            mask(value, length);
        }
        value += length + strspn(value + length, " \t\r\n");
    }
}

void secrets_mask_short(const char *value)
{
    const size_t length = strlen(value);
    if (length >= SHORT_MIN && length < SECRETS_MASKED_MIN && is_published(value)) {
        mask(value, length);
    }
}

bool secrets_is_word(const char *text, const char *at, size_t length)
{
    return (at == text || !isalnum((unsigned char)at[-1])) && !isalnum((unsigned char)at[length]);
}

static bool is_override(const struct secret *secret)
{
    return secret->reference[strlen(SECRETS_PREFIX)] == '$';
}

/* An override's value also stands in the scenario, but only until that is loaded again. */
bool secrets_is_better(const struct secret *secret, const struct secret *other)
{
    return other == NULL || secret->length > other->length ||
           (secret->length == other->length && is_override(secret) && !is_override(other));
}

void secrets_add(const char *name, const char *value)
{
    struct text reference;
    text_init(&reference);
    if (selected == NULL) {
        secrets_select("");
    }
    bool is_known = *value == '\0';
    for (uint32_t number = 1; !is_known; number++) {
        text_clear(&reference);
        text_printf(&reference, number > 1 ? SECRETS_PREFIX "%s#%u>" : SECRETS_PREFIX "%s>", name,
                    number);
        const uint64_t hash = hash_text(text_of(&reference));
        if (map_find(&selected->indexes, hash) == NULL) {
            map_put(&selected->indexes, hash, selected->secrets.count);
            vec_append(&selected->secrets,
                       &(struct secret){arena_strdup(&memory, text_of(&reference)),
                                        arena_strdup(&memory, value), strlen(value)});
            mask_lines(value);
        }
        const struct secret *own =
            vec_at(&selected->secrets, (uint32_t)*map_find(&selected->indexes, hash));
        is_known = strcmp(own->value, value) == 0;
    }
    text_release(&reference);
}

static void keep_issued(const char *value)
{
    bool is_new = strlen(value) >= SECRETS_MASKED_MIN;
    for (uint64_t i = 0; i < issued_count && i < ISSUED_MAX && is_new; i++) {
        is_new = strcmp(text_of(&issued[i]), value) != 0;
    }
    if (is_new) {
        struct text *oldest = &issued[issued_count++ % ISSUED_MAX];
        text_clear(oldest);
        text_add(oldest, value);
    }
}

void secrets_add_issued(const char *value)
{
    const char *space = strrchr(value, ' '); /* after a scheme, such as "Bearer" */
    struct text encoded;
    text_init(&encoded);
    url_add_encoded(&encoded, value);
    keep_issued(value);
    keep_issued(space != NULL ? space + 1 : value);
    keep_issued(text_of(&encoded));
    text_release(&encoded);
}

const struct secret *secrets_list(uint32_t *count)
{
    *count = selected != NULL ? selected->secrets.count : 0;
    return *count > 0 ? vec_at(&selected->secrets, 0) : NULL;
}

bool secrets_exist(void)
{
    const struct list *list = lists;
    while (list != NULL && list->secrets.count == 0) {
        list = list->next;
    }
    return list != NULL;
}

void secrets_publish(const char *text)
{
    for (uint32_t i = 0; i < masked.count; i++) {
        const char **value = (const char **)vec_at(&masked, i);
        *value = *value == NULL || strstr(text, *value) != NULL ? NULL : *value;
    }
}

/* Overwrites the value with NUL bytes in a copy of the text, which it makes if it is empty. An
 * excerpt may have cut the value. */
static void erase(struct text *copy, const char *text, const char *value)
{
    char start[SECRETS_MASKED_MIN + 1] = "";
    const size_t start_length = strnlen(value, SECRETS_MASKED_MIN);
    memcpy(start, value, start_length);
    for (const char *at = strstr(text, start); at != NULL; at = strstr(at + 1, start)) {
        size_t length = start_length;
        if (length < SECRETS_MASKED_MIN && !secrets_is_word(text, at, length)) {
            continue;
        }
        while (value[length] != '\0' && at[length] == value[length]) {
            length++;
        }
        /* The value's own next character may be a dot. */
        if (value[length] == '\0' || strncmp(at + length, CUT, strlen(CUT)) == 0 ||
            strncmp(at + length - 1, CUT, strlen(CUT)) == 0) {
            text_add(copy, copy->length == 0 ? text : "");
            memset(copy->data + (at - text), 0, length);
        }
    }
}

bool secrets_contain(const char *part, size_t length)
{
    for (uint32_t i = 0; i < masked.count; i++) {
        const char *value = *(const char **)vec_at(&masked, i);
        if (value != NULL && memmem(value, strlen(value), part, length) != NULL) {
            return true;
        }
    }
    return false;
}

/* Values may overlap, so all of them are first erased. */
static const char *mask_text(const char *text, bool masks_words, struct text *result)
{
    struct text copy;
    text_init(&copy);
    for (uint32_t i = 0; i < masked.count && text != NULL; i++) {
        const char *value = *(const char **)vec_at(&masked, i);
        if (value != NULL && (masks_words || value[strspn(value, LOWER_CASE)] != '\0')) {
            erase(&copy, text, value);
        }
    }
    for (uint64_t i = 0; i < issued_count && i < ISSUED_MAX && text != NULL; i++) {
        erase(&copy, text, text_of(&issued[i]));
    }
    if (copy.length == 0) {
        return text;
    }
    text_clear(result);
    for (size_t at = 0; at < copy.length; at++) {
        if (copy.data[at] != '\0') {
            text_add_bytes(result, &copy.data[at], 1);
        } else if (at == 0 || copy.data[at - 1] != '\0') {
            text_add(result, MASK);
        }
    }
    text_release(&copy);
    return text_of(result);
}

const char *secrets_mask(const char *text)
{
    static struct text result;
    return mask_text(text, true, &result);
}

const char *secrets_mask_early(const char *text)
{
    static struct text result;
    return mask_text(text, false, &result);
}

const struct secret *secrets_find_override(const char *text, size_t *offset)
{
    for (const char *at = text; *at != '\0'; at++) {
        for (const struct list *list = lists; list != NULL; list = list->next) {
            for (uint32_t i = 0; i < list->secrets.count; i++) {
                const struct secret *own = vec_at(&list->secrets, i);
                if (is_override(own) &&
                    strpbrk(own->reference + strlen(SECRETS_PREFIX), ":#") == NULL &&
                    strncmp(at, own->value, own->length) == 0 &&
                    secrets_is_word(text, at, own->length)) {
                    *offset = (size_t)(at - text);
                    return own;
                }
            }
        }
    }
    return NULL;
}

/* Env files also hold words such as "products" and "localhost". */
static bool is_plain_name(const struct secret *secret, const char *text, const char *at)
{
    const char *after = at + secret->length;
    return strspn(secret->value, LOWER_CASE) == secret->length &&
           ((at > text && at[-1] == '/') || strspn(after, "/=:") > 0 ||
            strncmp(after, "\":", 2) == 0);
}

/* The longest masked value at this place of a request, or NULL. */
static const struct secret *value_in_request(const char *text, const char *at)
{
    uint32_t count = 0;
    const struct secret *secrets = secrets_list(&count);
    const struct secret *found = NULL;
    for (uint32_t i = 0; i < count; i++) {
        const struct secret *own = &secrets[i];
        if (*at == *own->value && secrets_is_better(own, found) &&
            strncmp(at, own->value, own->length) == 0 && !is_plain_name(own, text, at) &&
            (own->length >= SECRETS_MASKED_MIN || secrets_is_word(text, at, own->length)) &&
            !is_published(own->value)) {
            found = own;
        }
    }
    return found;
}

static void add_request(struct text *out, const char *text, bool masks)
{
    for (const char *at = text; *at != '\0';) {
        const bool is_reference =
            strncmp(at, SECRETS_PREFIX, strlen(SECRETS_PREFIX)) == 0 && strchr(at, '>') != NULL;
        const struct secret *own = is_reference ? NULL : value_in_request(text, at);
        const size_t length = is_reference ? strcspn(at, ">") + 1 : own != NULL ? own->length : 1;
        if (own != NULL || (is_reference && masks)) {
            text_add(out, masks ? MASK : own->reference);
        } else {
            text_add_bytes(out, at, length);
        }
        at += length;
    }
}

void secrets_add_referring(struct text *out, const char *text)
{
    add_request(out, text, false);
}

void secrets_add_masked(struct text *out, const char *text)
{
    add_request(out, text, true);
}
