/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Evictions under disruption budgets. The rules are those of Kubernetes'
 * pkg/registry/core/pod/storage/eviction.go and pkg/controller/disruption/disruption.go. */
#include "sim/host/pod/controller_state.h"

#include "sim/base/order.h"
#include "sim/host/node.h"
#include "sim/host/pod/pod.h"

struct budget_status {
    int64_t healthy;
    int64_t desired;
    uint32_t expected;
};

static struct budget_status status_of(const struct world *world,
                                      const struct spec_disruption_budget *budget)
{
    struct budget_status status = {0};
    const struct workload_state *counted = NULL;
    const bool counts_pods = budget->is_minimum && budget->amount >= 0;
    for (sq_node i = 0; i < world->node_count; i++) {
        const struct pod_slot *slot =
            node_set_has(&budget->nodes, i) ? slot_of(&world->nodes[i]) : NULL;
        if (slot == NULL || !slot->has_pod) {
            continue;
        }
        status.healthy += slot_is_active(slot) && slot->is_ready ? 1 : 0;
        if (counts_pods) {
            status.expected++;
        } else if (slot->workload != counted && spec_can_roll_out(&slot->workload->spec)) {
            counted = slot->workload;
            status.expected += counted->spec.replicas;
        }
    }
    const int64_t amount = spec_pod_count(budget->amount, status.expected, true);
    status.desired = budget->is_minimum ? amount : max_i64(status.expected - amount, 0);
    return status;
}

static bool allows(const struct spec_disruption_budget *budget, const struct pod_slot *slot)
{
    const struct budget_status status = status_of(slot->workload->world, budget);
    if (!slot->is_ready && (budget->always_evicts_unready ||
                            (status.desired > 0 && status.healthy >= status.desired))) {
        return true;
    }
    return status.expected > 0 && status.healthy > status.desired;
}

const char *controller_evict(struct node *node)
{
    struct pod_slot *slot = slot_of(node);
    const struct run_spec *spec = node->world->spec;
    const bool is_protected = !slot->is_terminating && pod_phase(node) == POD_RUNNING;
    const struct spec_disruption_budget *own = NULL;
    for (uint32_t i = 0; i < spec->budget_count && is_protected; i++) {
        const struct spec_disruption_budget *budget = &spec->budgets[i];
        if (!node_set_has(&budget->nodes, slot->node->index)) {
            continue;
        }
        if (own != NULL) {
            return arena_printf(&node->world->arena,
                                "the pod has two disruption budgets, '%s' and '%s'", own->name,
                                budget->name);
        }
        own = budget;
    }
    if (own != NULL && !allows(own, slot)) {
        return arena_printf(&node->world->arena, "the disruption budget '%s' allowed no eviction",
                            own->name);
    }
    slot->is_drained = true;
    slot_delete(slot, POD_OWN_GRACE, "a drain has evicted it");
    return NULL;
}
