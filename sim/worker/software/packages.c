/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Any directory above a file can be the root of a dpkg database or of a conda environment. This
 * covers the host's own packages, and those that `make servers` unpacks. The format of rpm's
 * database is private, so rpm is asked about the remaining files. */
#include "sim/worker/software/packages.h"

#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/vec.h"

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define RPM_PROGRAM "/usr/bin/rpm"

struct lookup {
    struct package_file *files;
    uint32_t count;
    struct arena *arena;
    struct map index;    /* hash of a real path -> the first file that has it */
    struct map claimed;  /* indexes of the files that a package lists */
    struct map searched; /* hashes of directories */
    bool *has_ending;    /* by ending_of, for the real paths */
    char *line;          /* for getline */
    size_t line_size;
};

struct package {
    const char *name;
    const char *version;
    time_t installed_s;
};

/* The two bytes before `end`. */
static uint16_t ending_of(const char *end)
{
    return (uint16_t)(((uint8_t)end[-2] << 8) | (uint8_t)end[-1]);
}

static bool read_line(struct lookup *lookup, FILE *file)
{
    if (file == NULL || getline(&lookup->line, &lookup->line_size, file) < 0) {
        return false;
    }
    lookup->line[strcspn(lookup->line, "\n")] = '\0';
    return true;
}

static void close_file(FILE *file)
{
    if (file != NULL) {
        (void)fclose(file);
    }
}

/* The package lists the path DIRECTORY followed by `rest`. */
static void claim(struct lookup *lookup, const char *directory, const char *rest,
                  const struct package *package)
{
    char path[PATH_MAX];
    struct stat status;
    if (strlen(directory) + strlen(rest) >= sizeof(path)) {
        return;
    }
    memcpy(stpcpy(path, directory), rest, strlen(rest) + 1);
    const uint64_t *index = map_find(&lookup->index, hash_text(path));
    if (index == NULL || stat(path, &status) != 0) {
        return;
    }
    struct package_file *file = &lookup->files[*index];
    const bool is_shared =
        map_find(&lookup->claimed, *index) != NULL && strcmp(file->package, package->name) != 0;
    const bool is_replaced = S_ISREG(status.st_mode) && status.st_mtime > package->installed_s;
    map_put(&lookup->claimed, *index, 0);
    file->package = is_shared || is_replaced ? "" : arena_strdup(lookup->arena, package->name);
    file->version = is_shared || is_replaced ? "" : arena_strdup(lookup->arena, package->version);
}

/* Opens the next file of a directory whose name has the suffix. `package` gets the name without
 * the suffix, and the file's time. NULL: there is no further file. */
static FILE *open_next(struct lookup *lookup, DIR *directory, const char *suffix,
                       struct package *package)
{
    for (const struct dirent *entry = directory != NULL ? readdir(directory) : NULL; entry != NULL;
         entry = readdir(directory)) {
        const char *dot = strrchr(entry->d_name, '.');
        struct stat status;
        if (dot != NULL && strcmp(dot, suffix) == 0 &&
            fstatat(dirfd(directory), entry->d_name, &status, 0) == 0 && S_ISREG(status.st_mode)) {
            FILE *file = fdopen(openat(dirfd(directory), entry->d_name, O_RDONLY | O_CLOEXEC), "r");
            *package = (struct package){
                arena_strndup(lookup->arena, entry->d_name, (size_t)(dot - entry->d_name)), "",
                status.st_mtime};
            if (file != NULL) {
                return file;
            }
        }
    }
    return NULL;
}

/* ---------------------------------------------------------------------------------------- dpkg */

/* Fills `versions`: hash of a package's name -> index in `texts`. */
static void read_dpkg_status(struct lookup *lookup, const char *root, struct map *versions,
                             struct vec *texts)
{
    FILE *file = fopen(arena_printf(lookup->arena, "%s/var/lib/dpkg/status", root), "re");
    uint64_t name = 0;
    while (read_line(lookup, file)) {
        if (strncmp(lookup->line, "Package: ", strlen("Package: ")) == 0) {
            name = hash_text(lookup->line + strlen("Package: "));
        } else if (strncmp(lookup->line, "Version: ", strlen("Version: ")) == 0) {
            const char *version = arena_strdup(lookup->arena, lookup->line + strlen("Version: "));
            map_put(versions, name, texts->count);
            vec_append(texts, (const void *)&version);
        }
    }
    close_file(file);
}

