/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The texts are those that earlier releases stored. */
#include "sim/migrate/migrate.h"

#include "sim/base/base.h"
#include "sim/input/convert.h"
#include "sim/migrate/steps.h"
#include "tests/unit/harness.h"

#include <string.h>

TEST(migrate, only_times_and_counts_of_a_cause_may_differ)
{
    static const struct {
        const char *one;
        const char *other;
        bool is_same;
    } pairs[] = {{"has not called db1 since 14s", "has not called db1 since 9s", true},
                 {"has not called db1 since 14s", "has not called db2 since 14s", false},
                 {"7 of 9 requests failed from 1.5s", "80 of 80 requests failed from 20s", true},
                 {"db:80 does not accept", "db:81 does not accept", false},
                 {"from api with HTTP 500", "from api with HTTP 503", false},
                 {"with SQLSTATE 25006", "with SQLSTATE 42P01", false}};
    struct arena arena;
    arena_init(&arena);
    for (size_t i = 0; i < ARRAY_COUNT(pairs); i++) {
        const char *key = migrate_cause(&arena, pairs[i].one);
        CHECK_EQUAL(strcmp(key, migrate_cause(&arena, pairs[i].other)) == 0, pairs[i].is_same);
    }
    arena_release(&arena);
}

static const char *flow_of(const char *yaml, struct arena *arena)
{
    struct text text;
    text_init(&text);
    yaml_write_flow(yaml_parse_own(yaml, arena), &text);
    return text_finish(&text, arena);
}

TEST(migrate, a_scenario_keeps_the_defaults_of_its_format)
{
    static const char *const cases[][2] = {
        {"client: {lateAnswers: ignore}",
         "client: {lateAnswers: ignore, callers: 1, dropped: failed}"},
        {"load: {a: {workload: {}}}",
         "load: {a: {workload: {scrambled: false}, arrivals: poisson}}"},
        {"faults: [{action: loss, every: 1s}, {action: kill, every: {mean: 1s}}]",
         "faults: [{action: loss, every: 1s, direction: both, everyFrom: end}, "
         "{action: kill, every: {mean: 1s}}]"},
        {"thresholds: {'failures{a:b}': x, latency: failures}",
         "thresholds: {'violations{a:b}': x, latency: failures}"},
        {"sweep: {network: [{}], 'faults[0]': [{action: delay}], thresholds.failures: [x]}",
         "sweep: {network: [{default: {transport: datagram}}], "
         "'faults[0]': [{action: delay, direction: both}], thresholds.violations: [x]}"},
        {"labels: {client: x, failures: y}", "labels: {client: x, failures: y}"}};
    struct arena arena;
    arena_init(&arena);
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        const char *text =
            migrate_scenario(arena_printf(&arena, "squall: 1\n%s\n", cases[i][0]), &arena);
        const char *wanted = arena_printf(&arena, "squall: 2\n%s\npresets: 1\n", cases[i][1]);
        CHECK_TEXT(flow_of(text, &arena), flow_of(wanted, &arena));
        CHECK(migrate_scenario(text, &arena) == text);
    }
    CHECK_TEXT(
        migrate_scenario("# mark\nload:\n  a:\n    workload:\n      requestDistribution: zipfian\n",
                         &arena),
        "# mark\nload:\n  a:\n    workload:\n      requestDistribution: ycsb\n");
    const char *damaged = "squall: 1\n[";
    CHECK(migrate_scenario(damaged, &arena) == damaged);
    arena_release(&arena);
}
