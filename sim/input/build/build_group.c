/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads node groups: their model, hosts, options and callees.
 *
 * Nodes are numbered across all groups in file order. With one group they are named n1, n2, ...;
 * with several, store-1, store-2, ...
 *
 * An entry with 'copies' is built once and copied. The engine and the reports see the copies as
 * ordinary groups. The groups of a cluster are numbered together, where its first group stands. */
#include "sim/input/build/build.h"

#include "sim/base/base.h"
#include "sim/base/host_view.h"
#include "sim/base/text.h"
#include "sim/base/units.h"
#include "sim/input/build/build_controller.h"
#include "sim/input/build/build_pod.h"
#include "sim/input/build/build_program.h"
#include "sim/input/build/cluster.h"
#include "sim/input/mix.h"
#include "sim/input/image_paths.h"
#include "sim/input/option.h"
#include "sim/input/shell_scripts.h"
#include "sim/spec/cpu_cost.h"
#include "sim/spec/group_title.h"
#include "sim/spec/model.h"
#include "sim/spec/node_names.h"

#include <inttypes.h>
#include <string.h>

/* Every normalized text contains the defaults, so only another value counts as written. */
static void find_written_costs(struct build *build, struct view cpu, struct spec_host *host)
{
    const struct view shared = view_at(view_at(view_at(build->root, "system"), "host"), "cpu");
    for (int cost = CPU_COST_MESSAGE; cost < CPU_COST_COUNT; cost++) {
        const struct schema_key *key = schema_key_of(cpu.object, cpu_cost_key(cost));
        const int64_t value = view_number(cpu, key->name, 0);
        int64_t initial = 0;
        if (value != 0 && schema_read(key, key->initial, &initial, NULL) && value != initial) {
            host->written_costs |= cpu_cost_bit(cost);
            host->shared_costs |=
                value == view_number(shared, key->name, 0) ? cpu_cost_bit(cost) : 0;
        }
    }
}

static void build_host(struct build *build, struct view view, struct spec_host *host)
{
    struct view queue = view_at(view, "queue");
    struct view cpu = view_at(view, "cpu");
    struct view clock = view_at(view, "clock");
    const int64_t connections = view_number(view, "connections", SCHEMA_WORD);
    const int64_t limit = view_number(queue, "limit", SCHEMA_WORD);
    *host = (struct spec_host){
        .cores = (uint32_t)view_number(view, "cores", 1),
        .queue_limit = limit == SCHEMA_WORD ? SPEC_QUEUE_MAX : (uint32_t)limit,
        .is_queue_unlimited = limit == SCHEMA_WORD,
        .on_full = (enum spec_full)view_number(queue, "onFull", 0),
        .per_message_ns = view_number(cpu, "perMessage", 0),
        .per_byte_ps = view_number(cpu, "perByte", 0),
        .per_operation_ns = view_number(cpu, "perOperation", 0),
        .per_timer_ns = view_number(cpu, "perTimer", 0),
        .per_accept_ns = view_number(cpu, "perConnection", 0),
        .connections_max = connections == SCHEMA_WORD ? 0 : (uint32_t)connections,
        .clock_offset_ns = view_number(clock, "offset", 0),
        .clock_drift_ppm = view_number(clock, "drift", 0),
        .memory_bytes = (uint64_t)view_number(view, "memory", 0),
        .memory_fails = view_number(view, "outOfMemory", 0) == 1,
    };
    find_written_costs(build, cpu, host);
    build_restart(build, view_at(view, "restart"), &host->restart);
}

/* Returns NULL after reporting an error. */
static const struct sq_model *find_model(const struct yaml_node *name,
                                         const struct catalog *catalog, const char *folder,
                                         struct diag *diag)
{
    struct err err = {0};
    const struct sq_model *model = catalog->find_model(catalog->context, name->text, folder, &err);
    if (model != NULL) {
        return model;
    }
    uint32_t count = 0;
    while (catalog->model_names != NULL && catalog->model_names[count] != NULL) {
        count++;
    }
    const char *nearest = text_nearest(name->text, catalog->model_names, count);
    const bool is_other = nearest != NULL && strcmp(nearest, name->text) != 0;
    model = is_other && text_is_same_word(nearest, name->text)
                ? catalog->find_model(catalog->context, nearest, folder, NULL)
                : NULL;
    if (model != NULL) {
        return model;
    }
    if (is_other) {
        diag_error(diag, name->place, name->width, err_suggest(MISTAKE_UNKNOWN_MODEL, nearest),
                   "unknown model '%s'; did you mean '%s'?", name->text, nearest);
    } else {
        diag_error(diag, name->place, name->width,
                   err_kind_or(&err, err.code == ERR_NONE ? MISTAKE_UNKNOWN_MODEL
                                                          : MISTAKE_INVALID_PLUGIN),
                   "%s", err.text[0] != '\0' ? err.text : "the model was not found");
    }
    return NULL;
}

