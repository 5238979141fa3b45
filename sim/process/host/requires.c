/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds programs on the host, and handles the options `requires` and `programPath`. */
#include "sim/process/host/requires.h"

#include "models/models.h"
#include "sim/base/host_view.h"
#include "sim/process/host/container.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

static bool is_program(const char *path)
{
    struct stat status;
    const char *real = host_view_examine(path);
    return access(real, X_OK) == 0 && stat(real, &status) == 0 && S_ISREG(status.st_mode);
}

static bool find_in_path(const char *directories, const char *name, char path[PATH_SIZE])
{
    for (const char *directory = directories; directory != NULL && *directory != '\0';) {
        const int size = (int)strcspn(directory, ":");
        const int length = snprintf(path, PATH_SIZE, "%.*s/%s", size, directory, name);
        if (directory[0] == '/' && length < PATH_SIZE && is_program(path)) {
            return true;
        }
        directory += size + (directory[size] == ':' ? 1 : 0);
    }
    return false;
}

/* Debian keeps PostgreSQL's server programs outside PATH. The newest version wins. */
static bool find_in_postgresql(const char *name, char path[PATH_SIZE])
{
    bool is_found = false;
    for (int version = 99; version >= 10 && !is_found; version--) {
        char directory[48];
        (void)snprintf(directory, sizeof(directory), "/usr/lib/postgresql/%d/bin", version);
        is_found = find_in_path(directory, name, path);
    }
    return is_found;
}

/* `make servers` unpacks servers into build/servers, and squall is in build/release. */
static bool find_in_build(const char *name, char path[PATH_SIZE])
{
    char relative[PATH_SIZE + 32];
    char directory[PATH_SIZE];
    const char *own = launch_own_directory();
    if (own == NULL) {
        return false;
    }
    snprintf(relative, sizeof(relative), "%s/../servers/bin", own);
    return host_view_realpath(relative, directory) != NULL && find_in_path(directory, name, path);
}

static bool find_in_program_path(const struct sq_value *options, const char *name,
                                 char path[PATH_SIZE])
{
    const char *directory = options[OPTION_PROGRAM_PATH].text;
    for (int64_t i = 0; i < options[OPTION_PROGRAM_PATH].number; i++) {
        if (find_in_path(directory, name, path)) {
            return true;
        }
        directory = next_text(directory);
    }
    return false;
}

/* The user's PATH comes after the system directories, because it often begins with the wrapper
 * scripts of version managers. */
bool requires_find_program(const struct sq_value *options, const char *name, char path[PATH_SIZE])
{
    if (strchr(name, '/') != NULL) {
        return snprintf(path, PATH_SIZE, "%s", name) < PATH_SIZE && is_program(path);
    }
    return find_in_program_path(options, name, path) ||
           find_in_path(MODELS_SYSTEM_PATH, name, path) ||
           find_in_path(host_view_value(HOST_SEARCH_PATH, getenv("PATH")), name, path) ||
           find_in_postgresql(name, path) || find_in_build(name, path);
}

uint64_t requires_hash(const struct sq_value *options, uint64_t hash)
{
    char path[PATH_SIZE];
    const char *name = options[OPTION_REQUIRES].text;
    for (int64_t i = 0; i < options[OPTION_REQUIRES].number; i += 2) {
        hash = requires_find_program(options, name, path) ? elf_deps_hash(path, hash) : hash;
        name = next_text(next_text(name));
    }
    return hash;
}

/* Appends the directory of a file, unless the list has it or is full. */
static void add_directory(char list[PATH_SIZE], const char *file)
{
    const size_t length = (size_t)(strrchr(file, '/') - file);
    const size_t used = strlen(list);
    for (const char *entry = list; *entry != '\0';) {
        const size_t size = strcspn(entry, ":");
        if (size == length && memcmp(entry, file, length) == 0) {
            return;
        }
        entry += size + (entry[size] == ':' ? 1 : 0);
    }
    if (used + 1 + length < PATH_SIZE) {
        snprintf(list + used, PATH_SIZE - used, ":%.*s", (int)length, file);
    }
}

void requires_search_path(const struct sq_value *options, char list[PATH_SIZE])
{
    char path[PATH_SIZE];
    char target[PATH_SIZE];
    const char *name = options[OPTION_PROGRAM_PATH].text;
    list[0] = '\0';
    for (int64_t i = 0; i < options[OPTION_PROGRAM_PATH].number; i++, name = next_text(name)) {
        snprintf(list + strlen(list), PATH_SIZE - strlen(list), "%s:", name);
    }
    snprintf(list + strlen(list), PATH_SIZE - strlen(list), "%s", MODELS_SYSTEM_PATH);
    name = options[OPTION_REQUIRES].text;
    for (int64_t i = 0; i < options[OPTION_REQUIRES].number; i += 2) {
        if (strchr(name, '/') == NULL && requires_find_program(options, name, path)) {
            add_directory(list, path);
            /* A link to a server: its tools are in the same directory. */
            if (host_view_realpath(path, target) != NULL) {
                add_directory(list, target);
            }
        }
        name = next_text(next_text(name));
    }
}

/* The variable PATH of the option `environment`, or NULL. */
static const char *own_search_path(const struct sq_value *options)
{
    const char *name = options[OPTION_ENVIRONMENT].text;
    for (int64_t i = 0; i < options[OPTION_ENVIRONMENT].number; i += 2) {
        if (strcmp(name, "PATH") == 0) {
            return next_text(name);
        }
        name = next_text(next_text(name));
    }
    return NULL;
}

static bool is_started_directly(const struct sq_value *options, const char *name)
{
    return options[OPTION_COMMAND].number > 0 && strcmp(options[OPTION_COMMAND].text, name) == 0;
}

static void resolve(const struct sq_value *options, struct models_program *program,
                    char path[PATH_SIZE])
{
    const char *name = program->name;
    const bool is_required = program->to_install != NULL;
    const bool is_name = strchr(name, '/') == NULL;
    if (is_required && name[0] == '/') {
        program->is_selected = true;
        program->path = access(host_view_examine(name), R_OK) == 0 ? name : "";
        return;
    }
    /* A script finds a required program in the node's PATH, which `environment` can replace. */
    const bool is_for_script = is_required && !is_started_directly(options, name);
    const bool is_selected =
        is_name && (find_in_program_path(options, name, path) ||
                    (is_for_script && find_in_path(own_search_path(options), name, path)));
    program->is_selected = is_selected || !is_name;
    program->path = is_selected || requires_find_program(options, name, path) ? path : "";
}

void models_list_programs(const struct sq_value *values,
                          void (*on_program)(void *context, const struct models_program *program),
                          void *context)
{
    static const enum process_option commands[] = {OPTION_COMMAND, OPTION_UPGRADE, OPTION_SETUP};
    char path[PATH_SIZE];
    const char *name = values[OPTION_REQUIRES].text;
    if (container_has_image(values)) {
        return;
    }
    for (int64_t i = 0; i < values[OPTION_REQUIRES].number; i += 2) {
        struct models_program program = {.name = name, .to_install = next_text(name)};
        resolve(values, &program, path);
        on_program(context, &program);
        name = next_text(next_text(name));
    }
    for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
        if (values[commands[i]].number > 0) {
            struct models_program program = {.name = values[commands[i]].text};
            resolve(values, &program, path);
            on_program(context, &program);
        }
    }
}
