/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A load that fails for an unknown reason stays in the plan, so that the verdict is not PASS. A
 * load is dropped only if squall's client is the wrong one, and the scenario then names the gap. */
#include "sim/import/deployment/deployment.h"

#include "sim/base/base.h"
#include "sim/base/node_set.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/import/deployment/store_route.h"
#include "sim/input/convert.h"
#include "sim/input/yaml_text.h"

#include <stdlib.h>
#include <string.h>

#define SENTINEL_PORT  26379
#define HTTP_NOT_FOUND 404
#define HTTP_PORT      80

#define CONSOLES "phpmyadmin|adminer|pgadmin4|pgweb|mongo-express|redis-commander|redisinsight"

static const uint16_t tls_ports[] = {443, 8443, 9443};

/* The usual ports of TLS, debuggers and other protocols than HTTP. */
static const uint16_t other_ports[] = {
    21,   22,   25,   53,   389,  443,  465,  587,  636,   993,   1025,  1433,  1521,  1883, 2181,
    2222, 2345, 2379, 2380, 3306, 4222, 4369, 5005, 5432,  5671,  5672,  5678,  6379,  6432, 7687,
    8443, 8600, 9042, 9092, 9229, 9230, 9300, 9443, 11211, 26379, 27017, 29092, 33060, 50051};

static bool has_port(const uint16_t *ports, uint32_t count, uint16_t port)
{
    for (uint32_t i = 0; i < count; i++) {
        if (ports[i] == port) {
            return true;
        }
    }
    return false;
}

/* An absent text matches nothing. */
static bool matches(const char *left, const char *right)
{
    return left != NULL && right != NULL && strcmp(left, right) == 0;
}

/* --------------------------------------------------------------------------------- HTTP guesses */

/* The health check's port goes first, and then port 80. */
static void add_port(struct service *service, uint16_t port)
{
    if (has_port(other_ports, ARRAY_COUNT(other_ports), port) ||
        has_port(service->ports, service->port_count, port) ||
        service->port_count == SURVEY_PORTS_MAX) {
        return;
    }
    service->ports[service->port_count++] = port;
    if (port == HTTP_PORT || (port == service->health_port && service->ports[0] != HTTP_PORT)) {
        service->ports[service->port_count - 1] = service->ports[0];
        service->ports[0] = port;
    }
}

uint16_t deployment_http_port(const struct service *service, const struct survey_node *node)
{
    struct service listener = {.health_port = service->health_port};
    for (uint32_t i = 0; i < node->port_count; i++) {
        add_port(&listener, node->ports[i]);
    }
    return listener.ports[0];
}

/* Splits a URL of the service itself, with or without "http://". NULL: it is another text. */
static const char *path_of_url(const struct service *service, const char *url, uint16_t *port)
{
    const char *const hosts[] = {"localhost", "127.0.0.1", "0.0.0.0", service->name,
                                 service->host != NULL ? service->host : service->name};
    const bool has_scheme = text_glob("http://*", url);
    url += has_scheme ? strlen("http://") : 0;
    const size_t length = strcspn(url, ":/");
    for (uint32_t i = 0; i < ARRAY_COUNT(hosts); i++) {
        if (strlen(hosts[i]) == length && strncmp(url, hosts[i], length) == 0 &&
            (has_scheme || strchr(url, '/') != NULL)) {
            *port = url[length] == ':' ? (uint16_t)strtoul(url + length + 1, NULL, 10) : HTTP_PORT;
            return strchr(url, '/') != NULL ? strchr(url, '/') : "/";
        }
    }
    return NULL;
}

/* The URL in a string of a script, whose quotes store_words would drop. "": there is none. */
static const char *quoted_url(const struct yaml_node *test, struct arena *arena)
{
    const char *text =
        convert_text(test != NULL && test->count > 0 ? test->items[test->count - 1] : test, "");
    const char *url = strstr(text, "http://");
    return url != NULL && url > text && strchr("'\"`", url[-1]) != NULL
               ? arena_strndup(arena, url, strcspn(url, "'\"`\\"))
               : "";
}

