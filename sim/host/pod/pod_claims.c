/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The option `exclusiveClaims`. A new pod waits until a pod that is ending has released the claim.
 * If the other pod stays, the result in Kubernetes depends on the scheduler: on the same machine
 * both pods run, and on another one the new pod never starts. squall runs both, and reports it. */
#include "sim/host/pod/pod_state.h"

#include "sim/host/pod/pod_watch.h"
#include "sim/host/program/program_load.h"
#include "sim/spec/program_pod.h"

#include <stdio.h>

/* A machine that has lost its power keeps its volumes attached. */
static bool has_attached(const struct pod *pod, const char *claim)
{
    bool mounts = false;
    for (uint32_t i = 0; i < pod->container_count; i++) {
        mounts |= spec_mounts_shared_claim(pod->containers[i]->node->group->program, claim);
    }
    return mounts && pod->sandbox_count > 0 && pod->phase != POD_ABSENT &&
           pod->phase != POD_SUCCEEDED && pod->phase != POD_FAILED;
}

/* Another pod that has attached one of the pod's exclusive claims, or NULL. */
static const struct pod *find_holder(const struct pod *pod, const char **claim)
{
    const struct pods *pods = pod->main->world->pods;
    for (uint32_t i = 0; i < pod->container_count; i++) {
        const struct spec_texts claims = pod->containers[i]->node->group->program->exclusive_claims;
        for (uint32_t k = 0; k < claims.count; k++) {
            *claim = claims.items[k];
            for (const struct pod *other = pods->items; other < pods->items + pods->count;
                 other++) {
                if (other != pod && has_attached(other, *claim)) {
                    return other;
                }
            }
        }
    }
    return NULL;
}

bool pod_claims_attach(struct pod *pod)
{
    const char *claim = NULL;
    const struct pod *holder = pod->sandbox_count == 0 ? find_holder(pod, &claim) : NULL;
    if (holder == NULL) {
        return true;
    }
    const bool is_up = pod_is_machine_up(holder->main);
    if (is_up && holder->phase != POD_TERMINATING && holder->outcome == POD_ABSENT) {
        char text[NOTES_TEXT_SIZE];
        (void)snprintf(text, sizeof(text),
                       "%.40s and %.40s mounted the ReadWriteOnce claim '%.60s' together, which "
                       "needs one machine, in the group",
                       holder->main->env.name, pod->main->env.name, claim);
        program_interfere(&pod->main->env, INTERFERENCE_EXCLUSIVE_CLAIM, text);
        return true;
    }
    if (!pod->awaits_claim) {
        container_log(container_of_node(pod->main), LOG_KUBELET,
                      "waiting until %s has released the claim '%s'", holder->main->env.name,
                      claim);
    }
    pod->awaits_claim = true;
    if (is_up) { /* its grace period limits the wait */
        pod_watch_on_progress(pod->main->world);
    }
    return false;
}
