/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Shrinks a run that violates a check to the smallest scenario found that still violates it: fewest
 * faults, then nodes, then operations, then the shortest run. A crossed threshold is treated like a
 * check. */
#ifndef SQUALL_SEARCH_SHRINK_H
#define SQUALL_SEARCH_SHRINK_H

#include "sim/search/trials.h"

/* The start of every scenario that shrinking writes. */
#define SHRINK_HEADER "# Minimized from"
/* The same in files written by earlier versions. */
#define SHRINK_OLD_HEADER "# What is left of"

struct shrink_size {
    uint32_t faults; /* injections */
    uint32_t nodes;
    uint64_t operations;
    int64_t length_ns;
};

struct shrink_options {
    const struct cell *cell;
    uint64_t seed;
    const char *check; /* or a threshold. NULL: the first that the run violates, or else crosses */
    const char *threshold; /* without `check`, this one is preferred to others; may be NULL */
    const char *output;    /* the file to which the paths are adjusted; NULL: they stay */
    trials_on_original *on_original; /* may be NULL */
    uint32_t jobs;
    uint64_t runs_max;
    int64_t deadline_ns; /* in real_wall_ns; INT64_MAX: none */
    /* called after each reduction */
    void (*on_step)(uint64_t runs, const struct shrink_size *size);
};

struct shrink_found {
    /* "": the run violates none, or not the requested one; the rest is empty */
    char check[RESULT_NAME_SIZE];
    struct shrink_size before;
    struct shrink_size after;
    uint64_t seed; /* the seed that the smaller scenario needs */
    uint64_t runs;
    bool is_whole; /* false: it was interrupted, or out of runs or time */
    struct text scenario;
    struct vec recording; /* with measured CPU time: the file that the scenario needs next to it */
};

/* The run follows this process's recording of CPU time, which is then lost.
 * Returns false on a host error, or if the scenario cannot be written in the newest format; `diag`
 * or `err` has the reason. Release `found` in either case. */
[[nodiscard]] bool shrink_run(const struct shrink_options *options, struct shrink_found *found,
                              struct diag *diag, struct err *err);
void shrink_found_release(struct shrink_found *found);

#endif
