/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/import/tools/proxy.h"

#include "sim/base/base.h"

#include <inttypes.h>
#include <string.h>

#define LIMIT_MAX 100000000 /* the highest limit of the scenario format */

/* retry_state_impl.cc, wouldRetryFromReset: reset, 5xx and gateway-error retry every attempt
 * without a response. That includes a failed connection, a refused stream and a per-try timeout. */
#define SILENT "connection-refused, reset, timeout"
#define BUSY   "temporarily-unavailable, overloaded"

/* What a condition matches. Models and plugins respond with errors instead of HTTP statuses. */
struct matches {
    const char *errors;
    const char *statuses;
    const char *endings;
};

void proxy_put_timeout(struct import *import, struct outline *client, const char *key,
                       const struct yaml_node *node)
{
    struct outline *own = import_copy(import, client, key, node, IMPORT_DURATION);
    if (own != NULL && strcmp(own->value, "0s") == 0) {
        own->value = "none";
        own->remark = "0 disables the timeout";
    }
}

void proxy_put_attempts(struct import *import, struct outline *retry, const struct yaml_node *node)
{
    const int64_t retries = import_number(import, node, IMPORT_COUNT);
    if (retries >= 0) {
        import_put(import, retry, "maxAttempts",
                   arena_printf(import->arena, "%" PRId64, retries + 1), node);
    }
}

static const char *joined(struct import *import, const char *list, const char *more)
{
    return arena_printf(import->arena, "%s%s%s", list, *list != '\0' && *more != '\0' ? ", " : "",
                        more);
}

/* False: the word means nothing here. */
static bool add_condition(struct import *import, struct matches *all, const char *word,
                          const struct yaml_node *node)
{
    static const struct {
        const char *word;
        struct matches matches;
    } words[] = {
        {"5xx",
         {"crash, timeout, " BUSY ", not-leader, EIO, ENOSPC, refused-stream", "5xx", SILENT}},
        {"gateway-error", {"timeout, " BUSY ", refused-stream", "502, 503, 504", SILENT}},
        {"reset", {"refused-stream", "", SILENT}},
        {"reset-before-request", {"", "", "connection-refused"}},
        {"connect-failure", {"", "", "connection-refused"}},
        {"refused-stream", {"refused-stream", "", ""}},
        {"retriable-4xx", {"txn-conflict", "409", ""}},
        {"cancelled", {"abort", "", ""}},
        {"deadline-exceeded", {"timeout", "", ""}},
        {"internal", {"EIO", "", ""}},
        {"resource-exhausted", {"overloaded", "", ""}},
        {"unavailable", {"temporarily-unavailable", "", ""}},
        {"409", {"txn-conflict", "409", ""}},
        {"429", {"overloaded", "429", ""}},
        {"500", {"crash, EIO, ENOSPC", "500", ""}},
        {"503", {BUSY, "503", ""}},
        {"504", {"timeout", "504", ""}}};
    const struct matches status = {"", word, ""};
    const bool is_status =
        text_glob("???", word) && strspn(word, "0123456789") == 3 && *word >= '2' && *word <= '5';
    const struct matches *own = is_status ? &status : nullptr;
    for (uint32_t i = 0; i < ARRAY_COUNT(words); i++) {
        own = strcmp(words[i].word, word) == 0 ? &words[i].matches : own;
    }
    if (own == nullptr) {
        import_miss(import, node, "no simulated error corresponds to '%s'", word);
        return false;
    }
    *all = (struct matches){joined(import, all->errors, own->errors),
                            joined(import, all->statuses, own->statuses),
                            joined(import, all->endings, own->endings)};
    return true;
}

void proxy_put_conditions(struct import *import, struct outline *retry,
                          const struct yaml_node *words, const struct yaml_node *codes)
{
    const char *text = import_value(import, words, IMPORT_TEXT);
    char *rest = arena_strdup(import->arena, text == NULL ? "" : text);
    struct matches all = {"", "", ""};
    bool has_any = false;
    for (char *word = strsep(&rest, ", \n"); word != NULL; word = strsep(&rest, ", \n")) {
        const bool has_codes = strcmp(word, "retriable-status-codes") == 0;
        for (uint32_t i = 0; has_codes && i < import_length(codes); i++) {
            const char *code = import_value(import, codes->items[i], IMPORT_COUNT);
            has_any |= code != NULL && add_condition(import, &all, code, codes->items[i]);
        }
        has_any |= !has_codes && *word != '\0' && add_condition(import, &all, word, words);
    }
    if (has_any) {
        import_put(import, retry, "retryOn", import_unique(import, all.errors), words)->remark =
            text;
        import_put(import, retry, "retryOnStatus", import_unique(import, all.statuses), words);
        import_put(import, retry, "retryOnNoResponse", import_unique(import, all.endings), words);
    }
}

