/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Prints the progress of a long import to stderr: first after 2 seconds, then every 5 seconds. */
#ifndef SQUALL_IMAGE_METER_H
#define SQUALL_IMAGE_METER_H

#include <stdint.h>

struct import_meter {
    const char *action; /* such as "importing" */
    const char *name;
    uint64_t total_bytes; /* 0: unknown */
    uint64_t done_bytes;
    int64_t due_ns; /* 0 at first */
};

void import_meter_add(struct import_meter *meter, uint64_t bytes);

#endif