/* A host lists over 100,000 paths. The last two bytes of a line rule out nearly all of them. */
static void read_dpkg_list(struct lookup *lookup, FILE *list, const char *root,
                           const struct package *package)
{
    if (getdelim(&lookup->line, &lookup->line_size, '\0', list) <= 0) {
        return;
    }
    char *rest = lookup->line;
    /* NOLINTNEXTLINE(clang-analyzer-unix.Malloc): the lookup frees its line at its end */
    for (char *path = rest; rest != NULL; path = rest) {
        char *end = strchrnul(path, '\n');
        rest = *end != '\0' ? end + 1 : NULL;
        *end = '\0';
        if (end - path < 2 || !lookup->has_ending[ending_of(end)]) {
            continue;
        }
        claim(lookup, root, path, package);
        /* These directories are links into /usr, and older packages still list them. */
        if (strncmp(path, "/bin/", 5) == 0 || strncmp(path, "/sbin/", 6) == 0 ||
            strncmp(path, "/lib", 4) == 0) {
            claim(lookup, arena_printf(lookup->arena, "%s/usr", root), path, package);
        }
    }
}

static void search_dpkg(struct lookup *lookup, const char *root)
{
    DIR *directory = opendir(arena_printf(lookup->arena, "%s/var/lib/dpkg/info", root));
    if (directory == NULL) {
        return;
    }
    struct package package;
    struct map versions;
    struct vec texts; /* const char * */
    map_init(&versions);
    vec_init(&texts, sizeof(const char *), UINT32_MAX);
    read_dpkg_status(lookup, root, &versions, &texts);
    for (FILE *list = open_next(lookup, directory, ".list", &package); list != NULL;
         list = open_next(lookup, directory, ".list", &package)) {
        /* The name may end in an architecture, as in libc6:amd64. */
        package.name = arena_strndup(lookup->arena, package.name, strcspn(package.name, ":"));
        const uint64_t *index = map_find(&versions, hash_text(package.name));
        package.version = index != NULL ? *(const char **)vec_at(&texts, (uint32_t)*index) : "";
        read_dpkg_list(lookup, list, root, &package);
        close_file(list);
    }
    vec_release(&texts);
    map_release(&versions);
    closedir(directory);
}

/* --------------------------------------------------------------------------------------- conda */

/* Splits NAME-VERSION-BUILD. Only the name can contain a hyphen. */
static bool split_conda_name(struct package *package, struct arena *arena)
{
    char *name = arena_strdup(arena, package->name);
    char *hyphen = NULL;
    for (uint32_t i = 0; i < 2; i++) {
        hyphen = strrchr(name, '-');
        if (hyphen == NULL) {
            return false;
        }
        *hyphen = '\0';
    }
    package->name = name;
    package->version = hyphen + 1;
    return true;
}

/* Claims the strings of the JSON array "files", which are relative to the environment. */
static void read_conda_record(struct lookup *lookup, FILE *record, const char *prefix,
                              const struct package *package)
{
    bool is_string = false;
    bool is_in_files = false;
    while (getdelim(&lookup->line, &lookup->line_size, '"', record) > 0) {
        lookup->line[strcspn(lookup->line, "\"")] = '\0';
        if (is_in_files && is_string) {
            claim(lookup, prefix, lookup->line, package);
        } else if (is_in_files && strchr(lookup->line, ']') != NULL) {
            return;
        } else if (!is_in_files && strcmp(lookup->line, "files") == 0) {
            is_in_files = true;
            is_string = true;
        }
        is_string = !is_string;
    }
}

static void search_conda(struct lookup *lookup, const char *root)
{
    DIR *directory = opendir(arena_printf(lookup->arena, "%s/conda-meta", root));
    if (directory == NULL) {
        return;
    }
    const char *prefix = arena_printf(lookup->arena, "%s/", root);
    struct package package;
    for (FILE *record = open_next(lookup, directory, ".json", &package); record != NULL;
         record = open_next(lookup, directory, ".json", &package)) {
        if (split_conda_name(&package, lookup->arena)) {
            read_conda_record(lookup, record, prefix, &package);
        }
        close_file(record);
    }
    closedir(directory);
}

/* ----------------------------------------------------------------------------------------- rpm */

/* Each line is "NAME VERSION TIME PATH". */
static void read_rpm_output(struct lookup *lookup, FILE *output)
{
    while (read_line(lookup, output)) {
        char *rest = lookup->line;
        struct package package = {.name = strsep(&rest, " ")};
        package.version = strsep(&rest, " ");
        const char *time = strsep(&rest, " ");
        if (rest != NULL && rest[0] == '/') {
            package.installed_s = (time_t)strtoll(time, NULL, 10);
            claim(lookup, "", rest, &package);
            claim(lookup, "/usr", rest, &package);
        }
    }
}

