/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Weak consistency models: a handwritten history for each bad pattern, and random histories against
 * exhaustive checkers (weaker_lab.h, small_histories.h). */
#include "analysis/history/sequential.h"
#include "tests/unit/harness.h"
#include "tests/unit/scribe.h"
#include "tests/unit/small_histories.h"
#include "tests/unit/weaker_lab.h"
#include "tests/unit/snapshot.h"

#define ROUNDS 2000

static const struct linearizability_options usual = {.step_budget = 1000000,
                                                     .initial = OP_HISTORY_NIL};

/* For each promise in turn, sequential last: 'x' broken, '-' kept, '0' nothing was compared. */
static void find_broken(const char *history, char *broken)
{
    struct op_history op_history;
    op_history_init(&op_history);
    scribe_write(&op_history, history);
    for (uint32_t i = 0; i <= WEAK_CONSISTENCY_COUNT; i++) {
        struct finding finding;
        finding_init(&finding);
        if (i < WEAK_CONSISTENCY_COUNT) {
            weak_consistency_judge(&op_history, (enum weak_consistency_promise)i, &finding);
        } else {
            sequential_judge(&op_history, &usual, &finding);
        }
        const char *letter = finding.verdict == FINDING_VIOLATED  ? "x"
                             : finding.verdict == FINDING_UNKNOWN ? "?"
                             : finding.compared == 0              ? "0"
                                                                  : "-";
        broken[i] = *letter;
        finding_release(&finding);
    }
    op_history_release(&op_history);
}

TEST(weaker, each_pattern_breaks_its_promises_alone)
{
    /* CC, CCv, CM; read your writes, monotonic reads, monotonic writes, writes follow reads; PRAM;
     * sequential. */
    static const struct {
        const char *history;
        const char *broken;
    } rows[] = {
        {"1wx1; >1rx1; >2rx1", "----000--"},
        /* CyclicCO, ThinAirRead: wrong in every world. */
        {"1rx1; >1wy1; 2ry1; >2wx1", "xxxxxxxxx"},
        {"1rx1", "xxxxxxxxx"},
        {"!1wx1; >2rx1", "xxxxxxxxx"},
        /* WriteCOInitRead, also by way of somebody else. */
        {"1wx1; >1wy1; >2ry1; >2rx", "xxx0000xx"},
        {"1wx1; >2rx1; >2wy1; >3ry1; >3rx", "xxx0000-x"},
        {"1wx1; >1rx", "xxxx000xx"},
        {"1wx1; >2rx1; >2rx", "xxx0x00xx"},
        /* WriteCORead */
        {"1wx1; >1wx2; >1rx1", "xxxx000xx"},
        {"1wx1; >1wx2; >2rx2; >2rx1", "xxx0x00xx"},
        /* CyclicCF: two clients see concurrent writes in different orders. */
        {"1wx1; 2wx2; >3rx1; >3rx2; >4rx2; >4rx1", "-x-0x00xx"},
        /* CyclicHB: one client goes back and forth between concurrent writes. */
        {"1wx1; 2wx2; >3rx1; >3rx2; >3rx1", "-xx0x00xx"},
        /* WriteHBInitRead: who still sees its own x when it knows z has replaced the other one, so
         * it knew y when it found nothing there. */
        {"1wy1; >1wx1; >1wz1; 2wx2; >2ry; >2rz1; >2rx2", "--x-000-x"},
        /* An operation that sees a client's second write, and not its first, or what it had read.
         */
        {"1wx1; >1wy1; >2ry1 rx", "xxx00x0xx"},
        {"1wx1; >2rx1; >2wy1; >3ry1 rx", "xxx000x-x"},
        /* Each order is fine by itself, all together are not (Dekker). */
        {"1wx1; >1ry; 2wy1; >2rx", "00000000x"},
        /* Sets and lists: an element is there or not. */
        {"1ix1; >1lx", "xxxx000xx"},
        {"1ix1; >2lx1; >2lx", "xxx0x00xx"},
        {"1ax1; >1ax2; >2lx2", "xxx0-x0xx"},
        {"1ix1; >2lx1; >2ix2; >3lx2", "xxx0-0x-x"},
        {"1ax1; >2lx; >2lx1", "---0000--"},
        {"1lx1", "xxxxxxxxx"},
        {"!1ix1; >2lx1", "xxxxxxxxx"},
        /* Time counts for nothing, and what nobody saw need not have happened. */
        {"1wx1; >2rx", "00000000-"},
        {"?1wx1; >2rx; >2rx", "00000000-"},
    };
    for (uint32_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        char broken[WEAK_CONSISTENCY_COUNT + 2] = "";
        find_broken(rows[i].history, broken);
        unit_check_text(broken, rows[i].broken, rows[i].history, __FILE__, __LINE__);
    }
}

