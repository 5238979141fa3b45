/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program_load.h"

#include "sim/base/base.h"
#include "sim/host/node.h"
#include "sim/spec/judging.h"

const char *program_workload(struct sq_env *env, const struct sq_request *request, uint64_t key)
{
    const struct world *world = node_of(env)->world;
    const uint32_t caller = request->reply_to.caller & 0xffff; /* the endpoint (net.c) */
    /* A node between the load and the client forwards the requests of the first load. */
    const uint32_t load = caller >= world->node_count ? caller - world->node_count : 0;
    const enum spec_workload workload =
        load < world->spec->load_count ? world->spec->loads[load].workload : SPEC_WORKLOAD_REGISTER;
    return spec_workload_row_of(workload, key)->word;
}

bool program_needs_sessions(struct sq_env *env)
{
    static const char *const prefixes[] = {"causal",           "monotonic-", "pram",
                                           "read-your-writes", "sequential", "writes-follow-reads"};
    const struct run_spec *spec = node_of(env)->world->spec;
    for (uint32_t i = 0; i < spec->check_count; i++) {
        for (uint32_t k = 0; k < ARRAY_COUNT(prefixes); k++) {
            if (strncmp(spec->checks[i].name, prefixes[k], strlen(prefixes[k])) == 0) {
                return true;
            }
        }
    }
    return false;
}

void *program_peer_state(struct sq_env *env, uint32_t index)
{
    ASSERT(index < env->group_size);
    const struct node *peer = &node_of(env)->world->nodes[env->group_first + index];
    return peer->state != NODE_DOWN ? peer->env.state : NULL;
}
