/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Worker processes: the assignment of orders, and the blame for a dead worker. The model reports
 * through memory shared with its parent. Sleeps are real, so that workers take time without
 * competing for a CPU. */
#include "sim/worker/pool.h"
#include "tests/unit/scripted_model.h"
#include "tests/unit/snapshot.h"

#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define SEEDS_MAX 64

static struct shared {
    pid_t ran[SEEDS_MAX]; /* the process that ran the seed last */
    int boots[SEEDS_MAX]; /* how often */
} *shared;

/* What came out, in the order of delivery. */
struct outcomes {
    uint64_t next; /* seed */
    uint64_t count;
    uint64_t stop_at; /* cancelled after so many deliveries; 0: never */
    uint32_t delivered;
    uint64_t seeds[SEEDS_MAX];
    char reasons[SEEDS_MAX][RESULT_NAME_SIZE];
};

static uint64_t note_boot(struct sq_env *env)
{
    const uint64_t seed = node_of(env)->world->seed;
    shared->ran[seed] = getpid();
    shared->boots[seed]++;
    return seed;
}

static void sleep_ms(int64_t ms)
{
    const struct timespec wanted = {ms / 1000, ms % 1000 * 1000000};
    syscall(SYS_nanosleep, &wanted, NULL);
}

static bool next_seed(void *context, struct order *order)
{
    struct outcomes *outcomes = context;
    if (outcomes->next == outcomes->count) {
        return false;
    }
    *order = (struct order){.seed = outcomes->next++};
    return true;
}

static void keep_outcome(void *context, const struct delivery *delivery)
{
    struct outcomes *outcomes = context;
    memcpy(outcomes->reasons[outcomes->delivered], delivery->result->reason, RESULT_NAME_SIZE);
    outcomes->seeds[outcomes->delivered++] = delivery->order.seed;
}

static void do_nothing(void *)
{
}

static bool is_stopped(void *context)
{
    const struct outcomes *outcomes = context;
    return outcomes->stop_at > 0 && outcomes->delivered >= outcomes->stop_at;
}