TEST(weaker, what_breaks_causality_has_the_names_of_the_paper)
{
    static const struct {
        const char *history;
        enum weak_consistency_promise promise;
        const char *pattern;
    } rows[] = {
        {"1rx1; >1wy1; 2ry1; >2wx1", WEAK_CONSISTENCY_CAUSAL, "CyclicCO"},
        {"1rx1", WEAK_CONSISTENCY_CAUSAL, "ThinAirRead"},
        {"1wx1; >1wy1; >2ry1; >2rx", WEAK_CONSISTENCY_CAUSAL_MEMORY, "WriteCOInitRead"},
        {"1wx1; >1wx2; >2rx2; >2rx1", WEAK_CONSISTENCY_CAUSAL_CONVERGENCE, "WriteCORead"},
        {"1wx1; 2wx2; >3rx1; >3rx2; >4rx2; >4rx1", WEAK_CONSISTENCY_CAUSAL_CONVERGENCE, "CyclicCF"},
        {"1wx1; 2wx2; >3rx1; >3rx2; >3rx1", WEAK_CONSISTENCY_CAUSAL_MEMORY, "CyclicHB"},
        {"1wy1; >1wx1; >1wz1; 2wx2; >2ry; >2rz1; >2rx2", WEAK_CONSISTENCY_CAUSAL_MEMORY,
         "WriteHBInitRead"},
    };
    for (uint32_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct op_history op_history;
        struct finding finding;
        op_history_init(&op_history);
        finding_init(&finding);
        scribe_write(&op_history, rows[i].history);
        weak_consistency_judge(&op_history, rows[i].promise, &finding);
        unit_check_text(finding.anomaly == NULL ? "" : finding.anomaly, rows[i].pattern,
                        rows[i].history, __FILE__, __LINE__);
        CHECK_TEXT(finding.breaks, weak_consistency_name(rows[i].promise));
        finding_release(&finding);
        op_history_release(&op_history);
    }
}

static void check_words(const char *history, enum weak_consistency_promise promise,
                        const char *words)
{
    struct op_history op_history;
    struct finding finding;
    op_history_init(&op_history);
    finding_init(&finding);
    scribe_write(&op_history, history);
    weak_consistency_judge(&op_history, promise, &finding);
    CHECK_SNAPSHOT(text_of(&finding.text), words);
    finding_release(&finding);
    op_history_release(&op_history);
}

TEST(weaker, a_violation_says_who_had_to_know_what)
{
    check_words("1wx1; >1wy1; >2ry1; >2rx", WEAK_CONSISTENCY_CAUSAL, "#3 ... #0 ... 1");
    check_words("1wx1; >1wx2; >2rx2; >2rx1", WEAK_CONSISTENCY_CAUSAL,
                "#3 ... #1 ... 2 ... #0 ... 1");
    check_words("1wx1; 2wx2; >3rx1; >3rx2; >4rx2; >4rx1", WEAK_CONSISTENCY_CAUSAL_CONVERGENCE,
                "#3 ... #0 ... 1 ... #1 ... 2 ... #5 ... #1 ... 2 ... #0 ... 1");
    check_words("1wx1; 1wx1; >2rx1", WEAK_CONSISTENCY_CAUSAL, "#1 ... 1");
}

/* -------------------------------------------------------------------------------- side by side */

static void check_score(struct small_score score, const char *name)
{
    unit_check_equal(score.wrong, 0, name, __FILE__, __LINE__);
    CHECK(score.valid >= ROUNDS / 4);
    CHECK(score.valid <= ROUNDS / 4 * 3);
}

TEST(weaker, agrees_with_every_order_of_small_histories)
{
    for (enum weak_consistency_promise promise = 0; promise < WEAK_CONSISTENCY_COUNT; promise++) {
        check_score(lab_compare(promise, ROUNDS), weak_consistency_name(promise));
    }
}

TEST(weaker, of_sets_it_agrees_with_what_each_client_had_to_know)
{
    for (enum weak_consistency_promise promise = 0; promise < WEAK_CONSISTENCY_COUNT; promise++) {
        check_score(lab_compare_sets(promise, ROUNDS), weak_consistency_name(promise));
    }
}

TEST(weaker, sequential_agrees_with_every_order_of_small_histories)
{
    for (enum small_type type = 0; type < SMALL_TYPES; type++) {
        check_score(lab_compare_sequential(type, ROUNDS), small_names[type]);
    }
}
