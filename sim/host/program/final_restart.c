/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/final_restart.h"

#include "sim/base/units.h"
#include "sim/core/world.h"
#include "sim/host/node.h"
#include "sim/host/pod/pod.h"
#include "sim/host/program/operator.h"
#include "sim/spec/cluster.h"
#include "sim/spec/http_session.h"
#include "sim/spec/lifecycle.h"

#define PATIENCE_NS (300 * NS_PER_S)

/* True if the node needs no more time. The restart of a broken node would hide its bug. */
static bool advance_node(struct node *node)
{
    static const struct spec_fault stop = {.name = "afterRestartOf",
                                           .kind = SPEC_NODE_CHAOS,
                                           .action = SPEC_ACTION_RESTART,
                                           .grace_ns = SPEC_GRACE_OF_NODE};
    struct final_restart *restart = services_final_restart(node);
    const int64_t now_ns = world_now(node->world);
    if (restart->phase == FINAL_RESTART_NONE && services_is_sound(node)) {
        *restart = (struct final_restart){FINAL_RESTART_BEGUN, services_is_listening(node),
                                          node->env.incarnation, node->supervisor.started_ns,
                                          now_ns + PATIENCE_NS};
        operator_stop(node, &stop);
    }
    if (restart->phase != FINAL_RESTART_BEGUN) {
        return true;
    }
    const bool is_back = node->env.incarnation != restart->incarnation && node->state == NODE_UP &&
                         (!restart->was_listening || services_is_listening(node)) &&
                         !(pod_has(node) && pod_awaits_ready(node));
    if (is_back || now_ns >= restart->due_ns) {
        restart->phase = FINAL_RESTART_DONE;
    }
    return restart->phase == FINAL_RESTART_DONE;
}

bool final_restart_advance(struct world *world)
{
    const struct run_spec *spec = world->spec;
    bool is_over = true;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct spec_http_session *session = spec->loads[i].session;
        for (uint32_t k = 0; session != NULL && k < session->restarted_count && is_over; k++) {
            const struct spec_group *service = spec_find_part(spec, session->restarted[k]);
            for (uint32_t index = 0; index < service->count && is_over; index++) {
                is_over = advance_node(&world->nodes[service->first + index]);
            }
        }
    }
    return is_over;
}

bool final_restart_is_active(const struct node *node)
{
    return services_final_restart(node)->phase == FINAL_RESTART_BEGUN;
}

int64_t final_restart_earlier_start_ns(const struct node *node)
{
    const bool was_restarted =
        node->world->services != NULL && services_final_restart(node)->phase != FINAL_RESTART_NONE;
    return was_restarted ? services_final_restart(node)->started_ns : node->supervisor.started_ns;
}
