/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The span of faults, from a list of injections and from their events. */
#include "analysis/recovery/fault_span.h"

#include "sim/base/units.h"
#include "squall_check.h"
#include "tests/unit/harness.h"

#define S     NS_PER_S
#define NEVER INT64_MAX

enum source { FAR, PAUSE, REMOVAL, SURGE };

struct injection {
    enum source source;
    int64_t start_ns;
    int64_t end_ns; /* 0 ends a list */
};

static struct spec_fault faults[SURGE];
static struct spec_load load;
static struct run_spec spec;
static struct node_set reach;

/* The load has the name of a fault. */
static struct fault_span_options set_up(enum fault_span_selection selection,
                                        enum fault_span_endless endless)
{
    reach = node_set_range(0, 1);
    faults[FAR] =
        (struct spec_fault){"far", SPEC_NETWORK_CHAOS, SPEC_ACTION_DELAY, .has_no_end = true,
                            .delay = {.kind = DIST_CONSTANT, .a = NS_PER_MS}};
    faults[PAUSE] =
        (struct spec_fault){"pause", SPEC_NODE_CHAOS, SPEC_ACTION_PAUSE, .is_trigger = true};
    faults[REMOVAL] =
        (struct spec_fault){"removal", SPEC_NODE_CHAOS, SPEC_ACTION_KILL, .has_no_end = true};
    load = (struct spec_load){.name = "far", .client.timeout_ns = S};
    spec = (struct run_spec){.faults = faults,
                             .fault_count = SURGE,
                             .loads = &load,
                             .load_count = 1,
                             .warmup_ns = 5 * S};
    for (uint32_t i = 0; i < SURGE; i++) {
        faults[i].selector.nodes = reach;
    }
    return (struct fault_span_options){&spec, selection, endless, 60 * S, &reach, S};
}

/* Also checks that both ways to compute a span agree. */
static struct fault_span span_of(const struct fault_span_options *options,
                                 const struct injection *script)
{
    struct fault_span live = {0};
    struct vec list;
    vec_init(&list, sizeof(struct result_fault), RESULT_FAULTS_MAX);
    for (; script->end_ns != 0; script++) {
        const bool is_surge = script->source == SURGE;
        if (!is_surge) {
            faults[script->source].has_at = true;
            faults[script->source].at_ns = script->start_ns;
        }
        struct sq_fault_event event = {.fault = script->source,
                                       .name = is_surge ? load.name : faults[script->source].name,
                                       .start = script->start_ns,
                                       .end = NEVER};
        CHECK(fault_span_observe(&live, options, &event, true));
        event.end = script->end_ns;
        (void)fault_span_observe(&live, options, &event, false);
        struct result_fault row = {.start_ns = event.start, .end_ns = event.end};
        result_copy_text(row.name, sizeof(row.name), event.name);
        result_copy_text(row.action, sizeof(row.action), is_surge ? "surge" : "");
        vec_append(&list, &row);
    }
    const struct fault_span span = fault_span_of(options, &list, list.count);
    const struct fault_span truncated = fault_span_of(options, &list, list.count + 1);
    CHECK(!fault_span_is_over(&truncated));
    CHECK(live.count == span.count && live.open_count == span.open_count);
    CHECK(live.start_ns == span.start_ns && live.end_ns == span.end_ns);
    vec_release(&list);
    return span;
}

TEST(fault_span, no_selection_has_the_background)
{
    for (enum fault_span_selection i = FAULT_SPAN_TESTED; i <= FAULT_SPAN_EXCUSES; i++) {
        const struct fault_span_options options = set_up(i, FAULT_SPAN_ENDLESS_LASTS);
        const struct injection script[] = {
            {REMOVAL, 0, NEVER}, {FAR, 5 * S, NEVER}, {PAUSE, 20 * S, 22 * S}, {0}};
        const struct fault_span span = span_of(&options, script);
        CHECK_EQUAL(span.start_ns, 20 * S);
        CHECK_EQUAL(span.end_ns, 22 * S);
        CHECK(fault_span_is_over(&span));
        CHECK(span.first == &faults[PAUSE] && span.last == &faults[PAUSE]);
    }
}

