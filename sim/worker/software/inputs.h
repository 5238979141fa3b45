/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Inputs are the files of the host that the programs of a run have read or looked for. A stored
 * run is reused only while each of its inputs looks the same to a program. Inputs enter no
 * digest. An input that a program has reached by a fixed path (sim/base/fixed_path.h) has that
 * path, so it stands for the file of the current checkout, which `paths` describes. */
#ifndef SQUALL_WORKER_INPUTS_H
#define SQUALL_WORKER_INPUTS_H

#include "analysis/run/result.h"
#include "analysis/results/results.h"
#include "sim/base/map.h"
#include "sim/base/text.h"
#include "sim/input/plan.h"
#include "sim/spec/program_paths.h"

#include <time.h>

/* Collects the inputs of a run and of its arms and episodes. */
struct inputs {
    struct vec paths;  /* char, as in struct notes */
    struct map hashes; /* content hashes by inode and change time; kept between runs */
    struct timespec began;
    const struct spec_paths *checkout;
};

/* A number that changes with the input. `hashes` remembers the files that were read. A file that
 * changed after `since`, which may be NULL, gets a state that never matches. */
uint64_t inputs_state(struct map *hashes, const struct spec_paths *paths, enum sq_input kind,
                      const char *path, const struct timespec *since);
/* True if the input has this state, or had it by the rules of squall 0.3.0. That is enough for a
 * message, but not for reuse. */
bool inputs_seem_same(struct map *hashes, const struct spec_paths *paths,
                      const struct result_input *stored);
/* A number that changes with the contents of a file, but not with its status or place. */
uint64_t inputs_contents(struct map *hashes, const char *path);
/* That number for the input of a new run, or one that never matches if the file has changed since.
 * For a listed directory it covers the names. False: the input has no contents on the host. */
bool inputs_find_contents(struct map *hashes, const struct spec_paths *paths,
                          const struct result_input *input, uint64_t *contents);
/* Is that number still right, whichever kind of input the path was? */
bool inputs_have_contents(struct map *hashes, const char *path, uint64_t contents);
bool inputs_is_missing(uint64_t state);

/* The struct lives as long as its worker. */
void inputs_init(struct inputs *inputs);
/* Call this before the run starts. */
void inputs_begin(struct inputs *inputs, const struct run_spec *spec);
/* `paths`: notes.inputs of a world. */
void inputs_add(struct inputs *inputs, const struct vec *paths);
/* Fills result->inputs. A file that changed during the run gets a state that never matches. */
void inputs_finish(struct inputs *inputs, struct run_result *result);
/* Adds the run's CPU features (cpu_features.h) to result->inputs. */
void inputs_add_cpu_features(const struct run_spec *spec, struct run_result *result);

/* Deletes the stored runs of the plan whose inputs have changed, and reports that on stderr.
 * `found` has the plan's cells in the results file. */
[[nodiscard]] bool inputs_drop_stale(struct results *results, const struct plan *plan,
                                     const struct results_found *found, struct err *err);
bool inputs_are_stale(const struct run_spec *spec, const struct run_result *result);
/* Has an input of this stored run changed? */
[[nodiscard]] bool inputs_have_changed(struct results *results, const struct run_spec *spec,
                                       int64_t run_id, bool *have_changed, struct err *err);
/* Describes how this CPU differs from that of a stored run. It appends nothing if they are equal,
 * or if the run has no CPU features. */
[[nodiscard]] bool inputs_compare_cpu_features(struct results *results, int64_t run_id,
                                               struct text *difference, struct err *err);
/* Gives later runs the virtual CPU of a stored run, if the host can provide it. */
[[nodiscard]] bool inputs_adopt_cpu(struct results *results, int64_t run_id, struct err *err);

#endif
