/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Labels never change during a run, so a selector is resolved to nodes here. A container has the
 * labels and the namespace of its pod. */
#include "sim/input/build/build_labels.h"

#include "sim/base/base.h"
#include "sim/input/language.h"
#include "sim/spec/controller.h"
#include "sim/spec/pod.h"

enum label_operator { LABEL_IN, LABEL_NOT_IN, LABEL_EXISTS, LABEL_DOES_NOT_EXIST };

static const struct schema_key expression_keys[] = {
    {.name = "key",
     .type = SCHEMA_TEXT,
     .is_required = true,
     .description = "Name of the label",
     .example = "app"},
    {.name = "operator",
     .type = SCHEMA_CHOICE,
     .choices = "In|NotIn|Exists|DoesNotExist",
     .is_required = true,
     .description = "Condition on the label. NotIn also matches nodes without the label",
     .example = "In"},
    {.name = "values",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .description = "Values for the operators In and NotIn",
     .example = "[db, cache]"},
};
const struct schema_object build_expression_object = OBJECT("expression", expression_keys);

static bool is_listed(struct view view, const char *key, const char *value)
{
    bool is_found = false;
    for (uint32_t i = 0; value != NULL && i < view_count(view, key); i++) {
        is_found = is_found || strcmp(view_item_text(view, key, i), value) == 0;
    }
    return is_found;
}

static bool meets_expression(struct view expression, const struct spec_group *part, sq_node node)
{
    char buffer[SPEC_LABEL_SIZE];
    const char *value = spec_label(part, node, view_text(expression, "key"), buffer);
    switch ((enum label_operator)view_number(expression, "operator", LABEL_IN)) {
    case LABEL_IN:
        return is_listed(expression, "values", value);
    case LABEL_NOT_IN:
        return !is_listed(expression, "values", value);
    case LABEL_EXISTS:
        return value != NULL;
    case LABEL_DOES_NOT_EXIST:
        return value == NULL;
    }
    UNREACHABLE();
}

static bool matches(struct view selector, const struct spec_group *part, sq_node node)
{
    const struct yaml_node *labels = view_node(selector, "labels");
    const char *own = spec_program_of(part)->namespace_name;
    bool is_match = !view_has(selector, "namespace") ||
                    is_listed(selector, "namespace", own[0] != '\0' ? own : "default");
    for (uint32_t i = 0; i < view_count(selector, "labels"); i++) {
        is_match =
            is_match && spec_has_label(part, node, labels->keys[i]->text, labels->items[i]->text);
    }
    for (uint32_t i = 0; i < view_count(selector, "expressions"); i++) {
        is_match = is_match && meets_expression(view_item(selector, "expressions", i), part, node);
    }
    return is_match;
}

static void check_expression(struct build *build, struct view expression)
{
    const bool has_values = view_count(expression, "values") > 0;
    if (has_values != (view_number(expression, "operator", LABEL_IN) <= LABEL_NOT_IN)) {
        build_complain(build, expression, "operator",
                       has_values ? MISTAKE_INAPPLICABLE_KEY : MISTAKE_MISSING_KEY,
                       "the operator '%s' %s 'values'", view_text(expression, "operator"),
                       has_values ? "takes no" : "needs");
    }
}

bool build_has_labels(struct view selector)
{
    return view_has(selector, "labels") || view_has(selector, "expressions") ||
           view_has(selector, "namespace");
}

void build_labels(struct build *build, struct view selector, struct node_set *nodes)
{
    const struct run_spec *spec = build->spec;
    const bool names_nodes = view_has(selector, "node") || view_has(selector, "group");
    if (!build_has_labels(selector) && !spec_has_pods(spec)) {
        return;
    }
    for (uint32_t i = 0; i < view_count(selector, "expressions"); i++) {
        check_expression(build, view_item(selector, "expressions", i));
    }
    node_set_keep(nodes, (const struct node_set[]){node_set_range(0, spec->node_count)});
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        const struct spec_group *pod = spec_pod_of(spec, at.part);
        const struct spec_group *owner = pod != NULL ? pod : at.part;
        for (uint32_t i = 0; i < at.part->count; i++) {
            if ((owner != at.part && !names_nodes) || !matches(selector, owner, owner->first + i)) {
                node_set_remove(nodes, at.part->first + i);
            }
        }
    }
}