TEST(fault_span, a_delay_in_the_warm_up_counts_if_it_can_block_or_is_alone)
{
    const struct fault_span_options options = set_up(FAULT_SPAN_TESTED, FAULT_SPAN_ENDLESS_IS_OVER);
    const struct injection script[] = {{FAR, S, NEVER}, {0}};
    faults[FAR].delay.a = (S / 10) + 1;
    CHECK_EQUAL(span_of(&options, script).count, 1);
    faults[FAR].delay.a = S / 10;
    CHECK_EQUAL(span_of(&options, script).count, 0);
    spec.fault_count = 1;
    CHECK_EQUAL(span_of(&options, script).count, 1);
}

TEST(fault_span, a_late_mild_delay_and_a_distant_fault_are_tested_but_excuse_nothing)
{
    struct fault_span_options options = set_up(FAULT_SPAN_TESTED, FAULT_SPAN_ENDLESS_IS_OVER);
    const struct injection script[] = {{FAR, 10 * S, NEVER}, {PAUSE, 20 * S, 22 * S}, {0}};
    faults[PAUSE].selector.nodes = node_set_range(1, 1);
    CHECK_EQUAL(span_of(&options, script).count, 2);
    options.selection = FAULT_SPAN_EXCUSES;
    CHECK_EQUAL(span_of(&options, script).count, 0);
}

TEST(fault_span, an_option_decides_which_endless_faults_are_over)
{
    struct fault_span_options options = set_up(FAULT_SPAN_TESTED, FAULT_SPAN_ENDLESS_IS_OVER);
    const struct injection script[] = {{FAR, 10 * S, 60 * S}, {REMOVAL, 20 * S, NEVER}, {0}};
    CHECK_EQUAL(span_of(&options, script).open_count, 0);
    CHECK_EQUAL(span_of(&options, script).end_ns, 20 * S);
    options.endless = FAULT_SPAN_REMOVAL_IS_OVER;
    CHECK_EQUAL(span_of(&options, script).open_count, 1);
    CHECK(span_of(&options, script).last == &faults[FAR]);
    options.endless = FAULT_SPAN_ENDLESS_LASTS;
    CHECK_EQUAL(span_of(&options, script).open_count, 2);
    options.healed_ns = 0;
    CHECK_EQUAL(span_of(&options, script).end_ns, 60 * S);
}

TEST(fault_span, a_surge_is_no_outage_and_a_trigger_only_if_marked)
{
    struct fault_span_options options = set_up(FAULT_SPAN_TESTED, FAULT_SPAN_ENDLESS_IS_OVER);
    const struct injection script[] = {{SURGE, 10 * S, 30 * S}, {PAUSE, 20 * S, 22 * S}, {0}};
    CHECK_EQUAL(span_of(&options, script).end_ns, 30 * S);
    options.selection = FAULT_SPAN_OUTAGES;
    CHECK_EQUAL(span_of(&options, script).end_ns, 22 * S);
    options.selection = FAULT_SPAN_TRIGGERS;
    CHECK_EQUAL(span_of(&options, script).end_ns, 22 * S);
    load.is_trigger = true;
    CHECK_EQUAL(span_of(&options, script).end_ns, 30 * S);
}

TEST(fault_span, a_pause_takes_over_8_s_without_an_open_fault)
{
    const struct fault_span_options options = set_up(FAULT_SPAN_EXCUSES, FAULT_SPAN_ENDLESS_LASTS);
    const struct injection script[] = {{PAUSE, 9 * S, 10 * S},
                                       {PAUSE, 19 * S, 20 * S},
                                       {REMOVAL, 28 * S, NEVER},
                                       {PAUSE, 50 * S, 51 * S},
                                       {0}};
    const struct fault_gap pause = span_of(&options, script).pause;
    CHECK_EQUAL(pause.from_ns, 10 * S);
    CHECK_EQUAL(pause.until_ns, 19 * S);
}
