/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Runner: one world and one judge, run after run. Code outside this directory starts its runs
 * through seed_run.h or rerun.h. */
#ifndef SQUALL_CLI_RUNNER_H
#define SQUALL_CLI_RUNNER_H

#include "analysis/run/judge.h"
#include "sim/run.h"
#include "sim/input/plan.h"
#include "sim/worker/cpu_account.h"
#include "sim/worker/ledger.h"

/* Digest of a run that the processor limit has cut: where it was cut is no function of the seed,
 * so there is nothing to compare. */
#define RUNNER_NO_DIGEST UINT64_C(0)

struct runner {
    struct ledger *ledger; /* of the pool, or NULL */
    struct cpu_account account;
    enum cpu_purpose purpose; /* of the CPU time since `charged_ns` */
    int64_t charged_ns;
    struct world *world;
    struct world *other; /* for a variant of the same run; NULL: not needed yet */
    struct judge *judge;
    const char *const *sets; /* --set of the command line, for the replay line */
    uint32_t set_count;
    const struct cell *cell; /* of the run in progress, for failing assertions */
    uint64_t seed;
    const char *episode; /* of the seed `episode_of`, in progress: "leader-lost:5-4#2"; or NULL */
    uint64_t episode_of;
    struct assert_context *outer; /* that of the caller, which hears what the machine refuses */
    bool is_watched;              /* see runner_init_watched */
    struct arena retest_arena;    /* for the spec of a retest, to which the world refers */
    struct cell repeated_cell;    /* likewise, see repetition_cell */
    struct spec_fault repeated_fault;
};

/* The run that seed_run or rerun is to make. */
struct seed_request {
    struct runner *runner;
    const struct cell *cell;
    const struct run_spec *spec; /* the cell's or a derived one; the world keeps referring to it */
    uint64_t seed;
    /* The stored form of the measured CPU time to follow. NULL: this process's recording stays. */
    const struct vec *recording;
};

/* The recording for a run that must measure all its CPU time again. */
extern const struct vec runner_empty_recording;

enum runner_clock {
    RUNNER_CLOCK_ON,
    RUNNER_CLOCK_OFF, /* time.cpuLimit omits squall's own CPU time, because tracing is slow */
};

void runner_init(struct runner *runner, const char *const *sets, uint32_t set_count);
/* For a command that runs seeds in its own process, where no pool notices a crash or hang of the
 * code under test. Each run is then under crash_watch. */
void runner_init_watched(struct runner *runner, const char *const *sets, uint32_t set_count,
                         enum runner_clock clock);
void runner_release(struct runner *runner);
/* The request for a seed with the cell's own spec. */
struct seed_request runner_request(struct runner *runner, const struct cell *cell, uint64_t seed);
/* Starts a run without running it. */
void runner_begin(const struct seed_request *request);
/* The same without the judge, and the end of such a run. */
void runner_begin_unjudged(const struct seed_request *request);
void runner_finish_unjudged(struct runner *runner);
/* After world_boot: the run continues as another seed of the same boot. */
void runner_set_seed(struct runner *runner, uint64_t seed);
/* Of the run that the world has finished. */
uint64_t runner_digest(const struct runner *runner);
/* A run that estimates the availability of the fleet by its clocks, and runs no code at all. False:
 * the spec does not ask for one. */
bool runner_estimate(const struct run_spec *spec, uint64_t seed, struct run_result *result);
/* Ends a run that runner_begin began. */
void runner_finish(struct runner *runner, int64_t cpu_ns, struct run_result *result);
/* Charges the CPU time so far. Further time goes to `purpose`. Returns the previous one. */
enum cpu_purpose runner_charge(struct runner *runner, enum cpu_purpose purpose);
/* The same, and counts one more run for that purpose. */
enum cpu_purpose runner_count(struct runner *runner, enum cpu_purpose purpose);
/* The CPU time of this process and of the runner's programs. */
int64_t runner_cpu_ns(const struct runner *runner);

/* A line on stdout for each struct result_violation. */
void print_violations(const struct vec *violations);

/* Writes a word as a shell reads it. */
void print_quoted(FILE *out, const char *word);
/* Writes "squall replay FILE --set ... --out FOLDER --seed 0x...": the command that does this run
 * again. `folder`: where the results are, NULL when in the usual place. */
void replay_line(FILE *out, const struct cell *cell, const char *const *sets, uint32_t set_count,
                 const char *folder, uint64_t seed);
/* The same without the seed, as a text that lives in `arena`. */
const char *replay_command(struct arena *arena, const struct cell *cell, const char *const *sets,
                           uint32_t set_count, const char *folder);

#endif
