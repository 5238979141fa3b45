/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Two walks. The first indexes the values that the user wrote by their source position. The second
 * follows the schema through the complete tree, where an inherited value keeps its position. So a
 * key of `client` has an effect if it has one in any load or group that inherits it. */
#include "sim/input/lint/effect.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/input/language.h"
#include "sim/input/lint/walk.h"
#include "sim/input/option.h"
#include "sim/input/preset.h"
#include "sim/spec/interference.h"
#include "sim/spec/pod.h"
#include "sim/spec/boot.h"
#include "sim/spec/client_group.h"
#include "sim/spec/fault_ports.h"
#include "sim/spec/judging.h"
#include "sim/spec/readiness.h"

#include <inttypes.h>
#include <string.h>

enum campaign {
    SIMULATION = 1 << 0, /* plain or metastability, of models or programs */
    DECOMPOSE = 1 << 1,
    EXACT = 1 << 2,
    SAMPLED = 1 << 3, /* auto, crude, is, restart */
    PLACEMENT = 1 << 4,
    RUNS = SIMULATION | DECOMPOSE,
    FLEETS = DECOMPOSE | EXACT | SAMPLED,
    ALL = RUNS | FLEETS | PLACEMENT,
};

static const struct {
    uint32_t campaigns;
    const char *parent;
    const char *keys;
} reads[] = {
#define READS(campaigns, parent, keys) {(campaigns), (parent), (keys)},
#include "sim/input/lint/effect.def"
};

static const struct {
    const char *owner;
    const char *keys;
    const char *condition;
} needs[] = {
#define NEEDS(owner, keys, condition) {(owner), (keys), (condition)},
#include "sim/input/lint/effect.def"
};

static const struct {
    const char *keys;
    bool (*holds)(const struct run_spec *spec, const struct spec_program *program);
    const char *condition;
} program_needs[] = {
#define PROGRAM_NEEDS(keys, function, condition) {(keys), (function), (condition)},
#include "sim/input/lint/effect.def"
};

static const struct {
    const char *model;
    const char *condition;
} diskless[] = {
#define DISKLESS(model, condition) {(model), (condition)},
#include "sim/input/lint/effect.def"
};

struct lint {
    struct arena arena;
    struct diag *diag;
    const struct effect_cell *cell;
    enum campaign campaign;
    struct map written; /* by identity_of: the path as the user wrote it, a const char * */
    bool has_policy_fault;
    const struct yaml_node *client; /* the client mapping that was entered last */
    bool has_disk;                  /* some model that was visited uses its disk */
};

/* A position in the complete tree. */
struct position {
    const struct schema_object *object; /* describes the node or, with has_items, its children */
    const char *owner;                  /* the object's name in NEEDS rows */
    bool has_items;
    const struct spec_program *program; /* whose options the node holds, or NULL */
    const char *path;                   /* without list indices and user-chosen names */
    const struct yaml_node *preset;     /* what the client's preset has here; NULL: nothing */
    bool is_read;                       /* a READS row covers everything below */
    bool is_unconditional;              /* NEEDS rows do not apply below */
    const char *why;                    /* nothing below has an effect, for this reason; or NULL */
    const char *name;                   /* the key that `why` is about; NULL: each value itself */
};

/* ------------------------------------------------------------------------------- written values */

static uint64_t identity_of(const struct yaml_node *node, const char *key)
{
    const struct spec_place *place = &node->place;
    const uint64_t file = place->file == NULL ? 0 : hash_text(place->file);
    return hash_mix(hash_mix(file, hash_text(key)), (uint64_t)place->line << 32 | place->column);
}

static const char *join(struct lint *lint, const char *path, const char *key)
{
    return path[0] == '\0' ? key : arena_printf(&lint->arena, "%s.%s", path, key);
}

/* The state of this walk is the path as the user wrote it. */
static const void *index_written(void *context, const struct walk_step *step)
{
    struct lint *lint = context;
    const char *path = step->state;
    if (step->node->is_converted) {
        return NULL; /* the scenario's author has not written it */
    }
    if (step->key != NULL) {
        const char *below = join(lint, path, step->key->text);
        if (!step->key->is_converted || step->node->kind == YAML_SCALAR) {
            map_put(&lint->written, identity_of(step->node, step->key->text), (uintptr_t)below);
        }
        return below;
    }
    if (step->node->kind != YAML_MAPPING) {
        return NULL;
    }
    const struct yaml_node *name = yaml_find(step->node, "name");
    return name != NULL && name->kind == YAML_SCALAR
               ? join(lint, path, name->text)
               : arena_printf(&lint->arena, "%s[%" PRIu32 "]", path, step->index);
}

