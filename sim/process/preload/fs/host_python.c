/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Python's caches of compiled modules (PEP 3147). Python uses a cache only if its header has the
 * modification time of the source file, and all files of the host appear to have one date.
 * Installed modules would therefore be compiled at every start, so the header gets that date too.
 * Other caches exist only if a user ran the program natively, so they are hidden.
 *
 * Python also lists its script's directory for imports, and keeps the names. Each name moves later
 * objects, and so changes the order of sets. That listing therefore omits what cannot be imported.
 */
#include "sim/process/preload/core/fd.h"
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/fs/file.h"
#include "sim/process/preload/fs/host_root.h"

#define CACHE_DIRECTORY "/" PYTHON_CACHE_NAME
/* zipimport, the path hook and FileFinder each examine a directory before importlib lists it. */
#define IMPORT_STATS 3

static struct {
    bool is_known;
    char directory[FS_PATH_SIZE]; /* "": there is no script, or its directory has been opened */
    uint32_t stats;               /* of the directory, since the last one of another path */
} script;

struct cache_header {
    uint32_t magic;
    uint32_t flags; /* not 0: a hash of the source follows instead */
    uint32_t modified_s;
    uint32_t size;
};

/* Where CACHE_DIRECTORY begins if the path is that directory or an entry of it, else NULL. */
static const char *find_directory(const char *path)
{
    const char *directory = strstr(path, CACHE_DIRECTORY);
    const char *name = directory != NULL ? directory + strlen(CACHE_DIRECTORY) : NULL;
    return name != NULL && (name[0] == '\0' || (name[0] == '/' && strchr(name + 1, '/') == NULL))
               ? directory
               : NULL;
}

bool python_is_cache(const char *path)
{
    return find_directory(path) != NULL;
}

bool python_is_hidden(const char *path)
{
    const char *suffix = strrchr(path, '.');
    const char *directory = find_directory(path);
    return directory != NULL &&
           (strcmp(directory, CACHE_DIRECTORY) == 0 ||
            (suffix != NULL && strcmp(suffix, ".pyc") == 0)) &&
           !path_begins(path, "/usr/") && strstr(path, "/lib/python") == NULL &&
           strstr(path, "/lib64/python") == NULL && strstr(path, "-packages/") == NULL;
}

/* DIRECTORY/__pycache__/NAME.TAG.pyc belongs to DIRECTORY/NAME.py. */
static bool is_current(const char *path, const struct cache_header *header)
{
    char source[FS_PATH_SIZE];
    struct stat status;
    const char *directory = find_directory(path);
    SHM_ASSERT(directory != NULL);
    const char *name = directory + strlen(CACHE_DIRECTORY);
    char *end = mempcpy(source, path, (size_t)(directory - path));
    stpcpy(mempcpy(end, name, strcspn(name, ".")), ".py");
    return host_root_stat(source, &status, 0) == 0 &&
           (uint32_t)status.st_mtim.tv_sec == header->modified_s;
}

void python_redate(const char *path, long file)
{
    struct cache_header header;
    if (python_is_cache(path) &&
        REAL(SYS_pread64, file, ARG(&header), sizeof(header), 0) == sizeof(header) &&
        header.flags == 0 && is_current(path, &header)) {
        fd_hide_date(file, offsetof(struct cache_header, modified_s));
    }
}

/* Python's first stat(2) comes before it can change its arguments. */
static void find_script(void)
{
    const char *program = own_process()->program;
    const char *slash = strrchr(program, '/');
    if (strncmp(slash != NULL ? slash + 1 : program, "python", strlen("python")) != 0 ||
        RESIDENT->stack[0] == 0) {
        return;
    }
    const char *const *word = POINTER(const char *const, RESIDENT->stack + 2);
    while (*word != NULL && (*word)[0] == '-') {
        word++;
    }
    if (*word != NULL && strlen(*word) < FS_PATH_SIZE && fixed_path_split(*word).rest != NULL) {
        memcpy(script.directory, *word, (size_t)(strrchr(*word, '/') - *word));
    }
}

void python_on_stat(const char *path)
{
    if (!script.is_known) {
        script.is_known = true;
        find_script();
    }
    script.stats = strcmp(path, script.directory) == 0 ? script.stats + 1 : 0;
}

bool python_opens_for_import(const char *path)
{
    if (strcmp(path, script.directory) != 0) {
        return false;
    }
    script.directory[0] = '\0';
    return script.stats >= IMPORT_STATS;
}

bool python_may_import(const char *name, mode_t mode)
{
    const char *suffix = strrchr(name, '.');
    if (suffix == NULL) {
        return !S_ISREG(mode);
    }
    return name[0] != '.' && (strcmp(suffix, ".py") == 0 || strcmp(suffix, ".pyc") == 0 ||
                              strcmp(suffix, ".so") == 0);
}
