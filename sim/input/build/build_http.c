/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the HTTP requests of a load. Every request that passes is valid HTTP/1.1, whatever numbers
 * replace its placeholders. */
#include "sim/input/build/build_http.h"

#include "sim/base/map.h"
#include "sim/base/secrets.h"
#include "sim/base/vec.h"
#include "sim/input/build/build_session.h"
#include "sim/input/language.h"
#include "sim/input/preset.h"
#include "sim/input/table/access_log.h"
#include "sim/spec/client_group.h"
#include "sim/spec/http_aws.h"
#include "sim/spec/outage_test.h"

#include <string.h>

#define REQUEST_BYTES_MAX (1U << 20)
#define DIGITS            "0123456789"
#define LOWER_CASE        "abcdefghijklmnopqrstuvwxyz"
#define TOKEN             LOWER_CASE "ABCDEFGHIJKLMNOPQRSTUVWXYZ!#$%&'*+-.^_`|~" DIGITS

/* -------------------------------------------------------------------------------------- schema */

static const struct schema_key request_keys[] = {
    {.name = "name",
     .type = SCHEMA_NAME,
     .description = "Name by which a sweep, an override or a threshold refers to the request, as "
                    "in latency{request:checkout}",
     .example = "checkout"},
    {.name = "tags",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_NAME,
     .description = "Further names for thresholds, which several requests can share",
     .example = "static"},
    {.name = "weight",
     .type = SCHEMA_COUNT,
     .initial = "1",
     .max = 1000000000,
     .description = "Frequency of the request, relative to the load's other requests. A read with "
                    "the weight 0 is used only when squall verifies writes",
     .example = "9"},
    {.name = "method",
     .type = SCHEMA_TEXT,
     .initial = "GET",
     .description = "HTTP method",
     .example = "POST"},
    {.name = "path",
     .type = SCHEMA_TEXT,
     .is_required = true,
     .description = "Path and query. In the path, the headers and the body, squall replaces {key} "
                    "with a data key from the load's 'workload', and {value} with a number that is "
                    "unique in the run",
     .example = "/items"},
    {.name = "headers",
     .form = SCHEMA_MAP,
     .type = SCHEMA_TEXT,
     .description = "Request headers. squall adds Content-Length, and 'Host: localhost' unless you "
                    "set Host",
     .example = "{Content-Type: application/json}"},
    {.name = "body",
     .type = SCHEMA_TEXT,
     .description = "Request body, as text",
     .example = "quantity=1"},
    {.name = "success",
     .form = SCHEMA_LIST,
     .type = SCHEMA_TEXT,
     .description = "HTTP statuses that count as success, such as 200 or 2xx. The default is 2xx "
                    "and 3xx, or only 2xx with 'operation', and also 303 for an insert. By "
                    "default, a page that redirects "
                    "only after the first fault has failed. Any other status is counted as an "
                    "error such as http-503",
     .example = "[2xx, 404]"},
    {.name = "notLeader",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .description = "HTTP statuses with which a node says that it is not the leader. Such a "
                    "request must have had no effect. It counts as the error not-leader, so the "
                    "client can repeat it on another node, or follow its Location",
     .example = "503"},
    {.name = "contains",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .description = "Texts that the response body must all contain, with {key} and {value} "
                    "replaced. A response that has a status in 'success' and lacks one is counted "
                    "as the error wrong-content",
     .example = "Welcome"},
    {.name = "missing",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .description = "Texts that mean that the key of a read does not exist, with {key} replaced. A "
                    "response whose body contains one counts like a 404, unless its status is "
                    "502, 503 or 504",
     .example = "no such key"},
    {.name = "failed",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .description = "Texts that mean an error. A response that has a status in 'success' and "
                    "contains one is counted as the error wrong-content, unless 'missing' applies",
     .example = "Error"},
    {.name = "minSize",
     .type = SCHEMA_SIZE,
     .description = "Smallest size of the response body. A response that has a status in 'success' "
                    "and is smaller is counted as the error wrong-content",
     .example = "1B"},
    {.name = "maxSize",
     .type = SCHEMA_SIZE,
     .min = 1,
     .max = INT64_C(1) << 40,
     .description = "Largest size of the response body. A response that has a status in 'success' "
                    "and is larger is counted as the error wrong-content",
     .example = "3B"},
    {.name = "guessed",
     .type = SCHEMA_BOOLEAN,
     .description = "The checks of the content describe a page that was observed, so a correct "
                    "response might fail them. Unless its body is empty, such a response is the "
                    "error changed-content, which gives UNKNOWN if it outlasts an outage",
     .example = "true"},
    {.name = "operation",
     .type = SCHEMA_CHOICE,
     .choices = "read|write|find|insert",
     .description = "Meaning of the request for durability and consistency checks. A write stores "
                    "{value} under {key}. A read returns the value of {key} in its response body, "
                    "or the status 404 if the key is missing. An insert creates a new record that "
                    "holds {value}. A find returns that record, or a list of all records",
     .example = "read"},
    {.name = "valueField",
     .type = SCHEMA_TEXT,
     .description =
         "Member of the JSON response that holds the value, for 'operation: read'. Dots "
         "separate nested members, and {key} is replaced. Default: the whole body is the value",
     .example = "item.price"},
    {.name = "capture",
     .form = SCHEMA_MAP,
     .type = SCHEMA_TEXT,
     .description =
         "Values that later requests can use as {NAME}, from the response to an insert or a login "
         "step. Each is json:PATH, header:NAME, cookie:NAME, input:NAME, link:RELATION, or "
         "after:TEXT for the word that follows TEXT in the body",
     .example = "{id: 'json:data.id'}"},
    {.name = "pages",
     .form = SCHEMA_OBJECT,
     .object = &http_pages_object,
     .description = "How a find gets the further pages of its list"},
    {.name = "unknownId",
     .type = SCHEMA_TEXT,
     .description = "Makes a find check only that the id is still known, as for an accepted job. "
                    "It is a text that only "
                    "the response for an unknown id contains, or 404 if the status tells",
     .example = "PENDING"},
    {.name = "afterRestartOf",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_HOST,
     .description = "Services whose nodes restart gracefully, one after the other, before a find "
                    "makes the final reads. "
                    "A record that was only in their memory is then lost",
     .example = "app"},
};
const struct schema_object http_request_object = OBJECT("request", request_keys);

