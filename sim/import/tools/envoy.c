/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Imports Envoy's HTTP routes with their clusters. The whole file is searched, so it may be a
 * bootstrap, a config dump, an xDS response or a fragment. Each route becomes the client of one
 * load. A single route applies to all loads. In a file without routes, clusters take their place.
 */
#include "sim/import/kinds.h"

#include "sim/base/base.h"
#include "sim/import/tools/proxy.h"

#include <string.h>

struct route {
    const struct yaml_node *action;
    const struct yaml_node *host; /* its virtual host, or NULL */
};

struct search {
    struct vec routes;   /* struct route */
    struct vec clusters; /* const struct yaml_node * */
};

static bool has_any(const struct yaml_node *node, const char *const *keys)
{
    while (*keys != NULL && import_find(node, *keys) == NULL) {
        keys++;
    }
    return *keys != NULL;
}

static bool is_action(const struct yaml_node *node)
{
    static const char *const keys[] = {"cluster", "weighted_clusters", "cluster_header",
                                       "retry_policy", NULL};
    return has_any(node, keys);
}

static bool has_policy(const struct yaml_node *cluster)
{
    return import_find(import_find(cluster, "circuit_breakers"), "thresholds") != NULL ||
           import_find(cluster, "outlier_detection") != NULL ||
           import_find(cluster, "lb_policy") != NULL;
}

static bool is_cluster(const struct yaml_node *node)
{
    static const char *const keys[] = {"load_assignment", "eds_cluster_config", "connect_timeout",
                                       NULL};
    return has_policy(node) || (import_find(node, "name") != NULL && has_any(node, keys));
}

/* Envoy's retry policy differs from that of other tools by its keys. */
static bool is_retry_policy(const struct yaml_node *node)
{
    static const char *const keys[] = {"retry_on", "num_retries", "per_try_timeout", NULL};
    return has_any(node, keys);
}

bool envoy_fits(const struct yaml_node *document)
{
    static const char *const lists[] = {"virtual_hosts", "routes",    "clusters",
                                        "configs",       "resources", "listeners"};
    static const char *const marks[] = {"routes", "route", "filter_chains", "virtual_hosts", NULL};
    const struct yaml_node *resources = import_find(document, "static_resources");
    bool is_fit = import_length(resources) > 0 ||
                  import_length(import_find(document, "dynamic_resources")) > 0 ||
                  import_find(import_find(document, "route_config"), "virtual_hosts") != NULL ||
                  is_action(import_find(document, "route")) || has_policy(document) ||
                  is_retry_policy(import_find(document, "retry_policy"));
    for (uint32_t i = 0; i <= ARRAY_COUNT(lists) && !is_fit; i++) {
        const struct yaml_node *list =
            i < ARRAY_COUNT(lists) ? import_find(document, lists[i]) : document;
        for (uint32_t j = 0; j < import_length(list) && list->kind == YAML_SEQUENCE; j++) {
            const struct yaml_node *item = list->items[j];
            is_fit = is_fit || has_any(item, marks) || is_cluster(item) ||
                     strstr(import_peek(item, "@type"), "/envoy.") != NULL;
        }
    }
    return is_fit;
}

static void look(struct search *search, const struct yaml_node *node, const struct yaml_node *host)
{
    const struct route route = {import_find(node, "route"), host};
    if (is_action(route.action) && import_find(node, "action") == NULL) {
        vec_append(&search->routes, &route);
        return;
    }
    if (is_cluster(node)) {
        vec_append(&search->clusters, &node);
        return;
    }
    for (uint32_t i = 0; i < node->count; i++) {
        /* The cluster manager has an outlier_detection too, for its event log. */
        if (node->items[i] != import_find(node, "cluster_manager")) {
            look(search, node->items[i], import_find(node, "routes") != NULL ? node : host);
        }
    }
}

/* -------------------------------------------------------------------------------------- routes */

static void put_defaults(struct outline *client)
{
    struct outline *retry = outline_at(client, "retry");
    outline_put(client, "deadline", "15s", "Envoy's default (route_components.proto)");
    outline_put(client, "timeout", "none", "Envoy's default per try (route_components.proto)");
    outline_put(client, "route", "round-robin", "Envoy's default (cluster.proto)");
    outline_put(retry, "preset", "envoy", "Envoy's default backoff and circuit breakers");
    outline_put(retry, "maxAttempts", "1", "Envoy retries only for retry_on (retry_state_impl.cc)");
}

static void put_predicates(struct import *import, const struct yaml_node *policy,
                           struct outline *retry)
{
    const struct yaml_node *predicates = import_list(import, policy, "retry_host_predicate");
    for (uint32_t i = 0; i < import_length(predicates); i++) {
        const struct yaml_node *name = import_find(predicates->items[i], "name");
        if (import_choice(import, name, "envoy.retry_host_predicates.previous_hosts") == 0 &&
            outline_find(retry, "elsewhere") == NULL) {
            import_put(import, retry, "elsewhere", "true", name);
            import_ignore(import, policy, "host_selection_retry_max_attempts");
        }
    }
}