static void read_health_check(struct service *service, struct arena *arena)
{
    const struct yaml_node *check = yaml_find(yaml_find(service->group, "options"), "healthcheck");
    const char *quoted = quoted_url(yaml_find(check, "test"), arena);
    for (const char **word = store_words(yaml_find(check, "test"), arena); *word != NULL; word++) {
        const char *url = strstr(*word, "http://") != NULL ? strstr(*word, "http://") : *word;
        url = *quoted != '\0' && strncmp(url, quoted, strlen(quoted)) == 0 ? quoted : url;
        uint16_t port = 0;
        const char *path =
            path_of_url(service, arena_strndup(arena, url, strcspn(url, "'\" )")), &port);
        if (path != NULL && web_is_plain_path(path) && port != 0) {
            service->health_port = port;
            service->health_path = path;
            return;
        }
    }
}

static void read_probes(struct service *service)
{
    static const char *const keys[] = {"livenessProbe", "readinessProbe"}; /* the last one wins */
    for (uint32_t i = 0; i < ARRAY_COUNT(keys); i++) {
        const struct yaml_node *probe = yaml_find(yaml_find(service->group, "options"), keys[i]);
        if (web_is_plain_path(yaml_text_at(probe, "path"))) {
            service->health_port = (uint16_t)strtoul(yaml_text_at(probe, "port"), NULL, 10);
            service->health_path = yaml_text_at(probe, "path");
        }
    }
}

static void guess_requests(struct service *service)
{
    const bool has_path = service->port_count > 0 && service->ports[0] == service->health_port;
    service->request_count = 0;
    if (service->port_count > 0) {
        service->requests[service->request_count++] = (struct service_request){.path = "/"};
    }
    if (has_path && strcmp(service->health_path, "/") != 0) {
        service->requests[service->request_count++] =
            (struct service_request){.path = service->health_path};
    }
}

/* -------------------------------------------------------------------------- loads and clusters */

static bool has_sentinel(const struct deployment *deployment)
{
    bool is_found = false;
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        is_found |= deployment->services[i].store.is_sentinel;
    }
    return is_found;
}

/* Do the nodes of a store's group replicate one another? In a StatefulSet of Redis, a script
 * usually chooses the primary, and Sentinel shows that there is one. */
static bool shares_data(const struct deployment *deployment, const struct service *service)
{
    const struct store *store = &service->store;
    return store->members != NULL || store->primary != NULL || store->pools != NULL ||
           service->has_replicas || service->primary_service != NULL ||
           matches(yaml_find_text(service->group, "nodes"), "1") ||
           (service->pod != NULL && store->kind == STORE_REDIS && has_sentinel(deployment));
}

bool deployment_is_console(const struct deployment *deployment, const struct service *service)
{
    return web_matches(store_image_name(yaml_find(service->group, "options"), deployment->arena),
                       CONSOLES);
}

/* The requests of a database's console would reach it in place of the application's. */
static bool is_extra_console(const struct deployment *deployment, const struct service *service)
{
    bool is_found = false;
    for (uint32_t i = 0;
         i < deployment->service_count && deployment_is_console(deployment, service); i++) {
        const struct service *other = &deployment->services[i];
        is_found |= other->port_count > 0 && !other->store.is_server &&
                    !deployment_is_console(deployment, other);
    }
    return is_found;
}

