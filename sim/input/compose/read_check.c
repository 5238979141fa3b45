/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks a complete Compose project for what Docker Compose also rejects: undefined references,
 * conflicting keys and dependency cycles. */
#include "sim/input/compose/read.h"

#include <stdlib.h>
#include <string.h>

#define SERVICES_MAX 1000

static void check_references(struct reading *reading, const struct yaml_node *project,
                             const struct yaml_node *service, const char *kind)
{
    const struct yaml_node *references = yaml_find(service, kind);
    for (uint32_t index = 0; references != NULL && index < references->count; index++) {
        const struct yaml_node *item = references->items[index];
        const struct yaml_node *name =
            references->kind == YAML_MAPPING ? references->keys[index] : yaml_find(item, "source");
        const char *type = reading_text(item, "type");
        const bool is_reference =
            name != NULL && (type == NULL || (strcmp(type, "volume") == 0 && *name->text != '\0'));
        if (is_reference && yaml_find(yaml_find(project, kind), name->text) == NULL) {
            reading_fail(reading, name, MISTAKE_UNKNOWN_VALUE,
                         "'%s' is not defined: add it to the top-level key '%s'", name->text, kind);
        }
    }
}

static void check_replicas(struct reading *reading, const struct yaml_node *service)
{
    const struct yaml_node *scale = yaml_find(service, "scale");
    const struct yaml_node *replicas = yaml_find(yaml_find(service, "deploy"), "replicas");
    const struct yaml_node *count = scale != NULL ? scale : replicas;
    const char *name = reading_text(service, "container_name");
    if (count == NULL) {
        return;
    }
    if (*count->text == '\0' || count->text[strspn(count->text, "0123456789")] != '\0') {
        reading_fail(reading, count, MISTAKE_INVALID_NUMBER,
                     "the number of replicas must be an integer, 0 or more");
    } else if (replicas != NULL && strcmp(count->text, replicas->text) != 0) {
        reading_fail(reading, count, MISTAKE_CONFLICTING_KEYS,
                     "'scale' and 'deploy.replicas' differ: keep one");
    } else if (strtoul(count->text, NULL, 10) > 1 && name != NULL && *name != '\0') {
        reading_fail(reading, count, MISTAKE_CONFLICTING_KEYS,
                     "replicas cannot share the 'container_name' '%s': remove it", name);
    }
}

static void check_tmpfs(struct reading *reading, const struct yaml_node *service)
{
    const struct yaml_node *volumes = yaml_find(service, "volumes");
    const struct yaml_node *tmpfs = yaml_find(service, "tmpfs");
    struct collection targets;
    collection_init(&targets, reading->arena, NULL);
    for (uint32_t index = 0; tmpfs != NULL && volumes != NULL && index < volumes->count; index++) {
        collection_put(&targets, yaml_find(volumes->items[index], "target"), volumes);
    }
    for (uint32_t index = 0; tmpfs != NULL && index < tmpfs->count; index++) {
        const struct yaml_node *item = tmpfs->items[index];
        const char *target = arena_strndup(reading->arena, item->text, strcspn(item->text, ":"));
        if (collection_find(&targets, target) != NULL) {
            reading_fail(reading, item, MISTAKE_CONFLICTING_KEYS, "'%s' is mounted twice", target);
        }
        collection_put_text(&targets, item, target, "");
    }
}

static void check_service(struct reading *reading, const struct yaml_node *name,
                          const struct yaml_node *service)
{
    const char *image = reading_text(service, "image");
    const struct yaml_node *mode = yaml_find(service, "network_mode");
    const struct yaml_node *networks = yaml_find(service, "networks");
    const struct yaml_node *test = yaml_find(yaml_find(service, "healthcheck"), "test");
    if ((image == NULL || *image == '\0') && yaml_find(service, "build") == NULL &&
        yaml_find(service, "provider") == NULL) {
        reading_fail(reading, name, MISTAKE_MISSING_KEY,
                     "the service '%s' needs 'image' or 'build'", name->text);
    }
    if (mode != NULL && *mode->text != '\0' && networks != NULL && networks->count > 0) {
        reading_fail(reading, mode, MISTAKE_CONFLICTING_KEYS,
                     "the service '%s' has both 'network_mode' and 'networks': keep one",
                     name->text);
    }
    if (test != NULL && test->count > 0 &&
        !reading_is_one_of(test->items[0]->text, "CMD|CMD-SHELL|NONE")) {
        reading_fail(reading, test->items[0], MISTAKE_INVALID_VALUE,
                     "a health check's 'test' must start with CMD, CMD-SHELL or NONE");
    }
    check_replicas(reading, service);
    check_tmpfs(reading, service);
}

