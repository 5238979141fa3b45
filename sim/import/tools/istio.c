/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Imports Istio's traffic management. Each HTTP route of a VirtualService becomes the client of one
 * load, with the DestinationRule of its first destination. A rule that no route uses becomes a load
 * too, and so does an EnvoyFilter that patches clusters or routes. A single load's policy applies
 * to all loads. Source files in the comments are in Istio's pilot/pkg/networking/core. */
#include "sim/import/kinds.h"

#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/import/tools/proxy.h"
#include "sim/input/table/cell.h"

#include <string.h>

/* What applies to one load; each part may be NULL. */
struct caller {
    const char *name;
    const struct yaml_node *route;
    const struct yaml_node *rule;   /* the spec of a DestinationRule */
    const struct yaml_node *subset; /* of that rule */
    const struct yaml_node *cluster_patch;
    const struct yaml_node *route_patch; /* the action of an Envoy route */
};

bool istio_fits(const struct yaml_node *document)
{
    static const char group[] = "networking.istio.io/";
    return strncmp(import_peek(document, "apiVersion"), group, sizeof(group) - 1) == 0;
}

static const struct yaml_node *spec_of(const struct yaml_node *document, const char *kind)
{
    return istio_fits(document) && strcmp(import_peek(document, "kind"), kind) == 0
               ? import_find(document, "spec")
               : NULL;
}

/* ------------------------------------------------------------------------------------ policies */

static void put_defaults(struct outline *client)
{
    outline_put(client, "deadline", "none", "Istio's default (virtual_service.proto)");
    outline_put(client, "timeout", "none", "Istio's default per try (route/retry/retry.go)");
    outline_put(client, "route", "least-requests", "Istio's default (cluster_traffic_policy.go)");
    outline_put(outline_at(client, "retry"), "preset", "istio",
                "Istio's default is 2 retries (route/retry/retry.go)");
}

static void put_route(struct import *import, struct outline *client, const struct yaml_node *route)
{
    const struct yaml_node *retries = import_mapping(import, route, "retries");
    const struct yaml_node *attempts = import_find(retries, "attempts");
    struct outline *retry = outline_at(client, "retry");
    proxy_put_timeout(import, client, "deadline", import_find(route, "timeout"));
    if (retries == NULL) {
        return;
    }
    if (attempts == NULL || import_number(import, attempts, IMPORT_COUNT) == 0) {
        import_put(import, retry, "maxAttempts", "1", retries)->remark = "attempts is 0";
        import_miss(import, retries, "Istio ignores a retry policy without attempts (retry.go)");
        return;
    }
    proxy_put_attempts(import, retry, attempts);
    proxy_put_timeout(import, client, "timeout", import_find(retries, "perTryTimeout"));
    proxy_put_backoff(import, retry, import_find(retries, "backoff"));
    import_copy(import, retry, "elsewhere", import_find(retries, "retryIgnorePreviousHosts"),
                IMPORT_FLAG);
    proxy_put_conditions(import, retry, import_find(retries, "retryOn"), NULL);
    if (import_find(retries, "retryOn") != NULL && outline_find(retry, "retryOn") == NULL) {
        import_put(import, retry, "maxAttempts", "1", import_find(retries, "retryOn"))->remark =
            "no condition in retryOn applies";
    }
}

/* An EnvoyFilter merges this action into the route that Istio generates. */
static void put_route_patch(struct import *import, struct outline *client,
                            const struct yaml_node *action)
{
    const struct yaml_node *policy = import_mapping(import, action, "retry_policy");
    struct outline *retry = outline_at(client, "retry");
    proxy_put_timeout(import, client, "deadline", import_find(action, "timeout"));
    proxy_put_timeout(import, client, "timeout", import_find(policy, "per_try_timeout"));
    proxy_put_conditions(import, retry, import_find(policy, "retry_on"),
                         import_list(import, policy, "retriable_status_codes"));
    proxy_put_retries(import, retry, policy);
}

/* A section of a subset's trafficPolicy replaces that of the whole rule. */
static const struct yaml_node *section_of(struct import *import, const struct caller *caller,
                                          const char *key)
{
    const struct yaml_node *own =
        import_mapping(import, import_find(caller->subset, "trafficPolicy"), key);
    return own != NULL ? own
                       : import_mapping(import, import_find(caller->rule, "trafficPolicy"), key);
}

static void put_pool(struct import *import, struct outline *client, const struct yaml_node *pool)
{
    static const char *const limits[][3] = {
        {"tcp", "maxConnections", "maxConnections"},
        {"http", "http1MaxPendingRequests", "maxPendingRequests"},
        {"http", "http2MaxRequests", "maxRequests"},
        {"http", "maxRetries", "maxRetries"}};
    for (uint32_t i = 0; i < ARRAY_COUNT(limits); i++) {
        const struct yaml_node *node = import_find(import_find(pool, limits[i][0]), limits[i][1]);
        if (import_number(import, node, IMPORT_COUNT) > 0) { /* 0 is the default: no limit */
            proxy_put_limit(import, client, limits[i][2], node);
        }
    }
}

