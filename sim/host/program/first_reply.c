/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/first_reply.h"

#include "sim/host/node.h"
#include "sim/host/program/last_output.h"
#include "sim/host/program/operator_ready.h"
#include "sim/host/program/peer.h"
#include "sim/host/program/program_load.h"
#include "sim/host/program/services.h"
#include "sim/spec/check_kind.h"

#include <string.h>

static struct first_reply *state_of(const struct node *node)
{
    return &services_peer(node)->first_reply;
}

/* A member that squall only reads as a replica is then unreadable, which spoils no load. */
static bool is_first_sign(const struct node *node)
{
    return state_of(node)->violation == NULL && services_peer(node)->read_as == NULL;
}

void first_reply_on_valid(struct sq_env *env)
{
    struct first_reply *state = state_of(node_of(env));
    if (!state->has_come && state->violation != NULL) {
        env->trace->always(env, false, SPEC_REPLIES_CHECK, state->violation);
    }
    state->has_come = true;
}

void first_reply_on_foreign(struct sq_env *env, const char *violation, const char *sign)
{
    const struct node *node = node_of(env);
    struct first_reply *state = state_of(node);
    if (state->has_come) {
        env->trace->always(env, false, SPEC_REPLIES_CHECK, violation);
    } else if (is_first_sign(node)) {
        state->violation = arena_printf(&node->world->arena, "%s", violation);
        state->sign = arena_printf(&node->world->arena, "%s", sign);
    }
}

void first_reply_on_rejection(struct sq_env *env, const char *sign)
{
    const struct node *node = node_of(env);
    if (is_first_sign(node) && !disturbance_of(node->world).is_active) {
        state_of(node)->sign = sign;
    }
}

/* Any server closes a connection now and then, and one that exits closes all. */
static bool are_closes_explained(const struct node *node)
{
    const struct spec_group *group = node->group;
    bool is_explained = services_has_violation(node->world) || services_has_ever_exited(node);
    for (sq_node i = group->first; i < group->first + group->count; i++) {
        is_explained |= state_of(&node->world->nodes[i])->has_come;
    }
    return is_explained;
}

/* A handler that throws closes the connection too, which only the server's output shows. */
static const char *explain_closes(const struct node *node)
{
    const struct last_output *output = services_last_output(node);
    const char *line = output->error.text[0] != '\0' ? output->error.text : output->last.text;
    if (strcmp(state_of(node)->sign, FIRST_REPLY_CLOSES) != 0) {
        return "";
    }
    const char *guess = node->program->uses_tls ? "" : ", as a port does that needs 'tls: true'";
    return line[0] == '\0' ? guess
                           : arena_printf(&node->world->arena, ", and logged `%.200s`", line);
}

void first_reply_finish(struct world *world)
{
    for (sq_node i = 0; world->services != NULL && i < world->node_count; i++) {
        struct node *node = &world->nodes[i];
        const struct first_reply *state = state_of(node);
        if (state->sign != NULL && !state->has_come &&
            (state->violation != NULL || !are_closes_explained(node))) {
            program_interfere(&node->env, INTERFERENCE_INCOMPATIBLE_SERVER,
                              arena_printf(&world->arena,
                                           "squall's client got no valid reply (%s %s%s), in the "
                                           "group",
                                           node->env.name, state->sign, explain_closes(node)));
        }
    }
}
