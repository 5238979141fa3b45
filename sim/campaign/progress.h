/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Progress of a campaign on stderr: a line that is redrawn at most ten times a second on a
 * terminal, a plain line every thirty seconds elsewhere. */
#ifndef SQUALL_CLI_PROGRESS_H
#define SQUALL_CLI_PROGRESS_H

#include <stdbool.h>
#include <stdint.h>

#define PROGRESS_REASONS 3 /* that are named */

struct progress_reason {
    char name[48];
    uint64_t runs;
};

struct progress {
    bool is_quiet;
    bool is_terminal;
    const char *unit; /* of what is counted, in the plural */
    const char *activity; /* if it is set, it is shown instead of the counts */
    uint64_t total;   /* runs of the campaign; a guess that is raised when there are more */
    bool may_grow;    /* the results so far decide whether further work follows */
    uint64_t skipped; /* done by an earlier campaign */
    uint64_t done;    /* by this one */
    uint64_t failing;
    struct progress_reason reasons[PROGRESS_REASONS]; /* the first ones, in order of appearance */
    int64_t sim_ns;                                   /* simulated so far */
    int64_t started_ns;
    int64_t shown_ns;
    int64_t deadline_ns; /* of --time-budget; INT64_MAX = none */
};

/* True if a person watches stderr. */
bool progress_has_terminal(void);
void progress_init(struct progress *progress, uint64_t total, bool is_quiet);
/* A run has failed, by this check or so. */
void progress_fail(struct progress *progress, const char *reason);
/* How long the rest takes, in s, at the pace so far; below 0: nothing is done yet. */
double progress_left_s(const struct progress *progress, int64_t now_ns);
/* Shows it when it is time to. */
void progress_tick(struct progress *progress);
/* Removes the line. */
void progress_end(struct progress *progress);

/* Clears the line that a progress may have left on a terminal. */
void progress_clear_line(void);

#endif