static bool is_same_scalar(const struct schema_key *key, const char *left, const char *right)
{
    int64_t one = 0;
    int64_t other = 0;
    return strcmp(left, right) == 0 || (key->type >= SCHEMA_COUNT && key->type <= SCHEMA_DECIMAL &&
                                        schema_read(key, left, &one, NULL) &&
                                        schema_read(key, right, &other, NULL) && one == other);
}

/* Would the key have this value anyway? */
static bool is_default(const struct schema_key *key, const struct yaml_node *node,
                       const struct position *at)
{
    if (at->preset != NULL && yaml_is_same(at->preset, node)) {
        return true;
    }
    if (node->kind != YAML_SCALAR) {
        const bool is_collection = key->initial != NULL && strpbrk(key->initial, "{[") != NULL;
        return is_collection ? yaml_is_same(yaml_parse_own(key->initial, NULL), node)
                             : node->count == 0;
    }
    const char *initial =
        strcmp(at->path, "system.nodes") == 0 ? "3"
        : strcmp(at->path, "system.nodesPerHost") == 0 || strcmp(at->path, "seedsPerBoot") == 0
            ? "1"
            : key->initial;
    return initial != NULL && is_same_scalar(key, initial, node->text);
}

/* ------------------------------------------------------------------------------- the tables */

static bool lists(struct lint *lint, const char *keys, const char *key)
{
    return strstr(keys, arena_printf(&lint->arena, " %s ", key)) != NULL;
}

/* Is the path the same as `parent`, or below it? */
static bool is_within(const char *path, const char *parent)
{
    const size_t length = strlen(parent);
    return strncmp(path, parent, length) == 0 && (path[length] == '\0' || path[length] == '.');
}

static enum campaign campaign_of(const struct spec_fleet *fleet)
{
    return !fleet->is_asked                               ? SIMULATION
           : fleet->placement.is_asked                    ? PLACEMENT
           : fleet->estimator == SPEC_ESTIMATOR_DECOMPOSE ? DECOMPOSE
           : fleet->estimator == SPEC_ESTIMATOR_EXACT     ? EXACT
                                                          : SAMPLED;
}

static const char *why_unread(const struct lint *lint, const char *path)
{
    if (is_within(path, "system.zones") || is_within(path, "regions")) {
        return ": an availability estimate takes its failure domains from 'availability.zones' and "
               "'availability.groups'";
    }
    if (lint->campaign == PLACEMENT) {
        return ": a placement estimate reads only 'availability.placement'";
    }
    if (lint->campaign == SIMULATION) {
        return " in a simulation without an availability estimate";
    }
    if (lint->campaign == DECOMPOSE || is_within(path, "availability")) {
        return " with this 'availability.estimator'";
    }
    return ": this availability estimator runs no code. Use 'estimator: decompose' to run it";
}

/* Applies the READS rows to `at`, which is the key `key` below `parent`. */
static void apply_reads(struct lint *lint, const char *parent, const char *key, struct position *at)
{
    bool has_read_keys = false;
    for (uint32_t i = 0; i < ARRAY_COUNT(reads); i++) {
        if ((reads[i].campaigns & lint->campaign) != 0) {
            at->is_read |= strcmp(reads[i].parent, parent) == 0 && lists(lint, reads[i].keys, key);
            has_read_keys |= is_within(reads[i].parent, at->path);
        }
    }
    if (!at->is_read && !has_read_keys) {
        at->why = why_unread(lint, at->path);
        at->name = at->path;
    }
}

/* The text of a condition's key; "" when it is absent or empty. */
static const char *text_at(struct lint *lint, const struct yaml_node *node, const char *key)
{
    static const char client[] = "client.";
    if (strncmp(key, client, strlen(client)) == 0) {
        node = lint->client;
        key += strlen(client);
    }
    while (*key != '\0') {
        const size_t length = strcspn(key, ".");
        node = yaml_find(node, arena_strndup(&lint->arena, key, length));
        key += length + (key[length] == '.' ? 1 : 0);
    }
    if (node == NULL || node->kind == YAML_SCALAR) {
        return node == NULL ? "" : node->text;
    }
    return node->count > 0 ? "..." : "";
}

