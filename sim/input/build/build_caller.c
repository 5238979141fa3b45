/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Faults of callers: LoadChaos and ClientChaos, which strike loads, and groups that call others, by
 * name.
 *
 * A policy for a while is written as what differs. Each caller has a policy of its own, so there is
 * one result for each: the caller's complete client with the written keys laid over it, checked and
 * read as any client is. A retry policy with a preset of its own begins anew, as it does where a
 * load's client is laid over the scenario's. */
#include "sim/input/build/build.h"

#include "sim/base/base.h"
#include "sim/base/text.h"
#include "sim/input/expand.h"

#include <string.h>

#define USERS_MAX 1000000 /* of one load, as in sim/client/load.c */

/* By index, which groups the list under 'groups' has. */
static bool *choose_groups(struct build *build, struct view view)
{
    bool *chosen = arena_alloc_array(build->arena, build->spec->group_count + 1, sizeof(*chosen));
    for (uint32_t item = 0; item < view_count(view, "groups"); item++) {
        const char *wanted = view_item_text(view, "groups", item);
        const struct build_entry groups = build_named_groups(build, wanted);
        for (uint32_t i = 0; i < groups.count; i++) {
            chosen[groups.first + i] = true;
        }
        if (groups.count == 0) {
            build_complain(build, view, "groups", build_unknown_group_kind(build, wanted), "%s",
                           build_unknown_group(build, wanted));
        }
    }
    return chosen;
}

/* By index, which loads the list under 'loads' has; all when `is_all`. */
static bool *choose_loads(struct build *build, struct view view, bool is_all)
{
    const struct run_spec *spec = build->spec;
    const uint32_t count = spec->load_count;
    const char **names = arena_alloc_array(build->arena, count + 1, sizeof(*names));
    bool *chosen = arena_alloc_array(build->arena, count + 1, sizeof(*chosen));
    for (uint32_t i = 0; i < count; i++) {
        names[i] = spec->loads[i].name;
        chosen[i] = is_all;
    }
    for (uint32_t item = 0; item < view_count(view, "loads"); item++) {
        const char *wanted = view_item_text(view, "loads", item);
        uint32_t at = 0;
        while (at < count && strcmp(names[at], wanted) != 0) {
            at++;
        }
        if (at < count) {
            chosen[at] = true;
            continue;
        }
        const char *nearest = text_nearest(wanted, names, count);
        build_complain(build, view, "loads", err_suggest(MISTAKE_UNKNOWN_LOAD, nearest),
                       nearest != NULL ? "unknown load '%s'; did you mean '%s'?"
                                       : "unknown load '%s'",
                       wanted, nearest);
    }
    return chosen;
}

/* Loads and groups are named, not drawn. */
static void check_no_selection(struct build *build, struct view view,
                               const struct spec_fault *fault)
{
    struct view selector = view_at(view, "selector");
    if (fault->mode != SPEC_MODE_ONE) {
        build_complain(build, view, "mode", MISTAKE_INAPPLICABLE_KEY,
                       "'mode' applies to nodes: this kind of fault affects everything it names");
    }
    if (selector.node != NULL && selector.node->count > 0) {
        build_complain(build, view, "selector", MISTAKE_INAPPLICABLE_KEY,
                       "'selector' applies to nodes: for this kind of fault use 'loads%s'",
                       fault->kind == SPEC_CLIENT_CHAOS ? "' and 'groups" : "");
    }
}

void build_scale(struct build *build, struct view view, struct spec_fault *fault)
{
    const struct run_spec *spec = build->spec;
    check_no_selection(build, view, fault);
    fault->loads = choose_loads(build, view, !view_has(view, "loads"));
    fault->limit = (uint32_t)view_number(view, "recordCount", 0);
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct spec_load *load = &spec->loads[i];
        int64_t most = load->vus;
        bool has_users = load->executor == SPEC_RAMPING_VUS;
        for (uint32_t stage = 0; stage < load->stage_count && has_users; stage++) {
            int64_t target = load->stages[stage].target_per_1000s;
            most = target > most ? target : most;
        }
        if (fault->loads[i] && most * fault->factor / 1000000 > USERS_MAX) {
            build_complain(build, view, "factor", MISTAKE_TOO_MANY,
                           "the load '%s' would have more than %d virtual users", load->name,
                           USERS_MAX);
        }
    }
    if (spec->load_count == 0) {
        build_complain(build, view, NULL, MISTAKE_MISSING_PREREQUISITE,
                       "there is no load to scale");
    }
}

