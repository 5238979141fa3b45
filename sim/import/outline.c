/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/import/outline.h"

#include "sim/base/base.h"

#include <ctype.h>
#include <string.h>

#define LINE_LENGTH 100
#define NAME_LENGTH 48
#define INDENT      2

struct outline *outline_new(struct arena *arena)
{
    struct outline *draft = arena_alloc(arena, sizeof(*draft));
    draft->arena = arena;
    return draft;
}

const struct outline *outline_find(const struct outline *parent, const char *key)
{
    const struct outline *child = parent->first;
    while (child != NULL && (child->key == NULL || strcmp(child->key, key) != 0)) {
        child = child->next;
    }
    return child;
}

static struct outline *add(struct outline *parent, const char *key)
{
    struct outline *child = outline_new(parent->arena);
    child->key = key == NULL ? NULL : arena_strdup(parent->arena, key);
    if (parent->last == NULL) {
        parent->first = child;
    } else {
        parent->last->next = child;
    }
    parent->last = child;
    return child;
}

struct outline *outline_at(struct outline *parent, const char *key)
{
    struct outline *child = parent->first;
    while (child != NULL && strcmp(child->key, key) != 0) {
        child = child->next;
    }
    return child != NULL ? child : add(parent, key);
}

struct outline *outline_list(struct outline *parent, const char *key)
{
    struct outline *list = outline_at(parent, key);
    list->is_list = true;
    return list;
}

struct outline *outline_item(struct outline *list)
{
    ASSERT(list->is_list);
    return add(list, NULL);
}

struct outline *outline_copy(struct outline *draft)
{
    struct outline *copy = arena_memdup(draft->arena, draft, sizeof(*draft));
    struct outline **link = &copy->first;
    copy->original = draft;
    copy->next = NULL;
    for (struct outline *child = draft->first; child != NULL; child = child->next) {
        copy->last = outline_copy(child);
        *link = copy->last;
        link = &copy->last->next;
    }
    return copy;
}

struct outline *outline_put(struct outline *parent, const char *key, const char *value,
                            const char *remark)
{
    struct outline *child = key == NULL ? outline_item(parent) : outline_at(parent, key);
    /* Only import_put may replace an imported value, because it reports the loss. */
    ASSERT(child->origin == NULL);
    if (child->value != NULL) {
        child->fallback = arena_memdup(parent->arena, child, sizeof(*child));
    }
    child->value = arena_strdup(parent->arena, value);
    child->remark = remark == NULL ? NULL : arena_strdup(parent->arena, remark);
    return child;
}

void outline_revert(struct outline *draft)
{
    const struct outline *fallback = draft->fallback;
    draft->value = fallback == NULL ? NULL : fallback->value;
    draft->remark = fallback == NULL ? NULL : fallback->remark;
    draft->origin = NULL;
    draft->fallback = NULL;
    draft->first = NULL;
    draft->last = NULL;
}

const char *outline_quote(struct arena *arena, const char *text)
{
    struct text out;
    text_init(&out);
    yaml_write_flow(yaml_scalar_new(arena, (struct spec_place){0}, text), &out);
    return text_finish(&out, arena);
}

bool outline_has_origin(const struct outline *draft)
{
    bool has_origin = draft->origin != NULL && !outline_is_empty(draft);
    for (const struct outline *child = draft->first; child != NULL && !has_origin;
         child = child->next) {
        has_origin = outline_has_origin(child);
    }
    return has_origin;
}

bool outline_is_empty(const struct outline *draft)
{
    if (draft->value != NULL) {
        return false;
    }
    const struct outline *child = draft->first;
    while (child != NULL && outline_is_empty(child)) {
        child = child->next;
    }
    return child == NULL;
}

/* ------------------------------------------------------------------------------- writing */

/* Adds "{key: value, ...}"; false when something in it needs lines of its own. */
static bool add_flow(const struct outline *draft, struct text *out, uint32_t depth)
{
    const bool has_mappings = draft->is_list && draft->first != NULL && draft->first->first != NULL;
    if ((draft->remark != NULL && depth > 0) || has_mappings || depth > 3) {
        return false;
    }
    if (draft->value != NULL) {
        text_add(out, draft->value);
        return true;
    }
    text_add(out, draft->is_list ? "[" : "{");
    bool is_fine = true;
    const char *comma = "";
    for (const struct outline *child = draft->first; child != NULL && is_fine;
         child = child->next) {
        if (!outline_is_empty(child)) {
            text_add(out, comma);
            if (!draft->is_list) {
                text_printf(out, "%s: ", child->key);
            }
            is_fine = add_flow(child, out, depth + 1);
            comma = ", ";
        }
    }
    text_add(out, draft->is_list ? "]" : "}");
    return is_fine;
}

