/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes the plan of a deployment's test as a scenario. The comments mark what is a guess. */
#include "sim/import/deployment/deployment_write.h"

#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/import/deployment/connection_cases.h"
#include "sim/import/deployment/installation.h"
#include "sim/import/deployment/known_defects.h"
#include "sim/import/deployment/start_race.h"
#include "sim/input/outages.h"
#include "sim/input/redaction.h"
#include "sim/spec/installer.h"

#include <inttypes.h>
#include <string.h>

#define SETTLE         "40s" /* the kernel writes back a file after 30 to 35 s */
#define READY_TIMEOUT  "5m"  /* as `helm install --wait` allows */
#define ANY_PAGE       "[2xx, 3xx, 401, 403, 404]" /* of a path that may not exist */
#define MINUTE_NS      (60 * NS_PER_S)
#define PAGE_BYTES_MIN 32 /* the size of a shorter body varies too much */
#define TEXT_BYTES_MAX 64
#define CPU_PER_SURVEY 30 /* a run of the test has far more requests and restarts than a survey */

static const char *quoted(const struct deployment *deployment, const char *text)
{
    return outline_quote(deployment->arena, text);
}

static const char *target_of(const struct service *service)
{
    return service->cluster != NULL ? service->cluster : service->name;
}

static bool is_same(const char *left, const char *right)
{
    return left == NULL || right == NULL ? left == right : strcmp(left, right) == 0;
}

bool deployment_is_further_container(const struct service *service)
{
    return service->pod != NULL && !is_same(service->pod, service->name);
}

bool deployment_is_durable(const struct service *service)
{
    return service->store.protocol != NULL && service->store.volatile_because == NULL;
}

/* -------------------------------------------------------------------------------------- system */

static struct outline *group_of(const struct deployment *deployment, struct outline *scenario,
                                const char *name)
{
    return outline_at(outline_at(outline_at(scenario, "system"), "groups"),
                      quoted(deployment, name));
}

static void put_text(const struct deployment *deployment, struct outline *parent, const char *key,
                     const char *text)
{
    if (text != NULL) {
        outline_put(parent, key, quoted(deployment, text), NULL);
    }
}

void deployment_put_protocol(const struct deployment *deployment, const struct service *service,
                             struct outline *options)
{
    const struct store *store = &service->store;
    const uint16_t port = store->protocol != NULL ? store->port : service->ports[0];
    const char *reference = store->password != NULL ? redaction_reference(store->password) : NULL;
    outline_put(options, "protocol", store->protocol != NULL ? store->protocol : "http", NULL);
    if (port != 0) {
        outline_put(options, "port", arena_printf(deployment->arena, "%u", port), NULL);
    }
    if (store->protocol != NULL ? store->uses_tls : service->uses_tls) {
        outline_put(options, "tls", "true", NULL);
    }
    put_text(deployment, outline_at(options, "credentials"), "user", store->user);
    put_text(deployment, outline_at(options, "credentials"), "password",
             reference != NULL ? reference : store->password);
    put_text(deployment, outline_at(options, "credentials"), "database", store->database);
}

/* True if the members of the service's cluster differ in their ports or passwords. */
static bool has_unequal_members(const struct deployment *deployment, const struct service *service)
{
    bool is_found = false;
    for (uint32_t i = 0; i < deployment->service_count && service->cluster != NULL; i++) {
        const struct service *other = &deployment->services[i];
        is_found |= is_same(other->cluster, service->cluster) &&
                    (other->store.port != service->store.port ||
                     !is_same(other->store.password, service->store.password));
    }
    return is_found && service->store.protocol != NULL && service->no_load == NULL;
}

/* squall reads it at the end of a run, which needs its protocol and its login. */
static bool is_unloaded_replica(const struct service *service)
{
    return service->store.primary != NULL && service->store.protocol != NULL &&
           service->no_load != NULL && service->cluster == NULL;
}