/* ------------------------------------------------------------------------------------ statuses */

/* Adds the status or class in the first 3 characters, such as "503" or "5xx". */
static bool add_statuses(struct spec_http_statuses *set, const char *text)
{
    if (text[0] < '2' || text[0] > '5') {
        return false;
    }
    const uint32_t hundreds = (uint32_t)(text[0] - '0') * 100;
    if (strncmp(text + 1, "xx", 2) == 0) {
        spec_http_add(set, hundreds, hundreds + 99);
        return true;
    }
    if (strspn(text, DIGITS) != 3) {
        return false;
    }
    const uint32_t code = hundreds + (uint32_t)((text[1] - '0') * 10 + text[2] - '0');
    spec_http_add(set, code, code);
    return true;
}

static void read_statuses(struct build *build, struct view view, const char *key,
                          struct spec_http_statuses *set)
{
    for (uint32_t i = 0; i < view_count(view, key); i++) {
        const char *text = view_item_text(view, key, i);
        if (strlen(text) != 3 || !add_statuses(set, text)) {
            build_complain(build, view, key, MISTAKE_INVALID_VALUE,
                           "'%s' is not a final HTTP status: write a number from 200 to 599, or a "
                           "class such as 2xx",
                           text);
        }
    }
}

/* NULL: the preset has no list, or the scenario has changed the preset's `retryOn`. */
static const char *preset_statuses(struct build *build, struct view retry)
{
    const char *name = view_text(retry, "preset");
    const struct preset *preset = name != NULL ? preset_find(name) : NULL;
    const char *list = preset != NULL ? preset_http_statuses(preset) : NULL;
    if (list == NULL || !view_has(retry, "retryOn")) {
        return NULL;
    }
    const struct yaml_node *keys = preset_tree(build->root.node, retry.node, build->arena);
    const struct yaml_node *usual = yaml_find(yaml_find(keys, "retry"), "retryOn");
    return usual != NULL && yaml_is_same(usual, view_node(retry, "retryOn")) ? list : NULL;
}

