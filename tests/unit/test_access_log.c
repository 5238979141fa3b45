/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Access logs: every format gives the same requests, and a run replays them. */
#include "sim/input/table/access_log.h"

#include "sim/input/scenario.h"
#include "tests/unit/harness.h"
#include "tests/unit/input_catalog.h"
#include "tests/unit/mistake.h"
#include "tests/unit/scripted_model.h"
#include "tests/unit/text_scenario.h"

#include <stdio.h>
#include <unistd.h>

/* Compiles a load from a file of this text. To be released in either case. */
static bool compile_log(const char *text, size_t size, const char *more)
{
    char path[64];
    char yaml[512];
    snprintf(path, sizeof(path), "/tmp/squall-access-%ld.log", (long)getpid());
    snprintf(yaml, sizeof(yaml),
             "squall: 2\nname: t\nsystem: {model: echo}\nload: {a: {replay: {file: %s%s}}}\n", path,
             more);
    FILE *file = fopen(path, "wb");
    ASSERT(file != NULL);
    fwrite(text, 1, size, file);
    fclose(file);
    const bool is_fine = compile_text(yaml, &test_catalog);
    unlink(path);
    return is_fine;
}

TEST(access_log, tables_mean_the_same_however_they_are_written)
{
    static const char *const texts[] = {
        "time_ms,key,kind,size\n0,a,read,\n1.5,b,update,812\n1.5,a,read,7\n900,a,update,\n",
        "\xef\xbb\xbfKey;Time "
        "(ms);Bytes;Method\r\na;100;;GET\r\nb;101,5;812;PUT\r\na;101,5;7;get\r\n"
        ";;;\r\na;1000;;post\r\n",
        "sep=,\n#a log\ntimestamp,path,op\n2024-02-29T23:59:59.5Z,\"x,y\",r\n"
        "2024-02-29T23:59:59.5015Z,b,w\n2024-02-29T23:59:59.5015Z,\"x,y\",r\n"
        "2024-03-01 01:00:00.4+01:00,\"x,y\",w",
        "ts\tkey\ttype\n1717156800.0000\t/1\tget\n1717156800.9000\t/1\tset\n"
        "1717156800.0015\t/2\tset\n1717156800.0015\t/1\tget\n",
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(texts); i++) {
        REQUIRE(compile_log(texts[i], strlen(texts[i]), ""));
        const struct spec_load *load = &spec.loads[0];
        REQUIRE(load->access_count == 4);
        const struct spec_access *requests = load->accesses;
        CHECK_EQUAL(load->executor, SPEC_REPLAY);
        CHECK_EQUAL(requests[0].at_ns, 0);
        CHECK_EQUAL(requests[1].at_ns, 1500 * NS_PER_US);
        CHECK_EQUAL(requests[2].at_ns, 1500 * NS_PER_US);
        CHECK_EQUAL(requests[3].at_ns, 900 * NS_PER_MS);
        CHECK_EQUAL(requests[0].kind, SQ_KV_READ);
        CHECK_EQUAL(requests[1].kind, SQ_KV_UPDATE);
        CHECK_EQUAL(requests[0].key, requests[2].key);
        CHECK_EQUAL(requests[0].key, requests[3].key);
        CHECK(requests[0].key != requests[1].key);
        CHECK_EQUAL(requests[1].size, i < 2 ? 812 : SPEC_ACCESS_ANY);
        CHECK_EQUAL(requests[3].size, i < 2 ? 7 : SPEC_ACCESS_ANY);
        CHECK_EQUAL(spec_load_end(load), 900 * NS_PER_MS + 1);
        CHECK(strstr(spec.canonical, "/tmp") == NULL);
        release();
    }
}

/* Requests of one second are spread over it; an update is as long as what reads have got. */
TEST(access_log, logs_of_web_servers_are_read)
{
    static const char text[] =
        "::1 - - [31/Dec/2023:23:59:59 +0100] \"GET /a HTTP/1.1\" 200 2326 \"http://[x]/\" \"M\"\n"
        "::1 - me [31/Dec/2023:23:59:59 +0100] \"PUT /a HTTP/1.1\" 204 0\n"
        "::1 - - [31/Dec/2023:23:59:59 +0100] \"-\" 408 -\n"
        "::1 - - [01/Jan/2024:00:00:01 +0100] \"HEAD /b?x=1 HTTP/1.1\" 304 -\n";
    REQUIRE(compile_log(text, strlen(text), ", speed: 2x"));
    const struct spec_access *requests = spec.loads[0].accesses;
    REQUIRE(spec.loads[0].access_count == 3);
    CHECK_EQUAL(requests[1].at_ns, 250 * NS_PER_MS);
    CHECK_EQUAL(requests[1].kind, SQ_KV_UPDATE);
    CHECK_EQUAL(requests[1].key, requests[0].key);
    CHECK_EQUAL(requests[1].size, 2326);
    CHECK_EQUAL(requests[2].at_ns, NS_PER_S);
    CHECK_EQUAL(requests[2].key, 1);
    CHECK(strstr(spec.canonical, "x=1") == NULL); /* the target does not speak HTTP */
    release();
}