/* NULL: the service gets a load. */
static const char *why_no_load(const struct deployment *deployment, const struct service *service)
{
    const struct store *store = &service->store;
    const char *hidden = service->pod == NULL ? "it publishes no port"
                         : service->aliases == NULL
                             ? "no Service exposes it"
                             : "only the outermost Services get one, such as those of an Ingress";
    if (service->is_job) {
        return "it is a job";
    }
    if (is_extra_console(deployment, service)) {
        return "it is a console for administrators";
    }
    if (store->protocol == NULL && service->is_unreachable) {
        return "Docker publishes no port on an internal network";
    }
    if (store->protocol == NULL) {
        return !service->is_public        ? hidden
               : service->port_count == 0 ? "none of its ports is a likely HTTP port"
                                          : NULL;
    }
    if (store->primary != NULL && (store->kind != STORE_REDIS || !has_sentinel(deployment))) {
        return "it is a replica";
    }
    const struct service *primary = deployment_find(deployment, store->primary);
    primary = primary != NULL ? primary : service; /* whose load a replica shares */
    if (primary->proxy != NULL &&
        (primary->proxy->is_public || primary->store.volatile_because == NULL)) {
        return arena_printf(deployment->arena, "clients reach it through %s", primary->proxy->name);
    }
    if (!shares_data(deployment, service)) {
        return service->pod != NULL ? "squall cannot tell whether its pods share their data"
                                    : "its replicas do not share their data";
    }
    return primary->store.volatile_because != NULL && !primary->is_public ? hidden : NULL;
}

/* True if one client would use both services, and fail over between them. No HTTP client does. */
static bool serves_with(const struct service *one, const struct service *other)
{
    if (one->no_load != NULL || other->no_load != NULL || one->pod != NULL ||
        !matches(one->store.protocol, other->store.protocol)) {
        return false;
    }
    return matches(one->store.members, other->store.members) ||
           matches(one->store.primary, other->name) || matches(other->store.primary, one->name) ||
           matches(one->store.primary, other->store.primary);
}

/* A load goes to a whole cluster. So a cluster that was found by its names stays one only if its
 * members all serve the same load, or none. */
static const char *cluster_of(const struct deployment *deployment, const struct service *service)
{
    const struct service *first = NULL;
    bool is_as_found = service->found_cluster != NULL;
    uint32_t partners = 0;
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *other = &deployment->services[i];
        const bool is_partner = other == service || serves_with(service, other);
        const bool are_idle = service->no_load != NULL && other->no_load != NULL;
        first = first == NULL && is_partner ? other : first;
        partners += is_partner;
        is_as_found &= matches(service->found_cluster, other->found_cluster)
                           ? is_partner || are_idle
                           : other == service || !is_partner;
    }
    if (is_as_found || partners == 1) {
        return is_as_found ? service->found_cluster : NULL;
    }
    return arena_printf(deployment->arena, "%s-cluster", first->name);
}

/* A proxy passes each request on once. A monitor sends fewer, and a status page more. */
static bool forwards_to(const struct deployment *deployment, const struct service *proxy,
                        const struct service *member)
{
    int64_t calls = 0;
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *other = &deployment->services[i];
        if (matches(other->found_cluster, member->found_cluster) &&
            matches(other->caller, proxy->name)) {
            calls += other->calls;
        }
    }
    return matches(member->caller, proxy->name) && 2 * calls < 3 * proxy->requests_received &&
           4 * calls >= 3 * (int64_t)SURVEY_HTTP_RATE * SURVEY_SECONDS;
}

/* Without a survey, the name and a dependency stand for the calls. */
static bool is_proxy_of(const struct deployment *deployment, const struct service *proxy,
                        const struct service *member)
{
    const struct yaml_node *after = yaml_find(yaml_find(proxy->group, "options"), "after");
    return proxy->no_load == NULL && proxy->store.protocol == NULL &&
           proxy->found_cluster == NULL &&
           (deployment->will_survey
                ? forwards_to(deployment, proxy, member)
                : store_route_is_proxy(proxy) && yaml_find(after, member->name) != NULL);
}

/* Users reach numbered web servers through their proxy, even if each publishes a port. */
static void leave_to_proxy(const struct deployment *deployment, struct service *service)
{
    const bool may_be_behind =
        service->store.protocol == NULL && service->found_cluster != NULL && !service->is_pasted;
    for (uint32_t i = 0; i < deployment->service_count && may_be_behind && service->no_load == NULL;
         i++) {
        const struct service *proxy = &deployment->services[i];
        if (is_proxy_of(deployment, proxy, service)) {
            service->no_load =
                arena_printf(deployment->arena, "users reach it through %s", proxy->name);
        }
    }
}