struct spec_failures build_http_failures(struct build *build, struct view view)
{
    struct spec_failures failures = {.errors = build_statuses(view, "failureOn"),
                                     .has_statuses = view_has(view, "failureOnStatus")};
    read_statuses(build, view, "failureOnStatus", &failures.statuses);
    return failures;
}

static bool has_preset(struct view retry, const char *pattern)
{
    return view_has(retry, "preset") && text_glob(pattern, view_text(retry, "preset"));
}

bool build_http_is_proxy(struct view retry)
{
    return has_preset(retry, "envoy*") || has_preset(retry, "istio*");
}

/* gRPC gives the status UNAVAILABLE to a failed or broken connection, and to some HTTP statuses
 * (doc/statuscodes.md and doc/http-grpc-status-mapping.md). */
static bool retries_grpc_unavailable(struct view retry, const struct spec_client *client)
{
    return has_preset(retry, "grpc*") && (client->retry_on >> SQ_E_UNAVAILABLE & 1) != 0;
}

/* Istio's `unavailable` is a gRPC status in a response, and no broken connection. */
static void read_endings(struct build *build, struct view retry, struct spec_client *client)
{
    client->has_endings = true;
    client->retry_endings = 1U << SPEC_ENDING_REFUSED;
    if (view_has(retry, "retryOnNoResponse")) {
        client->retry_endings = (uint32_t)build_statuses(retry, "retryOnNoResponse");
    } else if (retries_grpc_unavailable(retry, client)) {
        client->retry_endings |=
            1U << SPEC_ENDING_RESET | (uint32_t)(client->retry_on >> SQ_E_TIMEOUT & 1)
                                          << SPEC_ENDING_TIMEOUT;
    } else {
        client->has_endings =
            has_preset(retry, "istio*") && preset_statuses(build, retry) != nullptr;
    }
}

void build_http_retries(struct build *build, struct view retry, struct spec_client *client)
{
    read_endings(build, retry, client);
    client->retry_on_http = (struct spec_http_statuses){{0}};
    const char *name = view_text(retry, "preset");
    const struct preset *preset = name != NULL ? preset_find(name) : NULL;
    const bool is_aws = preset != NULL && strncmp(preset->name, "aws", strlen("aws")) == 0;
    if (view_has(retry, "retryOnStatus")) {
        read_statuses(build, retry, "retryOnStatus", &client->retry_on_http);
    }
    if (is_aws) {
        spec_http_add(&client->retry_on_http, SPEC_HTTP_AWS_ERRORS, SPEC_HTTP_AWS_ERRORS);
    }
    if (view_has(retry, "retryOnStatus")) {
        return;
    }
    const char *usual = preset_statuses(build, retry);
    const char *list =
        retries_grpc_unavailable(retry, client) ? preset_http_statuses(preset) : usual;
    if (is_aws && list != NULL) {
        spec_http_add(&client->retry_on_http, SPEC_HTTP_AWS_RETRIES, SPEC_HTTP_AWS_RETRIES);
    }
    for (size_t at = 0; list != NULL && at < strlen(list); at += sizeof("5xx")) {
        const bool is_valid = add_statuses(&client->retry_on_http, list + at);
        ASSERT(is_valid);
    }
    for (uint32_t code = SPEC_HTTP_STATUS_MIN; usual == NULL && code < SPEC_HTTP_STATUS_END;
         code++) {
        if ((client->retry_on >> spec_http_error(code) & 1) != 0) {
            spec_http_add(&client->retry_on_http, code, code);
        }
    }
}

/* ------------------------------------------------------------------------------------ requests */

static bool is_token(const char *text)
{
    return text[0] != '\0' && text[strspn(text, TOKEN)] == '\0';
}

static bool has_control(const char *text)
{
    while (*text == '\t' || ((unsigned char)*text >= ' ' && *text != 0x7f)) {
        text++;
    }
    return *text != '\0';
}

