/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Expands the placeholders in a node's options. The scenario parser has reported malformed ones. */
#include "sim/host/program_options.h"

#include "sim/base/placeholder.h"
#include "sim/host/node.h"

static struct placeholder_scope scope_of(const struct node *node)
{
    const struct run_spec *spec = node->world->spec;
    struct placeholder_group *groups =
        arena_alloc_array(&node->world->arena, spec->group_count, sizeof(*groups));
    for (uint32_t i = 0; i < spec->group_count; i++) {
        const struct spec_group *group = &spec->groups[i];
        groups[i] = (struct placeholder_group){group->name, group->first, group->count};
    }
    return (struct placeholder_scope){groups, spec->group_count, node->group_index,
                                      node->index - node->group->first};
}

static int64_t string_count(const struct sq_option *option, const struct sq_value *value)
{
    if (option->type == SQ_OPTION_LIST || option->type == SQ_OPTION_MAP) {
        return value->number;
    }
    return option->type == SQ_OPTION_TEXT ? 1 : 0;
}

void program_options_expand(struct sq_env *env)
{
    const struct node *node = node_of(env);
    const struct sq_model *model = node->model;
    struct arena *arena = &node->world->arena;
    if (env->options != node->group->options) {
        return;
    }
    const struct placeholder_scope scope = scope_of(node);
    struct sq_value *values =
        arena_memdup(arena, env->options, model->option_count * sizeof(*values));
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
    env->options = values;
}

const char *program_expand(struct sq_env *env, const char *text)
{
    const struct node *node = node_of(env);
    const struct placeholder_scope scope = scope_of(node);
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
    const struct placeholder_scope scope = scope_of(node);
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
