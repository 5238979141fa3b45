/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds programs on the host, and handles the options `requires` and `programPath`. */
#include "sim/process/host/requires.h"

#include "models/models.h"
#include "sim/base/host_view.h"
#include "sim/process/host/paths.h"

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

static bool find_in_program_path(const struct spec_program *options, const char *name,
                                 char path[PATH_SIZE])
{
    for (uint32_t i = 0; i < options->program_path.count; i++) {
        if (find_in_path(options->program_path.items[i], name, path)) {
            return true;
        }
    }
    return false;
}

/* The user's PATH comes after the system directories, because it often begins with the wrapper
 * scripts of version managers. */
bool requires_find_program(const struct spec_program *options, const char *name,
                           char path[PATH_SIZE])
{
    if (strchr(name, '/') != NULL) {
        return snprintf(path, PATH_SIZE, "%s", name) < PATH_SIZE && is_program(path);
    }
    return find_in_program_path(options, name, path) ||
           find_in_path(MODELS_SYSTEM_PATH, name, path) ||
           find_in_path(host_view_value(HOST_SEARCH_PATH, getenv("PATH")), name, path) ||
           find_in_postgresql(name, path) || find_in_build(name, path);
}

uint64_t requires_hash(const struct spec_program *options, uint64_t hash)
{
    char path[PATH_SIZE];
    for (uint32_t i = 0; i < options->required.count; i++) {
        const char *name = options->required.items[i].name;
        hash = requires_find_program(options, name, path) ? elf_deps_hash(path, hash) : hash;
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

void requires_search_path(const struct process *process, char list[PATH_SIZE])
{
    const struct spec_program *options = program_options(process->env);
    const struct spec_paths *paths = program_paths(process->env);
    char path[PATH_SIZE];
    char target[PATH_SIZE];
    list[0] = '\0';
    for (uint32_t i = 0; i < options->program_path.count; i++) {
        snprintf(list + strlen(list), PATH_SIZE - strlen(list),
                 "%s:", spec_paths_show(paths, options->program_path.items[i]));
    }
    snprintf(list + strlen(list), PATH_SIZE - strlen(list), "%s", MODELS_SYSTEM_PATH);
    for (uint32_t i = 0; i < options->required.count; i++) {
        const char *name = options->required.items[i].name;
        if (strchr(name, '/') == NULL && requires_find_program(options, name, path)) {
            add_directory(list, paths_show_file(process, path, target));
            /* A link to a server: its tools are in the same directory. */
            if (paths_show_target(process, path, target) != NULL) {
                add_directory(list, target);
            }
        }
    }
}

static bool is_started_directly(const struct spec_program *options, const char *name)
{
    return options->command.count > 0 && strcmp(options->command.items[0], name) == 0;
}

static void resolve(const struct spec_program *options, struct models_program *program,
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
                    (is_for_script &&
                     find_in_path(spec_find_entry(options->environment, "PATH"), name, path)));
    program->is_selected = is_selected || !is_name;
    program->path = is_selected || requires_find_program(options, name, path) ? path : "";
}

void models_list_programs(const struct spec_program *options,
                          void (*on_program)(void *context, const struct models_program *program),
                          void *context)
{
    const struct spec_texts commands[] = {options->command, options->upgrade, options->setup};
    char path[PATH_SIZE];
    if (spec_has_image(options)) {
        return;
    }
    for (uint32_t i = 0; i < options->required.count; i++) {
        const struct spec_entry *entry = &options->required.items[i];
        struct models_program program = {.name = entry->name, .to_install = entry->text};
        resolve(options, &program, path);
        on_program(context, &program);
    }
    for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
        if (commands[i].count > 0) {
            struct models_program program = {.name = commands[i].items[0]};
            resolve(options, &program, path);
            on_program(context, &program);
        }
    }
}
