/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A refused connection alone shows no race, because most services try again. */
#include "sim/import/deployment/start_race.h"

#include "sim/input/convert.h"
#include "sim/input/yaml_text.h"

#include <string.h>

/* PostgreSQL listens before it accepts logins. An image without that program relies on the port. */
#define POSTGRES_READY "! command -v pg_isready || pg_isready -h 127.0.0.1 -U postgres -p %u"

/* From the best to the worst. */
enum symptom { SYMPTOM_NONE, SYMPTOM_ERRORS, SYMPTOM_UNCONNECTED, SYMPTOM_FAILED };

struct start_race {
    const struct start_race *next;
    struct service *service;
    struct service *store;
    uint32_t node; /* of a survey, as is the next */
    uint32_t store_node;
    uint16_t port;
    enum symptom symptom;
};

bool start_race_has_errors(const struct explore *explore, const struct service *service)
{
    const struct deployment *deployment = explore->deployment;
    bool has_unused = false;
    bool is_found = false;
    for (uint32_t i = 0; i < explore->commands.count; i++) {
        has_unused |= !explore->uses[i].is_used;
    }
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *front = &deployment->services[i];
        const uint64_t behind = dependencies_behind(deployment, front);
        is_found |= front->no_load == NULL &&
                    (front == service || (behind & dependencies_bit(deployment, service)) != 0) &&
                    (has_unused || front->closed_port != 0 || front->broken_path != NULL ||
                     front->requests[0].status / 100 == 5);
    }
    return is_found;
}

static enum symptom symptom_of(const struct explore *explore, const struct survey_node *node,
                               uint32_t store_node)
{
    const struct service *service = deployment_find(explore->deployment, node->group);
    return node->has_failed                          ? SYMPTOM_FAILED
           : !node->callees[store_node]              ? SYMPTOM_UNCONNECTED
           : start_race_has_errors(explore, service) ? SYMPTOM_ERRORS
                                                     : SYMPTOM_NONE;
}

/* A survey that ends early has not seen the store's ports. */
static bool may_await(const struct deployment *deployment, const struct service *service,
                      const struct service *store, uint16_t port)
{
    struct store guess = store_on_port(store->group, port, deployment->arena);
    store_learn_port(&guess, port);
    const char *condition = yaml_text_at(convert_at(service->group, "options.after"), store->name);
    return (store->store.is_server || guess.is_server) && !service->store.is_server &&
           service != store && (dependencies_bit(deployment, store) & ~service->raced) != 0 &&
           (*condition == '\0' || strcmp(condition, "started") == 0) &&
           (dependencies_behind(deployment, store) & dependencies_bit(deployment, service)) == 0;
}

/* A failure may have ended the survey before the other services could try again. */
static bool is_suspect(const struct deployment *deployment, const struct survey_node *node,
                       uint32_t store_node)
{
    const struct survey_node *other = &deployment->survey.nodes[store_node];
    const struct service *service = deployment_find(deployment, node->group);
    const struct service *store = deployment_find(deployment, other->group);
    return node->refused_ports[store_node] != 0 && service != NULL && store != NULL &&
           !other->has_failed &&
           (node->has_failed || (!node->has_completed && deployment->survey.failure == NULL)) &&
           may_await(deployment, service, store, node->refused_ports[store_node]);
}

bool start_race_find(const struct explore *explore, struct start_race **races)
{
    const struct deployment *deployment = explore->deployment;
    const struct survey *survey = &deployment->survey;
    const struct start_race *known = *races;
    for (uint32_t i = 0; i < survey->node_count; i++) {
        const struct survey_node *node = &survey->nodes[i];
        for (uint32_t k = 0; k < survey->node_count; k++) {
            if (is_suspect(deployment, node, k) && symptom_of(explore, node, k) != SYMPTOM_NONE) {
                const struct start_race race = {
                    .next = *races,
                    .service = deployment_find(deployment, node->group),
                    .store = deployment_find(deployment, survey->nodes[k].group),
                    .node = i,
                    .store_node = k,
                    .port = node->refused_ports[k],
                    .symptom = symptom_of(explore, node, k)};
                *races = arena_memdup(deployment->arena, &race, sizeof(race));
            }
        }
    }
    return *races != known;
}

void start_race_order(struct deployment *deployment, const struct start_race *races)
{
    for (const struct start_race *race = races; race != NULL; race = race->next) {
        race->service->raced |= dependencies_bit(deployment, race->store);
        race->store->ready_port = race->port;
    }
}

bool start_race_confirm(struct explore *explore, const struct start_race *races)
{
    const struct survey_node *nodes = explore->deployment->survey.nodes;
    bool has_helped = false;
    for (const struct start_race *race = races; race != NULL && nodes != NULL; race = race->next) {
        struct service *service = race->service;
        has_helped |= nodes[race->node].callees[race->store_node] &&
                      symptom_of(explore, &nodes[race->node], race->store_node) < race->symptom;
        /* A server that hangs after a lost race must fail the fresh installation too. */
        service->ready_port = service->is_confirmed ? service->ports[0] : service->listening_port;
    }
    return has_helped;
}

static bool awaits(const struct deployment *deployment, const struct service *service,
                   const struct service *store)
{
    return store->ready_port != 0 && (service->raced & dependencies_bit(deployment, store)) != 0;
}

void start_race_put(const struct deployment *deployment, const struct service *service,
                    struct outline *options)
{
    struct arena *arena = deployment->arena;
    const uint16_t port = service->ready_port;
    if (port != 0 && service->awaited_port == 0) {
        struct outline *ready = outline_at(options, "ready");
        outline_put(ready, "port", arena_printf(arena, "%u", port), NULL);
        if (service->store.kind == STORE_POSTGRES && !service->store.is_by_port) {
            outline_put(ready, "command",
                        outline_quote(arena, arena_printf(arena, POSTGRES_READY, port)), NULL);
        }
    }
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *store = &deployment->services[i];
        if (awaits(deployment, service, store)) {
            outline_put(outline_at(options, "after"), outline_quote(arena, store->name), "ready",
                        "it breaks if it starts earlier");
        }
    }
}

const char *start_race_stores(const struct deployment *deployment, const struct service *service)
{
    const char *names = NULL;
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        if (awaits(deployment, service, &deployment->services[i])) {
            const char *name = outline_quote(deployment->arena, deployment->services[i].name);
            names = names != NULL ? arena_printf(deployment->arena, "%s, %s", names, name) : name;
        }
    }
    return names;
}

void start_race_put_outages(const struct deployment *deployment, struct outline *outages)
{
    struct arena *arena = deployment->arena;
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *service = &deployment->services[i];
        if (service->raced != 0) {
            outline_put(outline_at(outages, "startRaces"), outline_quote(arena, service->name),
                        arena_printf(arena, "[%s]", start_race_stores(deployment, service)),
                        "in that case it does not wait, as in the Compose file");
        }
    }
}
