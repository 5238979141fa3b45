/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks the per-type guarantees of merging stores: the final sums, lists and queues are correct
 * (analysis/history/eventual.h). The audit (sim/client/audit.c) reads the final state after loads
 * have ended, faults have healed and replicas have been idle for a while. Before that, a node must
 * keep its own removals (analysis/history/removals.h). */
#include "analysis/history/eventual.h"

#include "analysis/check/check.h"
#include "analysis/history/removals.h"
#include "sim/spec/client_group.h"

struct sound {
    uint32_t end;        /* the first operation of the audit */
    struct map latest;   /* load and key to the latest successful final read */
    struct map repeated; /* the earlier ones */
};

static void release(struct check *check)
{
    struct sound *state = check->state;
    map_release(&state->latest);
    map_release(&state->repeated);
}

static void begin(struct check *check)
{
    struct sound *state = check->state;
    state->end = UINT32_MAX;
    map_clear(&state->latest);
    map_clear(&state->repeated);
}

static void on_invoke(struct check *check, const struct sq_operation *operation)
{
    struct sound *state = check->state;
    if (spec_is_final_read(check->run->spec, operation->load) && operation->id < state->end) {
        state->end = (uint32_t)operation->id;
    }
}

static void on_complete(struct check *check, const struct sq_operation *operation)
{
    struct sound *state = check->state;
    if (spec_is_final_read(check->run->spec, operation->load) &&
        operation->outcome == SQ_OUTCOME_OK) {
        const uint64_t name = (uint64_t)operation->load << 32 | operation->key;
        const uint64_t *earlier = map_find(&state->latest, name);
        if (earlier != NULL) {
            map_put(&state->repeated, *earlier, 1);
        }
        map_put(&state->latest, name, operation->id);
    }
}

/* A group that no load calls is behind a client or a proxy. */
static enum removals_server server_of(const struct run_spec *spec)
{
    const struct node_set clients = spec_client_nodes(spec);
    if (spec->node_count == 1 || spec->node_count - node_set_count(&clients) == 1) {
        return REMOVALS_ONLY_NODE;
    }
    for (uint32_t group = 0; group < spec->group_count; group++) {
        bool is_called = false;
        for (uint32_t i = 0; i < spec->load_count; i++) {
            const struct spec_client *client = &spec->loads[i].client;
            is_called |= group - client->target_group < spec_copies(client);
        }
        if (!is_called || spec->groups[group].client_count > 0 ||
            spec_is_client_group(&spec->groups[group])) {
            return REMOVALS_UNKNOWN;
        }
    }
    return REMOVALS_RESPONDER;
}

static void find(const struct check *check, struct finding *finding)
{
    const struct sound *state = check->state;
    eventual_judge(&check->run->op_history, state->end, &state->repeated, finding);
    removals_judge(&check->run->op_history, server_of(check->run->spec), finding);
}

static void finish(struct check *check)
{
    if (check->run->end >= 0) {
        check_conclude_elements(check, find);
    }
}

const struct check_ops check_sound_by_type = {
    .needs_op_history = true,
    .needs_time = true,
    .state_size = sizeof(struct sound),
    .release = release,
    .begin = begin,
    .on_invoke = on_invoke,
    .on_complete = on_complete,
    .finish = finish,
};
