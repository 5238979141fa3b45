/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Write order checks: a replica that has a write must have the writes that its client knew before.
 * test_weaker.c tests the checker for multi-key operations. */
#include "tests/unit/judge_fixture.h"
#include "tests/unit/snapshot.h"

static struct fixture f;

static void ask(uint32_t client, uint32_t kind, uint64_t key, uint64_t value)
{
    fixture_tick(&f);
    const uint64_t id = f.operation_count++;
    f.operations[id] = (struct sq_operation){
        .id = id,
        .process = client,
        .kind = kind,
        .key = key,
        .argument = value,
        .invoked = f.now,
        .completed = INT64_MAX,
        .invoke_order = f.order++,
        .complete_order = UINT64_MAX,
        .replied_by = SQ_NODE_NONE,
    };
    f.observer->on_invoke(f.observer->context, &f.operations[id]);
    fixture_complete(&f, id, SQ_OUTCOME_OK, kind == SQ_KV_READ ? value : 0);
}

/* Key 1 goes from 10 to 11, by client 1 or as client 1 has seen; then it writes 20 to key 2. */
static void play(const char *check, bool has_read)
{
    fixture_start(&f, 2, check);
    ask(9, SQ_KV_UPDATE, 1, 10);
    fixture_see(&f, 0, SQ_SEE_STORED, 1, 10, 1);
    fixture_see(&f, 1, SQ_SEE_STORED, 1, 10, 1);
    ask(has_read ? 9 : 1, SQ_KV_UPDATE, 1, 11);
    fixture_see(&f, 0, SQ_SEE_STORED, 1, 11, 1);
    if (has_read) {
        ask(1, SQ_KV_READ, 1, 11);
    }
    ask(1, SQ_KV_UPDATE, 2, 20);
    fixture_see(&f, 0, SQ_SEE_STORED, 2, 20, 1);
}

TEST(check_write_order, a_replica_gets_the_writes_of_a_client_in_order)
{
    play("monotonic-writes", false);
    fixture_see(&f, 1, SQ_SEE_STORED, 1, 11, 1);
    fixture_see(&f, 1, SQ_SEE_STORED, 2, 20, 1);
    CHECK_SOUND(&f);
    play("monotonic-writes", false);
    fixture_see(&f, 1, SQ_SEE_STORED, 2, 20, 1);
    fixture_finish(&f);
    CHECK_SNAPSHOT(fixture_message(&f), "n2 ... #2 ... 2 ... #1 ... 11 ... 1 ... 10");
    fixture_release(&f);
    play("monotonic-writes", true); /* another client's, and what clients saw is linearizable */
    fixture_see(&f, 1, SQ_SEE_STORED, 2, 20, 1);
    CHECK_SOUND(&f);
}

TEST(check_write_order, a_replica_gets_what_a_client_had_read_before_what_it_wrote)
{
    play("writes-follow-reads", true);
    fixture_see(&f, 1, SQ_SEE_STORED, 1, 11, 1);
    fixture_see(&f, 1, SQ_SEE_STORED, 2, 20, 1);
    CHECK_SOUND(&f);
    play("writes-follow-reads", true);
    fixture_see(&f, 1, SQ_SEE_STORED, 2, 20, 1);
    CHECK_BROKEN(&f, "writes-follow-reads");
    play("writes-follow-reads", false);
    fixture_see(&f, 1, SQ_SEE_STORED, 2, 20, 1);
    CHECK_IDLE(&f);
}
