/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * From bytes to trees in three steps. The bytes are decoded and checked first (source.h), because
 * libyaml tells less about such errors, and because its table of anchors is searched linearly. Then
 * libyaml loads a document, which is a graph: an alias is the same node again. Then the graph is
 * copied to a tree in the arena; there aliases become copies, and the limits on nodes and depth end
 * both "alias bombs" and an alias inside its own anchor.
 *
 * Duplicate keys are found with a sort, not by comparing all pairs, so a hostile file costs n log
 * n.
 *
 * Nodes are immutable once they are built: overlays and replacements copy the mappings along their
 * way and share all
 * the rest, which is what makes a sweep of thousands of cells cheap. */
#include "sim/input/yaml.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/vec.h"
#include "sim/input/collection.h"
#include "sim/input/yaml_graph.h"
#include "sim/input/yaml_manifests.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <yaml.h>

#define DOCUMENTS_MAX    64
#define OBJECT_DEPTH_MAX 4 /* of an item of a List in a stream of JSON */

struct loader {
    yaml_document_t document;
    const char *file;
    struct arena *arena;
    struct diag *diag;
    uint32_t node_count;
    uint32_t head_node_count; /* in the heads of manifests */
    yaml_is_skipped *is_skipped;
    bool has_failed;
    bool has_no_places;
    bool is_compose;
    bool is_large;    /* the limits of a file of manifests also apply to the tree */
    bool is_manifest; /* as a Compose file, but without its tags, and a key may be repeated */
};

static struct spec_place place_of(const struct loader *loader, yaml_mark_t mark)
{
    if (loader->has_no_places) {
        return (struct spec_place){0};
    }
    return (struct spec_place){loader->file, (uint32_t)mark.line + 1, (uint32_t)mark.column + 1};
}

static uint32_t width_of(yaml_mark_t start, yaml_mark_t end)
{
    bool is_one_line = start.line == end.line && end.column > start.column;
    return is_one_line ? (uint32_t)(end.column - start.column) : 1;
}

/* ------------------------------------------------------------------------------- graph to tree */

static const struct yaml_node *fail(struct loader *loader, yaml_mark_t mark, struct err_kind kind,
                                    const char *text)
{
    if (!loader->has_failed) {
        diag_error(loader->diag, place_of(loader, mark), 1, kind, "%s", text);
    }
    loader->has_failed = true;
    return NULL;
}

static int compare_keys(const void *left, const void *right)
{
    const struct yaml_node *const *a = left;
    const struct yaml_node *const *b = right;
    return strcmp((*a)->text, (*b)->text);
}

/* Reports keys that occur twice; the first of each stays in force. */
static bool check_keys(struct loader *loader, const struct yaml_node *const *keys, uint32_t count)
{
    const struct yaml_node **sorted =
        arena_alloc_array(loader->arena, count, sizeof(const struct yaml_node *));
    for (uint32_t index = 0; index < count; index++) {
        sorted[index] = keys[index];
    }
    sort_stable(sorted, count, sizeof(const struct yaml_node *), compare_keys);
    bool is_fine = true;
    const struct yaml_node *first = count > 0 ? sorted[0] : NULL;
    for (uint32_t index = 1; index < count; index++) {
        if (strcmp(first->text, sorted[index]->text) != 0) {
            first = sorted[index];
            continue;
        }
        is_fine = diag_error(loader->diag, sorted[index]->place, sorted[index]->width,
                             MISTAKE_DUPLICATE_KEY, "key '%s' is already defined in line %" PRIu32,
                             first->text, first->place.line);
    }
    return is_fine;
}

static const struct yaml_node *copy_node(struct loader *loader, int id, uint32_t depth);

static const struct yaml_node *copy_scalar(struct loader *loader, const yaml_node_t *from,
                                           struct yaml_node *node)
{
    const char *text = (const char *)from->data.scalar.value;
    if (strlen(text) != from->data.scalar.length) {
        return fail(loader, from->start_mark, MISTAKE_UNSUPPORTED_YAML,
                    "a string must not contain NUL");
    }
    node->kind = YAML_SCALAR;
    node->text = arena_strdup(loader->arena, text);
    node->is_plain = from->data.scalar.style == YAML_PLAIN_SCALAR_STYLE;
    node->width = width_of(from->start_mark, from->end_mark);
    return node;
}

