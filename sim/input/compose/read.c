/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds and loads the files of a Compose project, and resolves `include` and `extends`. */
#include "sim/input/compose/read.h"

#include "sim/base/base.h"
#include "sim/base/host_view.h"

#include <ctype.h>
#include <errno.h>
#include <limits.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define CHAIN_MAX 32

/* One step in a chain of `include` or `extends`. */
struct chain {
    const struct chain *previous;
    const char *file;
    const char *service; /* "" for `include` */
};

static bool is_file(const char *path)
{
    struct stat status;
    return stat(host_view_examine(path), &status) == 0 && !S_ISDIR(status.st_mode);
}

static bool is_directory(const char *path)
{
    struct stat status;
    return stat(host_view_examine(path), &status) == 0 && S_ISDIR(status.st_mode);
}

static const char *parent_of(const struct reading *reading, const char *path)
{
    return convert_join(reading->arena, path, "..");
}

/* Returns false, after a report, if the newest step closes a cycle or the chain is too long. */
static bool check_chain(struct reading *reading, const struct chain *chain,
                        const struct yaml_node *origin)
{
    const bool is_include = chain->service[0] == '\0';
    const char *key = is_include ? "include" : "extends";
    const char *steps = is_include ? chain->file : chain->service;
    uint32_t length = 0;
    for (const struct chain *step = chain->previous; step != NULL; step = step->previous) {
        steps = arena_printf(reading->arena, "%s -> %s", is_include ? step->file : step->service,
                             steps);
        if (strcmp(step->file, chain->file) == 0 && strcmp(step->service, chain->service) == 0) {
            reading_fail(reading, origin, MISTAKE_INVALID_BASE, "'%s' forms a cycle: %s", key,
                         steps);
            return false;
        }
        length++;
    }
    if (length > CHAIN_MAX) {
        reading_fail(reading, origin, MISTAKE_TOO_MANY, "'%s' is nested more than %d deep", key,
                     CHAIN_MAX);
    }
    return length <= CHAIN_MAX;
}

/* ------------------------------------------------------------------------------- documents */

/* Returns the file's documents as written, or NULL. */
static const struct yaml_node *parse_file(struct reading *reading, const struct yaml_node *path)
{
    struct stat status;
    if (++reading->file_count > CONVERT_FILES_MAX) {
        return reading_fail(reading, path, MISTAKE_TOO_MANY,
                            "the Compose project reads more than %d files", CONVERT_FILES_MAX);
    }
    if (stat(host_view_examine(path->text), &status) != 0) {
        return reading_fail(reading, path, MISTAKE_UNREADABLE_FILE,
                            "cannot read the Compose file '%s': %s", path->text, strerror(errno));
    }
    const struct yaml_node *documents =
        yaml_load_compose(path->text, CONVERT_FILE_BYTES_MAX, reading->arena, reading->diag);
    reading->has_failed = reading->has_failed || documents == NULL;
    return documents;
}

/* Returns the document in the long syntax, or NULL. An empty document is no error. */
static const struct yaml_node *prepare(struct reading *reading, const struct yaml_node *document)
{
    if (yaml_is_null(document) || reading->has_failed) {
        return NULL;
    }
    if (document->kind != YAML_MAPPING || document->tag != YAML_TAG_NONE) {
        return reading_fail(reading, document, MISTAKE_WRONG_TYPE,
                            "a Compose file must be a mapping with the key 'services'");
    }
    document = reading_interpolate(reading, document);
    document = reading->has_failed ? NULL : reading_expand(reading, document);
    return reading->has_failed ? NULL : document;
}

/* ------------------------------------------------------------------------------- extends */

/* The paths in a file that `extends` names are relative to that file. `cache` has the services of
 * the files that were read already. */
static const struct yaml_node *load_services(struct reading *reading, const struct yaml_node *path,
                                             struct collection *cache)
{
    const struct yaml_node *services = collection_find(cache, path->text);
    const struct yaml_node *documents = services != NULL ? NULL : parse_file(reading, path);
    if (documents == NULL) {
        return services;
    }
    const char *directory = reading->directory;
    const struct yaml_node *project = NULL;
    reading->directory = parent_of(reading, path->text);
    for (uint32_t index = 0; index < documents->count; index++) {
        const struct yaml_node *document = prepare(reading, documents->items[index]);
        if (document != NULL) {
            project = project == NULL ? NULL : reading_settle(reading, project);
            project = reading_merge(reading, project, document);
        }
    }
    reading->directory = directory;
    services = yaml_find(project, "services");
    collection_put(cache, path, services);
    return services;
}

