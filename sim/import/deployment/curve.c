/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A cluster of numbered services becomes replicas of its first member, which also answer to the
 * names of the others. Redis keeps its primary, and its other members become replicas of one. The
 * scenario states no quorum and no window, because episodes observe them. */
#include "sim/import/deployment/curve.h"

#include "sim/input/convert.h"
#include "sim/input/scenario.h"

#include <stdlib.h>
#include <string.h>

#define MTTF          "90d"
#define MTTR          "4h"
#define GUESS         "a guess: replace it with your own figure"
#define SENTINELS_MIN 3 /* an estimate assumes that they can always agree on a failover */
#define WORD_ENDS     " \t\n\"'"

static const char *const start_keys[] = {"entrypoint", "command", "environment"};

struct curve {
    struct arena *arena;
    struct deployment *deployment;
    struct service *service; /* whose replicas are swept */
    const char *member;      /* its first node's name in a list of peers */
    bool has_peers;          /* that list was found */
};

static bool matches(const char *left, const char *right)
{
    return left != NULL && right != NULL && strcmp(left, right) == 0;
}

static const struct yaml_node *option_of(const struct service *service, const char *path)
{
    return convert_at(yaml_find(service->group, "options"), path);
}

static const char *controller_text(const struct service *service, const char *key)
{
    return convert_text(option_of(service, "controller"), key);
}

static bool is_server(const struct service *service)
{
    return !service->is_job && (service->pod == NULL || matches(service->pod, service->name));
}

static const char *flow_of(struct arena *arena, const struct yaml_node *node)
{
    struct text text;
    text_init(&text);
    if (node != NULL) {
        yaml_write_flow(node, &text);
    }
    return text_finish(&text, arena);
}

/* Without Sentinel, the replicas of Redis get no load, so they are in no cluster that has one. */
static bool is_under_sentinel(const struct service *service)
{
    return service->store.kind == STORE_REDIS && service->store.members == NULL &&
           service->cluster != NULL && service->no_load == NULL;
}

static const char *why_redis_is_fixed(const struct curve *curve)
{
    unsigned long sentinels = 0;
    for (uint32_t i = 0; i < curve->deployment->service_count; i++) {
        const struct service *other = &curve->deployment->services[i];
        sentinels +=
            other->store.is_sentinel ? strtoul(convert_text(other->group, "nodes"), NULL, 10) : 0;
    }
    return curve->service->store.is_announced ? "its replicas would all announce the same address"
           : sentinels < SENTINELS_MIN ? "it has fewer than 3 Sentinels, and an estimate leaves "
                                         "out the failovers that a lost one prevents"
                                       : NULL;
}

/* NULL: replicas of the service can share its work. */
static const char *why_fixed(const struct curve *curve, const struct service *service)
{
    const struct store *store = &service->store;
    if (service->is_job || matches(controller_text(service, "kind"), "Pod")) {
        return "it is a job or a bare Pod";
    }
    if (store->kind == STORE_ETCD && store->members != NULL && is_server(service)) {
        return NULL;
    }
    if (store->kind == STORE_REDIS && store->members != NULL) {
        return "a Redis Cluster assigns its slots to a fixed list of nodes";
    }
    if (store->primary != NULL && service->pod == NULL) {
        return is_under_sentinel(service)
                   ? why_redis_is_fixed(curve)
                   : "it is a replica, and squall has found nothing that promotes one";
    }
    return store->kind != STORE_NONE || store->is_sentinel || service->has_data_outside_volumes
               ? "it keeps data, and squall does not know how further replicas would share it"
               : NULL;
}

/* ------------------------------------------------------------------------------------ replicas */

static const char *renamed(const struct curve *curve, const char *text, const char *name)
{
    const char *done = "";
    for (const char *at; (at = strstr(text, curve->member)) != NULL;
         text = at + strlen(curve->member)) {
        done = arena_printf(curve->arena, "%s%.*s%s", done, (int)(at - text), text, name);
    }
    return arena_printf(curve->arena, "%s%s", done, text);
}

/* Replaces etcd's list "NAME=URL,NAME=URL" and the member's own name by placeholders. A pod gets
 * its name from Kubernetes. */
