/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Walks both trees side by side and skips shared nodes. Each difference replaces a byte range. A
 * scalar is rewritten in its original quotes. A removed entry takes along the lines that only it
 * occupies. A new entry follows the last one of its mapping, in that entry's style. New text keeps
 * the line endings of the file, and is JSON in a JSON file.
 *
 * The layout is not analysed in advance. The result is parsed again and must equal the target
 * tree. */
#include "sim/input/edit.h"

#include "sim/base/base.h"
#include "sim/base/vec.h"

#include <string.h>

#define CHANGES_MAX (1u << 20)

/* `text` replaces the bytes from `start` to `end`. */
struct change {
    size_t start;
    size_t end;
    const char *text;
};

struct edit {
    const char *text;
    size_t size;
    const char *newline;
    bool is_json;
    struct vec lines;   /* size_t: the offset of each line */
    struct vec changes; /* struct change */
    struct arena arena;
};

/* ------------------------------------------------------------------------------- places */

static size_t offset_of(const struct edit *edit, uint32_t line, uint32_t column)
{
    ASSERT(line >= 1);
    if (line > edit->lines.count) {
        return edit->size;
    }
    size_t at = *(const size_t *)vec_at(&edit->lines, line - 1);
    for (uint32_t i = 1; i < column && at < edit->size; i++) {
        at++;
        while (at < edit->size && ((unsigned char)edit->text[at] & 0xc0) == 0x80) {
            at++;
        }
    }
    return at;
}

static size_t start_of(const struct edit *edit, const struct yaml_node *node)
{
    return offset_of(edit, node->place.line, node->place.column);
}

static bool is_blank(char byte)
{
    return byte == ' ' || byte == '\t';
}

/* Skips an anchor ("&name "), if there is one. */
static size_t skip_anchor(const struct edit *edit, size_t at)
{
    if (at < edit->size && edit->text[at] == '&') {
        at += strcspn(edit->text + at, " \t\r\n");
        at += strspn(edit->text + at, " \t\r\n");
    }
    return at;
}

static bool is_flow(const struct edit *edit, const struct yaml_node *node)
{
    const size_t at = skip_anchor(edit, start_of(edit, node));
    return at < edit->size && (edit->text[at] == '{' || edit->text[at] == '[');
}

static size_t end_of(const struct edit *edit, const struct yaml_node *node);

/* Returns the offset after a key's value. An alias has the position of its anchor in the
 * tree. */
static size_t end_of_entry(const struct edit *edit, const struct yaml_node *key,
                           const struct yaml_node *value)
{
    const bool is_alias =
        value->place.line < key->place.line ||
        (value->place.line == key->place.line && value->place.column < key->place.column);
    if (!is_alias) {
        return end_of(edit, value);
    }
    size_t at = end_of(edit, key);
    at += strcspn(edit->text + at, "*");
    return at + strcspn(edit->text + at, " \t\r\n,}]");
}

/* The parser limits the depth of the recursion. A block collection ends with its last item,
 * because the parser's end mark is the start of the next node. */
static size_t end_of(const struct edit *edit, const struct yaml_node *node)
{
    if (node->kind == YAML_SCALAR || node->count == 0 || is_flow(edit, node)) {
        return offset_of(edit, node->end_line, node->end_column);
    }
    const struct yaml_node *last = node->items[node->count - 1];
    return node->kind == YAML_MAPPING ? end_of_entry(edit, node->keys[node->count - 1], last)
                                      : end_of(edit, last);
}

static void add_change(struct edit *edit, size_t start, size_t end, const char *text)
{
    const struct change change = {start, end, text};
    vec_append(&edit->changes, &change);
}

/* ------------------------------------------------------------------------------- scalars */

