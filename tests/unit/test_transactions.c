/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Transaction anomalies: a handwritten history for each that has no other, and random histories
 * against an exhaustive checker. */
#include "tests/unit/harness.h"
#include "tests/unit/scribe.h"
#include "tests/unit/transactions_lab.h"
#include "tests/unit/snapshot.h"

/* The names of all that is wrong with a history, with a blank between them. */
static void find_names(const char *history, bool has_linearizable_keys, struct text *names)
{
    struct op_history op_history;
    struct finding finding;
    uint64_t counts[ANOMALY_COUNT];
    op_history_init(&op_history);
    finding_init(&finding);
    scribe_write(&op_history, history);
    const struct transactions_options options = {
        .promise = TRANSACTIONS_STRICT_SERIALIZABLE,
        .has_linearizable_keys = has_linearizable_keys,
        .counts = counts,
    };
    transactions_judge(&op_history, &options, &finding);
    text_clear(names);
    for (uint32_t i = 0; i < ANOMALY_COUNT; i++) {
        if (counts[i] > 0) {
            text_add(names, names->length > 0 ? " " : "");
            text_add(names, anomaly_name((enum anomaly)i));
        }
    }
    CHECK_EQUAL(finding.verdict, names->length > 0 ? FINDING_VIOLATED : FINDING_NONE);
    finding_release(&finding);
    op_history_release(&op_history);
}

struct example {
    const char *history;
    const char *names;
};

static void check_examples(const struct example *examples, uint32_t count, bool are_linearizable)
{
    struct text names;
    text_init(&names);
    for (uint32_t i = 0; i < count; i++) {
        find_names(examples[i].history, are_linearizable, &names);
        unit_check_text(text_of(&names), examples[i].names, examples[i].history, __FILE__,
                        __LINE__);
    }
    text_release(&names);
}

TEST(transactions, each_anomaly_is_named_where_it_is_alone)
{
    static const struct example examples[] = {
        {"ax1; lx11", "duplicate-elements"},
        {"lx9", "thin-air-read"},
        {"lx-", "thin-air-read"},
        {"rx9", "thin-air-read"},
        {"ax1; ax2; lx12; lx21", "incompatible-order"},
        {"!ax1; lx1", "G1a"},
        {"!wx1; rx1", "G1a"},
        {"!ax1; ax2; lx12", "G1a dirty-update"},
        {"ax1 ax2; lx1", "G1b"},
        {"wx1 wx2; rx1", "G1b"},
        {"lx1 ax1", "future-read"},
        {"rx1 wx1", "future-read"},
        {"ax1 lx21 ax2", "incompatible-order future-read"},
        {"ax2; lx12 ax1", "future-read G1c"},
        {"wx1 rx2 wx2", "future-read internal"},
        {"ax1 ax2; ax3; lx213", "incompatible-order"},
        {"ax1 ax2; lx2", "incompatible-order"},
        {"ax1 lx", "internal"},
        {"wx1 rx", "internal"},
        {"lx ax1; lx ax2", "lost-update G2-item"},
        {"wx1; rx1 wx2; rx1 wx3", "lost-update"},
        {"ax1 ay1; ax2 ay2; lx12 ly21", "G0"},
        {"ax1 ly1; ay1 lx1", "G1c"},
        {"wx1 ry1; wy1 rx1", "G1c"},
        {"ax1 ay1; lx ly1", "G-single"},
        {"wx1 wy1; rx ry1", "G-single"},
        {"wx1 wy1; rx1 wx2; rx2 ry", "G-single"},
        {"wx1; rx1 wx2 wy1; rx1 ry1", "G-single"},
        {"lx ly1; ax1; lx1 ly; ay1", "G-nonadjacent"},
        {"lx ay1; ly ax1", "G2-item"},
        {"rx wy1; ry wx1", "G2-item"},
    };
    check_examples(examples, sizeof(examples) / sizeof(examples[0]), false);
}

