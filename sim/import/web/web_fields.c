/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The text shows its own format. Only the first item of a JSON array is read. */
#include "sim/import/web/web_fields.h"

#include "sim/base/json.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

static void add(struct web_fields *fields, struct web_field field, const char *value, size_t length)
{
    if (fields->count < WEB_FIELDS_MAX) {
        field.path = field.path != NULL ? field.path : field.name;
        field.value = arena_strndup(fields->arena, value, length);
        field.start = (size_t)(value - fields->text);
        fields->items[fields->count++] = field;
    }
}

/* The literal arguments of a GraphQL query, which is a string of JSON. */
static void add_arguments(struct web_fields *fields, const char *json)
{
    const char *end = json + json_length(json);
    for (const char *at = strchr(json, ':'); at != NULL && at < end; at = strchr(at, ':')) {
        const char *name = at;
        while ((isalnum((unsigned char)name[-1]) && name[-2] != '\\') || name[-1] == '_') {
            name--;
        }
        struct web_field field = {.name = arena_strndup(fields->arena, name, (size_t)(at - name))};
        at += 1 + strspn(at + 1, " ");
        field.is_number = strncmp(at, "\\\"", 2) != 0;
        const char *value = field.is_number ? at : at + 2;
        at = field.is_number ? value + strspn(value, "0123456789.") : strstr(value, "\\\"");
        if (at == NULL || at >= end) {
            return;
        }
        if (at > value) {
            add(fields, field, value, (size_t)(at - value));
        }
    }
}

/* json_is_valid limits the recursion. */
static void add_json(struct web_fields *fields, struct web_field field, const char *json)
{
    struct arena *arena = fields->arena;
    const char *parent = arena_printf(arena, "%s%s", field.path, *field.path != '\0' ? "." : "");
    if (*json == '{') {
        for (const char *key = json_first_key(json); key != NULL && fields->count < WEB_FIELDS_MAX;
             key = json_next(json_value_of(key))) {
            field.name = arena_strndup(arena, key + 1, strcspn(key + 1, "\""));
            field.path = arena_printf(arena, "%s%s", parent, field.name);
            add_json(fields, field, json_value_of(key));
        }
    } else if (*json == '[' && json_first(json) != NULL) {
        field.path = arena_printf(arena, "%s0", parent);
        add_json(fields, field, json_first(json));
    } else if (strcmp(field.name, "query") == 0 && *json == '"' &&
               memchr(json, '{', json_length(json)) != NULL) {
        add_arguments(fields, json);
    } else if (*json == '"') {
        add(fields, field, json + 1, json_length(json) - 2);
    } else if (strchr("[ntf", *json) == NULL) {
        field.is_number = true;
        add(fields, field, json, json_length(json));
    }
}

/* Some frameworks name a field "note[title]". */
static struct web_field form_field(struct arena *arena, const char *path)
{
    const char *name =
        text_glob("*?]", path) && strrchr(path, '[') != NULL ? strrchr(path, '[') + 1 : path;
    return (struct web_field){.name = arena_strndup(arena, name, strcspn(name, "]")), .path = path};
}

static void add_parts(struct web_fields *fields)
{
    static const char start[] = "; name=\"";
    for (const char *at = strstr(fields->text, start); at != NULL; at = strstr(at, start)) {
        at += strlen(start);
        const char *value = at + strcspn(at, "\"");
        const char *name = arena_strndup(fields->arena, at, (size_t)(value - at));
        if (text_glob("\"\r\n*", value) && text_glob("*\r\n\r\n*\r\n--*", value)) { /* no file */
            value = strstr(value, "\r\n\r\n") + strlen("\r\n\r\n");
            at = strstr(value, "\r\n--");
            add(fields, form_field(fields->arena, name), value, (size_t)(at - value));
        }
    }
}

