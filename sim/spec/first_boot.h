/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What a run stores about cached first boots (sim/host/program/first_boot.h). */
#ifndef SQUALL_SPEC_FIRST_BOOT_H
#define SQUALL_SPEC_FIRST_BOOT_H

/* The number of nodes that started from a cached disk. Other runs lack this metric. */
#define FIRST_BOOT_METRIC "first_boot.cached"

#endif
