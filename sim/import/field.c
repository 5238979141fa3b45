/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads keys and values from other tools' files, and writes them to the draft. Converting a value
 * is the only way to mark it as used. A number whose unit is implicit in the source gets an
 * explicit unit and a comment. */
#include "sim/import/import.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/units.h"
#include "sim/input/table/cell.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define YEAR_NS    (NS_PER_S * 86400 * 365)
#define DIGITS_MAX 18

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

const char *import_peek(const struct yaml_node *mapping, const char *key)
{
    const struct yaml_node *node = import_find(mapping, key);
    return node == NULL || node->kind != YAML_SCALAR ? "" : node->text;
}

static const struct yaml_node *collection(struct import *import, const struct yaml_node *node,
                                          enum yaml_kind kind)
{
    if (node == NULL || node->kind != kind) {
        return NULL;
    }
    if (node->count == 0) {
        account_use(&import->account, node);
    }
    return node;
}

const struct yaml_node *import_mapping(struct import *import, const struct yaml_node *mapping,
                                       const char *key)
{
    return collection(import, import_find(mapping, key), YAML_MAPPING);
}

const struct yaml_node *import_list(struct import *import, const struct yaml_node *mapping,
                                    const char *key)
{
    return collection(import, import_find(mapping, key), YAML_SEQUENCE);
}

/* ------------------------------------------------------------------------------- values */

static bool is_number(const char *text)
{
    const size_t whole = strspn(text, "0123456789");
    const char *at = text + whole;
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

static const char *duration_of(struct import *import, const char *text, const char *unit)
{
    int64_t ns = 0;
    char plain[UNITS_BYTES] = "";
    const bool is_bare = is_number(text);
    const char *whole = is_bare ? arena_printf(import->arena, "%s%s", text, unit) : text;
    if (!units_read(UNITS_DURATION, whole, NULL, &ns, plain, NULL)) {
        return NULL;
    }
    return is_bare || ns == 0 || *plain != '\0' ? import_format_ns(import, ns) : text;
}

/* JSON encoders may write a count as "100.0". */
static const char *count_of(struct arena *arena, const char *text)
{
    const size_t length = strspn(text, "0123456789");
    const char *rest = text + length;
    rest += *rest == '.' ? 1 + strspn(rest + 1, "0") : 0;
    return length > 0 && length <= DIGITS_MAX && *rest == '\0'
               ? arena_printf(arena, "%lld", strtoll(text, NULL, 10))
               : NULL;
}

const char *import_convert(struct import *import, const char *text, enum import_form form)
{
    switch (form) {
    case IMPORT_TEXT:
        return text;
    case IMPORT_DURATION:
        return duration_of(import, text, "s");
    case IMPORT_MS:
        return duration_of(import, text, "ms");
    case IMPORT_PERCENT: {
        const size_t length = strlen(text);
        const bool has_sign = length > 0 && text[length - 1] == '%';
        const char *number = arena_strndup(import->arena, text, has_sign ? length - 1 : length);
        return is_number(number) ? arena_printf(import->arena, "%s%%", number) : NULL;
    }
    case IMPORT_SHARE:
        return is_number(text) ? percent_of(import->arena, text) : NULL;
    case IMPORT_COUNT:
        return count_of(import->arena, text);
    case IMPORT_DECIMAL:
        return is_number(text) ? text : NULL;
    case IMPORT_FLAG:
        return cell_is_among("true|yes|on", text, strlen(text))    ? "true"
               : cell_is_among("false|no|off", text, strlen(text)) ? "false"
                                                                   : NULL;
    }
    UNREACHABLE();
}

/* "${RETRIES:3}" of Spring and "${RETRIES:-3}" of shells stand for their defaults. */
static const char *default_of(struct import *import, const struct yaml_node *node)
{
    const char *text = node->text;
    const char *colon = strchr(text, ':');
    const char *end = strchr(text, '}');
    if (strncmp(text, "${", 2) != 0 || colon == NULL || end == NULL || end[1] != '\0') {
        return text;
    }
    const char *value = colon + (colon[1] == '-' ? 2 : 1);
    import_note(import, "Line %" PRIu32 " has the variable %s. The scenario uses its default.",
                node->place.line, text);
    return arena_strndup(import->arena, value, (size_t)(end - value));
}

const char *import_value(struct import *import, const struct yaml_node *node, enum import_form form)
{
    static const char *const wanted[] = {[IMPORT_TEXT] = "a single value",
                                         [IMPORT_DURATION] = "a duration such as '1.5s'",
                                         [IMPORT_MS] = "a duration such as '1.5s'",
                                         [IMPORT_PERCENT] = "a percentage such as '25'",
                                         [IMPORT_SHARE] = "a fraction such as '0.25'",
                                         [IMPORT_COUNT] = "an integer of at least 0",
                                         [IMPORT_DECIMAL] = "a number such as '1.5'",
                                         [IMPORT_FLAG] = "true or false"};
    if (node == NULL) {
        return NULL;
    }
    if (node->kind != YAML_SCALAR) {
        import_miss(import, node, "the value is not %s", wanted[form]);
        return NULL;
    }
    if (node->is_bad) {
        import_miss(import, node, "the script computes '%s' when it runs", node->text);
        return NULL;
    }
    const char *value = import_convert(import, default_of(import, node), form);
    if (value == NULL) {
        import_miss(import, node, "'%s' is not %s", node->text, wanted[form]);
    } else {
        account_use(&import->account, node);
    }
    return value;
}

int64_t import_number(struct import *import, const struct yaml_node *node, enum import_form form)
{
    const char *value = import_value(import, node, form);
    int64_t ns = -1;
    if (value == NULL) {
        return -1;
    }
    if (form == IMPORT_COUNT || form == IMPORT_FLAG) {
        return form == IMPORT_COUNT ? strtoll(value, NULL, 10) : *value == 't';
    }
    ASSERT(form == IMPORT_DURATION || form == IMPORT_MS);
    if (!units_duration(value, &ns, NULL) || ns < 0 || ns > YEAR_NS) {
        import_miss(import, node, "'%s' is not between 0s and 365d", node->text);
        return -1;
    }
    return ns;
}

int32_t import_choice(struct import *import, const struct yaml_node *node, const char *words)
{
    const char *text = import_value(import, node, IMPORT_TEXT);
    const char *known = "";
    char *rest = arena_strdup(import->arena, words);
    for (int32_t index = 0; text != NULL && rest != NULL; index++) {
        const char *word = strsep(&rest, "|");
        if (text_is_same_word(word, text)) {
            return index;
        }
        known = arena_printf(import->arena, "%s%s%s", known, index > 0 ? ", " : "", word);
    }
    if (text != NULL) {
        import_miss(import, node, "squall imports only %s, not '%s'", known, text);
    }
    return -1;
}

/* ------------------------------------------------------------------------------- the draft */

struct outline *import_put(struct import *import, struct outline *to, const char *key,
                           const char *value, const struct yaml_node *origin)
{
    struct outline *earlier = key == NULL ? NULL : outline_at(to, key);
    if (earlier != NULL && earlier->origin != NULL) {
        if (earlier->origin != origin) {
            account_miss(
                &import->account, earlier->origin,
                arena_printf(import->arena, "line %" PRIu32 " overrides it", origin->place.line),
                true);
        }
        outline_revert(earlier);
    }
    struct outline *child = outline_put(to, key, value, NULL);
    child->origin = origin;
    return child;
}

struct outline *import_copy(struct import *import, struct outline *to, const char *key,
                            const struct yaml_node *node, enum import_form form)
{
    const char *value = import_value(import, node, form);
    if (value == NULL) {
        return NULL;
    }
    struct outline *child = import_put(
        import, to, key, form == IMPORT_TEXT ? outline_quote(import->arena, value) : value, node);
    if ((form == IMPORT_DURATION || form == IMPORT_MS) && is_number(node->text) &&
        strcmp(value, "0s") != 0) {
        child->remark =
            arena_printf(import->arena, "%s, in %s", node->text, form == IMPORT_MS ? "ms" : "s");
    }
    return child;
}

void import_fields(struct import *import, const struct yaml_node *from, struct outline *to,
                   const struct import_field *fields, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        import_copy(import, to, fields[i].to, import_find(from, fields[i].from), fields[i].form);
    }
}

