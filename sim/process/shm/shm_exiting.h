/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A process that ends while several of its threads wait on futexes lets squall look for a deadlock
 * first. It waits as after a crash, with this value instead of the signal in shm.crash. */
#ifndef SQUALL_PROCESS_SHM_EXITING_H
#define SQUALL_PROCESS_SHM_EXITING_H

#define SHM_EXITING (-1)

#endif
