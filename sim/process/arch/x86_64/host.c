/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Programs run on every x86-64 CPU. */
#include "sim/process/arch/host.h"

#include <stddef.h>

const char *arch_host_obstacle(void)
{
    return NULL;
}
