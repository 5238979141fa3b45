/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A single-pass parser for canonical text. Even in a damaged file, each step consumes a byte or
 * ends its block, and blocks nest at most DEPTH_MAX deep. */
#include "reports/html/canonical.h"

#include "sim/base/base.h"
#include "sim/base/text.h"

#include <string.h>

#define DEPTH_MAX 64
#define INDENT    2

struct reader {
    struct arena *arena;
    const char *at;
    uint32_t depth;
};

/* Appends nodes to a list. */
struct list {
    const struct canonical *first;
    struct canonical *last;
};

static struct canonical *append(struct reader *reader, struct list *list, const char *key)
{
    struct canonical *node = arena_alloc_array(reader->arena, 1, sizeof(*node));
    *node = (struct canonical){.key = key};
    if (list->last == NULL) {
        list->first = node;
    } else {
        list->last->next = node;
    }
    list->last = node;
    return node;
}

/* The code of two hexadecimal digits; -1 for anything else. */
static int hex_code(const char *at)
{
    static const char digits[] = "0123456789abcdef";
    const char *high = at[0] == '\0' ? NULL : strchr(digits, at[0]);
    const char *low = high == NULL || at[1] == '\0' ? NULL : strchr(digits, at[1]);
    return low == NULL ? -1 : (int)(high - digits) * 16 + (int)(low - digits);
}

/* Adds what the escape at `at` (behind the backslash) stands for; its length. */
static size_t add_escape(struct text *out, const char *at)
{
    const int code = *at == 'x' ? hex_code(at + 1) : -1;
    if (code > 0) {
        text_add_bytes(out, &(char){(char)code}, 1);
        return 3;
    }
    const char *as = *at == 'n'   ? "\n"
                     : *at == 'N' ? "\xc2\x85"
                     : *at == 'L' ? "\xe2\x80\xa8"
                     : *at == 'P' ? "\xe2\x80\xa9"
                                  : NULL;
    if (as != NULL) {
        text_add(out, as);
    } else {
        text_add_bytes(out, at, 1);
    }
    return 1;
}

static const char *read_quoted(struct reader *reader)
{
    struct text out;
    text_init(&out);
    reader->at++;
    while (*reader->at != '\0' && *reader->at != '"') {
        if (reader->at[0] == '\\' && reader->at[1] != '\0') {
            reader->at += 1 + add_escape(&out, reader->at + 1);
        } else {
            text_add_bytes(&out, reader->at, 1);
            reader->at++;
        }
    }
    reader->at += *reader->at == '"' ? 1 : 0;
    const char *kept = arena_strdup(reader->arena, text_of(&out));
    text_release(&out);
    return kept;
}

static const char *read_scalar(struct reader *reader)
{
    if (*reader->at == '"') {
        return read_quoted(reader);
    }
    const size_t length = strcspn(reader->at, " ,:[]{}\n");
    const char *text = arena_strndup(reader->arena, reader->at, length);
    reader->at += length;
    return text;
}

/* A scalar, "[a, b]" or "{a: b}". */
static void read_flow(struct reader *reader, struct canonical *node)
{
    const char open = *reader->at;
    if ((open != '[' && open != '{') || reader->depth == DEPTH_MAX) {
        node->text = read_scalar(reader);
        return;
    }
    struct list items = {NULL, NULL};
    reader->depth++;
    reader->at++;
    while (*reader->at != '\0' && *reader->at != '\n' && *reader->at != ']' && *reader->at != '}') {
        const char *begin = reader->at;
        const char *key = "";
        if (open == '{') {
            key = read_scalar(reader);
            reader->at += strspn(reader->at, ": ");
        }
        read_flow(reader, append(reader, &items, key));
        reader->at += strspn(reader->at, ", ");
        if (reader->at == begin) {
            break;
        }
    }
    reader->at += *reader->at == ']' || *reader->at == '}' ? 1 : 0;
    reader->depth--;
    node->first = items.first;
}