/* "[1,000, 2,000]" are four items, of which nobody writes the second and the fourth. */
static void doubt_comma(const struct loader *loader, const struct yaml_node *left,
                        const struct yaml_node *right)
{
    static const char digits[] = "0123456789";
    if (left->is_plain && right->is_plain && right->place.line == left->end_line &&
        right->place.column == left->end_column + 1 && strspn(left->text, digits) <= 3 &&
        strspn(left->text, digits) == strlen(left->text) && right->text[0] == '0' &&
        strspn(right->text, digits) == 3) {
        diag_warn(loader->diag, left->place, left->width, MISTAKE_COMMA_IN_NUMBER,
                  "'%s,%s' is read as two list items: write '%s%s' for one number", left->text,
                  right->text, left->text, right->text);
    }
}

static const struct yaml_node *copy_sequence(struct loader *loader, const yaml_node_t *from,
                                             struct yaml_node *node, uint32_t depth)
{
    const yaml_node_item_t *start = from->data.sequence.items.start;
    node->kind = YAML_SEQUENCE;
    node->count = (uint32_t)(from->data.sequence.items.top - start);
    const struct yaml_node **items =
        arena_alloc_array(loader->arena, node->count, sizeof(const struct yaml_node *));
    for (uint32_t index = 0; index < node->count; index++) {
        items[index] = copy_node(loader, start[index], depth + 1);
        if (items[index] == NULL) {
            return NULL;
        }
        if (index > 0 && !loader->has_no_places && !loader->is_compose) {
            doubt_comma(loader, items[index - 1], items[index]);
        }
    }
    node->items = items;
    return node;
}

/* A key with its value and its place in the order of a mapping. */
struct member {
    const struct yaml_node *key;
    const struct yaml_node *value;
    uint32_t index;
};

static int compare_members(const void *left, const void *right)
{
    const struct member *a = left;
    const struct member *b = right;
    return strcmp(a->key->text, b->key->text);
}

static uint32_t add_members(struct member *members, uint32_t count, const struct yaml_node *from)
{
    for (uint32_t index = 0; index < from->count; index++, count++) {
        members[count] = (struct member){from->keys[index], from->items[index], count};
    }
    return count;
}

/* Adds to the mapping what `merged`, a mapping or a list of them, has and it has not. */
static const struct yaml_node *merge(struct loader *loader, const struct yaml_node *mapping,
                                     const struct yaml_node *merged)
{
    const bool is_one = merged->kind == YAML_MAPPING;
    const struct yaml_node *const *from = is_one ? &merged : merged->items;
    const uint32_t from_count = is_one ? 1 : merged->count;
    uint32_t room = mapping->count;
    for (uint32_t index = 0; index < from_count; index++) {
        room += from[index]->count;
    }
    struct member *members = arena_alloc_array(loader->arena, room, sizeof(*members));
    uint32_t count = add_members(members, 0, mapping);
    for (uint32_t index = 0; index < from_count; index++) {
        count = add_members(members, count, from[index]);
    }
    const struct yaml_node **keys =
        arena_alloc_array(loader->arena, room, sizeof(const struct yaml_node *));
    const struct yaml_node **values =
        arena_alloc_array(loader->arena, room, sizeof(const struct yaml_node *));
    sort_stable(members, count, sizeof(*members), compare_members);
    for (uint32_t index = 0; index < count; index++) {
        const struct member *member = &members[index];
        if (index == 0 || compare_members(member - 1, member) != 0) {
            keys[member->index] = member->key;
            values[member->index] = member->value;
        }
    }
    uint32_t kept = 0;
    for (uint32_t index = 0; index < room; index++) {
        if (keys[index] != NULL) {
            keys[kept] = keys[index];
            values[kept++] = values[index];
        }
    }
    return yaml_mapping_new(loader->arena, mapping->place, keys, values, kept);
}

static bool is_merge_key(const struct yaml_node *key)
{
    return key->is_plain && strcmp(key->text, "<<") == 0;
}