/* A route's own policy replaces that of its virtual host as a whole. */
static void put_route(struct import *import, const struct route *route, struct outline *client)
{
    const struct yaml_node *policy = import_mapping(import, route->action, "retry_policy");
    struct outline *retry = outline_at(client, "retry");
    policy = policy != NULL ? policy : import_mapping(import, route->host, "retry_policy");
    proxy_put_timeout(import, client, "deadline", import_find(route->action, "timeout"));
    proxy_put_timeout(import, client, "timeout", import_find(policy, "per_try_timeout"));
    proxy_put_conditions(import, retry, import_find(policy, "retry_on"),
                         import_list(import, policy, "retriable_status_codes"));
    if (outline_find(retry, "retryOn") == NULL) {
        if (policy != NULL) {
            import_miss(import, policy, "no condition in retry_on applies, so nothing is retried");
            outline_at(retry, "maxAttempts")->origin = policy;
        }
        return;
    }
    outline_put(retry, "maxAttempts", "2", "Envoy's default is 1 retry (route_components.proto)");
    proxy_put_retries(import, retry, policy);
    put_predicates(import, policy, retry);
}

/* The route's cluster, or the first of its weighted clusters; "" if a header selects it. */
static const char *target_of(const struct yaml_node *action)
{
    const struct yaml_node *weighted =
        import_find(import_find(action, "weighted_clusters"), "clusters");
    return import_length(weighted) > 0 ? import_peek(weighted->items[0], "name")
                                       : import_peek(action, "cluster");
}

static void read_route(struct import *import, const struct search *search, uint32_t index)
{
    const struct route *route = vec_at(&search->routes, index);
    const char *name = target_of(route->action);
    struct outline *client = import_client(import, search->routes.count == 1 ? NULL
                                                   : *name == '\0'           ? "route"
                                                                             : name);
    put_defaults(client);
    put_route(import, route, client);
    import_ignore(import, route->action, "cluster");
    import_miss(import, import_find(route->action, "weighted_clusters"),
                "the load has the settings of the first cluster only");
    for (uint32_t i = 0; i < search->clusters.count; i++) {
        const struct yaml_node *cluster = *(const struct yaml_node **)vec_at(&search->clusters, i);
        if (*name == '\0' || strcmp(import_peek(cluster, "name"), name) != 0) {
            continue;
        }
        proxy_put_cluster(import, client, cluster);
        for (uint32_t j = 0; j < index && import_find(cluster, "circuit_breakers") != NULL; j++) {
            if (strcmp(target_of(((struct route *)vec_at(&search->routes, j))->action), name) ==
                0) {
                import_note(import,
                            "In Envoy, the routes to the cluster '%s' share its limits. Here each "
                            "load has these limits for itself.",
                            name);
            }
        }
        break;
    }
}

/* A limit on retries suggests that the missing routes have a retry policy. */
static void assume_retries(struct outline *client)
{
    struct outline *retry = outline_at(client, "retry");
    const struct outline *most = outline_find(outline_at(client, "limits"), "maxRetries");
    if (most != NULL || outline_find(retry, "budget") != NULL) {
        outline_put(retry, "maxAttempts", "2", "placeholder: the cluster limits retries");
    }
}

static void read_clusters(struct import *import, const struct search *search)
{
    const struct yaml_node *const *clusters = search->clusters.items;
    const bool is_transport =
        strstr(import->text, "http_connection_manager") == NULL &&
        (strstr(import->text, "tcp_proxy") != NULL || strstr(import->text, "udp_proxy") != NULL);
    uint32_t count = 0;
    for (uint32_t i = 0; i < search->clusters.count; i++) {
        count += has_policy(clusters[i]) ? 1 : 0;
    }
    for (uint32_t i = 0; i < search->clusters.count; i++) {
        const char *name = import_peek(clusters[i], "name");
        bool is_used = false;
        for (uint32_t j = 0; j < search->routes.count && !is_used; j++) {
            const struct route *route = vec_at(&search->routes, j);
            is_used = *name != '\0' && strcmp(target_of(route->action), name) == 0;
        }
        if (search->routes.count > 0 && !is_used) {
            import_miss(import, clusters[i], "no imported route uses the cluster '%s'", name);
        } else if (search->routes.count == 0 && has_policy(clusters[i])) {
            struct outline *client = import_client(import, count == 1 ? NULL : name);
            put_defaults(client);
            if (is_transport) {
                outline_put(client, "deadline", "none",
                            "a TCP or UDP proxy has no request timeout");
            } else {
                import_note(import, "The file has no HTTP routes, so the timeouts and retries are "
                                    "Envoy's defaults for a route.");
            }
            proxy_put_cluster(import, client, clusters[i]);
            assume_retries(client);
        }
    }
}

void envoy_read(struct import *import, const struct yaml_node *documents)
{
    struct search search;
    vec_init(&search.routes, sizeof(struct route), UINT32_MAX);
    vec_init(&search.clusters, sizeof(const struct yaml_node *), UINT32_MAX);
    for (uint32_t i = 0; i < documents->count; i++) {
        const struct route fragment = {documents->items[i], NULL};
        const uint32_t known = search.routes.count;
        look(&search, fragment.action, NULL);
        if (search.routes.count == known && is_action(fragment.action)) {
            vec_append(&search.routes, &fragment);
        }
    }
    for (uint32_t i = 0; i < search.routes.count; i++) {
        read_route(import, &search, i);
    }
    read_clusters(import, &search);
    import_ignore_below(import, documents,
                        "admin|node|name|@type|address|domains|match|stat_prefix|codec_type|"
                        "access_log|transport_socket|tracing|metadata|decorator|version_info|"
                        "last_updated|type|dns_lookup_family|stats_config|cluster_name");
    vec_release(&search.clusters);
    vec_release(&search.routes);
}
