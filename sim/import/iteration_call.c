/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The functions of JavaScript and k6 that shape an iteration (iteration.h). Any other one returns
 * an unknown value. */
#include "sim/import/iteration.h"

#include "sim/base/base.h"
#include "sim/import/script.h"
#include "sim/input/convert.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define REQUESTS_MAX 1000
#define SLEEP_S_MAX  86400

static bool is_among(const char *word, const char *words)
{
    return token_is(&(struct token){.text = word, .length = (uint32_t)strlen(word)}, words);
}

static struct value *item_at(struct iteration *run, struct value *list, uint32_t index)
{
    return value_get(run, list, value_number(run, index, list->source), list->source);
}

static struct value *member_of(struct iteration *run, struct value *object, const char *key)
{
    return value_get(run, object, value_text(run, VALUE_STRING, key, object->source),
                     object->source);
}

/* ------------------------------------------------------------------------------------- actions */

static struct yaml_node *scalar_at(struct iteration *run, const struct token *at, const char *text)
{
    return yaml_scalar_new(run->arena, (struct spec_place){run->path, at->line, at->column}, text);
}

static const struct yaml_node *with_key(struct iteration *run, const struct yaml_node *mapping,
                                        const char *key, const struct yaml_node *value)
{
    return yaml_with(run->arena, mapping, yaml_scalar_new(run->arena, value->place, key), value);
}

static void add_action(struct iteration *run, const char *key, const struct yaml_node *item)
{
    run->actions = with_key(run, run->actions, key,
                            convert_append(run->arena, yaml_find(run->actions, key), item));
}

static void put_once(struct iteration *run, const char *key, const struct token *at,
                     const char *text)
{
    if (yaml_find(run->actions, key) == NULL) {
        run->actions = with_key(run, run->actions, key, scalar_at(run, at, text));
    }
}

void iteration_refuse(struct iteration *run, const struct token *at, const char *reason)
{
    put_once(run, "refusal", at, reason);
}

void iteration_abort(struct iteration *run, const struct token *at)
{
    if (iteration_doubt(run) == NULL) {
        iteration_refuse(run, at, "each iteration fails here");
    }
    run->abort = at;
}

/* Why the action cannot be counted, or NULL. */
static const char *begin_action(struct iteration *run, const char *noun)
{
    const struct token *doubt = iteration_doubt(run);
    if (run->abort != NULL && run->is_running) {
        put_once(run, "abort", run->abort, "");
    }
    return doubt == NULL ? NULL
                         : arena_printf(run->arena,
                                        "line %" PRIu32 " decides only when the script runs "
                                        "whether or how often this %s happens",
                                        doubt->line, noun);
}

static void add_sleep(struct iteration *run, const struct value *seconds, const struct token *at)
{
    const char *reason = begin_action(run, "sleep");
    const bool is_known = seconds->kind == VALUE_NUMBER || seconds->kind == VALUE_RANDOM;
    if (reason == NULL && (!is_known || seconds->number < 0 ||
                           run->sleep_s_max + seconds->number_max > SLEEP_S_MAX)) {
        reason = "the length of this sleep is not a known number of seconds, up to a day";
    }
    if (reason != NULL) {
        put_once(run, "unknownSleep", at, reason);
        return;
    }
    run->sleep_s_min += seconds->number;
    run->sleep_s_max += seconds->number_max;
    const struct yaml_node *least =
        scalar_at(run, at, arena_printf(run->arena, "%.6f", run->sleep_s_min));
    const struct yaml_node *most =
        scalar_at(run, at, arena_printf(run->arena, "%.6f", run->sleep_s_max));
    run->actions =
        with_key(run, run->actions, "sleep",
                 convert_append(run->arena, convert_append(run->arena, NULL, least), most));
}

struct request {
    struct value *method; /* NULL: it is no HTTP request */
    struct value *url;
    struct value *body; /* may be NULL */
    struct value *params;
};

/* A request that equals the previous one is the same node. */
static void add_http(struct iteration *run, const struct request *request, const struct token *at)
{
    const struct yaml_node *earlier = yaml_find(run->actions, "http");
    const struct yaml_node *node =
        with_key(run, NULL, "url", scalar_at(run, at, value_string(run, request->url)));
    node = with_key(run, node, "method", value_node(run, request->method));
    if (request->body != NULL && request->body->kind != VALUE_NULL) {
        node = with_key(run, node, "body", value_node(run, request->body));
    }
    if (request->params->kind != VALUE_NULL) {
        node = with_key(run, node, "params", value_node(run, request->params));
    }
    node = with_key(run, node, "group", scalar_at(run, at, run->group));
    const struct yaml_node *last = earlier != NULL ? earlier->items[earlier->count - 1] : node;
    add_action(run, "http", yaml_is_same(last, node) ? last : node);
}