static void check_path(struct build *build, struct view view, const char *path)
{
    const bool has_start = path[0] == '/' || spec_placeholder_length(path) > 0 ||
                           text_glob(SECRETS_PREFIX "*>*", path);
    if (!has_start || has_control(path) || strpbrk(path, " \t") != NULL) {
        build_complain(build, view, "path", MISTAKE_INVALID_VALUE,
                       "a path must start with '/', and must not contain spaces or control "
                       "characters: write %%20 for a space");
    }
}

/* The key by which the request checks the body of its response, or NULL. */
static const char *content_key(struct view view)
{
    return view_count(view, "contains") > 0      ? "contains"
           : view_number(view, "minSize", 0) > 0 ? "minSize"
           : view_has(view, "maxSize")           ? "maxSize"
                                                 : NULL;
}

static const char *read_headers(struct build *build, struct view view)
{
    const struct yaml_node *headers = view_node(view, "headers");
    const char *reader = content_key(view) != NULL        ? content_key(view)
                         : view_has(view, "missing")      ? "missing"
                         : view_has(view, "failed")       ? "failed"
                         : view_has(view, "capture")      ? "capture"
                         : build_session_is(view, "find") ? "operation"
                                                          : NULL;
    bool has_host = false;
    bool has_encoding = false;
    struct text lines;
    text_init(&lines);
    for (uint32_t i = 0; i < view_count(view, "headers"); i++) {
        const char *name = headers->keys[i]->text;
        const char *value = headers->items[i]->text != NULL ? headers->items[i]->text : "";
        if (!is_token(name) || has_control(value)) {
            build_complain(build, view, "headers", MISTAKE_INVALID_VALUE,
                           "the header '%s' is invalid: its name must be one word, and its value "
                           "one line",
                           name);
        } else if (text_is_same_word(name, "content-length") ||
                   text_is_same_word(name, "transfer-encoding")) {
            build_complain(build, view, "headers", MISTAKE_INVALID_VALUE,
                           "squall sets the length of the body: remove the header '%s'", name);
        } else if (text_is_same_word(name, "accept-encoding")) {
            has_encoding = true;
            if (reader != NULL && !text_is_same_word(value, "identity")) {
                build_complain(build, view, reader, MISTAKE_CONFLICTING_KEYS,
                               "'%s' cannot check a compressed body: remove the header '%s'",
                               reader, name);
            }
        }
        has_host = has_host || text_is_same_word(name, "host");
        text_printf(&lines, "%s: %s\r\n", name, value);
    }
    if (reader != NULL && !has_encoding) { /* without it, any coding is allowed */
        text_add(&lines, "Accept-Encoding: identity\r\n");
    }
    const char *all =
        arena_printf(build->arena, "%s%s", has_host ? "" : "Host: localhost\r\n", text_of(&lines));
    text_release(&lines);
    return all;
}

static void check_operation(struct build *build, struct view view,
                            const struct spec_http_request *request)
{
    const bool is_read = request->operation == SPEC_HTTP_READ;
    if ((build_session_is(view, "read") || build_session_is(view, "write")) &&
        (!spec_http_mentions(request, "{key}") ||
         (!is_read && !spec_http_mentions(request, "{value}")))) {
        build_complain(build, view, "operation", MISTAKE_MISSING_PREREQUISITE,
                       "a %s needs %s in its path, headers or body", is_read ? "read" : "write",
                       is_read ? "{key}" : "{key} and {value}");
    }
    if (is_read && strcmp(request->method, "HEAD") == 0) {
        build_complain(build, view, "method", MISTAKE_INCONSISTENT_VALUES,
                       "the response to HEAD has no body, so it cannot return a value: use GET");
    }
    const char *read_key = request->value_field != NULL ? "valueField"
                           : request->missing.count > 0 ? "missing"
                                                        : NULL;
    if (!build_session_is(view, "read") && read_key != NULL) {
        build_complain(build, view, read_key, MISTAKE_MISSING_PREREQUISITE,
                       "'%s' requires 'operation: read'", read_key);
    }
}

