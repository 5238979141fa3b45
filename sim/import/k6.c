/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Imports k6 options. k6 has the same load keys as the scenario format, and nearly the same
 * thresholds. The options are either JSON (--config) or an object in a script, "export const
 * options = {...}", whose comments, quotes and bare words are converted so that YAML can parse
 * them. Values that a script computes are reported.
 *
 * The script decides what a user does between requests, so 'thinkTime' is unknown. */
#include "sim/import/kinds.h"

#include "sim/base/base.h"
#include "sim/base/units.h"

#include <ctype.h>
#include <string.h>

bool k6_is(const struct yaml_node *document)
{
    static const char *const keys[] = {"scenarios",  "stages",     "vus",
                                       "thresholds", "iterations", "options"};
    for (uint32_t i = 0; i < ARRAY_COUNT(keys); i++) {
        if (import_find(document, keys[i]) != NULL) {
            return true;
        }
    }
    return false;
}

/* ------------------------------------------------------------------------------- scripts */

/* The brace behind "options ="; NULL: there is none. */
static const char *object_of(const char *text)
{
    for (const char *at = strstr(text, "options"); at != NULL; at = strstr(at + 1, "options")) {
        const char *next = at + strlen("options");
        next += strcspn(next, "={;\n"); /* a type may stand between */
        if (*next == '=') {
            next++;
            next += strspn(next, " \t\r\n");
            if (*next == '{') {
                return next;
            }
        }
    }
    return NULL;
}

bool k6_is_script(const char *text)
{
    return strstr(text, "export") != NULL && object_of(text) != NULL;
}

/* A string in any of JavaScript's quotes as one in double quotes; returns what is behind it. */
static const char *add_string(struct text *out, const char *at)
{
    const char quote = *at++;
    text_add(out, "\"");
    while (*at != '\0' && *at != quote) {
        if (*at == '\\' && at[1] != '\0') {
            const bool is_quote = at[1] == '\'' || at[1] == '`';
            text_add_bytes(out, is_quote ? at + 1 : at, is_quote ? 1 : 2);
            at += 2;
        } else if (*at == '"') {
            text_add(out, "\\\"");
            at++;
        } else {
            text_add_bytes(out, at++, 1);
        }
    }
    text_add(out, "\"");
    return *at == '\0' ? at : at + 1;
}

/* Remarks become blanks; line breaks stay, for the places in messages. */
static const char *skip_remark(struct text *out, const char *at)
{
    const bool is_line = at[1] == '/';
    const char *end = is_line ? at + strcspn(at, "\n") : strstr(at + 2, "*/");
    end = end == NULL ? at + strlen(at) : is_line ? end : end + 2;
    for (; at < end; at++) {
        text_add(out, *at == '\n' ? "\n" : " ");
    }
    return end;
}

/* The object that begins at `at` as a flow mapping of YAML. */
static void add_object(struct text *out, const char *at)
{
    uint32_t depth = 0;
    do {
        if (*at == '\'' || *at == '"' || *at == '`') {
            at = add_string(out, at);
            continue;
        }
        if (*at == '/' && (at[1] == '/' || at[1] == '*')) {
            at = skip_remark(out, at);
            continue;
        }
        depth += *at == '{' || *at == '[' ? 1 : 0;
        depth -= *at == '}' || *at == ']' ? 1 : 0;
        text_add_bytes(out, *at == '\t' || *at == '\r' ? " " : at, 1);
        if (*at == ':') {
            text_add(out, " ");
        }
        at++;
    } while (depth > 0 && *at != '\0');
}

void k6_read_script(struct import *import)
{
    const char *object = object_of(import->text);
    struct text yaml;
    if (object == NULL) {
        diag_error(import->diag, (struct spec_place){import->path, 0, 0}, 1,
                   "the script has no 'export const options = {...}'");
        return;
    }
    text_init(&yaml);
    for (const char *at = import->text; at < object; at++) {
        if (*at == '\n') {
            text_add(&yaml, "\n");
        }
    }
    add_object(&yaml, object);
    const char *own = arena_strdup(import->arena, text_of(&yaml));
    const struct yaml_node *options =
        yaml_parse(import->path, own, yaml.length, import->arena, import->diag);
    if (options != NULL) {
        k6_read(import, options);
    }
    text_release(&yaml);
}

/* ------------------------------------------------------------------------------- loads */

static void put_stages(struct import *import, const struct yaml_node *from, struct outline *load)
{
    static const struct import_field fields[] = {{"target", "target", IMPORT_COUNT},
                                                 {"duration", "duration", IMPORT_MS}};
    const struct yaml_node *stages = import_take(import, from, "stages");
    int64_t end_ns = 0;
    for (uint32_t i = 0; stages != NULL && i < stages->count; i++) {
        struct outline *stage = outline_item(outline_list(load, "stages"));
        import_fields(import, stages->items[i], stage, fields, ARRAY_COUNT(fields));
        end_ns += import_duration(import, stages->items[i], "duration", 0);
    }
    import_until(import, end_ns);
}

