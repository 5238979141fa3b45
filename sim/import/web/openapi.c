/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A sample has few optional members, because each could be invalid. References to other files are
 * empty.
 *
 * The work for one operation has a limit, and references are found through indexes. So time and
 * memory are linear in the size of the document. */
#include "sim/import/web/openapi.h"

#include "sim/base/json.h"
#include "sim/base/json_writer.h"
#include "sim/base/order.h"
#include "sim/import/document.h"
#include "sim/import/import.h"
#include "sim/import/web/web_fields.h"
#include "sim/input/collection.h"
#include "sim/input/convert.h"
#include "sim/input/yaml_text.h"

#include <stdlib.h>
#include <string.h>

#define HEADER_LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_"
#define METHODS        3
#define DEPTH_MAX      6
#define SCHEMAS_MAX    500 /* of one sample */
#define LENGTH_MAX     1000

struct sampler {
    struct arena *arena;
    const struct yaml_node *root;
    const char *key_header;
    struct map *indexes; /* by the address of a mapping: struct collection * */
    uint32_t schemas;
};

static const struct yaml_node *first_of(const struct yaml_node *node, const char *key)
{
    return import_length(yaml_find(node, key)) > 0 ? yaml_find(node, key)->items[0] : NULL;
}

/* As yaml_find, for a mapping that may hold thousands of schemas. */
static const struct yaml_node *look_up(const struct sampler *sampler, const struct yaml_node *node,
                                       const char *key)
{
    if (node == NULL || node->kind != YAML_MAPPING) {
        return NULL;
    }
    if (map_find(sampler->indexes, (uintptr_t)node) == NULL) {
        struct collection *index = arena_alloc(sampler->arena, sizeof(*index));
        collection_init(index, sampler->arena, node);
        map_put(sampler->indexes, (uintptr_t)node, (uintptr_t)index);
    }
    return collection_find((const void *)(uintptr_t)*map_find(sampler->indexes, (uintptr_t)node),
                           key);
}

/* Follows references, and takes the first of several alternatives. */
static const struct yaml_node *resolved(const struct sampler *sampler, const struct yaml_node *node)
{
    for (uint32_t i = 0; i < DEPTH_MAX && yaml_find(node, "properties") == NULL; i++) {
        const char *reference = yaml_text_at(node, "$ref");
        if (text_glob("#/*", reference)) {
            node = sampler->root;
            for (char *rest = arena_strdup(sampler->arena, reference + 2); rest != NULL;) {
                node = look_up(sampler, node,
                               web_replace(sampler->arena, strsep(&rest, "/"), "~1", "/"));
            }
        } else if (first_of(node, "anyOf") != NULL) {
            node = first_of(node, "anyOf");
        } else if (first_of(node, "oneOf") != NULL) {
            node = first_of(node, "oneOf");
        } else if (import_length(yaml_find(node, "allOf")) == 1) {
            node = first_of(node, "allOf");
        }
    }
    return node;
}

static const char *type_of(const struct yaml_node *schema)
{
    return yaml_find(schema, "properties") != NULL || yaml_find(schema, "allOf") != NULL ? "object"
           : first_of(schema, "type") != NULL ? convert_text(first_of(schema, "type"), "")
                                              : yaml_text_at(schema, "type");
}