/* Returns true for booleans and decimal numbers. Any other scalar means the same in quotes. */
static bool is_json_literal(const struct yaml_node *node)
{
    const char *at = node->text + (node->text[0] == '-' ? 1 : 0);
    const size_t whole = strspn(at, "0123456789");
    const size_t fraction = at[whole] == '.' ? strspn(at + whole + 1, "0123456789") : 0;
    const bool is_number = whole > 0 && (whole == 1 || at[0] != '0') &&
                           at[whole + (fraction > 0 ? fraction + 1 : 0)] == '\0';
    return is_number || yaml_is_removal(node) || strcmp(node->text, "true") == 0 ||
           strcmp(node->text, "false") == 0;
}

/* The parser limits the depth of the recursion. */
static void write_json(const struct yaml_node *node, struct text *out)
{
    if (node->kind == YAML_SCALAR) {
        (is_json_literal(node) ? text_add : text_add_json)(out, node->text);
        return;
    }
    const bool is_mapping = node->kind == YAML_MAPPING;
    text_add(out, is_mapping ? "{" : "[");
    for (uint32_t i = 0; i < node->count; i++) {
        text_add(out, i > 0 ? ", " : "");
        if (is_mapping) {
            text_add_json(out, node->keys[i]->text);
            text_add(out, ": ");
        }
        write_json(node->items[i], out);
    }
    text_add(out, is_mapping ? "}" : "]");
}

static const char *write_flow(struct edit *edit, const struct yaml_node *node)
{
    struct text text;
    text_init(&text);
    (edit->is_json ? write_json : yaml_write_flow)(node, &text);
    return text_finish(&text, &edit->arena);
}

/* Replaces a scalar. It keeps the old quotes if they can hold the new value. */
static void replace(struct edit *edit, const struct yaml_node *from, const struct yaml_node *to)
{
    const size_t start = skip_anchor(edit, start_of(edit, from));
    const char quote = (char)(start < edit->size ? edit->text[start] : '\0');
    const bool has_quotes = quote == '"' || quote == '\'';
    const char *text =
        to->kind == YAML_SCALAR && has_quotes && strcspn(to->text, "\"'\\\n") == strlen(to->text)
            ? arena_printf(&edit->arena, "%c%s%c", quote, to->text, quote)
            : write_flow(edit, to);
    add_change(edit, start, end_of(edit, from), text);
}

/* ------------------------------------------------------------------------------- entries */

/* Returns the offset of an entry's key, or of a block item's dash. */
static size_t start_of_entry(const struct edit *edit, const struct yaml_node *parent,
                             uint32_t index)
{
    if (parent->kind == YAML_MAPPING) {
        return start_of(edit, parent->keys[index]);
    }
    size_t at = start_of(edit, parent->items[index]);
    while (!is_flow(edit, parent) && at > 0 && edit->text[at] != '-') {
        at--;
    }
    return at;
}

static size_t end_at(const struct edit *edit, const struct yaml_node *parent, uint32_t index)
{
    return parent->kind == YAML_MAPPING
               ? end_of_entry(edit, parent->keys[index], parent->items[index])
               : end_of(edit, parent->items[index]);
}

/* Removes an entry. It removes whole lines if no other entry shares them, or else the text up to
 * the next entry. */
static void remove_entry(struct edit *edit, const struct yaml_node *parent, uint32_t index)
{
    size_t start = start_of_entry(edit, parent, index);
    size_t end = end_at(edit, parent, index);
    size_t line = start;
    while (line > 0 && is_blank(edit->text[line - 1])) {
        line--;
    }
    const bool begins_line = line == 0 || edit->text[line - 1] == '\n';
    if (parent->count == 1) {
        const char *nothing = parent->kind == YAML_MAPPING ? "{}" : "[]";
        add_change(edit, start, end, is_flow(edit, parent) ? "" : nothing);
    } else if (!is_flow(edit, parent) && begins_line) {
        const bool is_behind_line = end > 0 && edit->text[end - 1] == '\n';
        end += is_behind_line ? 0 : strcspn(edit->text + end, "\n");
        end += !is_behind_line && end < edit->size ? 1 : 0;
        add_change(edit, line, end, "");
    } else if (index + 1 < parent->count) {
        add_change(edit, start, start_of_entry(edit, parent, index + 1), "");
    } else {
        add_change(edit, end_at(edit, parent, index - 1), end, "");
    }
}

