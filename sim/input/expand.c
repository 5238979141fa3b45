/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Inheritance between parts of a scenario, as overlays of trees. Nothing is checked here: places
 * stay with the values that the user wrote, so that the schema's complaints point at them. */
#include "sim/input/expand.h"

#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/input/build/build.h"
#include "sim/input/language.h"
#include "sim/input/preset.h"
#include "sim/spec/program.h"

#include <inttypes.h>
#include <string.h>

const struct yaml_restart expand_restart = {.mapping = "retry", .key = "preset"};

struct expansion {
    struct arena *arena;
    enum expand_mode mode;
    bool has_first_presets; /* `presets: 1` */
};

static bool is_mapping(const struct yaml_node *node)
{
    return node != NULL && node->kind == YAML_MAPPING;
}

static const struct yaml_node *with(struct arena *arena, const struct yaml_node *mapping,
                                    const char *key, const struct yaml_node *value)
{
    ASSERT(is_mapping(mapping));
    if (value == NULL) {
        return mapping;
    }
    const struct yaml_node *name = yaml_find_key(mapping, key);
    if (name == NULL) {
        name = yaml_scalar_new(arena, value->place, key);
    }
    return yaml_with(arena, mapping, name, value);
}

/* Sets a key that is not there. */
static const struct yaml_node *with_default(struct arena *arena, const struct yaml_node *mapping,
                                            const char *key, const char *text)
{
    if (yaml_find(mapping, key) != NULL) {
        return mapping;
    }
    return with(arena, mapping, key, yaml_scalar_new(arena, mapping->place, text));
}

/* The mapping under `key`: an empty one when there is none, NULL when it is something else. */
static const struct yaml_node *mapping_at(struct arena *arena, const struct yaml_node *parent,
                                          const char *key)
{
    const struct yaml_node *node = yaml_find(parent, key);
    if (node == NULL) {
        return yaml_mapping_new(arena, parent->place, NULL, NULL, 0);
    }
    return is_mapping(node) ? node : NULL;
}

/* ------------------------------------------------------------------------------- clients */

static bool names_preset(const struct yaml_node *client)
{
    return yaml_find(yaml_find(client, "retry"), "preset") != NULL;
}

static const struct yaml_node *budget_type(const struct yaml_node *client)
{
    return yaml_find(yaml_find(yaml_find(client, "retry"), "budget"), "type");
}

/* Has the client a budget of type ratio, by itself or by its preset? */
static bool has_ratio(const struct expansion *how, const struct yaml_node *client)
{
    const struct yaml_node *name = yaml_find(yaml_find(client, "retry"), "preset");
    const bool is_named = name != NULL && name->kind == YAML_SCALAR;
    const struct preset *preset = is_named ? preset_find(name->text) : NULL;
    const struct yaml_node *type = budget_type(client);
    if (type == NULL && preset != NULL) {
        const char *keys = preset_keys(preset, how->has_first_presets);
        type = budget_type(yaml_parse_own(keys, NULL));
    }
    return type != NULL && type->kind == YAML_SCALAR && strcmp(type->text, "ratio") == 0;
}

/* A budget that someone wrote without a type is the one that its keys belong to. `percent` belongs
 * to two: the client keeps the one that its preset has, or else `base`. */
static const struct yaml_node *expand_budget(const struct expansion *how,
                                             const struct yaml_node *base,
                                             const struct yaml_node *client)
{
    static const struct {
        const char *key;
        const char *type;
    } rows[] = {
        {"maxTokens", "grpc"},
        {"tokenRatio", "grpc"},
        {"percent", "concurrency"},
        {"minRetryConcurrency", "concurrency"},
        {"minRetriesPerSecond", "ratio"},
        {"ttl", "ratio"},
        {"filledBy", "ratio"},
    };
    const struct yaml_node *retry = yaml_find(client, "retry");
    const struct yaml_node *budget = yaml_find(retry, "budget");
    if (!is_mapping(budget) || budget->count == 0) {
        return client;
    }
    struct arena *arena = how->arena;
    const char *type = "token-bucket";
    for (uint32_t index = 0; index < ARRAY_COUNT(rows); index++) {
        type = yaml_find(budget, rows[index].key) != NULL ? rows[index].type : type;
    }
    if (strcmp(type, "concurrency") == 0 && yaml_find(budget, "minRetryConcurrency") == NULL &&
        has_ratio(how, names_preset(client) ? client : base)) {
        type = "ratio";
    }
    budget = with_default(arena, budget, "type", type);
    return with(arena, client, "retry", with(arena, retry, "budget", budget));
}