static const struct yaml_node *merge_service(struct reading *reading, const char *name,
                                             const struct yaml_node *base,
                                             const struct yaml_node *service)
{
    ASSERT(reading->depth == 0);
    reading->path[reading->depth++] = "services";
    reading->path[reading->depth++] = name;
    /* The service's own tags apply both to its base and to earlier files. */
    struct yaml_node *untagged = arena_memdup(reading->arena, service, sizeof(*service));
    untagged->tag = YAML_TAG_NONE;
    const struct yaml_node *merged =
        reading_merge(reading, reading_settle(reading, base), untagged);
    reading->depth = 0;
    struct collection entries;
    collection_init(&entries, reading->arena, reading_with(reading, merged, "extends", NULL));
    return collection_mapping(&entries, service);
}

/* Resolves the service that `chain` names. CHAIN_MAX limits the recursion. */
static const struct yaml_node *extend(struct reading *reading, const struct yaml_node *services,
                                      const struct chain *chain, struct collection *cache)
{
    const struct yaml_node *service = yaml_find(services, chain->service);
    const struct yaml_node *extends = yaml_find(service, "extends");
    if (extends == NULL || extends->tag == YAML_TAG_RESET || service->tag == YAML_TAG_RESET) {
        return service;
    }
    const struct yaml_node *name = yaml_find(extends, "service");
    const char *file = reading_text(extends, "file");
    const struct chain next = {chain, file != NULL ? file : chain->file, name->text};
    if (!check_chain(reading, &next, name)) {
        return NULL;
    }
    services = file != NULL ? load_services(reading, yaml_find(extends, "file"), cache) : services;
    if (reading->has_failed) {
        return NULL;
    }
    if (yaml_find(services, name->text) == NULL) {
        return reading_fail(reading, name, MISTAKE_INVALID_BASE,
                            "'%s' extends '%s', but %s has no such service", chain->service,
                            name->text, next.file);
    }
    const struct yaml_node *base = extend(reading, services, &next, cache);
    return base == NULL ? NULL : merge_service(reading, chain->service, base, service);
}

static const struct yaml_node *apply_extends(struct reading *reading,
                                             const struct yaml_node *document, const char *file)
{
    const struct yaml_node *services = yaml_find(document, "services");
    if (services == NULL || services->kind != YAML_MAPPING || services->tag == YAML_TAG_RESET) {
        return document;
    }
    struct collection cache;
    struct collection extended;
    collection_init(&cache, reading->arena, NULL);
    collection_init(&extended, reading->arena, services);
    for (uint32_t index = 0; index < services->count && !reading->has_failed; index++) {
        const struct chain chain = {NULL, file, services->keys[index]->text};
        if (yaml_find(services->items[index], "extends") != NULL) {
            extended.values[index] = extend(reading, services, &chain, &cache);
        }
    }
    return reading_with(reading, document, "services", collection_mapping(&extended, services));
}

/* ------------------------------------------------------------------------------- include */

static const struct yaml_node *load_project(struct reading *reading, const struct yaml_node *paths,
                                            const struct chain *chain);

/* Reads the env files, or the project directory's `.env` if there are none. */
static void load_scope(struct reading *reading, const struct yaml_node *paths,
                       struct reading_scope *scope)
{
    for (uint32_t index = 0; paths != NULL && index < paths->count; index++) {
        reading_load_variables(reading, paths->items[index], false, scope);
    }
    const char *path = convert_join(reading->arena, reading->directory, ".env");
    if ((paths == NULL || paths->count == 0) && is_file(path)) {
        const struct spec_place place = {path, 0, 0};
        reading_load_variables(reading, yaml_scalar_new(reading->arena, place, path), false, scope);
    }
}

/* An included project has its own directory and variables. The including project's variables win.
 */
static const struct yaml_node *load_included(struct reading *reading, const struct yaml_node *entry,
                                             const struct chain *chain)
{
    const struct yaml_node *paths = yaml_find(entry, "path");
    if (paths->count == 0) {
        return reading_fail(reading, paths, MISTAKE_MISSING_VALUE, "'include' needs a path");
    }
    const char *directory = reading->directory;
    const char *own = reading_text(entry, "project_directory");
    struct reading_scope scope = {.outer = reading->scope};
    collection_init(&scope.values, reading->arena, NULL);
    reading->directory = own != NULL ? own : parent_of(reading, paths->items[0]->text);
    reading->scope = &scope;
    load_scope(reading, yaml_find(entry, "env_file"), &scope);
    const struct yaml_node *project = load_project(reading, paths, chain);
    reading->scope = scope.outer;
    reading->directory = directory;
    return project == NULL ? NULL : reading_with(reading, project, "name", NULL);
}

