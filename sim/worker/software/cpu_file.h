/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The kept form of a recording of CPU time (sim/base/cpu_recording.h), in results and in files of
 * its own. It is compressed, and it identifies what was measured. A fix may remove computation and
 * keep every system call, so a run cannot notice by itself that a recording is outdated. */
#ifndef SQUALL_WORKER_CPU_FILE_H
#define SQUALL_WORKER_CPU_FILE_H

#include "analysis/results/results.h"
#include "analysis/run/result.h"
#include "sim/base/err.h"
#include "sim/base/map.h"
#include "sim/base/text.h"
#include "sim/spec/program_paths.h"

#define CPU_FILE_BYTES_MAX (UINT32_C(160) << 20) /* with and without compression */

/* What was measured, apart from the files that the programs read. */
struct cpu_origin {
    uint64_t scenario;
    uint64_t programs;
    uint64_t seed;
    uint64_t digest; /* of the measured run */
};

struct cpu_file {
    struct cpu_origin origin;
    struct vec recording; /* bytes for cpu_recording_load */
    struct text inputs;   /* the scenario's directory, then a hash and a path for each file */
};

/* Replaces `bytes` with the kept form of result->recording and result->inputs. `paths` and `hashes`
 * are as for inputs_state. */
void cpu_file_pack(const struct cpu_origin *origin, const struct spec_paths *paths,
                   const struct run_result *result, struct map *hashes, struct vec *bytes);

void cpu_file_init(struct cpu_file *file);
void cpu_file_release(struct cpu_file *file);
/* The bytes are untrusted. An error names the damage. */
[[nodiscard]] bool cpu_file_unpack(struct cpu_file *file, const struct vec *bytes, struct err *err);
/* Replaces `recording` with that of a stored run whose inputs are known to be unchanged. The run
 * must have one. */
[[nodiscard]] bool cpu_file_read_stored(struct results *results, int64_t run_id,
                                        struct vec *recording, struct err *err);
/* True if a file that the programs read has other contents now. `path` then names it in text that
 * is safe to print. If the scenario has moved to `directory`, the files of its project are looked
 * for there. */
bool cpu_file_find_change(const struct cpu_file *file, const char *directory, struct map *hashes,
                          struct text *path);

#endif
