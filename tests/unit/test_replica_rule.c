/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The rules for replicas and failovers, on small tables. */
#include "sim/client/replica/failover_rule.h"
#include "sim/client/replica/replica_rule.h"
#include "tests/unit/harness.h"

#include <string.h>

#define SIZE 6

static struct replica_key keys[SIZE];
static struct replica_cell cells[SIZE][SIZE];
static struct replica_member members[SIZE];
static struct replica_table table;

/* Each word is a member: its role (Leader, Follower, Declared or None), and a character for each
 * key. That is a value, '.' for none, '-' for another shard, or '?' if it is unread. */
static void fill(const char *text, uint32_t usual_leaders)
{
    table = (struct replica_table){.keys = keys,
                                   .key_count = (uint32_t)strcspn(text, " ") - 1,
                                   .members = members,
                                   .usual_leaders = usual_leaders,
                                   .is_durable = true};
    memset(keys, 0, sizeof(keys));
    for (; *text != '\0'; text += strspn(text, " ")) {
        const uint32_t index = table.member_count++;
        const char role = *text++;
        members[index] = (struct replica_member){.node = index,
                                                 .is_leader = role == 'L',
                                                 .has_followed = role == 'F',
                                                 .is_declared = role == 'D',
                                                 .cells = cells[index]};
        for (uint32_t i = 0; i < table.key_count; i++, text++) {
            const uint64_t value = *text >= '1' && *text <= '9' ? (uint64_t)(*text - '0') : 0;
            const enum cell_state state = *text == '?'   ? CELL_UNREAD
                                          : *text == '-' ? CELL_FOREIGN
                                          : value == 0   ? CELL_ABSENT
                                                         : CELL_PRESENT;
            cells[index][i] = (struct replica_cell){.state = state, .value = value, .rank = value};
        }
    }
}

/* A character for each member: '.' uncompared, '=' complete, or the initial of its state. That is a
 * capital if the member owes the data. */
static const char *decide(const uint32_t *twins)
{
    static char states[SIZE + 1];
    memset(states, 0, sizeof(states));
    replica_rule_apply(&table, twins);
    for (uint32_t i = 0; i < table.member_count; i++) {
        states[i] = (members[i].is_owed ? ".=UEBD" : ".=uebd")[members[i].state];
    }
    return states;
}

static const char *alone(const char *text, uint32_t usual_leaders)
{
    fill(text, usual_leaders);
    return decide(NULL);
}

static const char *beside(const char *text, uint32_t usual_leaders, const char *without_faults)
{
    uint32_t twins[SIZE] = {0};
    (void)alone(without_faults, usual_leaders);
    replica_rule_find_twins(&table, twins);
    fill(text, usual_leaders);
    return decide(twins);
}

TEST(replica_rule, a_follower_owes_the_data_of_its_leader)
{
    CHECK_TEXT(alone("L456 F456 F... F15. F459", 1), ".=EBD");
    CHECK_TEXT(beside("L456 F...", 1, "L456 F..."), ".E");
    CHECK_TEXT(alone("D... D456", 0), "E.");
}

TEST(replica_rule, each_shard_has_its_own_leader)
{
    CHECK_TEXT(alone("L45. L..6 F45. F..6", 2), "..==");
    CHECK_TEXT(alone("L45- L--6 L--- F..- F--6 F---", 3), "...E==");
    CHECK_TEXT(alone("L45- L--6", 2), "..");
    CHECK_TEXT(beside("L??? L--6 F45- F--6", 2, "L45- L--6 F45- F--6"), "U..=");
}

TEST(replica_rule, without_roles_the_run_without_faults_decides)
{
    CHECK_TEXT(alone("N456 N456 N...", 0), ".=e");
    CHECK_TEXT(beside("N456 N456 N...", 0, "N123 N123 N..."), ".=e");
    CHECK_TEXT(beside("N456 N456 N...", 0, "N123 N123 N123"), ".=E");
    CHECK_TEXT(beside("N45. N45. N..3 N..6", 0, "N12. N12. N..3 N..3"), ".=B.");
}

TEST(replica_rule, a_copy_may_move_to_another_node)
{
    CHECK_TEXT(beside("N456 N... N456", 0, "N123 N123 N..."), ".e=");
    CHECK_TEXT(beside("N456 N... N45.", 0, "N123 N123 N..."), ".Eb");
    CHECK_TEXT(beside("N456 N... N... N456", 0, "N123 N123 N123 N..."), ".eE=");
}

TEST(replica_rule, a_second_leader_is_no_shard)
{
    CHECK_TEXT(beside("L456 F456 L123", 1, "L123 F123 F123"), ".=B");
    CHECK_TEXT(alone("L456 F456 L...", 2), ".=e");
    members[2].is_declared = true;
    CHECK_TEXT(decide(NULL), ".=E");
}

TEST(replica_rule, an_unreadable_member_must_be_readable_without_faults)
{
    CHECK_TEXT(beside("L456 F???", 1, "L123 F???"), ".u");
    CHECK_TEXT(beside("L456 F4??", 1, "L123 F123"), ".U");
}

TEST(replica_rule, an_outage_says_nothing_about_the_copies)
{
    CHECK_TEXT(beside("L??? F??? D???", 1, "L123 F123 D123"), "uuu");
}

TEST(replica_rule, a_cache_may_evict_but_keeps_no_old_value)
{
    fill("L45. F.56 F15. F...", 1);
    CHECK_TEXT(decide(NULL), ".DBE");
    table.is_durable = false;
    CHECK_TEXT(decide(NULL), ".dBE");
}

TEST(replica_rule, a_deleted_key_was_not_evicted)
{
    fill("L45. F456", 1);
    table.is_durable = false;
    CHECK_TEXT(decide(NULL), ".d");
    keys[2] = (struct replica_key){.was_removed = true, .has_final = true};
    CHECK_TEXT(decide(NULL), ".B");
}

TEST(replica_rule, the_member_that_missed_a_delete_is_behind)
{
    fill("D456 D45.", 0);
    keys[2] = (struct replica_key){.was_removed = true, .has_final = true};
    CHECK_TEXT(decide(NULL), "B.");
}

TEST(replica_rule, a_failover_needs_a_quorum_and_a_replica)
{
    struct failover_shard shard = {.electors = ELECTORS_MEMBERS,
                                   .voters = 3,
                                   .running_voters = 2,
                                   .eligible = 1,
                                   .is_first_kill = true};
    CHECK(failover_rule_duty(&shard).is_possible);
    shard.voters = 4;
    CHECK(!failover_rule_duty(&shard).is_possible);
    shard.electors = ELECTORS_UNKNOWN;
    CHECK(failover_rule_duty(&shard).is_possible);
    shard.is_first_kill = false;
    CHECK(!failover_rule_duty(&shard).is_possible);
    shard.voters = 3;
    shard.eligible = 0;
    CHECK(!failover_rule_duty(&shard).is_possible);
}
