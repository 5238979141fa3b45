/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Imports a gRPC service config (service_config.proto as JSON, and proposal A6 for retries). Each
 * entry of methodConfig becomes the client of one load, because gRPC applies one entry to a call
 * and never merges them. A single entry applies to all loads. */
#include "sim/import/kinds.h"

#include "sim/base/base.h"
#include "sim/input/language.h"

#include <inttypes.h>
#include <string.h>

#define ATTEMPTS_MAX 5

/* The config itself, or that of the first choice in a DNS record. */
static const struct yaml_node *config_of(const struct yaml_node *document)
{
    const bool is_list = document->kind == YAML_SEQUENCE && document->count > 0;
    const struct yaml_node *choice = is_list ? document->items[0] : document;
    const struct yaml_node *inner = import_find(choice, "serviceConfig");
    return inner == NULL ? choice : inner;
}

bool grpc_fits(const struct yaml_node *document)
{
    const struct yaml_node *config = config_of(document);
    const struct yaml_node *methods = import_find(config, "methodConfig");
    const struct yaml_node *policies = import_find(config, "loadBalancingConfig");
    return (methods != NULL && methods->kind == YAML_SEQUENCE) ||
           (policies != NULL && policies->kind == YAML_SEQUENCE) ||
           import_find(import_find(config, "retryThrottling"), "maxTokens") != NULL ||
           *import_peek(config, "loadBalancingPolicy") != '\0';
}

/* ------------------------------------------------------------------------------------ policies */

/* The name of a status, which may be written as its number. NULL: squall has no such error. */
static const char *code_of(struct import *import, const struct yaml_node *node)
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
    const char *text = import_value(import, node, IMPORT_TEXT);
    for (uint32_t i = 0; text != NULL && i < ARRAY_COUNT(names); i++) {
        if (strcasecmp(text, names[i]) == 0 ||
            strcmp(text, arena_printf(import->arena, "%" PRIu32, i)) == 0) {
            text = names[i];
            if (strstr("|" GRPC_STATUSES "|", arena_printf(import->arena, "|%s|", text)) != NULL) {
                return text;
            }
        }
    }
    if (text != NULL) {
        import_miss(import, node, "no simulated server returns the status %s", text);
    }
    return NULL;
}

/* "[UNAVAILABLE, INTERNAL]", which may be empty. A channel without a connection also fails with
 * UNAVAILABLE (doc/connectivity-semantics-and-api.md). */
static const char *codes_of(struct import *import, const struct yaml_node *codes)
{
    const char *list = "";
    for (uint32_t i = 0; i < import_length(codes); i++) {
        const char *code = code_of(import, codes->items[i]);
        if (code != NULL) {
            list = arena_printf(import->arena, "%s%s%s%s", list, *list == '\0' ? "" : ", ", code,
                                strcmp(code, "UNAVAILABLE") == 0 ? ", connection-refused" : "");
        }
    }
    return import_unique(import, list);
}

static void put_attempts(struct import *import, const struct yaml_node *policy, struct outline *to)
{
    const struct yaml_node *node = import_find(policy, "maxAttempts");
    const int64_t attempts = import_number(import, node, IMPORT_COUNT);
    outline_put(to, "maxAttempts", "5",
                "placeholder: gRPC requires maxAttempts, and allows at most 5 (proposal A6)");
    if (attempts > ATTEMPTS_MAX) {
        import_put(import, to, "maxAttempts", "5", node)->remark =
            arena_printf(import->arena, "gRPC treats %" PRId64 " as 5 (proposal A6)", attempts);
    } else if (attempts >= 0) {
        import_copy(import, to, "maxAttempts", node, IMPORT_COUNT);
    }
}

static void put_retries(struct import *import, const struct yaml_node *policy,
                        struct outline *retry)
{
    static const struct import_field fields[] = {
        {"initialBackoff", "initialBackoff", IMPORT_DURATION},
        {"maxBackoff", "maxBackoff", IMPORT_DURATION},
        {"backoffMultiplier", "backoffMultiplier", IMPORT_DECIMAL}};
    static const char *const examples[] = {"100ms", "1s", "2"};
    const struct yaml_node *codes = import_list(import, policy, "retryableStatusCodes");
    const char *errors = codes_of(import, codes);
    if (strcmp(errors, "[]") == 0) {
        import_put(import, retry, "maxAttempts", "1", codes != NULL ? codes : policy)->remark =
            "no status that squall simulates is retryable";
        import_miss(import, policy, "no status that squall simulates is retryable");
        return;
    }
    put_attempts(import, policy, retry);
    for (uint32_t i = 0; i < ARRAY_COUNT(fields); i++) {
        outline_put(retry, fields[i].to, examples[i], "placeholder: gRPC requires this value");
    }
    import_fields(import, policy, retry, fields, ARRAY_COUNT(fields));
    import_put(import, retry, "retryOn", errors, codes);
}