static void plan_clusters(struct deployment *deployment)
{
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        leave_to_proxy(deployment, &deployment->services[i]);
    }
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        deployment->services[i].cluster = cluster_of(deployment, &deployment->services[i]);
    }
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        struct service *service = &deployment->services[i];
        if (service->no_load == NULL && service->store.primary != NULL &&
            service->cluster == NULL) {
            service->no_load = "it is a replica";
        }
    }
}

/* The service that stands for the load of a cluster: its primary, or else its first member. */
static const struct service *leader_of(const struct deployment *deployment,
                                       const struct service *service)
{
    const struct service *leader = NULL;
    for (uint32_t i = 0; i < deployment->service_count && service->cluster != NULL; i++) {
        const struct service *other = &deployment->services[i];
        if (matches(other->cluster, service->cluster) &&
            (leader == NULL || (leader->store.primary != NULL && other->store.primary == NULL))) {
            leader = other;
        }
    }
    return leader != NULL ? leader : service;
}

bool deployment_leads_load(const struct deployment *deployment, const struct service *service)
{
    return service->no_load == NULL && leader_of(deployment, service) == service;
}

const char *deployment_survey_load(const struct deployment *deployment,
                                   const struct service *service, uint32_t request)
{
    return arena_printf(deployment->arena, "load-%u-%u",
                        (uint32_t)(leader_of(deployment, service) - deployment->services), request);
}

static bool lists(const struct yaml_node *node, const char *text)
{
    bool is_found = node != NULL && matches(node->text, text);
    for (uint32_t i = 0; node != NULL && i < node->count; i++) {
        is_found |= matches(node->items[i]->text, text);
    }
    return is_found;
}

/* A replica may name its primary by an alias, a container's name or a fixed address. */
static const char *service_named(const struct deployment *deployment, const char *host)
{
    for (uint32_t i = 0; i < deployment->service_count && host != NULL; i++) {
        const struct yaml_node *options = yaml_find(deployment->services[i].group, "options");
        const struct yaml_node *networks = yaml_find(options, "networks");
        bool is_named = lists(yaml_find(options, "containerName"), host) ||
                        lists(yaml_find(options, "hostname"), host) ||
                        lists(yaml_find(options, "aliases"), host);
        for (uint32_t k = 0; networks != NULL && k < networks->count; k++) {
            is_named |= lists(networks->items[k], host);
        }
        if (is_named) {
            return deployment->services[i].name;
        }
    }
    return host;
}

/* The nodes of a Redis Cluster do not name each other, but the command that creates it does. A
 * single command may leave out nodes that join later, so it separates nothing. */
static void separate_redis_clusters(struct deployment *deployment)
{
    const uint32_t count = deployment->service_count;
    uint32_t *numbers = arena_alloc_array(deployment->arena, count + 1, sizeof(*numbers));
    uint32_t number = 0;
    for (uint32_t i = 0; i < count; i++) {
        bool creates = false;
        for (const char **word = store_command(deployment->services[i].group, deployment->arena);
             word[0] != NULL; word++) {
            if (matches(word[0], "--cluster")) {
                creates = matches(word[1], "create");
                number += creates;
            }
            const char *name = service_named(
                deployment, arena_strndup(deployment->arena, *word, strcspn(*word, ":")));
            for (uint32_t k = 0; k < count && creates && strchr(*word, ':') != NULL; k++) {
                numbers[k] = matches(name, deployment->services[k].name) ? number : numbers[k];
            }
        }
    }
    for (uint32_t i = 0; i < count && number > 1; i++) {
        struct store *store = &deployment->services[i].store;
        if (store->kind == STORE_REDIS && store->members != NULL) {
            store->members = arena_printf(deployment->arena, "%u", numbers[i]);
        }
    }
}

