/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * /dev/watchdog, with the interface of Linux's softdog without `nowayout` and pretimeouts. squall
 * has the timer (sim/host/program/watchdog.h). The `object` of a description is its device number.
 */
#include "sim/process/preload/core/watchdog.h"

#include <fcntl.h>
#include <linux/watchdog.h>

#define TIMEOUT_S_MAX   65535
#define MAGIC           'V'
#define DEVTMPFS_DEVICE 5

static void report(bool is_ping)
{
    struct watchdog_device *device = &shm->watchdog;
    device->was_pinged |= is_ping && device->is_running;
    outbox_add(&(struct shm_record){.kind = RECORD_WATCHDOG,
                                    .size = sizeof(*device),
                                    .watchdog = {is_ping}},
               device);
}

/* Other calls restart the timer too, but do not show that the program keeps doing so. */
static void keep_alive(void)
{
    shm->watchdog.has_keepalive = true;
    report(true);
}

/* A timer that is running keeps its deadline. */
static void start(void)
{
    const bool was_running = shm->watchdog.is_running;
    shm->watchdog.is_running = true;
    report(!was_running);
}

long watchdog_open(uint32_t number, uint32_t flags)
{
    const bool is_used = (flags & O_PATH) == 0;
    if (is_used && shm->watchdog.is_open) {
        return -EBUSY;
    }
    const long file =
        fd_open(&(struct shm_description){.kind = FD_WATCHDOG, .flags = flags, .object = number});
    if (file >= 0 && is_used) {
        shm->watchdog.is_open = true;
        start();
    }
    return file;
}

static void close_watchdog(struct shm_description *description)
{
    if ((description->flags & O_PATH) == 0) {
        watchdog_close(&shm->watchdog);
        report(true);
    }
}

static long write_watchdog(struct shm_description *, const struct fd_io *io)
{
    bool has_magic = false;
    for (size_t at = 0; at < io->size && !has_magic; at++) {
        char byte = 0;
        fd_io_gather(io, at, &byte, 1);
        has_magic = byte == MAGIC;
    }
    if (io->size > 0) {
        shm->watchdog.expects_close = has_magic;
        keep_alive();
    }
    return (long)io->size;
}

static void set_options(int options)
{
    if ((options & WDIOS_DISABLECARD) != 0) {
        shm->watchdog.is_running = false;
        report(false);
    }
    if ((options & WDIOS_ENABLECARD) != 0) {
        start();
    }
}

static long ioctl_watchdog(struct shm_description *, const long *arg)
{
    static const struct watchdog_info info = {.options = WDIOF_SETTIMEOUT | WDIOF_KEEPALIVEPING |
                                                         WDIOF_MAGICCLOSE,
                                              .identity = "Software Watchdog"};
    struct watchdog_device *device = &shm->watchdog;
    int *value = POINTER(int, arg[2]);
    switch ((uint32_t)arg[1]) {
    case WDIOC_GETSUPPORT:
        *POINTER(struct watchdog_info, arg[2]) = info;
        return 0;
    case WDIOC_GETSTATUS:
        *value = (device->expects_close ? WDIOF_MAGICCLOSE : 0) |
                 (device->was_pinged ? WDIOF_KEEPALIVEPING : 0);
        device->was_pinged = false;
        return 0;
    case WDIOC_GETBOOTSTATUS:
    case WDIOC_GETPRETIMEOUT:
        *value = 0;
        return 0;
    case WDIOC_SETOPTIONS:
        set_options(*value);
        return 0;
    case WDIOC_KEEPALIVE:
        keep_alive();
        return 0;
    case WDIOC_SETTIMEOUT:
        if (*value < 1 || *value > TIMEOUT_S_MAX) {
            return -EINVAL;
        }
        device->timeout_s = *value;
        report(true);
        return 0;
    case WDIOC_GETTIMEOUT:
        *value = watchdog_timeout_s(device);
        return 0;
    case WDIOC_SETPRETIMEOUT:
    case WDIOC_GETTIMELEFT:
        return -EOPNOTSUPP;
    default:
        return -ENOTTY;
    }
}

void watchdog_stat(uint32_t number, struct stat *status)
{
    *status = (struct stat){.st_dev = DEVTMPFS_DEVICE,
                            .st_ino = number,
                            .st_nlink = 1,
                            .st_mode = S_IFCHR | 0666,
                            .st_rdev = number,
                            .st_blksize = SHM_PAGE};
}

static long stat_watchdog(struct shm_description *description, struct stat *status)
{
    watchdog_stat(description->object, status);
    return 0;
}

const struct fd_ops watchdog_ops = {.write = write_watchdog,
                                    .stat = stat_watchdog,
                                    .ioctl = ioctl_watchdog,
                                    .close = close_watchdog};