TEST(transactions, what_comes_together_is_told_apart)
{
    static const struct example examples[] = {
        /* No cycle rests on an order that lists contradict each other about. */
        {"ax1 ay1; ax2 ay2; lx12 ly21; lx21", "incompatible-order"},
        {"ax1; ax2; lx1 lx2", "incompatible-order internal"},
        {"ax1; lx lx1", "internal G-single"},
        /* What nobody saw comes after all that somebody did. */
        {"ax1 ly1; ax2 ay1; lx1", "G1c G-single"},
        /* A cycle whose rw are apart counts, though there are shorter ones. */
        {"lx ly1; ax1 lu av1; lx1 ly; ay1 lv au1", "G-nonadjacent"},
        {"lx ly1 lw1; ax1; lx1 ly aw1; ay1", "G-single"},
        /* The example of Elle's paper. */
        {"ax1 ax3 ax4 ay2 ay3 ay4 ay5 az1 az2; ay8 lx134; az4 ly23458 lz124 lx134;"
         "av1 lx134 ly2345 az3",
         "G-single"},
        /* Two rw in a row, and a cycle beside them that would part them. */
        {"lx lk1; ax1 ly lm1 an1; ay1 ak1; am1 ln1", "G1c G2-item"},
    };
    check_examples(examples, sizeof(examples) / sizeof(examples[0]), false);
}

TEST(transactions, cycles_over_time_are_named_after_what_they_rest_on)
{
    static const struct example examples[] = {
        {"1ax1; >1ax2; >lx21", "G0-process"},
        {"1lx1; >1ax1", "G1c-process"},
        {"1ax1; >1lx", "G-single-process"},
        {"~lx ly1; ~ay1; 1ax1; >1ly", "G-nonadjacent-process"},
        {"~ly ax1; 1ay1; >1lx", "G2-item-process"},
        {"ax1; >ax2; >lx21", "G0-realtime"},
        {"lx1; >ax1", "G1c-realtime"},
        {"ax1; >lx", "G-single-realtime"},
        {"~lx ly1; ~ay1; ax1; >ly", "G-nonadjacent-realtime"},
        {"~ly ax1; ay1; >lx", "G2-item-realtime"},
        /* Between the two, nothing has begun after the one and ended before the other. */
        {"ax1; ~ay1; >?az1; <lx; lz1", "G-single-realtime"},
        /* Registers: real time alone says that 2 replaced 1. */
        {"wx1; >wx2; >rx1", "G-single-realtime"},
        {"wx1; >wx2 wy1; rx1 ry1", "G-single-realtime"},
        {"wx1; >~wx2; wx3; >rx1", "G-single-realtime"},
    };
    check_examples(examples, sizeof(examples) / sizeof(examples[0]), false);
    static const struct example declared[] = {
        {"wx1; >wx2 wy1; rx1 ry1", "G-single"},
        {"wx1 wy2; >wx2 wy1; ~ry1 rx2; >rx1", "G-single-realtime"},
    };
    check_examples(declared, sizeof(declared) / sizeof(declared[0]), true);
}

TEST(transactions, what_is_right_has_no_name)
{
    static const struct example examples[] = {
        {"", ""},
        {"lx ax1 lx1; >lx1 ax2 ax3 lx123; >lx123", ""},
        {"rx wx1 rx1; >rx1 wx2 wx3 rx3; >rx3", ""},
        /* It has happened as somebody saw it, all of it; or it has not, or not yet. */
        {"?ax1 ay1; >lx1 ly1", ""},
        {"?ax1 ay1; >lx ly; >lx1 ly1", ""},
        {"?ax1; !ax2; >lx; >ax3; >lx3", ""},
        /* Concurrent ones may take effect in any order. */
        {"~ax1; ax2; >lx21", ""},
        {"~ax1; ax2; >lx2; >lx2 ax3; >lx231", ""},
        /* Many who read the end of a list, and one who goes on. */
        {"ax1; lx1; lx1 ax2; lx1; lx12", ""},
        {"rx; rx wx1; rx; rx1", ""},
    };
    check_examples(examples, sizeof(examples) / sizeof(examples[0]), false);
}

