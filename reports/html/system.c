/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Extracts the call graph and the fault targets from a scenario's canonical text. */
#include "reports/html/system.h"

#include "sim/base/base.h"

#include <stdlib.h>
#include <string.h>

#define LOADS_SHOWN  6  /* more than these are one box for each group that they call */
#define GROUPS_SHOWN 12 /* above this, groups that differ only in a number share a box */
#define DIGITS       "0123456789"

static struct system_actor *actor_at(const struct system *system, uint32_t index)
{
    return vec_at(&system->actors, index);
}

/* Is it one of those that the actor stands for, or a node of one? */
static bool is_among(const struct system_actor *actor, const char *name)
{
    const size_t stem = strcspn(actor->name, "*");
    return actor->name[stem] == '*' && strncmp(actor->name, name, stem) == 0 &&
           name[stem + strspn(name + stem, DIGITS "-")] == '\0';
}

/* Index of the actor, or the number of actors. */
static uint32_t find_actor(const struct system *system, const char *name, bool is_load)
{
    uint32_t found = system->actors.count;
    for (uint32_t i = 0; i < system->actors.count; i++) {
        const struct system_actor *actor = actor_at(system, i);
        if (actor->is_load == is_load && strcmp(actor->name, name) == 0) {
            return i;
        }
        found = actor->is_load == is_load && is_among(actor, name) ? i : found;
    }
    return found;
}

static struct system_arrow *find_arrow(const struct system *system, uint32_t from, uint32_t to)
{
    for (uint32_t i = 0; i < system->arrows.count; i++) {
        struct system_arrow *arrow = vec_at(&system->arrows, i);
        if (arrow->from == from && arrow->to == to) {
            return arrow;
        }
    }
    return NULL;
}

static void add_arrow(struct system *system, uint32_t from, uint32_t to)
{
    if (from < system->actors.count && to < system->actors.count && from != to &&
        system->arrows.count < SYSTEM_ARROWS_MAX && find_arrow(system, from, to) == NULL) {
        const struct system_arrow arrow = {.from = from, .to = to};
        vec_append(&system->arrows, &arrow);
    }
}

/* --------------------------------------------------------------------------------- actors */

/* The first value that the sweep gives `path`; NULL: it is not swept. */
static const struct canonical *first_swept(const struct canonical *scenario, const char *path)
{
    const struct canonical *sweep = canonical_at(scenario, "sweep");
    for (const struct canonical *axis = sweep == NULL ? NULL : sweep->first; axis != NULL;
         axis = axis->next) {
        if (strcmp(axis->key, path) == 0) {
            return axis->first;
        }
    }
    return NULL;
}

/* "1, 3, 5" where the sweep changes the value at `path`, else the value itself. */
static const char *swept(struct arena *arena, const struct canonical *scenario, const char *path,
                         const char *value)
{
    const char *all = "";
    for (const struct canonical *item = first_swept(scenario, path); item != NULL;
         item = item->next) {
        all = arena_printf(arena, "%s%s%s", all, *all == '\0' ? "" : ", ",
                           item->text == NULL ? "\xe2\x80\xa6" : item->text);
    }
    return *all == '\0' ? value : all;
}

/* With many groups, the first numbered group represents all of its copies. */
static void append_group(struct system *system, const struct system_actor *group, uint32_t count)
{
    struct system_actor actor = *group;
    size_t stem = strlen(actor.name);
    while (stem > 0 && strchr(DIGITS, actor.name[stem - 1]) != NULL) {
        stem--;
    }
    if (count > GROUPS_SHOWN && stem > 0 && actor.name[stem] != '\0') {
        const char *all = arena_printf(system->arena, "%.*s*", (int)stem, actor.name);
        const uint32_t found = find_actor(system, all, false);
        struct system_actor *first = found < system->actors.count ? actor_at(system, found) : NULL;
        if (first != NULL && strcmp(first->detail, actor.detail) == 0) {
            first->groups++;
            return;
        }
        actor.name = first == NULL ? all : actor.name;
    }
    if (system->actors.count < SYSTEM_ACTORS_MAX) {
        vec_append(&system->actors, &actor);
    }
}

/* A text of the group, with all values of a sweep over it, which may have the group by its name. */
static const char *group_text(struct arena *arena, const struct canonical *scenario,
                              const struct canonical *group, const char *path, const char *key)
{
    const char *text = canonical_text(group, key);
    const char *name = canonical_text(group, "name");
    text = swept(arena, scenario, arena_printf(arena, "%s.%s", path, key), text);
    return swept(arena, scenario, arena_printf(arena, "system.groups.%s.%s", name, key), text);
}