void deployment_init(struct deployment *deployment, const struct yaml_node *groups,
                     struct arena *arena)
{
    const uint32_t count = groups != NULL ? groups->count : 0;
    *deployment = (struct deployment){
        .arena = arena,
        .services = arena_alloc_array(arena, count + 1, sizeof(struct service)),
        .service_count = count,
    };
    for (uint32_t i = 0; i < count; i++) {
        const struct yaml_node *group = groups->items[i];
        struct service *service = &deployment->services[i];
        const char *one_shot = yaml_find_text(yaml_find(group, "options"), "oneShot");
        *service = (struct service){
            .name = yaml_find_text(group, "name"),
            .group = group,
            .found_cluster = yaml_find_text(group, "cluster"),
            .store = store_of(group, arena),
            .pod = yaml_find_text(yaml_find(group, "options"), "pod"),
            .is_job = matches(one_shot, "true") || matches(one_shot, "setup"),
        };
        deployment->has_pods |= service->pod != NULL;
        read_health_check(service, arena);
        read_probes(service);
    }
    for (uint32_t i = 0; i < count; i++) {
        struct store *store = &deployment->services[i].store;
        const struct yaml_node *links =
            yaml_find(yaml_find(deployment->services[i].group, "options"), "links");
        const char *linked = store->primary != NULL ? yaml_find_text(links, store->primary) : NULL;
        store->primary = service_named(deployment, linked != NULL ? linked : store->primary);
    }
    separate_redis_clusters(deployment);
}

/* Recognizes a store in an unknown image by its port, unless the service may speak HTTP. */
static bool find_store(const struct deployment *deployment, struct service *service, uint16_t port)
{
    const struct store store = store_on_port(service->group, port, deployment->arena);
    const bool is_found = store.protocol != NULL && service->store.protocol == NULL &&
                          !service->store.is_sentinel && service->port_count == 0;
    service->store = is_found ? store : service->store;
    return is_found;
}

struct service *deployment_find(const struct deployment *deployment, const char *name)
{
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        if (matches(deployment->services[i].name, name)) {
            return &deployment->services[i];
        }
    }
    return NULL;
}

void deployment_publish(struct deployment *deployment, const char *name, uint16_t port)
{
    struct service *service = deployment_find(deployment, name);
    if (service != NULL) {
        service->is_public = true;
        service->is_published = true;
        service->store.is_sentinel |= port == SENTINEL_PORT;
        add_port(service, port);
        if (service->tls_port == 0 && has_port(tls_ports, ARRAY_COUNT(tls_ports), port)) {
            service->tls_port = port;
        }
        (void)find_store(deployment, service, port);
    }
}

void deployment_add_route(struct deployment *deployment, const char *name,
                          struct service_route route)
{
    struct service *service = deployment_find(deployment, name);
    bool is_new = service != NULL && service->route_count < SERVICE_ROUTES_MAX;
    for (uint32_t i = 0; is_new && i < service->route_count; i++) {
        const struct service_route *old = &service->routes[i];
        is_new = !matches(old->path, route.path) ||
                 (old->host != route.host && !matches(old->host, route.host));
    }
    if (is_new) {
        service->routes[service->route_count++] = route;
        service->host = service->host != NULL ? service->host : route.host;
    }
}

void deployment_hide(struct deployment *deployment, const char *name)
{
    struct service *service = deployment_find(deployment, name);
    if (service != NULL) {
        service->is_unreachable = true;
    }
}

/* In a deployment that publishes no HTTP port, users call the services that nothing depends on. */
static bool is_front(const struct deployment *deployment, const struct service *service)
{
    bool is_found = service->store.protocol == NULL && !service->is_job && !service->is_public &&
                    (service->pod == NULL || matches(service->pod, service->name));
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *other = &deployment->services[i];
        const struct yaml_node *after = yaml_find(yaml_find(other->group, "options"), "after");
        is_found &=
            (other->is_job || yaml_find(after, service->name) == NULL) &&
            !(other->is_published && other->store.protocol == NULL && other->port_count > 0);
    }
    return is_found;
}