void outline_add_remark(struct text *out, const char *text)
{
    static const struct text_escape escapes[] = {{'\n', " "}, {'\r', " "}, {'\t', " "}, {0, NULL}};
    /* YAML ends a comment at the first three, and rejects the others. */
    static const char *const breaks[] = {"\xc2\x85", "\xe2\x80\xa8", "\xe2\x80\xa9", "\xef\xbf\xbe",
                                         "\xef\xbf\xbf"};
    const size_t start = out->length;
    text_add_escaped(out, text, escapes);
    for (uint32_t i = 0; i < ARRAY_COUNT(breaks) && out->length > start; i++) {
        for (char *at = strstr(out->data + start, breaks[i]); at != NULL;
             at = strstr(at, breaks[i])) {
            memset(at, ' ', strlen(breaks[i]));
        }
    }
}

static void end_line(const struct outline *draft, struct text *out)
{
    if (draft->remark != NULL) {
        text_add(out, "  # ");
        outline_add_remark(out, draft->remark);
    }
    text_add(out, "\n");
}

/* Writes the value that follows "key:" or "-". */
static bool write_on_line(const struct outline *draft, struct text *out, size_t column)
{
    struct text flow;
    text_init(&flow);
    const bool is_short = draft->value != NULL ||
                          (add_flow(draft, &flow, 0) && column + flow.length + 1 <= LINE_LENGTH);
    if (is_short) {
        text_printf(out, " %s", draft->value != NULL ? draft->value : text_of(&flow));
        end_line(draft, out);
    }
    text_release(&flow);
    return is_short;
}

/* The scenario format limits the recursion to about 8 levels. */
static void write_children(const struct outline *draft, struct text *out, uint32_t depth,
                           bool is_behind_dash)
{
    for (const struct outline *child = draft->first; child != NULL; child = child->next) {
        if (outline_is_empty(child)) {
            continue;
        }
        const int indent = is_behind_dash ? 1 : (int)(INDENT * depth);
        const char *key = draft->is_list ? "-" : child->key;
        const char *colon = draft->is_list ? "" : ":";
        text_printf(out, "%*s%s%s", indent, "", key, colon);
        is_behind_dash = false;
        if (!write_on_line(child, out, INDENT * (size_t)depth + strlen(key) + 1)) {
            if (!draft->is_list) {
                end_line(child, out);
            }
            write_children(child, out, depth + 1, draft->is_list);
        }
    }
}

void outline_write(const struct outline *draft, struct text *out)
{
    write_children(draft, out, 0, false);
}

void outline_write_flow(const struct outline *draft, struct text *out)
{
    const bool is_written = add_flow(draft, out, 0);
    ASSERT(is_written);
}

static void write_lines(struct outline_line line, struct text *out, struct vec *lines)
{
    const struct outline *draft = line.node;
    line.owner = draft->origin != NULL ? line.node : line.owner;
    vec_append(lines, &line);
    if (draft->key != NULL) {
        text_printf(out, "%s: ", draft->key);
    }
    if (draft->value != NULL) {
        text_add(out, draft->value);
        return;
    }
    text_add(out, draft->is_list ? "[" : "{");
    for (struct outline *child = draft->first; child != NULL; child = child->next) {
        if (!outline_is_empty(child)) {
            text_add(out, "\n ");
            write_lines((struct outline_line){child, line.owner}, out, lines);
            text_add(out, ",");
        }
    }
    text_add(out, draft->is_list ? "]" : "}");
}

void outline_write_lines(struct outline *draft, struct text *out, struct vec *lines)
{
    write_lines((struct outline_line){draft, NULL}, out, lines);
    text_add(out, "\n");
}

/* ------------------------------------------------------------------------------- names */

const char *outline_name(struct arena *arena, const char *text, const char *otherwise)
{
    char name[NAME_LENGTH + 1];
    size_t length = 0;
    for (; *text != '\0' && length < NAME_LENGTH; text++) {
        const unsigned char byte = (unsigned char)*text;
        if (byte < 0x80 && isalnum(byte)) {
            name[length++] = (char)tolower(byte);
        } else if (length > 0 && name[length - 1] != '-') {
            name[length++] = '-';
        }
    }
    while (length > 0 && name[length - 1] == '-') {
        length--;
    }
    name[length] = '\0';
    return arena_strdup(arena, length > 0 ? name : otherwise);
}