static bool may_be_merged(const struct yaml_node *node)
{
    for (uint32_t index = 0; node->kind == YAML_SEQUENCE && index < node->count; index++) {
        if (node->items[index]->kind != YAML_MAPPING) {
            return false;
        }
    }
    return node->kind != YAML_SCALAR;
}

/* Gives the mapping what its merge keys bring instead of them; false after a report. */
static bool merge_all(struct loader *loader, struct yaml_node *mapping)
{
    const struct yaml_node *result = mapping;
    for (uint32_t index = 0; index < mapping->count; index++) {
        if (is_merge_key(mapping->keys[index])) {
            result = yaml_with(loader->arena, result, mapping->keys[index], NULL);
        }
    }
    for (uint32_t index = 0; index < mapping->count; index++) {
        const struct yaml_node *value = mapping->items[index];
        if (!is_merge_key(mapping->keys[index])) {
            continue;
        }
        if (!may_be_merged(value)) {
            diag_error(loader->diag, value->place, value->width, MISTAKE_INVALID_YAML,
                       "'<<' takes a mapping or a list of them, such as '*base'");
            loader->has_failed = true;
            return false;
        }
        result = merge(loader, result, value);
    }
    mapping->count = result->count;
    mapping->keys = result->keys;
    mapping->items = result->items;
    return true;
}

/* kubectl and Helm keep the last value of a repeated key, and many charts repeat a label. */
static void keep_last_keys(struct loader *loader, struct yaml_node *mapping)
{
    struct collection entries;
    collection_init(&entries, loader->arena, NULL);
    for (uint32_t index = 0; index < mapping->count; index++) {
        const struct yaml_node *key = mapping->keys[index];
        const struct yaml_node *old = collection_find(&entries, key->text);
        if (old != NULL && !yaml_is_same(old, mapping->items[index])) {
            diag_warn(loader->diag, key->place, key->width, MISTAKE_DUPLICATE_KEY,
                      "this value of '%s' replaces the one in line %" PRIu32, key->text,
                      old->place.line);
        }
        collection_put(&entries, key, mapping->items[index]);
    }
    mapping->count = entries.count;
    mapping->keys = entries.keys;
    mapping->items = entries.values;
}

static const struct yaml_node *copy_mapping(struct loader *loader, const yaml_node_t *from,
                                            struct yaml_node *node, uint32_t depth)
{
    const yaml_node_pair_t *start = from->data.mapping.pairs.start;
    bool has_merge_key = false;
    node->kind = YAML_MAPPING;
    node->count = (uint32_t)(from->data.mapping.pairs.top - start);
    const struct yaml_node **keys =
        arena_alloc_array(loader->arena, node->count, sizeof(const struct yaml_node *));
    const struct yaml_node **values =
        arena_alloc_array(loader->arena, node->count, sizeof(const struct yaml_node *));
    for (uint32_t index = 0; index < node->count; index++) {
        keys[index] = copy_node(loader, start[index].key, depth + 1);
        if (keys[index] == NULL) {
            return NULL;
        }
        if (keys[index]->kind != YAML_SCALAR) {
            const yaml_node_t *key = yaml_document_get_node(&loader->document, start[index].key);
            return fail(loader, key->start_mark, MISTAKE_UNSUPPORTED_YAML,
                        "a key must be a scalar");
        }
        if (keys[index]->is_plain &&
            source_explain_key(keys[index]->place, keys[index]->text, loader->diag)) {
            loader->has_failed = true;
        }
        has_merge_key = has_merge_key || is_merge_key(keys[index]);
        values[index] = copy_node(loader, start[index].value, depth + 1);
        if (values[index] == NULL) {
            return NULL;
        }
    }
    node->keys = keys;
    node->items = values;
    if (loader->is_manifest && !has_merge_key) {
        keep_last_keys(loader, node);
    }
    loader->has_failed = !check_keys(loader, node->keys, node->count) || loader->has_failed;
    return !has_merge_key || merge_all(loader, node) ? node : NULL;
}

/* Does the node say its type, other than the one it has anyway? */
static bool has_tag(const yaml_node_t *node)
{
    const char *tag = (const char *)node->tag;
    const char *own = node->type == YAML_SCALAR_NODE     ? YAML_STR_TAG
                      : node->type == YAML_SEQUENCE_NODE ? YAML_SEQ_TAG
                                                         : YAML_MAP_TAG;
    return tag != NULL && strcmp(tag, own) != 0;
}