/* The arguments of build_options. */
struct completion {
    const struct yaml_node *tree;
    const struct catalog *catalog;
    const char *folder;
};

/* Removes the model's options whose value is null. */
static const struct yaml_node *without_removed(const struct yaml_node *options,
                                               const struct sq_model *model, struct arena *arena)
{
    for (uint32_t i = 0; i < model->option_count; i++) {
        const char *name = model->options[i].name;
        if (yaml_find(options, name) != NULL && yaml_is_removal(yaml_find(options, name))) {
            options = yaml_with(arena, options, yaml_find_key(options, name), NULL);
        }
    }
    return options;
}

/* Returns `node`, which is the system or a group, with its options completed. */
static const struct yaml_node *complete_options(const struct completion *completion,
                                                const struct yaml_node *node, const char *path,
                                                struct arena *arena, struct diag *diag)
{
    const struct yaml_node *name = yaml_find(node, "model");
    const struct sq_model *model =
        name == NULL ? NULL : find_model(name, completion->catalog, completion->folder, diag);
    /* A placeholder replaces a missing model when nothing will run. It has no interface version
     * and accepts any options. */
    if (model == NULL || model->abi_version == 0) {
        return node;
    }
    if (yaml_find(node, "options") != NULL) {
        node = yaml_with(arena, node, yaml_find_key(node, "options"),
                         without_removed(yaml_find(node, "options"), model, arena));
    }
    node = mix_declare_options(completion->tree, node, model, arena);
    struct schema_object object = option_object(model, arena);
    const struct yaml_node *options =
        schema_complete(&object, yaml_find(node, "options"), path, SCHEMA_FILL_ALL, arena, diag);
    if (text_is_same_word(name->text, model->name)) { /* normalises "RAFT" to "raft" */
        struct yaml_node *plain = yaml_scalar_new(arena, name->place, model->name);
        plain->width = name->width;
        node = yaml_with(arena, node, yaml_find_key(node, "model"), plain);
    }
    return yaml_with(arena, node, yaml_scalar_new(arena, options->place, "options"), options);
}

const struct yaml_node *build_options(const struct yaml_node *tree, const struct catalog *catalog,
                                      const char *folder, struct arena *arena, struct diag *diag)
{
    const struct yaml_node *system = yaml_find(tree, "system");
    if (system == NULL) {
        return tree;
    }
    const struct completion completion = {tree, catalog, folder};
    const struct yaml_node *groups = yaml_find(system, "groups");
    if (groups == NULL) {
        system = complete_options(&completion, system, "system.options", arena, diag);
    }
    for (uint32_t index = 0; groups != NULL && index < groups->count; index++) {
        const char *path = arena_printf(arena, "system.groups[%" PRIu32 "].options", index);
        groups =
            yaml_with_item(arena, groups, index,
                           complete_options(&completion, groups->items[index], path, arena, diag));
    }
    if (groups != NULL) {
        system = yaml_with(arena, system, yaml_find_key(system, "groups"), groups);
    }
    return yaml_with(arena, tree, yaml_find_key(tree, "system"), system);
}

static bool is_program(const struct build *build, const struct sq_model *model)
{
    return model != NULL && build->catalog->is_program != NULL && build->catalog->is_program(model);
}