/* `path` of the group: "system" or "system.groups[2]". */
static void add_group(struct system *system, const struct canonical *scenario,
                      const struct canonical *group, const char *path)
{
    struct arena *arena = system->arena;
    const char *nodes = group_text(arena, scenario, group, path, "nodes");
    const char *model = group_text(arena, scenario, group, path, "model");
    const char *copies = group_text(arena, scenario, group, path, "copies");
    const char *times = *copies == '\0'            ? ""
                        : strcmp(copies, "1") == 0 ? "1 group: "
                                                   : arena_printf(arena, "%s groups: ", copies);
    const char *name = canonical_text(group, "name");
    const struct system_actor actor = {
        .name = *name == '\0' ? "nodes" : name,
        .detail = arena_printf(arena, "%s%s, %s node%s", times, model, *nodes == '\0' ? "1" : nodes,
                               *nodes == '\0' || strcmp(nodes, "1") == 0 ? "" : "s"),
        .groups = 1,
    };
    append_group(system, &actor, canonical_count(canonical_at(scenario, "system.groups")));
}

/* Adds the cluster at its first group. */
static void add_cluster(struct system *system, const struct canonical *groups,
                        const struct canonical *member)
{
    const char *name = canonical_text(member, "cluster");
    uint32_t count = 0;
    for (const struct canonical *group = groups->first; group != NULL; group = group->next) {
        if (strcmp(canonical_text(group, "cluster"), name) == 0 && count++ == 0 &&
            group != member) {
            return;
        }
    }
    const struct system_actor actor = {
        .name = name,
        .detail = arena_printf(system->arena, "%s, cluster of %u group%s",
                               canonical_text(member, "model"), count, count == 1 ? "" : "s"),
        .groups = 1,
    };
    append_group(system, &actor, 1);
}

static void add_groups(struct system *system, const struct canonical *scenario)
{
    const struct canonical *groups = canonical_at(scenario, "system.groups");
    if (groups == NULL) {
        add_group(system, scenario, canonical_at(scenario, "system"), "system");
        return;
    }
    uint32_t index = 0;
    for (const struct canonical *group = groups->first; group != NULL; group = group->next) {
        const char *path = arena_printf(system->arena, "system.groups[%u]", index++);
        if (*canonical_text(group, "cluster") != '\0') {
            add_cluster(system, groups, group);
        } else {
            add_group(system, scenario, group, path);
        }
    }
}

static void add_calls(struct system *system, const struct canonical *scenario,
                      const struct vec *hops)
{
    for (uint32_t i = 0; hops != NULL && i < hops->count; i++) {
        const struct system_call *hop = vec_at(hops, i);
        add_arrow(system, find_actor(system, hop->caller, false),
                  find_actor(system, hop->callee, false));
    }
    const struct canonical *groups = canonical_at(scenario, "system.groups");
    for (const struct canonical *group = groups == NULL ? NULL : groups->first; group != NULL;
         group = group->next) {
        const uint32_t from = find_actor(system, canonical_text(group, "name"), false);
        const char *const ones[] = {"options.target", "client.target"};
        for (uint32_t i = 0; i < ARRAY_COUNT(ones); i++) {
            add_arrow(system, from, find_actor(system, canonical_text(group, ones[i]), false));
        }
        const struct canonical *clients = canonical_at(group, "clients");
        for (const struct canonical *client = clients == NULL ? NULL : clients->first;
             client != NULL; client = client->next) {
            add_arrow(system, from, find_actor(system, canonical_text(client, "target"), false));
        }
    }
}

/* Groups that others call stand below them; in a circle of calls the order of the scenario holds.
 */
static void sort_groups(struct system *system)
{
    const uint32_t count = system->actors.count;
    for (uint32_t round = 0; round < count; round++) {
        for (uint32_t i = 0; i < system->arrows.count; i++) {
            const struct system_arrow *arrow = vec_at(&system->arrows, i);
            const uint32_t below = actor_at(system, arrow->from)->depth + 1;
            struct system_actor *to = actor_at(system, arrow->to);
            to->depth = below > to->depth && below < count ? below : to->depth;
        }
    }
    for (uint32_t i = 1; i < count; i++) {
        for (uint32_t k = i; k > 0 && actor_at(system, k)->depth < actor_at(system, k - 1)->depth;
             k--) {
            const struct system_actor kept = *actor_at(system, k);
            *actor_at(system, k) = *actor_at(system, k - 1);
            *actor_at(system, k - 1) = kept;
        }
    }
}

/* --------------------------------------------------------------------------------- loads */