TEST(access_log, titles_totals_and_quoted_line_breaks_are_not_requests)
{
    static const char text[] = "Requests of May\ntime,key,2024\n31/05/2024 12:00:00+01,\"a\nb\"\n"
                               "31/05/2024 11:00:02,c\nTotal,2\n";
    REQUIRE(compile_log(text, strlen(text), ""));
    REQUIRE(spec.loads[0].access_count == 2);
    CHECK_EQUAL(spec.loads[0].accesses[1].at_ns, 2 * NS_PER_S);
    CHECK_EQUAL(diag.warning_count, 2);
    release();
}

TEST(access_log, what_cannot_be_understood_says_why)
{
    static const struct {
        const char *text;
        const char *wanted;
    } rows[] = {
        {"a,b\n1,2\n", "missing-column 1:1 | 'time'"},
        {"time,key\n1,2\n", "missing-unit 2:1"},
        {"time_s,key\n01/05/2024 12:00,2\n", "invalid-row 2:1"},
        {"time_s,key\n31/13/2024 12:00,2\n", "invalid-row 2:1 | '31/13/2024 12:00'"},
        {"time\n2024-13-01T00:00:00\n", "invalid-row 2:1 | '2024-13-01T00:00:00'"},
        {"time\n9999-01-01T00:00:00\n", "invalid-row 2:1 | '9999-01-01T00:00:00'"},
        {"time_s,kind\n1,fly\n", "invalid-row 2:1 | 'fly'"},
        {"time_s;size\n1;1.200\n", "invalid-row 2:1 | '1.200'"},
        {"time_s\n", "empty-file 1:1"},
        {"", "empty-file 1:1"},
        {"::1 - - [31/Mai/2024:12:00:00 +0200] \"GET / HTTP/1.1\" 200 1\n", "invalid-row 1:1"},
        {"::1 - - [31/May/2024:12:00:00 +0200] \"GET / HTTP/1.1\" 200 1\nhello\n",
         "invalid-row 2:1"},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        CHECK(!compile_log(rows[i].text, strlen(rows[i].text), ""));
        REQUIRE(diag.count > 0);
        CHECK_ERROR(&diag, rows[i].wanted);
        release();
    }
    CHECK(!compile_log("time_s\n1\0\n2\n", 12, ""));
    CHECK_ERROR(&diag, "not-text");
    release();
}

LONG_TEST(access_log, a_long_log_is_read_and_one_that_is_too_long_refused)
{
    struct text text;
    text_init(&text);
    text_add(&text, "time_ms\n");
    for (uint32_t i = 0; i < 100000; i++) {
        text_printf(&text, "%u\n", i);
    }
    CHECK(compile_log(text_of(&text), text.length, ""));
    CHECK_EQUAL(spec.loads[0].access_count, 100000);
    release();
    for (uint32_t i = 100000; i <= ACCESS_LOG_MAX; i++) {
        text_add(&text, "9\n");
    }
    CHECK(!compile_log(text_of(&text), text.length, ""));
    CHECK_ERROR(&diag, "file-too-large 2000002:1 | 2000000");
    release();
    text_release(&text);
}

/* ----------------------------------------------------------------------------------------- runs */

static size_t longest;

static void answer(struct sq_env *env, const struct sq_request *request)
{
    const struct sq_kv_reply reply = {0};
    longest = request->size > longest ? request->size : longest;
    env->call->reply(env, request->reply_to, SQ_OK, SQ_NODE_NONE, &reply, sizeof(reply));
}

TEST(access_log, a_run_repeats_its_requests)
{
    struct world_fixture fixture;
    struct world *world = begin(&fixture, 1, (struct script){.request = answer});
    fixture.spec.load_count = 1;
    fixture.load.executor = SPEC_REPLAY;
    fixture.load.start_ns = NS_PER_S;
    arena_init(&arena);
    fixture.load.accesses =
        access_log_read("0r5 1000u7+3000 0a9 500000a", 1000, &arena, &fixture.load.access_count);
    REQUIRE(fixture.load.accesses != NULL);
    longest = 0;
    run(world, &fixture, 1, INT64_MAX);
    REQUIRE(world->history.operations.count == 4);
    const struct sq_operation *operations = world->history.operations.items;
    CHECK_EQUAL(operations[0].intended, NS_PER_S);
    CHECK_EQUAL(operations[0].kind, SQ_KV_READ);
    CHECK_EQUAL(operations[0].key, 5);
    CHECK_EQUAL(operations[1].intended, NS_PER_S + NS_PER_MS);
    CHECK_EQUAL(operations[1].kind, SQ_KV_UPDATE);
    CHECK_EQUAL(operations[1].key, 7);
    CHECK(operations[1].argument != 0);
    CHECK_EQUAL(operations[2].intended, NS_PER_S + NS_PER_MS);
    CHECK_EQUAL(operations[2].key, 9);
    CHECK_EQUAL(operations[3].intended, NS_PER_S + 501 * NS_PER_MS);
    CHECK_EQUAL(longest, sizeof(struct sq_kv_request) + 3000);
    CHECK(access_log_read("0x5", 1000, &arena, &fixture.load.access_count) == NULL);
    CHECK(access_log_read("0r5,1r5", 1000, &arena, &fixture.load.access_count) == NULL);
    CHECK(access_log_read("", 1000, &arena, &fixture.load.access_count) == NULL);
    arena_release(&arena);
    world_free(world);
}