static void read_content(struct build *build, struct view view, struct spec_http_request *request)
{
    const char *key = content_key(view);
    const uint32_t count = view_count(view, "contains");
    const char **texts = arena_alloc_array(build->arena, count + 1, sizeof(*texts));
    for (uint32_t i = 0; i < count; i++) {
        texts[i] = view_item_text(view, "contains", i);
        if (texts[i][0] == '\0') {
            build_complain(build, view, "contains", MISTAKE_INVALID_VALUE,
                           "every body contains the empty text: write 'minSize: 1B' to reject an "
                           "empty body");
        }
    }
    request->contains = texts;
    request->contains_count = count;
    request->size_min = (uint64_t)view_number(view, "minSize", 0);
    request->size_max = (uint64_t)view_number(view, "maxSize", 0);
    request->is_guessed = view_number(view, "guessed", 0) != 0;
    if (key == NULL && request->is_guessed) {
        build_complain(build, view, "guessed", MISTAKE_MISSING_PREREQUISITE,
                       "'guessed' requires 'contains', 'minSize' or 'maxSize'");
    } else if (request->size_max != 0 && request->size_max < request->size_min) {
        build_complain(build, view, "maxSize", MISTAKE_INCONSISTENT_VALUES,
                       "'maxSize' is less than 'minSize', so no response can succeed");
    } else if (key != NULL && strcmp(request->method, "HEAD") == 0) {
        build_complain(build, view, key, MISTAKE_INCONSISTENT_VALUES,
                       "the response to HEAD has no body that '%s' could check: use GET", key);
    } else if (key != NULL && request->operation == SPEC_HTTP_READ) {
        build_complain(
            build, view, key, MISTAKE_CONFLICTING_KEYS,
            "'%s' would hide wrong values of 'operation: read' from the checks, which "
            "read its body: remove it. 'missing' and 'failed' name the bodies that are no value",
            key);
    }
}

/* A text without a letter could occur in a value, which the checks would then not see. */
static struct spec_http_texts read_texts(struct build *build, struct view view, const char *key)
{
    const uint32_t count = view_count(view, key);
    const char **texts = (const char **)arena_alloc_array(build->arena, count, sizeof(*texts));
    for (uint32_t i = 0; i < count; i++) {
        texts[i] = view_item_text(view, key, i);
        if (texts[i][strspn(texts[i], "0123456789 ")] == '\0') {
            build_complain(build, view, key, MISTAKE_INVALID_VALUE,
                           "a value could contain '%s': write more of the body", texts[i]);
        }
    }
    return (struct spec_http_texts){texts, count};
}

static struct spec_http_texts read_tags(struct build *build, struct view view)
{
    const uint32_t count = view_count(view, "tags");
    const char **tags = (const char **)arena_alloc_array(build->arena, count, sizeof(*tags));
    for (uint32_t i = 0; i < count; i++) {
        tags[i] = view_item_text(view, "tags", i);
    }
    return (struct spec_http_texts){tags, count};
}

static struct spec_http_request read_request(struct build *build, struct view view)
{
    static const enum spec_http_operation operations[] = {
        SPEC_HTTP_OTHER, SPEC_HTTP_READ, SPEC_HTTP_WRITE, SPEC_HTTP_READ, SPEC_HTTP_WRITE};
    struct spec_http_request request = {
        .name = view_text(view, "name"),
        .tags = read_tags(build, view),
        .method = view_has(view, "method") ? view_text(view, "method") : "GET",
        .path = view_text(view, "path"),
        .headers = read_headers(build, view),
        .body = view_text(view, "body"),
        .value_field = view_text(view, "valueField"),
        .missing = read_texts(build, view, "missing"),
        .failed = read_texts(build, view, "failed"),
        .operation = operations[view_number(view, "operation", -1) + 1],
    };
    if (!is_token(request.method) || strpbrk(request.method, LOWER_CASE) != NULL ||
        strcmp(request.method, "CONNECT") == 0) {
        build_complain(build, view, "method", MISTAKE_INVALID_VALUE,
                       "the method '%s' is not supported: write one in capitals, such as POST",
                       request.method);
    }
    if (view_has(view, "path")) {
        check_path(build, view, request.path);
    }
    check_operation(build, view, &request);
    read_content(build, view, &request);
    read_statuses(build, view, "success", &request.success);
    read_statuses(build, view, "notLeader", &request.not_leader);
    request.has_own_success = view_has(view, "success");
    if (!request.has_own_success) {
        spec_http_add(&request.success, 200, request.operation == SPEC_HTTP_OTHER ? 399 : 299);
        if (build_session_is(view, "insert")) {
            spec_http_add(&request.success, 303, 303);
        }
        request.doubts_redirects = strchr(request.path, '{') == NULL; /* it is always one page */
    } else if (view_count(view, "success") == 0) {
        build_complain(build, view, "success", MISTAKE_TOO_SMALL,
                       "no status counts as success: list one, such as 200");
    }
    if (build_session_is(view, "read")) {
        spec_http_add(&request.success, 404, 404);
    }
    const size_t bytes = strlen(request.method) + strlen(request.path) + strlen(request.headers) +
                         (request.body != NULL ? strlen(request.body) : 0);
    if (bytes > REQUEST_BYTES_MAX) {
        build_complain(build, view, NULL, MISTAKE_TOO_LARGE, "a request can have at most 1MiB");
    }
    request.bytes = (uint32_t)bytes;
    return request;
}