/* Returns false for a tag that Compose does not define. */
static bool read_compose_tag(const yaml_node_t *from, enum yaml_merge_tag *tag)
{
    const char *text = (const char *)from->tag;
    *tag = strcmp(text, "!reset") == 0      ? YAML_TAG_RESET
           : strcmp(text, "!override") == 0 ? YAML_TAG_OVERRIDE
                                            : YAML_TAG_NONE;
    return *tag != YAML_TAG_NONE || strcmp(text, YAML_INT_TAG) == 0 ||
           strcmp(text, YAML_FLOAT_TAG) == 0 || strcmp(text, YAML_BOOL_TAG) == 0 ||
           strcmp(text, YAML_NULL_TAG) == 0 || strcmp(text, "tag:yaml.org,2002:merge") == 0;
}

static const struct yaml_node *refuse_count(struct loader *loader, yaml_mark_t mark, uint32_t limit)
{
    return fail(loader, mark, MISTAKE_FILE_TOO_LARGE,
                arena_printf(loader->arena,
                             "the file has more than %" PRIu32 " values (each use of an alias "
                             "counts): split it, or remove a part",
                             limit));
}

static const struct yaml_node *refuse_depth(struct loader *loader, yaml_mark_t mark, uint32_t limit)
{
    return fail(loader, mark, MISTAKE_TOO_MANY,
                arena_printf(loader->arena,
                             "nested more than %" PRIu32 " levels deep: remove this part", limit));
}

/* The head of a manifest that is skipped. NULL: the mapping must be copied. */
static const struct yaml_node *skipped_head(struct loader *loader, const yaml_node_t *from)
{
    struct diag unread; /* the full copy reports the same */
    struct loader trial = *loader;
    const struct yaml_node *head = NULL;
    diag_init(&unread);
    trial.diag = &unread;
    trial.node_count = 0;
    trial.is_skipped = NULL;
    for (const yaml_node_pair_t *pair = from->data.mapping.pairs.start;
         pair < from->data.mapping.pairs.top && !trial.has_failed; pair++) {
        const yaml_node_t *key = yaml_document_get_node(&trial.document, pair->key);
        const char *name = key->type == YAML_SCALAR_NODE ? (char *)key->data.scalar.value : "";
        if (strcmp(name, "apiVersion") == 0 || strcmp(name, "kind") == 0 ||
            strcmp(name, "metadata") == 0) {
            const struct yaml_node *own = copy_node(&trial, pair->key, 1);
            const struct yaml_node *value = copy_node(&trial, pair->value, OBJECT_DEPTH_MAX + 1);
            head = trial.has_failed ? NULL : yaml_with(trial.arena, head, own, value);
        }
    }
    diag_release(&unread);
    loader->head_node_count += trial.node_count;
    return head != NULL && head->count == 3 && loader->is_skipped(head) ? head : NULL;
}

/* Recursive over the document; YAML_DEPTH_MAX bounds it. */
static const struct yaml_node *copy_node(struct loader *loader, int id, uint32_t depth)
{
    const yaml_node_t *from = yaml_document_get_node(&loader->document, id);
    ASSERT(from != NULL);
    const uint32_t depth_max = loader->is_large ? YAML_MANIFEST_DEPTH_MAX : YAML_DEPTH_MAX;
    const uint32_t count_max = loader->is_large ? YAML_MANIFEST_NODES_MAX : YAML_NODES_MAX;
    if (depth > depth_max) {
        return refuse_depth(loader, from->start_mark, depth_max);
    }
    if (loader->head_node_count > YAML_MANIFEST_NODES_MAX) {
        return refuse_count(loader, from->start_mark, YAML_MANIFEST_NODES_MAX);
    }
    const struct yaml_node *head =
        loader->is_skipped != NULL && from->type == YAML_MAPPING_NODE && depth <= OBJECT_DEPTH_MAX
            ? skipped_head(loader, from)
            : NULL;
    if (head != NULL) {
        return head;
    }
    if (++loader->node_count > count_max && !loader->has_no_places) {
        return refuse_count(loader, from->start_mark, count_max);
    }
    struct yaml_node *node = arena_alloc(loader->arena, sizeof(*node));
    const bool has_own_tags = loader->is_compose && !loader->is_manifest;
    if (has_tag(from) && !(has_own_tags && read_compose_tag(from, &node->tag))) {
        return fail(loader, from->start_mark, MISTAKE_UNSUPPORTED_YAML,
                    has_own_tags ? "unknown tag: Compose has '!reset' and '!override'"
                                 : "tags ('!') are not supported");
    }
    node->place = place_of(loader, from->start_mark);
    node->width = 1;
    node->end_line = (uint32_t)from->end_mark.line + 1;
    node->end_column = (uint32_t)from->end_mark.column + 1;
    switch (from->type) {
    case YAML_SCALAR_NODE:
        return copy_scalar(loader, from, node);
    case YAML_SEQUENCE_NODE:
        return copy_sequence(loader, from, node, depth);
    case YAML_MAPPING_NODE:
        return copy_mapping(loader, from, node, depth);
    case YAML_NO_NODE:
        break;
    }
    UNREACHABLE();
}