static void put_readiness(const struct deployment *deployment, const struct service *service,
                          struct outline *scenario)
{
    if (service->awaited_port == 0 && !service->has_broken_health_check && service->raced == 0 &&
        service->ready_port == 0) {
        return;
    }
    struct outline *options = outline_at(group_of(deployment, scenario, service->name), "options");
    start_race_put(deployment, service, options);
    if (service->awaited_port != 0) {
        outline_put(options, "ready",
                    arena_printf(deployment->arena, "{port: %u}", service->awaited_port),
                    "it opens late");
        outline_put(options, "readyTimeout", READY_TIMEOUT, NULL);
    }
    if (service->has_broken_health_check) {
        outline_put(options, "healthcheck", "{test: [NONE]}", "it fails even without faults");
    }
}

static void put_system(const struct deployment *deployment, struct outline *scenario)
{
    struct outline *system = outline_at(scenario, "system");
    bool restarts = false;
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        restarts |= yaml_find(yaml_find(deployment->services[i].group, "host"), "restart") != NULL;
    }
    outline_put(system, "settle", SETTLE, "set-up jobs finish and files reach the disk first");
    if (restarts) {
        outline_put(system, "healedExits", "tolerate", "report exits that a restart policy heals");
    }
    installation_put_order(deployment, scenario);
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *service = &deployment->services[i];
        const struct yaml_node *options = yaml_find(service->group, "options");
        const bool is_as_found = is_same(service->cluster, service->found_cluster);
        if (!is_as_found) {
            outline_put(group_of(deployment, scenario, service->name), "cluster",
                        service->cluster != NULL ? quoted(deployment, service->cluster) : "null",
                        NULL);
        }
        if (service->is_job && service->pod == NULL &&
            !is_same(yaml_find(options, "oneShot")->text, "true")) {
            outline_put(outline_at(group_of(deployment, scenario, service->name), "options"),
                        "oneShot", "setup", "it completed in a run without faults");
        }
        if (deployment_leads_load(deployment, service) && service->store.protocol != NULL &&
            !deployment_is_durable(service)) {
            outline_put(group_of(deployment, scenario, target_of(service)), "faultModel",
                        "{mayLoseWrites: true}", service->store.volatile_because);
        }
        put_readiness(deployment, service, scenario);
        if (service->stands_for != NULL) {
            struct outline *entry =
                outline_item(outline_list(outline_at(scenario, "dns"), "names"));
            put_text(deployment, entry, "name", service->stands_for);
            put_text(deployment, outline_at(entry, "selector"), "group", service->name);
        }
        if (has_unequal_members(deployment, service) || is_unloaded_replica(service)) {
            struct service member = *service; /* a cluster's first member may share its name */
            member.store.port =
                member.store.port != 0 ? member.store.port : member.store.default_port;
            deployment_put_protocol(
                deployment, &member,
                outline_at(group_of(deployment, scenario, service->name), "options"));
        } else if (deployment_leads_load(deployment, service)) {
            deployment_put_protocol(
                deployment, service,
                outline_at(group_of(deployment, scenario, target_of(service)), "options"));
        }
    }
}

/* --------------------------------------------------------------------------------------- loads */

static struct outline *add_load(const struct deployment *deployment, const struct service *service,
                                struct outline *scenario, const char *name)
{
    struct outline *load = outline_at(outline_at(scenario, "load"), name);
    outline_put(load, "target", quoted(deployment, target_of(service)), NULL);
    outline_put(load, "rate", deployment_is_durable(service) ? "5/s" : "2/s", NULL);
    if (service->primary_service != NULL && service->store.protocol != NULL) {
        outline_put(load, "service", quoted(deployment, service->primary_service),
                    "it selects the primary");
    } else if (service->pod != NULL && service->store.kind == STORE_REDIS &&
               service->store.pools == NULL &&
               !is_same(yaml_find(service->group, "nodes")->text, "1")) {
        outline_put(load, "service", "none", "the client finds the primary among the pods");
    }
    return load;
}

static struct outline *add_request(const struct service *service,
                                   const struct service_request *request, struct outline *load)
{
    struct web_request page = {.path = request->path};
    (void)web_set(&page.headers, "Host", request->host != NULL ? request->host : service->host);
    return web_put(&page, outline_list(load, "requests"));
}

