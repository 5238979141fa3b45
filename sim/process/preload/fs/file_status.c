/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Calls that read metadata, of the node's files and of the host's. */
#include "sim/process/preload/fs/exec.h"
#include "sim/process/preload/fs/system_file.h"

#include <dirent.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#define LOOKUP_FLAGS    (AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH)
#define STAT_FLAGS      (LOOKUP_FLAGS | AT_NO_AUTOMOUNT | AT_STATX_SYNC_TYPE)
#define LINK_INODE      2         /* system files have odd numbers */
#define HOST_BLOCKS     (1 << 20) /* free blocks that statfs(2) reports for the host */
#define FLAGS_ARE_VALID 0x20      /* ST_VALID of the kernel */

/* ---------------------------------------------------------------------------------------- stat */

static long stat_path(struct path *path, long flags, struct stat *status)
{
    const long error =
        path_call(path, (struct fs_call){.op = FS_STAT, .flags = (uint32_t)flags & LOOKUP_FLAGS});
    if (error == 0) {
        memcpy(status, file_data(), sizeof(*status));
    }
    if (error != FS_OUTSIDE) {
        return error;
    }
    return path->place == PATH_HOST ? host_stat(path, flags, status)
                                    : fd_stat(fd_peek(path->descriptor), status);
}

/* True for a path such as /proc/self/fd/3 or /dev/stdout that names a simulated descriptor. */
static bool is_descriptor_link(const struct path *path)
{
    return path->text == NULL && path->given[0] != '\0';
}

long sys_newfstatat(const long *arg)
{
    struct path path;
    struct stat *status = POINTER(struct stat, arg[2]);
    long error = ((uint32_t)arg[3] & ~(uint32_t)STAT_FLAGS) != 0
                     ? -EINVAL
                     : path_at(&path, arg[0], POINTER(const char, arg[1]), arg[3]);
    error = error != 0 ? error : stat_path(&path, arg[3], status);
    if (error == 0 && (arg[3] & AT_SYMLINK_NOFOLLOW) != 0 &&
        (exec_link_target(path.given) != NULL ||
         (is_descriptor_link(&path) &&
          (path.place == PATH_NODE || status->st_dev == SYSTEM_DEVICE)))) {
        status->st_dev = SYSTEM_DEVICE;
        status->st_ino = LINK_INODE;
        status->st_mode = S_IFLNK | S_IRWXU;
    }
    return error;
}

long sys_stat(const long *arg)
{
    return sys_newfstatat((const long[]){AT_FDCWD, arg[0], arg[1], 0});
}

long sys_lstat(const long *arg)
{
    return sys_newfstatat((const long[]){AT_FDCWD, arg[0], arg[1], AT_SYMLINK_NOFOLLOW});
}

long sys_fstat(const long *arg)
{
    return (int)arg[0] < 0 ? -EBADF
                           : sys_newfstatat((const long[]){arg[0], 0, arg[1], AT_EMPTY_PATH});
}

static struct statx_timestamp timestamp_of(struct timespec time)
{
    return (struct statx_timestamp){.tv_sec = time.tv_sec, .tv_nsec = (uint32_t)time.tv_nsec};
}

long sys_statx(const long *arg)
{
    struct stat status = {0};
    const long error = sys_newfstatat((const long[]){arg[0], arg[1], ARG(&status), arg[2]});
    if (error != 0 || arg[4] == 0) {
        return error != 0 ? error : -EFAULT;
    }
    *POINTER(struct statx, arg[4]) = (struct statx){.stx_mask = STATX_BASIC_STATS,
                                                    .stx_blksize = (uint32_t)status.st_blksize,
                                                    .stx_nlink = (uint32_t)status.st_nlink,
                                                    .stx_uid = status.st_uid,
                                                    .stx_gid = status.st_gid,
                                                    .stx_mode = (uint16_t)status.st_mode,
                                                    .stx_ino = status.st_ino,
                                                    .stx_size = (uint64_t)status.st_size,
                                                    .stx_blocks = (uint64_t)status.st_blocks,
                                                    .stx_atime = timestamp_of(status.st_atim),
                                                    .stx_ctime = timestamp_of(status.st_ctim),
                                                    .stx_mtime = timestamp_of(status.st_mtim),
                                                    .stx_rdev_major = major(status.st_rdev),
                                                    .stx_rdev_minor = minor(status.st_rdev),
                                                    .stx_dev_major = major(status.st_dev),
                                                    .stx_dev_minor = minor(status.st_dev)};
    return 0;
}

