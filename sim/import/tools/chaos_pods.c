/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The rules are those of Chaos Mesh's pkg/selector/pod/selector.go. */
#include "sim/import/tools/chaos_pods.h"

#include <stdlib.h>
#include <string.h>

#define NODES_MAX 64

void chaos_pods_need_nodes(struct import *import, int64_t count)
{
    import->nodes = count > import->nodes && count <= NODES_MAX ? (uint32_t)count : import->nodes;
}

/* The labels of the placeholder StatefulSet of this name. */
static struct outline *placeholder(struct import *import, const char *name)
{
    import->pods = import->pods != NULL ? import->pods : outline_new(import->arena);
    return outline_at(import->pods, name);
}

void chaos_pods_need(struct import *import)
{
    if (import->pods == NULL) {
        (void)placeholder(import, "app");
    }
}

/* NULL: the name does not end with an ordinal, so the pod belongs to no StatefulSet. */
static const char *node_of(struct import *import, const struct yaml_node *pod)
{
    const char *name = import_value(import, pod, IMPORT_TEXT);
    const char *dash = name == NULL ? NULL : strrchr(name, '-');
    const char *ordinal = dash == NULL ? NULL : import_convert(import, dash + 1, IMPORT_COUNT);
    const int64_t number = ordinal == NULL ? NODES_MAX : strtoll(ordinal, NULL, 10);
    const char *set = dash == NULL ? "" : arena_strndup(import->arena, name, (size_t)(dash - name));
    if (number >= NODES_MAX || strcmp(outline_name(import->arena, set, "app"), set) != 0) {
        import_miss(import, pod,
                    "only the pods of a StatefulSet have fixed names, and '%s' is none of them. "
                    "Select it by its labels",
                    name == NULL ? "" : name);
        return NULL;
    }
    (void)placeholder(import, set);
    chaos_pods_need_nodes(import, number + 1);
    return name;
}

static bool put_pods(struct import *import, const struct yaml_node *pods, struct outline *to)
{
    const char *nodes = "";
    for (uint32_t i = 0; i < pods->count; i++) {
        for (uint32_t j = 0; j < pods->items[i]->count; j++) {
            const char *node = node_of(import, pods->items[i]->items[j]);
            if (node != NULL) {
                nodes = arena_printf(import->arena, "%s%s%s", nodes, *nodes ? ", " : "", node);
            }
        }
    }
    if (*nodes != '\0') {
        import_put(import, to, "node", import_unique(import, nodes), pods);
    }
    return *nodes != '\0';
}

/* `example` collects labels that match the selector. */
static void put_expression(struct import *import, const struct yaml_node *from, struct outline *to,
                           struct outline *example)
{
    static const char *const operators[] = {"In", "NotIn", "Exists", "DoesNotExist"};
    const char *key = import_value(import, import_find(from, "key"), IMPORT_TEXT);
    const int32_t choice =
        import_choice(import, import_find(from, "operator"), "In|NotIn|Exists|DoesNotExist");
    const struct yaml_node *values = import_list(import, from, "values");
    if (key == NULL || choice < 0) {
        import_miss(import, from, "an expression needs a 'key' and an 'operator'");
        return;
    }
    struct outline *item = outline_item(outline_list(to, "expressions"));
    const char *first = NULL;
    key = outline_quote(import->arena, key);
    item->origin = from;
    outline_put(item, "key", key, NULL);
    outline_put(item, "operator", operators[choice], NULL);
    for (uint32_t i = 0; i < import_length(values); i++) {
        const char *value = import_value(import, values->items[i], IMPORT_TEXT);
        if (value != NULL) {
            value = outline_quote(import->arena, value);
            outline_put(outline_list(item, "values"), NULL, value, NULL);
            first = first != NULL ? first : value;
        }
    }
    if ((choice == 0 || choice == 2) && outline_find(example, key) == NULL) {
        outline_put(example, key, first != NULL ? first : "any", NULL);
    }
}

/* Selectors with the same labels share a placeholder, which is named after their values. */
static void add_placeholder(struct import *import, const struct outline *example)
{
    const char *name = "";
    for (const struct outline *label = example->first; label != NULL; label = label->next) {
        name = arena_printf(import->arena, "%s%s%s", name, *name ? "-" : "", label->value);
    }
    struct outline *labels = placeholder(
        import, outline_name(import->arena, arena_printf(import->arena, "%.48s", name), "app"));
    for (const struct outline *label = example->first; label != NULL; label = label->next) {
        outline_put(labels, label->key, label->value, NULL);
    }
}

bool chaos_pods_select(struct import *import, const struct yaml_node *selector, struct outline *to)
{
    const struct yaml_node *pods = import_mapping(import, selector, "pods");
    if (import_length(pods) > 0) { /* `pods` wins */
        import_ignore(import, selector, "namespaces|labelSelectors|expressionSelectors");
        return put_pods(import, pods, to);
    }
    const struct yaml_node *namespaces = import_find(selector, "namespaces");
    if (namespaces != NULL) {
        import_miss(import, namespaces,
                    "the selector applies to all namespaces. If your manifests have several, add "
                    "'namespace' to it");
    }
    const struct yaml_node *labels = import_mapping(import, selector, "labelSelectors");
    const struct yaml_node *expressions = import_list(import, selector, "expressionSelectors");
    struct outline *example = outline_new(import->arena);
    for (uint32_t i = 0; i < import_length(labels); i++) {
        const char *key = outline_quote(import->arena, labels->keys[i]->text);
        const char *value = import_value(import, labels->items[i], IMPORT_TEXT);
        if (value != NULL) {
            value = outline_quote(import->arena, value);
            import_put(import, outline_at(to, "labels"), key, value, labels->items[i]);
            outline_put(example, key, value, NULL);
        }
    }
    for (uint32_t i = 0; i < import_length(expressions); i++) {
        put_expression(import, expressions->items[i], to, example);
    }
    if (!outline_is_empty(to)) {
        add_placeholder(import, example);
    }
    return !outline_is_empty(to);
}