static void read_options(struct build *build, struct view view, struct spec_group *group)
{
    const struct sq_model *model = group->model;
    const bool has_program = model->options == spec_program_options;
    struct sq_value *values = arena_alloc_array(build->arena, model->option_count, sizeof(*values));
    const struct yaml_node *options = view_node(view, "options");
    if (has_program) {
        options = shell_scripts_resolve_options(options, build->folder, build->arena);
        options = image_paths_resolve(options, build->folder, build->arena);
    }
    for (uint32_t index = 0; index < model->option_count; index++) {
        const struct yaml_node *node = yaml_find(options, model->options[index].name);
        if (node == NULL) {
            continue; /* missing: reported when the options were completed */
        }
        if (has_program && node->kind != YAML_SCALAR) {
            values[index].text = ""; /* build_program reads it */
            continue;
        }
        struct schema_key key = option_key(&model->options[index]);
        const char *folder = option_is_in_container(options, key.name) ? NULL : build->folder;
        if (!option_read(&model->options[index], node, folder, build->arena, &values[index])) {
            build_complain(build, view, "options", MISTAKE_INVALID_PLUGIN,
                           "the model '%s' has an invalid default for its option '%s'", model->name,
                           key.name);
        }
        if (key.type == SCHEMA_RATE && values[index].number < 0) {
            values[index].number =
                -1 - values[index].number; /* a rate without a unit is per second */
        }
    }
    group->options = values;
    if (has_program) {
        build_program(build, options, group);
    }
}

static bool is_allowed(struct view view, const char *call)
{
    const uint32_t count = view_count(view, "allowCalls");
    uint32_t i = 0;
    while (i < count && strcmp(view_item_text(view, "allowCalls", i), call) != 0) {
        i++;
    }
    return i < count;
}

/* Rejects a plugin's unsimulated calls, unless `allowCalls` lists them. */
static void check_calls(struct build *build, struct view view, const struct sq_model *model)
{
    const char *const *call =
        build->catalog->foreign_calls == NULL ? NULL : build->catalog->foreign_calls(model);
    const char *list = "";
    for (; call != NULL && *call != NULL; call++) {
        if (!is_allowed(view, *call)) {
            list = arena_printf(build->arena, "%s%s%s", list, list[0] == '\0' ? "" : ", ", *call);
        }
    }
    if (list[0] == '\0' || host_view_is_rooted()) { /* a bundle's maker has accepted the calls */
        return;
    }
    build_complain(build, view, "model", MISTAKE_UNSIMULATED_CALL,
                   "the plugin calls functions that are not simulated: %s; to run them on the real "
                   "machine, write 'allowCalls: [%s]' next to 'model'",
                   list, list);
}

static void check_size(struct build *build, struct view view, const struct spec_group *group)
{
    const uint32_t limit =
        build->catalog->group_limit != NULL ? build->catalog->group_limit(group->model) : 0;
    if (limit > 0 && group->count > limit) {
        build_complain(build, view, "nodes", MISTAKE_TOO_MANY,
                       "the model '%s' supports at most %" PRIu32
                       " nodes per group: use several groups",
                       group->model_name, limit);
    }
}

/* A program with CPU costs of its own pays none per event of its node, so its input waits in its
 * sockets and not in the node's inbox. */
static void apply_program_costs(struct build *build, struct view view, struct spec_group *group)
{
    static const enum cpu_cost replaced[] = {CPU_COST_MESSAGE, CPU_COST_BYTE, CPU_COST_TIMER};
    const struct view cpu = view_at(view_at(view, "host"), "cpu");
    struct spec_host *host = &group->host;
    const uint32_t cpus = spec_cpus(spec_program_of(group));
    if (!spec_has_cpu_costs(spec_program_of(group))) {
        return;
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(replaced); i++) {
        if ((host->written_costs & cpu_cost_bit(replaced[i])) != 0) {
            const struct yaml_node *node = view_node(cpu, cpu_cost_key(replaced[i]));
            diag_warn(build->diag, node->place, node->width, MISTAKE_NO_EFFECT,
                      "'%s' has no effect on a program that has CPU costs of its own, such as "
                      "'cpuPerRequest'; remove it",
                      cpu_cost_key(replaced[i]));
        }
    }
    host->per_message_ns = host->per_byte_ps = host->per_timer_ns = 0;
    host->cores = cpus > host->cores ? cpus : host->cores;
}