static void add_request(struct iteration *run, const struct request *request, struct range source)
{
    const char *reason = begin_action(run, "request");
    const struct yaml_node *earlier = yaml_find(run->actions, "request");
    if (earlier != NULL && earlier->count == REQUESTS_MAX) {
        reason = arena_printf(run->arena, "an iteration has more than %d requests", REQUESTS_MAX);
    } else if (reason == NULL && request->method == NULL && run->has_requests) {
        reason = "this is no HTTP request that squall can send";
    }
    if (reason != NULL) {
        iteration_refuse(run, source.begin, reason);
        return;
    }
    add_action(run, "request", token_computed(run->arena, run->path, source));
    const struct member *timeout = value_find(run, request->params, "timeout");
    if (timeout != NULL) {
        add_action(run, "timeout", value_node(run, timeout->value));
    }
    if (run->has_requests) {
        add_http(run, request, source.begin);
    }
}

/* From a list of the method, the URL, the body and the parameters. */
static struct request request_of(struct iteration *run, struct value *list)
{
    return (struct request){.method = item_at(run, list, 0),
                            .url = item_at(run, list, 1),
                            .body = item_at(run, list, 2),
                            .params = item_at(run, list, 3)};
}

static void add_batch(struct iteration *run, const struct value *batch, struct range source)
{
    struct value *get = value_text(run, VALUE_STRING, "GET", source);
    struct value *none = value_text(run, VALUE_NULL, "null", source);
    if (batch->kind != VALUE_LIST && batch->kind != VALUE_OBJECT) {
        iteration_refuse(run, source.begin, "the script computes this batch when it runs");
    }
    if (batch->count > 1) {
        put_once(run, "parallel", source.begin, "");
    }
    for (const struct member *member = batch->first; member != NULL; member = member->next) {
        struct value *item = member->value;
        struct request request = {.method = get, .url = item, .params = none};
        if (item->kind == VALUE_LIST) {
            request = request_of(run, item);
        } else if (item->kind == VALUE_OBJECT) {
            request.method = value_find(run, item, "method") ? member_of(run, item, "method") : get;
            request.url = member_of(run, item, "url");
            request.body = member_of(run, item, "body");
            request.params = member_of(run, item, "params");
        }
        add_request(run, &request, source);
    }
}

/* `name` is a function of k6/http, or "" for the module. False: it sends nothing. */
static bool call_http(struct iteration *run, const char *name, struct value *arguments,
                      struct range source)
{
    if (is_among(name, "get head post put patch del options")) {
        const bool has_body = !is_among(name, "get head");
        const struct request request = {
            .method = value_text(run, VALUE_STRING, *name == 'd' ? "delete" : name, source),
            .url = item_at(run, arguments, 0),
            .body = has_body ? item_at(run, arguments, 1) : NULL,
            .params = item_at(run, arguments, has_body ? 2 : 1)};
        add_request(run, &request, source);
    } else if (*name == '\0' || is_among(name, "request asyncRequest")) {
        const struct request request = request_of(run, arguments);
        if (*name == 'a') {
            put_once(run, "parallel", source.begin, "");
        }
        add_request(run, &request, source);
    } else if (strcmp(name, "batch") == 0) {
        add_batch(run, item_at(run, arguments, 0), source);
    } else if (strchr(name, '.') != NULL) {
        iteration_refuse(run, source.begin, "squall does not follow this use of k6/http");
    } else {
        return false;
    }
    return true;
}

/* ----------------------------------------------------------------------------------- functions */

/* False: a part of the value is unknown. */
static bool add_json(const struct yaml_node *node, struct text *out)
{
    bool is_known = !node->is_bad;
    if (node->kind == YAML_SCALAR) {
        (node->is_plain ? text_add : text_add_json)(out, node->text);
        return is_known;
    }
    text_add(out, node->kind == YAML_MAPPING ? "{" : "[");
    for (uint32_t i = 0; i < node->count && is_known; i++) {
        text_add(out, i > 0 ? "," : "");
        if (node->kind == YAML_MAPPING) {
            text_add_json(out, node->keys[i]->text);
            text_add(out, ":");
        }
        is_known = add_json(node->items[i], out);
    }
    text_add(out, node->kind == YAML_MAPPING ? "}" : "]");
    return is_known;
}

static struct value *stringify(struct iteration *run, struct value *value, struct range source)
{
    struct text text;
    text_init(&text);
    const bool is_known = add_json(value_node(run, value), &text);
    const char *json = text_finish(&text, run->arena);
    return value_text(run, VALUE_STRING, is_known ? json : SCRIPT_UNKNOWN, source);
}

static struct value *random_of(struct iteration *run, double least, double most,
                               struct range source)
{
    struct value *random = value_new(run, VALUE_RANDOM, source);
    random->number = least;
    random->number_max = most;
    random->is_whole = true;
    return random;
}