/* Lays the client over its preset. */
static const struct yaml_node *expand_preset(const struct expansion *how,
                                             const struct yaml_node *client)
{
    const struct yaml_node *retry = mapping_at(how->arena, client, "retry");
    if (retry == NULL) {
        return client;
    }
    const struct yaml_node *name = yaml_find(retry, "preset");
    bool is_named = name != NULL && name->kind == YAML_SCALAR;
    const struct preset *preset = preset_find(is_named ? name->text : "none");
    if (preset == NULL) {
        return client;
    }
    client = with(how->arena, client, "retry", retry);
    const char *keys = preset_keys(preset, how->has_first_presets);
    return yaml_overlay(how->arena, yaml_parse_own(keys, NULL), client, NULL);
}

/* What a client with a preset of its own inherits: no policy that a preset writes. */
static const struct yaml_node *without_preset(struct arena *arena, const struct yaml_node *client)
{
    for (uint32_t index = 0; build_policies[index] != NULL; index++) {
        const struct yaml_node *key = yaml_find_key(client, build_policies[index]);
        client = key != NULL ? yaml_with(arena, client, key, NULL) : client;
    }
    return client;
}

/* `own` over `base` (both as written), then over the preset; something that is no mapping stays. */
static const struct yaml_node *inherit_client(const struct expansion *how,
                                              const struct yaml_node *base,
                                              const struct yaml_node *own)
{
    if (!is_mapping(own)) {
        return own;
    }
    base = is_mapping(base) ? expand_budget(how, NULL, base) : NULL;
    const struct yaml_node *client = expand_budget(how, base, own);
    if (base != NULL) {
        base = names_preset(own) ? without_preset(how->arena, base) : base;
        client = yaml_overlay(how->arena, base, client, &expand_restart);
    }
    return expand_preset(how, client);
}

/* A client that is laid over `base` later: over its preset when it names one. What `base` has in
 * writing is stronger than a preset, and so it is left to it. */
static const struct yaml_node *
spell_client(const struct expansion *how, const struct yaml_node *base, const struct yaml_node *own)
{
    if (!is_mapping(own)) {
        return own;
    }
    base = is_mapping(base) ? expand_budget(how, NULL, base) : NULL;
    const struct yaml_node *client = expand_budget(how, base, own);
    if (!names_preset(client)) {
        return client;
    }
    client = expand_preset(how, client);
    for (uint32_t index = 0; build_waits[index] != NULL; index++) {
        const char *name = build_waits[index];
        const struct yaml_node *key = yaml_find_key(client, name);
        if (key != NULL && yaml_find(own, name) == NULL && yaml_find(base, name) != NULL) {
            client = yaml_with(how->arena, client, key, NULL);
        }
    }
    return client;
}

/* The clients of a group that calls several others. */
static const struct yaml_node *expand_clients(const struct expansion *how,
                                              const struct yaml_node *group,
                                              const struct yaml_node *base)
{
    const struct yaml_node *clients = yaml_find(group, "clients");
    if (clients == NULL || clients->kind != YAML_SEQUENCE) {
        return group;
    }
    for (uint32_t index = 0; index < clients->count; index++) {
        const struct yaml_node *own = clients->items[index];
        const struct yaml_node *client = how->mode == EXPAND_INHERITED
                                             ? inherit_client(how, base, own)
                                             : spell_client(how, base, own);
        clients = yaml_with_item(how->arena, clients, index, client);
    }
    return with(how->arena, group, "clients", clients);
}

/* ------------------------------------------------------------------------------- parts */

