/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes a scenario that refers to a Compose file, which stays the only description of the
 * deployment. The scenario adds the load, the faults and the checks of deployment.h. */
#include "sim/import/kinds.h"

#include "sim/base/base.h"
#include "sim/import/deployment.h"
#include "sim/input/compose/compose.h"
#include "sim/input/compose/system.h"

#include <libgen.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define NAME_VARIABLE "COMPOSE_PROJECT_NAME"
#define SURVEYS_MAX   6 /* each further one follows a redirect or tries another port */

struct project {
    const char *files[2];
    uint32_t file_count;
    const struct import_options *options;
    const char *name; /* NULL: the project has a name of its own, or cannot be read */
};

bool compose_fits(const struct yaml_node *document)
{
    const struct yaml_node *services = yaml_find(document, "services");
    return yaml_find(document, "apiVersion") == NULL &&
           (services != NULL ? services->kind == YAML_MAPPING
                             : yaml_find(document, "include") != NULL);
}

static const char *quoted_path(struct import *import, const char *path)
{
    const bool has_prefix = path[0] == '/' || text_glob("./*", path) || text_glob("../*", path);
    return outline_quote(import->arena,
                         arena_printf(import->arena, "%s%s", has_prefix ? "" : "./", path));
}

/* Includes the override file that Compose would read. */
static struct project project_of(struct import *import, const struct import_options *options)
{
    static const char *const stems[] = {"compose", "docker-compose"};
    struct project project = {.files = {import->path}, .file_count = 1, .options = options};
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

static void put_paths(struct import *import, struct outline *parent, const char *key,
                      const char *const *paths, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        outline_put(count == 1 ? parent : outline_list(parent, key), count == 1 ? key : NULL,
                    quoted_path(import, paths[i]), NULL);
    }
}

/* Returns a scenario with the key `system.compose`, after the keys that a whole one starts with. */
static struct outline *scenario_of(struct import *import, const struct project *project,
                                   bool is_part)
{
    const struct import_options *options = project->options;
    struct arena *arena = import->arena;
    struct outline *scenario = outline_new(arena);
    if (!is_part) {
        char folder[PATH_MAX];
        const char *real = realpath(import->path, folder) != NULL ? basename(dirname(folder)) : "";
        outline_put(scenario, "squall", "2", NULL);
        outline_put(scenario, "name", outline_name(arena, real, "compose"), NULL);
    }
    struct outline *system = outline_at(scenario, "system");
    if (project->file_count + options->image_path_count + options->variable_count == 1 &&
        project->name == NULL) {
        outline_put(system, "compose", quoted_path(import, import->path),
                    "relative to this scenario");
        return scenario;
    }
    struct outline *compose = outline_at(system, "compose");
    compose->remark = "relative to this scenario";
    put_paths(import, compose, "files", project->files, project->file_count);
    put_paths(import, compose, "imagePath", options->image_paths, options->image_path_count);
    for (uint32_t i = 0; i < options->variable_count; i++) {
        const char *text = options->variables[i];
        const char *name = arena_strndup(arena, text, strcspn(text, "="));
        outline_put(outline_at(compose, "variables"), outline_quote(arena, name),
                    outline_quote(arena, text + strlen(name) + 1), NULL);
    }
    if (project->name != NULL) {
        outline_put(outline_at(compose, "variables"), NAME_VARIABLE,
                    outline_quote(arena, project->name), "the same in every checkout");
    }
    return scenario;
}

static const char *text_of_scenario(struct import *import, const struct outline *scenario)
{
    struct text text;
    text_init(&text);
    outline_write(scenario, &text);
    return text_finish(&text, import->arena);
}

/* Refused keys become comments, since the scenario is where the user deals with them. Returns false
 * if the Compose file has any other error. */
static bool move_messages(struct import *import, const struct diag *from, uint32_t *missed)
{
    for (uint32_t i = 0; i < from->source_count; i++) {
        diag_add_source(import->diag, from->sources[i].file, from->sources[i].text,
                        from->sources[i].size);
    }
    for (uint32_t i = 0; i < from->kept + from->warnings_kept; i++) {
        const bool is_error = i < from->kept;
        const struct diag_entry *entry =
            is_error ? &from->entries[i] : &from->warnings[i - from->kept];
        if (strcmp(entry->kind.id, MISTAKE_UNSUPPORTED_COMPOSE_KEY.id) == 0) {
            const char *slash = strrchr(entry->place.file, '/');
            import_note(import, "%s:%u: %s.", slash != NULL ? slash + 1 : entry->place.file,
                        entry->place.line, entry->text);
            ++*missed;
        } else {
            const bool is_variable = text_glob("the *variable '*", entry->text);
            (is_error ? diag_error : diag_warn)(
                import->diag, entry->place, entry->width, entry->kind, "%s%s", entry->text,
                is_variable ? ". 'squall import' takes --variable NAME=VALUE" : "");
        }
    }
    return import->diag->count == 0;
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
    const char *part = text_of_scenario(import, scenario_of(import, project, true));
    bool is_unnamed = false;
    struct diag unread; /* compose_expand reports the same mistakes */
    diag_init(&unread);
    const struct yaml_node *written = yaml_parse("", part, strlen(part), import->arena, &unread);
    const struct compose_request request = {
        .files = project->files,
        .file_count = project->file_count,
        .variables = yaml_find(yaml_find(yaml_find(written, "system"), "compose"), "variables"),
        .is_unnamed = &is_unnamed};
    const struct yaml_node *whole = compose_read(&request, import->arena, &unread);
    diag_release(&unread);
    if (whole != NULL && is_unnamed && yaml_find(request.variables, NAME_VARIABLE) == NULL) {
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
            }
        }
    }
}

