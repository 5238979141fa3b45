/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes the project's key, runs the surveys, and warns of the gaps in the test. */
#include "sim/import/deployment/project.h"

#include "sim/import/deployment/curve.h"
#include "sim/import/deployment/explore.h"
#include "sim/import/deployment/installation.h"
#include "sim/import/deployment/start_date.h"
#include "sim/import/deployment/start_race.h"
#include "sim/import/deployment/store_route.h"
#include "sim/input/redaction.h"
#include "sim/input/system_files.h"
#include "sim/input/yaml_text.h"

#include <libgen.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define SURVEYS_MAX 12 /* each further one follows a redirect, or tries another port or start */

struct project project_of(struct import *import, const struct import_options *options,
                          const char *key)
{
    const uint32_t count = 1 + options->further_path_count;
    const char **files = (const char **)arena_alloc_array(import->arena, count + 1, sizeof(*files));
    for (uint32_t i = 0; i < count; i++) {
        files[i] = i == 0 ? import->path : options->further_paths[i - 1];
    }
    struct curl_commands *commands = arena_alloc(import->arena, sizeof(*commands));
    for (uint32_t i = 0; i < options->curl_count; i++) {
        (void)curl_read(options->curls[i], commands, import->arena, import->diag);
    }
    return (struct project){
        .key = key, .files = files, .file_count = count, .options = options, .commands = commands};
}

static const char *quoted_path(struct import *import, const char *path)
{
    const bool has_prefix = path[0] == '/' || text_glob("./*", path) || text_glob("../*", path);
    return outline_quote(import->arena,
                         arena_printf(import->arena, "%s%s", has_prefix ? "" : "./", path));
}

static void put_paths(struct import *import, struct outline *parent, const char *key,
                      const char *const *paths, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        outline_put(count == 1 ? parent : outline_list(parent, key), count == 1 ? key : NULL,
                    quoted_path(import, paths[i]), NULL);
    }
}

