/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes a scenario that refers to a Compose file, which stays the only description of the
 * deployment. The scenario adds the load, the faults and the checks of deployment.h. */
#include "sim/import/kinds.h"

#include "sim/base/base.h"
#include "sim/import/deployment/project.h"
#include "sim/input/compose/compose.h"
#include "sim/input/yaml_text.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

bool compose_fits(const struct yaml_node *document)
{
    const struct yaml_node *services = yaml_find(document, "services");
    return yaml_find(document, "apiVersion") == NULL &&
           (services != NULL ? services->kind == YAML_MAPPING
                             : yaml_find(document, "include") != NULL);
}

/* Includes the override file that Compose would read. */
static struct project project_with_override(struct import *import,
                                            const struct import_options *options)
{
    static const char *const stems[] = {"compose", "docker-compose"};
    struct project project = project_of(import, options, "compose");
    const char *slash = strrchr(import->path, '/');
    const char *base = slash == NULL ? import->path : slash + 1;
    for (uint32_t i = 0; i < 2 * ARRAY_COUNT(stems) && project.file_count == 1; i++) {
        const char *override =
            arena_printf(import->arena, "%.*s%s.override.%s", (int)(base - import->path),
                         import->path, stems[i / 2], i % 2 == 0 ? "yml" : "yaml");
        if (text_glob(arena_printf(import->arena, "%s.y*", stems[i / 2]), base) &&
            access(override, F_OK) == 0) {
            project.files[project.file_count++] = override;
        }
    }
    return project;
}

static bool is_internal(const struct yaml_node *project, const struct yaml_node *service)
{
    const struct yaml_node *own = yaml_find(service, "networks");
    bool is_all = own != NULL && own->kind == YAML_MAPPING && own->count > 0;
    for (uint32_t i = 0; is_all && i < own->count; i++) {
        const struct yaml_node *flag =
            yaml_find(yaml_find(yaml_find(project, "networks"), own->keys[i]->text), "internal");
        is_all = flag != NULL && flag->kind == YAML_SCALAR && strcmp(flag->text, "true") == 0;
    }
    return is_all;
}

/* Returns the project's tree, or NULL. A project that is named after its directory keeps that name,
 * because the names of its containers and networks contain it. */
static const struct yaml_node *read_project(struct import *import, struct project *project)
{
    const char *part = project_part(import, project);
    bool is_unnamed = false;
    struct diag unread; /* project_expand reports the same mistakes */
    diag_init(&unread);
    const struct yaml_node *written = yaml_parse("", part, strlen(part), import->arena, &unread);
    const struct compose_request request = {
        .files = project->files,
        .file_count = project->file_count,
        .variables = yaml_find(yaml_find(yaml_find(written, "system"), "compose"), "variables"),
        .is_unnamed = &is_unnamed};
    const struct yaml_node *whole = compose_read(&request, import->arena, &unread);
    diag_release(&unread);
    if (whole != NULL && is_unnamed &&
        yaml_find(request.variables, PROJECT_NAME_VARIABLE) == NULL) {
        project->name = yaml_find(whole, "name")->text;
    }
    return whole;
}

static void publish_ports(struct deployment *deployment, const struct yaml_node *whole,
                          struct diag *diag)
{
    const struct yaml_node *services = yaml_find(whole, "services");
    for (uint32_t i = 0; services != NULL && i < services->count; i++) {
        const struct yaml_node *ports = yaml_find(services->items[i], "ports");
        if (ports != NULL && ports->count > 0 && is_internal(whole, services->items[i])) {
            diag_warn(diag, ports->place, 1, MISTAKE_NO_EFFECT,
                      "Docker publishes no port of a service whose networks are all internal");
            deployment_hide(deployment, services->keys[i]->text);
            continue;
        }
        for (uint32_t k = 0; ports != NULL && k < ports->count; k++) {
            const struct yaml_node *target = yaml_find(ports->items[k], "target");
            const struct yaml_node *protocol = yaml_find(ports->items[k], "protocol");
            const unsigned long port = target != NULL ? strtoul(target->text, NULL, 10) : 0;
            if (port > 0 && port <= UINT16_MAX &&
                (protocol == NULL || text_is_same_word(protocol->text, "tcp"))) {
                deployment_publish(deployment, services->keys[i]->text, (uint16_t)port);
                deployment_add_route(
                    deployment, services->keys[i]->text,
                    (struct service_route){
                        .port = (uint16_t)strtoul(yaml_text_at(ports->items[k], "published"), NULL,
                                                  10)});
            }
        }
    }
}

bool compose_write(struct import *import, const struct import_options *options, struct text *out,
                   uint32_t *missed)
{
    struct project project = project_with_override(import, options);
    const struct yaml_node *whole = read_project(import, &project);
    const struct yaml_node *tree = project_expand(import, &project, missed);
    if (tree != NULL && options->is_part) {
        project_write_part(import, &project, out);
    } else if (tree != NULL) {
        struct deployment deployment;
        deployment_init(&deployment, yaml_find(yaml_find(tree, "system"), "groups"), import->arena);
        publish_ports(&deployment, whole, import->diag);
        project_write_test(import, &project, &deployment, out);
    }
    return tree != NULL && import->diag->count == 0;
}