/* False: it has not run, and `failure` has the reason. */
static bool run_survey(struct import *import, const struct project *project,
                       const struct outline *scenario, uint64_t seed, struct survey *found)
{
    *found = (struct survey){0};
    struct diag diag;
    diag_init(&diag);
    const bool has_run = project->options->run_survey(text_of_scenario(import, scenario), seed,
                                                      import->arena, found, &diag);
    found->failure = has_run ? found->failure : arena_strdup(import->arena, diag.entries[0].text);
    diag_release(&diag);
    return has_run;
}

/* A deployment that cannot run still gets its scenario, with the guesses. */
static void survey(struct import *import, const struct project *project,
                   struct deployment *deployment)
{
    struct survey found = {0};
    bool has_guesses = true;
    for (uint32_t i = 0; i < SURVEYS_MAX && has_guesses; i++) {
        struct outline *scenario = scenario_of(import, project, false);
        deployment_write_survey(deployment, scenario);
        has_guesses = run_survey(import, project, scenario, 1, &found) &&
                      deployment_learn(deployment, &found);
    }
    const char *failure = found.failure;
    /* Another seed shows the texts that each start chooses at random. */
    struct outline *pages = scenario_of(import, project, false);
    if (deployment_write_page_survey(deployment, pages)) {
        if (run_survey(import, project, pages, 2, &found)) {
            deployment_learn_content(deployment, &found);
        }
        failure = failure != NULL ? failure : found.failure;
    }
    if (failure != NULL) {
        import_note(import, "A run without faults failed, so some guesses are untested: %s",
                    failure);
        diag_warn(import->diag, (struct spec_place){import->path, 0, 0}, 1, MISTAKE_NOT_IMPORTED,
                  "a run without faults failed, so some guesses are untested: %s", failure);
    }
}

static void write_test(struct import *import, const struct project *project,
                       struct deployment *deployment, struct text *out)
{
    import_note(import, "Run this with 'squall run FILE --allow-processes'.");
    if (project->options->image_path_count == 0) {
        import_note(import, "Images come from Docker or Podman, or from 'compose: {files: ..., "
                            "imagePath: ./images.tar}'.");
    }
    deployment->will_survey = project->options->run_survey != NULL;
    deployment_guess(deployment);
    if (project->options->run_survey != NULL) {
        survey(import, project, deployment);
    } else {
        import_note(import, "'squall import --allow-processes' replaces the guesses by what a run "
                            "without faults shows.");
    }
    struct outline *scenario = scenario_of(import, project, false);
    deployment_write_test(deployment, scenario);
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *service = &deployment->services[i];
        if (service->closed_port != 0) {
            diag_warn(import->diag, (struct spec_place){import->path, 0, 0}, 1,
                      MISTAKE_MISSING_LOAD,
                      "the service '%s' does not listen on its published port %u", service->name,
                      service->closed_port);
        }
        const struct service_request *request = &service->requests[0];
        if (service->no_load == NULL && service->request_count == 1 && request->status / 100 > 2) {
            diag_warn(import->diag, (struct spec_place){import->path, 0, 0}, 1,
                      MISTAKE_MISSING_LOAD,
                      "the service '%s' answers %s with the status %u even without faults. Give "
                      "its load a path that works",
                      service->name, request->path, request->status);
        }
        if (service->has_lost_load) {
            diag_warn(import->diag, (struct spec_place){import->path, 0, 0}, 1,
                      MISTAKE_MISSING_LOAD, "the service '%s' gets no load, because %s",
                      service->name, service->no_load);
        }
    }
    if (outline_find(scenario, "load") == NULL) {
        diag_warn(import->diag, (struct spec_place){import->path, 0, 0}, 1, MISTAKE_MISSING_LOAD,
                  "no service gets a load, so the verdict is UNKNOWN unless the images have tests. "
                  "The scenario's last comment has the lines to add");
    }
    text_add(out, text_of(&import->notes));
    outline_write(scenario, out);
    deployment_write_gaps(deployment, out);
}

bool compose_write(struct import *import, const struct import_options *options, struct text *out,
                   uint32_t *missed)
{
    struct arena *arena = import->arena;
    struct project project = project_of(import, options);
    const struct yaml_node *whole = read_project(import, &project);
    const char *part = text_of_scenario(import, scenario_of(import, &project, true));
    struct diag diag;
    diag_init(&diag);
    const struct yaml_node *written =
        yaml_parse("the options of 'squall import'", part, strlen(part), arena, &diag);
    const struct yaml_node *tree =
        written == NULL ? NULL : compose_expand(written, ".", arena, &diag);
    const bool is_fine = move_messages(import, &diag, missed);
    diag_release(&diag);
    if (is_fine && options->is_part) {
        text_add(out, text_of(&import->notes));
        text_add(out, part);
    } else if (is_fine) {
        struct deployment deployment;
        deployment_init(&deployment, yaml_find(yaml_find(tree, "system"), "groups"), arena);
        publish_ports(&deployment, whole, import->diag);
        write_test(import, &project, &deployment, out);
    }
    return is_fine;
}
