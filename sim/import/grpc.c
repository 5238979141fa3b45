/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Imports a gRPC service config (grpc/service_config/service_config.proto, as JSON). A method's
 * policy overrides the preset of its kind, which supplies the unset fields. The policy that names
 * no method applies to all clients. Each other policy applies to one load. */
#include "sim/import/kinds.h"

#include "sim/base/base.h"
#include "sim/input/language.h"

#include <stdlib.h>
#include <string.h>

#define ATTEMPTS_MAX 5

static const char known_codes[] = "|" GRPC_STATUSES "|";

bool grpc_is(const struct yaml_node *document)
{
    return import_find(document, "methodConfig") != NULL ||
           import_find(document, "retryThrottling") != NULL ||
           import_find(document, "loadBalancingConfig") != NULL ||
           import_find(document, "loadBalancingPolicy") != NULL ||
           import_find(document, "serviceConfig") != NULL ||
           (document->kind == YAML_SEQUENCE && document->count > 0 &&
            import_find(document->items[0], "serviceConfig") != NULL);
}

/* "[UNAVAILABLE, INTERNAL]": squall knows the names. Codes may be numbers, too. */
static void put_codes(struct import *import, const struct yaml_node *codes, struct outline *to,
                      const char *key)
{
    static const char *const names[] = {"OK",
                                        "CANCELLED",
                                        "UNKNOWN",
                                        "INVALID_ARGUMENT",
                                        "DEADLINE_EXCEEDED",
                                        "NOT_FOUND",
                                        "ALREADY_EXISTS",
                                        "PERMISSION_DENIED",
                                        "RESOURCE_EXHAUSTED",
                                        "FAILED_PRECONDITION",
                                        "ABORTED",
                                        "OUT_OF_RANGE",
                                        "UNIMPLEMENTED",
                                        "INTERNAL",
                                        "UNAVAILABLE",
                                        "DATA_LOSS",
                                        "UNAUTHENTICATED"};
    struct text list;
    text_init(&list);
    for (uint32_t i = 0; codes != NULL && i < codes->count; i++) {
        const struct yaml_node *item = codes->items[i];
        const char *name = NULL;
        for (uint32_t code = 0; item->kind == YAML_SCALAR && code < ARRAY_COUNT(names); code++) {
            const bool is_it = strcasecmp(item->text, names[code]) == 0 ||
                               strcmp(item->text, arena_printf(import->arena, "%u", code)) == 0;
            name = is_it ? names[code] : name;
        }
        if (name == NULL ||
            strstr(known_codes, arena_printf(import->arena, "|%s|", name)) == NULL) {
            import_miss(import, item, "the status %s",
                        item->kind == YAML_SCALAR ? item->text : "here");
        } else {
            text_printf(&list, "%s%s", list.length > 0 ? ", " : "", name);
        }
    }
    if (list.length > 0) {
        outline_put(to, key, arena_printf(import->arena, "[%s]", text_of(&list)), NULL);
    }
    text_release(&list);
}

static void put_throttling(struct import *import, const struct yaml_node *throttling,
                           struct outline *retry)
{
    static const struct import_field fields[] = {{"maxTokens", "maxTokens", IMPORT_COUNT},
                                                 {"tokenRatio", "tokenRatio", IMPORT_DECIMAL}};
    struct outline *budget = outline_at(retry, "budget");
    outline_put(budget, "type", throttling == NULL ? "none" : "grpc", NULL);
    import_fields(import, throttling, budget, fields, ARRAY_COUNT(fields));
}

/* The name of a method's load; NULL: the policy is that of all. */
static const char *name_of(struct import *import, const struct yaml_node *method)
{
    const struct yaml_node *names = import_take(import, method, "name");
    const struct yaml_node *first =
        names != NULL && names->kind == YAML_SEQUENCE && names->count > 0 ? names->items[0] : NULL;
    for (uint32_t i = 1; names != NULL && i < names->count; i++) {
        import_skip(import, names->items[i], "service|method");
    }
    const char *service = import_take_text(import, first, "service");
    const char *call = import_take_text(import, first, "method");
    if (service == NULL || *service == '\0') {
        return NULL;
    }
    const char *dot = strrchr(service, '.');
    return import_name(import,
                       arena_printf(import->arena, "%s-%s", dot == NULL ? service : dot + 1,
                                    call == NULL ? "" : call),
                       "method");
}