static const struct yaml_node *expand_groups(const struct expansion *how,
                                             const struct yaml_node *system,
                                             const struct yaml_node *client)
{
    struct arena *arena = how->arena;
    const struct yaml_node *groups = yaml_find(system, "groups");
    if (groups->kind != YAML_SEQUENCE) {
        return system;
    }
    for (uint32_t index = 0; index < groups->count; index++) {
        const struct yaml_node *group = groups->items[index];
        if (!is_mapping(group)) {
            continue;
        }
        const struct yaml_node *own = yaml_find(group, "client");
        if (how->mode == EXPAND_INHERITED) {
            const struct yaml_node *host =
                yaml_overlay(arena, yaml_find(system, "host"), yaml_find(group, "host"), NULL);
            group = with(arena, group, "host", host);
            group = with(arena, group, "client", inherit_client(how, client, own));
        } else {
            group = with(arena, group, "client", spell_client(how, client, own));
        }
        group = expand_clients(how, group, client);
        groups = yaml_with_item(arena, groups, index, group);
    }
    return with(arena, system, "groups", groups);
}

static const struct yaml_node *expand_system(const struct expansion *how,
                                             const struct yaml_node *root)
{
    struct arena *arena = how->arena;
    const struct yaml_node *system = yaml_find(root, "system");
    if (!is_mapping(system)) {
        return root;
    }
    if (yaml_find(system, "groups") != NULL) {
        system = expand_groups(how, system, yaml_find(root, "client"));
    } else {
        system = with_default(arena, system, "nodes", "3");
        system = with_default(arena, system, "nodesPerHost", "1");
        const struct yaml_node *options = mapping_at(arena, system, "options");
        system = with(arena, system, "options", options);
    }
    return with(arena, root, "system", system);
}

/* The items of the list under `key`, each laid over `base`. */
static const struct yaml_node *expand_rules(struct arena *arena, const struct yaml_node *parent,
                                            const char *key, const struct yaml_node *base)
{
    const struct yaml_node *rules = yaml_find(parent, key);
    for (uint32_t i = 0; rules != NULL && rules->kind == YAML_SEQUENCE && i < rules->count; i++) {
        rules = yaml_with_item(arena, rules, i, yaml_overlay(arena, base, rules->items[i], NULL));
    }
    return with(arena, parent, key, rules);
}

static const struct yaml_node *expand_disk(struct arena *arena, const struct yaml_node *root)
{
    const struct yaml_node *disk = yaml_find(root, "disk");
    const struct yaml_node *base = yaml_find(disk, "default");
    return is_mapping(base) ? with(arena, root, "disk", expand_rules(arena, disk, "rules", base))
                            : root;
}

static const char *region_of(const struct yaml_node *end)
{
    return end->kind == YAML_SCALAR ? build_region_name(end->text) : NULL;
}

/* Is the link between two regions? */
static bool is_far(const struct yaml_node *link)
{
    const struct yaml_node *ends = yaml_find(link, "between");
    const bool has_ends = ends != NULL && ends->kind == YAML_SEQUENCE && ends->count == 2;
    const char *one = has_ends ? region_of(ends->items[0]) : NULL;
    const char *other = has_ends ? region_of(ends->items[1]) : NULL;
    return one != NULL && other != NULL && strcmp(one, other) != 0;
}

/* A link laid over `base`. Between two regions the latency comes from their distance, and a law of
 * its own has all of it. */
static const struct yaml_node *inherit_link(struct arena *arena, const struct yaml_node *base,
                                            const struct yaml_node *link)
{
    static const char *const keys[] = {"latency", "jitter", "distribution"};
    const bool is_law = is_mapping(yaml_find(link, "latency"));
    const uint32_t left_out = is_law ? ARRAY_COUNT(keys) : is_far(link) ? 1 : 0;
    for (uint32_t i = 0; i < left_out; i++) {
        const struct yaml_node *key = yaml_find_key(base, keys[i]);
        base = key != NULL ? yaml_with(arena, base, key, NULL) : base;
    }
    link = is_far(link) ? with_default(arena, link, "latency", "distance") : link;
    return yaml_overlay(arena, base, link, NULL);
}

