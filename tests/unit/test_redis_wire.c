/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The names and hash slots of Redis keys. */
#include "sim/host/program/redis_wire.h"
#include "tests/unit/harness.h"

/* The first is the check value of CRC16/XMODEM. The others come from CLUSTER KEYSLOT. */
TEST(redis_wire, slots_agree_with_redis)
{
    CHECK_EQUAL(redis_key_slot("123456789"), 0x31c3);
    CHECK_EQUAL(redis_key_slot("foo"), 12182);
    CHECK_EQUAL(redis_key_slot("somekey"), 11058);
    CHECK_EQUAL(redis_key_slot("foo{hash_tag}"), 2515);
}

TEST(redis_wire, the_first_pair_of_braces_is_the_hash_tag)
{
    CHECK_EQUAL(redis_key_slot("foo{bar}{zap}"), redis_key_slot("bar"));
    CHECK_EQUAL(redis_key_slot("foo{{bar}}zap"), redis_key_slot("{bar"));
    CHECK(redis_key_slot("foo{}{bar}") != redis_key_slot("bar"));
    CHECK(redis_key_slot("foo{}{bar}") != redis_key_slot(""));
}

TEST(redis_wire, a_name_has_the_prefix_and_the_type)
{
    char name[REDIS_KEY_SIZE];
    CHECK_EQUAL(redis_key_name("", &(struct sq_step){.kind = SQ_STEP_ADD, .key = 0}, name), 2);
    CHECK_TEXT(name, "k0");
    redis_key_name("{a}", &(struct sq_step){.kind = SQ_STEP_TAKE, .key = UINT64_MAX}, name);
    CHECK_TEXT(name, "{a}l18446744073709551615");
    redis_key_name("{a}", &(struct sq_step){.kind = SQ_STEP_ID, .key = 7}, name);
    CHECK_TEXT(name, "{a}id");
}