/* NULL if the condition holds in the mapping. Otherwise what it needs: "'type' is grpc". */
static const char *unless(struct lint *lint, const struct yaml_node *mapping, const char *condition)
{
    const char *needed = "";
    while (*condition != '\0') {
        const size_t length = strcspn(condition, "|");
        const size_t key_length = strcspn(condition, "!=|");
        const char *key = arena_strndup(&lint->arena, condition, key_length);
        const bool is_equality = condition[key_length] == '=';
        const size_t skipped = key_length + strspn(condition + key_length, "!=");
        const char *value = arena_strndup(&lint->arena, condition + skipped, length - skipped);
        if ((strcmp(text_at(lint, mapping, key), value) == 0) == is_equality) {
            return NULL;
        }
        needed = arena_printf(&lint->arena, "%s%s'%s' is %s%s", needed,
                              needed[0] == '\0' ? "" : " or ", key,
                              is_equality        ? ""
                              : value[0] == '\0' ? "set"
                                                 : "other than ",
                              value);
        condition += length + (condition[length] == '|' ? 1 : 0);
    }
    return needed;
}

/* Why the key of this mapping has no effect; NULL: its conditions hold. */
static const char *why_unneeded(struct lint *lint, const char *owner,
                                const struct yaml_node *mapping, const char *key)
{
    for (uint32_t i = 0; i < ARRAY_COUNT(needs); i++) {
        if (strstr(needs[i].keys, key) == NULL || !text_glob(needs[i].owner, owner) ||
            !lists(lint, needs[i].keys, key)) {
            continue;
        }
        const char *needed = unless(lint, mapping, needs[i].condition);
        if (needed != NULL) {
            return arena_printf(&lint->arena, " unless %s", needed);
        }
    }
    return NULL;
}

static bool has_unrepeatable_writes(const struct run_spec *spec)
{
    bool is_found = false;
    for (uint32_t i = 0; i < spec->group_count && !is_found; i++) {
        is_found = spec_applies_repeats(spec, &spec->groups[i]);
    }
    return is_found;
}

static bool has_coin(const struct run_spec *spec)
{
    bool has_any = false;
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        has_any |= spec->faults[i].is_swarm;
    }
    return has_any;
}

/* Real programs can send UDP datagrams over links between nodes, whatever their transport. */
static bool is_udp_key(const struct run_spec *spec, const char *path)
{
    if (strcmp(path, "network.default.duplicate") != 0 &&
        strcmp(path, "network.links.duplicate") != 0) {
        return false;
    }
    bool has_sockets = false;
    for (uint32_t i = 0; i < spec->group_count; i++) {
        has_sockets |= spec_has_sockets(&spec->groups[i]);
    }
    return has_sockets;
}

/* Options of programs that only faults use. A recipe may state its server's stop signal for later
 * use, so that option is reported only if a fault seems to send it. */
static const char *why_unused_by_faults(const struct run_spec *spec, const char *key)
{
    bool has_upgrade = false;
    bool has_kill = false;
    bool has_grace_period = false;
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        const struct spec_fault *fault = &spec->faults[i];
        has_upgrade |=
            fault->action == SPEC_ACTION_UPGRADE || fault->rollout_version == SPEC_ROLLOUT_UPGRADE;
        has_kill |=
            fault_traits[fault->action].life == FAULT_LIFE_KILL || spec_is_restart(fault->action);
        has_grace_period |= fault->grace_ns > 0 || spec_is_pod_operation(fault->action);
    }
    if ((strcmp(key, "upgrade") == 0 || strcmp(key, "upgradeImage") == 0) && !has_upgrade) {
        return " unless a fault has 'action: upgrade' or 'to: upgrade'";
    }
    return strcmp(key, "stopSignal") == 0 && has_kill && !has_grace_period && !spec_has_pods(spec)
               ? ": a fault without a 'gracePeriod' sends SIGKILL"
               : NULL;
}

