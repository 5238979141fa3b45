/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The rule for loops, on series that are made by hand. */
#include "analysis/recovery/loop_rule.h"
#include "analysis/metastability/work_summary.h"
#include "sim/base/units.h"
#include "tests/unit/harness.h"

#define LENGTH_S 40

static struct vec work;

/* One point every `period_s`, from second 1 until `until_s`. */
struct rhythm {
    enum work_kind kind;
    sq_node node;
    int64_t period_s;
    int64_t until_s;
    uint64_t amount;
    int64_t growth; /* of the amount, from point to point */
};

static void add(enum run_arm arm, struct rhythm rhythm)
{
    struct work_series series = {.subject = {.kind = rhythm.kind, .node = {.index = rhythm.node}}};
    const struct vec all = {.items = &series, .count = 1, .item_size = sizeof(series)};
    vec_init(&series.points, sizeof(struct work_point), UINT32_MAX);
    for (int64_t s = 1; s < rhythm.until_s; s += rhythm.period_s) {
        vec_append(&series.points, &(struct work_point){s * NS_PER_S, rhythm.amount});
        rhythm.amount += (uint64_t)rhythm.growth;
    }
    work_summary_add(&all, (struct fault_gap){0, LENGTH_S * NS_PER_S}, arm, &work);
    vec_release(&series.points);
}

static struct rhythm every(int64_t period_s, enum work_kind kind, sq_node node)
{
    return (struct rhythm){kind, node, period_s, LENGTH_S, 1, 0};
}

static void begin(struct rhythm doubled)
{
    vec_release(&work);
    vec_init(&work, sizeof(struct result_work), UINT32_MAX);
    add(ARM_DOUBLED, doubled);
    add(ARM_PROBE, every(1, WORK_BYTES, 0));
}

TEST(loop_rule, work_is_a_loop_only_if_the_mitigation_ends_it_everywhere)
{
    begin(every(3, WORK_CONNECTIONS, 1));
    CHECK(loop_rule_has_ended_work(&work));
    add(ARM_PROBE, every(3, WORK_CONNECTIONS, 2));
    CHECK(loop_rule_has_large_work(&work) && !loop_rule_has_ended_work(&work));
}

TEST(loop_rule, a_new_leader_may_work_like_the_old_one)
{
    begin(every(1, WORK_CONNECTIONS, 1));
    add(ARM_CONTROL, every(2, WORK_CONNECTIONS, 0));
    CHECK(!loop_rule_suspects(&work, ARM_DOUBLED));
}

TEST(loop_rule, plain_lines_few_bytes_and_finished_work_are_not_large)
{
    begin(every(1, WORK_LINE, 1));
    add(ARM_DOUBLED, (struct rhythm){WORK_DISK, 1, 1, LENGTH_S, 5000, 0});
    CHECK(!loop_rule_suspects(&work, ARM_DOUBLED));
    add(ARM_DOUBLED, (struct rhythm){WORK_RESTARTS, 1, 3, 28, 1, 0});
    CHECK(loop_rule_suspects(&work, ARM_DOUBLED) && !loop_rule_has_large_work(&work));
    add(ARM_DOUBLED, (struct rhythm){WORK_DISK, 2, 1, LENGTH_S, 50000, 0});
    CHECK(loop_rule_has_large_work(&work));
}

TEST(loop_rule, a_replica_is_stuck_unless_it_gains_or_one_lags_without_faults)
{
    begin((struct rhythm){WORK_LAG, 1, 2, LENGTH_S, 9000, -100});
    CHECK(loop_rule_stuck_replica(&work, ARM_DOUBLED) == NULL);
    begin((struct rhythm){WORK_LAG, 1, 2, LENGTH_S, 9000, 0});
    CHECK(loop_rule_stuck_replica(&work, ARM_DOUBLED) != NULL);
    add(ARM_CONTROL, (struct rhythm){WORK_LAG, 2, 2, LENGTH_S, 9000, 0});
    CHECK(loop_rule_stuck_replica(&work, ARM_DOUBLED) == NULL);
}

TEST(loop_rule, a_usual_lag_excuses_only_one_of_its_size)
{
    begin((struct rhythm){WORK_LAG, 1, 2, LENGTH_S, 2500, 0});
    add(ARM_CONTROL, (struct rhythm){WORK_LAG, 1, 2, LENGTH_S, 2000, 0});
    CHECK(loop_rule_stuck_replica(&work, ARM_DOUBLED) == NULL);
    begin((struct rhythm){WORK_LAG, 1, 2, LENGTH_S, 2500, 2000});
    add(ARM_CONTROL, (struct rhythm){WORK_LAG, 1, 2, LENGTH_S, 2000, 0});
    CHECK(loop_rule_stuck_replica(&work, ARM_DOUBLED) != NULL);
}

TEST(loop_rule, the_warnings_of_a_catch_up_are_no_loop)
{
    begin(every(2, WORK_ERROR_LINE, 1));
    add(ARM_DOUBLED, (struct rhythm){WORK_LAG, 1, 2, LENGTH_S, 9000, 0});
    CHECK(loop_rule_has_ended_work(&work));
    begin(every(2, WORK_ERROR_LINE, 1));
    add(ARM_DOUBLED, (struct rhythm){WORK_LAG, 1, 2, LENGTH_S, 9000, -200});
    CHECK(!loop_rule_has_large_work(&work));
}

static bool outweighs(enum work_kind kind, double factor)
{
    const struct work_subject subject = {.kind = kind, .node = {.index = 1}};
    return loop_rule_outweighs_retries(&work, loop_rule_row(&work, ARM_DOUBLED, &subject), factor);
}

TEST(loop_rule, reconnects_outweigh_retries_only_if_their_bytes_have_multiplied_more)
{
    begin(every(2, WORK_CONNECTIONS, 1));
    add(ARM_CONTROL, (struct rhythm){WORK_BYTES, 1, 1, LENGTH_S, 1000, 0});
    CHECK(!outweighs(WORK_CONNECTIONS, 3));
    add(ARM_DOUBLED, (struct rhythm){WORK_BYTES, 1, 1, LENGTH_S, 4000, 0});
    CHECK(outweighs(WORK_CONNECTIONS, 3) && !outweighs(WORK_CONNECTIONS, 5));
}

TEST(loop_rule, restarts_outweigh_retries_and_errors_do_not)
{
    begin(every(2, WORK_RESTARTS, 1));
    add(ARM_DOUBLED, every(2, WORK_ERROR_LINE, 1));
    CHECK(outweighs(WORK_RESTARTS, 3) && !outweighs(WORK_ERROR_LINE, 3));
}
