/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The devices of a node, with their numbers in Linux (st_rdev). */
#ifndef SQUALL_PROCESS_SHM_DEVICE_H
#define SQUALL_PROCESS_SHM_DEVICE_H

#include <stdint.h>
#include <string.h>

#define SHM_DEVICE_NULL       0x0103
#define SHM_DEVICE_ZERO       0x0105
#define SHM_DEVICE_FULL       0x0107
#define SHM_DEVICE_RANDOM     0x0108
#define SHM_DEVICE_URANDOM    0x0109
#define SHM_DEVICE_TTY        0x0500
#define SHM_DEVICE_WATCHDOG   0x0a82
#define SHM_DEVICE_WATCHDOG0  0xf700
#define SHM_DEVICE_ASSERTIONS 0x8800 /* sim/host/program/assertions.h; it looks like a terminal */

static const struct {
    const char *path;
    uint16_t number;
} shm_devices[] = {
    {"/dev/null", SHM_DEVICE_NULL},
    {"/dev/zero", SHM_DEVICE_ZERO},
    {"/dev/full", SHM_DEVICE_FULL},
    {"/dev/random", SHM_DEVICE_RANDOM},
    {"/dev/urandom", SHM_DEVICE_URANDOM},
    {"/dev/tty", SHM_DEVICE_TTY},
    {"/dev/sdk.jsonl", SHM_DEVICE_ASSERTIONS},
};

/* The number of a name of the watchdog, which a container has only on request; 0: another path. */
static inline uint16_t shm_device_watchdog(const char *path)
{
    return strcmp(path, "/dev/watchdog") == 0    ? SHM_DEVICE_WATCHDOG
           : strcmp(path, "/dev/watchdog0") == 0 ? SHM_DEVICE_WATCHDOG0
                                                 : 0;
}

#endif
