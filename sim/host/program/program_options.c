/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Expands the placeholders in a node's options. The scenario parser has reported malformed ones. */
#include "sim/host/program/program_options.h"

#include "sim/base/placeholder.h"
#include "sim/host/pod/controller.h"
#include "sim/host/pod/pod.h"
#include "sim/host/program/networks.h"
#include "sim/host/node.h"
#include "sim/spec/client_group.h"
#include "sim/spec/node_names.h"
#include "sim/spec/pod.h"
#include "sim/spec/program_pod.h"

/* The system as it is at the start of the run. */
static struct placeholder_scope initial_scope(const struct node *node)
{
    const struct run_spec *spec = node->world->spec;
    const struct placeholder_group *groups = spec_placeholder_groups(spec, &node->world->arena);
    struct placeholder_node *nodes = NULL;
    if (spec->dns != NULL) { /* nodes may have assigned addresses */
        nodes = arena_alloc_array(&node->world->arena, spec->node_count, sizeof(*nodes));
    }
    for (sq_node i = 0; nodes != NULL && i < spec->node_count; i++) {
        const struct spec_group *group = node->world->nodes[i].group;
        nodes[i] = (struct placeholder_node){networks_first_address(&node->world->nodes[i]),
                                             i - group->first < group->count - group->spare_count};
    }
    return (struct placeholder_scope){groups, spec->group_count, node->group_index,
                                      node->index - node->group->first, nodes};
}

/* Clients learn of a server when it is ready, and forget it when it begins to leave. */
static struct placeholder_scope current_scope(const struct node *node)
{
    struct world *world = node->world;
    struct placeholder_scope scope = initial_scope(node);
    struct placeholder_node *nodes =
        arena_alloc_array(&world->arena, world->node_count, sizeof(*nodes));
    for (sq_node i = 0; i < world->node_count; i++) {
        const struct node *other = &world->nodes[i];
        const struct spec_group *group = other->group;
        const bool is_listed =
            spec_is_client_group(node->group) && other->group_index != node->group_index
                ? !node_is_absent(&world->nodes[group->first], group->count, i - group->first)
                : node_is_member(other);
        nodes[i] = (struct placeholder_node){
            networks_main_address(other, node_latest_address(other)), is_listed};
    }
    scope.nodes = nodes;
    return scope;
}

/* NULL: the node is in no pod. */
static const struct placeholder_pod *describe_pod(const struct node *node,
                                                  struct placeholder_pod *pod)
{
    if (!pod_has(node)) {
        return NULL;
    }
    *pod = (struct placeholder_pod){controller_pod_name(node), pod_generation(node),
                                    controller_machine_number(node)};
    return pod;
}

static const struct spec_program *expand_options(const struct node *node,
                                                 struct placeholder_scope scope)
{
    struct placeholder_pod pod;
    return spec_program_expand_in_pod(node->group->program, &scope, describe_pod(node, &pod),
                                      &node->world->arena);
}

const struct spec_program *program_options(const struct sq_env *env)
{
    return ((const struct node *)env)->program;
}

const struct spec_program *program_pod_options(const struct sq_env *env)
{
    const struct world *world = ((const struct node *)env)->world;
    return world->nodes[spec_main_node(world->spec, env->self)].group->program;
}

const struct spec_paths *program_paths(const struct sq_env *env)
{
    return spec_paths_of(((const struct node *)env)->world->spec);
}

const struct spec_program *program_options_current(struct sq_env *env)
{
    return expand_options(node_of(env), current_scope(node_of(env)));
}

const struct spec_program *program_options_initial(struct sq_env *env)
{
    return expand_options(node_of(env), initial_scope(node_of(env)));
}

void program_options_expand(struct sq_env *env)
{
    struct node *node = node_of(env);
    if (node->program == node->group->program) {
        node->program = program_options_current(env);
    }
}

const char *program_expand(struct sq_env *env, const char *text)
{
    const struct node *node = node_of(env);
    const struct placeholder_scope scope = current_scope(node);
    struct placeholder_report report = {0};
    struct text expanded;
    struct placeholder_pod pod;
    text_init(&expanded);
    placeholder_expand_in_pod(text, &scope, describe_pod(node, &pod), &expanded, &report);
    return text_finish(&expanded, &node->world->arena);
}

bool program_options_vary(struct sq_env *env, const char *text)
{
    const struct node *node = node_of(env);
    const struct placeholder_scope scope = initial_scope(node);
    struct placeholder_report report = {0};
    struct text expanded;
    text_init(&expanded);
    placeholder_expand(text, &scope, &expanded, &report);
    text_release(&expanded);
    return report.depends_on_node;
}
