/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Selects the run that a debugging command works on: a seed of a scenario or of stored results, or
 * their shortest failing run. */
#ifndef SQUALL_CLI_FAILURE_H
#define SQUALL_CLI_FAILURE_H

#include "sim/base/outfile.h"
#include "sim/cli/cli.h"
#include "sim/cli/mismatch.h"

#include <argp.h>

struct failure_options {
    const char *scenario; /* or results: a directory or a file */
    /* Cell label; NULL: the first cell, or that of the shortest failing run. */
    const char *label;
    const char *const *sets;
    uint32_t set_count;
    uint64_t seed;
    bool has_seed;
    bool takes_any;       /* accept passing runs of results if none fails */
    bool takes_estimates; /* accept fleet estimates, which run no code */
    bool refuses_bundles; /* the command opens a second run, and a process has only one view */
    bool is_replay;       /* the caller checks the run itself */
    bool keeps_settings;  /* keep the scenario's settings, even if its results used --set */
    const char *out;      /* where the results of a scenario are; NULL: out/NAME */
    const char *expected; /* the digest of --expect-hash; NULL: any */
    const char *check;    /* NULL: the first that the run violates */
    const char *output;   /* file to write to; NULL: standard output */
    enum outfile_kind output_kind;
};

/* Parsers for the run selection options, --no-plugins and the name. The second adds --check, and
 * the third also --output. The input of each is a struct failure_options. */
extern const struct argp failure_argp;
extern const struct argp failure_check_argp;
extern const struct argp failure_output_argp;
/* Parses the value of -o. Other commands use -o for --out, so a results directory is taken in that
 * sense. */
void failure_parse_output(struct argp_state *state, struct failure_options *asked,
                          const char *name);

struct failure {
    struct opened opened;
    const struct cell *cell;
    uint64_t seed;
    int64_t cell_id;       /* in the results, if the scenario came from there; else 0 */
    const char *command;   /* replays the stored cell from the scenario file; NULL: not known */
    const char *threshold; /* the crossed threshold that names this run in the results, or NULL */
    const char *episode;   /* the label of the episode that shows the stored failure, or NULL */
    bool is_replaced;      /* a known bug spoiled the run, so a repetition gave the verdict */
};

/* Returns EXIT_HELD on success. Otherwise the error was printed and nothing needs closing.
 * It also loads the recording of measured CPU time, except for a replay. */
int failure_open(struct failure *failure, const struct failure_options *asked);
void failure_close(struct failure *failure);
/* Makes the run if its bundle may lack a file. Returns an exit status, and prints the error. */
int failure_check_bundle(const struct cell *cell, uint64_t seed);

/* Selects the stored run with the same configuration and seed. */
struct stored_question failure_question(const struct failure *failure,
                                        const struct failure_options *asked);
/* Prints why the run has `digest` instead of original->digest. */
void failure_explain_digest(const struct failure *failure, const struct failure_options *asked,
                            const struct stored_question *original, uint64_t digest,
                            struct mismatch_rerun rerun);
/* For a run without the expected failure: if the stored run has failed and is another run, this
 * prints the cause. */
void failure_explain_pass(const struct failure *failure, const struct failure_options *asked);

/* Suggests the shortest failing run in a scenario's results, unless it is the run that
 * was just replayed: `seed` of `cell`. */
void failure_suggest(const struct plan *plan, const char *out, uint64_t seed, uint32_t cell);

/* Reports that the run does not violate the check, so there is nothing `to_do`. Returns
 * EXIT_USAGE. */
int failure_is_none(const struct failure *failure, const struct failure_options *asked,
                    const char *to_do);
/* Writes the command's output to the requested destination. */
int failure_write(const struct failure_options *asked, const struct text *text);

#endif
