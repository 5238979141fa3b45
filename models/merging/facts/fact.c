/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Serialisation of facts: one line per field, starting with the field's name. */
#include "fact.h"

#include <stdio.h>
#include <stdlib.h>

static void add_word(struct sq_env *env, struct object *blob, const char *name, struct word word)
{
    object_append(env, blob, name, strlen(name));
    object_append(env, blob, " ", 1);
    object_append(env, blob, word.data, word.size);
    object_append(env, blob, "\n", 1);
}

static void add_time(struct sq_env *env, struct object *blob, const char *name, sq_time time)
{
    char text[24];
    snprintf(text, sizeof(text), "%lld", (long long)time);
    add_word(env, blob, name, word_of(text));
}

void fact_write(struct sq_env *env, const struct fact *fact, struct object *blob)
{
    char text[48];
    blob->kind = OBJECT_BLOB;
    add_word(env, blob, "subject", fact->subject);
    add_word(env, blob, "attribute", fact->attribute);
    add_word(env, blob, fact->is_denied ? "not" : "value", fact->value);
    if (fact->from != INT64_MIN) {
        add_time(env, blob, "from", fact->from);
    }
    if (fact->until != INT64_MAX) {
        add_time(env, blob, "until", fact->until);
    }
    add_time(env, blob, "said", fact->said);
    add_word(env, blob, "by", fact->author);
    if (fact->session != 0) {
        snprintf(text, sizeof(text), "%llu.%llu", (unsigned long long)fact->session,
                 (unsigned long long)fact->sequence);
        add_word(env, blob, "update", word_of(text));
    }
    add_time(env, blob, "height", (sq_time)fact->height);
    for (uint32_t i = 0; i < fact->cause_count; i++) {
        object_name_print(&fact->causes[i], text);
        add_word(env, blob, "cause", word_of(text));
    }
    for (uint32_t i = 0; i < fact->reader_count; i++) {
        add_word(env, blob, "reader", fact->readers[i]);
    }
}

/* Parses one line into the fact. A final number extends to the end of the line. */
static bool read_line(struct fact *fact, struct word name, struct word rest)
{
    char *end;
    if (word_is(name, "subject")) {
        fact->subject = rest;
    } else if (word_is(name, "attribute")) {
        fact->attribute = rest;
    } else if (word_is(name, "value") || word_is(name, "not")) {
        fact->value = rest;
        fact->is_denied = word_is(name, "not");
    } else if (word_is(name, "from")) {
        fact->from = strtoll(rest.data, NULL, 10);
    } else if (word_is(name, "until")) {
        fact->until = strtoll(rest.data, NULL, 10);
    } else if (word_is(name, "said")) {
        fact->said = strtoll(rest.data, NULL, 10);
    } else if (word_is(name, "by")) {
        fact->author = rest;
    } else if (word_is(name, "update")) {
        fact->session = strtoull(rest.data, &end, 10);
        fact->sequence = *end == '.' ? strtoull(end + 1, NULL, 10) : 0;
    } else if (word_is(name, "height")) {
        fact->height = strtoull(rest.data, NULL, 10);
    } else if (word_is(name, "cause") && fact->cause_count < FACT_CAUSES_MAX) {
        return rest.size == OBJECT_HEX_SIZE - 1 &&
               object_name_parse(rest.data, &fact->causes[fact->cause_count++]);
    } else if (word_is(name, "reader") && fact->reader_count < FACT_READERS_MAX) {
        fact->readers[fact->reader_count++] = rest;
    } else {
        return false;
    }
    return true;
}

bool fact_read(const struct object *blob, struct fact *fact)
{
    const char *at = (const char *)blob->data;
    size_t left = blob->size;
    *fact = FACT_EMPTY;
    while (left > 0) {
        const char *end = memchr(at, '\n', left);
        const char *space = end != NULL ? memchr(at, ' ', (size_t)(end - at)) : NULL;
        if (space == NULL || !read_line(fact, (struct word){at, (size_t)(space - at)},
                                        (struct word){space + 1, (size_t)(end - space - 1)})) {
            return false;
        }
        left -= (size_t)(end + 1 - at);
        at = end + 1;
    }
    return blob->kind == OBJECT_BLOB && fact->subject.size > 0 && fact->attribute.size > 0 &&
           fact->value.size > 0 && fact->height > 0;
}