/* Runs `outcomes->count` seeds from 0 on workers whose nodes boot as `boot` says. */
static bool run_seeds(enum sq_status (*boot)(struct sq_env *env), struct outcomes *outcomes,
                      uint32_t jobs, bool is_in_order, struct err *err)
{
    struct world_fixture fixture;
    world_fixture_init(&fixture, &scripted_model, 1);
    script = (struct script){.boot = boot};
    fixture.spec.limit_ns = NS_PER_MS;
    struct cell cell = {.spec = fixture.spec, .label = "size=1"};
    const struct plan plan = {.cells = &cell, .cell_count = 1, .seed_count = outcomes->count};
    shared = mmap(NULL, sizeof(*shared), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (shared == MAP_FAILED) {
        return false;
    }
    const struct pool_options options = {.plan = &plan,
                                         .jobs = jobs,
                                         .is_in_order = is_in_order,
                                         .next = next_seed,
                                         .on_delivery = keep_outcome,
                                         .on_idle = do_nothing,
                                         .is_cancelled = is_stopped,
                                         .context = outcomes};
    return pool_run(&options, err);
}

static void forget(void)
{
    munmap(shared, sizeof(*shared));
}

static enum sq_status boot_slowly(struct sq_env *env)
{
    note_boot(env);
    sleep_ms(150);
    return SQ_OK;
}

TEST(workers, long_runs_do_not_queue_at_one_while_another_is_idle)
{
    struct outcomes outcomes = {.count = 8};
    struct err err = {0};
    CHECK(run_seeds(boot_slowly, &outcomes, 2, false, &err));
    uint32_t of_first = 0;
    for (uint32_t i = 0; i < 8; i++) {
        of_first += shared->ran[i] == shared->ran[0] ? 1 : 0;
    }
    CHECK_EQUAL(outcomes.delivered, 8);
    CHECK(of_first >= 2);
    CHECK(of_first <= 6);
    forget();
}

/* Seed 0 takes longest. */
static enum sq_status boot_late(struct sq_env *env)
{
    sleep_ms(note_boot(env) == 0 ? 150 : 1);
    return SQ_OK;
}

TEST(workers, results_come_in_the_order_of_orders_when_that_is_asked)
{
    struct outcomes outcomes = {.count = 20};
    struct err err = {0};
    CHECK(run_seeds(boot_late, &outcomes, 3, true, &err));
    CHECK_EQUAL(outcomes.delivered, 20);
    for (uint32_t i = 0; i < outcomes.delivered; i++) {
        CHECK_EQUAL(outcomes.seeds[i], i);
    }
    forget();
}

static enum sq_status boot_for_ever(struct sq_env *env)
{
    sleep_ms(note_boot(env) == 0 ? 1 : 600000);
    return SQ_OK;
}

TEST(workers, what_is_under_way_when_it_is_cancelled_is_not_delivered)
{
    struct outcomes outcomes = {.count = 4, .stop_at = 1};
    struct err err = {0};
    CHECK(run_seeds(boot_for_ever, &outcomes, 2, false, &err));
    CHECK_EQUAL(outcomes.delivered, 1);
    CHECK_EQUAL(outcomes.seeds[0], 0);
    forget();
}

static enum sq_status boot_killed_once(struct sq_env *env)
{
    if (note_boot(env) == 1 && shared->boots[1] == 1) {
        kill(getpid(), SIGKILL);
    }
    return SQ_OK;
}

TEST(workers, a_run_that_the_machine_ended_is_made_once_more)
{
    struct outcomes outcomes = {.count = 5};
    struct err err = {0};
    CHECK(run_seeds(boot_killed_once, &outcomes, 1, false, &err));
    CHECK_EQUAL(outcomes.delivered, 5);
    CHECK_EQUAL(shared->boots[1], 2);
    for (uint32_t i = 0; i < outcomes.delivered; i++) {
        CHECK_TEXT(outcomes.reasons[i], "");
    }
    forget();
}

static enum sq_status boot_refused(struct sq_env *env)
{
    if (note_boot(env) == 2) {
        machine_refused("no room for %d blocks", 7);
    }
    return SQ_OK;
}

TEST(workers, what_the_machine_refuses_twice_is_no_result_but_an_error_with_the_seed)
{
    struct outcomes outcomes = {.count = 5};
    struct err err = {0};
    CHECK(!run_seeds(boot_refused, &outcomes, 1, false, &err));
    CHECK_EQUAL(err.code, ERR_SYSTEM);
    CHECK_MENTIONS(err.text, "0x0000000000000002", "'fixture'", "size=1");
    CHECK(strstr(err.text, "no room for 7 blocks") != NULL);
    CHECK_EQUAL(shared->boots[2], 2);
    CHECK_EQUAL(outcomes.delivered, 2);
    forget();
}

static enum sq_status boot_broken(struct sq_env *env)
{
    const uint64_t seed = note_boot(env);
    if (seed == 1) {
        abort();
    }
    if (seed == 2) {
        _exit(MACHINE_REFUSED);
    }
    return SQ_OK;
}

TEST(workers, code_that_ends_its_process_is_a_finding_and_not_run_again)
{
    struct outcomes outcomes = {.count = 4};
    struct err err = {0};
    CHECK(run_seeds(boot_broken, &outcomes, 1, true, &err));
    CHECK_EQUAL(outcomes.delivered, 4);
    CHECK_TEXT(outcomes.reasons[0], "");
    CHECK_TEXT(outcomes.reasons[1], "crash:SIGABRT");
    CHECK_TEXT(outcomes.reasons[2], "exit:5");
    CHECK(shared->boots[1] <= 2); /* the audit starts every node that is down */
    CHECK_EQUAL(shared->boots[2], 1);
    forget();
}