/* `view` is the system or one of its groups; both have these keys. */
static void build_group(struct build *build, struct view view, const char *name,
                        struct spec_group *group)
{
    const struct view sizer = build_pod_sizer(build, view);
    const uint32_t spares = build_spare_count(sizer);
    const uint32_t count = (uint32_t)view_number(sizer, "nodes", 1) + spares;
    *group = (struct spec_group){
        .name = name,
        .model_name = view_text(view, "model"),
        .first = build->spec->node_count,
        .count = count,
        .spare_count = spares,
        .nodes_per_host = (uint32_t)view_number(view, "nodesPerHost", 1),
    };
    if (build->spec->node_count + count > NODE_SET_MAX) {
        build_complain(build, view, "nodes", MISTAKE_TOO_MANY, "more than %d nodes in total",
                       NODE_SET_MAX);
        group->count = group->spare_count = 0;
    }
    build->spec->node_count += group->count;
    build_host(build, view_at(view, "host"), &group->host);
    if (!view_has(view, "model")) {
        build_complain(build, view, NULL, MISTAKE_MISSING_KEY,
                       "'model' is missing: write for example 'model: %s'",
                       build->catalog->model_names != NULL && build->catalog->model_names[0] != NULL
                           ? build->catalog->model_names[0]
                           : "./mine.so");
        return;
    }
    group->model =
        build->catalog->find_model(build->catalog->context, group->model_name, build->folder, NULL);
    if (group->model != NULL) {
        check_size(build, view, group);
        check_calls(build, view, group->model);
        read_options(build, view, group);
        apply_program_costs(build, view, group);
    }
    if (spec_is_container(group)) { /* the kubelet replaces the supervisor */
        group->host.restart = (struct spec_restart){0};
    }
}

/* ------------------------------------------------------------------------------- copies */

static const char *item_name(struct build *build, struct view system, uint32_t item)
{
    const char *name = view_text(view_item(system, "groups", item), "name");
    return name != NULL ? name : arena_printf(build->arena, "#%" PRIu32, item);
}

/* Returns the copy number in a name such as "store-7", or 0 if there is none. */
static uint32_t copy_number(const struct build_entry *entry, const char *name)
{
    const size_t length = strlen(entry->name);
    uint64_t number = 0;
    const bool is_one = entry->has_copies && strncmp(name, entry->name, length) == 0 &&
                        name[length] == '-' && name[length + 1] != '0' &&
                        units_u64(name + length + 1, &number, NULL);
    return is_one && number <= UINT32_MAX ? (uint32_t)number : 0;
}

/* Rejects a group that has the name of another group or of one of its copies. */
static void check_names(struct build *build, struct view system)
{
    const uint32_t count = view_count(system, "groups");
    const char **names = arena_alloc_array(build->arena, count + 1, sizeof(*names));
    for (uint32_t i = 0; i < count; i++) {
        names[i] = item_name(build, system, i);
        for (uint32_t other = 0; other < build->entry_count; other++) {
            const struct build_entry *entry = &build->entries[other];
            const uint32_t number = copy_number(entry, names[i]);
            if (number > 0 && number <= entry->count) {
                build_complain(build, view_item(system, "groups", i), "name",
                               MISTAKE_DUPLICATE_NAME,
                               "the group '%s' is also one of the %" PRIu32 " copies of '%s'",
                               names[i], entry->count, entry->name);
            }
        }
    }
    build_check_unique(build, system, "groups", names, count);
}

/* Reads the entries and each one's number of groups, and returns the total. */
static uint32_t read_entries(struct build *build, struct view system)
{
    uint32_t group_count = 0;
    uint64_t node_count = 0;
    for (uint32_t i = 0; i < view_count(system, "groups"); i++) {
        struct view view = view_item(system, "groups", i);
        struct build_entry *entry = &build->entries[build->entry_count];
        const struct view sizer = build_pod_sizer(build, view);
        const uint32_t nodes = (uint32_t)view_number(sizer, "nodes", 1) + build_spare_count(sizer);
        const bool has_copies = view_has(view, "copies") && !view_has(view, "cluster");
        *entry = (struct build_entry){
            .name = item_name(build, system, i),
            .first = group_count,
            .count = has_copies ? (uint32_t)view_number(view, "copies", 1) : 1,
            .has_copies = has_copies,
        };
        if (node_count + (uint64_t)entry->count * nodes > NODE_SET_MAX && entry->count > 1) {
            build_complain(build, view, "copies", MISTAKE_TOO_MANY,
                           "%" PRIu32 " copies of %" PRIu32 " node%s: more than %d nodes in total",
                           entry->count, nodes, nodes == 1 ? "" : "s", NODE_SET_MAX);
            entry->count = node_count + nodes < NODE_SET_MAX /* the maximum */
                               ? (uint32_t)(NODE_SET_MAX - node_count) / nodes
                               : 1;
        }
        node_count += (uint64_t)entry->count * nodes;
        if (cluster_find_items(build, i, entry)) {
            group_count += entry->count;
            build->entry_count++;
        }
    }
    return group_count;
}