/* The requests replace the workload's mix and values. Only its keys remain. */
static void check_workload(struct build *build, struct view workload, const struct spec_load *load)
{
    const bool has_size = load->value_bytes != 100 && load->value_format != SPEC_VALUES_TEXT;
    const char *updates = view_text(workload, "updateProportion");
    const char *key = load->workload != SPEC_WORKLOAD_REGISTER         ? "type"
                      : load->insert_proportion > 0                    ? "insertProportion"
                      : load->scan_proportion > 0                      ? "scanProportion"
                      : load->modify_proportion > 0                    ? "readModifyWriteProportion"
                      : updates != NULL && strcmp(updates, "50%") != 0 ? "updateProportion"
                      : load->is_paired                                ? "order"
                      : has_size                                       ? "valueSize"
                                                                       : NULL;
    if (key != NULL) {
        build_complain(build, workload, key, MISTAKE_INAPPLICABLE_KEY,
                       "'%s' is not valid with 'protocol: http': describe the operations and their "
                       "weights in the load's 'requests'",
                       key);
    }
}

static struct spec_http_request *read_list(struct build *build, struct view view,
                                           struct spec_load *load)
{
    const uint32_t count = view_count(view, "requests");
    struct spec_http_request *requests = arena_alloc_array(build->arena, count, sizeof(*requests));
    uint32_t operations = 0;
    uint64_t total = 0;
    for (uint32_t i = 0; i < count; i++) {
        const struct view item = view_item(view, "requests", i);
        requests[i] = read_request(build, item);
        if (requests[i].operation == SPEC_HTTP_WRITE && load->value_format == SPEC_VALUES_TEXT) {
            requests[i].bytes += load->value_bytes;
        }
        total += (uint64_t)view_number(item, "weight", 1);
        requests[i].weight_end = total;
        operations |= 1U << requests[i].operation;
    }
    if (total == 0) {
        build_complain(build, view, "requests", MISTAKE_TOO_SMALL,
                       "every request has the weight 0: raise one");
    }
    if ((operations >> SPEC_HTTP_WRITE & 1) != 0 && (operations >> SPEC_HTTP_READ & 1) == 0) {
        build_complain(build, view, "requests", MISTAKE_MISSING_PREREQUISITE,
                       "squall cannot verify writes without a read: add a request with "
                       "'operation: read' or 'find', which may have 'weight: 0'");
    }
    load->requests = requests;
    load->request_count = count;
    return requests;
}

static struct spec_http_request *read_login(struct build *build, struct view view)
{
    const uint32_t count = view_count(view, "login");
    struct spec_http_request *steps = arena_alloc_array(build->arena, count + 1, sizeof(*steps));
    for (uint32_t i = 0; i < count; i++) {
        const struct view step = view_item(view, "login", i);
        steps[i] = read_request(build, step);
        if (view_has(step, "operation") || view_number(step, "weight", 1) != 1 ||
            view_has(step, "tags")) {
            build_complain(build, step, NULL, MISTAKE_INAPPLICABLE_KEY,
                           "a step of the login has no 'operation', 'weight' or 'tags': remove "
                           "the key");
        }
    }
    return steps;
}

