/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/import/document.h"

#include "sim/base/vec.h"
#include "sim/import/import.h"
#include "sim/import/script.h"
#include "sim/input/json_stream.h"
#include "sim/input/table/cell.h"
#include "sim/input/yaml_manifests.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define DOCUMENTS_MAX 200

static const char *next_line(const char *at)
{
    at += strcspn(at, "\n");
    return at + (*at == '\n' ? 1 : 0);
}

/* The first character that is neither blank nor in a comment. */
static const char *first_content(const char *at)
{
    at += strspn(at, " \t\n");
    while (*at == '#' || strncmp(at, "//", 2) == 0) {
        at = next_line(at);
        at += strspn(at, " \t\n");
    }
    return at;
}

static bool has_extension(const char *path, const char *extensions)
{
    const char *dot = strrchr(path, '.');
    return dot != NULL && cell_is_among(extensions, dot + 1, strlen(dot + 1));
}

static bool is_properties(const char *path, const char *text)
{
    const char *first = first_content(text);
    const size_t key = strcspn(first, "=:,; \t\n");
    return has_extension(path, "properties") ||
           (first[key + strspn(first + key, " ")] == '=' && memchr(first, '.', key) != NULL);
}

static bool is_script(const char *path, const char *text)
{
    return has_extension(path, "js|mjs|cjs|ts") ||
           (!has_extension(path, "yaml|yml|json") && script_is_k6(text));
}

bool document_is_table(const char *path, const char *text)
{
    const char *first = first_content(text);
    if (*first == '\0' || *first == '<' || *first == '{' || has_extension(path, "yaml|yml|json")) {
        return false;
    }
    if (has_extension(path, "csv|tsv|jtl")) {
        return true;
    }
    const char *colon = first + strcspn(first, ":,;\t\n");
    const bool is_yaml = strchr("[-%", *first) || (*colon == ':' && strchr(" \n", colon[1]));
    return !is_yaml && !is_properties(path, text) && !is_script(path, text);
}

static bool has_room(const struct vec *documents, struct spec_place place, struct diag *diag)
{
    return documents->count < DOCUMENTS_MAX ||
           diag_error(diag, place, 1, MISTAKE_FILE_TOO_LARGE,
                      "more than %d documents in one file: split it", DOCUMENTS_MAX);
}

static const struct yaml_node *sequence_of(const struct vec *nodes, struct arena *arena)
{
    const struct yaml_node **items =
        arena_alloc_array(arena, nodes->count, sizeof(const struct yaml_node *));
    for (uint32_t i = 0; i < nodes->count; i++) {
        items[i] = *(const struct yaml_node *const *)vec_at(nodes, i);
    }
    return yaml_sequence_new(arena, (struct spec_place){0}, items, nodes->count);
}

/* ---------------------------------------------------------------------------------- properties */

/* Spring Boot separates the documents of a properties file with this comment. */
static bool ends_properties(const char *line)
{
    return *line == '\0' || (strchr("#!", *line) != NULL && strncmp(line + 1, "---", 3) == 0 &&
                             strchr("\n", line[4 + strspn(line + 4, " \t")]) != NULL);
}

/* One mapping from dotted keys to values. Moves `text` and `line` to the next document. */
static const struct yaml_node *parse_mapping(const char *path, const char **text, uint32_t *line,
                                             struct arena *arena)
{
    uint32_t room = 0;
    for (const char *at = *text; !ends_properties(at); at = next_line(at)) {
        room++;
    }
    const struct yaml_node **keys = arena_alloc_array(arena, room, sizeof(struct yaml_node *));
    const struct yaml_node **values = arena_alloc_array(arena, room, sizeof(struct yaml_node *));
    uint32_t count = 0;
    const struct spec_place first = {path, *line, 1};
    struct spec_place place = first;
    const char *at = *text;
    for (; !ends_properties(at); at = next_line(at), place.line++) {
        const char *key = at + strspn(at, " \t");
        const size_t length = strcspn(key, "=: \t\n");
        const char *value = key + length + strspn(key + length, "=: \t");
        size_t size = strcspn(value, "\n");
        while (size > 0 && strchr(" \t", value[size - 1]) != NULL) {
            size--;
        }
        if (length > 0 && *key != '#' && *key != '!') {
            place.column = (uint32_t)(value - at) + 1;
            struct yaml_node *node =
                yaml_scalar_new(arena, place, arena_strndup(arena, value, size));
            node->width = (uint32_t)size;
            keys[count] = yaml_scalar_new(arena, place, arena_strndup(arena, key, length));
            values[count++] = node;
        }
    }
    *text = next_line(at);
    *line = place.line + 1;
    return yaml_mapping_new(arena, first, keys, values, count);
}

static bool parse_properties(const char *path, const char *text, struct arena *arena,
                             struct diag *diag, struct vec *documents)
{
    uint32_t line = 1;
    do {
        if (!has_room(documents, (struct spec_place){path, line, 1}, diag)) {
            return false;
        }
        const struct yaml_node *document = parse_mapping(path, &text, &line, arena);
        if (document->count > 0 || (*text == '\0' && documents->count == 0)) {
            vec_append(documents, &document);
        }
    } while (*text != '\0');
    return true;
}

