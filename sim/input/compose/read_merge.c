/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Merges Compose documents, and services that extend others. Mappings merge by key, lists are
 * concatenated, and scalars are replaced. reading_settle then removes the duplicates of lists whose
 * items have an identity, such as the target of a mount. */
#include "sim/base/base.h"
#include "sim/input/compose/read.h"

#include <string.h>

/* These values are replaced as a whole, even by null. */
static bool is_replaced(const struct reading *reading)
{
    return reading_is_at(reading, "services.*.command|entrypoint") ||
           reading_is_at(reading, "services.*.healthcheck.test") ||
           reading_is_at(reading, "services.*.environment|labels|annotations|sysctls|ulimits.*") ||
           reading_is_at(reading, "services.*.build.args.*");
}

/* The options of one logging driver do not apply to another. */
static bool changes_driver(const struct reading *reading, const struct yaml_node *base,
                           const struct yaml_node *over)
{
    if (!reading_is_at(reading, "services.*.logging")) {
        return false;
    }
    const char *before = reading_text(base, "driver");
    const char *after = reading_text(over, "driver");
    return before != NULL && after != NULL && strcmp(before, after) != 0;
}

static const char *text_or(const struct yaml_node *mapping, const char *key, const char *fallback)
{
    const char *text = reading_text(mapping, key);
    return text != NULL ? text : fallback;
}

static void merge_entry(struct reading *reading, struct collection *entries,
                        const struct yaml_node *key, const struct yaml_node *over)
{
    ASSERT(reading->depth < sizeof(reading->path) / sizeof(reading->path[0]));
    reading->path[reading->depth++] = key->text;
    collection_put(entries, key, reading_merge(reading, collection_find(entries, key->text), over));
    reading->depth--;
}

static void merge_subnets(struct reading *reading, struct collection *pools,
                          const struct yaml_node *list)
{
    for (uint32_t index = 0; index < list->count; index++) {
        const struct yaml_node *pool = list->items[index];
        merge_entry(reading, pools, reading_string(reading, pool, text_or(pool, "subnet", "")),
                    pool);
    }
}

/* The parser limits the depth of the recursion. */
const struct yaml_node *reading_merge(struct reading *reading, const struct yaml_node *base,
                                      const struct yaml_node *over)
{
    if (base == NULL || yaml_is_null(base) || over->tag != YAML_TAG_NONE || is_replaced(reading) ||
        changes_driver(reading, base, over) || !reading_spend(reading, over)) {
        return over;
    }
    if (yaml_is_null(over)) {
        return base;
    }
    if (base->kind == YAML_SCALAR) {
        return over;
    }
    if (base->kind != over->kind) {
        reading_fail(reading, over, MISTAKE_WRONG_TYPE,
                     "%s cannot be merged with the earlier value, which is a %s",
                     reading_path(reading), base->kind == YAML_MAPPING ? "mapping" : "list");
        return base;
    }
    struct collection entries;
    if (reading_is_at(reading, "networks.*.ipam.config")) {
        collection_init(&entries, reading->arena, NULL);
        merge_subnets(reading, &entries, base);
        merge_subnets(reading, &entries, over);
        return collection_sequence(&entries, over);
    }
    collection_init(&entries, reading->arena, base);
    for (uint32_t index = 0; index < over->count; index++) {
        if (over->kind == YAML_MAPPING) {
            merge_entry(reading, &entries, over->keys[index], over->items[index]);
        } else {
            collection_append(&entries, over->items[index]);
        }
    }
    return over->kind == YAML_MAPPING ? collection_mapping(&entries, over)
                                      : collection_sequence(&entries, over);
}

/* ------------------------------------------------------------------------------- settling */

static const struct yaml_node *drop_tag(struct reading *reading, const struct yaml_node *node)
{
    if (node->tag != YAML_TAG_OVERRIDE) {
        return node->tag == YAML_TAG_RESET ? NULL : node;
    }
    struct yaml_node *copy = arena_memdup(reading->arena, node, sizeof(*node));
    copy->tag = YAML_TAG_NONE;
    return copy;
}

static const char *identity_of(const struct reading *reading, const struct yaml_node *item)
{
    const char *list = reading->path[reading->depth - 1];
    if (item->kind == YAML_SCALAR) {
        const bool is_whole = strcmp(list, "extra_hosts") == 0;
        return is_whole ? item->text
                        : arena_strndup(reading->arena, item->text, strcspn(item->text, "="));
    }
    if (strcmp(list, "ports") == 0) {
        return arena_printf(reading->arena, "%s:%s:%s/%s", text_or(item, "host_ip", "0.0.0.0"),
                            text_or(item, "published", ""), text_or(item, "target", ""),
                            text_or(item, "protocol", "tcp"));
    }
    if (strcmp(list, "env_file") == 0) {
        return text_or(item, "path", "");
    }
    const char *directory = strcmp(list, "secrets") == 0 ? "/run/secrets" : "";
    return text_or(item, "target",
                   arena_printf(reading->arena, "%s/%s", directory, text_or(item, "source", "")));
}

/* The last item with an identity takes the position of the first. */
static const struct yaml_node *drop_duplicates(struct reading *reading,
                                               const struct yaml_node *node)
{
    if (node->kind != YAML_SEQUENCE) {
        return node;
    }
    struct collection items;
    collection_init(&items, reading->arena, NULL);
    for (uint32_t index = 0; index < node->count; index++) {
        const struct yaml_node *item = node->items[index];
        if (item->tag != YAML_TAG_RESET) {
            collection_put(&items, reading_string(reading, item, identity_of(reading, item)), item);
        }
    }
    return items.count == node->count ? node : collection_sequence(&items, node);
}

const struct yaml_node *reading_settle(struct reading *reading, const struct yaml_node *node)
{
    static const struct reading_rule rules[] = {
        {"**", drop_tag},
        {"services.*.ports|volumes|devices|configs|secrets|env_file|extra_hosts", drop_duplicates},
        {"services.*.cap_add|cap_drop|dns|dns_opt|dns_search|expose|links|profiles|tmpfs",
         drop_duplicates},
        {"services.*.networks.*.aliases|link_local_ips", drop_duplicates},
        {"services.*.build.tags|extra_hosts", drop_duplicates},
        {NULL, NULL},
    };
    return reading_rewrite(reading, node, rules);
}