static void read_reaches(struct build *build, struct view view, struct spec_load *load)
{
    const struct run_spec *spec = build->spec;
    bool *must_reach = arena_alloc_array(build->arena, spec->group_count, sizeof(bool));
    for (uint32_t i = 0; i < view_count(view, "reaches"); i++) {
        const char *name = view_item_text(view, "reaches", i);
        const uint32_t group = spec_group_of_service(spec, name);
        if (group == spec->group_count) {
            build_complain(build, view, "reaches", MISTAKE_INVALID_VALUE,
                           "there is no group '%s': name a service of the system", name);
            return;
        }
        must_reach[group] = true;
        load->must_reach = must_reach;
    }
}

/* --------------------------------------------------------------------------------- access logs */

/* Splits the paths of `replay.http`, each of which follows a space. NULL: one is invalid. */
static const char *const *split_paths(struct arena *arena, const char *text, uint32_t *count)
{
    char *copy = arena_strdup(arena, text);
    *count = 0;
    for (const char *at = strchr(text, ' '); at != NULL; at = strchr(at + 1, ' ')) {
        (*count)++;
    }
    const char **paths = arena_alloc_array(arena, *count + 1, sizeof(*paths));
    for (uint32_t i = 0; i < *count; i++) {
        const size_t length = strcspn(copy + 1, " ");
        const bool is_server = length == 1 && copy[1] == '*'; /* as in OPTIONS * */
        if ((copy[1] != '/' && !is_server) || length > REQUEST_BYTES_MAX) {
            return NULL;
        }
        *copy = '\0';
        paths[i] = copy + 1;
        copy += 1 + length;
    }
    return has_control(text) || strchr(text, '\t') != NULL ? NULL : paths;
}

/* Gives the load one request for each method and path of its log. False: the text is invalid. */
static bool read_logged(struct arena *arena, const char *text, const struct spec_http_request *root,
                        struct spec_load *load)
{
    const uint32_t count = load->access_count;
    uint32_t path_count = 0;
    const char *const *paths = strspn(text, ACCESS_LOG_METHODS) == count && text[count] == ' '
                                   ? split_paths(arena, text + count, &path_count)
                                   : NULL;
    struct spec_access *accesses = arena_memdup(arena, load->accesses, count * sizeof(*accesses));
    struct map numbers;
    struct vec requests;
    bool is_fine = paths != NULL;
    map_init(&numbers);
    vec_init(&requests, sizeof(*root), ACCESS_LOG_MAX);
    for (uint32_t i = 0; i < count && is_fine; i++) {
        const uint32_t key = accesses[i].key;
        const uint64_t pair = (uint64_t)key << 8 | (uint64_t)text[i];
        is_fine = key < path_count || key == SPEC_ACCESS_ANY;
        if (map_find(&numbers, pair) == NULL) {
            const char letter[] = {text[i], '\0'};
            struct spec_http_request request = *root;
            request.method = access_log_method((uint32_t)strcspn(ACCESS_LOG_METHODS, letter));
            request.path = key < path_count ? paths[key] : root->path;
            request.bytes =
                (uint32_t)(strlen(request.method) + strlen(request.path) + strlen(request.headers));
            request.is_literal = true;
            request.weight_end = requests.count + 1;
            vec_append(&requests, &request);
            map_put(&numbers, pair, requests.count);
        }
        accesses[i].request = (uint32_t)*map_find(&numbers, pair);
    }
    if (is_fine) {
        load->accesses = accesses;
        load->requests = arena_memdup(arena, requests.items, requests.count * sizeof(*root));
        load->request_count = requests.count;
    }
    vec_release(&requests);
    map_release(&numbers);
    return is_fine;
}