/* The including document may override what it includes. */
static const struct yaml_node *
apply_includes(struct reading *reading, const struct yaml_node *document, const struct chain *chain)
{
    const struct yaml_node *entries = yaml_find(document, "include");
    entries = entries == NULL ? NULL : reading_settle(reading, entries);
    document = reading_with(reading, document, "include", NULL);
    for (uint32_t index = 0; entries != NULL && index < entries->count; index++) {
        const struct yaml_node *included =
            reading->has_failed ? NULL : load_included(reading, entries->items[index], chain);
        document = reading_merge(reading, included, document);
    }
    return document;
}

/* Merges the files in order. Returns NULL after an error, or if all files are empty. CHAIN_MAX
 * limits the recursion. */
static const struct yaml_node *load_project(struct reading *reading, const struct yaml_node *paths,
                                            const struct chain *chain)
{
    const struct yaml_node *project = NULL;
    for (uint32_t index = 0; index < paths->count && !reading->has_failed; index++) {
        const struct yaml_node *path = paths->items[index];
        const struct chain next = {chain, path->text, ""};
        const struct yaml_node *documents =
            check_chain(reading, &next, path) ? parse_file(reading, path) : NULL;
        for (uint32_t at = 0; documents != NULL && at < documents->count; at++) {
            const struct yaml_node *document = prepare(reading, documents->items[at]);
            if (document != NULL) {
                document = apply_includes(reading, document, &next);
                document = apply_extends(reading, document, path->text);
                project = reading_settle(reading, reading_merge(reading, project, document));
            }
        }
    }
    project = reading->has_failed || project == NULL ? NULL : reading_bind(reading, project);
    return reading->has_failed ? NULL : project;
}

/* ------------------------------------------------------------------------------- the project */

/* Adds the first of the files that exists. */
static bool add_default(struct reading *reading, const struct yaml_node *directory,
                        const char *const names[4], struct collection *paths)
{
    for (uint32_t index = 0; index < 4; index++) {
        const char *path = convert_join(reading->arena, directory->text, names[index]);
        if (is_file(path)) {
            collection_append(paths, reading_string(reading, directory, path));
            return true;
        }
    }
    return false;
}

static const struct yaml_node *absolute_paths(struct reading *reading, const char *const *names,
                                              uint32_t count)
{
    const struct yaml_node nowhere = {.width = 1};
    struct collection paths;
    collection_init(&paths, reading->arena, NULL);
    for (uint32_t index = 0; index < count; index++) {
        const char *path = convert_join(reading->arena, reading->directory, names[index]);
        collection_append(&paths, reading_string(reading, &nowhere, path));
    }
    return collection_sequence(&paths, &nowhere);
}

/* COMPOSE_FILE in a directory's `.env` replaces the default files. */
static bool add_listed(struct reading *reading, const struct yaml_node *directory,
                       const struct yaml_node *env_files, struct collection *paths)
{
    struct reading_scope scope = {.outer = reading->scope};
    collection_init(&scope.values, reading->arena, NULL);
    reading->directory = directory->text;
    load_scope(reading, env_files, &scope);
    const char *listed = reading_variable(&scope, "COMPOSE_FILE");
    const char *separator = reading_variable(&scope, "COMPOSE_PATH_SEPARATOR");
    separator = separator == NULL || *separator == '\0' ? ":" : separator;
    for (const char *at = listed; at != NULL && *at != '\0'; at += strspn(at, separator)) {
        const char *name = arena_strndup(reading->arena, at, strcspn(at, separator));
        const char *path = convert_join(reading->arena, directory->text, name);
        collection_append(paths, reading_string(reading, directory, path));
        at += strlen(name);
    }
    return listed != NULL && *listed != '\0';
}

/* Replaces each directory by its Compose files. */
static const struct yaml_node *find_files(struct reading *reading, const struct yaml_node *given,
                                          const struct yaml_node *env_files)
{
    static const char *const defaults[] = {"compose.yaml", "compose.yml", "docker-compose.yml",
                                           "docker-compose.yaml"};
    static const char *const overrides[] = {"compose.override.yml", "compose.override.yaml",
                                            "docker-compose.override.yml",
                                            "docker-compose.override.yaml"};
    struct collection paths;
    collection_init(&paths, reading->arena, NULL);
    for (uint32_t index = 0; index < given->count; index++) {
        const struct yaml_node *path = given->items[index];
        if (!is_directory(path->text)) {
            collection_append(&paths, path);
        } else if (add_listed(reading, path, env_files, &paths)) {
            continue;
        } else if (add_default(reading, path, defaults, &paths)) {
            add_default(reading, path, overrides, &paths);
        } else {
            return reading_fail(reading, path, MISTAKE_UNREADABLE_FILE,
                                "the directory '%s' has no compose.yaml or docker-compose.yml",
                                path->text);
        }
    }
    return collection_sequence(&paths, given);
}

