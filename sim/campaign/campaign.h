/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Campaign: the runs of one plan that results.sqlite does not hold yet, through the pool into the
 * file. */
#ifndef SQUALL_CLI_CAMPAIGN_H
#define SQUALL_CLI_CAMPAIGN_H

#include "analysis/doubt/speed_question.h"
#include "analysis/run/judge.h"
#include "analysis/results/results.h"
#include "sim/campaign/boot_cost.h"
#include "sim/campaign/shard.h"
#include "sim/input/plan.h"
#include "sim/worker/cpu_account.h"

/* Chooses the runs one after the other by what came out, instead of all seeds of all cells. */
struct campaign_source {
    /* The next run; false: none before another result is there. */
    bool (*next)(void *context, uint32_t *cell, uint64_t *seed_index);
    /* Its verdict, from a worker or from the results file; METASTABILITY_NONE when there is none,
     * as when the run died. `doubled`: how the arm of twice the time ended; ARM_OUTCOME_COUNT: it
     * was not run. */
    void (*on_verdict)(void *context, uint32_t cell, uint64_t seed_index,
                       enum metastability verdict, enum arm_outcome doubled);
    void *context;
    uint64_t expected; /* about so many runs, for the progress */
};

struct campaign_options {
    const char *const *sets;
    uint32_t set_count;
    uint32_t jobs;
    int64_t deadline_ns;      /* of real_wall_ns: all runs are stopped then; INT64_MAX = none */
    uint64_t fail_fast;       /* stop when so many failing runs are stored; UINT64_MAX = never */
    uint32_t recheck_percent; /* 0 .. 100 */
    bool trusts_forks;        /* see struct pool_options */
    enum point_figure point_figure; /* the same */
    enum judge_windows windows;
    bool is_quiet;
    const char *command_line;             /* for the shard row */
    const struct campaign_source *source; /* NULL: all seeds of all cells */
    bool has_no_windows;                  /* keep none, not even of the first seeds */
    struct shard shard;                   /* without a source: only the runs of this part */
    const uint64_t *ends; /* of a shard: only the first ends[cell] seeds; NULL: all */
    bool tells_failures;  /* the caller will store stories, so workers may begin with that */
    /* The cells that failed in the file's last outcome run first, and failures are printed at once.
     */
    bool starts_with_failures;
    /* The first seed of the cell is in the file. It may be NULL. False ends the campaign. */
    bool (*on_first_seed)(void *context, uint32_t cell, bool is_new, struct err *err);
    void *context;
    /* Called once, when the file has as many runs as the plan has cells. It may be NULL. The
     * campaign ends if it sets `is_outdated`, and fails if it returns false. */
    bool (*review)(void *context, bool *is_outdated, struct err *err);
    void *review_context;
};

struct campaign_outcome {
    uint64_t runs;       /* done now */
    uint64_t skipped;    /* were in the file */
    uint64_t spared;     /* not needed: what they would estimate is known precisely enough */
    uint64_t missing;    /* of this shard, not done: interrupted, out of time, fail-fast */
    bool is_interrupted; /* SIGINT, SIGTERM, or SIGHUP of a closed terminal */
    bool is_late;        /* the deadline passed, and runs are missing */
    bool is_stopped_by_failures; /* fail_fast of them are stored, and runs are missing */
    const char *futility;        /* what all further runs would do, so that it stopped; or NULL */
    int64_t *cell_ids; /* of the plan's cells, in the plan's arena; 0: not in the file yet */
    int64_t scenario_id;
    int64_t build_id;
    int64_t shard_id;
    struct boot_cost boot_cost; /* of the runs done now */
    struct cpu_account account; /* likewise */
};

/* Rows of the scenario, the build and the cells are made first; with a source, those of a cell with
 * its first run. False: `err` says why; everything
 * committed before stays. */
bool campaign_run(struct results *results, struct plan *plan,
                  const struct campaign_options *options, struct campaign_outcome *outcome,
                  struct err *err);

/* For results_open_waiting: whoever reads the results delays a campaign, and only Ctrl-C ends the
 * wait. Says on stderr what it waits for, once. */
bool campaign_waits(uint64_t times);

#endif
