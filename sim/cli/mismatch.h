/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds out why a run has another digest than its original. A recorded change, such as an edited
 * file, is the cause. Without one, the run is repeated here. Only two different local runs show
 * nondeterminism. Otherwise the cause is unknown, and the host's differences are candidates. */
#ifndef SQUALL_CLI_MISMATCH_H
#define SQUALL_CLI_MISMATCH_H

#include "sim/campaign/differences.h"
#include "sim/campaign/stored_digest.h"

#include <stdio.h>

enum mismatch_cause {
    MISMATCH_NONE, /* the runs are equal, or there is no original */
    MISMATCH_CHANGE,
    MISMATCH_NONDETERMINISM,
    MISMATCH_UNKNOWN,
};

struct mismatch {
    const struct run_spec *spec;
    struct arena arena;
    struct vec differences; /* struct difference */
    const char *other_cpu;  /* describes the items of DIFFERENCE_CPU */
    bool has_original;      /* the conditions of the original run were compared */
    enum mismatch_cause cause;
    uint64_t second_digest; /* RUNNER_NO_DIGEST: the run was not repeated */
};

struct mismatch_rerun {
    uint64_t (*run)(const void *context); /* returns the digest; NULL: no rerun is possible */
    const void *context;
};

void mismatch_init(struct mismatch *mismatch, const struct run_spec *spec);
void mismatch_release(struct mismatch *mismatch);

/* Each of these three lists the differences from the original run. */
[[nodiscard]] bool mismatch_compare_stored(struct mismatch *mismatch, struct results *results,
                                           const struct stored_digest *stored, struct err *err);
void mismatch_compare_bundle(struct mismatch *mismatch);
/* Looks for the run with question->digest in the bundle in use, and in the plan's results. `out`
 * is as for find_results_of. It lists nothing if there is no such run. */
void mismatch_compare_expected(struct mismatch *mismatch, const struct plan *plan,
                               const struct stored_question *question, const char *out);

/* Sets the cause of a run that is known to differ. `digest` is that of the local run. */
void mismatch_decide(struct mismatch *mismatch, uint64_t digest, struct mismatch_rerun rerun);
/* Prints the cause and the differences in indented lines, and records the cause as a warning. */
void mismatch_print(const struct mismatch *mismatch, FILE *out);
/* Adds the members `nondeterministic`, `cause`, `second_digest` and `differences`. */
void mismatch_add_json(const struct mismatch *mismatch, struct text *out);

struct seed_request;
/* Repeats the request, which must stay valid. */
struct mismatch_rerun mismatch_rerun_of(const struct seed_request *request);

#endif