/* A load's name allows fewer characters than a service's, so two may collide. */
static const char *load_name(const char *text, struct outline *scenario)
{
    const char *plain = outline_name(scenario->arena, text, "service");
    const char *name = plain;
    for (uint32_t i = 1; outline_find(outline_at(scenario, "load"), name) != NULL; i++) {
        name = arena_printf(scenario->arena, "%.40s-%u", plain, i);
    }
    return name;
}

/* A list was tried with a few hundred records, so it gets fewer. `rate` may be NULL. */
static void put_journeys(const struct deployment *deployment, const struct service *service,
                         const char *rate, struct outline *scenario)
{
    for (const struct journey *journey = service->journeys;
         journey != NULL && service->no_load == NULL; journey = journey->next) {
        const char *name = arena_printf(deployment->arena, "%.30s-%s", service->name,
                                        journey_is_read(&journey->request) ? "reads" : "writes");
        struct outline *load = add_load(deployment, service, scenario, load_name(name, scenario));
        outline_put(load, "rate", rate != NULL ? rate : journey->is_list ? "1/s" : "2/s", NULL);
        (void)journey_put(journey, load);
    }
}

bool deployment_has_insert(const struct service *service)
{
    const struct journey *journey = service->journeys;
    while (journey != NULL && journey->find.path == NULL) {
        journey = journey->next;
    }
    return journey != NULL && service->no_load == NULL;
}

/* The groups of a set, separated by commas. NULL: it is empty. */
static const char *names_of(const struct deployment *deployment, uint64_t set)
{
    const char *names = "";
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *service = &deployment->services[i];
        const char *item =
            arena_printf(deployment->arena, " %s,", quoted(deployment, target_of(service)));
        if ((set & dependencies_bit(deployment, service)) != 0 && strstr(names, item) == NULL) {
            names = arena_printf(deployment->arena, "%s%s", names, item);
        }
    }
    return *names != '\0' ? arena_strndup(deployment->arena, names + 1, strlen(names) - 2) : NULL;
}

/* The stores that the service's HTTP load should reach. A store's own API needs no others. */
static uint64_t stores_behind(const struct deployment *deployment, const struct service *service)
{
    return service->no_load == NULL && !service->store.is_server
               ? dependencies_behind(deployment, service) & dependencies_stores(deployment)
               : 0;
}

const char *deployment_installer(const struct service *service)
{
    const char *path = NULL;
    for (uint32_t i = 0; i < service->request_count && service->journeys == NULL; i++) {
        const struct service_request *request = &service->requests[i];
        if (installer_has_path(request->path) || installer_has_title(request->title)) {
            path = request->path;
        } else if (strcmp(request->path, "/") == 0) {
            return NULL;
        }
    }
    return service->no_load == NULL ? path : NULL;
}

const char *deployment_unreached(const struct deployment *deployment)
{
    uint64_t needed = 0;
    uint64_t reached = 0;
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *service = &deployment->services[i];
        needed |= service->is_explored && deployment_installer(service) == NULL
                      ? stores_behind(deployment, service)
                      : 0;
        reached |= service->reached;
    }
    return names_of(deployment, needed & ~reached);
}

static void put_client(struct outline *scenario)
{
    if (outline_find(scenario, "load") != NULL) {
        outline_put(scenario, "client", "{timeout: 3s, deadline: 3s, retry: {maxAttempts: 1}}",
                    "no retries hide a failure");
    }
}

/* The first word of a page's title, or else a short body. Text with digits is likely to change. */
static const char *text_of_page(struct arena *arena, const struct service_request *request)
{
    static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
    if (request->title != NULL) {
        const size_t length = strspn(request->title, letters);
        return length > 2 ? arena_strndup(arena, request->title, length) : NULL;
    }
    const char *body = request->body;
    const bool is_plain = body != NULL && request->body_bytes <= TEXT_BYTES_MAX &&
                          strpbrk(body, "0123456789") == NULL &&
                          (strchr(body, '{') == NULL || strrchr(body, '{')[1] == '"');
    return is_plain ? body : NULL;
}