/* ------------------------------------------------------------------------------- reading */

static const struct yaml_node *report_parser(const yaml_parser_t *parser, struct loader *loader)
{
    const char *problem = parser->problem == NULL ? "not readable" : parser->problem;
    yaml_mark_t mark = parser->problem_mark;
    if (parser->error == YAML_MEMORY_ERROR) {
        machine_refused("out of memory (YAML)");
    }
    if (source_explain(place_of(loader, mark), problem, loader->diag)) {
        return NULL;
    }
    if (parser->context != NULL) {
        diag_error(loader->diag, place_of(loader, mark), 1, MISTAKE_INVALID_YAML,
                   "invalid YAML: %s, %s from line %zu", problem, parser->context,
                   parser->context_mark.line + 1);
    } else {
        diag_error(loader->diag, place_of(loader, mark), 1, MISTAKE_INVALID_YAML,
                   "invalid YAML: %s", problem);
    }
    return NULL;
}

/* Room for one of libyaml's parsers; it lives until yaml_parser_delete. */
static void start_parser(yaml_parser_t *parser, const char *text, size_t size)
{
    if (!yaml_parser_initialize(parser)) {
        machine_refused("out of memory (YAML)");
    }
    yaml_parser_set_encoding(parser, YAML_UTF8_ENCODING);
    yaml_parser_set_input_string(parser, (const unsigned char *)(text == NULL ? "" : text), size);
}

/* Refuses what is nested too deeply, or has too many nodes, before a document is made of it.
 * libyaml's time grows with the square of the depth, and its memory with the nodes, but its events
 * come one by one, so this stops at the first node that is too much. An error in the text ends it
 * as well, to be reported by the one who loads the document. */
static bool check_shape(struct loader *loader, const char *text, size_t size)
{
    yaml_parser_t parser;
    yaml_event_t event;
    uint32_t open = 0;
    uint32_t count = 0;
    bool is_over = false;
    const uint32_t depth_max = loader->is_manifest ? YAML_MANIFEST_DEPTH_MAX : YAML_DEPTH_MAX;
    const uint32_t count_max = loader->is_manifest ? YAML_MANIFEST_NODES_MAX : YAML_NODES_MAX;
    start_parser(&parser, text, size);
    while (!is_over && !loader->has_failed && yaml_parser_parse(&parser, &event)) {
        const bool is_start =
            event.type == YAML_SEQUENCE_START_EVENT || event.type == YAML_MAPPING_START_EVENT;
        const bool is_end =
            event.type == YAML_SEQUENCE_END_EVENT || event.type == YAML_MAPPING_END_EVENT;
        if (open >= depth_max && !is_end) {
            refuse_depth(loader, event.start_mark, depth_max);
        }
        count += event.type >= YAML_ALIAS_EVENT && !is_end ? 1 : 0;
        if (count > count_max) {
            refuse_count(loader, event.start_mark, count_max);
        }
        open += is_start ? 1 : 0;
        open -= is_end ? 1 : 0;
        is_over = event.type == YAML_STREAM_END_EVENT;
        yaml_event_delete(&event);
    }
    yaml_parser_delete(&parser);
    return !loader->has_failed;
}

