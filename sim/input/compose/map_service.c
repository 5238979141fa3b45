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
#include <strings.h>

#define DOCKER_GRACE_NS (10 * NS_PER_S)
/* Docker's backoff. */
#define RESTART_DELAYS "{delay: 100ms, maxDelay: 1m, resetAfter: 10s, limit: unlimited}"

/* A key of Compose whose value an option takes unchanged. */
struct rename {
    const char *from;
    const char *to;
};

static const struct yaml_node *copy_keys(struct compose_map *map, const struct yaml_node *from,
                                         const struct yaml_node *to, const struct rename *names)
{
    for (; names->from != NULL; names++) {
        to = convert_with(map->arena, to, names->to,
                          convert_literal(map->arena, convert_at(from, names->from)));
    }
    return to;
}

/* ------------------------------------------------------------------------------------- program */

static const struct yaml_node *find_replicas(const struct yaml_node *service)
{
    const struct yaml_node *replicas = convert_at(service, "deploy.replicas");
    return replicas != NULL ? replicas : convert_at(service, "scale");
}

uint64_t compose_replicas(const struct yaml_node *service)
{
    uint64_t count = 1;
    return units_u64(convert_text(find_replicas(service), ""), &count, NULL) ? count : 1;
}

/* A variable without a value is unset, even if the image has it. */
static const struct yaml_node *environment_of(struct compose_map *map,
                                              const struct yaml_node *service)
{
    const struct yaml_node *all = convert_at(service, "environment");
    const struct yaml_node *set = all;
    for (uint32_t i = 0; all != NULL && all->kind == YAML_MAPPING && i < all->count; i++) {
        if (yaml_is_null(all->items[i])) {
            set = yaml_with(map->arena, set, all->keys[i],
                            yaml_sequence_new(map->arena, all->keys[i]->place, NULL, 0));
        }
    }
    return convert_literal(map->arena, set);
}

static const struct yaml_node *image_of(struct compose_map *map, const struct yaml_node *name,
                                        const struct yaml_node *service)
{
    /* The user may have built the image for this host. Its own platform is checked later. */
    if (convert_at(service, "build") == NULL &&
        !architecture_fits_platform(architecture_own(), convert_text(service, "platform"))) {
        compose_refuse(map, convert_at(service, "platform"), "platform",
                       arena_printf(map->arena, "On this machine, images must be for linux/%s.",
                                    architecture_own()->image));
    }
    if (*convert_text(service, "image") != '\0') {
        return convert_at(service, "image");
    }
    if (convert_at(service, "build") == NULL && convert_at(service, "provider") == NULL) {
        diag_error(map->diag, name->place, name->width, MISTAKE_MISSING_KEY,
                   "the service '%s' has neither 'image' nor 'build'", name->text);
    }
    return convert_scalar(
        map->arena, name,
        arena_printf(map->arena, "%s-%s", convert_text(map->project, "name"), name->text));
}

/* Docker also accepts a colon in place of the equals sign. */
static bool is_security_option(const char *text, const char *name, const char *value)
{
    const size_t length = strlen(name);
    return strncmp(text, name, length) == 0 && (text[length] == '=' || text[length] == ':') &&
           strcmp(text + length + 1, value) == 0;
}

static const struct yaml_node *add_security(struct compose_map *map,
                                            const struct yaml_node *service,
                                            const struct yaml_node *options)
{
    const struct yaml_node *entries = convert_at(service, "security_opt");
    const struct yaml_node *yes = convert_scalar(map->arena, service, "true");
    bool is_unconfined = strcmp(convert_text(service, "privileged"), "true") == 0;
    bool has_no_new_privileges = false;
    for (uint32_t i = 0; entries != NULL && i < entries->count; i++) {
        const char *text = entries->items[i]->text;
        if (is_security_option(text, "seccomp", "unconfined")) {
            is_unconfined = true;
        } else if (strcmp(text, "no-new-privileges") == 0 ||
                   is_security_option(text, "no-new-privileges", "true")) {
            has_no_new_privileges = true;
        } else if (is_security_option(text, "no-new-privileges", "false")) {
            has_no_new_privileges = false;
        } else {
            compose_warn(map, entries->items[i], "security_opt",
                         "Only 'seccomp=unconfined' and 'no-new-privileges' have an effect.");
        }
    }
    options = convert_with(map->arena, options, "unconfined", is_unconfined ? yes : NULL);
    return convert_with(map->arena, options, "noNewPrivileges", has_no_new_privileges ? yes : NULL);
}

