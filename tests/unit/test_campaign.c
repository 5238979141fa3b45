/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The end of a campaign: when it stops, which runs it has stored, and how it reports the rest. */
#include "sim/campaign/campaign.h"
#include "sim/worker/machine.h"
#include "tests/unit/planned.h"
#include "tests/unit/scripted_model.h"

#include <signal.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static const char text[] = "squall: 2\n"
                           "name: short\n"
                           "time: {warmup: 0s, limit: 1ms}\n"
                           "system: {model: scripted, nodes: 1}\n"
                           "seeds: 0..29\n";

static char path[64];

static const struct catalog scripted_catalog = {.find_model = find_scripted,
                                                .model_names = planned_no_names,
                                                .check_names = planned_checks,
                                                .read_threshold = threshold_read};

struct ending {
    struct campaign_outcome outcome;
    char failing[512]; /* seeds that are stored as failed, in order */
};

static bool add_seed(void *context, const struct results_row *row)
{
    struct ending *ending = context;
    const size_t length = strlen(ending->failing);
    snprintf(ending->failing + length, sizeof(ending->failing) - length, " %s",
             row->values[0].text + strlen("0x00000000000000"));
    return true;
}

/* One campaign more on the results file; nodes boot as `boot` says. */
static bool run_campaign(enum sq_status (*boot)(struct sq_env *env),
                         struct campaign_options options, struct ending *ending)
{
    struct planned planned;
    struct err err = {0};
    script = (struct script){.boot = boot};
    memset(ending, 0, sizeof(*ending));
    if (!planned_open(&planned, text, NULL, &scripted_catalog)) {
        return false;
    }
    options.is_quiet = true;
    options.command_line = "test";
    struct results *results = results_open_waiting(path, campaign_waits, &err);
    bool is_fine =
        results != NULL && campaign_run(results, &planned.plan, &options, &ending->outcome, &err) &&
        results_query(results,
                      "SELECT seed FROM run WHERE verdict IN ('fail', 'error') ORDER BY seed", NULL,
                      0, add_seed, ending, &err);
    results_close(results, NULL);
    planned_close(&planned);
    CHECK_TEXT(err.text, "");
    return is_fine;
}

static void begin_file(void)
{
    snprintf(path, sizeof(path), "/tmp/squall-campaign-%ld.sqlite", (long)getpid());
    unlink(path);
}

/* Every third seed breaks, later ones sooner. */
static enum sq_status boot_thirds(struct sq_env *env)
{
    const uint64_t seed = node_of(env)->world->seed;
    const struct timespec pause = {0, (long)(30 - seed) * 1000000};
    syscall(SYS_nanosleep, &pause, NULL);
    if (seed % 3 == 2) {
        abort();
    }
    return SQ_OK;
}

TEST(campaign, fail_fast_keeps_the_same_failing_runs_with_any_number_of_workers)
{
    for (uint32_t jobs = 1; jobs <= 4; jobs += 3) {
        struct ending ending;
        begin_file();
        const struct campaign_options options = {
            .jobs = jobs, .deadline_ns = INT64_MAX, .fail_fast = 3};
        CHECK(run_campaign(boot_thirds, options, &ending));
        CHECK_TEXT(ending.failing, " 02 05 08");
        CHECK(ending.outcome.is_stopped_by_failures);
        CHECK(!ending.outcome.is_late);
        CHECK_EQUAL(ending.outcome.runs, 9);
        CHECK_EQUAL(ending.outcome.missing, 21);
    }
    unlink(path);
}

TEST(campaign, the_same_command_again_makes_the_runs_that_are_missing)
{
    struct ending ending;
    begin_file();
    struct campaign_options options = {.jobs = 2, .deadline_ns = INT64_MAX, .fail_fast = 3};
    CHECK(run_campaign(boot_thirds, options, &ending));
    options.fail_fast = UINT64_MAX;
    CHECK(run_campaign(boot_thirds, options, &ending));
    CHECK_TEXT(ending.failing, " 02 05 08 0b 0e 11 14 17 1a 1d");
    CHECK(!ending.outcome.is_stopped_by_failures);
    CHECK_EQUAL(ending.outcome.skipped, 9);
    CHECK_EQUAL(ending.outcome.runs, 21);
    CHECK_EQUAL(ending.outcome.missing, 0);
    unlink(path);
}

static enum sq_status boot_never(struct sq_env *env)
{
    if (node_of(env)->world->seed > 0) {
        const struct timespec pause = {600, 0};
        syscall(SYS_nanosleep, &pause, NULL);
    }
    return SQ_OK;
}

TEST(campaign, a_run_that_the_deadline_stops_is_missing_and_not_stored)
{
    struct ending ending;
    begin_file();
    const struct campaign_options options = {
        .jobs = 2, .deadline_ns = real_wall_ns() + 300 * NS_PER_MS, .fail_fast = UINT64_MAX};
    CHECK(run_campaign(boot_never, options, &ending));
    CHECK_TEXT(ending.failing, "");
    CHECK(ending.outcome.is_late);
    CHECK(ending.outcome.runs <= 1);
    CHECK_EQUAL(ending.outcome.missing, 30 - ending.outcome.runs);
    unlink(path);
}