/* Returns the separator between a new entry and its neighbor `key` in a flow mapping. */
static const char *comma_at(struct edit *edit, const struct yaml_node *key)
{
    const size_t line = offset_of(edit, key->place.line, 1);
    const int indent = (int)strspn(edit->text + line, " \t");
    return edit->is_json && line + (size_t)indent == start_of(edit, key)
               ? arena_printf(&edit->arena, ",%s%.*s", edit->newline, indent, edit->text + line)
               : ", ";
}

/* Inserts a new entry before the first one. */
static void put_first(struct edit *edit, const struct yaml_node *mapping,
                      const struct yaml_node *key, const struct yaml_node *value)
{
    const struct yaml_node *first = mapping->keys[0];
    const size_t at = start_of(edit, first);
    const char *gap = is_flow(edit, mapping) ? comma_at(edit, first)
                                             : arena_printf(&edit->arena, "%s%*s", edit->newline,
                                                            (int)first->place.column - 1, "");
    add_change(edit, at, at,
               arena_printf(&edit->arena, "%s: %s%s", write_flow(edit, key),
                            write_flow(edit, value), gap));
}

/* Inserts a new entry after the last one. */
static void put_last(struct edit *edit, const struct yaml_node *mapping,
                     const struct yaml_node *key, const struct yaml_node *value)
{
    const char *entry =
        arena_printf(&edit->arena, "%s: %s", write_flow(edit, key), write_flow(edit, value));
    if (mapping->count == 0) {
        const size_t at = skip_anchor(edit, start_of(edit, mapping)) + 1;
        add_change(edit, at, at, entry);
        return;
    }
    size_t at = end_at(edit, mapping, mapping->count - 1);
    if (is_flow(edit, mapping)) {
        const char *comma = comma_at(edit, mapping->keys[mapping->count - 1]);
        add_change(edit, at, at, arena_printf(&edit->arena, "%s%s", comma, entry));
        return;
    }
    const int indent = (int)mapping->keys[0]->place.column - 1;
    if (at > 0 && edit->text[at - 1] == '\n') { /* after a multi-line scalar */
        add_change(edit, at, at,
                   arena_printf(&edit->arena, "%*s%s%s", indent, "", entry, edit->newline));
        return;
    }
    at += strcspn(edit->text + at, "\r\n");
    add_change(edit, at, at,
               arena_printf(&edit->arena, "%s%*s%s", edit->newline, indent, "", entry));
}

/* ------------------------------------------------------------------------------- trees */

static bool is_same(const struct yaml_node *left, const struct yaml_node *right)
{
    return left == right || (left->place.line != 0 && left->place.line == right->place.line &&
                             left->place.column == right->place.column);
}

static void compare(struct edit *edit, const struct yaml_node *from, const struct yaml_node *to);

/* Entries that `to` shares with `from` have the same order. New keys may be anywhere. */
static void compare_entries(struct edit *edit, const struct yaml_node *from,
                            const struct yaml_node *to)
{
    const bool is_mapping = from->kind == YAML_MAPPING;
    const struct yaml_node *const *own = is_mapping ? from->keys : from->items;
    const struct yaml_node *const *others = is_mapping ? to->keys : to->items;
    uint32_t at = 0;
    for (uint32_t i = 0; i < from->count; i++) {
        while (at < to->count && others[at]->place.line == 0) {
            at++;
        }
        if (at == to->count || !is_same(own[i], others[at])) {
            remove_entry(edit, from, i);
            continue;
        }
        if (is_mapping) {
            compare(edit, from->keys[i], to->keys[at]);
        }
        compare(edit, from->items[i], to->items[at]);
        at++;
    }
    for (uint32_t i = 0; is_mapping && i < to->count; i++) {
        if (to->keys[i]->place.line != 0) {
            continue;
        }
        if (i == 0 && to->count > 1 && to->keys[1]->place.line != 0) {
            put_first(edit, from, to->keys[i], to->items[i]);
        } else {
            put_last(edit, from, to->keys[i], to->items[i]);
        }
    }
}

