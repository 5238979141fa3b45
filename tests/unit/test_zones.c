/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The zones algorithm on single histories. test_linearizability.c compares it with exhaustive
 * search. */
#include "analysis/history/zones.h"
#include "tests/unit/harness.h"

TEST(zones, an_empty_history_is_linearizable)
{
    struct zones_report report;
    CHECK(zones_judge(NULL, 0, &report));
}

TEST(zones, values_written_twice_are_not_unique)
{
    struct zones_operation twice[] = {{0, 5, 0, 1, true}, {1, 5, 2, 3, true}};
    struct zones_operation zero[] = {{0, 0, 0, 1, true}};
    struct zones_operation reads[] = {{0, 5, 0, 1, true}, {1, 5, 2, 3, false}, {2, 5, 4, 5, false}};
    CHECK(!zones_are_known(twice, 2));
    CHECK(!zones_are_known(zero, 1));
    CHECK(zones_are_known(reads, 3));
}

TEST(zones, reasons_name_the_operations)
{
    struct zones_report report;
    struct zones_operation phantom[] = {{3, 1, 0, 1, true}, {4, 9, 2, 3, false}};
    CHECK(!zones_judge(phantom, 2, &report));
    CHECK_EQUAL(report.reason, ZONES_PHANTOM);
    CHECK_EQUAL(report.ids[0], 4);
    struct zones_operation future[] = {{3, 1, 0, 1, false}, {4, 1, 2, 3, true}};
    CHECK(!zones_judge(future, 2, &report));
    CHECK_EQUAL(report.reason, ZONES_FUTURE);
    CHECK_EQUAL(report.ids[1], 4);
    /* 1 and 2 are written one after the other; 1 is read afterwards. */
    struct zones_operation stale[] = {{3, 1, 0, 1, true}, {4, 2, 2, 3, true}, {5, 1, 4, 5, false}};
    CHECK(!zones_judge(stale, 3, &report));
    CHECK_EQUAL(report.reason, ZONES_STALE);
    CHECK_EQUAL(report.values[0], 2);
    CHECK_EQUAL(report.ids[2], 3);
    CHECK_EQUAL(report.ids[3], 5);
    struct zones_operation torn[] = {
        {3, 1, 0, 1, true}, {4, 2, 2, 3, true}, {5, 1, 4, 5, false}, {6, 2, 6, 7, false}};
    CHECK(!zones_judge(torn, 4, &report));
    CHECK_EQUAL(report.reason, ZONES_TORN);
}

TEST(zones, a_hundred_thousand_operations_take_no_search)
{
    enum { COUNT = 100000 };
    static struct zones_operation operations[COUNT];
    for (uint32_t i = 0; i < COUNT; i++) {
        bool is_write = i % 2 == 0;
        const uint64_t start = 2 * (uint64_t)i;
        operations[i] = (struct zones_operation){i, i / 2 + 1, start, start + 1, is_write};
    }
    struct zones_report report;
    CHECK(zones_judge(operations, COUNT, &report));
    operations[COUNT - 1].value = 1;
    CHECK(!zones_judge(operations, COUNT, &report));
}