/* Loads the one document of the parser's input; the caller deletes loader->document when this is
 * true. */
static bool load_document(yaml_parser_t *parser, struct loader *loader)
{
    if (loader->is_compose ? !yaml_graph_load(parser, &loader->document)
                           : !yaml_parser_load(parser, &loader->document)) {
        report_parser(parser, loader);
        return false;
    }
    return true;
}

static const struct yaml_node *read_document(yaml_parser_t *parser, struct loader *loader)
{
    if (!load_document(parser, loader)) {
        return NULL;
    }
    const struct yaml_node *root = NULL;
    if (yaml_document_get_root_node(&loader->document) == NULL) {
        struct spec_place place = {loader->file, 0, 0};
        diag_error(loader->diag, place, 1, MISTAKE_EMPTY_FILE, "the file is empty");
        loader->has_failed = true;
    } else {
        root = copy_node(loader, 1, 1);
    }
    yaml_document_delete(&loader->document);
    if (root == NULL || loader->has_failed) {
        return NULL;
    }
    if (!load_document(parser, loader)) {
        return NULL;
    }
    const yaml_node_t *second = yaml_document_get_root_node(&loader->document);
    if (second != NULL) {
        fail(loader, second->start_mark, MISTAKE_SEVERAL_DOCUMENTS,
             "a second YAML document starts here: use one file per scenario");
    }
    yaml_document_delete(&loader->document);
    return second == NULL ? root : NULL;
}

static const struct yaml_node *parse(struct loader *loader, const char *text, size_t size)
{
    yaml_parser_t parser;
    start_parser(&parser, text, size);
    const struct yaml_node *root = read_document(&parser, loader);
    yaml_parser_delete(&parser);
    return root;
}

const struct yaml_node *yaml_parse(const char *file, const char *text, size_t size,
                                   struct arena *arena, struct diag *diag)
{
    struct source source = {text, size};
    if (!source_read(file, &source, arena, diag)) {
        return NULL;
    }
    struct loader loader = {.file = arena_strdup(arena, file), .arena = arena, .diag = diag};
    return check_shape(&loader, source.text, source.size) ? parse(&loader, source.text, source.size)
                                                          : NULL;
}

static const struct yaml_node *parse_own(const char *text, struct arena *arena)
{
    struct diag diag;
    diag_init(&diag);
    struct loader loader = {.file = "", .arena = arena, .diag = &diag, .has_no_places = true};
    const struct yaml_node *root = parse(&loader, text, strlen(text));
    ASSERT(root != NULL);
    diag_release(&diag);
    return root;
}

const struct yaml_node *yaml_parse_own(const char *text, struct arena *arena)
{
    static struct arena kept;
    static struct map trees; /* hash of a text -> its tree in `kept` */
    ASSERT(text != NULL);
    if (arena != NULL) {
        return parse_own(text, arena);
    }
    const uint64_t hash = hash_text(text);
    if (map_find(&trees, hash) == NULL) {
        map_put(&trees, hash, (uintptr_t)parse_own(text, &kept));
    }
    return (const struct yaml_node *)(uintptr_t)*map_find(&trees, hash);
}

bool yaml_read(const char *path, struct text *content, struct diag *diag)
{
    return source_load(path, SOURCE_BYTES_MAX, content, diag);
}

const struct yaml_node *yaml_load(const char *path, struct arena *arena, struct diag *diag)
{
    struct text content;
    text_init(&content);
    const struct yaml_node *root =
        yaml_read(path, &content, diag)
            ? yaml_parse(path, text_of(&content), content.length, arena, diag)
            : NULL;
    text_release(&content);
    return root;
}

static const struct yaml_node *read_documents(yaml_parser_t *parser, struct loader *loader)
{
    struct collection roots;
    collection_init(&roots, loader->arena, NULL);
    while (!loader->has_failed && load_document(parser, loader)) {
        const yaml_node_t *root = yaml_document_get_root_node(&loader->document);
        const bool is_end = root == NULL;
        if (!is_end && roots.count == DOCUMENTS_MAX && !loader->is_manifest) {
            fail(loader, root->start_mark, MISTAKE_TOO_MANY, "too many YAML documents");
        } else if (!is_end) {
            collection_append(&roots, copy_node(loader, 1, 1));
        }
        yaml_document_delete(&loader->document);
        if (is_end) {
            return yaml_sequence_new(loader->arena, (struct spec_place){loader->file, 0, 0},
                                     roots.values, roots.count);
        }
    }
    return NULL;
}

