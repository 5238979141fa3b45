/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What a campaign was seen to do: the state of each part of its scenario, and a few lines that sum
 * up the observations. Every format shows the lines under the heading "Tested". */
#ifndef SQUALL_ANALYSIS_TESTED_H
#define SQUALL_ANALYSIS_TESTED_H

#include <stdint.h>

#define TESTED_LINES_MAX 16

struct tested_line {
    const char *topic; /* a stable identifier, such as "requests", "faults" or "cpu" */
    const char *text;  /* a clause without a full stop */
};

/* One part, over all cells that have it. */
struct tested_part {
    const char *kind; /* "load", "fault", ... */
    const char *name;
    bool is_tested; /* in every cell that needs it */
};

struct outcome_tested {
    struct tested_line lines[TESTED_LINES_MAX];
    uint32_t line_count;
    struct tested_part *parts;
    uint32_t part_count;
};

#endif