/* Keys whose effect depends on another part of the scenario. */
static void apply_context(struct lint *lint, struct position *at)
{
    const struct run_spec *spec = lint->cell->spec;
    const bool has_groups = yaml_find(yaml_find(lint->cell->complete, "system"), "groups") != NULL;
    /* A fault's policy is laid over the others and may switch anything on. */
    const bool is_client = is_within(at->path, "client") || is_within(at->path, "load.client") ||
                           is_within(at->path, "faults.client") ||
                           is_within(at->path, "system.groups.client") ||
                           is_within(at->path, "system.groups.clients");
    at->is_unconditional |= is_client && lint->has_policy_fault;
    at->is_unconditional |= is_udp_key(spec, at->path);
    if (strcmp(at->path, "client") == 0 && !lint->has_policy_fault) {
        at->why = ": no load and no group inherits it";
    } else if (strcmp(at->path, "system.host") == 0 && has_groups) {
        at->why = ": every group overrides it";
    } else if (strcmp(at->path, "disk") == 0 && !lint->has_disk) {
        at->why = ": no model of this scenario uses a disk";
        at->name = at->path;
    } else if (text_glob("*.cpu.perOperation", at->path) && spec_runs_only_programs(spec)) {
        at->why = ": only built-in models and plugins are charged for operations";
    } else if (text_glob("*.retry.writes", at->path) && !has_unrepeatable_writes(spec)) {
        at->why = ": the clients of this system retry every write anyway";
    } else if (strcmp(at->path, "seedsPerBoot") == 0 && !spec_can_share_boots(spec)) {
        at->why = arena_printf(&lint->arena, ": %s", spec_boot_obstacle(spec));
    } else if (strcmp(at->path, "outages.fullSeed") == 0 && !spec_has_programs(spec)) {
        at->why = ": only the cases of real programs end early";
    } else if (strcmp(at->path, "swarm.quorum") == 0 && !has_coin(spec)) {
        at->why = ": no fault is enabled at random by 'swarm'";
    } else if (strcmp(at->path, "system.nodes") == 0 && (lint->campaign & RUNS) == 0 &&
               spec->fleet.machines != spec->groups[0].count - spec->groups[0].spare_count) {
        at->why = ": 'availability.machines' sets the size of the fleet";
    }
}

/* ------------------------------------------------------------------------------- the walk */

/* The summary reports an ignored key that makes the result wrong. */
static bool is_unmet(const struct run_spec *spec, const char *path)
{
    for (uint32_t i = 0; i < spec->unmet_count; i++) {
        const struct spec_unmet *unmet = &spec->unmet[i];
        if (unmet->kind == INTERFERENCE_IGNORED_KEY && is_within(path, unmet->subject)) {
            return true;
        }
    }
    return false;
}

static void visit_value(struct lint *lint, const char *key, const struct yaml_node *node,
                        const struct position *at)
{
    const uint64_t *path = map_find(&lint->written, identity_of(node, key));
    if (path == NULL || node->place.line == 0) {
        return;
    }
    const char *written = (const char *)(uintptr_t)*path;
    const char *top = arena_strndup(&lint->arena, written, strcspn(written, ".["));
    /* An inherited value is named by where it is written. */
    const char *name = at->name == NULL ? written : is_within(at->name, top) ? at->name : top;
    diag_effect(lint->diag, node->place, node->width, MISTAKE_NO_EFFECT, key,
                at->why == NULL || is_unmet(lint->cell->spec, at->path)
                    ? NULL
                    : arena_printf(&lint->arena, "'%s' has no effect%s", name, at->why));
}

/* `name` is that of an item of `groups`, whose copies share one program. NULL: the system. */
static const struct spec_program *find_program(struct lint *lint, const struct yaml_node *name)
{
    const struct run_spec *spec = lint->cell->spec;
    const struct spec_group *group = name != NULL ? spec_find_part(spec, name->text) : spec->groups;
    if (name != NULL && group == NULL) {
        group = spec_find_part(spec, arena_printf(&lint->arena, "%s-1", name->text));
    }
    return group != NULL ? group->program : NULL;
}

/* `group`: the system, or an item of its groups. Returns false if it has no model. */
static bool enter_options(struct lint *lint, const struct yaml_node *group, struct position *at)
{
    const struct run_spec *spec = lint->cell->spec;
    const struct yaml_node *name = yaml_find(group, "model");
    const struct yaml_node *options = yaml_find(group, "options");
    const struct sq_model *model = NULL;
    for (uint32_t i = 0; i < spec->group_count && name != NULL && model == NULL; i++) {
        model = strcmp(spec->groups[i].model_name, name->text) == 0 ? spec->groups[i].model : NULL;
    }
    if (model == NULL) {
        return false;
    }
    bool has_disk = true;
    for (uint32_t i = 0; i < ARRAY_COUNT(diskless); i++) {
        has_disk &= strcmp(diskless[i].model, name->text) != 0 ||
                    unless(lint, options, diskless[i].condition) == NULL;
    }
    lint->has_disk |= has_disk;
    const struct schema_object object = option_object(model, &lint->arena);
    at->object = arena_memdup(&lint->arena, &object, sizeof(object));
    at->owner = arena_printf(&lint->arena, "model %s", name->text);
    at->program = find_program(lint, yaml_find(group, "name"));
    return true;
}

