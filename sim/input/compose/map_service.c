/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Turns a service into a group: its program, its start order, its health check and its restarts. */
#include "sim/input/compose/map.h"

#include "sim/base/architecture.h"
#include "sim/base/base.h"
#include "sim/base/units.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define DOCKER_GRACE_NS (10 * NS_PER_S)
/* Docker's backoff. */
#define RESTART_DELAYS "{delay: 100ms, maxDelay: 1m, resetAfter: 10s, limit: unlimited}"

/* --------------------------------------------------------------------------------------- trees */

const struct yaml_node *compose_at(const struct yaml_node *node, const char *path)
{
    while (node != NULL && *path != '\0') {
        char key[32];
        const size_t length = strcspn(path, ".");
        ASSERT(length < sizeof(key));
        (void)snprintf(key, sizeof(key), "%.*s", (int)length, path);
        node = yaml_find(node, key);
        path += length + (path[length] == '.');
    }
    return node == NULL || yaml_is_null(node) ? NULL : node;
}

const char *compose_text(const struct yaml_node *node, const char *path)
{
    node = compose_at(node, path);
    return node != NULL && node->kind == YAML_SCALAR ? node->text : "";
}

const struct yaml_node *compose_scalar(struct compose_map *map, const struct yaml_node *cause,
                                       const char *text)
{
    struct yaml_node *node = yaml_scalar_new(map->arena, cause->place, text);
    node->width = cause->width;
    node->is_plain = false;
    node->is_converted = true;
    return node;
}

const struct yaml_node *compose_with(struct compose_map *map, const struct yaml_node *mapping,
                                     const char *key, const struct yaml_node *value)
{
    if (value == NULL) {
        return mapping;
    }
    const struct yaml_node *name = yaml_find_key(mapping, key);
    return yaml_with(map->arena, mapping, name != NULL ? name : compose_scalar(map, value, key),
                     value);
}

const struct yaml_node *compose_append(struct compose_map *map, const struct yaml_node *list,
                                       const struct yaml_node *item)
{
    const uint32_t count = list != NULL ? list->count : 0;
    const struct yaml_node **items =
        arena_alloc_array(map->arena, count + 1, sizeof(const struct yaml_node *));
    for (uint32_t i = 0; i < count; i++) {
        items[i] = list->items[i];
    }
    items[count] = item;
    return yaml_sequence_new(map->arena, items[0]->place, items, count + 1);
}

/* YAML_DEPTH_MAX limits the recursion. */
const struct yaml_node *compose_literal(struct compose_map *map, const struct yaml_node *node)
{
    if (node == NULL) {
        return NULL;
    }
    struct yaml_node *copy = arena_alloc(map->arena, sizeof(*copy));
    *copy = *node;
    copy->is_converted = true;
    if (node->kind == YAML_SCALAR) {
        struct text text;
        text_init(&text);
        for (const char *at = node->text; *at != '\0'; at++) {
            text_add(&text, strncmp(at, "${{", 3) == 0 ? "$" : "");
            text_add_bytes(&text, at, 1);
        }
        copy->text = arena_strdup(map->arena, text_of(&text));
        copy->is_plain = false;
        text_release(&text);
        return copy;
    }
    const struct yaml_node **items =
        arena_alloc_array(map->arena, node->count + 1, sizeof(const struct yaml_node *));
    for (uint32_t i = 0; i < node->count; i++) {
        items[i] = compose_literal(map, node->items[i]);
    }
    copy->items = items;
    return copy;
}

/* A key of Compose whose value an option takes unchanged. */
struct rename {
    const char *from;
    const char *to;
};

static const struct yaml_node *copy_keys(struct compose_map *map, const struct yaml_node *from,
                                         const struct yaml_node *to, const struct rename *names)
{
    for (; names->from != NULL; names++) {
        to = compose_with(map, to, names->to, compose_literal(map, compose_at(from, names->from)));
    }
    return to;
}

/* ------------------------------------------------------------------------------------- program */

static const struct yaml_node *find_replicas(const struct yaml_node *service)
{
    const struct yaml_node *replicas = compose_at(service, "deploy.replicas");
    return replicas != NULL ? replicas : compose_at(service, "scale");
}

uint64_t compose_replicas(const struct yaml_node *service)
{
    uint64_t count = 1;
    return units_u64(compose_text(find_replicas(service), ""), &count, NULL) ? count : 1;
}

