/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Failure: the run that a command is about, as its user names it: a seed of a scenario or of some
 * results, or the shortest failing run of those. */
#ifndef SQUALL_CLI_FAILURE_H
#define SQUALL_CLI_FAILURE_H

#include "sim/base/outfile.h"
#include "sim/cli/cli.h"

#include <argp.h>

#define FAILURE_SETS 64

struct failure_options {
    const char *scenario; /* or results: a folder or a file */
    const char *label;    /* of the cell; NULL: the first, or that of the shortest failing run */
    const char *sets[FAILURE_SETS];
    uint32_t set_count;
    uint64_t seed;
    bool has_seed;
    bool takes_any;       /* runs of results that pass, when none fails */
    bool takes_estimates; /* runs that estimate a fleet, and no code */
    bool keeps_settings;  /* of a scenario, even if its results were made with --set */
    const char *out;      /* where the results of a scenario are; NULL: out/NAME */
    const char *check;    /* NULL: the first that the run breaks */
    const char *output;   /* file to write to; NULL: standard output */
    enum outfile_kind output_kind;
};

/* The options that say which run, --no-plugins, and the name itself; the input is struct
 * failure_options, as it is for those that add --check, and --output to that. */
extern const struct argp failure_argp;
extern const struct argp failure_check_argp;
extern const struct argp failure_output_argp;
/* Takes the value of -o, which is that of --out in other commands: a folder with results is meant
 * so. */
void failure_parse_output(struct argp_state *state, struct failure_options *asked,
                          const char *name);

struct failure {
    struct opened opened;
    const struct cell *cell;
    uint64_t seed;
    int64_t cell_id;     /* in the results, if the scenario came from there; else 0 */
    const char *command; /* replays the stored cell from the scenario file; NULL: not known */
};

/* EXIT_HELD, else the user was told and nothing needs to be closed. */
int failure_open(struct failure *failure, const struct failure_options *asked);
void failure_close(struct failure *failure);

/* Names the shortest run of a scenario's results that fails, to who has seen another one pass. */
void failure_suggest(const struct plan *plan, const char *out);

/* Says that the run does not break the check, so that there is nothing `to_do`; EXIT_USAGE. */
int failure_is_none(const struct failure *failure, const struct failure_options *asked,
                    const char *to_do);
/* Writes what came out of it where it was asked for. */
int failure_write(const struct failure_options *asked, const struct text *text);

#endif