/* Returns a scenario with the project's key, after the keys that a whole one starts with. */
static struct outline *scenario_of(struct import *import, const struct project *project,
                                   bool is_part)
{
    const struct import_options *options = project->options;
    struct arena *arena = import->arena;
    struct outline *scenario = outline_new(arena);
    if (!is_part) {
        char resolved[PATH_MAX];
        const bool is_root = *import->text == '\0' && strcmp(project->key, "compose") == 0;
        const char *real = realpath(import->path, resolved) != NULL
                               ? basename(is_root ? resolved : dirname(resolved))
                               : "";
        outline_put(scenario, "squall", "2", NULL);
        outline_put(scenario, "name", outline_name(arena, real, project->key), NULL);
    }
    struct outline *system = outline_at(scenario, "system");
    if (project->file_count + options->image_path_count + options->variable_count == 1 &&
        project->name == NULL && !project->shares_claims) {
        outline_put(system, project->key, quoted_path(import, import->path),
                    "relative to this scenario");
        return scenario;
    }
    struct outline *entry = outline_at(system, project->key);
    entry->remark = "relative to this scenario";
    put_paths(import, entry, "files", project->files, project->file_count);
    put_paths(import, entry, "imagePath", options->image_paths, options->image_path_count);
    for (uint32_t i = 0; i < options->variable_count; i++) {
        const char *text = options->variables[i];
        const char *name = arena_strndup(arena, text, strcspn(text, "="));
        outline_put(outline_at(entry, "variables"), outline_quote(arena, name),
                    outline_quote(arena, text + strlen(name) + 1), NULL);
    }
    if (project->shares_claims) {
        outline_put(entry, "ignore", "accessModes", "the pods of a claim must share a machine");
    }
    if (project->name != NULL) {
        outline_put(outline_at(entry, "variables"), PROJECT_NAME_VARIABLE,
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
 * if the project has any other error. */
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
        if (strcmp(entry->kind.id, MISTAKE_UNSUPPORTED_COMPOSE_KEY.id) == 0 ||
            strcmp(entry->kind.id, MISTAKE_UNSUPPORTED_MANIFEST_KEY.id) == 0) {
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

const char *project_part(struct import *import, const struct project *project)
{
    return text_of_scenario(import, scenario_of(import, project, true));
}

static const struct yaml_node *expand(struct import *import, const struct project *project,
                                      struct diag *diag)
{
    const char *part = project_part(import, project);
    const struct yaml_node *written =
        yaml_parse("the options of 'squall import'", part, strlen(part), import->arena, diag);
    return written == NULL ? NULL : system_files_expand(written, ".", import->arena, diag);
}

const struct yaml_node *project_expand(struct import *import, struct project *project,
                                       uint32_t *missed)
{
    struct diag diag;
    diag_init(&diag);
    const struct yaml_node *tree = expand(import, project, &diag);
    /* An availability curve would count the machines of these pods as independent. */
    for (uint32_t i = 0; i < diag.kept && project->options->curve == NULL; i++) {
        project->shares_claims |=
            strcmp(diag.entries[i].kind.id, MISTAKE_UNSUPPORTED_MANIFEST_KEY.id) == 0 &&
            strstr(diag.entries[i].text, "'accessModes'") != NULL;
    }
    if (project->shares_claims) {
        diag_warn(import->diag, (struct spec_place){import->path, 0, 0}, 1, MISTAKE_NOT_IMPORTED,
                  "several pods mount one ReadWriteOnce claim, which works only on one machine. "
                  "The test runs them, but the loss of that machine would stop them all");
        diag_release(&diag);
        diag_init(&diag);
        tree = expand(import, project, &diag);
    }
    const bool is_fine = move_messages(import, &diag, missed);
    diag_release(&diag);
    return is_fine ? tree : NULL;
}

void project_write_part(struct import *import, const struct project *project, struct text *out)
{
    text_add(out, text_of(&import->notes));
    text_add(out, project_part(import, project));
}

/* False: it has not run, and `failure` has the reason. */
static bool run_survey(struct import *import, const struct project *project,
                       const struct outline *scenario, struct survey_request request,
                       struct survey *found)
{
    *found = (struct survey){0};
    struct diag diag;
    diag_init(&diag);
    request.scenario = text_of_scenario(import, scenario);
    const bool has_run = project->options->run_survey(&request, import->arena, found, &diag);
    found->failure = has_run ? found->failure : arena_strdup(import->arena, diag.entries[0].text);
    for (uint32_t i = 0; i < diag.kept; i++) {
        if (strcmp(diag.entries[i].kind.id, MISTAKE_MISSING_IMAGE.id) == 0) {
            diag_warn(import->diag, (struct spec_place){import->path, 0, 0}, 1,
                      MISTAKE_MISSING_IMAGE, "%s", diag.entries[i].text);
            found->failure = strcmp(project->key, "compose") == 0
                                 ? "images are missing. Run `docker compose build` and `docker "
                                   "compose pull --ignore-buildable`, and import again"
                                 : "images are missing. Pull or build them, and import again";
        }
    }
    diag_release(&diag);
    return has_run;
}

static void on_visit(void *context, struct survey_visit *visit)
{
    struct explore *explore = context;
    dependencies_learn(explore->deployment, visit->survey);
    store_route_ask(explore->deployment, visit);
    explore_run(explore, visit);
}

/* False after a report. */
static bool read_samples(struct import *import, const struct import_options *options,
                         struct explore *explore)
{
    const char *path = options->openapi;
    struct text content;
    text_init(&content);
    if (path != NULL && access(path, F_OK) != 0 && web_is_plain_path(web_path_of(path))) {
        explore->document_path = web_path_of(path);
    } else if (path != NULL && source_load(path, SOURCE_BYTES_MAX, &content, import->diag)) {
        explore->documents[explore->document_count++] = (struct explore_document){
            .api = openapi_parse(path, text_of(&content), import->arena, import->diag),
            .is_named = true};
    }
    text_release(&content);
    return import->diag->count == 0;
}

/* Returns the failure of the last survey, or NULL. */
static const char *test_guesses(struct import *import, const struct project *project,
                                struct explore *explore)
{
    struct deployment *deployment = explore->deployment;
    const struct survey_request request = {.seed = 1, .on_visit = on_visit, .context = explore};
    struct survey found = {0};
    bool has_guesses = true;
    for (uint32_t i = 0; i < SURVEYS_MAX && has_guesses; i++) {
        struct outline *scenario = scenario_of(import, project, false);
        deployment_write_survey(deployment, scenario);
        has_guesses = run_survey(import, project, scenario, request, &found) &&
                      deployment_learn(deployment, &found);
    }
    return found.failure;
}

/* Many applications connect, or create their tables, only once. */
static const char *test_installations(struct import *import, const struct project *project,
                                      struct explore *explore)
{
    struct deployment *deployment = explore->deployment;
    const struct installation_plan guessed = installation_save(explore);
    const char *failure = test_guesses(import, project, explore);
    const uint32_t count = installation_count_failures(explore);
    if (count == 0) {
        return failure;
    }
    const struct installation_plan simultaneous = installation_save(explore);
    installation_restore(explore, &guessed);
    dependencies_learn(deployment, &simultaneous.deployment.survey);
    deployment->installs_stores_first = true;
    if (test_guesses(import, project, explore) != NULL ||
        installation_count_failures(explore) >= count) {
        installation_restore(explore, &simultaneous);
        return failure;
    }
    diag_warn(import->diag, (struct spec_place){import->path, 0, 0}, 1, MISTAKE_NOT_IMPORTED,
              "the application stays broken if it starts together with its stores, so the test "
              "installs those first. Let it retry, or wait in an init container");
    return NULL;
}

/* The same for Compose, whose file does state an order. A failure hides the races after it. */
static const char *test_races(struct import *import, const struct project *project,
                              struct explore *explore)
{
    const struct installation_plan guessed = installation_save(explore);
    const char *first_failure = test_guesses(import, project, explore);
    const struct installation_plan first = installation_save(explore);
    const char *failure = NULL;
    struct start_race *races = NULL;
    while (start_race_find(explore, &races)) {
        installation_restore(explore, &guessed);
        start_race_order(explore->deployment, races);
        failure = test_guesses(import, project, explore);
    }
    if (start_race_confirm(explore, races)) {
        return failure;
    }
    installation_restore(explore, &first);
    return first_failure;
}

/* A deployment that cannot run still gets its scenario, with the guesses. */
static void survey(struct import *import, const struct project *project, struct explore *explore)
{
    struct deployment *deployment = explore->deployment;
    const char *failure =
        (deployment->has_pods ? test_installations : test_races)(import, project, explore);
    struct survey found = {0};
    /* Another seed shows the texts that each start chooses at random. */
    struct outline *pages = scenario_of(import, project, false);
    if (deployment_write_page_survey(deployment, pages)) {
        if (run_survey(import, project, pages, (struct survey_request){.seed = 2}, &found)) {
            deployment_learn_content(deployment, &found);
        }
        failure = failure != NULL ? failure : found.failure;
    }
    if (deployment->survey.invalid_certificate != NULL) {
        diag_warn(import->diag, (struct spec_place){import->path, 0, 0}, 1, MISTAKE_NOT_IMPORTED,
                  "%s. Set time.date in the scenario", deployment->survey.invalid_certificate);
    }
    if (failure != NULL) {
        import_note(import, "A run without faults failed, so some guesses are untested: %s",
                    failure);
        diag_warn(import->diag, (struct spec_place){import->path, 0, 0}, 1, MISTAKE_NOT_IMPORTED,
                  "a run without faults failed, so some guesses are untested: %s", failure);
    }
}

static void warn_of_password(struct import *import, const struct service *service)
{
    const char *password = service->store.password;
    if (service->no_load == NULL && password != NULL && *password != '\0' &&
        redaction_reference(password) == NULL) {
        diag_warn(import->diag, (struct spec_place){import->path, 0, 0}, 1, MISTAKE_NOT_IMPORTED,
                  "the scenario holds the password of '%s'. To keep it out, put it into a Secret "
                  "or an env file, and import again",
                  service->name);
    }
}

/* Many projects leave the migration to a command in their README. */
static void suggest_job(struct import *import, const struct explore *explore)
{
    const struct deployment *deployment = explore->deployment;
    for (uint32_t i = 0; i < deployment->service_count && !deployment->has_pods; i++) {
        const struct service *service = &deployment->services[i];
        if ((service->callees & dependencies_stores(deployment)) != 0 &&
            service->listening_port != 0 && !service->store.is_server &&
            start_race_has_errors(explore, service)) {
            const char *slash = strrchr(import->path, '/');
            const char *image = yaml_text_at(yaml_find(service->group, "options"), "image");
            import_note(import,
                        "If %s needs a command first, such as a migration, put this job into a "
                        "further file, and import both:",
                        service->name);
            import_note(import,
                        "  services: {migrate: {command: COMMAND, extends: {file: %s, service: "
                        "%s}, image: %s,",
                        outline_quote(import->arena, *import->text == '\0' ? "FILE"
                                                     : slash != NULL       ? slash + 1
                                                                           : import->path),
                        outline_quote(import->arena, service->name),
                        outline_quote(import->arena, image));
            import_note(import, "    restart: 'on-failure:9', ports: !reset [], container_name: "
                                "!reset '', healthcheck: {disable: true}}}");
            return;
        }
    }
}

static void warn_of_service(struct import *import, const struct service *service)
{
    const struct spec_place place = {import->path, 0, 0};
    warn_of_password(import, service);
    if (service->closed_port != 0) {
        diag_warn(import->diag, place, 1, MISTAKE_MISSING_LOAD,
                  "the service '%s' does not listen on its published port %u", service->name,
                  service->closed_port);
    }
    if (service->has_broken_health_check) {
        diag_warn(import->diag, place, 1, MISTAKE_NOT_IMPORTED,
                  "the health check of the service '%s' fails even without faults, so the "
                  "scenario turns it off. Repair it, and import again",
                  service->name);
    }
    const struct service_request *request = &service->requests[0];
    if (service->no_load == NULL && service->request_count == 1 && request->status / 100 > 2 &&
        (request->status >= 500 ||
         (service->found_count == 0 &&
          (service->journeys == NULL || !deployment_accepts(service, request->status))))) {
        diag_warn(import->diag, place, 1, MISTAKE_MISSING_LOAD,
                  "the service '%s' answers %s with the status %u even without faults. Give "
                  "its load a path that works",
                  service->name, request->path, request->status);
    }
    if (service->has_lost_load) {
        diag_warn(import->diag, place, 1, MISTAKE_MISSING_LOAD,
                  "the service '%s' gets no load, because %s", service->name, service->no_load);
    }

    if (service->broken_path != NULL && strcmp(service->broken_path, request->path) != 0) {
        diag_warn(import->diag, place, 1, MISTAKE_MISSING_LOAD,
                  "the service '%s' answers %s with a server error even without faults, so the "
                  "load omits it. Its store may lack a schema",
                  service->name, service->broken_path);
    }
    if (deployment_installer(service) != NULL) {
        diag_warn(import->diag, place, 1, MISTAKE_MISSING_LOAD,
                  "the service '%s' only shows its set-up page %s, so the verdict is UNKNOWN. Give "
                  "squall that form's request with --curl",
                  service->name, deployment_installer(service));
    }
    if (service->refused_write != NULL) {
        diag_warn(import->diag, place, 1, MISTAKE_MISSING_LOAD,
                  "the service '%s' refused %s, so its data is not tested. Give squall a write "
                  "that works with --curl",
                  service->name, service->refused_write);
    }
    if (service->refuser != NULL) {
        diag_warn(import->diag, place, 1, MISTAKE_NOT_IMPORTED,
                  "the service '%s' exits even without faults, after it could not connect to '%s'. "
                  "The test fails until it waits or retries",
                  service->name, service->refuser);
    }
    for (const struct journey *journey = service->journeys; journey != NULL;
         journey = journey->next) {
        const char *exposed = journey_put(journey, outline_new(import->arena));
        if (exposed != NULL) {
            diag_warn(import->diag, place, 1, MISTAKE_NOT_IMPORTED,
                      "the scenario and its results hold credentials of a curl command, such as "
                      "'%s'. Use an account that protects nothing else",
                      exposed);
        }
    }
}

static void warn_of_samples(struct import *import, const struct import_options *options,
                            const struct explore *explore)
{
    for (uint32_t i = 0; i < explore->commands.count; i++) {
        const struct explore_use *use = &explore->uses[i];
        if (!use->is_used || use->problem != NULL) {
            const char *text = arena_printf(
                import->arena, "curl command %u %s, because %s", i + 1,
                use->is_used ? "gets no durability check" : "is not in the test",
                use->problem != NULL ? use->problem : "no service with an HTTP load has served it");
            diag_warn(import->diag, explore->commands.items[i].place, 1, MISTAKE_MISSING_LOAD, "%s",
                      text);
            import_note(import, "The %s.", text);
        }
    }
    bool is_used = options->openapi == NULL;
    for (uint32_t i = 0; i < explore->document_count; i++) {
        const struct explore_document *document = &explore->documents[i];
        is_used |= document->is_named && document->is_used;
        if (!document->is_named && !document->is_used) {
            import_note(import, "The OpenAPI document of '%s' is not used, because %s.",
                        document->owner->name,
                        document->api->count == 0
                            ? "it has no GET, POST or PUT"
                            : "no service with an HTTP load serves its paths");
        }
    }
    if (explore->unread_document != NULL) {
        diag_warn(import->diag, (struct spec_place){import->path, 0, 0}, 1, MISTAKE_NOT_IMPORTED,
                  "%s", explore->unread_document);
    }
    if (!is_used) {
        diag_warn(import->diag, (struct spec_place){options->openapi, 0, 0}, 1, MISTAKE_NO_EFFECT,
                  "--openapi has no effect, because %s",
                  explore->document_path != NULL
                      ? "it names no file, and no service serves a usable document there"
                      : "no service with an HTTP load serves its paths");
    }
}

static void warn_of_stores(struct import *import, const struct deployment *deployment)
{
    const struct spec_place place = {import->path, 0, 0};
    const char *unreached = deployment_unreached(deployment);
    if (unreached != NULL) {
        diag_warn(import->diag, place, 1, MISTAKE_MISSING_LOAD,
                  "squall found no request that reaches %s. Give it one with --curl or --openapi",
                  unreached);
    }
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        const struct service *service = &deployment->services[i];
        if (service->raced != 0) {
            diag_warn(import->diag, place, 1, MISTAKE_NOT_IMPORTED,
                      "the service '%s' breaks if it starts before %s is ready, so it waits in "
                      "every case but fresh-power-loss. Let it retry, or give its dependency "
                      "'condition: service_healthy'",
                      service->name, start_race_stores(deployment, service));
        }
    }
    for (uint32_t i = 0; i < deployment->survey.lookup_count; i++) {
        if (dependencies_need_host(deployment, &deployment->survey.lookups[i])) {
            diag_warn(import->diag, place, 1, MISTAKE_NOT_IMPORTED,
                      "the deployment needs the host '%s' outside it, so the verdict is UNKNOWN "
                      "until you add a stand-in for it",
                      deployment->survey.lookups[i].name);
        }
    }
}

void project_write_test(struct import *import, const struct project *project,
                        struct deployment *deployment, struct text *out)
{
    struct explore explore = {.deployment = deployment, .commands = *project->commands};
    if (!read_samples(import, project->options, &explore)) {
        return;
    }
    import_note(import, "Run this with 'squall run FILE --allow-processes'.");
    if (project->options->image_path_count == 0) {
        import_note(import,
                    "Images come from Docker or Podman, or from '%s: {files: ..., "
                    "imagePath: ./images.tar}'.",
                    project->key);
    }
    deployment->will_survey = project->options->run_survey != NULL;
    deployment->is_curve = project->options->curve != NULL;
    start_date_choose(import, deployment);
    deployment_guess(deployment);
    if (project->options->run_survey != NULL) {
        survey(import, project, &explore);
        warn_of_samples(import, project->options, &explore);
        warn_of_stores(import, deployment);
        suggest_job(import, &explore);
    } else {
        import_note(import, "'squall import --allow-processes' replaces the guesses by what a run "
                            "without faults shows.");
    }
    struct outline *scenario = scenario_of(import, project, false);
    if (project->options->curve == NULL) {
        deployment_write_test(deployment, scenario);
        installation_put_claims(import, deployment, scenario);
    } else if (!curve_write(import, project->options, deployment, scenario)) {
        return;
    }
    for (uint32_t i = 0; i < deployment->service_count; i++) {
        warn_of_service(import, &deployment->services[i]);
    }
    if (outline_find(scenario, "load") == NULL) {
        diag_warn(import->diag, (struct spec_place){import->path, 0, 0}, 1, MISTAKE_MISSING_LOAD,
                  "no service gets a load, so the verdict is UNKNOWN unless the images have tests. "
                  "The scenario's last comment has the lines to add");
    }
    text_add(out, text_of(&import->notes));
    outline_write(scenario, out);
    if (project->options->curve == NULL) {
        deployment_write_gaps(deployment, out);
    }
}