void proxy_put_ejection(struct outline *detection, bool has_only_gateway_errors)
{
    outline_put(detection, "alwaysEjectOne", "false",
                "so 10% eject none of fewer than 10 hosts (outlier_detection_impl.cc)");
    if (has_only_gateway_errors) {
        outline_put(detection, "failureOn", "[timeout, " BUSY ", connection-refused]",
                    "gateway errors");
    }
    outline_put(detection, "failureOnStatus", has_only_gateway_errors ? "[502, 503, 504]" : "[5xx]",
                nullptr);
}

void proxy_put_backoff(struct import *import, struct outline *retry, const struct yaml_node *base)
{
    const int64_t base_ns = import_number(import, base, IMPORT_DURATION);
    if (base_ns > 0) {
        import_copy(import, retry, "initialBackoff", base, IMPORT_DURATION);
        outline_put(retry, "maxBackoff", import_format_ns(import, 10 * base_ns),
                    "Envoy's default: 10 times the base interval (route_components.proto)");
    }
}

void proxy_put_retries(struct import *import, struct outline *retry, const struct yaml_node *policy)
{
    const struct yaml_node *backoff = import_mapping(import, policy, "retry_back_off");
    proxy_put_attempts(import, retry, import_find(policy, "num_retries"));
    proxy_put_backoff(import, retry, import_find(backoff, "base_interval"));
    import_copy(import, retry, "maxBackoff", import_find(backoff, "max_interval"), IMPORT_DURATION);
}

void proxy_put_limit(struct import *import, struct outline *client, const char *key,
                     const struct yaml_node *node)
{
    const int64_t limit = import_number(import, node, IMPORT_COUNT);
    if (limit > LIMIT_MAX) {
        import_put(import, outline_at(client, "limits"), key, "none", node)->remark =
            arena_printf(import->arena, "%" PRId64 " is never reached", limit);
    } else if (limit >= 0) {
        import_copy(import, outline_at(client, "limits"), key, node, IMPORT_COUNT);
    }
}

/* ------------------------------------------------------------------------------------ clusters */

/* A Percent is a message of its own: {value: 25.0}. */
static const struct yaml_node *percent_of(const struct yaml_node *from, const char *key)
{
    const struct yaml_node *node = import_find(from, key);
    return import_find(node, "value") != NULL ? import_find(node, "value") : node;
}

static bool has_http2(const struct yaml_node *node)
{
    bool is_found = import_find(node, "http2_protocol_options") != NULL;
    for (uint32_t i = 0; i < node->count && !is_found; i++) {
        /* With this key the protocol is that of the caller. */
        is_found = (node->kind != YAML_MAPPING ||
                    !text_is_same_word(node->keys[i]->text, "use_downstream_protocol_config")) &&
                   has_http2(node->items[i]);
    }
    return is_found;
}

static void put_threshold(struct import *import, struct outline *client,
                          const struct yaml_node *threshold, bool is_http2)
{
    const struct yaml_node *connections = import_find(threshold, "max_connections");
    const struct yaml_node *retries = import_find(threshold, "max_retries");
    const struct yaml_node *budget = import_mapping(import, threshold, "retry_budget");
    struct outline *retry = outline_at(client, "retry");
    if (is_http2) {
        import_miss(import, connections, "an HTTP/2 connection carries many requests");
    } else {
        proxy_put_limit(import, client, "maxConnections", connections);
    }
    proxy_put_limit(import, client, "maxPendingRequests",
                    import_find(threshold, "max_pending_requests"));
    proxy_put_limit(import, client, "maxRequests", import_find(threshold, "max_requests"));
    if (budget != NULL) {
        struct outline *own = outline_at(retry, "budget");
        import_put(import, own, "type", "concurrency", budget);
        import_copy(import, own, "percent", percent_of(budget, "budget_percent"), IMPORT_PERCENT);
        import_copy(import, own, "minRetryConcurrency",
                    import_find(budget, "min_retry_concurrency"), IMPORT_COUNT);
        import_miss(import, retries, "retry_budget overrides it");
    } else if (import_number(import, retries, IMPORT_COUNT) == 0) {
        import_put(import, retry, "maxAttempts", "1", retries)->remark = "max_retries is 0";
    } else {
        proxy_put_limit(import, client, "maxRetries", retries);
    }
}