static bool uses_maelstrom(const struct yaml_node *group)
{
    const struct yaml_node *model = yaml_find(group, "model");
    const struct yaml_node *protocol = yaml_find(yaml_find(group, "options"), "protocol");
    return model != NULL && spec_is_process_model(model->text) && protocol != NULL &&
           protocol->kind == YAML_SCALAR && strcmp(protocol->text, "maelstrom") == 0;
}

/* Maelstrom's network retransmits nothing. A scenario that sets `tcpRetries` asks for TCP. */
static const struct yaml_node *expand_transport(struct arena *arena, const struct yaml_node *root)
{
    const struct yaml_node *system = yaml_find(root, "system");
    const struct yaml_node *groups = yaml_find(system, "groups");
    bool is_maelstrom = uses_maelstrom(system) || uses_maelstrom(groups);
    for (uint32_t i = 0; groups != NULL && groups->kind == YAML_SEQUENCE && i < groups->count;
         i++) {
        is_maelstrom = is_maelstrom || uses_maelstrom(groups->items[i]);
    }
    const struct yaml_node *network = is_maelstrom ? mapping_at(arena, root, "network") : NULL;
    const struct yaml_node *link = network != NULL ? mapping_at(arena, network, "default") : NULL;
    if (link == NULL || yaml_find(link, "tcpRetries") != NULL) {
        return root;
    }
    link = with_default(arena, link, "transport", "datagram");
    return with(arena, root, "network", with(arena, network, "default", link));
}

static const struct yaml_node *expand_network(struct arena *arena, const struct yaml_node *root)
{
    const struct yaml_node *network = yaml_find(root, "network");
    const struct yaml_node *base = yaml_find(network, "default");
    const struct yaml_node *links = yaml_find(network, "links");
    if (!is_mapping(network)) {
        return root;
    }
    base = is_mapping(base) ? base : NULL;
    const struct yaml_node *clients = inherit_link(arena, base, yaml_find(network, "clients"));
    network = with(arena, network, "clients", clients);
    for (uint32_t i = 0; links != NULL && links->kind == YAML_SEQUENCE && i < links->count; i++) {
        links = yaml_with_item(arena, links, i, inherit_link(arena, base, links->items[i]));
    }
    return with(arena, root, "network", with(arena, network, "links", links));
}

static const char *percent_of(struct arena *arena, int64_t millionths)
{
    const char *all =
        arena_printf(arena, "%" PRId64 ".%04d", millionths / 10000, (int)(millionths % 10000));
    size_t length = strlen(all);
    while (all[length - 1] == '0') {
        length--;
    }
    length -= all[length - 1] == '.' ? 1 : 0;
    return arena_printf(arena, "%.*s%%", (int)length, all);
}

/* Fewer keys are in use by a type that is not the usual one. */
static const struct yaml_node *expand_type(struct arena *arena, const struct yaml_node *workload)
{
    const struct yaml_node *type = yaml_find(workload, "type");
    int64_t number = 0;
    if (type == NULL || type->kind != YAML_SCALAR ||
        !schema_read(schema_key_of(&workload_object, "type"), type->text, &number, NULL)) {
        return workload;
    }
    const uint32_t keys = spec_workload_row((enum spec_workload)number)->keys;
    return with_default(arena, workload, "recordCount", arena_printf(arena, "%" PRIu32, keys));
}

/* What the shares that are written leave of 100%; NULL when they cannot be read, or are more. */
static const char *rest_of(struct arena *arena, const struct yaml_node *workload)
{
    static const char *const keys[] = {"readProportion", "updateProportion", "insertProportion",
                                       "scanProportion", "readModifyWriteProportion"};
    int64_t total = 0;
    for (uint32_t i = 0; i < ARRAY_COUNT(keys); i++) {
        const struct yaml_node *share = yaml_find(workload, keys[i]);
        int64_t millionths = 0;
        if (share != NULL &&
            (share->kind != YAML_SCALAR || !units_ratio(share->text, &millionths, NULL))) {
            return NULL;
        }
        total += millionths;
        if (total > 1000000) {
            return NULL;
        }
    }
    return percent_of(arena, 1000000 - total);
}