/* The free space and type of the host's file systems vary, so they are fixed. */
static long stat_file_system(struct path *path, struct statfs *result)
{
    struct stat status;
    long error = path_call(path, (struct fs_call){.op = FS_STATFS});
    if (error == 0) {
        memcpy(result, file_data(), sizeof(*result));
    } else if (error == FS_OUTSIDE && (error = stat_path(path, 0, &status)) == 0) {
        *result = (struct statfs){.f_type = status.st_dev == SYSTEM_DEVICE ? PROC_SUPER_MAGIC
                                                                           : EXT4_SUPER_MAGIC,
                                  .f_bsize = SHM_PAGE,
                                  .f_frsize = SHM_PAGE,
                                  .f_blocks = 2UL * HOST_BLOCKS,
                                  .f_bfree = HOST_BLOCKS,
                                  .f_bavail = HOST_BLOCKS,
                                  .f_files = 2UL * HOST_BLOCKS,
                                  .f_ffree = HOST_BLOCKS,
                                  .f_namelen = SHM_NAME - 1,
                                  .f_flags = FLAGS_ARE_VALID | ST_RDONLY};
    }
    return error;
}

long sys_statfs(const long *arg)
{
    struct path path;
    const long error = path_at(&path, AT_FDCWD, POINTER(const char, arg[0]), 0);
    return error != 0 ? error : stat_file_system(&path, POINTER(struct statfs, arg[1]));
}

long sys_fstatfs(const long *arg)
{
    struct path path;
    const long error = path_of_descriptor(&path, arg[0]);
    return error != 0 ? error : stat_file_system(&path, POINTER(struct statfs, arg[1]));
}

/* -------------------------------------------------------------------------------------- access */

static long access_host(struct path *path, uint32_t mode, long flags)
{
    struct stat status;
    const long error = host_stat(path, flags, &status);
    if (error != 0 || ((mode & W_OK) != 0 && !S_ISCHR(status.st_mode))) {
        return error != 0 ? error : -EACCES;
    }
    if (status.st_dev == SYSTEM_DEVICE) {
        return (mode & ~status.st_mode & X_OK) != 0 ? -EACCES : 0;
    }
    return path->text == NULL || mode == F_OK
               ? 0
               : REAL(SYS_faccessat, AT_FDCWD, ARG(path->text), mode);
}

long sys_faccessat2(const long *arg)
{
    struct path path;
    const struct fs_call call = {
        .op = FS_ACCESS, .mode = (uint32_t)arg[2], .flags = (uint32_t)arg[3] & LOOKUP_FLAGS};
    long error = ((uint32_t)arg[3] & ~(uint32_t)(LOOKUP_FLAGS | AT_EACCESS)) != 0
                     ? -EINVAL
                     : path_at(&path, arg[0], POINTER(const char, arg[1]), arg[3]);
    error = error != 0 ? error : path_call(&path, call);
    if (error != FS_OUTSIDE) {
        return error;
    }
    return path.place == PATH_HOST ? access_host(&path, call.mode, call.flags) : 0;
}

long sys_faccessat(const long *arg)
{
    return sys_faccessat2((const long[]){arg[0], arg[1], arg[2], 0});
}

long sys_access(const long *arg)
{
    return sys_faccessat2((const long[]){AT_FDCWD, arg[0], arg[1], 0});
}

/* ------------------------------------------------------------------------------------ readlink */

static long name_file(uint32_t file, char name[FS_PATH_SIZE])
{
    const long size = path_name(file, name);
    return size < 0 ? size : size - 1;
}

long file_link_target(struct shm_description *description, char name[FS_PATH_SIZE])
{
    struct stat status;
    if (description->kind == FD_DISK) {
        return name_file(description->object, name);
    }
    if (description->kind == FD_SYSTEM) {
        return system_path(description, name);
    }
    fd_stat(description, &status);
    char *end = stpcpy(name, S_ISSOCK(status.st_mode)   ? "socket:["
                             : S_ISFIFO(status.st_mode) ? "pipe:["
                                                        : "anon_inode:[");
    return stpcpy(path_append_number(end, status.st_ino), "]") - name;
}