static void put_hedging(struct import *import, const struct yaml_node *policy, struct outline *to)
{
    const struct yaml_node *codes = import_list(import, policy, "nonFatalStatusCodes");
    put_attempts(import, policy, to);
    outline_put(to, "hedgingDelay", "0s", "gRPC's default: all attempts start together (A6)");
    import_copy(import, to, "hedgingDelay", import_find(policy, "hedgingDelay"), IMPORT_DURATION);
    outline_put(to, "nonFatal", "[]", "gRPC's default: every error ends the call (proposal A6)");
    if (codes != NULL) {
        import_put(import, to, "nonFatal", codes_of(import, codes), codes);
    }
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

/* ------------------------------------------------------------------------------------- methods */

static void put_defaults(struct outline *client)
{
    outline_put(client, "timeout", "none", "gRPC has no timeout per attempt (proposal A6)");
    outline_put(client, "deadline", "none",
                "gRPC's default, unless the application sets one (service_config.proto)");
    outline_put(outline_at(client, "retry"), "preset", "grpc", NULL);
    outline_put(outline_at(client, "retry"), "maxAttempts", "1",
                "gRPC does not retry without a retryPolicy (proposal A6)");
}

/* The load is named after the entry's first method. */
static const char *name_of(struct import *import, const struct yaml_node *names)
{
    const char *service = import_peek(names->items[0], "service");
    const char *dot = strrchr(service, '.');
    return *service == '\0' ? "other-methods"
                            : arena_printf(import->arena, "%s-%s", dot == NULL ? service : dot + 1,
                                           import_peek(names->items[0], "method"));
}

static void read_method(struct import *import, const struct yaml_node *method, bool is_only,
                        const struct yaml_node *throttling)
{
    const struct yaml_node *names = import_find(method, "name");
    const struct yaml_node *retries = import_mapping(import, method, "retryPolicy");
    const struct yaml_node *hedging = import_mapping(import, method, "hedgingPolicy");
    const struct yaml_node *waits = import_find(method, "waitForReady");
    if (import_length(names) == 0) {
        import_miss(import, method, "gRPC skips an entry whose list 'name' is empty");
        return;
    }
    import_ignore(import, method, "name");
    struct outline *client = import_client(import, is_only ? NULL : name_of(import, names));
    put_defaults(client);
    import_copy(import, client, "deadline", import_find(method, "timeout"), IMPORT_DURATION);
    struct outline *retry = outline_at(client, "retry");
    if (retries != NULL) {
        put_retries(import, retries, retry);
        import_miss(import, hedging, "gRPC allows a retryPolicy or a hedgingPolicy, not both");
    } else if (hedging != NULL) {
        outline_put(retry, "preset", "grpc-hedging", NULL);
        put_hedging(import, hedging, outline_at(client, "hedging"));
    }
    if (retries != NULL || hedging != NULL) {
        put_throttling(import, throttling, retry);
    }
    if (import_number(import, waits, IMPORT_FLAG) == 1) {
        outline_put(outline_at(client, "connection"), "enabled", "true", NULL);
        import_put(import, outline_at(client, "connection"), "waitForReady", "true", waits);
    }
}

/* gRPC uses the first policy of loadBalancingConfig that it knows, or else loadBalancingPolicy. */
static void read_balancing(struct import *import, const struct yaml_node *config)
{
    static const char *const theirs[] = {"round_robin", "pick_first", "least_request_experimental",
                                         "least_request"};
    static const char *const ours[] = {"round-robin", "pick-first", "least-requests",
                                       "least-requests"};
    struct outline *client = import_client(import, NULL);
    const struct yaml_node *policies = import_list(import, config, "loadBalancingConfig");
    const struct yaml_node *word = import_find(config, "loadBalancingPolicy");
    outline_put(client, "route", "pick-first", "gRPC's default (doc/load-balancing.md)");
    for (uint32_t i = 0; i < import_length(policies); i++) {
        for (uint32_t j = 0; j < ARRAY_COUNT(theirs); j++) {
            const struct yaml_node *own = import_mapping(import, policies->items[i], theirs[j]);
            if (own != NULL) {
                import_put(import, client, "route", ours[j], own);
                import_copy(import, client, "choiceCount", import_find(own, "choiceCount"),
                            IMPORT_COUNT);
                return;
            }
        }
        const struct yaml_node *other = policies->items[i];
        import_miss(import, other->count == 1 ? other->items[0] : other,
                    "squall has no such load-balancing policy");
    }
    const int32_t choice = import_choice(import, word, "round_robin|pick_first");
    if (choice >= 0) {
        import_put(import, client, "route", ours[choice], word);
    }
}

void grpc_read(struct import *import, const struct yaml_node *documents)
{
    const struct yaml_node *document = documents->items[0];
    const struct yaml_node *config = config_of(document);
    const struct yaml_node *throttling = import_mapping(import, config, "retryThrottling");
    const struct yaml_node *methods = import_list(import, config, "methodConfig");
    read_balancing(import, config);
    for (uint32_t i = 0; i < import_length(methods); i++) {
        read_method(import, methods->items[i], methods->count == 1, throttling);
    }
    struct outline *all = import_client(import, NULL);
    if (outline_is_empty(outline_at(import->draft, "load")) && !outline_find(all, "deadline")) {
        put_defaults(all);
    }
    if (document->kind == YAML_SEQUENCE && document->count > 0) {
        import_ignore(import, document->items[0], "clientLanguage|clientHostname|percentage");
    }
}