static const char *sample_text(const struct sampler *sampler, const struct yaml_node *schema,
                               const char *name)
{
    static const char *const account[][2] = {{WEB_PASSWORDS "|*confirm*", OPENAPI_PASSWORD},
                                             {"*mail", OPENAPI_EMAIL},
                                             {"user*name|user|login", OPENAPI_USER},
                                             {"grant_type", "password"}};
    static const char *const formats[][2] = {{"email", OPENAPI_EMAIL},
                                             {"date-time", "2030-01-02T03:04:05Z"},
                                             {"date|*_date", "2030-01-02"},
                                             {"time", "03:04:05"},
                                             {"uuid*", "3fa85f64-5717-4562-b3fc-2c963f66afa6"},
                                             {"uri|*url", "http://example.com/a"},
                                             {"decimal", "1"},
                                             {"*phone*", "2025550123"}};
    const struct yaml_node *given[] = {yaml_find(schema, "const"), yaml_find(schema, "example"),
                                       first_of(schema, "examples"), yaml_find(schema, "default"),
                                       first_of(schema, "enum")};
    const bool is_text = !web_matches(type_of(schema), "integer|number|boolean");
    for (uint32_t i = 0; i < ARRAY_COUNT(account) && is_text; i++) {
        if (web_matches(name, account[i][0])) {
            return account[i][1];
        }
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(given); i++) {
        const size_t length = strnlen(convert_text(given[i], ""), LENGTH_MAX + 1);
        if (length > 0 && length <= LENGTH_MAX) {
            return convert_text(given[i], "");
        }
    }
    if (!is_text) {
        const long long least = strtoll(yaml_text_at(schema, "minimum"), NULL, 10);
        return *type_of(schema) == 'b'
                   ? "true"
                   : arena_printf(sampler->arena, "%lld", least > 1 ? least : 1);
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(formats); i++) {
        if (web_matches(yaml_text_at(schema, "format"), formats[i][0]) ||
            web_matches(name, formats[i][0])) {
            return formats[i][1];
        }
    }
    const size_t least = strtoul(yaml_text_at(schema, "minLength"), NULL, 10);
    const size_t most = strtoul(yaml_text_at(schema, "maxLength"), NULL, 10);
    if (least > strlen("sample") && least < LENGTH_MAX) {
        return memset(arena_alloc(sampler->arena, least + 1), 'a', least);
    }
    return most > 0 && most < strlen("sample") ? arena_strndup(sampler->arena, "sample", most)
                                               : "sample";
}

const char *openapi_sample(struct arena *arena, const char *name)
{
    return sample_text(&(struct sampler){.arena = arena}, NULL, name);
}

/* Many generators mark no member as required, although the database needs most. */
static bool is_wanted(const struct yaml_node *object, const char *name,
                      const struct yaml_node *member)
{
    const struct yaml_node *required = yaml_find(object, "required");
    bool is_found = required == NULL
                        ? !web_is_id(name) && !web_matches(type_of(member), "object|array")
                        : web_matches(name, WEB_TEXTS "|grant_type");
    for (uint32_t i = 0; i < min_u32(import_length(required), SCHEMAS_MAX); i++) {
        is_found |= strcmp(convert_text(required->items[i], ""), name) == 0;
    }
    return is_found && !web_matches(yaml_text_at(member, "readOnly"), "true");
}

/* Adds the wanted members of an object to a mapping of names to schemas. */
static void add_members(struct sampler *sampler, struct collection *members,
                        const struct yaml_node *object, uint32_t depth)
{
    const struct yaml_node *parts = yaml_find(object, "allOf");
    const struct yaml_node *own = yaml_find(object, "properties");
    for (uint32_t i = 0;
         i < import_length(parts) && depth < DEPTH_MAX && ++sampler->schemas < SCHEMAS_MAX; i++) {
        add_members(sampler, members, resolved(sampler, parts->items[i]), depth + 1);
    }
    for (uint32_t i = 0;
         i < import_length(own) && own->kind == YAML_MAPPING && ++sampler->schemas < SCHEMAS_MAX;
         i++) {
        const struct yaml_node *member = resolved(sampler, own->items[i]);
        if (is_wanted(object, own->keys[i]->text, member) &&
            !web_matches(yaml_text_at(own->items[i], "readOnly"), "true")) {
            collection_put(members, own->keys[i], member);
        }
    }
}

static struct collection members_of(struct sampler *sampler, const struct yaml_node *object)
{
    struct collection members;
    collection_init(&members, sampler->arena, NULL);
    add_members(sampler, &members, object, 0);
    return members;
}

static void add_json(struct sampler *sampler, const struct yaml_node *schema, const char *name,
                     uint32_t depth, struct text *out)
{
    const char *type = type_of(schema);
    if (strcmp(type, "object") == 0) {
        const struct collection members = members_of(sampler, depth < DEPTH_MAX ? schema : NULL);
        json_add_raw(out, name, "{");
        for (uint32_t i = 0; i < members.count; i++) {
            add_json(sampler, members.values[i], members.keys[i]->text, depth + 1, out);
        }
        text_add(out, "}");
    } else if (strcmp(type, "array") == 0) {
        json_add_raw(out, name, "[");
        if (depth < DEPTH_MAX) {
            add_json(sampler, resolved(sampler, yaml_find(schema, "items")), NULL, depth + 1, out);
        }
        text_add(out, "]");
    } else {
        const char *text = sample_text(sampler, schema, name != NULL ? name : "");
        (web_matches(type, "integer|number|boolean") && json_is_valid(text)
             ? json_add_raw
             : json_add_string)(out, name, text);
    }
}