long sys_readlinkat(const long *arg)
{
    struct path path;
    const long room = (int)arg[3] < FS_PATH_SIZE ? (int)arg[3] : FS_PATH_SIZE;
    long size =
        room <= 0 ? -EINVAL : path_at(&path, arg[0], POINTER(const char, arg[1]), AT_EMPTY_PATH);
    if (size != 0) {
        return size;
    }
    const char *target = file_data();
    if (exec_link_target(path.given) != NULL) {
        target = exec_link_target(path.given);
        size = (long)strlen(target);
        syscall_uncounted();
    } else if (is_descriptor_link(&path)) {
        size = path.place == PATH_NODE ? name_file(path.file, path.buffer)
                                       : file_link_target(fd_peek(path.descriptor), path.buffer);
        target = path.buffer;
    } else if (strcmp(path.given, "/proc/self") == 0) {
        size = path_append_number(path.buffer, (uint64_t)task_pid(process_self())) - path.buffer;
        target = path.buffer;
    } else {
        path.text = path.text == NULL && path.place == PATH_NODE ? "" : path.text;
        size = path_call(&path, (struct fs_call){.op = FS_READLINK, .size = room});
    }
    if (size == FS_OUTSIDE && path.text != NULL) {
        syscall_uncounted();
        size = system_readlink(&path);
        target = path.buffer;
    }
    if (size == SYSTEM_NOT_MINE) {
        host_report_input(path.text, false);
        return REAL(SYS_readlinkat, AT_FDCWD, ARG(path.text), arg[2], room);
    }
    if (size == FS_OUTSIDE) {
        return REAL(SYS_readlinkat, path.descriptor, ARG(""), arg[2], room);
    }
    size = size < room ? size : room;
    if (size > 0) {
        memcpy(POINTER(char, arg[2]), target, (size_t)size);
    }
    return size;
}

long sys_readlink(const long *arg)
{
    return sys_readlinkat((const long[]){AT_FDCWD, arg[0], arg[1], arg[2]});
}

/* ------------------------------------------------------------------------------------- listing */

long sys_getdents64(const long *arg)
{
    struct shm_description *description = fd_get(arg[0]);
    const uint32_t room = (uint32_t)arg[2] < SHM_CHUNK ? (uint32_t)arg[2] : SHM_CHUNK;
    long size = -ENOTDIR;
    if (description == NULL) {
        size = host_list(arg[0], file_data(), room);
    } else if (description->kind == FD_SYSTEM) {
        size = system_list(fd_peek(arg[0]), file_data(), room);
    } else if (description->kind == FD_DISK) {
        const struct fs_call call = {.op = FS_LIST, .file = description->object, .size = room};
        size = file_call_moving(description, &call);
    }
    if (size > 0) {
        memcpy(POINTER(char, arg[1]), file_data(), (size_t)size);
    }
    return size;
}

/* The older entry has the same size, with the type in its last byte instead of before the name. */
long sys_getdents(const long *arg)
{
    const long size = sys_getdents64(arg);
    for (long at = 0; at < size;) {
        char *entry = POINTER(char, arg[1] + at);
        char *type_at = entry + offsetof(struct dirent64, d_type);
        const char type = *type_at;
        uint16_t length = 0;
        memcpy(&length, entry + offsetof(struct dirent64, d_reclen), sizeof(length));
        memmove(type_at, type_at + 1, strlen(type_at + 1) + 1);
        entry[length - 1] = type;
        at += length;
    }
    return size;
}

/* ------------------------------------------------------------------------- extended attributes */

/* No file has any. Returns 0 if the file exists. */
long sys_listxattr(const long *arg)
{
    struct stat status;
    const long stat_arg[] = {arg[0], ARG(&status)};
    const bool has_descriptor = shm->call == SYS_flistxattr || shm->call == SYS_fgetxattr;
    if (has_descriptor && fd_peek(arg[0]) != NULL && (fd_peek(arg[0])->flags & O_PATH) != 0) {
        return -EBADF;
    }
    return has_descriptor                                              ? sys_fstat(stat_arg)
           : shm->call == SYS_llistxattr || shm->call == SYS_lgetxattr ? sys_lstat(stat_arg)
                                                                       : sys_stat(stat_arg);
}

long sys_getxattr(const long *arg)
{
    const long error = sys_listxattr(arg);
    return error != 0 ? error : -ENODATA;
}
