/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The identity with which a process or a plugin acts. Code without libc includes this header. */
#ifndef SQUALL_SIM_FS_CREDENTIALS_H
#define SQUALL_SIM_FS_CREDENTIALS_H

#include <linux/capability.h>
#include <stdint.h>

#define GROUPS_MAX         64 /* supplementary groups of a process */
#define CAPABILITY(number) (UINT64_C(1) << (number))
#define ALL_CAPABILITIES   ((UINT64_C(2) << CAP_CHECKPOINT_RESTORE) - 1)

/* A zeroed struct stands for root. */
struct credentials {
    uint32_t user;
    uint32_t group;
};

/* What a process may do besides what its credentials allow. */
struct privileges {
    uint64_t capabilities; /* the effective set */
    uint32_t group_count;
    uint32_t groups[GROUPS_MAX];
};

static inline bool privileges_have_group(const struct privileges *privileges, uint32_t group)
{
    for (uint32_t i = 0; i < privileges->group_count; i++) {
        if (privileges->groups[i] == group) {
            return true;
        }
    }
    return false;
}

#endif