static bool is_watchdog(const char *path)
{
    return strcmp(path, "/dev/watchdog") == 0 || strcmp(path, "/dev/watchdog0") == 0;
}

static const struct yaml_node *devices_of(struct compose_map *map, const struct yaml_node *service)
{
    const struct yaml_node *devices = convert_at(service, "devices");
    const struct yaml_node *paths = NULL;
    if (strcmp(convert_text(service, "privileged"), "true") == 0) {
        paths =
            convert_append(map->arena, paths, convert_scalar(map->arena, service, "/dev/watchdog"));
        paths = convert_append(map->arena, paths,
                               convert_scalar(map->arena, service, "/dev/watchdog0"));
    }
    for (uint32_t i = 0; devices != NULL && i < devices->count; i++) {
        const struct yaml_node *device = devices->items[i];
        const char *source = convert_text(device, "source");
        const char *target = convert_text(device, "target");
        target = *target != '\0' ? target : source;
        if (!is_watchdog(source) || !is_watchdog(target)) {
            compose_refuse(map, device, "devices",
                           "The only simulated devices are /dev/watchdog and /dev/watchdog0.");
        } else if (!compose_is_ignored(map, "devices")) {
            paths = convert_append(map->arena, paths, convert_scalar(map->arena, device, target));
        }
    }
    return paths;
}

static const char *capability_name(const char *text)
{
    return strncasecmp(text, "CAP_", strlen("CAP_")) == 0 ? text + strlen("CAP_") : text;
}

static bool has_capability(const struct yaml_node *list, const char *name)
{
    bool is_found = false;
    for (uint32_t i = 0; list != NULL && list->kind == YAML_SEQUENCE && i < list->count; i++) {
        is_found |= strcasecmp(capability_name(convert_text(list->items[i], "")), name) == 0;
    }
    return is_found;
}

/* Unlike containerd, Docker lets `cap_add` win, unless that has ALL and a capability is named. */
static const struct yaml_node *dropped_of(struct compose_map *map, const struct yaml_node *service)
{
    const struct yaml_node *added = convert_at(service, "cap_add");
    const struct yaml_node *written = convert_at(service, "cap_drop");
    const struct yaml_node *dropped = NULL;
    for (uint32_t i = 0; written != NULL && written->kind == YAML_SEQUENCE && i < written->count;
         i++) {
        const char *name = capability_name(convert_text(written->items[i], ""));
        const bool stays = !has_capability(added, name) ||
                           (has_capability(added, "ALL") && strcasecmp(name, "ALL") != 0);
        dropped = stays ? convert_append(map->arena, dropped, written->items[i]) : dropped;
    }
    return convert_literal(map->arena, dropped);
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
        convert_with(map->arena, NULL, "image", image_of(map, name, service));
    options =
        convert_with(map->arena, options, "protocol", convert_scalar(map->arena, name, "none"));
    options = convert_with(map->arena, options, "imagePath", map->image_path);
    if (convert_at(service, "build") != NULL) {
        const char *hint = arena_printf(map->arena, "docker compose build %s", name->text);
        options =
            convert_with(map->arena, options, "imageHint", convert_scalar(map->arena, name, hint));
    }
    options = copy_keys(map, service, options, names);
    const struct yaml_node *entrypoint = convert_at(service, "entrypoint");
    if (entrypoint != NULL && entrypoint->kind == YAML_SEQUENCE && entrypoint->count == 0) {
        options = convert_with(
            map->arena, options, "entrypoint",
            convert_append(map->arena, NULL, convert_scalar(map->arena, entrypoint, "")));
    }
    options = convert_with(map->arena, options, "extraCapabilities",
                           convert_literal(map->arena, convert_at(service, "cap_add")));
    options = convert_with(map->arena, options, "droppedCapabilities", dropped_of(map, service));
    options = convert_with(map->arena, options, "devices", devices_of(map, service));
    if (strcmp(convert_text(service, "tty"), "true") == 0 ||
        strcmp(convert_text(service, "stdin_open"), "true") == 0) {
        options = convert_with(map->arena, options, "stdinOpen",
                               convert_scalar(map->arena, name, "true"));
    }
    options = add_security(map, service, options);
    options = convert_with(map->arena, options, "environment", environment_of(map, service));
    options = compose_add_memory(map, service, options);
    return compose_add_settings(map, service, compose_add_cpus(map, service, options));
}

