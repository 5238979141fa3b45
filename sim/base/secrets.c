/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/base/secrets.h"

#include "sim/base/arena.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/text.h"
#include "sim/base/vec.h"

#include <string.h>

#define MASK "***"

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

static void mask_lines(const char *value)
{
    while (*value != '\0') {
        const size_t length = strcspn(value, "\r\n");
        if (length >= SECRETS_MASKED_MIN) {
            if (masked.count == 0) {
                vec_init(&masked, sizeof(const char *), UINT32_MAX);
            }
            *(const char **)vec_push(&masked) = arena_strndup(&memory, value, length);
        }
        value += length + strspn(value + length, " \t\r\n");
    }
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

/* Values may overlap, so all of them are first overwritten with NUL bytes in a copy. */
const char *secrets_mask(const char *text)
{
    static struct text result;
    struct text copy;
    text_init(&copy);
    for (uint32_t i = 0; i < masked.count && text != NULL; i++) {
        const char *value = *(const char **)vec_at(&masked, i);
        for (const char *at = value != NULL ? strstr(text, value) : NULL; at != NULL;
             at = strstr(at + 1, value)) {
            text_add(&copy, copy.length == 0 ? text : "");
            memset(copy.data + (at - text), 0, strlen(value));
        }
    }
    if (copy.length == 0) {
        return text;
    }
    text_clear(&result);
    for (size_t at = 0; at < copy.length; at++) {
        if (copy.data[at] != '\0') {
            text_add_bytes(&result, &copy.data[at], 1);
        } else if (at == 0 || copy.data[at - 1] != '\0') {
            text_add(&result, MASK);
        }
    }
    text_release(&copy);
    return text_of(&result);
}