/* A variable without a value is unset, even if the image has it. */
static const struct yaml_node *environment_of(struct compose_map *map,
                                              const struct yaml_node *service)
{
    const struct yaml_node *all = compose_at(service, "environment");
    const struct yaml_node *set = all;
    for (uint32_t i = 0; all != NULL && all->kind == YAML_MAPPING && i < all->count; i++) {
        if (yaml_is_null(all->items[i])) {
            set = yaml_with(map->arena, set, all->keys[i],
                            yaml_sequence_new(map->arena, all->keys[i]->place, NULL, 0));
        }
    }
    return compose_literal(map, set);
}

static const struct yaml_node *image_of(struct compose_map *map, const struct yaml_node *name,
                                        const struct yaml_node *service)
{
    if (!architecture_fits_platform(architecture_own(), compose_text(service, "platform"))) {
        compose_refuse(map, compose_at(service, "platform"), "platform",
                       arena_printf(map->arena, "On this machine, images must be for linux/%s.",
                                    architecture_own()->image));
    }
    if (*compose_text(service, "image") != '\0') {
        return compose_at(service, "image");
    }
    if (compose_at(service, "build") == NULL && compose_at(service, "provider") == NULL) {
        diag_error(map->diag, name->place, name->width, MISTAKE_MISSING_KEY,
                   "the service '%s' has neither 'image' nor 'build'", name->text);
    }
    return compose_scalar(
        map, name,
        arena_printf(map->arena, "%s-%s", compose_text(map->project, "name"), name->text));
}

/* True if the service runs without Docker's seccomp profile. Warns of other security options. */
static bool is_unconfined(struct compose_map *map, const struct yaml_node *service)
{
    const struct yaml_node *entries = compose_at(service, "security_opt");
    bool is_lifted = strcmp(compose_text(service, "privileged"), "true") == 0;
    for (uint32_t i = 0; entries != NULL && i < entries->count; i++) {
        const char *text = entries->items[i]->text;
        if (strcmp(text, "seccomp=unconfined") == 0 || strcmp(text, "seccomp:unconfined") == 0) {
            is_lifted = true;
        } else {
            compose_warn(map, entries->items[i], "security_opt",
                         "Only 'seccomp=unconfined' has an effect.");
        }
    }
    return is_lifted;
}

static bool is_watchdog(const char *path)
{
    return strcmp(path, "/dev/watchdog") == 0 || strcmp(path, "/dev/watchdog0") == 0;
}

static const struct yaml_node *devices_of(struct compose_map *map, const struct yaml_node *service)
{
    const struct yaml_node *devices = compose_at(service, "devices");
    const struct yaml_node *paths = NULL;
    if (strcmp(compose_text(service, "privileged"), "true") == 0) {
        paths = compose_append(map, paths, compose_scalar(map, service, "/dev/watchdog"));
        paths = compose_append(map, paths, compose_scalar(map, service, "/dev/watchdog0"));
    }
    for (uint32_t i = 0; devices != NULL && i < devices->count; i++) {
        const struct yaml_node *device = devices->items[i];
        const char *source = compose_text(device, "source");
        const char *target = compose_text(device, "target");
        target = *target != '\0' ? target : source;
        if (!is_watchdog(source) || !is_watchdog(target)) {
            compose_refuse(map, device, "devices",
                           "The only simulated devices are /dev/watchdog and /dev/watchdog0.");
        } else if (!compose_is_ignored(map, "devices")) {
            paths = compose_append(map, paths, compose_scalar(map, device, target));
        }
    }
    return paths;
}

static const struct yaml_node *program_options(struct compose_map *map,
                                               const struct yaml_node *name,
                                               const struct yaml_node *service)
{
    static const struct rename names[] = {
        {"entrypoint", "entrypoint"},  {"command", "command"}, {"user", "user"},
        {"group_add", "extraGroups"},  {"init", "init"},       {"working_dir", "workingDirectory"},
        {"stop_signal", "stopSignal"}, {NULL, NULL},
    };
    const struct yaml_node *options =
        compose_with(map, NULL, "image", image_of(map, name, service));
    options = compose_with(map, options, "protocol", compose_scalar(map, name, "none"));
    options = compose_with(map, options, "imagePath", map->image_path);
    if (compose_at(service, "build") != NULL) {
        const char *hint = arena_printf(map->arena, "docker compose build %s", name->text);
        options = compose_with(map, options, "imageHint", compose_scalar(map, name, hint));
    }
    options = copy_keys(map, service, options, names);
    const struct yaml_node *entrypoint = compose_at(service, "entrypoint");
    if (entrypoint != NULL && entrypoint->kind == YAML_SEQUENCE && entrypoint->count == 0) {
        options = compose_with(map, options, "entrypoint",
                               compose_append(map, NULL, compose_scalar(map, entrypoint, "")));
    }
    options = compose_with(map, options, "extraCapabilities",
                           compose_literal(map, compose_at(service, "cap_add")));
    options = compose_with(map, options, "devices", devices_of(map, service));
    if (strcmp(compose_text(service, "tty"), "true") == 0 ||
        strcmp(compose_text(service, "stdin_open"), "true") == 0) {
        options = compose_with(map, options, "stdinOpen", compose_scalar(map, name, "true"));
    }
    if (is_unconfined(map, service)) {
        options = compose_with(map, options, "unconfined", compose_scalar(map, name, "true"));
    }
    options = compose_with(map, options, "environment", environment_of(map, service));
    return compose_add_settings(map, service, compose_add_cpus(map, service, options));
}

