/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The runs of one episode: one that is not calm before its transition ends there. */
#include "sim/base/units.h"
#include "sim/worker/episode/episode_run.h"
#include "sim/worker/run/seed_run.h"
#include "tests/unit/planned.h"

#define RUNS_MAX 8

/* A backup takes over after 9 s, which is too late for the default `settle` of an episode. */
static const char text[] =
    "squall: 2\n"
    "name: slow\n"
    "time: {warmup: 2s, limit: 4s}\n"
    "network: {default: {transport: datagram}}\n"
    "system: {model: primary-backup, nodes: 2, options: {acks: async, heartbeatInterval: 500ms, "
    "leaseTimeout: 9s, fencing: false}}\n"
    "load: {writes: {rate: 5/s, workload: {updateProportion: 100%, recordCount: 8}}}\n"
    "client: {timeout: 100ms, deadline: 600ms, retry: {maxAttempts: 6, backoff: none}}\n"
    "availability: {mttf: 90d, mttr: 4h, estimator: decompose, services: [{name: any, needed: "
    "any}]}\n";

struct observed {
    const struct cell *cell;
    bool looks;
    struct runner runner;
    struct episode_runner episodes;
    struct run_result record;
    uint32_t count;
    int64_t after_ns[RUNS_MAX]; /* how long each run went on after its transition */
};

static void run_once(void *context, const struct run_spec *spec, uint64_t seed,
                     struct run_result *result)
{
    struct observed *observed = context;
    const struct seed_request request = {
        .runner = &observed->runner, .cell = observed->cell, .spec = spec, .seed = seed};
    seed_run_begin(&request);
    if (observed->looks) {
        episode_runner_look(&observed->episodes);
    }
    world_run(observed->runner.world, INT64_MAX, UINT64_MAX);
    seed_run_end(&request, (struct seed_options){.extent = SEED_WITHOUT_CONTROLS}, result);
    ASSERT(observed->count < RUNS_MAX);
    observed->after_ns[observed->count++] = result->sim_ns - spec->fleet.episodes.run.at_ns;
}

/* Leaves the record's row in `row`. */
static void observe(struct observed *observed, uint32_t number, struct result_episode *row)
{
    struct episode_id id = {EPISODE_MAIN, 1, .number = number};
    CHECK(decompose_class_parse("machine-back:1-2", &id.class_));
    runner_init(&observed->runner, NULL, 0);
    observed->episodes = (struct episode_runner){&observed->runner, run_once, .context = observed};
    episode_runner_init(&observed->episodes);
    result_init(&observed->record);
    episode_observe(&observed->episodes, &observed->cell->spec, &id, &observed->record);
    *row = *(const struct result_episode *)vec_at(&observed->record.episodes, 0);
    runner_release(&observed->runner);
    result_release(&observed->record);
    result_release(&observed->episodes.result);
    client_view_release(&observed->episodes.view);
    arena_release(&observed->episodes.arena);
}

/* Each node is away in one of the two episodes. Only the absence of the primary fails requests. */
TEST(episode_run, a_run_that_is_not_calm_ends_at_its_transition_and_changes_no_record)
{
    struct planned planned;
    REQUIRE(planned_open(&planned, text, NULL, &planned_catalog));
    const struct cell *cell = &planned.plan.cells[0];
    const int64_t window_ns = cell->spec.fleet.episodes.window_ns;
    uint32_t stopped = 0;
    for (uint32_t number = 0; number < 2; number++) {
        struct observed whole = {.cell = cell};
        struct observed looking = {.cell = cell, .looks = true};
        struct result_episode whole_row;
        struct result_episode row;
        observe(&whole, number, &whole_row);
        observe(&looking, number, &row);
        CHECK(row.digest == whole_row.digest);
        CHECK_EQUAL(row.outage_ns, whole_row.outage_ns);
        CHECK(row.is_settled && row.is_recovered);
        CHECK_EQUAL(looking.count, whole.count);
        CHECK(whole.after_ns[0] >= window_ns);
        CHECK(looking.after_ns[looking.count - 1] >= window_ns);
        if (whole.count > 1) {
            CHECK(looking.after_ns[0] <= episode_deadline_ns(&cell->spec));
            stopped++;
        }
    }
    CHECK_EQUAL(stopped, 1);
    planned_close(&planned);
}
