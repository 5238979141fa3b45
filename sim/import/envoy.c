/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Imports Envoy's policies: the retry_policy and timeout of routes (route_components.proto), and
 * the limits and outlier detection of their clusters (circuit_breaker.proto,
 * outlier_detection.proto). The whole file is searched, so it may be a bootstrap or a single route.
 * Only these policies are read and reported on: listeners, filters and certificates are ignored.
 *
 * Each route with a policy becomes the client of one load. A single route applies to all loads.
 * Unset fields keep Envoy's defaults, which the preset supplies. */
#include "sim/import/kinds.h"

#include "sim/base/base.h"
#include "sim/base/units.h"

#include <stdlib.h>
#include <string.h>

#define POLICIES_MAX 500

struct search {
    struct vec routes; /* const struct yaml_node *: actions of routes, or what has a retry_policy */
    struct vec clusters; /* with limits */
};

static bool is_route(const struct yaml_node *node)
{
    return import_find(node, "retry_policy") != NULL ||
           (import_find(node, "cluster") != NULL && import_find(node, "timeout") != NULL);
}

static bool is_cluster(const struct yaml_node *node)
{
    return import_find(node, "circuit_breakers") != NULL ||
           import_find(node, "outlier_detection") != NULL;
}

static void look(struct search *search, const struct yaml_node *node)
{
    struct vec *found = is_route(node)     ? &search->routes
                        : is_cluster(node) ? &search->clusters
                                           : NULL;
    if (found != NULL && found->count < POLICIES_MAX) {
        vec_append(found, &node);
    }
    for (uint32_t i = 0; i < node->count; i++) {
        look(search, node->items[i]);
    }
}

static void search_init(struct search *search, const struct yaml_node *document)
{
    vec_init(&search->routes, sizeof(const struct yaml_node *), POLICIES_MAX);
    vec_init(&search->clusters, sizeof(const struct yaml_node *), POLICIES_MAX);
    look(search, document);
}

static void search_release(struct search *search)
{
    vec_release(&search->routes);
    vec_release(&search->clusters);
}

bool envoy_is(const struct yaml_node *document)
{
    struct search search;
    search_init(&search, document);
    const bool is_any = search.routes.count + search.clusters.count > 0;
    search_release(&search);
    return is_any || import_find(document, "static_resources") != NULL;
}

/* ------------------------------------------------------------------------------- routes */

/* Envoy's words, each with what it means here; "5xx" is what the preset has. */
static void put_conditions(struct import *import, const struct yaml_node *node,
                           struct outline *retry)
{
    static const char usual[] =
        "timeout, temporarily-unavailable, crash, not-leader, overloaded, connection-refused, EIO, "
        "ENOSPC";
    static const struct {
        const char *word;
        const char *ours;
    } words[] = {{"5xx", usual},
                 {"gateway-error", "temporarily-unavailable, overloaded, timeout"},
                 {"reset", "crash, timeout"},
                 {"connect-failure", "connection-refused"},
                 {"refused-stream", "refused-stream"},
                 {"retriable-4xx", "txn-conflict"},
                 {"cancelled", "abort"},
                 {"deadline-exceeded", "timeout"},
                 {"internal", "EIO"},
                 {"resource-exhausted", "overloaded"},
                 {"unavailable", "temporarily-unavailable"}};
    char *rest = arena_strdup(import->arena, node->kind == YAML_SCALAR ? node->text : "");
    struct text list;
    text_init(&list);
    for (char *word = strsep(&rest, ","); word != NULL; word = strsep(&rest, ",")) {
        word += strspn(word, " ");
        word[strcspn(word, " ")] = '\0';
        uint32_t row = 0;
        while (row < ARRAY_COUNT(words) && strcmp(words[row].word, word) != 0) {
            row++;
        }
        if (row == ARRAY_COUNT(words)) {
            import_miss(import, node, "retry_on '%s'", word);
        } else {
            text_printf(&list, "%s%s", list.length > 0 ? ", " : "", words[row].ours);
        }
    }
    if (list.length > 0 && strcmp(text_of(&list), usual) != 0) {
        outline_put(retry, "retryOn", import_unique(import, text_of(&list)), NULL);
    }
    text_release(&list);
}

