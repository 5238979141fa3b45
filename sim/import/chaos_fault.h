/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Converts the spec of one Chaos Mesh fault (NetworkChaos, IOChaos, ...) to a squall fault. */
#ifndef SQUALL_IMPORT_CHAOS_FAULT_H
#define SQUALL_IMPORT_CHAOS_FAULT_H

#include "sim/import/import.h"

struct chaos_time {
    const char *name; /* NULL: named after its kind */
    int64_t at_ns;
    int64_t every_ns;    /* 0: injected once */
    int64_t duration_ns; /* default if the spec has no duration; 0: indefinite */
};

/* False: squall has no such fault, and nothing was read. */
bool chaos_fault_read(struct import *import, const char *kind, const struct yaml_node *spec,
                      const struct chaos_time *time);

#endif
