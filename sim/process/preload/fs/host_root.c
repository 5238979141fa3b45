/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The links of a bundle keep their absolute targets, so the host's kernel must follow none. */
#include "sim/process/preload/fs/host_root.h"

#include "sim/base/rooted_path.h"
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/fs/file.h"

#include <fcntl.h>

static_assert(ROOTED_PATH_SIZE == FS_PATH_SIZE, "a result fits a caller's buffer");

static long read_link(void *, const char *path, char *target, size_t size)
{
    return REAL(SYS_readlinkat, AT_FDCWD, ARG(path), ARG(target), (long)size);
}

static const char *resolve(const char *text, bool follows, char real[FS_PATH_SIZE])
{
    char room[FS_PATH_SIZE];
    const char *rest =
        rooted_path_resolve(&(struct rooted_lookup){shm->host_root, follows, read_link, NULL},
                            host_root_plain(text, room), real, room);
    const char *name = rooted_path_inside(shm->host_root, real);
    const size_t length = strlen(name);
    if ((path_is_of_kernel(name) || mount_after(name, "dev") != NULL) &&
        strstr(rest, "..") == NULL && length + strlen(rest) < FS_PATH_SIZE) {
        stpcpy((char *)memmove(real, name, length + 1) + length, rest);
    }
    return real;
}

const char *host_root_locate(const char *text, bool follows, char real[FS_PATH_SIZE])
{
    return shm->host_root[0] != '\0' ? resolve(text, follows, real) : host_root_plain(text, real);
}

long host_root_stat(const char *text, struct stat *status, long flags)
{
    char room[FS_PATH_SIZE];
    const char *real = host_root_locate(text, (flags & AT_SYMLINK_NOFOLLOW) == 0, room);
    return REAL(SYS_newfstatat, AT_FDCWD, ARG(real), ARG(status), flags);
}

const char *host_root_plain(const char *text, char room[FS_PATH_SIZE])
{
    return fixed_path_to_host(shm_paths_roots(&shm->paths), text, room);
}

void host_root_input(const char *text, bool is_listed)
{
    char room[FS_PATH_SIZE];
    outbox_input(fixed_path_split(text).rest != NULL ? text : host_root_plain(text, room),
                 is_listed);
}

void host_root_reach(const char *text, bool follows)
{
    char real[FS_PATH_SIZE];
    char room[FS_PATH_SIZE];
    const struct rooted_lookup lookup = {shm->host_root, follows, read_link, NULL};
    if (fixed_path_split(text).rest != NULL) {
        shm_paths_reach(&shm->paths, fixed_path_follow(&lookup, shm->paths.scenario,
                                                       host_root_plain(text, room), real, room));
    }
}

const char *host_root_name(const char *real, char room[FS_PATH_SIZE])
{
    return shm_paths_show(&shm->paths, rooted_path_inside(shm->host_root, real), room);
}

long host_root_rename(char name[FS_PATH_SIZE], long length)
{
    SHM_ASSERT(length < FS_PATH_SIZE);
    name[length > 0 ? length : 0] = '\0';
    const char *inside = host_root_name(name, name);
    return length <= 0 ? length : (long)strlen(memmove(name, inside, strlen(inside) + 1));
}