void deployment_use_tls(struct service *service, uint16_t port)
{
    service->uses_tls = true;
    service->ports[0] = port;
    service->port_count = 1;
}

static void plan_load(const struct deployment *deployment, struct service *service)
{
    if (service->port_count == 0 && service->tls_port != 0 && !service->store.is_server) {
        deployment_use_tls(service, service->tls_port);
    }
    service->is_public |= service->port_count > 0;
    service->no_load = why_no_load(deployment, service);
    guess_requests(service);
}

/* The clients of a Sentinel learn the addresses of Redis' pods, so those need no Service. */
static bool is_behind_sentinel(const struct deployment *deployment, const struct service *service)
{
    bool is_found = false;
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        is_found |= deployment->services[i].store.is_sentinel && deployment->services[i].is_public;
    }
    return is_found && service->pod != NULL && service->store.kind == STORE_REDIS &&
           !matches(yaml_find_text(service->group, "nodes"), "1");
}

void deployment_guess(struct deployment *deployment)
{
    dependencies_read(deployment);
    store_route_link(deployment);
    deployment->has_new_stores = false;
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        struct service *service = &deployment->services[i];
        service->is_public |= is_behind_sentinel(deployment, service);
        if (service->store.kind == STORE_REDIS && has_sentinel(deployment)) {
            service->primary_service = NULL; /* the primary moves */
        }
        if (service->health_port != 0 && is_front(deployment, service)) {
            add_port(service, service->health_port);
        }
    }
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        plan_load(deployment, &deployment->services[i]);
    }
    plan_clusters(deployment);
}

/* ------------------------------------------------------------------------------------- surveys */

static const struct survey_load *load_of(const struct deployment *deployment,
                                         const struct service *service, uint32_t request)
{
    static const struct survey_load none = {.location = "", .title = "", .body = "", .end = ""};
    const char *name = deployment_survey_load(deployment, service, request);
    for (uint32_t i = 0; i < deployment->survey.load_count; i++) {
        if (matches(deployment->survey.loads[i].name, name)) {
            return &deployment->survey.loads[i];
        }
    }
    return &none;
}

/* All nodes of the service in one. */
static struct survey_node node_of(const struct survey *survey, const struct service *service)
{
    struct survey_node all = {0};
    for (uint32_t i = 0; i < survey->node_count; i++) {
        const struct survey_node *node = &survey->nodes[i];
        if (matches(node->group, service->name)) {
            all = all.group == NULL ? *node : all;
            all.was_never_healthy &= node->was_never_healthy;
            all.is_follower &= node->is_follower;
            all.has_failed |= node->has_failed;
            all.has_completed &= node->has_completed;
            all.has_data_outside_volumes |= node->has_data_outside_volumes;
            all.sent_bad_reply |= node->sent_bad_reply;
            all.is_loopback_only |= node->is_loopback_only;
            all.has_rejected_login |= node->has_rejected_login;
        }
    }
    return all;
}

/* True if the request follows a redirect. */
static bool learn_response(const struct service *service, struct service_request *request,
                           const struct survey_load *load, struct arena *arena)
{
    uint16_t port = 0;
    const bool is_relative = load->location[0] != '\0' && !text_glob("//*", load->location) &&
                             load->location[strcspn(load->location, ":/?")] != ':';
    const char *path = is_relative ? web_resolve(arena, load->location, request->path)
                                   : path_of_url(service, load->location, &port);
    if (load->status / 100 == 3 && path != NULL && web_is_plain_path(path) &&
        !matches(path, request->path) && request->redirects < SERVICE_REDIRECTS_MAX) {
        *request = (struct service_request){.path = path, .redirects = request->redirects + 1};
        return true;
    }
    request->status = load->status;
    request->body_bytes = load->body_bytes;
    request->end = load->end[0] != '\0' ? load->end : NULL;
    request->body = load->body[0] != '\0' ? load->body : NULL;
    request->title = load->title[0] != '\0' ? load->title : NULL;
    return false;
}