static void build_cluster(struct build *build, struct view system, uint32_t index)
{
    const struct build_entry *entry = &build->entries[index];
    struct spec_group *parts = arena_alloc_array(build->arena, entry->item_count, sizeof(*parts));
    for (uint32_t i = 0; i < entry->item_count; i++) {
        build_group(build, build_part_view(build, index, i),
                    item_name(build, system, entry->items[i]), &parts[i]);
    }
    cluster_join(build, index, parts);
}

/* Builds an entry's first group, and copies it. */
static void build_entry(struct build *build, struct view view, const struct build_entry *entry)
{
    struct spec_group *first = &build->spec->groups[entry->first];
    build_group(build, view, entry->name, first);
    for (uint32_t i = 0; i < entry->count && entry->has_copies; i++) {
        struct spec_group *group = &first[i];
        *group = *first;
        group->name = arena_printf(build->arena, "%s-%" PRIu32, entry->name, i + 1);
        group->first = first->first + i * first->count;
    }
    build->spec->node_count = first->first + entry->count * first->count;
}

struct view build_part_view(const struct build *build, uint32_t index, uint32_t part)
{
    const struct view system = view_at(build->root, "system");
    const struct build_entry *entry = &build->entries[index];
    return entry->items != NULL ? view_item(system, "groups", entry->items[part]) : system;
}

struct view build_entry_view(const struct build *build, uint32_t index)
{
    return build_part_view(build, index, 0);
}

struct build_entry build_named_groups(const struct build *build, const char *name)
{
    const struct run_spec *spec = build->spec;
    for (uint32_t i = 0; i < build->entry_count; i++) {
        const struct build_entry *entry = &build->entries[i];
        const uint32_t number = copy_number(entry, name);
        if (strcmp(entry->name, name) == 0) {
            return *entry;
        }
        if (number > 0 && number <= entry->count) {
            const uint32_t group = entry->first + number - 1;
            return (struct build_entry){
                .name = spec->groups[group].name, .first = group, .count = 1};
        }
    }
    return (struct build_entry){0};
}

const char *build_unknown_group(const struct build *build, const char *name)
{
    const char **names = arena_alloc_array(build->arena, build->entry_count + 1, sizeof(*names));
    for (uint32_t i = 0; i < build->entry_count; i++) {
        const struct build_entry *entry = &build->entries[i];
        const struct spec_group *group = &build->spec->groups[entry->first];
        names[i] = entry->name;
        for (uint32_t part = 0; part < group->part_count; part++) {
            if (strcmp(group->parts[part].name, name) == 0) {
                return arena_printf(build->arena,
                                    "the group '%s' is a part of a cluster: write '%s'", name,
                                    entry->name);
            }
        }
        if (copy_number(entry, name) > 0) {
            return arena_printf(build->arena, "unknown group '%s': '%s' has %" PRIu32 " cop%s",
                                name, entry->name, entry->count, entry->count == 1 ? "y" : "ies");
        }
    }
    const char *nearest = text_nearest(name, names, build->entry_count);
    const char *all = schema_name_few(build->arena, names, build->entry_count);
    return arena_printf(build->arena,
                        nearest != NULL ? "unknown group '%s'; did you mean '%s'?"
                                        : "unknown group '%s'%s",
                        name, nearest != NULL ? nearest : all);
}

struct err_kind build_unknown_group_kind(const struct build *build, const char *name)
{
    const char **names = arena_alloc_array(build->arena, build->entry_count + 1, sizeof(*names));
    for (uint32_t i = 0; i < build->entry_count; i++) {
        names[i] = build->entries[i].name;
        if (copy_number(&build->entries[i], name) > 0) {
            return MISTAKE_UNKNOWN_GROUP;
        }
    }
    return err_suggest(MISTAKE_UNKNOWN_GROUP, text_nearest(name, names, build->entry_count));
}