static void read_method(struct import *import, const struct yaml_node *method, bool is_only,
                        const struct yaml_node *throttling)
{
    static const struct import_field retries[] = {
        {"maxAttempts", "maxAttempts", IMPORT_COUNT},
        {"initialBackoff", "initialBackoff", IMPORT_DURATION},
        {"maxBackoff", "maxBackoff", IMPORT_DURATION},
        {"backoffMultiplier", "backoffMultiplier", IMPORT_DECIMAL}};
    static const struct import_field hedges[] = {{"maxAttempts", "maxAttempts", IMPORT_COUNT},
                                                 {"hedgingDelay", "hedgingDelay", IMPORT_DURATION}};
    static const struct import_field deadlines[] = {{"timeout", "deadline", IMPORT_DURATION}};
    const char *name = name_of(import, method);
    struct outline *client = import_client(import, is_only ? NULL : name);
    import_fields(import, method, client, deadlines, ARRAY_COUNT(deadlines));
    const struct yaml_node *retry = import_take(import, method, "retryPolicy");
    const struct yaml_node *hedging = import_take(import, method, "hedgingPolicy");
    const char *waits = import_take_text(import, method, "waitForReady");
    if (retry != NULL || hedging != NULL) {
        struct outline *policy = outline_at(client, "retry");
        outline_put(policy, "preset", retry != NULL ? "grpc" : "grpc-hedging", NULL);
        import_fields(import, retry, policy, retries, ARRAY_COUNT(retries));
        put_codes(import, import_take(import, retry, "retryableStatusCodes"), policy, "retryOn");
        put_throttling(import, throttling, policy);
    }
    if (hedging != NULL) {
        struct outline *policy = outline_at(client, "hedging");
        import_fields(import, hedging, policy, hedges, ARRAY_COUNT(hedges));
        const struct outline *attempts = outline_find(policy, "maxAttempts");
        if (attempts != NULL && strtoul(attempts->value, NULL, 10) > ATTEMPTS_MAX) {
            outline_put(policy, "maxAttempts", "5", "gRPC's upper limit");
        }
        put_codes(import, import_take(import, hedging, "nonFatalStatusCodes"), policy, "nonFatal");
    }
    if (waits != NULL && strcmp(waits, "true") == 0) {
        outline_put(outline_at(client, "connection"), "enabled", "true", NULL);
        outline_put(outline_at(client, "connection"), "waitForReady", "true", NULL);
    }
}

static void read_balancing(struct import *import, const struct yaml_node *config)
{
    static const struct {
        const char *theirs;
        const char *ours;
    } routes[] = {{"round_robin", "round-robin"},
                  {"pick_first", "pick-first"},
                  {"least_request_experimental", "least-requests"},
                  {"least_request", "least-requests"}};
    const char *word = import_take_text(import, config, "loadBalancingPolicy");
    const struct yaml_node *policies = import_take(import, config, "loadBalancingConfig");
    for (uint32_t i = 0; i < ARRAY_COUNT(routes); i++) {
        bool is_it = word != NULL && strcasecmp(word, routes[i].theirs) == 0;
        for (uint32_t j = 0; policies != NULL && j < policies->count && !is_it; j++) {
            is_it = import_take(import, policies->items[j], routes[i].theirs) != NULL;
        }
        if (is_it) {
            outline_put(import_client(import, NULL), "route", routes[i].ours, NULL);
            return;
        }
    }
}

void grpc_read(struct import *import, const struct yaml_node *document)
{
    const bool is_list = document->kind == YAML_SEQUENCE && document->count > 0;
    const struct yaml_node *choice = is_list ? document->items[0] : document;
    const struct yaml_node *inner = import_take(import, choice, "serviceConfig");
    const struct yaml_node *config = inner == NULL ? choice : inner;
    import_watch(import, config);
    const struct yaml_node *throttling = import_take(import, config, "retryThrottling");
    const struct yaml_node *methods = import_take(import, config, "methodConfig");
    for (uint32_t i = 0; methods != NULL && i < methods->count; i++) {
        read_method(import, methods->items[i], methods->count == 1, throttling);
    }
    read_balancing(import, config);
}
