/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes the comments at the end of an imported test: what it leaves untested, and what to add. */
#include "sim/import/deployment/deployment_write.h"

#include <string.h>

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
    const char *name = outline_quote(arena, service->name);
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
        add_line(out, "     ", "in its load: workload: {updateProportion: 70%}");
        return;
    }
    struct text flow;
    text_init(&flow);
    deployment_put_protocol(deployment, &guess, options);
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
    if (deployment_has_insert(service)) {
        return NULL;
    }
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
        } else if (deployment_is_durable(service) && service->store.unmounted != NULL) {
            add_line(out, " ",
                     arena_printf(deployment->arena,
                                  "%s keeps its data in %s, where the file mounts no volume. "
                                  "'docker compose down' would discard it.",
                                  service->name, service->store.unmounted));
        }
    }
}

static void add_stand_ins(const struct deployment *deployment, struct text *out)
{
    struct arena *arena = deployment->arena;
    for (uint32_t i = 0; i < deployment->survey.lookup_count; i++) {
        const struct survey_lookup *lookup = &deployment->survey.lookups[i];
        const char *name = outline_quote(arena, lookup->name);
        if (!dependencies_need_host(deployment, lookup)) {
            continue;
        }
        add_line(out, " ",
                 arena_printf(arena,
                              "%s is outside the deployment. Put a stand-in into a further file, "
                              "and import both:",
                              lookup->name));
        if (deployment->has_pods) {
            text_add(out,
                     "#   a StatefulSet with the store's image, its login and a claim, and with\n");
            add_line(out, "     ",
                     arena_printf(arena, "metadata: {annotations: {" DEPLOYMENT_STAND_IN ": %s}}",
                                  name));
            add_line(out, "   ",
                     arena_printf(arena,
                                  "The scenario then gets dns: {names: [{name: %s, selector: "
                                  "{group: WORKLOAD}}]}",
                                  name));
        } else {
            add_line(
                out, "   ",
                arena_printf(
                    arena,
                    "services: {stand-in: {image: IMAGE, networks: {default: {aliases: [%s]}}}}",
                    name));
        }
    }
}

static void add_curl_advice(const struct deployment *deployment, struct text *out)
{
    bool has_http = false;
    bool writes = false;
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *service = &deployment->services[i];
        has_http |= service->no_load == NULL && service->store.protocol == NULL;
        writes |= deployment_has_insert(service);
    }
    if (has_http && (!writes || deployment_unreached(deployment) != NULL)) {
        text_add(out, "# To check the application's own data, create a record in the browser, and "
                      "choose 'Copy as cURL' in its\n"
                      "# network panel. Paste the command into a file, after any login and before "
                      "any read, and import again with:\n"
                      "#   --allow-processes --curl FILE\n");
    }
}

void deployment_write_gaps(const struct deployment *deployment, struct text *out)
{
    add_limits_of_recreation(deployment, out);
    bool has_heading = false;
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *service = &deployment->services[i];
        const char *unchecked = why_unchecked(deployment, service);
        const bool has_more_ports =
            service->no_load == NULL && service->store.protocol == NULL && service->port_count > 1;
        if (service->is_job || deployment_is_checked_indirectly(deployment, service) ||
            (deployment_is_further_container(service) && !service->is_public) ||
            (service->no_load == NULL && unchecked == NULL && !has_more_ports)) {
            continue;
        }
        if (!has_heading) {
            text_add(out, "# Not tested, with the lines to add under each key:\n");
        }
        has_heading = true;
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
            (service->no_load != NULL || service->store.protocol != NULL) &&
            (unchecked != NULL || (service->no_load != NULL && may_listen(deployment, service)))) {
            add_lines(deployment, service, out);
        }
    }
    add_stand_ins(deployment, out);
    add_curl_advice(deployment, out);
}
