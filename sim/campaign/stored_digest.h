/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the digest that a results file has stored for a run. */
#ifndef SQUALL_CAMPAIGN_STORED_DIGEST_H
#define SQUALL_CAMPAIGN_STORED_DIGEST_H

#include "analysis/results/results.h"
#include "sim/input/plan.h"

struct stored_question {
    const struct cell *cell;
    int64_t cell_id;         /* the stored cell, where it is known; 0: search for it */
    const char *const *sets; /* command-line settings, which name an experiment's cells */
    uint32_t set_count;
    uint64_t seed;
    const char *arm;     /* "control"; NULL: the run as the scenario has it */
    const char *episode; /* "leader-lost:5-4#2"; NULL: none */
    /* Finds the run with this digest, even if its scenario was another; NULL: any digest. */
    const char *digest;
    const struct scenario *scenario; /* of the cell, for `changed_file`; may be NULL */
};

struct stored_digest {
    int64_t run_id; /* 0: the file has no such run */
    char hex[17];   /* "": there is no run, or it has crashed or exceeded its CPU limit */
    char verdict[16];
    char reason[256];
    bool has_failed;
    bool has_other_scenario;  /* only with stored_question.digest */
    const char *changed_file; /* a manifest or Compose file that is a cause of that, or NULL */
    /* stored by this build of squall from the same code under test, so it should match */
    bool is_ours;
    /* How this CPU differs from that of the stored run, or "". If it differs, `is_ours` is
     * false. */
    char other_cpu[512];
};

/* True if the stored scenario text gives the same runs as the cell. */
bool stored_digest_describes(const char *yaml, const struct cell *cell);
[[nodiscard]] bool stored_digest_find(struct results *results,
                                      const struct stored_question *question,
                                      struct stored_digest *stored, struct err *err);

#endif
