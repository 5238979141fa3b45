/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * On arm64, a switch between tasks with different access to the counter causes no exit to a
 * hypervisor. squall therefore keeps its own access. */
#include "sim/process/arch/timestamp.h"

void timestamp_disable(void)
{
}

void timestamp_restore(void)
{
}
