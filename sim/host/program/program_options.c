/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Expands the placeholders in a node's options. The scenario parser has reported malformed ones. */
#include "sim/host/program/program_options.h"

#include "sim/base/placeholder.h"
#include "sim/host/program/networks.h"
#include "sim/host/node.h"
#include "sim/spec/client_group.h"
#include "sim/spec/node_names.h"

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
        nodes[i] = (struct placeholder_node){networks_main_address(spec, i, node_address(i, 0)),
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
            networks_main_address(world->spec, i, node_latest_address(other)), is_listed};
    }
    scope.nodes = nodes;
    return scope;
}

static int64_t string_count(const struct sq_option *option, const struct sq_value *value)
{
    if (option->type == SQ_OPTION_LIST || option->type == SQ_OPTION_MAP) {
        return value->number;
    }
    return option->type == SQ_OPTION_TEXT ? 1 : 0;
}

static const struct sq_value *expand_options(const struct node *node,
                                             struct placeholder_scope scope)
{
    const struct sq_model *model = node->model;
    struct arena *arena = &node->world->arena;
    struct sq_value *values =
        arena_memdup(arena, node->group->options, model->option_count * sizeof(*values));
    struct placeholder_report report = {0};
    struct text expanded;
    text_init(&expanded);
    for (uint32_t i = 0; i < model->option_count; i++) {
        const int64_t count = string_count(&model->options[i], &values[i]);
        const char *text = values[i].text;
        text_clear(&expanded);
        for (int64_t k = 0; k < count; k++, text += strlen(text) + 1) {
            placeholder_expand(text, &scope, &expanded, &report);
            text_add_bytes(&expanded, "", 1);
        }
        if (count > 0) {
            values[i].text = arena_memdup(arena, text_of(&expanded), expanded.length + 1);
        }
    }
    text_release(&expanded);
    return values;
}

const struct sq_value *program_options_current(struct sq_env *env)
{
    return expand_options(node_of(env), current_scope(node_of(env)));
}

const struct sq_value *program_options_initial(struct sq_env *env)
{
    return expand_options(node_of(env), initial_scope(node_of(env)));
}

void program_options_expand(struct sq_env *env)
{
    if (env->options == node_of(env)->group->options) {
        env->options = program_options_current(env);
    }
}

bool program_options_differ(const struct sq_value *one, const struct sq_value *other)
{
    const char *texts[] = {one->text, other->text};
    ASSERT(one->number == other->number);
    for (int64_t i = 0; i < one->number; i++) {
        if (strcmp(texts[0], texts[1]) != 0) {
            return true;
        }
        texts[0] += strlen(texts[0]) + 1;
        texts[1] += strlen(texts[1]) + 1;
    }
    return false;
}

const char *program_expand(struct sq_env *env, const char *text)
{
    const struct node *node = node_of(env);
    const struct placeholder_scope scope = current_scope(node);
    struct placeholder_report report = {0};
    struct text expanded;
    text_init(&expanded);
    placeholder_expand(text, &scope, &expanded, &report);
    const char *copy = arena_strdup(&node->world->arena, text_of(&expanded));
    text_release(&expanded);
    return copy;
}

bool program_options_vary(struct sq_env *env, uint32_t option, int64_t index)
{
    const struct node *node = node_of(env);
    const struct placeholder_scope scope = initial_scope(node);
    const char *text = node->group->options[option].text;
    struct placeholder_report report = {0};
    struct text expanded;
    for (int64_t i = 0; i < index; i++) {
        text += strlen(text) + 1;
    }
    text_init(&expanded);
    placeholder_expand(text, &scope, &expanded, &report);
    text_release(&expanded);
    return report.depends_on_node;
}