static double round_down(double number)
{
    const double whole = (double)(int64_t)number;
    return whole > number ? whole - 1 : whole;
}

/* NULL: the result is unknown. */
static struct value *call_math(struct iteration *run, const char *name, struct value *arguments,
                               struct range source)
{
    struct value *first = item_at(run, arguments, 0);
    const struct value *second = item_at(run, arguments, 1);
    const bool is_floor = strcmp(name, "Math.floor") == 0;
    if (strcmp(name, "Math.random") == 0) {
        struct value *random = random_of(run, 0, 1, source);
        random->is_whole = false;
        return random;
    }
    if (strcmp(name, "jslib.randomIntBetween") == 0 && first->kind == VALUE_NUMBER &&
        second->kind == VALUE_NUMBER && first->number <= second->number) {
        return random_of(run, first->number, second->number, source);
    }
    if (is_floor && first->kind == VALUE_RANDOM && !first->is_whole &&
        first->number < first->number_max && round_down(first->number) == first->number &&
        round_down(first->number_max) == first->number_max) {
        return random_of(run, first->number, first->number_max - 1, source);
    }
    if (!is_floor && !is_among(name, "Number parseInt parseFloat")) {
        return NULL;
    }
    if (first->kind == VALUE_NAMED && !is_floor) {
        return first; /* a variable of the environment, which may still get its default */
    }
    const char *text = value_string(run, first);
    char *end = NULL;
    struct value *value = value_number(run, strtod(text, &end), source);
    if (end == text || *end != '\0' || value->kind != VALUE_NUMBER ||
        (second->kind != VALUE_NULL && second->number != 10)) {
        return NULL;
    }
    return is_floor ? value_number(run, round_down(value->number), source)
           : strcmp(name, "parseInt") == 0
               ? value_number(run, (double)(int64_t)value->number, source)
               : value;
}

/* Object.keys, Object.values or Object.entries. */
static struct value *list_members(struct iteration *run, const char *name,
                                  const struct value *object, struct range source)
{
    struct value *list = value_new(run, VALUE_LIST, source);
    for (const struct member *member = object->first; member != NULL; member = member->next) {
        struct value *key = value_text(run, VALUE_STRING, member->key, member->value->source);
        struct value *entry = value_new(run, VALUE_LIST, source);
        value_put(run, entry, NULL, key);
        value_put(run, entry, NULL, member->value);
        value_put(run, list, NULL,
                  strcmp(name, "Object.keys") == 0     ? key
                  : strcmp(name, "Object.values") == 0 ? member->value
                                                       : entry);
    }
    return list;
}

static void assign_members(struct iteration *run, struct value *to, const struct value *arguments)
{
    for (const struct member *from = arguments->first; from != NULL; from = from->next) {
        if (from->value->kind != VALUE_OBJECT && from->value->kind != VALUE_NULL) {
            value_forget(run, to);
            value_assign(run, to, "", from->value);
            continue;
        }
        for (const struct member *member = from->value == to ? NULL : from->value->first;
             member != NULL; member = member->next) {
            value_assign(run, to, member->key, member->value);
        }
    }
}

struct value *iteration_module(struct iteration *run, const char *name, struct range source)
{
    /* These have no requests, except for those that this file counts. */
    static const char modules[] = "k6 k6/http k6/net/grpc k6/metrics k6/data k6/execution k6/html "
                                  "k6/encoding k6/crypto k6/timers k6/options k6/secrets";
    static const char *const libraries[] = {"k6-utils", "k6-summary", "url", "papaparse",
                                            "formdata"};
    for (uint32_t i = 0; i < ARRAY_COUNT(libraries); i++) {
        if (text_glob(arena_printf(run->arena, "https://jslib.k6.io/%s/*", libraries[i]), name)) {
            return value_text(run, VALUE_NAMED, "jslib", source);
        }
    }
    return is_among(name, modules) ? value_text(run, VALUE_NAMED, name, source)
                                   : value_new(run, VALUE_FOREIGN, source);
}

static struct value *call_in_group(struct iteration *run, struct value *arguments,
                                   struct range source)
{
    const char *outer = run->group;
    run->group =
        arena_printf(run->arena, "%s::%s", outer, value_string(run, item_at(run, arguments, 0)));
    struct value *result =
        iteration_call(run, item_at(run, arguments, 1), value_new(run, VALUE_LIST, source), source);
    run->group = outer;
    return result;
}

