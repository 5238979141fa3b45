/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/import/tools/k6_request.h"

#include "sim/base/base.h"
#include "sim/import/script.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>

#define TAG_BYTES 40

struct k6_request {
    const struct yaml_node *call;
    const char *method;
    struct k6_scenario scenario;
    struct outline *item;
    struct k6_request *earlier;
};

struct k6_selection {
    const char *selector;
    const char *tag;
    const struct k6_selection *earlier;
};

static const char *host_end(const char *url)
{
    const char *scheme = strstr(url, "://");
    const bool has_host = scheme != NULL && scheme < url + strcspn(url, "/?");
    const char *host = has_host ? scheme + strlen("://") : url;
    return host + strcspn(host, "/?#");
}

/* A URL that starts with a computed part, such as __ENV.BASE_URL, continues with its path. NULL:
 * the path is computed. */
static const char *path_of(struct arena *arena, const char *url)
{
    const char *at = host_end(url);
    if (strstr(*at == '/' ? at : url, SCRIPT_UNKNOWN) != NULL) {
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

void k6_request_refuse(struct import *import, const struct yaml_node *place, const char *reason)
{
    if (import->diag->count == 0) {
        diag_error(import->diag, place->place, 1, MISTAKE_NOT_IMPORTED,
                   "squall would not send the same requests as k6: %s. Simplify the script, or "
                   "import only its options from the output of `k6 inspect SCRIPT`",
                   reason);
    }
}

/* NULL: it is refused. */
static struct k6_request *read_call(struct import *import, const struct yaml_node *call,
                                    struct outline *load)
{
    const struct yaml_node *method = yaml_find(call, "method");
    const struct yaml_node *url = yaml_find(call, "url");
    const char *path = path_of(import->arena, url->text);
    if (path == NULL || method->is_bad || method->kind != YAML_SCALAR) {
        k6_request_refuse(import, url, "the script computes the method or path of this request");
        return NULL;
    }
    struct outline *item = outline_item(outline_list(load, "requests"));
    char *name = arena_strdup(import->arena, method->text);
    for (char *at = name; *at != '\0'; at++) {
        *at = (char)toupper((unsigned char)*at);
    }
    item->origin = call;
    account_use(&import->account, method);
    account_use(&import->account, url);
    account_use(&import->account, yaml_find(call, "group"));
    outline_put(item, "method", outline_quote(import->arena, name), NULL);
    outline_put(item, "path", outline_quote(import->arena, path),
                url->text[0] == SCRIPT_UNKNOWN[0]
                    ? "check this: the script computes the start of the URL"
                    : NULL);
    read_params(import, yaml_find(call, "params"), item);
    put_text(import, item, "body", yaml_find(call, "body"));
    const struct k6_request request = {.call = call, .method = name, .item = item};
    return arena_memdup(import->arena, &request, sizeof(request));
}

static bool has_same_host(const struct yaml_node *call, const struct yaml_node *other)
{
    const char *url = yaml_find(call, "url")->text;
    const char *other_url = yaml_find(other, "url")->text;
    const char *end = host_end(url);
    return end - url == host_end(other_url) - other_url &&
           strncmp(url, other_url, (size_t)(end - url)) == 0;
}

void k6_request_read(struct k6_requests *requests, const struct yaml_node *calls,
                     const struct k6_scenario *scenario, struct outline *load)
{
    struct import *import = requests->import;
    for (uint32_t i = 0, weight = 1; i < import_length(calls); i += weight) {
        const struct yaml_node *call = calls->items[i];
        struct k6_request *request = read_call(import, call, load);
        if (request == NULL) {
            return;
        }
        for (weight = 1; i + weight < calls->count && calls->items[i + weight] == call;) {
            weight++;
        }
        if (weight > 1) {
            outline_put(request->item, "weight", arena_printf(import->arena, "%" PRIu32, weight),
                        NULL);
        }
        if (i > 0) {
            outline_put(outline_at(load, "workload"), "order", "listed", NULL);
        }
        if (!has_same_host(call, calls->items[0])) {
            import_miss(import, yaml_find(call, "url"),
                        "squall sends the requests for all hosts to one target");
        }
        request->scenario = *scenario;
        request->earlier = requests->latest;
        requests->latest = request;
    }
    if (outline_find(load, "requests") == NULL) {
        outline_put(load, "requests", "[{path: /}]", "placeholder");
    }
}

/* ---------------------------------------------------------------------------------------- tags */

/* The value that k6 gives to a request's tag. It has SCRIPT_UNKNOWN if it is computed. */
static const char *tag_of(const struct k6_requests *requests, const struct k6_request *request,
                          const char *key)
{
    const struct yaml_node *params = yaml_find(request->call, "params");
    const struct yaml_node *const sets[] = {
        params != NULL && params->is_bad ? params : yaml_find(params, "tags"),
        request->scenario.tags, requests->tags};
    const char *own = strcmp(key, "method") == 0     ? request->method
                      : strcmp(key, "scenario") == 0 ? request->scenario.name
                      : strcmp(key, "group") == 0    ? yaml_find(request->call, key)->text
                                                     : NULL;
    for (uint32_t i = 0; i < ARRAY_COUNT(sets) && own == NULL; i++) {
        /* If a request has a name, that is also its tag `url`. */
        const struct yaml_node *tag = yaml_find(sets[i], strcmp(key, "url") == 0 ? "name" : key);
        if ((sets[i] != NULL && sets[i]->is_bad) || (tag != NULL && tag->is_bad)) {
            return SCRIPT_UNKNOWN;
        }
        own = tag != NULL && tag->kind == YAML_SCALAR ? tag->text : NULL;
    }
    const bool is_url = strcmp(key, "name") == 0 || strcmp(key, "url") == 0;
    return own != NULL ? own : is_url ? yaml_find(request->call, "url")->text : "";
}

/* Without the blanks and quotes around it. */
static const char *trimmed(struct arena *arena, const char *text, size_t length)
{
    while (length > 0 && strchr(" '\"", text[length - 1]) != NULL) {
        length--;
    }
    const char *copy = arena_strndup(arena, text, length);
    return copy + strspn(copy, " '\"");
}

/* Sets `*problem` if that is unknown. */
static bool matches(const struct k6_requests *requests, const struct k6_request *request,
                    const char *selector, const char **problem)
{
    struct arena *arena = requests->import->arena;
    bool is_unknown = false;
    for (const char *at = selector; *at != '\0'; at += *at == ',' ? 1 : 0) {
        const char *key = trimmed(arena, at, strcspn(at, ":,"));
        at += strcspn(at, ":,");
        at += *at == ':' ? 1 : 0;
        const char *wanted = trimmed(arena, at, strcspn(at, ","));
        const char *own = tag_of(requests, request, key);
        const char *unknown = strrchr(own, SCRIPT_UNKNOWN[0]);
        at += strcspn(at, ",");
        /* Only the known end of a computed value can rule it out. */
        if (unknown == NULL
                ? strcmp(own, wanted) != 0
                : strlen(wanted) < strlen(unknown + 1) ||
                      strcmp(wanted + strlen(wanted) - strlen(unknown + 1), unknown + 1) != 0) {
            return false;
        }
        is_unknown = is_unknown || unknown != NULL;
    }
    *problem = is_unknown ? "the script computes this tag of a request when it runs" : *problem;
    return true;
}

const char *k6_request_select(struct k6_requests *requests, const char *selector,
                              const char **problem)
{
    struct import *import = requests->import;
    bool has_any = false;
    *problem = NULL;
    for (const struct k6_selection *at = requests->selections; at != NULL; at = at->earlier) {
        if (strcmp(at->selector, selector) == 0) {
            return at->tag;
        }
    }
    for (const struct k6_request *at = requests->latest; at != NULL; at = at->earlier) {
        has_any |= matches(requests, at, selector, problem);
    }
    if (!has_any) {
        *problem = import->is_http ? "no imported request has this tag"
                                   : "only a script that is imported with --http has tags";
    }
    if (*problem != NULL) {
        return NULL;
    }
    const char *words = selector + (text_glob("name:*", selector) ? strlen("name:") : 0);
    const struct k6_selection selection = {
        .selector = selector,
        .tag = import_name(import, arena_printf(import->arena, "%.*s", TAG_BYTES, words), "tag"),
        .earlier = requests->selections};
    requests->selections = arena_memdup(import->arena, &selection, sizeof(selection));
    for (struct k6_request *at = requests->latest; at != NULL; at = at->earlier) {
        if (matches(requests, at, selector, problem)) {
            outline_put(outline_list(at->item, "tags"), NULL,
                        outline_quote(import->arena, selection.tag), NULL);
        }
    }
    return selection.tag;
}