/* Ends with the verdict for each promise in turn: 'x' where it is broken. */
static void find_broken(const char *history, char *broken)
{
    struct op_history op_history;
    op_history_init(&op_history);
    scribe_write(&op_history, history);
    for (uint32_t i = 0; i < TRANSACTIONS_PROMISE_COUNT; i++) {
        struct finding finding;
        finding_init(&finding);
        const struct transactions_options options = {.promise = (enum transactions_promise)i};
        transactions_judge(&op_history, &options, &finding);
        broken[i] = finding.verdict == FINDING_VIOLATED ? 'x' : '-';
        finding_release(&finding);
    }
    broken[TRANSACTIONS_PROMISE_COUNT] = 0;
    op_history_release(&op_history);
}

TEST(transactions, a_promise_is_broken_by_what_it_forbids_alone)
{
    /* read uncommitted, read committed, repeatable read, snapshot isolation, serializable, strict
     */
    static const struct example examples[] = {
        {"ax1; lx11", "xxxxxx"},
        {"ax1 ay1; ax2 ay2; lx12 ly21", "xxxxxx"},
        {"!ax1; lx1", "-xxxxx"},
        {"ax1 ly1; ay1 lx1", "-xxxxx"},
        {"ax1; ax2; lx12; lx21", "-xxxxx"},
        {"ax1 lx21 ax2 ax3", "-xxxxx"},
        {"wx1 rx2 wx2 wx3", "-xxxxx"},
        {"ax1 ax2; lx2", "-xxxxx"},
        {"ax1 lx", "---xxx"},
        {"lx ax1; lx ax2", "--xxxx"},
        {"ax1 ay1; lx ly1", "--xxxx"},
        {"lx ly1; ax1; lx1 ly; ay1", "--xxxx"},
        {"lx ay1; ly ax1", "--x-xx"},
        {"ax1; >lx", "-----x"},
        {"ax1; >lx1", "------"},
    };
    for (uint32_t i = 0; i < sizeof(examples) / sizeof(examples[0]); i++) {
        char broken[TRANSACTIONS_PROMISE_COUNT + 1];
        find_broken(examples[i].history, broken);
        unit_check_text(broken, examples[i].names, examples[i].history, __FILE__, __LINE__);
    }
}

static void judge(const char *history, enum transactions_promise promise, struct finding *finding)
{
    struct op_history op_history;
    op_history_init(&op_history);
    scribe_write(&op_history, history);
    const struct transactions_options options = {.promise = promise};
    transactions_judge(&op_history, &options, finding);
    op_history_release(&op_history);
}

TEST(transactions, the_shortest_cycle_is_told_edge_by_edge)
{
    struct finding finding;
    finding_init(&finding);
    judge("lz ax1; ax2; ly ax3; lx123 ay1 az1; lz1 ly; ly1 lz", TRANSACTIONS_SERIALIZABLE,
          &finding);
    CHECK_TEXT(finding.anomaly, "G-single");
    CHECK_TEXT(finding.breaks, "snapshot-isolation");
    CHECK_SNAPSHOT(text_of(&finding.text), "#4 ... #3 ... 1 ... #3 ... 1 ... #4");
    CHECK_EQUAL(finding.operation_count, 2);
    CHECK_EQUAL(finding.operations[0], 4);
    CHECK_EQUAL(finding.operations[1], 3);
    CHECK_EQUAL(finding.compared, 7);
    finding_release(&finding);
    finding_init(&finding);
    judge("ax1; >ax2; >lx21", TRANSACTIONS_STRICT_SERIALIZABLE, &finding);
    CHECK_SNAPSHOT(text_of(&finding.text), "#1 ... 2 ... #0 ... 1 ... #0 ... #1");
    finding_release(&finding);
}