/* The NEEDS rows see only the other options of a program. */
static bool is_used_by_checks(const struct run_spec *spec, const char *option)
{
    for (uint32_t i = 0; i < spec->check_count; i++) {
        if (spec->checks[i].command != NULL) {
            return strcmp(option, "commandTimeout") == 0;
        }
    }
    return false;
}

/* Moves `at` from a mapping to one of its keys, and finds out why the key has no effect. */
static void enter_key(struct lint *lint, const struct walk_step *step, struct position *at)
{
    const struct position *parent = step->state;
    const char *key = step->key->text;
    at->path = join(lint, parent->path, key);
    at->preset = yaml_find(parent->preset, key);
    if (at->why == NULL && !at->is_read) {
        apply_reads(lint, parent->path, key, at);
    }
    if (at->why == NULL) {
        apply_context(lint, at);
    }
    if (at->why == NULL && !at->is_unconditional && !is_used_by_checks(lint->cell->spec, key)) {
        at->why = why_unneeded(lint, at->owner, step->parent, key);
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(program_needs) && at->program != NULL; i++) {
        if (at->why == NULL && lists(lint, program_needs[i].keys, key) &&
            !program_needs[i].holds(lint->cell->spec, at->program)) {
            at->why = arena_printf(&lint->arena, " unless %s", program_needs[i].condition);
        }
    }
    if (at->why == NULL && at->program != NULL) {
        at->why = why_unused_by_faults(lint->cell->spec, key);
    }
}

/* The state of this walk is a struct position. */
static const void *visit(void *context, const struct walk_step *step)
{
    struct lint *lint = context;
    const struct yaml_node *node = step->node;
    struct position *at = arena_memdup(&lint->arena, step->state, sizeof(*at));
    if (at->has_items) {
        at->has_items = false;
    } else {
        const struct schema_key *key = schema_key_of(at->object, step->key->text);
        enter_key(lint, step, at);
        if (key->form == SCHEMA_OPTIONS) {
            return enter_options(lint, step->parent, at) ? at : NULL;
        }
        if (is_default(key, node, at)) {
            return NULL;
        }
        if (key->object == NULL || node->kind == YAML_SCALAR) {
            visit_value(lint, key->name, node, at);
            return NULL;
        }
        at->object = key->object;
        at->owner = key->object->name;
        at->has_items = node->kind == YAML_SEQUENCE || key->form == SCHEMA_MAP;
    }
    if (at->object == &client_object && !at->has_items) {
        at->preset = preset_tree(lint->cell->complete, yaml_find(node, "retry"), &lint->arena);
        lint->client = node;
    }
    return at;
}

/* The other kinds of unmet requests arise only during a run. */
static struct err_kind mistake_of(enum interference_kind kind)
{
    if (kind == INTERFERENCE_PAST_END) {
        return MISTAKE_PAST_END;
    }
    ASSERT(kind == INTERFERENCE_UNKNOWN_NODE || kind == INTERFERENCE_IGNORED_KEY);
    return kind == INTERFERENCE_UNKNOWN_NODE ? MISTAKE_UNKNOWN_NODE : MISTAKE_IGNORED_KEY;
}

void effect_check(const struct effect_cell *cell, struct diag *diag)
{
    const struct run_spec *spec = cell->spec;
    struct lint lint = {.diag = diag, .cell = cell, .campaign = campaign_of(&spec->fleet)};
    arena_init(&lint.arena);
    map_init(&lint.written);
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        lint.has_policy_fault |= spec->faults[i].action == SPEC_ACTION_POLICY;
    }
    const struct position root = {.object = schema_root(), .owner = "scenario", .path = ""};
    walk_tree(cell->written, "", index_written, &lint);
    walk_tree(cell->complete, &root, visit, &lint);
    for (uint32_t i = 0; i < spec->unmet_count; i++) {
        const struct spec_unmet *unmet = &spec->unmet[i];
        const bool is_quiet =
            unmet->text == NULL ||
            spec_accepts(spec, interference_row_of(unmet->kind)->word, unmet->subject);
        diag_effect(diag, unmet->place, 1, mistake_of(unmet->kind), unmet->subject,
                    is_quiet ? NULL
                             : arena_printf(&lint.arena, "%s: %s: %s",
                                            interference_row_of(unmet->kind)->word, unmet->subject,
                                            unmet->text));
    }
    map_release(&lint.written);
    arena_release(&lint.arena);
}