static void put_outliers(struct import *import, struct outline *client,
                         const struct yaml_node *outliers)
{
    static const struct import_field fields[] = {
        {"interval", "interval", IMPORT_DURATION},
        {"baseEjectionTime", "baseEjectionTime", IMPORT_DURATION},
        {"maxEjectionPercent", "maxEjectionPercent", IMPORT_PERCENT},
        {"minHealthPercent", "panicThreshold", IMPORT_PERCENT}};
    const struct yaml_node *errors = import_find(outliers, "consecutive5xxErrors");
    const struct yaml_node *gateway = import_find(outliers, "consecutiveGatewayErrors");
    struct outline *detection = outline_at(client, "outlierDetection");
    const bool is_off = import_number(import, errors, IMPORT_COUNT) == 0;
    if (is_off && import_number(import, gateway, IMPORT_COUNT) <= 0) {
        import_miss(import, outliers, "ejection after consecutive errors is off");
        return;
    }
    import_put(import, detection, "enabled", "true", outliers);
    outline_put(detection, "consecutiveErrors", "5", "Istio's default (destination_rule.proto)");
    outline_put(detection, "panicThreshold", "0%", "Istio's default (cluster_traffic_policy.go)");
    import_copy(import, detection, "consecutiveErrors", is_off ? gateway : errors, IMPORT_COUNT);
    proxy_put_ejection(detection, is_off);
    import_fields(import, outliers, detection, fields, ARRAY_COUNT(fields));
    import_miss(import, import_find(outliers, "consecutiveErrors"),
                "Istio no longer reads this key (cluster_traffic_policy.go)");
}

static void put_rule(struct import *import, struct outline *client, const struct caller *caller)
{
    static const char *const routes[] = {"round-robin", "least-requests", "least-requests",
                                         "random"};
    const struct yaml_node *balancer = section_of(import, caller, "loadBalancer");
    const struct yaml_node *simple = import_find(balancer, "simple");
    const struct yaml_node *hash = import_find(balancer, "consistentHash");
    const struct yaml_node *outliers = section_of(import, caller, "outlierDetection");
    const struct yaml_node *budget = section_of(import, caller, "retryBudget");
    const int32_t choice =
        import_choice(import, simple, "ROUND_ROBIN|LEAST_REQUEST|LEAST_CONN|RANDOM");
    if (choice >= 0) {
        import_put(import, client, "route", routes[choice], simple);
    } else if (hash != NULL ||
               (simple != NULL && strcmp(import_peek(balancer, "simple"), "UNSPECIFIED") != 0)) {
        outline_put(client, "route", "random", "placeholder");
        import_miss(import, hash, "squall does not import consistent hashing");
    }
    put_pool(import, client, section_of(import, caller, "connectionPool"));
    if (outliers != NULL) {
        put_outliers(import, client, outliers);
    }
    if (budget != NULL) {
        struct outline *own = outline_at(outline_at(client, "retry"), "budget");
        import_put(import, own, "type", "concurrency", budget);
        import_copy(import, own, "percent", import_find(budget, "percent"), IMPORT_PERCENT);
        import_copy(import, own, "minRetryConcurrency", import_find(budget, "minRetryConcurrency"),
                    IMPORT_COUNT);
    }
}

/* -------------------------------------------------------------------------------------- faults */

/* In millionths. Without a percentage, Istio injects nothing (virtual_service.proto). */
static int64_t share_of(struct import *import, const struct yaml_node *fault)
{
    const struct yaml_node *node = import_find(import_find(fault, "percentage"), "value");
    const char *text =
        import_value(import, node != NULL ? node : import_find(fault, "percent"), IMPORT_PERCENT);
    int64_t millionths = 0;
    return text != NULL && units_ratio(text, &millionths, NULL) ? millionths : 0;
}

/* Why the delay of this route is not imported, or NULL. */
static const char *obstacle_to_delay(struct import *import, const struct yaml_node *route)
{
    if (import_find(route, "timeout") != NULL ||
        import_find(import_find(route, "retries"), "perTryTimeout") != NULL) {
        return "the route's timeouts start after this delay in Istio, but would include it here";
    }
    return outline_is_empty(outline_at(import->draft, "faults"))
               ? NULL
               : "a delay affects all loads, so only the first one is imported";
}

