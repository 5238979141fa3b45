/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The names that assertions.h shares with code that runs inside programs. */
#ifndef SQUALL_SIM_ASSERTIONS_NAMES_H
#define SQUALL_SIM_ASSERTIONS_NAMES_H

#define ASSERTIONS_PATH    "/dev/sdk.jsonl"          /* also in sim/process/preload/fs/ */
#define ASSERTIONS_LIBRARY "/usr/lib/libvoidstar.so" /* in every image */
/* The key of a message that suspends the faults. Its value is in milliseconds. */
#define ASSERTIONS_STOP_FAULTS "squall_stop_faults_ms"

#endif
