/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Recovery without a check. A load sends 10 requests per second for 120 s to two nodes, and a fault
 * begins at 20 s. */
#include "analysis/recovery/recovery_unchecked.h"

#include "sim/base/units.h"
#include "sim/core/request_flows.h"
#include "sim/spec/judging.h"
#include "tests/unit/harness.h"

#include <string.h>

#define LIMIT_NS (120 * NS_PER_S)

struct story {
    int64_t fails_one_in; /* from the start of the fault on; 0: no request fails */
    bool is_endless;      /* otherwise the fault ends at 22 s */
    bool is_mild;
    bool has_check;
    bool is_node_down;
    bool is_node_retired;
};

struct seen {
    uint32_t notes;
    int64_t stopped_ns;
    int64_t failing_millionths;
};

static void observe(void *context, enum part_kind kind, const char *name, int64_t value)
{
    struct seen *seen = context;
    CHECK(kind == PART_UNTESTED_LOAD && strncmp(name, "web", 3) == 0);
    if (strcmp(name + 3, part_outage_suffix(PART_OUTAGE_VISIBLE)) == 0) {
        seen->stopped_ns = value;
    } else if (strcmp(name + 3, part_outage_suffix(PART_OUTAGE_LASTING)) == 0) {
        seen->failing_millionths = value;
    }
}

static void note(void *context, enum part_kind kind, const char *name, const char *text, bool)
{
    CHECK(kind == PART_UNTESTED_LOAD && strcmp(name, "web") == 0 && text[0] != '\0');
    ((struct seen *)context)->notes++;
}

static void record(struct flows *flows, int64_t fails_one_in)
{
    flows_init(flows);
    flows_add(flows, &(struct request_flow){.role = FLOW_LOAD});
    flows->until_ns = LIMIT_NS;
    for (int64_t i = 0; i < 1200; i++) {
        const int64_t start_ns = i * 100 * NS_PER_MS;
        const bool fails = i >= 200 && fails_one_in > 0 && i % fails_one_in == 0;
        const struct flow_request request = {start_ns, start_ns + NS_PER_MS,
                                             .error = fails ? SQ_E_TIMEOUT : 0};
        vec_append(&flows_at(flows, 0)->requests, &request);
    }
}

static struct seen review(struct story story)
{
    static const struct sq_model model = {.name = "server"};
    struct spec_group group = {
        .name = "server", .model_name = "server", .model = &model, .count = 2};
    struct spec_load load = {.name = "web",
                             .executor = SPEC_CONSTANT_ARRIVAL_RATE,
                             .duration_ns = INT64_MAX,
                             .client.timeout_ns = NS_PER_S};
    struct spec_fault fault = {"fault",
                               SPEC_NETWORK_CHAOS,
                               story.is_mild ? SPEC_ACTION_DUPLICATE : SPEC_ACTION_PARTITION,
                               .selector.nodes = node_set_all(),
                               .has_at = true,
                               .at_ns = 20 * NS_PER_S,
                               .has_no_end = story.is_endless};
    struct spec_check check = {.name = "recovers", .word = SPEC_EVENTUALLY};
    const struct run_spec spec = {.groups = &group,
                                  .group_count = 1,
                                  .node_count = 2,
                                  .loads = &load,
                                  .load_count = 1,
                                  .faults = &fault,
                                  .fault_count = 1,
                                  .checks = &check,
                                  .check_count = story.has_check,
                                  .limit_ns = LIMIT_NS};
    const int64_t up_since_ns[] = {0, story.is_node_down ? FLOW_NEVER : 0};
    struct flows own;
    struct flows usual;
    record(&own, story.fails_one_in);
    record(&usual, 0);
    own.up_since_ns = up_since_ns;
    own.branches =
        &(struct flow_branches){.longest[FLOW_WITHOUT_TROUBLE] = &usual, .is_final = {true, true}};
    struct run_result result;
    result_init(&result);
    result.sim_ns = LIMIT_NS;
    result.fault_total = 1;
    const int64_t end_ns = story.is_endless ? INT64_MAX : 22 * NS_PER_S;
    vec_append(&result.faults,
               &(struct result_fault){"fault", .start_ns = fault.at_ns, .end_ns = end_ns});
    struct seen seen = {0};
    const struct recovery_unchecked run = {.spec = &spec,
                                           .flows = &own,
                                           .retired = node_set_range(1, story.is_node_retired),
                                           .observer = {observe, &seen},
                                           .note = note,
                                           .note_context = &seen};
    recovery_unchecked_review(&run, &result);
    result_release(&result);
    flows_release(&own);
    flows_release(&usual);
    return seen;
}

TEST(recovery_unchecked, a_stop_counts_from_the_end_of_the_fault)
{
    CHECK_EQUAL(review((struct story){0}).notes, 0);
    const struct seen seen = review((struct story){.fails_one_in = 1});
    CHECK_EQUAL(seen.notes, 1);
    CHECK_EQUAL(seen.stopped_ns, (119901 - 22000) * NS_PER_MS);
}

TEST(recovery_unchecked, a_partial_failure_has_its_share)
{
    const struct seen seen = review((struct story){.fails_one_in = 4});
    CHECK_EQUAL(seen.notes, 1);
    CHECK(seen.failing_millionths > 245000 && seen.failing_millionths < 255000);
}

TEST(recovery_unchecked, a_lasting_fault_excuses_a_stop_unless_it_is_mild)
{
    CHECK_EQUAL(review((struct story){1, .is_endless = true}).notes, 0);
    CHECK_EQUAL(review((struct story){1, .is_endless = true, .is_mild = true}).notes, 1);
}

TEST(recovery_unchecked, checks_judge_what_they_can_see)
{
    CHECK_EQUAL(review((struct story){1, .has_check = true}).notes, 0);
    CHECK_EQUAL(review((struct story){4, .has_check = true}).notes, 0);
}

TEST(recovery_unchecked, a_node_that_is_down_explains_failures_unless_it_has_retired)
{
    CHECK_EQUAL(review((struct story){4, .is_node_down = true}).notes, 0);
    CHECK_EQUAL(review((struct story){4, .is_node_down = true, .is_node_retired = true}).notes, 1);
}
