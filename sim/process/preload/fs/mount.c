/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The mounts of a node, and the search for the mount of a path. It only compares text. */
#include "sim/process/preload/fs/mount.h"

#include "sim/process/shm/shm_base.h"

#define ROOT_OF(mount) ((uint32_t)(mount) << FS_MOUNT_SHIFT)

static_assert(MOUNTS - MOUNT_HOME == FS_MOUNTS, "each file system of squall has a mount");

const struct mount mounts[MOUNTS] = {
    [MOUNT_DESCRIPTORS] = {.ops = &descriptor_mount_ops},
    [MOUNT_CONTAINER] = {.point = "", .ops = &node_mount_ops, .is_writable = true},
    [MOUNT_ROOT] = {.point = "/",
                    .ops = &host_mount_ops,
                    .type = "ext4",
                    .source = "/dev/sda2",
                    .device = "8:2"},
    [MOUNT_DEV] = {.point = "/dev", .ops = &device_mount_ops},
    [MOUNT_DEV_FD] = {.point = "/dev/fd", .ops = &system_mount_ops, .is_lexical = true},
    [MOUNT_ETC] = {.point = "/etc", .ops = &system_mount_ops, .is_lexical = true},
    [MOUNT_PROC] = {.point = "/proc",
                    .ops = &system_mount_ops,
                    .is_lexical = true,
                    .type = "proc",
                    .source = "proc",
                    .device = "0:22"},
    [MOUNT_SYS] = {.point = "/sys",
                   .ops = &system_mount_ops,
                   .is_lexical = true,
                   .type = "sysfs",
                   .source = "sysfs",
                   .device = "0:22"},
    [MOUNT_HOME] = {.point = HOME,
                    .ops = &node_mount_ops,
                    .root = ROOT_OF(FS_MOUNT_DISK),
                    .type = "ext4",
                    .source = "/dev/sda1",
                    .device = "8:1",
                    .is_writable = true},
    [MOUNT_TMP] = {.point = "/tmp",
                   .ops = &overlay_mount_ops,
                   .root = ROOT_OF(FS_MOUNT_TMP),
                   .type = "tmpfs",
                   .source = "tmpfs",
                   .device = "0:33",
                   .is_writable = true},
    [MOUNT_SHM] = {.point = "/dev/shm",
                   .ops = &node_mount_ops,
                   .root = ROOT_OF(FS_MOUNT_SHM),
                   .type = "tmpfs",
                   .source = "tmpfs",
                   .device = "0:34",
                   .is_writable = true},
    [MOUNT_RUN] = {.point = "/run",
                   .ops = &run_mount_ops,
                   .root = ROOT_OF(FS_MOUNT_RUN),
                   .type = "tmpfs",
                   .source = "tmpfs",
                   .device = "0:35",
                   .is_writable = true},
};

/* ----------------------------------------------------------------------------------- components */

const char *mount_skip_separators(const char *at)
{
    while (at[0] == '/' || (at[0] == '.' && at[1] == '/')) {
        at++;
    }
    return at;
}

const char *mount_after(const char *at, const char *name)
{
    while (at != NULL && *name != '\0') {
        at = mount_skip_separators(at);
        name += *name == '/';
        for (; *name != '\0' && *name != '/'; name++) {
            if (*at++ != *name) {
                return NULL;
            }
        }
        at = *at == '/' || *at == '\0' ? at : NULL;
    }
    return at;
}

void mount_simplify(const char *text, char name[MOUNT_NAME_SIZE])
{
    size_t length = 0;
    for (text += strspn(text, "/"); *text != '\0'; text += strspn(text, "/")) {
        const size_t size = strcspn(text, "/");
        if (length + size + 2 > MOUNT_NAME_SIZE) {
            break;
        }
        if (size == 2 && text[0] == '.' && text[1] == '.') {
            while (length > 0 && name[--length] != '/') {
            }
        } else if (size != 1 || text[0] != '.') {
            name[length] = '/';
            memcpy(name + length + 1, text, size);
            length += size + 1;
        }
        text += size;
    }
    name[length] = '\0';
}

/* --------------------------------------------------------------------------------------- search */

const struct mount *mount_find(const char *text, const struct mount *above)
{
    char simple[MOUNT_NAME_SIZE];
    const char *lexical = NULL;
    const struct mount *mount = above != NULL ? above : mounts + MOUNTS;
    SHM_ASSERT(mount > &mounts[MOUNT_ROOT]); /* the root serves every call */
    while (--mount > &mounts[MOUNT_ROOT]) {
        if (mount->is_lexical && lexical == NULL) {
            mount_simplify(text, simple);
            lexical = simple;
        }
        if (mount_after(mount->is_lexical ? lexical : text, mount->point) != NULL) {
            break;
        }
    }
    return mount;
}

const char *mount_rest(const struct mount *mount, const char *text)
{
    const char *rest = mount_after(text, mount->point);
    SHM_ASSERT(rest != NULL);
    return rest;
}

const struct mount *mount_of_file(uint32_t file)
{
    SHM_ASSERT(file >> FS_MOUNT_SHIFT < FS_MOUNTS);
    return &mounts[MOUNT_HOME + (file >> FS_MOUNT_SHIFT)];
}
