/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Records which functions the process enters (shm_coverage.h). Only a function that no process has
 * entered yet gets a breakpoint. Nothing here changes the run. */
#ifndef SQUALL_PRELOAD_COVERAGE_H
#define SQUALL_PRELOAD_COVERAGE_H

#include <stdint.h>

/* Call it before new code can run. */
void coverage_update(void);
void coverage_on_hit(uint64_t address);

#endif
