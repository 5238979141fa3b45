/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chooses the instructions at which threads can pause: the places that the fault lists, and the
 * calls and memory accesses of some functions that the seed selects. */
#ifndef SQUALL_PRELOAD_PAUSE_POINTS_H
#define SQUALL_PRELOAD_PAUSE_POINTS_H

#include "sim/process/shm/shm_code.h"

/* Sets the breakpoints of BREAKPOINT_PAUSE in new code, and reports a program that gets few. */
void pause_points_update(bool has_threads);

/* The instruction after a pause point that has just fired; 0: that is a call or a jump. */
uint64_t pause_points_next(const struct shm_code *code, uint64_t address);

#endif
