/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The recording of measured CPU time: an input of a run, like its seed.
 *
 * It is a set of segments. A segment holds the charges of one node for a stretch of its system
 * calls, and its key is a hash of the node's state at the start of that stretch. A run follows the
 * segments that it finds, and measures and adds what is missing. A charge never changes once a run
 * has used it. Every rerun therefore repeats its run exactly, and related runs, such as the arms of
 * a recovery test, have the same charges until they differ.
 *
 * A key does not identify the program. Clear the recording before you run other code.
 *
 * A process has one recording, and shares it with the forks that it makes after the first use. Only
 * one of them may use it at a time, unless the others have called cpu_recording_detach. */
#ifndef SQUALL_BASE_CPU_RECORDING_H
#define SQUALL_BASE_CPU_RECORDING_H

#include "sim/base/cpu_segment.h"
#include "sim/base/err.h"
#include "sim/base/vec.h"

#include <stddef.h>

#define CPU_RECORDING_SEGMENTS  32768
#define CPU_RECORDING_BYTES_MAX (CPU_RECORDING_SEGMENTS * sizeof(struct cpu_segment) * 2)

/* Returns the segment with this key, which is empty if it is new. NULL: the recording is full. */
struct cpu_segment *cpu_recording_segment(uint64_t key);
/* Appends to a segment of the recording what a run has added to its copy. */
void cpu_recording_extend(struct cpu_segment *segment, const struct cpu_segment *copy);

/* The number of segments, and a way back to an earlier number. 0 clears the recording. */
uint32_t cpu_recording_count(void);
void cpu_recording_truncate(uint32_t count);
/* Grows whenever a run measures. It stays the same in a run that only follows the recording. */
uint64_t cpu_recording_measurements(void);
/* Shares the recording with later forks, even if it has not been used yet. */
void cpu_recording_share(void);
/* Gives a fork its own copy. No run may be in progress. */
void cpu_recording_detach(void);

/* The host's latest time for the reference benchmark. It may affect only what a run measures. */
int64_t cpu_recording_host_ns(void);
void cpu_recording_set_host_ns(int64_t ns);

/* While this is set, the nodes that start let the host preempt their threads at any instruction.
 * They neither follow nor extend the recording, so their runs cannot be repeated. */
bool cpu_recording_is_preemptive(void);
void cpu_recording_set_preemptive(bool is_set);

/* Replaces `bytes` with the stored form, which is empty for an empty recording. */
void cpu_recording_save(struct vec *bytes);
/* The same without the loaded segments that no run has used. */
void cpu_recording_save_used(struct vec *bytes);
/* False: the stored form is damaged, and the error says how. */
[[nodiscard]] bool cpu_recording_verify(const void *bytes, size_t size, struct err *err);
/* Replaces the recording. It is empty after a failure, and without bytes. */
[[nodiscard]] bool cpu_recording_load(const void *bytes, size_t size, struct err *err);
/* Adds the segments of a stored form that the recording lacks, as used ones. False: they are
 * damaged, or do not all fit. */
bool cpu_recording_merge(const struct vec *bytes);

#endif