/* ---------------------------------------------------------------------------------- life cycle */

static const struct yaml_node *dependencies_of(struct compose_map *map,
                                               const struct yaml_node *service)
{
    static const struct rename conditions[] = {{"service_started", "started"},
                                               {"service_healthy", "ready"},
                                               {"service_completed_successfully", "completed"}};
    const struct yaml_node *all = convert_at(service, "depends_on");
    const struct yaml_node *after = NULL;
    for (uint32_t i = 0; all != NULL && all->kind == YAML_MAPPING && i < all->count; i++) {
        const struct yaml_node *name = all->keys[i];
        const char *condition = convert_text(all->items[i], "condition");
        for (uint32_t k = 0; k < ARRAY_COUNT(conditions); k++) {
            condition = strcmp(condition, conditions[k].from) == 0 ? conditions[k].to : condition;
        }
        if (yaml_find(map->services, name->text) != NULL) {
            after = convert_with(map->arena, after, name->text,
                                 convert_scalar(map->arena, name, condition));
        }
    }
    return after;
}

static const struct yaml_node *optional_dependencies_of(struct compose_map *map,
                                                        const struct yaml_node *service)
{
    const struct yaml_node *all = convert_at(service, "depends_on");
    const struct yaml_node *names = NULL;
    for (uint32_t i = 0; all != NULL && all->kind == YAML_MAPPING && i < all->count; i++) {
        if (yaml_find(map->services, all->keys[i]->text) != NULL &&
            strcmp(convert_text(all->items[i], "required"), "false") == 0) {
            names = convert_append(map->arena, names, convert_literal(map->arena, all->keys[i]));
        }
    }
    return names;
}

/* Compose passes whole seconds to Docker. */
static const struct yaml_node *grace_period_of(struct compose_map *map,
                                               const struct yaml_node *name,
                                               const struct yaml_node *service)
{
    const struct yaml_node *period = convert_at(service, "stop_grace_period");
    int64_t ns = DOCKER_GRACE_NS;
    if (period != NULL && !units_duration(convert_text(period, ""), &ns, NULL)) {
        return period; /* the option's type reports it */
    }
    return convert_scalar(map->arena, period != NULL ? period : name,
                          arena_printf(map->arena, "%" PRId64 "s", ns / NS_PER_S));
}

/* A list of VARIABLE=VALUE. A variable without a value is left unset. */
static const struct yaml_node *assignments_of(struct compose_map *map, const struct yaml_node *hook)
{
    const struct yaml_node *all = environment_of(map, hook);
    const struct yaml_node *list = NULL;
    for (uint32_t i = 0; all != NULL && all->kind == YAML_MAPPING && i < all->count; i++) {
        const char *text =
            arena_printf(map->arena, "%s=%s", all->keys[i]->text, convert_text(all->items[i], ""));
        list = convert_append(map->arena, list, convert_scalar(map->arena, all->items[i], text));
    }
    return list;
}

