/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A container has no fixed paths, and its member `paths` stays empty. */
#include "sim/process/host/paths.h"

#include "sim/base/host_view.h"
#include "sim/host/program/program.h"

#include <stdio.h>

#define RESTORED_SIZE 65536
#define WORD_ENDS     " \t\"'`:;,()[]<>"

static_assert(PATH_SIZE == ROOTED_PATH_SIZE, "a result fits a caller's buffer");

/* `make servers` unpacks servers into build/servers, and squall is in build/release. */
static void find_servers(char directory[PATH_SIZE])
{
    char relative[PATH_SIZE + 16];
    const char *own = launch_own_directory();
    const bool has_own = own != NULL && own[0] != '\0';
    (void)snprintf(relative, sizeof(relative), "%s/../servers", has_own ? own : "");
    (void)host_view_directory(has_own ? relative : NULL, directory);
}

void paths_begin(struct process *process)
{
    const struct spec_paths *own = program_paths(process->env);
    struct shm_paths *paths = &process->shm->paths;
    if (process->shm->has_image) {
        return;
    }
    (void)snprintf(paths->scenario, PATH_SIZE, "%s", own->directory);
    find_servers(paths->servers);
    paths->umask = own->umask;
    for (uint32_t level = 1; level <= FIXED_PATH_LEVELS; level++) {
        char parent[PATH_SIZE];
        struct stat status = {.st_ino = 0};
        fixed_path_join(paths->scenario, fixed_path_parent(paths->scenario, level), "", parent);
        (void)stat(host_view_probe(parent), &status);
        paths->parent[level - 1].device = status.st_dev;
        paths->parent[level - 1].inode = status.st_ino;
    }
}

/* The relative path of the options that names a file or its directory, as in `programPath`. */
static const struct spec_path *find_entry(const struct process *process, const char *path)
{
    const struct spec_paths *paths = program_paths(process->env);
    for (uint32_t i = 0; i < paths->count; i++) {
        const struct spec_path *entry = &paths->items[i];
        const char *rest = fixed_path_below(entry->real, strlen(entry->real), path);
        if (rest != NULL && strrchr(path, '/') <= rest) {
            return entry;
        }
    }
    return NULL;
}

const char *paths_show_file(const struct process *process, const char *path, char out[PATH_SIZE])
{
    const struct spec_path *entry = find_entry(process, path);
    return entry != NULL ? fixed_path_join(entry->fixed, strlen(entry->fixed),
                                           path + strlen(entry->real), out)
                         : fixed_path_of_server(process->shm->paths.servers, path, out);
}

const char *paths_show_target(const struct process *process, const char *path, char out[PATH_SIZE])
{
    struct shm_paths *paths = &process->shm->paths;
    if (find_entry(process, path) != NULL) {
        shm_paths_reach(paths, host_view_follow(paths->scenario, path, out));
    }
    return host_view_realpath(path, out) != NULL ? shm_paths_show(paths, out, out) : NULL;
}

const char *paths_show_input(const struct process *process, const char *path, char out[PATH_SIZE])
{
    const char *name =
        shm_paths_show(&process->shm->paths, paths_show_file(process, path, out), out);
    return fixed_path_split(name).rest != NULL ? name : path;
}

const char *paths_to_host(const struct shm *shm, const char *path, char out[PATH_SIZE])
{
    return shm->has_image ? path : fixed_path_to_host(shm_paths_roots(&shm->paths), path, out);
}

/* Appends what fits, escaped as the line is. The text may already have such escapes. */
static size_t append(char out[RESTORED_SIZE], size_t used, const char *text, size_t size)
{
    const size_t room = (RESTORED_SIZE - 1 - used) / (PROGRAM_ESCAPED_SIZE(1) - 1);
    program_escape(text, size < room ? size : room, out + used);
    return used + strlen(out + used);
}

const char *paths_restore(const struct process *process, const char *line)
{
    static char restored[RESTORED_SIZE];
    const bool has_any =
        strstr(line, FIXED_PATH_TOP) != NULL || strstr(line, FIXED_PATH_SERVERS) != NULL;
    if (!has_any || strlen(line) > RESTORED_SIZE / 8 || process->shm == NULL) {
        return line;
    }
    size_t used = 0;
    for (const char *at = strstr(line, FIXED_PATH_PREFIX); at != NULL;
         at = strstr(line, FIXED_PATH_PREFIX)) {
        char word[PATH_SIZE];
        const size_t size = strcspn(at, WORD_ENDS);
        (void)snprintf(word, sizeof(word), "%.*s", (int)size, at);
        paths_to_host(process->shm, word, word);
        used = append(restored, used, line, (size_t)(at - line));
        used = append(restored, used, word, strlen(word));
        line = at + strnlen(at, size < PATH_SIZE ? size : PATH_SIZE - 1);
    }
    append(restored, used, line, strlen(line));
    return restored;
}