struct build_entry build_find_groups(struct build *build, struct view view, const char *key)
{
    const char *wanted = view_text(view, key);
    ASSERT(wanted != NULL);
    const struct build_entry found = build_named_groups(build, wanted);
    if (found.count == 0) {
        build_complain(build, view, key, build_unknown_group_kind(build, wanted), "%s",
                       build_unknown_group(build, wanted));
    }
    return found;
}

/* ------------------------------------------------------------------------------- clients */

/* Appends the client with which a group calls another group, unless the client is invalid. */
static void build_group_client(struct build *build, struct view view,
                               const struct build_entry *entry)
{
    struct spec_group *group = &build->spec->groups[entry->first];
    struct spec_client *client = &group->clients[group->client_count];
    build_client(build, view, client);
    if (!view_has(view, "target")) {
        build_complain(build, view, NULL, MISTAKE_MISSING_KEY,
                       "'target' is missing: name the group to call");
        return;
    }
    const struct build_entry target = build_find_groups(build, view, "target");
    if (target.count == 0) {
        return;
    }
    client->target = target.name;
    client->target_group = target.first;
    client->copies = target.has_copies ? target.count : 0;
    if (target.first < entry->first + entry->count && entry->first < target.first + target.count) {
        build_complain(build, view, "target", MISTAKE_INVALID_TARGET,
                       "a group cannot call itself%s", entry->count > 1 ? " or its copies" : "");
        return;
    }
    for (uint32_t i = 0; i < group->client_count; i++) {
        const struct spec_client *before = &group->clients[i];
        if (before->target_group < target.first + target.count &&
            target.first < before->target_group + spec_copies(before)) {
            build_complain(build, view, "target", MISTAKE_DUPLICATE_NAME,
                           "the target '%s' is used twice in 'clients'", client->target);
            return;
        }
    }
    group->client_count++;
}

/* Builds the client policies of calls between groups. */
static void build_group_clients(struct build *build, struct view view,
                                const struct build_entry *entry)
{
    const uint32_t count = view_count(view, "clients");
    struct spec_group *first = &build->spec->groups[entry->first];
    first->clients = arena_alloc_array(build->arena, count + 1, sizeof(struct spec_client));
    if (view_has(view, "client") && view_has(view, "clients")) {
        build_complain(build, view, "clients", MISTAKE_CONFLICTING_KEYS,
                       "write 'client' or 'clients', not both");
        return;
    }
    if (view_has(view, "client")) {
        build_group_client(build, view_at(view, "client"), entry);
    }
    for (uint32_t item = 0; item < count; item++) {
        build_group_client(build, view_item(view, "clients", item), entry);
    }
    for (uint32_t i = 1; i < entry->count; i++) {
        first[i].clients = first->clients;
        first[i].client_count = first->client_count;
    }
}

/* ------------------------------------------------------------------------------- all of them */

static void name_nodes(struct build *build)
{
    const struct run_spec *spec = build->spec;
    for (uint32_t index = 0; index < spec->group_count; index++) {
        const struct spec_group *group = &spec->groups[index];
        for (uint32_t node = 0; node < group->count; node++) {
            char name[SPEC_NODE_NAME_SIZE];
            build->node_names[group->first + node] =
                arena_strdup(build->arena, spec_node_name(spec, group, group->first + node, name));
        }
    }
}

static void build_alone(struct build *build, struct view system)
{
    struct run_spec *spec = build->spec;
    build->entries = arena_alloc_array(build->arena, 1, sizeof(*build->entries));
    build->entry_count = 1;
    build->entries[0] =
        (struct build_entry){.name = SPEC_UNNAMED_GROUP, .count = 1, .item_count = 1};
    spec->groups = arena_alloc_array(build->arena, 1, sizeof(*spec->groups));
    spec->group_count = 1;
    build_group(build, system, SPEC_UNNAMED_GROUP, &spec->groups[0]);
}