static const struct yaml_node *parse_documents(struct loader *loader, struct source source)
{
    const struct yaml_node *documents = NULL;
    if (source_read(loader->file, &source, loader->arena, loader->diag) &&
        check_shape(loader, source.text, source.size)) {
        yaml_parser_t parser;
        start_parser(&parser, source.text, source.size);
        documents = read_documents(&parser, loader);
        yaml_parser_delete(&parser);
    }
    return documents;
}

const struct yaml_node *yaml_load_compose(const char *path, size_t limit, struct arena *arena,
                                          struct diag *diag)
{
    struct loader loader = {
        .file = arena_strdup(arena, path), .arena = arena, .diag = diag, .is_compose = true};
    struct text content;
    text_init(&content);
    const struct yaml_node *documents =
        source_load(path, limit, &content, diag)
            ? parse_documents(&loader, (struct source){text_of(&content), content.length})
            : NULL;
    text_release(&content);
    return documents;
}

const struct yaml_node *yaml_parse_manifests(const char *file, const struct text *content,
                                             yaml_is_skipped *is_skipped, struct arena *arena,
                                             struct diag *diag)
{
    struct loader loader = {.file = arena_strdup(arena, file),
                            .arena = arena,
                            .diag = diag,
                            .is_skipped = is_skipped,
                            .is_large = is_skipped == NULL,
                            .is_compose = true,
                            .is_manifest = true};
    return parse_documents(&loader, (struct source){text_of(content), content->length});
}

/* ------------------------------------------------------------------------------- trees */

bool yaml_is_null(const struct yaml_node *node)
{
    return node != NULL && node->kind == YAML_SCALAR && node->is_plain &&
           (node->text[0] == '\0' || strcmp(node->text, "~") == 0 ||
            strcmp(node->text, "null") == 0);
}

bool yaml_is_removal(const struct yaml_node *node)
{
    return yaml_is_null(node) && strcmp(node->text, "null") == 0;
}

/* Index of a key, or `count`. */
static uint32_t index_of(const struct yaml_node *node, const char *key)
{
    uint32_t index = 0;
    while (index < node->count &&
           (node->keys[index]->text[0] != key[0] || strcmp(node->keys[index]->text, key) != 0)) {
        index++;
    }
    return index;
}

const struct yaml_node *yaml_find(const struct yaml_node *node, const char *key)
{
    ASSERT(key != NULL);
    if (node == NULL || node->kind != YAML_MAPPING) {
        return NULL;
    }
    uint32_t index = index_of(node, key);
    return index < node->count ? node->items[index] : NULL;
}

const struct yaml_node *yaml_find_key(const struct yaml_node *node, const char *key)
{
    ASSERT(key != NULL);
    if (node == NULL || node->kind != YAML_MAPPING) {
        return NULL;
    }
    uint32_t index = index_of(node, key);
    return index < node->count ? node->keys[index] : NULL;
}

struct yaml_node *yaml_scalar_new(struct arena *arena, struct spec_place place, const char *text)
{
    ASSERT(text != NULL);
    struct yaml_node *node = arena_alloc(arena, sizeof(*node));
    *node = (struct yaml_node){.kind = YAML_SCALAR, .place = place, .width = 1, .text = text};
    return node;
}

struct yaml_node *yaml_sequence_new(struct arena *arena, struct spec_place place,
                                    const struct yaml_node *const *items, uint32_t count)
{
    ASSERT(items != NULL || count == 0);
    struct yaml_node *node = arena_alloc(arena, sizeof(*node));
    *node = (struct yaml_node){
        .kind = YAML_SEQUENCE, .place = place, .width = 1, .count = count, .items = items};
    return node;
}

