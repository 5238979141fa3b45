/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Prints YAML trees in block style or flow style. */
#include "sim/base/base.h"
#include "sim/input/yaml.h"

#include <string.h>

static bool is_alphanumeric(char c)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

/* May the text stand without quotes, in flow style too? Stricter than YAML; the empty text and the
 * words for "no value" are not. */
static bool is_plain_text(const char *text)
{
    const bool starts_well = is_alphanumeric(text[0]) ||
                             (text[0] == '-' && text[1] >= '0' && text[1] <= '9') ||
                             (text[0] == '.' && text[1] == '/');
    const char *end = text;
    while (is_alphanumeric(*end) || (*end != '\0' && strchr("_./%+-=<>()*^", *end) != NULL)) {
        end++;
    }
    return starts_well && *end == '\0' && strcmp(text, "null") != 0;
}

static void write_scalar(const char *text, struct text *out)
{
    if (is_plain_text(text)) {
        text_add(out, text);
        return;
    }
    text_add(out, "\"");
    for (const char *at = text; *at != '\0'; at++) {
        unsigned char byte = (unsigned char)*at;
        if (byte == '"' || byte == '\\') {
            text_printf(out, "\\%c", byte);
        } else if (byte == '\n') {
            text_add(out, "\\n");
        } else if (byte < 0x20 || byte == 0x7f) {
            text_printf(out, "\\x%02x", byte);
        } else if (byte == 0xc2 && (unsigned char)at[1] == 0x85) {
            text_add(out, "\\N"); /* next line: would be folded */
            at++;
        } else if (byte == 0xc2 && (unsigned char)at[1] >= 0x80 && (unsigned char)at[1] <= 0x9f) {
            text_printf(out, "\\x%02x", (unsigned char)*++at); /* YAML forbids raw C1 controls */
        } else if (strncmp(at, "\xef\xbf\xbe", 3) == 0 || strncmp(at, "\xef\xbf\xbf", 3) == 0) {
            text_add(out, (unsigned char)at[2] == 0xbe ? "\\ufffe" : "\\uffff");
            at += 2;
        } else if (byte == 0xe2 && (unsigned char)at[1] == 0x80 &&
                   ((unsigned char)at[2] == 0xa8 || (unsigned char)at[2] == 0xa9)) {
            text_add(out, (unsigned char)at[2] == 0xa8 ? "\\L" : "\\P");
            at += 2;
        } else {
            text_add_bytes(out, at, 1);
        }
    }
    text_add(out, "\"");
}

void yaml_write_flow(const struct yaml_node *node, struct text *out)
{
    ASSERT(node != NULL);
    if (yaml_is_removal(node)) { /* a value of a sweep; in quotes it is a word */
        text_add(out, node->text);
        return;
    }
    if (node->kind == YAML_SCALAR) {
        write_scalar(node->text, out);
        return;
    }
    bool is_mapping = node->kind == YAML_MAPPING;
    text_add(out, is_mapping ? "{" : "[");
    for (uint32_t index = 0; index < node->count; index++) {
        text_add(out, index > 0 ? ", " : "");
        if (is_mapping) {
            write_scalar(node->keys[index]->text, out);
            text_add(out, ": ");
        }
        yaml_write_flow(node->items[index], out);
    }
    text_add(out, is_mapping ? "}" : "]");
}

/* Are all items scalars, so that flow style reads well? */
static bool is_flat(const struct yaml_node *node)
{
    for (uint32_t index = 0; index < node->count; index++) {
        if (node->items[index]->kind != YAML_SCALAR) {
            return false;
        }
    }
    return true;
}

static void write_indent(struct text *out, uint32_t indent)
{
    for (uint32_t at = 0; at < indent; at++) {
        text_add(out, "  ");
    }
}

/* `starts_inside`: the first line continues one that is already indented (after "- "). */
static void write_block(const struct yaml_node *node, uint32_t indent, bool starts_inside,
                        struct text *out)
{
    for (uint32_t index = 0; index < node->count; index++) {
        const struct yaml_node *item = node->items[index];
        if (index > 0 || !starts_inside) {
            write_indent(out, indent);
        }
        bool is_block = item->kind != YAML_SCALAR && item->count > 0 &&
                        !(item->kind == YAML_SEQUENCE && is_flat(item));
        if (node->kind == YAML_SEQUENCE) {
            text_add(out, "- ");
            if (is_block) {
                write_block(item, indent + 1, true, out);
                continue;
            }
        } else {
            write_scalar(node->keys[index]->text, out);
            text_add(out, is_block ? ":\n" : ": ");
            if (is_block) {
                write_block(item, indent + 1, false, out);
                continue;
            }
        }
        yaml_write_flow(item, out);
        text_add(out, "\n");
    }
}

void yaml_write(const struct yaml_node *node, struct text *out)
{
    ASSERT(node != NULL);
    if (node->kind == YAML_SCALAR || node->count == 0) {
        yaml_write_flow(node, out);
        text_add(out, "\n");
        return;
    }
    write_block(node, 0, false, out);
}

bool yaml_is_same(const struct yaml_node *left, const struct yaml_node *right)
{
    struct text texts[2];
    text_init(&texts[0]);
    text_init(&texts[1]);
    yaml_write_flow(left, &texts[0]);
    yaml_write_flow(right, &texts[1]);
    const bool is_same = strcmp(text_of(&texts[0]), text_of(&texts[1])) == 0;
    text_release(&texts[0]);
    text_release(&texts[1]);
    return is_same;
}