/* False for a proxy of several servers, whose pages may have different titles. */
static bool has_one_page(const struct deployment *deployment, const struct service *service)
{
    uint32_t callees = 0;
    for (uint32_t i = 0; i < deployment->survey.node_count; i++) {
        callees += is_same(deployment->survey.nodes[i].caller, service->name);
    }
    return callees < 2;
}

/* Many applications send an error message with the status 200, but in a page that is different,
 * incomplete or much shorter. Adds those `checks` (bits of enum page_check) that the page allows,
 * and returns them. */
static uint32_t put_checks(const struct deployment *deployment,
                           const struct service_request *request, uint32_t checks,
                           struct outline *item)
{
    const char *texts[] = {[PAGE_TEXT] = text_of_page(deployment->arena, request),
                           [PAGE_END] = request->end};
    checks &= (texts[PAGE_TEXT] != NULL ? 1U << PAGE_TEXT : 0) |
              (texts[PAGE_END] != NULL ? 1U << PAGE_END : 0) |
              (request->body_bytes >= PAGE_BYTES_MIN ? 1U << PAGE_LENGTH : 0);
    for (uint32_t i = 0; i < ARRAY_COUNT(texts); i++) {
        if ((checks & 1U << i) != 0) {
            put_text(deployment, outline_list(item, "contains"), NULL, texts[i]);
        }
    }
    if ((checks & 1U << PAGE_TEXT) != 0 && request->title == NULL) { /* "unhealthy" has "healthy" */
        outline_put(item, "maxSize",
                    arena_printf(deployment->arena, "%" PRIu64 "B", request->body_bytes), NULL);
    }
    if ((checks & 1U << PAGE_LENGTH) != 0) {
        outline_put(item, "minSize",
                    arena_printf(deployment->arena, "%" PRIu64 "B", request->body_bytes / 2), NULL);
    }
    return checks;
}

static void put_request(const struct deployment *deployment, const struct service *service,
                        const struct service_request *request, struct outline *load)
{
    struct outline *item = add_request(service, request, load);
    outline_put(item, "success", "[2xx]", NULL);
    if (deployment_accepts(service, request->status)) {
        outline_put(item, "success", arena_printf(deployment->arena, "[2xx, %u]", request->status),
                    "its status without faults, which shows only that the server responds");
    } else if (request->status / 100 > 2) {
        item->remark = arena_printf(deployment->arena,
                                    "the status was %u even without faults: name a path that works",
                                    request->status);
    } else if (put_checks(deployment, request, request->stable_checks, item) != 0) {
        outline_put(item, "guessed", "true", "remove it if any other page is a failure");
    } else if (request->status != 0 ? request->body_bytes > 0 : strcmp(request->path, "/") == 0) {
        outline_put(item, "minSize", "1B", NULL);
    }
}

/* False for a redirect that squall cannot follow, and for a client error. */
static bool is_served(const struct service_request *request)
{
    return request->status / 100 != 3 && request->status / 100 != 4;
}

static void put_date(const struct deployment *deployment, struct outline *scenario)
{
    if (deployment->date != NULL) {
        outline_put(outline_at(scenario, "time"), "date", quoted(deployment, deployment->date),
                    "the certificates are valid then");
    }
}

static void put_survey_time(const struct deployment *deployment, int seconds,
                            struct outline *scenario)
{
    struct outline *time = outline_at(scenario, "time");
    outline_put(time, "warmup", "0s", NULL);
    outline_put(time, "limit", arena_printf(deployment->arena, "%ds", seconds), NULL);
    outline_put(time, "cpuLimit", "30m", NULL);
    put_date(deployment, scenario);
    /* So they excuse no failure. */
    outline_put(scenario, "accept", "[refused-lookup, invalid-certificate]", NULL);
}