static void add_pairs(struct web_fields *fields, const char *at)
{
    for (; *(at += strspn(at, "?&")) != '\0'; at += strcspn(at, "&")) {
        const size_t length = strcspn(at, "=&");
        if (at[length] == '=') {
            add(fields,
                form_field(fields->arena,
                           web_decode(fields->arena, arena_strndup(fields->arena, at, length))),
                at + length + 1, strcspn(at + length + 1, "&"));
        }
    }
}

struct web_fields web_fields_parse(struct arena *arena, const char *text)
{
    struct web_fields fields = {.arena = arena, .text = text};
    const struct web_field whole = {.name = "", .path = ""};
    if (json_is_valid(text)) {
        add_json(&fields, whole, text + strspn(text, " \t\r\n"));
    } else if (text_glob("--*", text)) {
        add_parts(&fields);
    } else if (*text == '/') {
        add_pairs(&fields, text + strcspn(text, "?"));
    } else if (text[strcspn(text, "= <")] == '=') {
        add_pairs(&fields, text);
    } else {
        add(&fields, whole, text, strlen(text));
    }
    return fields;
}

static bool has_body(const struct web_request *request)
{
    return request->body != NULL && *request->body != '\0';
}

struct web_fields web_fields_of(struct arena *arena, const struct web_request *request)
{
    return web_fields_parse(arena, has_body(request) ? request->body : request->path);
}

struct web_field *web_fields_find(struct web_fields *fields, const char *patterns)
{
    for (uint32_t i = 0; i < fields->count; i++) {
        if (web_matches(fields->items[i].name, patterns)) {
            return &fields->items[i];
        }
    }
    return NULL;
}

void web_fields_apply(const struct web_fields *fields, struct web_request *request)
{
    struct text out;
    size_t done = 0;
    text_init(&out);
    for (uint32_t i = 0; i < fields->count; i++) {
        const struct web_field *field = &fields->items[i];
        if (field->replacement != NULL) {
            text_printf(&out, "%.*s%s", (int)(field->start - done), fields->text + done,
                        field->replacement);
            done = field->start + strlen(field->value);
        }
    }
    text_add(&out, fields->text + done);
    *(has_body(request) ? &request->body : &request->path) = text_finish(&out, fields->arena);
}

const char *web_fields_text(const struct web_fields *fields, const struct web_field *field)
{
    if (*fields->text != '{') {
        return *fields->text == '-' ? field->value : web_decode(fields->arena, field->value);
    }
    char *text = json_string(arena_printf(fields->arena, "\"%s\"", field->value));
    const char *copy = arena_strdup(fields->arena, text != NULL ? text : "");
    free(text);
    return copy;
}

bool web_fields_substitute(struct arena *arena, struct web_request *request, const char *old,
                           const char *replacement)
{
    struct web_fields fields = web_fields_of(arena, request);
    bool is_found = false;
    old = web_decode(arena, old);
    for (uint32_t i = 0; i < fields.count; i++) {
        if (strcmp(web_decode(arena, fields.items[i].value), old) == 0 &&
            !web_matches(fields.items[i].name, WEB_CREDENTIALS)) {
            fields.items[i].replacement = replacement;
            is_found = true;
        }
    }
    web_fields_apply(&fields, request);
    for (const char *at = request->path; *at == '/' && !is_found;) {
        const char *segment = at + 1;
        at = segment + strcspn(segment, "/?");
        is_found = at > segment &&
                   strcmp(web_decode(arena, arena_strndup(arena, segment, (size_t)(at - segment))),
                          old) == 0;
        if (is_found) {
            request->path = arena_printf(arena, "%.*s%s%s", (int)(segment - request->path),
                                         request->path, replacement, at);
        }
    }
    return is_found;
}

bool web_has_password(struct arena *arena, const struct web_request *request)
{
    struct web_fields fields = web_fields_of(arena, request);
    return request->method != NULL && web_fields_find(&fields, WEB_PASSWORDS) != NULL;
}

bool web_is_id(const char *name)
{
    return web_matches(name, "id|*_id|uuid|guid|$oid|pk") || text_glob("*Id", name) ||
           text_glob("*ID", name);
}
