/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/import/tools/k6_request.h"

#include "sim/import/script.h"

#include <ctype.h>
#include <string.h>

/* A URL that starts with a computed part, such as __ENV.BASE_URL, continues with its path. NULL:
 * the path is computed. */
static const char *path_of(struct arena *arena, const char *url)
{
    const char *scheme = strstr(url, "://");
    const bool has_host = scheme != NULL && scheme < url + strcspn(url, "/?");
    const char *host = has_host ? scheme + strlen("://") : url;
    const char *at = host + strcspn(host, "/?#");
    if (strcspn(at, SCRIPT_UNKNOWN) < strlen(at) ||
        (*at != '/' && strstr(host, SCRIPT_UNKNOWN) != NULL)) {
        return NULL;
    }
    struct text path;
    text_init(&path);
    text_add(&path, *at == '/' ? "" : "/");
    for (; *at != '\0' && *at != '#'; at++) {
        const unsigned char byte = (unsigned char)*at;
        if (byte > ' ' && byte < 0x7f && byte != '{' && byte != '}') {
            text_add_bytes(&path, at, 1);
        } else {
            text_printf(&path, "%%%02X", byte);
        }
    }
    return text_finish(&path, arena);
}

static void put_text(struct import *import, struct outline *to, const char *key,
                     const struct yaml_node *node)
{
    if (import_value(import, node, IMPORT_TEXT) == NULL) {
        return;
    }
    if (strstr(node->text, "{key}") != NULL || strstr(node->text, "{value}") != NULL) {
        import_miss(import, node, "squall would replace {key} and {value} in this text");
        return;
    }
    import_put(import, to, key, outline_quote(import->arena, node->text), node);
}

static void read_params(struct import *import, const struct yaml_node *params, struct outline *to)
{
    const struct yaml_node *headers = yaml_find(params, "headers");
    if (params != NULL && params->is_bad) {
        (void)import_value(import, params, IMPORT_TEXT);
    }
    if (headers != NULL && headers->is_bad) {
        (void)import_value(import, headers, IMPORT_TEXT);
    }
    for (uint32_t i = 0; headers != NULL && headers->kind == YAML_MAPPING && i < headers->count;
         i++) {
        put_text(import, outline_at(to, "headers"),
                 outline_quote(import->arena, headers->keys[i]->text), headers->items[i]);
    }
    import_ignore(import, params, "tags|timeout|responseType");
}

static void read_call(struct import *import, const struct yaml_node *call, struct outline *load)
{
    const struct yaml_node *method = yaml_find(call, "method");
    const struct yaml_node *url = yaml_find(call, "url");
    const char *path = url == NULL || url->is_bad ? NULL : path_of(import->arena, url->text);
    if (path == NULL || method->is_bad) {
        import_miss(import, call, "%s",
                    url == NULL ? "squall imports only single HTTP requests"
                                : "the script computes the method or path of this request. Add it "
                                  "to 'requests', with {key} for a varying part");
        return;
    }
    struct outline *item = outline_item(outline_list(load, "requests"));
    char *name = arena_strdup(import->arena, method->text);
    for (char *at = name; *at != '\0'; at++) {
        *at = (char)toupper((unsigned char)*at);
    }
    item->origin = call;
    account_use(&import->account, method);
    account_use(&import->account, url);
    outline_put(item, "method", outline_quote(import->arena, name), NULL);
    outline_put(item, "path", outline_quote(import->arena, path),
                url->text[0] == SCRIPT_UNKNOWN[0]
                    ? "check this: the script computes the start of the URL"
                    : NULL);
    read_params(import, yaml_find(call, "params"), item);
    put_text(import, item, "body", yaml_find(call, "body"));
}

void k6_request_read(struct import *import, const struct yaml_node *calls, struct outline *load)
{
    for (uint32_t i = 0; i < import_length(calls); i++) {
        read_call(import, calls->items[i], load);
    }
    if (outline_find(load, "requests") == NULL) {
        outline_put(load, "requests", "[{path: /}]", "placeholder");
    }
}