static void put_backoff(struct import *import, const struct yaml_node *policy,
                        struct outline *retry)
{
    static const struct import_field fields[] = {
        {"base_interval", "initialBackoff", IMPORT_DURATION},
        {"max_interval", "maxBackoff", IMPORT_DURATION}};
    char text[32];
    const struct yaml_node *backoff = import_take(import, policy, "retry_back_off");
    const int64_t base_ns = import_duration(import, backoff, "base_interval", 0);
    import_fields(import, backoff, retry, fields, ARRAY_COUNT(fields));
    if (base_ns > 0 && outline_find(retry, "maxBackoff") == NULL) {
        units_format_duration(10 * base_ns, text, sizeof(text));
        outline_put(retry, "maxBackoff", text, "10 times base_interval");
    }
}

static void put_route(struct import *import, const struct yaml_node *route, struct outline *client)
{
    static const struct import_field deadlines[] = {{"timeout", "deadline", IMPORT_DURATION}};
    static const struct import_field tries[] = {{"per_try_timeout", "timeout", IMPORT_DURATION}};
    struct outline *retry = outline_at(client, "retry");
    outline_put(retry, "preset", "envoy", NULL);
    import_fields(import, route, client, deadlines, ARRAY_COUNT(deadlines));
    const struct outline *deadline = outline_find(client, "deadline");
    if (deadline != NULL && strcmp(deadline->value, "0s") == 0) {
        outline_put(client, "deadline", "none", "0 disables the timeout");
    }
    const struct yaml_node *policy = import_take(import, route, "retry_policy");
    if (policy == NULL) {
        outline_put(retry, "maxAttempts", "1", "no retry_policy");
        return;
    }
    import_watch(import, policy);
    import_fields(import, policy, client, tries, ARRAY_COUNT(tries));
    const struct yaml_node *count = import_take(import, policy, "num_retries");
    const char *retries = count == NULL ? NULL : import_value(import, count, IMPORT_COUNT, NULL);
    if (retries != NULL) {
        outline_put(retry, "maxAttempts",
                    arena_printf(import->arena, "%ld", strtol(retries, NULL, 10) + 1), NULL);
    }
    const struct yaml_node *conditions = import_take(import, policy, "retry_on");
    if (conditions != NULL) {
        put_conditions(import, conditions, retry);
    }
    const struct yaml_node *hosts = import_find(policy, "retry_host_predicate");
    if (hosts != NULL) {
        import_skip(import, policy, "retry_host_predicate|host_selection_retry_max_attempts");
        outline_put(retry, "elsewhere", "true", NULL);
        outline_put(client, "route", "round-robin", NULL);
    }
    put_backoff(import, policy, retry);
}

/* ------------------------------------------------------------------------------- clusters */

/* Percent is a message of its own: {value: 25.0}. */
static void put_percent(struct import *import, const struct yaml_node *from, const char *key,
                        struct outline *to, const char *as)
{
    const struct yaml_node *node = import_take(import, from, key);
    const struct yaml_node *inner = import_take(import, node, "value");
    const struct yaml_node *value = inner == NULL ? node : inner;
    const char *text = value == NULL ? NULL : import_value(import, value, IMPORT_PERCENT, NULL);
    if (text != NULL) {
        outline_put(to, as, text, NULL);
    }
}

static void put_thresholds(struct import *import, const struct yaml_node *breakers,
                           struct outline *client)
{
    static const struct import_field limits[] = {
        {"max_connections", "maxConnections", IMPORT_COUNT},
        {"max_pending_requests", "maxPendingRequests", IMPORT_COUNT},
        {"max_requests", "maxRequests", IMPORT_COUNT},
        {"max_retries", "maxRetries", IMPORT_COUNT}};
    static const struct import_field budgets[] = {
        {"min_retry_concurrency", "minRetryConcurrency", IMPORT_COUNT}};
    const struct yaml_node *thresholds = import_take(import, breakers, "thresholds");
    for (uint32_t i = 0; thresholds != NULL && i < thresholds->count; i++) {
        const struct yaml_node *threshold = thresholds->items[i];
        const char *priority = import_take_text(import, threshold, "priority");
        import_skip(import, threshold, "track_remaining");
        if (priority != NULL && strcmp(priority, "HIGH") == 0) {
            import_miss(import, threshold, "limits for priority HIGH");
            import_skip(
                import, threshold,
                "max_connections|max_pending_requests|max_requests|max_retries|retry_budget");
            continue;
        }
        import_fields(import, threshold, outline_at(client, "limits"), limits, ARRAY_COUNT(limits));
        const struct yaml_node *budget = import_take(import, threshold, "retry_budget");
        if (budget != NULL) {
            struct outline *own = outline_at(outline_at(client, "retry"), "budget");
            outline_put(own, "type", "concurrency", NULL);
            put_percent(import, budget, "budget_percent", own, "percent");
            import_fields(import, budget, own, budgets, ARRAY_COUNT(budgets));
        }
    }
}