void deployment_write_survey(const struct deployment *deployment, struct outline *scenario)
{
    put_survey_time(deployment, SURVEY_SECONDS, scenario);
    put_system(deployment, scenario);
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *service = &deployment->services[i];
        const bool is_store = service->store.protocol != NULL;
        const uint32_t count = is_store ? 1 : service->request_count;
        for (uint32_t k = 0; k < count && deployment_leads_load(deployment, service); k++) {
            struct outline *load = add_load(deployment, service, scenario,
                                            deployment_survey_load(deployment, service, k));
            if (is_store) {
                outline_put(load, "workload",
                            deployment_is_durable(service) ? "{updateProportion: 100%}"
                                                           : "{readProportion: 100%}",
                            NULL);
            } else {
                outline_put(load, "rate", arena_printf(deployment->arena, "%d/s", SURVEY_HTTP_RATE),
                            NULL);
                add_request(service, &service->requests[k], load);
            }
        }
    }
    put_client(scenario);
}

bool deployment_write_page_survey(const struct deployment *deployment, struct outline *scenario)
{
    put_survey_time(deployment, (int)(outages_limit_ns(NULL, deployment->arena) / NS_PER_S),
                    scenario);
    put_system(deployment, scenario);
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *service = &deployment->services[i];
        for (uint32_t k = 0; k < service->request_count * PAGE_CHECKS && service->no_load == NULL;
             k++) {
            const struct service_request *request = &service->requests[k / PAGE_CHECKS];
            const uint32_t check = 1U << k % PAGE_CHECKS;
            if (request->status / 100 != 2 ||
                (check == 1U << PAGE_TEXT && !has_one_page(deployment, service)) ||
                put_checks(deployment, request, check, outline_new(deployment->arena)) == 0) {
                continue;
            }
            struct outline *load = add_load(deployment, service, scenario,
                                            deployment_survey_load(deployment, service, k));
            outline_put(load, "rate", "0.5/s", NULL);
            outline_put(load, "client", "{route: round-robin}", NULL);
            (void)put_checks(deployment, request, check, add_request(service, request, load));
        }
    }
    const bool has_pages = outline_find(scenario, "load") != NULL;
    for (uint32_t i = 0; i < deployment->service_count; i++) { /* writes may change a page */
        put_journeys(deployment, &deployment->services[i], "0.1/s", scenario);
    }
    put_client(scenario);
    return has_pages;
}

static bool has_request(const struct service_request *list, uint32_t count,
                        const struct service_request *request)
{
    bool is_found = false;
    for (uint32_t i = 0; i < count; i++) {
        is_found |= is_same(list[i].path, request->path) && list[i].status == request->status;
    }
    return is_found;
}

/* The path of an Ingress may be only a prefix, which has no page. */
static void put_routes(const struct service *service, struct outline *load)
{
    for (uint32_t i = 0; i < service->route_count && !service->is_confirmed; i++) {
        const struct service_request request = {.path = service->routes[i].path,
                                                .host = service->routes[i].host};
        if (request.path != NULL && !service->routes[i].is_stripped &&
            (!is_same(request.path, service->requests[service->request_count - 1].path) ||
             !is_same(request.host, service->host))) {
            outline_put(add_request(service, &request, load), "success", ANY_PAGE, NULL);
        }
    }
}

/* Users do not call a health check, whose successes would dilute the figures of a curve. */
static bool omits_health_check(const struct deployment *deployment, const struct service *service)
{
    return deployment->is_curve && service->request_count > 1 &&
           (!service->is_confirmed || is_served(&service->requests[0]) || service->found_count > 0);
}

/* Leaves out a request that the service does not serve, if it serves another. Without a survey,
 * only the health check's path is known to exist. */
