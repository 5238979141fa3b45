/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Python's caches of compiled modules (PEP 3147). Python uses a cache only if its header has the
 * modification time of the source file, and all files of the host appear to have one date.
 * Installed modules would therefore be compiled at every start, so the header gets that date too.
 * Other caches exist only if a user ran the program natively, so they are hidden. */
#include "sim/process/preload/core/fd.h"
#include "sim/process/preload/fs/file.h"
#include "sim/process/preload/fs/host_root.h"

#define CACHE_DIRECTORY "/__pycache__"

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
    return suffix != NULL && strcmp(suffix, ".pyc") == 0 && python_is_cache(path) &&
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