static void check_dependencies(struct reading *reading, const struct yaml_node *dependencies,
                               const struct yaml_node *active, const struct yaml_node *all)
{
    for (uint32_t index = 0; dependencies != NULL && index < dependencies->count; index++) {
        const struct yaml_node *name = dependencies->keys[index];
        const struct yaml_node *condition = yaml_find(dependencies->items[index], "condition");
        if (!reading_is_one_of(condition->text,
                               "service_started|service_healthy|service_completed_successfully")) {
            reading_fail(reading, condition, MISTAKE_UNKNOWN_VALUE,
                         "unknown condition '%s': use service_started, service_healthy or "
                         "service_completed_successfully",
                         condition->text);
        }
        /* The output of `docker compose config` keeps optional dependencies on omitted services. */
        if (strcmp(reading_text(dependencies->items[index], "required"), "true") != 0) {
            continue;
        }
        if (yaml_find(all, name->text) == NULL) {
            reading_fail(reading, name, MISTAKE_UNKNOWN_SERVICE, "there is no service '%s'",
                         name->text);
        } else if (yaml_find(active, name->text) == NULL) {
            reading_fail(reading, name, MISTAKE_UNKNOWN_SERVICE,
                         "the service '%s' is in no active profile: select one of its profiles, or "
                         "set 'required: false'",
                         name->text);
        }
    }
}

/* Returns the name of a dependency that is still in `waiting`, or NULL. */
static const struct yaml_node *waits_for(const struct yaml_node *service,
                                         const struct collection *waiting)
{
    const struct yaml_node *dependencies = yaml_find(service, "depends_on");
    for (uint32_t index = 0; dependencies != NULL && index < dependencies->count; index++) {
        if (collection_find(waiting, dependencies->keys[index]->text) != NULL) {
            return dependencies->keys[index];
        }
    }
    return NULL;
}

/* Removes the services that can start until none is left. The rest lead into a cycle. */
static void check_cycles(struct reading *reading, const struct yaml_node *services)
{
    struct collection waiting;
    collection_init(&waiting, reading->arena, services);
    const struct yaml_node *name = NULL;
    for (bool has_progress = true; has_progress;) {
        has_progress = false;
        name = NULL;
        for (uint32_t index = 0; index < waiting.count; index++) {
            if (waiting.values[index] != NULL && !waits_for(waiting.values[index], &waiting)) {
                waiting.values[index] = NULL;
                has_progress = true;
            }
            name = waiting.values[index] != NULL ? waiting.keys[index] : name;
        }
    }
    if (name == NULL) {
        return;
    }
    for (uint32_t step = 0; step < waiting.count; step++) {
        name = waits_for(collection_find(&waiting, name->text), &waiting);
    }
    const char *cycle = name->text;
    const struct yaml_node *next = name;
    do {
        next = waits_for(collection_find(&waiting, next->text), &waiting);
        cycle = arena_printf(reading->arena, "%.500s -> %s", cycle, next->text);
    } while (strcmp(next->text, name->text) != 0);
    reading_fail(reading, name, MISTAKE_INCONSISTENT_VALUES, "the dependencies form a cycle: %s",
                 cycle);
}

void reading_check(struct reading *reading, const struct yaml_node *project,
                   const struct yaml_node *all_services)
{
    static const char *const kinds[] = {"networks", "volumes", "configs", "secrets"};
    const struct yaml_node *services = yaml_find(project, "services");
    if (all_services->count > SERVICES_MAX) {
        reading_fail(reading, all_services, MISTAKE_TOO_MANY,
                     "the Compose project has more than %d services", SERVICES_MAX);
        return;
    }
    for (uint32_t index = 0; index < services->count; index++) {
        const struct yaml_node *service = services->items[index];
        check_service(reading, services->keys[index], service);
        check_dependencies(reading, yaml_find(service, "depends_on"), services, all_services);
        for (size_t kind = 0; kind < sizeof(kinds) / sizeof(kinds[0]); kind++) {
            check_references(reading, project, service, kinds[kind]);
        }
    }
    check_cycles(reading, services);
}
