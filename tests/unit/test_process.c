/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The parts of model `process` that need no program: message parsing and scheduling. The scenarios
 * of tests/process run real programs. */
#include "sim/base/json.h"
#include "sim/process/protocol/protocol.h"
#include "sim/process/shm/shm.h"
#include "tests/unit/harness.h"

#include <sys/mman.h>

TEST(process, values_of_a_message_are_found_behind_any_others)
{
    static const char line[] =
        "{\"src\":\"n1\", \"x\": {\"dest\": [1, {}, \"]}\\\"\"]},\n"
        " \"dest\" : \"c1\", \"body\":{\"type\":\"read_ok\",\"value\":[3, -4,\"a\"]}}";
    CHECK(json_is(json_find(line, "dest"), "c1"));
    CHECK(!json_is(json_find(line, "dest"), "c"));
    CHECK(json_find(line, "value") == NULL);
    const char *item = json_first(json_find(json_find(line, "body"), "value"));
    CHECK_EQUAL(json_number(item), 3);
    item = json_next(item);
    CHECK_EQUAL((int64_t)json_number(item), -4);
    item = json_next(item);
    CHECK(json_number(item) != 0);
    CHECK(json_next(item) == NULL);
}

TEST(process, what_is_no_json_has_no_values)
{
    static const char *const lines[] = {
        "",       "{",           "{\"dest\"",       "{\"dest\":", "[[[[",
        "\"dest", "{\"a\":\"\\", "{\"a\":[{\"b\":", "}",          "{,\"dest\":1}"};
    for (uint32_t i = 0; i < sizeof(lines) / sizeof(lines[0]); i++) {
        const char *found = json_find(lines[i], "dest");
        CHECK(found == NULL || *found == '\0');
        CHECK(json_first(json_find(lines[i], "a")) == NULL || i == 7);
    }
}

TEST(process, only_whole_json_values_are_valid)
{
    static const char *const valid[] = {
        "0",   " -1.5e+3 ",         "[]",
        "{ }", "\"\\u00e9\\n\\/\"", "{\"a\" : [null, true, {\"b\":false}]}\r"};
    static const char *const invalid[] = {"",         "01",    "1.",      "1e",        "-",
                                          "nul",      "[1 2]", "[1,]",    "[1}",       "{\"a\"}",
                                          "{a:1}",    "{} x",  "\"\\x\"", "\"\\u12\"", "{\"a\":1,}",
                                          "{\"a\":1", "\"a\\", "\"\t\""};
    for (uint32_t i = 0; i < sizeof(valid) / sizeof(valid[0]); i++) {
        CHECK(json_is_valid(valid[i]));
    }
    for (uint32_t i = 0; i < sizeof(invalid) / sizeof(invalid[0]); i++) {
        CHECK(!json_is_valid(invalid[i]));
    }
}

TEST(process, only_threads_that_can_run_get_a_turn_and_all_of_them_do)
{
    struct shm *shm =
        mmap(NULL, sizeof(*shm), PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    REQUIRE(shm != MAP_FAILED);
    uint32_t turns[5] = {0};
    shm->threads = 5;
    shm->timer_ns = SHM_NEVER;
    shm->thread[1] = (struct shm_thread){.state = THREAD_READY};
    shm->thread[2] =
        (struct shm_thread){.state = THREAD_BLOCKED, .until_ns = 10, .has_seen = UINT64_MAX};
    shm->thread[3] = (struct shm_thread){.state = THREAD_BLOCKED, .until_ns = SHM_NEVER};
    shm->thread[4] = (struct shm_thread){.state = THREAD_BLOCKED, .awaits_disk = 1};
    for (uint32_t i = 0; i < 100; i++) {
        turns[shm_pick(shm)]++;
    }
    CHECK_EQUAL(turns[1], 100);
    CHECK_EQUAL(shm_next_time(shm), 10);
    shm->now_ns = 10;
    shm->events++;
    for (uint32_t i = 0; i < 100; i++) {
        turns[shm_pick(shm)]++;
    }
    CHECK(turns[2] > 10);
    CHECK(turns[3] > 10);
    CHECK_EQUAL(turns[0] + turns[4], 0);
    munmap(shm, sizeof(*shm));
}

TEST(process, each_protocol_has_the_name_of_its_row)
{
#define PROTOCOL(id, row, ...) CHECK(strcmp(protocol_##row.name, #row) == 0);
#include "sim/spec/protocols.def"
}