static void put_outliers(struct import *import, struct outline *client,
                         const struct yaml_node *cluster)
{
    static const struct import_field fields[] = {
        {"consecutive_5xx", "consecutiveErrors", IMPORT_COUNT},
        {"interval", "interval", IMPORT_DURATION},
        {"base_ejection_time", "baseEjectionTime", IMPORT_DURATION},
        {"max_ejection_time", "maxEjectionTime", IMPORT_DURATION},
        {"max_ejection_percent", "maxEjectionPercent", IMPORT_PERCENT},
        {"always_eject_one_host", "alwaysEjectOne", IMPORT_FLAG}};
    const struct yaml_node *outliers = import_mapping(import, cluster, "outlier_detection");
    if (outliers == NULL) {
        return;
    }
    if (strcmp(import_peek(outliers, "enforcing_consecutive_5xx"), "0") == 0 ||
        strcmp(import_peek(outliers, "consecutive_5xx"), "0") == 0) {
        import_miss(import, outliers, "squall ejects only after consecutive errors, which is off");
        return;
    }
    struct outline *detection = outline_at(client, "outlierDetection");
    import_put(import, detection, "enabled", "true", outliers)->remark =
        "by consecutive errors only; Envoy also ejects by success rate";
    proxy_put_ejection(detection, false);
    import_fields(import, outliers, detection, fields, ARRAY_COUNT(fields));
    import_copy(import, detection, "panicThreshold",
                percent_of(import_find(cluster, "common_lb_config"), "healthy_panic_threshold"),
                IMPORT_PERCENT);
}

void proxy_put_cluster(struct import *import, struct outline *client,
                       const struct yaml_node *cluster)
{
    static const char *const routes[] = {"round-robin", "least-requests", "random"};
    const struct yaml_node *policy = import_find(cluster, "lb_policy");
    const int32_t choice = import_choice(import, policy, "ROUND_ROBIN|LEAST_REQUEST|RANDOM");
    if (policy != NULL) {
        import_put(import, client, "route", choice < 0 ? "random" : routes[choice], policy)
            ->remark = choice < 0 ? "placeholder" : NULL;
    }
    if (choice == 1) {
        import_copy(import, client, "choiceCount",
                    import_find(import_find(cluster, "least_request_lb_config"), "choice_count"),
                    IMPORT_COUNT);
    }
    const bool is_http2 = has_http2(cluster);
    if (is_http2 && outline_find(outline_at(client, "limits"), "maxConnections") == NULL) {
        outline_put(outline_at(client, "limits"), "maxConnections", "none", "HTTP/2");
    }
    const struct yaml_node *breakers = import_mapping(import, cluster, "circuit_breakers");
    const struct yaml_node *single = import_mapping(import, breakers, "thresholds");
    /* Protobuf's JSON parser accepts one message in place of a list. */
    const struct yaml_node *thresholds =
        single != NULL ? yaml_sequence_new(import->arena, single->place, &single, 1)
                       : import_list(import, breakers, "thresholds");
    bool is_first = true;
    for (uint32_t i = 0; i < import_length(thresholds); i++) {
        const struct yaml_node *threshold = thresholds->items[i];
        const struct yaml_node *priority = import_find(threshold, "priority");
        if (priority != NULL && !text_is_same_word(import_peek(threshold, "priority"), "DEFAULT") &&
            strcmp(import_peek(threshold, "priority"), "0") != 0) {
            import_miss(import, threshold, "limits for priority %s",
                        import_peek(threshold, "priority"));
        } else if (is_first) {
            (void)import_value(import, priority, IMPORT_TEXT);
            put_threshold(import, client, threshold, is_http2);
            is_first = false;
        } else {
            import_miss(import, threshold, "Envoy uses the first limits of a priority");
        }
        import_ignore(import, threshold, "track_remaining");
    }
    put_outliers(import, client, cluster);
}