const char *import_name(struct import *import, const char *text, const char *otherwise)
{
    const char *base = outline_name(import->arena, text == NULL ? "" : text, otherwise);
    const char *name = base;
    for (uint32_t i = 2; map_find(&import->names, hash_text(name)) != NULL; i++) {
        name = arena_printf(import->arena, "%s-%" PRIu32, base, i);
    }
    map_put(&import->names, hash_text(name), 1);
    return name;
}

void import_until(struct import *import, int64_t end_ns)
{
    import->end_ns = end_ns > import->end_ns ? end_ns : import->end_ns;
}

const char *import_format_ns(struct import *import, int64_t ns)
{
    char text[32];
    return arena_strdup(import->arena, units_format_duration(ns, text, sizeof(text)));
}

struct outline *import_client(struct import *import, const char *name)
{
    struct outline *all = outline_at(import->draft, "client");
    import->is_stateless = true;
    outline_put(all, "callers", "1", "placeholder: the number of processes with this policy");
    if (name == NULL) {
        return all;
    }
    struct outline *loads = outline_at(import->draft, "load");
    return outline_at(outline_at(loads, import_name(import, name, "client")), "client");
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
    return text_finish(&out, import->arena);
}

/* ------------------------------------------------------------------------------- the report */

void import_ignore(struct import *import, const struct yaml_node *mapping, const char *keys)
{
    for (uint32_t i = 0; i < import_length(mapping) && mapping->kind == YAML_MAPPING; i++) {
        if (cell_is_among(keys, mapping->keys[i]->text, strlen(mapping->keys[i]->text))) {
            account_ignore(&import->account, mapping->items[i]);
        }
    }
}

void import_ignore_below(struct import *import, const struct yaml_node *tree, const char *keys)
{
    import_ignore(import, tree, keys);
    for (uint32_t i = 0; i < import_length(tree); i++) {
        import_ignore_below(import, tree->items[i], keys);
    }
}

void import_miss(struct import *import, const struct yaml_node *node, const char *format, ...)
{
    char text[512];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    if (node != NULL) {
        account_miss(&import->account, node, arena_strdup(import->arena, text), false);
    }
}

void import_note(struct import *import, const char *format, ...)
{
    char text[4096];
    struct text line;
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    text_init(&line);
    text_add(&line, "# ");
    outline_add_remark(&line, text);
    text_add(&line, "\n");
    if (strstr(text_of(&import->notes), text_of(&line)) == NULL) {
        text_add(&import->notes, text_of(&line));
    }
    text_release(&line);
}
