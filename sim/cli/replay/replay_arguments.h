/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The parsed arguments of `squall replay`. */
#ifndef SQUALL_CLI_REPLAY_ARGUMENTS_H
#define SQUALL_CLI_REPLAY_ARGUMENTS_H

#include "analysis/run/result.h"
#include "sim/cli/replay/replay_gdb.h"
#include "sim/cli/replay/replay_inspect.h"
#include "sim/base/text.h"
#include "sim/worker/episode/episodes.h"

#include <stdio.h>

#define REPLAY_OUTPUT_WORDS_MAX 32

struct replay_arguments {
    const char *scenario; /* or results: a directory or a file */
    const char *label;    /* cell label; NULL: the first cell */
    uint32_t cell;
    int64_t cell_id; /* with results: the stored cell; else 0 */
    enum run_arm arm;
    bool has_arm;
    struct decompose_class episode;
    uint32_t episode_number;
    bool has_episode;
    uint64_t order; /* delivery order; 0: the seed's own */
    const char *const *sets;
    uint32_t set_count;
    uint64_t seed;
    bool has_seed;
    const char *path; /* trajectory; NULL: none */
    const char *service;
    int64_t until_ns;
    uint64_t until_event;
    bool is_stopping;
    const char *check; /* stop before its violation; NULL: before the first violation */
    const char *node;  /* the node to inspect; NULL: none was named */
    struct replay_inspection inspection;
    bool is_bisecting;
    bool is_debugged;
    struct replay_gdb gdb;
    uint64_t halt; /* record at which gdb waits for this process; 0: there is none */
    char **argv;
    /* The words of the options that write the results of the whole run. */
    const char *outputs[REPLAY_OUTPUT_WORDS_MAX];
    uint32_t output_count;
    const char *logged; /* names of nodes */
    bool hides_syscalls;
    bool is_traced;
    bool wants_stacks;  /* of all threads */
    struct text stacks; /* the items of the JSON array */
    int64_t from_ns;
    const char *expected;
    const char *json;    /* the file of --format json; "-": standard output; NULL: none */
    FILE *json_stream;   /* standard output, if JSON goes there; else NULL */
    const char *out;     /* where the results are; NULL: out/NAME */
    const char *command; /* with results: replays the cell from its scenario file; NULL: unknown */
    const char *record;
    const char *saved_recording; /* the file for the recording of CPU time; NULL: none */
    const char *recording_use;   /* "followed", "left" or "missing"; NULL: nothing is measured */
    const char *git;             /* directory */
    struct result_violation failure;
    bool has_failure;
    uint32_t reruns;          /* that look for the cause on disk */
    struct text disk_cause;   /* the JSON of that search; empty: there was none */
    struct text guilty_fault; /* likewise */
    struct text crossed;      /* a line for each threshold that the run crosses by itself */
    struct text crossed_json; /* the same as the items of a JSON array */
    const char *threshold; /* with results: the crossed threshold that names the run; else NULL */
    bool is_replaced;      /* a known bug spoiled the run, so a repetition gave the verdict */
    struct run_result repetition; /* that repetition */
    uint32_t heap_slot;
    int heap_fill;
};

/* True if the options stop the run, or select something else than the scenario's own run. */
bool replay_is_partial(const struct replay_arguments *arguments);
/* Parses the command line. An error ends the process. */
void replay_parse(int argc, char **argv, struct replay_arguments *arguments);

#endif