/* The load has only the default request so far. */
static void read_log(struct build *build, struct view replay, struct spec_load *load)
{
    const char *text = view_text(replay, "http");
    if (text == NULL) {
        build_report(build, replay, "requests", diag_warn, MISTAKE_SUSPICIOUS_VALUE,
                     "every replayed request is 'GET /', because the access log has no URL paths, "
                     "or more than 8MiB of distinct ones. Change the log, or list 'requests'");
    } else if (!read_logged(build->arena, text, load->requests, load)) {
        build_complain(build, replay, "http", MISTAKE_INVALID_VALUE,
                       "expected a method for each request and a path for each data key, such as "
                       "'GPG /items /orders'");
    } else if (strcspn(text, "PUA") < load->access_count) {
        build_report(build, replay, "http", diag_warn, MISTAKE_SUSPICIOUS_VALUE,
                     "POST, PUT and PATCH requests are replayed with an empty body, because an "
                     "access log has no bodies");
    }
}

static bool has_http_group(const struct run_spec *spec)
{
    bool is_found = false;
    for (uint32_t i = 0; i < spec->group_count && !is_found; i++) {
        const struct spec_group *group = &spec->groups[i];
        is_found = group->model == NULL || group->model->abi_version == 0 ||
                   spec_reaches_protocol(spec, group, SPEC_PROTOCOL_HTTP);
    }
    return is_found;
}

/* --------------------------------------------------------------------------------------- loads */

/* A proxy's policy describes its HTTP and its gRPC traffic, so it suits any target. */
static void check_status_keys(struct build *build, struct view client)
{
    static const char *const keys[][2] = {{"retry", "retryOnStatus"},
                                          {"circuitBreaker", "failureOnStatus"},
                                          {"outlierDetection", "failureOnStatus"}};
    for (size_t i = 0; i < ARRAY_COUNT(keys); i++) {
        const struct view view = view_at(client, keys[i][0]);
        if (view_has(view, keys[i][1]) && !has_http_group(build->spec) &&
            !build_http_is_proxy(view_at(client, "retry"))) {
            build_complain(build, view, keys[i][1], MISTAKE_MISSING_PREREQUISITE,
                           "'%s' requires a group with the option 'protocol: http'", keys[i][1]);
        }
    }
}

void build_http_requests(struct build *build, struct view view, struct spec_load *load)
{
    static const struct spec_http_request root = {
        .method = "GET", .path = "/", .headers = "Host: localhost\r\n", .weight_end = 1};
    const struct run_spec *spec = build->spec;
    const uint32_t target = load->client.target_group;
    if (target >= spec->group_count || spec->groups[target].model == NULL) {
        return;
    }
    if (load->is_listed && view_count(view, "requests") == 0) {
        build_complain(build, view_at(view, "workload"), "order", MISTAKE_MISSING_PREREQUISITE,
                       "'listed' requires 'requests'");
    }
    if (!spec_reaches_protocol(spec, &spec->groups[target], SPEC_PROTOCOL_HTTP)) {
        static const char *const keys[] = {"requests", "login", "reaches"};
        for (size_t i = 0; i < ARRAY_COUNT(keys); i++) {
            if (view_has(view, keys[i]) && spec->groups[target].model->abi_version != 0) {
                build_complain(build, view, keys[i], MISTAKE_MISSING_PREREQUISITE,
                               "'%s' requires a target with the option 'protocol: http'", keys[i]);
            }
        }
        check_status_keys(build, view_at(view, "client"));
        if (view_has(view_at(view, "replay"), "http") && !has_http_group(spec)) {
            build_complain(build, view_at(view, "replay"), "http", MISTAKE_MISSING_PREREQUISITE,
                           "'http' requires a target with the option 'protocol: http'");
        }
        return;
    }
    check_workload(build, view_at(view, "workload"), load);
    read_reaches(build, view, load);
    if (view_count(view, "requests") > 0) {
        struct spec_http_request *login = read_login(build, view);
        load->session = build_session(build, view, login, read_list(build, view, load));
        return;
    }
    if (view_has(view, "login")) {
        build_complain(build, view, "login", MISTAKE_MISSING_PREREQUISITE,
                       "'login' requires 'requests'");
    }
    struct spec_http_request *request = arena_alloc(build->arena, sizeof(*request));
    *request = root;
    spec_http_add(&request->success, 200, 399);
    request->doubts_redirects = load->access_count == 0;
    load->requests = request;
    load->request_count = 1;
    if (load->access_count > 0) {
        read_log(build, view_at(view, "replay"), load);
    }
}