static void skip_line(struct reader *reader)
{
    reader->at += strcspn(reader->at, "\n");
    reader->at += *reader->at == '\n' ? 1 : 0;
}

static bool is_item(const char *at)
{
    return at[0] == '-' && at[1] == ' ';
}

/* Is this "key: value" or "key:"? */
static bool is_entry(const struct reader *reader)
{
    struct reader ahead = *reader;
    if (*ahead.at == '"') {
        for (ahead.at++; *ahead.at != '\0' && *ahead.at != '"' && *ahead.at != '\n'; ahead.at++) {
            ahead.at += ahead.at[0] == '\\' && ahead.at[1] != '\0' ? 1 : 0;
        }
        return ahead.at[0] == '"' && ahead.at[1] == ':';
    }
    ahead.at += strcspn(ahead.at, " ,:[]{}\n");
    return *ahead.at == ':';
}

/* Lines that are indented so far; the first one from behind its indentation. */
static const struct canonical *read_block(struct reader *reader, size_t indent)
{
    struct list items = {NULL, NULL};
    reader->depth++;
    do {
        const bool is_sequence = is_item(reader->at);
        const char *key = "";
        if (is_sequence) {
            reader->at += INDENT;
        } else {
            key = read_scalar(reader);
            reader->at += *reader->at == ':' ? 1 : 0;
            reader->at += *reader->at == ' ' ? 1 : 0;
        }
        struct canonical *node = append(reader, &items, key);
        const bool is_below =
            !is_sequence && *reader->at == '\n' && strspn(reader->at + 1, " ") == indent + INDENT;
        reader->at += is_below ? 1 + indent + INDENT : 0;
        if (reader->depth < DEPTH_MAX &&
            (is_below || (is_sequence && (is_item(reader->at) || is_entry(reader))))) {
            node->first = read_block(reader, indent + INDENT);
        } else {
            read_flow(reader, node);
            skip_line(reader);
        }
        if (strspn(reader->at, " ") != indent || reader->at[indent] == '\0') {
            break;
        }
        reader->at += indent;
    } while (true);
    reader->depth--;
    return items.first;
}

const struct canonical *canonical_read(struct arena *arena, const char *text)
{
    ASSERT(text != NULL);
    struct reader reader = {.arena = arena, .at = text};
    struct canonical *root = arena_alloc_array(arena, 1, sizeof(*root));
    *root = (struct canonical){.key = ""};
    root->first = *text == '\0' ? NULL : read_block(&reader, 0);
    return root;
}

const struct canonical *canonical_at(const struct canonical *node, const char *path)
{
    while (node != NULL && *path != '\0') {
        const size_t length = strcspn(path, ".");
        const struct canonical *child = node->first;
        while (child != NULL &&
               (strlen(child->key) != length || strncmp(child->key, path, length) != 0)) {
            child = child->next;
        }
        node = child;
        path += length + (path[length] == '.' ? 1 : 0);
    }
    return node;
}

const char *canonical_text(const struct canonical *node, const char *path)
{
    const struct canonical *found = canonical_at(node, path);
    return found == NULL || found->text == NULL ? "" : found->text;
}

uint32_t canonical_count(const struct canonical *node)
{
    uint32_t count = 0;
    for (const struct canonical *at = node == NULL ? NULL : node->first; at != NULL;
         at = at->next) {
        count++;
    }
    return count;
}

const char *canonical_flow(struct arena *arena, const struct canonical *node)
{
    if (node->text != NULL) {
        return node->text;
    }
    const char *items = "";
    const bool is_mapping = node->first != NULL && node->first->key[0] != '\0';
    for (const struct canonical *at = node->first; at != NULL; at = at->next) {
        items = arena_printf(arena, "%s%s%s%s%s", items, *items == '\0' ? "" : ", ", at->key,
                             is_mapping ? ": " : "", canonical_flow(arena, at));
    }
    return arena_printf(arena, is_mapping ? "{%s}" : "[%s]", items);
}
