/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The mount at /dev. It opens the devices of core/device.c, and passes everything else down. */
#include "sim/process/preload/fs/file.h"

static long open_device(struct path *path, const struct fs_call *call)
{
    SHM_ASSERT(path->text != NULL);
    static const struct {
        const char *path;
        enum fd_kind kind;
    } devices[] = {{"/dev/null", FD_EMPTY},
                   {"/dev/zero", FD_ZERO},
                   {"/dev/random", FD_RANDOM},
                   {"/dev/urandom", FD_RANDOM}};
    for (size_t i = 0; i < sizeof(devices) / sizeof(devices[0]); i++) {
        if (strcmp(path->text, devices[i].path) == 0) {
            return fd_open(
                &(struct shm_description){.kind = devices[i].kind, .flags = call->flags});
        }
    }
    if (strcmp(path->text, "/dev/sdk.jsonl") == 0) { /* sim/host/assertions.h */
        return fd_open(
            &(struct shm_description){.kind = FD_LOG, .flags = call->flags, .state = {0, 1}});
    }
    return strcmp(path->text, "/dev/tty") == 0 ? -ENXIO : path_call_below(path, MOUNT_OPEN, call);
}

const struct mount_ops device_mount_ops = {.handler = {[MOUNT_OPEN] = open_device}};