TEST(transactions, the_worst_is_told_first_and_the_shortest_of_it)
{
    struct finding finding;
    finding_init(&finding);
    judge("ax1 ay1; ax2 ay2; lx12 ly21; !az1; lz1", TRANSACTIONS_SERIALIZABLE, &finding);
    CHECK_TEXT(finding.anomaly, "G0");
    CHECK_TEXT(finding.breaks, "read-uncommitted");
    finding_release(&finding);
    finding_init(&finding);
    judge("lx lz1; ax1 ay1; ly1 az1; au1 av1; lu lv1", TRANSACTIONS_SERIALIZABLE, &finding);
    CHECK_TEXT(finding.anomaly, "G-single");
    CHECK_EQUAL(finding.operation_count, 2);
    finding_release(&finding);
}

/* Appends of one transaction after the other to key 0, of which the last misses what the first one
 * did to key 1; and beside each of them another one, with which it makes a write skew. */
static void write_ring(struct op_history *op_history, uint32_t count)
{
    int64_t order[1000];
    const uint32_t last = 2 * count;
    for (uint32_t i = 0; i < last; i++) {
        const int64_t own = 10 + i;
        op_history_add(op_history, i, i)->outcome = SQ_OUTCOME_OK;
        op_history_add_step(op_history, SQ_STEP_APPEND, own, 1, 0);
        op_history_set_results(
            op_history, op_history_add_step(op_history, SQ_STEP_LIST, own ^ 1, 0, 0), NULL, 0);
        if (i % 2 == 0) {
            order[i / 2] = i + 1;
            op_history_add_step(op_history, SQ_STEP_APPEND, 0, i + 1, 0);
        }
        if (i == 0) {
            op_history_add_step(op_history, SQ_STEP_APPEND, 1, 1, 0);
        } else if (i == last - 2) {
            op_history_set_results(op_history,
                                   op_history_add_step(op_history, SQ_STEP_LIST, 1, 0, 0), NULL, 0);
        }
    }
    op_history_add(op_history, last, last)->outcome = SQ_OUTCOME_OK;
    op_history_set_results(op_history, op_history_add_step(op_history, SQ_STEP_LIST, 0, 0, 0),
                           order, count);
}

TEST(transactions, a_long_cycle_is_found_among_many_short_ones)
{
    struct op_history op_history;
    struct finding finding;
    op_history_init(&op_history);
    finding_init(&finding);
    write_ring(&op_history, 500);
    const struct transactions_options options = {.promise = TRANSACTIONS_SNAPSHOT_ISOLATION};
    transactions_judge(&op_history, &options, &finding);
    CHECK_EQUAL(finding.verdict, FINDING_VIOLATED);
    CHECK_TEXT(finding.anomaly, "G-single");
    CHECK_EQUAL(finding.operation_count, FINDING_OPERATIONS_MAX);
    CHECK_MENTIONS(strrchr(text_of(&finding.text), '\n'), "484");
    finding_release(&finding);
    op_history_release(&op_history);
}

TEST(transactions, what_cannot_be_told_apart_is_unknown_and_hides_nothing_else)
{
    struct finding finding;
    finding_init(&finding);
    judge("ax1; ax1; lx1", TRANSACTIONS_SERIALIZABLE, &finding);
    CHECK_EQUAL(finding.verdict, FINDING_UNKNOWN);
    CHECK_SNAPSHOT(text_of(&finding.text), "#1 ... 1");
    finding_release(&finding);
    finding_init(&finding);
    judge("ax1; tx1; ay1 lz1; az1 ly1", TRANSACTIONS_SERIALIZABLE, &finding);
    CHECK_EQUAL(finding.verdict, FINDING_VIOLATED);
    CHECK_TEXT(finding.anomaly, "G1c");
    finding_release(&finding);
    finding_init(&finding);
    judge("ax1; >tx1; >lx", TRANSACTIONS_STRICT_SERIALIZABLE, &finding);
    CHECK_EQUAL(finding.verdict, FINDING_UNKNOWN);
    CHECK_EQUAL(finding.compared, 0);
    finding_release(&finding);
}

