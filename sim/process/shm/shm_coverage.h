/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Function coverage. A process shows squall each file whose code it has mapped, and squall names
 * the file of its hits. That file of the host has a byte for each offset from the ELF header, which
 * is 1 if a function that starts there was entered. All processes of a campaign share it. */
#ifndef SQUALL_PROCESS_SHM_COVERAGE_H
#define SQUALL_PROCESS_SHM_COVERAGE_H

#include <stdint.h>

#define SHM_COVERAGE_PATH 1024

struct shm_coverage {
    uint64_t header; /* of the file that is shown */
    uint64_t number; /* the answer: the name of the file of hits; 0: the code is not measured */
    char directory[SHM_COVERAGE_PATH]; /* of those files, with a final slash; "": it is off */
};

#endif
