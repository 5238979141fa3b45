/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A name in a setting counts only where a host can stand. */
#include "sim/import/deployment/dependencies.h"

#include "sim/import/deployment/deployment.h"
#include "sim/input/convert.h"
#include "sim/import/deployment/store_route.h"

#include <ctype.h>
#include <string.h>

#define STORE_WORDS                                                                                \
    "*database*|*datasource*|db*|*_db*|*.db.*|*-db.*|*.rds.*|pghost|*postgres*|*sql*|*maria*|*"    \
    "mongo*|*redis*|*amqp*|*rabbit*|*kafka*|*broker*|jdbc:*"
#define HOST_VARIABLES "*host*|*server*|*addr*|*url*|*uri*|*endpoint*|*backend*"

uint64_t dependencies_bit(const struct deployment *deployment, const struct service *service)
{
    const struct service *first = deployment->services;
    while (first != service && (service->store.is_server || first->found_cluster == NULL ||
                                service->found_cluster == NULL ||
                                strcmp(first->found_cluster, service->found_cluster) != 0)) {
        first++;
    }
    return first - deployment->services < 64 ? UINT64_C(1) << (first - deployment->services) : 0;
}

/* "postgres" is also a user, a database and a scheme. */
static bool has_host(const char *text, const char *host, bool may_be_bare)
{
    for (const char *at = strstr(text, host); at != NULL; at = strstr(at + 1, host)) {
        const char *end = at + strlen(host);
        end += *end == '.' ? strcspn(end, ":/ ,;?\n") : 0; /* its namespace */
        const bool has_port = *end == ':' && isdigit((unsigned char)end[1]);
        const bool is_in_url = at - text > 1 && (at[-1] == '@' || strncmp(at - 2, "//", 2) == 0);
        if ((at == text || is_in_url || strchr(" ,=:(\"'", at[-1]) != NULL) &&
            (has_port ||
             ((is_in_url || (may_be_bare && at == text)) && strchr("/ ,;?\n", *end) != NULL))) {
            return true;
        }
    }
    return false;
}

static bool names(const struct service *caller, const char *host)
{
    static const char *const keys[] = {"environment", "command", "entrypoint", "files",
                                       "volumeFiles"};
    bool is_found = false;
    for (uint32_t i = 0; i < ARRAY_COUNT(keys); i++) {
        const struct yaml_node *node = yaml_find(yaml_find(caller->group, "options"), keys[i]);
        for (uint32_t k = 0; node != NULL && k < node->count && !is_found; k++) {
            is_found = has_host(convert_text(node->items[k], ""), host,
                                node->kind == YAML_MAPPING &&
                                    web_matches(node->keys[k]->text, HOST_VARIABLES));
        }
    }
    return is_found;
}

void dependencies_read(struct deployment *deployment)
{
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        struct service *caller = &deployment->services[i];
        for (uint32_t k = 0; k < deployment->service_count; k++) {
            const struct service *callee = &deployment->services[k];
            bool is_called =
                yaml_find(convert_at(caller->group, "options.after"), callee->name) != NULL ||
                names(caller, callee->name);
            for (uint32_t n = 0; callee->aliases != NULL && n < callee->aliases->count; n++) {
                is_called |= names(caller, callee->aliases->items[n]->text);
            }
            caller->callees |=
                is_called && i != k && !callee->is_job ? dependencies_bit(deployment, callee) : 0;
        }
    }
}

uint64_t dependencies_of_nodes(const struct deployment *deployment, const struct survey *survey,
                               const bool *nodes)
{
    uint64_t set = 0;
    for (uint32_t i = 0; i < survey->node_count; i++) {
        const struct service *service =
            nodes[i] ? deployment_find(deployment, survey->nodes[i].group) : NULL;
        set |= service != NULL ? dependencies_bit(deployment, service) : 0;
    }
    return set;
}

void dependencies_learn(struct deployment *deployment, const struct survey *survey)
{
    for (uint32_t i = 0; i < survey->node_count; i++) {
        const struct survey_node *node = &survey->nodes[i];
        struct service *service = deployment_find(deployment, node->group);
        if (service != NULL) {
            service->callees |= dependencies_of_nodes(deployment, survey, node->callees);
            service->listening_port =
                node->port_count > 0 ? node->ports[0] : service->listening_port;
            for (uint32_t k = 0; k < node->port_count; k++) {
                store_learn_port(&service->store, node->ports[k]);
            }
        }
    }
}

uint64_t dependencies_behind(const struct deployment *deployment, const struct service *service)
{
    uint64_t set = store_route_is_monitoring(service) ? 0 : service->callees;
    for (uint64_t before = 0; before != set;) {
        before = set;
        for (uint32_t i = 0; i < deployment->service_count; i++) {
            const struct service *other = &deployment->services[i];
            const bool serves = !other->store.is_server && !store_route_is_monitoring(other) &&
                                (other->listening_port != 0 || !deployment->will_survey);
            set |= serves && (set & dependencies_bit(deployment, other)) != 0 ? other->callees : 0;
        }
    }
    return set & ~dependencies_bit(deployment, service);
}

uint64_t dependencies_stores(const struct deployment *deployment)
{
    uint64_t set = 0;
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *service = &deployment->services[i];
        set |= service->store.is_server && service->store.primary == NULL && !service->is_job
                   ? dependencies_bit(deployment, service)
                   : 0;
    }
    return set;
}

uint64_t dependencies_unused(const struct deployment *deployment)
{
    uint64_t servers = 0;
    uint64_t used = 0;
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *service = &deployment->services[i];
        servers |= service->listening_port != 0 ? dependencies_bit(deployment, service) : 0;
        if (service->no_load == NULL && service->store.protocol == NULL) {
            used |=
                dependencies_bit(deployment, service) | dependencies_behind(deployment, service);
        }
    }
    return servers & ~used;
}

bool dependencies_need_host(const struct deployment *deployment, const struct survey_lookup *lookup)
{
    bool is_found = lookup->is_fatal ||
                    web_matches(lookup->name, "*.db.*|db.*|*.rds.*|*.database.*|*.mongodb.net");
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct yaml_node *all =
            convert_at(deployment->services[i].group, "options.environment");
        for (uint32_t k = 0; all != NULL && k < all->count; k++) {
            const char *value = convert_text(all->items[k], "");
            is_found |=
                strstr(value, lookup->name) != NULL &&
                (web_matches(all->keys[k]->text, STORE_WORDS) || web_matches(value, STORE_WORDS));
        }
    }
    return is_found;
}
