/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Calls that read metadata, of the node's files and of the host's. */
#include "sim/process/preload/fs/exec.h"
#include "sim/process/preload/fs/host_root.h"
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

void file_show_link(struct stat *status)
{
    status->st_dev = SYSTEM_DEVICE;
    status->st_ino = LINK_INODE;
    status->st_mode = S_IFLNK | S_IRWXU;
}

long sys_newfstatat(const long *arg)
{
    struct path path;
    struct stat *status = POINTER(struct stat, arg[2]);
    long error = ((uint32_t)arg[3] & ~(uint32_t)STAT_FLAGS) != 0
                     ? -EINVAL
                     : path_at(&path, arg[0], POINTER(const char, arg[1]), arg[3]);
    const struct fs_call call = {
        .op = FS_STAT, .flags = (uint32_t)arg[3] & LOOKUP_FLAGS, .data = status};
    error = error != 0 ? error : path_call(&path, MOUNT_STAT, &call);
    if (error == 0 && (arg[3] & AT_SYMLINK_NOFOLLOW) != 0 && exec_link_target(path.given) != NULL) {
        file_show_link(status);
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
long file_statfs_fixed(struct path *path, const struct fs_call *call)
{
    SHM_ASSERT(!path->mount->is_writable);
    struct stat status = {0};
    struct statfs *result = call->data;
    const long error =
        path_call(path, MOUNT_STAT, &(struct fs_call){.op = FS_STAT, .data = &status});
    if (error == 0) {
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

static long stat_file_system(struct path *path, struct statfs *result)
{
    return path_call(path, MOUNT_STATFS, &(struct fs_call){.op = FS_STATFS, .data = result});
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

long sys_faccessat2(const long *arg)
{
    struct path path;
    const struct fs_call call = {.op = FS_ACCESS,
                                 .mode = (uint32_t)arg[2],
                                 .flags = (uint32_t)arg[3] & (LOOKUP_FLAGS | AT_EACCESS)};
    long error = ((uint32_t)arg[3] & ~(uint32_t)(LOOKUP_FLAGS | AT_EACCESS)) != 0
                     ? -EINVAL
                     : path_at(&path, arg[0], POINTER(const char, arg[1]), arg[3]);
    return error != 0 ? error : path_call(&path, MOUNT_ACCESS, &call);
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

long file_put_link(const struct fs_call *call, const char *target, long size)
{
    SHM_ASSERT(call->op == FS_READLINK && call->size > 0);
    size = size < call->size ? size : call->size;
    if (size > 0) {
        memcpy(call->data, target, (size_t)size);
    }
    return size;
}

long sys_readlinkat(const long *arg)
{
    struct path path;
    const struct fs_call call = {.op = FS_READLINK,
                                 .data = POINTER(void, arg[2]),
                                 .size = (int)arg[3] < FS_PATH_SIZE ? (int)arg[3] : FS_PATH_SIZE};
    const long error = call.size <= 0
                           ? -EINVAL
                           : path_at(&path, arg[0], POINTER(const char, arg[1]), AT_EMPTY_PATH);
    if (error != 0) {
        return error;
    }
    const char *program = exec_link_target(path.given);
    if (program != NULL) {
        syscall_uncounted();
        program = host_root_name(program, path.buffer);
        return file_put_link(&call, program, (long)strlen(program));
    }
    if (strcmp(path.given, "/proc/self") == 0) {
        const char *end = append_decimal(path.buffer, (uint64_t)task_pid(process_self()));
        return file_put_link(&call, path.buffer, end - path.buffer);
    }
    return path_call(&path, MOUNT_READLINK, &call);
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
    SHM_ASSERT(size <= (long)room);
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

/* Returns 0 if the file exists. */
static long find_for_xattr(const long *arg)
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

/* No file has any. A container's file systems do not support them. */
long sys_listxattr(const long *arg)
{
    const long error = find_for_xattr(arg);
    return error == 0 && shm->has_image ? -EOPNOTSUPP : error;
}

long sys_getxattr(const long *arg)
{
    const long error = sys_listxattr(arg);
    return error != 0 ? error : -ENODATA;
}

/* As on a file system without extended attributes. cp -p, install and sed -i set a file's mode
 * through its access control list, and use chmod(2) only after this error. */
long sys_change_xattr(const long *arg)
{
    return path_begins(POINTER(const char, arg[1]), "system.posix_acl_")
               ? -EOPNOTSUPP
               : outbox_refuse(REFUSAL_UNSUPPORTED, "", EOPNOTSUPP);
}