static void build_several(struct build *build, struct view system)
{
    struct run_spec *spec = build->spec;
    static const char *const alone[] = {"model",  "nodes",      "nodesPerHost", "options",
                                        "region", "allowCalls", "spares"};
    for (uint32_t index = 0; index < ARRAY_COUNT(alone); index++) {
        if (view_has(system, alone[index])) {
            build_complain(build, system, alone[index], MISTAKE_MISPLACED_KEY,
                           "'%s' must be set in each group when the system has 'groups'",
                           alone[index]);
        }
    }
    build->entries =
        arena_alloc_array(build->arena, view_count(system, "groups") + 1, sizeof(*build->entries));
    if (view_count(system, "groups") == 0) {
        build_complain(build, system, "groups", MISTAKE_WRONG_LENGTH,
                       "a system needs at least one group");
    }
    spec->group_count = read_entries(build, system);
    spec->groups = arena_alloc_array(build->arena, spec->group_count + 1, sizeof(*spec->groups));
    check_names(build, system);
    for (uint32_t i = 0; i < build->entry_count; i++) {
        if (build->entries[i].is_cluster) {
            build_cluster(build, system, i);
        } else {
            build_entry(build, build_entry_view(build, i), &build->entries[i]);
        }
    }
    for (uint32_t i = 0; i < build->entry_count; i++) {
        build_group_clients(build, build_entry_view(build, i), &build->entries[i]);
    }
}

static void check_program_key(struct build *build, struct view system, const char *key)
{
    bool is_used = !view_has(system, key);
    for (uint32_t i = 0; i < build->spec->group_count; i++) {
        const struct sq_model *model = build->spec->groups[i].model;
        is_used = is_used || model == NULL || is_program(build, model);
    }
    if (!is_used && !build->diag->ignores_demands) {
        build_complain(build, system, key, MISTAKE_MISSING_PREREQUISITE,
                       "'%s' needs a group with 'model: process'", key);
    }
}

static void check_healed_exits(struct build *build, struct view system)
{
    bool is_set = false;
    bool restarts = false;
    for (struct spec_parts at = {.spec = build->spec}; spec_next_part(&at);) {
        is_set |= spec_program_of(at.part)->tolerates_healed_exits;
        restarts |= spec_runs_programs(at.part) && at.part->host.restart.is_on;
    }
    if (is_set && !restarts) {
        const struct yaml_node *value = view_node(system, "healedExits");
        diag_warn(build->diag, value->place, value->width, MISTAKE_NO_EFFECT,
                  "'system.healedExits' has no effect, because no program has a restart policy");
    }
}

static void check_cpu_keys(struct build *build, struct view system)
{
    const bool is_measured = view_number(system, "cpuTime", 0) != 0;
    bool has_costs = is_measured;
    for (struct spec_parts at = {.spec = build->spec}; spec_next_part(&at);) {
        const struct spec_program *program = spec_program_of(at.part);
        has_costs |= program->cpu_speed > 0 && spec_has_cpu_costs(program);
    }
    if (view_has(system, "cpuSpeed") && !has_costs) {
        build_complain(
            build, system, "cpuSpeed", MISTAKE_MISSING_PREREQUISITE,
            "'cpuSpeed' needs a CPU cost such as 'cpuPerRequest', or 'cpuTime: measured'");
    }
    if (view_has(system, "cpuReference") && !is_measured) {
        build_complain(build, system, "cpuReference", MISTAKE_MISSING_PREREQUISITE,
                       "'cpuReference' needs 'cpuTime: measured'");
    }
}

void build_groups(struct build *build, struct view system)
{
    if (view_has(system, "groups")) {
        build_several(build, system);
    } else {
        build_alone(build, system);
    }
    ASSERT(build->spec->node_count <= NODE_SET_MAX);
    name_nodes(build);
    check_program_key(build, system, "programPath");
    check_program_key(build, system, "settle");
    check_program_key(build, system, "healedExits");
    check_program_key(build, system, "cpuTime");
    check_healed_exits(build, system);
    check_cpu_keys(build, system);
    for (uint32_t i = 0; i < build->entry_count; i++) { /* its copies have the same options */
        const struct spec_group *group = &build->spec->groups[build->entries[i].first];
        for (uint32_t part = 0; part < spec_part_count(group); part++) {
            struct spec_group own = *spec_part(group, part);
            own.count = group->count; /* a range up to `nodes` counts the whole cluster */
            option_check(build, build_part_view(build, i, part), &own);
        }
    }
}
