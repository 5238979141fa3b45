/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The group key `cluster`: finds the groups that form each cluster, checks that they fit together,
 * and joins them into one group of the spec (sim/spec/cluster.h). */
#include "sim/input/build/cluster.h"

#include "sim/base/base.h"
#include "sim/spec/program.h"

#include <string.h>

static bool is_in_cluster(struct view system, uint32_t item, const char *cluster)
{
    const char *own = view_text(view_item(system, "groups", item), "cluster");
    return own != NULL && cluster != NULL && strcmp(own, cluster) == 0;
}

bool cluster_find_items(struct build *build, uint32_t item, struct build_entry *entry)
{
    const struct view system = view_at(build->root, "system");
    const char *cluster = view_text(view_item(system, "groups", item), "cluster");
    const uint32_t end = cluster != NULL ? view_count(system, "groups") : item + 1;
    for (uint32_t before = 0; cluster != NULL && before < item; before++) {
        if (is_in_cluster(system, before, cluster)) {
            return false;
        }
    }
    uint32_t *items = arena_alloc_array(build->arena, end - item, sizeof(*items));
    entry->items = items;
    for (uint32_t i = item; i < end; i++) {
        if (i == item || is_in_cluster(system, i, cluster)) {
            items[entry->item_count++] = i;
        }
    }
    if (cluster != NULL) {
        entry->name = cluster;
        entry->is_cluster = true;
    }
    return true;
}

/* -------------------------------------------------------------------------------------- checks */

static void check_keys(struct build *build, struct view view, const struct spec_group *part,
                       bool is_last)
{
    static const char *const refused[] = {"copies", "client", "clients"};
    for (uint32_t i = 0; i < ARRAY_COUNT(refused); i++) {
        if (view_has(view, refused[i])) {
            build_complain(build, view, refused[i], MISTAKE_CONFLICTING_KEYS,
                           "a group in a cluster cannot have '%s': remove it or 'cluster'",
                           refused[i]);
        }
    }
    if (view_has(view_at(view, "faultModel"), "options")) {
        build_complain(build, view_at(view, "faultModel"), "options", MISTAKE_CONFLICTING_KEYS,
                       "the fault mix cannot draw the options of a cluster: sweep them instead");
    }
    if (part->spare_count > 0 && !is_last) {
        build_complain(build, view, "spares", MISTAKE_CONFLICTING_KEYS,
                       "only the last group of a cluster can have spares: list '%s' last",
                       part->name);
    }
    if (part->model != NULL && !spec_runs_programs(part)) {
        build_complain(build, view, "cluster", MISTAKE_UNSUPPORTED_BY_MODEL,
                       "'cluster' needs 'model: process': give the model '%s' one group with "
                       "several nodes",
                       part->model_name);
    }
}

/* Clients and checks read these options once for the whole cluster. */
static void check_options(struct build *build, struct view view, const struct spec_group *first,
                          const struct spec_group *part)
{
    for (uint32_t i = 0; i < SPEC_PROGRAM_OPTIONS; i++) {
        const char *own = part->options[i].text;
        const char *other = first->options[i].text;
        if ((spec_program_fields[i].traits & SPEC_PER_CLUSTER) != 0 && strcmp(own, other) != 0) {
            build_complain(build, view, "cluster", MISTAKE_INCONSISTENT_VALUES,
                           "the groups of a cluster need the same option '%s', but '%s' has '%s' "
                           "and '%s' has '%s'",
                           spec_program_options[i].name, first->name, other, part->name, own);
        }
    }
    const bool compares = spec_program_of(part)->compare[0] != '\0';
    if (compares != (spec_program_of(first)->compare[0] != '\0')) {
        build_complain(build, view, "cluster", MISTAKE_INCONSISTENT_VALUES,
                       "'compare' runs on all nodes of a cluster: add it to the group '%s'",
                       compares ? first->name : part->name);
    }
}

struct view cluster_view_with(const struct build *build, uint32_t entry, const char *key)
{
    for (uint32_t part = 0; part < build->entries[entry].item_count; part++) {
        if (view_has(build_part_view(build, entry, part), key)) {
            return build_part_view(build, entry, part);
        }
    }
    return build_entry_view(build, entry);
}

static void check_fault_model(struct build *build, uint32_t entry, struct view view)
{
    const struct view first = cluster_view_with(build, entry, "faultModel");
    if (view_has(view, "faultModel") &&
        !yaml_is_same(view_node(first, "faultModel"), view_node(view, "faultModel"))) {
        build_complain(build, view, "faultModel", MISTAKE_INCONSISTENT_VALUES,
                       "the cluster '%s' has one fault model: keep only that of '%s'",
                       build->entries[entry].name, view_text(first, "name"));
    }
}

/* A cluster may have the name of one of its own groups. */
static void check_name(struct build *build, uint32_t entry)
{
    const struct view system = view_at(build->root, "system");
    const char *cluster = build->entries[entry].name;
    for (uint32_t i = 0; i < view_count(system, "groups"); i++) {
        const char *name = view_text(view_item(system, "groups", i), "name");
        if (name != NULL && strcmp(name, cluster) == 0 && !is_in_cluster(system, i, cluster)) {
            build_complain(build, build_entry_view(build, entry), "cluster", MISTAKE_DUPLICATE_NAME,
                           "the group '%s' is not in the cluster of the same name: add "
                           "'cluster: %s' to it, or rename the cluster",
                           name, name);
        }
    }
}

void cluster_join(struct build *build, uint32_t entry, const struct spec_group *parts)
{
    const uint32_t count = build->entries[entry].item_count;
    const struct spec_group *last = &parts[count - 1];
    struct spec_group *cluster = &build->spec->groups[build->entries[entry].first];
    *cluster = parts[0];
    cluster->name = build->entries[entry].name;
    cluster->count = last->first + last->count - cluster->first;
    cluster->spare_count = last->spare_count;
    cluster->parts = parts;
    cluster->part_count = count;
    check_name(build, entry);
    for (uint32_t i = 0; i < count; i++) {
        const struct view view = build_part_view(build, entry, i);
        if (parts[i].nodes_per_host > cluster->nodes_per_host) { /* estimates refuse shared hosts */
            cluster->nodes_per_host = parts[i].nodes_per_host;
        }
        check_keys(build, view, &parts[i], i + 1 == count);
        check_fault_model(build, entry, view);
        if (parts[0].program != NULL && parts[i].program != NULL) {
            check_options(build, view, &parts[0], &parts[i]);
        }
    }
}
