/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Opens the devices of core/device.c. The mount at /dev finds them by name, and passes everything
 * else down. A container's /dev is a tmpfs with device files. */
#include "sim/process/preload/core/watchdog.h"
#include "sim/process/preload/fs/file.h"
#include "sim/process/shm/shm_device.h"

#include <fcntl.h>
#include <unistd.h>

long device_open(uint64_t number, uint32_t flags)
{
    struct shm_description description = {.flags = flags};
    switch (number) {
    case SHM_DEVICE_NULL:
        description.kind = FD_EMPTY;
        break;
    case SHM_DEVICE_ZERO:
    case SHM_DEVICE_FULL:
        description.kind = FD_ZERO;
        description.state[0] = number == SHM_DEVICE_FULL;
        break;
    case SHM_DEVICE_RANDOM:
    case SHM_DEVICE_URANDOM:
        description.kind = FD_RANDOM;
        break;
    case SHM_DEVICE_ASSERTIONS:
        description.kind = FD_LOG;
        description.state[1] = 1;
        break;
    case SHM_DEVICE_TTY:
        return terminal_open(flags);
    case SHM_DEVICE_WATCHDOG:
    case SHM_DEVICE_WATCHDOG0:
        return watchdog_open((uint32_t)number, flags);
    default:
        return -ENXIO;
    }
    return fd_open(&description);
}

/* No spelling of its path may reach the host's watchdog. 0: the path has another name. */
static uint32_t find_watchdog(const struct path *path)
{
    char name[MOUNT_NAME_SIZE] = "";
    if (path->text != NULL) {
        mount_simplify(path->text, name);
    }
    return shm_device_watchdog(name);
}

static long stat_device(struct path *path, const struct fs_call *call)
{
    const uint32_t number = find_watchdog(path);
    if (number == 0) {
        return path_call_below(path, MOUNT_STAT, call);
    }
    watchdog_stat(number, call->data);
    return 0;
}

static long access_device(struct path *path, const struct fs_call *call)
{
    return find_watchdog(path) == 0   ? path_call_below(path, MOUNT_ACCESS, call)
           : (call->mode & X_OK) != 0 ? -EACCES
                                      : 0;
}

static long open_device(struct path *path, const struct fs_call *call)
{
    SHM_ASSERT(path->text != NULL);
    const uint32_t watchdog = find_watchdog(path);
    if (watchdog != 0) {
        return (call->flags & O_DIRECTORY) != 0 ? -ENOTDIR : device_open(watchdog, call->flags);
    }
    for (size_t i = 0; i < sizeof(shm_devices) / sizeof(shm_devices[0]); i++) {
        if (strcmp(path->text, shm_devices[i].path) == 0) {
            return device_open(shm_devices[i].number, call->flags);
        }
    }
    return path_call_below(path, MOUNT_OPEN, call);
}

const struct mount_ops device_mount_ops = {.handler = {[MOUNT_OPEN] = open_device,
                                                       [MOUNT_STAT] = stat_device,
                                                       [MOUNT_ACCESS] = access_device}};