/* The requests that are not delayed skip the delay, as with netem's `reorder`. */
static void put_delay(struct import *import, const struct yaml_node *route, bool is_only_load)
{
    const struct yaml_node *faults = import_mapping(import, route, "fault");
    const struct yaml_node *from = import_mapping(import, faults, "delay");
    const char *obstacle = obstacle_to_delay(import, route);
    import_miss(import, import_find(faults, "abort"),
                "squall does not import aborts. Set the option 'errors' of the model 'server'");
    if (from == NULL || obstacle != NULL) {
        import_miss(import, from, "%s", from == NULL ? "" : obstacle);
        return;
    }
    const struct yaml_node *fixed = import_find(from, "fixedDelay");
    const int64_t share = share_of(import, from);
    if (share <= 0 || share > UNITS_RATIO_ONE ||
        import_number(import, fixed, IMPORT_DURATION) <= 0) {
        account_miss(&import->account, from, "a delay needs a fixedDelay and a percentage", true);
        return;
    }
    struct outline *fault = outline_item(outline_list(import->draft, "faults"));
    fault->origin = from;
    outline_put(fault, "name", import_name(import, "route-delay", "delay"), NULL);
    outline_put(fault, "kind", "NetworkChaos", NULL);
    outline_put(fault, "action", "delay", NULL);
    outline_put(fault, "mode", "all", NULL);
    outline_put(fault, "clients", "true", NULL);
    outline_put(fault, "direction", "from", "requests only");
    outline_put(fault, "at", "10s", "placeholder");
    outline_put(fault, "duration", "30s", "placeholder");
    import_copy(import, outline_at(fault, "delay"), "latency", fixed, IMPORT_DURATION);
    if (share < UNITS_RATIO_ONE) {
        char text[UNITS_BYTES];
        units_format(UNITS_RATIO, UNITS_RATIO_ONE - share, text, sizeof(text));
        outline_put(outline_at(fault, "delay"), "reorder", arena_strdup(import->arena, text),
                    "the requests that are not delayed");
    }
    if (!is_only_load) {
        const char *reason = "the delay affects the loads of all routes";
        import_miss(import, import_find(route, "match"), "%s", reason);
        outline_at(fault, "name")->remark = reason;
    }
    import_until(import, 40 * NS_PER_S);
}

/* ------------------------------------------------------------------------------------- callers */

/* A short name belongs to the namespace of its manifest, which is "*" if the manifest has none. */
static const char *full_host(struct import *import, const struct yaml_node *document,
                             const char *host)
{
    const char *space = import_peek(import_find(document, "metadata"), "namespace");
    return strpbrk(host, ".*") != NULL ? host
                                       : arena_printf(import->arena, "%s.%s.svc.cluster.local",
                                                      host, *space == '\0' ? "*" : space);
}

/* The rule that names the host, or else the one with the longest matching wildcard. */
static const struct yaml_node *rule_for(struct import *import, const struct yaml_node *documents,
                                        const char *host)
{
    const struct yaml_node *best = NULL;
    size_t best_rank = 0;
    for (uint32_t i = 0; i < documents->count; i++) {
        const struct yaml_node *rule = spec_of(documents->items[i], "DestinationRule");
        if (*import_peek(rule, "host") == '\0') {
            continue;
        }
        const char *own = full_host(import, documents->items[i], import_peek(rule, "host"));
        const size_t rank = *own == '*' ? strlen(own) : SIZE_MAX;
        if (rank > best_rank && (text_glob(own, host) || (*host != '*' && text_glob(host, own)))) {
            best = rule;
            best_rank = rank;
        }
    }
    return best;
}

static void add_route(struct import *import, struct vec *callers, const struct yaml_node *documents,
                      const struct yaml_node *service, const struct yaml_node *route)
{
    const struct yaml_node *targets = import_find(route, "route");
    if (import_length(targets) == 0) {
        return; /* a redirect or a direct response calls no server */
    }
    const struct yaml_node *target = import_find(targets->items[0], "destination");
    struct caller caller = {.name = import_peek(target, "host"), .route = route};
    caller.rule = rule_for(import, documents, full_host(import, service, caller.name));
    const struct yaml_node *subsets = import_find(caller.rule, "subsets");
    for (uint32_t i = 0; i < import_length(subsets); i++) {
        if (strcmp(import_peek(subsets->items[i], "name"), import_peek(target, "subset")) == 0) {
            caller.subset = subsets->items[i];
        }
    }
    vec_append(callers, &caller);
}

