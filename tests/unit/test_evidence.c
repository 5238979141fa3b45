/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A check passes only if the run contains the evidence that the check declares. */
#include "analysis/check/evidence.h"
#include "analysis/check/names.h"
#include "sim/client/audit.h"
#include "tests/unit/judge_fixture.h"
#include "tests/unit/snapshot.h"

#define FINAL_READS 1 /* the load index of the audit */

static struct fixture f;
static struct spec_load load;

static void start(const char *check)
{
    fixture_init(&f, 3);
    load = (struct spec_load){.name = "web", .client = {.timeout_ns = NS_PER_S}};
    f.model.abi_version = SQ_ABI_VERSION;
    f.spec.loads = &load;
    f.spec.load_count = 1;
    fixture_add_check(&f, SPEC_ALWAYS, check);
    fixture_begin(&f);
}

static void fail_read(uint64_t key)
{
    fixture_complete(&f, fixture_invoke(&f, SQ_KV_READ, key, 0), SQ_OUTCOME_INFO, 0);
}

static void check_missing(const char *why)
{
    CHECK_EQUAL(fixture_finish(&f), VERDICT_UNKNOWN);
    CHECK_TEXT(f.result.reason, EVIDENCE_REASON);
    CHECK_SNAPSHOT(fixture_row(&f)->why, why);
    fixture_release(&f);
}

TEST(evidence, every_listed_check_declares_it)
{
    static const char *const others[] = {"recovers", "sql", "plugin", NULL};
    const char *const *const lists[] = {checks_names, others};
    for (uint32_t list = 0; list < 2; list++) {
        for (uint32_t i = 0; lists[list][i] != NULL; i++) {
            CHECK((checks_evidence(lists[list][i]) & EVIDENCE_COMPARISON) != 0);
        }
    }
    CHECK_EQUAL(checks_evidence("no-such-check"), 0);
}

TEST(evidence, no_check_that_needs_an_update_passes_without_one)
{
    for (uint32_t i = 0; checks_names[i] != NULL; i++) {
        if ((checks_evidence(checks_names[i]) & EVIDENCE_UPDATE) != 0) {
            start(checks_names[i]);
            fixture_write(&f, 1, 10, SQ_OUTCOME_FAIL);
            fixture_write(&f, 1, 11, SQ_OUTCOME_INFO);
            fixture_read(&f, 1, 0);
            CHECK_EQUAL(fixture_finish(&f), VERDICT_UNKNOWN);
            CHECK(fixture_row(&f)->is_unknown);
            fixture_release(&f);
        }
    }
}

/* A check that needs final reads and gets none could never pass. */
TEST(evidence, a_check_that_needs_final_reads_gets_them)
{
    static const char *const own_checks[] = {
#define WORKLOAD(type, word, read, update, other, keys, writes, check, description) check,
#include "sim/spec/workload.def"
    };
    for (uint32_t i = 0; checks_names[i] != NULL; i++) {
        start(checks_names[i]);
        for (uint32_t type = 0; type < SPEC_WORKLOAD_COUNT; type++) {
            if (strcmp(own_checks[type], checks_names[i]) == 0) {
                load.workload = type;
            }
        }
        CHECK(audit_is_wanted(&f.spec) ||
              (checks_evidence(checks_names[i]) & EVIDENCE_READ_BACK) == 0);
        fixture_release(&f);
    }
}

TEST(evidence, unread_keys_are_counted)
{
    start("no-lost-acked-write");
    for (uint64_t key = 0; key < 3; key++) {
        fixture_write(&f, key, key + 1, SQ_OUTCOME_OK);
        fixture_write(&f, key, key + 11, SQ_OUTCOME_OK);
        fixture_read(&f, key, key + 11);
    }
    fixture_write(&f, 3, 20, SQ_OUTCOME_INFO);
    f.load = FINAL_READS;
    fixture_read(&f, 0, 11);
    fixture_read(&f, 0, 11);
    fail_read(1);
    check_missing("2 ... 3");
}

TEST(evidence, a_complete_read_back_passes_and_a_late_write_needs_none)
{
    start("no-lost-acked-write");
    fixture_write(&f, 0, 1, SQ_OUTCOME_OK);
    const uint64_t late = fixture_invoke(&f, SQ_KV_UPDATE, 1, 2);
    f.load = FINAL_READS;
    fixture_read(&f, 0, 1);
    fixture_complete(&f, late, SQ_OUTCOME_OK, 0);
    CHECK_EQUAL(fixture_finish(&f), VERDICT_PASS);
    fixture_release(&f);
}

TEST(evidence, a_violation_outranks_it)
{
    start("no-lost-acked-write");
    fixture_write(&f, 0, 1, SQ_OUTCOME_OK);
    fixture_write(&f, 1, 2, SQ_OUTCOME_OK);
    f.load = FINAL_READS;
    fixture_read(&f, 0, 0);
    fail_read(1);
    CHECK_EQUAL(fixture_finish(&f), VERDICT_FAIL);
    CHECK(!fixture_row(&f)->is_unknown);
    fixture_release(&f);
}