static const char *for_any_size(struct curve *curve, const char *text)
{
    struct arena *arena = curve->arena;
    const char *own = curve->service->pod != NULL ? curve->member : "${{name}}";
    const char *entry = strstr(text, arena_printf(arena, "%s=http", curve->member));
    if (entry == NULL) {
        return renamed(curve, text, own);
    }
    const char *start = entry;
    while (start > text && strchr(WORD_ENDS, start[-1]) == NULL) {
        start--;
    }
    start += text_glob("-*", start) || text_glob("ETCD_*", start) ? strcspn(start, "=") + 1 : 0;
    const char *pattern =
        renamed(curve, arena_strndup(arena, entry, strcspn(entry, "," WORD_ENDS)), "{name}");
    curve->has_peers |= strstr(pattern, "//{name}") != NULL;
    return arena_printf(arena, "%s${{nodes \"%s\"}}%s",
                        renamed(curve, arena_strndup(arena, text, (size_t)(start - text)), own),
                        pattern, renamed(curve, entry + strcspn(entry, WORD_ENDS), own));
}

static void put_peers(struct curve *curve, struct outline *options)
{
    struct arena *arena = curve->arena;
    for (uint32_t i = 0; i < ARRAY_COUNT(start_keys); i++) {
        const struct yaml_node *old = option_of(curve->service, start_keys[i]);
        const struct yaml_node *list = old;
        for (uint32_t k = 0; old != NULL && k < old->count; k++) {
            const char *text = for_any_size(curve, convert_text(old->items[k], ""));
            if (matches(text, convert_text(old->items[k], ""))) {
                continue;
            }
            if (old->kind == YAML_MAPPING) {
                outline_put(outline_at(options, start_keys[i]),
                            outline_quote(arena, old->keys[k]->text), outline_quote(arena, text),
                            NULL);
            } else {
                list = yaml_with_item(arena, list, k, convert_scalar(arena, old, text));
            }
        }
        if (list != old) {
            outline_put(options, start_keys[i], flow_of(arena, list), NULL);
        }
    }
}

static void put_volumes(const struct curve *curve, struct outline *options)
{
    struct arena *arena = curve->arena;
    const struct yaml_node *mounts = option_of(curve->service, "mounts");
    for (uint32_t i = 0; curve->service->pod == NULL && mounts != NULL && i < mounts->count; i++) {
        if (matches(mounts->items[i]->text, "volume")) {
            outline_put(outline_at(options, "mounts"), outline_quote(arena, mounts->keys[i]->text),
                        "volume", "each member has its own");
        }
    }
}

static bool starts_alike(const struct curve *curve, const struct service *other)
{
    bool is_same = true;
    for (uint32_t i = 0; i < ARRAY_COUNT(start_keys); i++) {
        is_same &= matches(flow_of(curve->arena, option_of(curve->service, start_keys[i])),
                           flow_of(curve->arena, option_of(other, start_keys[i])));
    }
    return is_same;
}

static bool is_replaced(const struct service *swept, const struct service *other)
{
    if (is_under_sentinel(swept)) {
        return matches(other->cluster, swept->cluster) && other->store.primary != NULL;
    }
    return swept->store.kind == STORE_ETCD ? matches(other->cluster, swept->cluster)
                                           : matches(other->found_cluster, swept->found_cluster);
}

/* Lets the service's group replace the others of its kind. Returns why that is impossible, or NULL.
 */
static const char *put_replicas(struct curve *curve, struct outline *groups)
{
    struct deployment *deployment = curve->deployment;
    const struct service swept = *curve->service;
    struct outline *options =
        outline_at(outline_at(groups, outline_quote(curve->arena, swept.name)), "options");
    const struct yaml_node *aliases = option_of(&swept, "aliases");
    const bool is_etcd = swept.store.kind == STORE_ETCD;
    const char *why = is_server(&swept) ? why_fixed(curve, &swept) : "it is a job or a sidecar";
    uint32_t kept = 0;
    for (uint32_t i = 0; i < deployment->service_count && why == NULL; i++) {
        const struct service other = deployment->services[i];
        if (other.group == swept.group || !is_replaced(&swept, &other)) {
            why = matches(other.pod, swept.name) ? why_fixed(curve, &other) : NULL;
            curve->service =
                other.group == swept.group ? &deployment->services[kept] : curve->service;
            deployment->services[kept++] = other;
            continue;
        }
        why = is_etcd || starts_alike(curve, &other)
                  ? NULL
                  : "the members of its cluster have different commands or variables";
        outline_put(groups, outline_quote(curve->arena, other.name), "null",
                    arena_printf(curve->arena, "the replicas of %s take its place", swept.name));
        aliases = convert_append(curve->arena, aliases,
                                 convert_scalar(curve->arena, other.group, other.name));
        outline_put(options, "aliases", flow_of(curve->arena, aliases),
                    "callers must use all addresses of a name");
    }
    deployment->service_count = kept;
    curve->service->cluster = is_under_sentinel(&swept) ? swept.cluster : NULL;
    if (why == NULL && is_etcd) {
        put_peers(curve, options);
        why = curve->has_peers ? NULL : "its list of peers does not use the names of its nodes";
    }
    if (why == NULL && swept.store.kind != STORE_NONE) {
        put_volumes(curve, options);
        why = store_has_writable_mount(swept.group) ? "its members would share a writable mount"
                                                    : NULL;
    }
    return why;
}