static const char *normalize_name(struct arena *arena, const char *text)
{
    char *name = arena_alloc(arena, strlen(text) + 1);
    size_t used = 0;
    for (const unsigned char *at = (const unsigned char *)text; *at != '\0'; at++) {
        if ((*at < 0x80 && isalnum(*at)) || (used > 0 && (*at == '_' || *at == '-'))) {
            name[used++] = (char)tolower(*at);
        }
    }
    return name;
}

/* The name is needed before the files are interpolated, because they may use it. */
/* NULL: neither a variable nor a file names the project. */
static const char *project_name(struct reading *reading, const struct yaml_node *paths)
{
    const char *name = reading_variable(reading->scope, "COMPOSE_PROJECT_NAME");
    if (name != NULL && name[0] != '\0') {
        return normalize_name(reading->arena, name);
    }
    const struct yaml_node *last = NULL;
    for (uint32_t index = 0; index < paths->count && !reading->has_failed; index++) {
        const struct yaml_node *documents = parse_file(reading, paths->items[index]);
        for (uint32_t at = 0; documents != NULL && at < documents->count; at++) {
            name = reading_text(documents->items[at], "name");
            last = name == NULL ? last : yaml_find(documents->items[at], "name");
        }
    }
    last = last == NULL ? NULL : reading_interpolate(reading, last);
    name = normalize_name(reading->arena, last == NULL ? "" : last->text);
    return name[0] != '\0' ? name : NULL;
}

static const struct yaml_node *read_project(struct reading *reading,
                                            const struct compose_request *request,
                                            struct reading_scope *given)
{
    const struct yaml_node *env_files =
        absolute_paths(reading, request->env_files, request->env_file_count);
    const struct yaml_node *paths = find_files(
        reading, absolute_paths(reading, request->files, request->file_count), env_files);
    if (reading->has_failed) {
        return NULL;
    }
    struct reading_scope *scope = arena_alloc(reading->arena, sizeof(*scope));
    scope->outer = given;
    collection_init(&scope->values, reading->arena, NULL);
    reading->scope = scope;
    reading->directory = parent_of(reading, paths->items[0]->text);
    reading->project_directory = reading->directory;
    /* Many files use ${PWD}, and assume that Compose runs in their directory. */
    collection_put_text(&scope->values, paths, "PWD",
                        request->has_fixed_directory ? FIXED_PATH_SCENARIO : reading->directory);
    load_scope(reading, env_files, scope);
    const char *name = project_name(reading, paths);
    if (request->is_unnamed != NULL) {
        *request->is_unnamed = name == NULL;
    }
    if (name == NULL) {
        name = normalize_name(reading->arena, strrchr(reading->directory, '/'));
        name = name[0] != '\0' ? name : "default";
    }
    collection_put_text(&given->values, paths, "COMPOSE_PROJECT_NAME", name);
    const struct yaml_node *project = load_project(reading, paths, NULL);
    if (reading->has_failed) {
        return NULL;
    }
    if (yaml_find(project, "services") == NULL) {
        const struct yaml_node file = {.place = {paths->items[0]->text, 0, 0}, .width = 1};
        return reading_fail(reading, &file, MISTAKE_MISSING_KEY,
                            "the Compose file has no 'services'");
    }
    project = reading_with(reading, project, "name", reading_string(reading, project, name));
    return reading_finish(reading, project, request);
}

const struct yaml_node *compose_read(const struct compose_request *request, struct arena *arena,
                                     struct diag *diag)
{
    ASSERT(request->file_count > 0);
    ASSERT(request->variables == NULL || request->variables->kind == YAML_MAPPING);
    char directory[PATH_MAX];
    if (host_view_getcwd(directory) == NULL) {
        diag_error(diag, (struct spec_place){0}, 1, MISTAKE_UNREADABLE_FILE,
                   "cannot find the current directory: %s", strerror(errno));
        return NULL;
    }
    struct collection used;
    struct reading_scope given = {.used = &used};
    struct reading reading = {.arena = arena,
                              .diag = diag,
                              .scope = &given,
                              .directory = directory,
                              .arena_start_bytes = arena->used_bytes};
    collection_init(&given.values, arena, request->variables);
    collection_init(&used, arena, NULL);
    collection_init(&reading.unset, arena, NULL);
    const struct yaml_node *project = read_project(&reading, request, &given);
    const uint32_t count = request->variables != NULL ? request->variables->count : 0;
    for (uint32_t i = 0; i < count && !reading.has_failed; i++) {
        const struct yaml_node *name = request->variables->keys[i];
        if (collection_find(&used, name->text) == NULL) {
            diag_warn(diag, name->place, name->width, MISTAKE_NO_EFFECT,
                      "the variable '%s' has no effect, because the Compose files do not use it",
                      name->text);
        }
    }
    return reading.has_failed ? NULL : project;
}