struct yaml_node *yaml_mapping_new(struct arena *arena, struct spec_place place,
                                   const struct yaml_node *const *keys,
                                   const struct yaml_node *const *values, uint32_t count)
{
    ASSERT(keys != NULL || count == 0);
    ASSERT(values != NULL || count == 0);
    struct yaml_node *node = arena_alloc(arena, sizeof(*node));
    *node = (struct yaml_node){.kind = YAML_MAPPING,
                               .place = place,
                               .width = 1,
                               .count = count,
                               .items = values,
                               .keys = keys};
    return node;
}

/* Room for the items of a copy, with the first `count` copied. */
static const struct yaml_node **copy_items(struct arena *arena, const struct yaml_node *const *from,
                                           uint32_t count, uint32_t room)
{
    const struct yaml_node **items =
        arena_alloc_array(arena, room, sizeof(const struct yaml_node *));
    for (uint32_t index = 0; index < count; index++) {
        items[index] = from[index];
    }
    return items;
}

const struct yaml_node *yaml_with(struct arena *arena, const struct yaml_node *mapping,
                                  const struct yaml_node *key, const struct yaml_node *value)
{
    ASSERT(key->kind == YAML_SCALAR);
    struct yaml_node empty = {.kind = YAML_MAPPING, .place = key->place, .width = 1};
    const struct yaml_node *from = mapping == NULL ? &empty : mapping;
    ASSERT(from->kind == YAML_MAPPING);
    const struct yaml_node **keys = copy_items(arena, from->keys, from->count, from->count + 1);
    const struct yaml_node **values = copy_items(arena, from->items, from->count, from->count + 1);
    uint32_t index = index_of(from, key->text);
    uint32_t count = from->count;
    if (value != NULL) {
        keys[index] = key;
        values[index] = value;
        count = index == count ? count + 1 : count;
    } else if (index < count) {
        count--;
        for (uint32_t at = index; at < count; at++) {
            keys[at] = keys[at + 1];
            values[at] = values[at + 1];
        }
    }
    struct yaml_node *copy = yaml_mapping_new(arena, from->place, keys, values, count);
    copy->is_bad = from->is_bad;
    return copy;
}

const struct yaml_node *yaml_with_item(struct arena *arena, const struct yaml_node *sequence,
                                       uint32_t index, const struct yaml_node *item)
{
    ASSERT(sequence->kind == YAML_SEQUENCE);
    ASSERT(index < sequence->count);
    const struct yaml_node **items =
        copy_items(arena, sequence->items, sequence->count, sequence->count);
    items[index] = item;
    struct yaml_node *copy = yaml_sequence_new(arena, sequence->place, items, sequence->count);
    copy->is_bad = sequence->is_bad;
    return copy;
}

/* Does the mapping `value` under `key` begin anew instead of joining the one below it? */
static bool is_restart(const struct yaml_restart *restart, const struct yaml_node *key,
                       const struct yaml_node *value)
{
    return restart != NULL && strcmp(restart->mapping, key->text) == 0 &&
           yaml_find(value, restart->key) != NULL;
}

/* Recursive over trees that the parser bounded. */
const struct yaml_node *yaml_overlay(struct arena *arena, const struct yaml_node *base,
                                     const struct yaml_node *over,
                                     const struct yaml_restart *restart)
{
    if (base == NULL || over == NULL) {
        return over == NULL ? base : over;
    }
    if (base->kind != YAML_MAPPING || over->kind != YAML_MAPPING) {
        return over;
    }
    uint32_t room = base->count + over->count;
    const struct yaml_node **keys = copy_items(arena, base->keys, base->count, room);
    const struct yaml_node **values = copy_items(arena, base->items, base->count, room);
    uint32_t count = base->count;
    for (uint32_t index = 0; index < over->count; index++) {
        uint32_t at = index_of(base, over->keys[index]->text);
        if (at < base->count) {
            bool is_anew = is_restart(restart, over->keys[index], over->items[index]);
            values[at] = is_anew
                             ? over->items[index]
                             : yaml_overlay(arena, base->items[at], over->items[index], restart);
            keys[at] = over->keys[index];
        } else {
            keys[count] = over->keys[index];
            values[count] = over->items[index];
            count++;
        }
    }
    return yaml_mapping_new(arena, over->place, keys, values, count);
}