static const struct yaml_node *expand_workload(struct arena *arena,
                                               const struct yaml_node *workload)
{
    workload = expand_type(arena, workload);
    const bool has_reads = yaml_find(workload, "readProportion") != NULL;
    const bool has_others = yaml_find(workload, "updateProportion") != NULL ||
                            yaml_find(workload, "insertProportion") != NULL ||
                            yaml_find(workload, "scanProportion") != NULL ||
                            yaml_find(workload, "readModifyWriteProportion") != NULL;
    if (!has_reads && !has_others) {
        workload = with_default(arena, workload, "readProportion", "50%");
        return with_default(arena, workload, "updateProportion", "50%");
    }
    const char *rest = rest_of(arena, workload);
    if (rest == NULL) {
        return workload;
    }
    workload =
        with_default(arena, workload, has_reads ? "updateProportion" : "readProportion", rest);
    return with_default(arena, workload, "updateProportion", "0%");
}

/* The executor of a load that names none, as k6 has it: stages are a ramp, of users when their
 * targets are bare numbers and nothing else speaks of rates. */
static const char *executor_of(const struct yaml_node *load)
{
    const struct yaml_node *stages = yaml_find(load, "stages");
    bool has_users = yaml_find(load, "startRate") == NULL && yaml_find(load, "timeUnit") == NULL;
    if (yaml_find(load, "operations") != NULL) {
        return "burst";
    }
    if (yaml_find(load, "replay") != NULL) {
        return "replay";
    }
    if (stages == NULL || stages->kind != YAML_SEQUENCE) {
        return yaml_find(load, "vus") != NULL ? "constant-vus" : "constant-arrival-rate";
    }
    for (uint32_t index = 0; index < stages->count; index++) {
        const struct yaml_node *target = yaml_find(stages->items[index], "target");
        uint64_t users = 0;
        has_users = has_users && target != NULL && target->kind == YAML_SCALAR &&
                    units_u64(target->text, &users, NULL);
    }
    return has_users ? "ramping-vus" : "ramping-arrival-rate";
}

/* Does the executor say itself when it is over? */
static bool has_end(const struct yaml_node *executor)
{
    static const char *const names[] = {"ramping-arrival-rate", "ramping-vus", "burst"};
    bool is_one = false;
    for (uint32_t i = 0; i < ARRAY_COUNT(names); i++) {
        is_one = is_one ||
                 (executor->kind == YAML_SCALAR && text_is_same_word(executor->text, names[i]));
    }
    return is_one;
}

/* The mapping with a unit for its rate when that is a bare number: one a second. */
static const struct yaml_node *with_unit(struct arena *arena, const struct yaml_node *mapping,
                                         const char *key)
{
    const struct yaml_node *rate = is_mapping(mapping) ? yaml_find(mapping, key) : NULL;
    if (rate == NULL || rate->kind != YAML_SCALAR || strcmp(rate->text, "0") == 0 ||
        rate->text[0] == '\0' || rate->text[strspn(rate->text, "0123456789.")] != '\0') {
        return mapping;
    }
    struct yaml_node *whole = arena_alloc(arena, sizeof(*whole));
    *whole = *rate;
    whole->text = arena_printf(arena, "%s/s", rate->text);
    return with(arena, mapping, key, whole);
}

/* k6's timeUnit is a second when it is absent. */
static const struct yaml_node *expand_rates(struct arena *arena, const struct yaml_node *load)
{
    const struct yaml_node *executor = yaml_find(load, "executor");
    const struct yaml_node *stages = yaml_find(load, "stages");
    if (yaml_find(load, "timeUnit") != NULL || executor->kind != YAML_SCALAR ||
        text_is_same_word(executor->text, "ramping-vus")) {
        return load;
    }
    load = with_unit(arena, with_unit(arena, load, "rate"), "startRate");
    for (uint32_t i = 0; stages != NULL && stages->kind == YAML_SEQUENCE && i < stages->count;
         i++) {
        const struct yaml_node *stage = with_unit(arena, stages->items[i], "target");
        stages = yaml_with_item(arena, stages, i, stage);
    }
    return with(arena, load, "stages", stages);
}