static const char *load_detail(struct arena *arena, const struct canonical *scenario,
                               const struct canonical *load)
{
    const char *rate = swept(arena, scenario, arena_printf(arena, "load.%s.rate", load->key),
                             canonical_text(load, "rate"));
    if (*rate != '\0') {
        return arena_printf(arena, "offered load %s", rate);
    }
    const char *operations = canonical_text(load, "operations");
    if (*operations != '\0') {
        return arena_printf(arena, "burst of %s requests", operations);
    }
    const char *users = canonical_text(load, "vus");
    return *users != '\0' ? arena_printf(arena, "%s users in a closed loop", users)
                          : canonical_text(load, "executor");
}

/* The group that a load calls: the first one of the scenario unless it says another. */
static const char *target_of(const struct canonical *scenario, const struct canonical *load)
{
    const char *target = canonical_text(load, "target");
    const struct canonical *groups = canonical_at(scenario, "system.groups");
    if (*target == '\0' && groups != NULL) {
        target = canonical_text(groups->first, "cluster");
        target = *target != '\0' ? target : canonical_text(groups->first, "name");
    }
    return *target == '\0' ? "nodes" : target;
}

/* That of the actor which stands for the group. */
static const char *shown_name(const struct system *groups, const char *name)
{
    const uint32_t index = find_actor(groups, name, false);
    return index < groups->actors.count ? actor_at(groups, index)->name : name;
}

/* One actor for each load, or one for all that call the same group when there are many. */
static void add_loads(struct system *system, const struct canonical *scenario,
                      const struct system *groups)
{
    const struct canonical *loads = canonical_at(scenario, "load");
    const uint32_t count = canonical_count(loads);
    for (const struct canonical *load = loads == NULL ? NULL : loads->first; load != NULL;
         load = load->next) {
        const char *target = shown_name(groups, target_of(scenario, load));
        const char *name =
            count > LOADS_SHOWN ? arena_printf(system->arena, "loads of %s", target) : load->key;
        if (find_actor(system, name, true) == system->actors.count &&
            system->actors.count < SYSTEM_ACTORS_MAX) {
            const struct system_actor actor = {
                .name = name,
                .detail = count > LOADS_SHOWN ? arena_printf(system->arena, "among %u loads", count)
                                              : load_detail(system->arena, scenario, load),
                .is_load = true,
            };
            vec_append(&system->actors, &actor);
        }
    }
}

static void aim_loads(struct system *system, const struct canonical *scenario)
{
    const struct canonical *loads = canonical_at(scenario, "load");
    const bool is_merged = canonical_count(loads) > LOADS_SHOWN;
    for (const struct canonical *load = loads == NULL ? NULL : loads->first; load != NULL;
         load = load->next) {
        const char *target = target_of(scenario, load);
        const char *name =
            is_merged ? arena_printf(system->arena, "loads of %s", target) : load->key;
        add_arrow(system, find_actor(system, name, true), find_actor(system, target, false));
        const char *path = arena_printf(system->arena, "load.%s.target", load->key);
        for (const struct canonical *item = first_swept(scenario, path);
             item != NULL && item->text != NULL; item = item->next) {
            add_arrow(system, find_actor(system, name, true),
                      find_actor(system, item->text, false));
        }
    }
}

/* --------------------------------------------------------------------------------- faults */

/* Whether the selector's list `key` matches. A missing list matches everything. */
static bool is_named(const struct canonical *fault, const char *key,
                     const struct system_actor *actor)
{
    const char *name = actor->name;
    const struct canonical *names = canonical_at(fault, key);
    if (names == NULL) {
        return true;
    }
    for (const struct canonical *item = names->first; item != NULL; item = item->next) {
        const char *text = item->text == NULL ? "" : item->text;
        const size_t length = strlen(name);
        if (is_among(actor, text)) {
            return true;
        }
        /* "store-2" is a node of the group "store". */
        if (strncmp(text, name, length) == 0 &&
            (text[length] == '\0' ||
             (text[length] == '-' && strspn(text + length + 1, "0123456789") > 0))) {
            return true;
        }
    }
    return names->text != NULL && (strcmp(names->text, name) == 0 || is_among(actor, names->text));
}

static bool strikes(const struct system *system, const struct canonical *fault,
                    const struct system_actor *actor)
{
    const char *kind = canonical_text(fault, "kind");
    const bool is_of_loads = strcmp(kind, "LoadChaos") == 0 || strcmp(kind, "ClientChaos") == 0;
    if (is_of_loads || actor->is_load) {
        return is_of_loads && actor->is_load && is_named(fault, "loads", actor);
    }
    uint32_t groups = 0;
    for (uint32_t i = 0; i < system->actors.count; i++) {
        groups += actor_at(system, i)->is_load ? 0 : 1;
    }
    return groups == 1 ||
           (is_named(fault, "selector.group", actor) && is_named(fault, "selector.node", actor));
}