/* ---------------------------------------------------------------------------------- life cycle */

static const struct yaml_node *dependencies_of(struct compose_map *map,
                                               const struct yaml_node *service)
{
    static const struct rename conditions[] = {{"service_started", "started"},
                                               {"service_healthy", "ready"},
                                               {"service_completed_successfully", "completed"}};
    const struct yaml_node *all = compose_at(service, "depends_on");
    const struct yaml_node *after = NULL;
    for (uint32_t i = 0; all != NULL && all->kind == YAML_MAPPING && i < all->count; i++) {
        const struct yaml_node *name = all->keys[i];
        const char *condition = compose_text(all->items[i], "condition");
        for (uint32_t k = 0; k < ARRAY_COUNT(conditions); k++) {
            condition = strcmp(condition, conditions[k].from) == 0 ? conditions[k].to : condition;
        }
        if (yaml_find(map->services, name->text) != NULL) {
            after = compose_with(map, after, name->text, compose_scalar(map, name, condition));
        }
    }
    return after;
}

static const struct yaml_node *optional_dependencies_of(struct compose_map *map,
                                                        const struct yaml_node *service)
{
    const struct yaml_node *all = compose_at(service, "depends_on");
    const struct yaml_node *names = NULL;
    for (uint32_t i = 0; all != NULL && all->kind == YAML_MAPPING && i < all->count; i++) {
        if (yaml_find(map->services, all->keys[i]->text) != NULL &&
            strcmp(compose_text(all->items[i], "required"), "false") == 0) {
            names = compose_append(map, names, compose_literal(map, all->keys[i]));
        }
    }
    return names;
}

/* Compose passes whole seconds to Docker. */
static const struct yaml_node *grace_period_of(struct compose_map *map,
                                               const struct yaml_node *name,
                                               const struct yaml_node *service)
{
    const struct yaml_node *period = compose_at(service, "stop_grace_period");
    int64_t ns = DOCKER_GRACE_NS;
    if (period != NULL && !units_duration(compose_text(period, ""), &ns, NULL)) {
        return period; /* the option's type reports it */
    }
    return compose_scalar(map, period != NULL ? period : name,
                          arena_printf(map->arena, "%" PRId64 "s", ns / NS_PER_S));
}

/* A list of VARIABLE=VALUE. A variable without a value is left unset. */
static const struct yaml_node *assignments_of(struct compose_map *map, const struct yaml_node *hook)
{
    const struct yaml_node *all = environment_of(map, hook);
    const struct yaml_node *list = NULL;
    for (uint32_t i = 0; all != NULL && all->kind == YAML_MAPPING && i < all->count; i++) {
        const char *text =
            arena_printf(map->arena, "%s=%s", all->keys[i]->text, compose_text(all->items[i], ""));
        list = compose_append(map, list, compose_scalar(map, all->items[i], text));
    }
    return list;
}

/* The value of `postStart` or `preStop`, whose hooks are named by their positions. */
static const struct yaml_node *hooks_of(struct compose_map *map, const struct yaml_node *list)
{
    const struct yaml_node *hooks = NULL;
    for (uint32_t i = 0; list != NULL && list->kind == YAML_SEQUENCE && i < list->count; i++) {
        const struct yaml_node *hook = list->items[i];
        const struct yaml_node *command = compose_at(hook, "command");
        const char *name = arena_printf(map->arena, "hook-%u", i + 1);
        const struct rename names[] = {
            {"command", name},
            {"user", arena_printf(map->arena, "%s.user", name)},
            {"working_dir", arena_printf(map->arena, "%s.workingDirectory", name)},
            {NULL, NULL},
        };
        if (command == NULL || command->count == 0) {
            diag_error(map->diag, hook->place, 1, MISTAKE_MISSING_KEY,
                       "this hook needs a 'command'");
            continue;
        }
        hooks = compose_with(map, copy_keys(map, hook, hooks, names),
                             arena_printf(map->arena, "%s.environment", name),
                             assignments_of(map, hook));
    }
    return hooks;
}

