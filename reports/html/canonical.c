/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Builds the tree from libyaml's events. */
#include "reports/html/canonical.h"

#include "sim/base/base.h"
#include "sim/base/text.h"

#include <string.h>
#include <yaml.h>

#define DEPTH_MAX 64

struct reader {
    struct arena *arena;
    yaml_parser_t parser;
    bool is_stopped; /* by a syntax error, an alias or DEPTH_MAX */
};

/* Returns the type of the next event. For a scalar, it also sets *text. */
static yaml_event_type_t next_event(struct reader *reader, const char **text)
{
    yaml_event_t event;
    if (reader->is_stopped || !yaml_parser_parse(&reader->parser, &event)) {
        return YAML_NO_EVENT;
    }
    const yaml_event_type_t type = event.type;
    if (type == YAML_SCALAR_EVENT) {
        *text = arena_strdup(reader->arena, (const char *)event.data.scalar.value);
    }
    yaml_event_delete(&event);
    return type;
}

/* Reads the items of the mapping or sequence that the event `start` opened. */
static const struct canonical *read_items(struct reader *reader, yaml_event_type_t start,
                                          uint32_t depth)
{
    const struct canonical *first = NULL;
    const struct canonical **link = &first;
    while (true) {
        struct canonical item = {.key = ""};
        yaml_event_type_t type =
            start == YAML_MAPPING_START_EVENT ? next_event(reader, &item.key) : YAML_SCALAR_EVENT;
        const bool has_key = type == YAML_SCALAR_EVENT;
        type = has_key ? next_event(reader, &item.text) : type;
        const bool is_nested =
            type == YAML_MAPPING_START_EVENT || type == YAML_SEQUENCE_START_EVENT;
        if (is_nested && has_key && depth < DEPTH_MAX) {
            item.first = read_items(reader, type, depth + 1);
        } else if (type != YAML_SCALAR_EVENT) {
            reader->is_stopped = type != YAML_MAPPING_END_EVENT && type != YAML_SEQUENCE_END_EVENT;
            return first;
        }
        struct canonical *node = arena_memdup(reader->arena, &item, sizeof(item));
        *link = node;
        link = &node->next;
    }
}

const struct canonical *canonical_read(struct arena *arena, const char *text)
{
    ASSERT(text != NULL);
    /* A file name can hold malformed UTF-8, for which libyaml would reject the whole text. */
    struct text valid;
    text_init(&valid);
    text_add_escaped(&valid, text, &(struct text_escape){0, NULL});
    struct reader reader = {.arena = arena};
    if (!yaml_parser_initialize(&reader.parser)) {
        machine_refused("out of memory");
    }
    yaml_parser_set_input_string(&reader.parser, (const unsigned char *)text_of(&valid),
                                 valid.length);
    struct canonical root = {.key = ""};
    yaml_event_type_t type = YAML_STREAM_START_EVENT;
    while (type == YAML_STREAM_START_EVENT || type == YAML_DOCUMENT_START_EVENT) {
        type = next_event(&reader, &root.text);
    }
    if (type == YAML_MAPPING_START_EVENT || type == YAML_SEQUENCE_START_EVENT) {
        root.first = read_items(&reader, type, 1);
    }
    yaml_parser_delete(&reader.parser);
    text_release(&valid);
    return arena_memdup(arena, &root, sizeof(root));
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