static void read_load(struct import *import, const struct yaml_node *from, struct outline *load)
{
    static const struct import_field fields[] = {
        {"startTime", "startTime", IMPORT_MS}, {"duration", "duration", IMPORT_MS},
        {"rate", "rate", IMPORT_COUNT},        {"startRate", "startRate", IMPORT_COUNT},
        {"timeUnit", "timeUnit", IMPORT_MS},   {"vus", "vus", IMPORT_COUNT},
        {"startVUs", "startVUs", IMPORT_COUNT}};
    static const char *const executors[] = {"constant-arrival-rate", "ramping-arrival-rate",
                                            "constant-vus", "ramping-vus"};
    const struct yaml_node *executor = import_take(import, from, "executor");
    const char *known = NULL;
    for (uint32_t i = 0; executor != NULL && i < ARRAY_COUNT(executors); i++) {
        const bool is_it =
            executor->kind == YAML_SCALAR && strcmp(executor->text, executors[i]) == 0;
        known = is_it ? executors[i] : known;
    }
    if (known != NULL) {
        outline_put(load, "executor", known, NULL);
    } else if (executor != NULL) {
        import_miss(import, executor, "the executor %s: its users run until the end of the test",
                    executor->kind == YAML_SCALAR ? executor->text : "");
    }
    import_skip(import, from, "preAllocatedVUs|maxVUs|gracefulStop|gracefulRampDown|tags|env");
    import_fields(import, from, load, fields, ARRAY_COUNT(fields));
    put_stages(import, from, load);
    if (outline_find(load, "rate") != NULL && outline_find(load, "timeUnit") == NULL) {
        outline_put(load, "timeUnit", "1s", NULL);
    }
    if (known == NULL && executor != NULL && outline_find(load, "vus") == NULL) {
        outline_put(load, "vus", "1", NULL);
    }
    const int64_t start_ns = import_duration(import, from, "startTime", 0);
    import_until(import, start_ns + import_duration(import, from, "duration", 0));
}

/* ------------------------------------------------------------------------------- thresholds */

/* "p(95)<500" becomes "p(95) < 500ms"; NULL: it is none. */
static const char *limit_of(struct import *import, const char *text, const char *unit,
                            bool is_share)
{
    const size_t left = strcspn(text, "<>=!");
    const size_t sign = strspn(text + left, "<>=!");
    const char *right = text + left + sign;
    right += strspn(right, " ");
    size_t width = left;
    while (width > 0 && text[width - 1] == ' ') {
        width--;
    }
    size_t digits = strspn(right, "0123456789.");
    if (width == 0 || sign == 0 || sign > 2 || digits == 0 ||
        right[digits + strspn(right + digits, " ")] != '\0') {
        return NULL;
    }
    const char *number = arena_strndup(import->arena, right, digits);
    if (is_share) {
        const struct yaml_node *node =
            yaml_scalar_new(import->arena, (struct spec_place){0}, number);
        number = import_value(import, node, IMPORT_SHARE, NULL);
    }
    return number == NULL ? NULL
                          : arena_printf(import->arena, "%.*s %.*s %s%s", (int)width, text,
                                         (int)sign, text + left, number, unit);
}

static void read_threshold(struct import *import, const char *metric, const struct yaml_node *list)
{
    static const struct {
        const char *theirs;
        const char *ours;
        const char *unit;
        bool is_share;
    } metrics[] = {{"http_req_duration", "latency", "ms", false},
                   {"iteration_duration", "latency", "ms", false},
                   {"grpc_req_duration", "latency", "ms", false},
                   {"http_req_failed", "failures", "", true},
                   {"http_reqs", "goodput", "", false},
                   {"dropped_iterations", "dropped", "", false}};
    struct text limits;
    uint32_t row = 0;
    while (row < ARRAY_COUNT(metrics) && strcmp(metrics[row].theirs, metric) != 0) {
        row++;
    }
    if (row == ARRAY_COUNT(metrics)) {
        import_miss(import, list, "a threshold on %s", metric);
        return;
    }
    text_init(&limits);
    const uint32_t count = list->kind == YAML_SEQUENCE ? list->count : 1;
    for (uint32_t i = 0; i < count; i++) {
        const struct yaml_node *item = list->kind == YAML_SEQUENCE ? list->items[i] : list;
        const char *text =
            item->kind == YAML_SCALAR ? item->text : import_take_text(import, item, "threshold");
        const char *limit =
            text == NULL ? NULL : limit_of(import, text, metrics[row].unit, metrics[row].is_share);
        if (limit == NULL) {
            import_miss(import, item, "a threshold of %s: '%s'", metric, text == NULL ? "" : text);
        } else {
            text_printf(&limits, "%s\"%s\"", limits.length > 0 ? ", " : "", limit);
        }
    }
    if (limits.length > 0) {
        outline_put(outline_at(import->draft, "thresholds"), metrics[row].ours,
                    arena_printf(import->arena, "[%s]", text_of(&limits)), NULL);
        import->is_judged = true;
    }
    text_release(&limits);
}

void k6_read(struct import *import, const struct yaml_node *document)
{
    const struct yaml_node *inner = import_take(import, document, "options");
    const struct yaml_node *options = inner == NULL ? document : inner;
    struct outline *loads = outline_at(import->draft, "load");
    const struct yaml_node *scenarios = import_take(import, options, "scenarios");
    import_watch(import, options);
    import->has_policies = true;
    for (uint32_t i = 0;
         scenarios != NULL && scenarios->kind == YAML_MAPPING && i < scenarios->count; i++) {
        map_put(&import->taken, (uintptr_t)scenarios->items[i], 1);
        const char *name = import_name(import, scenarios->keys[i]->text, "load");
        read_load(import, scenarios->items[i], outline_at(loads, name));
    }
    if (scenarios == NULL) {
        read_load(import, options, outline_at(loads, "users"));
    }
    const struct yaml_node *thresholds = import_take(import, options, "thresholds");
    for (uint32_t i = 0;
         thresholds != NULL && thresholds->kind == YAML_MAPPING && i < thresholds->count; i++) {
        map_put(&import->taken, (uintptr_t)thresholds->items[i], 1);
        read_threshold(import, thresholds->keys[i]->text, thresholds->items[i]);
    }
}