static void put_requests(const struct deployment *deployment, const struct service *service,
                         struct outline *load)
{
    const char *stores = names_of(deployment, stores_behind(deployment, service));
    if (stores != NULL && !deployment->is_curve) {
        outline_put(load, "reaches", arena_printf(deployment->arena, "[%s]", stores),
                    "the verdict is UNKNOWN unless some request does");
    }
    bool serves_any = service->found_count > 0;
    for (uint32_t i = 0; i < service->request_count; i++) {
        serves_any |= is_served(&service->requests[i]);
    }
    const bool omits_check = omits_health_check(deployment, service);
    for (uint32_t i = 0; i < service->request_count - omits_check; i++) {
        const struct service_request *request = &service->requests[i];
        const bool is_last = i + 1 == service->request_count;
        if (omits_check && !service->is_confirmed) {
            outline_put(add_request(service, request, load), "success", ANY_PAGE, NULL);
        } else if (service->is_confirmed && serves_any ? is_served(request) : is_last) {
            put_request(deployment, service, request, load);
        } else if (service->is_confirmed && serves_any &&
                   !has_request(service->found, service->found_count, request)) {
            outline_list(load, "requests")->remark =
                arena_printf(deployment->arena, "%s is not tested, because its status was %u",
                             request->path, request->status);
        }
    }
    for (uint32_t i = 0; i < service->found_count; i++) {
        const struct service_request *page = &service->found[i];
        if (!is_served(page) || !is_same(page->host, service->host) ||
            !has_request(service->requests, service->request_count, page)) {
            put_request(deployment, service, page, load);
        }
    }
    put_routes(service, load);
}

/* True if a load writes data that must survive. */
static bool put_loads(const struct deployment *deployment, struct outline *scenario)
{
    bool has_data = false;
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *service = &deployment->services[i];
        if (!deployment_leads_load(deployment, service)) {
            continue;
        }
        has_data |= deployment_is_durable(service) || deployment_has_insert(service);
        if (service->journeys != NULL && service->journeys->installs) {
            put_journeys(deployment, service, NULL, scenario); /* its earlier pages are then gone */
            continue;
        }
        struct outline *load =
            add_load(deployment, service, scenario, load_name(target_of(service), scenario));
        if (service->store.protocol == NULL) {
            put_requests(deployment, service, load);
            if (!is_same(yaml_find(service->group, "nodes")->text, "1") && service->pod == NULL) {
                outline_put(load, "client", "{route: round-robin}", "users reach every replica");
            }
            load->remark = service->is_confirmed ? NULL : "a guess: check the port and the path";
        } else {
            outline_put(load, "workload",
                        deployment_is_durable(service) ? "{recordCount: 20, updateProportion: 70%}"
                                                       : "{readProportion: 100%}",
                        NULL);
            load->remark = service->is_confirmed ? NULL : "a guess: check the protocol's options";
        }
        put_journeys(deployment, service, NULL, scenario);
    }
    return has_data;
}

/* ------------------------------------------------------------------------------------ the test */

static void put_time(const struct deployment *deployment, struct outline *scenario)
{
    const int64_t minutes = max_i64(2 * (int64_t)deployment->service_count + 1,
                                    CPU_PER_SURVEY * deployment->survey.cpu_ns / MINUTE_NS + 1);
    outline_put(outline_at(scenario, "time"), "cpuLimit",
                arena_printf(deployment->arena, "%lldm", (long long)min_i64(minutes, 1440)), NULL);
    put_date(deployment, scenario);
}

bool deployment_is_checked_indirectly(const struct deployment *deployment,
                                      const struct service *store)
{
    bool is_found =
        store->proxy != NULL && store->proxy->no_load == NULL && deployment_is_durable(store);
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *service = &deployment->services[i];
        is_found |= deployment_has_insert(service) && store->store.is_server &&
                    store->store.volatile_because == NULL &&
                    (service->reached & dependencies_bit(deployment, store)) != 0;
    }
    return is_found;
}