static void add_rule(struct import *import, struct vec *callers, const struct yaml_node *rule)
{
    const struct yaml_node *subsets = import_find(rule, "subsets");
    const char *host = import_peek(rule, "host");
    for (uint32_t i = 0; i < callers->count; i++) {
        if (((const struct caller *)vec_at(callers, i))->rule == rule) {
            return;
        }
    }
    if (import_find(rule, "trafficPolicy") != NULL) {
        vec_append(callers, &(struct caller){.name = host, .rule = rule});
    }
    for (uint32_t i = 0; i < import_length(subsets); i++) {
        const struct caller caller = {.name = arena_printf(import->arena, "%.*s-%s",
                                                           (int)strcspn(host, "."), host,
                                                           import_peek(subsets->items[i], "name")),
                                      .rule = rule,
                                      .subset = subsets->items[i]};
        if (import_find(caller.subset, "trafficPolicy") != NULL) {
            vec_append(callers, &caller);
        }
    }
}

static void add_patches(struct import *import, struct vec *callers, const struct yaml_node *filter)
{
    const struct yaml_node *patches = import_find(filter, "configPatches");
    for (uint32_t i = 0; i < import_length(patches); i++) {
        const struct yaml_node *item = patches->items[i];
        const struct yaml_node *patch = import_find(item, "patch");
        const struct yaml_node *value = import_find(patch, "value");
        const struct yaml_node *match = import_find(item, "match");
        const int32_t target = import_choice(
            import, value == NULL ? NULL : import_find(item, "applyTo"), "CLUSTER|HTTP_ROUTE");
        const struct caller cluster = {
            .name = import_peek(import_find(match, "cluster"), "service"), .cluster_patch = value};
        const struct caller route = {
            .name =
                import_peek(import_find(import_find(match, "routeConfiguration"), "vhost"), "name"),
            .route_patch = import_find(value, "route")};
        if ((target == 0 || (target == 1 && route.route_patch != NULL)) &&
            import_choice(import, import_find(patch, "operation"), "MERGE") == 0) {
            vec_append(callers, target == 0 ? &cluster : &route);
        }
    }
}

static void find_callers(struct import *import, const struct yaml_node *documents,
                         struct vec *callers)
{
    for (uint32_t i = 0; i < documents->count; i++) {
        const struct yaml_node *routes =
            import_find(spec_of(documents->items[i], "VirtualService"), "http");
        for (uint32_t j = 0; j < import_length(routes); j++) {
            const struct yaml_node *targets = import_find(routes->items[j], "route");
            add_route(import, callers, documents, documents->items[i], routes->items[j]);
            if (import_length(targets) > 1) {
                import_miss(import, targets, "the load has the rule of the first destination only");
            }
        }
    }
    for (uint32_t i = 0; i < documents->count; i++) {
        const struct yaml_node *document = documents->items[i];
        const struct yaml_node *rule = spec_of(document, "DestinationRule");
        if (rule != NULL) {
            add_rule(import, callers, rule);
        } else if (spec_of(document, "EnvoyFilter") != NULL) {
            add_patches(import, callers, spec_of(document, "EnvoyFilter"));
        } else if (spec_of(document, "VirtualService") == NULL) {
            import_miss(import, document, "a manifest of the kind '%s'",
                        import_peek(document, "kind"));
        }
    }
}

/* Descends only into known sections. Elsewhere, as in `mirror: {host: ...}`, a name is the only
 * trace of a setting that was not imported. */
static void ignore_names(struct import *import, const struct yaml_node *tree)
{
    static const char sections[] = "spec|http|tcp|route|subsets|trafficPolicy|portLevelSettings|"
                                   "configPatches|patch|value";
    import_ignore(import, tree,
                  "apiVersion|kind|metadata|status|name|host|hosts|gateways|match|destination|"
                  "weight|labels|tls|exportTo|workloadSelector");
    for (uint32_t i = 0; i < tree->count; i++) {
        const char *key = tree->kind == YAML_MAPPING ? tree->keys[i]->text : NULL;
        if (key == NULL || cell_is_among(sections, key, strlen(key))) {
            ignore_names(import, tree->items[i]);
        }
    }
}

void istio_read(struct import *import, const struct yaml_node *documents)
{
    struct vec callers;
    vec_init(&callers, sizeof(struct caller), UINT32_MAX);
    find_callers(import, documents, &callers);
    for (uint32_t i = 0; i < callers.count; i++) {
        const struct caller *caller = vec_at(&callers, i);
        const char *name = arena_strndup(import->arena, caller->name, strcspn(caller->name, "."));
        struct outline *client = import_client(import, callers.count == 1 ? NULL : name);
        put_defaults(client);
        put_route(import, client, caller->route);
        put_rule(import, client, caller);
        put_route_patch(import, client, caller->route_patch);
        put_delay(import, caller->route, callers.count == 1);
        if (caller->cluster_patch != NULL) {
            proxy_put_cluster(import, client, caller->cluster_patch);
        }
    }
    ignore_names(import, documents);
    vec_release(&callers);
}
