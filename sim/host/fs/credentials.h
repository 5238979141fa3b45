/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The identity with which a process or a plugin acts. Code without libc includes this header. */
#ifndef SQUALL_SIM_FS_CREDENTIALS_H
#define SQUALL_SIM_FS_CREDENTIALS_H

#include <stdint.h>

/* A zeroed struct stands for root. */
struct credentials {
    uint32_t user;
    uint32_t group;
};

#endif
