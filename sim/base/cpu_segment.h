/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * One segment of the recording of CPU time (cpu_recording.h). The kernel that runs inside programs
 * includes this file too.
 *
 * A slice is a program's code between two system calls. A segment covers consecutive slices of one
 * node, and has an entry for each slice with a charge. An entry has three numbers: the slices
 * without a charge before it, the charge in quanta, and 7 bits of a hash of the node's state. Each
 * number is in LEB128. */
#ifndef SQUALL_BASE_CPU_SEGMENT_H
#define SQUALL_BASE_CPU_SEGMENT_H

#include <stdint.h>

#define CPU_QUANTUM_NS    50000
#define CPU_SEGMENT_BYTES 4080
#define CPU_ENTRY_BYTES   11 /* at most */

struct cpu_segment {
    uint64_t key;
    uint32_t slices;
    uint32_t size;
    uint8_t bytes[CPU_SEGMENT_BYTES];
};

struct cpu_entry {
    uint32_t gap;
    uint32_t quanta;
    uint32_t check;
};

static inline bool cpu_segment_is_full(const struct cpu_segment *segment)
{
    return segment->size > CPU_SEGMENT_BYTES - CPU_ENTRY_BYTES || segment->slices == UINT32_MAX;
}

static inline void cpu_segment_put(struct cpu_segment *segment, struct cpu_entry entry)
{
    const uint32_t numbers[] = {entry.gap, entry.quanta, entry.check & 127};
    for (int i = 0; i < 3; i++) {
        uint32_t rest = numbers[i];
        for (; rest > 127; rest >>= 7) {
            segment->bytes[segment->size++] = (uint8_t)(rest | 128);
        }
        segment->bytes[segment->size++] = (uint8_t)rest;
    }
}

/* Reads the entry at *at, and moves past it. False: the segment has no whole entry there. */
static inline bool cpu_segment_get(const struct cpu_segment *segment, uint32_t *at,
                                   struct cpu_entry *entry)
{
    uint32_t numbers[] = {0, 0, 0};
    for (int i = 0; i < 3; i++) {
        uint32_t byte = 128;
        for (uint32_t shift = 0; byte > 127; shift += 7) {
            if (*at >= segment->size || shift > 28) {
                return false;
            }
            byte = segment->bytes[(*at)++];
            numbers[i] |= (byte & 127) << shift;
        }
    }
    *entry = (struct cpu_entry){numbers[0], numbers[1], numbers[2]};
    return true;
}

#endif