/* The parser limits the depth of the recursion. */
static void compare(struct edit *edit, const struct yaml_node *from, const struct yaml_node *to)
{
    if (from == to) {
        return;
    }
    const bool is_scalar = from->kind == YAML_SCALAR;
    if (from->kind != to->kind || (is_scalar && strcmp(from->text, to->text) != 0)) {
        replace(edit, from, to);
    } else if (from->kind == YAML_SEQUENCE && from->count == to->count) {
        for (uint32_t i = 0; i < from->count; i++) {
            compare(edit, from->items[i], to->items[i]);
        }
    } else if (!is_scalar) {
        compare_entries(edit, from, to);
    }
}

static int compare_changes(const void *left, const void *right)
{
    const struct change *a = left;
    const struct change *b = right;
    return (a->start > b->start) - (a->start < b->start);
}

/* Aliases of one anchor produce repeated changes. */
static bool apply(struct edit *edit, struct text *out)
{
    size_t at = 0;
    vec_sort(&edit->changes, compare_changes);
    for (uint32_t i = 0; i < edit->changes.count; i++) {
        const struct change *change = vec_at(&edit->changes, i);
        bool is_again = false;
        for (uint32_t k = i; k > 0 && !is_again; k--) {
            const struct change *other = vec_at(&edit->changes, k - 1);
            if (other->start != change->start) {
                break;
            }
            is_again = other->end == change->end && strcmp(other->text, change->text) == 0;
        }
        if (is_again) {
            continue;
        }
        if (change->start < at) {
            return false;
        }
        text_add_bytes(out, edit->text + at, change->start - at);
        text_add(out, change->text);
        at = change->end;
    }
    text_add_bytes(out, edit->text + at, edit->size - at);
    return true;
}

/* Returns true if the text parses to the tree. */
static bool parses_to(const struct text *text, const struct yaml_node *tree)
{
    struct arena arena;
    struct diag diag;
    arena_init(&arena);
    diag_init(&diag);
    const struct yaml_node *read = yaml_parse("", text_of(text), text->length, &arena, &diag);
    const bool is_same_tree = read != NULL && yaml_is_same(read, tree);
    diag_release(&diag);
    arena_release(&arena);
    return is_same_tree;
}

bool edit_text(const char *text, const struct yaml_node *from, const struct yaml_node *to,
               struct text *out)
{
    ASSERT(text != NULL);
    struct edit edit = {.text = text, .size = strlen(text)};
    struct text result;
    text_init(&result);
    arena_init(&edit.arena);
    vec_init(&edit.lines, sizeof(size_t), UINT32_MAX);
    vec_init(&edit.changes, sizeof(struct change), CHANGES_MAX);
    for (size_t at = 0; at < edit.size; at++) {
        vec_append(&edit.lines, &at);
        at += strcspn(text + at, "\n");
    }
    const size_t first_end = strcspn(text, "\n");
    edit.newline = first_end > 0 && text[first_end - 1] == '\r' ? "\r\n" : "\n";
    edit.is_json = from->kind == YAML_MAPPING && from->count > 0 && is_flow(&edit, from) &&
                   text[start_of(&edit, from->keys[0])] == '"';
    compare(&edit, from, to);
    const bool is_edited = apply(&edit, &result) && parses_to(&result, to);
    if (is_edited) {
        text_add_bytes(out, text_of(&result), result.length);
    }
    vec_release(&edit.changes);
    vec_release(&edit.lines);
    arena_release(&edit.arena);
    text_release(&result);
    return is_edited;
}