static void put_outliers(struct import *import, const struct yaml_node *outliers,
                         struct outline *client)
{
    static const struct import_field fields[] = {
        {"consecutive_5xx", "consecutiveErrors", IMPORT_COUNT},
        {"interval", "interval", IMPORT_DURATION},
        {"base_ejection_time", "baseEjectionTime", IMPORT_DURATION},
        {"max_ejection_time", "maxEjectionTime", IMPORT_DURATION},
        {"max_ejection_percent", "maxEjectionPercent", IMPORT_PERCENT}};
    if (outliers == NULL) {
        return;
    }
    import_watch(import, outliers);
    struct outline *detection = outline_at(client, "outlierDetection");
    outline_put(detection, "enabled", "true", NULL);
    import_fields(import, outliers, detection, fields, ARRAY_COUNT(fields));
}

static void put_cluster(struct import *import, const struct yaml_node *cluster,
                        struct outline *client)
{
    static const struct {
        const char *theirs;
        const char *ours;
    } routes[] = {
        {"ROUND_ROBIN", "round-robin"}, {"LEAST_REQUEST", "least-requests"}, {"RANDOM", "random"}};
    const char *policy = import_take_text(import, cluster, "lb_policy");
    const char *route = policy == NULL ? "round-robin" : NULL;
    for (uint32_t i = 0; policy != NULL && i < ARRAY_COUNT(routes); i++) {
        route = strcmp(policy, routes[i].theirs) == 0 ? routes[i].ours : route;
    }
    if (route == NULL) {
        import_miss(import, import_find(cluster, "lb_policy"), "lb_policy %s", policy);
    }
    outline_put(client, "route", route == NULL ? "random" : route, NULL);
    const struct yaml_node *breakers = import_take(import, cluster, "circuit_breakers");
    if (breakers != NULL) {
        import_watch(import, breakers);
        put_thresholds(import, breakers, client);
    }
    put_outliers(import, import_take(import, cluster, "outlier_detection"), client);
}

/* The cluster of that name, which is taken out of the search; NULL: there is none. */
static const struct yaml_node *take_cluster(struct search *search, const char *name)
{
    for (uint32_t i = 0; i < search->clusters.count; i++) {
        const struct yaml_node **cluster = vec_at(&search->clusters, i);
        const struct yaml_node *own = *cluster == NULL ? NULL : import_find(*cluster, "name");
        const bool is_it = name == NULL || (own != NULL && own->kind == YAML_SCALAR &&
                                            strcmp(own->text, name) == 0);
        if (*cluster != NULL && is_it) {
            const struct yaml_node *found = *cluster;
            *cluster = NULL;
            return found;
        }
    }
    return NULL;
}

void envoy_read(struct import *import, const struct yaml_node *document)
{
    struct search search;
    search_init(&search, document);
    const bool is_single =
        search.routes.count + (search.routes.count == 0 ? search.clusters.count : 0) == 1;
    for (uint32_t i = 0; i < search.routes.count; i++) {
        const struct yaml_node *route = *(const struct yaml_node **)vec_at(&search.routes, i);
        const char *name = import_take_text(import, route, "cluster");
        struct outline *client =
            import_client(import, is_single ? NULL : import_name(import, name, "route"));
        put_route(import, route, client);
        const struct yaml_node *cluster =
            is_single || name != NULL ? take_cluster(&search, is_single ? NULL : name) : NULL;
        if (cluster != NULL) {
            put_cluster(import, cluster, client);
        }
    }
    const struct yaml_node *left = take_cluster(&search, NULL);
    for (; left != NULL; left = take_cluster(&search, NULL)) {
        const char *name = import_take_text(import, left, "name");
        struct outline *client =
            import_client(import, is_single ? NULL : import_name(import, name, "cluster"));
        put_cluster(import, left, client);
        if (outline_find(client, "retry") != NULL) {
            outline_put(outline_at(client, "retry"), "preset", "envoy",
                        "the file has a retry budget but no retry policy");
        }
    }
    search_release(&search);
}