static bool is_awaited_to_complete(const struct compose_map *map, const char *name)
{
    bool is_awaited = false;
    for (uint32_t i = 0; i < map->services->count; i++) {
        const struct yaml_node *own =
            yaml_find(yaml_find(map->services->items[i], "depends_on"), name);
        is_awaited |= strcmp(compose_text(own, "condition"), "service_completed_successfully") == 0;
    }
    return is_awaited;
}

static const struct yaml_node *healthcheck_of(struct compose_map *map,
                                              const struct yaml_node *service)
{
    static const struct rename names[] = {
        {"test", "test"},
        {"interval", "interval"},
        {"timeout", "timeout"},
        {"retries", "retries"},
        {"start_period", "startPeriod"},
        {"start_interval", "startInterval"},
        {NULL, NULL},
    };
    const struct yaml_node *check = compose_at(service, "healthcheck");
    if (strcmp(compose_text(check, "disable"), "true") == 0) {
        return compose_with(map, NULL, "test", compose_scalar(map, check, "NONE"));
    }
    return copy_keys(map, check, NULL, names);
}

/* The value of `host.restart`. NULL: the service is not restarted. */
static const struct yaml_node *restart_of(struct compose_map *map, const struct yaml_node *service)
{
    const struct yaml_node *own = compose_at(service, "deploy.restart_policy");
    const struct yaml_node *cause = own != NULL ? own : compose_at(service, "restart");
    const struct yaml_node *retries = compose_at(own, "max_attempts");
    const char *policy = compose_text(cause, own != NULL ? "condition" : "");
    const char *colon = strchr(policy, ':');
    if (colon != NULL) {
        retries = compose_scalar(map, cause, colon + 1);
        policy = arena_strndup(map->arena, policy, (size_t)(colon - policy));
    }
    if (*policy == '\0' || strcmp(policy, "no") == 0 || strcmp(policy, "none") == 0 ||
        strcmp(policy, "false") == 0) {
        return NULL;
    }
    const struct yaml_node *restart =
        compose_with(map, yaml_parse_own(RESTART_DELAYS, map->arena), "policy",
                     compose_scalar(map, cause, strcmp(policy, "any") == 0 ? "always" : policy));
    const bool has_limit =
        strcmp(policy, "on-failure") == 0 && strcmp(compose_text(retries, ""), "0") != 0;
    return compose_with(map, restart, "maxRetries", has_limit ? retries : NULL);
}

const struct yaml_node *compose_group(struct compose_map *map, uint32_t index)
{
    const struct yaml_node *name = map->services->keys[index];
    const struct yaml_node *service = map->services->items[index];
    compose_check_keys(map, "services", name, service);
    const struct yaml_node *options = program_options(map, name, service);
    options = compose_add_names(map, index, compose_add_mounts(map, index, options));
    options = compose_with(map, options, "after", dependencies_of(map, service));
    options = compose_with(map, options, "optionalAfter", optional_dependencies_of(map, service));
    options =
        compose_with(map, options, "postStart", hooks_of(map, compose_at(service, "post_start")));
    options = compose_with(map, options, "preStop", hooks_of(map, compose_at(service, "pre_stop")));
    options = compose_with(map, options, "stopGracePeriod", grace_period_of(map, name, service));
    options = compose_with(map, options, "healthcheck", healthcheck_of(map, service));
    options = compose_with(
        map, options, "oneShot",
        compose_scalar(map, name, is_awaited_to_complete(map, name->text) ? "true" : "auto"));

    const struct yaml_node *nodes = find_replicas(service);
    const struct yaml_node *group = compose_with(map, NULL, "name", name);
    group = compose_with(map, group, "model", compose_scalar(map, name, "process"));
    group =
        compose_with(map, group, "nodes", nodes != NULL ? nodes : compose_scalar(map, name, "1"));
    group = compose_with(map, group, "options", options);
    return compose_with(map, group, "host",
                        compose_with(map, NULL, "restart", restart_of(map, service)));
}