/* `own` over a complete client of the caller. */
static struct spec_client lay_over(struct build *build, struct view base, struct view own)
{
    struct spec_client client = {.timeout_ns = 1, .deadline_ns = 1, .attempts_max = 1};
    if (base.node == NULL || own.node == NULL || base.node->is_bad || own.node->is_bad) {
        return client;
    }
    const struct yaml_node *tree = yaml_overlay(build->arena, base.node, own.node, &expand_restart);
    tree = schema_complete(base.object, tree, "client", SCHEMA_FILL_ALL, build->arena, build->diag);
    build_client(build, view_of(base.object, tree), &client);
    return client;
}

static void read_load_policies(struct build *build, struct view own, struct spec_fault *fault)
{
    const struct run_spec *spec = build->spec;
    struct spec_client *policies =
        arena_alloc_array(build->arena, spec->load_count + 1, sizeof(*policies));
    for (uint32_t i = 0; i < spec->load_count; i++) {
        if (fault->loads[i]) {
            policies[i] =
                lay_over(build, view_at(view_item(build->root, "load", i), "client"), own);
            policies[i].target = spec->loads[i].client.target;
            policies[i].target_group = spec->loads[i].client.target_group;
            policies[i].copies = spec->loads[i].client.copies;
        }
    }
    fault->load_policies = policies;
}

/* One for each client of a group. */
static const struct spec_client *read_policies_of(struct build *build, struct view view,
                                                  const struct spec_group *group, struct view own)
{
    struct spec_client *policies =
        arena_alloc_array(build->arena, group->client_count, sizeof(*policies));
    for (uint32_t i = 0; i < group->client_count; i++) {
        struct view base =
            view_has(view, "client") ? view_at(view, "client") : view_item(view, "clients", i);
        policies[i] = lay_over(build, base, own);
        policies[i].target = group->clients[i].target;
        policies[i].target_group = group->clients[i].target_group;
        policies[i].copies = group->clients[i].copies;
    }
    return policies;
}

static void read_group_policies(struct build *build, struct view view, struct view own,
                                struct spec_fault *fault)
{
    const struct run_spec *spec = build->spec;
    const struct spec_client **policies =
        arena_alloc_array(build->arena, spec->group_count + 1, sizeof(*policies));
    for (uint32_t index = 0; index < build->entry_count; index++) {
        const struct build_entry *entry = &build->entries[index];
        const struct spec_group *first = &spec->groups[entry->first];
        const struct spec_client *shared = NULL; /* by its copies */
        for (uint32_t i = entry->first; i < entry->first + entry->count; i++) {
            if (!fault->groups[i]) {
                continue;
            }
            if (first->client_count == 0) {
                build_complain(build, view, "groups", MISTAKE_MISSING_CLIENT,
                               "the group '%s' has no client, so it makes no calls", entry->name);
                break;
            }
            if (shared == NULL) {
                shared = read_policies_of(build, build_entry_view(build, index), first, own);
            }
            policies[i] = shared;
        }
    }
    fault->group_policies = policies;
}

void build_policy(struct build *build, struct view view, struct spec_fault *fault)
{
    struct view own = view_at(view, "client");
    bool is_all = !view_has(view, "loads") && !view_has(view, "groups");
    check_no_selection(build, view, fault);
    fault->loads = choose_loads(build, view, is_all);
    fault->groups = choose_groups(build, view);
    if (is_all && build->spec->load_count == 0) {
        build_complain(build, view, NULL, MISTAKE_MISSING_PREREQUISITE,
                       "there is no load whose client policy could change");
    }
    if (own.node == NULL) {
        return;
    }
    if (own.node->count == 0) {
        build_complain(build, view, "client", MISTAKE_INEFFECTIVE_FAULT,
                       "this policy changes nothing");
    }
    if (view_has(own, "target")) {
        build_complain(build, own, "target", MISTAKE_INAPPLICABLE_KEY,
                       "a policy fault cannot change the client's target");
    }
    if (view_has(own, "count")) {
        build_complain(build, own, "count", MISTAKE_INAPPLICABLE_KEY,
                       "a policy fault cannot change the number of clients");
    }
    read_load_policies(build, own, fault);
    read_group_policies(build, view, own, fault);
}