/* -------------------------------------------------------------------------------- the scenario */

static bool is_counted(const struct curve *curve, const struct service *service)
{
    return service == curve->service || matches(service->cluster, curve->service->cluster);
}

static bool has_http_load(const struct service *service)
{
    return service->no_load == NULL && service->store.protocol == NULL;
}

/* Keeps the loads that stand for the service's users: those in front of it, or else its own. */
static void choose_loads(const struct curve *curve)
{
    const struct deployment *deployment = curve->deployment;
    const struct service *swept = curve->service;
    bool is_behind = swept->no_load != NULL;
    for (uint32_t i = 0; i < deployment->service_count && has_http_load(swept); i++) {
        const struct service *other = &deployment->services[i];
        is_behind |=
            has_http_load(other) && yaml_find(option_of(other, "after"), swept->name) != NULL;
    }
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        struct service *other = &deployment->services[i];
        const bool is_kept =
            is_behind ? other != swept && has_http_load(other) : is_counted(curve, other);
        if (!is_kept && other->no_load == NULL) {
            other->no_load = "the curve is about another service";
        }
    }
}

/* Compose has nothing that takes a lost replica out of service, so its users must fail over. */
static void put_failover(const struct curve *curve, struct outline *scenario)
{
    for (struct outline *load = outline_at(scenario, "load")->first; load != NULL;
         load = load->next) {
        if (outline_find(load, "client") != NULL ||
            (curve->service->pod == NULL && has_http_load(curve->service))) {
            outline_put(load, "client", "{route: first}", NULL);
            outline_put(scenario, "client", "{timeout: 1s, deadline: 6s, retry: {maxAttempts: 5}}",
                        "a guess: users try the next replica");
        }
    }
}

static void put_other_rates(const struct curve *curve, struct outline *list)
{
    struct collection named;
    collection_init(&named, curve->arena, NULL);
    list->remark = "guesses too; for zone outages, add zones: {count: 3, mttf: 1y, mttr: 2h}";
    for (uint32_t i = 0; i < curve->deployment->service_count; i++) {
        const struct service *other = &curve->deployment->services[i];
        const char *name = other->cluster != NULL ? other->cluster : other->name;
        if (is_counted(curve, other) || !is_server(other) ||
            collection_find(&named, name) != NULL) {
            continue;
        }
        if (named.count == SPEC_NODE_GROUPS_MAX) {
            list->remark = "guesses too; the list is full, so the other services never fail";
            return;
        }
        collection_put_text(&named, other->group, name, "");
        struct outline *item = outline_item(list);
        outline_put(item, "name", outline_quote(curve->arena, name), NULL);
        outline_put(item, "mttf", MTTF, NULL);
        outline_put(item, "mttr", MTTR, NULL);
        outline_put(item, "inZones", "true", NULL);
    }
}