static void put_outages(const struct deployment *deployment, struct outline *scenario)
{
    struct outline *outages = outline_at(scenario, "outages");
    const char *power = "stores";
    const char *recreate = "stores";
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *service = &deployment->services[i];
        const char *name = quoted(deployment, target_of(service));
        if (service->has_data_outside_volumes && service->store.members != NULL &&
            !is_same(target_of(service), service->name)) {
            /* It may be unable to rejoin peers that remember it. */
            recreate = arena_printf(deployment->arena, "%s, %s", recreate,
                                    quoted(deployment, service->name));
        }
        if (service->is_job || deployment_is_further_container(service) ||
            (service->no_load == NULL && deployment_is_durable(service))) {
            continue;
        }
        const bool is_checked = deployment_is_checked_indirectly(deployment, service);
        if (is_checked || service->store.kind == STORE_OTHER ||
            store_has_writable_mount(service->group)) {
            power = arena_printf(deployment->arena, "%s, %s", power, name);
        }
        if ((is_checked || service->has_data_outside_volumes) && service->store.primary == NULL) {
            recreate = arena_printf(deployment->arena, "%s, %s", recreate, name);
        }
    }
    outages->remark = "one case at a time; requests must succeed before and after each";
    outline_put(outages, "kill", "all", "each service is away for 30 to 60 s");
    outline_put(outages, "partition", "all", NULL);
    outline_put(outages, "powerLoss", arena_printf(deployment->arena, "[%s]", power),
                "'stores' are the services to which a load writes");
    if (deployment->has_pods) {
        outline_put(outages, "delete", "all",
                    "all pods of a workload simultaneously; new pods keep only their claims");
        outline_put(outages, "rollout", "all", NULL);
        outline_put(outages, "drain", "all", "one machine after the other");
        outline_put(outages, "nodeLoss", "all", "one machine is away until Kubernetes has noticed");
    } else {
        outline_put(outages, "recreate", arena_printf(deployment->arena, "[%s]", recreate),
                    "a new container keeps only its volumes");
    }
    connection_cases_put(deployment, outages);
    outline_put(outages, "freshPowerLoss", "true", "a power loss just after installation");
    start_race_put_outages(deployment, outages);
    outline_put(outages, "within", "auto", "or the time in which requests must succeed again");
    outline_put(outages, "extraSeed", "2", "only random faults, and replicas except web servers");
    outline_put(scenario, "faultMix", "{timeout: 6s}", "the last case has random faults");
}

/* Without a load, a store that exits at its start would count as a set-up job. */
static void put_idle_stores(const struct deployment *deployment, struct outline *scenario)
{
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *service = &deployment->services[i];
        if ((service->store.protocol != NULL || service->refuser != NULL) &&
            service->no_load != NULL && !service->is_job && service->pod == NULL) {
            outline_put(outline_at(group_of(deployment, scenario, service->name), "options"),
                        "oneShot", "false", "a server, which must not exit");
        }
    }
}

static void put_lookups(const struct deployment *deployment, struct outline *scenario)
{
    for (uint32_t i = 0; i < deployment->survey.lookup_count; i++) {
        if (dependencies_need_host(deployment, &deployment->survey.lookups[i])) {
            continue;
        }
        const char *entry = arena_printf(deployment->arena, "refused-lookup: %s",
                                         deployment->survey.lookups[i].name);
        outline_put(outline_list(scenario, "accept"), NULL, quoted(deployment, entry),
                    "the test has no Internet");
    }
}

void deployment_write_traffic(const struct deployment *deployment, struct outline *scenario)
{
    put_system(deployment, scenario);
    put_idle_stores(deployment, scenario);
    (void)put_loads(deployment, scenario);
    put_client(scenario);
}

void deployment_write_limits(const struct deployment *deployment, struct outline *scenario)
{
    put_lookups(deployment, scenario);
    put_time(deployment, scenario);
}

void deployment_write_test(const struct deployment *deployment, struct outline *scenario)
{
    put_system(deployment, scenario);
    put_idle_stores(deployment, scenario);
    if (put_loads(deployment, scenario)) {
        outline_put(outline_item(outline_list(scenario, "checks")), "always",
                    "{invariant: no-lost-acked-write}", NULL);
    }
    connection_cases_put_checks(deployment, scenario);
    put_client(scenario);
    put_outages(deployment, scenario);
    known_defects_put(deployment, scenario);
    deployment_write_limits(deployment, scenario);
    outline_put(scenario, "seeds", "1..2", "more seeds try other times and random faults");
}
