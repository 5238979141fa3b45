/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads keys and values from other tools' files. Reading a key marks it as used. A number whose
 * unit is implicit in the source gets an explicit unit and a comment. */
#include "sim/import/import.h"

#include "sim/base/base.h"
#include "sim/base/units.h"

#include <ctype.h>
#include <string.h>

const struct yaml_node *import_find(const struct yaml_node *mapping, const char *key)
{
    if (mapping == NULL || mapping->kind != YAML_MAPPING) {
        return NULL;
    }
    for (uint32_t i = 0; i < mapping->count; i++) {
        if (text_is_same_word(mapping->keys[i]->text, key)) {
            return yaml_is_null(mapping->items[i]) ? NULL : mapping->items[i];
        }
    }
    return NULL;
}

const struct yaml_node *import_take(struct import *import, const struct yaml_node *mapping,
                                    const char *key)
{
    const struct yaml_node *node = import_find(mapping, key);
    if (node != NULL) {
        map_put(&import->taken, (uintptr_t)node, 1);
    }
    return node;
}

const char *import_take_text(struct import *import, const struct yaml_node *mapping,
                             const char *key)
{
    const struct yaml_node *node = import_take(import, mapping, key);
    return node == NULL || node->kind != YAML_SCALAR ? NULL : node->text;
}

void import_mark(struct import *import, const struct yaml_node *node)
{
    map_put(&import->taken, (uintptr_t)node, 1);
    for (uint32_t i = 0; i < node->count; i++) {
        import_mark(import, node->items[i]);
    }
}

void import_skip(struct import *import, const struct yaml_node *mapping, const char *keys)
{
    while (*keys != '\0') {
        const size_t length = strcspn(keys, "|");
        const char *key = arena_strndup(import->arena, keys, length);
        for (uint32_t i = 0; mapping != NULL && i < mapping->count; i++) {
            if (mapping->kind == YAML_MAPPING && text_is_same_word(mapping->keys[i]->text, key)) {
                import_mark(import, mapping->items[i]);
            }
        }
        keys += length + (keys[length] == '|' ? 1 : 0);
    }
}

void import_watch(struct import *import, const struct yaml_node *tree)
{
    vec_append(&import->watched, &tree);
}

/* ------------------------------------------------------------------------------- values */

static bool is_number(const char *text)
{
    const char *at = text + (*text == '-' || *text == '+' ? 1 : 0);
    const size_t whole = strspn(at, "0123456789");
    at += whole;
    const size_t part = *at == '.' ? strspn(at + 1, "0123456789") : 0;
    at += *at == '.' ? 1 + part : 0;
    return whole + part > 0 && *at == '\0';
}

/* "0.0125" becomes "1.25%", digit by digit. */
static const char *percent_of(struct arena *arena, const char *text)
{
    char digits[48] = "";
    size_t length = 0;
    const char *point = strchr(text, '.');
    const size_t whole = point == NULL ? strlen(text) : (size_t)(point - text);
    const char *part = point == NULL ? "" : point + 1;
    if (strlen(text) > 32) {
        return NULL;
    }
    for (size_t i = 0; i < whole; i++) {
        digits[length++] = text[i];
    }
    for (uint32_t i = 0; i < 2; i++) {
        const bool is_over = *part == '\0';
        digits[length++] = *(is_over ? "0" : part);
        part += is_over ? 0 : 1;
    }
    const char *first = digits + strspn(digits, "0");
    const char *lead = *first == '\0' ? "0" : first;
    return arena_printf(arena, *part == '\0' ? "%s%%" : "%s.%s%%", lead, part);
}

static const char *duration_of(struct import *import, const char *text, const char *unit,
                               const char **remark)
{
    int64_t ns = 0;
    char plain[UNITS_BYTES] = "";
    const bool is_bare = is_number(text);
    const char *whole = is_bare ? arena_printf(import->arena, "%s%s", text, unit) : text;
    if (!units_read(UNITS_DURATION, whole, NULL, &ns, plain, NULL)) {
        return NULL;
    }
    if (is_bare && ns != 0) {
        *remark = arena_printf(import->arena, "%s, in %s", text, unit);
    }
    if (is_bare || ns == 0 || *plain != '\0') {
        return arena_strdup(import->arena, units_format_duration(ns, plain, sizeof(plain)));
    }
    return text;
}