/* NULL: squall does not know the function. */
static struct value *call_named(struct iteration *run, const char *name, struct value *arguments,
                                struct range source)
{
    struct value *first = item_at(run, arguments, 0);
    const size_t length = strlen("k6/http");
    if (strncmp(name, "k6/http", length) == 0) {
        const char *function = name + length + (name[length] == '.' ? 1 : 0);
        return call_http(run, function, arguments, source) ? value_new(run, VALUE_UNKNOWN, source)
                                                           : NULL;
    }
    if (strcmp(name, "k6.sleep") == 0) {
        add_sleep(run, first, source.begin);
    } else if (strcmp(name, "k6.fail") == 0 || text_glob("k6/execution.*.abort", name)) {
        iteration_abort(run, source.begin);
    } else if (text_glob("k6/net/grpc.*nvoke", name)) {
        add_request(run, &(struct request){.params = item_at(run, arguments, 2)}, source);
    } else if (is_among(name, "k6/net/grpc.Stream eval Function")) {
        return iteration_call(run, value_new(run, VALUE_FOREIGN, source), arguments, source);
    } else if (strcmp(name, "k6.group") == 0) {
        return call_in_group(run, arguments, source);
    } else if (strcmp(name, "k6/data.SharedArray") == 0) {
        return iteration_call(run, item_at(run, arguments, 1), value_new(run, VALUE_LIST, source),
                              source);
    } else if (strcmp(name, "require") == 0) {
        return iteration_module(run, value_string(run, first), source);
    } else if (strcmp(name, "JSON.stringify") == 0 && arguments->count == 1) {
        return stringify(run, first, source);
    } else if (is_among(name, "Object.assign Object.freeze")) {
        assign_members(run, first, arguments);
        return first;
    } else if (is_among(name, "Object.keys Object.values Object.entries") &&
               (first->kind == VALUE_OBJECT || first->kind == VALUE_LIST)) {
        return list_members(run, name, first, source);
    }
    return call_math(run, name, arguments, source);
}

struct value *iteration_call(struct iteration *run, struct value *function, struct value *arguments,
                             struct range source)
{
    if (function->kind == VALUE_FUNCTION) {
        return iteration_enter(run, function, NULL, arguments);
    }
    /* k6 allows no requests at the top level of a file. */
    if (function->kind == VALUE_FOREIGN && run->is_running) {
        iteration_refuse(run, source.begin,
                         "this calls code that squall does not read, such as that of another file");
    }
    struct value *result =
        function->kind == VALUE_NAMED ? call_named(run, function->text, arguments, source) : NULL;
    if (result == NULL) {
        result = value_lose(run, arguments, source);
        /* The result of JavaScript's and k6's own functions is data, unless they pick an item. */
        const bool is_data = function->kind != VALUE_FOREIGN && !text_glob("*Item", function->text);
        result = function->kind == VALUE_FOREIGN ? function
                 : is_data                       ? value_new(run, VALUE_UNKNOWN, source)
                                                 : result;
    }
    return result;
}

static struct value *map_list(struct iteration *run, struct value *list, struct value *function,
                              struct range source)
{
    struct value *results = value_new(run, VALUE_LIST, source);
    const uint32_t count = list->count;
    for (const struct member *member = list->first; member != NULL && results->count < count;
         member = member->next) {
        struct value *arguments = value_new(run, VALUE_LIST, source);
        value_put(run, arguments, NULL, member->value);
        value_put(run, arguments, NULL, value_number(run, results->count, source));
        value_put(run, arguments, NULL, list);
        value_put(run, results, NULL, iteration_call(run, function, arguments, source));
    }
    return results;
}

struct value *iteration_method(struct iteration *run, struct value *object, struct value *key,
                               struct value *arguments, struct range source)
{
    const char *name = value_string(run, key);
    const bool is_list = object->kind == VALUE_LIST;
    if (is_among(name, "forEach map") && is_list) {
        return map_list(run, object, item_at(run, arguments, 0), source);
    }
    if (is_among(name, "forEach map then") && object->kind != VALUE_OBJECT) {
        const struct token *doubt = iteration_suspect(run, source.begin);
        iteration_call(run, item_at(run, arguments, 0), value_lose(run, object, source), source);
        run->frame.doubts[JUMP_NONE] = doubt;
    }
    if (is_list && strcmp(name, "push") == 0 && arguments->count == 1) {
        value_assign(run, object, NULL, arguments->first->value);
        return value_new(run, VALUE_UNKNOWN, source);
    }
    if (is_list && is_among(name, "push pop shift unshift splice sort reverse fill copyWithin")) {
        value_forget(run, object);
    }
    if (object->kind == VALUE_UNKNOWN && is_among(name, "submitForm clickLink")) {
        iteration_refuse(run, source.begin, "a response decides which request this sends");
    }
    struct value *function = is_list && value_find(run, object, name) == NULL
                                 ? value_lose(run, object, source)
                                 : value_get(run, object, key, source);
    return function->kind == VALUE_FUNCTION ? iteration_enter(run, function, object, arguments)
                                            : iteration_call(run, function, arguments, source);
}