/* Moves on to the next port on which the service listens. False: there is none. */
static bool try_next_port(struct service *service, const struct survey_node *node)
{
    for (uint32_t i = 1; i < service->port_count; i++) {
        if (has_port(node->ports, node->port_count, service->ports[i])) {
            service->port_count -= i;
            memmove(service->ports, service->ports + i, service->port_count * sizeof(uint16_t));
            guess_requests(service);
            return true;
        }
    }
    return false;
}

static bool learn_http(const struct deployment *deployment, struct service *service,
                       const struct survey_node *node)
{
    bool has_guesses = false;
    bool has_response = false;
    if (service->has_moved) {
        service->has_moved = false;
        guess_requests(service);
        return true;
    }
    for (uint32_t i = 0; i < service->request_count; i++) {
        const struct survey_load *load = load_of(deployment, service, i);
        has_response |= load->status != 0;
        has_guesses |= learn_response(service, &service->requests[i], load, deployment->arena);
    }
    service->is_confirmed = has_response && !has_guesses;
    if (service->is_confirmed && !service->is_published && service->request_count == 1 &&
        service->requests[0].status == HTTP_NOT_FOUND && service->found_count == 0 &&
        service->journeys == NULL) {
        service->no_load = "it publishes no port, and squall knows none of its pages";
        service->has_lost_load = true;
    }
    if (has_response || (!node->sent_bad_reply && deployment->survey.failure != NULL)) {
        return has_guesses;
    }
    /* A service that lacks its main port is broken, and its load must show that. */
    const uint16_t port = service->ports[0];
    if (!has_port(node->ports, node->port_count, port)) {
        service->closed_port = service->is_published ? port : 0;
        if (service->is_published && service->pod == NULL && service->awaited_port == 0 &&
            !service->was_awaited_in_vain && !node->has_completed && !node->is_loopback_only) {
            service->awaited_port = port;
            return true;
        }
    } else if (try_next_port(service, node)) {
        return true;
    }
    if (node->sent_bad_reply || (!service->is_published && node->is_loopback_only)) {
        service->no_load =
            arena_printf(deployment->arena, "port %u %s", port,
                         node->sent_bad_reply ? "does not speak HTTP" : "is open only on loopback");
        service->has_lost_load = true;
    }
    return node->sent_bad_reply; /* that failure may have ended the run */
}

static void learn_store(const struct deployment *deployment, struct service *service,
                        const struct survey_node *node)
{
    service->is_confirmed = load_of(deployment, service, 0)->succeeded > 0;
    if (service->is_confirmed) {
        return;
    }
    service->has_failed_load = deployment->survey.failure == NULL || node->sent_bad_reply;
    if (node->sent_bad_reply || node->has_rejected_login) {
        service->no_load = node->sent_bad_reply ? "it speaks another protocol than squall guessed"
                           : service->store.uses_tls
                               ? "it needs a client certificate in 'tlsCertificate', or other "
                                 "credentials than squall found"
                               : "it needs other credentials than squall found";
        service->has_lost_load = true;
    } else if (node->is_follower && service->cluster == NULL) {
        service->no_load = "it is a replica";
    }
}

/* Finds a store, or the front of the deployment, by the ports on which it listens. */
static bool learn_ports(const struct deployment *deployment, struct service *service,
                        const struct survey_node *node, bool is_in_front)
{
    for (uint32_t i = 0; i < node->port_count; i++) {
        if (find_store(deployment, service, node->ports[i])) {
            plan_load(deployment, service);
            return service->no_load == NULL;
        }
    }
    for (uint32_t i = 0; i < node->port_count && is_in_front; i++) {
        add_port(service, node->ports[i]);
    }
    return is_in_front && service->port_count > 0;
}

