/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Converts the spec of one Chaos Mesh fault (NetworkChaos, IOChaos, ...) to squall faults. */
#ifndef SQUALL_IMPORT_CHAOS_FAULT_H
#define SQUALL_IMPORT_CHAOS_FAULT_H

#include "sim/import/import.h"

#define CHAOS_NEVER INT64_MAX

struct chaos_time {
    const char *name; /* "": named after its action */
    int64_t at_ns;
    int64_t until_ns; /* when a workflow ends it; CHAOS_NEVER: no deadline applies */
    int64_t every_ns; /* 0: injected once */
    const char *cron; /* the schedule as written */
    bool is_in_workflow;
};

/* Reports the spec if squall has no such fault. */
void chaos_fault_read(struct import *import, const char *kind, const struct yaml_node *spec,
                      const struct chaos_time *time);

#endif
