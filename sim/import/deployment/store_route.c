/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A proxy listens on the port of a store, but has the image of none. */
#include "sim/import/deployment/store_route.h"

#include "sim/input/convert.h"

#include <string.h>

#define PROXIES      "*nginx*|*proxy*|*traefik*|*caddy*|*envoy*"
#define POOLERS      "*pool*|*bouncer*|*pgcat*|*odyssey*|*nutcracker*"
#define MONITORING   "*exporter*|*prometheus*|*vmagent*|*telegraf*"
#define DEFAULT_SAVE "3600 1 300 100 60 10000"

static bool is_named(const struct service *service, const char *patterns)
{
    return web_matches(service->name, patterns) ||
           web_matches(convert_text(service->group, "options.image"), patterns);
}

bool store_route_is_proxy(const struct service *service)
{
    return is_named(service, PROXIES) && !store_route_is_monitoring(service);
}

bool store_route_is_monitoring(const struct service *service)
{
    return is_named(service, MONITORING);
}

static bool is_forwarder(const struct service *service)
{
    return service->store.is_by_port && is_named(service, PROXIES "|" POOLERS);
}

/* The first server that it calls, or else the only one. NULL: it is no proxy. */
static struct service *server_of(const struct deployment *deployment, const struct service *proxy)
{
    const bool lacks_login = proxy->store.kind == STORE_POSTGRES && proxy->store.password == NULL;
    struct service *found = NULL;
    uint32_t count = 0;
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        struct service *server = &deployment->services[i];
        if (server == proxy || server->store.kind != proxy->store.kind ||
            server->store.primary != NULL || server->store.pools != NULL || is_forwarder(server)) {
            continue;
        }
        if ((proxy->callees & dependencies_bit(deployment, server)) != 0 &&
            (lacks_login || is_forwarder(proxy))) {
            return server;
        }
        found = server;
        count++;
    }
    return count == 1 && is_forwarder(proxy) ? found : NULL;
}

void store_route_link(struct deployment *deployment)
{
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        struct service *proxy = &deployment->services[i];
        struct store *store = &proxy->store;
        struct service *server = store->pools != NULL ? deployment_find(deployment, store->pools)
                                 : store->is_by_port  ? server_of(deployment, proxy)
                                                      : NULL;
        if (server == NULL) {
            continue;
        }
        const bool writes = !deployment->is_curve && !proxy->has_failed_load &&
                            (server->proxy == NULL || server->proxy == proxy);
        if (writes != (server->proxy == proxy)) {
            server->proxy = writes ? proxy : NULL;
            deployment->has_new_stores = true;
        }
        store->user = server->store.user;
        store->password = server->store.password;
        store->database = server->store.database;
        store->pools = server->name;
        store->unmounted = NULL;
        store->volatile_because = writes ? server->store.volatile_because : "it is a pooler";
    }
}

static const char *command(struct arena *arena, const char *start, const char *last)
{
    return arena_printf(arena, "%s$%zu\r\n%s\r\n", start, strlen(last), last);
}

/* The value in the reply to CONFIG GET, or NULL. */
static const char *setting(struct arena *arena, const char *reply, const char *name)
{
    const char *at = strstr(reply, arena_printf(arena, "\n%s\r\n$", name));
    at = at != NULL ? strchr(strchr(at, '$'), '\n') : NULL;
    return at != NULL ? arena_strndup(arena, at + 1, strcspn(at + 1, "\r")) : NULL;
}

static void ask_redis(struct deployment *deployment, struct service *service,
                      struct survey_visit *visit)
{
    struct arena *arena = deployment->arena;
    struct store *store = &service->store;
    const char *request = arena_printf(
        arena, "%s%s%s",
        store->password != NULL ? command(arena, "*2\r\n$4\r\nAUTH\r\n", store->password) : "",
        command(arena, "*2\r\n$4\r\nINFO\r\n", "replication"),
        command(arena, "*3\r\n$6\r\nCONFIG\r\n$3\r\nGET\r\n", "*"));
    const char *primary = "";
    uint32_t primary_index = 0;
    uint32_t count = 0;
    uint32_t replicas = 0;
    for (uint32_t i = 0; i < visit->survey->node_count; i++) {
        const struct survey_node *node = &visit->survey->nodes[i];
        if (strcmp(node->group, service->name) == 0) {
            const char *reply =
                visit
                    ->send(visit, node, store->port != 0 ? store->port : store->default_port,
                           store->uses_tls, request)
                    .data;
            if (strstr(reply, "role:master") != NULL) {
                primary = reply;
                primary_index = count;
            }
            replicas += strstr(reply, "role:slave") != NULL;
            count++;
        }
    }
    const char *save = setting(arena, primary, "save");
    if (save != NULL && store->volatile_because != NULL) {
        store->volatile_because = store_why_volatile(setting(arena, primary, "maxmemory-policy"),
                                                     setting(arena, primary, "appendonly"),
                                                     strcmp(save, DEFAULT_SAVE) != 0 ? save : NULL);
        deployment->has_new_stores |= store->volatile_because == NULL;
    }
    if (*primary != '\0' && replicas > 0 && replicas + 1 == count && service->pod != NULL &&
        !service->has_replicas) {
        service->has_replicas = deployment->has_new_stores = true;
        service->primary_service =
            service->primary_pod == primary_index ? service->primary_service : NULL;
    }
}

void store_route_ask(struct deployment *deployment, struct survey_visit *visit)
{
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        struct service *service = &deployment->services[i];
        if (service->store.kind == STORE_REDIS && service->store.pools == NULL) {
            ask_redis(deployment, service, visit);
        }
    }
}