static void search_rpm(struct lookup *lookup)
{
    static const char *const command[] = {
        RPM_PROGRAM, "--query", "--file", "--queryformat",
        "[%{=NAME} %{=VERSION}-%{=RELEASE} %{=INSTALLTIME} %{FILENAMES}\\n]"};
    char **words = (char **)arena_alloc_array(
        lookup->arena, ARRAY_COUNT(command) + lookup->count + 1, sizeof(*words));
    uint32_t count = 0;
    for (; count < ARRAY_COUNT(command); count++) {
        words[count] = arena_strdup(lookup->arena, command[count]);
    }
    const struct map_entry *entry = NULL;
    for (uint32_t at = 0; (entry = map_next(&lookup->index, &at)) != NULL;) {
        if (map_find(&lookup->claimed, entry->value) == NULL) {
            words[count++] = arena_strdup(lookup->arena, lookup->files[entry->value].real_path);
        }
    }
    int ends[2];
    if (count == ARRAY_COUNT(command) || access(RPM_PROGRAM, X_OK) != 0 ||
        pipe2(ends, O_CLOEXEC) != 0) {
        return;
    }
    pid_t pid = 0;
    posix_spawn_file_actions_t actions;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO);
    posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, "/dev/null", O_WRONLY, 0);
    const bool is_started = posix_spawn(&pid, RPM_PROGRAM, &actions, NULL, words, environ) == 0;
    posix_spawn_file_actions_destroy(&actions);
    close(ends[1]);
    FILE *output = fdopen(ends[0], "r");
    ASSERT(output != NULL);
    read_rpm_output(lookup, output);
    close_file(output);
    if (is_started) {
        (void)waitpid(pid, NULL, 0);
    }
}

/* -------------------------------------------------------------------------------------- lookup */

/* Searches the directories above a file, from the nearest, until a package lists the file. */
static void search_above(struct lookup *lookup, uint32_t index)
{
    char *directory = arena_strdup(lookup->arena, lookup->files[index].real_path);
    for (char *slash = strrchr(directory, '/');
         slash != NULL && map_find(&lookup->claimed, index) == NULL;
         slash = strrchr(directory, '/')) {
        *slash = '\0';
        if (map_find(&lookup->searched, hash_text(directory)) == NULL) {
            map_put(&lookup->searched, hash_text(directory), 0);
            /* NOLINTNEXTLINE(clang-analyzer-unix.Malloc): the lookup frees its line at its end */
            search_conda(lookup, directory);
            search_dpkg(lookup, directory);
        }
    }
}

void packages_find(struct package_file *files, uint32_t count, struct arena *arena)
{
    struct lookup lookup = {.files = files, .count = count, .arena = arena};
    lookup.has_ending = arena_alloc_array(arena, UINT16_MAX + 1, sizeof(bool));
    map_init(&lookup.index);
    map_init(&lookup.claimed);
    map_init(&lookup.searched);
    for (uint32_t i = 0; i < count; i++) {
        char path[PATH_MAX];
        const bool exists = realpath(files[i].path, path) != NULL;
        files[i] =
            (struct package_file){files[i].path, exists ? arena_strdup(arena, path) : "", "", ""};
        if (exists && map_find(&lookup.index, hash_text(path)) == NULL) {
            map_put(&lookup.index, hash_text(path), i);
        }
        if (exists && strlen(path) >= 2) {
            lookup.has_ending[ending_of(path + strlen(path))] = true;
        }
    }
    const struct map_entry *entry = NULL;
    for (uint32_t at = 0; (entry = map_next(&lookup.index, &at)) != NULL;) {
        search_above(&lookup, (uint32_t)entry->value);
    }
    /* On a Debian system rpm has no packages, and would create a database in the user's home. */
    if (access("/etc/debian_version", F_OK) != 0) {
        search_rpm(&lookup);
    }
    for (uint32_t i = 0; i < count; i++) {
        const uint64_t *first = map_find(&lookup.index, hash_text(files[i].real_path));
        if (first != NULL) {
            files[i].package = files[*first].package;
            files[i].version = files[*first].version;
        }
    }
    free(lookup.line);
    map_release(&lookup.searched);
    map_release(&lookup.claimed);
    map_release(&lookup.index);
}