/* "leader-kill: kill, one leader" */
static const char *fault_text(struct arena *arena, const struct canonical *fault)
{
    const char *name = canonical_text(fault, "name");
    const char *colon = *name == '\0' ? "" : ": ";
    const char *kind = canonical_text(fault, "kind");
    if (strcmp(kind, "LoadChaos") == 0) {
        char *unit = NULL;
        const double factor = strtod(canonical_text(fault, "factor"), &unit);
        return arena_printf(arena, "%s%sload x%g", name, colon,
                            *unit == '%' ? factor / 100 : factor);
    }
    if (strcmp(kind, "ClientChaos") == 0) {
        return arena_printf(arena, "%s%snew client policy", name, colon);
    }
    const char *action = canonical_text(fault, "action");
    const char *mode = canonical_text(fault, "mode");
    const char *value = canonical_text(fault, "value");
    const char *role = canonical_text(fault, "selector.role");
    const char *whom = strcmp(mode, "fixed") == 0           ? value
                       : strcmp(mode, "fixed-percent") == 0 ? value
                       : strcmp(mode, "random-max-percent") == 0
                           ? arena_printf(arena, "up to %s", value)
                           : mode;
    return arena_printf(arena, "%s%s%s%s%s%s%s", name, colon, *action != '\0' ? action : kind,
                        *whom == '\0' ? "" : ", ", whom, *role == '\0' ? "" : " ", role);
}

static void add_faults(struct system *system, const struct canonical *scenario)
{
    const struct canonical *faults = canonical_at(scenario, "faults");
    for (const struct canonical *fault = faults == NULL ? NULL : faults->first; fault != NULL;
         fault = fault->next) {
        for (uint32_t i = 0; i < system->actors.count; i++) {
            struct system_actor *actor = actor_at(system, i);
            if (!strikes(system, fault, actor)) {
                continue;
            }
            if (actor->fault_count < SYSTEM_FAULTS_MAX) {
                actor->faults[actor->fault_count] = fault_text(system->arena, fault);
            }
            actor->fault_count++;
        }
    }
}

/* --------------------------------------------------------------------------------- all of it */

void system_read(struct system *system, struct arena *arena, const struct canonical *scenario)
{
    system_read_hops(system, arena, scenario, NULL);
}

void system_read_hops(struct system *system, struct arena *arena, const struct canonical *scenario,
                      const struct vec *hops)
{
    ASSERT(scenario != NULL);
    *system = (struct system){.arena = arena};
    vec_init(&system->actors, sizeof(struct system_actor), SYSTEM_ACTORS_MAX);
    vec_init(&system->arrows, sizeof(struct system_arrow), SYSTEM_ARROWS_MAX);
    add_groups(system, scenario);
    add_calls(system, scenario, hops);
    sort_groups(system);
    system->arrows.count = 0; /* the groups have moved */
    struct system groups = *system;
    vec_init(&system->actors, sizeof(struct system_actor), SYSTEM_ACTORS_MAX);
    add_loads(system, scenario, &groups);
    for (uint32_t i = 0; i < groups.actors.count && system->actors.count < SYSTEM_ACTORS_MAX; i++) {
        struct system_actor *group = actor_at(&groups, i);
        if (group->groups > 1) {
            group->detail = arena_printf(arena, "%u groups: %s", group->groups, group->detail);
        }
        vec_append(&system->actors, group);
    }
    vec_release(&groups.actors);
    aim_loads(system, scenario);
    add_calls(system, scenario, hops);
    add_faults(system, scenario);
    for (uint32_t i = 0; hops != NULL && i < hops->count; i++) {
        system_count(system, vec_at(hops, i));
    }
}

void system_release(struct system *system)
{
    vec_release(&system->actors);
    vec_release(&system->arrows);
}

void system_count(struct system *system, const struct system_call *call)
{
    uint32_t from = find_actor(system, call->caller, call->is_load);
    uint32_t to = find_actor(system, call->callee, false);
    if (call->is_load && from == system->actors.count) {
        from = find_actor(system, arena_printf(system->arena, "loads of %s", call->callee), true);
    }
    if (to == system->actors.count) {
        to = find_actor(system, "nodes", false); /* the only group has no name in the scenario */
    }
    struct system_arrow *arrow = find_arrow(system, from, to);
    if (arrow != NULL) {
        arrow->sent += call->sent;
        arrow->bytes += call->bytes;
        arrow->is_uncounted |= call->is_uncounted;
        arrow->measured_s =
            call->measured_s > arrow->measured_s ? call->measured_s : arrow->measured_s;
    }
}
