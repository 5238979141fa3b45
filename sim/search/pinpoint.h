/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds when a failure became inevitable. The run is repeated up to an instant and continued from
 * there with different randomness. The number of failing continuations, over time, has a step where
 * the failure was decided. That may be long before it became visible. */
#ifndef SQUALL_SEARCH_PINPOINT_H
#define SQUALL_SEARCH_PINPOINT_H

#include "sim/search/trials.h"

struct pinpoint_options {
    const struct cell *cell;
    uint64_t seed;
    const char *check;               /* NULL: the first that the run violates */
    uint32_t continuations;          /* per instant */
    trials_on_original *on_original; /* may be NULL */
    uint32_t jobs;
    int64_t deadline_ns; /* in real_wall_ns; INT64_MAX: none */
};

struct pinpoint_point {
    int64_t at_ns;
    uint32_t failed; /* continuations */
};

struct pinpoint_found {
    /* check "": the run violates none, or not the requested one */
    struct result_violation violation;
    struct vec points; /* struct pinpoint_point, in order of time */
    /* the deciding point: the one before the steepest rise or, if none is significant, the last
     * before which a continuation could pass */
    uint32_t step;
    bool is_doubtful; /* the rise after it may be noise; more continuations would settle it */
    char lacking[RESULT_MESSAGE_SIZE]; /* as in struct trials */
    uint64_t runs;
    bool is_whole; /* false: it was interrupted, or out of time */
};

/* Returns false on a host error. Release `found` in either case. */
[[nodiscard]] bool pinpoint_run(const struct pinpoint_options *options,
                                struct pinpoint_found *found, struct err *err);
/* True if every continuation fails from the beginning. There is then only one point. */
bool pinpoint_is_inevitable(const struct pinpoint_found *found,
                            const struct pinpoint_options *options);
void pinpoint_found_release(struct pinpoint_found *found);

#endif
