/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes the plan of a deployment's test as a scenario. The comments mark what is a guess. */
#include "sim/import/deployment.h"

#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/input/outages.h"
#include "sim/input/redaction.h"

#include <inttypes.h>
#include <string.h>

#define SETTLE         "40s" /* the kernel writes back a file after 30 to 35 s */
#define READY_TIMEOUT  "5m"  /* as `helm install --wait` allows */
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

/* A fault on a pod selects its main container. */
static bool is_further_container(const struct service *service)
{
    return service->pod != NULL && !is_same(service->pod, service->name);
}

static bool is_durable(const struct service *service)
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

static void put_protocol(const struct deployment *deployment, const struct service *service,
                         struct outline *options)
{
    const struct store *store = &service->store;
    const uint16_t port = store->protocol != NULL ? store->port : service->ports[0];
    const char *reference = store->password != NULL ? redaction_reference(store->password) : NULL;
    outline_put(options, "protocol", store->protocol != NULL ? store->protocol : "http", NULL);
    if (port != 0) {
        outline_put(options, "port", arena_printf(deployment->arena, "%u", port), NULL);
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

static void put_readiness(const struct deployment *deployment, const struct service *service,
                          struct outline *scenario)
{
    if (service->awaited_port == 0 && !service->has_broken_health_check) {
        return;
    }
    struct outline *options = outline_at(group_of(deployment, scenario, service->name), "options");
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
        put_readiness(deployment, service, scenario);
        if (has_unequal_members(deployment, service)) {
            struct service member = *service; /* a cluster's first member may share its name */
            member.store.port =
                member.store.port != 0 ? member.store.port : member.store.default_port;
            put_protocol(deployment, &member,
                         outline_at(group_of(deployment, scenario, service->name), "options"));
        } else if (deployment_leads_load(deployment, service)) {
            put_protocol(deployment, service,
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
    outline_put(load, "rate", is_durable(service) ? "5/s" : "2/s", NULL);
    if (service->pod != NULL && service->store.kind == STORE_REDIS &&
        !is_same(yaml_find(service->group, "nodes")->text, "1")) {
        outline_put(load, "service", "none", "the client finds the primary among the pods");
    }
    return load;
}

/* A proxy would keep a lasting connection on one healthy server, and hide the others. */
static struct outline *add_request(const struct deployment *deployment, struct outline *requests,
                                   const char *path)
{
    struct outline *item = outline_item(requests);
    put_text(deployment, item, "path", path);
    outline_put(item, "headers", "{Connection: close}", NULL);
    return item;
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
    const char *texts[] = {
        [PAGE_TEXT] = text_of_page(deployment->arena, request), [PAGE_END] = request->end};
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

static void put_request(const struct deployment *deployment, const struct service_request *request,
                        struct outline *requests)
{
    struct outline *item = add_request(deployment, requests, request->path);
    outline_put(item, "success", "[2xx]", NULL);
    if (request->status / 100 > 2) {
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

static void put_survey_time(const struct deployment *deployment, int seconds,
                            struct outline *scenario)
{
    outline_put(scenario, "time",
                arena_printf(deployment->arena, "{warmup: 0s, limit: %ds, cpuLimit: 30m}", seconds),
                NULL);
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
                            is_durable(service) ? "{updateProportion: 100%}"
                                                : "{readProportion: 100%}",
                            NULL);
            } else {
                outline_put(load, "rate", arena_printf(deployment->arena, "%d/s", SURVEY_HTTP_RATE),
                            NULL);
                add_request(deployment, outline_list(load, "requests"), service->requests[k].path);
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
            (void)put_checks(
                deployment, request, check,
                add_request(deployment, outline_list(load, "requests"), request->path));
        }
    }
    put_client(scenario);
    return outline_find(scenario, "load") != NULL;
}

/* Leaves out a request that the service does not serve, if it serves another. Without a survey,
 * only the health check's path is known to exist. */
static void put_requests(const struct deployment *deployment, const struct service *service,
                         struct outline *load)
{
    bool serves_any = false;
    for (uint32_t i = 0; i < service->request_count; i++) {
        serves_any |= is_served(&service->requests[i]);
    }
    for (uint32_t i = 0; i < service->request_count; i++) {
        const struct service_request *request = &service->requests[i];
        const bool is_last = i + 1 == service->request_count;
        if (service->is_confirmed && serves_any ? is_served(request) : is_last) {
            put_request(deployment, request, outline_list(load, "requests"));
        } else if (service->is_confirmed && serves_any) {
            outline_list(load, "requests")->remark =
                arena_printf(deployment->arena, "%s is not tested, because its status was %u",
                             request->path, request->status);
        }
    }
}

/* A load's name allows fewer characters than a service's, so two may collide. */
static const char *load_name(const struct deployment *deployment, const struct service *service,
                             struct outline *scenario)
{
    const char *name = outline_name(deployment->arena, target_of(service), "service");
    if (outline_find(outline_at(scenario, "load"), name) == NULL) {
        return name;
    }
    return arena_printf(deployment->arena, "%.40s-%u", name,
                        (uint32_t)(service - deployment->services));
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
        struct outline *load =
            add_load(deployment, service, scenario, load_name(deployment, service, scenario));
        if (service->store.protocol == NULL) {
            put_requests(deployment, service, load);
            if (!is_same(yaml_find(service->group, "nodes")->text, "1") && service->pod == NULL) {
                outline_put(load, "client", "{route: round-robin}", "users reach every replica");
            }
            load->remark = service->is_confirmed ? NULL : "a guess: check the port and the path";
        } else {
            outline_put(load, "workload",
                        is_durable(service) ? "{recordCount: 20, updateProportion: 70%}"
                                            : "{readProportion: 100%}",
                        NULL);
            load->remark = service->is_confirmed ? NULL : "a guess: check the protocol's options";
        }
        has_data |= is_durable(service);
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
        if (service->is_job || is_further_container(service) ||
            (service->no_load == NULL && is_durable(service))) {
            continue;
        }
        if (service->store.kind == STORE_OTHER || store_has_writable_mount(service->group)) {
            power = arena_printf(deployment->arena, "%s, %s", power, name);
        }
        if (service->has_data_outside_volumes && service->store.primary == NULL) {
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
    outline_put(outages, "freshPowerLoss", "true", "a power loss just after installation");
    outline_put(outages, "within", "auto", "or the time in which requests must succeed again");
    outline_put(scenario, "faultMix", "{timeout: 6s}", "the last case has random faults");
}

/* Without a load, a store that exits at its start would count as a set-up job. */
static void put_idle_stores(const struct deployment *deployment, struct outline *scenario)
{
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *service = &deployment->services[i];
        if (service->store.protocol != NULL && service->no_load != NULL && !service->is_job &&
            service->pod == NULL) {
            outline_put(outline_at(group_of(deployment, scenario, service->name), "options"),
                        "oneShot", "false", "a server, which must not exit");
        }
    }
}

static void put_lookups(const struct deployment *deployment, struct outline *scenario)
{
    for (uint32_t i = 0; i < deployment->survey.lookup_count; i++) {
        const char *entry =
            arena_printf(deployment->arena, "refused-lookup: %s", deployment->survey.lookups[i]);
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
    put_client(scenario);
    put_outages(deployment, scenario);
    deployment_write_limits(deployment, scenario);
    outline_put(scenario, "seeds", "1..2", "more seeds try other times and random faults");
}

/* ------------------------------------------------------------------------------------ the gaps */

static void add_line(struct text *out, const char *indent, const char *text)
{
    text_printf(out, "#%s", indent);
    outline_add_remark(out, text);
    text_add(out, "\n");
}

static void add_lines(const struct deployment *deployment, const struct service *service,
                      struct text *out)
{
    struct arena *arena = deployment->arena;
    const char *name = quoted(deployment, service->name);
    const char *load = outline_name(arena, service->name, "service");
    const char *own = service->found_cluster != NULL ? "cluster: null, " : "";
    struct outline *options = outline_new(arena);
    struct service guess = *service;
    guess.ports[0] = service->health_port != 0 ? service->health_port : service->listening_port;
    const bool is_fastcgi = guess.ports[0] == 9000 && (strstr(service->name, "php") != NULL ||
                                                       strstr(service->name, "fpm") != NULL);
    if ((service->store.kind == STORE_OTHER || is_fastcgi) && service->no_load != NULL) {
        add_line(out, "     ",
                 arena_printf(arena,
                              "system.groups: %s-client: {model: process, nodes: 1, options: "
                              "{protocol: client, command: [./YOUR-CLIENT]}}",
                              load));
        add_line(out, "     ",
                 arena_printf(arena, "load: %s: {target: %s-client, rate: 5/s}", load, load));
        return;
    }
    if (service->no_load == NULL) {
        add_line(out, "     ",
                 service->store.protocol != NULL
                     ? "in its load: workload: {updateProportion: 70%}"
                     : "in its requests: {operation: write, method: PUT, path: \"/PATH/{key}\", "
                       "body: \"{value}\"}, {operation: read, path: \"/PATH/{key}\"}");
        return;
    }
    struct text flow;
    text_init(&flow);
    put_protocol(deployment, &guess, options);
    outline_write_flow(options, &flow);
    add_line(out, "     ",
             arena_printf(arena, "system.groups: %s: {%soptions: %s}", name, own, text_of(&flow)));
    add_line(out, "     ", arena_printf(arena, "load: %s: {target: %s, rate: 2/s}", load, name));
    text_release(&flow);
}

/* False for a worker. */
static bool may_listen(const struct deployment *deployment, const struct service *service)
{
    return deployment->survey.nodes == NULL || service->listening_port != 0;
}

/* Why the data of a store is not checked. NULL: it is, or the service is no store. */
static const char *why_unchecked(const struct deployment *deployment, const struct service *service)
{
    const struct store *store = &service->store;
    if (store->kind == STORE_OTHER ||
        (store->kind == STORE_NONE && service->has_data_outside_volumes)) {
        return service->no_load != NULL ? "squall does not speak its protocol"
                                        : "squall does not know which requests store data";
    }
    if (store->protocol == NULL || store->primary != NULL || store->pools != NULL ||
        (service->cluster != NULL && service->no_load == NULL &&
         !deployment_leads_load(deployment, service))) {
        return NULL;
    }
    return store->volatile_because;
}

/* A recreation replaces only the containers of one service, and keeps the volumes of its image. */
static void add_limits_of_recreation(const struct deployment *deployment, struct text *out)
{
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *service = &deployment->services[i];
        if (service->pod != NULL) {
            continue;
        }
        if (service->is_job) {
            add_line(
                out, " ",
                arena_printf(deployment->arena,
                             "No recreation runs the job %s again, as 'docker compose up' would.",
                             service->name));
        } else if (is_durable(service) && service->store.unmounted != NULL) {
            add_line(out, " ",
                     arena_printf(deployment->arena,
                                  "%s keeps its data in %s, where the file mounts no volume. "
                                  "'docker compose down' would discard it.",
                                  service->name, service->store.unmounted));
        }
    }
}

void deployment_write_gaps(const struct deployment *deployment, struct text *out)
{
    add_limits_of_recreation(deployment, out);
    bool has_heading = false;
    bool has_data = false;
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *service = &deployment->services[i];
        const char *unchecked = why_unchecked(deployment, service);
        const bool has_more_ports =
            service->no_load == NULL && service->store.protocol == NULL && service->port_count > 1;
        if (service->is_job || (is_further_container(service) && !service->is_public) ||
            (service->no_load == NULL && unchecked == NULL && !has_more_ports)) {
            continue;
        }
        if (!has_heading) {
            text_add(out, "# Not tested, with the lines to add under each key:\n");
        }
        has_heading = true;
        has_data |= unchecked != NULL;
        struct text line;
        text_init(&line);
        text_printf(&line, "%s:", service->name);
        if (service->no_load != NULL) {
            text_printf(&line, " No load, because %s.", service->no_load);
        }
        for (uint32_t k = 1; has_more_ports && k < service->port_count; k++) {
            text_printf(&line, " No load on port %u.", service->ports[k]);
        }
        text_add(&line, service->store.is_sentinel
                            ? " squall's client finds the primary without asking Sentinel."
                            : "");
        text_add(&line,
                 has_more_ports ? " A copy of this scenario with another 'port' tests it." : "");
        if (unchecked != NULL) {
            text_printf(&line, " No durability check, because %s.", unchecked);
        }
        add_line(out, "   ", text_of(&line));
        text_release(&line);
        if (service->store.primary == NULL && !service->store.is_sentinel &&
            !service->is_unreachable &&
            (unchecked != NULL || (service->no_load != NULL && may_listen(deployment, service)))) {
            add_lines(deployment, service, out);
        }
    }
    if (has_data) {
        text_add(out, "#   A load that writes also needs checks: [always: {invariant: "
                      "no-lost-acked-write}]\n");
    }
}