void deployment_learn_content(struct deployment *deployment, const struct survey *survey)
{
    struct deployment checked = *deployment;
    checked.survey = *survey;
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        struct service *service = &deployment->services[i];
        for (uint32_t k = 0; k < service->request_count * PAGE_CHECKS; k++) {
            const struct survey_load *load = load_of(&checked, service, k);
            if (load->succeeded > 0 && !load->has_wrong_content) {
                service->requests[k / PAGE_CHECKS].stable_checks |= 1U << k % PAGE_CHECKS;
            }
        }
    }
}

static bool is_health_awaited(const struct deployment *deployment, const struct service *service)
{
    bool is_found = false;
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct yaml_node *options = yaml_find(deployment->services[i].group, "options");
        is_found |= matches(yaml_find_text(yaml_find(options, "after"), service->name), "ready");
    }
    return is_found;
}

/* Drops the conditions of readiness that have ended the survey, and that Docker would not await.
 * True: there were some, so the survey shows nothing else. */
static bool learn_start(struct deployment *deployment, const struct survey *survey)
{
    bool has_dropped = false;
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        struct service *service = &deployment->services[i];
        const struct survey_node node = node_of(survey, service);
        if (service->awaited_port != 0 && service->closed_port != 0) {
            if (has_port(node.ports, node.port_count, service->awaited_port)) {
                service->closed_port = 0;
            } else {
                service->awaited_port = 0;
                service->was_awaited_in_vain = true;
                has_dropped = true;
            }
        }
        if (node.has_failed && node.was_never_healthy && !is_health_awaited(deployment, service)) {
            service->has_broken_health_check = true;
            has_dropped = true;
        }
    }
    return has_dropped;
}

/* True: a store has a new load. */
static bool replan_stores(struct deployment *deployment)
{
    bool has_guesses = false;
    store_route_link(deployment);
    for (uint32_t i = 0; i < deployment->service_count && deployment->has_new_stores; i++) {
        struct service *service = &deployment->services[i];
        const bool had_load = service->no_load == NULL;
        if (service->store.protocol != NULL && !service->has_lost_load &&
            !node_of(&deployment->survey, service).has_completed) {
            service->no_load = why_no_load(deployment, service);
            has_guesses |= service->no_load == NULL && (!had_load || !service->is_confirmed);
        }
    }
    deployment->has_new_stores = false;
    return has_guesses;
}

bool deployment_learn(struct deployment *deployment, const struct survey *survey)
{
    const bool is_first = deployment->survey.nodes == NULL;
    bool has_guesses = false;
    if (learn_start(deployment, survey)) {
        return true;
    }
    deployment->survey = *survey;
    dependencies_learn(deployment, survey);
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        struct service *service = &deployment->services[i];
        const struct survey_node node = node_of(survey, service);
        service->has_data_outside_volumes |= node.has_data_outside_volumes;
        service->caller = node.caller;
        service->calls = node.calls;
        service->requests_received = node.requests;
        /* A server that has exited is no job. Its load stays, and fails. */
        if (node.has_completed && service->pod == NULL && !service->is_public &&
            service->store.protocol == NULL) {
            service->refuser =
                service->is_job || memchr(node.callees, true, survey->node_count) != NULL
                    ? NULL
                    : node.refuser;
            service->is_job = service->refuser == NULL;
            service->no_load = why_no_load(deployment, service);
        } else if (node.has_completed && service->store.protocol != NULL) {
            service->no_load = NULL;
        } else if (service->no_load == NULL && service->store.protocol != NULL) {
            learn_store(deployment, service, &node);
        } else if (service->no_load == NULL) {
            has_guesses |= learn_http(deployment, service, &node);
        }
    }
    for (uint32_t i = 0; i < deployment->service_count && is_first; i++) {
        struct service *service = &deployment->services[i];
        const struct survey_node node = node_of(survey, service);
        has_guesses |= learn_ports(deployment, service, &node, is_front(deployment, service));
    }
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        struct service *service = &deployment->services[i];
        if (!service->is_public && service->port_count > 0) {
            plan_load(deployment, service);
        }
    }
    has_guesses |= replan_stores(deployment);
    plan_clusters(deployment);
    return has_guesses;
}
