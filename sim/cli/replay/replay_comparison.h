/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Compares a replay with its original: the stored run, or the digest of --expect-hash. It says
 * whether they are identical, why they differ, and whether a stored failure has recurred. */
#ifndef SQUALL_CLI_REPLAY_COMPARISON_H
#define SQUALL_CLI_REPLAY_COMPARISON_H

#include "sim/cli/mismatch.h"
#include "sim/cli/replay/replay_arguments.h"

/* Follows the printed comparison, and adds to the JSON. `stored` has the struct result_moment of
 * the story that `squall run` made of this very run. It may be empty. */
struct replay_sequel {
    void (*run)(const void *context, const struct vec *stored); /* NULL: there is none */
    const void *context;
};

struct replayed {
    const char *verdict; /* "pass", "fail", "unknown", "error" or "stopped" */
    const char *reason;
    const char *warnings; /* the items of a JSON array, or NULL */
    uint64_t digest;      /* RUNNER_NO_DIGEST: the code under test has crashed */
    int status;           /* the exit status without the comparison */
    bool is_whole;
    /* The digest that a stopped replay would have had at its end. --expect-hash accepts both. */
    uint64_t whole_digest;
    const struct run_result *result; /* NULL: the code under test has crashed */
    struct mismatch_rerun rerun;     /* repeats the whole run */
    struct replay_sequel sequel;
};

/* Prints the comparison, writes the JSON of --format, and returns the exit status. */
int replay_compare(const struct replay_arguments *arguments, struct plan *plan,
                   const struct replayed *replayed);

#endif