/* ---------------------------------------------------------------------------------------- YAML */

/* Rewrites, in place, what other tools accept and libyaml does not: JSON's surrogate pairs,
 * tabs and comment lines, and the "@project.version@" of Maven. */
static void adapt(char *text)
{
    const bool is_json = strchr("{[", *first_content(text)) != NULL;
    for (char *line = text; is_json && *line != '\0'; line += next_line(line) - line) {
        line += strspn(line, " \t");
        if (strncmp(line, "//", 2) == 0) {
            *line = '#';
        }
    }
    char *to = text;
    for (const char *at = text; *at != '\0';) {
        char escape[JSON_STREAM_PAIR_BYTES];
        if (json_stream_join_pair(at, escape)) {
            to = stpcpy(to, escape);
            at += JSON_STREAM_PAIR_BYTES;
        } else if (at[0] == '\\' && at[1] == '\\') {
            *to++ = *at++;
            *to++ = *at++;
        } else if (!is_json && *at == '@' && to - text >= 2 && strncmp(to - 2, ": ", 2) == 0) {
            *to++ = '$';
            at++;
        } else {
            *to++ = (char)(is_json && *at == '\t' ? ' ' : *at);
            at++;
        }
    }
    *to = '\0';
}

static bool is_separator(const char *line)
{
    return strncmp(line, "---", 3) == 0 && strchr(" \t\n", line[3]) != NULL;
}

/* Each document is padded with an empty line for each line before it, so that line numbers match
 * the file. */
static bool parse_yaml(const char *path, const char *text, struct arena *arena, struct diag *diag,
                       struct vec *documents)
{
    uint32_t line = 0;
    for (const char *at = text; *at != '\0';) {
        const char *end = at;
        uint32_t lines = 0;
        do {
            end = next_line(end);
            lines++;
        } while (*end != '\0' && !is_separator(end));
        if (!has_room(documents, (struct spec_place){path, line + 1, 1}, diag)) {
            return false;
        }
        const char *first = first_content(is_separator(at) ? at + 3 : at);
        if (first < end && *first != '%') {
            char *own = arena_alloc(arena, line + (size_t)(end - at) + 1);
            memset(own, '\n', line);
            memcpy(own + line, at, (size_t)(end - at));
            adapt(own);
            const struct yaml_node *document = yaml_parse(path, own, strlen(own), arena, diag);
            if (document == NULL) {
                return strstr(own, "{{") != NULL &&
                       diag_error(diag, (struct spec_place){path, 0, 0}, 1,
                                  MISTAKE_UNRENDERED_TEMPLATE,
                                  "'{{' suggests that the file is a template: render it first, for "
                                  "example with `helm template`");
            }
            vec_append(documents, &document);
        }
        line += lines;
        at = end;
    }
    return documents->count > 0 || diag_error(diag, (struct spec_place){path, 0, 0}, 1,
                                              MISTAKE_EMPTY_FILE, "the file is empty");
}

const struct yaml_node *document_parse(const char *path, const char *text, bool has_requests,
                                       struct arena *arena, struct diag *diag)
{
    struct vec documents;
    vec_init(&documents, sizeof(const struct yaml_node *), DOCUMENTS_MAX);
    bool is_fine = false;
    if (*first_content(text) == '<') {
        diag_error(diag, (struct spec_place){path, 0, 0}, 1, MISTAKE_UNSUPPORTED_FORMAT,
                   "squall does not import XML. Save JMeter's results as CSV "
                   "(jmeter.save.saveservice.output_format=csv)");
    } else if (is_script(path, text)) {
        const struct yaml_node *document = script_parse(path, text, has_requests, arena, diag);
        vec_append(&documents, &document);
        is_fine = document != NULL;
    } else if (is_properties(path, text)) {
        is_fine = parse_properties(path, text, arena, diag, &documents);
    } else {
        is_fine = parse_yaml(path, text, arena, diag, &documents);
    }
    const struct yaml_node *sequence = is_fine ? sequence_of(&documents, arena) : NULL;
    vec_release(&documents);
    return sequence;
}

const struct yaml_node *document_parse_large(const char *path, const char *text,
                                             struct arena *arena, struct diag *diag)
{
    struct text own;
    text_init(&own);
    text_printf(&own, "%s\n", text);
    adapt(own.data);
    own.length = strlen(own.data);
    const struct yaml_node *documents = yaml_parse_manifests(path, &own, NULL, arena, diag);
    text_release(&own);
    return documents;
}

const struct yaml_node *document_unwrap(const struct yaml_node *documents, struct arena *arena)
{
    struct vec all;
    vec_init(&all, sizeof(const struct yaml_node *), UINT32_MAX);
    for (uint32_t i = 0; i < documents->count; i++) {
        const struct yaml_node *items = import_find(documents->items[i], "items");
        if (import_length(items) > 0 && import_find(items->items[0], "apiVersion") != NULL) {
            vec_append_all(&all, items->items, items->count);
        } else {
            vec_append(&all, &documents->items[i]);
        }
    }
    const struct yaml_node *sequence = sequence_of(&all, arena);
    vec_release(&all);
    return sequence;
}