static void put_estimate(const struct curve *curve, struct outline *scenario)
{
    struct arena *arena = curve->arena;
    const struct service *service = curve->service;
    const char *partition = controller_text(service, "partition");
    const bool has_primary = service->cluster != NULL;
    const char *counted = has_primary ? service->cluster : service->name;
    const char *name = outline_name(arena, counted, "service");
    struct outline *keys = outline_at(scenario, "availability");
    outline_put(scenario, "name", arena_printf(arena, "%.40s-curve", name), NULL);
    outline_put(keys, "firstGroup", outline_quote(arena, counted), NULL);
    outline_put(keys, "mttf", MTTF, GUESS);
    outline_put(keys, "mttr", MTTR, GUESS);
    if (service->pod != NULL && !matches(controller_text(service, "strategy"), "OnDelete") &&
        (*partition == '\0' || matches(partition, "0"))) {
        outline_put(keys, "rollouts", "{every: 7d}", GUESS);
    }
    put_other_rates(curve, outline_list(keys, "nodeGroups"));
    outline_put(outline_item(outline_list(keys, "services")), "name", name, NULL);
    outline_put(keys, "episodes", "{count: 24}", "more episodes narrow the confidence intervals");
    outline_put(outline_at(scenario, "sweep"),
                outline_quote(arena, arena_printf(arena, "system.groups.%s.nodes", service->name)),
                has_primary ? "[1, 2, 3, 4]" : "[1, 2, 3, 4, 5]",
                has_primary ? "besides the primary" : NULL);
    outline_put(outline_at(scenario, "time"), "warmup", "5s", NULL);
    outline_put(outline_at(scenario, "time"), "limit", "15s", NULL);
    deployment_write_limits(curve->deployment, scenario);
    outline_put(scenario, "seeds", "1", NULL);
}

/* The first error of the scenario, such as a fixed address for several replicas; NULL: none. Keys
 * that squall refuses are in the import's notes already. */
static const char *why_invalid(const struct outline *scenario, const struct catalog *catalog)
{
    struct text text;
    struct diag diag;
    text_init(&text);
    diag_init(&diag);
    outline_write(scenario, &text);
    scenario_free(scenario_parse("scenario", text_of(&text), text.length, catalog, &diag));
    const bool is_invalid = diag.kept > 0 &&
                            !matches(diag.entries[0].kind.id, MISTAKE_UNSUPPORTED_COMPOSE_KEY.id) &&
                            !matches(diag.entries[0].kind.id, MISTAKE_UNSUPPORTED_MANIFEST_KEY.id);
    const char *why = is_invalid ? arena_strdup(scenario->arena, diag.entries[0].text) : NULL;
    diag_release(&diag);
    text_release(&text);
    return why;
}

bool curve_write(struct import *import, const struct import_options *options,
                 struct deployment *deployment, struct outline *scenario)
{
    const struct spec_place place = {import->path, 0, 0};
    struct curve curve = {.arena = import->arena, .deployment = deployment};
    const char *names = "";
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        struct service *service = &deployment->services[i];
        names = arena_printf(curve.arena, "%s%s%s", names, i > 0 ? ", " : "", service->name);
        if (curve.service == NULL && (matches(options->curve, service->name) ||
                                      matches(options->curve, service->found_cluster))) {
            curve.service = service;
        }
    }
    if (curve.service == NULL) {
        return diag_error(import->diag, place, 1, MISTAKE_UNKNOWN_GROUP,
                          "there is no service '%s': give --curve one of %s", options->curve,
                          names);
    }
    for (uint32_t i = 0; i < deployment->service_count && is_under_sentinel(curve.service) &&
                         curve.service->store.primary == NULL;
         i++) {
        if (is_replaced(curve.service, &deployment->services[i])) {
            curve.service = &deployment->services[i];
        }
    }
    curve.member = arena_printf(curve.arena, "%s%s", curve.service->name,
                                curve.service->pod != NULL ? "-0" : "");
    const char *why = put_replicas(&curve, outline_at(outline_at(scenario, "system"), "groups"));
    if (why == NULL) {
        choose_loads(&curve);
        deployment_write_traffic(deployment, scenario);
        why = outline_find(scenario, "load") == NULL
                  ? "no service has a port that squall's load can call"
                  : NULL;
    }
    if (why == NULL) {
        put_failover(&curve, scenario);
        put_estimate(&curve, scenario);
        why = options->catalog != NULL ? why_invalid(scenario, options->catalog) : NULL;
    }
    return why == NULL ||
           diag_error(
               import->diag, place, 1, MISTAKE_INVALID_IMPORT,
               "squall cannot sweep the replicas of '%s': %s. Name a stateless service, "
               "an etcd cluster or Compose's Redis with Sentinel, or write the sweep yourself",
               options->curve, why);
}