TEST(evidence, a_consistency_model_needs_a_read)
{
    start("sequential");
    fixture_write(&f, 0, 1, SQ_OUTCOME_OK);
    fail_read(0);
    check_missing("0 ... 1 ... timeout");
    start("sequential");
    fixture_write(&f, 0, 1, SQ_OUTCOME_OK);
    check_missing("");
}

/* Completes an operation of one step on key 0. `results` is the number of values it returns. */
static void complete_step(struct evidence *evidence, uint32_t from, uint32_t kind,
                          enum sq_status status, uint64_t results)
{
    const struct sq_step step = {.kind = kind};
    const uint64_t words[] = {results, 7};
    const struct sq_operation operation = {
        .load = from,
        .kind = SQ_KV_STEPS,
        .outcome = status == SQ_OK ? SQ_OUTCOME_OK : SQ_OUTCOME_FAIL,
        .status = status,
        .steps = &step,
        .step_count = 1,
        .words = words,
        .word_count = 1 + (uint32_t)results,
    };
    evidence_on_invoke(evidence, &operation);
    evidence_on_complete(evidence, &operation);
}

TEST(evidence, a_queue_is_read_back_when_it_is_empty)
{
    struct spec_load queue = {.workload = SPEC_WORKLOAD_QUEUE};
    const struct run_spec spec = {.loads = &queue, .load_count = 1};
    struct evidence evidence;
    char why[RESULT_MESSAGE_SIZE];
    evidence_init(&evidence);
    evidence_begin(&evidence, &spec, EVIDENCE_DURABILITY);
    complete_step(&evidence, 0, SQ_STEP_APPEND, SQ_OK, 1);
    complete_step(&evidence, FINAL_READS, SQ_STEP_TAKE, SQ_OK, 1);
    CHECK(evidence_is_missing(&evidence, EVIDENCE_DURABILITY, why, sizeof(why)));
    complete_step(&evidence, FINAL_READS, SQ_STEP_TAKE, SQ_OK, 0);
    CHECK(!evidence_is_missing(&evidence, EVIDENCE_DURABILITY, why, sizeof(why)));
    evidence_release(&evidence);
}

TEST(evidence, one_kind_of_update_that_always_fails_is_missing)
{
    struct spec_load swaps = {.workload = SPEC_WORKLOAD_COMPARE_AND_SET};
    const struct run_spec spec = {.loads = &swaps, .load_count = 1};
    struct evidence evidence;
    char why[RESULT_MESSAGE_SIZE] = "";
    evidence_init(&evidence);
    evidence_begin(&evidence, &spec, EVIDENCE_UPDATES);
    complete_step(&evidence, 0, SQ_STEP_WRITE, SQ_OK, 0);
    for (uint32_t i = 0; i < 20; i++) {
        CHECK(!evidence_is_missing(&evidence, EVIDENCE_UPDATES, why, sizeof(why)));
        complete_step(&evidence, 0, SQ_STEP_COMPARE, SQ_E_NOT_SUPPORTED, 0);
    }
    CHECK(evidence_is_missing(&evidence, EVIDENCE_UPDATES, why, sizeof(why)));
    CHECK_SNAPSHOT(why, "0 ... 20 ... 'compare' ... not-supported");
    complete_step(&evidence, 0, SQ_STEP_COMPARE, SQ_E_PRECONDITION, 0);
    CHECK(!evidence_is_missing(&evidence, EVIDENCE_UPDATES, why, sizeof(why)));
    evidence_release(&evidence);
}

TEST(evidence, leader_stays_needs_a_leader)
{
    start("leader-stays");
    check_missing("");
    for (uint32_t how = 0; how < 3; how++) {
        start("leader-stays");
        f.observer->on_role(f.observer->context, 0, f.now, SQ_ROLE_CANDIDATE);
        if (how > 0) {
            fixture_see(&f, 0, SQ_SEE_LEADER, 1, 0, 0);
        }
        if (how == 1) {
            f.observer->on_role(f.observer->context, 0, f.now, SQ_ROLE_FOLLOWER);
        } else if (how == 2) {
            fixture_life(&f, 0, SQ_LIFE_PAUSE);
        }
        CHECK_EQUAL(fixture_finish_at(&f, 30 * NS_PER_S), VERDICT_FAIL);
        CHECK_SNAPSHOT(fixture_message(&f));
        fixture_release(&f);
    }
}

TEST(evidence, an_invariant_counts_its_own_evaluations)
{
    static const struct sq_name names[] = {{SQ_NAME_INVARIANT, "store.sorted", "keys ascend"}};
    start("store.sorted");
    f.model.names = names;
    f.model.name_count = 1;
    fixture_life(&f, 0, SQ_LIFE_BOOT);
    f.observer->on_held(f.observer->context, 0, f.now, "store.sorted");
    f.observer->on_held(f.observer->context, 0, f.now, "store.other");
    f.observer->on_held(f.observer->context, 1, f.now, "store.sorted");
    CHECK_EQUAL(fixture_finish(&f), VERDICT_PASS);
    CHECK_TEXT(fixture_row(&f)->name, "store.sorted");
    CHECK_EQUAL(fixture_row(&f)->comparisons, 2);
    fixture_release(&f);
}