static void check_score(const struct lab_score *score, bool is_exact)
{
    CHECK_EQUAL(score->wrong, 0);
    if (is_exact) {
        CHECK_EQUAL(score->missed, 0);
    }
    CHECK(score->valid * 4 >= score->histories);
    CHECK((score->histories - score->valid) * 4 >= score->histories);
}

TEST(transactions, of_lists_the_verdict_is_that_of_a_judge_who_tries_every_order)
{
    for (uint32_t i = TRANSACTIONS_SNAPSHOT_ISOLATION; i < TRANSACTIONS_PROMISE_COUNT; i++) {
        const struct lab_score score = lab_run(2000, false, (enum transactions_promise)i);
        check_score(&score, true);
    }
}

TEST(transactions, registers_that_are_right_are_never_called_wrong)
{
    for (uint32_t i = TRANSACTIONS_SNAPSHOT_ISOLATION; i < TRANSACTIONS_PROMISE_COUNT; i++) {
        const struct lab_score score = lab_run(2000, true, (enum transactions_promise)i);
        check_score(&score, false);
        CHECK(score.missed * 3 < score.histories - score.valid);
    }
}

TEST(transactions, what_breaks_a_promise_breaks_all_that_promise_more)
{
    struct op_history op_history;
    struct lab lab;
    struct rng rng = rng_stream(2, "transactions", 0, "promises");
    uint32_t broken[TRANSACTIONS_PROMISE_COUNT] = {0};
    op_history_init(&op_history);
    for (uint32_t i = 0; i < 1000; i++) {
        bool is_broken[TRANSACTIONS_PROMISE_COUNT];
        uint64_t counts[ANOMALY_COUNT];
        lab_draw(&lab, &rng, false);
        lab_write(&lab, &op_history);
        for (uint32_t j = 0; j < TRANSACTIONS_PROMISE_COUNT; j++) {
            struct finding finding;
            finding_init(&finding);
            const struct transactions_options options = {.promise = (enum transactions_promise)j,
                                                         .counts = counts};
            transactions_judge(&op_history, &options, &finding);
            is_broken[j] = finding.verdict == FINDING_VIOLATED;
            broken[j] += is_broken[j] ? 1 : 0;
            finding_release(&finding);
        }
        CHECK(!is_broken[TRANSACTIONS_READ_UNCOMMITTED] || is_broken[TRANSACTIONS_READ_COMMITTED]);
        CHECK(!is_broken[TRANSACTIONS_READ_COMMITTED] || is_broken[TRANSACTIONS_REPEATABLE_READ]);
        CHECK(!is_broken[TRANSACTIONS_READ_COMMITTED] ||
              is_broken[TRANSACTIONS_SNAPSHOT_ISOLATION]);
        CHECK(!is_broken[TRANSACTIONS_SNAPSHOT_ISOLATION] || is_broken[TRANSACTIONS_SERIALIZABLE]);
        CHECK(!is_broken[TRANSACTIONS_SERIALIZABLE] || is_broken[TRANSACTIONS_STRICT_SERIALIZABLE]);
        /* Without predicates, what a transaction sees of itself is all that is between the two. */
        CHECK(is_broken[TRANSACTIONS_SERIALIZABLE] ==
              (is_broken[TRANSACTIONS_REPEATABLE_READ] || counts[ANOMALY_INTERNAL] > 0));
    }
    for (uint32_t i = 1; i < TRANSACTIONS_PROMISE_COUNT; i++) {
        CHECK(broken[i] > 0);
    }
    op_history_release(&op_history);
}