static const char *flag_of(const char *text)
{
    return strcasecmp(text, "true") == 0 ? "true" : strcasecmp(text, "false") == 0 ? "false" : NULL;
}

static const char *value_of(struct import *import, const char *text, enum import_form form,
                            const char **remark)
{
    switch (form) {
    case IMPORT_DURATION:
        return duration_of(import, text, "s", remark);
    case IMPORT_MS:
        return duration_of(import, text, "ms", remark);
    case IMPORT_PERCENT: {
        const size_t length = strlen(text);
        const bool has_sign = length > 0 && text[length - 1] == '%';
        const char *number = arena_strndup(import->arena, text, has_sign ? length - 1 : length);
        return is_number(number) ? arena_printf(import->arena, "%s%%", number) : NULL;
    }
    case IMPORT_SHARE:
        return is_number(text) && *text != '-' ? percent_of(import->arena, text) : NULL;
    case IMPORT_COUNT:
        return *text != '\0' && text[strspn(text, "0123456789")] == '\0' ? text : NULL;
    case IMPORT_DECIMAL:
        return is_number(text) ? text : NULL;
    case IMPORT_FLAG:
        return flag_of(text);
    }
    UNREACHABLE();
}

const char *import_value(struct import *import, const struct yaml_node *node, enum import_form form,
                         const char **remark)
{
    static const char *const wanted[] = {
        [IMPORT_DURATION] = "duration", [IMPORT_MS] = "duration",  [IMPORT_PERCENT] = "percentage",
        [IMPORT_SHARE] = "fraction",    [IMPORT_COUNT] = "number", [IMPORT_DECIMAL] = "number",
        [IMPORT_FLAG] = "boolean"};
    const char *none = NULL;
    const char *text = node->kind == YAML_SCALAR ? node->text : "";
    const char *value = value_of(import, text, form, remark == NULL ? &none : remark);
    if (value == NULL) {
        import_miss(import, node, "'%s' is not a valid %s", text, wanted[form]);
    }
    return value;
}

void import_fields(struct import *import, const struct yaml_node *from, struct outline *to,
                   const struct import_field *fields, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        const struct yaml_node *node = import_take(import, from, fields[i].from);
        const char *remark = NULL;
        const char *value =
            node == NULL ? NULL : import_value(import, node, fields[i].form, &remark);
        if (value != NULL) {
            outline_put(to, fields[i].to, value, remark);
        }
    }
}

int64_t import_duration(struct import *import, const struct yaml_node *mapping, const char *key,
                        int64_t otherwise)
{
    int64_t ns = otherwise;
    const struct yaml_node *node = import_take(import, mapping, key);
    const char *value = node == NULL ? NULL : import_value(import, node, IMPORT_DURATION, NULL);
    return value != NULL && units_duration(value, &ns, NULL) ? ns : otherwise;
}

const char *import_unique(struct import *import, const char *words)
{
    const char *list = "";
    char *rest = arena_strdup(import->arena, words);
    for (char *word = strsep(&rest, ","); word != NULL; word = strsep(&rest, ",")) {
        word += strspn(word, " ");
        const char *known = arena_printf(import->arena, ",%s,", list);
        if (strstr(known, arena_printf(import->arena, ",%s,", word)) == NULL) {
            list = arena_printf(import->arena, "%s%s%s", list, *list == '\0' ? "" : ",", word);
        }
    }
    struct text out;
    text_init(&out);
    text_add(&out, "[");
    for (const char *at = list; *at != '\0'; at++) {
        text_add_bytes(&out, at, 1);
        text_add(&out, *at == ',' ? " " : "");
    }
    text_add(&out, "]");
    const char *unique = arena_strdup(import->arena, text_of(&out));
    text_release(&out);
    return unique;
}
