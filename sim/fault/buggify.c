/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Whether a site is enabled depends only on the seed, the fault's name and the site's name. All
 * nodes therefore agree, and a new site does not change which others are enabled. */
#include "sim/fault/buggify.h"

#include "sim/base/hash.h"
#include "sim/fault/process.h"
#include "sim/host/node.h"

#include <stdio.h>

#define DEFAULT_FRACTION (RNG_ALWAYS / 4)

void strike_buggify(struct fault_process *process, struct node *node)
{
    (void)process, (void)node; /* buggify_call looks for the active faults */
}

static bool draw(struct rng *rng, int64_t fraction)
{
    return rng_chance(rng, fraction > 0 ? (uint64_t)fraction : DEFAULT_FRACTION);
}

static bool fires(struct fault_process *process, const char *name)
{
    const struct spec_fault *fault = process->fault;
    struct rng sites = fault_stream(process->set->world, fault, 0, "sites");
    struct rng site = rng_keyed(rng_u64(&sites), hash_text(name), 0, 0);
    if (!draw(&site, fault->buggify_sites)) {
        return false;
    }
    const bool is_fired = draw(&process->what, fault->buggify_calls);
    fault_pass(process, is_fired);
    return is_fired;
}

bool buggify_call(struct sq_env *env, const char *name)
{
    const struct node *node = node_of(env);
    const struct fault_set *set = node->world->faults;
    bool is_fired = false;
    for (uint32_t i = 0; set != NULL && name != NULL && i < set->count && !is_fired; i++) {
        struct fault_process *process = &set->processes[i];
        is_fired = process->is_active && process->fault->action == SPEC_ACTION_BUGGIFY &&
                   node_set_has(&process->struck, node->index) && fires(process, name);
    }
    if (is_fired) {
        char probe[128];
        (void)snprintf(probe, sizeof(probe), "buggify:%s", name);
        env->trace->log(env, "buggify fired at %s", name);
        env->trace->sometimes(env, probe);
    }
    return is_fired;
}
