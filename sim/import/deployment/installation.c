/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An application that has failed to connect may never show which store it needs, so it waits for
 * all of them. */
#include "sim/import/deployment/installation.h"

#include "sim/input/convert.h"

#include <string.h>

struct installation_plan installation_save(const struct explore *explore)
{
    const struct deployment *deployment = explore->deployment;
    return (struct installation_plan){
        *explore, *deployment,
        arena_memdup(deployment->arena, deployment->services,
                     deployment->service_count * sizeof(struct service))};
}

void installation_restore(struct explore *explore, const struct installation_plan *plan)
{
    *explore = plan->explore;
    *explore->deployment = plan->deployment;
    memcpy(plan->deployment.services, plan->services,
           plan->deployment.service_count * sizeof(struct service));
}

static bool is_workload(const struct service *service)
{
    return service->pod != NULL && strcmp(service->pod, service->name) == 0 && !service->is_job;
}

uint32_t installation_count_failures(const struct explore *explore)
{
    const struct deployment *deployment = explore->deployment;
    uint32_t count = deployment->survey.failure != NULL;
    bool has_store = false;
    bool has_application = false;
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *service = &deployment->services[i];
        has_store |= is_workload(service) && service->store.is_server;
        has_application |= is_workload(service) && !service->store.is_server;
        if (service->no_load == NULL && service->store.protocol == NULL) {
            count += service->broken_path != NULL || service->requests[0].status == 0 ||
                     service->requests[0].status / 100 == 5;
        }
    }
    for (uint32_t i = 0; i < explore->commands.count; i++) {
        count += !explore->uses[i].is_used || explore->uses[i].problem != NULL;
    }
    return has_store && has_application && deployment->survey.nodes != NULL ? count : 0;
}

void installation_put_order(const struct deployment *deployment, struct outline *scenario)
{
    const uint32_t count = deployment->installs_stores_first ? deployment->service_count : 0;
    for (uint32_t i = 0; i < count * count; i++) {
        const struct service *service = &deployment->services[i / count];
        const struct service *store = &deployment->services[i % count];
        if (is_workload(service) && !service->store.is_server && is_workload(store) &&
            store->store.is_server) {
            struct outline *group = outline_at(outline_at(outline_at(scenario, "system"), "groups"),
                                               outline_quote(deployment->arena, service->name));
            struct outline *after = outline_at(outline_at(group, "options"), "after");
            outline_put(after, outline_quote(deployment->arena, store->name), "ready", NULL);
            after->remark = "the installation fails unless the stores come first";
        }
    }
}

/* Does a rollout of one replica keep the old pod until the new one is ready? */
static bool surges(const struct service *workload)
{
    const struct yaml_node *controller = convert_at(workload->group, "options.controller");
    return web_matches(convert_text(controller, "maxUnavailable"), "0|?%|??%") &&
           !web_matches(convert_text(controller, "maxSurge"), "0|0%");
}

void installation_put_claims(struct import *import, const struct deployment *deployment,
                             struct outline *scenario)
{
    const struct service *last = NULL;
    for (uint32_t i = 0; i < deployment->service_count && deployment->has_pods; i++) {
        const struct service *container = &deployment->services[i];
        const struct service *workload = deployment_find(deployment, container->pod);
        if (convert_at(container->group, "options.exclusiveClaims") == NULL || workload == last ||
            !surges(workload)) {
            continue;
        }
        last = workload;
        const char *entry = arena_printf(import->arena, "exclusive-claim: %s", workload->name);
        outline_put(outline_list(scenario, "accept"), NULL, outline_quote(import->arena, entry),
                    "its rollout is tested on one machine; on two, it never ends");
        diag_warn(import->diag, (struct spec_place){import->path, 0, 0}, 1, MISTAKE_NOT_IMPORTED,
                  "a rollout of '%s' starts a second pod on its ReadWriteOnce claim. The test runs "
                  "both, as one machine does. On another machine, the new pod never starts. Give "
                  "the Deployment the strategy Recreate",
                  workload->name);
    }
}