/* The value of `postStart` or `preStop`, whose hooks are named by their positions. */
static const struct yaml_node *hooks_of(struct compose_map *map, const struct yaml_node *list)
{
    const struct yaml_node *hooks = NULL;
    for (uint32_t i = 0; list != NULL && list->kind == YAML_SEQUENCE && i < list->count; i++) {
        const struct yaml_node *hook = list->items[i];
        const struct yaml_node *command = convert_at(hook, "command");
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
        hooks = convert_with(map->arena, copy_keys(map, hook, hooks, names),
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
        is_awaited |= strcmp(convert_text(own, "condition"), "service_completed_successfully") == 0;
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
    const struct yaml_node *check = convert_at(service, "healthcheck");
    if (strcmp(convert_text(check, "disable"), "true") == 0) {
        return convert_with(map->arena, NULL, "test", convert_scalar(map->arena, check, "NONE"));
    }
    return copy_keys(map, check, NULL, names);
}

/* The value of `host.restart`. NULL: the service is not restarted. */
static const struct yaml_node *restart_of(struct compose_map *map, const struct yaml_node *service)
{
    const struct yaml_node *own = convert_at(service, "deploy.restart_policy");
    const struct yaml_node *cause = own != NULL ? own : convert_at(service, "restart");
    const struct yaml_node *retries = convert_at(own, "max_attempts");
    const char *policy = convert_text(cause, own != NULL ? "condition" : "");
    const char *colon = strchr(policy, ':');
    if (colon != NULL) {
        retries = convert_scalar(map->arena, cause, colon + 1);
        policy = arena_strndup(map->arena, policy, (size_t)(colon - policy));
    }
    if (*policy == '\0' || strcmp(policy, "no") == 0 || strcmp(policy, "none") == 0 ||
        strcmp(policy, "false") == 0) {
        return NULL;
    }
    const struct yaml_node *restart = convert_with(
        map->arena, yaml_parse_own(RESTART_DELAYS, map->arena), "policy",
        convert_scalar(map->arena, cause, strcmp(policy, "any") == 0 ? "always" : policy));
    const bool has_limit =
        strcmp(policy, "on-failure") == 0 && strcmp(convert_text(retries, ""), "0") != 0;
    return convert_with(map->arena, restart, "maxRetries", has_limit ? retries : NULL);
}

const struct yaml_node *compose_group(struct compose_map *map, uint32_t index)
{
    const struct yaml_node *name = map->services->keys[index];
    const struct yaml_node *service = map->services->items[index];
    compose_check_keys(map, "services", name, service);
    const struct yaml_node *options = program_options(map, name, service);
    options = compose_add_names(map, index, compose_add_mounts(map, index, options));
    options = convert_with(map->arena, options, "after", dependencies_of(map, service));
    options =
        convert_with(map->arena, options, "optionalAfter", optional_dependencies_of(map, service));
    options = convert_with(map->arena, options, "postStart",
                           hooks_of(map, convert_at(service, "post_start")));
    options = convert_with(map->arena, options, "preStop",
                           hooks_of(map, convert_at(service, "pre_stop")));
    options =
        convert_with(map->arena, options, "stopGracePeriod", grace_period_of(map, name, service));
    options = convert_with(map->arena, options, "healthcheck", healthcheck_of(map, service));
    options =
        convert_with(map->arena, options, "oneShot",
                     convert_scalar(map->arena, name,
                                    is_awaited_to_complete(map, name->text) ? "true" : "auto"));

    const struct yaml_node *nodes = find_replicas(service);
    const struct yaml_node *group = convert_with(map->arena, NULL, "name", name);
    group = convert_with(map->arena, group, "model", convert_scalar(map->arena, name, "process"));
    group = convert_with(map->arena, group, "nodes",
                         nodes != NULL ? nodes : convert_scalar(map->arena, name, "1"));
    group = convert_with(map->arena, group, "options", options);
    return convert_with(map->arena, group, "host",
                        convert_with(map->arena, NULL, "restart", restart_of(map, service)));
}
