/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Builds a libyaml document from parser events. */
#include "sim/input/yaml_graph.h"

#include "sim/base/vec.h"
#include "sim/input/yaml_manifests.h"

#include <string.h>

struct anchor {
    const char *name;
    int id;
};

/* A collection whose end has not been read. */
struct parent {
    int id;
    int key_id; /* of a mapping: the key whose value is next, or 0 */
};

struct graph {
    yaml_document_t *document;
    struct arena names;
    struct vec anchors;
    struct parent parents[YAML_MANIFEST_DEPTH_MAX + 1];
    uint32_t depth;
};

static int allocated(int result)
{
    if (result == 0) {
        machine_refused("out of memory (YAML)");
    }
    return result;
}

/* The latest definition wins. Returns 0 if there is none. */
static int find_anchor(const struct graph *graph, const yaml_char_t *name)
{
    for (uint32_t index = graph->anchors.count; index > 0; index--) {
        const struct anchor *anchor = vec_at(&graph->anchors, index - 1);
        if (strcmp(anchor->name, (const char *)name) == 0) {
            return anchor->id;
        }
    }
    return 0;
}

static int add_node(struct graph *graph, const yaml_event_t *event)
{
    const yaml_char_t *anchor = NULL;
    int id = 0;
    if (event->type == YAML_SCALAR_EVENT) {
        const char *tag = (const char *)event->data.scalar.tag;
        const bool is_string = tag != NULL && strcmp(tag, YAML_STR_TAG) == 0;
        anchor = event->data.scalar.anchor;
        id = yaml_document_add_scalar(graph->document, event->data.scalar.tag,
                                      event->data.scalar.value, (int)event->data.scalar.length,
                                      is_string ? YAML_DOUBLE_QUOTED_SCALAR_STYLE
                                                : event->data.scalar.style);
    } else if (event->type == YAML_SEQUENCE_START_EVENT) {
        anchor = event->data.sequence_start.anchor;
        id = yaml_document_add_sequence(graph->document, event->data.sequence_start.tag,
                                        event->data.sequence_start.style);
    } else {
        anchor = event->data.mapping_start.anchor;
        id = yaml_document_add_mapping(graph->document, event->data.mapping_start.tag,
                                       event->data.mapping_start.style);
    }
    if (id == 0) {
        return 0;
    }
    yaml_node_t *node = yaml_document_get_node(graph->document, id);
    node->start_mark = event->start_mark;
    node->end_mark = event->end_mark;
    if (anchor != NULL) {
        const struct anchor entry = {arena_strdup(&graph->names, (const char *)anchor), id};
        vec_append(&graph->anchors, &entry);
    }
    return id;
}

static void attach(struct graph *graph, int id)
{
    if (graph->depth == 0) {
        return;
    }
    struct parent *parent = &graph->parents[graph->depth - 1];
    if (yaml_document_get_node(graph->document, parent->id)->type == YAML_SEQUENCE_NODE) {
        allocated(yaml_document_append_sequence_item(graph->document, parent->id, id));
    } else if (parent->key_id == 0) {
        parent->key_id = id;
    } else {
        allocated(
            yaml_document_append_mapping_pair(graph->document, parent->id, parent->key_id, id));
        parent->key_id = 0;
    }
}

/* Returns the problem, or NULL. */
static const char *apply_event(struct graph *graph, const yaml_event_t *event)
{
    const yaml_event_type_t type = event->type;
    const bool is_start = type == YAML_SEQUENCE_START_EVENT || type == YAML_MAPPING_START_EVENT;
    if (type == YAML_SEQUENCE_END_EVENT || type == YAML_MAPPING_END_EVENT) {
        graph->depth--;
    }
    if (!is_start && type != YAML_SCALAR_EVENT && type != YAML_ALIAS_EVENT) {
        return NULL;
    }
    const bool is_alias = type == YAML_ALIAS_EVENT;
    const int id = is_alias ? find_anchor(graph, event->data.alias.anchor) : add_node(graph, event);
    if (id == 0) {
        return is_alias ? "found undefined alias" : "found an invalid tag or character";
    }
    attach(graph, id);
    if (is_start) {
        ASSERT(graph->depth <= YAML_MANIFEST_DEPTH_MAX);
        graph->parents[graph->depth++] = (struct parent){.id = id};
    }
    return NULL;
}

bool yaml_graph_load(yaml_parser_t *parser, yaml_document_t *document)
{
    struct graph graph = {.document = document};
    arena_init(&graph.names);
    vec_init(&graph.anchors, sizeof(struct anchor), YAML_MANIFEST_NODES_MAX);
    allocated(yaml_document_initialize(document, NULL, NULL, NULL, 1, 1));
    yaml_event_t event;
    bool is_complete = false;
    const char *problem = NULL;
    while (!is_complete && problem == NULL && yaml_parser_parse(parser, &event)) {
        problem = apply_event(&graph, &event);
        if (problem != NULL) {
            parser->error = YAML_COMPOSER_ERROR;
            parser->problem = problem;
            parser->problem_mark = event.start_mark;
        }
        is_complete = event.type == YAML_DOCUMENT_END_EVENT ||
                      event.type == YAML_STREAM_END_EVENT || event.type == YAML_NO_EVENT;
        yaml_event_delete(&event);
    }
    vec_release(&graph.anchors);
    arena_release(&graph.names);
    if (!is_complete) {
        yaml_document_delete(document);
    }
    return is_complete;
}