static const char *sample_pair(const struct sampler *sampler, const struct yaml_node *schema,
                               const char *name)
{
    return arena_printf(sampler->arena, "%s=%s", web_encode(sampler->arena, name),
                        web_replace(sampler->arena,
                                    web_encode(sampler->arena, sample_text(sampler, schema, name)),
                                    "%21", "!"));
}

static bool is_file(const struct yaml_node *schema)
{
    return strcmp(type_of(schema), "file") == 0 ||
           strcmp(yaml_text_at(schema, "format"), "binary") == 0 ||
           yaml_find(schema, "contentMediaType") != NULL;
}

/* An array has one part for each item, and an object is a part with JSON. */
static void add_part(struct sampler *sampler, const struct yaml_node *schema, const char *name,
                     struct text *body)
{
    if (strcmp(type_of(schema), "array") == 0) {
        schema = resolved(sampler, yaml_find(schema, "items"));
    }
    struct web_part part = {.name = name, .value = sample_text(sampler, schema, name)};
    if (is_file(schema)) {
        part = (struct web_part){name, "sample", "sample.txt", "text/plain"};
    } else if (strcmp(type_of(schema), "object") == 0) {
        struct text json;
        text_init(&json);
        add_json(sampler, schema, NULL, 1, &json);
        part =
            (struct web_part){name, text_finish(&json, sampler->arena), NULL, "application/json"};
    }
    web_add_part(sampler->arena, body, part);
}

static void set_form(struct sampler *sampler, struct web_request *request,
                     const struct collection *fields, bool has_parts)
{
    if (fields->count == 0) {
        return;
    }
    struct text body;
    text_init(&body);
    for (uint32_t i = 0; i < fields->count; i++) {
        const char *name = fields->keys[i]->text;
        if (has_parts) {
            add_part(sampler, fields->values[i], name, &body);
        } else {
            text_printf(&body, "%s%s", i > 0 ? "&" : "",
                        sample_pair(sampler, fields->values[i], name));
        }
    }
    text_add(&body, has_parts ? WEB_PARTS_END : "");
    request->body = text_finish(&body, sampler->arena);
    (void)web_set(&request->headers, "Content-Type",
                  has_parts ? WEB_MULTIPART : "application/x-www-form-urlencoded");
}

/* Swagger 2 names the type of a form apart from its fields. */
static bool consumes_parts(const struct sampler *sampler, const struct yaml_node *operation,
                           const struct collection *fields)
{
    const struct yaml_node *type = first_of(operation, "consumes");
    type = type != NULL ? type : first_of(sampler->root, "consumes");
    bool is_found = web_matches(convert_text(type, ""), "multipart/*");
    for (uint32_t i = 0; i < fields->count; i++) {
        is_found = is_found || is_file(fields->values[i]);
    }
    return is_found;
}

static void set_json(struct sampler *sampler, struct web_request *request,
                     const struct yaml_node *schema)
{
    struct text body;
    text_init(&body);
    add_json(sampler, schema, NULL, 0, &body);
    request->body = text_finish(&body, sampler->arena);
    (void)web_set(&request->headers, "Content-Type", "application/json");
}

static void add_parameters(struct sampler *sampler, const struct yaml_node *owner,
                           struct web_request *request, struct collection *form)
{
    const struct yaml_node *list = yaml_find(owner, "parameters");
    for (uint32_t i = 0; i < import_length(list) && ++sampler->schemas < SCHEMAS_MAX; i++) {
        const struct yaml_node *parameter = resolved(sampler, list->items[i]);
        const struct yaml_node *schema = resolved(sampler, yaml_find(parameter, "schema"));
        const char *place = yaml_text_at(parameter, "in");
        const char *name = yaml_text_at(parameter, "name");
        if (strcmp(place, "body") == 0) {
            set_json(sampler, request, schema);
        } else if (strcmp(place, "formData") == 0) {
            collection_put(form, convert_scalar(sampler->arena, parameter, name), parameter);
        } else if (strcmp(place, "query") == 0 &&
                   web_matches(yaml_text_at(parameter, "required"), "true")) {
            request->path =
                arena_printf(sampler->arena, "%s%c%s", request->path,
                             strchr(request->path, '?') != NULL ? '&' : '?',
                             sample_pair(sampler, schema != NULL ? schema : parameter, name));
        }
    }
}