static const struct yaml_node *expand_load(const struct expansion *how,
                                           const struct yaml_node *load,
                                           const struct yaml_node *client)
{
    struct arena *arena = how->arena;
    const struct yaml_node *workload = mapping_at(arena, load, "workload");
    if (workload != NULL) {
        load = with(arena, load, "workload", expand_workload(arena, workload));
    }
    const struct yaml_node *own = mapping_at(arena, load, "client");
    if (how->mode == EXPAND_INHERITED && own != NULL) {
        load = with(arena, load, "client", inherit_client(how, client, own));
    } else if (how->mode == EXPAND_WRITTEN) {
        load = with(arena, load, "client", spell_client(how, client, yaml_find(load, "client")));
    }
    load = with_default(arena, load, "executor", executor_of(load));
    if (!has_end(yaml_find(load, "executor"))) {
        load = with_default(arena, load, "duration", "forever");
    }
    return expand_rates(arena, load);
}

static const struct yaml_node *expand_loads(const struct expansion *how,
                                            const struct yaml_node *root)
{
    const struct yaml_node *loads = yaml_find(root, "load");
    if (!is_mapping(loads)) {
        return root;
    }
    const struct yaml_node *result = loads;
    for (uint32_t index = 0; index < loads->count; index++) {
        const struct yaml_node *load = loads->items[index];
        if (is_mapping(load)) {
            load = expand_load(how, load, yaml_find(root, "client"));
            result = yaml_with(how->arena, result, loads->keys[index], load);
        }
    }
    return with(how->arena, root, "load", result);
}

/* Policies of faults are laid over complete ones when they are built, so only presets are spelled
 * out. */
static const struct yaml_node *expand_faults(const struct expansion *how,
                                             const struct yaml_node *root)
{
    struct arena *arena = how->arena;
    const struct yaml_node *complete =
        with(arena, yaml_parse_own("{timeout: 1s, deadline: 1s, lateAnswers: ignore}", arena),
             "retry", yaml_find(yaml_find(root, "client"), "retry"));
    const struct yaml_node *faults = yaml_find(root, "faults");
    if (faults == NULL || faults->kind != YAML_SEQUENCE) {
        return root;
    }
    for (uint32_t index = 0; index < faults->count; index++) {
        const struct yaml_node *fault = faults->items[index];
        if (is_mapping(fault) && yaml_find(fault, "client") != NULL) {
            const struct yaml_node *client = yaml_find(fault, "client");
            fault = with(arena, fault, "client", spell_client(how, complete, client));
            faults = yaml_with_item(arena, faults, index, fault);
        }
    }
    return with(arena, root, "faults", faults);
}

const struct yaml_node *expand_tree(const struct yaml_node *tree, enum expand_mode mode,
                                    struct arena *arena)
{
    ASSERT(tree != NULL);
    if (!is_mapping(tree)) {
        return tree;
    }
    const struct yaml_node *presets = yaml_find(tree, "presets");
    const struct expansion how = {
        .arena = arena,
        .mode = mode,
        .has_first_presets =
            presets != NULL && presets->kind == YAML_SCALAR && strcmp(presets->text, "1") == 0,
    };
    tree = expand_system(&how, tree);
    tree = expand_transport(arena, tree);
    tree = mode == EXPAND_INHERITED ? expand_network(arena, tree) : tree;
    tree = mode == EXPAND_INHERITED ? expand_disk(arena, tree) : tree;
    tree = expand_loads(&how, tree);
    tree = expand_faults(&how, tree);
    /* Last: what others inherit is what was written, not what the preset added. */
    const struct yaml_node *client = mapping_at(arena, tree, "client");
    if (client != NULL) {
        tree = with(arena, tree, "client", inherit_client(&how, NULL, client));
    }
    return tree;
}
