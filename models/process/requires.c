/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds programs on the host, and handles the option `requires`. */
#include "requires.h"

#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define SYSTEM_PATH "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

static bool is_program(const char *path)
{
    struct stat status;
    return access(path, X_OK) == 0 && stat(path, &status) == 0 && S_ISREG(status.st_mode);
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
    glob_t found;
    bool is_found = false;
    if (glob("/usr/lib/postgresql/[0-9][0-9]/bin", 0, NULL, &found) == 0) {
        for (size_t i = found.gl_pathc; i > 0 && !is_found; i--) {
            is_found = find_in_path(found.gl_pathv[i - 1], name, path);
        }
    }
    globfree(&found);
    return is_found;
}

/* `make servers` unpacks servers into build/servers, and squall is in build/release. */
static bool find_in_build(const char *name, char path[PATH_SIZE])
{
    char relative[PATH_SIZE + 32];
    char directory[PATH_SIZE];
    const char *library = launch_library();
    if (library == NULL) {
        return false;
    }
    const int length = (int)(strrchr(library, '/') - library);
    snprintf(relative, sizeof(relative), "%.*s/../servers/bin", length, library);
    return realpath(relative, directory) != NULL && find_in_path(directory, name, path);
}

/* The user's PATH comes after the system directories, because it often begins with the wrapper
 * scripts of version managers. */
bool requires_find_program(const char *name, char path[PATH_SIZE])
{
    if (strchr(name, '/') != NULL) {
        return snprintf(path, PATH_SIZE, "%s", name) < PATH_SIZE && is_program(path);
    }
    return find_in_path(SYSTEM_PATH, name, path) || find_in_path(getenv("PATH"), name, path) ||
           find_in_postgresql(name, path) || find_in_build(name, path);
}

const char *requires_refuse(const struct sq_value *required)
{
    static char reason[1024];
    char path[PATH_SIZE];
    const char *name = required->text;
    for (int64_t i = 0; i < required->number; i += 2, name = next_text(next_text(name))) {
        if (name[0] == '/' ? access(name, R_OK) != 0 : !requires_find_program(name, path)) {
            snprintf(reason, sizeof(reason), "requires: %.400s is not installed. Install %.400s",
                     name, next_text(name));
            return reason;
        }
    }
    return NULL;
}

uint64_t requires_hash(const struct sq_value *required, uint64_t hash)
{
    char path[PATH_SIZE];
    const char *name = required->text;
    for (int64_t i = 0; i < required->number; i += 2, name = next_text(next_text(name))) {
        hash = requires_find_program(name, path) ? elf_deps_hash(path, hash) : hash;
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

void requires_search_path(const struct sq_value *required, char list[PATH_SIZE])
{
    char path[PATH_SIZE];
    char target[PATH_SIZE];
    const char *name = required->text;
    snprintf(list, PATH_SIZE, "%s", SYSTEM_PATH);
    for (int64_t i = 0; i < required->number; i += 2, name = next_text(next_text(name))) {
        if (strchr(name, '/') == NULL && requires_find_program(name, path)) {
            add_directory(list, path);
            if (realpath(path, target) != NULL) { /* a link to a server: its tools are beside it */
                add_directory(list, target);
            }
        }
    }
}