/* A multipart form is the last choice. */
static void add_body(struct sampler *sampler, const struct yaml_node *operation,
                     struct web_request *request)
{
    const struct yaml_node *content =
        yaml_find(resolved(sampler, yaml_find(operation, "requestBody")), "content");
    const uint32_t count =
        content != NULL && content->kind == YAML_MAPPING ? min_u32(content->count, SCHEMAS_MAX) : 0;
    for (uint32_t i = 0; i < 2 * count && request->body == NULL; i++) {
        const char *type = content->keys[i % count]->text;
        const struct yaml_node *schema =
            resolved(sampler, yaml_find(content->items[i % count], "schema"));
        if (web_matches(type, "*json*|?/?")) {
            set_json(sampler, request, schema);
        } else if (web_matches(type, i < count ? "*urlencoded*" : "multipart/form-data*")) {
            const struct collection fields = members_of(sampler, schema);
            set_form(sampler, request, &fields, i >= count);
        }
    }
}

/* The header of the first security scheme that names one, or NULL. */
static const char *key_header_of(const struct yaml_node *root)
{
    const struct yaml_node *schemes = yaml_find(yaml_find(root, "components"), "securitySchemes");
    schemes = schemes != NULL ? schemes : yaml_find(root, "securityDefinitions");
    for (uint32_t i = 0; i < import_length(schemes); i++) {
        const char *name = yaml_text_at(schemes->items[i], "name");
        if (strcmp(yaml_text_at(schemes->items[i], "in"), "header") == 0 && *name != '\0' &&
            name[strspn(name, HEADER_LETTERS)] == '\0') {
            return name;
        }
    }
    return NULL;
}

static void add_path(struct sampler *sampler, const char *path, const struct yaml_node *item,
                     struct openapi *api)
{
    static const char *const methods[METHODS][2] = {
        {"get", NULL}, {"post", "POST"}, {"put", "PUT"}};
    if (text_glob("*{*}*", path)) {
        path = arena_printf(sampler->arena, "%.*s{id%s", (int)strcspn(path, "{"), path,
                            strchr(path, '}'));
    }
    if (!web_is_plain_path(web_replace(sampler->arena, path, "{id}", "1"))) {
        return;
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(methods); i++) {
        const struct yaml_node *operation = yaml_find(item, methods[i][0]);
        if (operation != NULL) {
            struct web_request *request = &api->requests[api->count++];
            *request = (struct web_request){
                .method = methods[i][1], .path = path, .key_header = sampler->key_header};
            sampler->schemas = 0;
            struct collection form;
            collection_init(&form, sampler->arena, NULL);
            add_parameters(sampler, item, request, &form);
            add_parameters(sampler, operation, request, &form);
            set_form(sampler, request, &form, consumes_parts(sampler, operation, &form));
            add_body(sampler, operation, request);
        }
    }
}

const struct openapi *openapi_parse(const char *file, const char *text, struct arena *arena,
                                    struct diag *diag)
{
    const char *embedded = strstr(text, "\"swaggerDoc\": {");
    if (embedded != NULL) {
        text = arena_strndup(arena, strchr(embedded, '{'), json_length(strchr(embedded, '{')));
    }
    const struct yaml_node *documents = document_parse_large(file, text, arena, diag);
    if (documents == NULL) {
        return NULL;
    }
    struct map indexes;
    struct sampler sampler = {arena, documents->count > 0 ? documents->items[0] : NULL,
                              .indexes = &indexes};
    const struct yaml_node *paths = yaml_find(sampler.root, "paths");
    if (paths == NULL || paths->kind != YAML_MAPPING) {
        diag_error(diag, (struct spec_place){file, 0, 0}, 1, MISTAKE_WRONG_FILE_KIND,
                   "the file is no OpenAPI document, because it has no 'paths'");
        return NULL;
    }
    const struct yaml_node *server = first_of(sampler.root, "servers");
    const char *base = web_path_of(server != NULL ? yaml_text_at(server, "url")
                                                  : yaml_text_at(sampler.root, "basePath"));
    struct openapi *api = arena_alloc(arena, sizeof(*api));
    api->base = web_is_plain_path(base)
                    ? arena_strndup(arena, base, strlen(base) - text_glob("*/", base))
                    : "";
    api->requests =
        arena_alloc_array(arena, ((size_t)paths->count * METHODS) + 1, sizeof(*api->requests));
    sampler.key_header = key_header_of(sampler.root);
    map_init(&indexes);
    for (uint32_t i = 0; i < paths->count; i++) {
        add_path(&sampler, paths->keys[i]->text, paths->items[i], api);
    }
    map_release(&indexes);
    return api;
}
