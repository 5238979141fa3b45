/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/import/deployment/connection_cases.h"

#include <string.h>

/* A checksum of the keys that do not expire. Of a collection, it takes only the size, because the
 * order of the elements can differ between replicas. */
#define REDIS_DIGEST                                                                               \
    "local sizes = {string = 'GET', list = 'LLEN', set = 'SCARD', zset = 'ZCARD', hash = 'HLEN', " \
    "stream = 'XLEN'} local keys, sum = redis.call('KEYS', '*'), redis.sha1hex('') "               \
    "table.sort(keys) for _, key in ipairs(keys) do if redis.call('TTL', key) == -1 then sum = "   \
    "redis.sha1hex(sum .. key .. redis.call(sizes[redis.call('TYPE', key).ok] or 'EXISTS', key)) " \
    "end end return sum"

static bool is_called(const struct deployment *deployment, const struct service *service)
{
    bool is_found = false;
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *other = &deployment->services[i];
        is_found |= other != service && !other->is_job &&
                    (other->callees & dependencies_bit(deployment, service)) != 0;
    }
    return is_found;
}

/* A pod has no short restart, because the kubelet backs off. Its deletion is the nearest case. */
void connection_cases_put(const struct deployment *deployment, struct outline *outages)
{
    struct arena *arena = deployment->arena;
    const char *called = NULL;
    bool has_load = false;
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *service = &deployment->services[i];
        has_load |= service->no_load == NULL;
        if (!service->is_job && service->pod == NULL && is_called(deployment, service)) {
            const char *name = outline_quote(arena, service->name);
            called = called == NULL ? name : arena_printf(arena, "%s, %s", called, name);
        }
    }
    if (called != NULL) {
        outline_put(outages, "restart", arena_printf(arena, "[%s]", called),
                    "for 2 s, to show how soon their clients reconnect");
    }
    if (has_load) {
        outline_put(outages, "reset", "true", "many resets of connections that are in use");
    }
}

/* NULL: the image is not known to have one. */
static const char *client_of(const struct deployment *deployment, const struct service *service)
{
    const char *image = store_image_name(yaml_find(service->group, "options"), deployment->arena);
    return strcmp(image, "redis") == 0    ? "redis-cli"
           : strcmp(image, "valkey") == 0 ? "valkey-cli"
                                          : NULL;
}

static uint16_t port_of(const struct store *store)
{
    return store->port != 0 ? store->port : store->default_port;
}

/* The command repeats the comparison, because writes may still be in flight. If the primary rejects
 * the script, the status 126 says that the check could not run. squall's own reads cover the
 * replicas with a password. */
void connection_cases_put_checks(const struct deployment *deployment, struct outline *scenario)
{
    struct arena *arena = deployment->arena;
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *replica = &deployment->services[i];
        const struct store *store = &replica->store;
        const struct service *primary =
            store->kind == STORE_REDIS && store->primary != NULL && replica->pod == NULL
                ? deployment_find(deployment, store->primary)
                : NULL;
        if (primary == NULL || primary == replica || client_of(deployment, replica) == NULL ||
            store->password != NULL || primary->store.password != NULL) {
            continue;
        }
        const char *command = arena_printf(
            arena,
            "sum() { %s \"$@\" EVAL \"%s\" 0; }; for i in 1 2 3 4 5 6 7 8 9 10 11 12; do "
            "own=$(sum -p %u); other=$(sum -h '%s' -p %u); "
            "case $own in *[!0-9a-f]* | '') ;; \"$other\") exit 0 ;; esac; sleep 1; done; "
            "case $other in ERR* | NOAUTH* | NOPERM*) echo \"$other\"; exit 126 ;; esac; "
            "echo \"the checksum of its keys is $own, but $other on its primary\"; exit 1",
            client_of(deployment, replica), REDIS_DIGEST, port_of(store), primary->name,
            port_of(&primary->store));
        struct outline *check =
            outline_at(outline_item(outline_list(scenario, "checks")), "always");
        outline_put(check, "name",
                    arena_printf(arena, "%s-agrees", outline_name(arena, replica->name, "replica")),
                    NULL);
        outline_put(outline_at(check, "selector"), "group", outline_quote(arena, replica->name),
                    NULL);
        outline_put(check, "command", outline_quote(arena, command), NULL);
    }
}
