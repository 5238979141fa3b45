/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A recording is a file with all trace records of a run, after a header that identifies the run so
 * that it can be repeated. Records have the machine's native layout. */
#ifndef SQUALL_DEBUG_RECORDING_H
#define SQUALL_DEBUG_RECORDING_H

#include "sim/base/arena.h"
#include "sim/core/trace.h"

#define RECORDING_SETS 64

struct recording_head {
    const char *scenario; /* as the user named it; "": it is not known */
    const char *label;    /* cell label; "": the first cell */
    uint64_t seed;
    const char *sets[RECORDING_SETS]; /* "PATH=VALUE" */
    uint32_t set_count;
};

void recording_write_head(FILE *file, const struct recording_head *head);
/* Reads up to the first record. For a file without a header, the run is unknown. */
void recording_read_head(FILE *file, struct recording_head *head, struct arena *arena);

/* The point where two recordings diverge. */
struct recording_parting {
    uint64_t number; /* record number from 1; the length of equal recordings */
    bool has_left;   /* false: it has ended before */
    bool has_right;
    struct trace_record left;
    struct trace_record right;
};
/* Compares from the current file positions. Returns true if they are equal to the end. */
bool recording_compare(FILE *left, FILE *right, struct recording_parting *parting);

#endif
